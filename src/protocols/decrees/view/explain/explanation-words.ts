/** Words for explanations: names, ballots and numbers. */
import type { NodeId } from '../../../../paxos/ballot.js';
import type { StepRecord } from '../../../../schema/trace.js';
import type { Judgement } from '../../../../views/trace/judgement.js';
import type { VotingStatus } from './voting-status.js';
import { formatList, valueWords } from '../../../../views/words/words.js';
import type { Naming } from '../../../../views/sentences/sentence.js';

export type StepToExplain = Naming & {
  readonly record: StepRecord;
  readonly judgement: Judgement;
  /** The state before the step. */
  readonly statusBefore: VotingStatus;
};

export const nodeNames = ({ label }: Pick<Naming, 'label'>, nodes: Iterable<NodeId>): string =>
  formatList([...nodes].sort((a, b) => a - b).map(label));

/**
 * Returns a text such as "Oppenheimer (Amy's value)", where Amy first submitted the value. Leaves out the parentheses
 * if the submitter is `speaker`, or is unknown.
 */
export function valueWithSubmitter(step: StepToExplain, value: string, speaker: NodeId): string {
  const owner = step.statusBefore.submitterByValue.get(value);
  return owner === undefined || owner === speaker
    ? valueWords(value)
    : `${valueWords(value)} (${step.label(owner)}'s value)`;
}

/**
 * Returns the chosen value with a verb, such as "55 is", to begin a sentence like "55 is already chosen". If a broken
 * run has chosen two values, returns a text such as "55 and 7 are".
 */
export const chosenValuesText = ({ chosenProposals }: VotingStatus): string =>
  `${formatList(chosenProposals.map(({ value }) => valueWords(value)))} ` +
  (chosenProposals.length === 1 ? 'is' : 'are');

/**
 * Returns "knows which value is chosen". If Paxos is broken and the node's decision may be wrong, returns "believes
 * that A is chosen" instead.
 */
export function knownDecisionText({ statusBefore }: StepToExplain, node: NodeId): string {
  const held = statusBefore.clusterView.nodes.get(node)?.decidedProposal?.value;
  const isTrue =
    held === undefined ||
    statusBefore.isPaxosIntact ||
    (statusBefore.isChosen(held) && statusBefore.chosenProposals.length === 1);
  return isTrue ? 'knows which value is chosen' : `believes that ${valueWords(held)} is chosen`;
}
