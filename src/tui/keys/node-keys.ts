/** Keys that stop, kill, restart or pause the selected node, or drop its messages. */
import type { NodeId } from '../../paxos/ballot.js';
import { isAlive, isNotResponding, type NodeView } from '../../views/trace/node-view.js';
import { nodeLabelIn, type RunFacts } from '../state/facts.js';
import { lostVoteWarning } from '../parts/protocol-screen.js';
import { wipeOutlook } from '../state/lost-disks.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import {
  askQuestion,
  type KeyEffect,
  type RequestCommand,
  type ScreenCommand,
  type SingleChange,
  type State,
  type Transition,
  transitionTo,
} from '../state/state.js';
import { promptInPresent } from './time-keys.js';
import { expectedNode, pendingProcessRequest } from '../state/pending-requests.js';
import { nodeKeyRank, viewerRank } from './footer-keys.js';
import { ask, type KeySection, mayControl, type Permission, suggestLosses } from './key-row.js';
import { unsafeRestartReason } from '../../faults/grammar/due-event.js';
import { problemByHand, type ProcessRequestType } from '../../faults/grammar/request-problems.js';
import { asSentence } from '../../faults/grammar/fault-command.js';

/** Describes how to undo a stop or a kill: by restarting the node. */
const undoableNodeStop = ({ label, node }: NodeView, how: 'stop' | 'kill'): SingleChange => {
  const undoneText = `The ${how} is undone: ${label} restarts with the data on its disk.`;
  return { type: 'end', text: `the ${how} of ${label}`, undoneText, node };
};

// The commands below each send a request about one node. Once the request is accepted, the footer shows the command's
// `doneText`.

export const stopNode = (node: NodeView): ScreenCommand => ({
  type: 'request',
  request: { type: 'stop', node: node.node },
  doneText: `Asked ${node.label} to stop.`,
  undoableChange: undoableNodeStop(node, 'stop'),
});

export const killNode = (node: NodeView): RequestCommand => ({
  type: 'request',
  request: { type: 'kill', node: node.node },
  doneText: `${node.label} is killed.`,
  undoableChange: undoableNodeStop(node, 'kill'),
});

const restartStateText = (wipe: boolean, { cluster }: RunFacts): string =>
  wipe ? 'with an empty disk' : cluster.preset?.storage === 'memory' ? 'without its memory' : 'with its saved data';

export const restartNode = (
  node: NodeView,
  facts: RunFacts,
  wipe: boolean,
  advice: string | null = null,
): ScreenCommand => ({
  type: 'request',
  request: { type: 'restart', node: node.node, wipe },
  // Without advice, short enough to stand beside the keys at 80 columns, and leave the row above them in sight.
  doneText: `${node.label} restarts ${restartStateText(wipe, facts)}. ${advice ?? ''}`.trimEnd(),
  // The restart of a dead node with its data is no fault.
  ...((wipe || isAlive(node)) && {
    undoableChange: { type: 'final', text: `the ${wipe ? 'wipe' : 'restart'} of ${node.label}`, node: node.node },
  }),
});

export const pauseNode = (node: NodeView, doneText = `${node.label} is paused.`): ScreenCommand => ({
  type: 'request',
  request: { type: 'pause', node: node.node },
  doneText,
  undoableChange: {
    type: 'pause',
    text: `the pause of ${node.label}`,
    undoneText: `Undone: ${node.label} runs again.`,
    node: node.node,
  },
});

export const resumeNode = (node: NodeView): ScreenCommand => ({
  type: 'request',
  request: { type: 'resume', node: node.node },
  doneText: `${node.label} resumes.`,
});

/**
 * Creates the precondition for a key that acts on the selected node.
 *
 * @param fits Returns the reason why the key cannot act on this node, or null if it can.
 */
function checkSelectedNode(fits: (node: NodeView, facts: RunFacts) => string | null): Permission {
  return (state, facts) => {
    const refusal = mayControl(state, facts);
    if (refusal !== null) return refusal;
    const node = expectedNode(state, facts, state.selected);
    return node === null ? 'No node is selected.' : fits(node, facts);
  };
}

/** Why the session would refuse this request, since the node runs in a user's terminal. */
function refusalByHand(type: ProcessRequestType, { label, roles }: NodeView, facts: RunFacts): string | null {
  const problem = facts.cluster.isManuallyStarted ? problemByHand(type, label, roles) : null;
  return problem === null ? null : `${problem}.`;
}

const mayStopNode = checkSelectedNode(
  (node, facts) => refusalByHand('stop', node, facts) ?? (isAlive(node) ? null : `${node.label} is not running.`),
);

/** A node that was asked to stop can be killed until it has ended. */
const mayKillNode: Permission = (state, facts) =>
  state.selected !== null && pendingProcessRequest(state, facts, state.selected)?.type === 'stop'
    ? mayControl(state, facts)
    : mayStopNode(state, facts);

const mayRestartNode = checkSelectedNode(
  (node, facts) =>
    refusalByHand('restart', node, facts) ??
    (isAlive(node) && !isNotResponding(node)
      ? `${node.label} is still running. To restart it, first press x to stop it or X to kill it.`
      : null),
);

const mayPauseNode = checkSelectedNode((node, facts) => {
  if (facts.cluster.isManuallyStarted) return refusalByHand('pause', node, facts);
  if (node.processState === 'starting') return `${node.label} is still starting.`;
  return isAlive(node) ? null : `${node.label} is not running.`;
});

export const nodeKeys: KeySection = {
  heading: 'Nodes',
  scopes: ['run', 'node'],
  rows: [
    {
      keys: 'X',
      rank: nodeKeyRank,
      hint: 'kill',
      label: 'kill the selected node at once, as in a crash (SIGKILL)',
      effect: withSelectedNode(killNode),
      whyUnavailable: mayKillNode,
    },
    {
      keys: 'r',
      rank: nodeKeyRank,
      hint: 'restart',
      label: 'restart the selected node with the data on its disk',
      effect: (state, facts) => restartSelectedNode(state, facts, false),
      whyUnavailable: mayRestartNode,
    },
    {
      keys: 'z space',
      rank: (state, facts) => (expectedNode(state, facts, state.selected)?.processState === 'paused' ? 2 : null),
      hint: 'pause node',
      currentHint: (state, facts) =>
        expectedNode(state, facts, state.selected)?.processState === 'paused' ? 'resume' : null,
      label: 'pause the selected node (SIGSTOP), or resume it',
      effect: withSelectedNode((node) => (node.processState === 'paused' ? resumeNode(node) : pauseByKey(node))),
      whyUnavailable: mayPauseNode,
    },
    {
      keys: 'l',
      rank: viewerRank(7),
      hint: 'loss',
      label: 'lose messages to and from the selected node. Enter alone sets 30 %, or ends that loss',
      ...promptInPresent(
        ask('node-loss', suggestLosses),
        checkSelectedNode(() => null),
      ),
    },
    {
      keys: 'x',
      label: 'stop the selected node, and let it shut down cleanly',
      effect: withSelectedNode(stopNode),
      whyUnavailable: mayStopNode,
    },
    {
      keys: 'R',
      hint: 'wipe disk',
      label: 'restart the selected node with an empty disk (asks first)',
      effect: (state, facts) => restartSelectedNode(state, facts, true),
      whyUnavailable: mayRestartNode,
    },
  ],
};

/** Whoever presses Space may have meant the whole cluster. */
const pauseByKey = (node: NodeView): ScreenCommand =>
  pauseNode(node, `${node.label} is paused. The same key resumes it; Z pauses the whole cluster.`);

/** Sends a request about the selected node. */
function withSelectedNode(request: (node: NodeView) => ScreenCommand): KeyEffect {
  return (state, facts) => {
    const node = expectedNode(state, facts, state.selected);
    return node === null ? transitionTo(state) : transitionTo(state, request(node));
  };
}

function restartSelectedNode(state: State, facts: RunFacts, wipe: boolean): Transition {
  const node = expectedNode(state, facts, state.selected);
  return node === null ? transitionTo(state) : restartOrAsk(state, facts, node, wipe);
}

/** Says why it is unsafe to restart this node, or returns null. */
export function restartDanger(node: NodeId, facts: RunFacts, wipe: boolean): string | null {
  const reason = unsafeRestartReason(facts.cluster, node, wipe);
  return reason === null ? null : `This is unsafe. ${asSentence(reason)}`;
}

/**
 * Restarts a node. Asks the user first if the disk is to be wiped, or if an acceptor would lose state on which other
 * nodes rely.
 */
export function restartOrAsk(state: State, facts: RunFacts, node: NodeView, wipe: boolean): Transition {
  const command = restartNode(node, facts, wipe);
  const danger = restartDanger(node.node, facts, wipe);
  if (!wipe && danger === null) return transitionTo(state, command);
  const how = wipe ? 'with its disk wiped' : 'without its memory';
  const outlook = wipeOutlook(node, facts);
  const warning =
    danger ?? (outlook === null ? protocolScreenOf(facts).wipeWarning(node) : `${lostVoteWarning} ${outlook}`);
  return transitionTo(askQuestion(state, `Restart ${nodeLabelIn(facts, node.node)} ${how}? ${warning}`, [command]));
}
