/**
 * A randomized fault test ("schedule") for a replicated log. It alternates between faults and recovery. First, random
 * faults happen while clients send requests. Then the faults end. Sometimes one or two replicas stay faulty, if the
 * others can form quorums without them.
 *
 * The test passes if:
 * - every client gets its answers,
 * - all healthy replicas have the same log, and
 * - all healthy voting members follow the same leader.
 */
import type { NodeId } from '../../../../paxos/ballot.js';
import { isMembersOperation, parseMembershipChange } from '../../core/membership/membership.js';
import { logSettingsOf } from '../../../../paxos/layout.js';
import { joinSends } from '../../../../paxos/joined-sends.js';
import { type LogSettings, replicasOf } from '../../../../paxos/settings/log-settings.js';
import { majorityQuorums } from '../../../../paxos/quorum.js';
import { hashNumbers, type Random, seededRandom } from '../../../../faults/random.js';
import { type Preset, withoutNarration } from '../../../../schema/preset.js';
import type { WorldOptions } from '../../../../sim/world/nodes.js';
import { drawFaultRules, pick } from '../../../../sim/schedules/faults.js';
import { canFormQuorums, findVoterWithoutLeader, configurationsInUse } from './voters.js';
import {
  delayOneMessageType,
  drawFewestReplicas,
  injectPermanentFaults,
  pauseLeaderAndLoseMembers,
  proposeFromClients,
  memberRemovalCommand,
  stopReplicasExcept,
} from './permanent-faults.js';
import {
  defaultLogProfile,
  drawCrash,
  injectLogFault,
  type LogFaultContext,
  type LogFaultProfile,
  operationsOf,
  proposeOperation,
} from './log-faults.js';
import { LogProgress } from './progress.js';
import {
  eventsMax,
  type FinalPhase,
  phaseOutcome,
  runFaultRounds,
  type ScheduleOutcome,
  endsWithMinimalQuorum,
  recoveryLimits,
} from '../../../../sim/schedules/rounds.js';
import { survivorRecoveryMaxMs } from '../../../../sim/schedules/fewest-nodes.js';

export type LogScheduleOptions = WorldOptions & {
  readonly logProfile?: LogFaultProfile;
  /** The test keeps adding rounds of faults and recovery until it has produced at least this many events. */
  readonly eventsMin?: number;
};

export function runLogSchedule(options: LogScheduleOptions): ScheduleOutcome {
  const random = seededRandom(hashNumbers(options.seed, 0x10c));
  const { logProfile: drawsFrom = defaultLogProfile } = options;
  const joins = options.joinSends ?? (hasHighLoad(options.seed, drawsFrom) ? joinSends : null);
  const withSyncs = joins === null ? drawsFrom : withSlowSyncs(drawsFrom);
  // A permanent fault may leave too few members for the new election that the round on slow links needs.
  const profile = hasPermanentFaults(options.seed, drawsFrom) ? { ...withSyncs, runsPerSlowLinks: 0 } : withSyncs;
  const preset = drawPreset(random, options.preset, profile);
  const logSettings = logSettingsOf(preset.configuration);
  const progress = new LogProgress(preset.clients);
  const operations = operationsOf(preset);
  return runFaultRounds<LogFaultContext>(joins === null ? options : { ...options, joinSends: joins }, {
    random,
    preset,
    profile,
    fold: (record) => progress.fold(record),
    faultContextOf: (faultContext) => {
      const hasLargeValues = random.between(1, profile.runsPerLargeValues) === 1;
      return { ...faultContext, profile, logSettings, progress, operations, hasLargeValues };
    },
    injectFault: injectLogFault,
    restartsDuringFaults: true,
    drawHealthyNodes,
    awaitRecovery: (logFaultContext, healthyNodes) => {
      const healed = awaitRecovery(logFaultContext, healthyNodes, true);
      if (healed.unfinishedWork !== null || !healed.mustFinish || !hasPermanentFaults(options.seed, drawsFrom))
        return healed;
      const its = seededRandom(hashNumbers(options.seed, healed.events));
      if (hasLongDelay(options.seed)) {
        const linkDelayMs = delayOneMessageType(logFaultContext, healthyNodes, its);
        return linkDelayMs === null ? healed : awaitRecovery({ ...logFaultContext, linkDelayMs }, healthyNodes, true);
      }
      const remaining = (shouldPauseLeader(options.seed) ? pauseLeaderAndLoseMembers : injectPermanentFaults)(
        logFaultContext,
        healthyNodes,
        its,
      );
      return remaining === null ? healed : awaitRecovery(logFaultContext, remaining, false);
    },
    proposeMore: (logFaultContext) => {
      for (let more = random.between(1, 6); more > 0; more--) proposeOperation(logFaultContext);
    },
    faultRoundsMax: 20,
    ...(endsWithMinimalQuorum(options.seed, drawsFrom.runsPerMinimalQuorum)
      ? { finalPhase: createFinalPhase(options.seed) }
      : {}),
  });
}

function createFinalPhase(seed: number): FinalPhase<LogFaultContext> {
  const random = seededRandom(hashNumbers(seed, 0x1ef7));
  return {
    drawSurvivors: (logFaultContext) => drawFewestReplicas(logFaultContext, random),
    awaitSurvivorRecovery: (logFaultContext, survivors) => {
      const { world, preset } = logFaultContext;
      stopReplicasExcept(logFaultContext, survivors, random);
      const answered = awaitSurvivorRecovery(logFaultContext, survivors);
      const memberChange = memberRemovalCommand(logFaultContext, survivors);
      if (answered.unfinishedWork !== null || memberChange === null || random.between(0, 1) === 0) return answered;
      const clients = preset.configuration.clients.filter((client) => survivors.has(client));
      world.propose(pick(random, clients), memberChange, null);
      const changed = awaitSurvivorRecovery(logFaultContext, survivors);
      if (changed.unfinishedWork !== null)
        return { ...changed, unfinishedWork: `after the request "${memberChange}", ${changed.unfinishedWork}` };
      proposeFromClients(logFaultContext, clients, random);
      return awaitSurvivorRecovery(logFaultContext, survivors);
    },
  };
}

/**
 * Runs the cluster after some nodes were stopped for good, until every surviving client has its answers and every
 * surviving replica has the whole log. The survivors can reach each other, so failing to get there is a liveness
 * failure.
 */
function awaitSurvivorRecovery(
  { world, nodes, preset, progress, logSettings }: LogFaultContext,
  survivors: ReadonlySet<NodeId>,
): ScheduleOutcome {
  const sinceMs = world.nowMs();
  const clients = preset.configuration.clients.filter((node) => survivors.has(node));
  const replicas = replicasOf(logSettings).filter((node) => survivors.has(node));
  const limits = { atMs: sinceMs + survivorRecoveryMaxMs, events: world.eventCount() + 10 * eventsMax };
  world.runUntil(() => hasConverged(progress, clients, replicas), limits);
  const unfinishedWork = unfinishedWorkIn(progress, clients, replicas);
  const gone = nodes.filter((node) => !survivors.has(node));
  return phaseOutcome(world, sinceMs, { ...progressReport(progress), mustFinish: true, unfinishedWork }, gone);
}

const progressReport = ({ appliedSlots, answeredOperations }: LogProgress) => ({
  decrees: appliedSlots,
  finishedWork: `${answeredOperations} operations were answered and ${appliedSlots} slots were applied`,
});

/**
 * Whether this run simulates high load, with slow syncs and batched messages. We hash the seed, because a draw from the
 * shared random generator would shift all later random choices of the run.
 */
const hasHighLoad = (seed: number, { runsPerHighLoad }: LogFaultProfile): boolean =>
  runsPerHighLoad > 0 && hashNumbers(seed, 0xb059) % runsPerHighLoad === 0;
const highLoadSyncMaxMs = 60;
const withSlowSyncs = (profile: LogFaultProfile): LogFaultProfile => ({
  ...profile,
  syncMaxMs: Math.max(profile.syncMaxMs, highLoadSyncMaxMs),
});

const hasPermanentFaults = (seed: number, { runsPerPermanentFault }: LogFaultProfile): boolean =>
  runsPerPermanentFault > 0 && hashNumbers(seed, 0x1a57) % runsPerPermanentFault === 0;

/**
 * Chooses the kind of permanent fault: true means `pauseLeaderAndLoseMembers`. We hash the seed, because a draw from
 * the shared random generator would shift all later random choices of the run.
 */
const shouldPauseLeader = (seed: number): boolean => hashNumbers(seed, 0xa3) % 4 === 0;

/** Whether the permanent fault is `delayOneMessageType` instead. */
const hasLongDelay = (seed: number): boolean => hashNumbers(seed, 0xde1a) % 6 === 0;

/**
 * Runs until the healthy clients have their answers and the healthy replicas have the same log.
 *
 * `isWhole` means that no permanent fault loses messages. All healthy voting members must then also follow the same
 * leader. We cannot require this after such a fault, which may cut a member's link to the leader.
 */
function awaitRecovery(
  faultContext: LogFaultContext,
  healthyNodes: ReadonlySet<NodeId>,
  isWhole: boolean,
): ScheduleOutcome {
  const { world, preset, progress, logSettings } = faultContext;
  const sinceMs = world.nowMs();
  const isServed = (): boolean => {
    if (!isWhole) return true;
    const serving = configurationsInUse(world, progress);
    // There is no configuration yet, so the log still has to be bootstrapped. That requires every initial member to be
    // up.
    if (serving.length === 0) return logSettings.members.every((node) => healthyNodes.has(node));
    return canFormQuorums(world, serving, (node) => healthyNodes.has(node));
  };
  const clients = preset.configuration.clients.filter((node) => healthyNodes.has(node));
  const replicas = replicasOf(logSettings).filter((node) => healthyNodes.has(node));
  const limits = recoveryLimits(faultContext, isServed());
  const findLeaderless = (): NodeId | undefined =>
    isWhole ? findVoterWithoutLeader(world, progress, (node) => healthyNodes.has(node)) : undefined;
  world.runUntil(() => hasConverged(progress, clients, replicas) && findLeaderless() === undefined, limits);
  return phaseOutcome(world, sinceMs, {
    ...progressReport(progress),
    mustFinish: isServed(),
    unfinishedWork: unfinishedWorkIn(progress, clients, replicas) ?? describeLeaderlessNode(findLeaderless()),
  });
}

const describeLeaderlessNode = (leaderless: NodeId | undefined): string | null =>
  leaderless === undefined ? null : `node ${leaderless} does not know who the latest leader is`;

function hasConverged(progress: LogProgress, clients: readonly NodeId[], replicas: readonly NodeId[]): boolean {
  for (const client of clients) if (progress.unansweredOperationCount(client) > 0) return false;
  const [first, ...others] = replicas;
  if (first === undefined) return true;
  const { slot, historyHash } = progress.appliedStateOf(first);
  if (slot < progress.appliedSlots) return false;
  for (const node of others) {
    const applied = progress.appliedStateOf(node);
    if (applied.slot !== slot) return false;
    if (applied.historyHash !== null && historyHash !== null && applied.historyHash !== historyHash) return false;
  }
  return true;
}

function unfinishedWorkIn(
  progress: LogProgress,
  clients: readonly NodeId[],
  replicas: readonly NodeId[],
): string | null {
  if (hasConverged(progress, clients, replicas)) return null;
  const waiting = clients.find((client) => progress.unansweredOperationCount(client) > 0);
  if (waiting !== undefined)
    return `client ${waiting} never got an answer to ${progress.unansweredOperationCount(waiting)} of its requests`;
  const slotOf = (node: NodeId): number => progress.appliedStateOf(node).slot;
  const behind = replicas.filter((node) => slotOf(node) < progress.appliedSlots);
  if (behind.length === 0) return 'the replicas applied the same number of slots, but not the same commands';
  return behind
    .map((node) => `node ${node} is behind: it applied only ${slotOf(node)} of ${progress.appliedSlots} slots`)
    .join('; ');
}

/**
 * Swarm testing: each run gets its own settings and fault rates. Some rates are zero, because one kind of fault can
 * hide a bug that another kind would expose.
 */
function drawPreset(random: Random, preset: Preset, profile: LogFaultProfile): Preset {
  const { configuration } = preset;
  const log = logSettingsOf(configuration);
  const rules = drawFaultRules(random, profile);
  const crashes = Array.from({ length: random.between(0, 2) }, () => drawCrash(random, pick(random, replicasOf(log))));
  const drawn: LogSettings = {
    ...log,
    window: Math.min(log.window, pick(random, profile.windowChoices)),
    batchMax: Math.min(log.batchMax, pick(random, profile.batchMaxChoices)),
    snapshotEvery: Math.min(log.snapshotEvery, pick(random, profile.snapshotEveryChoices)),
    quorums: drawQuorums(random, log),
  };
  return {
    ...withoutNarration(preset),
    configuration: { ...configuration, log: drawn },
    rules,
    groups: [],
    crashes,
    events: [],
  };
}

/**
 * Picks the quorum sizes for a run. Some runs use Flexible Paxos: the quorum of one phase, picked at random, is a
 * majority plus one. The quorum of the other phase is just large enough to intersect it. With five members, one phase
 * then needs four members and the other needs two.
 */
export function drawQuorums(random: Random, { members, quorums }: LogSettings): LogSettings['quorums'] {
  const isUsual = random.between(0, 3) > 0 || members.length < drawnQuorumsMembersMin;
  if (isUsual) return quorums;
  const { phase1 } = majorityQuorums(members.length);
  const larger = phase1 + 1;
  const smaller = members.length + 1 - larger;
  return random.between(0, 1) === 0 ? { phase1: larger, phase2: smaller } : { phase1: smaller, phase2: larger };
}

export const drawnQuorumsMembersMin = 4;

const canShareMembership =
  (healthyNodes: ReadonlySet<NodeId>, progress: LogProgress) =>
  (node: NodeId): boolean =>
    healthyNodes.has(node) && progress.knowsMembers(node);

/**
 * Picks the nodes that are healthy once the faults have ended. Usually these are all nodes. Sometimes one or two
 * replicas stay down or isolated, but only if the rest can work without them.
 */
function drawHealthyNodes({
  world,
  random,
  profile,
  progress,
  nodes,
  logSettings,
  operations,
}: LogFaultContext): ReadonlySet<NodeId> {
  const healthyNodes = new Set(nodes);
  const serving = configurationsInUse(world, progress);
  if (!profile.canLeaveNodesDown || random.between(1, 3) > 1 || progress.isChangingMembers || serving.length === 0)
    return healthyNodes;
  for (let leaving = random.between(1, 2); leaving > 0; leaving--) {
    const node = pick(random, replicasOf(logSettings));
    healthyNodes.delete(node);
    // The healthy nodes must be able to form quorums. Also, at least one healthy node must know who the members are.
    const isServed =
      canFormQuorums(world, serving, (other) => healthyNodes.has(other)) &&
      nodes.some(canShareMembership(healthyNodes, progress));
    // If a client is going to add `node` as a member, `node` must stay healthy. A node that is down or isolated cannot
    // join, so the client would wait forever.
    const canGoOn = isServed && !operations.some((text) => addsMember(text, node));
    if (!canGoOn) healthyNodes.add(node);
  }
  return healthyNodes;
}

function addsMember(operation: string, node: NodeId): boolean {
  const parsed = isMembersOperation(operation) ? parseMembershipChange(operation) : null;
  return parsed?.ok === true && parsed.change.add.some((added) => added.node === node);
}
