/**
 * A randomized fault test ("schedule") for an atomic broadcast. It alternates between faults and recovery. First,
 * random faults happen while clients submit values. Then the cluster heals, and every learner must receive each value
 * as many times as the value was submitted.
 *
 * At most one acceptor may lose its disk, and only if the other acceptors still form a quorum.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import { logSettingsOf } from '../../../paxos/layout.js';
import { hashNumbers, type Random, seededRandom } from '../../../faults/random.js';
import { noFault } from '../../../faults/settings.js';
import { type CrashPlan, type Preset, withoutNarration, plannedRequestCount } from '../../../schema/preset.js';
import { createClusterView } from '../../../views/cluster/cluster-view.js';
import { learnerOutputChecks, notLearnedReason } from '../../../views/cluster/course-checks.js';
import type { ClusterView } from '../../../views/trace/node-view.js';
import { isUp, type WorldOptions } from '../../../sim/world/nodes.js';
import { defaultProfile, type NetworkFaultProfile } from '../../../sim/schedules/profile.js';
import {
  cutLinksTemporarily,
  drawFaultRules,
  drawPartition,
  type FaultContext,
  partitionTemporarily,
  pauseTemporarily,
  pick,
  scheduleRestart,
  setRules,
} from '../../../sim/schedules/faults.js';
import { survivorRecoveryMaxMs, stopNodesExcept } from '../../../sim/schedules/fewest-nodes.js';
import {
  eventsMax,
  type FinalPhase,
  phaseOutcome,
  runFaultRounds,
  type ScheduleOutcome,
  endsWithMinimalQuorum,
  recoveryLimits,
} from '../../../sim/schedules/rounds.js';
import { drawNodesToStop, PersistedConfigurations } from './persisted-configurations.js';
import { crashPoints } from '../../../paxos/node-runner.js';
import type { MessageType } from '../../../paxos/message.js';
import { withLossRatio } from '../../../faults/rules.js';
import { drawnLimit, drawnStorage } from '../../../sim/schedules/drawn-settings.js';
import type { SettingRemark } from '../../../schema/setting-remark.js';
import { maxOf } from '../../../collections/long-lists.js';

export type BroadcastScheduleOptions = WorldOptions & {
  /** The test keeps adding rounds of faults and recovery until it has produced at least this many events. */
  readonly eventsMin?: number;
  /**
   * One in this many runs ends by stopping acceptors for good, until only a quorum is left. The default is
   * `defaultRunsPerMinimalQuorum`.
   */
  readonly runsPerMinimalQuorum?: number;
};

/** After a round of faults, there is a 1 in 4 chance that one link stays cut. */
const roundsPerPermanentCut = 4;

const broadcastNetworkProfile: NetworkFaultProfile = {
  ...defaultProfile,
  faultPhaseDurationsMs: [400, 1000, 2500],
  faultsMax: 16,
  delayMaxMsChoices: [0, 0, 20, 100],
};

export function runBroadcastSchedule(options: BroadcastScheduleOptions): ScheduleOutcome {
  const random = seededRandom(hashNumbers(options.seed, 0xb0a));
  const preset = drawPreset(random, options.preset);
  const cutRandom = seededRandom(hashNumbers(options.seed, 0xc07));
  const view = createClusterView();
  const persistedConfigurations = new PersistedConfigurations(preset);
  return runFaultRounds<BroadcastFaultContext>(options, {
    random,
    preset,
    profile: broadcastNetworkProfile,
    fold: (record) => {
      view.fold(record);
      persistedConfigurations.fold(record);
    },
    faultContextOf: (faultContext) => ({ ...faultContext, wipeableAcceptor: drawWipeableAcceptor(random, preset) }),
    injectFault: injectBroadcastFault,
    restartsDuringFaults: true,
    drawHealthyNodes: ({ nodes }) => new Set(nodes),
    awaitRecovery: (broadcastFaultContext) => {
      if (cutRandom.between(1, roundsPerPermanentCut) === 1) cutLinkPermanently(broadcastFaultContext, cutRandom);
      return awaitRecovery(broadcastFaultContext, view);
    },
    proposeMore: (broadcastFaultContext) => {
      for (let more = random.between(1, 6); more > 0; more--) submitRandomValue(broadcastFaultContext);
    },
    faultRoundsMax: 20,
    ...(endsWithMinimalQuorum(options.seed, options.runsPerMinimalQuorum ?? defaultRunsPerMinimalQuorum)
      ? { finalPhase: createFinalPhase(options.seed, view, persistedConfigurations) }
      : {}),
  });
}

/** By default, one run in three ends by stopping acceptors until only a quorum is left. */
const defaultRunsPerMinimalQuorum = 3;

function createFinalPhase(
  seed: number,
  view: ClusterView,
  persistedConfigurations: PersistedConfigurations,
): FinalPhase<BroadcastFaultContext> {
  const random = seededRandom(hashNumbers(seed, 0x1ef7));
  return {
    drawSurvivors: ({ preset, nodes }) => {
      const gone = drawNodesToStop(persistedConfigurations, preset.configuration, (from, to) =>
        random.between(from, to),
      );
      return gone.length === 0 ? null : new Set(nodes.filter((node) => !gone.includes(node)));
    },
    awaitSurvivorRecovery: (broadcastFaultContext, survivors) => {
      const { world, preset, nodes } = broadcastFaultContext;
      const { acceptors, clients } = preset.configuration;
      stopNodesExcept(broadcastFaultContext, random, {
        survivors,
        // With in-memory storage, do not restart a running acceptor: it would forget its promises.
        mayRestart: (node) => preset.storage === 'disk' || !acceptors.includes(node),
        eventCounters: [() => persistedConfigurations.electionCount],
      });
      for (const client of clients) world.propose(client, pick(random, ['one', 'two', 'three', '']), null);
      const sinceMs = world.nowMs();
      const limits = { atMs: sinceMs + survivorRecoveryMaxMs, events: world.eventCount() + 10 * eventsMax };
      world.runUntil(() => unfinishedWorkIn(view) === null, limits);
      const gone = nodes.filter((node) => !survivors.has(node));
      return phaseOutcome(world, sinceMs, reportOf(view, true), gone);
    },
  };
}

/**
 * Permanently cuts the link between a client and a proposer in one direction. If that proposer is the leader, another
 * proposer may have to relay the client's values.
 */
function cutLinkPermanently(broadcastFaultContext: BroadcastFaultContext, random: Random): void {
  const { clients, proposers } = broadcastFaultContext.preset.configuration;
  if (proposers.length < 2) return;
  const client = pick(random, clients);
  const proposer = pick(random, proposers);
  const [from, to] = random.between(0, 1) === 0 ? [client, proposer] : [proposer, client];
  setRules(broadcastFaultContext, [...broadcastFaultContext.rules, { ...noFault, from, to, lossRatio: 1 }]);
}

function awaitRecovery(faultContext: BroadcastFaultContext, view: ClusterView): ScheduleOutcome {
  const { world, preset } = faultContext;
  const { configuration } = preset;
  const mustLearnValues = configuration.acceptors.length >= logSettingsOf(configuration).quorums.phase2;
  const sinceMs = world.nowMs();
  const limits = recoveryLimits(faultContext, mustLearnValues);
  world.runUntil(() => unfinishedWorkIn(view) === null, limits);
  return phaseOutcome(world, sinceMs, reportOf(view, mustLearnValues));
}

function reportOf(view: ClusterView, mustFinish: boolean) {
  const decrees = (view.logView?.lastDecidedSlot ?? -1) + 1;
  const finishedWork = `${view.learnedValues?.orderedLineCount ?? 0} values were learned in ${decrees} slots`;
  return { decrees, mustFinish, finishedWork, unfinishedWork: unfinishedWorkIn(view) };
}

const unfinishedWorkIn = (view: ClusterView): string | null =>
  notLearnedReason(view) ?? learnerOutputChecks(view).find(({ state }) => state !== 'OK')?.text ?? null;

const windowChoices = [4, 32];
const batchMaxChoices = [1, 3, 8];
const valuesMin = 5;
const valuesMax = 40;

export function drawnBroadcastSettings(preset: Preset): readonly SettingRemark[] {
  const { window, batchMax } = logSettingsOf(preset.configuration);
  const values = maxOf(preset.clients.map(plannedRequestCount), 0);
  return [
    drawnStorage(preset),
    ...drawnLimit('broadcast.window', window, windowChoices),
    ...drawnLimit('broadcast.batch', batchMax, batchMaxChoices),
    ...['values', 'clients.values'].flatMap((key) => drawnLimit(key, values, [valuesMin, valuesMax])),
  ];
}

/** Randomizes the preset's settings for one run. Clients submit only a few values, to keep the run short. */
function drawPreset(random: Random, preset: Preset): Preset {
  const { configuration } = preset;
  const log = logSettingsOf(configuration);
  const drawn = {
    ...log,
    window: Math.min(log.window, pick(random, windowChoices)),
    batchMax: Math.min(log.batchMax, pick(random, batchMaxChoices)),
  };
  const count = random.between(valuesMin, valuesMax);
  const clients = preset.clients.map((client) => {
    const { values } = client;
    if (values === undefined) return client;
    const given = ['one', 'one', ...values.given.slice(0, count)];
    return { ...client, values: { ...values, given, count: Math.min(values.count, count) } };
  });
  const storage = pick(random, ['memory', 'disk', 'disk'] as const);
  const crashes =
    storage === 'disk' ? Array.from({ length: random.between(0, 2) }, () => drawBroadcastCrash(random, preset)) : [];
  const rules = drawFaultRules(random, broadcastNetworkProfile);
  return {
    ...withoutNarration(preset),
    configuration: { ...configuration, log: drawn },
    clients,
    storage,
    rules,
    groups: [],
    crashes,
    events: [],
  };
}

/** Picks the one acceptor whose disk may be wiped in this run. Returns null if a quorum needs every acceptor. */
function drawWipeableAcceptor(random: Random, { configuration }: Preset): NodeId | null {
  const { acceptors } = configuration;
  return acceptors.length > logSettingsOf(configuration).quorums.phase2 ? pick(random, acceptors) : null;
}

// Functions that cause random faults while clients submit values. Each fault ends by itself.

type BroadcastFaultContext = FaultContext & {
  /** The only acceptor that may lose its disk. */
  readonly wipeableAcceptor: NodeId | null;
};

const broadcastFaults = [
  ...(['kill', 'kill', 'restart', 'restart', 'wipe', 'pause', 'pause', 'loss', 'crash'] as const),
  ...(['cut', 'cut', 'partition', 'submit', 'submit'] as const),
] as const;

function injectBroadcastFault(broadcastFaultContext: BroadcastFaultContext): void {
  const { world, random, nodes, wipeableAcceptor, preset } = broadcastFaultContext;
  const { learners, proposers, acceptors } = preset.configuration;
  const node = pick(random, killableNodes(broadcastFaultContext));
  switch (pick(random, broadcastFaults)) {
    case 'kill':
      world.act({ type: 'kill', node });
      scheduleRestart(broadcastFaultContext, node);
      break;
    case 'restart':
      world.act({ type: 'restart', node, wipe: false });
      break;
    case 'wipe':
      // To preserve the quorum, we never wipe an acceptor other than `wipeableAcceptor`.
      world.act({
        type: 'restart',
        node: pick(random, [...learners, ...proposers, ...(wipeableAcceptor === null ? [] : [wipeableAcceptor])]),
        wipe: true,
      });
      break;
    case 'pause':
      pauseTemporarily(broadcastFaultContext, pick(random, nodes), 800);
      break;
    case 'loss':
      setRules(
        broadcastFaultContext,
        withLossRatio(broadcastFaultContext.rules, pick(random, nodes), pick(random, [0, 0.5, 1])),
      );
      break;
    case 'cut':
      cutLinksTemporarily(broadcastFaultContext, [
        { ...noFault, from: pick(random, nodes), to: pick(random, nodes), lossRatio: 1 },
      ]);
      break;
    case 'partition':
      partitionTemporarily(broadcastFaultContext, drawPartition(random, [...proposers, ...acceptors]));
      break;
    case 'crash':
      if (preset.storage === 'disk' && isUp(world.nodes, node)) {
        world.act({ type: 'plan-crash', node, crash: drawBroadcastCrash(random, preset) });
      }
      break;
    case 'submit':
      submitRandomValue(broadcastFaultContext);
      break;
  }
}

/**
 * Makes a random client submit a value. There are only four values, including the empty string, so that duplicates are
 * common.
 */
function submitRandomValue({ world, random, preset }: BroadcastFaultContext): void {
  const client = pick(random, preset.configuration.clients);
  if (isUp(world.nodes, client)) world.propose(client, pick(random, ['one', 'two', 'three', '']), null);
}

/**
 * Returns the nodes that a random fault may kill. With in-memory storage, killing an acceptor wipes its data, which is
 * allowed only for `wipeableAcceptor`.
 */
function killableNodes({ nodes, wipeableAcceptor, preset }: BroadcastFaultContext): readonly NodeId[] {
  const { acceptors } = preset.configuration;
  if (preset.storage === 'disk') return nodes;
  return nodes.filter((node) => node === wipeableAcceptor || !acceptors.includes(node));
}

const crashTriggerTypes = [
  ...([
    'submit',
    'submit-ack',
    'acceptor-probe',
    'acceptor-status',
    'slot-prepare',
    'slot-promise',
    'slot-accept',
    'broadcast-accepted',
    'broadcast-accepted',
  ] as const),
  ...(['heartbeat', 'catch-up', 'decisions'] as const),
] as const satisfies readonly MessageType[];

function drawBroadcastCrash(random: Random, { configuration }: Preset): CrashPlan {
  const { proposers, acceptors, learners } = configuration;
  const node = pick(random, [...proposers, ...acceptors, ...learners]);
  return { node, point: pick(random, crashPoints), on: pick(random, crashTriggerTypes), nth: random.between(1, 4) };
}
