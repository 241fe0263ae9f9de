/** Sentences that say what blocks a decree or a log: unavailable nodes, duelling leaders, partitions and cut links. */
import { arePartitioned } from '../../faults/rules.js';
import type { FaultSettings } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import { getOrAdd } from '../../paxos/update.js';
import type { ClusterView } from '../../views/trace/node-view.js';
import { formatQuantity, formatList } from '../../views/words/words.js';

/** The dashboard looks for these phrases in a status sentence to tell why the cluster is stuck. */
export const obstacleWords = {
  noLeader: 'there is no leader yet',
  noWinner: 'Paxos cannot start until a node wins the election',
  noValue: 'no client has a value to submit',
  noQuorum: 'a quorum needs',
} as const;

/** Whether `sentence`, which explains why the cluster is blocked, names the given cause. */
export const isObstacle = (sentence: string | null, obstacle: keyof typeof obstacleWords): boolean =>
  sentence?.includes(obstacleWords[obstacle]) === true;

/** The available nodes by role. A partition or cut links may still separate them. */
export type AvailableNodes = {
  readonly proposers: readonly LabelledNode[];
  readonly acceptors: readonly LabelledNode[];
  readonly learners: readonly LabelledNode[];
  readonly clients: readonly LabelledNode[];
  /** Number of acceptors, including those that are not running. */
  readonly acceptorCount: number;
  readonly quorum: number;
};

type LabelledNode = { readonly node: NodeId; readonly label: string };

/** A node, and the reason why it is unavailable; null if it is available. */
export type NodeStatus = { readonly label: string; readonly why: string | null };

/** Example: "r1 and r3 are down, r4 is paused". */
export function silentNodesText(nodes: readonly NodeStatus[]): string {
  const byReason = new Map<string, string[]>();
  for (const { label, why } of nodes) if (why !== null) getOrAdd(byReason, why, () => []).push(label);
  return [...byReason]
    .map(([why, labels]) => `${formatList(labels)} ${labels.length === 1 ? 'is' : 'are'} ${why}`)
    .join(', ');
}

/** Example: "p1 and p2 keep interrupting each other with higher ballots (7 ballots so far)". */
export function duelText(view: ClusterView, rivals: ReadonlySet<NodeId>, ballots: number): string {
  const labels = [...rivals].sort((a, b) => a - b).map((node) => labelInView(view, node));
  const count = formatQuantity(ballots, 'ballot');
  return `${formatList(labels)} keep interrupting each other with higher ballots (${count} so far)`;
}

/** Returns a node's label. If `nodes` lacks the node, makes up a label from its id: "r3" for a log, else "n3". */
export const labelInView = ({ nodes, logView }: ClusterView, node: NodeId): string =>
  nodes.get(node)?.label ?? `${logView === null ? 'n' : 'r'}${node}`;

/** Whether some messages from one node to the other can arrive. */
export function canReach({ rules, groups }: FaultSettings, from: NodeId, to: NodeId): boolean {
  if (arePartitioned(groups, from, to)) return false;
  return !rules.some(
    (rule) =>
      rule.lossRatio >= 1 &&
      rule.types === null &&
      (rule.from === null || rule.from === from) &&
      (rule.to === null || rule.to === to),
  );
}

export const allMessagesLostSentence = ({ lossRatio }: ClusterView): string | null =>
  lossRatio >= 1 ? 'all messages are lost (loss 100 %)' : null;

export const barrierText = ({ groups }: FaultSettings): string => (groups.length > 0 ? 'the partition' : 'cut links');

/**
 * Explains how a partition or cut links prevent a decision although enough nodes are available. Returns null if they do
 * not prevent it.
 */
export function partitionedSentence(settings: FaultSettings, able: AvailableNodes): string | null {
  const hears = (from: LabelledNode, to: LabelledNode): boolean => canReach(settings, from.node, to.node);
  const { proposers, acceptors, learners, clients, acceptorCount, quorum } = able;
  const answering = (proposer: LabelledNode): readonly LabelledNode[] =>
    acceptors.filter((acceptor) => hears(proposer, acceptor) && hears(acceptor, proposer));
  const cause = barrierText(settings);
  const capable = proposers.filter((proposer) => answering(proposer).length >= quorum);
  if (capable.length === 0) {
    const each = proposers.map((proposer) => `${proposer.label} reaches ${labelsText(answering(proposer))}`);
    const needs = `${quorum} of ${formatQuantity(acceptorCount, 'acceptor')}`;
    return `because of ${cause}, no proposer can reach a quorum (${needs}): ${each.join(', ')}`;
  }
  const learns = (learner: LabelledNode): boolean =>
    acceptors.filter((acceptor) => hears(acceptor, learner)).length >= quorum ||
    capable.some((proposer) => hears(proposer, learner));
  if (!learners.some(learns))
    return `because of ${cause}, no learner (${labelsText(learners)}) can receive a quorum of votes`;
  const submits = (client: LabelledNode): boolean => capable.some((proposer) => hears(client, proposer));
  if (clients.length === 0 || clients.some(submits)) return null;
  return (
    `because of ${cause}, only ${labelsText(capable)} can reach a quorum. But no client can reach ` +
    (capable.length === 1 ? 'that proposer' : 'those proposers')
  );
}

const labelsText = (nodes: readonly LabelledNode[]): string =>
  nodes.length === 0 ? 'no acceptor' : formatList(nodes.map(({ label }) => label));
