/** Paints the message pane: each message and its delivery state. Like the event log, it is painted outside React. */
import { maxOf } from '../../collections/long-lists.js';
import { wordingIn } from '../../views/cluster/node-cells.js';
import type { Message } from '../../paxos/message.js';
import { isRoutineMessage, messageCellsOf } from '../../views/words/message-words.js';
import { carriesWords } from '../../views/sentences/contents.js';
import { containsWords, decreeNamedBy, textMatcher } from '../../views/words/text-filter.js';
import { slotWords } from '../../views/words/log-words.js';
import type { TraceRecord } from '../../schema/trace.js';
import { releasedMessageType } from '../../schema/released-names.js';
import { isMessageAbout, type MessageView } from '../../views/trace/messages.js';
import { formatThousands } from '../../views/words/words.js';
import { clockCell } from '../state/clock.js';
import { type RunFacts, nodeLabelIn } from '../state/facts.js';
import { type Glyphs, bold, dim, inverse, messagePaint, warn } from '../terminal/look.js';
import {
  emptyListReason,
  listCountText,
  listPaneRows,
  listSettingsOf,
  listTitleParts,
  type ListView,
  type WindowPaneOptions,
  noMessagesText,
  unrecordedText,
} from '../parts/list-pane.js';
import { matchPatternOf, withMatches } from '../parts/matches.js';
import { paragraphRows } from '../parts/rows.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { filterOf, type State, typedFilter } from '../state/state.js';
import { alignLeft, alignRight, stylePattern, widthOf, wrapText } from '../terminal/width.js';

const typeColumnWidth = 12;
const stateColumnWidth = 11;
/** Maximum height of a wrapped value, so that one message cannot fill the pane. The selected message has no limit. */
const valueRowsMax = 4;

export function messageFilterKey(state: State): string {
  const { eventLog, selected } = state;
  return `${eventLog.level === 'debug'} ${eventLog.onlySelectedNode ? selected : ''} ${filterOf(state, 'messages')}`;
}

/** Whether the user has filtered the messages by text or by node, and has finished typing. */
export const areMessagesFiltered = (state: State): boolean =>
  typedFilter(state, 'messages') === null && (state.messages.filter !== '' || state.eventLog.onlySelectedNode);

/**
 * Returns the filter for messages. Acknowledgements and heartbeats are shown only at the level debug, since they are
 * most of the messages and explain little.
 */
export function messageMatcher(state: State, facts: RunFacts): (message: MessageView) => boolean {
  const { onlySelectedNode, level } = state.eventLog;
  const hasText = textMatcher(filterOf(state, 'messages'), (message: MessageView, words) =>
    messageHasWords(message, words, facts),
  );
  return (message) =>
    (level === 'debug' || !isRoutineMessage(message.message)) &&
    (!onlySelectedNode || message.key.from === state.selected || message.to === state.selected) &&
    hasText(message);
}

/**
 * Whether the message's text, such as "a3 -> p0 promise 1.p0 delivered", or a value that it carries contains `words`.
 * Recordings use other names for some message types, and those names match too.
 */
export function messageHasWords(message: MessageView, words: string, facts: RunFacts): boolean {
  const known = searchedTexts.get(message);
  const text =
    known?.state === message.state
      ? known.text
      : `${plainMessageText(message, facts)} ${releasedMessageType(message.message.type)}`.toLowerCase();
  if (text !== known?.text) searchedTexts.set(message, { state: message.state, text });
  const decree = decreeNamedBy(words);
  if (decree !== null && isMessageAbout(message.message, decree)) return true;
  return containsWords(text, words) || carriesWords(message.message, words, wordingIn(facts).textOf);
}

/** Each key of a filter searches all messages again. Of a message's text, only its state can change. */
const searchedTexts = new WeakMap<MessageView, { readonly state: MessageView['state']; readonly text: string }>();

/** Paints the messages with their delivery states. If a past event is shown, its message is highlighted. */
export function paintMessages(options: WindowPaneOptions<MessageView>): readonly string[] {
  const { state, facts, window, highlightedEvent, droppedCount, olderItems, width, rows, glyphs, tabs } = options;
  const page = window.page(rows - 1);
  const { wrap } = state.messages;
  const { chosen } = window;
  const record = chosen === null ? (highlightedEvent?.record ?? null) : null;
  const marked = record === null ? undefined : window.matchingItems().find((item) => isEventOfMessage(record, item));
  const detailWidth = maxOf(
    [...page.items, ...page.itemsBelow].map(({ stateDetail }) => stateDetail.length),
    marked?.stateDetail.length ?? 0,
  );
  const how = { width, detailWidth, showTimes: state.eventLog.showTimes, wrap, glyphs };
  const heightOf = (message: MessageView): number => paintMessage(message, false, facts, how).length;
  const items = marked === undefined ? page.items : withHighlightedMessage(page.items, marked, rows - 1, heightOf);
  const pattern = matchPatternOf(state, 'messages');
  const lines = window.paint({ ...page, items }, rows - 1, (message) => {
    const painted = paintMessage(message, message === window.chosen, facts, how);
    const isMarked = message === chosen || (record !== null && isEventOfMessage(record, message));
    return painted.map((line) => (isMarked ? inverse(line.replace(stylePattern, '')) : withMatches(line, pattern)));
  });
  const view: ListView = {
    ...listSettingsOf(state, 'messages', facts),
    level: 'info', // A dummy value: messages have no log level.
    hiddenItems: state.eventLog.level === 'debug' ? null : protocolScreenOf(facts).routineMessagesText,
    itemNoun: 'message',
    canSearchOlder: true,
    newerCount: window.follows ? null : window.newer,
    matchCount: page.matchCount,
    droppedCount,
    olderItems,
  };
  const heldCount = facts.heldMessages.length;
  const hint = view.hiddenItems === null ? '' : `without ${view.hiddenItems}`;
  const notes = heldCount === 0 ? [] : [{ text: `${formatThousands(heldCount)} held (h)`, paint: warn }];
  return listPaneRows({
    name: 'Messages',
    tabs,
    isFocused: state.view.focus === 'pane',
    parts: listTitleParts(view, { notes, hint }),
    countText: listCountText(view, facts),
    lines,
    emptyReason: unrecordedText('messages', facts) ?? emptyListReason(view, facts, noMessagesText(view)),
    width,
    rows,
    glyphs,
  });
}

type MessageStyle = {
  readonly width: number;
  /**
   * Width of the longest `stateDetail`, such as "delayed by 5 ms". Every row reserves this width, so that the delivery
   * states line up.
   */
  readonly detailWidth: number;
  readonly showTimes: boolean;
  readonly wrap: boolean;
  readonly glyphs: Glyphs;
};

/** Paints a message in one row, or in several if long values are wrapped. */
function paintMessage(
  message: MessageView,
  isChosen: boolean,
  facts: RunFacts,
  { width, detailWidth, showTimes, wrap, glyphs }: MessageStyle,
): readonly string[] {
  const { from } = message.key;
  const shown = messageCellsOf(message.message, wordingIn(facts));
  const withTime = showTimes && width >= 55;
  const { label: labelColumns, ballot: ballotColumns } = protocolScreenOf(facts).messageColumnWidths;
  const time = withTime ? `${dim(clockCell(facts, message.sentAtMs))} ` : '';
  // Messages of some hosted programs have no type.
  const gap = shown.ballot === '' && widthOf(shown.type) >= typeColumnWidth + ballotColumns ? ' ' : '';
  const ownTypeColumns = shown.type === '' ? 0 : typeColumnWidth + gap.length;
  const fixed = (withTime ? 9 : 0) + 2 * labelColumns + 2 + ownTypeColumns + ballotColumns;
  const rest = Math.max(0, width - fixed);
  // Size the fate column ("delivered", "lost") first, since it matters most. The message's content gets the rest.
  const noteRoom = Math.min(detailWidth + 3, rest - stateColumnWidth - 14);
  const noteColumns = noteRoom > 6 ? noteRoom : 0;
  const fateColumns = Math.min(rest, stateColumnWidth + noteColumns);
  const { state, stateDetail } = message;
  const whole = stateDetail === '' || state === 'delayed' ? stateDetail || state : `${state} (${stateDetail})`;
  const fate = noteColumns > 0 ? whole : state;
  const valueColumns = rest - fateColumns;
  const value = isChosen ? shown.value : (briefValue(message.message) ?? shown.value);
  // A value that is too long for its column moves to the next row. There the value can start further left, and so has
  // more room.
  const indent = 2 * labelColumns + 2;
  const below = { columns: width - fateColumns - indent - 1, rowsMax: isChosen ? Infinity : valueRowsMax };
  const isBelow = wrap && value !== '' && widthOf(value) >= valueColumns;
  const values = isBelow ? ['', ...paragraphRows(value, below)] : [value];
  const fates = wrap && fateColumns > 0 ? wrapText(isChosen ? whole : fate, fateColumns) : [fate];
  const first =
    time +
    bold(alignRight(nodeLabelIn(facts, from), labelColumns)) +
    dim(`${glyphs.arrow} `) +
    bold(alignLeft(nodeLabelIn(facts, message.to), labelColumns)) +
    // If a message has no ballot, the message type may extend into the ballot column.
    (shown.ballot === ''
      ? `${alignLeft(shown.type, ownTypeColumns + ballotColumns - gap.length)}${gap}`
      : alignLeft(shown.type, ownTypeColumns) + alignLeft(shown.ballot, ballotColumns)) +
    valueCell(values[0] ?? '', valueColumns) +
    messagePaint(state)(alignLeft(fates[0] ?? '', fateColumns));
  const more = Array.from({ length: Math.max(values.length, fates.length) - 1 }, (_, index) => {
    const cell = valueCell(' '.repeat(indent) + (values[index + 1] ?? ''), width - fateColumns);
    return cell + messagePaint(state)(alignLeft(fates[index + 1] ?? '', fateColumns));
  });
  return [first, ...more];
}

/**
 * For an accept message with several slots, returns just the slot range. Listing all values, once per receiver, would
 * take too many rows. Returns null for other messages.
 */
const briefValue = (message: Message): string | null =>
  message.type === 'slot-accept' && message.values.length > 1 ? slotWords(message.first, message.values.length) : null;

/**
 * Returns the messages to show, including the highlighted message `marked`. If newer messages would push `marked` out
 * of the pane, `marked` stays in the top row.
 */
function withHighlightedMessage(
  items: readonly MessageView[],
  marked: MessageView,
  rows: number,
  heightOf: (message: MessageView) => number,
): readonly MessageView[] {
  const newer = items.filter(({ id }) => id > marked.id);
  let room = rows - heightOf(marked);
  const lastHidden = newer.findLastIndex((message) => {
    room -= heightOf(message);
    return room < 0;
  });
  return lastHidden === -1 && marked.id >= (items[0]?.id ?? 0) ? items : [marked, ...newer.slice(lastHidden + 1)];
}

/** Whether the record is about this message: its sending, or what happened to it at the receiver. */
export function isEventOfMessage(record: TraceRecord, { key, to }: MessageView): boolean {
  if (record.node === null) return false;
  if (key.from === record.node && key.incarnation === record.incarnation && record.kind === 'step') {
    if (key.step === record.sequence) return true;
  }
  const cause = record.kind === 'step' ? record.cause : 'message' in record ? record.message : null;
  return (
    cause !== null &&
    to === record.node &&
    cause.from === key.from &&
    cause.incarnation === key.incarnation &&
    cause.step === key.step &&
    cause.part === key.part
  );
}

/** The cell of a value. It ends with a space, since another column follows. */
const valueCell = (value: string, width: number): string => (width <= 0 ? '' : `${alignLeft(value, width - 1)} `);

/** A message as plain text, for the clipboard. */
export function plainMessageText(message: MessageView, facts: RunFacts): string {
  const { type, ballot, value } = messageCellsOf(message.message, wordingIn(facts));
  const words = [
    nodeLabelIn(facts, message.key.from),
    '->',
    nodeLabelIn(facts, message.to),
    type,
    ballot,
    value,
    message.state,
  ];
  return words.filter((word) => word !== '').join(' ');
}
