/**
 * Configurations of an atomic broadcast. A configuration lists the acceptors that are members, each by node id and disk
 * id. A cluster can gain members, but must never lose one.
 *
 * The quorum size is fixed: a majority of `acceptorsMax`, the maximum number of acceptors. If that maximum is 5, a
 * quorum is 3, even with only 3 members. So any two quorums intersect, even across configurations, as long as no disk
 * is lost.
 *
 * Each configuration has a number, which works like a ballot. A proposer takes two steps before it uses a new
 * configuration C:
 *
 * 1. Propose: the proposer asks the acceptors to persist C. C becomes "active" once a quorum of its members has agreed.
 *    Until then, C has no effect. An acceptor agrees only if both conditions hold:
 *    - C's number is higher than any number that the acceptor has persisted.
 *    - C keeps all members of the latest active configuration that the acceptor knows.
 * 2. Announce: the proposer tells the acceptors that C is active, and waits until a quorum has persisted that fact. An
 *    acceptor refuses if it has meanwhile persisted a higher number.
 *
 * Step 2 keeps members from being lost. Suppose that C is {1, 2, 3, 4}, and an outdated proposer later proposes
 * {1, 2, 3}. After step 2, every quorum includes an acceptor that knows that C is active. This acceptor refuses,
 * because member 4 is missing.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import type { MemberConfiguration } from '../../../paxos/members.js';
import type { Bugs } from '../../../paxos/bugs.js';
import { groupOf, idInGroup, type GroupName } from '../../../paxos/settings/groups.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import type { Effect } from '../../../paxos/effect.js';
import type { Message } from '../../../paxos/message.js';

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

/**
 * A placeholder disk id. Version 0.1.0 put it in a configuration when two acceptors had the same node id but different
 * disks.
 */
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
 * One of two tests must pass:
 * 1. Every node that is in both configurations has the same disk id in both.
 * 2. A quorum of members is in both, with the same disk ids. Two different runs never share a quorum.
 *
 * Test 2 is needed because a disk id can change within a run. Example: a node is listed in a configuration that never
 * becomes active, and later joins with a new disk.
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
