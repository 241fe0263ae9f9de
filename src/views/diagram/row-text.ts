/**
 * Builds the description beside each row of the diagram. It is the event's line from the event log, or else a summary
 * of the sent messages. Lost messages are mentioned too.
 */
import { carriesWords, contentsHaveWords } from '../sentences/contents.js';
import { containsWords, decreeNamedBy, textMatcher } from '../words/text-filter.js';
import type { Ballot, Decree, NodeId } from '../../paxos/ballot.js';
import { labelOf, wordingOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import type { Message } from '../../paxos/message.js';
import { messageName, isRoutineMessage } from '../words/message-words.js';
import {
  decreeOfMessage,
  isMessageAbout,
  type MessageState,
  type MessageView,
  singleDecreeOf,
} from '../trace/messages.js';
import { formatFirstValues, formatList, formatQuantity } from '../words/words.js';
import { type DiagramRow, toldLines } from './rows.js';
import type { ClusterChange } from '../trace/turning-points.js';
import type { DiagramNames } from './diagram-words.js';
import { protocolViewOf } from '../../protocols/views.js';
import { firstDecreeOf, type Sentence } from '../sentences/sentence.js';
import { getOrAdd } from '../../collections/update.js';

/** One of the things that a row says. */
type Action = {
  readonly text: string;
  /**
   * A 'predicate' goes on from the node's name, as "promises 1.p0" does. A 'clause' stands alone, and follows another
   * action after a semicolon. A 'sentence' stands alone, too, and follows after a full stop.
   */
  readonly form: 'predicate' | 'clause' | 'sentence';
  readonly decree?: Sentence['decree'];
};

const actionOfLine = ({ text, standsAlone, decree }: Sentence): Action => ({
  text,
  decree,
  form: standsAlone ? 'clause' : 'predicate',
});

export function diagramNamesOf(configuration: ClusterLayout): DiagramNames {
  const labels = new Map<NodeId, string>();
  return {
    ...protocolViewOf(configuration).diagramWords,
    label: (node) => {
      const label = labels.get(node) ?? labelOf(configuration, node);
      labels.set(node, label);
      return label;
    },
    ...wordingOf(configuration),
    isClient: (node) => configuration.clients.includes(node),
  };
}

/**
 * Maximum number of node names in a row that describes several nodes. Longer lists end in a count, as in "l0, l1, l2
 * and 5 more".
 */
const actingNodeNamesMax = 4;

/**
 * Returns the node names that go in front of the row's sentence. The text is empty for a cluster-wide event. In these
 * examples, the result is the part in brackets:
 * - [l1] learns ...
 * - [each of l1 and l2] learns ...
 * - [l1 and l2:] a complete sentence
 */
export function actingNodeNames(
  row: DiagramRow,
  diagramNames: DiagramNames,
  isPredicate = rowActions(row, diagramNames)[0]?.form === 'predicate',
): string {
  const { nodes } = row;
  if (nodes.length === 0) return '';
  const inOrder = [...nodes].sort((a, b) => a - b);
  const names = inOrder
    .slice(0, nodes.length > actingNodeNamesMax ? actingNodeNamesMax - 1 : actingNodeNamesMax)
    .map(diagramNames.label);
  const more = nodes.length - names.length;
  const list = formatList(more === 0 ? names : [...names, `${more} more`]);
  if (!isPredicate) return `${list}:`;
  return nodes.length === 1 ? list : `each of ${list}`;
}

/** Returns the sentence without the names of the acting nodes. */
export const rowSentence = (row: DiagramRow, diagramNames: DiagramNames): string =>
  joinActions(rowActions(row, diagramNames), row, diagramNames);

/**
 * Returns a row's description with similar actions condensed. The full description can be long, since a busy client
 * sends and receives dozens of messages in one step.
 */
export const shortRowSentence = (row: DiagramRow, diagramNames: DiagramNames): string =>
  joinActions(shortenActions(rowActions(row, diagramNames)), row, diagramNames);

/**
 * Joins a row's actions into sentences. The first action has no subject, since the caller puts the node's name in
 * front. Each later sentence gets its own subject.
 */
function joinActions(actions: readonly Action[], { nodes }: DiagramRow, { label }: DiagramNames): string {
  const [node] = nodes;
  return actions
    .map(({ text, form }, index) => {
      if (index === 0) return text;
      if (form === 'sentence') return `. ${text.charAt(0).toUpperCase()}${text.slice(1)}`;
      return form === 'predicate' && node !== undefined && nodes.length === 1
        ? `. ${label(node)} ${text}`
        : `; ${text}`;
    })
    .join('');
}

/** A row spells out at most this many actions that begin with the same words. More are summarized. */
const similarActionsMax = 3;

function shortenActions(actions: readonly Action[]): readonly Action[] {
  const groups = new Map<string, Action[]>();
  for (const action of actions) getOrAdd(groups, openingOf(action), () => []).push(action);
  return [...groups].flatMap(([opening, group]): readonly Action[] => {
    const [first] = group;
    if (first === undefined || group.length === 1) return group;
    const saying = (text: string): readonly Action[] => [{ text, form: first.form }];
    if (group.every(({ text }) => text === first.text)) {
      return saying(`${first.text}, ${group.length === 2 ? 'twice' : `${group.length} times`}`);
    }
    if (group.length <= similarActionsMax) return group;
    const rests = group.map(({ text }) => text.slice(opening.length));
    // A list of actions is unreadable if the actions contain commas. Then show only the first action, and count the
    // rest.
    return rests.some((rest) => rest.includes(', '))
      ? [first, { text: `${group.length - 1} similar events are not shown`, form: 'clause' }]
      : saying(opening + formatFirstValues(rests));
  });
}

/** The first one or two words, whichever they are. A list of similar actions says them only once. */
const openingOf = ({ text }: Action): string => /^(?:[a-z]+ [a-z]+:? |[a-z]+s )/.exec(text)?.[0] ?? text;

function rowActions(row: DiagramRow, diagramNames: DiagramNames): readonly Action[] {
  const { turningPoint, messages } = row;
  const lines = row.lines.filter(({ isResend }) => !isResend); // The row's arrows show them.
  if (turningPoint?.type === 'gap') {
    const text =
      `${formatQuantity(turningPoint.skippedCount, 'event')} skipped to keep up with the run; press F to stop ` +
      'scrolling and see every event';
    return [{ text, form: 'clause' }];
  }
  if (turningPoint !== null) return [{ text: turningPointWords(turningPoint, diagramNames), form: 'clause' }];
  const isNews = lines.some(({ level }) => level !== 'debug');
  const actions = addSentMessages(messages, toldLines(lines).map(actionOfLine), isNews, diagramNames);
  return [...(actions.length > 0 ? actions : lines.map(actionOfLine)), ...lostMessageActions(messages, diagramNames)];
}

/**
 * The decree or slot of a row. A step can vote in one slot and execute another: then it is the one that the user has
 * looked for with `filter`, or else the first.
 */
export function decreeOfRow(row: DiagramRow, diagramNames: DiagramNames, filter = ''): Decree | null {
  const { turningPoint: turn } = row;
  if (turn?.type === 'chosen') return singleDecreeOf(turn.decree, turn.count);
  const actions = rowActions(row, diagramNames);
  const isSought = textMatcher(filter, ({ text, decree }: Action, words) => {
    const [, slot] = /\bslot (\d+)/.exec(words) ?? [];
    return slot === undefined ? text.toLowerCase().includes(words) : decree === Number(slot);
  });
  return firstDecreeOf([...actions.filter(isSought), ...actions]);
}

/** Returns the caption of a divider across the diagram. A divider marks a chosen value or a new leader. */
export function turningPointWords(turn: ClusterChange, diagramNames: DiagramNames): string {
  return turn.type === 'chosen'
    ? diagramNames.chosenText(turn, diagramNames)
    : `${diagramNames.label(turn.node)} ${diagramNames.leadershipPhrase}`;
}

/**
 * Adds a phrase for each sent message, such as "promises 1.r0", to the text of a diagram row.
 *
 * @param told The phrases that the row already has.
 * @param isNews Whether the row has a log line above debug level.
 */
function addSentMessages(
  messages: readonly MessageView[],
  told: readonly Action[],
  isNews: boolean,
  diagramNames: DiagramNames,
): readonly Action[] {
  const { messageAction } = diagramNames;
  if (messageAction === undefined) return told;
  const words = new Map<string, Message>();
  for (const { message, key } of messages) {
    // Keep the row short. Never mention routine messages, such as heartbeats. If the row already has news to tell,
    // mention only replies to clients.
    if (isRoutineMessage(message) || (isNews && message.type !== 'client-reply')) continue;
    const text = messageAction(message, key.from, diagramNames);
    if (text !== null) words.set(text, message);
  }
  const verbs = told.map(({ text }) => text.split(' ', 1)[0]);
  const sent = [...words]
    .filter(([text]) => !verbs.includes(text.split(' ', 1)[0]))
    .map(([text, message]): Action => ({ text, form: 'predicate', decree: decreeOfMessage(message) }));
  return isNews ? [...told, ...sent] : [...sent, ...told];
}

const lossWordsByState: { readonly [state in MessageState]?: string } = {
  lost: 'is lost on the way to',
  refused: 'is refused by',
  held: 'is held back on the way to',
  // It may still arrive after a restart.
  'no receiver': 'has not reached',
};

/** Describes the messages that did not arrive, grouped by their fate. */
function lostMessageActions(messages: readonly MessageView[], { label }: DiagramNames): readonly Action[] {
  const found = new Map<string, { readonly form: Action['form']; readonly names: Set<string> }>();
  for (const { state, to, message } of messages) {
    const fate = isRoutineMessage(message) ? undefined : lossWordsByState[state];
    if (fate === undefined) continue;
    const name = 'election' in message ? 'election ' : message.type === 'json' ? '' : `${messageName(message.type)} `;
    // Of several messages to one receiver, the others may have arrived.
    const isOnly = messages.filter((each) => each.to === to && each.message.type === message.type).length === 1;
    const words = `${isOnly ? 'the' : 'at least one'} ${name}message ${fate}`;
    const form: Action['form'] = name === '' ? 'sentence' : 'clause';
    getOrAdd(found, words, () => ({ form, names: new Set<string>() })).names.add(label(to));
  }
  return [...found].map(([words, { form, names }]) => ({ text: `${words} ${formatList([...names])}`, form }));
}

// Filters for the rows of a diagram: by node, decree or slot, ballot, or text.

type RowPredicate = (row: DiagramRow) => boolean;

/**
 * Returns the test of a typed filter. A node ("a4"), a ballot ("1.p2") and a slot ("slot 7" or "decree 1") are terms of
 * their own, and the words between them are phrases. A row must match all of these.
 */
export function rowFilterOf(text: string, labels: readonly string[], diagramNames: DiagramNames): RowPredicate {
  const isTerm = (word: string): boolean =>
    decreeNamedBy(word) !== null || ballotPattern.test(word) || labels.some((label) => label.toLowerCase() === word);
  const testsOf = (phrase: string): readonly RowPredicate[] =>
    phrase
      .replace(/(?:slot|decree) \d+(?!\S)|\S+/g, (word) => (isTerm(word) ? `\n${word}\n` : word))
      .split('\n')
      .flatMap((part) => (part.trim() === '' ? [] : rowPredicateOf(part.trim(), diagramNames)));
  const tests = new Map<string, readonly RowPredicate[]>();
  return textMatcher(text, (row, phrase) => getOrAdd(tests, phrase, () => testsOf(phrase)).every((test) => test(row)));
}

const ballotPattern = /^\d+\.\w+$/;

export const isRowAboutNode = ({ nodes, messages, turningPoint }: DiagramRow, node: NodeId): boolean =>
  nodes.includes(node) ||
  messages.some(({ to }) => to === node) ||
  (turningPoint?.type === 'chosen' && turningPoint.voters.includes(node)) ||
  (turningPoint?.type === 'leads' && turningPoint.node === node);

function rowPredicateOf(term: string, diagramNames: DiagramNames): RowPredicate {
  const decree = decreeNamedBy(term);
  if (decree !== null)
    return (row) => isRowAboutDecree(row, decree) || containsWords(searchableRowText(row, diagramNames), term);
  if (ballotPattern.test(term)) {
    const word = new RegExp(`(?<![\\w.])${term.replace('.', '\\.')}(?![\\w.]\\w)`);
    const isIt = (ballot: Ballot): boolean => diagramNames.ballotText(ballot).toLowerCase() === term;
    return (row) =>
      row.messages.some(({ message }) => ballotsInMessage(message).some(isIt)) ||
      word.test(searchableRowText(row, diagramNames));
  }
  return (row) => {
    const nodes = [...row.nodes, ...row.messages.map(({ to }) => to)];
    if (nodes.some((node) => diagramNames.label(node).toLowerCase() === term)) return true;
    return row.messages.some(({ message }) => message.type === term) || rowHasWords(row, term, diagramNames);
  };
}

/** Also looks at the values that the row's sentence only counts, or cuts short. */
export const rowHasWords = (row: DiagramRow, words: string, diagramNames: DiagramNames): boolean =>
  containsWords(searchableRowText(row, diagramNames), words) ||
  row.lines.some(({ contents }) => contents !== undefined && contentsHaveWords(contents, words)) ||
  row.messages.some(({ message }) => carriesWords(message, words, diagramNames.textOf));

/** Returns the text against which a search matches a row: the node names and the description, in lower case. */
function searchableRowText(row: DiagramRow, diagramNames: DiagramNames): string {
  const actions = rowActions(row, diagramNames);
  const names = actingNodeNames(row, diagramNames, actions[0]?.form === 'predicate');
  return `${names} ${joinActions(actions, row, diagramNames)}`.toLowerCase();
}

function isRowAboutDecree({ turningPoint, messages, lines }: DiagramRow, decree: number): boolean {
  if (turningPoint?.type === 'chosen')
    return decree >= turningPoint.decree && decree < turningPoint.decree + turningPoint.count;
  return (
    messages.some(({ message }) => isMessageAbout(message, decree)) ||
    lines.some(({ slots }) => slots?.includes(decree))
  );
}

export function ballotsInMessage(message: Message): readonly Ballot[] {
  const own = 'ballot' in message ? [message.ballot] : 'proposal' in message ? [message.proposal.ballot] : [];
  return 'promised' in message && message.promised !== null ? [...own, message.promised] : own;
}
