/**
 * Decides the height of the picture: which cards stand above which, and in what form. As room gets short, cards lose
 * rows, shrink to one line, and then to a cell.
 */
import { widthOf } from '../terminal/width.js';
import type { Card, CardGroup, PictureColumn, Picture } from './model.js';

export type CardForm = 'framed' | 'line' | 'cell';

/** Cards of one group that stand above each other. */
export type Stack = {
  readonly group: CardGroup;
  readonly cards: readonly Card[];
  readonly title: string | null;
  readonly form: CardForm;
  readonly cardHeight: number;
  /** Above 1 only in a strip of cells. */
  readonly cardsPerRow: number;
  readonly height: number;
};

/** One side of a partition, or the nodes that are on none (null). A wall stands between two bands. */
export type Band = { readonly side: number | null } & { readonly [Name in PictureColumn]: readonly Stack[] };

export type Stacking = {
  readonly bands: readonly Band[];
  /** A column in which no node is partitioned. It stands beside the bands, and no wall crosses it. */
  readonly free: { readonly column: PictureColumn; readonly stacks: readonly Stack[] } | null;
  readonly height: number;
};

export const columns: readonly PictureColumn[] = ['left', 'right'];

/** For major and minor groups: the most rows inside a frame, or the form without one. */
type Level = { readonly major: Size; readonly minor: Size; readonly hasTitles: boolean };
type Size = number | 'line' | 'cell';

const titled = (major: Size, minor: Size): Level => ({ major, minor, hasTitles: true });
const untitled = (major: Size, minor: Size): Level => ({ major, minor, hasTitles: false });

/** The richest first. */
const levels: readonly Level[] = [
  titled(9, 9),
  titled(9, 2),
  titled(9, 1),
  titled(9, 'line'),
  titled(4, 'line'),
  titled(3, 'line'),
  titled(2, 1),
  titled(2, 'line'),
  titled(1, 1),
  titled(1, 'line'),
  titled(2, 'cell'),
  titled(1, 'cell'),
  untitled(1, 'line'),
  titled('line', 'line'),
  titled('line', 'cell'),
  untitled('line', 'line'),
  untitled('line', 'cell'),
  titled('cell', 'cell'),
  untitled('cell', 'cell'),
];

export type GroupsByColumn = { readonly [Name in PictureColumn]: readonly CardGroup[] };

/** A cluster of one role stands on both sides of the network, unless its log needs the room. */
export function groupsByColumn({ groups, log }: Picture): GroupsByColumn {
  const [only] = groups;
  if (only === undefined || groups.length > 1 || log !== null || only.cards.length < 2)
    return {
      left: groups.filter(({ column }) => column === 'left'),
      right: groups.filter(({ column }) => column === 'right'),
    };
  const half = Math.ceil(only.cards.length / 2);
  return { left: [{ ...only, cards: only.cards.slice(0, half) }], right: [{ ...only, cards: only.cards.slice(half) }] };
}

type Room = {
  readonly widths: { readonly [Name in PictureColumn]: number };
  readonly heightMax: number;
  /** The poorest form that major groups may take. */
  readonly poorest: CardForm;
};

/** The richest stacking that fits; null if there is none. */
export function stack(groups: GroupsByColumn, room: Room): Stacking | null {
  const allowed = levels.filter(({ major }) => formRanks[formOf(major)] <= formRanks[room.poorest]);
  const fitting = (left: Level, right: Level): Stacking | null => {
    const stacking = stackAt(groups, { left, right }, room.widths);
    return stacking.height <= room.heightMax ? stacking : null;
  };
  const common = allowed.find((level) => fitting(level, level) !== null);
  if (common === undefined) return null;
  // The shorter column may have room for more.
  const right = allowed.find((level) => fitting(common, level) !== null) ?? common;
  return fitting(allowed.find((level) => fitting(level, right) !== null) ?? common, right);
}

const formRanks = { framed: 0, line: 1, cell: 2 };
const formOf = (size: Size): CardForm => (typeof size === 'number' ? 'framed' : size);

function stackAt(
  groups: GroupsByColumn,
  chosen: { readonly [Name in PictureColumn]: Level },
  widths: Room['widths'],
): Stacking {
  const sidesIn = (column: PictureColumn): readonly (number | null)[] =>
    groups[column].flatMap(({ cards }) => cards.map(({ side }) => side));
  const partitioned = columns.filter((column) => sidesIn(column).some((side) => side !== null));
  const freeColumn = partitioned.length === 1 ? columns.find((column) => column !== partitioned[0]) : undefined;
  const banded = columns.filter((column) => column !== freeColumn);
  const sides = [...new Set(banded.flatMap(sidesIn))].sort((one, other) => (one ?? -1) - (other ?? -1));
  const lastGroups = new Map<PictureColumn, CardGroup>();
  const stacksOf = (column: PictureColumn, side: number | null): readonly Stack[] =>
    groups[column].flatMap((group) => {
      const cards = group.cards.filter((card) => card.side === side);
      if (cards.length === 0) return [];
      const isFirstFree = column === freeColumn && !lastGroups.has(column);
      const hasTitle = chosen[column].hasTitles && group.title !== '' && lastGroups.get(column) !== group;
      lastGroups.set(column, group);
      const title = isFirstFree ? `${group.title} reach all sides` : hasTitle ? group.title : null;
      return [stackOf(group, cards, title, chosen[column], widths[column])];
    });
  const bands = sides.map(
    (side): Band => ({
      side,
      left: freeColumn === 'left' ? [] : stacksOf('left', side),
      right: freeColumn === 'right' ? [] : stacksOf('right', side),
    }),
  );
  const free = freeColumn === undefined ? null : { column: freeColumn, stacks: stacksOf(freeColumn, null) };
  const bandsHeight = bands.reduce((sum, band) => sum + bandHeight(band), bands.length - 1);
  return { bands, free, height: Math.max(bandsHeight, stacksHeight(free?.stacks ?? [])) };
}

function stackOf(group: CardGroup, cards: readonly Card[], title: string | null, level: Level, width: number): Stack {
  const size = group.isMinor ? level.minor : level.major;
  const form = formOf(size) === 'framed' && group.bodyRows === 0 ? 'line' : formOf(size);
  const cardHeight = typeof size === 'number' && form === 'framed' ? Math.min(size, group.bodyRows) + 2 : 1;
  const perRowMax = form === 'cell' ? Math.max(1, Math.floor(width / cellWidthOf(group))) : 1;
  const rows = Math.ceil(cards.length / perRowMax);
  const cardsPerRow = Math.ceil(cards.length / rows);
  const height = (title === null ? 0 : 1) + rows * cardHeight;
  // A cell that has a row to itself is a line.
  return {
    group,
    cards,
    title,
    form: form === 'cell' && cardsPerRow === 1 ? 'line' : form,
    cardHeight,
    cardsPerRow,
    height,
  };
}

export const stacksHeight = (stacks: readonly Stack[]): number => stacks.reduce((sum, { height }) => sum + height, 0);

export const bandHeight = ({ left, right }: Band): number => Math.max(stacksHeight(left), stacksHeight(right));

export const nameWidthOf = ({ cards }: CardGroup): number =>
  cards.reduce((width, { name }) => Math.max(width, widthOf(name)), 0);

export const cellWidthOf = (group: CardGroup): number => nameWidthOf(group) + 2 + group.briefWidth;
