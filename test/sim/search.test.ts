/** The search over seeds: its ranges, its order, and its result in the library. */
import { afterEach, expect, test, vi } from 'vitest';
import paxos from '../../examples/paxos.mjs';
import { simulate } from '../../src/library.js';
import { repetitionOf, SeedSearch } from '../../src/sim/seeds/search.js';
import { emptyReport } from '../../src/sim/seeds/seeds.js';
import { parseSeedRange } from '../../src/system/seed.js';
import { rarelySplit } from '../protocols/own/rarely-split.js';

afterEach(() => vi.restoreAllMocks());

test.each([
  ['0..0', { first: 0, last: 0 }],
  ['7..4294967295', { first: 7, last: 4_294_967_295 }],
  ['3-50', { expected: expect.stringMatching(/such as 3\.\.50$/) }],
  ['50', { expected: expect.stringMatching(/such as 1\.\.50$/) }],
  ['1..4294967296', { expected: expect.stringContaining('up to 4294967295') }],
])('the range %s', (text, range) => {
  expect(parseSeedRange(text)).toEqual(range);
});

const unreadable = ['1-50', [1, 50], '9..2', '', '1..', '1..1e3', '1..4294967296', 0, -3, 1.5, Number.NaN, null, {}];

test.each(unreadable.map((seeds) => ({ seeds: seeds as never })))('the library refuses seeds: $seeds', ({ seeds }) => {
  expect(() => simulate({ preset: 'run3', seeds })).toThrow(/^seeds: expected .*, found /);
  expect(() => simulate({ protocol: paxos, seeds })).toThrow(RangeError);
});

test.each([
  [false, [5, 6], [6]],
  [true, [5, 6, 7, 8], [6, 8]],
])('with keepGoing %s, results that arrive backwards count in the order of the seeds', (keepGoing, seeds, failed) => {
  const counted: number[] = [];
  const search = new SeedSearch<{ seed: number }>({
    first: 5,
    last: 8,
    keepGoing,
    onSeed: (seed) => counted.push(seed),
  });
  expect(Array.from({ length: 5 }, () => search.takeSeed())).toEqual([5, 6, 7, 8, null]);
  for (const seed of [8, 7, 6, 5]) {
    expect(search.isOver).toBe(false);
    search.add(seed, { ...emptyReport, seeds: 1, failures: seed % 2 === 0 ? [{ seed }] : [] });
  }
  expect([search.isOver, counted, search.report.seeds]).toEqual([true, seeds, seeds.length]);
  expect(search.report.failures.map(({ seed }) => seed)).toEqual(failed);
});

test('by default the first seed and every 50th after it are repeated', () => {
  const seeds = Array.from({ length: 120 }, (_, index) => 3 + index);
  const repeated = (every?: number) =>
    seeds.filter((seed) => repetitionOf(seed, { first: 3, last: 122 }, every) !== 'none');
  expect([repeated(), repeated(60), repeated(1), repeated(0)]).toEqual([[3, 53, 103], [60, 120], seeds, []]);
});

test('a search that ends early never holds, and says how many seeds ran', { tags: 'slow' }, () => {
  expect(simulate({ protocol: rarelySplit, seed: 1, faults: 'random' }).verdict.holds).toBe(true);
  expect(simulate({ protocol: rarelySplit, seeds: '1..10000' })).toMatchObject({
    seeds: { asked: 10_000, ran: 1, failed: 1 },
    verdict: { holds: false, text: expect.stringContaining('after 1 of 10,000 seeds'), violations: [] },
  });
  const faults = ['a1', 'a2'].map((kill) => ({ at: '0ms', kill }));
  expect(simulate({ preset: 'run3', seeds: 9, faults })).toMatchObject({
    seeds: { ran: 1 },
    verdict: { holds: false },
  });
  expect(simulate({ preset: 'run3', seeds: 2 })).toMatchObject({ seeds: { ran: 2 }, verdict: { holds: true } });
});

test('with keepGoing, a violation counts for more than an earlier failure', { tags: 'slow' }, () => {
  const { seed, seeds, verdict } = simulate({ protocol: rarelySplit, seeds: 40, keepGoing: true });
  expect([seed > 1, seeds?.ran, verdict.violations[0]?.property]).toEqual([true, 40, 'agreement']);
});

const timing = (name: () => number) => ({
  nodes: 1,
  create: () => ({ start: () => [{ decide: 1 }, { timer: String(name()), afterMs: 1 }], timer: () => [] }),
});

test('a search is unknown if two runs of a seed differ', () => {
  let starts = 0;
  expect(simulate({ protocol: timing(() => starts++), seeds: '11..12' })).toMatchObject({
    verdict: { holds: false, text: expect.stringContaining('two runs of seed 11 first differ') },
    seeds: { ran: 2, failed: 0 },
  });
});

test('the library only warns if they differ by the real clock', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  expect(simulate({ protocol: timing(() => Number(process.hrtime.bigint())), seeds: '11..12' }).verdict.holds).toBe(
    true,
  );
  expect(warn.mock.calls.map(([text]) => text)).toEqual([expect.stringContaining('two runs of seed 11 first differ')]);
});
