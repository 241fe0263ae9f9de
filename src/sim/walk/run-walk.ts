/**
 * Runs one seeded random walk, for a replicated log or an atomic broadcast. At the end the cluster heals, and every
 * node must become quiescent.
 */
import { selectByPaxosProtocol, labelOf, logSettingsOf } from '../../paxos/configuration.js';
import type { Machine, MachineOptions } from '../../paxos/machine-options.js';
import { type LogSettings, replicasOf } from '../../paxos/settings/log-settings.js';
import { hashNumbers, type Random, seededRandom } from '../../faults/random.js';
import type { Preset } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import {
  drawNodesToStop as drawGoneOf,
  PersistedConfigurations,
} from '../../protocols/broadcast/lab/persisted-configurations.js';
import { drawQuorums } from '../../protocols/log/lab/schedule/log-schedule.js';
import { pick } from '../schedules/faults.js';
import {
  adoptLosingConfiguration,
  type BroadcastWalk,
  makeBroadcastStep,
  underreplicateConfigurations,
  startBroadcastInRareSituation,
  submitFromAllClients,
} from '../../protocols/broadcast/lab/walk.js';
import {
  VoterTracker,
  prepareNodeLoss,
  type LogWalk,
  makeLogStep,
  requestFromAllClients,
} from '../../protocols/log/lab/walk.js';
import { startLogInAccident, startLogInRareSituation } from '../../protocols/log/lab/walk-situations.js';
import type { ManualProcess } from './manual-cluster.js';
import { processNamesOf, RandomWalk } from './random-walk.js';
import type { Timer } from '../../paxos/effect.js';

export type WalkRunOptions = {
  readonly preset: Preset;
  readonly seed: number;
  readonly createMachine: (options: MachineOptions) => Machine;
  readonly onRecord: (record: TraceRecord) => void;
  /** Whether the walk ends by stopping all nodes that a quorum does not need. By default, half of the walks do. */
  readonly losesNodes?: boolean;
  /**
   * Maximum number of random steps. After these steps, a walk tests that the cluster recovers. Use a low limit to focus
   * on recovery.
   */
  readonly stepsMax?: number;
};

export type WalkOutcome = {
  readonly eventCount: number;
  readonly slotCount: number;
  readonly stepDescriptions: readonly string[];
  /** Names a node that still had work to do at the end of the walk, and the reason. Null if there is none. */
  readonly pendingWork: string | null;
  /** Number of times that each combination of message and receiver was seen. */
  readonly combinations: { readonly [name: string]: number };
};

const logStepsMax = 160;
const broadcastStepsMax = 80;
const stepsAfterSituationMax = 20;
/**
 * Maximum number of random steps between setting up a rare situation and stopping some nodes for good. The number is
 * small, so that the cluster cannot recover in between.
 */
const stepsBeforeLossMax = 4;

export function runRandomWalk(options: WalkRunOptions): WalkOutcome {
  const random = seededRandom(hashNumbers(options.seed, 0x5720));
  return selectByPaxosProtocol(options.preset.configuration, {
    decrees: () => {
      throw new RangeError(`${options.preset.name} keeps no log`);
    },
    log: (log) => runLogWalk(options, log, random),
    broadcast: () => runBroadcastWalk(options, random),
  });
}

function runLogWalk(options: WalkRunOptions, written: LogSettings, random: Random): WalkOutcome {
  const logSettings = randomizeLogSettings(random, written);
  const preset = {
    ...withIdleClients(options.preset),
    configuration: { ...options.preset.configuration, log: logSettings },
  };
  const { clients } = preset.configuration;
  const isLosing = shouldLoseNodes(options);
  const changesMembership = random.between(1, 3) === 1;
  const isStandalone = changesMembership && random.between(0, 1) === 1;
  // Sometimes run one replica as two processes with separate disks. Users can do that if there is no supervisor.
  const duplicateNodes =
    isStandalone && random.between(0, 1) === 1 && !isLosing ? [pick(random, replicasOf(logSettings))] : [];
  const voterTracker = new VoterTracker(isStandalone, (node, disk) =>
    walk.cluster.manualProcesses.some((each) => each.node === node && each.disk.id === disk),
  );
  const walk: RandomWalk = new RandomWalk({
    ...options,
    createMachine: isLosing ? withRandomSnapshotInterval(options.createMachine, random) : options.createMachine,
    preset,
    random,
    isStandalone,
    duplicateNodes,
    isBroadcast: false,
    onRecord: (record) => {
      voterTracker.fold(record);
      options.onRecord(record);
    },
  });
  const { manualProcesses } = walk.cluster;
  const replicas = manualProcesses.filter(({ node }) => replicasOf(logSettings).includes(node));
  const logWalk: LogWalk = {
    walk,
    logSettings,
    replicas,
    clients: processesOfNodes(manualProcesses, clients),
    clientsWithoutSession: new Set(),
    operationCount: 0,
    voterTracker,
    changesMembership,
    isStandalone,
    hasStartedNewRun: false,
  };
  for (const manualProcess of manualProcesses.slice(0, manualProcesses.length - duplicateNodes.length))
    walk.cluster.startProcess(manualProcess);
  // Deliver the startup messages again later. A wiped node must not mistake them for new messages. Only standalone
  // nodes need this test. Under a supervisor, a wiped node rejects all messages addressed to its old disk.
  if (isStandalone) walk.delayedMessages.push(...walk.cluster.inFlightMessages);
  walk.deliverAll();
  // Some walks run one replica as two processes at once. Start the second process after the bootstrap. Otherwise each
  // process might create its own log.
  for (const manualProcess of manualProcesses)
    if (manualProcess.runner === null) walk.cluster.startProcess(manualProcess);
  walk.deliverAll();
  const isAccident = beginsWithAccident(options.seed, logWalksPerAccident) && startLogInAccident(logWalk);
  const strokes =
    isAccident || startLogInRareSituation(logWalk, isLosing)
      ? random.between(0, isLosing ? stepsBeforeLossMax : stepsAfterSituationMax)
      : Math.min(logStepsMax, options.stepsMax ?? logStepsMax);
  for (let count = 0; count < strokes; count++) makeLogStep(logWalk);
  // Skip the final liveness check if the walk has bootstrapped a second cluster. A replica left over from the first
  // cluster might never finish its work.
  const isFirstRun = !logWalk.hasStartedNewRun;
  const lostProcesses = isLosing && isFirstRun ? pickLostReplicas(logWalk) : [];
  if (lostProcesses.length > 0) prepareNodeLoss(logWalk, lostProcesses);
  return finishWalk(walk, {
    submitMore: isFirstRun ? () => requestFromAllClients(logWalk) : null,
    lostProcesses,
  });
}

/**
 * Whether the walk ends by stopping all nodes that a quorum does not need. Hashes the seed, since a draw from the
 * walk's random generator would change all later draws.
 */
const shouldLoseNodes = ({ seed, losesNodes: isSaid }: WalkRunOptions): boolean =>
  isSaid ?? hashNumbers(seed, 0x5ba2) % 2 === 0;

/** Only a sixth of the walks over a log have no supervisor, which their accidents require. */
const logWalksPerAccident = 4;
const broadcastWalksPerAccident = 32;

/** Whether the walk begins with a rare accident. Hashes the seed, like `shouldLoseNodes`. */
const beginsWithAccident = (seed: number, walksPerAccident: number): boolean =>
  hashNumbers(seed, 0xacc1) % walksPerAccident === 0;

/** Picks random replicas to stop for good: as many as the cluster can lose and still form quorums. */
function pickLostReplicas({ walk, replicas, voterTracker }: LogWalk): readonly ManualProcess[] {
  const gone: ManualProcess[] = [];
  const others = [...replicas];
  while (others.length > 0) {
    const [actor] = others.splice(walk.random.between(0, others.length - 1), 1);
    if (actor === undefined || !voterTracker.canContinueWithout([...gone, actor].map(({ node }) => node))) continue;
    gone.push(actor);
  }
  return gone;
}

/** Returns random log settings for a walk. */
const randomizeLogSettings = (random: Random, log: LogSettings): LogSettings => ({
  ...log,
  window: Math.min(log.window, pick(random, [2, 4, 8])),
  batchMax: Math.min(log.batchMax, pick(random, [1, 2])),
  snapshotEvery: Math.min(log.snapshotEvery, pick(random, [1, 2, 5, 1000, 1000])),
  quorums: drawQuorums(random, log),
});

/**
 * Gives a replica a random snapshot interval whenever it starts. In a real cluster, too, the interval can differ
 * between replicas and change at a restart.
 */
const withRandomSnapshotInterval =
  (createMachine: WalkRunOptions['createMachine'], random: Random): WalkRunOptions['createMachine'] =>
  (options) => {
    const { configuration } = options;
    const log = { ...logSettingsOf(configuration), snapshotEvery: pick(random, [1, 2, 1000]) };
    return createMachine({ ...options, configuration: { ...configuration, log } });
  };

/** Returns the preset with clients that send nothing until a step asks them to. */
const withIdleClients = (preset: Preset): Preset => ({
  ...preset,
  clients: preset.clients.map(({ node }) => ({ node, value: null, proposerIndex: 0, afterMs: 0 })),
  storage: 'disk',
  // A walk always records every step.
  ...(preset.trace === undefined ? {} : { trace: 'steps' }),
  rules: [],
  groups: [],
  crashes: [],
  events: [],
});

function runBroadcastWalk(options: WalkRunOptions, random: Random): WalkOutcome {
  const preset = withIdleClients(options.preset);
  const { acceptors, proposers, learners, clients } = preset.configuration;
  // A test may run two processes of one node at once, or stop nodes for good, but never both. The code that picks the
  // nodes to stop assumes one process per node.
  const isLosing = shouldLoseNodes(options);
  const duplicateNodes = random.between(0, 1) === 1 && !isLosing ? proposers.slice(0, 1) : [];
  const seating = new PersistedConfigurations(preset);
  const walk = new RandomWalk({
    ...options,
    preset,
    random,
    isStandalone: true,
    duplicateNodes,
    isBroadcast: true,
    onRecord: (record) => {
      seating.fold(record);
      options.onRecord(record);
    },
  });
  const { manualProcesses } = walk.cluster;
  const broadcastWalk: BroadcastWalk = {
    walk,
    proposers: processesOfNodes(manualProcesses, proposers),
    acceptors: processesOfNodes(manualProcesses, acceptors),
    learners: processesOfNodes(manualProcesses, learners),
    clients: processesOfNodes(manualProcesses, clients),
    acceptorLosingDisk: random.between(0, 1) === 1 ? walk.pick(processesOfNodes(manualProcesses, acceptors)) : null,
    mayLoseDisk: isLosing ? (node) => seating.canLoseDisk(node) : null,
    submittedValueCount: 0,
    mayStartNewRun: random.between(0, 1) === 1 && !isLosing,
    hasStartedNewRun: false,
    stepsPerConnectivityChange: pick(random, [2, 4, 8]),
  };
  const { acceptorsMax } = preset.configuration.multicast ?? {};
  // The accident needs every acceptor, and an odd number of them, so that a bare quorum is left at its end.
  const allowsAccident = duplicateNodes.length === 0 && acceptors.length === acceptorsMax && acceptorsMax % 2 === 1;
  if (allowsAccident && acceptors.length > 1 && beginsWithAccident(options.seed, broadcastWalksPerAccident)) {
    return finishWalk(walk, {
      lostProcesses: adoptLosingConfiguration(broadcastWalk),
      submitMore: () => submitFromAllClients(broadcastWalk),
      findProblem: () => findLaggingLearner(broadcastWalk),
    });
  }
  // Starts only a random subset of the nodes, to test a bootstrap in which some nodes are absent.
  const lateOneIn = pick(random, [2, 4, 100]);
  for (const manualProcess of manualProcesses)
    if (random.between(1, lateOneIn) > 1) walk.cluster.startProcess(manualProcess);
  walk.deliverAll();
  // After a rare situation, take only a few random steps. More steps would undo the situation before the final recovery
  // test.
  const most = Math.min(broadcastStepsMax, options.stepsMax ?? broadcastStepsMax);
  const strokes = startBroadcastInRareSituation(broadcastWalk, isLosing)
    ? random.between(0, stepsAfterSituationMax)
    : most;
  for (let count = 0; count < strokes; count++) makeBroadcastStep(broadcastWalk);
  // Skip the liveness check if this walk has bootstrapped a second cluster. A proposer left over from the first cluster
  // could block the second.
  const isFirstRun = !broadcastWalk.hasStartedNewRun;
  if (isLosing && walk.chanceOneIn(2)) underreplicateConfigurations(broadcastWalk);
  const gone =
    isLosing && isFirstRun ? drawGoneOf(seating, preset.configuration, (from, to) => random.between(from, to)) : [];
  return finishWalk(walk, {
    submitMore: isFirstRun ? () => submitFromAllClients(broadcastWalk) : null,
    findProblem: () => {
      const node = seating.findRunningNonMember();
      if (node === null) return findLaggingLearner(broadcastWalk);
      return `${labelOf(preset.configuration, node)} is running, but no leader has made it a voting acceptor`;
    },
    lostProcesses: processesOfNodes(manualProcesses, gone),
  });
}

/** Names a learner that lacks a decided slot. Such a learner may not know it, and so report no pending work. */
function findLaggingLearner({ walk, learners }: BroadcastWalk): string | null {
  const slots = walk.slotCount;
  for (const learner of learners) {
    const learned = walk.statusOf(learner)?.appliedBelow ?? slots;
    if (learned < slots) return `${learner.name} is behind: it learned only ${learned} of ${slots} slots`;
  }
  return null;
}

const processesOfNodes = (
  manualProcesses: readonly ManualProcess[],
  nodes: readonly number[],
): readonly ManualProcess[] => manualProcesses.filter(({ node }) => nodes.includes(node));

function finishWalk(
  walk: RandomWalk,
  last: {
    readonly submitMore: (() => void) | null;
    readonly lostProcesses?: readonly ManualProcess[];
    readonly findProblem?: () => string | null;
  },
): WalkOutcome {
  const { submitMore, lostProcesses = [], findProblem } = last;
  if (lostProcesses.length > 0)
    walk.stepDescriptions.push(
      `${processNamesOf(lostProcesses)} ${lostProcesses.length === 1 ? 'is' : 'are'} gone for good`,
    );
  const pendingWork = submitMore === null ? null : runUntilQuiescent(walk, submitMore, lostProcesses, findProblem);
  const { eventCount, stepDescriptions, slotCount } = walk;
  return {
    eventCount,
    slotCount,
    stepDescriptions,
    pendingWork,
    combinations: walk.messageCombinations.countsByName(),
  };
}

// The recovery test that ends a random walk: every node is up, every link works, timers fire in order, and messages
// take no time. Every node must become quiescent: all requests are answered, all nodes know the same decisions, and no
// node has pending work.

/**
 * Maximum virtual time until all nodes are quiescent. It is enough for several elections, and for every retransmission
 * at its longest interval.
 */
const quiescenceTimeoutMs = 20_000;
const quiescenceEventsMax = 100_000;
/**
 * How long the cluster may take to settle after some nodes have stopped for good. The limit is generous: a node's
 * timeouts may have grown long, and we must not mistake that node for a stuck one.
 */
const quiescenceTimeoutAfterLossMs = 120_000;
const eventsAfterLossMax = 1_000_000;
/** The cluster must stay quiet for this long. A shorter silence might be the gap between a request and its answer. */
const quiescenceDurationMs = 250;
const quiescenceCheckIntervalMs = 50;

/**
 * Heals the cluster, and runs until no node has work left. Returns null on success, or a description of the unfinished
 * work on a timeout.
 *
 * @param ask A callback that sends some client requests.
 * @param gone The nodes to stop for good.
 * @param lacks A callback that looks for more unfinished work. Returns a description, or null.
 */
function runUntilQuiescent(
  walk: RandomWalk,
  ask: () => void,
  gone: readonly ManualProcess[] = [],
  lacks: () => string | null = () => null,
): string | null {
  const { cluster } = walk;
  walk.setConnectivity(() => false);
  walk.delayedMessages.length = 0;
  for (const manualProcess of gone) cluster.stopProcess(manualProcess);
  const restartsOneIn = gone.length === 0 ? null : walk.pick([1, 2, 1000]);
  const living = cluster.manualProcesses.filter((manualProcess) => !gone.includes(manualProcess));
  for (const manualProcess of living) {
    // If nodes were stopped for good, also restart some of the survivors, to make the recovery harder.
    if (restartsOneIn !== null && walk.chanceOneIn(restartsOneIn)) cluster.stopProcess(manualProcess);
    if (manualProcess.runner === null) cluster.startProcess(manualProcess);
    cluster.syncDisk(manualProcess);
  }
  const endMs = cluster.nowMs + (gone.length === 0 ? quiescenceTimeoutMs : quiescenceTimeoutAfterLossMs);
  const eventsEnd = walk.eventCount + (gone.length === 0 ? quiescenceEventsMax : eventsAfterLossMax);
  // Send new requests, since a node notices a missing slot only when a later slot is decided.
  ask();
  let restSinceMs: number | null = null;
  let lookedAtMs = cluster.nowMs;
  walk.deliverAll();
  while (cluster.nowMs < endMs && walk.eventCount < eventsEnd) {
    const next = nextTimer(living);
    if (next === null) break;
    cluster.nowMs = Math.max(cluster.nowMs, next.dueMs);
    walk.expireTimer(next.manualProcess, next.type);
    walk.deliverAll();
    if (cluster.nowMs - lookedAtMs < quiescenceCheckIntervalMs) continue;
    lookedAtMs = cluster.nowMs;
    if ((firstPendingWork(living) ?? lacks()) !== null) restSinceMs = null;
    else restSinceMs ??= cluster.nowMs;
    if (restSinceMs !== null && cluster.nowMs - restSinceMs >= quiescenceDurationMs) return null;
  }
  return firstPendingWork(living) ?? lacks();
}

function nextTimer(manualProcesses: readonly ManualProcess[]) {
  let next: { readonly manualProcess: ManualProcess; readonly type: Timer['type']; readonly dueMs: number } | null =
    null;
  for (const manualProcess of manualProcesses) {
    for (const [type, { dueMs }] of manualProcess.timers)
      if (next === null || dueMs < next.dueMs) next = { manualProcess, type, dueMs };
  }
  return next;
}

function firstPendingWork(manualProcesses: readonly ManualProcess[]): string | null {
  for (const { name, machine } of manualProcesses) {
    const [first] = machine?.pendingWork?.() ?? [];
    if (first !== undefined) return `${name} is stuck: ${first}`;
  }
  return null;
}
