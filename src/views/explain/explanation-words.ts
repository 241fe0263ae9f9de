/** Words for explanations: names, ballots and numbers. */
import type { BallotFormatter, NodeId } from '../../paxos/ballot.js';
import type { StepRecord } from '../../schema/trace.js';
import type { VotingStatus } from './voting-status.js';
import { formatList, valueWords } from '../words/words.js';

/** Functions that format nodes and ballots for the reader. */
export type Naming = { readonly label: (node: NodeId) => string; readonly ballotText: BallotFormatter };

export type StepToExplain = Naming & {
  readonly record: StepRecord;
  /** The state before the step. */
  readonly statusBefore: VotingStatus;
};

export const nodeNames = ({ label }: Pick<Naming, 'label'>, nodes: Iterable<NodeId>): string =>
  formatList([...nodes].sort((a, b) => a - b).map(label));

/**
 * Returns a text such as "prepare message". The types "accepted" and "rejected" are put in quotes, so that they are not
 * misread as adjectives.
 */
export const messageNoun = (type: string): string =>
  type === 'accepted' || type === 'rejected' ? `"${type}" message` : `${type} message`;

/**
 * Returns the value together with its original submitter, as in "Oppenheimer (Amy's value)". If `speaker` submitted the
 * value, returns just the value.
 */
export function valueWithSubmitter(step: StepToExplain, value: string, speaker: NodeId): string {
  const owner = step.statusBefore.submitterByValue.get(value);
  return owner === undefined || owner === speaker
    ? valueWords(value)
    : `${valueWords(value)} (${step.label(owner)}'s value)`;
}

/**
 * Returns the start of a sentence about the chosen values: "A is", or "A and B are" if a broken run has chosen two. We
 * know these values from the votes of all acceptors; the nodes themselves may not know them yet.
 */
export const chosenValuesText = ({ chosenProposals }: VotingStatus): string =>
  `${formatList(chosenProposals.map(({ value }) => valueWords(value)))} ` +
  (chosenProposals.length === 1 ? 'is' : 'are');

/**
 * Returns the phrase for a node that has a decision: normally "knows what is chosen". If Paxos was broken and the
 * decision may be wrong, returns "believes that A is chosen".
 */
export function knownDecisionText({ statusBefore }: StepToExplain, node: NodeId): string {
  const held = statusBefore.clusterView.nodes.get(node)?.decidedProposal?.value;
  const isTrue =
    held === undefined ||
    statusBefore.isPaxosIntact ||
    (statusBefore.isChosen(held) && statusBefore.chosenProposals.length === 1);
  return isTrue ? 'knows which value is chosen' : `believes that ${valueWords(held)} is chosen`;
}
