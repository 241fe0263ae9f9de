/** paxos-tui grade: tests submissions one after the other, each test in a run of its own. */
import { accessSync, constants, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { writeErrorReason } from '../../../system/line-file.js';
import { printable } from '../../../views/words/printable.js';
import { exitCodes } from '../../../cli/basics/exit-codes.js';
import { reportInterruption, type Interruption, watchForInterruption } from '../../../cli/basics/interruption.js';
import { exitWithUsageError, printNotice } from '../../../cli/basics/say.js';
import {
  type Attempt,
  type GradeTest,
  type MeasuredAttempt,
  type PreparedSubmission,
  runAttempt,
  type SubmissionKind,
  type TestLimits,
} from './attempt.js';
import {
  closingText,
  gradesCsv,
  type Grade,
  isInconclusive,
  gradesJunit,
  countPassed,
  type TestResult,
  formatGrades,
} from './report.js';
import { type BusyTime, measureOtherLoad } from '../../hosted.js';
import { formatShare } from '../../../views/words/percent.js';

export type GradeOptions = {
  readonly csv?: string;
  readonly junit?: string;
  /** Folder for the recordings of failed tests. */
  readonly recordings?: string;
  /** Names of the tests to run. Absent: all tests. */
  readonly only?: readonly string[];
  /** Time limit for each submission, in seconds. */
  readonly timeLimit: number;
};

/** Runs the tests on all submissions. Resolves to the exit code. */
export async function gradeSubmissions(
  submissions: readonly string[],
  kind: SubmissionKind,
  options: GradeOptions,
): Promise<number> {
  const { csv, junit, recordings, only } = options;
  if (submissions.length === 0)
    return exitWithUsageError(
      'nothing to grade: give one folder per submission. To grade program files instead, add -w WORKLOAD',
    );
  const unknown = only?.find((name) => kind.tests.every((test) => test.name !== name));
  if (unknown !== undefined) {
    return exitWithUsageError(
      `--only ${unknown}: there is no such test. The tests are ${kind.tests.map(({ name }) => name).join(', ')}`,
    );
  }
  const problem = outputProblem([csv, junit], recordings);
  if (problem !== null) return exitWithUsageError(problem);
  const tests = kind.tests.filter(({ name }) => only?.includes(name) ?? true);
  const interruption = watchForInterruption();
  const grades: Grade[] = [];
  const names = submissionNames(submissions);
  const files = uniqueFileNames(names);
  for (const [index, submission] of submissions.entries()) {
    if (interruption.receivedSignal() !== null) break;
    const name = names[index] ?? submission;
    printNotice(`${name} (${index + 1} of ${submissions.length})`);
    grades.push(
      await gradeSubmission({
        name,
        recordingPrefix: files[index] ?? name,
        submission,
        kind,
        tests,
        options,
        interruption,
      }),
    );
    // Reports are written after each submission, so that an interrupted run keeps its results.
    if (csv !== undefined) writeFileSync(csv, gradesCsv(grades, tests));
    if (junit !== undefined) writeFileSync(junit, gradesJunit(grades, tests));
  }
  const seedText = `seed ${kind.seed} chose the faults for all submissions (repeat with --seed ${kind.seed})`;
  const lines = [...formatGrades(grades, tests), '', ...kind.notes, seedText, closingText(grades, tests)];
  process.stdout.write(`${lines.join('\n')}\n`);
  const signal = interruption.receivedSignal();
  if (signal !== null) return reportInterruption(signal);
  const left = grades.filter((each) => countPassed(each) < tests.length);
  if (left.length === 0) return exitCodes.success;
  return left.every(isInconclusive) ? exitCodes.verdictUnknown : exitCodes.propertyViolated;
}

type GradingTask = {
  readonly name: string;
  /** The file name prefix for this submission's recordings. */
  readonly recordingPrefix: string;
  readonly submission: string;
  readonly kind: SubmissionKind;
  readonly tests: readonly GradeTest[];
  readonly options: GradeOptions;
  readonly interruption: Interruption;
};

async function gradeSubmission({
  name,
  recordingPrefix,
  submission,
  kind,
  tests,
  options,
  interruption,
}: GradingTask): Promise<Grade> {
  const results = new Map<string, TestResult>();
  const prepared = kind.prepareSubmission(submission);
  if (!prepared.ok) {
    printNotice(`  ${printable(prepared.reason)}`);
    return { name, problem: prepared.reason, results };
  }
  const sinceMs = performance.now();
  const limitMs = options.timeLimit * 1_000;
  const { promise: isOver, resolve: endTime } = Promise.withResolvers<void>();
  const limit = setTimeout(endTime, limitMs);
  const whenInterrupted = Promise.race([interruption.firstSignal, isOver]);
  const limitsOf = (testName: string): TestLimits => ({
    recordingFolder: options.recordings ?? null,
    fileName: `${recordingPrefix}-${testName}`,
    whenInterrupted,
    shouldStop: () => performance.now() - sinceMs >= limitMs || interruption.receivedSignal() !== null,
  });
  /** Resolves to the reason why the tests did not finish, or to null. */
  const runTests = async (): Promise<string | null> => {
    for (const test of tests) {
      if (interruption.receivedSignal() !== null) return gradingInterruptedText;
      const beganMs = performance.now();
      const limits = limitsOf(test.name);
      const refusal = test === tests[0] ? ((await prepared.whyUntestable?.(limits)) ?? null) : null;
      const attempt = refusal === null ? await runTest(test, prepared, limits) : unknownAttempt(refusal);
      const isInterrupted = interruption.receivedSignal() !== null;
      // A test that was cut short has no result, unless it has already seen what no retry would take back.
      const hasResult = attempt?.state === 'wrong' || attempt?.cause === 'crash' || isFailedSearch(attempt);
      if (isInterrupted && !hasResult) return gradingInterruptedText;
      const last = attempt ?? (test.usesTimeLeft === true ? noTimeAttempt('no time was left for this test') : null);
      if (last === null)
        return `the tests did not finish within ${options.timeLimit} s, the time limit for one submission`;
      const result = { ...last, seconds: (performance.now() - beganMs) / 1_000 };
      results.set(test.name, result);
      printNotice(`  ${test.name}: ${result.state}${result.reason === '' ? '' : `: ${result.reason}`}`);
      // A program that does not start in one test will not start in the other tests.
      if (result.state === 'not started' || refusal !== null) break;
    }
    return null;
  };
  const problem = await runTests().finally(() => clearTimeout(limit));
  const lastName = tests.at(-1)?.name ?? '';
  const failure = prepared.unreportedFailure?.(limitsOf('check'));
  if (failure != null) results.set(lastName, withFailure(results.get(lastName), failure));
  return { name, problem, results };
}

/** Adds a failure to the result of a test. The graver of the two gives the mark, and the reason names both. */
function withFailure(own: TestResult | undefined, failure: Attempt): TestResult {
  if (own === undefined) return { ...failure, seconds: 0 };
  const [graver, other] = own.state === 'wrong' || own.state === failure.state ? [own, failure] : [failure, own];
  const file = other.schedule?.file ?? other.recording;
  const also = other.state === 'passed' ? '' : `; also: ${other.reason}${file === null ? '' : `; see ${file}`}`;
  const remarks = [...graver.remarks, ...other.remarks];
  return { ...graver, reason: graver.reason + also, remarks, seconds: own.seconds };
}

const gradingInterruptedText = 'the grading was interrupted';

const unknownAttempt = (reason: string): Attempt => ({
  state: 'unknown',
  cause: null,
  reason,
  remarks: [],
  recording: null,
});

const noTimeAttempt = (reason: string): Attempt => unknownAttempt(`${reason}, so raise --time-limit`);

/** A search tries a late node again by itself. Only on a busy machine is the test repeated. */
const isFailedSearch = (attempt: Attempt | null): boolean =>
  attempt?.state === 'failed' && attempt.schedule !== undefined;

/** Runs a test, if necessary several times. Returns null if the time limit was reached before there was a result. */
async function runTest(test: GradeTest, prepared: PreparedSubmission, limits: TestLimits): Promise<Attempt | null> {
  const { recordingFolder, fileName, whenInterrupted, shouldStop } = limits;
  const recording = recordingFolder === null ? null : path.join(recordingFolder, `${fileName}.ndjson`);
  let kept: Attempt | null = null;
  /** The reason of the first search that did not pass. */
  let doubt: string | null = null;
  const removeRecording = (): void => {
    for (const file of [kept?.recording, kept?.schedule?.file]) if (file != null) rmSync(file, { force: true });
    // Without --recordings, the files of a search have a folder of their own.
    if (recordingFolder === null && kept?.schedule !== undefined)
      rmSync(path.dirname(kept.schedule.file), { recursive: true, force: true });
  };
  const isConclusiveCause = (cause: Attempt['cause']): boolean => prepared.isConclusiveCause(test.name, cause);
  const last = await runWithRetries({
    isConclusiveCause,
    waitForIdle: () => waitForIdleMachine(shouldStop),
    async runAttempt(count) {
      const opening = shouldStop() ? null : prepared.startTest(test.name, count, limits);
      if (opening === null) return null;
      // Deletes the recording of the previous attempt, since only the last attempt counts.
      removeRecording();
      const started = await opening;
      if ('attempt' in started) {
        kept = started.attempt;
        if (kept.state !== 'passed') doubt ??= kept.reason;
        return started;
      }
      kept = await runAttempt(started, { recording, whenInterrupted, isConclusiveCause });
      return { attempt: kept, busyTime: started.busyTime() ?? (await measureOtherLoad()) };
    },
  });
  // Some failures may be due to slowness, and need a retry to confirm them. After the time limit or a signal, we cannot
  // retry. So we discard an unconfirmed failure, and the test has no result.
  // A search that was cut short does not make up for the failure before it.
  const isOpen =
    last !== null && shouldStop() && (last.state === 'passed' ? doubt !== null : !isConclusiveCause(last.cause));
  if (!isOpen || isFailedSearch(last)) return last;
  removeRecording();
  if (doubt === null) return null;
  return { ...noTimeAttempt(`${doubt}; no time was left to try again`), remarks: last.remarks };
}

/**
 * Returns a short name for each submission: the last part of its path. If that part is the same for all submissions
 * (alice/node.py, bob/node.py), uses the folder name instead. Submissions whose short names collide keep their whole
 * paths.
 */
export function submissionNames(submissions: readonly string[]): readonly string[] {
  const whole = submissions.map((each) => path.resolve(each));
  const files = new Set(whole.map((each) => path.basename(each)));
  const areAlike = submissions.length > 1 && files.size === 1;
  const short = whole.map((each) => path.basename(areAlike ? path.dirname(each) : each));
  return submissions.map((each, index) => {
    const name = short[index] ?? each;
    return short.indexOf(name) === short.lastIndexOf(name) ? name : path.normalize(each);
  });
}

/** Converts names to unique file names that contain no spaces or other special characters. */
export function uniqueFileNames(names: readonly string[]): readonly string[] {
  const taken = new Set<string>();
  return names.map((name) => {
    let file = name.normalize().replaceAll(/[^\p{L}\p{N}_.-]+/gu, '-');
    while (taken.has(file)) file += '-';
    taken.add(file);
    return file;
  });
}

function outputProblem(files: readonly (string | undefined)[], folder: string | undefined): string | null {
  for (const file of files) {
    if (file === undefined) continue;
    try {
      writeFileSync(file, '');
    } catch (error) {
      return `${file}: ${writeErrorReason(error)}`;
    }
  }
  if (folder === undefined) return null;
  try {
    mkdirSync(folder, { recursive: true });
    accessSync(folder, constants.W_OK | constants.X_OK);
    return null;
  } catch (error) {
    return `--recordings ${folder}: ${writeErrorReason(error)}`;
  }
}

export type RetryOptions = {
  /** Runs an attempt. Attempts count from 0. Returns null if there is no further attempt. */
  readonly runAttempt: (attempt: number) => Promise<MeasuredAttempt | null>;
  /** Whether a failure with this cause is final. It is final if giving the programs more time would not help. */
  readonly isConclusiveCause: (cause: Attempt['cause']) => boolean;
  /** Waits until other software leaves the machine idle. Returns false if the machine stays busy. */
  readonly waitForIdle: () => Promise<boolean>;
};

/**
 * We blame a failure on the machine only if other software kept it busy for longer than this. We assume that a shorter
 * delay triggers no timeouts in the nodes.
 */
const toleratedBusyMs = 1_500;
const busyRetriesMax = 3;

/**
 * Retries a test whose failure may be due to slowness: on a busy machine, even a correct program can time out. Returns
 * the last attempt, or null if no attempt ran.
 */
export async function runWithRetries({
  runAttempt,
  isConclusiveCause,
  waitForIdle,
}: RetryOptions): Promise<Attempt | null> {
  let last: Attempt | null = null;
  for (let count = 0, repeats = 0; ;) {
    const next = await runAttempt(count);
    if (next === null) return last;
    last = next.attempt;
    if (last.state === 'passed' || isConclusiveCause(last.cause)) return last;
    // A busy machine is no excuse for a crash.
    if (last.cause === 'crash' || next.busyTime.busyMs <= toleratedBusyMs) count++;
    else if (repeats++ >= busyRetriesMax || !(await waitForIdle())) return tooBusyAttempt(last, next.busyTime);
  }
}

function tooBusyAttempt(attempt: Attempt, { busyMs, passedMs }: BusyTime): Attempt {
  const reason =
    'no verdict, because other software was slowing this machine down ' +
    `during ${formatShare(busyMs / passedMs)} of the test. This result does not count: ${attempt.reason}`;
  return { ...attempt, state: 'too busy', reason };
}

const idleWaitMaxMs = 30_000;

/**
 * Waits until the machine is idle. Returns false if it stays busy for half a minute, or if `shouldStop` returns true.
 */
async function waitForIdleMachine(shouldStop: () => boolean): Promise<boolean> {
  for (const sinceMs = performance.now(); !shouldStop() && performance.now() - sinceMs < idleWaitMaxMs;) {
    if ((await measureOtherLoad()).busyMs === 0) return !shouldStop();
  }
  return false;
}
