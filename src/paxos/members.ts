/**
 * Members: the nodes that may vote in a replicated log or an atomic broadcast. In a log, commands in earlier slots
 * determine which members vote on a slot.
 */
import type { Ballot, NodeId, Slot } from './ballot.js';
import type { QuorumSizes } from './quorum.js';

/**
 * A member is a node together with its disk. Each time a node is added, it gets a new member id (the field `seat`):
 * node 3 gets 3, then 103, then 203, and so on.
 *
 * Ballots carry member ids instead of node ids. A node that comes back with a new disk has forgotten which ballots it
 * used. Its new member id ensures that it never reuses a ballot.
 */
export type Member = {
  readonly node: NodeId;
  readonly seat: NodeId;
  /** The disk of the member, as 16 hexadecimal digits. Votes count only from this disk. */
  readonly disk: string;
};

/** A configuration: the members that vote from slot `from` on, until the next configuration takes effect. */
export type MemberConfiguration = {
  /** Number of the configuration: 0 for the first one, and one more for each change. */
  readonly number: number;
  readonly from: Slot;
  /** The members, in ascending order of their member ids. */
  readonly members: readonly Member[];
  readonly quorums: QuorumSizes;
};

/** Returns a string that identifies the configuration: equal configurations give equal strings. */
export const configurationKey = ({ number, from, members, quorums }: MemberConfiguration): string =>
  [number, from, quorums.phase1, quorums.phase2, ...members.map(({ seat, disk }) => `${seat}:${disk}`)].join(' ');

/**
 * A node gets a new member id each time it is added to the cluster: node 3 is member 3, then 103, then 203. This
 * constant is the step between those ids. All node ids must be below it.
 */
export const memberIdStride = 100;

export const nodeOfMemberId = (memberId: NodeId): NodeId => (memberId % memberIdStride) as NodeId;

/**
 * Formats a ballot of a log: "1.r0" is round 1 of replica 0. If that replica was removed and added again, its new
 * ballots look like "1.r0#2".
 */
export function formatLogBallot({ round, node: memberId }: Ballot): string {
  const node = nodeOfMemberId(memberId);
  return `${round}.r${node}${memberId === node ? '' : `#${(memberId - node) / memberIdStride + 1}`}`;
}

/**
 * Converts member ids to node ids, and removes duplicates. A node gets a new member id each time it rejoins: node 3 has
 * the member ids 3, 103, 203 and so on.
 */
export const nodesOfMemberIds = (seats: readonly NodeId[]): readonly NodeId[] => [
  ...new Set(seats.map(nodeOfMemberId)),
];
