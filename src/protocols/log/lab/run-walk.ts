/** One random walk over a replicated log, from its bootstrap to the test of its recovery. */
import { pushAll } from '../../../collections/long-lists.js';
import type { Random } from '../../../faults/random.js';
import { logSettingsOf } from '../../../paxos/layout.js';
import { type LogSettings, replicasOf } from '../../../paxos/settings/log-settings.js';
import { pick } from '../../../sim/schedules/faults.js';
import { finishWalk } from '../../../sim/walk/finish-walk.js';
import type { ManualProcess } from '../../../sim/walk/manual-cluster.js';
import { RandomWalk } from '../../../sim/walk/random-walk.js';
import {
  beginsWithAccident,
  processesOfNodes,
  shouldLoseNodes,
  stepsAfterSituationMax,
  type WalkOutcome,
  type WalkRunOptions,
  withIdleClients,
} from '../../../sim/walk/walk.js';
import { firstHeartbeatWaitMaxMs } from '../core/timing.js';
import { FirstHeartbeatWaits } from './first-heartbeat-waits.js';
import { drawQuorums } from './schedule/log-schedule.js';
import { startLogInAccident, startLogInRareSituation } from './walk-situations.js';
import { type LogWalk, makeLogStep, prepareNodeLoss, requestFromAllClients, VoterTracker } from './walk.js';

const logStepsMax = 160;

/**
 * Maximum number of random steps between setting up a rare situation and stopping some nodes for good. The number is
 * small, so that the cluster cannot recover in between.
 */
const stepsBeforeLossMax = 4;

/** Only a sixth of the walks over a log have no supervisor, which their accidents require. */
const logWalksPerAccident = 4;

export const walkChoices = {
  windowChoices: [2, 4, 8],
  batchMaxChoices: [1, 2],
  snapshotEveryChoices: [1, 2, 5, 1000, 1000],
};

export function runLogWalk(options: WalkRunOptions, random: Random): WalkOutcome {
  const logSettings = randomizeLogSettings(random, logSettingsOf(options.preset.configuration));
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
  const heartbeatWaits = new FirstHeartbeatWaits();
  const walk: RandomWalk = new RandomWalk({
    ...options,
    createMachine: isLosing ? withRandomSnapshotInterval(options.createMachine, random) : options.createMachine,
    preset,
    random,
    isStandalone,
    duplicateNodes,
    initialRoleOf: () => 'newcomer',
    onRecord: (record) => {
      voterTracker.fold(record);
      heartbeatWaits.fold(record);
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
  if (isStandalone) pushAll(walk.delayedMessages, walk.cluster.inFlightMessages);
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
    isInAllowedWait: (elapsedMs) =>
      elapsedMs < firstHeartbeatWaitMaxMs && replicas.some((each) => heartbeatWaits.isWaiting(each)),
  });
}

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
  window: Math.min(log.window, pick(random, walkChoices.windowChoices)),
  batchMax: Math.min(log.batchMax, pick(random, walkChoices.batchMaxChoices)),
  snapshotEvery: Math.min(log.snapshotEvery, pick(random, walkChoices.snapshotEveryChoices)),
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
