/** The bars of a few requests, the plots of many, and the marks above them: as data, and in the SVG file. */
import { describe, expect, test } from 'vitest';
import { chartSvgOf } from '../../../src/recording/chart-svg.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import type { Plot } from '../../../src/views/charts/plots.js';
import { singleRequestsMax } from '../../../src/views/requests/request.js';
import { repeatTest } from '../../repeats.js';
import { recordsOf } from '../../tui/picture/runs.js';
import {
  chartsAt,
  kill,
  loss,
  lostAt,
  madeRun,
  processEvent,
  request,
  restart,
  seriesOf,
  steady,
} from './made-runs.js';

const few = madeRun(
  request(0, 1_700, { operation: 'put A 9' }),
  request(2_000, null, { client: 4, operation: 'put B <1>' }),
  kill(7_000, 4),
  request(8_000, null),
);

describe('a few requests', () => {
  test('are a bar each, from their beginning to their end', () => {
    const { requests, columnMs } = chartsAt(few, 14_500);
    const timesOf = (...columns: number[]) => columns.map((column) => Math.round(column * columnMs));
    expect(
      requests?.map((bar) => [bar.client, bar.words, bar.wait.text, timesOf(bar.fromColumn, bar.toColumn)]),
    ).toEqual([
      ['c3', 'put A 9', '1.7 s', [0, 1_700]],
      ['c4', 'put B <1>', '5 s, given up', [2_000, 7_000]],
      ['c3', 'get x', '6 s so far', [8_000, 14_500]],
    ]);
  });

  test('for one decree say which value they got, and only the winner is green', async () => {
    const records = await recordsOf('run3', { untilMs: 60_000 });
    const effects = records.flatMap((record) => (record.kind === 'step' ? record.effects : []));
    const winner = effects.find((effect) => effect.type === 'decide')?.proposal.value;
    const series = seriesOf(records);
    const bars = chartsAt(series).requests ?? [];
    expect(bars.map(({ got }) => got)).toEqual([winner, winner, winner, winner]);
    expect(bars.filter(({ tone }) => tone === 'good').map(({ words }) => words)).toEqual([winner]);
    expect(chartSvgOf(series, 0)?.match(new RegExp(`, got ${winner}<|class="outvoted"`, 'g'))).toHaveLength(4 + 3);
  });

  test('give way to the plots above their limit', () => {
    const barsOf = (count: number) => chartsAt(madeRun(steady(0, 10 * count, 10))).requests;
    expect(barsOf(singleRequestsMax)).toHaveLength(singleRequestsMax);
    expect(barsOf(singleRequestsMax + 1)).toBeNull();
  });

  test('are drawn in the SVG file, without the table', () => {
    const svg = chartSvgOf(few, 14_500) ?? '';
    const bars = [...svg.matchAll(/<line class="([\w-]+)" x1="([\d.]+)" x2="([\d.]+)"/g)];
    const lengths = bars.map(([, , x1, x2]) => Number(x2) - Number(x1));
    expect(bars.map(([, state]) => state)).toEqual(['answered', 'given-up', 'waiting']);
    expect(lengths.map((length) => Math.round((17 * length) / (lengths[0] ?? 0)))).toEqual([17, 50, 65]);
    expect(svg).toMatch(/>✕ c4 killed<.*>c4 put B &lt;1&gt;<.*>5 s, given up</s);
    expect(svg).not.toContain('each change to the next');
  });
});

const topOf = ({ scale }: Plot): string | undefined => scale[0]?.text;

describe('the plot of the rate', () => {
  test.each([2_980, 3_010, 3_333, 4_100])('is as high in its newest bar as before, at %i ms', (endMs) => {
    const [answers] = chartsAt(madeRun(steady(0, 2 * Math.floor(endMs / 2), 2))).plots;
    for (const height of answers.bars) expect((height ?? 0) * Number(topOf(answers))).toBeCloseTo(500, -2);
  });

  test('shows the rate and not the bursts, however narrow the columns are', () => {
    const series = madeRun(...Array.from({ length: 30 }, () => steady(0, 6_000, 100)));
    expect(Number(topOf(chartsAt(series, 0, 400).plots[0]))).toBeLessThanOrEqual(400);
  });

  test('begins a bar at a fault, so that the answers before it are not drawn after it', () => {
    const { plots, marks } = chartsAt(
      madeRun(steady(0, 2_000, 100), kill(2_020, 1), steady(18_000, 32_000, 100)),
      55_000,
    );
    const column = Math.floor(marks[0]?.column ?? 0);
    expect(plots[0].bars.slice(column - 1, column + 1).map((height) => height !== null)).toEqual([true, false]);
  });

  test.each([20_000, 115_000, 3_600_000])('reaches the rate of the table after a short burst, at %i ms', (atMs) => {
    const burst = Array.from({ length: 190 }, (_, index) => request(6_000, 13_016 + 16 * index));
    const series = madeRun(request(6_000, 13_000), ...burst, kill(18_000, 1), request(19_000, 19_002));
    const { rows, plots } = chartsAt(series, atMs);
    expect(rows.map((row) => row['answers/s'].text)).toEqual(['1 in all', '63', '1 in all']);
    expect(topOf(plots[0])).toBe('80');
  });

  test('leaves an outage in the middle of a row empty', () => {
    const series = madeRun(steady(0, 21_000, 1_000), request(21_000, 38_000), steady(38_000, 70_000, 1_000));
    const { plots, columnMs } = chartsAt(series);
    const outage = plots[0].bars.slice(Math.ceil(21_000 / columnMs), Math.floor(38_000 / columnMs));
    expect(new Set(outage)).toEqual(new Set([null]));
  });

  test('shows answers whose requests are unknown', () => {
    const series = madeRun(steady(0, 1_000, 10), request(0, 9_000).slice(1));
    expect(chartsAt(series).plots[0].bars.at(-1)).not.toBeNull();
  });

  test('puts a late answer at its own time', () => {
    const records = [...steady(0, 1_000, 10), ...steady(5_000, 6_000, 10)];
    const late = request(3_000, 3_011, { client: 4 });
    const series = madeRun(records);
    for (const record of late) series.fold(record);
    expect(chartsAt(series)).toEqual(chartsAt(madeRun(records, late)));
  });
});

repeatTest([
  ['after the first answer', 7_000],
  ['that begins during the start', 90_000],
])('loss %s is drawn from its mark to its repair, at any width', (_, answerMs) => {
  const losses = Array.from({ length: 200 }, (_, index) => lostAt(79_000 + 100 * index));
  const series = madeRun(request(0, answerMs), loss(79_000, 0.3), losses, loss(99_000, 0), kill(73_000, 1));
  for (let columns = 30; columns < 150; columns++) {
    const { plots, marks } = chartsAt(series, 115_000, columns);
    const [, from = 0, to = 0] = marks.map(({ column }) => Math.floor(column));
    const drawn = plots[2].bars.flatMap((height, column) => (height === null ? [] : column));
    expect(drawn).toEqual(Array.from({ length: to - from }, (_, index) => from + index));
  }
});

test('in the SVG file, loss begins exactly at the line of its mark', () => {
  const svg = chartSvgOf(madeRun(steady(0, 1_000, 10), loss(700, 0.3), lostAt(700)), 0) ?? '';
  const [, lineX] = /M([\d.]+) [^>]*dasharray="4 3"/.exec(svg) ?? [];
  expect(svg).toMatch(new RegExp(`>messages lost<.*"M84 (\\d+)(?:V\\1.0H[\\d.]+)*V\\1.0H${lineX}V(?!\\1)`, 's'));
});

describe('the caption', () => {
  const captionIn = (records: readonly TraceRecord[]) =>
    /y="57".*>(.*?):/.exec(chartSvgOf(seriesOf(records), 0) ?? '')?.[1];

  test.each([
    ['simulation', 'normal', 'simulated slow motion'],
    ['simulation', 'full', 'simulated'],
    ['0.6.0', 'normal', 'slow motion'],
    ['0.6.0', 'full', undefined],
  ])('of a run by %s at the pace %s begins with %s', async (program, pace, caption) => {
    const records = await recordsOf('run3', { untilMs: 0, overrides: [`pace=${pace}`] });
    expect(captionIn(records.map((each) => (each.kind === 'run' ? { ...each, program } : each)))).toBe(caption);
  });
});

describe('the plot of the waits', () => {
  test('shows the longest wait of a column, also if shorter ones follow it', () => {
    const series = madeRun(steady(0, 60_000, 20), request(1_000, 1_800, { client: 4 }));
    expect(topOf(chartsAt(series, 0, 10).plots[1])).toBe('800 ms');
  });

  test('shows a small rise after an outage', () => {
    const series = madeRun(
      steady(0, 1_100, 11),
      request(1_100, 20_000),
      steady(20_000, 31_000, 11),
      steady(31_000, 45_000, 350),
    );
    const [, waits] = chartsAt(series).plots;
    expect(waits.scale.map(({ text }) => text)).toEqual(['20 s', '10 s', '1 s', '100 ms', '10 ms']);
    expect(waits.bars.at(-1)).toBeCloseTo(Math.log(350 / 10) / Math.log(20_000 / 10));
    expect(waits.bars[0]).toBeCloseTo(Math.log(11 / 10) / Math.log(20_000 / 10));
  });

  test('shades a request that still waits, whose wait grows without any record', () => {
    const [, waits] = chartsAt(madeRun(steady(0, 1_000, 10), request(1_000, null)), 41_000).plots;
    expect([waits.note?.text, waits.waitingBars[0], waits.waitingBars.at(-1)]).toEqual([
      '1 request waiting for 40 s',
      null,
      1,
    ]);
  });
});

describe('marks', () => {
  const slowDisk = (atMs: number, node: number, delayMs: number) =>
    processEvent(atMs, node, { type: 'slow-disk', delayMs });

  test('name all changes of a second, and a repair does not look like a fault', () => {
    const series = madeRun(
      request(0, 500),
      [loss(2_000, 0.3), kill(2_400, 1), kill(2_800, 2)],
      [slowDisk(5_000, 0, 200), slowDisk(5_000, 1, 200)],
      slowDisk(7_000, 0, 0),
      [loss(9_000, 0), restart(9_100, 1), restart(9_700, 2)],
    );
    expect(chartsAt(series).marks.map(({ symbol, text, tone }) => `${tone} ${symbol} ${text}`)).toEqual([
      'bad ✕ loss 30%, r1 r2 killed',
      'warn ╪ slow-disk r0 r1 200ms',
      'plain ▴ end of slow disk r0',
      'plain ▴ network healed, r1 r2 restarted',
    ]);
  });

  test.each([
    ['✕ r1 r2', [kill(2_000, 1), kill(2_000, 2)]],
    ['╪ r1 r2 slow disk', [slowDisk(2_000, 1, 200), slowDisk(2_000, 2, 900)]],
    ['╪ r1 paused', [processEvent(2_000, 1, { type: 'paused' })]],
    ['✕ r0, r1 slow disk', [kill(2_000, 0), slowDisk(2_000, 1, 200)]],
    ['✕ r0, r1 restarted', [kill(2_000, 0), restart(2_000, 1)]],
    ['▴ r1 healed', [slowDisk(2_000, 1, 0)]],
  ])('in a narrow place read like a kill only if they are one: %s', (text, changes) => {
    expect(chartsAt(madeRun(changes)).marks.map(({ symbol, shortText }) => `${symbol} ${shortText}`)).toEqual([text]);
  });

  test.each([
    ['run3', []],
    ['replicas', ['r0 leads']],
  ])('name the leaders of %s, and not who hands out the roles', async (name, texts) => {
    const { marks } = chartsAt(seriesOf(await recordsOf(name, { untilMs: 30_000 })));
    expect(marks.map(({ text }) => text)).toEqual(texts);
  });

  test('all keep their words in the SVG file', () => {
    const percents = [1, 2, 3, 4, 5, 6, 7, 8];
    const series = madeRun(
      request(0, 500),
      percents.map((each) => loss(2_000 * each, each / 100)),
    );
    const svg = chartSvgOf(series, 150_000);
    for (const percent of percents) expect(svg).toContain(`>╪ loss ${percent}%<`);
  });
});

test('the SVG file of many requests has three plots with their areas, and the table', () => {
  const svg = chartSvgOf(madeRun(steady(0, 1_000, 10), lostAt(700)), 0) ?? '';
  const area = '<path d="M[^"]*Z" fill="#\\w+" opacity="0.8"/>';
  const titles = ['answers a second', 'longest wait, log scale', 'messages lost'];
  expect(svg).toMatch(new RegExp(titles.map((title) => `>${title}<.*?${area}`).join('.*'), 's'));
  const headings = [...svg.slice(svg.indexOf('each change to the next')).matchAll(/<text x="([\d.]+)"/g)].slice(0, 7);
  const places = headings.map(([, x]) => Number(x));
  expect(places).toEqual([...new Set(places)].sort((one, other) => one - other));
  expect(svg).toMatch(/>start<.*>no fault<.*>99<.*>100<.*>10 ms</s);
});
