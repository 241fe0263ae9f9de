/** The table under the plots: its columns, and their cells for a period. */
import { maxOf } from '../../collections/long-lists.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { formatDuration, formatGrowingWait, formatRate } from '../words/figures.js';
import { formatClock, formatExactClock, formatThousands } from '../words/words.js';
import { changesText, lookOf } from './marks.js';
import type { Period } from './period.js';
import { dim, type Toned } from './toned.js';
import { formatShare, percentOf } from '../words/percent.js';

export const periodsTitle = 'What happened from each change to the next';

type TableFacts = {
  readonly configuration: ClusterLayout;
  /** Whether the nodes report counts in place of their steps. */
  readonly isCounted: boolean;
};

type Column = {
  readonly heading: string;
  /** The one column of 'words' takes the width that the others leave. */
  readonly holds: 'time' | 'words' | 'figure';
  /** On a narrow screen, the columns with a number are left out, the lowest first. */
  readonly yields: number | null;
  cell(period: Period, facts: TableFacts & { readonly formatFrom: (ms: number) => string }): Toned;
  /** The cell for a spreadsheet, in `unit`; null if there is no figure. */
  plain(period: Period, facts: TableFacts): number | string | null;
  readonly unit?: string;
  /** The heading for a spreadsheet, if it differs. */
  readonly csvHeading?: string;
};

const periodColumns = [
  {
    heading: 'from',
    holds: 'time',
    yields: 4,
    cell: ({ fromMs }, { formatFrom }) => dim(formatFrom(fromMs)),
    plain: ({ fromMs }) => fromMs / 1_000,
    unit: 's',
  },
  {
    heading: 'change',
    holds: 'words',
    yields: null,
    cell: changeCell,
    plain: (period, facts) => changeCell(period, facts).text,
  },
  {
    heading: 'answers',
    holds: 'figure',
    yields: 1,
    cell: (period) => ({ text: answersText(period), tone: 'plain' }),
    plain: ({ answered, lacksAnswers, rate }) => (lacksAnswers && answered === 0 && rate === null ? null : answered),
  },
  { heading: 'answers/s', holds: 'figure', yields: null, cell: rateCell, plain: ({ rate }) => rate },
  {
    heading: 'median wait',
    holds: 'figure',
    yields: 3,
    cell: ({ waits }) => figure(waits.percentileMs(50), formatDuration),
    plain: ({ waits }) => waits.percentileMs(50),
    unit: 'ms',
  },
  {
    heading: 'longest pause',
    holds: 'figure',
    yields: null,
    cell: pauseCell,
    plain: ({ longestPauseMs }, { isCounted }) => (isCounted ? null : longestPauseMs),
    unit: 'ms',
  },
  {
    heading: 'msgs lost',
    csvHeading: 'lost',
    holds: 'figure',
    yields: 2,
    cell: lostCell,
    plain: lostPercent,
    unit: '%',
  },
] as const satisfies readonly Column[];

/** Spreadsheets address a column by its place, so a new one goes last. */
const csvColumns: readonly Pick<Column, 'heading' | 'csvHeading' | 'plain' | 'unit'>[] = [
  ...periodColumns,
  { heading: 'mean wait', plain: ({ meanWaitMs }) => meanWaitMs, unit: 'ms' },
  { heading: 'p99 wait', plain: ({ waits }) => waits.percentileMs(99), unit: 'ms' },
  { heading: 'load', plain: ({ hasMixedLoads, lastLoadSize }) => (hasMixedLoads ? null : lastLoadSize) },
];

type Heading = (typeof periodColumns)[number]['heading'];
export type PeriodRow = { readonly [heading in Heading]: Toned };

export const headingsRow = rowOf(({ heading }) => dim(heading));

export function periodRows(periods: readonly Period[], facts: TableFacts): readonly PeriodRow[] {
  const tellsApart = (format: (ms: number) => string): boolean =>
    new Set(periods.map(({ fromMs }) => format(fromMs))).size === periods.length;
  const formatFrom = [formatClock, formatTenths].find(tellsApart) ?? formatExactClock;
  return periods.map((period) => rowOf(({ cell }) => cell(period, { ...facts, formatFrom })));
}

/** The headings with their units, and then a row of plain values for each period. */
export function plainTable(periods: readonly Period[], facts: TableFacts): readonly (readonly string[])[] {
  const textOf = (value: number | string | null): string =>
    typeof value === 'number' ? String(Number(value.toFixed(3))) : (value ?? '');
  return [
    csvColumns.map(({ heading, csvHeading = heading, unit }) =>
      unit === undefined ? csvHeading : `${csvHeading} (${unit})`,
    ),
    ...periods.map((period) => csvColumns.map(({ plain }) => textOf(plain(period, facts)))),
  ];
}

/** A column with its place. A figure ends at x + width; all else begins at x. */
export type PlacedColumn = Pick<Column, 'holds'> & {
  readonly heading: Heading;
  readonly x: number;
  readonly width: number;
};

const gap = 2;
/** One column yields to words that want more room, and the others only to words that have too little. */
const wordsWidth = { min: 16, wanted: 26, max: 60 };

/** Lays the columns out in `width` characters. Only words may have wide characters. */
export function placeColumns(rows: readonly PeriodRow[], width: number): readonly PlacedColumn[] {
  const widthOf = (heading: Heading): number =>
    maxOf(
      rows.map((row) => row[heading].text.length),
      heading.length,
    );
  let shown = periodColumns.map((column) => ({
    ...column,
    width: column.holds === 'words' ? 0 : widthOf(column.heading),
  }));
  const spare = (): number => shown.reduce((rest, column) => rest - column.width - gap, width + gap);
  const neededAt = (rank: number): number =>
    Math.min(widthOf('change'), rank === 1 ? wordsWidth.wanted : wordsWidth.min);
  for (let rank = 1; rank <= periodColumns.length && spare() < neededAt(rank); rank++)
    shown = shown.filter(({ yields }) => yields !== rank);
  const widthOfWords = Math.max(1, Math.min(wordsWidth.max, spare()));
  let x = 0;
  return shown.map(({ heading, holds, width: own }) => {
    const placed = { heading, holds, x, width: holds === 'words' ? widthOfWords : own };
    x += placed.width + gap;
    return placed;
  });
}

const formatTenths = (ms: number): string => formatExactClock(Math.floor(ms)).slice(0, -2);

function rowOf(cellOf: (column: Column) => Toned): PeriodRow {
  return Object.fromEntries(periodColumns.map((column) => [column.heading, cellOf(column)])) as PeriodRow;
}

function figure(value: number | null, format: (value: number) => string): Toned {
  return value === null ? dim('–') : { text: format(value), tone: 'plain' };
}

function changeCell({ kind, changes }: Period, { configuration }: TableFacts): Toned {
  if (kind === 'calm') return dim('no fault');
  const text = changesText(changes, configuration);
  if (kind === 'start') return dim(text === '' ? 'start' : `start, ${text}`);
  return { text, tone: lookOf(changes).tone };
}

const answersText = ({ answered, lacksAnswers }: Period): string =>
  `${formatThousands(answered)}${lacksAnswers ? '+' : ''}`;

/** The count stands in for a missing rate, since a narrow screen has no column for it. */
function rateCell(period: Period): Toned {
  const { rate, answered } = period;
  return rate === null && answered > 0 ? dim(`${answersText(period)} in all`) : figure(rate, formatRate);
}

function pauseCell({ longestPauseMs, isPauseGrowing }: Period, { isCounted }: TableFacts): Toned {
  if (isCounted) return dim('unknown');
  if (!isPauseGrowing || longestPauseMs === null) return figure(longestPauseMs, formatDuration);
  const format = longestPauseMs < 1_000 ? formatDuration : formatGrowingWait;
  return { text: `${format(longestPauseMs)} so far`, tone: 'warn' };
}

function lostPercent({ lost, arrived }: Period): number | null {
  return lost + arrived === 0 ? null : percentOf(lost / (lost + arrived), 3);
}

function lostCell({ lost, arrived }: Period): Toned {
  if (lost + arrived === 0) return dim('–');
  return { text: formatShare(lost / (lost + arrived)), tone: lost === 0 ? 'plain' : 'bad' };
}
