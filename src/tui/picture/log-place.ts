/**
 * Finds the place of a log's cells: beside the cards of the right column, or in rows of their own under both columns.
 * Either way the same slots are in sight, so that a larger window never shows fewer.
 */
import type { NodeId } from '../../paxos/ballot.js';
import type { Picture } from './model.js';
import { nameWidthOf } from './stacks.js';

export type LogPlace = {
  readonly x: number;
  /** The row of the slots' numbers. */
  readonly y: number;
  readonly width: number;
  /** The part of `width` that the log would have in either place. The number of cells follows from it. */
  readonly sureWidth: number;
  readonly isBeside: boolean;
};

/** Six short commands up to 120 columns, and then two of each three further columns. */
export const widthBeside = (width: number): number => 46 + Math.floor((Math.max(0, width - 118) * 2) / 3);

/** Older cells make room for whole values, as long as this many stay in sight. */
export const cellsMin = 3;

/** Each cell has the brackets of a vote, and a gap. */
export const areValuesWholeBeside = ({ log }: Picture, width: number): boolean =>
  cellsMin * ((log?.valueWidth ?? 0) + 3) - 1 <= widthBeside(width);

const nodesWithRoom = (log: Picture['log']): readonly NodeId[] => log?.expectedNodes ?? log?.nodes ?? [];

/** A log stands beside the cards only if every card on the right has cells. */
export const mayStandBeside = ({ groups, log }: Picture): boolean =>
  groups.every(({ column, cards }) =>
    cards.every(({ node }) => (column === 'right') === nodesWithRoom(log).includes(node)),
  );

/** A row for each node, and one for the numbers. */
export const rowsBelow = ({ log }: Picture): number => (log === null ? 0 : nodesWithRoom(log).length + 1);

export function placeBelow(picture: Picture, y: number, width: number): LogPlace {
  const x = Math.max(picture.log?.title.length ?? 0, ...picture.groups.map(nameWidthOf)) + 2;
  const sureWidth = mayStandBeside(picture) ? Math.min(width - x, widthBeside(width)) : width - x;
  return { x, y, width: width - x, sureWidth, isBeside: false };
}

type Row = { readonly y: number };

/** A card beside which cells stand, in the row of its wire. */
type Neighbour = Row & { readonly x: number; readonly width: number; readonly wire: Row };

/** Null if the numbers have no row. */
export function placeBeside(
  { log }: Picture,
  { cards, walls }: { readonly cards: ReadonlyMap<NodeId, Neighbour>; readonly walls: readonly Row[] },
  width: number,
): LogPlace | null {
  const places = nodesWithRoom(log)
    .flatMap((node) => cards.get(node) ?? [])
    .sort((one, other) => one.y - other.y);
  const [top] = places;
  if (top === undefined) return null;
  const y = [top.y - 1, top.y].find((row) => row >= 0 && row < top.wire.y && walls.every((wall) => wall.y !== row));
  const x = top.x + top.width + 1;
  return y === undefined ? null : { x, y, width: width - x, sureWidth: widthBeside(width), isBeside: true };
}
