/**
 * Decides the height of the picture: which cards stand above which, and in what form. As room gets short, timers go,
 * then clients and learners shrink to lines and cells, and only then do the other cards lose rows and frames.
 */
import { widthOf } from '../terminal/width.js';
import type { Card, CardForm, CardGroup, PictureColumn, Picture } from './model.js';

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

/** The form of a group's cards, with the most rows inside a frame, or the most cells side by side. */
type Size = { readonly form: CardForm; readonly most: number; readonly hasSpareRows?: boolean };
type Level = { readonly major: Size; readonly minor: Size; readonly hasTitles: boolean };

const framed = (most = Number.POSITIVE_INFINITY): Size => ({ form: 'framed', most });
const cells = (most = Number.POSITIVE_INFINITY): Size => ({ form: 'cell', most });
const roomy: Size = { ...framed(), hasSpareRows: true };
const line: Size = { form: 'line', most: 1 };
const titled = (major: Size, minor: Size): Level => ({ major, minor, hasTitles: true });
const untitled = (major: Size, minor: Size): Level => ({ major, minor, hasTitles: false });

/**
 * The richest first. No card grows from one level to the next while there are frames, so a taller window never shows
 * less. Two cells side by side still hold a decided value whole, which matters more than the second row of a frame.
 * The titles name the roles, and so outlast the frames.
 */
const levels: readonly Level[] = [
  titled(roomy, roomy),
  titled(framed(), framed()),
  titled(framed(), framed(1)),
  titled(framed(), line),
  titled(framed(), cells(2)),
  ...[10, 8, 6, 5, 4, 3, 2, 1].map((rows) => titled(framed(rows), cells(2))),
  titled(framed(1), cells(3)),
  titled(framed(1), cells()),
  titled(line, cells(2)),
  titled(line, cells()),
  untitled(line, cells()),
  titled(cells(), cells()),
  untitled(cells(), cells()),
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
  const allowed = levels.filter(({ major }) => formRanks[major.form] <= formRanks[room.poorest]);
  const fitting = (left: Level, right: Level): Stacking | null => {
    const stacking = stackAt(groups, { left, right }, room);
    return stacking.height <= room.heightMax ? stacking : null;
  };
  const common = allowed.find((level) => fitting(level, level) !== null);
  if (common === undefined) return null;
  // The shorter column may have room for more.
  const right = allowed.find((level) => fitting(common, level) !== null) ?? common;
  return fitting(allowed.find((level) => fitting(level, right) !== null) ?? common, right);
}

const formRanks = { framed: 0, line: 1, cell: 2 };

function stackAt(
  groups: GroupsByColumn,
  chosen: { readonly [Name in PictureColumn]: Level },
  { widths }: Room,
): Stacking {
  const { freeColumn, sides } = partitionOf(groups);
  const lastGroups = new Map<PictureColumn, CardGroup>();
  const stacksOf = (column: PictureColumn, side: number | null): readonly Stack[] =>
    groups[column].flatMap((group) => {
      const cards = group.cards.filter((card) => card.side === side);
      if (cards.length === 0) return [];
      const isFirstFree = column === freeColumn && !lastGroups.has(column);
      const hasTitle = chosen[column].hasTitles && group.title !== '' && lastGroups.get(column) !== group;
      lastGroups.set(column, group);
      // A group on both sides is named once. Its other half keeps the row, so that the cards stand level.
      const isOtherHalf = column === 'right' && groups.left.some(({ title }) => title === group.title);
      const name = isOtherHalf ? '' : group.title;
      const usualTitle = hasTitle ? name : null;
      const title = isFirstFree ? `${group.title} reach all sides` : usualTitle;
      const size = group.isMinor ? chosen[column].minor : chosen[column].major;
      return [stackOf(group, cards, title, size, widths[column])];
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

/** The sides that get a band, and the column that stands beside the bands. It runs for each level in every frame. */
function partitionOf(groups: GroupsByColumn): {
  freeColumn: PictureColumn | undefined;
  sides: readonly (number | null)[];
} {
  const free = columns.filter((column) =>
    groups[column].every(({ cards }) => cards.every(({ side }) => side === null)),
  );
  const freeColumn = free.length === 1 ? free[0] : undefined;
  const sides = new Set<number | null>();
  for (const column of columns)
    if (column !== freeColumn) for (const { cards } of groups[column]) for (const { side } of cards) sides.add(side);
  return { freeColumn, sides: [...sides].sort((one, other) => (one ?? -1) - (other ?? -1)) };
}

function stackOf(group: CardGroup, cards: readonly Card[], title: string | null, size: Size, width: number): Stack {
  const form = size.form === 'framed' && group.bodyRows === 0 ? 'line' : size.form;
  const bodyRows = group.bodyRows - (size.hasSpareRows === true ? 0 : (group.spareRows ?? 0));
  const cardHeight = form === 'framed' ? Math.min(size.most, bodyRows) + 2 : 1;
  const perRowMax = form === 'cell' ? Math.max(1, Math.min(size.most, Math.floor(width / cellWidthOf(group)))) : 1;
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
