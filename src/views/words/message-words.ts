/**
 * The texts for messages, as used on the screen and in commands: their names, their descriptions, and the reasons for
 * refusing them. The names are those of the papers: "prepare", not the internal `slot-prepare`.
 */
import { type BallotFormatter, nodeId } from '../../paxos/ballot.js';
import { answersOf } from '../../paxos/encoding/command.js';
import type { Protocol } from '../../protocols/layouts.js';
import { unreachable } from '../../paxos/effect.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import { ballotOf, type Message, type PaxosMessageType, type SlotMessage } from '../../paxos/message.js';
import { isSlotMessage, isUsedByProtocol, messageTraits, messageTypes } from '../../schema/wire/messages.js';
import type { RuleMessageType } from '../../faults/settings.js';
import { currentMessageType } from '../../schema/released-names.js';
import type { DatagramRefusalReason, RefusedDatagramRecord } from '../../schema/trace.js';
import { batchWords, formatSlots, resultWords, shortOperation, slotWords } from './log-words.js';
import { plainIgnoredReason } from './recorded-words.js';
import { formatProposal } from './words.js';
import { hostedMessageWords, hostedMessageParts } from './json-words.js';
import type { IgnoredReason } from '../../paxos/recorded/ignored-reasons.js';
import type { Wording } from '../../paxos/configuration.js';

export const messageName = (type: Message['type']): string => messageTraits(type).shownAs ?? type;

/** Returns the name of a message type in a fault rule. */
export const ruleTypeName = (type: RuleMessageType): string =>
  type.startsWith('json:') ? type.slice('json:'.length) : messageName(type as PaxosMessageType);

/**
 * Finds a message type by name. Accepts the name shown on the screen, the internal name, and the name in recordings,
 * such as "p2a", which saved presets and scenarios also have.
 */
export function parseMessageType(word: string, protocol: Protocol): PaxosMessageType | null {
  const type = currentMessageType(word);
  return (
    messageTypes.find(
      (known) => isUsedByProtocol(known, protocol) && (known === type || messageName(known) === word),
    ) ?? null
  );
}

/** Returns the names of all messages of a protocol, in the order in which the screens list them. */
export const messageNamesIn = (protocol: Protocol): readonly string[] =>
  messageTypes.filter((type) => isUsedByProtocol(type, protocol)).map(messageName);

/** Replaces message names in user input, such as "hold promises r1", with message types. Plurals are accepted too. */
export const replaceMessageNames = (text: string, protocol: Protocol): string =>
  text.replace(/[a-z][a-z\d-]*/g, (word) => {
    return parseMessageType(word, protocol) ?? parseMessageType(word.replace(/s$/, ''), protocol) ?? word;
  });

/** The phase of the protocol to which a message belongs. The phase determines the colour in diagrams. */
export type MessagePhase = 'request' | 'phase-1' | 'phase-2' | 'rejected' | 'decision' | 'other';

const phasesByName: { readonly [name: string]: MessagePhase } = {
  request: 'request',
  'client-request': 'request',
  read: 'request',
  'client-reply': 'request',
  submit: 'request',
  prepare: 'phase-1',
  promise: 'phase-1',
  accept: 'phase-2',
  accepted: 'phase-2',
  rejected: 'rejected',
  decision: 'decision',
  decisions: 'decision',
};

export const messagePhase = (type: Message['type']): MessagePhase => phasesByName[messageName(type)] ?? 'other';

// Routine messages, such as heartbeats. They make up most of the traffic, but say little about the protocol.

/** Whether the message is a heartbeat or its answer. These arrive many times a second, and contain nothing new. */
export const isHeartbeat = ({ type }: Message): boolean => type === 'heartbeat' || type === 'replica-status';

/** Whether the message is an acknowledgement, a heartbeat, or a repeated announcement. */
export const isRoutineMessage = (message: Message): boolean =>
  messageTraits(message.type).isRoutine === true ||
  (message.type === 'acceptor-probe' && (message.configuration === null || message.isActive));

// Descriptions of a message's content.

/** Describes a message in a few words, such as "accept 1.r0 slot 3: put a 1". */
export function messageWords(message: Message, wording: Wording): string {
  const { ballotText } = wording;
  if (isSlotMessage(message)) {
    const { ballot, value } = slotMessageParts(message, wording);
    return [messageName(message.type), ballot, value].filter((word) => word !== '').join(' ');
  }
  switch (message.type) {
    case 'token':
    case 'token-ack':
      return (
        `${message.type} (startup election${attemptWords(message.election)}, highest id so far: ` +
        `${message.candidate})`
      );
    case 'role':
    case 'start':
    case 'role-ack':
    case 'start-ack':
      return `${message.type === 'start' ? 'START' : message.type} (startup election${attemptWords(message.election)})`;
    case 'start-query':
      return 'start-query';
    case 'request':
      return `request ${message.value}`;
    case 'prepare':
      return `prepare ${ballotText(message.ballot)}`;
    case 'promise':
      return message.accepted === null
        ? `promise ${ballotText(message.ballot)}`
        : `promise ${ballotText(message.ballot)} (accepted ${formatProposal(message.accepted, ballotText)})`;
    case 'accept':
    case 'accepted':
    case 'decision':
      return `${message.type} ${formatProposal(message.proposal, ballotText)}`;
    case 'rejected':
      return `rejected ${ballotText(message.ballot)} (promised ${ballotText(message.promised)})`;
    case 'decision-ack':
    case 'query':
      return message.type;
    default:
      return hostedMessageWords(bodyOf(message));
  }
}

type MessageCells = { readonly type: string; readonly ballot: string; readonly value: string };

/** Returns the columns of a message in a list of messages. */
export function messageCellsOf(message: Message, wording: Wording): MessageCells {
  const { ballotText } = wording;
  const { type } = message;
  if (isSlotMessage(message)) return { type: messageName(type), ...slotMessageParts(message, wording) };
  switch (message.type) {
    case 'token':
    case 'token-ack':
      return { type, ballot: '', value: `for node ${message.candidate}` };
    case 'role':
    case 'start':
      return { type, ballot: '', value: `node ${message.leader} won` };
    case 'role-ack':
    case 'start-ack':
    case 'start-query':
    case 'decision-ack':
    case 'query':
      return { type, ballot: '', value: '' };
    case 'request':
      return { type, ballot: '', value: message.value };
    case 'prepare':
      return { type, ballot: ballotText(message.ballot), value: '' };
    case 'promise': {
      const value = message.accepted === null ? '' : `had ${formatProposal(message.accepted, ballotText)}`;
      return { type, ballot: ballotText(message.ballot), value };
    }
    case 'accept':
    case 'accepted':
    case 'decision':
      return { type, ballot: ballotText(message.proposal.ballot), value: message.proposal.value };
    case 'rejected':
      return { type, ballot: ballotText(message.ballot), value: `promised ${ballotText(message.promised)}` };
    default: {
      const { type: name, otherFields } = hostedMessageParts(bodyOf(message));
      return { type: name, ballot: '', value: otherFields };
    }
  }
}

/** A type of message that has no words of its own reads like a `json` message: its type, and then its fields. */
const bodyOf = (message: Message): string => (message.type === 'json' ? message.body : JSON.stringify(message));

/** The startup election is repeated only if it gets stuck, so the first attempt needs no number. */
const attemptWords = (election: number): string => (election === 1 ? '' : `, attempt ${election}`);

/**
 * Returns the texts for the ballot and value columns of the messages pane, for a message about slots. A text is empty
 * if the message has no ballot or no value.
 */
export function slotMessageParts(
  message: SlotMessage,
  wording: Wording,
): { readonly ballot: string; readonly value: string } {
  // Omit the ballot of a pre-vote reply. All that matters on the screen is whether the replying node still has a
  // leader.
  const ballot = message.type === 'pre-vote-reply' ? null : ballotOf(message);
  return { ballot: ballot === null ? '' : wording.ballotText(ballot), value: slotMessageValue(message, wording) };
}

function slotMessageValue(message: SlotMessage, { ballotText, textOf }: Wording): string {
  switch (message.type) {
    case 'client-request':
      return batchWords(message.commands, textOf);
    case 'read':
      return shortOperation(message.operation);
    case 'client-reply':
      return clientReplyWords(message.answers);
    case 'redirect':
      return message.leader === null ? 'leader unknown' : `r${message.leader}`;
    case 'slot-prepare':
      return `slots from ${message.from} on`;
    case 'slot-promise': {
      const { part, parts, pvalues, from, compactedBelow } = message;
      const forgotten = compactedBelow > from ? `, forgot below ${compactedBelow}` : '';
      const cut = parts === 1 ? '' : `, part ${part + 1} of ${parts}`;
      const votes = pvalues.length === 1 ? 'a vote' : 'votes';
      const reported =
        pvalues.length === 0 ? 'no votes' : `${votes} in ${formatSlots(pvalues.map(({ slot }) => slot))}`;
      return `from slot ${from} on${forgotten}: reports ${reported}${cut}`;
    }
    case 'slot-accept': {
      const { first, values } = message;
      return `${slotWords(first, values.length)}: ${values.map((value) => batchWords(value, textOf)).join(' | ')}`;
    }
    case 'slot-accepted':
      return slotWords(message.first, message.count);
    case 'slot-rejected':
      return `promised ${ballotText(message.promised)}`;
    case 'heartbeat':
      return `decided below ${message.decided}`;
    case 'replica-status':
      return `executed below ${message.applied}`;
    case 'pre-vote':
      return 'is there a leader?';
    case 'pre-vote-reply':
      return message.hearsLeader ? 'hears a leader' : 'hears no leader';
    case 'catch-up':
      return `slots from ${message.from} on`;
    case 'decisions':
      return slotWords(message.first, message.proposals.length);
    case 'snapshot-request':
      return `below slot ${message.slot}, part ${message.part + 1}`;
    case 'snapshot':
      return `below slot ${message.slot}, part ${message.part + 1} of ${message.parts}`;
    case 'join':
      return 'asks to join';
    case 'join-reply':
      return membersText(message.configurations);
    case 'bootstrap-probe':
      return 'is there a cluster?';
    case 'bootstrap-empty':
      return 'knows of no cluster';
    case 'submit':
      return batchWords(message.commands, textOf);
    case 'submit-ack':
      return `all to ${message.acknowledgedUpTo}${acknowledgedRangeWords(message.above)}`;
    case 'acceptor-probe':
      return message.configuration === null
        ? 'who is there?'
        : `run of ${message.configuration.members.length} acceptors`;
    case 'acceptor-status':
      return `decided below ${message.decidedBelow}, top ${message.endSlot}`;
    case 'broadcast-accepted':
      return slotWords(message.first, message.digests.length);
    default:
      return unreachable(message);
  }
}

/** Formats a client reply: "ok" for one operation, or "3: ok, 4: 17" (by sequence number) for several. */
function clientReplyWords(text: string): string {
  const answers = answersOf(text);
  if (answers === null) return 'invalid answers';
  if (answers.length === 1) return resultWords(answers[0]?.result ?? '');
  return answers.map(({ sequence, result }) => `${sequence}: ${shortOperation(result)}`).join(', ');
}

function membersText(configurations: readonly MemberConfiguration[]): string {
  const newest = configurations.at(-1);
  return newest === undefined ? '' : `members ${newest.members.map(({ node }) => node).join(' ')}`;
}

function acknowledgedRangeWords(ranges: readonly number[]): string {
  const words: string[] = [];
  for (let index = 0; index < ranges.length; index += 2) words.push(`${ranges[index]}-${ranges[index + 1]}`);
  return words.length === 0 ? '' : ` and ${words.join(', ')}`;
}

// Texts for refused and ignored messages.

const datagramRefusalTexts: { readonly [Reason in Exclude<DatagramRefusalReason, 'other version'>]: string } = {
  garbage: 'the message is not in a valid format',
  truncated: 'the end of the message is missing',
  'over-long': 'the message is too long',
  'other cluster': 'the sender belongs to another cluster',
  'other configuration': 'the sender and this node were started with different cluster settings',
  'unknown sender': 'the sender is not a known node of this cluster',
  'not for this disk':
    'the message is meant for another node. This can happen after a disk loss, since a node with a new disk counts ' +
    'as a new node',
  'not the disk of that seat': 'the sender lost its disk and may have forgotten promises, so its votes do not count',
  'other key': "the message is not signed with this cluster's key",
  'earlier start': "the message is addressed to the receiver's old process, from before a restart",
  repeated: 'the message is a copy of an earlier one',
};

export function datagramRefusalWords({ reason, found }: Pick<RefusedDatagramRecord, 'reason' | 'found'>): string {
  if (reason !== 'other version') return datagramRefusalTexts[reason];
  const detail = found === undefined ? '' : ` (${unknownPartWords(found)})`;
  return `the sender runs another version of paxos-tui${detail}; start all nodes with the same version`;
}

/** Like `datagramRefusalWords`, but shorter for a message to a lost disk, which the event log often shows. */
export const shownRefusalWords = (record: Pick<RefusedDatagramRecord, 'reason' | 'found'>): string =>
  record.reason === 'not for this disk'
    ? 'the message is addressed to a different node (a node that gets a new disk counts as a different node)'
    : datagramRefusalWords(record);

/** Turns "datagrams 3" into "unknown datagram format 3", and "message 41" into "unknown message type 41". */
const unknownPartWords = (found: string): string =>
  found.replace(/^datagrams /, 'unknown datagram format ').replace(/^message /, 'unknown message type ');

/**
 * Rewords the reason why a node ignored a message, for display. For example, the ballot "1.0" in the reason becomes
 * "1.p0".
 */
export const ignoredReasonWords = (reason: string, ballotText: BallotFormatter): string =>
  plainIgnoredReason(reason, (fields) => withShownBallot(fields, ballotText));

function withShownBallot(reason: IgnoredReason, ballotText: BallotFormatter): IgnoredReason {
  if (!('ballot' in reason && 'type' in reason)) return reason;
  const [round = 0, node = 0] = reason.ballot.split('.').map(Number);
  const type = messageName(currentMessageType(reason.type));
  return { ...reason, type, ballot: ballotText({ round, node: nodeId(node) }) };
}

/**
 * Returns a text such as `prepare message` or `"rejected" message`. Without the quotes, "rejected" and "accepted" would
 * read as adjectives.
 */
export const messageNoun = (type: string): string =>
  type === 'accepted' || type === 'rejected' ? `"${type}" message` : `${type} message`;
