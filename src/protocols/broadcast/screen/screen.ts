/**
 * The screen of an atomic broadcast: its node table and pages, its part of the header, the prompt for values, and the
 * checks of the learners' output.
 */
import { formatBallotIn, logViewOf, learnedViewOf, learnerLag } from '../../../views/cluster/node-cells.js';
import { textOfBytes } from '../../../paxos/encoding/value-bytes.js';
import { formatCount, formatThousands } from '../../../views/words/words.js';
import { type NodeView, currentConfiguration, type ReplicaView } from '../../../views/trace/node-view.js';
import { nodeLabelIn, type RunFacts } from '../../../tui/state/facts.js';
import { type State, pageRow, type PageRow } from '../../../tui/state/state.js';
import { looks } from '../../../tui/terminal/look.js';
import {
  columnsByScreen,
  nameColumn,
  textColumn,
  leaderLook,
  stateAndFaultColumn,
  stateColumn,
  pidColumn,
  numberColumn,
  faultsColumn,
} from '../../../tui/parts/column.js';
import {
  lostVoteWarning,
  type NodePageRows,
  promisedRow,
  type ProtocolScreen,
  selectedClientText,
} from '../../../tui/parts/protocol-screen.js';
import { lastDecidedColumn } from '../../slots/screen/decided-data.js';
import type { FaultExample } from '../../../tui/state/faults-in-force.js';
import { tolerableAcceptorFailures } from '../view/split-brain.js';
import { broadcastCells } from '../view/cells.js';
import { partitionAround, peerLabelOf } from '../../../tui/parts/fault-examples.js';
import { courseCheckRows, courseCheckRowsWanted } from '../../../tui/parts/output-checks-pane.js';
import { plainScreen } from '../../../tui/parts/plain-screen.js';
import { acceptorDecidedText } from './cards.js';
import { isCutOff, slotRoleOf } from '../../slots/view/standing.js';
import { requestCountsText } from '../../../views/requests/shown-figures.js';

const clientOrLearnerColumn: typeof numberColumn = (...column) => ({
  ...numberColumn(...column),
  isForClientsOrLearners: true,
});

// biome-ignore format: keeps the columns of this table aligned.
const columns = columnsByScreen(
  [40, 80, 86,   108,   132], [
  [[5,  5,  5,     5,     5], nameColumn],
  [[9, 11, 11,    11,    11], textColumn('role', slotRoleOf, leaderLook)],
  [[9, 12, 12,     0,     0], stateAndFaultColumn(stateText, isCutOff)],
  [[0,  0,  0,    15,    15], stateColumn(stateText)],
  [[0,  0,  0,     0,     8], pidColumn],
  [[8,  7,  7,     7,     7], textColumn(...broadcastCells.ballot, () => looks.accent)],
  [[9,  9,  9,     9,     9], textColumn(...broadcastCells.promised)],
  [[0, '9+', '9+', 15,  15], lastDecidedColumn(textOfBytes)],
  [[0, 10, 10,    10,    10], clientOrLearnerColumn(...broadcastCells.submitted)],
  [[6,  6,  6,     7,     7], clientOrLearnerColumn(...broadcastCells.done, () => looks.good)],
  [[8,  8,  8,     9,     9], clientOrLearnerColumn(...broadcastCells.learned, () => looks.good)],
  [[0,  0,  6,     7,     7], clientOrLearnerColumn(...broadcastCells.lag, () => looks.warn)],
  [[0,  0,  0,     0,     8], numberColumn('in', (node) => formatThousands(node.receivedMessages))],
  [[0,  0,  0,     0,     8], numberColumn('out', (node) => formatThousands(node.sentMessages))],
  [[0,  0,  0, '12+', '12+'], faultsColumn],
]);

export const broadcastScreen: ProtocolScreen = {
  ...plainScreen,
  columns,
  clientColumns: columns,
  stateText,
  nodeRows,
  wipeWarning: (node) => (node.roles.includes('acceptor') ? lostVoteWarning : plainScreen.wipeWarning(node)),
  statisticsRowsWanted: courseCheckRowsWanted,
  statisticsRows: courseCheckRows,
  routineMessagesText: 'heartbeats',
  inputHint,
  unavailableReasons: {
    whyNoSlots: null,
    whyNoLoad: 'The load generator is not available for an atomic broadcast. Press p to submit one value.',
    whyNoNextDecree:
      'In an atomic broadcast, each new value goes into a slot automatically. Press p to submit a value.',
    whyNoMembershipChange: 'You cannot change the acceptors of this cluster by hand.',
    whyNoPaceChange: null,
    whyNoCertificate: null,
  },
  faultExample,
  slotPane: {
    commandTitle: 'values',
    commandNouns: ['value', 'values'],
    votersTitle: 'acceptors',
    executedTitles: ['learned', 'lrnd'],
    isVoter: ({ roles }) => roles.includes('acceptor'),
    isExecutor: ({ roles }) => roles.includes('learner'),
  },
};

/** Returns the text of the state column: "up", "crashed", "catching up", and so on. */
function stateText(node: NodeView, facts: RunFacts): string {
  const { processState, replica, roles } = node;
  if (processState !== 'up' || replica === null) return processState;
  if (isCutOff(node, facts)) return 'cut off';
  const isBehind = roles.includes('learner') && learnerLag(node, facts) > 0;
  return replica.isCatchingUp && isBehind ? 'catching up' : 'up';
}

// The page of a node.

function nodeRows(node: NodeView, facts: RunFacts): NodePageRows {
  return {
    roleRows: [pageRow('role', node.roles[0] ?? ''), pageRow('group', multicastGroupText(node, facts))],
    stateRows: roleRows(node, facts),
    messageCountNote: ' (a multicast to 3 nodes counts as 3 messages)',
  };
}

/** Names the multicast group in which a node receives messages, with its address. A simulation has no addresses. */
function multicastGroupText({ roles }: NodeView, { cluster }: RunFacts): string {
  const groups = cluster.preset?.configuration.multicast?.groups;
  const [role] = roles;
  const name = role === 'client' || role === 'proposer' || role === 'acceptor' || role === 'learner' ? role : null;
  const group = name === null ? undefined : groups?.[`${name}s`];
  if (group === undefined || group.port === 0) return `all ${name}s`;
  return `the ${name}s, at ${group.address}:${group.port}`;
}

function roleRows(node: NodeView, facts: RunFacts): readonly PageRow[] {
  const { replica, client, roles } = node;
  if (client !== null) return clientRows(node, facts);
  if (replica === null) return [];
  if (roles.includes('learner')) return learnerRows(node, replica, facts);
  return roles.includes('proposer') ? proposerRows(node, replica, facts) : acceptorRows(node, replica, facts);
}

function clientRows({ node, client }: NodeView, facts: RunFacts): readonly PageRow[] {
  const meaning = learnedViewOf(facts).hasLearnedLines ? 'the first learner prints it' : 'the leader acknowledges it';
  return [
    pageRow('values', requestCountsText(facts.cluster.requests.countsOf(node))),
    pageRow('answered', `a value is answered, or done, when ${meaning}`),
    ...(client?.lastOperation ? [pageRow('last value', client.lastOperation)] : []),
  ];
}

function learnerRows(node: NodeView, replica: ReplicaView, facts: RunFacts): readonly PageRow[] {
  const order = learnedViewOf(facts);
  const learned = order.linesLearnedBy(node.node);
  const submitted = order.submittedCount;
  const lag = Math.max(0, submitted - learned);
  return [
    pageRow('learned', `${formatCount(learned, 'value')} since this learner started`),
    pageRow(
      'lag',
      lag === 0
        ? 'none'
        : `this node still has to print ${formatThousands(lag)} of the ${formatThousands(submitted)} submitted values`,
    ),
    pageRow('slots', replica.lastAppliedSlot === null ? 'none yet' : `printed up to slot ${replica.lastAppliedSlot}`),
    ...(replica.isCatchingUp ? [pageRow('', 'this learner is asking the acceptors for the slots that it missed')] : []),
  ];
}

function proposerRows(node: NodeView, { state }: ReplicaView, facts: RunFacts): readonly PageRow[] {
  const parts: { readonly [part in ReplicaView['state']]: string } = {
    idle: 'no, and this node does not know who leads',
    scouting: 'not yet: this node is asking for promises (phase 1)',
    leading: node.isLeader ? 'yes' : 'no longer: another node has a higher ballot, but this node has not noticed yet',
    following: 'no (this node follows another proposer)',
  };
  return [
    pageRow('leader', node.processState === 'up' || node.processState === 'paused' ? parts[state] : 'no'),
    pageRow('ballot', node.ballot === null ? 'none' : formatBallotIn(facts, node.ballot)),
  ];
}

const noSpareAcceptorRows: readonly PageRow[] = [
  pageRow(
    'warning',
    'if one more acceptor loses its data, the acceptors without data will be enough for a quorum. That quorum ' +
      'could overwrite a decision.',
  ),
];

function acceptorRows(node: NodeView, replica: ReplicaView, facts: RunFacts): readonly PageRow[] {
  const configuration = currentConfiguration(logViewOf(facts));
  const member = configuration?.members.find((member) => member.node === node.node);
  const membershipText =
    member === undefined
      ? 'no: the cluster has not added this acceptor as a member, so its votes do not count'
      : member.disk === replica.diskId
        ? 'yes: this acceptor is a member of the cluster, so its votes count'
        : 'no: this acceptor restarted with an empty disk and forgot its promises, so its votes do not count';
  const members = configuration?.members.map((member) => nodeLabelIn(facts, member.node)).join(' ') ?? '';
  const decided = acceptorDecidedText(node);
  return [
    pageRow('disk', replica.diskId ?? 'not reported yet'),
    pageRow('voting', configuration === null ? 'not yet: the cluster is still being formed' : membershipText),
    ...(configuration === null
      ? []
      : [pageRow('members', `${members}; any ${configuration.quorums.phase2} of these acceptors are a quorum`)]),
    ...(tolerableAcceptorFailures(facts.cluster) === 0 ? noSpareAcceptorRows : []),
    promisedRow(node, facts),
    pageRow(
      'decided',
      decided === '' ? 'nothing, as far as this acceptor knows' : `${decided}, as far as this acceptor knows`,
    ),
    pageRow(
      'empty slots',
      `${1 + Math.max(replica.lastAcceptedSlot ?? -1, replica.lastDecidedSlot ?? -1)} and later (no votes yet)`,
    ),
  ];
}

function inputHint(_text: string, state: State, facts: RunFacts): string {
  const client = selectedClientText(state, facts);
  return `Submit any line of text${client}. Each learner will print the line once.`;
}

function faultExample(node: NodeView, nodes: readonly NodeView[]): FaultExample {
  const { label: nodeLabel, roles } = node;
  const partitionSides = partitionAround(node, nodes);
  const proposer = peerLabelOf(node, nodes, 'proposer');
  const acceptor = peerLabelOf(node, nodes, 'acceptor');
  if (roles.includes('acceptor')) {
    const linkText = `${proposer} -> ${nodeLabel}`;
    const at = `${nodeLabel} before-persist accept`;
    return {
      nodeLabel,
      linkText,
      replyText: `accepted ${nodeLabel} -> ${proposer}`,
      crashArguments: at,
      tornWriteArguments: `${nodeLabel} torn accept`,
      partitionSides,
    };
  }
  const tornWriteArguments = `${acceptor} torn accept`;
  if (roles.includes('proposer')) {
    const linkText = `${nodeLabel} -> ${acceptor}`;
    const at = `${nodeLabel} before-send accept`;
    return {
      nodeLabel,
      linkText,
      replyText: `accepted ${acceptor} -> ${nodeLabel}`,
      crashArguments: at,
      tornWriteArguments,
      partitionSides,
    };
  }
  if (roles.includes('learner')) {
    const linkText = `${acceptor} -> ${nodeLabel}`;
    return {
      nodeLabel,
      linkText,
      replyText: `accepted ${linkText}`,
      crashArguments: `${nodeLabel} after-persist accepted`,
      tornWriteArguments,
      partitionSides,
    };
  }
  const linkText = `${nodeLabel} -> ${proposer}`;
  const replyText = `submitted ${proposer} -> ${nodeLabel}`;
  return {
    nodeLabel,
    linkText,
    replyText,
    crashArguments: `${nodeLabel} before-send submit`,
    tornWriteArguments,
    partitionSides,
  };
}
