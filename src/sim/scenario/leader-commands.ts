/**
 * Shortcut commands that run a whole leader election, so that a scenario about something else need not deliver each
 * election message.
 */
import { requestRejected } from '../../schema/session.js';
import type { NodeId } from '../../paxos/ballot.js';
import { selectByPaxosProtocol } from '../../paxos/configuration.js';
import type { MessageType } from '../../paxos/message.js';
import { replicasOf } from '../../paxos/settings/log-settings.js';
import { isDown, nodeOfProcess, processKeyOf } from '../world/nodes.js';
import type { Datagram } from '../world/process.js';
import { deliverMessage, dropMessage, expirePendingTimer } from '../world/manual-world.js';
import {
  describeNewRecords,
  type CommandResult,
  impossibleNow,
  type ScenarioCluster,
  type ScenarioCommand,
  type ScenarioState,
  unknownNodeReason,
} from './scenario-world.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import type { Timer } from '../../paxos/effect.js';

/**
 * Commands that run a leader election, completely or up to a certain point. In `lead r2 with r1`, r2 is the candidate,
 * and the nodes after "with" are the voters. By default, all running nodes are voters. Election messages to and from
 * other nodes are dropped.
 */
export const leaderCommands: { readonly [name: string]: ScenarioCommand } = {
  // `found p1 with a1,a2` makes p1 the founder of a new atomic broadcast, with a1 and a2 as the voting acceptors.
  found: (scenario, cluster, words) =>
    electionCommand(scenario, cluster, words, ({ bootstrap }, election) => bootstrap(election)),
  // `campaign r2 with r1` makes r2 start phase 1, with r1 as a voter:
  // 1. r1's timers fire until r1 forgets its current leader.
  // 2. In a replicated log, r2 wins a pre-vote. In an atomic broadcast, r2 probes the acceptors until it has an active
  //    configuration.
  // 3. r2 sends its prepares, which stay in flight.
  campaign: (scenario, cluster, words) =>
    electionCommand(scenario, cluster, words, (electionSteps, election) => electionSteps.campaign(election)),
  // `lead r2 with r1` runs a whole election. r2 receives the promises and becomes leader, and r1 receives r2's first
  // heartbeat. Any accept messages from r2 stay in flight.
  lead: (scenario, cluster, words) =>
    electionCommand(
      scenario,
      cluster,
      words,
      (electionSteps, election) => electionSteps.campaign(election) ?? electionSteps.becomeLeader(election),
    ),
};

/** The steps of an election. Each step returns the reason why it failed, or null. */
type ElectionSteps = {
  readonly voters: readonly NodeId[];
  /** The nodes that may become leader; null if all may. */
  readonly allowedCandidates: readonly NodeId[] | null;
  bootstrap(election: ScenarioElection): string | null;
  campaign(election: ScenarioElection): string | null;
  becomeLeader(election: ScenarioElection): string | null;
};

/** Returns the steps of an election, or null for a protocol without leaders. */
const electionStepsOf = ({ preset: { configuration } }: ScenarioCluster): ElectionSteps | null =>
  selectByPaxosProtocol<ElectionSteps | null>(configuration, {
    decrees: () => null,
    log: (log) => ({
      voters: replicasOf(log),
      allowedCandidates: null,
      bootstrap: () => 'this command works only in a scenario that begins with "cluster broadcast"',
      campaign,
      becomeLeader,
    }),
    broadcast: () => ({
      voters: configuration.acceptors,
      allowedCandidates: configuration.proposers,
      bootstrap: bootstrapBroadcast,
      campaign: campaignInBroadcast,
      becomeLeader: becomeBroadcastLeader,
    }),
  });

/**
 * We fire a node's election timer at most this many times. The first firing may have no effect: if the node has
 * recently heard from its leader, it just restarts the timer.
 */
const electionTimeoutsMax = 3;

function electionCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  [name = '', preposition, list]: readonly string[],
  play: (electionSteps: ElectionSteps, election: ScenarioElection) => string | null,
): CommandResult {
  const electionSteps = electionStepsOf(cluster);
  if (electionSteps === null)
    return requestRejected(
      'this command needs a scenario that begins with "cluster replicas=N" or "cluster broadcast"',
    );
  const candidate = cluster.nodesByName.get(name);
  if (candidate === undefined) return requestRejected(unknownNodeReason(cluster, name));
  const named = preposition === 'with' ? (list ?? '').split(',') : null;
  if (preposition !== undefined && named === null) return requestRejected(`expected "${name} with NODE,NODE"`);
  const stranger = named?.find((each) => !cluster.nodesByName.has(each));
  if (stranger !== undefined) return requestRejected(unknownNodeReason(cluster, stranger));
  const isMeant = (node: NodeId): boolean =>
    named === null ? !isDown(cluster.world.nodes, node) : named.includes(cluster.label(node));
  if (electionSteps.allowedCandidates?.includes(nodeOfProcess(candidate)) === false) {
    return requestRejected(`${name} is not a proposer`);
  }
  const voters = electionSteps.voters.filter((node) => node !== candidate && isMeant(node));
  const reason = play(electionSteps, { cluster, candidate, voters, traceStartIndex: cluster.trace.length });
  if (reason !== null) return impossibleNow(reason);
  scenario.showsOnlyMilestones = true;
  return describeNewRecords(scenario, cluster);
}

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

const tooFewPromisesReason = ({ cluster, candidate }: ScenarioElection): string =>
  `${cluster.label(candidate)} could not become leader: its ballot did not get promises from a quorum`;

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

function dropMessages({ world }: ScenarioCluster, isGone: (datagram: Datagram) => boolean): void {
  for (const datagram of world.inFlight.filter(isGone)) dropMessage(world, datagram);
}

// The functions below run the election commands in an atomic broadcast, where proposers lead and acceptors vote.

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

// An election in progress: candidate, voters, and what has happened since it began.

type ScenarioElection = {
  readonly cluster: ScenarioCluster;
  readonly candidate: NodeId;
  readonly voters: readonly NodeId[];
  /** Length of the trace when the election began. */
  readonly traceStartIndex: number;
};

/**
 * Whether the node (by default the candidate) has emitted an effect of this type since the election began. 'scout'
 * means that it started phase 1, and 'adopted' that it became leader.
 */
const hasEffect = (
  { cluster, candidate, traceStartIndex }: ScenarioElection,
  type: 'scout' | 'adopted' | 'configured',
  node = candidate,
): boolean =>
  cluster.trace
    .slice(traceStartIndex)
    .some((record) => isStepOf(cluster, record, node) && record.effects.some((effect) => effect.type === type));

/** Whether the node currently follows no leader, judging by its last leader change in the trace. */
function hasNoLeader(cluster: ScenarioCluster, node: NodeId): boolean {
  const last = cluster.trace.findLast(
    (record): record is StepRecord =>
      isStepOf(cluster, record, node) &&
      (record.input.type === 'boot' || record.effects.some(({ type }) => type === 'leader-changed')),
  );
  const word = last?.effects.findLast((effect) => effect.type === 'leader-changed');
  return word === undefined || word.ballot === null;
}

/** Fires the timer of this type. Returns false if the node has none. */
function expireTimerOfType({ world }: ScenarioCluster, node: NodeId, type: Timer['type']): boolean {
  const next = world.timers.find((pending) => pending.node === node && pending.timer.type === type);
  if (next !== undefined) expirePendingTimer(world, next);
  return next !== undefined;
}

const isStepOf = ({ world }: ScenarioCluster, record: TraceRecord, place: NodeId): record is StepRecord =>
  record.kind === 'step' && processKeyOf(world.nodes, record.node, record.incarnation) === place;
