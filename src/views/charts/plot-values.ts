/**
 * The rate of answers and the share of lost messages, by column. Both are averaged over bars that may be several
 * columns wide. Each row of the table is divided into bars by itself, so the plots agree with the table, and nothing is
 * drawn on the wrong side of a mark.
 */
import { maxOf } from '../../collections/long-lists.js';
import { type Bucket, sumOfBuckets } from './buckets.js';
import { Period } from './period.js';

export type PlotSource = {
  /** What happened in each column. */
  readonly columns: readonly Bucket[];
  readonly columnMs: number;
  readonly endMs: number;
  readonly periods: readonly Period[];
  readonly barMinMs: number;
};

const countNames = ['answered', 'lost', 'arrived'] as const;
type CountName = (typeof countNames)[number];
type Counts = Pick<Bucket, CountName>;
type Span = { readonly fromMs: number; readonly toMs: number };

type Row = Span & {
  readonly period: Period;
  readonly counts: Counts;
  /** How many of the row's events lie before the column. */
  countBefore(name: CountName, column: number): number;
};

/** It takes its counts from the columns c with from <= c < to. */
type Bar = { readonly from: number; readonly to: number; readonly durationMs: number };

/** Answers come in bursts, one for each wait. A bar of fewer waits or answers shows the bursts, not the rate. */
const waitsPerBar = 3;
const answersPerBar = 4;
const messagesPerBar = 100;
const barsMin = 10;

export function plotValuesOf(source: PlotSource): { rates: readonly number[]; lossPercents: readonly number[] } {
  const { columns, columnMs, endMs } = source;
  const rates = columns.map(() => 0);
  const burstRates = columns.map(() => 0);
  const lossPercents = columns.map(() => 0);
  for (const row of rowsOf(source)) {
    const { period, counts, fromMs, toMs, countBefore } = row;
    const countIn = (name: CountName, { from, to }: Bar): number => countBefore(name, to) - countBefore(name, from);
    // The column of a mark belongs to the row that it begins, unless the row before would then not be seen.
    const nextRowColumn = toMs < endMs ? Math.floor(toMs / columnMs) : columns.length;
    const ownRates = period.isTooShort ? burstRates : rates;
    const draw = (name: 'answered' | 'lost', bar: Bar, value: number): void => {
      const values = name === 'lost' ? lossPercents : ownRates;
      for (let column = bar.from; column < bar.to; column++) {
        const isOwn = column < nextRowColumn || countBefore(name, column) === 0;
        if (isOwn && gapAt(row, name, column) < bar.to - bar.from)
          values[column] = Math.max(values[column] ?? 0, value);
      }
    };
    for (const bar of answerBars(row, source)) {
      // A few answers in a moment are no high rate.
      const durationMs = period.rate === null ? Math.max(bar.durationMs, columnMs) : bar.durationMs;
      draw('answered', bar, (1_000 * countIn('answered', bar)) / durationMs);
    }
    if (counts.lost === 0) continue;
    for (const bar of barsOf(row, (messagesPerBar * (toMs - fromMs)) / (counts.lost + counts.arrived), source)) {
      const lost = countIn('lost', bar);
      if (lost > 0) draw('lost', bar, (100 * lost) / (lost + countIn('arrived', bar)));
    }
  }
  // A row that is too short for a rate is drawn, but no higher than the others.
  const top = maxOf(rates, 0) || Number.POSITIVE_INFINITY;
  return { rates: rates.map((rate, column) => Math.max(rate, Math.min(top, burstRates[column] ?? 0))), lossPercents };
}

/**
 * How many columns without an event lie together here; infinite before the row's first event and after its last. A bar
 * bridges only the gaps that are narrower than itself, so it does not reach into an outage.
 */
function gapAt({ counts, countBefore }: Row, name: CountName, column: number): number {
  const before = countBefore(name, column);
  if (countBefore(name, column + 1) > before) return 0;
  if (before === 0 || before === counts[name]) return Number.POSITIVE_INFINITY;
  let from = column;
  let to = column;
  while (countBefore(name, from - 1) === before) from--;
  while (countBefore(name, to + 1) === before) to++;
  return to - from;
}

/** The counts are exact at the edges of the columns, and at those of the rows. */
function rowsOf({ columns, periods, endMs }: PlotSource): readonly Row[] {
  const beforeColumns = runningSums(columns);
  const all = [...droppedPeriodsAsOne(periods, sumOfBuckets(columns)), ...periods];
  const beforeRows = runningSums(all.map(countsOf));
  return all.map((period, index) => {
    const counts = countsOf(period);
    return {
      period,
      counts,
      fromMs: period.fromMs,
      toMs: all[index + 1]?.fromMs ?? endMs,
      countBefore(name, column) {
        if (column <= 0) return 0;
        if (column >= columns.length) return counts[name];
        const count = (beforeColumns[column]?.[name] ?? 0) - (beforeRows[index]?.[name] ?? 0);
        return rounded(counts[name] - count) <= 0 ? counts[name] : Math.max(0, rounded(count));
      },
    };
  });
}

/** A report of counts is divided among buckets, which leaves rounding errors. */
const rounded = (count: number): number => Math.round(count * 1_000) / 1_000;

function countsOf({ answered, lost, arrived, leftOut }: Period): Counts {
  return { answered: answered + leftOut.answered, lost: lost + leftOut.lost, arrived: arrived + leftOut.arrived };
}

/** The sums of the first 0, 1, 2, ... parts. */
function runningSums(parts: readonly Counts[]): readonly Counts[] {
  let sum = { answered: 0, lost: 0, arrived: 0 };
  const sums = [sum];
  for (const { answered, lost, arrived } of parts) {
    sum = { answered: sum.answered + answered, lost: sum.lost + lost, arrived: sum.arrived + arrived };
    sums.push(sum);
  }
  return sums;
}

function droppedPeriodsAsOne(kept: readonly Period[], total: Counts): readonly Period[] {
  const [oldest] = kept;
  if (oldest === undefined || oldest.kind === 'start') return [];
  const dropped = new Period(0, 'start', []);
  for (const name of countNames)
    dropped[name] = kept.reduce((rest, each) => rest - countsOf(each)[name], Math.round(total[name]));
  dropped.noteBusy(0, oldest.fromMs);
  return [dropped];
}

/** Like the table, they leave out the idle time at either end, unless it has answers whose requests are unknown. */
function answerBars(row: Row, source: PlotSource): readonly Bar[] {
  const { waits, busyFromMs, busyToMs } = row.period;
  const { answered } = row.counts;
  if (answered === 0) return [];
  const { columnMs } = source;
  const isAllInBusyTime =
    busyFromMs < busyToMs &&
    (busyFromMs === row.fromMs || row.countBefore('answered', Math.floor(busyFromMs / columnMs)) === 0) &&
    row.countBefore('answered', Math.floor(busyToMs / columnMs) + 1) === answered;
  const span = isAllInBusyTime ? { fromMs: busyFromMs, toMs: busyToMs } : row;
  const spanMs = span.toMs - span.fromMs;
  // The median costs a sort, which the many short rows of a long run do not need.
  const medianMs = spanMs < 2 * columnMs ? 0 : (waits.percentileMs(50) ?? 0);
  return barsOf(span, Math.max(waitsPerBar * medianMs, (answersPerBar * spanMs) / answered), source);
}

/** What is too short for a bar of its own, at either end, joins the bar next to it. */
function barsOf({ fromMs, toMs }: Span, wantedMs: number, { columnMs, endMs, barMinMs }: PlotSource): readonly Bar[] {
  const width = Math.max(1, Math.ceil(Math.min(Math.max(wantedMs, barMinMs), endMs / barsMin) / columnMs));
  const edges = [Math.floor(fromMs / columnMs)];
  for (let edge = Math.ceil(fromMs / columnMs) + width; (edge + width) * columnMs <= toMs; edge += width)
    edges.push(edge);
  return edges.map((from, index) => {
    const to = edges[index + 1] ?? Math.floor(toMs / columnMs) + 1;
    return { from, to, durationMs: Math.min(toMs, to * columnMs) - Math.max(fromMs, from * columnMs) };
  });
}
