/**
 * Puts messages on the wires. A message leaves on its sender's wire, runs along the network, and has its label on its
 * receiver's wire. Where several arrive, the wire branches into the rows beside the card.
 */
import { pushAll } from '../../collections/long-lists.js';
import { haveSameItems } from '../../collections/same-items.js';
import { getOrAdd } from '../../collections/update.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Message } from '../../paxos/message.js';
import { formatSlots } from '../../views/words/log-words.js';
import type { Arrangement, Wall, Wire } from './arrange.js';
import type { MessageLabel, Picture } from './model.js';
import type { Network, ShownMessage } from './network.js';

/** One or more messages with one label. */
export type Route = {
  readonly messages: readonly ShownMessage[];
  readonly label: MessageLabel;
  /** How many the label stands for: copies of messages, or the commands or answers in them. */
  readonly count: number;
  /** The number of messages, at the end of the list, that are unlike the label and have no row for their own. */
  readonly otherCount: number;
  readonly state: ShownMessage['state'];
  /** The wire that has the label: the receiver's, or the sender's if the messages end at `wall`. */
  readonly wire: Wire;
  readonly wall: Wall | null;
  readonly y: number;
  /** Whether the next row is free for the rest of a long label. */
  readonly hasRowBelow: boolean;
};

/** `parts` has each message's own label. */
type Convoy = Omit<Route, 'y' | 'hasRowBelow' | 'wire'> & { readonly parts: readonly Part[] };
type Part = { readonly message: ShownMessage; readonly label: MessageLabel };

/** A message stays in sight for many frames, and a large batch is slow to read. Only a decree's label can change. */
const labels = new WeakMap<Message, MessageLabel>();

export function routesOf(
  network: Network,
  picture: Picture,
  arrangement: Arrangement,
  selectedKey: string | null,
): readonly Route[] {
  const sides = new Map(picture.groups.flatMap(({ cards }) => cards.map(({ node, side }) => [node, side] as const)));
  const convoysByWire = new Map<Wire, Convoy[]>();
  const sending = new Set<Wire>();
  for (const message of network.messages) {
    const from = arrangement.cards.get(message.from)?.wire;
    const to = arrangement.cards.get(message.to)?.wire;
    if (from === undefined || to === undefined) continue;
    const wall = message.stopsAtWall ? wallBetween(message, sides, arrangement) : null;
    const convoys = getOrAdd(convoysByWire, wall === null ? to : from, () => []);
    const label = labels.get(message.message) ?? picture.labelOf(message.message);
    if (!('decree' in message.message)) labels.set(message.message, label);
    const count = message.copies * (label.count ?? 1);
    const parts = [{ message, label }];
    convoys.push({ messages: [message], parts, label, count, otherCount: 0, state: message.state, wall });
    sending.add(from);
  }
  return [...convoysByWire].flatMap(([wire, single]) => {
    // What leaves a node, and the mark of a cut, keep the wire's own row while the others suffice.
    const isOwnRowBusy = sending.has(wire) || wire.nodes.some((node) => network.cutTextOf(node) !== null);
    const convoys = merged(single, wire.rows.length, selectedKey);
    const atWall = convoys.filter(({ wall }) => wall !== null);
    const isBranched = isOwnRowBusy && atWall.length === 0 && convoys.length < wire.rows.length;
    const rows = wire.rows.slice(isBranched ? 1 : 0).slice(0, convoys.length);
    const arrivalRows = rows.slice(atWall.length).sort((one, other) => one - other);
    const ys = [...rows.slice(0, atWall.length), ...arrivalRows];
    return [...atWall, ...convoys.filter(({ wall }) => wall === null)].map((convoy, index): Route => {
      const y = ys[index] ?? wire.y;
      const hasRowBelow = wire.rows.includes(y + 1) && !rows.includes(y + 1) && y + 1 !== wire.y;
      return { ...convoy, wire, y, hasRowBelow };
    });
  });
}

/** The first wall on the way from sender to receiver, if they are on different sides of a partition. */
function wallBetween(
  { from, to }: ShownMessage,
  sides: ReadonlyMap<NodeId, number | null>,
  { walls }: Arrangement,
): Wall | null {
  const own = sides.get(from) ?? null;
  const other = sides.get(to) ?? null;
  if (own === null || other === null || own === other) return null;
  return walls.find((wall) => (own < other ? wall.above : wall.below) === own) ?? null;
}

// What messages must have in common to share a label, from the most to the least.
const isRepeated = (convoy: Convoy): string => `${convoy.messages[0]?.from} ${hasSameBallot(convoy)}`;
const readsAlike = (convoy: Convoy): string =>
  `${hasSameBallot(convoy)} ${convoy.label.detail || formatSlots(convoy.label.slots ?? [])}`;
const hasSameBallot = (convoy: Convoy): string => `${hasSameVerb(convoy)} ${convoy.label.ballot}`;
const hasSameVerb = ({ label }: Convoy): string => `${label.name} ${label.reportsVote === true}`;

/** More labels stand at one card only if they differ in verb, ballot or fate. */
const calmRowsMax = 3;

/** Merges like messages, then others until each label has a row. The selected one keeps its own; lost ones go first. */
function merged(single: readonly Convoy[], rows: number, selectedKey: string | null): readonly Convoy[] {
  if (single.length === 1) return single;
  const isSelected = ({ messages }: Convoy): boolean => messages[0]?.key === selectedKey;
  const mergedBy = (convoys: readonly Convoy[], likeness: (convoy: Convoy) => string): readonly Convoy[] => {
    const groups = new Map<string, Convoy[]>();
    for (const convoy of convoys) {
      const key = isSelected(convoy) ? '' : `${convoy.state} ${convoy.wall?.y} ${likeness(convoy)}`;
      getOrAdd(groups, key, () => []).push(convoy);
    }
    return [...groups.values()].map(joined);
  };
  const ordered = [...single].sort((one, other) => (one.messages[0]?.from ?? 0) - (other.messages[0]?.from ?? 0));
  const onTheirWay = ordered.filter(({ state }) => state !== 'lost');
  const rest = onTheirWay.length > 0 ? onTheirWay : ordered;
  const attempts = [
    [mergedBy(ordered, isRepeated), readsAlike, Math.min(calmRowsMax, rows)],
    [ordered, hasSameBallot, rows],
    [rest, hasSameBallot, rows],
    [rest, hasSameVerb, rows],
  ] as const;
  for (const [convoys, likeness, rowsMax] of attempts) {
    const result = mergedBy(convoys, likeness);
    if (result.length <= rowsMax) return result;
  }
  const weight = (convoy: Convoy): number => (isSelected(convoy) ? Number.MAX_SAFE_INTEGER : weightOf(convoy));
  const ranked = [...mergedBy(rest, hasSameVerb)].sort((one, other) => weight(other) - weight(one));
  const shown = ranked.slice(0, rows);
  // What arrives and has no row is counted on the last label of what arrives, and its path stays lit.
  const others = ranked.slice(rows).flatMap(({ wall, messages }) => (wall === null ? messages : []));
  const last = shown.findLast((convoy) => convoy.wall === null && !isSelected(convoy));
  return shown.map((convoy) =>
    convoy === last ? { ...convoy, messages: [...convoy.messages, ...others], otherCount: others.length } : convoy,
  );
}

const looksByWeight: readonly MessageLabel['look'][] = ['good', 'warn', 'accent', 'voted'];

/** Which labels keep a row: what arrives before what ends at a wall, a reported vote, and then the later phase. */
const weightOf = ({ label, wall }: Convoy): number =>
  (wall === null ? 100 : 0) + (label.reportsVote === true ? 10 : 0) + looksByWeight.indexOf(label.look);

/** One label for convoys with one verb and one fate. It keeps the words that all have. */
function joined(convoys: readonly Convoy[]): Convoy {
  const [first] = convoys;
  if (first === undefined) throw new Error('There are no messages to join.');
  if (convoys.length === 1) return first;
  const common = (part: 'detail' | 'note' | 'ballot'): string =>
    convoys.every(({ label }) => label[part] === first.label[part]) ? (first.label[part] ?? '') : '';
  const parts = convoys.flatMap((convoy) => convoy.parts);
  const slots = commonSlots(parts);
  const label = { ...first.label, detail: common('detail'), note: common('note'), ballot: common('ballot'), slots };
  const count = convoys.reduce((sum, each) => sum + each.count, 0);
  return { ...first, messages: convoys.flatMap(({ messages }) => messages), parts, label, count };
}

/** The slots that go from each sender to each of its receivers. A label names none unless they are the same for all. */
function commonSlots(parts: readonly Part[]): readonly number[] {
  const byLink = new Map<string, number[]>();
  for (const { message, label } of parts)
    pushAll(
      getOrAdd(byLink, `${message.from} ${message.to}`, () => []),
      label.slots ?? [],
    );
  const [first = [], ...others] = byLink.values();
  return others.every((slots) => haveSameItems(slots, first)) ? first : [];
}

/** The first message whose label stands at this position; null if there is none. */
export function messageAt(routes: readonly Route[], networkX: number, x: number, y: number): ShownMessage | null {
  const isOn = ({ portX }: Wire): boolean => x >= Math.min(portX, networkX) && x <= Math.max(portX, networkX);
  return routes.find((route) => route.y === y && isOn(route.wire))?.messages[0] ?? null;
}
