/** How `campaign` and `lead` run an election in a replicated log. */
import type { NodeId } from '../../../../paxos/ballot.js';
import type { MessageType } from '../../../../paxos/message.js';
import { replicasOf } from '../../../../paxos/settings/log-settings.js';
import type { Datagram } from '../../../../sim/world/process.js';
import { deliverMessage } from '../../../../sim/world/manual-world.js';
import type { ScenarioCluster } from '../../../../sim/scenario/scenario-world.js';
import {
  dropMessages,
  type ElectionSteps,
  expireTimerOfType,
  hasEffect,
  hasNoLeader,
  type ScenarioElection,
  tooFewPromisesReason,
} from '../../../../sim/scenario/election.js';
import type { LogSettings } from '../../../../paxos/settings/log-settings.js';

export const logElectionSteps = (log: LogSettings): ElectionSteps => ({
  voters: replicasOf(log),
  allowedCandidates: null,
  bootstrap: () => 'this command works only in a scenario that begins with "cluster broadcast"',
  campaign,
  becomeLeader,
});

/**
 * We fire a node's election timer at most this many times. The first firing may have no effect: if the node has
 * recently heard from its leader, it just restarts the timer.
 */
const electionTimeoutsMax = 3;

function campaign(election: ScenarioElection): string | null {
  const { cluster, candidate, voters } = election;
  const { inFlight } = cluster.world;
  for (const voter of voters) {
    const before = new Set(inFlight);
    if (!expireElectionTimer(cluster, voter, () => hasNoLeader(cluster, voter)))
      return `cannot start an election, because ${cluster.label(voter)} still believes that the leader is alive`;
    // The voter's election timeout also made it send pre-vote requests of its own. Drop them, so that the voter cannot
    // become a rival candidate.
    dropMessages(cluster, (datagram) => !before.has(datagram));
  }
  // Whether the message is a pre-vote of the candidate.
  const isOwn = ({ from, message }: (typeof inFlight)[number]): boolean =>
    from === candidate && message.type === 'pre-vote';
  const isAsking = (): boolean => inFlight.some(isOwn) || hasEffect(election, 'scout');
  if (!expireElectionTimer(cluster, candidate, isAsking))
    return (
      `${cluster.label(candidate)} did not start an election. ` +
      'Choose a replica that is running, is a member of the cluster, and is a follower'
    );
  deliverElectionMessages(election, ['pre-vote', 'pre-vote-reply']);
  return hasEffect(election, 'scout')
    ? null
    : `${cluster.label(candidate)} could not start phase 1. It first asked the other replicas ` +
        'whether a new leader is needed (a pre-vote), and too few said yes';
}

function becomeLeader(election: ScenarioElection): string | null {
  deliverElectionMessages(election, ['slot-prepare', 'slot-promise']);
  if (!hasEffect(election, 'adopted')) return tooFewPromisesReason(election);
  deliverElectionMessages(election, ['heartbeat', 'replica-status']);
  return null;
}

/** Fires the election timeout until the condition holds. */
function expireElectionTimer(cluster: ScenarioCluster, node: NodeId, isSo: () => boolean): boolean {
  for (let count = 0; count < electionTimeoutsMax && !isSo(); count++) {
    if (!expireTimerOfType(cluster, node, 'election-timeout')) return false;
  }
  return isSo();
}

/**
 * Delivers messages of these types between the candidate and the voters. The candidate's messages to and from other
 * nodes are lost.
 */
function deliverElectionMessages(
  { cluster, candidate, voters }: ScenarioElection,
  types: readonly MessageType[],
): void {
  const { inFlight } = cluster.world;
  const isMeant = isCandidateMessage(candidate, types);
  const other = ({ from, to }: Datagram): NodeId => (from === candidate ? to : from);
  const isNext = (datagram: Datagram): boolean => isMeant(datagram) && voters.includes(other(datagram));
  for (let next = inFlight.find(isNext); next !== undefined; next = inFlight.find(isNext)) {
    deliverMessage(cluster.world, next);
  }
  dropMessages(cluster, isMeant);
}

const isCandidateMessage =
  (candidate: NodeId, types: readonly MessageType[]) =>
  ({ from, to, message }: Datagram): boolean =>
    types.includes(message.type) && (from === candidate || to === candidate);
