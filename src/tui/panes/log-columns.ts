/**
 * Paints a page of the log with a column for each node. Lines that happened together form a band: they stand side by
 * side, under the time of the first. The next band begins below them all. Only the lines in sight are painted.
 */
import { firstPlace } from '../../collections/binary-search.js';
import { maxOf } from '../../collections/long-lists.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { EventLogLine } from '../../views/sentences/sentence.js';
import { clockCell, clockColumnWidth } from '../state/clock.js';
import { visibleColumns } from '../state/column-nodes.js';
import { nodeLabelIn, type RunFacts } from '../state/facts.js';
import type { Direction, ListWindow } from '../state/list-window.js';
import type { State } from '../state/state.js';
import { dim, faint } from '../terminal/look.js';
import { cellOf } from './column-lines.js';
import { type LineStyle, paintLogLine } from './log-line.js';
import { paintNodeHeads } from './node-list.js';

/** Two rows about the node, and a rule. */
export const columnHeadRows = 3;

/** `width` is that of one column, without the line on its left. */
type Columns = { readonly nodes: readonly NodeId[]; readonly timeWidth: number; readonly width: number };

/** A line with its rows in each column. If it runs across all columns, it has one cell, which includes its time. */
type PaintedLine = {
  readonly line: EventLogLine;
  readonly cells: readonly (readonly string[])[];
  readonly isAcross: boolean;
};

type Band = readonly PaintedLine[];
type Page = { readonly bands: readonly Band[]; readonly edges: readonly EventLogLine[] };
type PaintLine = (line: EventLogLine, rowsMax: number) => PaintedLine;

type PageOptions = {
  readonly window: ListWindow<EventLogLine>;
  readonly style: LineStyle;
  readonly rows: number;
  isMarked(line: EventLogLine): boolean;
};

export function paintColumnHeads(state: State, facts: RunFacts): readonly string[] {
  const columns = columnsOf(state);
  const heads = paintNodeHeads(state, facts, columns);
  const rows = [0, 1].map((row) => heads.map((head) => head[row]));
  const rule = '─'.repeat(columns.timeWidth) + `┼${'─'.repeat(columns.width)}`.repeat(heads.length);
  return [...rows.map((cells) => rowText(columns, '', cells)), faint(rule.padEnd(state.columns - 2, '─'))];
}

/** The node whose column has this cell of the screen; null for the times. */
export function columnNodeAt(state: State, x: number): NodeId | null {
  const columns = columnsOf(state);
  return columns.nodes[columnIndexAt(columns, x)] ?? null;
}

export function paintColumns(state: State, options: PageOptions): readonly string[] {
  const { window, style, rows } = options;
  const columns = columnsOf(state);
  const paint = linePainter(columns, options);
  const { bands, edges } = fillPage(columns, paint, options);
  const shown = bands.flatMap(rowsOf);
  const items = bands.flat().map(({ line }) => line);
  window.notePainted({
    items,
    edges,
    rows,
    heightOf: (line) => heightOf([paint(line, rows)]),
    indexAt(row, x) {
      const cells = shown[row]?.cells ?? [];
      const column = shown[row]?.isAcross ? 0 : columnIndexAt(columns, x);
      const cell = column < 0 ? cells.find((each) => each !== undefined) : cells[column];
      return cell === undefined ? -1 : items.indexOf(cell.line);
    },
  });
  return shown.map(({ atMs, cells, isAcross }) => {
    const texts = cells.map((cell) => cell?.text);
    return isAcross ? texts.join('') : rowText(columns, atMs === null ? '' : clockCell(style.facts, atMs), texts);
  });
}

function columnsOf(state: State): Columns {
  const nodes = visibleColumns(state) ?? [];
  const timeWidth = state.eventLog.showTimes ? clockColumnWidth : 1;
  return { nodes, timeWidth, width: Math.floor((state.columns - 2 - timeWidth) / Math.max(1, nodes.length)) - 1 };
}

const columnIndexAt = ({ timeWidth, width }: Columns, x: number): number =>
  Math.floor((x - 1 - timeWidth) / (width + 1));

function rowText({ timeWidth, width }: Columns, time: string, cells: readonly (string | undefined)[]): string {
  const margin = time.length === timeWidth ? dim(time) : ' '.repeat(timeWidth);
  return [margin, ...cells.map((cell) => cell ?? ' '.repeat(width))].join(faint('│'));
}

/** Faults run across all columns. So does the event that the user has stepped to, if its node has no column. */
const runsAcross = (line: EventLogLine, { nodes }: Columns): boolean =>
  line.isFault === true || nodes.every((node) => cellOf(line, node) === undefined);

function linePainter(columns: Columns, { style, isMarked }: PageOptions): PaintLine {
  // The further rows of a line are indented, or one could not see where the next line begins.
  const indent = columns.width < 30 ? ' ' : '  ';
  const width = columns.width - indent.length;
  const styles = columns.nodes.map((node) => ({
    node,
    cellStyle: { ...style, width, showTimes: false, onlyNode: nodeLabelIn(style.facts, node) },
  }));
  return (line, rowsMax) => {
    if (runsAcross(line, columns))
      return { line, cells: [paintLogLine(line, style, rowsMax, isMarked(line))], isAcross: true };
    const cells = styles.map(({ node, cellStyle }) => {
      const cell = cellOf(line, node);
      const rows = cell === undefined ? [] : paintLogLine(cell, cellStyle, rowsMax, isMarked(line));
      return rows.map((text, row) => (row === 0 ? text + indent : indent + text));
    });
    return { line, cells, isAcross: false };
  };
}

/**
 * Takes as many consecutive lines as fit: from the cursor to the end of the window's page, then older ones, and at the
 * start of the list newer ones. `edges` are the first and the last of them.
 */
function fillPage(columns: Columns, paint: PaintLine, { window, rows }: PageOptions): Page {
  const linesMax = rows * columns.nodes.length;
  const { items } = window.page(linesMax);
  const all = window.matchingItems();
  const below = firstPlace(all, ({ id }) => id > (items.at(-1)?.id ?? -1));
  const lines = [...items, ...all.slice(below, below + linesMax)];
  const starts = bandStarts(lines, columns);
  const bands = new Map<number, Band>();
  let room = rows;
  /** Adds the line if it fits. Returns how many rows it is too high. */
  const add = (index: number, painted: PaintedLine): number => {
    const start = starts[index] ?? index;
    const before = bands.get(start) ?? [];
    const band = [...before, painted].sort((one, other) => one.line.id - other.line.id);
    const added = heightOf(band) - heightOf(before);
    if (added > room) return added - room;
    bands.set(start, band);
    room -= added;
    return 0;
  };
  const take = (index: number): boolean => lines[index] !== undefined && add(index, paint(lines[index], rows)) === 0;
  /** Fills each column of a band that the edge cuts. An empty cell would say that its node did nothing. */
  const fillBand = (from: number, direction: Direction): void => {
    const fullColumns = new Set<NodeId>();
    for (let index = from; starts[index] === starts[from]; index += direction) {
      const line = lines[index];
      if (line === undefined) return;
      const own = columns.nodes.filter((node) => cellOf(line, node) !== undefined);
      if (!own.some((node) => fullColumns.has(node))) {
        const whole = paint(line, rows);
        const excess = add(index, whole);
        if (excess === 0) continue;
        if (excess < heightOf([whole])) add(index, paint(line, heightOf([whole]) - excess));
      }
      for (const node of own) fullColumns.add(node);
    }
  };
  const cursor = window.chosen === null ? -1 : items.indexOf(window.chosen);
  let first = cursor === -1 ? items.length : cursor;
  let end = first;
  while (end < items.length && take(end)) end++;
  while (take(first - 1)) first--;
  while (first === 0 && take(end)) end++;
  fillBand(first - 1, -1);
  fillBand(end, 1);
  return {
    bands: [...bands].sort(([one], [other]) => one - other).map(([, band]) => band),
    edges: [lines[first], lines[end - 1]].filter((line) => line !== undefined),
  };
}

/** For each line, the index of the first line of its band. */
function bandStarts(lines: readonly EventLogLine[], columns: Columns): readonly number[] {
  let start = 0;
  let openSinceMs = -Infinity;
  return lines.map((line, index) => {
    const { besideAfterMs, isLate } = line;
    const isAlone = besideAfterMs === undefined || isLate === true || runsAcross(line, columns);
    if (isAlone || openSinceMs <= besideAfterMs) {
      start = index;
      openSinceMs = isAlone ? -Infinity : line.atMs;
    }
    return start;
  });
}

/** The row of the band in which each line begins. A line of several columns begins in the same row in all. */
function placesOf(band: Band): { readonly tops: readonly number[]; readonly height: number } {
  let ends: readonly number[] = [];
  const tops = band.map(({ cells }) => {
    const top = cells.reduce((row, cell, column) => (cell.length > 0 ? Math.max(row, ends[column] ?? 0) : row), 0);
    ends = cells.map((cell, column) => (cell.length > 0 ? top + cell.length : (ends[column] ?? 0)));
    return top;
  });
  return { tops, height: maxOf(ends, 0) };
}

const heightOf = (band: Band): number => placesOf(band).height;

type Row = {
  /** Set in the first row of a band. */
  readonly atMs: number | null;
  readonly cells: ({ readonly line: EventLogLine; readonly text: string } | undefined)[];
  readonly isAcross: boolean;
};

function rowsOf(band: Band): readonly Row[] {
  const { tops } = placesOf(band);
  const rows: Row[] = [];
  for (const [index, { line, cells, isAcross }] of band.entries())
    for (const [column, texts] of cells.entries())
      for (const [offset, text] of texts.entries()) {
        const y = (tops[index] ?? 0) + offset;
        const row: Row = rows[y] ?? { atMs: y === 0 ? line.atMs : null, cells: cells.map(() => undefined), isAcross };
        row.cells[column] = { line, text };
        rows[y] = row;
      }
  return rows;
}
