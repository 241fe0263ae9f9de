/**
 * The multicast groups of an atomic broadcast, one for each role. Nodes send to a group without knowing who is in it.
 * Each role numbers its nodes from 1 (a1, a2, p1). A node id combines the role and this number.
 */
import { type Ballot, type NodeId, nodeId } from '../ballot.js';

/** The groups, in the order of their node ids. */
export const groupNames = ['clients', 'proposers', 'acceptors', 'learners'] as const;
export type GroupName = (typeof groupNames)[number];

/** IPv4 multicast address and UDP port. */
export type MulticastGroup = { readonly address: string; readonly port: number };

export type MulticastSettings = {
  readonly groups: { readonly [Name in GroupName]: MulticastGroup };
  /** IPv4 address of the network interface for sending and receiving. */
  readonly interface: string;
  /** Multicast TTL. 0 keeps datagrams on this machine. */
  readonly timeToLive: number;
  /**
   * Maximum number of acceptors. A quorum is a majority of this maximum, however many acceptors have joined. That way,
   * quorums still intersect after more acceptors join.
   */
  readonly acceptorsMax: number;
};

/** The nodes of each group are numbered from 1 to `idsPerGroup - 1`. */
export const idsPerGroup = 20;

/** Converts a group and a number within that group, such as acceptor 2, to the cluster-wide node id. */
export const nodeInGroup = (group: GroupName, id: number): NodeId =>
  nodeId(groupNames.indexOf(group) * idsPerGroup + id);

/** Returns the group to which a node id belongs, or null if it belongs to none. */
export function groupOf(node: NodeId): GroupName | null {
  return node % idsPerGroup === 0 ? null : (groupNames[Math.floor(node / idsPerGroup)] ?? null);
}

export const idInGroup = (node: NodeId): number => node % idsPerGroup;

/** Formats a ballot with the proposer's id within its role, such as 1.p2. */
export const broadcastBallotText = ({ round, node }: Ballot): string => `${round}.p${idInGroup(node)}`;

/** Returns the pseudo node id that addresses a whole multicast group. No real node has this id. */
export const nodeIdForGroup = (group: GroupName): NodeId => nodeId(groupNames.indexOf(group) * idsPerGroup);
