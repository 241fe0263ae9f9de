/** The cells of the node table for an atomic broadcast. */
import {
  type NodeCell,
  type ShownRun,
  answeredShareText,
  ballotText,
  learnedViewOf,
  learnerLag,
} from '../../../views/cluster/node-cells.js';
import type { NodeView } from '../../../views/trace/node-view.js';
import { formatThousands } from '../../../views/words/words.js';
import type { RequestCounts } from '../../../views/requests/request.js';

/**
 * The node table's columns for an atomic broadcast. Each column applies to one role, and is empty for nodes of other
 * roles.
 */
export const broadcastCells = {
  ballot: ['ballot', (node, run) => (node.roles.includes('proposer') ? ballotText(node.ballot, run) : '')],
  promised: ['promised', (node, run) => (node.roles.includes('acceptor') ? ballotText(node.promisedBallot, run) : '')],
  submitted: ['submitted', (node, run) => countText(clientCounts(node, run)?.asked)],
  done: ['done', (node, run) => countText(clientCounts(node, run)?.answered)],
  learned: ['learned', learnedLinesText],
  lag: ['lag', (node, run) => countText(learnerLag(node, run) || null)],
} as const satisfies { readonly [name: string]: NodeCell };

function clientCounts({ node, client }: NodeView, { cluster }: ShownRun): RequestCounts | null {
  return client === null ? null : cluster.requests.countsOf(node);
}

function learnedLinesText(node: NodeView, facts: ShownRun): string {
  return node.roles.includes('learner') ? countText(learnedViewOf(facts).linesLearnedBy(node.node)) : '';
}

function countText(count: number | null | undefined): string {
  return count == null ? '' : formatThousands(count);
}

/** Returns a node's text for the compact node table of an atomic broadcast. */
export function broadcastCellText(node: NodeView, facts: ShownRun): string {
  const { client, replica, roles } = node;
  if (client !== null) return answeredShareText(node, facts);
  if (roles.includes('learner')) return `${learnedLinesText(node, facts)} learned`;
  if (roles.includes('proposer')) return ballotText(node.ballot, facts);
  const slots = replica?.decidedBelow == null ? '' : ` ${formatThousands(replica.decidedBelow)}`;
  return `${ballotText(node.promisedBallot, facts)}${slots}`;
}
