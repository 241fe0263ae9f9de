/** An atomic broadcast in virtual time. Every learner prints each submitted value once, and all in the same order. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { noFault } from '../../../../src/faults/settings.js';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import { encodeDatagram } from '../../../../src/schema/wire/datagram.js';
import { anyHeader } from '../../../schema/arbitraries.js';
import {
  acceptor,
  type Cluster,
  client,
  learner,
  proposer,
  runFor,
  runToLearned,
  startCluster,
} from './broadcast-cluster.js';

const both = [learner(1), learner(2)];
const acceptors = [acceptor(1), acceptor(2), acceptor(3)];

const kill = ({ world }: Cluster, ...nodes: NodeId[]): void => {
  for (const node of nodes) world.act({ type: 'kill', node });
};
const start = ({ world }: Cluster, ...nodes: NodeId[]): void => {
  for (const node of nodes) world.act({ type: 'restart', node, wipe: false });
};
const told = ({ opinion }: Cluster, node = learner(1)): number => opinion.linesAt(node).length;

/** Runs until learner 1 has printed `lines` values, so that a test can inject a fault in the middle of a run. */
function runToLine(cluster: Cluster, lines: number): void {
  cluster.world.runUntil(() => told(cluster) >= lines, { atMs: 60_000, events: 1_000_000 });
  expect(told(cluster)).toBeGreaterThanOrEqual(lines);
}

describe('without faults', () => {
  test('two learners print the values of two clients in the same order', () => {
    const cluster = startCluster({ count: 100 });
    const tookMs = runToLearned(cluster, both);
    expect(cluster.opinion.linesAt(learner(1))).toEqual(cluster.opinion.linesAt(learner(2)));
    expect(told(cluster)).toBe(200);
    expect(cluster.opinion.leaders).toEqual(['1.21']);
    expect(tookMs).toBeLessThan(1_000);
  });

  test('a repeated value is printed as often as it was submitted, by one client or by two', () => {
    const cluster = startCluster({ count: 0, values: ['7', '7', '', '7'] });
    runToLearned(cluster, both);
    expect([...cluster.opinion.linesAt(learner(2))].sort()).toEqual(['', '', '7', '7', '7', '7', '7', '7']);
  });

  test('a value is one line of any bytes, up to the length that fits in a message', () => {
    const cluster = startCluster({ count: 0, clients: 1 });
    const bytes = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte)).join('');
    const values = [bytes.replace('\n', ''), ':1.2.3:', 'x'.repeat(15_900), ''];
    runFor(cluster, 500);
    cluster.world.propose(client(1), `${values.join('\n')}\n${'y'.repeat(16_000)}`, null);
    cluster.world.propose(client(1), 'last', null);
    cluster.world.runUntil(() => told(cluster) === 5 && told(cluster, learner(2)) === 5, {
      atMs: 9_000,
      events: 99_999,
    });
    expect(cluster.opinion.linesAt(learner(1))).toEqual([...values, 'last']);
    expect(cluster.opinion.refusals).toEqual(['the value is too long: 16000 characters, but the limit is 15978']);
  });

  // A line of input arrives as bytes, one in each character.
  test.each([
    ['short values fit in a frame', [], 1],
    ['the longest ASCII value fits in a frame', ['x'.repeat(1_100)], 1],
    ['550 Cyrillic letters need two fragments', [Buffer.from('ж'.repeat(550)).toString('latin1')], 2],
  ])('on a real interface, %s', async (_, values, fragments) => {
    const cluster = startCluster({ values, count: 200, interface: '10.0.0.1', log: { batchMax: 1_000 } });
    runToLearned(cluster, both);
    const [header = expect.unreachable()] = await fc.sample(anyHeader, { numRuns: 1 });
    const sizes = cluster.records
      .flatMap((record) => (record.kind === 'step' ? record.effects : []))
      .map((effect) => (effect.type === 'send' ? encodeDatagram(header, effect.message).length : 0));
    expect(Math.ceil(Math.max(...sizes) / 1_472)).toBe(fragments);
    expect(Math.max(...sizes)).toBeGreaterThan(1_000);
  });

  test('with two of three acceptors all is learned, with one nothing is decided', () => {
    runToLearned(startCluster({ acceptors: 2 }), both);
    const alone = startCluster({ acceptors: 1 });
    runFor(alone, 5_000);
    expect(alone.opinion.slots.size).toBe(0);
    expect(both.flatMap(alone.opinion.linesAt)).toEqual([]);
    expect(alone.opinion.leaders).toEqual([]);
    runToLearned(startCluster({ acceptors: 3, acceptorsMax: 5 }), both);
  });

  test('an acceptor whose id is above acceptorsMax does not take part', () => {
    const cluster = startCluster({ acceptors: 4, acceptorsMax: 3 });
    kill(cluster, acceptor(1), acceptor(2));
    runFor(cluster, 3_000);
    expect(told(cluster)).toBe(0);
    expect(cluster.opinion.refusals).toEqual(['acceptor ids must be 1 to 3, so acceptor 4 does not take part']);
    start(cluster, acceptor(2));
    runToLearned(cluster, both);
  });
});

describe('late and restarted nodes', () => {
  test('a learner that starts late or restarts prints all values from the first slot on', () => {
    const cluster = startCluster({ count: 100 });
    kill(cluster, learner(2));
    runToLearned(cluster, [learner(1)]);
    runFor(cluster, 2_000);
    start(cluster, learner(2));
    expect(runToLearned(cluster, both)).toBeLessThan(2_000);
    kill(cluster, learner(1));
    start(cluster, learner(1));
    expect(told(cluster)).toBe(0);
    expect(runToLearned(cluster, both)).toBeLessThan(2_000);
  });

  test('a late acceptor becomes a member, catches up, and forms a quorum with one other', () => {
    const cluster = startCluster({ count: 50 });
    kill(cluster, acceptor(3));
    runToLearned(cluster, both);
    start(cluster, acceptor(3));
    runFor(cluster, 1_500);
    kill(cluster, acceptor(1));
    cluster.world.propose(client(1), 'later', null);
    cluster.world.runUntil(() => told(cluster) > 100, { atMs: 30_000, events: 1_000_000 });
    expect(cluster.opinion.linesAt(learner(1)).at(-1)).toBe('later');
    // A restarted learner gets all values from acceptors 2 and 3, although 3 joined late.
    kill(cluster, learner(2));
    start(cluster, learner(2));
    runToLearned(cluster, both);
  });

  test('an acceptor that lost its state no longer votes, and reports that', () => {
    const cluster = startCluster({ count: 50, afterMs: 600 });
    runFor(cluster, 500);
    kill(cluster, acceptor(2));
    start(cluster, acceptor(2));
    runToLearned(cluster, both);
    expect(cluster.opinion.refusals).toEqual(['acceptor 2 does not vote, as the configuration lists a different disk']);
    // Two of three acceptors lose their state. Nothing more can be decided, but safety holds.
    kill(cluster, acceptor(3));
    start(cluster, acceptor(3));
    cluster.world.propose(client(1), 'in vain', null);
    runFor(cluster, 3_000);
    expect(told(cluster)).toBe(100);
  });

  test('acceptors with disks recover all their state after a restart', () => {
    const cluster = startCluster({ count: 100, storage: 'disk' });
    runToLine(cluster, 40);
    kill(cluster, ...acceptors);
    runFor(cluster, 300);
    start(cluster, ...acceptors);
    runToLearned(cluster, both);
    kill(cluster, ...acceptors, ...both);
    start(cluster, ...acceptors, ...both);
    runToLearned(cluster, both);
    expect(told(cluster)).toBe(200);
  });

  test('a learner that missed the last decision catches up while the cluster is idle', () => {
    const cluster = startCluster({ count: 30, clients: 1, afterMs: 800 });
    runFor(cluster, 700);
    cluster.world.act({ type: 'partition', groups: [[learner(2)], [...acceptors, proposer(1), proposer(2)]] });
    runToLearned(cluster, [learner(1)]);
    expect(told(cluster, learner(2))).toBeLessThan(30);
    runFor(cluster, 2_000);
    cluster.world.act({ type: 'partition', groups: [] });
    expect(runToLearned(cluster, both)).toBeLessThan(500);
  });
});

describe('leaders', () => {
  test('when the leader is killed under load, the other proposer takes over', () => {
    const cluster = startCluster({ count: 200, log: { window: 4 } });
    runToLine(cluster, 100);
    expect(cluster.opinion.leaders).toEqual(['1.21']);
    kill(cluster, proposer(1));
    expect(runToLearned(cluster, both)).toBeLessThan(3_000);
    expect(cluster.opinion.leaders).toEqual(['1.21', '2.22']);
    start(cluster, proposer(1));
    runFor(cluster, 2_000);
    expect(cluster.opinion.leaders.length).toBe(2);
  });

  test('a restarted proposer never reuses a ballot', () => {
    const cluster = startCluster({ count: 200, proposers: 1, log: { window: 4 } });
    for (const lines of [50, 100, 150]) {
      runToLine(cluster, lines);
      kill(cluster, proposer(1));
      start(cluster, proposer(1));
    }
    runToLearned(cluster, both);
    expect(cluster.opinion.leaders).toEqual(['1.21', '2.21', '3.21', '4.21']);
  });

  test('a leader that reaches no quorum gives way to one that does', () => {
    const cluster = startCluster({ count: 200, log: { window: 4 } });
    runToLine(cluster, 60);
    cluster.world.act({
      type: 'partition',
      groups: [
        [proposer(1), acceptor(1)],
        [proposer(2), acceptor(2), acceptor(3)],
      ],
    });
    expect(runToLearned(cluster, both)).toBeLessThan(4_000);
    cluster.world.act({ type: 'partition', groups: [] });
    runFor(cluster, 2_000);
    expect(cluster.opinion.leaders).toEqual(['1.21', '2.22']);
  });

  test('a promise that is too long for one message reaches the next leader in parts', () => {
    const cluster = startCluster({ count: 0, clients: 1, log: { window: 32 } });
    runFor(cluster, 500);
    // All acceptors accept the values, but no node learns that they are decided.
    const votes = ['broadcast-accepted', 'heartbeat'] as const;
    cluster.world.setRules([{ ...noFault, types: votes, lossRatio: 1 }]);
    const values = Array.from({ length: 12 }, (_, index) => String(index).padEnd(15_000, '.'));
    cluster.world.propose(client(1), values.join('\n'), null);
    runFor(cluster, 400);
    kill(cluster, proposer(1));
    cluster.world.setRules([{ ...noFault, lossRatio: 0.2 }]);
    cluster.world.runUntil(() => told(cluster) === 12, { atMs: 30_000, events: 1_000_000 });
    expect([...cluster.opinion.linesAt(learner(1))].sort()).toEqual([...values].sort());
    const parts = cluster.records.flatMap((record) =>
      record.kind === 'step'
        ? record.effects.map((effect) =>
            effect.type === 'send' && effect.message.type === 'slot-promise' ? effect.message.parts : 0,
          )
        : [],
    );
    expect(Math.max(...parts)).toBeGreaterThan(3);
  });
});

describe('an acceptor that is far behind', () => {
  const farBehind = (): Cluster => {
    const cluster = startCluster({ count: 300, clients: 1, log: { batchMax: 1 } });
    cluster.world.act({
      type: 'partition',
      groups: [[acceptor(3)], [proposer(1), proposer(2), acceptor(1), acceptor(2)]],
    });
    runToLearned(cluster, both);
    expect(cluster.opinion.slots.size).toBe(300);
    return cluster;
  };

  test('fetches what it missed before a new leader needs it', () => {
    const cluster = farBehind();
    kill(cluster, proposer(1), acceptor(2));
    cluster.world.act({ type: 'partition', groups: [[proposer(2)], acceptors] });
    runFor(cluster, 200);
    cluster.world.act({ type: 'partition', groups: [] });
    cluster.world.propose(client(1), 'after', null);
    cluster.world.runUntil(() => told(cluster) > 300, { atMs: 60_000, events: 1_000_000 });
    expect(cluster.opinion.linesAt(learner(1)).at(-1)).toBe('after');
  });

  test('does not block a new leader even if it cannot catch up', () => {
    const cluster = farBehind();
    cluster.world.setRules([{ ...noFault, types: ['decisions', 'heartbeat'], lossRatio: 1 }]);
    cluster.world.act({ type: 'partition', groups: [] });
    kill(cluster, proposer(1), acceptor(2));
    cluster.world.propose(client(1), 'after', null);
    cluster.world.runUntil(() => told(cluster) > 300, { atMs: 60_000, events: 1_000_000 });
    expect(cluster.opinion.linesAt(learner(1)).at(-1)).toBe('after');
  });
});
