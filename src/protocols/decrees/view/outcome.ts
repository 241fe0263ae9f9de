/** What the current decree has decided, and what has become of a typed value. */
import { type ClusterView, isAlive } from '../../../views/trace/node-view.js';
import {
  type DecidingRun,
  type Outcome,
  labelIn,
  quotedValue,
  type TypedOutcome,
} from '../../../views/cluster/outcome.js';
import type { LostReason, TypedValue } from '../../../views/trace/typed-request.js';
import { type ShownRun, ballotText, formatBallotIn } from '../../../views/cluster/node-cells.js';
import { quotedUnlessNumber } from '../../../views/words/words.js';

/** Returns the outcome of the decree as text, such as "decided 55, known to 2 of 3". */
export function decreeOutcome(run: DecidingRun, isShort: boolean): readonly Outcome[] {
  const { cluster, chosenProposal: unlearned } = run;
  const { chosenProposal } = cluster;
  if (chosenProposal === null && unlearned !== null) {
    const ballot = ballotText(unlearned.ballot, run);
    const text = `${quotedUnlessNumber(unlearned.value)} chosen (ballot ${ballot}), not yet learned`;
    return [{ text, tone: 'good' }];
  }
  if (chosenProposal === null) return [{ text: cluster.nodes.size === 0 ? '' : 'undecided', tone: 'dim' }];
  const nodes = [...cluster.nodes.values()];
  const rival = nodes.find(
    ({ decidedProposal }) => decidedProposal !== null && decidedProposal.value !== chosenProposal.value,
  );
  if (rival !== undefined) {
    // Two nodes have decided different values. Name both. A restart may have erased the first node's decision. Then its
    // name is unknown, and the text says "a node".
    const first =
      nodes.find(({ decidedProposal }) => decidedProposal?.value === chosenProposal.value)?.label ?? 'a node';
    const text = `${first} decided ${chosenProposal.value}, but ${rival.label} decided ${rival.decidedProposal?.value}`;
    return [{ text, tone: 'bad' }];
  }
  const { decidedCount, totalCount } = countDecidedNodes(cluster);
  const share = `${decidedCount} of ${totalCount}`;
  const known = isShort
    ? `known to ${share}`
    : `known to ${decidedCount === totalCount ? 'all' : share} learners and clients`;
  return [
    {
      text: `decided ${quotedUnlessNumber(chosenProposal.value)}, ${known}`,
      tone: 'good',
    },
  ];
}

/**
 * Counts the live learners and clients, and how many of them know the decision. If none is alive, as at the end of a
 * recording, counts the dead ones instead.
 */
function countDecidedNodes(cluster: ClusterView): { readonly decidedCount: number; readonly totalCount: number } {
  if (cluster.decisionReceiversCount > 0)
    return { decidedCount: cluster.decidedNodesCount, totalCount: cluster.decisionReceiversCount };
  const waiting = [...cluster.nodes.values()].filter(
    ({ roles }) => roles.includes('learner') || roles.includes('client'),
  );
  return {
    decidedCount: waiting.filter(({ decidedProposal }) => decidedProposal !== null).length,
    totalCount: waiting.length,
  };
}

export function valueOutcome(typed: TypedValue, run: ShownRun): TypedOutcome {
  const { decree, outcome } = typed;
  const value = quotedValue(typed.value);
  if (outcome === null) {
    const text = `${value} is proposed for decree ${decree}: ${valueProgress(typed, run)}.`;
    return { text, tone: 'warn', isUnderWay: true };
  }
  const { winner, lostReason } = outcome;
  const ballot = formatBallotIn(run, winner.ballot);
  if (lostReason === null)
    return { text: `${value} is decided in decree ${decree}, by ballot ${ballot}.`, tone: 'good' };
  const why = lostReasonText(lostReason, quotedValue(winner.value), ballot, run);
  return { text: `${value} lost decree ${decree} to ${quotedValue(winner.value)}: ${why}.`, tone: 'warn' };
}

function valueProgress({ client, proposer }: TypedValue, run: ShownRun): string {
  const node = proposer === null ? undefined : run.cluster.nodes.get(proposer);
  if (node === undefined) return `${labelIn(run, client)} is about to send it`;
  if (!isAlive(node)) return `its proposer ${node.label} is down`;
  if (node.ballot === null) return `${labelIn(run, client)} sends it to ${node.label}`;
  const ballot = `ballot ${formatBallotIn(run, node.ballot)}`;
  if (node.ballotPhase === 'backing off') return `${node.label} backs off, since ${ballot} was pre-empted`;
  return `${node.label} asks for ${node.ballotPhase === 'accepting' ? 'votes' : 'promises'} in ${ballot}`;
}

function lostReasonText(reason: LostReason, winner: string, ballot: string, run: ShownRun): string {
  switch (reason.kind) {
    case 'late':
      return 'it was already decided, and that never changes';
    case 'adopted':
      return `${labelIn(run, reason.proposer)} had to adopt a vote from ballot ${formatBallotIn(run, reason.from)}`;
    case 'kept-first':
      return `${labelIn(run, reason.proposer)} got ${winner} first, and keeps its first value`;
    case 'outrun':
      return `ballot ${ballot} got a quorum first`;
  }
}
