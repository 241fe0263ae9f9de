/** paxos-tui hunt: shows the progress of a search, and describes a failing schedule step by step. */
import { writeFileSync } from 'node:fs';
import {
  type Doubt,
  type FailedOutcome,
  type Habits,
  type HostedRunPlan,
  Hunt,
  type HuntOutcome,
  type PlayedSchedule,
  type ReadSchedule,
  readSchedule,
  scheduleJson,
  scheduleText,
  timerMsMax,
  unknownNameProblems,
} from '../hosted.js';
import type { HuntFault } from '../../schema/hosted-settings.js';
import { writeErrorReason } from '../../system/line-file.js';
import { shellQuoted, formatQuantity } from '../../views/words/words.js';
import type { EndingSignal } from '../../system/signal-codes.js';
import { StartError } from '../../system/system-reason.js';
import { exitCodes } from '../../cli/basics/exit-codes.js';
import type { Installation } from '../../cli/basics/installation.js';
import { type Interruption, reportInterruption, watchForInterruption } from '../../cli/basics/interruption.js';
import { createProgressLine } from '../../cli/output/progress-line.js';
import { exitCodeWithRecording, writeRecording } from '../../cli/output/record-file.js';
import { whyNotWritable } from '../../system/writable.js';
import type { RunOptions } from '../../cli/basics/run-options.js';
import { exitWithUsageError, printNotice } from '../../cli/basics/say.js';
import { createHostPlan } from './host.js';
import {
  doubtText,
  failureText,
  type HuntedCommand,
  programWords,
  replayCommand,
  triedText,
  unrepeatedText,
} from './hunt-words.js';
import { ownCommand } from '../../system/own-command.js';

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
/** The user is told that timers slower than this make the search slow. */
const slowTimerMs = 1_000;
/** A search that finds no bug proves little if it tried fewer schedules than this. */
const fewSchedules = 1_000;
const fewSchedulesText = 'even an ordinary bug may show up only after thousands of tries';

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
  for (const remark of plan.remarks) printNotice(remark);
  const interruption = watchForInterruption();
  const { guardPath, version: programVersion } = installation;
  const hunt = new Hunt({ plan, guardPath, programVersion, faults: own.faults });
  try {
    if (schedule === null) {
      await search(hunt, own, interruption).catch((error: unknown) => {
        // The program may be rebuilt while its failure is being shortened.
        if (!(error instanceof StartError) || hunt.outcome().kind !== 'failed') throw error;
      });
      return report(hunt.outcome(), { own, options, seed: plan.seed, signal: interruption.receivedSignal() });
    }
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

/** Runs the search and the shrinking, and shows their progress. Resolves when they have ended, or at a signal. */
async function search(
  hunt: Hunt,
  own: HuntCommandOptions,
  { firstSignal, receivedSignal }: Interruption,
): Promise<void> {
  const limitOf = (seconds: number): (() => boolean) => {
    const untilMs = performance.now() + seconds * 1_000;
    return () => receivedSignal() !== null || performance.now() > untilMs;
  };
  const watching = hunt.checkForLeftovers(limitOf(own.timeLimit)).then(() => hunt.watchHabits(limitOf(own.timeLimit)));
  const habits = await Promise.race([watching, firstSignal.then(() => null)]);
  if (habits === null) return;
  printHabits(habits);
  const progress = createProgressLine(process.stderr, () => performance.now(), plainProgressIntervalMs);
  const run = async (): Promise<void> => {
    const isOver = limitOf(own.timeLimit);
    await hunt.search(isOver, (count) => {
      const tried = `${formatQuantity(count, 'schedule')}, ${formatQuantity(hunt.behaviourCount, 'behaviour')}`;
      if (!isOver()) progress.show((elapsedMs) => `${tried}; ${Math.round(elapsedMs / 1_000)} of ${own.timeLimit} s`);
    });
    let replays = 0;
    let fewestSteps = Number.POSITIVE_INFINITY;
    await hunt.shrink({
      isOver: limitOf(shorteningLimitS(own)),
      onReplay: ({ failure, played }) => {
        fewestSteps = Math.min(fewestSteps, played.length);
        const state = `${formatQuantity(fewestSteps, 'step')} (attempt ${++replays})`;
        progress.show(() => `${failure.property} is violated; shortest failing run so far: ${state}`);
      },
    });
  };
  await Promise.race([run(), firstSignal]).finally(() => progress.clear());
}

const shorteningLimitS = ({ timeLimit }: HuntCommandOptions): number => Math.max(shorteningLimitMinS, timeLimit);

function printHabits({ isVarying, timers }: Habits): void {
  if (isVarying) {
    printNotice(
      'your program is not deterministic (it may use timers or random numbers). ' +
        'If a violation is found, you may need several attempts to reproduce it',
    );
  }
  if (timers !== null && timers.longestPauseMs > slowTimerMs) {
    printNotice(
      `your program's timers took up to ${(timers.longestPauseMs / 1_000).toFixed(1)} s, so a schedule may take ` +
        `${Math.round(timers.scheduleMs / 1_000)} s. With shorter timeouts, more schedules fit into --time-limit`,
    );
  }
}

type Search = {
  readonly own: HuntCommandOptions;
  readonly options: RunOptions;
  readonly seed: number;
  readonly signal: EndingSignal | null;
};

const triedWithSeed = (scheduleCount: number, seed: number): string =>
  `${triedText(scheduleCount)} with seed ${seed} (repeat with --seed ${seed})`;

/** Prints the outcome of a search. Returns the exit code. */
function report(outcome: HuntOutcome, search: Search): number {
  const { own, seed, signal } = search;
  if (outcome.kind === 'failed') {
    const code = reportFailure(outcome, search);
    return signal === null ? code : reportInterruption(signal);
  }
  if (outcome.kind === 'not started') {
    printNotice(outcome.reason);
    return exitCodes.notInTime;
  }
  const { scheduleCount } = outcome;
  const doubt = outcome.kind === 'unknown' ? outcome.doubt : null;
  if (doubt?.kind === 'leftovers' || doubt?.kind === 'flood') {
    printNotice(doubtText(doubt));
    return exitCodes.notInTime;
  }
  if (doubt?.kind === 'no success') {
    printNotice(`${doubtText(doubt)}; to see why, run "${ownCommand} host ${programWords(own)}"`);
    printNotice(
      `if your program waits for a timer, keep it below ${timerMsMax / 1_000} s: "hunt" does not wait longer`,
    );
    return exitCodes.notInTime;
  }
  if (signal === null) return reportNoFailure(doubt, scheduleCount, search);
  const soFar = doubt === null ? 'no violation so far:' : `safety is unknown: ${doubtText(doubt)};`;
  const text =
    doubt?.kind === 'no schedule'
      ? 'stopped before any schedule had finished'
      : `${soFar} ${triedWithSeed(scheduleCount, seed)}`;
  if (signal !== 'SIGPIPE') printNotice(text);
  return reportInterruption(signal);
}

function reportNoFailure(doubt: Doubt | null, scheduleCount: number, { own, options, seed }: Search): number {
  const tried = triedWithSeed(scheduleCount, seed);
  const result =
    doubt === null ? `no property was violated: ${tried}` : `safety is unknown: ${doubtText(doubt)}; ${tried}`;
  const text =
    scheduleCount === 0
      ? `nothing was tested: not even one run finished within ${own.timeLimit} s (seed ${seed})\n`
      : `${result}\na schedule is a sequence of message deliveries and faults\n`;
  const unknown = doubt === null ? {} : { unknown: ['reason' in doubt ? doubt.reason : doubtText(doubt)] };
  process.stdout.write(
    options.json === true ? scheduleJson(null, { seed, schedules: scheduleCount, ...unknown }) : text,
  );
  if (options.record !== undefined) printNotice(`${options.record} was not written: --record saves only a failing run`);
  if (scheduleCount < fewSchedules) {
    const longer = `--time-limit ${Math.ceil(10 * own.timeLimit)}`;
    const why = scheduleCount === 0 ? 'the search needs more time to finish a schedule' : fewSchedulesText;
    printNotice(`${why}; to search longer, use ${longer}`);
  }
  return doubt === null ? exitCodes.success : exitCodes.verdictUnknown;
}

/** Prints the failing schedule, and writes it to its file. Returns the exit code. */
function reportFailure(outcome: FailedOutcome, { own, options, seed, signal }: Search): number {
  const { schedule, isShrunk, needsKill, scheduleCount } = outcome;
  const file = own.out ?? `hunt-${seed}.txt`;
  const text = failureText(outcome, { own, file, seed });
  process.stdout.write(options.json === true ? scheduleJson(schedule, { seed, schedules: scheduleCount, file }) : text);
  try {
    writeFileSync(file, text);
  } catch (error) {
    return exitWithUsageError(`--out ${file}: ${writeErrorReason(error)}`);
  }
  printNotice(`the failing run is saved in ${file}; to repeat it, run: ${replayCommand(own, file)}`);
  if (!schedule.isReplayed) printNotice(unrepeatedText);
  if (needsKill)
    printNotice('this run needs a kill; if your program keeps its state only in memory, search with --faults loss');
  const code = keepRecording(schedule, options, exitCodes.propertyViolated);
  if (!isShrunk) {
    // A program that is refused before the first schedule gets no shrinking.
    const isTimeUp = signal === null && scheduleCount > 0;
    const end = isTimeUp ? `did not settle on one within ${shorteningLimitS(own)} s` : 'stopped early';
    printNotice(
      `the failing run may still contain needless steps: the search for a shorter run ${end}\n` +
        triedWithSeed(scheduleCount, seed),
    );
  }
  return code;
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
  if (result.flood !== null) {
    printNotice(doubtText({ kind: 'flood', flood: result.flood }));
    return exitCodes.notInTime;
  }
  const steps = formatQuantity(schedule.commands.length, 'saved step');
  const otherCount = result.played.filter(({ tookOtherMessage }) => tookOtherMessage === true).length;
  const changes = [
    ...(left === 0 ? [] : [`skipped ${left} of ${steps}`]),
    ...(otherCount === 0 ? [] : [`took another message of the same type in ${otherCount} of ${steps}`]),
  ];
  const reasons =
    '; either your program now sends different messages, or its timers ran out at other moments. ' +
    'A program with timers needs several replays before you can trust a fix';
  const excuse = problems.length === 0 || otherCount > 0 ? reasons : '';
  const passedOver = changes.length === 0 ? '' : `. The replay ${changes.join(', and ')}${excuse}`;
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
