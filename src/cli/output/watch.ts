/** Follows a session without a dashboard: prints its trace or its log, and checks it. */
import {
  createExpectation,
  type ExpectationResult,
  expectationOfTruncatedRun,
  type UndecidedReason,
  undecidedReason,
} from '../../checker/expectation.js';
import { createJudge, type RunEnding } from '../../checker/judge.js';
import type { Verdict } from '../../checker/verdict/verdict.js';
import type { Preset } from '../../schema/preset.js';
import { recordingLine } from '../../schema/released-names.js';
import type { Session } from '../../schema/session.js';
import type { LearnerOutputCheck } from '../../views/cluster/course-checks.js';
import { cutOffReasonOf, isSavedEnd, isShutdown, type ProcessRecord, type TraceRecord } from '../../schema/trace.js';
import { exitCodes } from '../basics/exit-codes.js';
import { isColourWanted } from '../basics/output-mode.js';
import { createLogPrinter, type LogPrinter } from './log-printer.js';
import type { RunOptions } from '../basics/run-options.js';
import { userCodeExitCode } from '../../schema/control.js';

export type SessionWatch = {
  /** Returns the verdict so far. */
  verdict(): Verdict;
  /** Returns the verdict on the whole run; see `Judge.finish`. */
  finish(ending?: RunEnding): Verdict;
  /**
   * Returns the run's result so far. After a real cluster has shut down, returns the result from just before the
   * shutdown.
   *
   * `elapsedMs` is the time since all nodes became ready. If it is null, we use the time of the latest record.
   */
  result(elapsedMs: number | null): RunResult;
  /** Prints the records that were held back for reordering. */
  flush(): void;
  /** Prints and checks no further records. */
  stop(): void;
  /** Not null if a worker exited with an internal error, or with one in the user's state machine. */
  fatalError(): FatalError | null;
  /** Whether the last record has arrived. */
  isOver(): boolean;
  /** Time of the latest record. */
  lastRecordMs(): number;
  /** Returns the preset; null before the first record. */
  preset(): Preset | null;
};

export type RunResult = UndecidedReason & {
  readonly expectation: ExpectationResult;
  /** Set if the recording was saved before the outcome was known. That is no failure. */
  readonly isSavedEarly?: boolean;
  /** The university course's checks of the learners' output. Present only for atomic broadcast. */
  readonly checks?: readonly LearnerOutputCheck[];
};

/** Facts about the session that its records do not contain. */
export type WatchContext = {
  /** Whether the end of the recording is missing. The caller may update this after delivering all records. */
  readonly isCutShort: boolean;
  /**
   * Whether the records come from a file. If so, the log waits for a missing record without a timeout, since the record
   * may come later in the file.
   */
  readonly isRecorded?: boolean;
  /** Whether to print nothing. */
  readonly isSilent?: boolean;
  /** The `elapsedMs` for the result at the shutdown, which the caller may set later. By default, that record's time. */
  readonly shutdownMs?: number | undefined;
};

type FatalError = { readonly sentence: string; readonly exitCode: number };

/** Prints and checks the records of a session. `onRecords` is called after each batch. */
export function watchSession(
  session: Pick<Session, 'subscribe'>,
  options: RunOptions,
  watchContext: WatchContext,
  onRecords: (watch: SessionWatch) => void,
): SessionWatch {
  const judge = createJudge();
  const expectation = createExpectation();
  const { isSilent = false, isRecorded = false } = watchContext;
  const printer = isSilent
    ? silentPrinter
    : options.json === true
      ? tracePrinter
      : createRunPrinter(options, !isRecorded);
  let preset: Preset | null = null;
  /** Address of the cluster, or null for a simulation. */
  let url: string | null = null;
  let ownFault: FatalError | null = null;
  let isOver = false;
  let isCutOff = false;
  let isSaved = false;
  let lastAtMs = 0;
  /** The result when the shutdown began. Requests that it interrupts would make the run look unfinished. */
  let beforeEnd: RunResult | null = null;

  const resultAt = (elapsedMs: number): RunResult => {
    const state = expectation.state(elapsedMs);
    return {
      expectation: state,
      ...undecidedReason(preset, state, judge.verdict().stuck ?? expectation.silenceText()),
      checks: expectation.checks(),
    };
  };
  /** A violation stops a live run early. The log shows the steps until the nodes end, so these count too. */
  const resultOfStopped = (atShutdown: RunResult): RunResult => {
    if (atShutdown.expectation.state !== 'open' || judge.verdict().state !== 'violated') return atShutdown;
    const state = expectation.state(0);
    const known: ExpectationResult = state.state === 'open' ? { ...state, state: 'unknown' } : state;
    return { expectation: known, stuck: null, checks: expectation.checks() };
  };
  const watch: SessionWatch = {
    verdict: () => judge.verdict(),
    finish: (ending) => judge.finish(ending).verdict,
    result(elapsedMs) {
      const last = resultAt(elapsedMs ?? lastAtMs);
      if (!watchContext.isCutShort) {
        if (isSaved) return { ...last, isSavedEarly: last.expectation.state === 'open' };
        const whole = (isOver && url !== null ? beforeEnd : null) ?? last;
        // A run that was cut off has not run out of time.
        if (!isCutOff) return whole;
        // Nor has one whose shutdown we have missed: in slow motion, the time of its records says nothing of its limit.
        const hasMissedEnd = url !== null && beforeEnd === null && whole.expectation.state === 'failed';
        const known = hasMissedEnd ? resultAt(0) : whole;
        const isUnknown = known.expectation.state === 'open';
        return isUnknown ? { ...known, expectation: { ...known.expectation, state: 'unknown' } } : known;
      }
      // The recording is truncated, so a missed deadline is not a failure. Passing time 0 makes the expectation ignore
      // its deadline.
      const inTime = expectation.state(0);
      // The shutdown interrupts requests, so `last` may look unfinished though the run succeeded. Prefer `beforeEnd`,
      // the result from before the shutdown, if it was a success and nothing has failed since.
      const best = inTime.state !== 'failed' && beforeEnd?.expectation.state === 'held' ? beforeEnd : last;
      return { ...best, expectation: expectationOfTruncatedRun(best.expectation, inTime) };
    },
    flush: () => printer.flush(),
    stop: () => unsubscribe(),
    fatalError: () => ownFault,
    isOver: () => isOver,
    lastRecordMs: () => lastAtMs,
    preset: () => preset,
  };
  const unsubscribe = session.subscribe((records) => {
    const isWhole = options.json === true || options.logLevel === 'debug';
    const shown: TraceRecord[] = [];
    for (const record of records) {
      if (isShutdown(record)) beforeEnd ??= resultAt(watchContext.shutdownMs ?? lastAtMs);
      else if (record.kind === 'end' && beforeEnd !== null) beforeEnd = resultOfStopped(beforeEnd);
      const isOfShutdown = beforeEnd !== null && isRequestedExit(record);
      if (isWhole || !isOfShutdown) shown.push(record);
      if (record.kind === 'process') ownFault ??= fatalErrorIn(record, preset);
      judge.fold(record);
      if (!isOfShutdown) expectation.fold(record);
      if (record.kind === 'run') ({ preset, url } = record);
      isOver ||= record.kind === 'end';
      isCutOff ||= record.kind === 'end' && cutOffReasonOf(record) !== null;
      isSaved ||= isSavedEnd(record);
      lastAtMs = Math.max(lastAtMs, record.atMs);
    }
    printer.print(shown);
    onRecords(watch);
    return isSilent ? undefined : waitForReader();
  });
  return watch;
}

/** Limit on the output that is buffered for a slow reader. Above it, no more records are read. */
const unwrittenBytesMax = 8 * 1024 * 1024;

/** If too much output is buffered, returns a promise that resolves when that is written, or has failed. */
export function waitForReader(): Promise<void> | undefined {
  if (process.stdout.writableLength <= unwrittenBytesMax) return undefined;
  return new Promise((resolve) => process.stdout.write('', () => resolve()));
}

/** Whether the record says that a node was asked to stop, or has exited on request. */
const isRequestedExit = (record: TraceRecord): boolean =>
  record.kind === 'process' &&
  (record.event.type === 'ending' ||
    (record.event.type === 'exited' && record.event.expected && record.event.crashPoint === null));

function fatalErrorIn({ subject, event }: ProcessRecord, preset: Preset | null): FatalError | null {
  if (event.type !== 'exited') return null;
  // For a user's protocol, the verdict tells of this exit.
  if (event.code === userCodeExitCode && preset?.configuration.log?.app === 'custom')
    return { sentence: event.stderrTail, exitCode: exitCodes.badInput };
  if (event.code !== exitCodes.fatalError) return null;
  return { sentence: `internal error in node ${subject}: ${event.stderrTail}`, exitCode: exitCodes.fatalError };
}

function createRunPrinter(options: RunOptions, isLive: boolean): LogPrinter {
  const isColoured = isColourWanted(options);
  const write = (text: string) => process.stdout.write(text);
  return createLogPrinter({ level: options.logLevel, isColoured, isLive, write });
}

const silentPrinter: LogPrinter = { print: () => {}, flush: () => {} };

/** Prints the records in the format of a recording file, one record per line. */
const tracePrinter: LogPrinter = {
  print: (records) => process.stdout.write(records.map((record) => `${recordingLine(record)}\n`).join('')),
  flush: () => {},
};
