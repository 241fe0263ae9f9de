/** A recording of correct code from which records were removed is never called violated. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import type { Verdict } from '../../src/checker/verdict/verdict.js';
import { type Random, seededRandom } from '../../src/faults/random.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { pick } from '../../src/sim/schedules/faults.js';
import { runWithRandomFaults } from '../../src/sim/seeds/run-seed.js';
import { presetChanged, verdictAlone } from '../sim/judged.js';
import { isFuzzing, testSeeds } from '../seeds.js';

const triesPerKind = isFuzzing ? 8 : 2;

type Records = readonly TraceRecord[];

function verdictOf(records: Records): Verdict {
  const judge = createJudge();
  for (const record of records) judge.fold(record);
  return judge.finish().verdict;
}

/** Picks a record other than the first. Most records are routine, so it often picks one that changes something. */
function pickIndex(records: Records, random: Random): number {
  const matters = (record: TraceRecord): boolean =>
    record.kind !== 'step' ||
    record.input.type === 'boot' ||
    record.effects.some(({ type }) => type === 'persist' || type === 'invoke' || type === 'respond');
  const isAny = random.between(0, 2) === 0;
  return pick(
    random,
    records.flatMap((record, index) => (index > 0 && (isAny || matters(record)) ? [index] : [])),
  );
}

/** Removes the records of one node from a random record on, up to `length` lines of the recording. */
function withoutStretch(records: Records, random: Random, length: number, isOneProcess = false): Records {
  const from = pickIndex(records, random);
  const { node, incarnation } = records[from] ?? {};
  const isOfIt = (record: TraceRecord): boolean =>
    record.node === node && (!isOneProcess || record.incarnation === incarnation);
  return records.filter((record, index) => index < from || index >= from + length || !isOfIt(record));
}

const damages: Record<string, (records: Records, random: Random) => Records> = {
  'one line': (records, random) => records.toSpliced(pickIndex(records, random), 1),
  'scattered lines': (records, random) => records.filter((_, index) => index === 0 || random.between(1, 50) > 1),
  'adjacent lines': (records, random) => records.toSpliced(pickIndex(records, random), random.between(2, 300)),
  'the tail': (records, random) => records.slice(0, pickIndex(records, random)),
  'a stretch of one node': (records, random) => withoutStretch(records, random, random.between(2, 1_000)),
  'the tail of one process': (records, random) => withoutStretch(records, random, records.length, true),
  'the tail of one node': (records, random) => withoutStretch(records, random, records.length),
};

/** Damages the run of one seed in every way, and lists the wrong verdicts. `judges` can leave out some of the tries. */
function wrongVerdicts(preset: Preset, seed: number, tries: number, judges = (_damage: string) => true): string[] {
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  expect(runWithRandomFaults({ preset, seed, createMachine, onRecord }, verdictAlone).verdict.state).toBe('holds');
  const random = seededRandom(seed);
  const wrong: string[] = [];
  for (const [damage, apply] of Object.entries(damages)) {
    for (let count = 0; count < tries; count++) {
      const damaged = apply(records, random);
      if (!judges(damage)) continue;
      const { state, violations } = verdictOf(damaged);
      const isWrong = state === 'violated' || (damage === 'the tail' && state === 'holds');
      if (isWrong) wrong.push(`seed ${seed} without ${damage}: ${violations[0]?.property} ${violations[0]?.text}`);
    }
  }
  return wrong;
}

describe.each([
  ['duel', []],
  ['replicas', []],
  ['reconfigure', []],
  ['multicast', []],
  ['replicas', ['trace=decisions']],
  ['multicast', ['trace=decisions']],
])('%s %j', (name, overrides) => {
  test('no damage is a violation, and a missing tail is unknown', async () => {
    const preset = await presetChanged(name, overrides);
    const wrong: string[] = [];
    for (const seed of testSeeds(1)) wrong.push(...wrongVerdicts(preset, seed, triesPerKind));
    expect(wrong).toEqual([]);
  });
});

test.each([
  ['the exit of a process', 'duel', 13, 'a stretch of one node'],
  ['the start with a new disk', 'replicas', 23, 'adjacent lines'],
  ['a change of members', 'replicas', 24, 'adjacent lines'],
  ['what a call waits for', 'reconfigure', 14, 'the tail of one process'],
])('a gap that hides %s is no violation', async (_, name, seed, damage) => {
  expect(wrongVerdicts(await presetChanged(name, []), seed, 8, (each) => each === damage)).toEqual([]);
});
