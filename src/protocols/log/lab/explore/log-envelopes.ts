/**
 * The model checker's network between the replicas of a log:
 *
 * - A request from a candidate or leader stays in the network forever. It may be delivered at any time, repeatedly, or
 *   never.
 * - A reply stays in the network as long as its receiver is waiting for it.
 * - A rejection is delivered at once or never. The search gets the effect of a delayed rejection by delivering the
 *   request again later.
 */
import type { LogMessage } from '../../../../paxos/message.js';
import {
  type ContentHash,
  createInternTable,
  hashOf,
  hashOfSet,
  hashOfText,
  intern,
  type InternTable,
} from '../../../../sim/explore/intern.js';
import { canonicalKeyOf } from '../../../../sim/explore/plain-data.js';

export type RequestMessage = LogMessage & { readonly type: 'slot-prepare' | 'slot-accept' | 'heartbeat' };
export type ReplyMessage = LogMessage & { readonly type: 'slot-promise' | 'slot-accepted' };

/** A request or a reply between two replicas. `ballot.node` is the sender of a request, and the receiver of a reply. */
export type LogEnvelope = RequestMessage | ReplyMessage;

export type LogEnvelopes = InternTable<LogEnvelope>;

/** Maximum number of distinct messages in one search. Cache keys rely on this limit to pack two ids into one number. */
export const logEnvelopesMax = 2 ** 16;

export const createLogEnvelopes = (): LogEnvelopes => createInternTable<LogEnvelope>();

/**
 * Normalises a message for the model checker by setting irrelevant fields to constants. Returns null for messages that
 * the model checker ignores.
 */
export function logEnvelopeOf(message: { readonly type: string }): LogEnvelope | null {
  const envelope = message as LogMessage;
  switch (envelope.type) {
    case 'slot-prepare':
    case 'slot-accept':
    case 'slot-accepted':
      return envelope;
    case 'slot-promise':
      return { ...envelope, stateVersion: 0 };
    case 'heartbeat':
      // Ignore a heartbeat that reports no decided slot. It could only delay an election, and in the search an election
      // can start at any time anyway.
      return envelope.decided === 0 ? null : { ...envelope, nonce: 1 };
    default:
      return null;
  }
}

export function internLogEnvelope(logEnvelopes: LogEnvelopes, envelope: LogEnvelope): number {
  const key = canonicalKeyOf(envelope);
  const number = intern(logEnvelopes, key, envelope, () => hashOfText(key));
  if (number >= logEnvelopesMax)
    throw new RangeError(`the search cannot handle more than ${logEnvelopesMax} different messages`);
  return number;
}

export const hashOfLogEnvelopes = (logEnvelopes: LogEnvelopes, numbers: readonly number[]): ContentHash =>
  hashOfSet(numbers.map((number) => hashOf(logEnvelopes, number)));

export const isRequest = (envelope: LogEnvelope): envelope is RequestMessage =>
  envelope.type !== 'slot-promise' && envelope.type !== 'slot-accepted';
