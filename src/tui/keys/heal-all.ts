/** Ends all faults at once: the key H, and the command `heal all`. */
import { inactiveFaultOf } from '../../faults/grammar/node-fault-kinds.js';
import type { SessionRequest } from '../../schema/session.js';
import type { NodeView } from '../../views/trace/node-view.js';
import { formatList, formatQuantity } from '../../views/words/words.js';
import { heldMessageRequest } from '../screens/fault-panel.js';
import type { RunFacts } from '../state/facts.js';
import { currentNodeFault, isDead, nodeFaultsInForce } from '../state/faults-in-force.js';
import { lostDiskAdvice } from '../state/lost-disks.js';
import { expectedHeldMessages, expectedNetworkFaults, expectedNodes } from '../state/pending-requests.js';
import {
  askQuestion,
  currentListPage,
  type ScreenCommand,
  type State,
  type Transition,
  transitionTo,
} from '../state/state.js';
import { healNetwork, namedFaultsText } from './fault-requests.js';
import { mayControl, type Permission } from './key-row.js';
import { restartDanger } from './node-keys.js';

/** `text` says what was done, as in "resumed r2". */
type Repair = { readonly requests: readonly SessionRequest[]; readonly text: string };

export const mayHealAll: Permission = (state, facts) =>
  mayControl(state, facts) ??
  (repairsOf(state, facts).length === 0
    ? (lostDiskAdvice(facts) ?? 'There is nothing to heal: no fault is in force.')
    : null);

/** Asks first if a restart is unsafe, as the key r does. */
export function healAll(state: State, facts: RunFacts): Transition {
  const repairs = repairsOf(state, facts);
  const { undoableChange } = healNetwork(state, facts);
  const done = repairs.map(({ text }) => text).join('; ');
  const advice = lostDiskAdvice(facts);
  const command: ScreenCommand = {
    type: 'requests',
    requests: repairs.flatMap(({ requests }) => requests),
    doneText: advice === null ? `All faults have ended: ${done}.` : `The other faults have ended. ${advice}`,
    releasesRest: true,
    ...(undoableChange && { undoableChange }),
  };
  // An open list would hide how the cluster recovers.
  const next = currentListPage(state) === null ? state : { ...state, overlay: null };
  const dead = expectedNodes(state, facts).filter(isDead);
  const danger = dead.map(({ node }) => restartDanger(node, facts, false)).find((text) => text !== null);
  return danger === undefined
    ? transitionTo(next, command)
    : transitionTo(askQuestion(next, `Heal all, and restart ${nodesText(dead)} without memory? ${danger}`, [command]));
}

/**
 * The order matters. A planned crash is cancelled before a message can set it off, a paused node cannot take a released
 * message, and a node restarts into a network and onto a disk that work.
 */
function repairsOf(state: State, facts: RunFacts): readonly Repair[] {
  const nodes = expectedNodes(state, facts);
  const { rules, groups } = expectedNetworkFaults(state, facts);
  const within = nodes.flatMap((node) =>
    nodeFaultsInForce(node).map((name) => ({ ...currentNodeFault(name, node), node: node.node })),
  );
  const paused = nodes.filter(({ processState }) => processState === 'paused');
  const dead = nodes.filter(isDead);
  // Held messages are lost with their receiver's process.
  const held = expectedHeldMessages(state, facts).filter((copy) => !dead.some(({ node }) => node === copy.node));
  const forgets = facts.cluster.preset?.storage === 'memory' ? ' without memory' : '';
  const repairs: readonly Repair[] = [
    {
      requests: within.map(({ type, node }) => ({ ...inactiveFaultOf(type), node })),
      text: `removed ${namedFaultsText(within, facts)}`,
    },
    {
      requests: rules.length + groups.length === 0 ? [] : [{ type: 'faults', rules: [], groups: [] }],
      text: 'healed the network',
    },
    { requests: paused.map(({ node }) => ({ type: 'resume', node })), text: `resumed ${nodesText(paused)}` },
    {
      requests: held.map((copy) => heldMessageRequest(copy, 'deliver')),
      text: `released ${formatQuantity(held.length, 'message')}`,
    },
    {
      requests: dead.map(({ node }) => ({ type: 'restart', node, wipe: false })),
      text: `restarted ${nodesText(dead)}${forgets}`,
    },
  ];
  return repairs.filter(({ requests }) => requests.length > 0);
}

const namedNodesMax = 4;

const nodesText = (nodes: readonly NodeView[]): string =>
  nodes.length > namedNodesMax ? `${nodes.length} nodes` : formatList(nodes.map(({ label }) => label));
