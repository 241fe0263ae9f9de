/**
 * Finds a place for each card and its wire. The network is a vertical line, with a column of cards on each side.
 *
 *     ╭ p0 ──╮       ╭┄┄┄┄┄┄│ a1 │
 *     │      │┄┄┄┄┄┄┄┼┄┄┄┄┄┄│ a2 │  cells of the log
 *     ╰──────╯       ╰┄┄┄┄┄┄│ a3 │
 */
import type { NodeId } from '../../paxos/ballot.js';
import {
  areValuesWholeBeside,
  type LogPlace,
  mayStandBeside,
  placeBelow,
  placeBeside,
  rowsBelow,
  widthBeside,
} from './log-place.js';
import type { CardForm, CardGroup, PictureColumn, Picture } from './model.js';
import {
  bandHeight,
  cellWidthOf,
  columns,
  type GroupsByColumn,
  groupsByColumn,
  nameWidthOf,
  type Stack,
  type Stacking,
  stack,
  stacksHeight,
} from './stacks.js';
import { type Widths, wireEndsWidth, withValueRoom } from './value-room.js';

type Box = { readonly x: number; readonly y: number; readonly width: number; readonly height: number };

export type CardPlace = Box & {
  readonly form: CardForm;
  readonly nameWidth: number;
  readonly hasTitle: boolean;
  readonly wire: Wire;
};

/** The line between the network and a card, or a row of cells. */
export type Wire = {
  readonly nodes: readonly NodeId[];
  readonly column: PictureColumn;
  readonly y: number;
  /** The end that touches the card. */
  readonly portX: number;
  /** The rows beside the card, the wire's own first. Where several messages arrive, the wire branches into them. */
  readonly rows: readonly number[];
};

/** Stands between two sides of a partition. `above` is null under the nodes that are on no side. */
export type Wall = {
  readonly y: number;
  readonly fromX: number;
  readonly toX: number;
  readonly above: number | null;
  readonly below: number | null;
};

/** Stands above the cards of the group whose title is `groupTitle`. */
export type Title = { readonly text: string; readonly x: number; readonly y: number; readonly groupTitle: string };

export type Arrangement = {
  readonly width: number;
  readonly height: number;
  readonly networkX: number;
  readonly titles: readonly Title[];
  readonly cards: ReadonlyMap<NodeId, CardPlace>;
  readonly wires: readonly Wire[];
  readonly walls: readonly Wall[];
  readonly log: LogPlace | null;
  readonly captionY: number | null;
  /** The row of the picture's `brokenRule`; null if there is none, or no room. It may be the caption's row. */
  readonly ruleY: number | null;
};

/** One way to draw the picture. With `wireWidth`, strips of cells get all the room but that of two such wires. */
type Plan = { readonly log: 'beside' | 'below' | null; readonly poorest: CardForm; readonly wireWidth?: number };

/** The richest first. The log's cells are given up only after the frames. */
const plans: readonly Plan[] = [
  { log: 'beside', poorest: 'line' },
  { log: 'below', poorest: 'line' },
  { log: null, poorest: 'framed' },
  { log: null, poorest: 'framed', wireWidth: 16 },
  { log: null, poorest: 'line' },
  { log: null, poorest: 'line', wireWidth: 14 },
  { log: null, poorest: 'cell' },
  { log: null, poorest: 'cell', wireWidth: 14 },
  { log: null, poorest: 'cell', wireWidth: 7 },
];

/** Returns the richest arrangement within this size, or null if not even a cell for each node fits. */
export function arrange(picture: Picture, width: number, heightMax: number): Arrangement | null {
  const groups = groupsByColumn(picture);
  for (const plan of plans) {
    if (plan.log !== null && picture.log === null) continue;
    if (plan.log === 'beside' && !(mayStandBeside(picture) && areValuesWholeBeside(picture, width))) continue;
    const widths =
      plan.wireWidth === undefined ? widthsOf(groups, plan, width, picture) : crowdedWidths(groups, plan, width);
    if (widths === null) continue;
    const logRows = plan.log === 'below' ? rowsBelow(picture) : 0;
    const stacking = stack(groups, { widths, heightMax: heightMax - logRows, poorest: plan.poorest });
    if (stacking === null) continue;
    const forValues = withValueRoom(widths, stacking);
    // A narrower window has the cells below, and would show more of the cards.
    if (plan.log === 'beside' && !forValues.areValuesWhole) continue;
    const placed = place(stacking, forValues.widths, width);
    const lacksTitle = placed.titles.length < picture.groups.length;
    if (plan.log !== null && picture.keepsTitles === true && lacksTitle) continue;
    const beside = plan.log === 'beside' ? placeBeside(picture, placed, width) : null;
    if (plan.log === 'beside' && beside === null) continue;
    const log = plan.log === 'below' ? placeBelow(picture, stacking.height, width) : beside;
    const end = stacking.height + logRows;
    const captionY = picture.captions.length === 0 || end >= heightMax ? null : end + 2 <= heightMax ? end + 1 : end;
    const ruleY = picture.brokenRule === undefined || end >= heightMax ? null : end;
    const height = (captionY ?? ruleY ?? end - 1) + 1;
    return { ...placed, width, height, log, captionY, ruleY };
  }
  return null;
}

/** The width of a part at four stages: the least, enough for most labels, comfortable, and the most. */
type Stages = readonly [number, number, number, number];

const absent: Stages = [0, 0, 0, 0];

/** A wire grows up to this width to show a user's message types. */
const verbWireMax = 24;
/** A card shrinks down to this width to make room for such a wire. */
const yieldingCardMin = 20;

/** Up to this width of its text, a card with a `wantedWidth` comes before the comfort of the wires. */
const firstFieldsWidth = 36;

function widthsOf(groups: GroupsByColumn, { log }: Plan, width: number, { verbWidth = 0 }: Picture): Widths | null {
  const verbWire = Math.min(verbWireMax, verbWidth + wireEndsWidth);
  const cardStages = (own: readonly CardGroup[]): Stages => {
    if (own.length === 0) return absent;
    const text = Math.max(...own.map(({ textWidth }) => textWidth)) + 4;
    const least = Math.min(text, Math.floor(width * 0.36));
    return own.every(({ isMinor }) => isMinor)
      ? [least, text, text + (log === 'beside' ? 0 : 2), text + 12]
      : [least, text, text + (log === 'beside' ? 0 : 4), text + (log === 'beside' ? 14 : 24)];
  };
  // Only answers come to a column of clients, and their labels are short.
  const wireStages = (own: readonly CardGroup[], enough: number): Stages =>
    own.length === 0
      ? absent
      : own.every(({ isMinor }) => isMinor)
        ? [4, 13, 17, 22]
        : [5, Math.max(enough, verbWire), Math.max(23, verbWire), log === 'beside' ? 32 : 48];
  const cellsWidth = widthBeside(width);
  const parts: readonly Stages[] = [
    cardStages(groups.left),
    wireStages(groups.left, 14),
    wireStages(groups.right, 17),
    cardStages(groups.right),
    log === 'beside' ? [cellsWidth, cellsWidth, cellsWidth, cellsWidth] : absent,
  ];
  const room = width - (log === 'beside' ? 2 : 1);
  const totalAt = (stage: number): number => parts.reduce((sum, stages) => sum + (stages[stage] ?? 0), 0);
  if (totalAt(log === 'beside' ? 1 : 0) > room) return null;
  const stage = [0, 1, 2].findLast((each) => totalAt(each) <= room) ?? 0;
  const share = Math.min(1, (room - totalAt(stage)) / Math.max(1, totalAt(stage + 1) - totalAt(stage)));
  const [left = 0, leftWire = 0, rightWire = 0, right = 0, cells = 0] = parts.map(
    ({ [stage]: least = 0, [stage + 1]: most = 0 }) => least + Math.floor((most - least) * share),
  );
  const spare = room - left - leftWire - rightWire - right - cells;
  // What rounding has left goes to the wires that carry the most. A terminal that is wider than all parts has margins.
  const wiresAt = (at: number) => ({ left: parts[1]?.[at] ?? 0, right: parts[2]?.[at] ?? 0 });
  // Clients take from their own wire, but not from the labels between the other nodes.
  const isForClients = columns.every((column) =>
    groups[column].every(({ isMinor, wantedWidth }) => isMinor || wantedWidth === undefined),
  );
  const needed = isForClients ? { ...wiresAt(log === 'beside' ? 1 : 2), right: wiresAt(2).right } : wiresAt(1);
  const withWideCards = (widths: Widths): Widths =>
    widened(widened(widths, groups, { needed: wiresAt(2) }), groups, { needed, textMax: firstFieldsWidth });
  if (share >= 1) return withWideCards({ margin: cells > 0 ? 0 : spare >> 1, left, leftWire, rightWire, right });
  const yielded = (card: number, wire: number): number =>
    Math.max(0, Math.min(verbWire - wire, card - yieldingCardMin));
  const fromLeft = yielded(left, leftWire);
  const fromRight = yielded(right, rightWire + spare);
  const widths = {
    margin: 0,
    left: left - fromLeft,
    leftWire: leftWire + fromLeft,
    rightWire: rightWire + spare + fromRight,
    right: right - fromRight,
  };
  return withWideCards(widths);
}

type Widening = { readonly needed: { readonly [Name in PictureColumn]: number }; readonly textMax?: number };

/** Cards with a `wantedWidth` share the margins, and what the wires have beyond their `needed` widths. */
function widened(
  widths: Widths,
  groups: GroupsByColumn,
  { needed, textMax = Number.POSITIVE_INFINITY }: Widening,
): Widths {
  const [leftLack = 0, rightLack = 0] = columns.map((column) =>
    Math.max(
      0,
      ...groups[column].map(({ wantedWidth }) =>
        wantedWidth === undefined ? 0 : Math.min(wantedWidth, textMax) + 4 - widths[column],
      ),
    ),
  );
  const [leftSpare = 0, rightSpare = 0] = columns.map((column) =>
    Math.max(0, widths[`${column}Wire`] - needed[column]),
  );
  const lack = leftLack + rightLack;
  const fromMargin = Math.min(widths.margin, lack >> 1);
  const fromWires = Math.min(leftSpare + rightSpare, lack - 2 * fromMargin);
  const fromLeftWire = Math.floor((fromWires * leftSpare) / Math.max(1, leftSpare + rightSpare));
  const gained = 2 * fromMargin + fromWires;
  const toLeft = Math.floor((gained * leftLack) / Math.max(1, lack));
  return {
    margin: widths.margin - fromMargin,
    left: widths.left + toLeft,
    leftWire: widths.leftWire - fromLeftWire,
    rightWire: widths.rightWire - (fromWires - fromLeftWire),
    right: widths.right + gained - toLeft,
  };
}

/** Shares the width between the columns by the room that their cells need. */
function crowdedWidths(groups: GroupsByColumn, { wireWidth = 0, poorest }: Plan, width: number): Widths | null {
  const [leftWire = 0, rightWire = 0] = columns.map((column) => (groups[column].length === 0 ? 0 : wireWidth));
  const room = width - 1 - leftWire - rightWire;
  const [leftNeed = 0, rightNeed = 0] = columns.map((column) =>
    groups[column].reduce((sum, group) => sum + group.cards.length * cellWidthOf(group), 0),
  );
  const [leftMin = 0, rightMin = 0] = columns.map((column) =>
    Math.max(0, ...groups[column].map((group) => (poorest === 'cell' ? cellWidthOf(group) + 2 : group.textWidth + 4))),
  );
  if (leftMin + rightMin > room) return null;
  const left = Math.max(leftMin, Math.min(room - rightMin, Math.round((room * leftNeed) / (leftNeed + rightNeed))));
  return { margin: 0, left, leftWire, rightWire, right: room - left };
}

type Placed = Pick<Arrangement, 'networkX' | 'titles' | 'cards' | 'wires' | 'walls'>;

function place({ bands, free, height }: Stacking, widths: Widths, width: number): Placed {
  const networkX = widths.margin + widths.left + widths.leftWire;
  const xs = { left: widths.margin, right: networkX + 1 + widths.rightWire };
  const titles: Title[] = [];
  const cards = new Map<NodeId, CardPlace>();
  const wires: Wire[] = [];
  const walls: Wall[] = [];

  const placeStack = (each: Stack, column: PictureColumn, top: number, pitch: number, hasTitle: boolean): void => {
    const { form, cardHeight, cardsPerRow } = each;
    const x = xs[column];
    if (each.title !== null) titles.push({ text: each.title, x: x + 1, y: top, groupTitle: each.group.title });
    const stackWidth = widths[column] + (column === 'left' ? overhangOf(each, widths) : 0);
    const cardWidth = Math.floor(stackWidth / cardsPerRow);
    const nameWidth = nameWidthOf(each.group);
    for (let first = 0; first < each.cards.length; first += cardsPerRow) {
      const y = top + (each.title === null ? 0 : 1) + (first / cardsPerRow) * pitch;
      const nodes = each.cards.slice(first, first + cardsPerRow).map(({ node }) => node);
      const rows = rowsBeside(y, cardHeight);
      const wire = { nodes, column, y: rows[0] ?? y, portX: column === 'left' ? x + stackWidth : x - 1, rows };
      wires.push(wire);
      for (const [at, node] of nodes.entries())
        cards.set(node, {
          x: x + at * cardWidth,
          y,
          width: cardWidth,
          height: cardHeight,
          form,
          nameWidth,
          hasTitle,
          wire,
        });
    }
  };

  /** Spare rows go between the stacks, then between lines. The rest centres a single stack; several begin at the top. */
  const placeColumn = (stacks: readonly Stack[], column: PictureColumn, top: number, room: number): void => {
    let spare = room - stacksHeight(stacks);
    const gap = spare >= stacks.length - 1 ? 1 : 0;
    spare -= gap * (stacks.length - 1);
    const spreadRows = ({ form, cards }: Stack): number => (form === 'line' ? cards.length - 1 : 0);
    const spread = stacks.reduce((sum, each) => sum + spreadRows(each), 0);
    const isSpread = spare >= spread;
    let y = top + (stacks.length > 1 ? 0 : (isSpread ? spare - spread : spare) >> 1);
    const hasTitle = titles.some(({ x }) => x === xs[column] + 1) || stacks.some(({ title }) => title !== null);
    for (const each of stacks) {
      placeStack(each, column, y, isSpread && each.form === 'line' ? 2 : each.cardHeight, hasTitle);
      y += each.height + gap + (isSpread ? spreadRows(each) : 0);
    }
  };

  let y = 0;
  for (const [index, band] of bands.entries()) {
    for (const column of columns) placeColumn(band[column], column, y, bandHeight(band));
    y += bandHeight(band);
    const next = bands[index + 1];
    if (next === undefined) break;
    const fromX = free?.column === 'left' ? networkX : 0;
    const toX = free?.column === 'right' ? networkX : width - 1;
    walls.push({ y: y++, fromX, toX, above: band.side, below: next.side });
  }
  if (free !== null) placeColumn(free.stacks, free.column, 0, height);
  return { networkX, titles, cards, wires, walls };
}

/** Holds the verb of an answer, such as "decision". */
const answerWireWidth = 11;

/** What a strip of clients takes from its wire, so that each cell has room for a tick beside its value. */
function overhangOf({ form, group, cardsPerRow }: Stack, { left, leftWire }: Widths): number {
  if (form !== 'cell' || !group.isMinor) return 0;
  const cellWidth = nameWidthOf(group) + 3 + Math.max(group.briefWidth, group.valueRoom?.valueWidth ?? 0);
  return Math.max(0, Math.min(cardsPerRow * cellWidth - left, leftWire - answerWireWidth));
}

/** The rows of a card from its middle outwards, the lower one of two first. */
function rowsBeside(top: number, height: number): readonly number[] {
  const middle = top + ((height - 1) >> 1);
  return Array.from({ length: height }, (_, index) => middle + (index % 2 === 0 ? -index / 2 : (index + 1) / 2));
}

/** The node whose card covers this position; null if there is none. */
export function cardAt({ cards }: Arrangement, column: number, row: number): NodeId | null {
  for (const [node, { x, y, width, height }] of cards)
    if (column >= x && column < x + width && row >= y && row < y + height) return node;
  return null;
}
