/** Words for explanations: names, ballots and numbers. */
import type { BallotFormatter, NodeId } from '../../paxos/ballot.js';
import type { StepRecord } from '../../schema/trace.js';
import type { VotingStatus } from './voting-status.js';
import { formatList } from '../words/words.js';

/** Functions that format nodes and ballots for the reader. */
export type Naming = { readonly label: (node: NodeId) => string; readonly ballotText: BallotFormatter };

export type StepToExplain = Naming & {
  readonly record: StepRecord;
  /** The state before the step. */
  readonly statusBefore: VotingStatus;
};

export const nodeNames = ({ label }: Pick<Naming, 'label'>, nodes: Iterable<NodeId>): string =>
  formatList([...nodes].sort((a, b) => a - b).map(label));

/** Returns a text such as "prepare message". A type that would read as an adjective is put in quotes. */
export const messageNoun = (type: string): string =>
  type === 'accepted' || type === 'rejected' ? `"${type}" message` : `${type} message`;

/** Returns a text such as "2 of the 3 needed for a quorum". */
export const quorumProgressText = (count: number, { quorumSize }: VotingStatus): string =>
  `${count} of the ${quorumSize} needed for a quorum`;

/**
 * Returns the value with the node that first submitted it, as in "Oppenheimer (Amy's value)". The submitter is left out
 * if it is `speaker`.
 */
export function valueWithSubmitter(step: StepToExplain, value: string, speaker: NodeId): string {
  const owner = step.statusBefore.submitterByValue.get(value);
  return owner === undefined || owner === speaker ? value : `${value} (${step.label(owner)}'s value)`;
}

/**
 * Returns the chosen values with their verb: "A is", "A and B are". No single node knows the chosen values. They follow
 * from the votes of all acceptors.
 */
export const chosenValuesText = ({ chosenProposals }: VotingStatus): string =>
  `${formatList(chosenProposals.map(({ value }) => value))} ${chosenProposals.length === 1 ? 'is' : 'are'}`;

/**
 * Returns "knows what is chosen". In a broken run the node's decision may be wrong, and the text is then "believes that
 * A is chosen".
 */
export function knownDecisionText({ statusBefore }: StepToExplain, node: NodeId): string {
  const held = statusBefore.clusterView.nodes.get(node)?.decidedProposal?.value;
  const isTrue =
    held === undefined ||
    statusBefore.isPaxosIntact ||
    (statusBefore.isChosen(held) && statusBefore.chosenProposals.length === 1);
  return isTrue ? 'knows what is chosen' : `believes that ${held} is chosen`;
}
