/** Applies the moves of a scenario. Each changes the world, and returns its output or the reason why it failed. */
import { scenarioWordsOf } from '../../protocols/scenarios.js';
import { requestRejected } from '../../schema/session.js';
import {
  nodesAwaitingDisk,
  duplicateMessage,
  holdDisk,
  releaseDisk,
  discardHeldMessages,
  discardOldTimers,
  completeHeldSync,
} from '../world/manual-world.js';
import { hasVotingDisk } from '../world/nodes.js';
import {
  cutCommand,
  delayCommand,
  healCommand,
  holdCommand,
  nodeFaultCommand,
  partitionCommand,
  releaseCommand,
} from './fault-commands.js';
import { injectCommand } from './forged-messages.js';
import { electionCommand } from './leader-commands.js';
import {
  ballotRefusal,
  electionRefusal,
  refuseCollision,
  refuseSecondProcess,
  roundRefusal,
  submitRefusal,
} from './missing-commands.js';
import {
  describeDiskState,
  openDecreeCommand,
  processCommand,
  proposeCommand,
  startCommand,
  timerCommand,
  waitCommand,
} from './node-commands.js';
import { formatMove, type Move } from './move.js';
import {
  deliverEverything,
  deliverAndDescribe,
  forEachSelectedMessage,
  datagramLines,
  dropCommand,
} from './message-commands.js';
import type { ProtocolScenarios, ScenarioCommand } from './protocol-scenarios.js';
import {
  describeNewRecords,
  orNothing,
  type CommandResult,
  impossibleNow,
  createScenarioCluster,
  commandSucceeded,
  type ScenarioCluster,
  type ScenarioState,
  describeDatagram,
  runWithNode,
} from './scenario-world.js';
import { formatObstacle, formatVerdict } from './notation/findings.js';
import { judgeEndedTrace, obstacleIn } from './verdict.js';
import { formatTimer } from './notation/notation.js';

export function applyMove(scenario: ScenarioState, move: Move): CommandResult {
  scenario.showsOnlyMilestones = move.isQuiet === true;
  scenario.unhandledMessages = [];
  if (move.type === 'cluster') {
    const words = scenarioWordsOf(move.preset.configuration);
    const { cluster, booted } = createScenarioCluster(scenario, move, words);
    return words.startCluster(scenario, cluster, booted);
  }
  if (scenario.cluster === null) {
    const [name] = formatMove({ ...move, isQuiet: false }).split(' ');
    return requestRejected(
      `"${name}" needs a cluster, but there is none yet; begin the scenario with "cluster proposers=1 acceptors=3 ..."`,
    );
  }
  const words = scenarioWordsOf(scenario.cluster.preset.configuration);
  const refusal = words.refusals[move.type];
  if (refusal !== undefined) return requestRejected(refusal);
  scenario.cluster.world.clockMs++;
  const own = words.commands[move.type] as ScenarioCommand<Move['type']> | undefined;
  const answer = own?.(scenario, scenario.cluster, move) ?? applyCommonMove(scenario, scenario.cluster, move, words);
  discardOldTimers(scenario.cluster.world);
  discardHeldMessages(scenario.cluster.world);
  return answer.ok ? commandSucceeded(orNothing(answer.lines)) : answer;
}

function applyCommonMove(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  move: Exclude<Move, { type: 'cluster' }>,
  words: ProtocolScenarios,
): CommandResult {
  const { world, trace, label } = cluster;
  switch (move.type) {
    case 'election':
      return requestRejected(electionRefusal);
    case 'propose':
      return move.round === undefined ? proposeCommand(scenario, cluster, move) : requestRejected(roundRefusal);
    case 'submit':
      return requestRejected(submitRefusal);
    case 'deliver':
      return forEachSelectedMessage(scenario, cluster, move.messages, deliverAndDescribe);
    case 'deliver-everything':
      return deliverEverything(scenario, cluster, move.among);
    case 'drop':
      return dropCommand(scenario, cluster, move.messages);
    case 'duplicate':
      return forEachSelectedMessage(scenario, cluster, move.messages, (datagram) => {
        duplicateMessage(world, datagram);
        return [`duplicated: ${describeDatagram(cluster, datagram)}`];
      });
    case 'inject':
      return injectCommand(cluster, move, words.messageParser);
    case 'timer':
      return timerCommand(scenario, cluster, move);
    case 'wait':
      return waitCommand(scenario, cluster, move.seconds);
    case 'process':
      return processCommand(scenario, cluster, move);
    case 'start':
      return startCommand(scenario, cluster, move.node);
    case 'start-again':
      return refuseSecondProcess(cluster, move.node);
    case 'collide':
      return refuseCollision(cluster, move.node);
    case 'hold-disk':
      return runWithNode(cluster, move.node, (node) => {
        holdDisk(world, node);
        return describeNewRecords(scenario, cluster);
      });
    case 'release-disk':
      return runWithNode(cluster, move.node, (node) =>
        releaseDisk(world, node)
          ? describeNewRecords(scenario, cluster)
          : impossibleNow(`the disk of ${move.node} is not held. To hold it, use "hold-disk ${move.node}"`),
      );
    case 'sync':
      return runWithNode(cluster, move.node, (node) =>
        completeHeldSync(world, node)
          ? describeNewRecords(scenario, cluster)
          : impossibleNow(
              `${move.node} has no paused disk write to finish. To pause its next write, use "hold-disk ${move.node}"`,
            ),
      );
    case 'ballot':
      return requestRejected(ballotRefusal);
    case 'open-decree':
      return openDecreeCommand(scenario, cluster, move.decree);
    case 'found':
    case 'campaign':
    case 'lead':
      return electionCommand(scenario, cluster, move, words.electionSteps?.(cluster.preset.configuration) ?? null);
    case 'node-fault':
      return nodeFaultCommand(scenario, cluster, move.verb, move.words);
    case 'partition':
      return partitionCommand(cluster, move.groups);
    case 'heal':
      return healCommand(cluster);
    case 'cut':
    case 'mend':
      return cutCommand(cluster, move);
    case 'delay':
      return delayCommand(cluster, move);
    case 'hold':
      return holdCommand(cluster, move);
    case 'hold-nothing':
      return holdCommand(cluster, null);
    case 'release':
      return releaseCommand(scenario, cluster, move.messages, 'deliver');
    case 'discard':
      return releaseCommand(scenario, cluster, move.messages, 'drop');
    case 'copy':
      return releaseCommand(scenario, cluster, move.messages, 'duplicate');
    case 'state':
      return runWithNode(cluster, move.node, (node) => {
        const hasMemberDisk = words.hasMemberDisk?.(cluster, node) ?? hasVotingDisk(world.nodes, node);
        return commandSucceeded([describeDiskState(cluster, node, hasMemberDisk)]);
      });
    case 'in-flight':
      return commandSucceeded(datagramLines(cluster, world.inFlight));
    case 'held':
      return commandSucceeded(world.heldMessages.map((datagram) => describeDatagram(cluster, datagram)));
    case 'timers':
      return commandSucceeded(world.timers.map(({ node, timer }) => `${label(node)} ${formatTimer(timer, cluster)}`));
    case 'applied':
      return commandSucceeded(['this cluster keeps no log']);
    case 'verdict':
      return commandSucceeded(formatVerdict(judgeEndedTrace(trace), label));
    case 'obstacle':
      return commandSucceeded([formatObstacle(obstacleIn(trace, nodesAwaitingDisk(world)))]);
  }
}
