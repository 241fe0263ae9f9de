/** The parts from which protocols make the cells of the node table. */
import type { Ballot, Proposal } from '../../paxos/ballot.js';
import { plainWording, type Wording, wordingOf } from '../../paxos/configuration.js';
import type { LearnedValuesView } from '../trace/learned.js';
import { type ClusterView, isAlive, type LogClusterView, type NodeView } from '../trace/node-view.js';
import { formatProposal, formatThousands } from '../words/words.js';

/** The state of the run at the shown event. */
export type ShownRun = { readonly cluster: ClusterView };

/** Returns the text of a cell. The dashboard passes the cell's `width`, which includes one space of padding. */
export type CellText = (node: NodeView, run: ShownRun, width?: number) => string;
/** A column with its title, and the function that returns its text for a node. */
export type NodeCell = readonly [title: string, text: CellText];

export const ballotCell: NodeCell = ['ballot', ({ ballot }, run) => ballotText(ballot, run)];
export const promisedCell: NodeCell = ['promised', ({ promisedBallot }, run) => ballotText(promisedBallot, run)];

/** Formats a ballot with the node labels of this run, as in "1.p2". */
export const wordingIn = ({ cluster: { preset } }: ShownRun): Wording =>
  preset === null ? plainWording : wordingOf(preset.configuration);

export const formatBallotIn = (run: ShownRun, ballot: Ballot): string => wordingIn(run).ballotText(ballot);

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

/**
 * Formats answered and started operations, as in "1/2 done". From 1,000 started operations on, shows only the answered
 * ones, as in "1,204 done". The numbers come first, so that they survive truncation.
 */
export function answeredShareText({ node }: NodeView, { cluster }: ShownRun): string {
  const { asked, answered } = cluster.requests.countsOf(node);
  if (asked === 0) return '';
  return `${formatThousands(answered)}${asked < 1_000 ? `/${asked}` : ''} done`;
}

/** Returns the number of submitted values that a running learner has not printed yet. */
export function learnerLag(node: NodeView, facts: ShownRun): number {
  if (!node.roles.includes('learner') || !isAlive(node)) return 0;
  const learned = learnedViewOf(facts);
  return Math.max(0, learned.submittedCount - learned.linesLearnedBy(node.node));
}
