/** The results of a run so far, for the second row of the dashboard and of the web page. */
import type { Proposal, NodeId } from '../../paxos/ballot.js';
import type { TurningPoint } from '../trace/turning-points.js';
import type { SlotsView } from '../trace/slots.js';
import { formatBallotIn, type ShownRun } from './node-cells.js';
import { type ClusterView, isAlive, type NodeView } from '../trace/node-view.js';
import { formatList, formatThousands, quotedUnlessNumber } from '../words/words.js';
import { shortOperation } from '../words/log-words.js';
import type { Text } from '../../paxos/encoding/value-bytes.js';
import { nodesReachedBy } from '../../faults/grammar/client-reach.js';
import { doesFaultBreakPaxos } from '../../faults/grammar/node-fault-kinds.js';
import { singleDecreeQuorums } from '../../paxos/configuration.js';
import { quorumsIntersect } from '../../paxos/quorum.js';
import { lacksRule } from './lacks-rule.js';
import { formatRate } from '../words/figures.js';
import { recentFigures } from '../requests/shown-figures.js';

/** A short text. `tone` says whether it is good or bad news. */
export type Outcome = {
  readonly text: string;
  /** A shorter form of `text`, for a row that is too wide. */
  readonly tightText?: string;
  readonly tone: 'plain' | 'dim' | 'good' | 'warn' | 'bad';
  /** Set if the text changes from step to step. Only one who steps through the run has the time to read it. */
  readonly isFleeting?: boolean;
  /** Set if the sentence is cut to make room for `tightText`, unless it says why a request waits. */
  readonly isKept?: true;
  /** The labels of the nodes that the text calls cut off. */
  readonly cutOff?: readonly string[];
  /** The label of the node that the text calls the leader. */
  readonly leader?: string;
};

export type TypedOutcome = Outcome & {
  /** The text for a row whose badge shows this value as decided in this slot. */
  readonly besideDecision?: { readonly value: string; readonly slot: number | null; readonly text: string };
  /** The slot that the text names. */
  readonly slot?: number | null;
  /** Set if the text says why the request gets no further. */
  readonly isStuck?: true;
};

export type DecidingRun = ShownRun & {
  readonly slots: SlotsView;
  readonly traffic: { readonly hadFaults: boolean };
  readonly elapsedMs: number;
};

/** How far the decision has come. "Chosen" is a fact about votes; "decided" means that a node knows it. */
export type DecisionState = {
  readonly kind: 'open' | 'chosen' | 'decided' | 'wrong' | 'waiting' | 'blocked' | 'no-quorum';
  readonly word: string;
  readonly values: readonly string[];
  /** Set if `word` ends in a count, as in "LEARNED 120 of 200". */
  readonly isCount?: true;
};

export type RunOutcome = {
  readonly state: DecisionState;
  /** The slot that the state is about. */
  readonly slot?: number;
  /** How the decision came about, for the sentence of a run at rest. */
  readonly result?: string;
  /** The most important first. */
  readonly notes: readonly Outcome[];
};

/** Without all votes in the trace, a value may be chosen unseen. So the state then says only what nodes know. */
export const undecidedState = (seesAllVotes: boolean): DecisionState => ({
  kind: 'open',
  word: seesAllVotes ? 'OPEN' : 'NO DECISION SEEN',
  values: [],
});

export const chosenState = (value: string): DecisionState => ({ kind: 'chosen', word: 'CHOSEN', values: [value] });
export const decidedState = (values: readonly string[]): DecisionState => ({
  kind: 'decided',
  word: 'DECIDED',
  values,
});

export const conflictState = (values: readonly string[]): DecisionState => ({
  kind: 'wrong',
  word: 'TWO VALUES',
  values: values.slice(0, 2),
});

/** As in "LEARNED 120 of 200". */
const countState = (word: string, count: number, total: number): DecisionState => ({
  kind: count === 0 ? 'open' : 'decided',
  word: `${word} ${formatThousands(count)} of ${formatThousands(total)}`,
  values: [],
  isCount: true,
});

const nobodyKnows: Outcome = { text: 'nobody knows yet', tone: 'plain' };
const isFinal: Outcome = {
  text: 'it can never change, but nobody knows yet',
  tightText: 'final, but nobody knows yet',
  tone: 'plain',
};

/** Returns the proposal that a quorum has accepted in the current decree (Paxos instance), or null. */
export function chosenProposalIn(turns: readonly TurningPoint[], { decree }: ClusterView): Proposal | null {
  const turn = turns.findLast(({ change }) => change.type === 'chosen' && change.decree === decree);
  return turn?.change.type === 'chosen' ? turn.change.proposal : null;
}

/** The state of the current decree, and who knows it. */
export function decreeOutcome(run: ShownRun, seesAllVotes: boolean): RunOutcome {
  const { cluster } = run;
  const { chosenValues = [], decidedValues = [] } = cluster.activity?.decrees.summaryOf(cluster.decree) ?? {};
  const { value: decided, ballot } = cluster.chosenProposal ?? {};
  const values = [...new Set([...chosenValues, ...decidedValues, ...(decided === undefined ? [] : [decided])])];
  const [value] = values;
  if (value === undefined) return { state: undecidedState(seesAllVotes), notes: [] };
  if (values.length > 1) return { state: conflictState(values), notes: [] };
  if (ballot === undefined)
    return { state: chosenState(value), notes: [mayChooseAgain(cluster) ? nobodyKnows : isFinal] };
  const isFleeting = cluster.decidedNodesCount < cluster.decisionReceiversCount;
  return {
    state: decidedState([value]),
    result: `chosen in ballot ${formatBallotIn(run, ballot)}`,
    notes: [{ ...whoKnows(cluster), tone: 'plain', isFleeting }],
  };
}

/** Whether Paxos lacks a rule, has quorums that need not overlap, or runs on a disk that lies. */
function mayChooseAgain({ preset, nodes }: ClusterView): boolean {
  if (preset === null || lacksRule(preset)) return true;
  const { configuration } = preset;
  if (!quorumsIntersect(singleDecreeQuorums(configuration), configuration.acceptors.length)) return true;
  return [...nodes.values()].some(({ nodeFaults }) => Object.values(nodeFaults).some(doesFaultBreakPaxos));
}

/** Names those who know while they are few. A node that is down is not among them, unless the shutdown stopped it. */
function whoKnows({ nodes }: ClusterView): Omit<Outcome, 'tone'> {
  const all = [...nodes.values()];
  const hasLearned = ({ decidedProposal }: NodeView): boolean => decidedProposal !== null;
  const isRunning = (node: NodeView): boolean => isAlive(node) || node.isShutDown;
  const knows = (node: NodeView): boolean => isRunning(node) && hasLearned(node);
  const knowing = all.filter(knows).map(({ label }) => label);
  if (knowing.length === 0)
    return { text: all.some(hasLearned) ? 'all who knew are down' : 'all who knew have forgotten' };
  if (knowing.length <= 2) return { text: `only ${formatList(knowing)} ${knowing.length === 1 ? 'knows' : 'know'}` };
  const waiting = all.filter(({ roles }) => roles.includes('learner') || roles.includes('client'));
  const count = waiting.filter(knows).length;
  const share = count === waiting.length ? 'all' : `${count} of ${waiting.length}`;
  return { text: `${share} learners and clients know`, tightText: `${share} know` };
}

export const answeredState = ({ cluster: { requests } }: ShownRun): DecisionState =>
  countState('ANSWERED', requests.answered, requests.asked);

/** A broadcast's count, of all values that its clients have submitted or still will. */
export function learnedState({ cluster: { requests, learnedValues } }: ShownRun): DecisionState {
  const word = learnedValues?.hasLearnedLines === false ? 'ACKNOWLEDGED' : 'LEARNED';
  // A learner may report a value before its client does. The value is then counted already, but still planned.
  const comingCount = (learnedValues?.unsubmittedCount ?? 0) - requests.unreported;
  return countState(word, requests.answered, requests.asked + Math.max(0, comingCount));
}

/** The rate of answers; an empty text if there is none. */
export function rateOutcome(run: DecidingRun): Outcome {
  const { answersPerSecond, isOfOneAnswer } = recentFigures(run);
  const rate = run.cluster.endReason !== null || isOfOneAnswer ? 0 : answersPerSecond;
  return { text: rate < 2 ? '' : `${formatRate(rate)} answers a second`, tone: 'dim', isFleeting: true };
}

export const quotedValue = (text: Text): string => quotedUnlessNumber(shortOperation(text));

export const labelIn = ({ cluster }: ShownRun, node: NodeId): string => cluster.nodes.get(node)?.label ?? `n${node}`;

export const stuckOutcome = (text: string): TypedOutcome => ({ text, tone: 'warn', isStuck: true });

/** The running nodes that a client's request can get to; null if the network has no faults. */
export function reachOf({ cluster }: ShownRun, client: NodeId): ReadonlySet<NodeId> | null {
  const { preset, faultSettings: faults } = cluster;
  if (preset === null || faults === null || faults.rules.length + faults.groups.length === 0) return null;
  // A layout does not list the nodes that users start by hand.
  if (cluster.isManuallyStarted) return null;
  const isRunning = (node: NodeId): boolean => cluster.nodes.get(node)?.processState === 'up';
  return nodesReachedBy({ configuration: preset.configuration, faults, isRunning }, client);
}
