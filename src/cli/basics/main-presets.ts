/** The five presets with which the home screen and the help begin. */

type MainPreset = { readonly name: string; readonly summary: string; readonly thingsToTry: readonly string[] };

export const mainPresets: readonly MainPreset[] = [
  {
    name: 'run',
    summary: 'the smallest cluster',
    thingsToTry: [
      'Propose (p): watch both phases.',
      'Kill the acceptor (X) and propose: nothing is decided.',
      'Restart it (r): the value is decided.',
    ],
  },
  {
    name: 'run2',
    summary: 'three proposers compete',
    thingsToTry: [
      'Watch ballots outbid each other.',
      'Lose 30% (L) and open the next decree (d): still one value wins.',
      'Ask why this value was chosen (y).',
    ],
  },
  {
    name: 'run3',
    summary: 'four clients, one winner',
    thingsToTry: [
      'Kill an acceptor (X) and propose (p): a value is still chosen.',
      'Kill a second one and propose: nothing is decided.',
      'Restart it (r): the value is decided.',
    ],
  },
  {
    name: 'multicast',
    summary: 'atomic broadcast',
    thingsToTry: [
      'Propose (p): both learners put it in the same place.',
      'Kill the leader (X): the other proposer takes over.',
      'Kill and restart a learner (X, r): it catches up.',
    ],
  },
  {
    name: 'replicas',
    summary: 'a key-value store',
    thingsToTry: [
      'Propose "put B 1" (p), then "get B".',
      'Kill the leader (X): another replica is elected.',
      'Restart it (r): it catches up as a follower.',
    ],
  },
];
