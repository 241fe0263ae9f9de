/** The table under the plots: its rules one by one, and whole runs against a recount of the raw records. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { noFault } from '../../../src/faults/settings.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { allNodes } from '../../../src/paxos/configuration.js';
import type { StepRecord, TraceRecord } from '../../../src/schema/trace.js';
import { bucketsMax } from '../../../src/views/charts/buckets.js';
import { PeriodFold, periodsMax } from '../../../src/views/charts/period-fold.js';
import { latenessMaxMs } from '../../../src/views/charts/recent-events.js';
import type { Series } from '../../../src/views/charts/series.js';
import { formatDuration, formatRate } from '../../../src/views/words/figures.js';
import { repeatDescribe, repeatTest } from '../../repeats.js';
import { load, recordsOf } from '../../tui/picture/runs.js';
import { testSeeds } from '../../seeds.js';
import {
  cellsOf,
  chartsAt,
  kill,
  loss,
  lostAt,
  madeRun,
  pace,
  processEvent,
  request,
  restart,
  seriesOf,
  steady,
  supervisor,
} from './made-runs.js';

const start = request(0, 500);
const ready = (atMs: number, node: number): TraceRecord =>
  processEvent(atMs, node, { type: 'ready', port: 1, disk: '00', canVote: true }, 2);

describe('rows', () => {
  test.each<[string, readonly TraceRecord[], readonly string[]]>([
    ['the start is no baseline', [], ['start', 'no fault']],
    [
      'faults before the first answer belong to the start, and those that last name the next row',
      [loss(100, 0.2), kill(200, 1), restart(300, 1)],
      ['start, loss 20%, r1 killed, r1 restarted', 'still loss 20%'],
    ],
    [
      'faults within a second of the first share a row',
      [kill(2_000, 1), kill(2_600, 2), loss(3_000, 0.3), kill(3_001, 0)],
      ['start', 'no fault', 'r1 r2 killed, loss 30%', 'r0 killed'],
    ],
    [
      'so do repairs, but not with a fault',
      [loss(2_000, 0.3), kill(2_100, 1), loss(2_200, 0), restart(2_900, 1)],
      ['start', 'no fault', 'loss 30%, r1 killed', 'network healed, r1 restarted'],
    ],
    [
      'restarts that wait for each other share a row, however long they take',
      [restart(2_000, 0), restart(2_800, 1), restart(3_600, 3)],
      ['start', 'no fault', 'r0 r1 c3 restarted'],
    ],
    [
      'other restarts do not',
      [restart(2_000, 0), restart(2_800, 1), ready(2_900, 1), restart(3_600, 3), restart(4_601, 4)],
      ['start', 'no fault', 'r0 r1 restarted', 'c3 restarted', 'c4 restarted'],
    ],
    [
      'all nodes of a role are named by the role',
      [0, 1, 2, 3].map((node) => kill(2_000, node)),
      ['start', 'no fault', 'replicas c3 killed'],
    ],
    [
      'each pace begins a row, and fast-forward does not',
      [pace(2_000, 'slow'), { ...supervisor, kind: 'clock', atMs: 4_000, speed: 8 }, pace(6_000, 'fast')],
      ['start', 'no fault', 'pace slow', 'pace fast'],
    ],
    [
      'of several paces in a second, the last is named',
      [pace(2_000, 'fast'), pace(2_100, 'full')],
      ['start', 'no fault', 'pace full'],
    ],
    ['a kill during the start is not told twice', [kill(1, 1)], ['start, r1 killed', 'r1 still down']],
    [
      'the shutdown is no fault',
      [processEvent(2_000, 0, { type: 'ending', how: 'stop', isShutdown: true }), kill(2_001, 1)],
      ['start', 'no fault'],
    ],
  ])('%s', (_, changes, names) => {
    expect(cellsOf(madeRun(start, changes), ['change']).flat()).toEqual(names);
  });

  test('an answer brings its whole wait into the row in which it comes', () => {
    const series = madeRun(start, request(0, 510, { client: 4 }));
    expect(cellsOf(series, ['answers', 'median wait'])).toEqual([
      ['1', '500 ms'],
      ['1', '510 ms'],
    ]);
  });

  test('rows of one second show their exact times', () => {
    expect(cellsOf(madeRun(start, kill(700, 1)), ['from']).flat()).toEqual(['0:00.0', '0:00.5', '0:00.7']);
    expect(cellsOf(madeRun(start, kill(520, 1)), ['from']).flat()).toEqual(['0:00.000', '0:00.500', '0:00.520']);
    expect(cellsOf(madeRun(request(0, 1_500), kill(7_000, 1)), ['from']).flat()).toEqual(['0:00', '0:01', '0:07']);
  });
});

describe('an outage', () => {
  const outage = [...start, kill(2_000, 1), kill(2_000, 2)];
  const waitsOf = (series: Series, atMs = 0) =>
    cellsOf(series, ['change', 'median wait', 'longest pause'], atMs)
      .slice(2)
      .filter(([, wait, pause]) => wait !== '–' || pause !== '–');

  test('shows in every row that it covers, and its wait in the row of its answer', () => {
    const series = madeRun(outage, request(3_000, 18_400), loss(16_000, 0.01), restart(18_000, 1));
    expect(cellsOf(series, ['change', 'answers/s', 'median wait', 'longest pause']).slice(2)).toEqual([
      ['r1 r2 killed', '0', '–', '13 s'],
      ['loss 1%', '0', '–', '2 s'],
      ['r1 restarted', '1 in all', '15 s', '400 ms'],
    ]);
  });

  test('grows only in the newest row', () => {
    expect(waitsOf(madeRun(outage, request(3_000, null), pace(9_000, 'fast')), 11_500)).toEqual([
      ['r1 r2 killed', '–', '6 s'],
      ['pace fast', '–', '2 s so far'],
    ]);
  });

  test('grows without any record, until the run ends', () => {
    const series = madeRun(outage, request(3_000, null));
    expect(waitsOf(series, 9_900)).toEqual([['r1 r2 killed', '–', '6 s so far']]);
    series.fold({ ...supervisor, kind: 'end', atMs: 12_000, reason: 'done' });
    expect(waitsOf(series, 99_000)).toEqual([['r1 r2 killed', '–', '9 s so far']]);
  });

  test('ends when its client dies, unless a late record shows that it was answered before', () => {
    const [asked, answered] = request(3_000, 4_000);
    const series = madeRun(outage, asked ?? [], kill(8_000, 3));
    expect(waitsOf(series, 99_000)).toEqual([['r1 r2 killed', '–', '5 s']]);
    series.fold(answered ?? expect.fail());
    expect(waitsOf(series, 99_000)).toEqual([['r1 r2 killed', '1 s', '1 s']]);
  });
});

test.each<[string, readonly TraceRecord[], number]>([
  ['a slower pace', [pace(1_000, 'slow')], 3_000],
  ['fast-forward', [{ ...supervisor, kind: 'clock', atMs: 1_000, speed: 10 }], 3_000],
  [
    'a pause',
    [
      { ...supervisor, kind: 'pause', atMs: 1_000, change: 'paused', runningMs: 1_000, messageType: null },
      { ...supervisor, kind: 'pause', atMs: 61_000, change: 'resumed', runningMs: 1_000, messageType: null },
    ],
    63_000,
  ],
])('a wait across %s is that of the run’s clock', (_, between, answeredAtMs) => {
  expect(cellsOf(madeRun(request(0, answeredAtMs), between), ['median wait'])[0]).toEqual(['3 s']);
});

test('a rate leaves out the idle time at either end of its row, but not that in its middle', () => {
  const series = madeRun(start, steady(10_000, 11_000, 10), steady(12_000, 14_000, 10));
  for (const atMs of [14_000, 90_000])
    expect(cellsOf(series, ['answers', 'answers/s'], atMs)[1]).toEqual(['300', '75']);
});

test.each([
  [0, '–'],
  [1, '1 in all'],
  [9, '9 in all'],
  [10, '100'],
])('the rate of %i answers reads "%s"', (count, text) => {
  expect(cellsOf(madeRun(start, steady(1_000, 1_000 + 10 * count, 10)), ['answers/s'])[1]).toEqual([text]);
});

describe('a row that is too short for a rate', () => {
  const burst = (waitMs: number, busyMs: number): readonly TraceRecord[] =>
    Array.from({ length: 32 }, (_, index) => 1_000 + ((index + 1) * busyMs) / 32).flatMap((atMs) =>
      request(atMs - waitMs, atMs),
    );

  test.each([
    [19, 7, '32 in all'],
    [2, 7, '32 in all'],
    [380, 140, '32 in all'],
    [19, 40, '800'],
  ])('32 answers after %i ms each, within %i ms, read "%s"', (waitMs, busyMs, text) => {
    const series = madeRun(request(0, 100), [kill(1_000, 0)], burst(waitMs, busyMs));
    expect(cellsOf(series, ['answers/s']).at(-1)).toEqual([text]);
  });

  test('does not scale the plot', () => {
    const topWith = (records: readonly TraceRecord[]) => {
      const series = madeRun(request(0, 100), steady(100, 980, 10), [kill(1_000, 0)], records);
      return chartsAt(series, 1_100).plots[0].scale[0]?.text;
    };
    expect(topWith(burst(19, 7))).toBe(topWith([]));
  });
});

test('a long run with many faults takes bounded memory, loses no answer, and leaves its forks alone', () => {
  const series = madeRun();
  const forks: [Series, unknown][] = [];
  for (let second = 1; second <= 3_600; second++) {
    const atMs = second * 1_000;
    if (second % 900 === 1) forks.push([series.fork(), chartsAt(series)]);
    series.fold(processEvent(atMs + 500, 0, { type: second % 2 === 1 ? 'paused' : 'resumed' }));
    for (const record of request(atMs, atMs + 100)) series.fold(record);
  }
  expect(series.buckets.all.length).toBeLessThanOrEqual(bucketsMax);
  expect(series.buckets.all.reduce((sum, { answered }) => sum + answered, 0)).toBe(3_600);
  const { rows, earlierPeriods } = chartsAt(series);
  expect([rows.length, earlierPeriods]).toEqual([periodsMax, 3_602 - periodsMax]);
  // The plot still has the time of the dropped rows.
  expect(chartsAt(series).plots[0].bars).not.toContain(null);
  for (const [fork, then] of forks) expect(chartsAt(fork)).toEqual(then);
});

test('an answer that is later than the limit still counts in its row, and leaves the forks alone', () => {
  const series = madeRun(start, kill(2_000, 1), steady(3_000, 3 * latenessMaxMs, 100));
  const fork = series.fork();
  for (const record of request(1_000, 1_250, { client: 4 })) series.fold(record);
  expect(cellsOf(series, ['answers', 'median wait'])[1]).toEqual(['1', '250 ms']);
  expect(cellsOf(fork, ['answers', 'median wait'])[1]).toEqual(['0', '–']);
});

test('a frame folds the recent events again only after a late request', () => {
  const series = madeRun(steady(0, 5_000, 10));
  chartsAt(series);
  const add = vi.spyOn(PeriodFold.prototype, 'add');
  onTestFinished(() => add.mockRestore());
  const foldedFor = (...records: readonly TraceRecord[]): number => {
    add.mockClear();
    for (const record of records) series.fold(record);
    chartsAt(series);
    return add.mock.calls.length;
  };
  expect(foldedFor(kill(5_500, 1), ...request(6_000, 6_010), lostAt(4_000))).toBe(4);
  const cells = cellsOf(series, figureHeadings);
  expect(cells).toEqual(cellsOf(series.fork(), figureHeadings));
  expect(foldedFor(...request(3_000, null))).toBeGreaterThan(1_500);
});

// The recount.

type Request = { readonly fromMs: number; readonly toMs: number };

/** Looks through the whole run for the answer to each request. */
function requestsIn(steps: readonly StepRecord[], isBroadcast: boolean): readonly Request[] {
  const effects = steps.flatMap(({ node, atMs, effects: all }) => all.map((effect) => ({ node, atMs, effect })));
  const lines: { value: string; atMs: number }[] = [];
  for (const { effect, atMs } of effects)
    if (effect.type === 'chat-log')
      for (const [at, value] of effect.lines.entries()) lines[effect.from + at] ??= { value, atMs };
  const answers = effects.filter(({ effect }) => effect.type === 'respond' || effect.type === 'decide');
  return effects.flatMap(({ node, atMs, effect: asked }) => {
    if (asked.type !== 'invoke' && asked.type !== 'submit') return [];
    const line = lines.findIndex(({ value }) => asked.type === 'invoke' && value === asked.operation);
    const isAnswer = ({ node: other, effect }: (typeof answers)[number]): boolean =>
      other === node &&
      (asked.type === 'invoke'
        ? effect.type === 'respond' && effect.sequence === asked.sequence
        : effect.type === 'decide' && effect.decree === asked.decree);
    const answer = isBroadcast ? lines.splice(line, line === -1 ? 0 : 1)[0] : answers.find(isAnswer);
    return [{ fromMs: atMs, toMs: answer?.atMs ?? Infinity }];
  });
}

type Change = { readonly atMs: number; readonly kind: 'fault' | 'repair' | 'setting' };

const figureHeadings = ['answers', 'answers/s', 'median wait', 'longest pause', 'msgs lost'] as const;

function changesIn(records: readonly TraceRecord[]): readonly Change[] {
  const changes: Change[] = [];
  const add = (atMs: number, kind: Change['kind']): void => {
    const last = changes.at(-1);
    if (last?.kind !== kind || atMs > last.atMs + 1_000) changes.push({ atMs, kind });
  };
  for (const each of records) {
    if (each.kind === 'step' && each.input.type === 'load') add(each.atMs, 'setting');
    if (each.kind === 'faults' && each.settings.rules.length > 0) add(each.atMs, 'fault');
    if (each.kind === 'process' && each.event.type === 'exited') add(each.atMs, 'fault');
    if (each.kind === 'process' && each.event.type === 'spawned' && each.subjectIncarnation > 1)
      add(each.atMs, 'repair');
  }
  return changes;
}

/** The cells under `figureHeadings`, for a run whose changes follow its first answer. */
function recount(records: readonly TraceRecord[], isBroadcast: boolean): string[][] {
  const changes = changesIn(records);
  const steps = records.filter((each) => each.kind === 'step');
  const requests = requestsIn(steps, isBroadcast);
  const endMs = records.at(-1)?.atMs ?? 0;
  const answered = requests.filter(({ toMs }) => toMs <= endMs);
  const answerTimes = [...new Set(answered.map(({ toMs }) => toMs))].sort((a, b) => a - b);
  const [firstMs = Infinity] = answerTimes;
  const rows = [{ atMs: 0 }, { atMs: firstMs }, ...changes];
  expect(changes[0]?.atMs).toBeGreaterThan(firstMs);
  const rowAt = (atMs: number): number => (atMs <= firstMs ? 0 : rows.findLastIndex((row) => row.atMs <= atMs));
  // Between two answers, no request ends. So the pause begins with the first request that waits there.
  const pauses = [...answerTimes, Infinity].flatMap((untilMs, index) => {
    const afterMs = answerTimes[index - 1] ?? 0;
    const askedMs = Math.min(...requests.filter(({ toMs }) => toMs > afterMs).map(({ fromMs }) => fromMs));
    const pause = { fromMs: Math.max(afterMs, askedMs), toMs: Math.min(endMs, untilMs), lasts: untilMs === Infinity };
    return pause.fromMs < pause.toMs ? [pause] : [];
  });
  return rows.map(({ atMs }, index) => {
    const untilMs = rows[index + 1]?.atMs ?? endMs;
    const count = answered.filter(({ toMs }) => rowAt(toMs) === index).length;
    const open = requests.filter(({ fromMs, toMs }) => fromMs < untilMs && toMs > atMs);
    const busyFromMs = Math.max(atMs, Math.min(...open.map(({ fromMs }) => fromMs)));
    const busyMs = Math.min(untilMs, Math.max(...open.map(({ toMs }) => toMs))) - busyFromMs;
    const waits = answered.filter(({ toMs }) => rowAt(toMs) === index).map(({ fromMs, toMs }) => toMs - fromMs);
    const median = waits.sort((a, b) => a - b)[Math.ceil(waits.length / 2) - 1];
    const [pause] = pauses
      .map(({ fromMs, toMs, lasts }) => ({
        ms: Math.min(toMs, untilMs) - Math.max(fromMs, atMs),
        lasts: lasts && index === rows.length - 1,
      }))
      .filter(({ ms }) => ms > 0)
      .sort((a, b) => b.ms - a.ms);
    const isShort =
      count >= 10 && busyMs < Math.min(2_000, Math.max(10, (2 * waits.reduce((sum, ms) => sum + ms, 0)) / count));
    const rate = busyMs > 0 ? formatRate((1_000 * count) / busyMs) : '–';
    const shownMs = pause?.lasts && pause.ms >= 1_000 ? pause.ms - (pause.ms % 1_000) : pause?.ms;
    const own = records.filter((each) => rowAt(each.atMs) === index);
    const lost = own.filter((each) => each.kind === 'fate' && each.fate === 'lost').length;
    const arrived = own.filter((each) => each.kind === 'step' && each.cause && each.cause.from !== each.node).length;
    return [
      count.toLocaleString('en'),
      isShort || (count > 0 && count < 10) ? `${count.toLocaleString('en')} in all` : rate,
      median === undefined ? '–' : formatDuration(median),
      shownMs === undefined ? '–' : formatDuration(shownMs) + (pause?.lasts ? ' so far' : ''),
      lost + arrived === 0 ? '–' : `${Math.round((100 * lost) / (lost + arrived))} %`,
    ];
  });
}

/** Each node, and the supervisor, holds its records back for up to eight seconds at a time. */
function arrivingLate(records: readonly TraceRecord[], seed: number): readonly TraceRecord[] {
  const random = seededRandom(seed);
  const sentAtMs = new Map<unknown, number>();
  const arrivals = records.map((record, index) => {
    const sent = sentAtMs.get(record.node) ?? 0;
    if (index > 0 && record.atMs > sent) sentAtMs.set(record.node, record.atMs + random.between(0, 8_000));
    return { record, atMs: sentAtMs.get(record.node) ?? 0 };
  });
  return arrivals.sort((one, other) => one.atMs - other.atMs).map(({ record }) => record);
}

repeatDescribe(testSeeds(3))('with seed %i', (seed) => {
  repeatTest(['run', 'run2', 'run3', 'replicas', 'multicast'])(
    'the table of %s is that of its records, in whatever order they arrive',
    async (name) => {
      const [run] = await recordsOf(name, { untilMs: 0 });
      if (run?.kind !== 'run') expect.fail('no run');
      const { configuration } = run.preset;
      const node = allNodes(configuration).find((each) => !configuration.clients.includes(each)) ?? nodeId(0);
      const killMs = 25_000 + 1_500 * (seed % 4);
      const propose = { type: 'propose', value: 'late', proposer: null, client: null } as const;
      const records = await recordsOf(name, {
        seed,
        untilMs: 90_000,
        requests: [
          ...(name === 'replicas' ? [[20_000, load] as const] : []),
          [killMs, { type: 'kill', node }],
          [killMs + 2_000, { type: 'loss', node: null, lossRatio: 0.2 }],
          ...(name === 'multicast' ? [[killMs + 3_000, propose] as const] : []),
          [killMs + 20_000, { type: 'restart', node, wipe: false }],
        ],
      });
      const expected = recount(records, name === 'multicast');
      const inOrder = seriesOf(records);
      expect(cellsOf(inOrder, figureHeadings)).toEqual(expected);

      const late = seriesOf([]);
      for (const [index, record] of arrivingLate(records, seed).entries()) {
        late.fold(record);
        if (index % 200 === 0) chartsAt(late);
      }
      expect(cellsOf(late, figureHeadings)).toEqual(expected);
      expect(chartsAt(late).marks).toEqual(chartsAt(inOrder).marks);
    },
  );
});

test('duplicates do not hide the loss', async () => {
  const rule = { ...noFault, lossRatio: 0.2, duplicateRatio: 1 };
  const requests = [
    [4_000, load],
    [10_000, { type: 'faults', rules: [rule], groups: [] }],
  ] as const;
  const series = seriesOf(await recordsOf('replicas', { untilMs: 60_000, requests }));
  expect(cellsOf(series, ['msgs lost']).at(-1)?.[0]).toMatch(/^(?:1[7-9]|2[0-3]) %$/);
});

describe('below the trace level steps', () => {
  const requests = [
    [8_000, load],
    [24_000, { type: 'loss', node: null, lossRatio: 0.2 }],
  ] as const;

  repeatTest(['decisions', 'counters'])('the table at %s is that of the reports, without pauses', async (level) => {
    const records = await recordsOf('replicas', { untilMs: 44_000, overrides: [`trace=${level}`], requests });
    const lossMs = records.findLast(({ kind }) => kind === 'faults')?.atMs ?? 0;
    const later = records.filter((each) => each.kind === 'counts').filter(({ atMs }) => atMs >= lossMs);
    // Each node's first report also covers time before the loss.
    const reports = later.filter((each) => each !== later.find(({ node }) => node === each.node));
    const waits = reports
      .flatMap(({ latencies }) => latencies.flatMap(({ us, count }) => Array<number>(count).fill(us / 1_000)))
      .sort((a, b) => a - b);
    const series = seriesOf(records);
    expect(cellsOf(series, ['change', 'answers', 'median wait', 'longest pause', 'msgs lost']).at(-1)).toEqual([
      'loss 20%',
      `${waits.length}+`,
      formatDuration(waits[Math.ceil(waits.length / 2) - 1] ?? 0),
      'unknown',
      expect.stringMatching(/^(?:1[7-9]|2[0-3]) %$/),
    ]);
    expect(chartsAt(seriesOf(arrivingLate(records, 1))).rows).toEqual(chartsAt(series).rows);
  });

  test('the median weighs each reported wait by its count', () => {
    const totals = { steps: 0, received: 0, sent: 0, lost: 0, refused: 0, syncs: 0, invoked: 12, answered: 12 };
    const latencies = [
      { us: 1_000, count: 1 },
      { us: 2_000, count: 1 },
      { us: 90_000, count: 10 },
    ];
    const series = madeRun({ ...supervisor, kind: 'counts', node: nodeId(3), atMs: 250, ...totals, latencies });
    expect(cellsOf(series, ['answers', 'answers/s', 'median wait'])[0]).toEqual(['12', '12 in all', '90 ms']);
    expect(chartsAt(series).requests).toBeNull();
  });
});
