/** Runs one test on a submission, once. Prints nothing, and returns the result. */
import type { PropertyName } from '../../../checker/verdict/verdict.js';
import type { BusyTime, HostedCluster } from '../../hosted.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { labelOf } from '../../../paxos/configuration.js';
import type { TraceRecord } from '../../../schema/trace.js';
import { formatExit } from '../../../views/sentences/process-sentences.js';
import { printable } from '../../../views/words/printable.js';
import { waitForJudge } from '../run-cluster.js';
import { watchSession } from '../../../cli/output/watch.js';

export type Attempt = {
  /**
   * Result of the attempt.
   * - `wrong`: a property was violated.
   * - `failed`: no violation was found, but the run missed its expected outcome.
   * - `unknown`: the run had its expected outcome, but its answers do not show that the properties hold.
   * - `too busy`: other software overloaded the machine, so the attempt proves nothing.
   */
  readonly state: 'passed' | 'failed' | 'wrong' | 'unknown' | 'not started' | 'too busy';
  /**
   * Why the attempt failed: the violated property, `crash` if a program exited by itself, `outage` if the programs
   * served only while no node was down, or `late` if they may just have been too slow.
   */
  readonly cause: PropertyName | 'crash' | 'outage' | 'late' | null;
  /** One sentence that says why the test was not passed, or what a pass is worth. It is empty for a plain pass. */
  readonly reason: string;
  /** Warnings about the programs. */
  readonly remarks: readonly Remark[];
  /** Path of the recording of a failed attempt; null if it could not be kept. */
  readonly recording: string | null;
  /** The failing schedule of a search, and the command that replays it. */
  readonly schedule?: { readonly file: string; readonly command: string };
};

/** A report has one remark of each topic, and none if the reason of a test covers that topic. */
export type Remark = { readonly topic: string; readonly text: string; readonly isInReason?: true };

export const remarkOf = (text: string, topic = text): Remark => ({ topic, text: printable(text) });

export type MeasuredAttempt = { readonly attempt: Attempt; readonly busyTime: BusyTime };

export type TestLimits = {
  /** The folder for the files of a failed attempt. Null: the default folder. */
  readonly recordingFolder: string | null;
  /** The name of those files, without an extension. */
  readonly fileName: string;
  /** Settles at a signal, or at the time limit of the submission. */
  readonly whenInterrupted: Promise<unknown>;
  readonly shouldStop: () => boolean;
};

export const silentRunOptions = { set: [], logLevel: 'error', color: false } as const;

type AttemptOptions = {
  /** Path for the recording of a failed attempt. Null: the default path. */
  readonly recording: string | null;
  /** The attempt ends when this promise settles. */
  readonly whenInterrupted: Promise<unknown>;
  /** Whether a violation of this property needs no retry to confirm it. If so, we stop the attempt early. */
  readonly isConclusiveCause: (cause: PropertyName) => boolean;
};

export async function runAttempt(
  cluster: HostedCluster,
  { recording, whenInterrupted, isConclusiveCause }: AttemptOptions,
): Promise<Attempt> {
  /** By their text. */
  const remarks = new Map<string, Remark>();
  let isEnding = false;
  const crashes = new Map<string, Remark>();
  let keptPath: string | null = null;
  const watchContext = { isCutShort: false, isSilent: true };
  const { promise: isProven, resolve: settle } = Promise.withResolvers<void>();
  const watch = watchSession(cluster, silentRunOptions, watchContext, (now) => {
    const [first] = now.verdict().violations;
    if (first !== undefined && isConclusiveCause(first.property)) settle();
    // The final reads are judged at the last record, just before the run's folder is deleted.
    if (isEnding && now.isOver() && now.verdict().state !== 'holds') keptPath ??= cluster.keepTrace(recording);
  });
  cluster.subscribe((records) => {
    const labelIn = (node: NodeId): string => {
      const preset = watch.preset();
      return preset === null ? `n${node}` : labelOf(preset.configuration, node);
    };
    for (const record of records) {
      const exit = crashRemark(record, labelIn);
      if (exit !== null) crashes.set(exit.text, exit);
      if (record.kind !== 'note') continue;
      if (record.level === 'warning') remarks.set(record.text, remarkOf(record.text, record.topic));
      if (record.withdraws !== undefined) remarks.delete(record.withdraws);
    }
  });
  try {
    const start = await Promise.race([cluster.ready, whenInterrupted.then(() => null)]);
    if (start !== null && !start.ok) {
      await cluster.close();
      const cause = start.problem === 'late' ? 'late' : null;
      const reason = printable(start.reason.split('\n')[0] ?? '');
      // The crashes are left out, since `reason` already reports the exit.
      return { state: 'not started', cause, reason, remarks: [...remarks.values()], recording: null };
    }
    const isOver = Promise.race([whenInterrupted, isProven]).then(() => null);
    const end = await Promise.race([cluster.finishedAtMs, cluster.ended, isOver]);
    if (typeof end === 'number') await waitForJudge(watch, () => watch.lastRecordMs() >= end);
    const hasPassed = watch.verdict().state === 'holds' && watch.result(null).expectation.state === 'held';
    if (!hasPassed) keptPath = cluster.keepTrace(recording);
    isEnding = true;
    await cluster.close();
    await waitForJudge(watch, () => watch.isOver());
    const { violations, unknown, state } = watch.verdict();
    const { expectation } = watch.result(null);
    const [first] = violations;
    const details = {
      remarks: [...crashes.values(), ...remarks.values()],
      recording: cluster.recordingProblem() === null ? keptPath : null,
    };
    const [crash] = crashes.values();
    const hasCrashed = crash !== undefined || expectation.cause === 'crash';
    if (first !== undefined) {
      const cause = hasCrashed && !isConclusiveCause(first.property) ? 'crash' : first.property;
      return { state: 'wrong', cause, reason: printable(first.text), ...details };
    }
    if (expectation.state !== 'held') {
      const isUnnamed = crash !== undefined && expectation.cause !== 'crash';
      const reason = printable(isUnnamed ? `${crash.text}; ${expectation.text}` : expectation.text);
      const cause = expectation.cause === 'outage' ? 'outage' : 'late';
      const marked = details.remarks.map((each): Remark => (each === crash ? { ...each, isInReason: true } : each));
      return { state: 'failed', cause: hasCrashed ? 'crash' : cause, reason, ...details, remarks: marked };
    }
    if (state === 'unknown') return { state, cause: 'late', reason: printable(unknown[0] ?? ''), ...details };
    return { state: 'passed', cause: null, reason: '', ...details };
  } finally {
    await cluster.close();
  }
}

/** Returns a remark if the record says that a program exited by itself with an error. */
function crashRemark(record: TraceRecord, labelIn: (node: NodeId) => string): Remark | null {
  if (record.kind !== 'process' || record.event.type !== 'exited') return null;
  const { event, subject } = record;
  return event.expected || event.code === 0
    ? null
    : remarkOf(`${labelIn(subject)} ended by itself: ${formatExit(event)}`, `exit ${event.signal ?? event.code}`);
}

export type GradeTest = {
  /** Short name of the test, which is also the title of its column. */
  readonly name: string;
  /** Says what the test does, without a full stop. */
  readonly about: string;
  /** Whether the test only uses the time that is left, so that the time limit is no failure of the submission. */
  readonly usesTimeLeft?: boolean;
};

/** The tests for one kind of submission, and how to start them. See course-kind.ts and node-kind.ts. */
export type SubmissionKind = {
  readonly tests: readonly GradeTest[];
  /** All submissions get the faults and requests of this seed. */
  readonly seed: number;
  /** Lines for below the table, about what its results mean. */
  readonly notes: readonly string[];
  prepareSubmission(submission: string): PrepareResult;
};

type PrepareResult =
  /** One sentence that says why nothing can be started. */
  { readonly ok: false; readonly reason: string } | PreparedSubmission;

export type PreparedSubmission = {
  readonly ok: true;
  /** Runs before the first test. Resolves to the reason why no test would mean anything, or to null. */
  whyUntestable?(limits: TestLimits): Promise<string | null>;
  /** A failure that `whyUntestable` saw, and that no test has taken over. It counts for the last test. */
  unreportedFailure?(limits: TestLimits): Attempt | null;
  /**
   * Starts an attempt at a test. Attempts count from 0, and later ones give the programs more time. Returns null if
   * there is no further attempt. Resolves to a cluster for `runAttempt`, or to the result if the test judges itself.
   */
  startTest(test: string, attempt: number, limits: TestLimits): Promise<HostedCluster | MeasuredAttempt> | null;
  /** Whether a failure with this cause is final. It is final if giving the programs more time would not help. */
  isConclusiveCause(test: string, cause: Attempt['cause']): boolean;
};
