/** Finds a place for each card. As room gets short, cards lose rows, shrink to one line, and then to a cell. */
import type { NodeId } from '../../paxos/ballot.js';
import { widthOf } from '../terminal/width.js';
import type { CardGroup, Picture } from './model.js';

type Box = { readonly x: number; readonly y: number; readonly width: number; readonly height: number };

export type CardPlace = Box & { readonly form: 'framed' | 'line' | 'cell' };

/** The place of a group's title. In a column, the group has a gap for lanes on each side; 0 at the picture's edge. */
type GroupPlace = { readonly group: number; readonly x: number; readonly y: number; readonly nameWidth: number };
type ColumnPlace = GroupPlace & { readonly width: number; readonly leftGap: number; readonly rightGap: number };

/** The cells of the log stand beside the cards of the last column, or have rows of their own under all columns. */
export type LogPlace = { readonly x: number; readonly y: number; readonly count: number; readonly isBeside: boolean };

export type Arrangement = {
  readonly width: number;
  readonly height: number;
  readonly columns: readonly ColumnPlace[];
  readonly strips: readonly GroupPlace[];
  readonly cards: ReadonlyMap<NodeId, CardPlace>;
  readonly log: LogPlace | null;
  readonly captionY: number | null;
};

/** One way to draw the picture. `framed` says which groups have frames; `stripCount` how many groups become strips. */
type Plan = {
  readonly framed: 'all' | 'major' | 'middle' | 'none';
  readonly stripCount: number;
  readonly hasLog: boolean;
};

/** All plans, the richest first. The log's cells are given up only after the frames. */
const plans: readonly Plan[] = [true, false].flatMap((hasLog) =>
  (
    [
      ['all', 0],
      ['major', 0],
      ['major', 1],
      ['middle', 0],
      ['middle', 1],
      ['major', 2],
      ['none', 0],
      ['none', 1],
      ['none', 2],
      ['none', 3],
    ] as const
  ).map(([framed, stripCount]) => ({ framed, stripCount, hasLog })),
);

/** The gap before the middle column carries the longest labels. */
const mainGap = { min: 14, max: 44 };
const sideGap = { min: 5, max: 24 };
const cellsMin = 3;
const cellsMax = 24;

/** Returns the richest arrangement within this size, or null if not even a cell for each node fits. */
export function arrange(picture: Picture, width: number, heightMax: number): Arrangement | null {
  for (const plan of plans) {
    const arrangement = arrangeBy(plan, picture, width, heightMax);
    if (arrangement !== null) return arrangement;
  }
  const cards = new Map<NodeId, CardPlace>();
  const { strips, height } = placeStrips(picture, [...picture.groups.keys()], width, 0, cards);
  return height > heightMax ? null : { width, height, columns: [], strips, cards, log: null, captionY: null };
}

function arrangeBy(plan: Plan, picture: Picture, width: number, heightMax: number): Arrangement | null {
  const { groups } = picture;
  const stripped = [...groups.entries()]
    .filter(([, { stripOrder }]) => stripOrder !== undefined)
    .sort(([, one], [, other]) => (one.stripOrder ?? 0) - (other.stripOrder ?? 0))
    .slice(0, plan.stripCount)
    .map(([index]) => index);
  const standing = [...groups.entries()].filter(([index]) => !stripped.includes(index));
  const last = standing.at(-1)?.[1];
  if (last === undefined) return null;
  const topRank = Math.max(...standing.map(([, { laneRank }]) => laneRank));
  const isFramed = ({ bodyRows, stripOrder, laneRank }: CardGroup): boolean =>
    bodyRows > 0 &&
    { all: true, major: stripOrder === undefined, middle: laneRank === topRank, none: false }[plan.framed];
  const widths = standing.map(([, group]) => group.textWidth + (isFramed(group) ? 4 : nameWidthOf(group) + 2));
  // The first column has no gap before it, unless it is the middle one and so needs lanes there.
  const gaps = standing.map(([, { laneRank }], column) =>
    laneRank === topRank ? mainGap : column === 0 ? { min: 0, max: 0 } : sideGap,
  );
  let spare = width - 1 - sum(widths) - sum(gaps.map(({ min }) => min));
  if (spare < 0) return null;

  const log = plan.hasLog ? picture.log : null;
  const cellPitch = (log?.cellWidth ?? 0) + 1;
  const isBeside = log?.nodes[0] === last.cards[0]?.node && spare >= cellsMin * cellPitch;
  // Beyond the first few cells, log and lanes share the spare columns.
  const besideCount = Math.min(cellsMax, Math.max(cellsMin, Math.floor((spare * 0.9) / cellPitch)));
  if (isBeside) spare -= besideCount * cellPitch;
  const gapWidths = widenedGaps(gaps, spare);

  const logRows = log === null || isBeside ? 0 : log.nodes.length;
  // The rows of a log below the columns can serve as the strip of their nodes.
  const logStrip =
    logRows === 0 ? undefined : stripped.find((index) => groups[index]?.cards[0]?.node === log?.nodes[0]);
  const plainStrips = stripped.filter((index) => index !== logStrip);
  const stripRows = placeStrips(picture, plainStrips, width, 0, new Map()).height;
  const room = heightMax - 1 - logRows - stripRows;
  const cardHeights = standing.map(([, group]) =>
    isFramed(group) ? Math.min(group.bodyRows + 2, Math.floor(room / group.cards.length)) : 1,
  );
  if (standing.some(([, group], column) => isFramed(group) && (cardHeights[column] ?? 0) < 3)) return null;
  const columnsHeight = Math.max(...standing.map(([, { cards }], column) => cards.length * (cardHeights[column] ?? 1)));
  if (columnsHeight > room) return null;

  const cards = new Map<NodeId, CardPlace>();
  let x = Math.floor((spare - sum(gapWidths) + sum(gaps.map(({ min }) => min))) / 2);
  const columns = standing.map(([index, group], column): ColumnPlace => {
    const [leftGap = 0, rightGap = 0] = gapWidths.slice(column);
    const [cardWidth = 0, height = 1] = [widths[column], cardHeights[column]];
    const form = isFramed(group) ? 'framed' : 'line';
    const pitch = form === 'line' && group.cards.length * 2 <= columnsHeight ? 2 : height;
    const top = 1 + Math.floor((columnsHeight - (group.cards.length - 1) * pitch - height) / 2);
    const left = x + leftGap;
    for (const [row, { node }] of group.cards.entries())
      cards.set(node, { x: left, y: top + row * pitch, width: cardWidth, height, form });
    x = left + cardWidth;
    return { group: index, x: left, y: 0, nameWidth: nameWidthOf(group), width: cardWidth, leftGap, rightGap };
  });
  const logY = 1 + columnsHeight;
  const stripsY = logY + logRows;
  const strips = [...placeStrips(picture, plainStrips, width, stripsY, cards).strips];
  let belowX = Math.max(...groups.map(nameWidthOf)) + 2 + positionWidth;
  const logGroup = groups[logStrip ?? -1];
  if (logStrip !== undefined && logGroup !== undefined) {
    const nameWidth = nameWidthOf(logGroup);
    const cell = { x: 1 + logGroup.title.length, width: nameWidth + 2 + logGroup.briefWidth, height: 1 };
    for (const [row, { node }] of logGroup.cards.entries()) cards.set(node, { ...cell, y: logY + row, form: 'cell' });
    strips.push({ group: logStrip, x: 0, y: logY, nameWidth });
    belowX = cell.x + cell.width + 1;
  }
  const logPlace = isBeside
    ? { x: x + 1, y: 0, count: besideCount, isBeside }
    : { x: belowX, y: logY, count: Math.min(cellsMax * 2, Math.floor((width - belowX) / cellPitch)), isBeside };
  const end = stripsY + stripRows;
  const captionY = end + 2 <= heightMax ? end + 1 : end < heightMax ? end : null;
  const height = captionY === null ? end : captionY + 1;
  return { width, height, columns, strips, cards, log: log === null ? null : logPlace, captionY };
}

/** Room for the number of the first cell, in a log that has no row of numbers. */
export const positionWidth = 8;

/** Shares spare columns among the gaps. The main gap gets three for each one that another gap gets. */
function widenedGaps(gaps: readonly (typeof mainGap)[], spare: number): readonly number[] {
  const weights = gaps.map((gap) => (gap === mainGap ? 3 : gap === sideGap ? 1 : 0));
  return gaps.map(({ min, max }, index) =>
    Math.min(max, min + Math.floor((spare * (weights[index] ?? 0)) / sum(weights))),
  );
}

/** Puts each group's cells in rows behind its title, and adds their places to `cards`. */
function placeStrips(
  { groups }: Picture,
  indexes: readonly number[],
  width: number,
  top: number,
  cards: Map<NodeId, CardPlace>,
): { readonly strips: readonly GroupPlace[]; readonly height: number } {
  const chosen = [...groups.entries()].filter(([index]) => indexes.includes(index));
  const left = 1 + Math.max(0, ...chosen.map(([, { title }]) => title.length));
  let y = top;
  const strips = chosen.map(([index, group]): GroupPlace => {
    const nameWidth = nameWidthOf(group);
    const perRowMax = Math.max(1, Math.floor((width - left) / (nameWidth + 2 + group.briefWidth)));
    const rows = Math.ceil(group.cards.length / perRowMax);
    const perRow = Math.ceil(group.cards.length / rows);
    const cellWidth = Math.min(Math.floor((width - left) / perRow), nameWidth + 4 + group.textWidth);
    for (const [at, { node }] of group.cards.entries()) {
      const x = left + (at % perRow) * cellWidth;
      cards.set(node, { x, y: y + Math.floor(at / perRow), width: cellWidth, height: 1, form: 'cell' });
    }
    y += rows;
    return { group: index, x: 0, y: y - rows, nameWidth };
  });
  return { strips, height: y - top };
}

const nameWidthOf = ({ cards }: CardGroup): number => Math.max(...cards.map(({ name }) => widthOf(name)));
const sum = (numbers: readonly number[]): number => numbers.reduce((total, each) => total + each, 0);

/** The node whose card covers this position; null if there is none. */
export function cardAt({ cards }: Arrangement, column: number, row: number): NodeId | null {
  for (const [node, { x, y, width, height }] of cards)
    if (column >= x && column < x + width && row >= y && row < y + height) return node;
  return null;
}
