/** The cells of the node table, by protocol. The dashboard and the web page of a run show the same cells. */
import { type Ballot, formatBallot, type Proposal } from '../../paxos/ballot.js';
import { ballotFormatterOf, type Protocol } from '../../paxos/configuration.js';
import type { LearnedValuesView } from '../trace/learned.js';
import {
  type ClusterView,
  isAlive,
  type LogClientView,
  type LogClusterView,
  membershipStatusOf,
  type NodeView,
  slotsBehind,
} from '../trace/node-view.js';
import { plainResult } from '../words/recorded-words.js';
import { formatCount, formatProposal, formatThousands } from '../words/words.js';

/** The state of the run at the shown event. */
export type ShownRun = { readonly cluster: ClusterView };

/** Returns the text of a cell. The dashboard passes the cell's `width`, which includes one space of padding. */
type CellText = (node: NodeView, run: ShownRun, width?: number) => string;
/** A column with its title, and the function that returns its text for a node. */
export type NodeCell = readonly [title: string, text: CellText];

const slotCell = (title: string, field: SlotField): NodeCell => [
  title,
  ({ replica }) => String(replica?.[field] ?? ''),
];

const commonCells = {
  ballot: ['ballot', ({ ballot }, run) => ballotText(ballot, run)],
  promised: ['promised', ({ promisedBallot }, run) => ballotText(promisedBallot, run)],
} as const satisfies { readonly [name: string]: NodeCell };

export const decreeCells = {
  ballot: commonCells.ballot,
  phase: ['phase', ({ ballotPhase }) => ballotPhase],
  promised: commonCells.promised,
  accepted: ['accepted', acceptedProposalText],
  decided: ['decided', ({ decidedProposal }) => decidedProposal?.value ?? ''],
} as const satisfies { readonly [name: string]: NodeCell };

export const replicaCells = {
  ...commonCells,
  accepted: slotCell('accepted', 'lastAcceptedSlot'),
  decided: slotCell('decided', 'lastDecidedSlot'),
  executed: slotCell('executed', 'lastAppliedSlot'),
  lag: ['lag', lagText],
} as const satisfies { readonly [name: string]: NodeCell };

/**
 * The node table's columns for an atomic broadcast. Each column applies to one role, and is empty for nodes of other
 * roles.
 */
export const broadcastCells = {
  ballot: ['ballot', (node, run) => (node.roles.includes('proposer') ? ballotText(node.ballot, run) : '')],
  promised: ['promised', (node, run) => (node.roles.includes('acceptor') ? ballotText(node.promisedBallot, run) : '')],
  known: ['known', ({ roles, replica }) => (roles.includes('acceptor') ? countText(replica?.decidedBelow) : '')],
  top: ['top', ({ roles, replica }) => (roles.includes('acceptor') ? countText(replica?.endSlot) : '')],
  submitted: ['submitted', ({ client }) => countText(client?.invokedOperations)],
  acked: ['acked', ({ client }) => countText(client?.answeredOperations)],
  learned: ['learned', learnedLinesText],
  lag: ['lag', (node, run) => countText(learnerLag(node, run) || null)],
} as const satisfies { readonly [name: string]: NodeCell };

/**
 * A client's request in single-decree Paxos, such as `wants "A" to be chosen`. In a client's row, this cell replaces
 * the columns for the ballot, the promise and the accepted proposal.
 */
export const clientRequestCell: NodeCell = ['request', requestText];
export const clientProgressCell: NodeCell = ['', clientProgressText];
export const hostedProgramCells: readonly [NodeCell, NodeCell] = [
  ['answered', answeredCountText],
  ['latest', ({ hostedNode, client }) => client?.lastOperation ?? hostedNode?.lastPrintedLine ?? ''],
];
export const courseProgramCells: readonly [NodeCell, NodeCell] = [
  ['values', valueCountText],
  ['latest', ({ hostedNode }) => hostedNode?.lastPrintedLine ?? ''],
];

type NodeTableContent = {
  readonly cells: readonly NodeCell[];
  readonly clientCells: readonly NodeCell[];
  /** Returns a node's state in a few characters. Used when the table has no room for a full row per node. */
  readonly shortText: CellText;
};

const sameForClients = (cells: readonly NodeCell[], shortText: CellText): NodeTableContent => ({
  cells,
  clientCells: cells,
  shortText,
});

export const nodeTables: { readonly [Name in Protocol]: NodeTableContent } = {
  decrees: {
    cells: Object.values(decreeCells),
    clientCells: [clientRequestCell, decreeCells.decided],
    shortText: decreeCellText,
  },
  log: { cells: Object.values(replicaCells), clientCells: [clientProgressCell], shortText: logCellText },
  broadcast: sameForClients(Object.values(broadcastCells), broadcastCellText),
  guests: sameForClients(hostedProgramCells, hostedCellText),
  course: sameForClients(courseProgramCells, courseCellText),
};

/** Formats a ballot with the node labels of this run, as in "1.p2". */
export const formatBallotIn = ({ cluster: { preset } }: ShownRun, ballot: Ballot): string =>
  (preset === null ? formatBallot : ballotFormatterOf(preset.configuration))(ballot);

export const formatProposalIn = (facts: ShownRun, proposal: Proposal): string =>
  formatProposal(proposal, (ballot) => formatBallotIn(facts, ballot));

/** Returns the view of the replicated log. Throws for other clusters, since they have no such view. */
export function logViewOf({ cluster: { logView } }: ShownRun): LogClusterView {
  if (logView === null) throw new Error('cannot show a replicated log, because this cluster does not keep one');
  return logView;
}

/** Returns the view of learned values. Throws if the cluster is not an atomic broadcast. */
export function learnedViewOf({ cluster: { learnedValues } }: ShownRun): LearnedValuesView {
  if (learnedValues === null)
    throw new Error("cannot show the learners' output, because this cluster does not run an atomic broadcast");
  return learnedValues;
}

/** If the node table is too small to give every node its own row, these nodes get a row first. */
export const prefersWholeRow = (node: NodeView): boolean =>
  node.roles.some((role) => role === 'proposer' || role === 'acceptor' || role === 'replica' || role === 'guest');

/** Whether the node's row uses the columns for clients instead of the normal columns. */
export const hasClientRow = (node: NodeView): boolean => node.roles.includes('client') && !prefersWholeRow(node);

/**
 * Whether the node table shows the node. Helper nodes for users' programs (role 'service') stay hidden until a message
 * is sent to them.
 */
const hasRow = ({ roles, receivedMessages, lostMessages }: NodeView): boolean =>
  !roles.includes('service') || receivedMessages + lostMessages > 0;

export function tableOrder(nodes: Iterable<NodeView>): readonly NodeView[] {
  const all = [...nodes].filter(hasRow);
  return [...all.filter(prefersWholeRow), ...all.filter((node) => !prefersWholeRow(node))];
}

export const ballotText = (ballot: Ballot | null, facts: ShownRun): string =>
  ballot === null ? '' : formatBallotIn(facts, ballot);

function acceptedProposalText({ acceptedProposal }: NodeView, facts: ShownRun): string {
  return acceptedProposal === null ? '' : formatProposalIn(facts, acceptedProposal);
}

/** The value that a client wants in the current decree: what it has submitted, or else what it is going to submit. */
export function requestedValueOf(
  { node, submittedValue, isPresetValueWithheld }: NodeView,
  { cluster }: ShownRun,
): string | null {
  if (submittedValue !== null || isPresetValueWithheld) return submittedValue;
  return cluster.preset?.clients.find((client) => client.node === node)?.value ?? null;
}

function requestText(node: NodeView, facts: ShownRun): string {
  const value = requestedValueOf(node, facts);
  return value === null ? '' : `wants "${value}" to be chosen`;
}

/**
 * Returns a node's text for the compact node table in single-decree Paxos. It shows the first of these that exists: the
 * decision, the accepted proposal, a client's requested value, the ballot.
 */
function decreeCellText(node: NodeView, facts: ShownRun): string {
  if (node.decidedProposal !== null) return `= ${node.decidedProposal.value}`;
  if (node.acceptedProposal !== null) return acceptedProposalText(node, facts).replaceAll(' = ', '=');
  const value = requestedValueOf(node, facts);
  return value === null ? ballotText(node.ballot ?? node.promisedBallot, facts) : `asks ${value}`;
}

/** Returns the role in a replicated log: "leader", "member", "joining", "removed" or "client". */
export function logRoleText(node: NodeView, facts: ShownRun): string {
  if (node.replica === null) return 'client';
  const standing = membershipStatusOf(node.node, node.replica.diskId, logViewOf(facts));
  if (standing === 'joiner') return 'joining';
  return node.isLeader && standing === 'member' ? 'leader' : standing;
}

/** Returns how many slots the replica is behind, as text. It is empty if the replica is up to date or down. */
function lagText(node: NodeView, facts: ShownRun): string {
  if (node.replica === null || !isAlive(node)) return '';
  const lag = slotsBehind(node.replica, logViewOf(facts));
  return lag === 0 ? '' : formatThousands(lag);
}

/**
 * Maximum length of a client's last answer. It is longer than a table row on purpose: the table cuts the text to fit.
 */
const answerLengthMax = 400;

/** Returns a text such as `1,204 requests done, 16 pending; last answer "ok"`. */
function clientProgressText({ client }: NodeView, _run: ShownRun, width = Number.POSITIVE_INFINITY): string {
  if (client === null) return '';
  if (client.invokedOperations === 0) return 'no requests yet';
  const open = client.invokedOperations - client.answeredOperations;
  // The load generator pads values with dots, which would make the answer look truncated. Show "+ 40 dots" instead.
  const answer = plainResult(client.lastResult).replace(/\.{4,}$/, (dots) => ` + ${dots.length} dots`);
  const pending = `${formatThousands(open)} pending`;
  if (client.answeredOperations === 0) return `${formatCount(open, 'request')} pending`;
  const counts = `${formatCount(client.answeredOperations, 'request')} done${open === 0 ? '' : `, ${pending}`}`;
  const quoted = `answer "${answer.slice(0, answerLengthMax)}"`;
  const last = `last ${quoted}`;
  const whole = `${counts}; ${last}`;
  // Use the first of these forms that fits:
  // 1. 1,204 requests done, 16 pending; last answer "ok"
  // 2. 16 pending, last answer "ok"
  // 3. 16 pending, answer "ok"
  // If nothing is pending, forms 2 and 3 show only the answer.
  const shorter = [last, quoted].map((text) => (open === 0 ? text : `${pending}, ${text}`));
  return [whole, ...shorter].find(({ length }) => length < width) ?? whole;
}

type SlotField = 'lastAcceptedSlot' | 'lastDecidedSlot' | 'lastAppliedSlot' | 'snapshotSlot';

/**
 * Formats answered and started operations, as in "1/2 done". From 1,000 started operations on, shows only the answered
 * ones, as in "1,204 done". The numbers come first, so that they survive truncation.
 */
function answeredShareText({ answeredOperations, invokedOperations }: LogClientView, word: string): string {
  if (invokedOperations === 0) return '';
  return `${formatThousands(answeredOperations)}${invokedOperations < 1_000 ? `/${invokedOperations}` : ''} ${word}`;
}

/**
 * Returns a node's text for the compact node table of a replicated log, such as "1/2 done" for a client or "17 lag 3"
 * for a replica.
 */
function logCellText(node: NodeView, facts: ShownRun): string {
  const { client, replica } = node;
  if (client !== null) return answeredShareText(client, 'done');
  const lagging = lagText(node, facts);
  const slot = replica?.lastAppliedSlot ?? null;
  const role = logRoleText(node, facts);
  // Joining and removed replicas show their role instead of the last applied slot.
  if (slot === null || role === 'joining' || role === 'removed') return role;
  return lagging === '' ? `${slot}` : `${slot} lag ${lagging}`;
}

function learnedLinesText(node: NodeView, facts: ShownRun): string {
  return node.roles.includes('learner') ? countText(learnedViewOf(facts).linesLearnedBy(node.node)) : '';
}

function countText(count: number | null | undefined): string {
  return count == null ? '' : formatThousands(count);
}

/** Returns the number of submitted values that a running learner has not printed yet. */
export function learnerLag(node: NodeView, facts: ShownRun): number {
  if (!node.roles.includes('learner') || !isAlive(node)) return 0;
  const learned = learnedViewOf(facts);
  return Math.max(0, learned.submittedCount - learned.linesLearnedBy(node.node));
}

/** Returns a node's text for the compact node table of an atomic broadcast. */
function broadcastCellText(node: NodeView, facts: ShownRun): string {
  const { client, replica, roles } = node;
  if (client !== null) return answeredShareText(client, 'acked');
  if (roles.includes('learner')) return `${learnedLinesText(node, facts)} learned`;
  if (roles.includes('proposer')) return ballotText(node.ballot, facts);
  const slots = replica?.decidedBelow == null ? '' : ` ${formatThousands(replica.decidedBelow)}`;
  return `${ballotText(node.promisedBallot, facts)}${slots}`;
}

/** Returns how many of the requests were answered, such as "310 of 312". */
function answeredCountText({ hostedNode, client }: NodeView): string {
  if (client !== null)
    return client.invokedOperations === 0
      ? ''
      : `${formatThousands(client.answeredOperations)} of ${formatThousands(client.invokedOperations)}`;
  return hostedNode === null || hostedNode.requestCount === 0
    ? ''
    : `${formatThousands(hostedNode.answeredCount)} of ${formatThousands(hostedNode.requestCount)}`;
}

/**
 * Returns the text for the compact node table in a run of users' own programs. It is the number of answered requests. A
 * node without any requests shows how many messages it has received, as in "12 in".
 */
function hostedCellText(node: NodeView): string {
  return answeredCountText(node).split(' ')[0] || `${formatThousands(node.receivedMessages)} in`;
}

/** Returns "12 given" for a client that was given 12 values to submit, or "12 learned" for a learner. */
export function valueCountText({ node }: NodeView, { cluster }: ShownRun): string {
  const given = cluster.nodes.get(node)?.client?.invokedOperations;
  if (given !== undefined) return `${formatThousands(given)} given`;
  const learned = cluster.learnedValues?.linesLearnedBy(node) ?? 0;
  return learned === 0 ? '' : `${formatThousands(learned)} learned`;
}

/** Returns the cell text for a student's program. Clients and learners count values; others count messages. */
function courseCellText(node: NodeView, { cluster }: ShownRun): string {
  if (node.client !== null) return formatThousands(node.client.invokedOperations);
  return node.roles.includes('learner')
    ? formatThousands(cluster.learnedValues?.linesLearnedBy(node.node) ?? 0)
    : `${formatThousands(node.receivedMessages)} in`;
}
