/** What lost disks mean for a cluster. The question before a wipe, the Try row, H and the checker's obstacle ask here. */
import { isHosted, singleDecreeQuorums } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import {
  type ClusterView,
  currentConfiguration,
  hasLostVote,
  type LogClusterView,
  type NodeView,
} from '../trace/node-view.js';
import { lacksRule } from './lacks-rule.js';

export type DiskLoss = {
  /** The nodes that have lost their say with their disks. */
  readonly nodes: readonly [NodeView, ...NodeView[]];
  /**
   * - 'repairable': a membership change lets each of them vote again
   * - 'tolerated': they never vote again, and the others suffice
   * - 'too-few': the others are no quorum
   * - 'no-cluster': only the first replica could create the cluster, and it no longer may
   */
  readonly outlook: 'repairable' | 'tolerated' | 'too-few' | 'no-cluster';
};

/** Returns null if no node has lost its say. With `wiping`, tells what would be if that node lost its disk too. */
export function diskLossOf(cluster: ClusterView, wiping?: NodeView): DiskLoss | null {
  const { logView, nodes, preset } = cluster;
  // What another's program does without its disk is up to that program.
  if (preset === null || isHosted(preset.configuration)) return null;
  const isWiping = ({ node }: NodeView): boolean => node === wiping?.node;
  const [first, ...others] = [...nodes.values()].filter(
    (node) => hasLostVote(node, cluster) || (isWiping(node) && hasSay(node, cluster)),
  );
  const lost: DiskLoss['nodes'] | null = first === undefined ? null : [first, ...others];
  // Without a disk, what a node has stored ends with its process.
  const kept = [...nodes.values()].filter(
    (node) => !isWiping(node) && (preset.storage !== 'memory' || node.exitReason === null),
  );
  const left = kept.filter((node) => !lost?.includes(node));
  if (lost !== null && !isQuorum(left, preset.configuration, cluster)) return { nodes: lost, outlook: 'too-few' };
  const seed = [...nodes.values()].find(
    ({ node, roles }) => roles.includes('replica') && node === logView?.settings.members[0],
  );
  const isSeedWiped = seed !== undefined && (!seed.hasOriginalDisk || isWiping(seed));
  if (isSeedWiped && !mayKnowMembers(kept, cluster)) return { nodes: [seed], outlook: 'no-cluster' };
  return lost && { nodes: lost, outlook: lost[0].roles.includes('replica') ? 'repairable' : 'tolerated' };
}

/** The command that makes a replica a member again, with its new disk. */
export const repairCommand = ({ label }: Pick<NodeView, 'label'>): string => `members remove ${label} add ${label}`;

const membersOf = (log: LogClusterView): readonly number[] =>
  currentConfiguration(log)?.members.map(({ node }) => node) ?? [];

const hasSay = ({ node, roles }: NodeView, { logView }: ClusterView): boolean =>
  logView === null ? roles.includes('acceptor') || roles.includes('proposer') : membersOf(logView).includes(node);

function isQuorum(left: readonly NodeView[], configuration: ClusterLayout, { logView }: ClusterView): boolean {
  const countOf = (ids: readonly number[]): number => left.filter(({ node }) => ids.includes(node)).length;
  if (logView === null) {
    const { proposers, acceptors } = configuration;
    const { phase1, phase2 } = singleDecreeQuorums(configuration);
    return countOf(proposers) > 0 && countOf(acceptors) >= Math.max(phase1, phase2);
  }
  const { phase1, phase2 } = currentConfiguration(logView)?.quorums ?? logView.settings.quorums;
  // A leader has its promises, so it needs only votes.
  return countOf(membersOf(logView)) >= (left.some(({ isLeader }) => isLeader) ? phase2 : Math.max(phase1, phase2));
}

/** Whether the list of members has served an election, is on one of these nodes or on its way, or can be made anew. */
function mayKnowMembers(kept: readonly NodeView[], { preset, activity, logView }: ClusterView): boolean {
  // Counts do not show the configurations, and a broken replica may make a list that a correct one may not.
  if (preset?.trace === 'counters' || lacksRule(preset)) return true;
  // A list that has been made may be on its way unseen.
  const seesMessages = activity !== null && preset?.trace !== 'decisions';
  if (logView?.ballot != null || (!seesMessages && logView?.configurations[0] !== undefined)) return true;
  return (
    kept.some(({ replica, promisedBallot }) => replica?.configurationNumber != null || promisedBallot !== null) ||
    [...(activity?.flights() ?? [])].some(({ message, copies }) => copies > 0 && message.type === 'join-reply')
  );
}
