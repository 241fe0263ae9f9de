/** What a node restores from its disk equals what it knew, in random walks with rival leaders and snapshots. */
import { expect, test } from 'vitest';
import type { Preset } from '../../../../src/schema/preset.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { runRandomWalk } from '../../../../src/sim/walk/run-walk.js';
import { logBugSetupOf } from '../../../../src/protocols/log/lab/bug-setups.js';
import { isFuzzing, testSeeds } from '../../../seeds.js';
import { presetChanged, presetNamed } from '../../../sim/judged.js';
import { logSwarmPreset } from '../../log/lab/log-swarm-preset.js';
import { comparingBroadcast, comparingLog, type Difference } from './restored-state.js';

const logOf = (members: number, joiners: number): Preset =>
  logSwarmPreset({ ...logBugSetupOf('forgets-mark'), members, joiners }, []);

const log = { comparing: comparingLog, cases: ['rival leaders', 'checkpoint', 'installed snapshot', 'compaction'] };
const broadcast = { comparing: comparingBroadcast, cases: ['rival leaders'] };
const clusters = {
  'a log of three': { ...log, preset: logOf(3, 0) },
  'a log of five': { ...log, preset: logOf(5, 0) },
  'a log with joiners': { ...log, preset: logOf(3, 2) },
  'a broadcast of three': { ...broadcast, preset: await presetNamed('multicast') },
  'a broadcast of five': { ...broadcast, preset: await presetChanged('multicast', ['acceptors=5']) },
};

/** Returns the first difference in each part of the state, and the cases that the walk met. */
function walk(name: keyof typeof clusters, seed: number, lostRecordType = 'none') {
  const { preset, comparing } = clusters[name];
  const differences = new Map<string, Difference>();
  const cases = new Set<string>();
  const leaders = new Set<number>();
  const onDifference = (difference: Difference): void => {
    if (!differences.has(difference.part)) differences.set(difference.part, difference);
  };
  const onRecord = (record: TraceRecord): void => {
    if (record.kind !== 'step') return;
    for (const effect of record.effects) {
      if (effect.type === 'adopted' && leaders.add(record.node).size > 1) cases.add('rival leaders');
      if (effect.type === 'snapshot') cases.add(effect.installed ? 'installed snapshot' : 'checkpoint');
      if (effect.type === 'compacted') cases.add('compaction');
    }
  };
  runRandomWalk({ preset, seed, createMachine: comparing({ onDifference, lostRecordType }), onRecord });
  return { differences: [...differences.values()], cases: [...cases] };
}

test.each([
  ['a log of three', 6],
  ['a log of five', 3],
  ['a log with joiners', 3],
  ['a broadcast of three', 4],
  ['a broadcast of five', 2],
] as const)('in %s, a restart after any step keeps promises, votes, rounds and marks', (name, seedCount) => {
  const met = testSeeds(seedCount).flatMap((seed) => {
    const { differences, cases } = walk(name, seed);
    expect(differences, `seed ${seed}`).toEqual([]);
    return cases;
  });
  if (!isFuzzing) expect(new Set(met)).toEqual(new Set(clusters[name].cases));
});

test.each([
  ['a log of three', 'log-promised', 'promise'],
  ['a log of three', 'log-accepted', 'votes'],
  ['a log of three', 'log-round', 'round'],
  ['a log of three', 'log-decided', 'durable slots'],
  ['a log of three', 'log-known', 'durable slots'],
  ['a log of three', 'log-snapshot', 'compaction mark'],
  ['a broadcast of three', 'log-promised', 'promise'],
  ['a broadcast of three', 'log-accepted', 'votes'],
  ['a broadcast of three', 'log-round', 'round'],
  ['a broadcast of three', 'log-known', 'durable slots'],
  ['a broadcast of three', 'log-members', 'members'],
] as const)('in %s, a disk without %s differs in its %s', { tags: 'slow' }, (name, lostRecordType, part) => {
  const shows = (seed: number) => walk(name, seed, lostRecordType).differences.some((each) => each.part === part);
  expect([1, 2, 3, 4].some(shows)).toBe(true);
});
