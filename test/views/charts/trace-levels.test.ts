/** The table of one simulated run at the trace levels `steps` and `decisions`. The bounds are in docs/limits.md. */
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { loadPreset } from '../../../src/preset/load.js';
import { createMachine } from '../../../src/protocols/machines.js';
import { createWorld, loopbackPace } from '../../../src/sim/world/world.js';
import { inexactPeriods, periodCsvOf } from '../../../src/views/charts/period-csv.js';
import { Series } from '../../../src/views/charts/series.js';
import { testSeeds } from '../../seeds.js';
import { cellsOf } from './made-runs.js';

type Plan = readonly (readonly [atMs: number, command: string])[];

const presetsFolder = fileURLToPath(new URL('../../../presets', import.meta.url));
const slow = { tags: 'slow' } as const;

async function tableOf(plan: Plan, { trace = 'steps', seed = 1, clients = '[{}]' } = {}) {
  const faults = JSON.stringify(plan.map(([atMs, command]) => ({ at: `${atMs}ms`, do: command })));
  const overrides = [`faults=${faults}`, `clients=${clients}`, `trace=${trace}`, 'pace=full'];
  const loaded = await loadPreset('replicas', { presetsFolder, overrides });
  if (!loaded.ok) throw new Error(loaded.reason);
  const series = new Series();
  const onRecord = series.fold.bind(series);
  const world = createWorld({ preset: loaded.preset, seed, pace: loopbackPace, onRecord, createMachine });
  const atMs = (plan.at(-1)?.[0] ?? 0) + 1_000;
  world.runUntil(() => false, { atMs, events: 1_000_000 });
  const { text, warnings } = periodCsvOf(series, atMs) ?? expect.fail('no run');
  const lines = text.trimEnd().split('\r\n').slice(1);
  const loads = lines.map((line) => line.split(',').at(-1));
  return { series, periods: series.periodsUntil(atMs).periods, lines, loads, warnings };
}

const outageAt = (killMs: number): Plan => [
  [500, 'load 1'],
  [2_000, 'load 4'],
  [killMs, 'kill replicas'],
  [5_000, 'heal all'],
];

test.each(['steps', 'decisions'])(
  'at %s, each load has its row, and dead replicas answer nothing',
  slow,
  async (trace) => {
    const { series, lines, loads } = await tableOf(outageAt(3_000), { trace });
    expect(cellsOf(series, ['change']).flat().slice(0, 3)).toEqual(['start, load 1', 'no fault', 'load 4']);
    expect(loads).toEqual(['1', '1', '4', '4', '4']);
    // At `steps`, an answer may still be on its way.
    expect(lines[3]).toMatch(trace === 'steps' ? /^3,replicas killed,[0-4],/ : /^3,replicas killed,0,0,,/);
  },
);

test('a report that spans a change counts in neither row, and both are flagged', slow, async () => {
  const exact = await tableOf(outageAt(3_200));
  const { series, periods, warnings } = await tableOf(outageAt(3_200), { trace: 'decisions' });
  expect(cellsOf(series, ['answers', 'answers/s', 'median wait'])[3]).toEqual(['0+', '0', '–']);
  expect((periods[2]?.rate ?? 0) / (exact.periods[2]?.rate ?? 0)).toBeCloseTo(1, 1);
  expect(warnings).toEqual([expect.stringContaining('blurs the rows from 0, 0.75, 2, 3.2 and 5 s')]);
});

test('a paused client gets no answers, though it reports some when it resumes', slow, async () => {
  const { lines, periods } = await tableOf(
    [
      [500, 'load 1'],
      [1_200, 'pause c3'],
      [3_000, 'resume c3'],
    ],
    { trace: 'decisions' },
  );
  expect(lines[2]).toMatch(/^1.2,c3 paused,,,,/);
  // With one pending request, the rate is the inverse of the mean wait.
  expect(((periods[1]?.rate ?? 0) * (periods[1]?.meanWaitMs ?? 0)) / 1_000).toBeCloseTo(1, 1);
});

test.each(['steps', 'decisions'])('at %s, the load is that of all running clients', slow, async (trace) => {
  const plan: Plan = [
    [500, 'load 2 c4'],
    [600, 'kill clients'],
    [700, 'restart clients'],
    [800, 'load 3'],
    [2_000, 'load off'],
  ];
  const { series, loads } = await tableOf(plan, { trace, clients: '[{load: {outstanding: 1}}, {}]' });
  expect(cellsOf(series, ['change']).flat()).toEqual(expect.arrayContaining(['load 2 c4', 'load 3']));
  expect(loads).toEqual(['1', '1', '3', '0', '1', '6', '0']);
});

test('two loads that share a row have no size, and get a warning', slow, async () => {
  const { loads, warnings } = await tableOf([
    [0, 'load 1'],
    [500, 'load 2'],
    [600, 'load 3'],
  ]);
  expect(loads).toEqual(['1', '1', '']);
  expect(warnings).toEqual([expect.stringMatching(/^several loads share the row from 0.5 s/)]);
});

test('the long waits of a resumed client may count on either side, so both rows are flagged', slow, async () => {
  const plan: Plan = [
    [500, 'load 2'],
    [2_000, 'pause c4'],
    [3_500, 'heal all'],
    [4_000, 'load off'],
  ];
  const { warnings } = await tableOf(plan, { trace: 'decisions', clients: '[{}, {}]' });
  expect(warnings).toEqual([expect.stringContaining('blurs the rows from 0, 0.75, 2 and 3.5 s')]);
});

test('a cut that grows has not ended', async () => {
  const { warnings } = await tableOf([
    [100, 'cut r0 -> r1'],
    [100, 'cut r0 -> r1 r2'],
  ]);
  expect(warnings).toEqual([]);
});

const commands = [
  'load 1',
  'load 4',
  'load 3 c3',
  'load off',
  'loss 5%',
  'loss 20%',
  'delay 10ms',
  'kill r0',
  'kill replicas',
  'kill c4',
  'pause r1',
  'pause c3',
  'heal all',
  'heal all',
];
/** Most changes coincide with a report, since the others are only flagged. */
const changes = fc.array(fc.tuple(fc.constantFrom(0, 0, 0, 0, 70, 190), fc.constantFrom(...commands)), {
  minLength: 5,
  maxLength: 5,
});

test.each(testSeeds(12))('each row agrees at both levels, or is flagged (seed %i)', slow, async (seed) => {
  const [drawn = []] = await fc.sample(fc.noBias(changes), { seed, numRuns: 1 });
  const plan: Plan = [
    [250, 'load 1'],
    [1_000, 'load 2'],
    [2_000, 'loss 1%'],
    ...drawn.map(([lateMs, command], index) => [3_500 + 1_500 * index + lateMs, command] as const),
  ];
  const options = { seed, clients: '[{}, {}]' };
  const exact = await tableOf(plan, options);
  const counted = await tableOf(plan, { ...options, trace: 'decisions' });
  expect(cellsOf(counted.series, ['change'])).toEqual(cellsOf(exact.series, ['change']));
  expect(counted.loads).toEqual(exact.loads);
  const flagged = inexactPeriods(counted.periods, counted.series);
  expect(flagged).not.toContain(counted.periods[2]);
  for (const [index, row] of counted.periods.entries()) {
    const truth = exact.periods[index] ?? expect.fail('no row');
    const where = `${JSON.stringify(plan)}\n${exact.lines[index]}\n${counted.lines[index]}\n`;
    if (flagged.includes(row)) {
      expect(counted.warnings.join(), where).toContain(` ${row.fromMs / 1_000}`);
      continue;
    }
    // The answers in the very millisecond of a change, at most one for each pending request, may lie on either side.
    expect(Math.abs(row.answered - truth.answered), where).toBeLessThanOrEqual(8);
    const expectNear = (found: number | null, wanted: number | null, share: number): void =>
      expect(Math.abs((found ?? -1) - (wanted ?? -1)), where).toBeLessThanOrEqual(share * (wanted ?? 0));
    if (row.rate !== null && truth.rate !== null && truth.answered > 0)
      expectNear(row.rate, (truth.rate * row.answered) / truth.answered, 0.1);
    if (row.answered !== truth.answered) continue;
    expectNear(row.meanWaitMs, truth.meanWaitMs, 0.1);
    for (const percent of [50, 99]) expectNear(row.waits.percentileMs(percent), truth.waits.percentileMs(percent), 0.1);
  }
});
