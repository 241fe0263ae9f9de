/** Draws a log as a row of cells for each of its nodes, with aligned positions. */
import type { NodeId } from '../../paxos/ballot.js';
import { printable } from '../../views/words/printable.js';
import { alignLeft, truncate, widthOf } from '../terminal/width.js';
import type { Arrangement } from './arrange.js';
import type { Grid } from './grid.js';
import { cellsMin, type LogPlace } from './log-place.js';
import { type Card, type CellLog, decisionSpan, type LogCell, type Span, span, valueSpan } from './model.js';
import { staleLook } from './paint-cards.js';
import { evenShare, type ValuesInSight } from './values.js';

/** The part of a log that is in sight. */
export type LogWindow = {
  readonly log: CellLog;
  readonly place: LogPlace;
  readonly first: number;
  readonly columns: readonly { readonly x: number; readonly width: number }[];
  readonly rows: readonly { readonly node: NodeId; readonly cells: readonly LogCell[] }[];
};

/** Holds "(×128)" and "put k4". */
const narrowWidth = 6;
/** Cells of one width are never fewer than this. */
const evenCellsMin = 6;
const cellWidthMax = 30;
const cellsMax = 48;
/** A value counts as no longer than this when the cells are counted. */
const longWidth = 17;
/** The number of cells follows the values in this many of the newest positions. */
const measuredPositions = 12;
/** The dots of an empty cell tell it from a value, also without colours. */
const holeText = '·hole·';

export function logWindow(log: CellLog, place: LogPlace): LogWindow {
  const count = cellCount(log, place.sureWidth);
  const first = firstInSight(log, count);
  const rows = log.nodes.map((node) => ({
    node,
    cells: Array.from({ length: count }, (_, index) => log.cellAt(node, first + index)),
  }));
  const room = place.width + 1 - count;
  const forValues = Array.from({ length: count }, (_, index) => columnWidth(log, first + index));
  const forBallots = forValues.map((width, index) => width + rivalBallotsWidth(log, first + index));
  const hasRoomForBallots = !place.isBeside && forBallots.reduce((sum, width) => sum + width, 0) <= room;
  const wanted = hasRoomForBallots ? forBallots : forValues;
  const evenWidth = Math.floor(room / count);
  // Cells are of one width, unless that cuts a value while others have room to spare.
  const widths =
    log.isUnderLoad === true || wanted.every((width) => width <= evenWidth)
      ? wanted.map(() => Math.min(evenWidth, cellWidthMax))
      : sharedByNeed(wanted, room);
  let x = place.x;
  const columns = widths.map((width) => {
    x += width + 1;
    return { x: x - width - 1, width };
  });
  return { log, place, first, columns, rows };
}

function cellCount(log: CellLog, width: number): number {
  const fitting = (cellWidth: number): number => Math.floor((width + 1) / (cellWidth + 1));
  const most = Math.min(cellsMax, fitting(narrowWidth));
  if (log.isUnderLoad === true) return most;
  let usualWidth = narrowWidth;
  for (let position = Math.max(0, log.end - measuredPositions); position < log.end; position++)
    usualWidth = Math.max(usualWidth, votedWidth(log, position));
  const areValuesWhole = (count: number): boolean => {
    const first = firstInSight(log, count);
    let needed = count - 1;
    for (let position = first; position < first + count; position++) {
      const reserved = position === log.end - 1 ? votedWidth(log, position) : 0;
      needed += Math.min(cellWidthMax, Math.max(columnWidth(log, position), reserved));
    }
    return needed <= width;
  };
  let count = Math.min(most, Math.max(evenCellsMin, fitting(Math.min(usualWidth, longWidth))));
  while (count > cellsMin && !areValuesWhole(count)) count--;
  return count;
}

/**
 * The newest position is the last but one, so that the next one is seen to be empty. But however many positions are
 * undecided, they leave half of the cells to the newest decisions.
 */
function firstInSight(log: CellLog, count: number): number {
  const usual = Math.min(log.end + (count > 4 ? 1 : 0) - count, log.decidedEnd - Math.floor(count / 2));
  return Math.max(0, Math.min(usual, log.keptInSight ?? usual));
}

/** The width of a value with the brackets of a vote, so that its decision changes nothing. */
function votedWidth(log: CellLog, position: number): number {
  const cell = log.nodes.map((node) => log.cellAt(node, position)).find((each) => 'text' in each);
  return cell === undefined ? 0 : textWidthOf(cell) + 2;
}

const columnWidth = (log: CellLog, position: number): number =>
  Math.max(`${log.firstNumber + position}`.length, ...log.nodes.map((node) => wantedWidth(log.cellAt(node, position))));

/** Votes of different ballots cannot be compared without these ballots, so their column asks for more room. */
function rivalBallotsWidth(log: CellLog, position: number): number {
  const cells = log.nodes.map((node) => log.cellAt(node, position));
  const ballots = new Set(cells.flatMap((cell) => (cell.state === 'voted' ? cell.ballot : [])));
  return ballots.size > 1 ? 1 + Math.max(...[...ballots].map(widthOf)) : 0;
}

function sharedByNeed(wanted: readonly number[], room: number): readonly number[] {
  const share = evenShare(wanted, room);
  const widths = wanted.map((width) => Math.min(width, share));
  const spare = room - widths.reduce((sum, width) => sum + width, 0);
  return widths.map((width) => width + Math.floor(spare / wanted.length));
}

/** With the brackets of a vote, and the mark of a wrong value. */
function wantedWidth(cell: LogCell): number {
  if (!('text' in cell)) return cell.state === 'hole' ? holeText.length : 1;
  const width = Math.max(1, textWidthOf(cell));
  return width + (cell.state === 'voted' ? 2 : 0) + (cell.isWrong === true ? 1 : 0);
}

type FilledCell = Extract<LogCell, { text: string }>;

const isBatch = ({ count = 1 }: FilledCell): boolean => count > 1;

const textWidthOf = (cell: FilledCell): number =>
  isBatch(cell) && cell.isWrong !== true ? `×${cell.count}`.length : widthOf(printable(cell.text));

export const logValues = (window: LogWindow): readonly Span[] =>
  window.rows.flatMap(({ cells }) => cells.flatMap((cell, index) => valueIn(cell, index, window) ?? []));

function valueIn(cell: LogCell, index: number, { log, first }: LogWindow): Span | null {
  if (cell.state === 'decided') return decisionSpan(cell.text, `${log.title} ${log.firstNumber + first + index}`);
  return cell.state === 'voted' ? valueSpan(cell.text, 'voted') : null;
}

export function paintLog(
  grid: Grid,
  window: LogWindow,
  cards: readonly Card[],
  arrangement: Arrangement,
  values: ValuesInSight,
): void {
  const { log, place, first, columns, rows } = window;
  const { isUnderLoad = false } = log;
  for (const [index, { x, width }] of columns.entries()) {
    const number = `${log.firstNumber + first + index}`;
    // Half a number would be a wrong one.
    if (number.length <= width) grid.put(x, place.y, centred(number, width), 'dim');
  }
  const isTitleRow = [...arrangement.cards.values()].every(({ y, wire }) => wire.column === 'left' || y !== place.y);
  if (isTitleRow) grid.put(place.x - log.title.length - 1, place.y, log.title, 'dim');
  for (const [row, { node, cells }] of rows.entries()) {
    const card = cards.find((each) => each.node === node);
    const at = arrangement.cards.get(node);
    if (card === undefined || at === undefined) continue;
    const y = place.isBeside ? at.wire.y : place.y + 1 + row;
    if (!place.isBeside) grid.put(1, y, card.name, card.presence === 'dead' ? 'bad' : 'bold');
    for (const [index, cell] of cells.entries()) {
      const { x = 0, width = 0 } = columns[index] ?? {};
      const value = valueIn(cell, index, window);
      const isInConflict = value !== null && values.isInConflict(value);
      const { text, look } = cellSpan(cell, width, { isInConflict, isUnderLoad, values });
      const shownLook = look === 'faint' || look === 'bad' || look === 'badChip' ? look : (staleLook(card) ?? look);
      grid.put(x, y, text, shownLook);
      if (cell.state !== 'voted' || isUnderLoad) continue;
      if (!place.isBeside || at.height === 1)
        paintWithBallot(grid, { x, y, width }, span(text.trim(), shownLook), cell.ballot);
      else if (widthOf(cell.ballot) <= width) grid.put(x, y + 1, centred(cell.ballot, width), 'dim');
    }
  }
}

/** Without a row below it, a vote shares its cell with its ballot, if both fit whole. */
function paintWithBallot(
  grid: Grid,
  { x, y, width }: { readonly x: number; readonly y: number; readonly width: number },
  vote: Span,
  ballot: string,
): void {
  const spare = width - widthOf(`${vote.text} ${ballot}`);
  if (spare < 0) return;
  const before = `${' '.repeat(Math.floor(spare / 2))}${vote.text} `;
  grid.put(x, y, alignLeft(before, width), vote.look);
  grid.put(x + widthOf(before), y, ballot, 'dim');
}

type CellContext = { readonly isInConflict: boolean; readonly isUnderLoad: boolean; readonly values: ValuesInSight };

function cellSpan(cell: LogCell, width: number, { isInConflict, isUnderLoad, values }: CellContext): Span {
  if (cell.state === 'hole') return span(centred(holeText, width), 'warn');
  if (!('text' in cell))
    return cell.state === 'empty' ? span(centred('·', width), 'faint') : span('░'.repeat(width), 'good');
  const isWrong = cell.isWrong === true || isInConflict;
  const isVote = cell.state === 'voted';
  const room = width - (isVote ? 2 : 0) - (isWrong ? 1 : 0);
  // Under load, pieces of commands would flicker by. But a wrong value must be told from the right one.
  const isCount =
    !isWrong && (isBatch(cell) || (isUnderLoad && cell.count === 1 && widthOf(printable(cell.text)) > room));
  const text = isCount ? countText(cell, isUnderLoad ? 0 : room) : values.cut(cell.text || (isVote ? '?' : '✓'), room);
  const look = isVote ? (isWrong ? 'bad' : 'voted') : isWrong ? 'badChip' : 'goodChip';
  return span(centred(`${isVote ? `(${text})` : text}${isWrong ? '!' : ''}`, width), look);
}

/** The size of a batch, in words where they fit. */
function countText({ count }: FilledCell, room: number): string {
  const words = `${count} commands`;
  return words.length <= room ? words : `×${count}`;
}

function centred(text: string, width: number): string {
  const shown = truncate(text, width);
  return alignLeft(' '.repeat(Math.floor((width - widthOf(shown)) / 2)) + shown, width);
}
