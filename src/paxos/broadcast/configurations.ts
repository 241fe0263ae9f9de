/**
 * Configurations of an atomic broadcast. A configuration lists the acceptors that are members, each by node id and disk
 * id. A cluster can gain members, but must never lose one.
 *
 * A quorum is always a majority of the maximum number of acceptors (`acceptorsMax`). If that maximum is 5, a quorum is
 * 3, even with only 3 members. So any two quorums intersect, even across configurations, as long as no disk is lost.
 *
 * Each configuration has a number, which works like a ballot. A proposer takes two steps before it uses a new
 * configuration C:
 *
 * 1. Propose: the proposer asks the acceptors to persist C. An acceptor agrees only if C's number is higher than any
 *    that it has persisted. C is "active" once a quorum of its members has agreed. Until then, C has no effect.
 * 2. Announce: the acceptors cannot see that C became active, so the proposer tells them. It waits until a quorum has
 *    persisted that fact. An acceptor refuses if it has meanwhile persisted a higher number.
 *
 * Step 2 keeps members from being lost. Suppose that C is {1, 2, 3, 4}, and a proposer with outdated knowledge later
 * proposes {1, 2, 3}. An acceptor that knows that C is active refuses, because member 4 is missing. After step 2, every
 * quorum includes one of these acceptors. So {1, 2, 3} cannot become active.
 *
 * Acceptors that start with empty disks can form a new cluster. The code calls the life of one cluster a "run".
 */
import type { NodeId } from '../ballot.js';
import type { MemberConfiguration } from '../members.js';
import type { Bugs } from '../bugs.js';
import { groupOf, idInGroup, type GroupName } from '../settings/groups.js';
import type { ClusterLayout } from '../configuration.js';
import type { Effect } from '../effect.js';
import type { Message } from '../message.js';

export type Configuration = MemberConfiguration;

/** Whether this node can be a member: only acceptors 1 to `acceptorsMax` can. */
export const mayBeMember = (node: NodeId, acceptorsMax: number): boolean =>
  groupOf(node) === 'acceptors' && idInGroup(node) <= acceptorsMax;

export const isMember = ({ members }: Configuration, node: NodeId, disk: string): boolean =>
  members.some((member) => member.node === node && member.disk === disk);

/**
 * Whether this acceptor's votes count. It must be a member, with the listed disk id. The deliberate bug
 * `wiped-member-votes` skips the check of the disk id.
 */
export const mayVote = (configuration: Configuration, node: NodeId, disk: string, bugs: Bugs): boolean =>
  isMember(configuration, node, disk) || (bugs.has('wiped-member-votes') && hasOtherDisk(configuration, node, disk));

/** Whether the configuration lists this node, but with a different disk id. */
export const hasOtherDisk = ({ members }: Configuration, node: NodeId, disk: string): boolean =>
  members.some((member) => member.node === node && member.disk !== disk);

/** A placeholder disk id. Version 0.1.0 used it in a configuration if two disks claimed the same acceptor id. */
export const noDisk = '0000000000000000';

/** Whether some node has different disks in the two configurations. */
export const haveConflictingDisks = (one: Configuration, other: Configuration): boolean =>
  one.members.some(({ node, disk }) => hasOtherDisk(other, node, disk));

/** Whether `after` contains every member of `before` with the same disk. */
export const keepsMembers = (after: Configuration, before: Configuration): boolean =>
  before.members.every(({ node, disk }) => isMember(after, node, disk));

/**
 * Whether two configurations can belong to the same run. A run is the life of one cluster; a fresh start with empty
 * disks begins a new run.
 *
 * Normally, a node that is in both configurations has the same disk id in both. But a disk id can change within a run:
 * a node is listed in a configuration that never becomes active, and later joins with a new disk. So it is also enough
 * if a quorum of members has the same disk ids in both. Two different runs never share a quorum.
 */
export const isSameRun = (one: Configuration, other: Configuration): boolean =>
  !haveConflictingDisks(one, other) ||
  one.members.filter(({ node, disk }) => isMember(other, node, disk)).length >= one.quorums.phase1;

export const isSameConfiguration = (one: Configuration, other: Configuration): boolean =>
  one.number === other.number && one.members.length === other.members.length && keepsMembers(one, other);

/**
 * Returns the bit that stands for an acceptor. Sets of acceptors are stored as bits, because that is faster than a
 * `Set`.
 */
export const memberBit = (node: NodeId): number => 1 << idInGroup(node);

export function countBits(bits: number): number {
  let count = 0;
  for (let rest = bits; rest !== 0; rest &= rest - 1) count++;
  return count;
}

// The known members of each multicast group.

export type GroupMembers = { readonly [Name in GroupName]: readonly NodeId[] };

/** Returns the members of each group, leaving out `self`: nodes do not receive their own messages. */
export function groupMembersOf(configuration: ClusterLayout, self: NodeId): GroupMembers {
  const others = (nodes: readonly NodeId[]): readonly NodeId[] => nodes.filter((node) => node !== self);
  return {
    clients: others(configuration.clients),
    proposers: others(configuration.proposers),
    acceptors: others(configuration.acceptors),
    learners: others(configuration.learners),
  };
}

export const sendToGroup = (groupMembers: GroupMembers, group: GroupName, message: Message): Effect => ({
  type: 'send',
  to: groupMembers[group],
  message,
  group,
});
