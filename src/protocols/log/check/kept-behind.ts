/** Which replicas the faults in force keep from catching up. The outcome `available` does not wait for them. */
import { mayLose } from '../../../checker/progress/link-conditions.js';
import { arePartitioned } from '../../../faults/rules.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { linksOf } from '../../../views/cluster/links.js';
import { type ClusterView, currentConfiguration, type NodeView } from '../../../views/trace/node-view.js';

/** Whether none of the replicas that are `behind` can get the missing slots, except by luck. */
export function areCutOff(behind: readonly NodeView[], view: ClusterView): boolean {
  const links = linksOf(view);
  const ahead = [...view.nodes.values()].filter((each) => each.roles.includes('replica') && !behind.includes(each));
  const voters = view.logView === null ? null : currentConfiguration(view.logView);
  const mayLead = ({ node }: NodeView): boolean => {
    if (voters === null) return false;
    const reached = voters.members.filter((voter) => links.answers(node, voter.node, ['slot-accept', 'slot-accepted']));
    return reached.length >= Math.max(voters.quorums.phase1, voters.quorums.phase2);
  };
  const mayLearn = ({ node }: NodeView): boolean =>
    ahead.some(
      ({ node: from, isLeader }) =>
        links.answers(node, from, ['catch-up', 'decisions']) ||
        (isLeader && links.passes(from, node, 'slot-accept') && links.passes(from, node, 'heartbeat')),
    );
  // A new leader recovers the slots from the votes of a quorum.
  const awaitsElection = !ahead.some(mayLead) && behind.some(mayLead);
  return !awaitsElection && !behind.some(mayLearn);
}

/** Whether a fault acts on this replica, its disk or one of its links to other replicas. */
export function isUnderFault({ node, processState, nodeFaults }: NodeView, view: ClusterView): boolean {
  if (processState === 'paused' || (nodeFaults['slow-disk']?.delayMs ?? 0) > 0) return true;
  const { rules = [], groups = [] } = view.faultSettings ?? {};
  const hindrances = rules.filter((rule) => mayLose(rule) || rule.delayMaxMs > 0);
  const isHindered = (from: NodeId, to: NodeId): boolean =>
    arePartitioned(groups, from, to) ||
    hindrances.some((rule) => (rule.from ?? from) === from && (rule.to ?? to) === to);
  return [...view.nodes.values()]
    .filter((peer) => peer.node !== node && peer.roles.includes('replica'))
    .some((peer) => isHindered(node, peer.node) || isHindered(peer.node, node));
}
