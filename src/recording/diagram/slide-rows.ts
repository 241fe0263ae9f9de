/** The content of a slide: the events of one step of a lecture, as rows from top to bottom. */
import type { NodeId } from '../../paxos/ballot.js';
import { type Wording, wordingOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { protocolOf } from '../../protocols/layouts.js';
import type { Message } from '../../paxos/message.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import { diagramNamesOf, turningPointWords } from '../../views/diagram/row-text.js';
import { TurningPointFold } from '../../views/trace/turning-points.js';
import { type MessagePhase, messagePhase, messageWords } from '../../views/words/message-words.js';
import { messageKeyText, sentCopiesOf } from '../../views/trace/step.js';
import type { Arrow } from './diagram.js';
import { markOfProcess, marksOfStep } from './marks.js';
import type { Mark } from '../../views/diagram/event-marks.js';

/**
 * A row of a slide. It shows either one message or a note. A message is drawn as one arrow per receiver, with its
 * effects in boxes below the arrows.
 */
export type SlideRow = {
  readonly arrows: SlideArrow[];
  readonly boxes: { readonly node: NodeId; readonly marks: readonly Mark[] }[];
  /** A consequence for the whole cluster, such as a chosen value. */
  readonly note?: string;
};

type SlideArrow = Pick<Arrow, 'from' | 'to'> & {
  /** In a scenario, a message to a node that is down stays in flight. */
  readonly deliveryOutcome: Exclude<Arrow['deliveryOutcome'], 'no receiver'>;
  readonly label: string;
  readonly phase: MessagePhase;
  readonly sentEvent: number;
};

type Sent = Pick<Arrow, 'from' | 'to' | 'message'> & { readonly sender?: StepRecord; readonly event: number };

const outcomeWords = { delivered: '', lost: ' (lost)', refused: ' (refused)', unseen: ' (in flight)' } as const;

/**
 * Returns the rows of a slide. Records before index `after` were shown on earlier slides.
 *
 * A message gets its row when it arrives or is lost. Two kinds of message are also shown while in flight, at the
 * bottom: client requests, and messages that the last step sent.
 */
export function slideRowsOf(records: readonly TraceRecord[], after: number, layout: ClusterLayout): SlideRow[] {
  const wording = wordingOf(layout);
  const sent = sentMessagesOf(records);
  const causeOf = (record?: TraceRecord): Sent | undefined => {
    if (record?.kind !== 'step' || record.input.type !== 'message') return undefined;
    const { node: to, cause, input } = record;
    // A scenario can inject a message that no node has sent. Such a message is missing from `sent`.
    const injected = { from: input.from, to, message: input.message, event: records.length };
    return (cause === null ? undefined : sent.get(messageKeyText(cause))) ?? injected;
  };
  const last = records.at(-1);
  const causesOfLast = [causeOf(last), causeOf(causeOf(last)?.sender)];
  const inFlight = new Set(sent.values());
  const shown = new Set<string>();
  const rows: SlideRow[] = [];

  const addArrow = (
    copy: Sent,
    deliveryOutcome: SlideArrow['deliveryOutcome'],
    hasEffect: boolean,
  ): SlideRow | null => {
    const { from, to, message, sender, event } = copy;
    const words = labelOf(message, wording);
    const phase = messagePhase(message.type);
    const key = `${deliveryOutcome === 'lost'} ${from} ${to} ${words}`;
    const isSurplus = rows.some((row) => hasBox(row, to) && row.arrows[0]?.label.startsWith(words) === true);
    // Examples of routine messages: heartbeats, decisions, resends, and replies that arrive after the quorum is
    // complete.
    const isRoutine = phase === 'other' || phase === 'decision' || isSurplus || shown.has(key);
    const isOfLast = (sender === last && sender?.input.type !== 'boot') || causesOfLast.includes(copy);
    // A routine message is hidden, with three exceptions:
    // - The message had an effect.
    // - The message led to the slide's last step.
    // - The slide's last step sent the message.
    if (from === to || (isRoutine && !hasEffect && !isOfLast)) return null;
    shown.add(key);
    const isLate = event <= after && deliveryOutcome === 'delivered';
    const label = words + (isLate ? ' (sent earlier)' : outcomeWords[deliveryOutcome]);
    return placeArrow(rows, { from, to, deliveryOutcome, label, phase, sentEvent: event });
  };

  const turns = new TurningPointFold(turningPointsMax);
  for (const [index, record] of records.entries()) {
    turns.fold(record);
    const isLoss = (record.kind === 'fate' && record.fate === 'lost') || record.kind === 'refused';
    const copy = isLoss && record.message !== null ? sent.get(messageKeyText(record.message)) : causeOf(record);
    if (copy !== undefined) inFlight.delete(copy);
    if (index < after) continue;
    if (record.kind === 'step') {
      const marks = marksOfStep(record, protocolOf(layout), wording);
      placeBox(rows, copy === undefined ? null : addArrow(copy, 'delivered', marks.length > 0), record.node, marks);
    } else if (record.kind === 'process') {
      const mark = markOfProcess(record);
      if (mark !== null) rows.push({ arrows: [], boxes: [{ node: record.subject, marks: [mark] }] });
    } else if (copy !== undefined) addArrow(copy, record.kind === 'refused' ? 'refused' : 'lost', false);
    for (const { event, change } of turns.turningPoints) {
      if (event === index + 1 && change.type === 'chosen')
        rows.push({ arrows: [], boxes: [], note: turningPointWords(change, diagramNamesOf(layout)) });
    }
  }
  const lastStep = records.findLast(({ kind }) => kind === 'step');
  for (const copy of inFlight) {
    const isNews = copy.sender === lastStep || copy.message.type === 'request';
    if (isNews && copy.event > after) addArrow(copy, 'unseen', false);
  }
  return rows;
}

/** How many of the latest major events, such as a chosen value, we remember. */
const turningPointsMax = 20;

function sentMessagesOf(records: readonly TraceRecord[]): ReadonlyMap<string, Sent> {
  const sent = new Map<string, Sent>();
  for (const [index, sender] of records.entries()) {
    if (sender.kind !== 'step') continue;
    for (const { key, to, message } of sentCopiesOf(sender))
      sent.set(messageKeyText(key), { from: sender.node, to, message, sender, event: index + 1 });
  }
  return sent;
}

function labelOf(message: Message, wording: Wording): string {
  if (message.type === 'heartbeat') return `heartbeat ${wording.ballotText(message.ballot)}`;
  return message.type === 'replica-status' ? 'answer to the heartbeat' : messageWords(message, wording);
}

/**
 * Adds the arrow to the latest row that has the same label. Starts a new row if there is no such row, or if sharing it
 * would show a node's events out of order.
 */
function placeArrow(rows: SlideRow[], arrow: SlideArrow): SlideRow {
  const at = rows.findLastIndex(({ arrows }) => arrows[0]?.label === arrow.label);
  const same = rows[at];
  const isSentAlready = same?.arrows.some(({ sentEvent }) => sentEvent === arrow.sentEvent) === true;
  const isBusy = (node: NodeId): boolean => rows.slice(at + 1).some((row) => nodesOfRow(row).includes(node));
  const fits = same !== undefined && !hasBox(same, arrow.to) && !isBusy(arrow.to);
  const row: SlideRow = fits && (isSentAlready || !isBusy(arrow.from)) ? same : { arrows: [], boxes: [] };
  if (row !== same) rows.push(row);
  row.arrows.push(arrow);
  return row;
}

function placeBox(rows: SlideRow[], cause: SlideRow | null, node: NodeId, marks: readonly Mark[]): void {
  if (marks.length === 0) return;
  const row = cause ?? rows.at(-1);
  if (row !== undefined && row.note === undefined && !hasBox(row, node)) row.boxes.push({ node, marks });
  else rows.push({ arrows: [], boxes: [{ node, marks }] });
}

const hasBox = ({ boxes }: SlideRow, node: NodeId): boolean => boxes.some((box) => box.node === node);

export const nodesOfRow = ({ arrows, boxes }: SlideRow): readonly NodeId[] => [
  ...arrows.flatMap(({ from, to }) => [from, to]),
  ...boxes.map(({ node }) => node),
];
