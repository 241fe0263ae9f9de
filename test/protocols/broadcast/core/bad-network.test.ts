/**
 * An atomic broadcast in an unreliable network, in which each receiver may lose a datagram independently. The same seed
 * gives the same run.
 */
import { describe, expect, test } from 'vitest';
import { noFault } from '../../../../src/faults/settings.js';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import { testSeeds } from '../../../seeds.js';
import { client, learner, proposer, runFor, runToLearned, startCluster } from './broadcast-cluster.js';

const both = [learner(1), learner(2)];

describe('a bad network', () => {
  test.each([
    ['20 % of all datagrams are lost, drawn for each receiver', { lossRatio: 0.2 }],
    ['every second datagram comes twice', { duplicateRatio: 0.5 }],
    ['datagrams overtake each other', { delayMaxMs: 60, reorderRatio: 0.3 }],
    ['all of it at once', { lossRatio: 0.2, duplicateRatio: 0.3, delayMaxMs: 30, reorderRatio: 0.2 }],
  ])('%s', { tags: 'slow' }, (_name, rule) => {
    const cluster = startCluster({ count: 500, rules: [{ ...noFault, ...rule }], log: { batchMax: 20 } });
    expect(runToLearned(cluster, both)).toBeLessThan(5_000);
  });

  test('the only proposer campaigns again after its campaign has timed out', () => {
    const rules = [{ ...noFault, types: ['slot-prepare' as const], lossRatio: 1 }];
    const cluster = startCluster({ proposers: 1, count: 1, rules });
    runFor(cluster, 5_000);
    cluster.world.setRules([]);
    runToLearned(cluster, both, 20_000);
  });

  test("a leader is elected even if replies take longer than the proposer's timeout", () => {
    for (let seed = 1; seed <= 5; seed++) {
      const cluster = startCluster({ seed, rules: [{ ...noFault, lossRatio: 0.1, delayMaxMs: 700 }] });
      expect(runToLearned(cluster, both, 60_000)).toBeLessThan(15_000);
    }
  });

  test.each([600, 1_000, 5_000])('every datagram takes %i ms', { tags: 'slow' }, (delayMs) => {
    const rules = [{ ...noFault, delayMinMs: delayMs, delayMaxMs: delayMs }];
    const cluster = startCluster({ rules });
    // Discovery, the configuration, phase 1 and a batch of values each take a round trip.
    expect(runToLearned(cluster, both, 200_000)).toBeLessThan(16 * delayMs);
  });

  test.each(testSeeds(4))(
    'values are learned if one direction between client and leader is cut: seed %i',
    { tags: 'slow' },
    (seed) => {
      for (const [from, to] of [
        [client(1), proposer(1)],
        [proposer(1), client(1)],
      ] as const) {
        const cluster = startCluster({ seed, count: 200, rules: [{ ...noFault, from, to, lossRatio: 1 }] });
        runToLearned(cluster, both, 20_000);
        runFor(cluster, 10_000);
        const waiting = cluster.nodes.get(client(1));
        expect(waiting?.role === 'client' && waiting.state.inFlight).toEqual([]);
      }
    },
  );

  test('every disk takes up to five seconds to write', () => {
    for (const seed of testSeeds(3)) {
      runToLearned(startCluster({ seed, storage: 'disk', syncMaxMs: 5_000 }), both, 100_000);
    }
  });

  test('loss is drawn independently for each receiver', () => {
    const cluster = startCluster({ count: 200, rules: [{ ...noFault, lossRatio: 0.2 }] });
    runToLearned(cluster, both);
    const lost = new Map<string, Set<NodeId>>();
    for (const record of cluster.records) {
      if (record.kind !== 'fate' || record.fate !== 'lost') continue;
      const { from, step, incarnation } = record.message;
      const key = `${from} ${incarnation} ${step}`;
      lost.set(key, (lost.get(key) ?? new Set()).add(record.node));
    }
    const counts = [...lost.values()].map((nodes) => nodes.size);
    expect(Math.min(...counts)).toBe(1);
    expect(Math.max(...counts)).toBeGreaterThan(1);
  });
});

describe('determinism', () => {
  test('the same seed gives the same trace with or without encoding, and another seed differs', () => {
    const traceOf = (seed: number, wire: 'bytes' | 'handed-on'): string => {
      const cluster = startCluster({ count: 20, seed, wire, rules: [{ ...noFault, lossRatio: 0.1 }] });
      cluster.world.schedule(300, () => cluster.world.act({ type: 'kill', node: proposer(1) }));
      runFor(cluster, 1_500);
      return JSON.stringify(cluster.records);
    };
    const trace = traceOf(5, 'bytes');
    expect(traceOf(5, 'bytes') === trace).toBe(true);
    expect(traceOf(5, 'handed-on') === trace).toBe(true);
    expect(traceOf(6, 'bytes') === trace).toBe(false);
  });
});
