/** The test `hunt` of `grade`: the search of the command `hunt`, which shows its progress and returns its result. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { PropertyName } from '../../../checker/verdict/verdict.js';
import type { Installation } from '../../../cli/basics/installation.js';
import { createProgressLine } from '../../../cli/output/progress-line.js';
import { writeRecording } from '../../../cli/output/record-file.js';
import { inTemporaryFolder, runtimeFolderPath } from '../../../cluster/run/run-folder.js';
import { writeErrorReason } from '../../../system/line-file.js';
import { awaitErrorReason, StartError } from '../../../system/system-reason.js';
import { printable } from '../../../views/words/printable.js';
import {
  createProcessorReader,
  type Doubt,
  type FailedOutcome,
  Hunt,
  type HuntOutcome,
  MachineLoad,
  measureOtherLoad,
} from '../../hosted.js';
import { createHuntPlan } from '../hunt.js';
import { doubtText, failureText, type HuntedCommand, replayCommand, triedText, unrepeatedText } from '../hunt-words.js';
import { type HuntFault, schedulesWanted } from '../../../schema/hosted-settings.js';
import { type Attempt, type MeasuredAttempt, silentRunOptions, type TestLimits, remarkOf } from './attempt.js';

export type HuntTest = {
  /** The program, as the command `hunt` would get it. */
  readonly program: HuntedCommand;
  readonly faults: readonly HuntFault[];
  /** With fewer schedules, a search that finds nothing is `unknown`. */
  readonly schedulesMin: number;
  readonly seed: number;
  readonly remarks: readonly string[];
  /** A violation or an exit that the check for leftovers has seen, until a search takes it over. */
  knownFailure?: FailedOutcome | undefined;
};

const searchMs = 60_000;
const shrinkMsMax = 15_000;
/** The shrinking ends this much sooner, to leave time for the replays that confirm its result. */
const lastReplaysMs = 4_000;
const loadIntervalMs = 1_000;

export async function runHuntTest(
  test: HuntTest,
  limits: TestLimits,
  installation: Installation,
): Promise<MeasuredAttempt> {
  const load = new MachineLoad(createProcessorReader(), () => performance.now());
  const sampling = setInterval(() => load.update(), loadIntervalMs);
  // A file or a pipe gets no progress.
  const progress = createProgressLine(process.stderr, () => performance.now(), Number.POSITIVE_INFINITY);
  const show = (text: string): void => {
    if (!limits.shouldStop()) progress.show(() => `  hunt: ${text}`);
  };
  const searching = outcomeAfter((hunt) => search(hunt, limits, show), { test, limits, installation });
  const outcome = await searching.finally(() => {
    clearInterval(sampling);
    progress.clear();
  });
  const attempt = attemptFor(outcome, test, limits);
  return {
    attempt: { ...attempt, remarks: [...test.remarks.map((text) => remarkOf(text)), ...attempt.remarks] },
    busyTime: load.busyTime() ?? (await measureOtherLoad()),
  };
}

/** Resolves to the reason why no test of this program would mean anything, or to null. */
export async function leftoversReason(
  test: HuntTest,
  limits: TestLimits,
  installation: Installation,
): Promise<string | null> {
  let reason: string | null = null;
  const check = async (hunt: Hunt): Promise<void> => {
    const refusal = await hunt.checkForLeftovers(limits.shouldStop);
    if (refusal !== null) reason = printable(doubtText(refusal));
  };
  const outcome = await outcomeAfter(check, { test, limits, installation });
  if (outcome.kind === 'failed' && !outcome.schedule.isLate) test.knownFailure = outcome;
  return reason;
}

export function unreportedFailure(test: HuntTest, limits: TestLimits): Attempt | null {
  if (test.knownFailure === undefined) return null;
  const { reason, remarks, ...attempt } = failedAttempt(test.knownFailure, test, limits);
  return {
    ...attempt,
    reason: `in the check before the first test, ${reason}`,
    remarks: [...test.remarks.map((text) => remarkOf(text)), ...remarks],
  };
}

type Setting = { readonly test: HuntTest; readonly limits: TestLimits; readonly installation: Installation };

/** Resolves to the outcome once `use` has finished, or at a signal or the time limit. */
async function outcomeAfter(
  use: (hunt: Hunt) => Promise<void>,
  { test, limits, installation: { guardPath, version: programVersion } }: Setting,
): Promise<HuntOutcome> {
  const plan = createHuntPlan(test.program, { ...silentRunOptions, seed: String(test.seed) });
  if (typeof plan === 'string') return { kind: 'not started', reason: plan, isLate: false };
  const hunt = new Hunt({
    plan,
    guardPath,
    programVersion,
    faults: test.faults,
    knownFailure: test.knownFailure,
  });
  test.knownFailure = undefined;
  try {
    await Promise.race([use(hunt), limits.whenInterrupted]);
    return hunt.outcome(test.schedulesMin);
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    const outcome = hunt.outcome();
    if (outcome.kind === 'failed') return outcome;
    return { kind: 'not started', reason: await awaitErrorReason(error), isLate: false };
  } finally {
    await hunt.close();
  }
}

async function search(hunt: Hunt, { shouldStop }: TestLimits, show: (progress: string) => void): Promise<void> {
  show(progressText(0));
  // The first check may have got no answer, or a late one.
  await hunt.checkForLeftovers(shouldStop);
  if ((await hunt.watchHabits(shouldStop)) === null) return;
  const untilMs = performance.now() + searchMs;
  let hasEnough = false;
  await hunt.search(
    () => shouldStop() || (hasEnough && performance.now() > untilMs),
    (count) => {
      hasEnough ||= count >= schedulesWanted || hunt.hasFailure;
      show(progressText(count));
    },
  );
  const shrinkUntilMs = performance.now() + shrinkMsMax - lastReplaysMs;
  const late = new Promise((resolve) => setTimeout(resolve, shrinkMsMax).unref());
  const onReplay = (): void => show('shortening a failing schedule');
  await Promise.race([hunt.shrink({ isOver: () => performance.now() > shrinkUntilMs, onReplay }), late]);
}

const progressText = (count: number): string =>
  count <= schedulesWanted
    ? `${count} of ${schedulesWanted} schedules`
    : `${count} schedules; the search goes on until its minute is over`;

function attemptFor(outcome: HuntOutcome, test: HuntTest, limits: TestLimits): Attempt {
  switch (outcome.kind) {
    case 'failed':
      return failedAttempt(outcome, test, limits);
    case 'not started':
      return attemptOf('not started', outcome.isLate ? 'late' : null, outcome.reason);
    case 'unknown':
      return unknownAttempt(outcome.doubt, outcome.scheduleCount);
    case 'nothing found':
      return attemptOf('passed', null, passText(outcome.scheduleCount));
  }
}

function passText(scheduleCount: number): string {
  const shortfall =
    scheduleCount < schedulesWanted ? `; the time was too short for ${schedulesWanted}, so raise --time-limit` : '';
  return (
    `no property was violated: ${triedText(scheduleCount)}${shortfall}. ` +
    'A search can miss ordinary bugs: see docs/grade.md#what-to-read-the-code-for'
  );
}

function unknownAttempt(doubt: Doubt, scheduleCount: number): Attempt {
  const tried = scheduleCount === 0 ? '' : `; ${triedText(scheduleCount)}`;
  // A slow machine could explain any other doubt.
  return attemptOf(
    'unknown',
    doubt.kind === 'flood' || doubt.kind === 'leftovers' ? null : 'late',
    `${doubtText(doubt)}${tried}`,
  );
}

/** Saves the schedule and its recording. */
function failedAttempt(outcome: FailedOutcome, test: HuntTest, limits: TestLimits): Attempt {
  const { schedule: found, needsKill, scheduleCount } = outcome;
  const { property, text } = found.failure;
  const reason = [
    text,
    ...(needsKill ? ['the schedule needs a kill'] : []),
    ...(found.isReplayed ? [] : [unrepeatedText]),
    triedText(scheduleCount),
  ].join('; ');
  const attempt =
    property === 'crash'
      ? attemptOf('failed', found.isLate ? 'late' : 'crash', reason)
      : attemptOf('wrong', property as PropertyName, reason);
  const folder =
    limits.recordingFolder ?? inTemporaryFolder(() => mkdtempSync(path.join(runtimeFolderPath(), 'hunt-')));
  const file = path.join(folder, `${limits.fileName}.txt`);
  const recording = path.join(folder, `${limits.fileName}.ndjson`);
  try {
    writeFileSync(file, failureText(outcome, { own: test.program, file, seed: test.seed }));
  } catch (error) {
    return { ...attempt, remarks: [remarkOf(`${file}: ${writeErrorReason(error)}`)] };
  }
  const schedule = { file, command: replayCommand(test.program, file) };
  // A node that did not start has left nothing to record.
  if (found.recording.length === 0) return { ...attempt, schedule };
  const problem = writeRecording(recording, found.recording);
  return problem === null
    ? { ...attempt, schedule, recording }
    : { ...attempt, schedule, remarks: [remarkOf(problem)] };
}

const attemptOf = (state: Attempt['state'], cause: Attempt['cause'], reason: string): Attempt => ({
  state,
  cause,
  reason: printable(reason),
  remarks: [],
  recording: null,
});
