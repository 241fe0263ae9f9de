/** Finds the obstacles that several protocols share: unavailable nodes, duelling leaders, partitions and cut links. */
import { arePartitioned, canReach } from '../../faults/rules.js';
import type { FaultSettings } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { ClusterView } from '../../views/trace/node-view.js';
import type { Barrier, Obstacle, Unavailability, UnavailableNode } from '../verdict/obstacle.js';

/** The available nodes by role. A partition or cut links may still separate them. */
export type AvailableNodes = {
  readonly proposers: readonly LabelledNode[];
  readonly acceptors: readonly LabelledNode[];
  readonly learners: readonly LabelledNode[];
  readonly clients: readonly LabelledNode[];
  /** What stands between proposers and acceptors, including those that are cut off from all. */
  readonly quorumBarrier: Barrier;
  /** Number of acceptors, including those that are not running. */
  readonly acceptorCount: number;
  readonly quorum: number;
};

type LabelledNode = { readonly node: NodeId; readonly label: string };

/** A node, and the reason why it is unavailable; null if it is available. */
export type NodeStatus = { readonly label: string; readonly why: Unavailability | null };

export const unavailableAmong = (nodes: readonly NodeStatus[]): readonly UnavailableNode[] =>
  nodes.flatMap(({ label, why }) => (why === null ? [] : [{ label, why }]));

/** The nodes that a network without faults would make available. */
export const intactAmong = <Node extends NodeStatus>(nodes: readonly Node[]): readonly Node[] =>
  nodes.filter(({ why }) => why === null || why === 'cut-off');

export function duel(view: ClusterView, slot: number | null, rivals: ReadonlySet<NodeId>, ballots: number): Obstacle {
  const labels = [...rivals].sort((a, b) => a - b).map((node) => labelInView(view, node));
  return { kind: 'duel', slot, rivals: labels, ballots };
}

/** Returns a node's label. If `nodes` lacks the node, makes up a label from its id: "r3" for a log, else "n3". */
export const labelInView = ({ nodes, logView }: ClusterView, node: NodeId): string =>
  nodes.get(node)?.label ?? `${logView === null ? 'n' : 'r'}${node}`;

export const allMessagesLost = ({ lossRatio }: ClusterView): Obstacle | null =>
  lossRatio >= 1 ? { kind: 'all-lost' } : null;

type Nodes = readonly { readonly node: NodeId }[];

/** What stands between `some` and `others`. A cut counts only where no partition separates its ends anyway. */
export function barrierBetween(settings: FaultSettings, some: Nodes, others: Nodes): Barrier {
  const broken = some
    .flatMap((one) => others.map((other) => [one.node, other.node] as const))
    .filter(([one, other]) => one !== other && !(canReach(settings, one, other) && canReach(settings, other, one)));
  const partitioned = broken.filter(([one, other]) => arePartitioned(settings.groups, one, other));
  if (partitioned.length === 0) return 'cut-links';
  return partitioned.length === broken.length ? 'partition' : 'partition-and-cuts';
}

/** Finds how a partition or cut links prevent a decision although enough nodes are available. */
export function separationOf(settings: FaultSettings, able: AvailableNodes): Obstacle | null {
  const hears = (from: LabelledNode, to: LabelledNode): boolean => canReach(settings, from.node, to.node);
  const { proposers, acceptors, learners, clients, acceptorCount, quorum } = able;
  const answering = (proposer: LabelledNode): readonly LabelledNode[] =>
    acceptors.filter((acceptor) => hears(proposer, acceptor) && hears(acceptor, proposer));
  const capable = proposers.filter((proposer) => answering(proposer).length >= quorum);
  if (capable.length === 0) {
    const reach = proposers.map((proposer) => ({ label: proposer.label, reaches: labelsOf(answering(proposer)) }));
    const barrier = able.quorumBarrier;
    return { kind: 'proposers-separated', barrier, reach, total: acceptorCount, needed: quorum };
  }
  const learns = (learner: LabelledNode): boolean =>
    acceptors.filter((acceptor) => hears(acceptor, learner)).length >= quorum ||
    capable.some((proposer) => hears(proposer, learner));
  if (learners.length > 0 && !learners.some(learns)) {
    const barrier = barrierBetween(settings, learners, [...acceptors, ...capable]);
    return { kind: 'learners-separated', barrier, learners: labelsOf(learners) };
  }
  const submits = (client: LabelledNode): boolean => capable.some((proposer) => hears(client, proposer));
  if (clients.length === 0 || clients.some(submits)) return null;
  const barrier = barrierBetween(settings, clients, capable);
  return { kind: 'clients-separated', barrier, proposers: labelsOf(capable) };
}

export const labelsOf = (nodes: readonly { readonly label: string }[]): readonly string[] =>
  nodes.map(({ label }) => label);
