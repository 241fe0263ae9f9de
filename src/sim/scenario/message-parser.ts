/** Parses the text of a message. Scenario commands use it to forge a message that no node has sent. */
import {
  type Ballot,
  type Decree,
  decreeNumber,
  nodeId,
  type NodeId,
  type Proposal,
  type Slot,
} from '../../paxos/ballot.js';
import type { Message } from '../../paxos/message.js';
import { noOp } from '../../paxos/encoding/command.js';
import type { Member, MemberConfiguration } from '../../paxos/members.js';
import { majorityQuorums } from '../../paxos/quorum.js';
import { nthDiskId } from './notation/broadcast.js';
import { withNodeNumbers } from './released/names.js';

/** The valid ways to write a single-decree message. The error text for an invalid message lists them. */
export const messageSyntaxes = [
  'request <value>',
  'prepare <ballot>',
  'promise <ballot>',
  'promise <ballot> (accepted <ballot> = <value>)',
  'accept <ballot> = <value>',
  'accepted <ballot> = <value>',
  'rejected <ballot> (promised <ballot>)',
  'decision <ballot> = <value>',
  'decision-ack',
  'query',
] as const;

const decreeSuffix = /^(.*?) in decree (\d+)$/;
const ballotPattern = String.raw`(\d+\.\d+)`;
const messagePatterns = {
  request: /^request (.+)$/,
  prepare: new RegExp(`^prepare ${ballotPattern}$`),
  promise: new RegExp(`^promise ${ballotPattern}(?: \\(accepted ${ballotPattern} = (.+)\\))?$`),
  proposal: new RegExp(`^(accept|accepted|decision) ${ballotPattern} = (.+)$`),
  rejected: new RegExp(`^rejected ${ballotPattern} \\(promised ${ballotPattern}\\)$`),
} as const;

/**
 * Parses a single-decree message. It belongs to the first decree, unless the text ends with "in decree N". A ballot may
 * name its node, as in 1.Amy. Returns null if the text matches none of `messageSyntaxes`.
 */
export function parseMessage(words: string, nodes: ReadonlyMap<string, NodeId>): Message | null {
  const [, before, number] = decreeSuffix.exec(words) ?? [];
  const decree = decreeNumber(Number(number ?? 0));
  const withId = (_: string, round: string, name: string): string => `${round}${nodes.get(name) ?? name}`;
  const numbered = (before ?? words)
    .replace(/^((?!request )[a-z]+ \d+\.)([^\s=()]+)/, withId)
    .replace(/( \((?:accepted|promised) \d+\.)([^\s=()]+)/, withId);
  return parseSingleDecreeMessage(numbered, decree);
}

function parseSingleDecreeMessage(words: string, decree: Decree): Message | null {
  if (words === 'query' || words === 'decision-ack') return { type: words, decree };
  const [, value] = messagePatterns.request.exec(words) ?? [];
  if (value !== undefined) return { type: 'request', decree, session: 0, sequence: 0, value };
  const [, prepared] = messagePatterns.prepare.exec(words) ?? [];
  if (prepared !== undefined) return { type: 'prepare', decree, ballot: parseBallot(prepared) };
  const [, refused, promised] = messagePatterns.rejected.exec(words) ?? [];
  if (refused !== undefined && promised !== undefined) {
    return { type: 'rejected', decree, ballot: parseBallot(refused), promised: parseBallot(promised) };
  }
  return parsePromise(words, decree) ?? parseProposal(words, decree);
}

function parsePromise(words: string, decree: Decree): Message | null {
  const [, promised, reported, value] = messagePatterns.promise.exec(words) ?? [];
  if (promised === undefined) return null;
  const accepted: Proposal | null =
    reported === undefined || value === undefined ? null : { ballot: parseBallot(reported), value };
  return { type: 'promise', decree, ballot: parseBallot(promised), accepted };
}

function parseProposal(words: string, decree: Decree): Message | null {
  const [, type, proposed, value] = messagePatterns.proposal.exec(words) ?? [];
  if (proposed === undefined || value === undefined) return null;
  const proposal = { ballot: parseBallot(proposed), value };
  if (type === 'accept') return { type, decree, proposal };
  return type === 'accepted' ? { type, decree, proposal } : { type: 'decision', decree, proposal };
}

function parseBallot(text: string): Ballot {
  const [round, node] = text.split('.');
  return { round: Number(round), node: nodeId(Number(node)) };
}

// The messages of a replicated log that a scenario can forge. Messages with a client command cannot be forged.

export const logMessageSyntaxes = [
  'prepare <ballot> from slot <number>',
  'accept <ballot> slot <number>: no-op',
  'accepted <ballot> slot <number>',
  'rejected <ballot> promised <ballot>',
  'heartbeat <ballot> decided below <slot>',
  'decisions <ballot> slot <number>: no-op',
  'catch-up from slot <number>',
  'join',
] as const;

/**
 * The nonce in a forged heartbeat. No real heartbeat has this nonce, so a leader does not count the replies to a forged
 * one.
 */
const unusedNonce = 0;

/** Parses a message of a replicated log. Returns null if the text matches none of `logMessageSyntaxes`. */
export function parseLogMessage(words: string): Message | null {
  if (words === 'join') return { type: 'join' };
  const [, asked] = /^catch-up from slot (\d+)$/.exec(words) ?? [];
  if (asked !== undefined) return { type: 'catch-up', from: parseSlot(asked) };
  const [, type, round, seat, rest = ''] = /^([a-z0-9]+) (\d+)\.(\d+) (.+)$/.exec(words) ?? [];
  if (round === undefined || seat === undefined) return null;
  const ballot: Ballot = { round: Number(round), node: nodeId(Number(seat)) };
  const [, filled] = /^slot (\d+): no-op$/.exec(rest) ?? [];
  if (type === 'accept' && filled !== undefined) {
    return { type: 'slot-accept', ballot, first: parseSlot(filled), decided: parseSlot('0'), values: [noOp] };
  }
  if (type === 'decisions' && filled !== undefined) {
    const first = parseSlot(filled);
    return { type, first, proposals: [{ ballot, value: noOp }], endSlot: (first + 1) as Slot };
  }
  const [, slot] = /^(?:from slot|slot|decided below|decided to) (\d+)$/.exec(rest) ?? [];
  const [, above, by] = /^promised (\d+)\.(\d+)$/.exec(rest) ?? [];
  if (type === 'rejected' && above !== undefined) {
    const promised: Ballot = { round: Number(above), node: nodeId(Number(by)) };
    return { type: 'slot-rejected', ballot, promised, slot: parseSlot('0') };
  }
  if (slot === undefined) return null;
  if (type === 'prepare' && rest.startsWith('from')) return { type: 'slot-prepare', ballot, from: parseSlot(slot) };
  if (type === 'accepted' && rest.startsWith('slot'))
    return { type: 'slot-accepted', ballot, first: parseSlot(slot), count: 1 };
  if (type !== 'heartbeat' || !rest.startsWith('decided')) return null;
  return { type, ballot, nonce: unusedNonce, decided: parseSlot(slot) };
}

const parseSlot = (text: string): Slot => Number(text) as Slot;

// The code below parses the messages of an atomic broadcast.

type NodesByName = ReadonlyMap<string, NodeId>;

/**
 * Parses a message of an atomic broadcast (see docs/scenarios.md). Returns null for invalid text. The syntax is that of
 * a replicated log, with these differences:
 * - A ballot names its proposer, as in 1.p2.
 * - A prepare also names a configuration.
 * - There is a `status` message, but no `accepted` or `join`.
 */
export function parseBroadcastMessage(words: string, nodes: NodesByName): Message | null {
  const [, told] = /^status configuration (.+) in force$/.exec(words) ?? [];
  if (told !== undefined) return acceptorStatusOf(parseMembers(told, nodes));
  const [, before = words, under] = /^(prepare .+) under configuration (.+)$/.exec(words) ?? [];
  const message = parseLogMessage(withNodeNumbers(before, nodes));
  if (message?.type !== 'slot-prepare')
    return message?.type === 'slot-accepted' || message?.type === 'join' ? null : message;
  const configuration = under === undefined ? null : parseMembers(under, nodes);
  return configuration === null ? null : { ...message, configuration };
}

/** Parses a configuration, for example "0 of a1 a2#2 a3". */
function parseMembers(text: string, nodes: NodesByName): MemberConfiguration | null {
  const [number = '', of, ...names] = text.split(' ');
  const members = names.flatMap((name): Member[] => {
    const seat = parseNodeWithDisk(name, nodes);
    return seat === null ? [] : [{ ...seat, seat: seat.node }];
  });
  if (!/^\d{1,5}$/.test(number) || of !== 'of' || members.length < names.length || members.length === 0) return null;
  return { number: Number(number), from: decreeNumber(0), members, quorums: majorityQuorums(members.length) };
}

/** Creates the status message of an acceptor that has not learned any decision yet. */
function acceptorStatusOf(configuration: MemberConfiguration | null): Message | null {
  if (configuration === null) return null;
  const slots = { decidedBelow: decreeNumber(0), endSlot: decreeNumber(0) };
  return {
    type: 'acceptor-status',
    nonce: 0,
    hearsLeader: false,
    promised: null,
    ...slots,
    configuration,
    isActive: true,
  };
}

/**
 * Parses a node with a disk number: "a2#3" means a2 with its third disk. A scenario may name a disk that the node never
 * had, to forge a stray message from another cluster.
 */
export function parseNodeWithDisk(
  text: string,
  nodes: NodesByName,
): { readonly node: NodeId; readonly disk: string } | null {
  const [, name = '', nth = '1'] = /^([^#]+)(?:#([1-9]))?$/.exec(text) ?? [];
  const node = nodes.get(name);
  return node === undefined ? null : { node, disk: nthDiskId(node, Number(nth)) };
}
