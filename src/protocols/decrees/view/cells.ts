/** The cells of the node table for single decrees. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Preset } from '../../../schema/preset.js';
import {
  type NodeCell,
  type ShownRun,
  ballotText,
  formatProposalIn,
  promisedCell,
} from '../../../views/cluster/node-cells.js';
import type { NodeView } from '../../../views/trace/node-view.js';

export const decreeCells = {
  phase: ['phase', ({ ballotPhase }) => ballotPhase],
  promised: promisedCell,
  accepted: ['accepted', acceptedProposalText],
  decided: ['decided', ({ decidedProposal }) => decidedProposal?.value ?? ''],
} as const satisfies { readonly [name: string]: NodeCell };

/**
 * A client's request in single-decree Paxos, such as `wants "A" to be chosen`. In a client's row, this cell replaces
 * the columns for the ballot, the promise and the accepted proposal.
 */
export const clientRequestCell: NodeCell = ['request', requestText];

function acceptedProposalText({ acceptedProposal }: NodeView, facts: ShownRun): string {
  return acceptedProposal === null ? '' : formatProposalIn(facts, acceptedProposal);
}

/** The value that a client wants in the current decree: what it has submitted, or else what it is going to submit. */
export const requestedValueOf = ({ submittedValue, plannedValue }: NodeView): string | null =>
  submittedValue ?? plannedValue;

export const presetValueOf = ({ clients }: Preset, client: NodeId): string | null =>
  clients.find(({ node }) => node === client)?.value ?? null;

function requestText(node: NodeView): string {
  const value = requestedValueOf(node);
  return value === null ? '' : `wants "${value}" to be chosen`;
}

/**
 * Returns a node's text for the compact node table in single-decree Paxos. It shows the first of these that exists: the
 * decision, the accepted proposal, a client's requested value, the ballot.
 */
export function decreeCellText(node: NodeView, facts: ShownRun): string {
  if (node.decidedProposal !== null) return `= ${node.decidedProposal.value}`;
  const { acceptedProposal } = node;
  if (acceptedProposal !== null) return `${ballotText(acceptedProposal.ballot, facts)}=${acceptedProposal.value}`;
  const value = requestedValueOf(node);
  return value === null ? ballotText(node.ballot ?? node.promisedBallot, facts) : `asks ${value}`;
}
