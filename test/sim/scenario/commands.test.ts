/** The commands of single-decree scenarios: their effects, their output and their error messages. */
import { describe, expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';

const cluster = 'cluster proposers=2 acceptors=3 learners=1 clients=1';

/** Replays the commands on a cluster of p0 p1 a2 a3 a4 l5 c6, and returns the output of the last one. */
function lastSaid(...commands: readonly string[]): string[] {
  const replay = replayScenario([cluster, ...commands].join('\n\n'), createMachine);
  if (!replay.ok) throw new Error(`${replay.line}: ${replay.reason}`);
  const blocks = replay.text.trimEnd().split('\n\n');
  return (blocks.at(-1) ?? '').split('\n').slice(2);
}

function failure(...commands: readonly string[]): { line: number; reason: string } {
  const replay = replayScenario([cluster, ...commands].join('\n\n'), createMachine);
  if (replay.ok) throw new Error(`replayed: ${replay.text}`);
  return replay;
}

const prepared = ['propose c6 value=x to=p0', 'deliver c6->p0 request'] as const;

describe('the text of a scenario', () => {
  test('a replay adds the output to bare commands, and a second replay changes nothing', () => {
    const commands = `# Why.\n${cluster}\npropose c6 value=x\n\n# And then.\ndeliver all`;
    const filled = replayScenario(commands, createMachine);
    if (!filled.ok) throw new Error(filled.reason);
    expect(filled.text.split('\n')[0]).toBe('# Why.');
    expect(filled.text).toContain('deliver all\n----\np0 receives from c6: request x\n  persists round 1\n');
    expect(replayScenario(filled.text, createMachine)).toMatchObject({ ok: true, text: filled.text });
  });

  test('a replay replaces the written output with the actual output', () => {
    const replay = replayScenario(`${cluster}\n----\nnonsense\nmore of it\n\ntimers\n----\n`, createMachine);
    expect(replay.ok && replay.text).toBe(
      `format 2\n${cluster}\n----\np0 p1 a2 a3 a4 l5 c6 are up and know their roles\n` +
        '\ntimers\n----\nl5 learn-query\nc6 learn-query\n',
    );
  });
});

describe('round=', () => {
  test.each([
    ['propose c6 value=x y round=5', 'p0'],
    ['propose c6 round=5 value=x y', 'p0'],
    ['propose c6 value=x y round=5 to=p1', 'p1'],
    ['propose c6 value=x y to=p1 round=5', 'p1'],
  ])('%s starts ballot 5.%s', (command, proposer) => {
    expect(lastSaid(command, 'deliver all request')).toEqual(
      expect.arrayContaining([
        `${proposer} receives from c6: request x y`,
        `  ${proposer} -> a2, a3, a4 prepare 5.${proposer}`,
      ]),
    );
  });

  const rejected = [
    ...prepared,
    'propose c6 value=y to=p1 round=7',
    'deliver all request',
    'deliver p1->a2 prepare',
    'deliver p0->a2 prepare',
    'deliver all rejected',
  ];
  const decided = ['cluster friends=Amy,Ben,Cal', 'propose Amy value=x', ...Array<string>(5).fill('deliver all')];

  test.each([
    [[...prepared, 'ballot p0 round=1'], 'p0 is past round 1, and never goes back; use round=2 or higher'],
    [[...prepared, 'restart p0', 'propose c6 value=x round=1'], 'use round=2 or higher'],
    [['propose c6 value=x round=9', 'propose c6 value=x round=8'], 'use round=9 or higher'],
    [[...rejected, 'ballot p0 round=7'], 'use round=8 or higher'],
    [['propose c6 value=x round=5.1'], 'expected a whole number from 1 to 1000000000 after "round=", found "5.1"'],
    [[...prepared, 'ballot p0 round=0'], 'found "0"'],
    [[...prepared, 'ballot p0 5'], 'expected "ballot p0" or "ballot p0 round=NUMBER"'],
    [['propose c6 value=x to=a2 round=5'], 'a2 is not a proposer'],
    [['propose a2 value=x round=5'], 'a2 is not a client'],
    [['kill p0', 'propose c6 value=x round=5'], 'p0 is gone'],
    [['ballot a2'], 'a2 is not a proposer'],
    [['ballot p0'], 'p0 has not started a ballot yet; propose a value first'],
    [[...prepared, 'restart p0', 'ballot p0'], 'p0 has not started a ballot since its restart'],
    [[...decided, 'ballot Ben'], 'Ben already knows the decision'],
    [[...decided, 'restart Ben', 'ballot Ben'], 'Ben already knows the decision'],
    [['cluster replicas=3 clients=1', 'propose c3 round=5 value=get k'], 'only single-decree Paxos has the option'],
  ])('%j is refused', (commands, reason) => {
    expect(failure(...commands).reason).toContain(reason);
  });

  test('is part of the command in a log', () => {
    expect(lastSaid('cluster replicas=3 clients=1', 'propose c3 value=put k round=5')[0]).toContain('put k round=5');
  });
});

describe('fault commands have the syntax of the dashboard', () => {
  test.each(['hold prepare p0 -> a2', 'hold prepare p0->a2'])('%s holds one message', (hold) => {
    expect(lastSaid(hold, ...prepared, 'deliver all prepare', 'held')).toEqual(['p0 -> a2 prepare 1.p0']);
  });

  test('an error message has no final full stop, since it becomes part of a sentence', () => {
    expect(failure('cut p0 -> a9').reason).toMatch(/^There is no node a9\. Valid names: .*[^.]$/);
  });
});

describe('commands accept messages as the screen shows them', () => {
  const said = (commands: readonly string[]): readonly string[] => {
    const replay = replayScenario(commands.join('\n\n'), createMachine);
    if (!replay.ok) throw new Error(`${replay.line}: ${replay.reason}`);
    return replay.blocks.at(-1)?.actualLines ?? [];
  };

  test.each<[string, readonly string[]]>([
    ['single decrees', [cluster, ...prepared]],
    ['a value with commas and spaces', [cluster, 'propose c6 value=tea,  or coffee: now']],
    ['friends', ['cluster friends=Amy,Ben', 'propose Amy value=tea']],
    [
      'a log',
      [
        'cluster replicas=3 clients=1 app=kv',
        'lead r0 with r1,r2',
        'quietly deliver everything',
        'propose c3 value=put a 1 to=r0',
        'deliver c3->r0',
      ],
    ],
    ['a broadcast', ['cluster broadcast proposers=1 acceptors=3 learners=1 clients=1', 'submit c1 value=tea']],
  ])('drop accepts each line that in-flight prints: %s', (_name, commands) => {
    const lines = said([...commands, 'in-flight']);
    expect(lines.length).toBeGreaterThan(0);
    for (const line of lines) {
      const left = said([...commands, `drop ${line}`, 'in-flight']);
      expect(left).toEqual(lines.length === 1 ? ['(nothing)'] : lines.filter((other) => other !== line));
    }
  });

  test("deliver accepts the dashboard's name for a log message, and several receivers", () => {
    const commands = ['cluster replicas=3 clients=1', 'lead r0 with r1,r2', 'propose c3 value=put a 1 to=r0'];
    const answers = said([...commands, 'deliver c3->r0', 'deliver r0 -> r1, r2 accept 1.r0 slot 0']);
    expect(answers.filter((line) => / receives /.test(line))).toEqual([
      'r1 receives from r0: accept 1.r0 slot 0: put a 1',
      'r2 receives from r0: accept 1.r0 slot 0: put a 1',
    ]);
  });
});

describe('the verdict command', () => {
  const choice = ['deliver all prepare', 'deliver all promise', 'deliver all accept', 'deliver all accepted'];

  test('reports that all properties hold in a correct run', () => {
    expect(lastSaid('verdict')).toEqual(['all properties hold so far']);
    expect(lastSaid(...prepared, ...choice, 'crash a2', 'restart a2', 'verdict')).toEqual([
      'all properties hold so far',
    ]);
  });

  test('names each property that a broken version violates, once', () => {
    const commands = [`${cluster} quirk=forgets-promise`, ...prepared, 'deliver all prepare', 'verdict'];
    const replay = replayScenario(commands.join('\n\n'), createMachine);
    expect(replay.ok && replay.blocks.at(-1)?.actualLines).toEqual(['promise-monotone is violated: nodes=a2']);
  });

  test('reports missing events if a delivered message was injected', () => {
    expect(lastSaid('inject p0->a2 prepare 1.p0', 'deliver p0->a2 prepare', 'verdict')).toEqual([
      'the check is incomplete',
    ]);
  });

  test('is never reached if the cluster command names an unknown quirk', () => {
    const replay = replayScenario(`${cluster} quirk=forgets`, createMachine);
    expect(replay).toMatchObject({
      ok: false,
      reason:
        'quirk=forgets: there is no broken version of Paxos with this name. To list the names, run "paxos-tui gallery"',
    });
  });
});

describe('a lenient replay', () => {
  test('skips a command that matches no message, and reports that', () => {
    const commands = [cluster, ...prepared, 'deliver p0->a2 accept', 'deliver p0->a2 prepare'].join('\n\n');
    expect(replayScenario(commands, createMachine)).toMatchObject({ ok: false });
    const replay = replayScenario(commands, createMachine, 'all');
    const blocks = replay.ok ? replay.blocks : [];
    expect(blocks.at(-2)?.skipReason).toMatch(/^no message matches "p0->a2 accept"/);
    expect(blocks.at(-1)?.actualLines[0]).toBe('a2 receives from p0: prepare 1.p0');
  });
});

describe('commands for messages and timers', () => {
  test('deliver takes the first message that matches, or the n-th', () => {
    expect(lastSaid(...prepared, 'deliver p0->a3 prepare 1.p0')[0]).toBe('a3 receives from p0: prepare 1.p0');
    const twice = lastSaid(
      'inject p0->a2 query',
      'inject p0->a2 prepare 1.p0',
      'inject p0->a2 prepare 2.p0',
      'deliver p0->a2 prepare [2]',
    );
    expect(twice[0]).toBe('a2 receives from p0: prepare 2.p0');
  });

  test('the type accept does not match an accepted message', () => {
    expect(failure('inject a2->l5 accepted 1.p0 = x', 'deliver a2->l5 accept').reason).toMatch(/^no message matches/);
  });

  test('deliver all takes what is in flight now, by type, sender and receiver', () => {
    const said = lastSaid(...prepared, 'inject p1->a3 prepare 1.p1', 'deliver all prepare to=a3');
    expect(said.filter((line) => line.includes('receives'))).toEqual([
      'a3 receives from p0: prepare 1.p0',
      'a3 receives from p1: prepare 1.p1',
    ]);
    expect(lastSaid(...prepared, 'inject p1->a3 prepare 1.p1', 'deliver all from=p1')[0]).toMatch(
      /^a3 receives from p1: prepare 1\.p1/,
    );
  });

  test('deliver everything continues until nothing is in flight', () => {
    expect(lastSaid('propose c6 value=x to=p0', 'deliver everything', 'in-flight')).toEqual(['(nothing)']);
    const said = lastSaid('propose c6 value=x to=p0', 'deliver everything');
    expect(said).toContain('c6 receives from l5: decision 1.p0 = x');
  });

  test('drop and duplicate act on messages in flight', () => {
    const query = 'inject p0->a2 query';
    expect(lastSaid(query, 'drop p0->a2 query', 'in-flight')).toEqual(['(nothing)']);
    expect(lastSaid(query, 'duplicate p0->a2 query', 'in-flight')).toEqual(['p0 -> a2 query', 'p0 -> a2 query']);
  });

  test('a value may contain an equals sign', () => {
    expect(lastSaid('propose c6 value=set x=5 y=6 to=p0')[0]).toBe('c6 is asked to propose set x=5 y=6 via p0');
  });

  test('the timer command fires a timer that is set, and fails for one that is not', () => {
    const said = lastSaid(...prepared, 'timer p0 phase-resend 1.p0');
    expect(said[0]).toMatch(/^p0 handles timer "phase-resend 1\.p0/);
    expect(failure('timer l5 learn-query', 'timer l5 learn-query [2]').reason).toContain(
      'l5 has no timer "learn-query [2]"',
    );
  });
});

describe('commands for processes and disks', () => {
  test('a crash loses unsynced writes, unless the command says "written"', () => {
    const held = ['hold-disk a2', 'inject p0->a2 prepare 1.p0', 'deliver p0->a2 prepare'];
    expect(lastSaid(...held)).toEqual(['p0 -> a2 prepare 1.p0 waits']);
    expect(lastSaid(...held, 'crash a2', 'restart a2')).toEqual(['a2 starts with an empty disk']);
    expect(lastSaid(...held, 'crash a2 written', 'restart a2')).toEqual(['a2 starts with promised 1.p0']);
    expect(lastSaid(...held, 'sync a2')).toEqual([
      'a2 receives from p0: prepare 1.p0',
      '  persists promised 1.p0',
      '  a2 -> p0 promise 1.p0',
    ]);
    expect(failure(...held, 'crash a2', 'sync a2').reason).toBe(
      'a2 has no paused disk write to finish. To pause its next write, use "hold-disk a2"',
    );
  });

  test('release-disk completes the pending write, and ends the hold, also after a restart', () => {
    const prepare = (round: number) => [`inject p0->a2 prepare ${round}.p0`, 'deliver p0->a2 prepare'];
    const held = ['hold-disk a2', ...prepare(1)];
    expect(lastSaid(...held, 'release-disk a2').at(-1)).toBe('  a2 -> p0 promise 1.p0');
    for (const ending of [
      ['release-disk a2'],
      ['restart a2', 'release-disk a2'],
      ['crash a2', 'release-disk a2', 'restart a2'],
    ])
      expect(lastSaid(...held, ...ending, ...prepare(2)).at(-1)).toBe('  a2 -> p0 promise 2.p0');
    expect(failure('release-disk a2').reason).toBe('the disk of a2 is not held. To hold it, use "hold-disk a2"');
  });

  test('a paused node reads its socket when it is resumed', () => {
    const paused = ['pause a2', 'inject p0->a2 prepare 1.p0', 'deliver p0->a2 prepare'];
    expect(lastSaid(...paused)).toEqual(['p0 -> a2 prepare 1.p0 waits']);
    expect(lastSaid(...paused, 'resume a2')[0]).toBe('a2 receives from p0: prepare 1.p0');
  });

  test('a message to a crashed node is not received', () => {
    expect(lastSaid('inject p0->a2 prepare 1.p0', 'crash a2', 'deliver p0->a2 prepare')).toEqual([
      'lost, because the receiver is down: p0 -> a2 prepare 1.p0',
    ]);
  });

  test('a learner refuses the vote of an acceptor whose disk was wiped', () => {
    expect(lastSaid('restart a2 wiped', 'inject a2->l5 accepted 1.p0 = x', 'deliver a2->l5 accepted')).toEqual([
      'l5 refuses a datagram from a2: not the disk of that seat',
    ]);
  });

  test('a planned crash happens at its point', () => {
    const said = lastSaid(
      'cluster proposers=2 acceptors=3 learners=1 clients=1 crash=a2:before-send:promise:1',
      'inject p0->a2 prepare 1.p0',
      'deliver p0->a2 prepare',
    );
    expect(said.at(-1)).toBe('a2 has crashed as planned, before-send');
  });

  test('state prints the contents of the disk for each decree', () => {
    const said = lastSaid(
      'inject p0->a2 accept 1.p0 = x',
      'inject p0->a2 prepare 1.p0 in decree 1',
      'inject p0->a2 prepare 2.p0 in decree 1',
      'deliver everything',
      'state a2',
    );
    expect(said).toEqual(['a2 holds accepted 1.p0 = x, promised 2.p0 in decree 1']);
  });

  test('an election begins with one token from each node of the ring', () => {
    const said = lastSaid('election', 'in-flight');
    expect(said.length).toBe(6);
    expect(said.every((line) => line.includes('token'))).toBe(true);
  });

  test('after open-decree, a new proposal belongs to the new decree', () => {
    const said = lastSaid('open-decree 1', 'propose c6 value=y to=p0', 'deliver all');
    expect(said).toContain('  persists round 1 in decree 1');
  });

  test.each([
    'request x y',
    'prepare 9.p0',
    'promise 2.p1',
    'promise 2.p1 (accepted 1.p0 = x)',
    'accept 10.p0 = x y',
    'accepted 1.p0 = x in decree 3',
    'rejected 1.p0 (promised 2.p1)',
    'decision 1.p0 = x',
    'decision-ack',
    'query in decree 1',
  ])('inject puts "%s" into flight as it is written', (words) => {
    expect(lastSaid(`inject p0->a2 ${words}`)).toEqual([`p0 -> a2 ${words}`]);
  });
});

describe('an invalid command fails with its line number', () => {
  test.each([
    ['destroy a2', 'unknown command "destroy", expected one of cluster, '],
    ['deliver p0->a2 prepare', 'no message matches "p0->a2 prepare"; no message is in flight'],
    ['deliver p0 prepare', 'expected "FROM->TO" or "all", got "p0"'],
    ['deliver all from=a9', 'no message matches, because no node is called "a9"'],
    ['drop all', 'no message matches "all"'],
    ['timer p0 back-off', 'p0 has no timer running'],
    ['crash a9', 'no node is called "a9", expected one of p0, p1, '],
    ['crash a2 softly', 'expected "crash a2" or "crash a2 written"'],
    ['propose c6 value=x at=p0', 'expected "propose CLIENT value=VALUE"'],
    ['restart a2 twice', 'expected "restart a2" or "restart a2 wiped"'],
    [
      'inject p0->a2 shrug',
      '"shrug" is not a valid message; expected a message that starts with one of these words: request, ',
    ],
    ['inject p0 prepare 1.p0', 'expected "FROM->TO", got "p0"'],
    ['propose c6', 'expected "propose CLIENT value=VALUE"'],
    ['propose c6 value=x to=p9', 'no node is called "p9"'],
    ['open-decree next', 'expected "open-decree NUMBER"'],
    [
      'cluster observers=5',
      '"observers=5" is not valid; expected proposers=N, ' +
        'acceptors=N, learners=N or clients=N. For a replicated log, write "cluster replicas=3". ' +
        'For an atomic broadcast, write "cluster broadcast". ' +
        'See docs/scenarios.md for more options',
    ],
    [
      'cluster friends=5',
      'the name "5" in "friends=" is not valid. Use up to 12 letters, digits, "-" or "_", and start with a letter',
    ],
    ['cluster acceptors=100', '"acceptors=100" is not valid; a scenario can have at most 99 acceptors'],
    ['cluster quorum=100', 'quorum=100 is too large: the cluster has only 3 acceptors'],
    ['cluster replicas=1000', '"replicas=1000" is not valid; a scenario can have at most 100 replicas'],
    ['cluster replicas=3 joiners=98', '"replicas=3 joiners=98" is not valid; a scenario can have at most 100 replicas'],
    [
      'cluster replicas=3 clients=999999',
      '"replicas=3 clients=999999" is not valid; a scenario can have at most 1,000',
    ],
    ['cluster friends=Amy,Ben,amy', 'the name "amy" appears twice in "friends="'],
    ['cluster friends=Amy,Ben acceptors=3', 'acceptors=3 needs 3 names, but "friends=" lists only 2'],
    [
      'cluster friends=Amy crash=Ben:before-send:promise:1',
      '"crash=Ben:before-send:promise:1" is not valid; expected crash=NODE:WHEN:MESSAGE-TYPE:COUNT.',
    ],
    [
      'cluster crash=a2:now:promise:1',
      '"crash=a2:now:promise:1" is not valid; expected crash=NODE:WHEN:MESSAGE-TYPE:COUNT.',
    ],
  ])('%s', (command, reason) => {
    const { line, reason: told } = failure(command);
    expect(line).toBe(3);
    expect(told.startsWith(reason), told).toBe(true);
  });

  test('a command before any cluster', () => {
    expect(replayScenario('# Nothing yet.\ntimers', createMachine)).toMatchObject({
      ok: false,
      line: 2,
      text: '# Nothing yet.',
    });
  });
});

test('"kill" does what "crash" does, as at the dashboard’s prompt', () => {
  expect(lastSaid('kill a2')).toEqual(['a2 has ended']);
  expect(lastSaid('crash a2')).toEqual(['a2 has ended']);
});
