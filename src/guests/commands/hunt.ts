/** paxos-tui hunt: shows the progress of a search, and describes a failing schedule step by step. */
import { writeFileSync } from 'node:fs';
import {
  type FailedSchedule,
  type HostedRunPlan,
  Hunt,
  type PlayedSchedule,
  type ReadSchedule,
  readSchedule,
  scheduleJson,
  scheduleText,
  timerMsMax,
  unknownNameProblems,
} from '../hosted.js';
import type { ConsistencyModel, HostedWorkloadName, HuntFault } from '../../schema/hosted-settings.js';
import { writeErrorReason } from '../../system/line-file.js';
import { shellQuoted, formatQuantity } from '../../views/words/words.js';
import { exitCodes } from '../../cli/basics/exit-codes.js';
import type { Installation } from '../../cli/basics/installation.js';
import { type Interruption, reportInterruption, watchForInterruption } from '../../cli/basics/interruption.js';
import { createProgressLine } from '../../cli/output/progress-line.js';
import { exitCodeWithRecording, writeRecording } from '../../cli/output/record-file.js';
import { whyNotWritable } from '../../system/writable.js';
import type { RunOptions } from '../../cli/basics/run-options.js';
import { exitWithUsageError, printNotice } from '../../cli/basics/say.js';
import { createHostPlan } from './host.js';
import { ownCommand } from '../../system/own-command.js';

/** The options that say what is tested. */
export type HuntedCommand = {
  readonly bin: string;
  readonly programArguments: readonly string[];
  readonly workload: HostedWorkloadName;
  readonly nodeCount: number;
  readonly consistencyModels: ConsistencyModel;
};

export type HuntCommandOptions = HuntedCommand & {
  /** Time limit of the search in seconds. */
  readonly timeLimit: number;
  readonly faults: readonly HuntFault[];
  readonly out?: string;
  readonly replay?: string;
};

/** Number of clients. Each sends one request at a time. */
const clientCount = 5;
const plainProgressIntervalMs = 10_000;
/** Minimum time limit for shrinking a failing schedule, in seconds. A longer --time-limit takes precedence. */
const shorteningLimitMinS = 60;
/** A search that finds no bug proves little if it tried fewer schedules than this. */
export const fewSchedules = 1_000;
/** The user is told that timers slower than this make the search slow. */
const slowTimerMs = 1_000;

// The test `hunt` of `grade` says these too.
export const fewSchedulesText = 'a rare bug may show up only after thousands of tries';
export const noSuccessText = 'no request succeeded, even without faults';
export const unrepeatedText = 'this failure happened, but it is not certain that a replay repeats it';

export async function runHuntCommand(
  own: HuntCommandOptions,
  options: RunOptions,
  installation: Installation,
): Promise<number> {
  const schedule = own.replay === undefined ? null : readSchedule(own.replay);
  if (typeof schedule === 'string') return exitWithUsageError(schedule);
  const fileProblem = whyNotWritable('--record', options.record) ?? whyNotWritable('--out', own.out);
  if (fileProblem !== null) return exitWithUsageError(fileProblem);
  const { workload, nodeCount } = schedule ?? own;
  const plan = createHuntPlan({ ...own, workload, nodeCount }, options);
  if (typeof plan === 'string') return exitWithUsageError(plan);
  const interruption = watchForInterruption();
  const { guardPath, version: programVersion } = installation;
  const hunt = new Hunt({ plan, guardPath, programVersion, faults: own.faults });
  try {
    if (schedule === null) return await search(hunt, own, options, plan.seed, interruption);
    const end = await Promise.race([repeat(hunt, own, options, schedule, plan), interruption.firstSignal]);
    return typeof end === 'number' ? end : reportInterruption(end);
  } finally {
    await hunt.close();
  }
}

/** Converts the options to a plan. If that is impossible, returns the reason as a sentence. */
export function createHuntPlan(own: HuntedCommand, options: RunOptions): HostedRunPlan | string {
  return createHostPlan(
    {
      bin: own.bin,
      programArguments: own.programArguments,
      concurrency: { count: clientCount, isEach: false },
      workload: own.workload,
      nodeCount: own.nodeCount,
      rate: 0,
      latency: 0,
      latencyDist: 'constant',
      loss: 0,
      nemesis: [],
      nemesisInterval: 0,
      topology: 'total',
      consistencyModels: own.consistencyModels,
      // Uses only two keys, so that requests often hit the same key and the final read can cover every key.
      keyCount: 2,
      maxTxnLength: 4,
      maxWritesPerKey: 1_000,
    },
    options,
  );
}

async function search(
  hunt: Hunt,
  own: HuntCommandOptions,
  options: RunOptions,
  seed: number,
  { firstSignal, receivedSignal }: Interruption,
): Promise<number> {
  const habits = await Promise.race([hunt.watchHabits(), firstSignal]);
  if (typeof habits === 'string') return reportInterruption(habits);
  if ('startProblem' in habits) {
    printNotice(habits.startProblem);
    return exitCodes.notInTime;
  }
  if (habits.fulfilledRequests === 0 && habits.failed === null) {
    printNotice(`${noSuccessText}; to see why, run "${ownCommand} host ${programWords(own)}"`);
    printNotice(
      `if your program waits for a timer, keep it below ${timerMsMax / 1_000} s: "hunt" does not wait longer`,
    );
    return exitCodes.notInTime;
  }
  if (!habits.isRepeatable) {
    printNotice(
      'your program is not deterministic (it may use timers or random numbers). ' +
        'If a violation is found, you may need several attempts to reproduce it',
    );
  }
  if (habits.timers !== null && habits.timers.longestPauseMs > slowTimerMs) {
    const { longestPauseMs, scheduleMs } = habits.timers;
    printNotice(
      `your program's timers took up to ${(longestPauseMs / 1_000).toFixed(1)} s, so a schedule may take ` +
        `${Math.round(scheduleMs / 1_000)} s. With shorter timeouts, more schedules fit into --time-limit`,
    );
  }
  const progress = createProgressLine(process.stderr, () => performance.now(), plainProgressIntervalMs);
  const limitMs = own.timeLimit * 1_000;
  const startMs = performance.now();
  const isOver = (): boolean => receivedSignal() !== null || performance.now() - startMs > limitMs;
  let scheduleCount = 0;
  const onSchedule = (count: number): void => {
    scheduleCount = count;
    const tried = `${formatQuantity(count, 'schedule')}, ${formatQuantity(hunt.behaviourCount, 'behaviour')}`;
    if (!isOver()) progress.show((elapsedMs) => `${tried}; ${Math.round(elapsedMs / 1_000)} of ${own.timeLimit} s`);
  };
  const searched = await Promise.race([hunt.search(isOver, onSchedule), firstSignal]);
  const failed = searched.length === 0 && habits.failed !== null ? [habits.failed] : searched;
  const shorteningLimitS = Math.max(shorteningLimitMinS, own.timeLimit);
  let shrunk: FailedSchedule | null = null;
  let isLate = false;
  if (typeof failed !== 'string' && failed.length > 0) {
    let replays = 0;
    let fewestSteps = Number.POSITIVE_INFINITY;
    const untilMs = performance.now() + shorteningLimitS * 1_000;
    const shrinking = hunt.shrink(failed, {
      isOver: () => {
        isLate ||= performance.now() > untilMs;
        return isLate;
      },
      onReplay: ({ failure, played }) => {
        fewestSteps = Math.min(fewestSteps, played.length);
        const state = `${formatQuantity(fewestSteps, 'step')} (attempt ${++replays})`;
        progress.show(() => `${failure.property} is violated; shortest failing run so far: ${state}`);
      },
    });
    shrunk = await Promise.race([shrinking, firstSignal.then(() => null)]);
  }
  progress.clear();
  const signal = receivedSignal();
  const shortest = shrunk ?? hunt.shortest;
  const tried = `tried ${formatQuantity(scheduleCount, 'schedule')} with seed ${seed} (repeat with --seed ${seed})`;
  if (shortest !== null) {
    const code = reportFailure(shortest, own, options, seed, scheduleCount);
    const when = signal === null ? `after ${shorteningLimitS} s (raise --time-limit for more time)` : 'early';
    if (shrunk === null || isLate)
      printNotice(
        `the failing run may still contain needless steps: the search for a shorter run stopped ${when}\n${tried}`,
      );
    return signal === null ? code : reportInterruption(signal);
  }
  if (signal !== null) {
    const soFar = scheduleCount === 0 ? 'stopped before any schedule had finished' : `no violation so far: ${tried}`;
    if (signal !== 'SIGPIPE') printNotice(soFar);
    return reportInterruption(signal);
  }
  const unknownReason = hunt.givenUpReason ?? hunt.untestedReason;
  const outcome =
    scheduleCount === 0
      ? `nothing was tested: not even one run finished within ${own.timeLimit} s (seed ${seed})`
      : unknownReason === null
        ? `no property was violated: ${tried}`
        : `${unknownText(hunt)}; ${tried}`;
  const note = scheduleCount === 0 ? '' : 'a schedule is a sequence of message deliveries and faults\n';
  const text = `${outcome}\n${note}`;
  const unknown = unknownReason === null ? {} : { unknown: [unknownReason] };
  process.stdout.write(
    options.json === true ? scheduleJson(null, { seed, schedules: scheduleCount, ...unknown }) : text,
  );
  if (options.record !== undefined) printNotice(`${options.record} was not written: --record saves only a failing run`);
  if (scheduleCount < fewSchedules) {
    const longer = `--time-limit ${Math.ceil(10 * own.timeLimit)}`;
    const why = scheduleCount === 0 ? 'the search needs more time to finish a schedule' : fewSchedulesText;
    printNotice(`${why}; to search longer, use ${longer}`);
  }
  return unknownReason === null ? exitCodes.success : exitCodes.verdictUnknown;
}

/** Says why a search without a violation does not show that the properties hold. Returns null if it does. */
export function unknownText({ givenUpReason, untestedReason }: Hunt): string | null {
  if (givenUpReason !== null) return `safety is unknown: in at least one schedule, ${givenUpReason}`;
  return untestedReason === null ? null : `safety is unknown: in every schedule, ${untestedReason}`;
}

type FailureSource = {
  readonly own: HuntedCommand;
  readonly file: string;
  readonly seed: number;
  readonly scheduleCount: number;
};

/** Formats a failing schedule for its file. */
export function failureText(shortest: FailedSchedule, { own, file, seed, scheduleCount }: FailureSource): string {
  const deliveries = shortest.played.filter(({ command: { type } }) => type === 'deliver').length;
  const about = [
    `${shortest.failure.property} is violated: ${shortest.failure.text}.`,
    `With seed ${seed}, paxos-tui tried ${formatQuantity(scheduleCount, 'schedule')} ` +
      '(sequences of deliveries and faults). Below is the shortest failing schedule found. ' +
      `It delivers ${formatQuantity(deliveries, 'message')}.`,
    `Repeat it: ${replayCommand(own, file)}`,
  ];
  return scheduleText(about, own, shortest);
}

export const hasKill = ({ played }: PlayedSchedule): boolean => played.some(({ command }) => command.type === 'kill');

export const replayCommand = (own: HuntedCommand, file: string): string =>
  `${ownCommand} hunt ${programWords(own, file)}`;

/** Prints the failing schedule, and writes it to its file. Returns the exit code. */
function reportFailure(
  shortest: FailedSchedule,
  own: HuntCommandOptions,
  options: RunOptions,
  seed: number,
  scheduleCount: number,
): number {
  const file = own.out ?? `hunt-${seed}.txt`;
  const text = failureText(shortest, { own, file, seed, scheduleCount });
  process.stdout.write(options.json === true ? scheduleJson(shortest, { seed, schedules: scheduleCount, file }) : text);
  try {
    writeFileSync(file, text);
  } catch (error) {
    return exitWithUsageError(`--out ${file}: ${writeErrorReason(error)}`);
  }
  printNotice(`the failing run is saved in ${file}; to repeat it, run: ${replayCommand(own, file)}`);
  if (!shortest.isReplayed) printNotice(unrepeatedText);
  if (hasKill(shortest))
    printNotice('this run kills a node; if your program keeps its state only in memory, search with --faults loss');
  return keepRecording(shortest, options, exitCodes.propertyViolated);
}

/** Plays the schedule once, and prints what the programs did. */
async function repeat(
  hunt: Hunt,
  own: HuntCommandOptions,
  options: RunOptions,
  schedule: ReadSchedule,
  plan: HostedRunPlan,
): Promise<number> {
  const result = await hunt.replay(schedule.commands);
  const left = schedule.commands.length - result.played.length;
  const text = scheduleText([`${own.replay}, repeated with ${own.bin}.`], schedule, result);
  process.stdout.write(options.json === true ? scheduleJson(result, { file: own.replay }) : text);
  for (const notice of schedule.notices) printNotice(notice);
  const problems = unknownNameProblems(schedule, plan);
  for (const problem of new Set(problems)) printNotice(`${own.replay}: a step was skipped, since ${problem}`);
  if (result.failure !== null) return keepRecording(result, options, exitCodes.propertyViolated);
  const steps = `${left} of ${formatQuantity(schedule.commands.length, 'saved step')}`;
  const reasons =
    '; either your program now sends different messages, or its timers ran out at other moments. ' +
    'A program with timers needs several replays before you can trust a fix';
  const excuse = problems.length === 0 ? reasons : '';
  const passedOver = left === 0 ? '' : `. The replay skipped ${steps}${excuse}`;
  const outcome = result.hasGivenUp
    ? `safety is unknown: ${result.unjudged.join('; ')}`
    : 'no property was violated this time';
  printNotice(`${outcome}${passedOver}`);
  return keepRecording(result, options, result.hasGivenUp ? exitCodes.verdictUnknown : exitCodes.success);
}

/** Writes the recording to the `--record` file. Returns the exit code. */
function keepRecording({ recording }: PlayedSchedule, { record }: RunOptions, code: number): number {
  if (record === undefined) return code;
  const problem = writeRecording(record, recording);
  if (problem === null) printNotice(`to see the run step by step: ${ownCommand} replay ${shellQuoted([record])}`);
  return exitCodeWithRecording(problem, code);
}

/** Returns the options that select the program, quoted for a shell. */
function programWords(own: HuntedCommand, replay?: string): string {
  const { bin, programArguments, workload, nodeCount, consistencyModels } = own;
  const cluster = ['-w', workload, '--node-count', String(nodeCount)];
  const models = workload.startsWith('txn') ? ['--consistency-models', consistencyModels] : [];
  const rest = programArguments.length === 0 ? [] : ['--', ...programArguments];
  return shellQuoted(['--bin', bin, ...(replay === undefined ? cluster : ['--replay', replay]), ...models, ...rest]);
}
