/** Draws a log as a row of cells for each of its nodes, with aligned positions. */
import type { NodeId } from '../../paxos/ballot.js';
import { printable } from '../../views/words/printable.js';
import { alignLeft, alignRight, truncate, widthOf } from '../terminal/width.js';
import { type Arrangement, type LogPlace, positionWidth } from './arrange.js';
import type { Grid } from './grid.js';
import { type Card, type CellLog, decisionSpan, type LogCell, type Span, span, valueSpan } from './model.js';
import { staleLook } from './paint-cards.js';
import type { ValuesInSight } from './values.js';

/** The part of a log that is in sight. */
export type LogWindow = {
  readonly log: CellLog;
  readonly place: LogPlace;
  readonly first: number;
  readonly cellWidth: number;
  readonly rows: readonly { readonly node: NodeId; readonly cells: readonly LogCell[] }[];
};

const cellWidthMin = 7;
const cellWidthMax = 30;
/** Cells grow with their values only while this many stay in sight. */
const cellsMin = 3;
const cellsMax = 48;
/** The width of cells follows the values in this many of the newest positions. */
const measuredPositions = 12;

export function logWindow(log: CellLog, place: LogPlace): LogWindow {
  let widest = 0;
  for (let position = Math.max(0, log.end - measuredPositions); position < log.end; position++) {
    const cell = log.nodes.map((node) => log.cellAt(node, position)).find((each) => 'text' in each);
    widest = Math.max(widest, widthOf(printable(cell?.text ?? '')));
  }
  const roomy = Math.floor((place.width + 1) / Math.max(cellsMin, Math.floor(place.width / 18))) - 1;
  const cellWidth = Math.max(
    cellWidthMin,
    Math.min(widest + (log.keptInSight === undefined ? 2 : 3), cellWidthMax, roomy),
  );
  const count = Math.min(cellsMax, Math.floor((place.width + 1) / (cellWidth + 1)));
  // The newest position is the last but one, so that the next one is seen to be empty. But however many positions are
  // undecided, they leave half of the cells to the newest decisions.
  const usual = Math.min(log.end + (count > 4 ? 1 : 0) - count, log.decidedEnd - Math.floor(count / 2));
  const first = Math.max(0, Math.min(usual, log.keptInSight ?? usual));
  const rows = log.nodes.map((node) => ({
    node,
    cells: Array.from({ length: count }, (_, index) => log.cellAt(node, first + index)),
  }));
  return { log, place, first, cellWidth, rows };
}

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
  const { log, place, first, cellWidth, rows } = window;
  const xOf = (index: number): number => place.x + index * (cellWidth + 1);
  const tops = rows.flatMap(({ node }) => arrangement.cards.get(node)?.y ?? []);
  const numbersY = Math.min(...tops) - 1;
  const hasNumbers = place.isBeside && !arrangement.walls.some(({ y }) => y === numbersY);
  for (let index = 0; hasNumbers && index < (rows[0]?.cells.length ?? 0); index++) {
    const number = `${log.firstNumber + first + index}`;
    const x = xOf(index) + Math.max(0, (cellWidth - number.length) >> 1);
    grid.put(x, numbersY, number, 'dim', cellWidth);
    if (index === 0) grid.put(x - log.title.length - 1, numbersY, log.title, 'dim');
  }
  for (const [row, { node, cells }] of rows.entries()) {
    const [card, at] = [cards.find((each) => each.node === node), arrangement.cards.get(node)];
    if (card === undefined || at === undefined) continue;
    const y = place.isBeside ? at.wire.y : place.y + row;
    if (!place.isBeside) {
      grid.put(1, y, card.name, card.presence === 'dead' ? 'bad' : 'bold');
      const number = `${log.title} ${log.firstNumber + first}`;
      const text = number.length < positionWidth ? number : `#${log.firstNumber + first}`;
      grid.put(place.x - positionWidth, y, alignRight(text, positionWidth - 1), 'dim');
    }
    for (const [index, cell] of cells.entries()) {
      const { text, look } = cellSpan(cell, valueIn(cell, index, window), cellWidth, values);
      grid.put(
        xOf(index),
        y,
        text,
        look === 'faint' || look === 'bad' || look === 'badChip' ? look : (staleLook(card) ?? look),
      );
      if (cell.state === 'voted' && place.isBeside && at.height > 1)
        grid.put(xOf(index), y + 1, centred(cell.ballot, cellWidth), 'dim');
    }
  }
}

function cellSpan(cell: LogCell, value: Span | null, width: number, values: ValuesInSight): Span {
  switch (cell.state) {
    case 'empty':
      return span(centred('·', width), 'faint');
    case 'snapshot':
      return span('░'.repeat(width), 'good');
    case 'voted':
      return cell.isWrong === true
        ? span(centred(`!(${values.cut(cell.text || '?', width - 3)})`, width), 'bad')
        : span(centred(`(${values.cut(cell.text || '?', width - 2)})`, width), 'voted');
    case 'decided':
      return cell.isWrong === true || (value !== null && values.isInConflict(value))
        ? span(centred(`!${values.cut(cell.text, width - 1)}`, width), 'badChip')
        : span(centred(values.cut(cell.text || '✓', width), width), 'goodChip');
  }
}

function centred(text: string, width: number): string {
  const shown = truncate(text, width);
  return alignLeft(' '.repeat(Math.floor((width - widthOf(shown)) / 2)) + shown, width);
}
