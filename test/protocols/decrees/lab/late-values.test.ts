/**
 * A value is chosen long after the learners began to query for it. A learner has missed the votes, and the value's
 * proposer or an acceptor may be gone after the faults. Another proposer must then query again, even if an earlier
 * query found nothing.
 */
import { expect, test } from 'vitest';
import { noFault } from '../../../../src/faults/settings.js';
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import { defaultDecreeProfile, type SingleDecreeFaultProfile } from '../../../../src/protocols/decrees/lab/faults.js';
import { layoutWithSeparateRoles } from '../../../../src/protocols/decrees/lab/scenario/cluster.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { seededRandom } from '../../../../src/faults/random.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { clusterPreset } from '../../../../src/sim/scenario/cluster.js';
import { runSingleDecreeSchedule } from '../../../../src/protocols/decrees/lab/schedule.js';
import { createWorld, loopbackPace } from '../../../../src/sim/world/world.js';
import { testSeeds } from '../../../seeds.js';

const cluster = clusterPreset(
  layoutWithSeparateRoles({ proposers: 2, acceptors: 3, learners: 1, clients: 1 }),
  'disk',
  [],
  [],
);
const learner = nodeId(5);
const client = nodeId(6);
const preset = { ...cluster, clients: cluster.clients.map((plan) => ({ ...plan, value: 'x', afterMs: 5_000 })) };

const profile: SingleDecreeFaultProfile = {
  ...defaultDecreeProfile,
  storageChoices: ['disk'],
  faultPhaseDurationsMs: [9_000],
  faults: ['restart'],
  victims: 'acceptors',
  faultsMax: 4,
  fixedRules: [
    { ...noFault, to: learner, types: ['accepted', 'decision'], lossRatio: 1 },
    { ...noFault, to: nodeId(4), types: ['accept'], lossRatio: 1 },
  ],
};

test('a value that is chosen late is learned, even after earlier queries found no decision', { tags: 'slow' }, () => {
  const ignorant: number[] = [];
  for (const seed of testSeeds(60)) {
    const { mustFinish, unfinishedWork } = runSingleDecreeSchedule({
      preset,
      seed,
      createMachine,
      profile,
      onRecord: () => {},
    });
    if (mustFinish && unfinishedWork !== null) ignorant.push(seed);
  }
  expect(ignorant).toEqual([]);
});

test('a value that is chosen after up to an hour without requests is learned within a minute', () => {
  for (const seed of testSeeds(8)) {
    const random = seededRandom(seed);
    const afterMs = random.between(60_000, 3_600_000);
    const late = {
      ...preset,
      rules: profile.fixedRules,
      clients: preset.clients.map((plan) => ({ ...plan, afterMs })),
    };
    const informed = new Set<NodeId>();
    const onRecord = (record: TraceRecord): void => {
      if (record.kind === 'step' && record.effects.some(({ type }) => type === 'decide')) informed.add(record.node);
    };
    const world = createWorld({ preset: late, seed, onRecord, createMachine, pace: loopbackPace });
    world.runUntil(() => informed.has(client), { atMs: afterMs + 10_000, events: 1_000_000 });
    expect([...informed], `seed ${seed}`).toEqual([client]);
    // The client has its answer. Now the proposer that knows the decision is killed, and one of the two acceptors that
    // accepted the value loses its disk.
    world.act({ type: 'kill', node: nodeId(0) });
    world.act({ type: 'restart', node: nodeId(random.between(2, 3)), wipe: true });
    world.setFaults([], []);
    world.runUntil(() => informed.has(learner), { atMs: world.nowMs() + 60_000, events: 2_000_000 });
    expect(informed.has(learner), `seed ${seed}, chosen after ${afterMs} ms`).toBe(true);
  }
});
