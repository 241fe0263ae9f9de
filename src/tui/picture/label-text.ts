/**
 * The words of a message's label. The verb comes first; then, as far as the room goes, the value, the sender's name,
 * and the rest. A verb is cut only if it fits neither the wire nor two rows.
 */
import { getOrAdd } from '../../collections/update.js';
import type { NodeId } from '../../paxos/ballot.js';
import { formatSlots } from '../../views/words/log-words.js';
import { printable } from '../../views/words/printable.js';
import { suffixOf, truncate, widthOf } from '../terminal/width.js';
import type { MessageLabel } from './model.js';
import type { Route } from './routes.js';
import type { ValuesInSight } from './values.js';

/** `below` is the part that goes into the next row. */
export type LabelText = { readonly text: string; readonly below: string };

type Context = {
  readonly nameOf: (node: NodeId) => string;
  readonly isWireShared: (node: NodeId) => boolean;
  readonly values: ValuesInSight;
};

/** A cut value that is shorter than this is left out. */
const detailWidthMin = 5;

/** A verb that has less room than this is an ellipsis behind the sender's name. */
const cutVerbWidthMin = 9;

/** The spaces around a label. One yields to a name or a value, and both to the verb. */
export const labelPadding = 2;

export function labelText(route: Route, room: number, context: Context): LabelText {
  const { messages, label, count, otherCount, state, hasRowBelow } = route;
  const { reportsVote = false, slots = [] } = label;
  const [verb, detail, note] = [label.name, label.detail, label.note ?? ''].map(printable) as [string, string, string];
  const { ends, senders, both, pairCount } = namesOf(messages.slice(0, messages.length - otherCount), route, context);
  const fitting = (texts: readonly string[]): string | undefined => texts.find((text) => widthOf(text) <= room + 1);
  // A list of slots says more than the number of the messages that carry them.
  const times = count > 1 && (detail !== '' || slots.length === 0) ? `×${count}` : '';
  const rest = words(state === 'held' ? 'held' : '', otherCount > 0 ? `+${otherCount}` : '');
  // Without the comma, "held" would read as a part of the value before it.
  const withRest = (phrase: string, factor = ''): string =>
    words(words(phrase, factor) + (state === 'held' && detail !== '' && phrase !== verb ? ',' : ''), rest);
  // Names tell the count, unless one node has sent several.
  const named = (names: string, phrase: string): string =>
    words(names, withRest(phrase, count > pairCount ? times : ''));
  const nameless = (phrase: string): readonly string[] => [withRest(phrase, times), withRest(phrase)];
  const contents = contentsOf(label, detail);
  const [content = ''] = contents;
  const phrases = contents.map((each) => verb + each);

  // The note of a promise is its own ballot, and must not be read as that of the vote.
  const whole = reportsVote ? words(verb, note) + content : words(verb + content, note);
  const lines = [whole, ...phrases].flatMap((phrase) => [named(both, phrase), named(ends, phrase)]);
  const line = lines.find((text) => widthOf(text) <= room) ?? fitting(lines);
  if (line !== undefined) return { text: line, below: '' };

  const cutContent = (width: number): readonly string[] => {
    if (detail === '' || width <= detailWidthMin) return [];
    const cut = context.values.cut(detail, width - (reportsVote ? 3 : 1));
    return [reportsVote ? ` (${cut})` : ` ${cut}`];
  };
  const verbAlone = fitting([named(ends, verb), named(senders, verb), ...nameless(verb), verb]);
  if (verbAlone !== undefined && content !== '' && hasRowBelow) {
    const below = fitting([...contents, ...cutContent(room + 1)].map((each) => each.replace(/^,? /, '')));
    if (below !== undefined) return { text: verbAlone, below };
  }
  const cutBehind = (write: (phrase: string) => string): readonly string[] =>
    cutContent(room - widthOf(write(verb))).map((cut) => write(verb + cut));
  const tightly = (text: string): string | undefined => (widthOf(text) <= room + labelPadding ? text : undefined);
  // A piece of a value says less than the sender's name, but that a promise reports a vote says more.
  const voteAlone = (): string | undefined =>
    fitting([...cutBehind((phrase) => withRest(phrase)), ...nameless(`${verb}+vote`)]) ?? tightly(`${verb}+vote`);
  const text =
    (content === '' ? undefined : fitting(phrases.flatMap(nameless))) ??
    fitting(cutBehind((phrase) => named(ends, phrase))) ??
    (reportsVote ? voteAlone() : undefined) ??
    verbAlone ??
    tightly(verb);
  if (text !== undefined) return { text, below: '' };
  const wrapped = hasRowBelow ? inTwoRows(verb, room + 1) : null;
  if (wrapped !== null) return wrapped;
  if (label.shortName !== undefined && widthOf(label.shortName) <= room) return { text: label.shortName, below: '' };
  if (room + 1 >= cutVerbWidthMin) return { text: withoutMiddle(verb, room + 1), below: '' };
  return { text: fitting([named(senders, '…'), named(senders, ''), '…']) ?? '', below: '' };
}

/** What may follow the verb, the longest first. A slot's number has a mark, so that it is not read as a value. */
function contentsOf({ slots = [], reportsVote = false }: MessageLabel, detail: string): readonly string[] {
  if (detail !== '') return reportsVote ? [`, voted ${detail}`, ` (${detail})`] : [` ${detail}`];
  if (slots.length === 0) return reportsVote ? [', with votes', '+vote'] : [''];
  const long = formatSlots(slots);
  const short = `#${long.slice(long.indexOf(' ') + 1)}`;
  return reportsVote ? [`, voted in ${long}`, ` (${short})`] : [` ${long}`, ` ${short}`];
}

/** A verb of several words, such as "AppendEntriesReply", that goes on in the next row; null if it cannot. */
function inTwoRows(verb: string, room: number): LabelText | null {
  const breaks = [...verb.matchAll(/(?<=[-_ ])|(?<=\p{Ll})(?=\p{Lu})/gu)].map(({ index }) => index);
  const hyphenated = (head: string): string => (/[- ]$/.test(head) ? head.trimEnd() : `${head}-`);
  const halves = breaks.map((at) => ({ text: hyphenated(verb.slice(0, at)), below: verb.slice(at) }));
  return halves.findLast(({ text, below }) => widthOf(text) <= room && widthOf(below) <= room) ?? null;
}

/** Both ends stay, since a request and its response often differ only in the last word. */
function withoutMiddle(verb: string, width: number): string {
  const end = suffixOf(verb, (width - 1) >> 1);
  return truncate(verb, width - widthOf(end)) + end;
}

/** `ends` are the names that the label needs, and `both` those that it has if there is room. */
function namesOf(named: Route['messages'], { wall, wire, y }: Route, { nameOf, isWireShared }: Context) {
  const senderNodes = [...new Set(named.map(({ from }) => from))];
  const senders = namesText(senderNodes, nameOf);
  const pairCount = new Set(named.map(({ from, to }) => `${from} ${to}`)).size;
  // The path shows the receivers, unless it ends at a wall, or at a strip of cells of which only some are meant.
  const needsReceivers = wall !== null || (wire.nodes.length > 1 && pairCount < senderNodes.length * wire.nodes.length);
  // Beside the edge of a frame, a label could be taken for the neighbour's.
  const isAtEdge = wire.rows.length > 1 && !(wire.rows.includes(y - 1) && wire.rows.includes(y + 1));
  const wantsReceivers = isAtEdge || named.some(({ from, to }) => isWireShared(from) || isWireShared(to));
  const both = needsReceivers || wantsReceivers ? endsText(named, nameOf) : senders;
  return { senders, ends: needsReceivers ? both : senders, both, pairCount };
}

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
