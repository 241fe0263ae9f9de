/** Parses a message of an atomic broadcast that a scenario forges. */
import { decreeNumber, type NodeId } from '../../../../paxos/ballot.js';
import type { Message } from '../../../../paxos/message.js';
import type { Member, MemberConfiguration } from '../../../../paxos/members.js';
import { majorityQuorums } from '../../../../paxos/quorum.js';
import { parseNodeWithDisk } from '../../../../sim/scenario/disk-names.js';
import { withNodeNumbers } from '../../../../sim/scenario/released/names.js';
import { parseLogMessage } from '../../../slots/lab/scenario/message-parser.js';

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
