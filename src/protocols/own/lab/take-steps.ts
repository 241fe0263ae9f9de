/** Takes the steps of a recording again, and says what has become of its failure. */
import type { TraceRecord } from '../../../schema/trace.js';
import { formatQuantity } from '../../../views/words/words.js';
import { modelOf } from '../core/user-model.js';
import type { UserProtocol } from '../core/user-protocol.js';
import { noFaults } from './protocol-faults.js';
import { isSameViolation, type ProtocolRun, type ProtocolSetup, runOnStage } from './run-protocol.js';
import { isStall, type Schedule } from './schedule.js';
import type { StageOptions } from './stage.js';
import { type ReplayMode, StepTaker } from './step-taker.js';
import { firstStart, type Step } from './steps.js';

/** Only 'gone' is a pass. It is also the ending if neither the recording nor this run has a failure. */
export type Ending = 'still there' | 'another failure' | 'gone' | 'not taken' | 'unknown';

export type TakenSteps = {
  readonly run: ProtocolRun;
  readonly ending: Ending;
  /** The ending as a sentence. */
  readonly text: string;
  /** Sentences about the ways in which the run differs from the recording, though the steps do not show it. */
  readonly notes: readonly string[];
  /** The number of records before the first step, and after each one that was taken. */
  readonly recordCounts: readonly number[];
  /** The record of each step that was taken, with its number. */
  readonly numbers: ReadonlyMap<TraceRecord, number>;
  /** These steps, and those that were followed after the last fault of a stall. */
  readonly stepsByRecord: ReadonlyMap<TraceRecord, Step>;
};

/** `judge` may change the verdict of the run, before the ending is read from it. */
export function takeSteps(
  given: Omit<ProtocolSetup, 'seed'>,
  schedule: Schedule,
  judge = (run: ProtocolRun) => run,
): TakenSteps {
  const { protocol } = given;
  const { run: replayed, taker } = runSchedule(given, schedule, 'exact');
  const run = judge(replayed);
  const numbers = new Map<TraceRecord, number>();
  const stepsByRecord = new Map<TraceRecord, Step>();
  for (const [index, step] of [...schedule.steps, ...schedule.rest].slice(0, taker.ownRecordCounts.length).entries()) {
    const record = recordOf(step, run.records, taker.ownRecordCounts[index] ?? 0);
    if (record === undefined) continue;
    stepsByRecord.set(record, step);
    if (index < schedule.steps.length) numbers.set(record, step.number);
  }
  const taken = Math.min(taker.ownRecordCounts.length, schedule.steps.length);
  const ending = endingOf(protocol, schedule, run, taker.refusal !== null, taken);
  const doubt = doubtOf(protocol, schedule);
  const [unknown] = run.verdict.unknown.map((reason) => `safety is unknown: ${reason}`);
  return {
    // The steps themselves show when the clients ask.
    run: { ...run, faults: noFaults },
    ending,
    text: taker.refusal ?? endingText(ending, schedule, run, taken, doubt ?? unknown ?? null),
    notes: notesOf(schedule, taker),
    recordCounts: Array.from({ length: taken + 1 }, (_, index) => taker.recordCounts[index] ?? run.records.length),
    numbers,
    stepsByRecord,
  };
}

export function runSchedule(
  given: Omit<ProtocolSetup, 'seed'>,
  schedule: Schedule,
  mode: ReplayMode,
): { readonly run: ProtocolRun; readonly taker: StepTaker } {
  // A run may be repeated, if the machine was too busy for it.
  let taker = new StepTaker(schedule, [], mode);
  const createStage = (options: StageOptions, records: readonly TraceRecord[]) => {
    taker = new StepTaker(schedule, records, mode);
    return taker.createStage(options);
  };
  const setup: ProtocolSetup = { ...given, seed: schedule.seed, hostOf: (node, start) => taker.hostOf(node, start) };
  const run = runOnStage(setup, createStage, { ...noFaults, clientWaits: schedule.clientWaits });
  return { run, taker };
}

function recordOf({ type }: Step, records: readonly TraceRecord[], from: number): TraceRecord | undefined {
  const isOfProcess = type === 'crash' || type === 'pause' || type === 'resume' || type === 'disk';
  for (let place = from; place < records.length; place++) {
    const record = records[place];
    if (isOfProcess ? record?.kind === 'process' && record.event.type !== 'ending' : record?.kind === 'step')
      return record;
  }
  return undefined;
}

function endingOf(
  protocol: UserProtocol,
  schedule: Schedule,
  run: ProtocolRun,
  isRefused: boolean,
  taken: number,
): Ending {
  const { failure, steps } = schedule;
  const [violation] = run.verdict.violations;
  const wasStall = isStall(failure);
  if (violation !== undefined) {
    const isSame = failure.kind === 'violation' && isSameViolation(protocol, failure.violation, violation);
    return isSame || (wasStall && violation.property === 'progress') ? 'still there' : 'another failure';
  }
  if (isRefused) return 'not taken';
  if (run.isCutOff || taken < steps.length) return 'unknown';
  if (run.outcome.state === 'failed' && wasStall) return 'still there';
  // As after a walk, only requests are owed, and only if nothing stands in the way.
  const isWorkOwed = schedule.configuration.clients.length > 0 && run.obstacles.length === 0;
  if (run.outcome.state === 'failed' && isWorkOwed) return 'another failure';
  return run.verdict.state === 'unknown' || doubtOf(protocol, schedule) !== null ? 'unknown' : 'gone';
}

/** Returns why a run without a failure proves nothing, or null. */
export function doubtOf(protocol: UserProtocol, { failure, invariants }: Schedule): string | null {
  if (failure.kind === 'unknown') return `the recording shows no failure to look for: ${failure.reason}`;
  if (failure.kind !== 'violation') return null;
  const { property, text } = failure.violation;
  const lacking = (check: string): string => `the protocol no longer has the ${check}. Put it back, or search again`;
  if (property === 'invariants' && invariants.includes(text) && !Object.hasOwn(protocol.invariants ?? {}, text))
    return lacking(`invariant "${text}"`);
  if (property === 'progress' && protocol.goal === undefined) return lacking('goal that the recording misses');
  return property === 'linearizability' && modelOf(protocol) === null ? lacking('model of the answers') : null;
}

function endingText(
  ending: Ending,
  { failure, steps }: Schedule,
  run: ProtocolRun,
  taken: number,
  doubt: string | null,
): string {
  const { verdict, outcome } = run;
  const all = taken === 1 ? 'the 1 step was replayed' : `all ${formatQuantity(taken, 'step')} were replayed`;
  const part = `${taken} of ${formatQuantity(steps.length, 'step')} ${taken === 1 ? 'was' : 'were'} replayed`;
  const done = steps.length === 0 ? 'the recording needs no steps' : taken === steps.length ? all : part;
  const { violation = null } = failure.kind === 'violation' ? failure : {};
  const recorded = violation === null || violation.property === 'progress' ? 'stall' : 'violation';
  switch (ending) {
    case 'still there':
      return `${done}, and the ${recorded} is still there`;
    case 'another failure': {
      const found = verdict.state === 'violated' ? 'another violation came' : `work is left undone (${outcome.text})`;
      if (failure.kind === 'undone') return `${done}, and ${found}; the recording has a stall`;
      const shown = violation === null ? 'no violation' : `${violation.property}: ${violation.text}`;
      return `${done}, and ${found}; the recording has ${shown}`;
    }
    case 'not taken':
    case 'unknown':
      return `${done}, but ${doubt ?? 'safety is unknown. So this run does not show that the bug is gone'}`;
    case 'gone':
      return failure.kind === 'none'
        ? `${done}; neither the recording nor this run has a failure`
        : `${done}, and the ${recorded} is gone`;
  }
}

function notesOf(schedule: Schedule, taker: StepTaker): readonly string[] {
  const { configuration, steps } = schedule;
  const notes: string[] = [];
  const [preceded, ...others] = [...taker.precededSteps].filter((number) => number <= steps.length);
  if (preceded !== undefined)
    notes.push(
      `before step ${preceded}${others.length === 0 ? '' : ` and ${formatQuantity(others.length, 'later step')}`}, ` +
        'a timer or message that the recording does not have there had to come first. It has no number',
    );
  if (taker.firstOverdrawn !== null) {
    const { number, node } = taker.firstOverdrawn;
    notes.push(
      `${number === firstStart ? 'at its start' : `in step ${number}`}, ${configuration.names?.[node]} draws more ` +
        'random numbers than in the recording. The first ones are the recorded ones, and the order of the steps stays',
    );
  }
  return notes;
}
