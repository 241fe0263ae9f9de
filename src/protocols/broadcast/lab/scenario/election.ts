/** How `found`, `campaign` and `lead` run an election in an atomic broadcast: proposers lead, and acceptors vote. */
import type { MessageType } from '../../../../paxos/message.js';
import type { Datagram } from '../../../../sim/world/process.js';
import { deliverMessage, dropMessage } from '../../../../sim/world/manual-world.js';
import {
  type ElectionSteps,
  expireTimerOfType,
  hasEffect,
  hasNoLeader,
  type ScenarioElection,
  tooFewPromisesReason,
} from '../../../../sim/scenario/election.js';
import type { ClusterLayout } from '../../../../paxos/layout.js';

export const broadcastElectionSteps = ({ acceptors, proposers }: ClusterLayout): ElectionSteps => ({
  voters: acceptors,
  allowedCandidates: proposers,
  bootstrap: bootstrapBroadcast,
  campaign: campaignInBroadcast,
  becomeLeader: becomeBroadcastLeader,
});

/**
 * Maximum number of times that `campaignInBroadcast` fires an acceptor's status timer. After several firings without a
 * message from its leader, the acceptor forgets the leader.
 */
const acceptorStatusesMax = 6;
/** `bootstrapBroadcast` gives up after it has fired the candidate's probe timer this many times. */
const acceptorProbesMax = 16;

const discoveryMessageTypes: readonly MessageType[] = ['acceptor-probe', 'acceptor-status', 'catch-up', 'decisions'];

/**
 * Bootstraps an atomic broadcast. The candidate probes the voters, and makes them the members of the first
 * configuration. If a configuration already exists, the candidate only learns it. Leftover probes and replies are
 * dropped. Returns an error text, or null on success.
 */
function bootstrapBroadcast(election: ScenarioElection): string | null {
  const { cluster, candidate, voters } = election;
  const before = new Set(cluster.world.inFlight);
  const isFounded = (): boolean =>
    hasEffect(election, 'configured') || voters.every((voter) => hasEffect(election, 'configured', voter));
  for (let rolls = 0; rolls < acceptorProbesMax && !isFounded(); rolls++) {
    if (!expireTimerOfType(cluster, candidate, 'acceptor-probe')) break;
    deliverBroadcastElection(election, before, discoveryMessageTypes, isFounded);
  }
  dropNewMessages(election, before, discoveryMessageTypes);
  return isFounded()
    ? null
    : `${cluster.label(candidate)} could not set up the cluster, because too few acceptors agreed to be its members`;
}

/**
 * Starts a campaign in an atomic broadcast. An acceptor does not help to elect a new leader while it follows the old
 * one. So we first fire the timer of each acceptor in `voters` until it gives up on the old leader. Then we fire the
 * candidate's timers until it sends its prepares.
 *
 * Returns an error text, or null on success.
 */
function campaignInBroadcast(election: ScenarioElection): string | null {
  const { cluster, candidate, voters } = election;
  const inFlight = new Set(cluster.world.inFlight);
  for (const voter of voters) {
    for (let words = 0; words < acceptorStatusesMax && !hasNoLeader(cluster, voter); words++)
      expireTimerOfType(cluster, voter, 'acceptor-status');
    if (!hasNoLeader(cluster, voter))
      return `cannot start an election, because ${cluster.label(voter)} still believes that the leader is alive`;
  }
  dropNewMessages(election, inFlight, discoveryMessageTypes);
  for (let rolls = 0; rolls < acceptorProbesMax && !hasEffect(election, 'scout'); rolls++) {
    if (!expireTimerOfType(cluster, candidate, 'acceptor-probe')) break;
    deliverBroadcastElection(election, inFlight, discoveryMessageTypes);
    dropNewMessages(election, inFlight, discoveryMessageTypes);
  }
  return hasEffect(election, 'scout')
    ? null
    : `${cluster.label(candidate)} did not start phase 1, because it found too few available acceptors`;
}

/** Completes the election: delivers the candidate's prepares, the voters' promises and the first heartbeat. */
function becomeBroadcastLeader(election: ScenarioElection): string | null {
  const isAsked = ({ from, message }: Datagram): boolean =>
    from === election.candidate && message.type === 'slot-prepare';
  const others = new Set(election.cluster.world.inFlight.filter((datagram) => !isAsked(datagram)));
  const types: readonly MessageType[] = ['slot-prepare', 'slot-promise', 'heartbeat'];
  deliverBroadcastElection(election, others, types);
  dropNewMessages(election, others, types);
  return hasEffect(election, 'adopted') ? null : tooFewPromisesReason(election);
}

/**
 * Delivers messages between the candidate and the voters until `isOver` returns true. The messages in `before` stay in
 * flight.
 */
function deliverBroadcastElection(
  election: ScenarioElection,
  before: ReadonlySet<Datagram>,
  types: readonly MessageType[],
  isOver: () => boolean = () => false,
): void {
  const { cluster, candidate, voters } = election;
  const { inFlight } = cluster.world;
  const isNext = (datagram: Datagram): boolean => {
    const { from, to, message } = datagram;
    const isBetween = (from === candidate && voters.includes(to)) || (to === candidate && voters.includes(from));
    return isBetween && types.includes(message.type) && !before.has(datagram);
  };
  for (let next = inFlight.find(isNext); next !== undefined && !isOver(); next = inFlight.find(isNext)) {
    deliverMessage(cluster.world, next);
  }
}

function dropNewMessages(
  { cluster }: ScenarioElection,
  before: ReadonlySet<Datagram>,
  types: readonly MessageType[],
): void {
  const isGone = (datagram: Datagram): boolean => types.includes(datagram.message.type) && !before.has(datagram);
  for (const datagram of cluster.world.inFlight.filter(isGone)) dropMessage(cluster.world, datagram);
}
