/** Applies the moves of a scenario. Each changes the world, and returns its output or the reason why it failed. */
import { requestRejected } from '../../schema/session.js';
import type { PaxosProtocol } from '../../paxos/configuration.js';
import {
  duplicateMessage,
  holdDisk,
  discardHeldMessages,
  discardOldTimers,
  completeHeldSync,
} from '../world/manual-world.js';
import { startAgainCommand, submitCommand } from '../../protocols/broadcast/lab/scenario/commands.js';
import { ballotCommand } from '../../protocols/decrees/lab/scenario/commands.js';
import {
  cutCommand,
  delayCommand,
  healCommand,
  holdCommand,
  nodeFaultCommand,
  partitionCommand,
  releaseCommand,
} from './fault-commands.js';
import { electionCommand } from './leader-commands.js';
import { appliedSlotLines, collideCommand } from '../../protocols/log/lab/scenario/commands.js';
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
  injectCommand,
  datagramLines,
  dropCommand,
} from './message-commands.js';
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

const submitRefusal = 'this cluster has no "submit" command; use "propose CLIENT value=VALUE"';

/**
 * Some scenario commands exist only in some protocols. For each protocol and command, this table holds the error text.
 */
const refusalsByProtocol: { readonly [Name in PaxosProtocol]: { readonly [Type in Move['type']]?: string } } = {
  decrees: {
    submit: submitRefusal,
  },
  log: {
    election: 'this cluster has no "election" command; to make a node the leader, use "lead NODE"',
    submit: submitRefusal,
  },
  broadcast: {
    election: 'this cluster has no "election" command; to make a node the leader, use "lead NODE"',
    propose: 'this cluster has no "propose" command; use "submit CLIENT value=VALUE"',
    'open-decree': '"open-decree" is not needed in this cluster: the leader starts the next slot automatically',
  },
};

export function applyMove(scenario: ScenarioState, move: Move): CommandResult {
  scenario.showsOnlyMilestones = move.isQuiet === true;
  scenario.unhandledMessages = [];
  if (move.type === 'cluster') return createScenarioCluster(scenario, move.preset, false, move.isStandalone);
  if (scenario.cluster === null) {
    const [name] = formatMove({ ...move, isQuiet: false }).split(' ');
    return requestRejected(
      `"${name}" needs a cluster, but there is none yet; begin the scenario with "cluster proposers=1 acceptors=3 ..."`,
    );
  }
  const refusal = refusalsByProtocol[scenario.cluster.protocol][move.type];
  if (refusal !== undefined) return requestRejected(refusal);
  scenario.cluster.world.clockMs++;
  const answer = applyToCluster(scenario, scenario.cluster, move);
  discardOldTimers(scenario.cluster.world);
  discardHeldMessages(scenario.cluster.world);
  return answer.ok ? commandSucceeded(orNothing(answer.lines)) : answer;
}

function applyToCluster(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  move: Exclude<Move, { type: 'cluster' }>,
): CommandResult {
  const { world, trace, label } = cluster;
  switch (move.type) {
    case 'election':
      return createScenarioCluster(scenario, cluster.preset, true);
    case 'propose':
      return proposeCommand(scenario, cluster, move);
    case 'submit':
      return submitCommand(scenario, cluster, move);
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
      return injectCommand(cluster, move);
    case 'timer':
      return timerCommand(scenario, cluster, move);
    case 'wait':
      return waitCommand(scenario, cluster, move.seconds);
    case 'process':
      return processCommand(scenario, cluster, move);
    case 'start':
      return startCommand(scenario, cluster, move.node);
    case 'start-again':
      return startAgainCommand(scenario, cluster, move.node);
    case 'collide':
      return collideCommand(scenario, cluster, move.node);
    case 'hold-disk':
      return runWithNode(cluster, move.node, (node) => {
        holdDisk(world, node);
        return describeNewRecords(scenario, cluster);
      });
    case 'sync':
      return runWithNode(cluster, move.node, (node) =>
        completeHeldSync(world, node)
          ? describeNewRecords(scenario, cluster)
          : impossibleNow(
              `${move.node} has no paused disk write to finish. To pause its next write, use "hold-disk ${move.node}"`,
            ),
      );
    case 'ballot':
      return ballotCommand(scenario, cluster, move.node);
    case 'open-decree':
      return openDecreeCommand(scenario, cluster, move.decree);
    case 'found':
    case 'campaign':
    case 'lead':
      return electionCommand(scenario, cluster, move);
    case 'node-fault':
      return nodeFaultCommand(scenario, cluster, move.verb, move.words);
    case 'partition':
      return partitionCommand(cluster, move.groups);
    case 'heal':
      return healCommand(cluster);
    case 'cut':
    case 'mend':
      return cutCommand(cluster, move.words, move.type === 'cut');
    case 'delay':
      return delayCommand(cluster, move.words);
    case 'hold':
      return holdCommand(cluster, move.words);
    case 'hold-nothing':
      return holdCommand(cluster, null);
    case 'release':
      return releaseCommand(scenario, cluster, move.messages, 'deliver');
    case 'discard':
      return releaseCommand(scenario, cluster, move.messages, 'drop');
    case 'copy':
      return releaseCommand(scenario, cluster, move.messages, 'duplicate');
    case 'state':
      return runWithNode(cluster, move.node, (node) => commandSucceeded([describeDiskState(cluster, node)]));
    case 'in-flight':
      return commandSucceeded(datagramLines(cluster, world.inFlight));
    case 'held':
      return commandSucceeded(world.heldMessages.map((datagram) => describeDatagram(cluster, datagram)));
    case 'timers':
      return commandSucceeded(
        world.timers.map(({ node, timer }) => `${label(node)} ${formatTimer(timer, cluster.ballotText)}`),
      );
    case 'applied':
      return commandSucceeded(cluster.protocol === 'log' ? appliedSlotLines(cluster) : ['this cluster keeps no log']);
    case 'verdict':
      return commandSucceeded(formatVerdict(judgeEndedTrace(trace), label));
    case 'obstacle':
      return commandSucceeded([formatObstacle(obstacleIn(trace))]);
  }
}
