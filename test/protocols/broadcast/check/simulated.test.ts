/**
 * The checker on random schedules of an atomic broadcast. It must never report a violation: at either trace level, with
 * the records reordered, or with the last records of killed nodes missing.
 */
import { expect, test } from 'vitest';
import { hashNumbers, seededRandom } from '../../../../src/faults/random.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { testSeeds } from '../../../seeds.js';
import { runSchedule } from '../core/broadcast-schedule.js';
import { interleave, loseTails } from '../../../checker/interleaving.js';
import { factsIn } from '../../log/check/log-script.js';
import { verdictOf } from '../../../checker/verdict-of.js';

const seeds = 5;

function ended(records: readonly TraceRecord[]): readonly TraceRecord[] {
  const sequence = records.filter(({ node }) => node === null).length;
  const atMs = records.at(-1)?.atMs ?? 0;
  return [...records, { kind: 'end', node: null, incarnation: 1, sequence, atMs, reason: 'over' }];
}

/** Expected reasons for an unknown verdict, when all records of a vote or submission were lost with killed nodes. */
const isLost = /the recording does not show|may be missing votes from|may be a false alarm/;

test('random schedules have no violation at both levels, when reordered, or when kills lose the last records', {
  tags: 'slow',
}, () => {
  for (const seed of testSeeds(seeds)) {
    const { records } = runSchedule(seed).cluster;
    const random = seededRandom(hashNumbers(seed, 1));
    const mixed = records.length > 20_000 ? records : interleave(records, (max) => random.between(0, max));
    for (const told of [records, mixed, factsIn(records), factsIn(mixed)]) {
      expect(verdictOf(ended(told)), `seed ${seed}`).toMatchObject({ state: 'holds', violations: [], pending: 0 });
    }
    const cut = loseTails(records, () => random.between(0, 6));
    for (const told of [cut, factsIn(cut)]) {
      const { violations, unknown } = verdictOf(ended(told));
      expect(violations, `seed ${seed}`).toEqual([]);
      expect(
        unknown.filter((reason) => !isLost.test(reason)),
        `seed ${seed}`,
      ).toEqual([]);
    }
  }
});

type Spoil = (lines: readonly string[]) => readonly string[];
const spoils: readonly (readonly [string, Spoil])[] = [
  ['omits its last line', (lines) => lines.slice(0, -1)],
  ['prints its last line twice', (lines) => [...lines, lines.at(-1) ?? '']],
  ['prints a value that no client submitted', (lines) => [...lines.slice(0, -1), 'nobody']],
];

test.each(spoils)('a learner that %s in the middle of a simulated run is caught', (_, spoil) => {
  const { records } = runSchedule(1).cluster;
  const printed = records.flatMap((record, index) =>
    record.kind === 'step' && record.effects.some(({ type }) => type === 'chat-log') ? [index] : [],
  );
  const spoilt = printed[Math.floor(printed.length / 2)];
  const told = records.map((record, index) => {
    if (index !== spoilt || record.kind !== 'step') return record;
    const effects = record.effects.map((effect) =>
      effect.type === 'chat-log' ? { ...effect, lines: spoil(effect.lines) } : effect,
    );
    return { ...record, effects };
  });
  expect(verdictOf(ended(told)).state).toBe('violated');
});
