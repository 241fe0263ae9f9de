/**
 * The binary encoding of messages. The encoder and the decoder are both generated from one table of type codes and
 * fields.
 */
import { operationLengthMax } from '../../paxos/encoding/command.js';
import type { HostedMessage } from '../../paxos/settings/hosted.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import type { Message, Pvalue, RoleLists } from '../../paxos/message.js';
import type { Proposal } from '../../paxos/ballot.js';
import { type ByteReader, type ByteWriter, readUint8, recordFault, writeUint8 } from './bytes.js';
import { createCodec, type Encoding, encodings, type LayoutTable, objectOf, utf8BytesPerCodeUnit } from './codec.js';

const { uint16, uint32, node, slot, flag, disk, batch, ballot, slotProposal, configuration } = encodings;
const { textUpTo, nullable, listOf } = encodings;

/**
 * Maximum length of a value in UTF-8 bytes: a datagram's 65,507 bytes, minus the header and the other fields of a
 * promise. A promise carries the accepted value. If that promise did not fit into one datagram, the decree could never
 * be decided.
 */
export const valueBytesMax = 65_432;
/**
 * Maximum length of `answers` in a client reply, and of `text` in a snapshot message. The rest of the datagram is left
 * for the header and a few numbers.
 */
const partBytesMax = 65_400;

const value = textUpTo(valueBytesMax);
export const decreeProposal = objectOf<Proposal>({ ballot, value });
const roles = objectOf<RoleLists>({ proposers: listOf(node), acceptors: listOf(node), learners: listOf(node) });
const pvalue = objectOf<Pvalue>({ slot, proposal: slotProposal });

/**
 * Maximum number of configurations in a message. Real messages have far fewer, because a node drops old configurations
 * when it compacts its log. In a large cluster, the datagram is full before this limit is reached.
 */
const configurationsMax = 1_000;
export const configurations = listOf(configuration, configurationsMax);
/** A configuration or null, written as a list with one item or none. */
const configurationOrNull: Encoding<MemberConfiguration | null> = {
  write: (writer, value) => configurations.write(writer, value === null ? [] : [value]),
  read: (reader) => configurations.read(reader)[0] ?? null,
  shape: { nullable: configuration.shape },
};

/** Messages that can be in a datagram. Messages of hosted programs are never in a datagram. */
type DatagramMessage = Exclude<Message, HostedMessage>;

export const messageTable: LayoutTable<DatagramMessage> = {
  token: { 0: { election: uint32, candidate: node, hops: uint32 } },
  'token-ack': { 1: { election: uint32, candidate: node } },
  role: { 2: { election: uint32, leader: node, roles } },
  'role-ack': { 3: { election: uint32 } },
  start: { 4: { election: uint32, leader: node, roles } },
  'start-ack': { 5: { election: uint32 } },
  'start-query': { 6: {} },

  request: { 7: { decree: slot, session: uint32, sequence: uint32, value } },
  prepare: { 8: { decree: slot, ballot } },
  promise: { 9: { decree: slot, ballot, accepted: nullable(decreeProposal) } },
  accept: { 10: { decree: slot, proposal: decreeProposal } },
  accepted: { 11: { decree: slot, proposal: decreeProposal } },
  rejected: { 12: { decree: slot, ballot, promised: ballot } },
  decision: { 13: { decree: slot, proposal: decreeProposal } },
  'decision-ack': { 14: { decree: slot } },
  query: { 15: { decree: slot } },

  'client-request': { 16: { session: uint32, commands: batch } },
  read: { 17: { session: uint32, sequence: uint32, operation: textUpTo(utf8BytesPerCodeUnit * operationLengthMax) } },
  'client-reply': { 18: { session: uint32, answers: textUpTo(partBytesMax) } },
  redirect: { 19: { session: uint32, leader: nullable(node) } },
  'slot-prepare': { 20: { ballot, from: slot }, 40: { ballot, from: slot, configuration } },
  'slot-promise': {
    21: {
      ballot,
      from: slot,
      compactedBelow: slot,
      stateVersion: uint32,
      part: uint16,
      parts: uint16,
      pvalues: listOf(pvalue),
    },
    41: {
      ballot,
      from: slot,
      compactedBelow: slot,
      stateVersion: uint32,
      part: uint16,
      parts: uint16,
      pvalues: listOf(pvalue),
      to: disk,
    },
  },
  'slot-accept': { 22: { ballot, first: slot, decided: slot, values: listOf(batch) } },
  'slot-accepted': { 23: { ballot, first: slot, count: uint16 } },
  'slot-rejected': { 24: { ballot, promised: ballot, slot } },
  heartbeat: { 25: { ballot, nonce: uint32, decided: slot } },
  'replica-status': {
    26: { ballot, nonce: uint32, applied: slot, durable: slot, endSlot: slot },
    44: { ballot, nonce: uint32, applied: slot, durable: slot, endSlot: slot, history: uint32 },
  },
  'pre-vote': { 27: { nonce: uint32 } },
  'pre-vote-reply': { 28: { nonce: uint32, hearsLeader: flag, promised: nullable(ballot) } },
  'catch-up': { 29: { from: slot } },
  decisions: { 30: { first: slot, endSlot: slot, proposals: listOf(slotProposal) } },
  'snapshot-request': { 31: { slot, part: uint16, digest: nullable(uint32) } },
  snapshot: { 32: { slot, digest: uint32, part: uint16, parts: uint16, text: textUpTo(partBytesMax) } },
  join: { 33: {} },
  'join-reply': { 34: { applied: slot, configurations } },
  'bootstrap-probe': { 42: { start: uint32, round: uint32 } },
  'bootstrap-empty': { 43: { start: uint32, round: uint32 } },

  submit: { 35: { session: uint32, first: uint32, count: uint16, commands: batch } },
  'submit-ack': { 36: { session: uint32, acknowledgedUpTo: uint32, above: listOf(uint32) } },
  'acceptor-probe': { 37: { nonce: uint32, configuration: configurationOrNull, isActive: flag } },
  'acceptor-status': {
    38: {
      nonce: uint32,
      hearsLeader: flag,
      promised: nullable(ballot),
      decidedBelow: slot,
      endSlot: slot,
      configuration: configurationOrNull,
      isActive: flag,
    },
  },
  'broadcast-accepted': { 39: { ballot, first: slot, digests: listOf(uint32) } },
};

const codec = createCodec<DatagramMessage>(messageTable);

/** Returns the type of a message, or null for an unknown code. */
export const messageTypeOf = (code: number): DatagramMessage['type'] | null => codec.byCode[code]?.type ?? null;

/** Writes a message's type code and fields. Throws a RangeError if the message exceeds the limits of the format. */
export function writeMessage(writer: ByteWriter, message: Message): void {
  if (message.type === 'json')
    throw new Error('cannot send a JSON message as a datagram: a datagram can carry only the built-in Paxos messages');
  if (isPartOutOfRange(message))
    throw new RangeError(`a message of ${message.parts} parts (numbered from 0) cannot have a part ${message.part}`);
  const layout = codec.layoutOf(message);
  writeUint8(writer, layout.code);
  layout.write(writer, message);
}

/**
 * Reads a message. Returns null for an unknown type code. Never throws: malformed bytes are recorded as a fault in
 * `reader`. The caller must check for a fault, and ignore the message if there is one.
 */
export function readMessage(reader: ByteReader): DatagramMessage | null {
  const message = codec.byCode[readUint8(reader)]?.read(reader) ?? null;
  if (message !== null && isPartOutOfRange(message)) recordFault(reader, 'garbage');
  return message;
}

type MultipartMessage = Extract<DatagramMessage, { readonly parts: number }>;
const isPartOutOfRange = (message: DatagramMessage): message is MultipartMessage =>
  (message.type === 'slot-promise' || message.type === 'snapshot') && message.part >= message.parts;
