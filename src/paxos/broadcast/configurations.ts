/**
 * Configurations of an atomic broadcast. A configuration lists acceptors by node id and disk id. A "run" is the life of
 * one cluster: a chain of active configurations, in which members are added but never removed. Acceptors that start
 * with empty disks can begin a new run.
 *
 * A quorum is always a majority of `acceptorsMax`, the maximum number of acceptors, even if the configuration has fewer
 * members. So any two quorums share a node id. As long as no disk is lost, that node id means the same acceptor in
 * both.
 *
 * Each configuration has a number, which works like a ballot. A proposer must complete two steps before it uses a
 * configuration:
 *
 * 1. Acceptors persist the configuration. An acceptor refuses if it has already persisted an equal or higher number, or
 *    if a member of the active configuration would be dropped. The new configuration is active once a quorum of its
 *    members has persisted it.
 * 2. Acceptors persist the fact that the configuration is active, unless they have already persisted a later
 *    configuration. Once a quorum has done so, no later active configuration can drop any of these members.
 *
 * A configuration that was persisted but never became active has no effect.
 */
import type { NodeId } from '../ballot.js';
import type { MemberConfiguration } from '../members.js';
import type { Bugs } from '../bugs.js';
import { groupOf, idInGroup, type GroupName } from '../groups.js';
import type { ClusterLayout } from '../configuration.js';
import type { Effect } from '../effect.js';
import type { Message } from '../message.js';

export type Configuration = MemberConfiguration;

/** Whether this node can be a member: only acceptors 1 to `acceptorsMax` can. */
export const mayBeMember = (node: NodeId, acceptorsMax: number): boolean =>
  groupOf(node) === 'acceptors' && idInGroup(node) <= acceptorsMax;

export const isMember = ({ members }: Configuration, node: NodeId, disk: string): boolean =>
  members.some((member) => member.node === node && member.disk === disk);

/** Whether votes from this node and disk count. Only members vote, except with the bug `wiped-member-votes`. */
export const mayVote = (configuration: Configuration, node: NodeId, disk: string, bugs: Bugs): boolean =>
  isMember(configuration, node, disk) || (bugs.has('wiped-member-votes') && hasOtherDisk(configuration, node, disk));

/** Whether the configuration lists this node, but with a different disk id. */
export const hasOtherDisk = ({ members }: Configuration, node: NodeId, disk: string): boolean =>
  members.some((member) => member.node === node && member.disk !== disk);

/**
 * A placeholder disk id from version 0.1.0. That version wrote it into a configuration when an acceptor had appeared
 * with two different disk ids.
 */
export const noDisk = '0000000000000000';

/** Whether some node has different disks in the two configurations. */
export const haveConflictingDisks = (one: Configuration, other: Configuration): boolean =>
  one.members.some(({ node, disk }) => hasOtherDisk(other, node, disk));

/** Whether `after` contains every member of `before` with the same disk. */
export const keepsMembers = (after: Configuration, before: Configuration): boolean =>
  before.members.every(({ node, disk }) => isMember(after, node, disk));

/**
 * Whether two configurations belong to the same run: the life of one cluster, as opposed to a fresh start with empty
 * disks.
 *
 * Usually it is enough to check that no node has different disks in the two configurations. But a configuration that is
 * not in use yet may list a different disk even within one run. So we also return true if the two configurations share
 * a quorum of members, which cannot happen across runs.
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

/** Returns the members of each group without this node, because nodes do not receive their own messages. */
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
