/** Reads the bars of single requests, the notes of the plots, and the table off the painted charts. */
import { labelOf } from '../../../src/paxos/configuration.js';
import { type Figure, type Frame, type Readings, read, rule } from './reading.js';
import {
  clockMs,
  clockText,
  countText,
  durationText,
  givenUp,
  growingWaitText,
  hasSteps,
  type Recount,
  type Request,
  rateText,
  recount,
  waiting,
} from './recount.js';
import { recountTable, type TableRow } from './recount-table.js';

type Truth = Recount & { readonly endMs: number };

const barsMax = 40;
const headings = ['answers', 'answers/s', 'median wait', 'longest pause', 'msgs lost'] as const;

const notes: Readings<Truth> = {
  'plots: given up': [/answers a second {2}([\d,]+) given up/, ({ requests }) => countText(givenUp(requests).length)],
  'plots: waiting': [/log scale {2}([\d,]+) /, ({ requests }) => countText(waiting(requests).length)],
  'plots: oldest wait': [
    /log scale {2}.* for (\S+ m?s)/,
    ({ requests, endMs }) => growingWaitText(endMs - (waiting(requests)[0]?.askedAtMs ?? endMs)),
  ],
};

export const chartKinds = [
  ...Object.keys(notes),
  ...['charts: form', 'bars: count', 'bars: client', 'bars: wait', 'bars: length', 'bars: value'],
  ...['table: rows', 'table: from', ...headings.map((heading) => `table: ${heading}`)],
];

export function chartFigures(pane: readonly string[], { sorted, atMs }: Frame): readonly Figure[] {
  const endMs = clockMs(sorted, atMs);
  const truth = { ...recount(sorted), endMs };
  const [form = ''] = /(?<=│ )request +wait|from each change to the next/.exec(pane.join('\n')) ?? [];
  const hasBars = form.startsWith('request');
  const isFew = hasSteps(truth.preset) && truth.requests.length <= barsMax;
  return [
    rule('charts: form', form, hasBars === isFew, isFew ? 'bars' : 'the table'),
    ...(hasBars ? barFigures(pane, truth) : tableFigures(pane, recountTable(sorted, truth, endMs), truth)),
    ...read(notes, pane.join('\n'), truth),
  ];
}

function barFigures(pane: readonly string[], { requests, preset, endMs }: Truth): readonly Figure[] {
  const all = requests
    .filter(({ client }) => client !== null)
    .sort((one, other) => one.askedAtMs - other.askedAtMs || (one.client ?? 0) - (other.client ?? 0));
  const bars = pane.flatMap((row) => {
    const [source, client = '', wait = ''] = /^│ (c\d+) .*?([\d.,]+ m?s(?: so far|, given up)?) {2}/.exec(row) ?? [];
    return source === undefined ? [] : { source, client, wait, row, bar: /━*●|─*○|╌*✕|░+/.exec(row)?.[0] ?? '' };
  });
  const hiddenCount = Math.max(0, all.length - bars.length);
  const waitingCount = waiting(all.slice(0, hiddenCount)).length;
  const hidden = `${all.length - bars.length} earlier${waitingCount === 0 ? '' : `, ${waitingCount} waiting`}`;
  const [source = ''] = /\d+ earlier(?:, \d+ waiting)?/.exec(pane.join('\n')) ?? [];
  const shown = all.slice(hiddenCount);
  const waitsMs = shown.map((each) => (each.answeredAtMs ?? each.givenUpAtMs ?? endMs) - each.askedAtMs);
  return [
    { kind: 'bars: count', shown: source || '0 earlier', expected: hidden, source },
    ...shown.flatMap((request, index) => {
      const { source = '', client = '', wait = '', row = '', bar = '' } = bars[index] ?? {};
      const shorterWaits = bars.filter((_, other) => (waitsMs[other] ?? 0) < (waitsMs[index] ?? 0));
      const cellsMin = Math.max(1, ...shorterWaits.map((other) => other.bar.length));
      const label = request.client === null ? '' : labelOf(preset.configuration, request.client);
      return [
        { kind: 'bars: client', shown: client, expected: label, source },
        { kind: 'bars: wait', shown: wait, expected: waitText(request, endMs), source },
        { ...rule('bars: length', bar, bar.length >= cellsMin, `at least ${cellsMin} cells`), source: row },
        ...valueFigures(request, source, bar),
      ];
    }),
  ];
}

/** A value that is cut must have its remaining parts in the decided one. */
function valueFigures({ text, decidedValue }: Request, source: string, bar: string): readonly Figure[] {
  const [, got = ''] = /, got (.*?) {2}/.exec(source) ?? [];
  if (decidedValue === undefined && got === '') return [];
  const parts = got.replace(/#\d+$/, '').split('…');
  const isNamed = parts.length === 1 ? got === decidedValue : parts.every((part) => decidedValue?.includes(part));
  const end = text === decidedValue ? '●' : '○';
  return [{ ...rule('bars: value', got, isNamed && bar.endsWith(end), `${decidedValue} ${end}`), source }];
}

function waitText({ askedAtMs, answeredAtMs, givenUpAtMs }: Request, endMs: number): string {
  if (answeredAtMs !== undefined) return durationText(answeredAtMs - askedAtMs);
  if (givenUpAtMs !== undefined) return `${durationText(givenUpAtMs - askedAtMs)}, given up`;
  return `${growingWaitText(endMs - askedAtMs)} so far`;
}

function tableFigures(pane: readonly string[], rows: readonly TableRow[], { preset }: Truth): readonly Figure[] {
  const top = pane.findIndex((row) => row.includes('from each change to the next'));
  const [title = '', headingsRow = '', ...below] = pane.slice(top);
  const lines = below.filter((line) => /^│ \d+:\d\d/.test(line));
  const [source = '', earlier = '0'] = /\((\d+) earlier\)/.exec(title) ?? [];
  const count = { kind: 'table: rows', shown: earlier, expected: String(rows.length - lines.length), source };
  if (count.shown !== count.expected) return [count];
  const figures = rows.slice(Number(earlier)).flatMap((row, index) => {
    const line = lines[index] ?? '';
    const [from = '', fraction = ''] = /\d+:\d\d(?:\.(\d+))?/.exec(line) ?? [];
    const fromText = clockText(fraction.length === 3 ? Math.round(row.fromMs) : row.fromMs, fraction.length);
    const cells = cellTexts(row, hasSteps(preset));
    return [
      { kind: 'table: from', shown: from, expected: fromText, source: line },
      ...headings.flatMap((heading) => {
        // A figure ends under the end of its heading.
        const shown = line.slice(0, headingsRow.indexOf(heading) + heading.length).replace(/.* {2}/, '');
        const expected = cells[heading];
        return expected === null || !headingsRow.includes(`${heading} `)
          ? []
          : { kind: `table: ${heading}`, shown, expected, source: line };
      }),
    ];
  });
  return [count, ...figures];
}

function cellTexts(row: TableRow, isExact: boolean): Record<(typeof headings)[number], string | null> {
  const { answerCount, medianWaitMs } = row;
  return {
    answers: `${countText(answerCount)}${row.lacksAnswers ? '+' : ''}`,
    'answers/s': rateOrCountText(row, isExact),
    'median wait': medianWaitMs === undefined ? '–' : durationText(medianWaitMs),
    'longest pause': isExact ? pauseText(row) : 'unknown',
    'msgs lost': lossText(row),
  };
}

/** Counts do not say when a request waited, so below the trace level `steps` the rate has no second count. */
function rateOrCountText({ answerCount, lacksAnswers, answersPerSecond }: TableRow, isExact: boolean): string | null {
  if (answerCount >= 1 && answerCount <= 9) return `${answerCount}${lacksAnswers ? '+' : ''} in all`;
  if (!isExact) return null;
  if (answersPerSecond !== undefined) return rateText(answersPerSecond);
  return answerCount === 0 ? '–' : `${countText(answerCount)} in all`;
}

function pauseText({ longestPause }: TableRow): string {
  if (longestPause === undefined) return '–';
  const { ms, isGrowing } = longestPause;
  if (!isGrowing) return durationText(ms);
  return `${ms < 1_000 ? durationText(ms) : growingWaitText(ms)} so far`;
}

function lossText({ lostCount, arrivedCount }: TableRow): string {
  if (lostCount + arrivedCount === 0) return '–';
  const percent = (100 * lostCount) / (lostCount + arrivedCount);
  if (percent > 99 && percent < 100) return '>99 %';
  return percent > 0 && percent < 1 ? '<1 %' : `${Math.round(percent)} %`;
}
