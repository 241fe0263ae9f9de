/** Presets of a replicated log: their syntax, the resulting cluster, and invalid presets. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { Workload } from '../../../../src/paxos/settings/workload.js';
import { checkPreset } from '../../../../src/preset/check.js';
import { loadPreset } from '../../../../src/preset/load.js';

const plain = { title: 'A log', teaches: 'How it is written', expect: { outcome: 'answered', within: '10s' } };
const check = (data: object) => checkPreset({ data: { ...plain, ...data }, locationOf: () => 'mine.yaml' }, 'mine', 1);

function presetOf(data: object) {
  const result = check(data);
  if (!result.ok) throw new Error(result.reason);
  return result.preset;
}

const workloadsOf = (...clients: object[]): (Workload | undefined)[] =>
  presetOf({ f: 1, clients }).clients.map(({ workload }) => workload);

describe('replicas', () => {
  test('f gives 2f+1 replicas; joining nodes and clients get the next ids', () => {
    const { configuration } = presetOf({ f: 2, nodes: { joiners: 1 }, clients: [{}, {}] });
    expect(configuration).toMatchObject({ proposers: [], acceptors: [], learners: [], clients: [6, 7] });
    expect(configuration.log).toMatchObject({ members: [0, 1, 2, 3, 4], joiners: [5] });
  });

  test('without options: a key-value store, majorities, and nothing skipped', () => {
    const { configuration, trace, logFolder } = presetOf({ nodes: { replicas: 4 } });
    expect(configuration.log).toEqual({
      members: [0, 1, 2, 3],
      joiners: [],
      quorums: { phase1: 3, phase2: 3 },
      app: 'kv',
      window: 32,
      batchMax: 64,
      snapshotEvery: 1000,
      skipSlot: null,
    });
    expect([trace, logFolder]).toEqual([undefined, undefined]);
  });

  test('with all options', () => {
    const quorums = { phase1: 4, phase2: 2 };
    const log = { app: 'bank', window: 5, batch: 1, 'snapshot-every': 10, quorums, 'skip-slot': 0, 'log-dir': 'logs' };
    const { configuration, trace, logFolder } = presetOf({ f: 2, log, trace: 'decisions' });
    expect(configuration.log).toMatchObject({
      app: 'bank',
      window: 5,
      batchMax: 1,
      snapshotEvery: 10,
      quorums,
      skipSlot: 0,
    });
    expect([trace, logFolder]).toEqual(['decisions', 'logs']);
  });

  test('with quorums written as in a membership change (4+2)', () => {
    const { configuration } = presetOf({ f: 2, log: { quorums: '4+2' } });
    expect(configuration.log?.quorums).toEqual({ phase1: 4, phase2: 2 });
  });
});

describe('clients', () => {
  test('a lane is repeated, once for each key, and each client has its number', () => {
    const [first, second] = workloadsOf({
      count: 2,
      keys: ['A', 'B'],
      lanes: [['put $key $number.$client']],
      times: 2,
    });
    const lanesOf = (client: number) => [
      [`put A 1.${client}`, `put A 2.${client}`],
      [`put B 1.${client}`, `put B 2.${client}`],
    ];
    expect(first).toEqual({ type: 'lanes', lanes: lanesOf(0), pauseMinMs: 0, pauseMaxMs: 0 });
    expect(second).toMatchObject({ lanes: lanesOf(1) });
  });

  test('a word with a dollar sign that is not a defined placeholder stays unchanged', () => {
    expect(workloadsOf({ lanes: [['say $keys cost $5, $key']] })).toMatchObject([
      { lanes: [['say $keys cost $5, $key']] },
    ]);
  });

  test('a client can have lanes with pauses, a load, or no workload', () => {
    expect(
      workloadsOf(
        { lanes: [['get A']], pause: '0ms-200ms' },
        { load: { outstanding: 10, reads: '50%' } },
        { after: '1s' },
      ),
    ).toEqual([
      { type: 'lanes', lanes: [['get A']], pauseMinMs: 0, pauseMaxMs: 200 },
      { type: 'load', operations: null, outstanding: 10, bytes: 16, readsPercent: 50 },
      undefined,
    ]);
  });
});

const refusals: readonly [what: string, data: object, reason: string][] = [
  [
    'nodes of both kinds',
    { nodes: { replicas: 3, acceptors: 3 } },
    'nodes: a preset cannot have both "replicas" and "acceptors", because each replica is already proposer, ' +
      'acceptor and learner. Remove one of the two settings',
  ],
  [
    'a log without replicas',
    { nodes: { proposers: 1, acceptors: 3, learners: 1 }, log: {} },
    'log: this setting works only with replicas, but this preset has proposers instead. ' +
      'Remove the setting, or use replicas, as in "nodes: {replicas: 3}"',
  ],
  [
    'no number of replicas',
    { log: {} },
    'nodes.replicas: the number of replicas is missing. ' +
      'Set "replicas" under "nodes", or set "f" (how many replicas may fail)',
  ],
  [
    'an f that does not fit',
    { f: 2, nodes: { replicas: 3 } },
    'nodes.replicas: with f = 2, the number of replicas must be 5 (2f+1), not 3. ' +
      'Set "replicas" to 5, or change or remove the setting "f"',
  ],
  [
    'too many replicas and joining nodes in total',
    { nodes: { replicas: 60, joiners: 5 } },
    'nodes.joiners: expected at most 64 replicas, including those that join later, found 65',
  ],
  [
    'quorums that need not overlap',
    { f: 2, log: { quorums: { phase1: 3, phase2: 2 } } },
    'log.quorums: the quorum sizes 3 (phase 1) and 2 (phase 2) are too small. ' +
      'For the quorums to overlap, the sizes must add up to more than the number of replicas (5)',
  ],
  [
    'malformed quorums',
    { f: 1, log: { quorums: 'all' } },
    'log.quorums: expected two quorum sizes, found "all". Write the size for each phase, as in {phase1: 4, ' +
      'phase2: 2}, or in the short form "4+2"',
  ],
  [
    'a quorum larger than the cluster',
    { f: 1, log: { quorums: { phase1: 4, phase2: 1 } } },
    'log.quorums.phase1: a quorum of 4 replicas is impossible, because the cluster has only 3',
  ],
  ['an unknown app', { f: 1, log: { app: 'kvs' } }, 'log.app: expected one of kv, chat, bank, register, found "kvs"'],
  ['a misspelt option', { f: 1, log: { skip: 3 } }, 'log.skip: unknown key (known: app, window, batch, '],
  [
    'a negative slot',
    { f: 1, log: { 'skip-slot': -1 } },
    'log.skip-slot: expected a whole number from 0 to 1000000000',
  ],
  [
    'lanes and load',
    { f: 1, clients: [{ lanes: [['a']], load: {} }] },
    'clients[0]: a client cannot have both "lanes" (a list of operations to send) and "load" (random ' +
      'operations). Remove one of the two settings',
  ],
  [
    'a pause without lanes',
    { f: 1, clients: [{ pause: '1s' }] },
    'clients[0]: this client has no list of operations for "keys", "times" or "pause" to apply to. ' +
      'To send "put A 9" and then "get A", add "lanes: [[put A 9, get A]]"',
  ],
  [
    'an empty lane',
    { f: 1, clients: [{ lanes: [[]] }] },
    'clients[0].lanes[0]: this list of operations is empty. Add an operation such as "put A 9"',
  ],
  [
    'a lane that is no list',
    { f: 1, clients: [{ lanes: ['get A'] }] },
    'clients[0].lanes[0]: expected a list of operations, such as [put A 9, get A], found "get A"',
  ],
  [
    'an operation of two lines',
    { f: 1, clients: [{ lanes: [['a\nb']] }] },
    'clients[0].lanes[0][0]: expected an operation on one line, found "a\\nb"',
  ],
  [
    'operations after the end of the session',
    { f: 1, clients: [{ lanes: [['end-session', 'get A']] }] },
    'clients[0].lanes: "end-session" must be the last operation in its list. Remove the operations after it',
  ],
  [
    'a session that ends for each key',
    { f: 1, clients: [{ lanes: [['end-session']], keys: ['A', 'B'] }] },
    'clients[0].lanes: a session can end only once, but this client would send "end-session" 2 times. ' +
      'The settings "times" and "keys" repeat the whole list of operations',
  ],
  [
    'too many operations',
    { f: 1, clients: [{ lanes: [['a', 'b']], times: 5001 }] },
    'clients[0].lanes: this client would send 10002 operations, but the limit is 10000',
  ],
  [
    'too many clients',
    { f: 1, clients: [{ count: 60 }, { count: 5 }] },
    'clients: expected at most 64 clients in total',
  ],
  [
    'half a percent',
    { f: 1, clients: [{ load: { reads: 0.005 } }] },
    'clients[0].load.reads: expected a percentage without decimals, found 0.5%',
  ],
  ['a client with a value', { f: 1, clients: [{ value: '55' }] }, 'clients[0].value: unknown key'],
  [
    'an outcome of single decrees',
    { f: 1, expect: { outcome: 'decided', within: '1s' } },
    'expect.outcome: expected one of answered, available, found "decided"',
  ],
  [
    'a fault of an unknown node',
    { f: 1, clients: [{}], faults: [{ at: '1s', kill: 4 }] },
    'faults[0].kill: there is no node 4. Valid names: r0 to r2, c3, leader, replicas, clients',
  ],
  [
    'too few ports',
    { f: 1, clients: [{}, {}], transport: { ports: [1, 2, 3, 4] } },
    'transport.ports: expected 5 ports (one port for each replica and each client) ' +
      'or 3 ports (one for each replica), ' +
      'found 4',
  ],
];

test.each(refusals)('%s: refused in one sentence', (_, data, reason) => {
  const result = check(data);
  const told = result.ok ? 'taken' : result.reason;
  expect(told).toContain(`mine.yaml: ${reason}`);
  expect(told).not.toContain('\n');
});

const presetsFolder = fileURLToPath(new URL('../../../../presets', import.meta.url));

async function stress(...overrides: string[]) {
  const result = await loadPreset('stress', { presetsFolder, overrides });
  if (!result.ok) throw new Error(result.reason);
  return result.preset;
}

describe('--set on the preset stress', () => {
  test('f replaces the file’s number of replicas', async () => {
    expect((await stress('f=1')).configuration.log?.members).toEqual([0, 1, 2]);
    expect((await stress('nodes.replicas=4')).configuration.log?.members).toHaveLength(4);
    expect((await stress('nodes.replicas=4', 'f=1')).configuration.log?.members).toHaveLength(3);
  });

  test('loss, seed, skip-slot, log-dir and app by their short names', async () => {
    const preset = await stress('loss=5%', 'seed=591', 'skip-slot=3', 'log-dir=logs', 'app=kv');
    expect(preset).toMatchObject({ seed: 591, logFolder: 'logs', rules: [{ lossRatio: 0.05 }] });
    expect(preset.configuration.log).toMatchObject({ skipSlot: 3, app: 'kv' });
  });

  test('clients=N creates N clients, which take the file’s workloads in turn', async () => {
    const { clients } = await stress('clients=3');
    const firstOf = (workload: Workload | undefined) => (workload?.type === 'lanes' ? workload.lanes[0]?.[0] : null);
    expect(clients.map(({ workload }) => firstOf(workload))).toEqual(
      [0, 1, 2].map((client) => `message 1 of client ${client}`),
    );
    expect((await stress('clients=0')).clients).toEqual([]);
    expect((await stress('clients=60')).clients).toHaveLength(60);
  });

  test.each([
    ['clients=65', '--set clients=65: expected at most 64 clients, found a list of 65 items'],
    ['clients=many', '--set clients=many: expected a list of client settings, such as [{count: 2}], found "many"'],
    ['f=many', '--set f=many: expected a whole number from 0 to 31, found "many"'],
    ['skip-slot=x', '--set skip-slot=x: log.skip-slot: expected a whole number from 0 to 1000000000, found "x"'],
    ['skip=3', '--set skip=3: unknown key'],
  ])('%s is refused', async (override, reason) => {
    const result = await loadPreset('stress', { presetsFolder, overrides: [override] });
    expect(result.ok ? 'taken' : result.reason).toContain(reason);
  });
});

test('clients=N also repeats the file’s clients in a preset of single decrees', async () => {
  const result = await loadPreset('duel', { presetsFolder, overrides: ['clients=3'] });
  expect(result).toMatchObject({
    ok: true,
    preset: { clients: [{ value: 'left' }, { value: 'right' }, { value: 'left' }] },
  });
});
