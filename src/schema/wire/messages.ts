/**
 * The table of message types. Each row gives a type's binary encoding, its names, and the roles that send and receive
 * it. The table is also used to validate recordings. paxos/message.ts explains what each message means.
 */
import { operationLengthMax } from '../../paxos/encoding/command.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import type {
  BroadcastMessage,
  HostedMessage,
  Message,
  MessageType,
  PaxosMessageType,
  Pvalue,
  RoleLists,
  SlotMessage,
} from '../../paxos/message.js';
import type { Proposal } from '../../paxos/ballot.js';
import type { Protocol } from '../../protocols/layouts.js';
import type { Role } from '../../paxos/layout.js';
import { type Encoding, encodings, type LayoutTable, objectOf, utf8BytesPerCodeUnit } from './codec.js';

const { uint16, uint32, node, slot, flag, disk, batch, ballot, slotProposal, configuration } = encodings;
const { textUpTo, nullable, listOf } = encodings;

/**
 * Maximum length of a value in UTF-8 bytes. A promise that reports the value must fit into one datagram (65,507 bytes,
 * including the header). Otherwise the decree could never be decided.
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
 * Maximum number of configurations in a message. Real messages have far fewer, because log compaction drops old ones.
 * In a large cluster, this many would not even fit into a datagram.
 */
const configurationsMax = 1_000;
export const configurations = listOf(configuration, configurationsMax);
/** A configuration or null, written as a list with one item or none. */
const configurationOrNull: Encoding<MemberConfiguration | null> = {
  write: (writer, value) => configurations.write(writer, value === null ? [] : [value]),
  read: (reader) => configurations.read(reader)[0] ?? null,
  shape: { nullable: configuration.shape },
};

/** The roles that send and receive a type of message. */
type MessageRoles = { readonly from: readonly Role[]; readonly to: readonly Role[] };

const nonClientRoles: readonly Role[] = ['proposer', 'acceptor', 'learner'];
const allRoles: readonly Role[] = [...nonClientRoles, 'client'];
const nonClientToAll: MessageRoles = { from: nonClientRoles, to: allRoles };
const allToNonClient: MessageRoles = { from: allRoles, to: nonClientRoles };
const nonClientToNonClient: MessageRoles = { from: nonClientRoles, to: nonClientRoles };
const proposerToAcceptor: MessageRoles = { from: ['proposer'], to: ['acceptor'] };
const acceptorToProposer: MessageRoles = { from: ['acceptor'], to: ['proposer'] };
const acceptorToProposerAndLearner: MessageRoles = { from: ['acceptor'], to: ['proposer', 'learner'] };
const replicaToReplica: MessageRoles = { from: ['replica'], to: ['replica'] };
const clientToReplica: MessageRoles = { from: ['client'], to: ['replica'] };
const replicaToClient: MessageRoles = { from: ['replica'], to: ['client'] };

/**
 * Says which protocols use a message type, and which roles send and receive it. For example, `decrees:
 * proposerToAcceptor` means that in single-decree Paxos, proposers send it to acceptors.
 */
type MessageTraits = { readonly [Name in Protocol]?: MessageRoles } & {
  /** Marks background traffic, such as periodic messages and acknowledgements. Diagrams and lists leave it out. */
  readonly isRoutine?: true;
  /**
   * Set for the messages of phases 1 and 2 of single-decree Paxos. The receiver refuses these messages from a node that
   * has lost its disk, because that node has forgotten its ballots, promises and votes.
   */
  readonly countsAsVote?: true;
  /** The name on the screen and in commands, if it differs from the type. */
  readonly shownAs?: string;
};

/** The messages of our own protocols. */
export type DatagramMessage = Exclude<Message, HostedMessage>;

export const messageTable = {
  // The ring election:
  token: { codes: { 0: { election: uint32, candidate: node, hops: uint32 } }, decrees: nonClientToNonClient },
  'token-ack': { codes: { 1: { election: uint32, candidate: node } }, decrees: nonClientToNonClient, isRoutine: true },
  role: {
    codes: { 2: { election: uint32, leader: node, roles } },
    decrees: nonClientToAll,
    released: { roles: 'seats' },
  },
  'role-ack': { codes: { 3: { election: uint32 } }, decrees: allToNonClient, isRoutine: true },
  start: {
    codes: { 4: { election: uint32, leader: node, roles } },
    decrees: nonClientToAll,
    released: { roles: 'seats' },
  },
  'start-ack': { codes: { 5: { election: uint32 } }, decrees: allToNonClient, isRoutine: true },
  'start-query': { codes: { 6: {} }, decrees: allToNonClient },

  // Single decrees:
  request: {
    codes: { 7: { decree: slot, session: uint32, sequence: uint32, value } },
    decrees: { from: ['client'], to: ['proposer'] },
  },
  prepare: { codes: { 8: { decree: slot, ballot } }, decrees: proposerToAcceptor, countsAsVote: true },
  promise: {
    codes: { 9: { decree: slot, ballot, accepted: nullable(decreeProposal) } },
    decrees: acceptorToProposer,
    countsAsVote: true,
  },
  accept: {
    codes: { 10: { decree: slot, proposal: decreeProposal } },
    decrees: proposerToAcceptor,
    countsAsVote: true,
  },
  accepted: {
    codes: { 11: { decree: slot, proposal: decreeProposal } },
    decrees: acceptorToProposerAndLearner,
    countsAsVote: true,
  },
  rejected: {
    codes: { 12: { decree: slot, ballot, promised: ballot } },
    decrees: acceptorToProposer,
    countsAsVote: true,
  },
  decision: {
    codes: { 13: { decree: slot, proposal: decreeProposal } },
    decrees: { from: ['proposer', 'learner'], to: ['proposer', 'learner', 'client'] },
  },
  'decision-ack': {
    codes: { 14: { decree: slot } },
    decrees: { from: ['proposer', 'learner', 'client'], to: ['proposer', 'learner'] },
    isRoutine: true,
  },
  query: { codes: { 15: { decree: slot } }, decrees: { from: ['proposer', 'learner', 'client'], to: nonClientRoles } },

  // The replicated log. The atomic broadcast reuses some of these messages:
  'client-request': {
    codes: { 16: { session: uint32, commands: batch } },
    log: clientToReplica,
    released: { type: 'invoke' },
  },
  read: {
    codes: {
      17: { session: uint32, sequence: uint32, operation: textUpTo(utf8BytesPerCodeUnit * operationLengthMax) },
    },
    log: clientToReplica,
  },
  'client-reply': {
    codes: { 18: { session: uint32, answers: textUpTo(partBytesMax) } },
    log: replicaToClient,
    released: { type: 'invoked' },
  },
  redirect: {
    codes: { 19: { session: uint32, leader: nullable(node) } },
    log: replicaToClient,
    released: { type: 'leader-is' },
  },
  'slot-prepare': {
    codes: { 20: { ballot, from: slot }, 40: { ballot, from: slot, configuration } },
    log: replicaToReplica,
    broadcast: proposerToAcceptor,
    shownAs: 'prepare',
    released: { type: 'p1a', configuration: 'seats' },
  },
  'slot-promise': {
    codes: {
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
    log: replicaToReplica,
    broadcast: acceptorToProposer,
    shownAs: 'promise',
    released: { type: 'p1b', compactedBelow: 'mark', stateVersion: 'cut' },
  },
  'slot-accept': {
    codes: { 22: { ballot, first: slot, decided: slot, values: listOf(batch) } },
    log: replicaToReplica,
    broadcast: { from: ['proposer'], to: ['acceptor', 'learner'] },
    shownAs: 'accept',
    released: { type: 'p2a' },
  },
  'slot-accepted': {
    codes: { 23: { ballot, first: slot, count: uint16 } },
    log: replicaToReplica,
    shownAs: 'accepted',
    released: { type: 'p2b' },
  },
  'slot-rejected': {
    codes: { 24: { ballot, promised: ballot, slot } },
    log: replicaToReplica,
    broadcast: acceptorToProposer,
    shownAs: 'rejected',
    released: { type: 'preempted' },
  },
  heartbeat: {
    codes: { 25: { ballot, nonce: uint32, decided: slot } },
    log: replicaToReplica,
    broadcast: proposerToAcceptor,
    isRoutine: true,
  },
  'replica-status': {
    codes: {
      26: { ballot, nonce: uint32, applied: slot, durable: slot, endSlot: slot },
      44: { ballot, nonce: uint32, applied: slot, durable: slot, endSlot: slot, history: uint32 },
    },
    log: replicaToReplica,
    isRoutine: true,
    shownAs: 'status',
    released: { type: 'heard', endSlot: 'top' },
  },
  'pre-vote': { codes: { 27: { nonce: uint32 } }, log: replicaToReplica, released: { type: 'canvass' } },
  'pre-vote-reply': {
    codes: { 28: { nonce: uint32, hearsLeader: flag, promised: nullable(ballot) } },
    log: replicaToReplica,
    released: { type: 'canvassed' },
  },
  'catch-up': {
    codes: { 29: { from: slot } },
    log: replicaToReplica,
    broadcast: { from: ['acceptor', 'learner'], to: ['acceptor'] },
  },
  decisions: {
    codes: { 30: { first: slot, endSlot: slot, proposals: listOf(slotProposal) } },
    log: replicaToReplica,
    broadcast: { from: ['acceptor'], to: ['acceptor', 'learner'] },
    released: { endSlot: 'top' },
  },
  'snapshot-request': {
    codes: { 31: { slot, part: uint16, digest: nullable(uint32) } },
    log: replicaToReplica,
    released: { type: 'snapshot-query' },
  },
  snapshot: {
    codes: { 32: { slot, digest: uint32, part: uint16, parts: uint16, text: textUpTo(partBytesMax) } },
    log: replicaToReplica,
  },
  join: { codes: { 33: {} }, log: replicaToReplica },
  'join-reply': {
    codes: { 34: { applied: slot, configurations } },
    log: replicaToReplica,
    released: { type: 'welcome' },
  },
  'bootstrap-probe': {
    codes: { 42: { start: uint32, round: uint32 } },
    log: replicaToReplica,
    released: { type: 'census' },
  },
  'bootstrap-empty': {
    codes: { 43: { start: uint32, round: uint32 } },
    log: replicaToReplica,
    released: { type: 'memberless' },
  },

  // The atomic broadcast:
  submit: {
    codes: { 35: { session: uint32, first: uint32, count: uint16, commands: batch } },
    broadcast: { from: ['client', 'proposer'], to: ['proposer'] },
  },
  'submit-ack': {
    codes: { 36: { session: uint32, acknowledgedUpTo: uint32, above: listOf(uint32) } },
    broadcast: { from: ['proposer'], to: ['client', 'proposer'] },
    isRoutine: true,
    released: { type: 'submitted', acknowledgedUpTo: 'mark' },
  },
  'acceptor-probe': {
    codes: { 37: { nonce: uint32, configuration: configurationOrNull, isActive: flag } },
    broadcast: { from: ['proposer', 'learner'], to: ['acceptor'] },
    released: { type: 'roll', configuration: 'seats', isActive: 'isInForce' },
  },
  'acceptor-status': {
    codes: {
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
    broadcast: acceptorToProposerAndLearner,
    isRoutine: true,
    shownAs: 'status',
    released: {
      type: 'present',
      decidedBelow: 'known',
      endSlot: 'top',
      configuration: 'seats',
      isActive: 'isInForce',
    },
  },
  'broadcast-accepted': {
    codes: { 39: { ballot, first: slot, digests: listOf(uint32) } },
    broadcast: acceptorToProposerAndLearner,
    shownAs: 'accepted',
    released: { type: 'voted' },
  },
} as const satisfies LayoutTable<DatagramMessage, MessageTraits>;

/** All types of the table, in the order in which the screens list them. */
export const messageTypes = Object.keys(messageTable) as readonly PaxosMessageType[];

const traitsByType: { readonly [Type in MessageType]?: MessageTraits } = messageTable;

/** Returns the entry of `messageTable` for this type, or `{}` for a message of a hosted (external) program. */
export const messageTraits = (type: MessageType): MessageTraits => traitsByType[type] ?? {};

/** Whether the nodes of this protocol send messages of this type. */
export const isUsedByProtocol = (type: MessageType, protocol: Protocol): boolean =>
  messageTraits(type)[protocol] !== undefined;

/** Whether the message belongs to the replicated log or to the atomic broadcast. */
export const isSlotMessage = (message: Message): message is SlotMessage =>
  isUsedByProtocol(message.type, 'log') || isUsedByProtocol(message.type, 'broadcast');

/** Whether only the atomic broadcast uses the message. */
export const isBroadcastMessage = (message: Message): message is BroadcastMessage =>
  isUsedByProtocol(message.type, 'broadcast') && !isUsedByProtocol(message.type, 'log');

/** The name that commands use for a type of message: "prepare", not `slot-prepare`. */
export const messageTerm = (type: Message['type']): string => messageTraits(type).shownAs ?? type;
