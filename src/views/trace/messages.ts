/**
 * Computes from the trace which messages were sent, and what happened to each one (delivered, lost, held and so on).
 * Memory use is bounded.
 */
import {
  type Ballot,
  type BallotFormatter,
  compareBallots,
  type Decree,
  formatBallot,
  type NodeId,
  decreeNumber,
} from '../../paxos/ballot.js';
import { ballotFormatterOf } from '../../paxos/configuration.js';
import { intendedEffects } from '../../paxos/cut-step.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { Message } from '../../paxos/message.js';
import type { ProcessRecord, RefusedDatagramRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import { type HeldMessageCopy, HeldMessageView, MessageIndex } from './message-index.js';
import { nodeOfMemberId } from '../../paxos/members.js';
import { keepNewest } from '../../collections/update.js';
import { findSentMessage, messageKeyText, type SentCopy, sentCopiesOf } from './step.js';
import { isRoutineMessage } from '../words/message-words.js';
import { forkInto } from './fork.js';
import { readEffect } from './step-events.js';
import { fateAfter, type FateEvent, fateEventOf, fateOfSent, type MessageFate } from './message-fate.js';

export type MessageState =
  | 'in flight'
  | 'delivered'
  | 'lost'
  | 'delayed'
  /** The message waits at its receiver until the user releases it. */
  | 'held'
  | 'duplicated'
  | 'refused'
  /** The message arrived too late to matter: it answers an old ballot of the receiver, or belongs to an old decree. */
  | 'late'
  /** The message was sent to a process that had ended. */
  | 'no receiver';

export type MessageView = {
  /** A number that increases by one for each message. */
  readonly id: number;
  /** The number of the trace record in which the message is sent. The first record is 1. */
  readonly event: number;
  readonly key: MessageKey;
  readonly to: NodeId;
  readonly message: Message;
  readonly sentAtMs: number;
  readonly fate: MessageFate;
  /** The word for `fate`. It also keeps a delay or a duplicate in sight. */
  readonly state: MessageState;
  /** The time at which the message arrived or was discarded; null while it is in flight. */
  readonly endedAtMs: number | null;
  /** For a refused, rejected or late message, the reason. For a delayed message, the delay. Otherwise empty. */
  readonly stateDetail: string;
  /** The number of the record that set `state`. The first record is 1. */
  readonly stateEvent: number;
};

export type MessagesView = {
  readonly messagesMax: number;
  /** The messages, in the order in which the trace reports them as sent. Up to 1.25 * `messagesMax` are kept. */
  readonly messages: readonly MessageView[];
  /** Number of older messages that were dropped. */
  readonly dropped: number;
  /** All held copies, the longest waiting first. */
  readonly heldCopies: readonly HeldMessageCopy[];
  fold(record: TraceRecord): void;
  /** Returns an independent copy. Pass `messages` to give the copy a different list of messages. */
  fork(messages?: readonly MessageView[]): MessagesView;
};

type TrackedMessage = { -readonly [field in keyof MessageView]: MessageView[field] };
type MessageOutcome = {
  readonly event: FateEvent;
  readonly atMs: number;
  readonly isLate: boolean;
  readonly stateDetail: string;
};

/**
 * The trace may report a message as delivered or lost before it reports the send. Such an outcome is buffered until the
 * send appears. This is the maximum number of messages with buffered outcomes.
 */
const outcomesBeforeSendMax = 4_096;

export function createMessagesView(linesMax: number): MessagesView {
  return new MessageFold(linesMax);
}

class MessageFold implements MessagesView {
  readonly messages: TrackedMessage[] = [];
  dropped = 0;
  private held = new HeldMessageView();
  private nextId = 0;
  private event = 0;
  /**
   * Finds messages by key. In a fork (copy) of this view, the index is built lazily, since most forks never process a
   * record.
   */
  private index: MessageIndex<TrackedMessage> | null = null;
  /**
   * We may learn that a message arrived or was lost before we learn that it was sent. The outcome then waits here,
   * under the message's key.
   */
  private readonly earlyOutcomes = new Map<string, MessageOutcome[]>();
  /** Dropped messages that may still arrive, by key. The diagram can still show them, and needs their outcome. */
  private readonly unfinished = new Map<string, TrackedMessage>();
  private readonly exitedNodes = new Set<NodeId>();
  /** The current ballot of each proposer. Replies to earlier ballots are too late. */
  private readonly ballots = new Map<NodeId, { readonly decree: Decree; readonly ballot: Ballot }>();
  private decree = 0;
  private lateLogMessages = new LateLogMessages();
  private ballotText: BallotFormatter = formatBallot;

  constructor(readonly messagesMax: number) {}

  get heldCopies(): readonly HeldMessageCopy[] {
    return this.held.copies;
  }

  fork(messages: readonly MessageView[] = this.messages): MessagesView {
    return forkInto(new MessageFold(this.messagesMax), this, {
      messages: messages.map((message) => ({ ...message })),
      dropped: this.nextId - messages.length,
      index: null,
      unfinished: new Map(),
    });
  }

  get #messageIndex(): MessageIndex<TrackedMessage> {
    this.index ??= new MessageIndex(this.messages);
    return this.index;
  }

  fold(record: TraceRecord): void {
    this.event++;
    this.held.fold(record);
    const told = fateEventOf(record);
    if (told !== null) this.#recordOutcome(told.key, this.#outcomeOf(record, told.event));
    switch (record.kind) {
      case 'run':
        this.ballotText = ballotFormatterOf(record.preset.configuration);
        break;
      case 'step':
        this.#foldStep(record);
        break;
      case 'fate':
        if (record.fate === 'held') this.#attachToHeld(record.node, record.message);
        break;
      case 'process':
        this.#foldProcess(record);
        break;
      case 'decree':
        this.decree = Math.max(this.decree, record.decree);
        break;
    }
  }

  #foldStep(record: StepRecord): void {
    const { input, effects } = record;
    if (input.type === 'open-decree') this.decree = Math.max(this.decree, input.decree);
    this.lateLogMessages.fold(record);
    for (const effect of effects) {
      const event = readEffect(effect);
      if (event.type !== 'began-round' || event.decree === null) continue;
      this.ballots.set(record.node, { decree: event.decree, ballot: { round: event.round, node: record.node } });
    }
    for (const copy of sentCopiesOf(record)) this.#send(copy, record.atMs);
    this.#trim();
  }

  #attachToHeld(node: NodeId, key: MessageKey): void {
    const sent = this.#messageIndex.find(key);
    if (sent !== undefined) this.held.attachMessage(node, key, sent.message);
  }

  #send({ key, to, message }: SentCopy, sentAtMs: number): void {
    if (to === key.from) return; // A node's message to itself never goes over the network.
    const fate = fateOfSent(this.exitedNodes.has(to));
    const sent: TrackedMessage = {
      id: this.nextId++,
      event: this.event,
      key,
      to,
      message,
      sentAtMs,
      fate,
      state: fate.end === null ? 'in flight' : 'no receiver',
      endedAtMs: null,
      stateDetail: '',
      stateEvent: this.event,
    };
    const known = this.#messageIndex;
    this.messages.push(sent);
    known.add(sent);
    if (this.earlyOutcomes.size === 0) return;
    const text = messageKeyText(key);
    const early = this.earlyOutcomes.get(text);
    if (early === undefined) return;
    this.earlyOutcomes.delete(text);
    this.held.attachMessage(to, key, message);
    for (const outcome of early) applyOutcome(sent, outcome, this.event);
  }

  #recordOutcome(key: MessageKey, outcome: MessageOutcome): void {
    const known = this.#messageIndex.find(key) ?? this.unfinished.get(messageKeyText(key));
    if (known !== undefined) {
      applyOutcome(known, outcome, this.event);
      return;
    }
    if (this.#messageIndex.wasDropped(key)) return;
    const text = messageKeyText(key);
    const early = this.earlyOutcomes.get(text);
    if (early !== undefined) {
      if (early.length < 8) early.push(outcome);
      return;
    }
    this.earlyOutcomes.set(text, [outcome]);
    keepNewest(this.earlyOutcomes, outcomesBeforeSendMax);
  }

  #outcomeOf(record: TraceRecord, event: FateEvent): MessageOutcome {
    if (record.kind === 'step' && record.input.type === 'message')
      return this.#deliveryOutcome(record, record.input.message);
    const delay = record.kind === 'fate' && record.delayMs > 0 ? `delayed by ${record.delayMs} ms` : '';
    const stateDetail = record.kind === 'refused' ? (shortRefusalTexts[record.reason] ?? record.reason) : delay;
    return { event, atMs: record.atMs, isLate: false, stateDetail };
  }

  #deliveryOutcome(record: StepRecord, message: Message): MessageOutcome {
    const late =
      this.#lateReason(record.node, message) ??
      this.lateLogMessages.lateMessageReason(record, message, this.ballotText);
    const rejection = findSentMessage(record, 'rejected') ?? findSentMessage(record, 'slot-rejected');
    const stateDetail = late ?? (rejection === null ? '' : `rejected: promised ${this.ballotText(rejection.promised)}`);
    return { event: 'arrived', atMs: record.atMs, isLate: late !== null, stateDetail };
  }

  /** Returns the reason why a message came too late to matter, or null. */
  #lateReason(receiver: NodeId, message: Message): string | null {
    if (!('decree' in message)) return null;
    if (message.decree < this.decree) return `decree ${message.decree} is over`;
    const ballot = answeredBallot(message);
    const own = this.ballots.get(receiver);
    if (ballot === null || own === undefined || ballot.node !== receiver || own.decree !== message.decree) return null;
    return compareBallots(ballot, own.ballot) < 0 ? `reply to old ballot ${this.ballotText(ballot)}` : null;
  }

  #foldProcess(record: ProcessRecord): void {
    const { subject, event } = record;
    if (event.type === 'spawned') this.exitedNodes.delete(subject);
    if (event.type !== 'exited') return;
    this.exitedNodes.add(subject);
    const outcome = { event: 'no receiver', atMs: record.atMs, isLate: false, stateDetail: '' } as const;
    for (const message of [...this.unfinished.values(), ...this.messages])
      if (message.to === subject) applyOutcome(message, outcome, this.event);
  }

  /** Drops the oldest messages. This happens in batches, since each `splice` shifts the whole array. */
  #trim(): void {
    if (this.messages.length <= this.messagesMax * 1.25) return;
    const old = this.messages.splice(0, this.messages.length - this.messagesMax);
    this.#messageIndex.dropMessages(old);
    this.dropped += old.length;
    for (const each of old)
      if (each.fate.end === null && !isRoutineMessage(each.message))
        keepNewest(this.unfinished.set(messageKeyText(each.key), each), this.messagesMax);
  }
}

/** The messages as far as they are known after `event`: one whose fate comes later is still in flight. */
export const messagesKnownAt = (messages: readonly MessageView[], event: number): readonly MessageView[] =>
  messages.map((view) => (view.stateEvent > event ? { ...view, state: 'in flight', endedAtMs: null } : view));

function applyOutcome(message: TrackedMessage, outcome: MessageOutcome, event: number): void {
  const before = message.fate;
  const fate = fateAfter(before, outcome.event);
  message.fate = fate;
  // Once a copy has arrived, the list only adds that there was another.
  if (fate === before || (before.end === 'arrived' && outcome.event !== 'duplicated')) return;
  message.state = stateAfter(message, outcome);
  if (before.end !== 'arrived')
    message.endedAtMs = fate.end === null || fate.end === 'no receiver' ? null : outcome.atMs;
  if (outcome.stateDetail !== '') message.stateDetail = outcome.stateDetail;
  message.stateEvent = event;
}

function stateAfter({ state, fate }: MessageView, { event, isLate }: MessageOutcome): MessageState {
  if (fate.end === 'arrived') {
    if (isLate) return 'late';
    // A duplicated message stays 'duplicated' after delivery, so that the user still sees the fault.
    return state === 'duplicated' || event === 'duplicated' ? 'duplicated' : 'delivered';
  }
  if (fate.end !== null) return fate.end;
  if (fate.heldCopies > 0) return 'held';
  return event === 'delayed' || event === 'duplicated' ? event : 'in flight';
}

/** Clearer wording for some of the reasons why a datagram was refused. */
const shortRefusalTexts: { readonly [Reason in RefusedDatagramRecord['reason']]?: string } = {
  'not the disk of that seat': 'the sender lost its disk',
  'not for this disk': 'not meant for this receiver',
};

/** Returns the ballot of a reply of type 'promise', 'rejected' or 'accepted'; null for other message types. */
function answeredBallot(message: Message): Ballot | null {
  if (message.type === 'promise' || message.type === 'rejected') return message.ballot;
  return message.type === 'accepted' ? message.proposal.ballot : null;
}

// The code below finds messages of a replicated log that came too late to matter. These are replies to an old ballot,
// and duplicate replies to a client.

/** A replica's latest own ballot, as candidate or leader. `isOver` means that the ballot was preempted. */
type LeaderBallot = { readonly ballot: Ballot; readonly isOver: boolean };

class LateLogMessages {
  private readonly own = new Map<NodeId, LeaderBallot>();

  /** Returns an independent copy. */
  fork(): LateLogMessages {
    return forkInto(new LateLogMessages(), this);
  }

  /** Tracks each node's own ballot. Call `lateMessageReason` first, since it needs the ballot from before the step. */
  fold({ node, effects }: StepRecord): void {
    for (const effect of effects) {
      if (effect.type === 'scout') this.own.set(node, { ballot: effect.ballot, isOver: false });
      if (effect.type === 'preempted' && nodeOfMemberId(effect.ballot.node) === node) {
        this.own.set(node, { ballot: effect.ballot, isOver: true });
      }
    }
  }

  /** Returns the reason why the message came too late, or null if it may still matter. */
  lateMessageReason(step: StepRecord, message: Message, ballotText: BallotFormatter): string | null {
    const { node } = step;
    if (message.type === 'client-reply') {
      return intendedEffects(step).some(({ type }) => type === 'respond') ? null : 'the request was already answered';
    }
    const ballot = answeredLogBallot(message);
    const own = this.own.get(node);
    if (ballot === null || own === undefined || nodeOfMemberId(ballot.node) !== node) return null;
    const order = compareBallots(ballot, own.ballot);
    if (order < 0) return `reply to old ballot ${ballotText(ballot)}`;
    return order === 0 && own.isOver ? `ballot ${ballotText(own.ballot)} was pre-empted` : null;
  }
}

/** Returns the ballot that an acceptor's reply refers to, or null for other messages. */
function answeredLogBallot(message: Message): Ballot | null {
  const isAnswer =
    message.type === 'slot-promise' ||
    message.type === 'slot-accepted' ||
    message.type === 'slot-rejected' ||
    message.type === 'replica-status';
  return isAnswer ? message.ballot : null;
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

/**
 * Returns the test of whether a message whose receiver has ended still reaches it after `event`. Only its receiver can
 * change the state of a message that was given up, be it only by holding it.
 */
export function comesLaterThan(event: number, { messages }: MessagesView): (key: MessageKey) => boolean {
  let changingKeys: ReadonlySet<string> | null = null;
  return (key) => {
    changingKeys ??= new Set(
      messages.filter(({ stateEvent }) => stateEvent > event).map((each) => messageKeyText(each.key)),
    );
    return changingKeys.has(messageKeyText(key));
  };
}

export function isMessageAbout(message: Message, decree: number): boolean {
  const range = decreeRangeOf(message);
  return range !== null && decree >= range.first && decree < range.first + range.count;
}

export const singleDecreeOf = (first: number, count: number): Decree | null =>
  count === 1 ? decreeNumber(first) : null;

/** The decree or slot that a message is about: null if there are several, and undefined if there is none. */
export function decreeOfMessage(message: Message): Decree | null | undefined {
  const range = decreeRangeOf(message);
  return range === null ? undefined : singleDecreeOf(range.first, range.count);
}
