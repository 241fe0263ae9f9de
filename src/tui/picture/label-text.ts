/** The words of a message's label: who sends it, what it is, and as much of its content as fits. */
import { getOrAdd } from '../../collections/update.js';
import type { NodeId } from '../../paxos/ballot.js';
import { printable } from '../../views/words/printable.js';
import { suffixOf, truncate, widthOf } from '../terminal/width.js';
import type { Route } from './routes.js';
import type { ValuesInSight } from './values.js';

/** `below` is the part that goes into the next row. */
export type LabelText = { readonly text: string; readonly below: string };

type Context = {
  readonly nameOf: (node: NodeId) => string;
  readonly isWireShared: (node: NodeId) => boolean;
  readonly values: ValuesInSight;
};

/** A cut detail that is shorter than this is left out. */
const detailWidthMin = 5;

export function labelText(route: Route, room: number, { nameOf, isWireShared, values }: Context): LabelText {
  const { messages, label, wall, state, hasRowBelow, wire, y } = route;
  const isAtEdge = wire.rows.length > 1 && !(wire.rows.includes(y - 1) && wire.rows.includes(y + 1));
  const senders = namesText(
    messages.map(({ from }) => from),
    nameOf,
  );
  // The path shows the receivers, unless it ends at a wall, or at a strip of cells of which only some are meant.
  const pairCount = new Set(messages.map(({ from, to }) => `${from} ${to}`)).size;
  const needsReceivers =
    wall !== null ||
    (wire.nodes.length > 1 && pairCount < new Set(messages.map(({ from }) => from)).size * wire.nodes.length);
  const both = endsText(messages, nameOf);
  // Beside the edge of a frame, a label could be taken for the neighbour's.
  const wantsReceivers =
    (isAtEdge || messages.some(({ from, to }) => isWireShared(from) || isWireShared(to))) &&
    widthOf(words(both, label.name, isAtEdge ? label.detail : '')) <= room;
  const ends = needsReceivers || wantsReceivers ? both : senders;
  const count = messages.reduce((sum, { copies }) => sum + copies, 0);
  const times = count > 1 ? `×${count}` : '';
  const held = state === 'held' ? 'held' : '';
  const [name, detail, note] = [label.name, label.detail, label.note ?? ''].map(printable) as [string, string, string];
  const head = words(ends, name);
  const fits = (text: string): boolean => widthOf(text) <= room;
  // Names tell the count, unless one node has sent several.
  const isCountNeeded = count > pairCount;
  const tail = words(isCountNeeded ? times : '', held);

  const whole = [words(head, detail, note, times, held), words(head, detail, times, held), words(head, detail, tail)];
  const fitting = whole.find(fits);
  if (fitting !== undefined) return { text: fitting, below: '' };
  const detailRoom = room - widthOf(words(head, tail)) - 1;
  if (detail !== '' && !hasRowBelow && detailRoom >= detailWidthMin)
    return { text: words(head, values.cut(detail, detailRoom), tail), below: '' };
  const nameRoom = room - widthOf(words(ends, tail)) - 1;
  const isNameBelow = hasRowBelow && !fits(words(head, tail)) && (nameRoom < 5 || fits(words(name, detail)));
  const text = [words(head, tail), nameRoom >= 5 && !isNameBelow ? words(ends, cutName(name, nameRoom), tail) : null]
    .concat(words(ends, tail), ends, senders, words(times, held), times)
    .find((each) => each !== null && fits(each));
  const rest = isNameBelow ? ([words(name, detail), name].find(fits) ?? detail) : detail;
  return { text: text ?? '', below: hasRowBelow && room >= detailWidthMin ? values.cut(rest, room) : '' };
}

/** Keeps the end of a name, or else "accepted" would read as "accept". */
const cutName = (name: string, room: number): string => truncate(name, room - 2) + suffixOf(name, 2);

const words = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join(' ');

/** Such as "a1 a2→l4 l5" if each sends to each, or else "a1→l4, a2→l5". */
function endsText(messages: Route['messages'], nameOf: Context['nameOf']): string {
  const receiversOf = new Map<NodeId, NodeId[]>();
  for (const { from, to } of messages) getOrAdd(receiversOf, from, () => []).push(to);
  const sendersTo = new Map<string, NodeId[]>();
  for (const [from, receivers] of receiversOf) getOrAdd(sendersTo, namesText(receivers, nameOf), () => []).push(from);
  return [...sendersTo].map(([receivers, senders]) => `${namesText(senders, nameOf)}→${receivers}`).join(', ');
}

/** Lists nodes by name. Three or more in a row are a range: "a1-a3". */
function namesText(nodes: readonly NodeId[], nameOf: Context['nameOf']): string {
  const runs: NodeId[][] = [];
  for (const node of [...new Set(nodes)].sort((one, other) => one - other)) {
    const run = runs.at(-1);
    const last = run?.at(-1);
    if (last === node - 1 && nameOf(last)[0] === nameOf(node)[0]) run?.push(node);
    else runs.push([node]);
  }
  return runs
    .map((run) => run.map(nameOf))
    .map((names) => (names.length < 3 ? names.join(' ') : `${names[0]}-${names.at(-1)}`))
    .join(' ');
}
