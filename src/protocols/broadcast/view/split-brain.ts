/**
 * Detects the risk of a split brain. An acceptor that loses its disk also loses the configuration. A quorum of these
 * acceptors could start a second broadcast and decide other values.
 */
import { type ClusterView, currentConfiguration, isAlive } from '../../../views/trace/node-view.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { nodeInGroup } from '../../../paxos/settings/groups.js';

/**
 * Returns how many more acceptors can safely lose their disks. A quorum of acceptors with empty disks could start a
 * second, independent broadcast. Returns null if the number is unknown, or if the run is not an atomic broadcast.
 */
export function tolerableAcceptorFailures(cluster: ClusterView): number | null {
  const unconfigured = acceptorsWithoutConfiguration(cluster);
  return unconfigured === null ? null : Math.max(0, phase1QuorumSize(cluster) - 1 - unconfigured.size);
}

/**
 * Whether wiping this acceptor's disk risks a split brain. A wiped acceptor forgets the membership configuration. If a
 * quorum of acceptors has no configuration, that quorum could start a second, independent broadcast.
 */
export function couldStartSecondBroadcast(cluster: ClusterView, node: NodeId): boolean {
  const unconfigured = acceptorsWithoutConfiguration(cluster);
  return unconfigured !== null && unconfigured.add(node).size >= phase1QuorumSize(cluster);
}

const phase1QuorumSize = ({ logView }: ClusterView): number => logView?.settings.quorums.phase1 ?? 1;

/**
 * Returns the acceptors that lack the current membership configuration, or null if that is unknown. Checks every
 * possible acceptor, including those that were never started.
 */
function acceptorsWithoutConfiguration({ logView, nodes, preset }: ClusterView): Set<NodeId> | null {
  const multicast = preset?.configuration.multicast;
  const configuration = logView === null ? null : currentConfiguration(logView);
  if (multicast === undefined || configuration === null) return null;
  const unconfigured = new Set<NodeId>();
  for (let id = 1; id <= multicast.acceptorsMax; id++) {
    const node = nodeInGroup('acceptors', id);
    const view = nodes.get(node);
    if (view?.processState === 'unheard') return null;
    const seat = configuration.members.find((member) => member.node === node);
    const hasDisk = view !== undefined && (preset?.storage === 'disk' || isAlive(view));
    const holdsConfiguration =
      view?.replica?.configurationNumber === configuration.number && view.replica.diskId === seat?.disk;
    if (!hasDisk || !holdsConfiguration) unconfigured.add(node);
  }
  return unconfigured;
}
