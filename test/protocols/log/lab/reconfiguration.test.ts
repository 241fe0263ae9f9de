/** Members that join, leave and return, in virtual time and under load. */
import { expect, test } from 'vitest';
import { noFault } from '../../../../src/faults/settings.js';
import { seededRandom } from '../../../../src/faults/random.js';
import { nodeId } from '../../../../src/paxos/ballot.js';
import type { PaxosMessageType } from '../../../../src/paxos/message.js';
import { majorityQuorums } from '../../../../src/paxos/quorum.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { testSeeds } from '../../../seeds.js';
import type { Cluster } from './log-cluster.js';
import {
  appends,
  type ClusterOptions,
  expectAllThere,
  expectConverged,
  readBack,
  runToAnswers,
  startCluster,
} from './log-cluster.js';

const seeds = testSeeds(1);

const lossy: ClusterOptions['rules'] = [{ ...noFault, lossRatio: 0.1, duplicateRatio: 0.1 }];

/** Sends an operation through the first client, and returns its result. */
function ask(cluster: Cluster, operation: string, withinMs = 20_000): string {
  const { world, opinion } = cluster;
  const before = new Set(opinion.answers.keys());
  const find = () =>
    [...opinion.answers].find(([id, answer]) => !before.has(id) && answer.operation === operation)?.[1];
  world.propose(nodeId(10), operation, null);
  world.runUntil(() => find() !== undefined, { atMs: world.nowMs() + withinMs, events: 3_000_000 });
  return find()?.result ?? '(no answer)';
}

/** Lets virtual time pass. */
const pass = ({ world }: Cluster, ms: number): void => {
  world.runUntil(() => false, { atMs: world.nowMs() + ms, events: 3_000_000 });
};

const newest = ({ opinion }: Cluster) => {
  const number = Math.max(...opinion.configurations.keys());
  return opinion.configurations.get(number);
};
const nodesOf = (cluster: Cluster): readonly number[] => newest(cluster)?.members.map(({ node }) => node) ?? [];
const inForce = (cluster: Cluster): boolean =>
  Math.max(...cluster.opinion.applied.values()) > (newest(cluster)?.from ?? Number.POSITIVE_INFINITY);

test.each(seeds)(
  'a node joins under load and becomes a member, and no answer is lost (seed %i)',
  { tags: 'slow' },
  (seed) => {
    const lanes = appends(3, 40);
    const cluster = startCluster({ lanes: [lanes], log: { joiners: [nodeId(4)] }, rules: lossy, seed });
    runToAnswers(cluster, 20);
    expect(ask(cluster, 'members add 4')).toMatch(/^members 1, 2, 3, 4 from slot \d+ on$/);
    runToAnswers(cluster, 121);
    expect(newest(cluster)?.quorums).toEqual({ phase1: 3, phase2: 3 });
    expectAllThere(cluster, lanes);
    expectConverged(cluster, [1, 2, 3, 4]);
  },
);

test('the cluster continues after it adds a member that does not exist', () => {
  const cluster = startCluster({ lanes: [[['members add 77:0123456789abcdef', 'append k0 0,']]] });
  runToAnswers(cluster, 2);
  expect(nodesOf(cluster)).toEqual([1, 2, 3, 77]);
  expectConverged(cluster, [1, 2, 3]);
});

test.each(seeds)('a dead member is replaced, and then another one may die (seed %i)', (seed) => {
  const lanes = appends(2, 60);
  const cluster = startCluster({ lanes: [lanes], log: { joiners: [nodeId(4)] }, seed });
  runToAnswers(cluster, 20);
  cluster.world.act({ type: 'kill', node: nodeId(3) });
  expect(ask(cluster, 'members add 4 remove 3')).toMatch(/^members 1, 2, 4 from/);
  const { world } = cluster;
  world.runUntil(() => inForce(cluster), { atMs: world.nowMs() + 20_000, events: 1_000_000 });
  expectConverged(cluster, [1, 2, 4]);
  world.act({ type: 'kill', node: nodeId(1) });
  runToAnswers(cluster, 121);
  expectAllThere(cluster, lanes);
  expectConverged(cluster, [2, 4]);
});

/** Returns the node that most recently became leader. */
const leaderOf = ({ records }: Cluster): number => {
  const leads = (record: TraceRecord): boolean =>
    record.kind === 'step' && record.effects.some(({ type }) => type === 'adopted');
  const record = records.findLast(leads);
  return record?.kind === 'step' ? record.node : 0;
};

const draws = 4;

test('an elected leader needs only a phase-2 quorum, even if it was removed from the members', () => {
  // Members are killed in random order, until too few are left to win an election.
  for (const seed of testSeeds(draws)) {
    const random = seededRandom(seed);
    const size = random.between(4, 6);
    const members = Array.from({ length: size }, (_, index) => nodeId(index + 1));
    const cluster = startCluster({ lanes: [[['put a 0']]], log: { members, quorums: majorityQuorums(size) }, seed });
    runToAnswers(cluster, 1);
    const leader = leaderOf(cluster);
    const removed = random.between(0, 2) > 0 ? leader : random.between(1, size);
    const phase2 = random.between(1, Math.floor((size - 1) / 2));
    expect(ask(cluster, `members remove ${removed} quorums ${size - phase2}+${phase2}`)).toMatch(/^members/);
    pass(cluster, 2_000);
    expect(leaderOf(cluster), `seed ${seed}`).toBe(leader);
    const others = members.filter((node) => node !== leader && node !== removed);
    const needed = removed === leader ? phase2 : phase2 - 1;
    while (others.length > needed) {
      const [node] = others.splice(random.between(0, others.length - 1), 1);
      if (node !== undefined) cluster.world.act({ type: 'kill', node });
      pass(cluster, random.between(0, 1_500));
    }
    expect(ask(cluster, 'put a 1'), `seed ${seed}`).toBe('ok');
  }
});

test('a joining node can replace the member that answered its join and then died', { tags: 'slow' }, () => {
  for (const seed of testSeeds(2 * draws)) {
    const random = seededRandom(seed);
    const members = [1, 2, 3].map(nodeId);
    const joiner = nodeId(4);
    const log = { members, joiners: [joiner], window: random.between(1, 3), snapshotEvery: random.between(3, 9) };
    const events: ClusterOptions['events'] = [{ atMs: 0, action: { type: 'kill', node: joiner } }];
    const cluster = startCluster({ lanes: [[['put a 0']]], log, events, seed });
    const { world } = cluster;
    runToAnswers(cluster, 1);
    // This change ends configuration 0, which some replicas then drop during compaction.
    expect(ask(cluster, 'members quorums 2+2')).toMatch(/^members/);
    for (let more = random.between(0, 9); more > 0; more--) ask(cluster, `put a ${more}`);
    for (const node of members) if (random.between(0, 1) === 0) world.act({ type: 'restart', node, wipe: false });
    pass(cluster, random.between(0, 2_000));
    const [first, second, third] = random.between(0, 1) === 0 ? [1, 2, 3] : [3, 1, 2];
    world.act({ type: 'partition', groups: [[joiner, nodeId(first)], [second, third].map(nodeId)] });
    world.act({ type: 'restart', node: joiner, wipe: false });
    pass(cluster, random.between(0, 500));
    world.act({ type: 'kill', node: nodeId(first) });
    world.act({ type: 'partition', groups: [] });
    pass(cluster, 2_000); // The new leader must receive a message from the joining node.
    expect(ask(cluster, `members add 4 remove ${first}`), `seed ${seed}`).toMatch(/^members/);
    world.act({ type: 'kill', node: nodeId(second) });
    expect(ask(cluster, 'put a end'), `seed ${seed}`).toBe('ok');
  }
});

/** From now on messages of these types are lost, to one node or to all. */
const lose = ({ world }: Cluster, types: readonly PaxosMessageType[], to: number | null = null): void => {
  const rule = { ...noFault, types, to: to === null ? null : nodeId(to), lossRatio: 1 };
  world.setFaults(types.length === 0 ? [] : [rule], []);
};

test('a node that became a member before it received a join-reply votes as soon as it receives one', {
  tags: 'slow',
}, () => {
  for (const seed of testSeeds(2 * draws)) {
    const random = seededRandom(seed);
    const events: ClusterOptions['events'] = [{ atMs: 0, action: { type: 'kill', node: nodeId(4) } }];
    const cluster = startCluster({ lanes: [[['put a 0']]], log: { joiners: [nodeId(4)] }, events, seed });
    const { world } = cluster;
    runToAnswers(cluster, 1);
    lose(cluster, ['join-reply', 'heartbeat', 'slot-accept'], 4);
    world.act({ type: 'restart', node: nodeId(4), wipe: false });
    pass(cluster, random.between(100, 1_000));
    const leader = leaderOf(cluster);
    const other = leader === 1 ? 2 : 1;
    expect(ask(cluster, `members add 4 remove ${other}`), `seed ${seed}`).toMatch(/^members/);
    lose(cluster, ['join-reply'], 4); // Node 4 gets no join-reply, only heartbeats and accept messages.
    pass(cluster, random.between(100, 500));
    for (const node of [other, leader]) world.act({ type: 'kill', node: nodeId(node) });
    lose(cluster, []);
    expect(ask(cluster, 'put a 1'), `seed ${seed}`).toBe('ok');
  }
});

test('the only remaining member becomes leader, although it learns of the change only during its campaign', () => {
  for (const seed of testSeeds(2 * draws)) {
    const random = seededRandom(seed);
    const cluster = startCluster({ lanes: [[['put a 0']]], log: { window: 2 }, seed });
    const { world } = cluster;
    runToAnswers(cluster, 1);
    const leader = leaderOf(cluster);
    const last = leader === 1 ? 2 : 1;
    const others = [1, 2, 3].filter((node) => node !== last);
    lose(cluster, ['slot-accept', 'decisions'], last);
    world.propose(nodeId(10), `members ${others.map((node) => `remove ${node}`).join(' ')}`, null);
    pass(cluster, random.between(200, 600));
    lose(cluster, ['slot-promise', 'decisions'], last);
    world.act({ type: 'restart', node: nodeId(leader), wipe: false });
    pass(cluster, random.between(500, 1_500));
    lose(cluster, ['slot-promise'], last);
    pass(cluster, 1_000);
    lose(cluster, []);
    expect(ask(cluster, 'put a 1'), `seed ${seed}`).toBe('ok');
  }
});

test.each(seeds)('two changes at once are both carried out, the second on top of the first (seed %i)', (seed) => {
  const lanes = [...appends(2, 30), ['members add 4'], ['members add 5']];
  const cluster = startCluster({
    lanes: [lanes],
    afterMs: 1500,
    log: { joiners: [nodeId(4), nodeId(5)] },
    seed,
  });
  runToAnswers(cluster, 62);
  const results = [...cluster.opinion.answers.values()].filter(({ operation }) => operation.startsWith('members'));
  expect(results).toHaveLength(2);
  expect(results.filter(({ result }) => result.startsWith('members 1, 2, 3, 4, 5 from'))).toHaveLength(1);
  expect(nodesOf(cluster)).toEqual([1, 2, 3, 4, 5]);
  expectAllThere(cluster, lanes.slice(0, 2));
  expectConverged(cluster, [1, 2, 3, 4, 5]);
});

test.each(seeds)(
  'a wiped member returns as a joining node, and gets an unused member id (seed %i)',
  { tags: 'slow' },
  (seed) => {
    const lanes = appends(2, 60);
    const cluster = startCluster({ lanes: [lanes], seed });
    const { world, opinion } = cluster;
    runToAnswers(cluster, 20);
    world.act({ type: 'restart', node: nodeId(1), wipe: true });
    pass(cluster, 1500);
    expect(ask(cluster, 'members add 1')).toBe(
      'not done: node 1 is a member with another disk; remove it in the same command',
    );
    expect(ask(cluster, 'members remove 1 add 1')).toMatch(/^members 2, 3, 1 from/);
    expect(newest(cluster)?.members.map(({ seat }) => seat)).toEqual([2, 3, 101]);
    runToAnswers(cluster, 122);
    world.runUntil(() => inForce(cluster), { atMs: world.nowMs() + 20_000, events: 1_000_000 });
    expectConverged(cluster, [1, 2, 3]);
    world.act({ type: 'kill', node: nodeId(2) });
    expectAllThere(cluster, lanes);
    expectConverged(cluster, [1, 3]);
    expect(opinion.configurations.size).toBe(2);
  },
);

test.each(seeds)('{1,2,3} becomes {3,4,5}, and then 1 and 2 may be switched off (seed %i)', (seed) => {
  const lanes = appends(2, 60);
  const cluster = startCluster({ lanes: [lanes], log: { joiners: [nodeId(4), nodeId(5)] }, seed });
  const { world } = cluster;
  runToAnswers(cluster, 20);
  expect(ask(cluster, 'members add 4 add 5 remove 1 remove 2')).toMatch(/^members 3, 4, 5 from/);
  runToAnswers(cluster, 60);
  world.runUntil(() => inForce(cluster), { atMs: world.nowMs() + 20_000, events: 1_000_000 });
  expectConverged(cluster, [3, 4, 5]);
  world.act({ type: 'kill', node: nodeId(1) });
  world.act({ type: 'kill', node: nodeId(2) });
  runToAnswers(cluster, 121);
  expectAllThere(cluster, lanes);
  expectConverged(cluster, [3, 4, 5]);
});

test.each(seeds)('a node that joins after two changes rebuilds them from the log (seed %i)', (seed) => {
  const lanes = appends(2, 40);
  const cluster = startCluster({
    lanes: [lanes],
    pauseMs: 20,
    log: { joiners: [nodeId(4), nodeId(5)], batchMax: 1, snapshotEvery: 60 },
    events: [{ atMs: 0, action: { type: 'kill', node: nodeId(5) } }],
    seed,
  });
  runToAnswers(cluster, 20);
  expect(ask(cluster, 'members add 4')).toMatch(/^members 1, 2, 3, 4 from/);
  expect(ask(cluster, 'members remove 4')).toMatch(/^members 1, 2, 3 from/);
  cluster.world.act({ type: 'restart', node: nodeId(5), wipe: false });
  runToAnswers(cluster, 82);
  expectConverged(cluster, [1, 2, 3, 4, 5]);
  expect(cluster.opinion.snapshots.filter(({ node }) => node === 5)).toContainEqual({
    node: 5,
    slot: 60,
    installed: false,
  });
  expect(ask(cluster, 'members add 5 remove 1')).toMatch(/^members 2, 3, 5 from/);
  expectAllThere(cluster, lanes);
  expectConverged(cluster, [2, 3, 5]);
});

test.each(seeds)('a joining node that is far behind installs a snapshot (seed %i)', (seed) => {
  const lanes = appends(2, 60);
  const events: ClusterOptions['events'] = [{ atMs: 0, action: { type: 'kill', node: nodeId(4) } }];
  const cluster = startCluster({ lanes: [lanes], log: { joiners: [nodeId(4)], snapshotEvery: 10 }, events, seed });
  const { world, opinion } = cluster;
  runToAnswers(cluster, 120);
  pass(cluster, 500);
  expect(Math.min(...[1, 2, 3].map((node) => opinion.marks.get(nodeId(node)) ?? 0))).toBeGreaterThan(0);
  world.act({ type: 'restart', node: nodeId(4), wipe: false });
  expectConverged(cluster, [1, 2, 3, 4]);
  expect(opinion.snapshots.some(({ node, installed }) => node === 4 && installed)).toBe(true);
  expect(ask(cluster, 'members add 4 remove 2')).toMatch(/^members 1, 3, 4 from/);
  expectAllThere(cluster, lanes);
});

test.each(seeds)(
  'a snapshot of many parts arrives while the cluster continues and takes more snapshots (seed %i)',
  { tags: 'slow' },
  (seed) => {
    const big = Array.from({ length: 40 }, (_, index) => `put big${index} ${'x'.repeat(3000)}`);
    const lanes = [big, ...appends(2, 80)];
    const events: ClusterOptions['events'] = [{ atMs: 0, action: { type: 'kill', node: nodeId(4) } }];
    const cluster = startCluster({
      lanes: [lanes],
      log: { joiners: [nodeId(4)], snapshotEvery: 8 },
      events,
      rules: [{ ...noFault, lossRatio: 0.2 }],
      seed,
    });
    const { world, opinion } = cluster;
    runToAnswers(cluster, 90);
    world.act({ type: 'restart', node: nodeId(4), wipe: false });
    runToAnswers(cluster, 200);
    expectAllThere(cluster, lanes.slice(1));
    expect(readBack(cluster, 'big39')).toBe('x'.repeat(3000));
    expectConverged(cluster, [1, 2, 3, 4]);
    expect(opinion.snapshots.some(({ node, installed }) => node === 4 && installed)).toBe(true);
  },
);

test.each(seeds)('quorums 1+3: one promise elects, and nothing is decided until all vote (seed %i)', (seed) => {
  const lanes = appends(2, 30);
  const cluster = startCluster({ lanes: [lanes], log: { quorums: { phase1: 1, phase2: 3 } }, seed });
  const { world, opinion } = cluster;
  runToAnswers(cluster, 20);
  world.act({ type: 'kill', node: nodeId(1) });
  pass(cluster, 1000);
  const answered = opinion.answers.size;
  pass(cluster, 3000);
  expect(opinion.answers.size).toBe(answered);
  world.act({ type: 'restart', node: nodeId(1), wipe: false });
  runToAnswers(cluster, 60);
  expectAllThere(cluster, lanes);
  expectConverged(cluster, [1, 2, 3]);
});

test.each(seeds)(
  'a node that is added while it is down installs a snapshot, and then votes (seed %i)',
  { tags: 'slow' },
  (seed) => {
    const lanes = appends(2, 80);
    const cluster = startCluster({ lanes: [lanes], log: { joiners: [nodeId(4)], snapshotEvery: 10 }, seed });
    const { world, opinion } = cluster;
    pass(cluster, 300);
    world.act({ type: 'kill', node: nodeId(4) });
    runToAnswers(cluster, 60);
    expect(ask(cluster, 'members add 4 remove 2')).toMatch(/^members 1, 3, 4 from/);
    runToAnswers(cluster, 100);
    world.act({ type: 'restart', node: nodeId(4), wipe: false });
    pass(cluster, 1000);
    world.act({ type: 'kill', node: nodeId(1) });
    runToAnswers(cluster, 161);
    expectAllThere(cluster, lanes);
    expectConverged(cluster, [3, 4]);
    expect(opinion.snapshots.some(({ node, installed }) => node === 4 && installed)).toBe(true);
  },
);

test.each(seeds)(
  'with memory for storage each restart is a wipe, and each member can be replaced (seed %i)',
  { tags: 'slow' },
  (seed) => {
    const lanes = appends(2, 80);
    const cluster = startCluster({ lanes: [lanes], storage: 'memory', pauseMs: 20, seed });
    const { world } = cluster;
    runToAnswers(cluster, 20);
    for (const node of [3, 1, 2, 3]) {
      world.act({ type: 'restart', node: nodeId(node), wipe: false });
      pass(cluster, 1500);
      expect(ask(cluster, `members remove ${node} add ${node}`)).toMatch(/^members \d, \d, \d from/);
      world.runUntil(() => inForce(cluster), { atMs: world.nowMs() + 20_000, events: 1_000_000 });
      expectConverged(cluster, [1, 2, 3]);
    }
    expect(newest(cluster)?.members.map(({ seat }) => seat)).toEqual([101, 102, 203]);
    runToAnswers(cluster, 164);
    expectAllThere(cluster, lanes);
    expectConverged(cluster, [1, 2, 3]);
  },
);
