/** One random walk over an atomic broadcast, from its bootstrap to the test of its recovery. */
import type { Random } from '../../../faults/random.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { labelOf } from '../../../paxos/configuration.js';
import { groupOf } from '../../../paxos/settings/groups.js';
import { pick } from '../../../sim/schedules/faults.js';
import { finishWalk } from '../../../sim/walk/finish-walk.js';
import type { ReceiverRole } from '../../../sim/walk/message-combinations.js';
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
import { drawNodesToStop, PersistedConfigurations } from './persisted-configurations.js';
import {
  adoptLosingConfiguration,
  type BroadcastWalk,
  makeBroadcastStep,
  startBroadcastInRareSituation,
  submitFromAllClients,
  underreplicateConfigurations,
} from './walk.js';

const broadcastStepsMax = 80;

const broadcastWalksPerAccident = 32;

export function runBroadcastWalk(options: WalkRunOptions, random: Random): WalkOutcome {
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
    initialRoleOf,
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
    isLosing && isFirstRun
      ? drawNodesToStop(seating, preset.configuration, (from, to) => random.between(from, to))
      : [];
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

function initialRoleOf(node: NodeId): ReceiverRole {
  const group = groupOf(node);
  if (group === 'learners') return 'learner';
  return group === 'proposers' ? 'follower' : 'newcomer';
}
