/**
 * Decides whether a run had the outcome that its preset expects, such as "every request is answered". The result is
 * shown on screen and affects the exit code.
 */
import { HostedAnswerTracker } from '../guests/check/answered.js';
import { type Protocol, protocolOf } from '../paxos/configuration.js';
import type { TraceRecord, ActivityCountsRecord, ProtocolEventsRecord, StepRecord } from '../schema/trace.js';
import type { Preset } from '../schema/preset.js';
import {
  type LearnerOutputCheck,
  learnerOutputChecks,
  notLearnedReason,
  liveLearners,
} from '../views/cluster/course-checks.js';
import type { ClusterView } from '../views/trace/node-view.js';
import { createClusterView } from '../views/cluster/cluster-view.js';
import type { ExpectationState } from './verdict/verdict.js';
import { formatQuantity, formatList } from '../views/words/words.js';
import type { NodeId } from '../paxos/ballot.js';
import type { MessageKey } from '../paxos/node-runner.js';
import type { Workload } from '../paxos/settings/workload.js';

/** The result of an expectation. It is 'unknown' if the trace ended too early to tell. */
export type ExpectationResult = Omit<ExpectationState, 'state'> & {
  readonly state: ExpectationState['state'] | 'unknown';
};

export type ExpectationFold = {
  fold(record: TraceRecord): void;
  /**
   * Returns the current state. `elapsedMs` is the time so far, corrected for slow motion: at half speed, two seconds
   * count as one. In a simulation, pass the virtual time.
   */
  state(elapsedMs: number): ExpectationState;
  /** Returns the check results for the learners' output (docs/multicast.md). Empty until a learner prints a value. */
  checks(): readonly LearnerOutputCheck[];
};

/** Tracks whether every request has its answer. */
type AnswerTracker = Pick<LogAnswerTracker, 'fold' | 'state'>;

const createAnswerTracker: { readonly [Name in Protocol]: () => AnswerTracker } = {
  decrees: () => new LogAnswerTracker(),
  log: () => new LogAnswerTracker(),
  broadcast: () => new LogAnswerTracker(),
  guests: () => new HostedAnswerTracker(),
  course: () => new LogAnswerTracker(),
};

export function createExpectation(): ExpectationFold {
  const view = createClusterView();
  let answers: AnswerTracker | null = null;
  let isDecided = false;
  return {
    fold(record) {
      view.fold(record);
      if (record.kind === 'run') answers ??= createAnswerTracker[protocolOf(record.preset.configuration)]();
      answers?.fold(record);
      isDecided ||=
        view.chosenProposal !== null ||
        view.logView?.lastDecidedSlot != null ||
        (view.learnedValues?.orderedLineCount ?? 0) > 0;
    },
    state(elapsedMs) {
      if (view.preset === null || answers === null) return { state: 'open', text: 'no node has started yet' };
      const { outcome, withinMs } = view.preset.expect;
      if (outcome === 'learned') return learnedExpectationState(view, elapsedMs, withinMs);
      if (outcome === 'answered') return answers.state(view, view.preset, elapsedMs, withinMs);
      if (outcome === 'undecided') return undecidedExpectationState(view, isDecided, elapsedMs, withinMs);
      return decidedExpectationState(view, elapsedMs, withinMs);
    },
    checks: () => learnerOutputChecks(view),
  };
}

/** The explanation of a failed expectation when nothing is known to block the cluster. */
export const noReasonFoundText = 'paxos-tui found no further cause. If the cluster is just slow, raise the time limit';

/**
 * Explains why the cluster did not finish its work. Returns null if the cluster did finish, or if there is nothing to
 * explain.
 */
export function undecidedReason(
  preset: Preset | null,
  { state, cause }: ExpectationResult,
  stuck: string | null,
): string | null {
  const isAwaited = preset?.expect.outcome !== 'undecided';
  if (state === 'held' && isAwaited) return null;

  return stuck ?? (state === 'failed' && isAwaited && cause === undefined ? noReasonFoundText : null);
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
  if (chosenProposal !== null && decidedNodesCount === decisionReceiversCount && hasLiveLearner(view)) {
    return {
      state: 'held',
      text:
        `${chosenProposal.value} is decided, ` +
        `and all ${decidedNodesCount} running learners and clients have learned it`,
    };
  }
  const only = decidedNodesCount > 0 && decidedNodesCount < decisionReceiversCount ? 'only ' : '';
  const share = `${only}${decidedNodesCount} of the ${decisionReceiversCount}`;
  const known = `${share} running learners and clients ${decidedNodesCount === 1 ? 'knows' : 'know'} the decision`;
  if (elapsedMs < withinMs) return { state: 'open', text: known };
  return { state: 'failed', text: `after ${secondsText(withinMs)}, ${known}` };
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
    return { state: 'failed', text: `${value} is decided, but the preset expects that nothing is decided` };
  }
  if (elapsedMs < withinMs)
    return {
      state: 'open',
      text: `nothing is decided so far. The expected outcome is that nothing gets decided for ${secondsText(withinMs)}`,
    };
  return { state: 'held', text: `nothing was decided for ${secondsText(withinMs)}` };
}

const hasLiveLearner = (view: ClusterView): boolean =>
  [...view.nodes.values()].some(
    (node) => node.roles.includes('learner') && node.decidedProposal !== null && node.exitReason === null,
  );

const secondsText = (ms: number): string => `${Math.round(ms / 100) / 10} s`;

// Expectation `learned` of an atomic broadcast: each running learner has learned each value as many times as it was
// submitted, and nothing else. All learners have learned the values in the same order.

export function learnedExpectationState(view: ClusterView, elapsedMs: number, withinMs: number): ExpectationState {
  const failed = learnerOutputChecks(view).find(({ name, state }) => state === 'Failed' && name === 'same order');
  if (failed !== undefined) return { state: 'failed', text: `the learners disagree on the order: ${failed.text}` };
  const problem = notLearnedReason(view) ?? unproposedValueText(view);
  if (problem === null) return { state: 'held', text: allLearnedText(view) };
  if (elapsedMs < withinMs) return { state: 'open', text: problem };
  return { state: 'failed', text: `after ${secondsText(withinMs)}, ${problem}` };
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
  if (!hasLearnedLines)
    return `clients were told that all ${formatQuantity(submittedCount, 'submitted value')} are decided`;
  const learned = `${formatQuantity(submittedCount, 'submitted value')}, in the same order`;
  if (orderedLineCount === submittedCount) return `${labels} learned all ${learned}`;
  const excuse = 'The missing values need not be learned, because their clients exited before getting an answer';
  return `${labels} learned ${orderedLineCount} of ${learned}. ${excuse}`;
}

// A replicated log meets the expectation `answered` if:
// - every running client has an answer to each of its planned operations, and
// - every running replica has applied all decided slots.
//
// To check the clients, we just count their calls and answers. The trace levels `decisions` and `counters` show no more
// about a client.

type OperationCounts = { invoked: number; answered: number; incarnation: number };

class LogAnswerTracker {
  readonly #clients = new Map<NodeId, OperationCounts>();
  /** For each replica, the first slot that it has not applied yet. */
  readonly #applied = new Map<NodeId, number>();
  readonly #lastRecords = new Map<NodeId, { readonly incarnation: number; readonly sequence: number }>();
  /**
   * For each replica, the latest answer that a client received from the replica. If the replica's own trace does not
   * show the answer yet, that trace is lagging (see `#isLate`).
   */
  readonly #answers = new Map<NodeId, MessageKey>();
  #tellsSlots = true;

  fold(record: TraceRecord): void {
    if (record.node !== null) this.#lastRecords.set(record.node, record);
    else if (record.kind === 'process' && record.event.type === 'not-reporting')
      this.#lastRecords.delete(record.subject);
    if (record.kind === 'run') this.#tellsSlots = record.preset.trace !== 'counters';
    if (record.kind === 'step') this.#step(record);
    else if (record.kind === 'facts') this.#facts(record);
    else if (record.kind === 'counts') this.#counts(record);
  }

  state(view: ClusterView, preset: Preset, elapsedMs: number, withinMs: number): ExpectationState {
    const missing = this.#missingText(view, preset);
    if (missing === null) return { state: 'held', text: this.#heldText(view, preset) };
    if (elapsedMs < withinMs) return { state: 'open', text: missing };
    return { state: 'failed', text: `after ${secondsText(withinMs)}, ${missing}` };
  }

  #step({ node, incarnation, effects, cause }: StepRecord): void {
    for (const effect of effects) {
      if (effect.type === 'invoke') this.#countsOf(node, incarnation).invoked++;
      else if (effect.type === 'respond') {
        this.#countsOf(node, incarnation).answered++;
        if (cause !== null) this.#answers.set(cause.from, cause);
      } else if (effect.type === 'applied') this.#recordApplied(node, effect.decree + 1);
      else if (effect.type === 'snapshot') this.#recordApplied(node, effect.decree);
    }
  }

  #facts({ node, facts }: ProtocolEventsRecord): void {
    for (const fact of facts) {
      if (fact.type === 'applied') this.#recordApplied(node, fact.slot + 1);
      else if (fact.type === 'snapshot') this.#recordApplied(node, fact.slot);
    }
  }

  #counts({ node, incarnation, invoked, answered }: ActivityCountsRecord): void {
    if (invoked === 0 && !this.#clients.has(node)) return;
    const client = this.#countsOf(node, incarnation);
    client.invoked = invoked;
    client.answered = answered;
  }

  /** Returns the counters of a client. A restarted client has a new session, and begins its workload again. */
  #countsOf(node: NodeId, incarnation: number): OperationCounts {
    let client = this.#clients.get(node);
    if (client === undefined || client.incarnation !== incarnation) {
      client = { invoked: 0, answered: 0, incarnation };
      this.#clients.set(node, client);
    }
    return client;
  }

  #recordApplied(node: NodeId, applied: number): void {
    if (applied > (this.#applied.get(node) ?? 0)) this.#applied.set(node, applied);
  }

  #missingText(view: ClusterView, preset: Preset): string | null {
    const open = preset.clients.flatMap(({ node, workload }) => {
      if (!isLive(view, node)) return [];
      const { invoked = 0, answered = 0 } = this.#clients.get(node) ?? {};
      const asked = Math.max(invoked, plannedOperationCount(workload));
      return asked > answered ? [{ node, answered, asked }] : [];
    });
    const [first] = open;
    if (first !== undefined) {
      const sum = (pick: 'answered' | 'asked'): number => open.reduce((total, each) => total + each[pick], 0);
      const who = open.length === 1 ? labelOf(view, first.node) : formatQuantity(open.length, 'client');
      return `${who} got answers to ${sum('answered')} of ${formatQuantity(sum('asked'), 'operation')}`;
    }
    if (!this.#tellsSlots) return null;
    const live = [...view.nodes.values()].filter((node) => node.roles.includes('replica') && isLive(view, node.node));
    if (live.length === 0) return 'no replica is running';
    const silent = live.filter(({ node }) => this.#isLate(node));
    if (silent.length > 0) {
      const who = formatList(silent.map((node) => node.label));
      return `the checker is still waiting for a status report from ${who}`;
    }
    const top = Math.max(0, ...this.#applied.values());
    const behind = live.filter(({ node }) => (this.#applied.get(node) ?? 0) < top);
    if (behind.length === 0) return null;
    const who = formatList(behind.map((node) => node.label));
    return `${who} ${behind.length === 1 ? 'has' : 'have'} not yet applied the log up to slot ${top - 1}`;
  }

  /**
   * Whether the replica's trace lags behind: a client has reported an answer from this replica, but the replica's own
   * record of sending that answer has not arrived yet.
   */
  #isLate(node: NodeId): boolean {
    const [answer, heard] = [this.#answers.get(node), this.#lastRecords.get(node)];
    if (answer === undefined || heard === undefined || heard.incarnation !== answer.incarnation) return false;
    return heard.sequence < answer.step;
  }

  #heldText(view: ClusterView, preset: Preset): string {
    const answered = preset.clients.reduce((sum, { node }) => sum + (this.#clients.get(node)?.answered ?? 0), 0);
    const top = Math.max(0, ...this.#applied.values());
    const live = [...view.nodes.values()].filter((node) => node.roles.includes('replica') && isLive(view, node.node));
    const slots = this.#tellsSlots
      ? `, and all ${live.length} running replicas applied ${formatQuantity(top, 'slot')}`
      : '';
    return `${formatQuantity(answered, 'operation')} answered${slots}`;
  }
}

const isLive = ({ nodes }: ClusterView, node: NodeId): boolean => {
  const known = nodes.get(node);
  return known !== undefined && known.exitReason === null;
};

const labelOf = ({ nodes }: ClusterView, node: NodeId): string => nodes.get(node)?.label ?? `c${node}`;

/** Returns the number of planned operations. An endless load counts as 0. */
function plannedOperationCount(workload: Workload | undefined): number {
  if (workload === undefined) return 0;
  if (workload.type === 'load') return workload.operations ?? 0;
  return workload.lanes.reduce((sum, lane) => sum + lane.length, 0);
}
