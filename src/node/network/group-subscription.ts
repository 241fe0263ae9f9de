/** The multicast group that a node of an atomic broadcast listens to. Every listener gets a copy of each datagram. */
import type { NodeId } from '../../paxos/ballot.js';
import { nodeIdForGroup, type GroupName } from '../../paxos/settings/groups.js';
import { multicastGroupOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';

export type GroupSubscription = {
  /** A pseudo node id that stands for the whole group. Multicast datagrams carry this id as their receiver. */
  readonly groupNodeId: NodeId;
  /**
   * Returns the number that identifies this node's copy of a multicast from `sender`. Copies are numbered from 0 in the
   * order of the group's nodes, skipping the sender. For example, if the group is A, B, C and B sends, then A gets copy
   * 0 and C gets copy 1. A node that the configuration does not list gets 0.
   */
  placeAmongReceiversOf(sender: NodeId): number;
};

/** Returns the subscription of a node, or null if nodes send to each other directly. */
export function groupSubscriptionOf(configuration: ClusterLayout, self: NodeId): GroupSubscription | null {
  const group = multicastGroupOf(configuration, self);
  if (group === null) return null;
  const place = Math.max(0, nodesOfGroup(configuration, group).indexOf(self));
  const comesAfter = new Set(nodesOfGroup(configuration, group).slice(0, place));
  return {
    groupNodeId: nodeIdForGroup(group),
    placeAmongReceiversOf: (sender) => place - (comesAfter.has(sender) ? 1 : 0),
  };
}

const nodesOfGroup = (configuration: ClusterLayout, group: GroupName): readonly NodeId[] => configuration[group];
