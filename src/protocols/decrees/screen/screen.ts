/**
 * The screen of a cluster that decides single decrees: its node table and pages, its part of the header, and the input
 * of proposals.
 */
import { formatBallotIn, formatProposalIn } from '../../../views/cluster/node-cells.js';
import { isAlive, type NodeView } from '../../../views/trace/node-view.js';
import { currentWaits } from '../../../views/cluster/waits.js';
import type { RunFacts } from '../../../tui/state/facts.js';
import { pageRow } from '../../../tui/state/state.js';
import { looks } from '../../../tui/terminal/look.js';
import {
  worstFaultText,
  columnsByScreen,
  nameColumn,
  textColumn,
  stateColumn,
  pidColumn,
  ballotColumn,
  promisedBallotColumn,
  numberColumn,
  lostMessagesLook,
  faultsColumn,
} from '../../../tui/parts/column.js';
import {
  lostVoteWarning,
  type NodePageRows,
  promisedRow,
  type ProtocolScreen,
} from '../../../tui/parts/protocol-screen.js';
import {
  parseCurrentDecreeProposal,
  parseNextDecreeProposal,
  parseProposalInput,
  proposalHint,
  proposalPrompt,
  isDecreeSettled,
  lateProposalHint,
  lateProposalPrompt,
  replacementHint,
} from './proposal.js';
import type { FaultExample } from '../../../tui/state/faults-in-force.js';
import { decreeCells, clientRequestCell } from '../view/cells.js';
import { partitionAround, peerLabelOf } from '../../../tui/parts/fault-examples.js';
import { plainScreen } from '../../../tui/parts/plain-screen.js';

// biome-ignore format: keeps the columns of this table aligned.
const columnsAround = (middle: Parameters<typeof columnsByScreen>[1]) => columnsByScreen(
  [  40,   72,   80,   100,   132], [
  [[  5,    5,    5,     5,     5], nameColumn],
  [[  0,   10,   10,    10,    10], textColumn('role', roleText, assignedRoleLook)],
  [[ 15,   15,   16,     0,     0], stateColumn(stateAndFaultText)],
  [[  0,    0,    0,    16,    16], stateColumn(stateText)],
  [[  0,    0,    0,     0,     8], pidColumn],
  ...middle,
  [['8+', '8+', '8+',   11,    11], textColumn(...decreeCells.decided, () => looks.good)],
  [[  0,    0,    0,     0,     5], numberColumn('in', (node) => `${node.receivedMessages}`)],
  [[  0,    0,    0,     0,     6], numberColumn('out', (node) => `${node.sentMessages}`)],
  [[  0,    0,    0,     0,     6], numberColumn('lost', (node) => `${node.lostMessages}`, lostMessagesLook)],
  [[  0,    0,    0, '12+', '12+'], faultsColumn],
]);

// biome-ignore format: keeps the columns of this table aligned.
const columns = columnsAround([
  [[  7,    7,    7,     7,     7], ballotColumn],
  [[  0,    0,    0,     0,    12], textColumn(...decreeCells.phase)],
  [[  9,    9,    9,     9,     9], promisedBallotColumn],
  [[ 12,   12,   14,    14,    14], textColumn(...decreeCells.accepted)],
]);

/** Clients get one wide column for their request. In the usual columns, a request would look like an accepted value. */
const clientColumns = columnsAround([[[28, 28, 30, 30, 42], textColumn(...clientRequestCell, () => looks.dim)]]);

export const decreesScreen: ProtocolScreen = {
  ...plainScreen,
  openDecree: ({ cluster }) => cluster.decree,
  columns,
  clientColumns,
  stateText,
  nodeRows,
  wipeWarning: () => lostVoteWarning,
  routineMessagesText: 'acks',
  inputPrompt: proposalPrompt,
  inputHint: proposalHint,
  parseProposalInput,
  parseProposeCommand: parseCurrentDecreeProposal,
  replacementHint,
  parseNextDecreeProposal,
  lateProposal: { isPossible: isDecreeSettled, prompt: lateProposalPrompt, hint: lateProposalHint },
  unavailableReasons: { ...plainScreen.unavailableReasons, whyNoNextDecree: null, whyNoCertificate: null },
  faultExample,
};

/** Dims the text of a node's role until the role is assigned. A node elected at startup assigns the roles. */
function assignedRoleLook({ hasAssignedRole }: NodeView) {
  return hasAssignedRole ? looks.plain : looks.dim;
}

/** The node's roles, such as "acceptor". The text ends in "?" while the node itself has not learned its roles. */
function roleText(node: NodeView): string {
  return `${node.roles.join('+')}${node.hasAssignedRole ? '' : '?'}`;
}

/**
 * Returns the text for the node's state, such as "up". During the leader election at startup, the text may be "sent
 * token 3". The election passes tokens around a ring of nodes.
 */
function stateText(node: NodeView, facts: RunFacts, width = 0): string {
  const { processState, passedToken, hasAssignedRole } = node;
  const isElecting = processState === 'up' && facts.cluster.leader === null && !hasAssignedRole;
  if (!isElecting || passedToken === null || currentWaits(node, facts).length > 0) return processState;
  const whole = `sent token ${passedToken}`;
  return whole.length < width ? whole : `token ${passedToken}`;
}

/** Returns the node's state, such as "up" or "crashed". If its process is alive, appends its most serious fault. */
function stateAndFaultText(node: NodeView, facts: RunFacts, width: number): string {
  const fault = isAlive(node) ? worstFaultText(node, facts) : undefined;
  return fault === undefined ? stateText(node, facts, width) : `${node.processState} ${fault}`;
}

// The page of a node.

function nodeRows(node: NodeView, facts: RunFacts): NodePageRows {
  const disk = node.mustAbstain
    ? 'erased. The node forgot its promises and the ballots that it used, so it must not vote or propose'
    : 'the original one';
  const phase = node.ballotPhase === '' ? '' : ` (${node.ballotPhase})`;
  const ballot = node.ballot === null ? 'none: this node has not proposed' : formatBallotIn(facts, node.ballot) + phase;
  const accepted = decreeCells.accepted[1](node, facts);
  const request = clientRequestCell[1](node, facts);
  return {
    roleRows: [
      pageRow(
        'role',
        node.hasAssignedRole
          ? node.roles.join(', ')
          : `none yet. After startup, this node will be: ${node.roles.join(', ')}`,
      ),
      pageRow(
        'election',
        node.isLeader
          ? 'won. Before Paxos begins, the winner tells each node its role, such as acceptor. The election is only ' +
              'for setup, and is not part of Paxos'
          : 'not elected. The startup election only picks the node that hands out the roles; it is not part of Paxos',
      ),
      pageRow('disk', disk),
    ],
    stateRows: [
      pageRow(`decree ${facts.cluster.decree}`, ''),
      ...(node.roles.includes('proposer') ? [pageRow('ballot', ballot)] : []),
      ...(node.roles.includes('acceptor')
        ? [promisedRow(node, facts), pageRow('accepted', accepted || 'nothing')]
        : []),
      ...(request === '' ? [] : [pageRow('request', request)]),
      pageRow(
        'decided',
        node.decidedProposal === null
          ? 'nothing yet, as far as this node knows'
          : formatProposalIn(facts, node.decidedProposal),
      ),
    ],
  };
}

function faultExample(node: NodeView, nodes: readonly NodeView[]): FaultExample {
  const { label: nodeLabel, roles } = node;
  const partitionSides = partitionAround(node, nodes);
  const proposer = peerLabelOf(node, nodes, 'proposer');
  const acceptor = peerLabelOf(node, nodes, 'acceptor');
  if (roles.includes('acceptor')) {
    const replyText = `promise ${nodeLabel} -> ${proposer}`;
    const at = `${nodeLabel} before-persist accept`;
    return {
      nodeLabel,
      linkText: `${proposer} -> ${nodeLabel}`,
      replyText,
      crashArguments: at,
      tornWriteArguments: `${nodeLabel} torn accept`,
      partitionSides,
    };
  }
  if (roles.includes('proposer')) {
    const replyText = `promise ${acceptor} -> ${nodeLabel}`;
    const at = `${nodeLabel} before-send accept`;
    return {
      nodeLabel,
      linkText: `${nodeLabel} -> ${acceptor}`,
      replyText,
      crashArguments: at,
      tornWriteArguments: `${nodeLabel} torn request`,
      partitionSides,
    };
  }
  if (roles.includes('learner')) {
    const linkText = `${acceptor} -> ${nodeLabel}`;
    const at = `${nodeLabel} before-persist accepted`;
    const tornWriteArguments = `${nodeLabel} torn accepted`;
    return {
      nodeLabel,
      linkText,
      replyText: `accepted ${linkText}`,
      crashArguments: at,
      tornWriteArguments,
      partitionSides,
    };
  }
  const linkText = `${nodeLabel} -> ${proposer}`;
  const at = `${nodeLabel} before-send request`;
  const tornWriteArguments = `${proposer} torn request`;
  return {
    nodeLabel,
    linkText,
    replyText: `request ${linkText}`,
    crashArguments: at,
    tornWriteArguments,
    partitionSides,
  };
}
