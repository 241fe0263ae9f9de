/**
 * Builds the description beside each row of the diagram. It is the event's line from the event log, or else a summary
 * of the sent messages. Lost messages are mentioned too.
 */
import type { Ballot, NodeId } from '../../paxos/ballot.js';
import { ballotFormatterOf, type ClusterLayout, labelOf } from '../../paxos/configuration.js';
import type { Message } from '../../paxos/message.js';
import { messageName, isRoutineMessage } from '../words/message-words.js';
import type { MessageState, MessageView } from '../trace/messages.js';
import { formatFirstValues, formatList, formatQuantity } from '../words/words.js';
import type { DiagramRow } from './rows.js';
import type { ClusterChange } from '../trace/turning-points.js';
import type { DiagramNames } from './diagram-words.js';
import { protocolViewOf } from '../../protocols/views.js';

export function diagramNamesOf(configuration: ClusterLayout): DiagramNames {
  const labels = new Map<NodeId, string>();
  return {
    ...protocolViewOf(configuration).diagramWords,
    label: (node) => {
      const label = labels.get(node) ?? labelOf(configuration, node);
      labels.set(node, label);
      return label;
    },
    ballotText: ballotFormatterOf(configuration),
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
  sentence = rowSentence(row, diagramNames),
): string {
  const { nodes } = row;
  if (nodes.length === 0) return '';
  const inOrder = [...nodes].sort((a, b) => a - b);
  const names = inOrder
    .slice(0, nodes.length > actingNodeNamesMax ? actingNodeNamesMax - 1 : actingNodeNamesMax)
    .map(diagramNames.label);
  const more = nodes.length - names.length;
  const list = formatList(more === 0 ? names : [...names, `${more} more`]);
  if (!leadingVerbPattern.test(sentence)) return `${list}:`;
  return nodes.length === 1 ? list : `each of ${list}`;
}

/**
 * Guesses whether a sentence starts with a verb, mainly by a final "s". "sends ..." matches, while "slots 1 to 3 ..."
 * and "apples is chosen" do not. A program's output line ("| ...") matches too.
 */
const leadingVerbPattern = /^(?!slots |members |\S+ (?:is|was) )(?:(?:[a-z-]+s|cannot|must|will|no longer)\b|\|)/;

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
function joinActions(actions: readonly string[], { nodes }: DiagramRow, { label }: DiagramNames): string {
  const [node] = nodes;
  return actions
    .map((action, index) => {
      if (index === 0) return action;
      if (action.startsWith('the message ')) return `. T${action.slice(1)}`;
      const needsSubject = node !== undefined && nodes.length === 1 && leadingVerbPattern.test(action);
      return needsSubject ? `. ${label(node)} ${action}` : `; ${action}`;
    })
    .join('');
}

/** A row spells out at most this many actions that begin with the same words. More are summarized. */
const similarActionsMax = 3;

function shortenActions(actions: readonly string[]): readonly string[] {
  const kinds = new Map<string, string[]>();
  for (const action of actions) {
    const [kind = action] = /^(?:gets the answer |[a-z]+ [a-z]+:? |[a-z]+s )/.exec(action) ?? [];
    kinds.set(kind, [...(kinds.get(kind) ?? []), action.slice(kind.length)]);
  }
  return [...kinds].flatMap(([kind, rests]) => {
    const [first = ''] = rests;
    if (rests.length > 1 && rests.every((rest) => rest === first)) {
      if (kind === 'gets the answer ') return [`gets ${rests.length} answers, each ${first}`];
      return [`${kind}${first}, ${rests.length === 2 ? 'twice' : `${rests.length} times`}`];
    }
    if (rests.length <= similarActionsMax) return rests.map((rest) => kind + rest);
    // A list of actions is unreadable if the actions contain commas. Then show only the first action, and count the
    // rest.
    const isOfLists = rests.some((rest) => rest.includes(', '));
    return isOfLists
      ? [kind + first, `${rests.length - 1} similar events are not shown`]
      : [kind + formatFirstValues(rests)];
  });
}

function rowActions(row: DiagramRow, diagramNames: DiagramNames): readonly string[] {
  const { turningPoint, lines, messages } = row;
  if (turningPoint?.type === 'gap') {
    return [
      `${formatQuantity(turningPoint.skippedCount, 'event')} skipped to keep up with the run; press F to stop ` +
        'scrolling and see every event',
    ];
  }
  if (turningPoint !== null) return [turningPointWords(turningPoint, diagramNames)];
  const news = lines.filter(({ level }) => level !== 'debug').map(({ text }) => text);
  const quiet = lines.filter(({ level, text }) => level === 'debug' && !/^(?:sends|saved) /.test(text));
  const told = news.length > 0 ? news : quiet.map(({ text }) => text);
  const text = addSentMessages(messages, told, news.length > 0, diagramNames);
  const all = text.length > 0 ? text : lines.map((line) => line.text);
  return [...all, ...lostMessageTexts(messages, diagramNames)];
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
  told: readonly string[],
  isNews: boolean,
  diagramNames: DiagramNames,
): readonly string[] {
  const { messageAction } = diagramNames;
  if (messageAction === undefined) return told;
  const words = new Set<string>();
  for (const { message, key } of messages) {
    // Keep the row short. Never mention routine messages, such as heartbeats. If the row already has news to tell,
    // mention only replies to clients.
    if (!isRoutineMessage(message) && (!isNews || message.type === 'client-reply'))
      words.add(messageAction(message, key.from, diagramNames));
  }
  const verbs = told.map((text) => text.split(' ', 1)[0]);
  const sent = [...words].filter((text) => !verbs.includes(text.split(' ', 1)[0]));
  return isNews ? [...told, ...sent] : [...sent, ...told];
}

const lossWordsByState: { readonly [state in MessageState]?: string } = {
  lost: 'is lost on the way to',
  refused: 'is refused by',
  held: 'is held back on the way to',
  'no receiver': 'does not reach',
};

/** Describes the messages that did not arrive, grouped by their fate. */
function lostMessageTexts(messages: readonly MessageView[], { label }: DiagramNames): readonly string[] {
  const found = new Map<string, Set<string>>();
  for (const { state, to, message } of messages) {
    const fate = isRoutineMessage(message) ? undefined : lossWordsByState[state];
    if (fate === undefined) continue;
    const name = 'election' in message ? 'election ' : message.type === 'json' ? '' : `${messageName(message.type)} `;
    const words = `the ${name}message ${fate}`;
    found.set(words, (found.get(words) ?? new Set()).add(label(to)));
  }
  return [...found].map(([words, names]) => `${words} ${formatList([...names])}`);
}

// Filters for the rows of a diagram: by node, decree or slot, ballot, or text.

type RowPredicate = (row: DiagramRow) => boolean;

/**
 * Returns a row filter for the typed search terms. A row must match every term. A term can be "a4", "slot 7",
 * "decree 1", "1.p2", or any text in the row's sentence.
 */
export function rowFilterOf(words: string, diagramNames: DiagramNames): RowPredicate {
  const terms = words.toLowerCase().match(/\b(?:slot|decree) \d+|\S+/g) ?? [];
  const tests = terms.map((term) => rowPredicateOf(term, diagramNames));
  return (row) => tests.every((test) => test(row));
}

export const isRowAboutNode = ({ nodes, messages, turningPoint }: DiagramRow, node: NodeId): boolean =>
  nodes.includes(node) ||
  messages.some(({ to }) => to === node) ||
  (turningPoint?.type === 'chosen' && turningPoint.voters.includes(node)) ||
  (turningPoint?.type === 'leads' && turningPoint.node === node);

function rowPredicateOf(term: string, diagramNames: DiagramNames): RowPredicate {
  const [, number] = /^(?:slot|decree) (\d+)$/.exec(term) ?? [];
  if (number !== undefined) {
    const word = new RegExp(`\\b${term}\\b`);
    return (row) => isRowAboutDecree(row, Number(number)) || word.test(searchableRowText(row, diagramNames));
  }
  if (/^\d+\.\w+$/.test(term)) {
    const word = new RegExp(`(?<![\\w.])${term.replace('.', '\\.')}(?![\\w.]\\w)`);
    const isIt = (ballot: Ballot): boolean => diagramNames.ballotText(ballot).toLowerCase() === term;
    return (row) =>
      row.messages.some(({ message }) => ballotsInMessage(message).some(isIt)) ||
      word.test(searchableRowText(row, diagramNames));
  }
  return (row) => {
    const nodes = [...row.nodes, ...row.messages.map(({ to }) => to)];
    if (nodes.some((node) => diagramNames.label(node).toLowerCase() === term)) return true;
    return (
      row.messages.some(({ message }) => message.type === term) || searchableRowText(row, diagramNames).includes(term)
    );
  };
}

/** Returns the text against which a search matches a row: the node names and the description, in lower case. */
export function searchableRowText(row: DiagramRow, diagramNames: DiagramNames): string {
  const sentence = rowSentence(row, diagramNames);
  return `${actingNodeNames(row, diagramNames, sentence)} ${sentence}`.toLowerCase();
}

function isRowAboutDecree({ turningPoint, messages }: DiagramRow, decree: number): boolean {
  if (turningPoint?.type === 'chosen')
    return decree >= turningPoint.decree && decree < turningPoint.decree + turningPoint.count;
  return messages.some(({ message }) => {
    const slots = decreeRangeOf(message);
    return slots !== null && decree >= slots.first && decree < slots.first + slots.count;
  });
}

/** Returns the range of decrees or slots that a message is about, or null. */
export function decreeRangeOf(message: Message): { readonly first: number; readonly count: number } | null {
  switch (message.type) {
    case 'slot-accept':
      return { first: message.first, count: message.values.length };
    case 'slot-accepted':
      return { first: message.first, count: message.count };
    case 'broadcast-accepted':
      return { first: message.first, count: message.digests.length };
    case 'decisions':
      return { first: message.first, count: message.proposals.length };
    default:
      return 'decree' in message ? { first: message.decree, count: 1 } : null;
  }
}

export function ballotsInMessage(message: Message): readonly Ballot[] {
  const own = 'ballot' in message ? [message.ballot] : 'proposal' in message ? [message.proposal.ballot] : [];
  return 'promised' in message && message.promised !== null ? [...own, message.promised] : own;
}
