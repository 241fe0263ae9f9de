/** The three plots of a run with many requests: answers, waits and lost messages. */
import { maxOf, minOf } from '../../collections/long-lists.js';
import { formatDuration, formatGrowingWait, formatRate } from '../words/figures.js';
import { formatCount, formatThousands } from '../words/words.js';
import { type Bucket, sumOfBuckets } from './buckets.js';
import { type Period, reportSpanMaxMs } from './period.js';
import { plotValuesOf } from './plot-values.js';
import { noRequestsText } from './request-bars.js';
import type { Series } from './series.js';
import { dim, type Tone, type Toned } from './toned.js';

export type Plot = {
  readonly title: string;
  /** Follows the title: who still waits, or why the plot is empty. */
  readonly note: Toned | null;
  readonly tone: Tone;
  /** The labelled heights, from the upper edge down to the lower one; none if the plot is empty. */
  readonly scale: readonly { readonly height: number; readonly text: string }[];
  /** Heights from 0 to 1, by column; null where there is nothing to draw. */
  readonly bars: readonly (number | null)[];
  /** How long the oldest request that still waits had waited, by column. */
  readonly waitingBars: readonly (number | null)[];
};

export type PlotsOptions = {
  readonly endMs: number;
  readonly bucketsPerColumn: number;
  readonly usedColumns: number;
  readonly periods: readonly Period[];
};

export function plotsOf(series: Series, options: PlotsOptions): readonly [answers: Plot, waits: Plot, losses: Plot] {
  const { endMs, bucketsPerColumn, usedColumns, periods } = options;
  const { all, widthMs } = series.buckets;
  const columns = Array.from({ length: usedColumns }, (_, column) =>
    sumOfBuckets(all.slice(column * bucketsPerColumn, (column + 1) * bucketsPerColumn)),
  );
  const columnMs = bucketsPerColumn * widthMs;
  const barMinMs = series.isCounted ? reportSpanMaxMs : 0;
  const { rates, lossPercents } = plotValuesOf({ columns, columnMs, endMs, periods, barMinMs });
  return [answersPlot(series, rates), waitsPlot(series, columns, options), lossPlot(series, lossPercents)];
}

const emptyPlot = { note: null, scale: [], bars: [], waitingBars: [] } as const;

function linear(values: readonly number[], top: number, topText: string): Pick<Plot, 'scale' | 'bars'> {
  const scale = [
    { height: 1, text: topText },
    { height: 0, text: '0' },
  ];
  return { scale, bars: values.map((value) => (value > 0 ? value / top : null)) };
}

function answersPlot({ requests: { asked, answered, givenUp } }: Series, rates: readonly number[]): Plot {
  const note = givenUp > 0 ? ({ text: `${formatThousands(givenUp)} given up`, tone: 'warn' } as const) : null;
  const plot = { ...emptyPlot, title: 'answers a second', tone: 'good', note } as const;
  if (answered === 0) return { ...plot, note: note ?? dim(asked === 0 ? noRequestsText : 'none so far') };
  const top = roundUp(maxOf(rates));
  return { ...plot, ...linear(rates, top, formatRate(top)) };
}

/** Shorter waits are drawn as this one, since a logarithmic axis has no zero. */
const waitMinMs = 0.01;

function waitsPlot({ requests, buckets }: Series, columns: readonly Bucket[], options: PlotsOptions): Plot {
  const columnMs = options.bucketsPerColumn * buckets.widthMs;
  const sinceMs = requests.oldestWaiting()?.askedAtMs;
  const ageAt = (atMs: number): number =>
    sinceMs === undefined ? 0 : requests.waitedMs(sinceMs, Math.min(atMs, options.endMs));
  const note = waitingNote(requests.waiting, ageAt(options.endMs));
  const plot = { ...emptyPlot, title: 'longest wait, log scale', tone: 'accent', note } as const;
  const waits = columns.map(({ longestWaitMs }) =>
    longestWaitMs === null ? null : Math.max(waitMinMs, longestWaitMs),
  );
  const ages = columns.map((_, column) => ageAt((column + 1) * columnMs)).map((ms) => (ms > 0 ? ms : null));
  const known = waits.filter((ms) => ms !== null);
  const longestMs = maxOf(known, ageAt(options.endMs));
  if (longestMs === 0) return plot;
  const topMs = roundUp(longestMs);
  const lowest = Math.floor(Math.log10(minOf(known, topMs / 10)));
  const heightOf = (ms: number): number => Math.max(0, (Math.log10(ms) - lowest) / (Math.log10(topMs) - lowest));
  const decades = Array.from({ length: Math.ceil(Math.log10(topMs)) - lowest }, (_, index) => 10 ** (lowest + index));
  return {
    ...plot,
    scale: [topMs, ...decades.reverse()].map((ms) => ({ height: heightOf(ms), text: formatDuration(ms) })),
    bars: waits.map((ms) => (ms === null ? null : heightOf(ms))),
    waitingBars: ages.map((ms) => (ms === null ? null : heightOf(ms))),
  };
}

function waitingNote(count: number, oldestMs: number): Toned | null {
  if (count <= 0) return null;
  const whose = count === 1 ? '' : ', the oldest';
  const age = oldestMs < 1_000 ? '' : `${whose} for ${formatGrowingWait(oldestMs)}`;
  return { text: `${formatCount(count, 'request')} waiting${age}`, tone: 'warn' };
}

function lossPlot({ isCounted, changes, buckets }: Series, percents: readonly number[]): Plot {
  const plot = { ...emptyPlot, title: 'messages lost', tone: 'bad' } as const;
  const top = Math.ceil(maxOf(percents) / 10) * 10;
  const note = isCounted && changes.hadDuplicates ? dim('too low: at this trace level, duplicates count') : null;
  if (top > 0) return { ...plot, ...linear(percents, top, `${top} %`), note };
  const hasMessages = buckets.all.some(({ arrived }) => arrived > 0);
  return { ...plot, note: dim(hasMessages ? 'none by injected faults' : 'unknown: no message seen') };
}

/** The next round number, so that the scale seldom changes. */
function roundUp(value: number): number {
  if (value <= 0) return 0;
  const unit = 10 ** Math.floor(Math.log10(value));
  return unit * ([1, 1.5, 2, 3, 4, 5, 6, 8].find((step) => step * unit >= value) ?? 10);
}
