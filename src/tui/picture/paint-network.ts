/** Draws the network: idle wires, walls, the lit path of each message, and its label. */
import { formatThousands } from '../../views/words/words.js';
import type { LookName } from '../terminal/look.js';
import { truncate, widthOf } from '../terminal/width.js';
import type { Arrangement, Wire } from './arrange.js';
import type { Grid } from './grid.js';
import { labelPadding, labelText } from './label-text.js';
import type { Picture } from './model.js';
import type { Network } from './network.js';
import { paintWalls } from './paint-walls.js';
import type { Route } from './routes.js';
import type { ValuesInSight } from './values.js';

export type NetworkScene = {
  readonly picture: Picture;
  readonly arrangement: Arrangement;
  readonly network: Network;
  readonly routes: readonly Route[];
  readonly values: ValuesInSight;
  /** If a message is selected, only its path is lit. */
  readonly selectedKey: string | null;
};

// The directions in which a line leaves a cell of the network, as bits.
const up = 1;
const down = 2;
const towards = { left: 4, right: 8 };
const junctions = ' │││─╯╮┤─╰╭├─┴┬┼';

/** The vertical line, row by row. */
class Trunk {
  readonly directions: Uint8Array;
  readonly looks: LookName[] = [];

  constructor(height: number) {
    this.directions = new Uint8Array(height);
  }

  add(y: number, direction: number, look: LookName): void {
    this.directions[y] = (this.directions[y] ?? 0) | direction;
    this.looks[y] = look;
  }

  join(fromY: number, toY: number, look: LookName): void {
    for (let y = Math.min(fromY, toY); y < Math.max(fromY, toY); y++) {
      this.add(y, down, look);
      this.add(y + 1, up, look);
    }
  }
}

export function paintNetwork(grid: Grid, scene: NetworkScene): void {
  const { arrangement, network, routes, selectedKey } = scene;
  const { networkX, wires, height } = arrangement;
  const isLit = ({ messages }: Route): boolean => selectedKey === null || messages[0]?.key === selectedKey;
  const idle = new Trunk(height);
  const lit = new Trunk(height);
  const idleLook = network.isLossy ? 'warn' : 'faint';
  const branches = [...wires.map((wire) => ({ wire, y: wire.y })), ...routes];
  const ys = branches.map(({ y }) => y).sort((one, other) => one - other);
  idle.join(ys[0] ?? 0, ys.at(-1) ?? 0, idleLook);
  for (const { wire, y } of branches) {
    const isLossy = y === wire.y && wire.nodes.some(network.hasLoss);
    grid.fill(mouthX(wire, networkX), wire.portX, y, isLossy ? '~' : '┄', isLossy ? 'warn' : 'faint');
    idle.add(y, towards[wire.column], idleLook);
  }
  const senders = new Map<Wire, LookName>();
  // A message that is on its way is drawn over one that is lost.
  const litRoutes = routes.filter(isLit).sort((one, other) => +(other.state === 'lost') - +(one.state === 'lost'));
  for (const route of litRoutes) {
    const look = lookOf(route);
    if (route.wall === null) lit.add(route.y, towards[route.wire.column], look);
    for (const { wire, y } of startsOf(route, arrangement)) {
      lit.add(y, towards[wire.column], look);
      lit.join(y, route.wall?.y ?? route.y, look);
      if (route.wall === null) senders.set(wire, look);
    }
  }
  for (const [wire, look] of senders) grid.fill(mouthX(wire, networkX), wire.portX, wire.y, '─', look);
  for (let y = 0; y < height; y++) {
    const trunk = lit.directions[y] === 0 ? idle : lit;
    const directions = trunk.directions[y] ?? 0;
    const character = trunk === idle && directions === up + down ? '┊' : (junctions[directions] ?? ' ');
    if (directions !== 0) grid.fill(networkX, networkX, y, character, trunk.looks[y] ?? 'faint');
  }
  paintWalls(grid, scene, (y) => ({ isLit: lit.directions[y] !== 0, hasWire: (idle.directions[y] ?? 0) > up + down }));
  const headed = new Set<Wire>();
  for (const route of litRoutes) paintHeads(grid, route, arrangement, lit, headed);
  const labelled = new Set(routes.filter(({ wire, y }) => y === wire.y).map(({ wire }) => wire));
  for (const wire of wires) if (!labelled.has(wire)) paintMark(grid, wire, scene, senders.has(wire));
  for (const route of routes) paintLabel(grid, route, scene, isLit(route), senders.has(route.wire));
  for (const [wire, look] of senders) grid.fill(wire.portX, wire.portX, wire.y, '●', look);
}

/** The end of a wire that touches the network. */
const mouthX = ({ column }: Wire, networkX: number): number => networkX + (column === 'left' ? -1 : 1);

const lookOf = ({ state, label }: Route): LookName =>
  state === 'lost' ? 'bad' : state === 'held' ? 'warn' : label.look;

/** The wires on which the messages of a route leave. */
function startsOf(route: Route, { cards }: Arrangement): readonly { readonly wire: Wire; readonly y: number }[] {
  if (route.wall !== null) return [route];
  const wires = new Set(route.messages.flatMap(({ from }) => cards.get(from)?.wire ?? []));
  return [...wires].map((wire) => ({ wire, y: wire.y }));
}

/** In the first half of its time, an arrowhead runs from the sender to the label. In the second half, the label moves. */
function paintHeads(
  grid: Grid,
  route: Route,
  { cards, networkX, walls }: Arrangement,
  lit: Trunk,
  drawn: Set<Wire>,
): void {
  if (route.wall !== null) {
    // Where another path turns into a wire, the cross stands beside it, or that message would seem lost.
    const directions = lit.directions[route.wall.y] ?? 0;
    const x = networkX + (directions & towards.left ? 1 : directions & towards.right ? -1 : 0);
    grid.fill(x, x, route.wall.y, '✕', 'bad');
  }
  if (route.state !== 'flying' || route.wall !== null) return;
  for (const { from, progress } of route.messages) {
    const wire = cards.get(from)?.wire;
    if (wire === undefined || progress >= 0.5 || drawn.has(wire)) continue;
    drawn.add(wire);
    const across = Math.abs(wire.portX - networkX) - 1;
    // A row is about twice as high as a column is wide.
    const at = Math.floor(2 * progress * (across + 2 * Math.abs(route.y - wire.y)));
    const x = wire.portX + (wire.column === 'left' ? 1 + at : -1 - at);
    const y = wire.y + Math.sign(route.y - wire.y) * ((at - across) >> 1);
    if (at < across) grid.fill(x, x, wire.y, wire.column === 'left' ? '▸' : '◂', route.label.look);
    else if (lit.directions[y] === up + down && !walls.some((wall) => wall.y === y))
      grid.fill(networkX, networkX, y, route.y > wire.y ? '▾' : '▴', route.label.look);
  }
}

/** What stands on a wire without a label: the links that are cut, or the rates of messages too fast to follow. */
function paintMark(grid: Grid, wire: Wire, { network, arrangement: { networkX } }: NetworkScene, isLit: boolean): void {
  const room = Math.abs(wire.portX - networkX) - 2;
  const left = Math.min(wire.portX, networkX) + 1;
  const put = (text: string, look: LookName): void =>
    void grid.put(left + ((room + 1 - widthOf(text)) >> 1), wire.y, text, look);
  const cuts = wire.nodes.flatMap((node) => network.cutTextOf(node) ?? []);
  if (cuts.length > 0) {
    put(truncate(`┃${wire.nodes.length > 1 ? `${cuts.length} cut` : cuts[0]}`, room), 'bad');
    return;
  }
  if (isLit) return;
  const rate = (direction: 'in' | 'out'): string =>
    formatThousands(Math.ceil(wire.nodes.reduce((sum, node) => sum + network.rateOf(node, direction), 0)));
  const [leftward, rightward] = wire.column === 'left' ? [rate('in'), rate('out')] : [rate('out'), rate('in')];
  if (leftward === '0' && rightward === '0') return;
  const inward = wire.column === 'left' ? `◀ ${leftward}/s` : `${rightward}/s ▶`;
  const text = [` ◀ ${leftward}/s  ${rightward}/s ▶ `, ` ${inward} `, inward].find((each) => each.length <= room);
  if (text !== undefined) put(text, 'dim');
}

function paintLabel(grid: Grid, route: Route, scene: NetworkScene, isLit: boolean, isSending: boolean): void {
  const { arrangement, picture, values, selectedKey } = scene;
  const { wire, y, state, wall, messages } = route;
  const isLeft = wire.column === 'left';
  const mouth = mouthX(wire, arrangement.networkX);
  const inward = isLeft ? -1 : 1;
  // The wire's end belongs to a sender's dot. It also keeps the label apart from a card that has no frame.
  const isEndKept = wall !== null || (isSending && y === wire.y) || wire.rows.length === 1;
  const length = Math.abs(wire.portX - mouth) + (isEndKept ? 0 : 1);
  const cards = picture.groups.flatMap((group) => group.cards);
  const room = length - 1 - labelPadding;
  const { text, below } = labelText(route, room, {
    nameOf: (node) => cards.find((card) => card.node === node)?.name ?? '',
    isWireShared: (node) => (arrangement.cards.get(node)?.wire.nodes.length ?? 1) > 1,
    values,
  });
  // What ends at a wall has its label on the sender's wire, so it points away from the card.
  const head = wall !== null ? (isLeft ? '▸' : '◂') : state === 'lost' ? '✕' : isLeft ? '◀' : '▶';
  const spaces = text === '' ? 0 : length - 1 - widthOf(text);
  const inner = spaces > 0 ? ' ' : '';
  const outer = spaces > 1 ? ' ' : '';
  const body = isLeft === (wall === null) ? head + inner + text + outer : outer + text + inner + head;
  const slack = Math.max(0, length - widthOf(body));
  const offset = Math.round(slack * labelProgress(route));
  const look = lookOf(route);
  // The line of a lost message ends in its cross.
  const litEnd = state === 'lost' && wall === null ? mouth + inward * offset : wire.portX;
  if (isLit) grid.fill(mouth, litEnd, y, '─', look);
  if (isLit && wall !== null) grid.fill(wire.portX, wire.portX, y, '●', look);
  const x = isLeft ? mouth - offset - widthOf(body) + 1 : mouth + offset;
  const isSelected = messages[0]?.key === selectedKey;
  grid.put(x, y, body, isSelected ? 'accentChip' : isLit ? look : 'dim');
  if (below === '') return;
  const least = Math.min(mouth, wire.portX) + 1;
  const most = Math.max(mouth, wire.portX) - widthOf(below);
  grid.put(Math.max(least, Math.min(x + (isLeft ? 2 : 1), most)), y + 1, below, isLit ? look : 'dim');
}

/** Where a label stands on its wire, from 0 at the network to 1 at the card. */
function labelProgress({ state, messages, wall }: Route): number {
  if (state !== 'flying') return state === 'held' ? 1 : 0.3;
  const progress = messages.reduce((most, each) => Math.max(most, each.progress), 0);
  return wall === null ? 0.25 + 0.75 * Math.max(0, 2 * progress - 1) : 1 - progress;
}
