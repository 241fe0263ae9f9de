/** The test `hunt` of `grade`: the search of the command `hunt`, which prints nothing and returns its result. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { PropertyName } from '../../../checker/verdict/verdict.js';
import type { Installation } from '../../../cli/basics/installation.js';
import { writeRecording } from '../../../cli/output/record-file.js';
import { inTemporaryFolder, runtimeFolderPath } from '../../../cluster/run/run-folder.js';
import { writeErrorReason } from '../../../system/line-file.js';
import { awaitErrorReason, StartError } from '../../../system/system-reason.js';
import { printable } from '../../../views/words/printable.js';
import { formatQuantity } from '../../../views/words/words.js';
import { createProcessorReader, type FailedSchedule, Hunt, MachineLoad, measureOtherLoad } from '../../hosted.js';
import {
  createHuntPlan,
  failureText,
  fewSchedules,
  fewSchedulesText,
  type HuntedCommand,
  hasKill,
  noSuccessText,
  replayCommand,
  unknownText,
  unrepeatedText,
} from '../hunt.js';
import type { HuntFault } from '../../../schema/hosted-settings.js';
import { type Attempt, type MeasuredAttempt, silentRunOptions, type TestLimits } from './attempt.js';

export type HuntTest = {
  /** The program, as the command `hunt` would get it. */
  readonly program: HuntedCommand;
  readonly faults: readonly HuntFault[];
  readonly seed: number;
  readonly remarks: readonly string[];
};

const searchMs = 60_000;
const shrinkMsMax = 15_000;
/** The shrinking ends this much sooner, to leave time for the replays that confirm its result. */
const lastReplaysMs = 4_000;
const loadIntervalMs = 1_000;

const uncheckedLateText = 'a node did not answer the "init" message in time';
const noScheduleText = 'nothing was tested: not even one schedule finished in time';

export async function runHuntTest(
  test: HuntTest,
  limits: TestLimits,
  { guardPath, version: programVersion }: Installation,
): Promise<MeasuredAttempt> {
  const load = new MachineLoad(createProcessorReader(), () => performance.now());
  const measured = async (attempt: Attempt): Promise<MeasuredAttempt> => ({
    attempt: { ...attempt, remarks: [...test.remarks, ...attempt.remarks] },
    busyTime: load.busyTime() ?? (await measureOtherLoad()),
  });
  const plan = createHuntPlan(test.program, { ...silentRunOptions, seed: String(test.seed) });
  if (typeof plan === 'string') return await measured(attemptOf('not started', null, plan));
  const hunt = new Hunt({ plan, guardPath, programVersion, faults: test.faults });
  const sampling = setInterval(() => load.update(), loadIntervalMs);
  return await search(hunt, test, limits)
    .catch(async (error: unknown) => {
      if (!(error instanceof StartError)) throw error;
      return attemptOf('not started', null, await awaitErrorReason(error));
    })
    .finally(() => {
      clearInterval(sampling);
      return hunt.close();
    })
    .then(measured);
}

async function search(hunt: Hunt, test: HuntTest, limits: TestLimits): Promise<Attempt> {
  const stopped = limits.whenInterrupted.then(() => null);
  const habits = await Promise.race([hunt.watchHabits(), stopped]);
  if (habits !== null && 'startProblem' in habits)
    return attemptOf('not started', habits.isLate ? 'late' : null, habits.startProblem);
  if (habits?.fulfilledRequests === 0 && habits.failed === null) return attemptOf('unknown', 'late', noSuccessText);
  const untilMs = performance.now() + searchMs;
  const isOver = (): boolean => limits.shouldStop() || performance.now() > untilMs;
  let scheduleCount = 0;
  const onSchedule = (count: number): void => {
    scheduleCount = count;
  };
  const searched = habits === null ? null : await Promise.race([hunt.search(isOver, onSchedule), stopped]);
  const failed = searched?.length === 0 && habits?.failed != null ? [habits.failed] : (searched ?? []);
  const shrunk = failed.length === 0 ? null : await shrink(hunt, failed, stopped);
  const shortest = shrunk?.schedule ?? hunt.shortest;
  if (shortest !== null)
    return failedAttempt(shortest, { test, limits, scheduleCount, isShrunk: shrunk?.isComplete === true });
  const tried = `tried ${formatQuantity(scheduleCount, 'schedule')}`;
  const unknown = unknownText(hunt);
  if (hunt.late !== null) return attemptOf('unknown', 'late', uncheckedLateText);
  if (scheduleCount === 0) return attemptOf('unknown', 'late', noScheduleText);
  if (unknown !== null) return attemptOf('unknown', 'late', `${unknown}; ${tried}`);
  const warning = scheduleCount < fewSchedules ? `, but ${fewSchedulesText}` : '';
  return attemptOf('passed', null, `no property was violated: ${tried}${warning}`);
}

async function shrink(hunt: Hunt, failed: readonly FailedSchedule[], stopped: Promise<null>) {
  const untilMs = performance.now() + shrinkMsMax - lastReplaysMs;
  let isCutShort = false;
  const isOver = (): boolean => {
    isCutShort ||= performance.now() > untilMs;
    return isCutShort;
  };
  const late = new Promise<null>((resolve) => setTimeout(resolve, shrinkMsMax, null).unref());
  const schedule = await Promise.race([hunt.shrink(failed, { isOver, onReplay: () => {} }), late, stopped]);
  return { schedule, isComplete: schedule?.isReplayed === true && !isCutShort };
}

type Finding = {
  readonly test: HuntTest;
  readonly limits: TestLimits;
  readonly scheduleCount: number;
  /** Whether the shrinking has tried to remove each step. */
  readonly isShrunk: boolean;
};

/** Saves the schedule and its recording. */
function failedAttempt(found: FailedSchedule, { test, limits, scheduleCount, isShrunk }: Finding): Attempt {
  const { property, text } = found.failure;
  const kill = isShrunk ? 'the schedule needs a kill' : 'the schedule has a kill, and was not fully shortened';
  const reason = [
    text,
    ...(hasKill(found) ? [kill] : []),
    ...(found.isReplayed ? [] : [unrepeatedText]),
    `tried ${formatQuantity(scheduleCount, 'schedule')}`,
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
    writeFileSync(file, failureText(found, { own: test.program, file, seed: test.seed, scheduleCount }));
  } catch (error) {
    return { ...attempt, remarks: [`${file}: ${writeErrorReason(error)}`] };
  }
  const schedule = { file, command: replayCommand(test.program, file) };
  // A node that did not start has left nothing to record.
  if (found.recording.length === 0) return { ...attempt, schedule };
  const problem = writeRecording(recording, found.recording);
  return problem === null ? { ...attempt, schedule, recording } : { ...attempt, schedule, remarks: [problem] };
}

const attemptOf = (state: Attempt['state'], cause: Attempt['cause'], reason: string): Attempt => ({
  state,
  cause,
  reason: printable(reason),
  remarks: [],
  recording: null,
});
