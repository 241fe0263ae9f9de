/**
 * The messages between replicas in an exploration of a log. A request of a candidate or leader stays in the network
 * forever. It may be delivered at any time, repeatedly, or never. A reply stays in the network until its receiver no
 * longer needs it.
 *
 * A rejection is delivered at once or never. It need not stay in the network, since the request can be rejected again.
 */
import type { LogMessage } from '../../../paxos/message.js';
import {
  type ContentHash,
  createInternTable,
  hashOf,
  hashOfSet,
  hashOfText,
  intern,
  type InternTable,
} from '../intern.js';
import { canonicalKeyOf } from '../plain-data.js';

export type RequestMessage = LogMessage & { readonly type: 'slot-prepare' | 'slot-accept' | 'heartbeat' };
export type ReplyMessage = LogMessage & { readonly type: 'slot-promise' | 'slot-accepted' };

/**
 * A request or a reply between two replicas. In both cases, `ballot.node` identifies the replica that sent the request.
 */
export type LogEnvelope = RequestMessage | ReplyMessage;

export type LogEnvelopes = InternTable<LogEnvelope>;

/**
 * Maximum number of envelopes in an exploration. With this limit, an envelope's id and its receiver's state id fit into
 * a single number, which serves as a cache key.
 */
export const logEnvelopesMax = 2 ** 16;

export const createLogEnvelopes = (): LogEnvelopes => createInternTable<LogEnvelope>();

/**
 * Returns the message without the fields that make no difference to the exploration. Returns null for messages that are
 * not explored.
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
      // The exploration skips heartbeats that carry no decision. Their only effect is to keep other replicas from
      // campaigning.
      return envelope.decided === 0 ? null : { ...envelope, nonce: 1 };
    default:
      return null;
  }
}

export function internLogEnvelope(logEnvelopes: LogEnvelopes, envelope: LogEnvelope): number {
  const key = canonicalKeyOf(envelope);
  const number = intern(logEnvelopes, key, envelope, () => hashOfText(key));
  if (number >= logEnvelopesMax) throw new RangeError(`more than ${logEnvelopesMax} different messages`);
  return number;
}

export const hashOfLogEnvelopes = (logEnvelopes: LogEnvelopes, numbers: readonly number[]): ContentHash =>
  hashOfSet(numbers.map((number) => hashOf(logEnvelopes, number)));

export const isRequest = (envelope: LogEnvelope): envelope is RequestMessage =>
  envelope.type !== 'slot-promise' && envelope.type !== 'slot-accepted';
