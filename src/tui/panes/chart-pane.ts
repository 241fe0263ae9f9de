/** Paints the charts: a bar for each of a few requests, or else three plots and a table. */
import { maxOf } from '../../collections/long-lists.js';
import { captionOf, type Charts, chartsOf, ticksOf } from '../../views/charts/charts.js';
import type { AxisMark } from '../../views/charts/marks.js';
import { headingsRow, type PeriodRow, periodsTitle, placeColumns } from '../../views/charts/period-table.js';
import type { Plot } from '../../views/charts/plots.js';
import { gotText, noRequestsText, type RequestBar } from '../../views/charts/request-bars.js';
import { formatThousands } from '../../views/words/words.js';
import { closeFrame, type FrameTitle, frameTop } from '../parts/frame.js';
import { Grid } from '../picture/grid.js';
import { distinctCut } from '../picture/values.js';
import type { RunFacts } from '../state/facts.js';
import { type LookName, unicodeGlyphs } from '../terminal/look.js';
import { padStyled, truncate, widthOf, wrapText } from '../terminal/width.js';
import { nodeTabs } from './node-pane.js';

/** The first column of the plots. The scales stand to its left. */
const plotX = 9;
/** The marks, the axis, and a title and one row for each plot. */
const plotsRowsMin = 8;
/** The table's title and headings. */
const tableHeadRows = 2;
const youngRunMs = 10_000;

/** `width` and `rows` include the frame. */
export function paintCharts(facts: RunFacts, width: number, rows: number, isFocused: boolean): readonly string[] {
  const { series } = facts.traffic;
  const frame = { tabs: nodeTabs('charts'), isFocused, width };
  const inner = width - 2;
  const room = Math.max(0, rows - 2);
  const axisX = series.requests.singleRequests === null ? plotX : Math.min(48, Math.floor(inner * 0.4));
  const spanMinMs = facts.kind === 'recorded' ? 0 : youngRunMs;
  const columns = Math.max(1, inner - axisX - 1);
  const charts = chartsOf(series, { atMs: facts.elapsedMs, columns, periodsMax: room, spanMinMs });
  const bottom = bottomEdge(frame, charts === null ? '' : captionOf(charts, wayToFullSpeed(facts)));
  const sides = (grid: Grid): readonly string[] => closeFrame(frame, grid.rows()).slice(0, -1);
  if (charts === null || charts.requests !== null) {
    const grid = new Grid(inner, room);
    if (charts !== null) paintRequests(grid, charts, axisX);
    return [frameTop(frame), ...sides(grid), bottom].slice(0, rows);
  }
  const { table, rowCount } = paintTable(charts.rows, inner, room);
  const plots = new Grid(inner, Math.max(0, room - 1 - table.height));
  paintPlots(plots, charts);
  const earlier = charts.earlierPeriods + charts.rows.length - rowCount;
  const title = earlier === 0 ? periodsTitle : `${periodsTitle} (${formatThousands(earlier)} earlier)`;
  return [frameTop(frame), ...sides(plots), dividerRow(frame, title), ...sides(table), bottom].slice(0, rows);
}

/** In a simulation, + only plays the same run faster. */
function wayToFullSpeed({ kind, mayControl, endReason }: RunFacts): string {
  if (kind === 'simulated') return '; use --pace full';
  return kind === 'live' && mayControl && endReason === null ? '; + leads there' : '';
}

function bottomEdge(frame: FrameTitle, note: string): string {
  const rightText = truncate(note, frame.width - 6);
  return frameTop({ ...frame, tabs: [], rightText })
    .replace('╭', '╰')
    .replace('╮', '╯');
}

function dividerRow(frame: FrameTitle, title: string): string {
  return frameTop({ ...frame, tabs: [{ key: '', name: title, isShown: false }] })
    .replace('╭', '├')
    .replace('╮', '┤');
}

// The axis and its marks.

function paintTicks(grid: Grid, charts: Charts, axisX: number, y: number): void {
  for (const { column, text } of ticksOf(charts, grid.width - axisX - 1, 10))
    if (axisX + Math.floor(column) + text.length < grid.width)
      grid.put(axisX + Math.floor(column), y, `└${text}`, 'dim');
}

/** Words that must be cut keep at least this many columns. */
const cutWordsMin = 10;

/**
 * Paints the marks in the first rows, the newest first. Each takes the lowest row with room for its words, or else the
 * one with the most room. At the right edge, the words stand before the symbol.
 */
function paintMarks(grid: Grid, marks: readonly AxisMark[], axisX: number, rows: number): void {
  const freeUntil = Array<number>(rows).fill(grid.width - 1);
  for (const [index, { column, symbol, text, shortText, tone }] of [...marks.entries()].reverse()) {
    const x = axisX + Math.floor(column);
    const wholeY = freeUntil.findIndex((until) => x + 2 + widthOf(text) <= until);
    const y = wholeY === -1 ? freeUntil.indexOf(maxOf(freeUntil)) : wholeY;
    const until = freeUntil[y] ?? 0;
    if (until < x) continue;
    const older = marks[index - rows];
    const isLast = until === grid.width - 1;
    const roomBefore = isLast ? x - 1 - (older === undefined ? axisX : axisX + Math.floor(older.column) + 7) : 0;
    const roomAfter = until - x - 2;
    const room = Math.max(roomBefore, roomAfter);
    const fitting = [text, shortText].find((each) => each !== '' && widthOf(each) <= room);
    const words = fitting ?? (room >= cutWordsMin ? truncate(text, room) : '');
    const standsBefore = words !== '' && widthOf(words) > roomAfter;
    const fromX = standsBefore ? x - 1 - widthOf(words) : x;
    grid.put(fromX, rows - 1 - y, standsBefore ? `${words} ${symbol}` : `${symbol} ${words}`.trimEnd(), tone);
    // Words before their symbol must not read as the end of the older mark's words.
    freeUntil[y] = fromX - (standsBefore ? 3 : 1);
  }
}

function paintChangeLines(grid: Grid, { marks }: Charts, { axisX, fromY, toY }: Area): void {
  for (const { column, isChange } of marks)
    for (let y = fromY; isChange && y <= toY; y++) grid.put(axisX + Math.floor(column), y, '┊', 'dim');
}

type Area = { readonly axisX: number; readonly fromY: number; readonly toY: number };

// A few requests.

const barLooks: { readonly [state in RequestBar['state']]: { readonly body: string; readonly end: string } } = {
  answered: { body: '━', end: '●' },
  outvoted: { body: '─', end: '○' },
  waiting: { body: '░', end: '░' },
  'given-up': { body: '╌', end: '✕' },
};

function paintRequests(grid: Grid, charts: Charts, axisX: number): void {
  const requests = charts.requests ?? [];
  const markRows = Math.max(1, Math.min(3, Math.floor(grid.height / 5)));
  const room = Math.max(0, grid.height - markRows - 1);
  const shown = requests.slice(Math.max(0, requests.length - room));
  const axisY = markRows + Math.min(room, Math.max(1, shown.length));
  const waitEndX = axisX - 2;
  const allWords = [...new Set(shown.flatMap(({ words, got }) => [words, got ?? words]))];
  paintMarks(grid, charts.marks, axisX, markRows);
  paintChangeLines(grid, charts, { axisX, fromY: markRows, toY: axisY - 1 });
  paintTicks(grid, charts, axisX, axisY);
  grid.put(1, markRows - 1, padStyled('request', waitEndX - 5).concat('wait'), 'dim', waitEndX - 1);
  if (requests.length === 0) grid.put(1, markRows, noRequestsText, 'dim');
  for (const [index, request] of shown.entries()) {
    const { client, state, tone, wait, fromColumn, toColumn } = request;
    const y = markRows + index;
    const wordsX = grid.put(1, y, client, 'bold') + 1;
    const wordsRoom = Math.max(0, waitEndX - wait.text.length - 2 - wordsX);
    grid.put(wordsX, y, fittedWords(request, wordsRoom, allWords), 'plain', wordsRoom);
    grid.put(waitEndX - wait.text.length, y, wait.text, wait.tone);
    // The length follows from the wait alone. If both ends were rounded, a short wait could get the longer bar.
    const length = Math.floor(toColumn - fromColumn);
    const toX = axisX + Math.floor(state === 'waiting' ? fromColumn + length : toColumn);
    grid.fill(toX - length, toX, y, barLooks[state].body, tone);
    grid.fill(toX, toX, y, barLooks[state].end, tone);
  }
  const hidden = requests.slice(0, requests.length - shown.length);
  const waiting = hidden.filter(({ state }) => state === 'waiting').length;
  if (hidden.length === 0) return;
  const endX = grid.put(1, axisY, `${hidden.length} earlier`, 'dim', waitEndX - 1);
  if (waiting > 0) grid.put(endX, axisY, `, ${waiting} waiting`, 'warn', waitEndX - endX);
}

/** Such as "milk, got tea". Two long values share the room evenly. */
function fittedWords({ words, got }: RequestBar, room: number, all: readonly string[]): string {
  const cut = (text: string, width: number): string => (widthOf(text) <= width ? text : distinctCut(text, width, all));
  if (got === null) return cut(words, room);
  const shared = room - gotText.length;
  const half = Math.floor(shared / 2);
  return (
    cut(words, Math.max(half, shared - widthOf(got))) + gotText + cut(got, Math.max(half, shared - widthOf(words)))
  );
}

// Many requests.

function paintPlots(grid: Grid, charts: Charts): void {
  if (grid.height === 0) return;
  const markRows = grid.height >= 16 ? 2 : 1;
  paintMarks(grid, charts.marks, plotX, markRows);
  const barRows = grid.height - markRows - 1 - charts.plots.length;
  const lossRows = Math.max(1, Math.floor(barRows / 4));
  const waitRows = Math.floor((barRows - lossRows) / 2);
  const heights = [barRows - lossRows - waitRows, waitRows, lossRows];
  let y = markRows;
  for (const [index, plot] of charts.plots.entries()) {
    const height = heights[index] ?? 1;
    paintChangeLines(grid, charts, { axisX: plotX, fromY: y + 1, toY: y + height });
    paintPlot(grid, plot, y, height);
    y += 1 + height;
  }
  paintTicks(grid, charts, plotX, y);
}

/** The title is in row `y`, and `height` rows follow. */
function paintPlot(grid: Grid, plot: Plot, y: number, height: number): void {
  const { title, note, tone, scale, bars, waitingBars } = plot;
  const titleEndX = grid.put(plotX, y, title, 'plain');
  if (note !== null) grid.put(titleEndX + 2, y, note.text, note.tone);
  const bottomY = y + height;
  const put = (column: number, level: number, character: string, look: LookName = tone): void =>
    grid.fill(plotX + column, plotX + column, bottomY - level, character, look);
  for (let level = 0; level < height; level++) put(-1, level, '┤', 'faint');
  // A row has room for one label. Those of the edges come last, and so they stay.
  for (const label of [...scale.slice(1), ...scale.slice(0, 1)])
    grid.put(
      0,
      bottomY - Math.min(height - 1, Math.floor(label.height * height)),
      label.text.padStart(plotX - 2),
      'dim',
    );
  const steps = unicodeGlyphs.sparkLevels;
  for (const [column, share] of bars.entries()) {
    const waitingShare = waitingBars[column] ?? null;
    const filled = filledSteps(share, height * steps.length);
    for (let level = filledSteps(waitingShare, height) - 1; level >= 0; level--) put(column, level, '▒', 'warn');
    for (let level = 0; level * steps.length < filled; level++)
      put(column, level, steps.charAt(Math.min(steps.length, filled - level * steps.length) - 1));
  }
}

/** Whatever is there can be seen. */
const filledSteps = (share: number | null, steps: number): number =>
  share === null ? 0 : Math.max(1, Math.round(share * steps));

/** The table has a few lines from the start, so that the first faults do not move the plots. */
const tableLinesMin = 3;
const rowLinesMax = 3;

/** Paints the headings, and the newest rows that fit into their share of `room`. */
function paintTable(rows: readonly PeriodRow[], width: number, room: number): { table: Grid; rowCount: number } {
  const spare = room - tableHeadRows - plotsRowsMin;
  const linesMax =
    spare < 1 ? Math.max(0, room - tableHeadRows) : Math.min(spare, Math.max(tableLinesMin, Math.floor(room / 2.5)));
  const columns = placeColumns(rows, width - 2);
  const wordsWidth = columns.find(({ holds }) => holds === 'words')?.width ?? 1;
  const wrapped = (text: string): readonly string[] => {
    const lines = wrapText(text, wordsWidth);
    const last = Math.max(1, Math.min(rowLinesMax, linesMax)) - 1;
    return lines.length <= last ? lines : [...lines.slice(0, last), lines.slice(last).join(' ')];
  };
  const shown: PeriodRow[] = [];
  let lines = 0;
  for (const row of rows.toReversed()) {
    const more = wrapped(row.change.text).length;
    if (lines + more > linesMax) break;
    shown.unshift(row);
    lines += more;
  }
  const isFull = spare < 1 || shown.length < rows.length;
  const table = new Grid(width, 1 + (isFull ? linesMax : Math.min(linesMax, Math.max(tableLinesMin, lines))));
  let y = 0;
  for (const row of [headingsRow, ...shown]) {
    for (const { heading, holds, x, width: columnWidth } of columns) {
      const { text, tone } = row[heading];
      const texts = holds === 'words' ? wrapped(text) : [holds === 'figure' ? text.padStart(columnWidth) : text];
      for (const [line, each] of texts.entries()) table.put(1 + x, y + line, each, tone, columnWidth);
    }
    y += wrapped(row.change.text).length;
  }
  return { table, rowCount: shown.length };
}
