/**
 * The five main presets on real processes. Every learner and client learns the same value, which a client proposed,
 * even if messages are lost and processes are killed.
 */
import { describe, expect, test } from 'vitest';
import { createMachine } from '../../src/protocols/machines.js';
import { retrace } from '../sim/retraced.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { isFuzzing, isLong, testSeed } from '../seeds.js';
import { decisionsOf, recordsOf, run } from './program.js';

const rounds = isLong ? 5 : 1;
const presets = ['run', 'run2', 'run3'] as const;
/** Only `test:long` and the fuzzer try each case with every preset. */
const presetsOr = (one: (typeof presets)[number]) => (isLong || isFuzzing ? presets : [one]);
/** A busy machine may miss the deadlines of the presets. */
const patience = ['--set', 'expect.within=2m'];

/** The seed of the random kills, and of the first run. */
const seed = testSeed();
let runs = 0;

/** mulberry32: a seed gives the same numbers everywhere. */
function draw(from: number, round: number, max: number): number {
  let state = (from + round * 0x6d2b79f5) | 0;
  state = Math.imul(state ^ (state >>> 15), state | 1);
  state ^= state + Math.imul(state ^ (state >>> 7), state | 61);
  return ((state ^ (state >>> 14)) >>> 0) % max;
}

async function expectOneDecision(...words: string[]): Promise<Preset> {
  const { code, stdout, stderr } = await run(
    ...words,
    ...patience,
    '--seed',
    String(isFuzzing ? testSeed() : seed + runs++),
    '--json',
  );
  const records = recordsOf(stdout);
  const [first] = records;
  if (first?.kind !== 'run') throw new Error('a trace begins with the record of its run');
  const { preset } = first;
  expect(stderr).toMatch(/^checked: agreement, .*\nsafety holds: .*\nthe outcome is as expected: /);
  expect(code).toBe(0);
  const decisions = decisionsOf(records);
  const values = new Set([...decisions.values()].flatMap((each) => [...each]));
  expect(values.size).toBe(1);
  expect(preset.clients.map(({ value }) => value)).toContain([...values][0]);
  const { learners, clients } = preset.configuration;
  expect([...decisions.keys()]).toEqual(expect.arrayContaining([...learners, ...clients]));
  const { difference, comparedSteps } = retrace(records, createMachine);
  expect(difference).toBeNull();
  expect(comparedSteps).toBeGreaterThan(preset.clients.length);
  if (!words.some((word) => word.startsWith('faults='))) expect(unexpectedEndsIn(records)).toEqual([]);
  return preset;
}

/** Returns the exits of workers that were not asked to exit, or that exited with a code other than 0. */
const unexpectedEndsIn = (records: readonly TraceRecord[]) =>
  records.flatMap((record) => {
    if (record.kind !== 'process' || record.event.type !== 'exited') return [];
    const { expected, code } = record.event;
    return expected && (code === null || code === 0) ? [] : [record];
  });

describe(`one value is decided at every learner and client, ${rounds} times`, () => {
  test.each(presetsOr('run2'))('%s', async (name) => {
    for (let round = 0; round < rounds; round++) await expectOneDecision(name);
  });

  test.each(presetsOr('run3'))('%s with a fifth of all messages lost', async (name) => {
    for (let round = 0; round < rounds; round++) await expectOneDecision(name, '--set', 'loss=20%');
  });

  test.each(presetsOr('run3'))(`%s with an acceptor killed at random and restarted (seed ${seed})`, async (name) => {
    const acceptors = { run: [1], run2: [3, 4, 5], run3: [1, 2, 3] }[name];
    for (let round = 0; round < rounds; round++) {
      const acceptor = acceptors[draw(seed, round, acceptors.length)] ?? 1;
      const killedAt = draw(seed + 1, round, 60);
      const faults = `faults=[{at: ${killedAt}ms, kill: ${acceptor}}, {at: ${killedAt + 80}ms, restart: ${acceptor}}]`;
      const preset = await expectOneDecision(name, '--set', faults);
      expect(preset.events).toHaveLength(2);
    }
  });
});

test('two runs at once do not disturb each other', async () => {
  await Promise.all([expectOneDecision('run'), expectOneDecision('run')]);
});

test.each([
  ['multicast', 'learned all 200 submitted values, in the same order'],
  ['replicas', 'answered'],
])('%s reaches its goal', async (name, outcome) => {
  const { code, stdout, stderr } = await run(name, '--headless', ...patience);
  expect(code, `${stdout.slice(-2_000)}${stderr}`).toBe(0);
  expect(stdout).toMatch(/^safety holds/m);
  expect(stdout).toMatch(new RegExp(`^the outcome is as expected: .*${outcome}`, 'm'));
});
