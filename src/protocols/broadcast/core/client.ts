/**
 * Client of an atomic broadcast. It packs its values into messages for all proposers and resends each message unchanged
 * until the leader acknowledges it. The number of messages in flight adapts to losses, as in TCP congestion control.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import type { ClientTask, ValuesPlan } from '../../../paxos/machine-options.js';
import { type Effect, setTimer } from '../../../paxos/effect.js';
import { createCommandFormatter } from '../../../paxos/encoding/command.js';
import { type GroupMembers, sendToGroup } from './configurations.js';
import type { BroadcastMessage } from '../../../paxos/message.js';
import {
  createRetransmissionTimeout,
  recordOverdueMessages,
  recordReplyTime,
  type RetransmissionTimeout,
  broadcastTimerWaits,
  inFlightMessagesMax,
  inFlightMessagesMin,
  type SizeLimits,
} from './timing.js';
import { containsRange } from '../../slots/core/ranges.js';
import { ignored } from '../../../paxos/recorded/ignored-reasons.js';

type SubmitMessage = {
  readonly firstSequence: number;
  readonly lastSequence: number;
  readonly commands: string;
  /** Value of `tick` when the message was last sent. */
  sentInTick: number;
};

export type BroadcastClient = {
  readonly self: NodeId;
  readonly groupMembers: GroupMembers;
  readonly sizeLimits: SizeLimits;
  readonly valuesPerMessageMax: number;
  readonly clientTask: ClientTask | null;
  session: number;
  /** The values to send. Those before index `waitingHead` have already been sent. */
  readonly waitingValues: string[];
  waitingHead: number;
  nextSequence: number;
  inFlight: SubmitMessage[];
  inFlightMax: number;
  /** Number of acknowledged messages since `inFlightMax` last changed. */
  acksSinceWindowResize: number;
  /**
   * Set once the client has had to shrink `inFlightMax` because of overdue messages. From then on, `inFlightMax` grows
   * slowly, as in TCP's congestion avoidance.
   */
  isInCongestionAvoidance: boolean;
  readonly retransmissionTimeout: RetransmissionTimeout;
  /** Whether any message was acknowledged since the last tick. */
  hasRecentAck: boolean;
  tick: number;
  isResendTimerSet: boolean;
  isBatchTimerSet: boolean;
  /** Whether the values that the preset assigns to this client have been added to `waitingValues`. */
  isPlanSubmitted: boolean;
};

export function createBroadcastClient(
  options: Pick<BroadcastClient, 'self' | 'groupMembers' | 'sizeLimits' | 'valuesPerMessageMax' | 'clientTask'>,
): BroadcastClient {
  return {
    ...options,
    session: 0,
    waitingValues: [],
    waitingHead: 0,
    nextSequence: 1,
    inFlight: [],
    inFlightMax: inFlightMessagesMin * 2,
    acksSinceWindowResize: 0,
    isInCongestionAvoidance: false,
    retransmissionTimeout: createRetransmissionTimeout(),
    hasRecentAck: false,
    tick: 0,
    isResendTimerSet: false,
    isBatchTimerSet: false,
    isPlanSubmitted: false,
  };
}

export function startSubmitting(client: BroadcastClient, session: number, effects: Effect[]): void {
  client.session = session;
  const { clientTask } = client;
  if (clientTask?.values === undefined) return;
  const timer = { type: 'submit-due' } as const;
  client.isBatchTimerSet = true;
  effects.push({ type: 'set-timer', timer, minMs: clientTask.afterMs, maxMs: clientTask.afterMs });
}

/** Submits each line of the text as a value. Rejects a value that is too long for a message. */
export function submitLines(client: BroadcastClient, text: string, effects: Effect[]): void {
  const longest = client.sizeLimits.batchLength - createCommandFormatter(client.session, 0)(0xffff_ffff, '').length - 4;
  for (const value of text.split('\n')) {
    if (value.length <= longest) {
      client.waitingValues.push(value);
      continue;
    }
    effects.push(ignored(client.self, { kind: 'value-too-long', length: value.length, lengthMax: longest }));
  }
  sendNextMessages(client, false, effects);
}

/**
 * Sends the waiting values, even if they do not fill a message. Called once the client has waited long enough for
 * further values.
 */
export function handleBatchTimer(client: BroadcastClient, effects: Effect[]): void {
  client.isBatchTimerSet = false;
  if (!client.isPlanSubmitted && client.clientTask?.values !== undefined) {
    for (const value of plannedValues(client.clientTask.values)) client.waitingValues.push(value);
  }
  client.isPlanSubmitted = true;
  sendNextMessages(client, true, effects);
}

/** Sends messages until `inFlightMax` is reached. A partly filled message is sent only if `isDue` is true. */
function sendNextMessages(client: BroadcastClient, isDue: boolean, effects: Effect[]): void {
  while (client.inFlight.length < client.inFlightMax && client.waitingHead < client.waitingValues.length) {
    const submitMessage = createSubmitMessage(client, isDue, effects);
    if (submitMessage === null) {
      if (!client.isBatchTimerSet) {
        client.isBatchTimerSet = true;
        effects.push(setTimer({ type: 'submit-due' }, broadcastTimerWaits.submitDue, 0));
      }
      break;
    }
    client.inFlight.push(submitMessage);
    sendSubmit(client, submitMessage, effects);
  }
  trimWaitingValues(client);
  startResendTimer(client, 0, effects);
}

/**
 * Packs waiting values into the next message for the proposers. Returns null if the client should wait for more values
 * to fill the message.
 */
function createSubmitMessage(client: BroadcastClient, isDue: boolean, effects: Effect[]): SubmitMessage | null {
  const { session, waitingValues, sizeLimits, valuesPerMessageMax } = client;
  const write = createCommandFormatter(session, 0);
  const texts: string[] = [];
  let units = 0;
  let at = client.waitingHead;
  for (; at < waitingValues.length && texts.length < valuesPerMessageMax; at++) {
    const text = write(client.nextSequence + texts.length, waitingValues[at] ?? '');
    if (texts.length > 0 && units + text.length > sizeLimits.batchLength) break;
    texts.push(text);
    units += text.length;
  }
  if (at === waitingValues.length && texts.length < valuesPerMessageMax && !isDue) return null;
  const firstSequence = client.nextSequence;
  for (const [index] of texts.entries()) {
    const operation = waitingValues[client.waitingHead + index] ?? '';
    effects.push({ type: 'invoke', session, sequence: firstSequence + index, operation });
  }
  client.waitingHead = at;
  client.nextSequence += texts.length;
  return { firstSequence, lastSequence: client.nextSequence - 1, commands: texts.join(''), sentInTick: client.tick };
}

function sendSubmit(
  { groupMembers, session }: BroadcastClient,
  { firstSequence, lastSequence, commands }: SubmitMessage,
  effects: Effect[],
): void {
  const count = lastSequence - firstSequence + 1;
  effects.push(
    sendToGroup(groupMembers, 'proposers', { type: 'submit', session, first: firstSequence, count, commands }),
  );
}

/** Removes sent values from the array, but only once in a while, because each removal moves all other values. */
function trimWaitingValues(client: BroadcastClient): void {
  if (client.waitingHead < client.waitingValues.length && client.waitingHead < 10_000) return;
  client.waitingValues.splice(0, client.waitingHead);
  client.waitingHead = 0;
}

/** Starts the resend timer, which runs while any message is in flight. */
function startResendTimer(client: BroadcastClient, attempt: number, effects: Effect[]): void {
  if (client.isResendTimerSet || client.inFlight.length === 0) return;
  client.isResendTimerSet = true;
  effects.push(setTimer({ type: 'submit-resend', attempt }, broadcastTimerWaits.submitResend, attempt));
}

/** Resends overdue messages. The delay grows as long as nothing is acknowledged. */
export function handleResendTimer(client: BroadcastClient, attempt: number, effects: Effect[]): void {
  client.isResendTimerSet = false;
  const { inFlight, retransmissionTimeout } = client;
  const due = inFlight.filter(({ sentInTick }) => sentInTick + retransmissionTimeout.ticks <= client.tick);
  client.tick++;
  if (recordOverdueMessages(retransmissionTimeout, due.length, inFlight.length)) {
    client.inFlightMax = Math.max(inFlightMessagesMin, client.inFlightMax >> 1);
    client.acksSinceWindowResize = 0;
    client.isInCongestionAvoidance = true;
  }
  for (const submitMessage of due.slice(0, client.inFlightMax)) {
    submitMessage.sentInTick = client.tick;
    sendSubmit(client, submitMessage, effects);
  }
  const isSilent = due.length > 0 && !client.hasRecentAck;
  client.hasRecentAck = false;
  startResendTimer(client, isSilent ? attempt + 1 : 0, effects);
}

/** Removes the acknowledged messages, since their values are decided, and sends more. */
export function handleSubmitAck(
  client: BroadcastClient,
  { session, acknowledgedUpTo, above }: BroadcastMessage & { type: 'submit-ack' },
  effects: Effect[],
): void {
  // Acks are multicast, so this one may be meant for another client, or for this client before it restarted.
  if (session !== client.session) return;
  const left: SubmitMessage[] = [];
  for (const submitMessage of client.inFlight) {
    const { firstSequence, lastSequence } = submitMessage;
    if (lastSequence > acknowledgedUpTo && !containsRange(above, firstSequence, lastSequence)) {
      left.push(submitMessage);
      continue;
    }
    client.acksSinceWindowResize++;
    client.hasRecentAck = true;
    recordReplyTime(client.retransmissionTimeout, client.tick - submitMessage.sentInTick);
    for (let sequence = firstSequence; sequence <= lastSequence; sequence++) {
      effects.push({ type: 'respond', session, sequence, result: '' });
    }
  }
  client.inFlight = left;
  if (client.acksSinceWindowResize >= (client.isInCongestionAvoidance ? client.inFlightMax : 1)) {
    client.inFlightMax = Math.min(inFlightMessagesMax, client.inFlightMax + 1);
    client.acksSinceWindowResize = 0;
  }
  sendNextMessages(client, false, effects);
}

// A preset (a cluster description) can give a client values to submit: a fixed list, followed by seeded random numbers.

/** Random values range from 0 to 32,767, as in the university course described in docs/multicast.md. */
const randomValueLimit = 0x8000;

function plannedValues({ given, count, seed }: ValuesPlan): readonly string[] {
  const values = [...given];
  let state = seed >>> 0;
  for (let drawn = 0; drawn < count; drawn++) {
    state = (state + 0x9e3779b9) >>> 0;
    values.push(String(mixBits(state) % randomValueLimit));
  }
  return values;
}

/** Mixes the bits of a 32-bit number (splitmix32). The result is the same on every machine. */
function mixBits(state: number): number {
  let bits = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
  bits = Math.imul(bits ^ (bits >>> 15), 0x735a2d97);
  return (bits ^ (bits >>> 15)) >>> 0;
}
