/** The screen of a replicated log: its node table and pages, and the prompt for operations. */
import { lacksRule } from '../../../views/cluster/lacks-rule.js';
import { formatBallotIn, logViewOf } from '../../../views/cluster/node-cells.js';
import { formatDigest, workloadWords } from '../../../views/words/log-words.js';
import {
  type NodeView,
  membershipStatusOf,
  slotsBehind,
  type ReplicaView,
  type LogClusterView,
  currentConfiguration,
} from '../../../views/trace/node-view.js';
import { plainResult } from '../../../views/words/recorded-words.js';
import { formatCount } from '../../../views/words/words.js';
import { type RunFacts, nodeLabelIn } from '../../../tui/state/facts.js';
import { looks } from '../../../tui/terminal/look.js';
import {
  textColumn,
  leaderLook,
  stateColumn,
  stateAndFaultColumn,
  columnsByScreen,
  nameColumn,
  pidColumn,
  ballotColumn,
  promisedBallotColumn,
  numberColumn,
  faultsColumn,
  worstFaultText,
} from '../../../tui/parts/column.js';
import {
  lastRequestsOf,
  type NodePageRows,
  promisedRow,
  type ProtocolScreen,
  submitOperation,
  selectedRunningClient,
  selectedClientText,
} from '../../../tui/parts/protocol-screen.js';
import { lastDecidedColumn } from '../../slots/screen/decided-data.js';
import { pageRow, type PageRow, type State, type ParsedCommand, parsedCommands } from '../../../tui/state/state.js';
import { trafficRows, trafficRowsWanted } from '../../../tui/parts/throughput-pane.js';
import type { AppName } from '../../../paxos/settings/app.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { commandsOf } from '../../../paxos/encoding/command.js';
import { replicasOf } from '../../../paxos/settings/log-settings.js';
import { appVerbs, operationUsage, namesInOperation, completeOperation, parseChatLine } from '../view/app-usage.js';
import { currentProposal } from '../../../views/trace/slots.js';
import type { FaultExample } from '../../../tui/state/faults-in-force.js';
import { replicaCells, clientProgressCell } from '../view/cells.js';
import { storeRows } from './store-rows.js';
import { slotStateText } from '../../slots/screen/state-text.js';
import { plainScreen } from '../../../tui/parts/plain-screen.js';
import { isCatchingUp, isCutOff, slotRoleOf } from '../../slots/view/standing.js';
import { requestCountsText } from '../../../views/requests/shown-figures.js';
import { readOperation } from '../view/read-operation.js';

const role = textColumn('role', slotRoleOf, leaderLook);
const state = stateColumn(slotStateText);
const stateAndFault = stateAndFaultColumn(
  (node, facts, width) => slotStateText(node, facts, worstFaultText(node, facts) === undefined ? width : 0),
  isCutOff,
);

// biome-ignore format: keeps the columns of this table aligned.
const columns = columnsByScreen(
  [ 40, 80,   100,   116,   132,   148], [
  [[ 5,  5,     5,     5,     5,     5], nameColumn],
  [[ 9, 11,    11,    11,    11,    11], role],
  [[12, 17,     0,     0,     0,     0], stateAndFault],
  [[ 0,  0,    17,    17,    17,    17], state],
  [[ 0,  0,     0,     0,     8,     8], pidColumn],
  [[ 0,  7,     7,     8,     8,     8], ballotColumn],
  [[ 0,  9,     9,     9,     9,     9], promisedBallotColumn],
  [[ 0,  0,     0,     0,     9,     9], textColumn(...replicaCells.accepted)],
  [[15, '12+', 12, '14+', '14+', '14+'], lastDecidedColumn((last, count) => (count > 1 ? `${count} commands` : last))],
  [[ 9,  9,     9,     9,     9,     9], numberColumn('executed', executedSlotsText)],
  [[ 5,  5,     5,     5,     5,     5], numberColumn(...replicaCells.lag, () => looks.warn)],
  [[ 0,  0,     9,     9,     9,     9], numberColumn('snapshot', ({ replica }) => `${replica?.snapshotSlot ?? ''}`)],
  [[ 0,  0,     0,    12,    12,    12], textColumn('  history', historyDigestText, () => looks.dim)],
  [[ 0,  0,     0,     0,     0,     8], numberColumn('in', (node) => `${node.receivedMessages}`)],
  [[ 0,  0,     0,     0,     0,     8], numberColumn('out', (node) => `${node.sentMessages}`)],
  [[ 0,  0, '12+', '12+', '12+', '12+'], faultsColumn],
]);

// biome-ignore format: keeps the columns of this table aligned.
const clientColumns = columnsByScreen(
  [   40,    80,   100,   132], [
  [[   5,     5,     5,     5], nameColumn],
  [[   9,    11,    11,    11], role],
  [[  12,    17,     0,     0], stateAndFault],
  [[   0,     0,    17,    17], state],
  [[   0,     0,     0,     8], pidColumn],
  [['10+', '10+', '10+', '10+'], textColumn(...clientProgressCell)],
]);

export const logScreen: ProtocolScreen = {
  ...plainScreen,
  columns,
  clientColumns,
  stateText: slotStateText,
  nodeRows,
  statisticsRowsWanted: trafficRowsWanted,
  statisticsRows: trafficRows,
  routineMessagesText: 'heartbeats',
  inputPrompt: () => 'Propose:',
  inputHint,
  suggestedInputs,
  parseProposalInput,
  parseProposeCommand,
  extraCommandVerbs,
  nextWordCompletions,
  unavailableReasons: {
    whyNoSlots: null,
    whyNoLoad: null,
    whyNoNextDecree:
      'In a replicated log, each new command goes into a slot automatically. Press p to propose a command.',
    whyNoMembershipChange: null,
    whyNoPaceChange: null,
    whyNoCertificate: null,
  },
  faultExample,
};

/**
 * A range, since the number of the last slot alone would read as a count that is one too low. A broken replica may have
 * skipped slots, so only its newest one is named.
 */
function executedSlotsText({ replica }: NodeView, { cluster }: RunFacts): string {
  if (replica?.lastAppliedSlot == null) return '';
  return `${lacksRule(cluster.preset) ? '#' : '0..'}${replica.lastAppliedSlot}`;
}

/** The digest of all operations that the replica has executed. */
function historyDigestText({ replica }: NodeView): string {
  return replica?.historyDigest == null ? '' : `  ${formatDigest(replica.historyDigest)}`;
}

// The page of a node.

function nodeRows(node: NodeView, facts: RunFacts): NodePageRows {
  const { replica } = node;
  if (replica === null) return { roleRows: [pageRow('role', 'client')], stateRows: clientRows(node, facts) };
  const log = logViewOf(facts);
  const stateRows = [...storeRows(replica, facts), pageRow('', ''), ...replicaRows(node, replica, log, facts)];
  return { roleRows: [pageRow('role', slotRoleOf(node, facts)), ...membershipRows(node, replica, log)], stateRows };
}

const membershipTexts = {
  member: 'yes: this replica is a member of the cluster',
  joiner: 'no: this replica copies the log, but its votes do not count yet',
  wiped: 'no: this replica lost its disk, and must be removed and added again before its votes count',
  removed: 'no: this replica was removed from the cluster, so its votes do not count',
} as const;

function membershipRows(node: NodeView, replica: ReplicaView, log: LogClusterView): readonly PageRow[] {
  const parts: { readonly [part in ReplicaView['state']]: string } = {
    idle: 'no, and this node does not know who leads',
    scouting: 'not yet: this node is asking for promises (phase 1)',
    leading: node.isLeader
      ? 'yes'
      : 'no longer: another replica has a higher ballot, but this replica has not noticed yet',
    following: 'no (this replica is a follower)',
  };
  return [
    pageRow('voting', membershipTexts[membershipStatusOf(node.node, replica.diskId, log)]),
    pageRow('leader', node.processState === 'up' || node.processState === 'paused' ? parts[replica.state] : 'no'),
    pageRow('disk', replica.diskId ?? 'not reported yet'),
  ];
}

function replicaRows(node: NodeView, replica: ReplicaView, log: LogClusterView, facts: RunFacts): readonly PageRow[] {
  const upTo = (slot: number | null): string => (slot === null ? 'nothing yet' : `up to slot ${slot}`);
  const lag = slotsBehind(replica, log);
  const lagText =
    lag === 0 ? 'none' : `${formatCount(lag, 'slot')}${isCatchingUp(node, facts) ? ' (catching up)' : ''}`;
  const waits = replica.nodesBlockingStart.map((other) => nodeLabelIn(facts, other)).join(', ');
  return [
    ...(waits === '' ? [] : [pageRow('waits for', waits)]),
    pageRow('ballot', node.ballot === null ? 'none' : formatBallotIn(facts, node.ballot)),
    promisedRow(node, facts),
    pageRow('accepted', upTo(replica.lastAcceptedSlot)),
    pageRow('decided', upTo(replica.lastDecidedSlot)),
    pageRow('executed', upTo(replica.lastAppliedSlot)),
    pageRow('lag', lagText),
    pageRow('snapshot', replica.snapshotSlot === null ? 'none' : `covers all slots below ${replica.snapshotSlot}`),
    pageRow(
      'history',
      replica.historyDigest === null
        ? 'empty'
        : `${formatDigest(replica.historyDigest)}, a hash of all executed commands. Replicas that executed the ` +
            'same slots have the same hash',
    ),
  ];
}

function clientRows({ node, client }: NodeView, { cluster }: RunFacts): readonly PageRow[] {
  if (client === null) return [];
  const { lastOperation, lastResult, workload } = client;
  return [
    pageRow(
      'workload',
      workload === null ? 'this client sends nothing by itself; press p to send an operation' : workloadWords(workload),
    ),
    pageRow('requests', requestCountsText(cluster.requests.countsOf(node))),
    ...(lastOperation === '' ? [] : [pageRow('last request', lastOperation)]),
    ...(lastResult === '' ? [] : [pageRow('last answer', plainResult(lastResult))]),
  ];
}

// The functions below parse the operations that the user types, so that errors show before anything is sent.
// Each app has its own syntax.

function extraCommandVerbs(facts: RunFacts): readonly string[] {
  return appVerbs(logViewOf(facts).settings.app);
}

/** Parses the text typed after the `p` key. In the chat app, ordinary text becomes a chat message. */
function parseProposalInput(text: string, state: State, facts: RunFacts): ParsedCommand {
  if (logViewOf(facts).settings.app !== 'chat' || text.trim() === '') return parseProposeCommand(text, state, facts);
  const line = parseChatLine(text);
  return parseProposeCommand(line.type === 'text' ? `say ${line.text}` : line.text, state, facts);
}

function parseProposeCommand(text: string, state: State, facts: RunFacts): ParsedCommand {
  const log = logViewOf(facts);
  const read = readOperation(text, log.settings, { members: newestMembers(log) });
  return read.ok ? parsedCommands(submitOperation(facts, read.value, selectedRunningClient(state, facts))) : read;
}

/** Members of the newest known configuration, even if it is not active yet. */
function newestMembers(log: LogClusterView): readonly NodeId[] {
  const newest = log.configurations.at(-1) ?? currentConfiguration(log);
  return newest?.members.map(({ node }) => node) ?? log.settings.members;
}

/** Returns the words that may come next in an operation. */
function nextWordCompletions(words: readonly string[], facts: RunFacts): readonly string[] {
  const log = logViewOf(facts);
  if (words.length === 0) return extraCommandVerbs(facts);
  if (words[0] !== 'members') return recentNameCompletions(words, log.settings.app, facts);
  const members = newestMembers(log);
  switch (words.at(-1)) {
    case 'add':
      return replicasOf(log.settings)
        .filter((node) => !members.includes(node))
        .map(String);
    case 'remove':
      return members.map(String);
    case 'quorums':
      return quorumCompletions(members.length);
    default:
      return ['add', 'remove', 'quorums'].filter((verb) => verb !== 'quorums' || !words.includes(verb));
  }
}

/** Tab completion for an operation: offers the names (keys, bank accounts) that the latest slots used. */
function recentNameCompletions(words: readonly string[], app: AppName, facts: RunFacts): readonly string[] {
  const { firstSlot, lastSlot } = facts.slots;
  const names = new Set<string>();
  for (let slot = lastSlot ?? -1; slot >= Math.max(firstSlot, (lastSlot ?? 0) - recentSlotsMax); slot--) {
    const view = facts.slots.slotAt(slot);
    const value = view === null ? null : (currentProposal(view)?.value ?? null);
    for (const { operation } of (value === null ? null : commandsOf(value)) ?? []) {
      for (const name of namesInOperation(app, operation)) names.add(name);
    }
  }
  return completeOperation(app, names, `${words.join(' ')} `)[0].map((word) => word.trimEnd());
}

const recentSlotsMax = 200;

/**
 * Tab completions for the phase-1 and phase-2 quorum sizes, such as "3+3" and "4+2" for five members. Each pair adds up
 * to `members + 1`, the smallest sum that guarantees overlap. The pair with a simple majority in phase 1 comes first.
 */
function quorumCompletions(members: number): readonly string[] {
  const usual = Math.floor(members / 2) + 1;
  const sizes = Array.from({ length: members }, (_, index) => index + 1).filter((size) => size !== usual);
  return [usual, ...sizes].map((phase1) => `${phase1}+${Math.max(1, members + 1 - phase1)}`);
}

/** Those of the store are the ones that its things to try ask for. */
const suggestionsByApp: { readonly [Name in Exclude<AppName, 'custom'>]: readonly string[] } = {
  kv: ['put B 1', 'get B', 'put B 2', 'put B 3'],
  chat: ['hello', 'goodbye', 'history'],
  bank: ['open zoe', 'deposit zoe 5', 'balance zoe', 'total'],
  register: ['write 1', 'read', 'write 2'],
};

function suggestedInputs(facts: RunFacts): readonly string[] {
  const { app } = logViewOf(facts).settings;
  return app === 'custom' ? lastRequestsOf(facts) : suggestionsByApp[app];
}

/** The text below the prompt. */
function inputHint(text: string, state: State, facts: RunFacts): string {
  const { app } = logViewOf(facts).settings;
  const [verb = '', ...rest] = text.trimStart().split(/\s+/);
  const through = selectedClientText(state, facts);
  const known = operationUsage(app).filter((form) => form.split(' ')[0] === verb);
  if (rest.length === 0 || known.length === 0) {
    const fitting = operationUsage(app).filter((form) => form.startsWith(verb));
    return `${(fitting.length === 0 ? operationUsage(app) : fitting).join('; ')}${through}`;
  }
  const next =
    verb === 'members'
      ? nextWordCompletions([verb, ...rest.slice(0, -1)], facts).filter((word) => word.startsWith(rest.at(-1) ?? ''))
      : [];
  return `${known.join('; ')}${next.length === 0 ? '' : ` (Tab: ${next.join(', ')})`}${through}`;
}

/**
 * Creates the examples for the faults panel. The examples are about messages between the leader and another replica.
 */
function faultExample(node: NodeView, nodes: readonly NodeView[]): FaultExample {
  const { label: nodeLabel } = node;
  const replicas = nodes.filter(({ roles }) => roles.includes('replica'));
  const others = replicas.filter((other) => other !== node);
  const peer = (others.find(({ isLeader }) => isLeader) ?? others[0])?.label ?? 'all';
  const partitionSides = minorityPartition(node, replicas);
  if (!node.roles.includes('replica')) {
    const linkText = `${nodeLabel} -> ${peer}`;
    const at = `${nodeLabel} before-send client-request`;
    const tornWriteArguments = `${peer} torn accept`;
    return {
      nodeLabel,
      linkText,
      replyText: `client-reply ${peer} -> ${nodeLabel}`,
      crashArguments: at,
      tornWriteArguments,
      partitionSides,
    };
  }
  const [linkText, back] = node.isLeader
    ? [`${nodeLabel} -> ${peer}`, `${peer} -> ${nodeLabel}`]
    : [`${peer} -> ${nodeLabel}`, `${nodeLabel} -> ${peer}`];
  const at = node.isLeader ? `${nodeLabel} before-send accept` : `${nodeLabel} before-persist accept`;
  return {
    nodeLabel,
    linkText,
    replyText: `accepted ${back}`,
    crashArguments: at,
    tornWriteArguments: `${nodeLabel} torn accept`,
    partitionSides,
  };
}

/**
 * Returns an example partition that puts `node` on the minority side, and a majority of the replicas on the other side.
 */
function minorityPartition(node: NodeView, replicas: readonly NodeView[]): string {
  const ordered = [...replicas].sort((one, other) => Number(other === node) - Number(one === node));
  const fewMax = Math.max(1, Math.floor((replicas.length - 1) / 2));
  const minority = new Set([node, ...ordered.slice(0, fewMax)]);
  const majority = replicas.filter((replica) => !minority.has(replica));
  return [[...minority], majority].map((side) => side.map(({ label }) => label).join(' ')).join(' | ');
}
