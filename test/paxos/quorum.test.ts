/** Basic definitions: majority quorums, the order of ballots, the cluster layout and its digest, and timer backoff. */
import { describe, expect, test } from 'vitest';
import { compareBallots, formatBallot, nodeId } from '../../src/paxos/ballot.js';
import { allNodes, consensusNodes, layoutDigest, labelOf, rolesOf } from '../../src/paxos/configuration.js';
import type { LogSettings } from '../../src/paxos/settings/log-settings.js';
import { majorityQuorums } from '../../src/paxos/quorum.js';
import { delayRangeOf } from '../../src/paxos/settings/timing.js';
import { singleDecreeTimerWaits } from '../../src/protocols/decrees/core/timing.js';

test.each([1, 2, 3, 4, 5, 6, 7])('two majorities of %i acceptors overlap, and smaller sets need not', (acceptors) => {
  const { phase1, phase2 } = majorityQuorums(acceptors);
  expect(phase1 + phase2).toBeGreaterThan(acceptors);
  expect(2 * (phase1 - 1)).toBeLessThanOrEqual(acceptors);
});

test('majorityQuorums() throws for zero acceptors', () => {
  expect(() => majorityQuorums(0)).toThrow('the number of acceptors must be a whole number of at least 1, but is 0');
});

test('ballots are ordered as numbers, by round and then by node', () => {
  const ballots = [
    [10, 0],
    [9, 2],
    [2, 10],
    [2, 9],
  ] as const;
  const sorted = ballots.map(([round, node]) => ({ round, node: nodeId(node) })).sort(compareBallots);
  expect(sorted.map(formatBallot)).toEqual(['2.9', '2.10', '9.2', '10.0']);
});

const configuration = {
  proposers: [nodeId(0)],
  acceptors: [nodeId(1), nodeId(2)],
  learners: [nodeId(2), nodeId(3)],
  clients: [nodeId(4)],
};

test('a node may have several roles, and appears once in the ring', () => {
  expect(rolesOf(configuration, nodeId(2))).toEqual(['acceptor', 'learner']);
  expect(consensusNodes(configuration)).toEqual([0, 1, 2, 3]);
  expect(allNodes(configuration)).toEqual([0, 1, 2, 3, 4]);
  expect([0, 1, 2, 3, 4].map((node) => labelOf(configuration, nodeId(node)))).toEqual(['p0', 'a1', 'n2', 'l3', 'c4']);
});

test('the layout digest changes if a node has other roles', () => {
  const moved = { ...configuration, acceptors: [nodeId(1)], learners: [nodeId(2), nodeId(3)] };
  expect(layoutDigest(moved)).not.toBe(layoutDigest(configuration));
  expect(layoutDigest({ ...configuration })).toBe(layoutDigest(configuration));
});

describe('the layout digest of a log', () => {
  const log: LogSettings = {
    ...{ members: [nodeId(0), nodeId(1), nodeId(2)], joiners: [], quorums: { phase1: 2, phase2: 2 }, app: 'kv' },
    ...{ window: 32, batchMax: 64, snapshotEvery: 1000, skipSlot: null },
  };
  const digestWith = (change: Partial<LogSettings>): number =>
    layoutDigest({ proposers: [], acceptors: [], learners: [], clients: [], log: { ...log, ...change } });

  test('equals that of version 0.1.0, and ignores settings that may differ between nodes', () => {
    expect(digestWith({})).toBe(2264200554);
    expect(digestWith({ batchMax: 1, snapshotEvery: 7 })).toBe(2264200554);
  });

  test.each<Partial<LogSettings>>([
    { members: [nodeId(0), nodeId(1)] },
    { quorums: { phase1: 3, phase2: 1 } },
    { app: 'chat' },
    // The window determines the slot at which a membership change takes effect.
    { window: 33 },
  ])('changes with %j, which must be equal on all nodes', (change) => {
    expect(digestWith(change)).not.toBe(digestWith({}));
  });
});

test('timer delays grow with each attempt, up to their maximum', () => {
  const ranges = [0, 1, 2, 3, 20].map((attempt) => delayRangeOf(singleDecreeTimerWaits.phaseResend, attempt));
  expect(ranges).toEqual([
    { minMs: 80, maxMs: 120 },
    { minMs: 160, maxMs: 240 },
    { minMs: 320, maxMs: 480 },
    { minMs: 640, maxMs: 960 },
    { minMs: 1000, maxMs: 1000 },
  ]);
});
