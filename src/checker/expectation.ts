/**
 * Decides whether a run had the outcome that its preset expects, such as "every request is answered". The result is
 * shown on screen and affects the exit code.
 */
import { getOrAdd } from '../collections/update.js';
import type { TraceRecord } from '../schema/trace.js';
import type { Preset } from '../schema/preset.js';
import {
  type LearnerOutputCheck,
  learnerOutputChecks,
  notLearnedReason,
  liveLearners,
} from '../views/cluster/course-checks.js';
import { type ClusterView, isNotResponding, type NodeView } from '../views/trace/node-view.js';
import { notRespondingWord } from '../views/words/not-responding.js';
import { createClusterView } from '../views/cluster/cluster-view.js';
import { decidedWord } from '../views/cluster/lacks-rule.js';
import type { ExpectationState } from './verdict/verdict.js';
import { formatQuantity, formatList } from '../views/words/words.js';
import { timeLimitText, unmetExpectation } from './verdict/time-limit.js';
import { protocolChecksOf, workOf } from '../protocols/checkers.js';
import { ProgressJudge } from './progress/progress-judge.js';
import { waitText } from './progress/progress-text.js';
import { labelInView } from './blocked/obstacles.js';
import type { AnswerTracker } from './protocol-checks.js';
import { plansRequests } from '../schema/planned-requests.js';
import { PlanProgress } from './plan-progress.js';

/** The result of an expectation. It is 'unknown' if the trace ended too early to tell. */
export type ExpectationResult = Omit<ExpectationState, 'state'> & {
  readonly state: ExpectationState['state'] | 'unknown';
};

/** Whether the run had the outcome that its preset expects. */
export const isAsExpected = ({ state, hasDisagreement }: ExpectationResult): boolean =>
  state === 'held' && hasDisagreement !== true;

export type ExpectationFold = {
  fold(record: TraceRecord): void;
  /**
   * Returns the current state. `elapsedMs` is the time so far, corrected for slow motion: at half speed, two seconds
   * count as one. In a simulation, pass the virtual time.
   */
  state(elapsedMs: number): ExpectationState;
  /** Returns the check results for the learners' output (docs/multicast.md). Empty until a learner prints a value. */
  checks(): readonly LearnerOutputCheck[];
  /** Names the nodes that are not responding, which may explain a missed outcome. Null if there are none. */
  silenceText(): string | null;
};

/** A caller that has a view of the cluster can share it, and then folds each record into it first. */
export function createExpectation(sharedView?: ClusterView): ExpectationFold {
  const ownView = createClusterView();
  const view = sharedView ?? ownView;
  let answers: AnswerTracker | null = null;
  // The learners' output does not show whether the clients have their answers. Other outcomes cover all of the work.
  const progress = new ProgressJudge((run) => (run.preset.expect.outcome === 'learned' ? workOf(run) : null));
  let isDecided = false;
  let plan: PlanProgress | null = null;
  const judge = (elapsedMs: number): ExpectationState => {
    if (view.preset === null) return { state: 'open', text: 'no node has started yet' };
    const { outcome, withinMs } = view.preset.expect;
    if (outcome === 'learned') {
      const learned = learnedExpectationState(view, elapsedMs, withinMs);
      const [left] = learned.state === 'held' ? progress.unfinished() : [];
      if (left === undefined) return learned;
      return unmetExpectation(waitText([labelInView(view, left.node)], left), elapsedMs, withinMs);
    }
    if ((outcome === 'answered' || outcome === 'available') && answers !== null)
      return withLogsCompared(answers.state(view, view.preset, elapsedMs, withinMs), view);
    if (outcome === 'undecided') return undecidedExpectationState(view, isDecided, elapsedMs, withinMs);
    return decidedExpectationState(view, elapsedMs, withinMs);
  };
  return {
    fold(record) {
      if (view === ownView) ownView.fold(record);
      if (record.kind === 'run')
        answers ??= protocolChecksOf(record.preset.configuration).createAnswerTracker?.() ?? null;
      if (record.kind === 'run' && plansRequests(record.preset)) plan = new PlanProgress(record.preset);
      plan?.fold(record);
      answers?.fold(record);
      progress.fold(record);
      isDecided ||=
        view.chosenProposal !== null ||
        view.logView?.lastDecidedSlot != null ||
        (view.learnedValues?.orderedLineCount ?? 0) > 0;
    },
    state: (elapsedMs) => plan?.state(elapsedMs, judge) ?? judge(elapsedMs),
    checks: () => learnerOutputChecks(view),
    silenceText() {
      const labels = [...view.nodes.values()].filter(isNotResponding).map(({ label }) => label);
      if (labels.length === 0) return null;
      return `${formatList(labels)} ${labels.length === 1 ? 'is' : 'are'} ${notRespondingWord}`;
    },
  };
}

/** The explanation of a failed expectation when nothing is known to block the cluster. */
export const noReasonFoundText = 'paxos-tui found no further cause. If the cluster is just slow, raise the time limit';

export type UndecidedReason = {
  /** Why the cluster did not finish its work. Null if it did finish, or if there is nothing to explain. */
  readonly stuck: string | null;
  /** Whether no cause is known, so that `stuck` only points to a warning or to the time limit. */
  readonly isGuess?: true;
};

export function undecidedReason(
  preset: Preset | null,
  { state, cause, why, warnings }: ExpectationResult,
  stuck: string | null,
): UndecidedReason {
  const isAwaited = preset?.expect.outcome !== 'undecided';
  if (state === 'held' && isAwaited) return { stuck: null };
  const known = why ?? stuck;
  if (known !== null) return { stuck: known };
  const guess = warnings ?? (state === 'failed' && isAwaited && cause === undefined ? noReasonFoundText : null);
  return { stuck: guess, isGuess: true };
}

/**
 * Judges whether a run met its expectation, when the end of the recording is missing. Returns 'unknown' if the run
 * might still have succeeded later.
 *
 * `last` is the judgement at the end of the recording. That judgement may be 'failed' merely because the deadline has
 * passed. So the caller also judges the run as if there were still time left (`inTime`).
 */
export function expectationOfTruncatedRun(last: ExpectationResult, inTime: ExpectationState): ExpectationResult {
  // The missing records cannot undo a success. Nor can they repair a run that failed with time still left.
  if (last.state === 'held' || inTime.state === 'failed') return last;
  return { state: 'unknown', text: `the recording ends too early. Last recorded state: ${inTime.text}` };
}

/**
 * Checks whether all running learners and clients know the decision of the current decree. At least one learner must be
 * running.
 */
function decidedExpectationState(view: ClusterView, elapsedMs: number, withinMs: number): ExpectationState {
  const { chosenProposal, decidedNodesCount, decisionReceiversCount } = view;
  const isOver = chosenProposal !== null && decidedNodesCount === decisionReceiversCount && hasLiveLearner(view);
  const disagreement = disagreementText(view);
  if (disagreement !== null) {
    if (isOver) return { state: 'held', hasDisagreement: true, text: disagreement };
    return unmetExpectation(disagreement, elapsedMs, withinMs);
  }
  if (isOver) {
    return {
      state: 'held',
      text:
        `${chosenProposal.value} is ${decidedWord(view.preset)}, ` +
        `and all ${decidedNodesCount} running learners and clients have learned it`,
    };
  }
  if (decidedNodesCount > 0 && decidedNodesCount === decisionReceiversCount && !hasLiveLearner(view))
    return unmetExpectation('the running clients know the decision, but no learner is running', elapsedMs, withinMs);
  const only = decidedNodesCount > 0 && decidedNodesCount < decisionReceiversCount ? 'only ' : '';
  const share = `${only}${decidedNodesCount} of the ${decisionReceiversCount}`;
  const known = `${share} running learners and clients ${decidedNodesCount === 1 ? 'knows' : 'know'} the decision`;
  return unmetExpectation(known, elapsedMs, withinMs);
}

/** Says who has which value, if more than one was decided in the current decree. Otherwise returns null. */
function disagreementText({ nodes, chosenProposal }: ClusterView): string | null {
  const values = new Set(chosenProposal === null ? [] : [chosenProposal.value]);
  for (const { decidedProposal } of nodes.values()) if (decidedProposal !== null) values.add(decidedProposal.value);
  if (values.size < 2) return null;
  const [first, ...others] = [...values].map((value) => {
    const holders = [...nodes.values()].filter(({ decidedProposal }) => decidedProposal?.value === value);
    if (holders.length === 0) return `${value} was decided first`;
    return `${formatList(holders.map(({ label }) => label))} ${holders.length === 1 ? 'has' : 'have'} ${value}`;
  });
  return `${first}, but ${others.join(', and ')}`;
}

/** Replicas that have applied the same number of slots may have applied different commands. */
function withLogsCompared(answered: ExpectationState, { nodes }: ClusterView): ExpectationState {
  if (answered.state !== 'held') return answered;
  const firstBySlot = new Map<number, NodeView>();
  for (const node of nodes.values()) {
    if (node.replica?.lastAppliedSlot == null || node.replica.historyDigest === null) continue;
    const first = getOrAdd(firstBySlot, node.replica.lastAppliedSlot, () => node);
    if (first.replica?.historyDigest === node.replica.historyDigest) continue;
    const text = `${answered.text}, but ${first.label} and ${node.label} have applied different commands`;
    return { ...answered, hasDisagreement: true, text };
  }
  return answered;
}

function undecidedExpectationState(
  view: ClusterView,
  isDecided: boolean,
  elapsedMs: number,
  withinMs: number,
): ExpectationState {
  if (isDecided) {
    const value =
      view.chosenProposal?.value ??
      (view.logView?.lastDecidedSlot == null ? 'a value' : `slot ${view.logView.lastDecidedSlot}`);
    return {
      state: 'failed',
      text: `${value} is ${decidedWord(view.preset)}, but the preset expects that nothing is decided`,
    };
  }
  if (elapsedMs < withinMs)
    return {
      state: 'open',
      text:
        'nothing is decided so far. ' +
        `The expected outcome is that nothing gets decided for ${timeLimitText(withinMs)}`,
    };
  return { state: 'held', text: `nothing was decided for ${timeLimitText(withinMs)}` };
}

const hasLiveLearner = (view: ClusterView): boolean =>
  [...view.nodes.values()].some(
    (node) => node.roles.includes('learner') && node.decidedProposal !== null && node.exitReason === null,
  );

// Expectation `learned` of an atomic broadcast: each running learner has learned each value as many times as it was
// submitted, and nothing else. All learners have learned the values in the same order.

export function learnedExpectationState(view: ClusterView, elapsedMs: number, withinMs: number): ExpectationState {
  const failed = learnerOutputChecks(view).find(({ name, state }) => state === 'Failed' && name === 'same order');
  if (failed !== undefined) return { state: 'failed', text: `the learners disagree on the order: ${failed.text}` };
  const problem = notLearnedReason(view) ?? unproposedValueText(view);
  if (problem === null) return { state: 'held', text: allLearnedText(view) };
  return unmetExpectation(problem, elapsedMs, withinMs);
}

/**
 * Describes learned values for which no submission is known. Such a value is not a violation yet, since the report of
 * its submission may still arrive.
 */
function unproposedValueText({ learnedValues }: ClusterView): string | null {
  const count = learnedValues?.unproposedValues.count ?? 0;
  if (count === 0) return null;
  return `the learners have ${formatQuantity(count, 'value')} that no client is known to have submitted`;
}

function allLearnedText(view: ClusterView): string {
  const labels = formatList(liveLearners(view).map(({ label }) => label));
  const { submittedCount = 0, orderedLineCount = 0, hasLearnedLines = true } = view.learnedValues ?? {};
  const toldCount = view.learnedValues?.acknowledgedCount ?? 0;
  if (!hasLearnedLines && toldCount < submittedCount)
    return `clients were told that ${toldCount} of ${formatQuantity(submittedCount, 'submitted value')} are decided`;
  if (!hasLearnedLines)
    return `clients were told that all ${formatQuantity(submittedCount, 'submitted value')} are decided`;
  const learned = `${formatQuantity(submittedCount, 'submitted value')}, in the same order`;
  if (orderedLineCount === submittedCount) return `${labels} learned all ${learned}`;
  const excuse = 'The missing values need not be learned, because their clients exited before getting an answer';
  return `${labels} learned ${orderedLineCount} of ${learned}. ${excuse}`;
}
