/**
 * Shortcut commands that run a whole leader election, so that a scenario about something else need not deliver each
 * election message.
 */
import { requestRejected } from '../../schema/session.js';
import type { NodeId } from '../../paxos/ballot.js';
import { isDown, nodeOfProcess } from '../world/nodes.js';
import {
  describeNewRecords,
  type CommandResult,
  impossibleNow,
  type ScenarioCluster,
  type ScenarioState,
  unknownNodeReason,
} from './scenario-world.js';
import type { ElectionSteps } from './election.js';
import type { MoveOf } from './move.js';

/**
 * Runs a leader election, completely or up to a certain point. In `lead r2 with r1`, r2 is the candidate, and the nodes
 * after "with" are the voters. Election messages to and from other nodes are dropped.
 * - `found` makes the candidate the founder of a new atomic broadcast, with the voters as its acceptors.
 * - `campaign` fires the voters' timers until they forget their leader. The candidate then wins a pre-vote (log) or
 *   probes the acceptors (broadcast), and sends its prepares, which stay in flight.
 * - `lead` goes on until the voters have the new leader's first heartbeat. Its accept messages stay in flight.
 */
export function electionCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  { type, node: name, voters: named }: MoveOf<'found' | 'campaign' | 'lead'>,
  electionSteps: ElectionSteps | null,
): CommandResult {
  if (electionSteps === null)
    return requestRejected(
      'this command needs a scenario that begins with "cluster replicas=N" or "cluster broadcast"',
    );
  const candidate = cluster.nodesByName.get(name);
  if (candidate === undefined) return requestRejected(unknownNodeReason(cluster, name));
  const stranger = named?.find((each) => !cluster.nodesByName.has(each));
  if (stranger !== undefined) return requestRejected(unknownNodeReason(cluster, stranger));
  const isMeant = (node: NodeId): boolean =>
    named === null ? !isDown(cluster.world.nodes, node) : named.includes(cluster.label(node));
  if (electionSteps.allowedCandidates?.includes(nodeOfProcess(candidate)) === false) {
    return requestRejected(`${name} is not a proposer`);
  }
  const voters = electionSteps.voters.filter((node) => node !== candidate && isMeant(node));
  const election = { cluster, candidate, voters, traceStartIndex: cluster.trace.length };
  const reason =
    type === 'found'
      ? electionSteps.bootstrap(election)
      : (electionSteps.campaign(election) ?? (type === 'lead' ? electionSteps.becomeLeader(election) : null));
  if (reason !== null) return impossibleNow(reason);
  scenario.showsOnlyMilestones = true;
  return describeNewRecords(scenario, cluster);
}
