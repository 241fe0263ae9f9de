/** The laws that a simulation obeys by its construction, and that every trace of real processes must obey too. */
import { scaledMsAt, startScaledClock, withPace } from '../../src/faults/scaled-clock.js';
import { RunningTime } from '../../src/views/trace/running-time.js';
import { changesRunningClock, type StepRecord, type TraceRecord } from '../../src/schema/trace.js';

export type BrokenLaw = {
  readonly law:
    | 'no step in a pause'
    | 'no step after the exit'
    | 'no receipt before the send'
    | 'no message from the future'
    | 'no early timer';
  readonly step: StepRecord;
  /** The record that the step contradicts. */
  readonly against: TraceRecord;
};

/** A user's clock counts whole milliseconds. */
const toleranceMs = 1;

/** Takes a trace in the order in which its readers get it. The clock laws bind the steps that have read the clock. */
export function brokenLaws(records: readonly TraceRecord[]): readonly BrokenLaw[] {
  const broken: BrokenLaw[] = [];
  const steps = new Map<string, { readonly step: StepRecord; readonly place: number }>();
  for (const [place, step] of records.entries())
    if (step.kind === 'step') steps.set(keyOf(step.node, step.incarnation, step.sequence), { step, place });
  const pauses = new Map<string, TraceRecord>();
  const pastPauses = pausesOnUserClock(records);
  const exits = new Map<string, TraceRecord>();
  const timers = new Map<string, { readonly step: StepRecord; readonly delayMs: number }>();

  const checkStep = (step: StepRecord, place: number): void => {
    const { input, cause } = step;
    const process = keyOf(step.node, step.incarnation);
    const report = (law: BrokenLaw['law'], against: TraceRecord | undefined): void => {
      if (against !== undefined) broken.push({ law, step, against });
    };
    // A step that saves is recorded only after its sync, so its place in the trace may be behind the pause.
    const clockMs = clockMsOf(step) ?? Number.NaN;
    const isAround = (pause: PastPause): boolean =>
      pause.process === process && pause.fromMs + toleranceMs < clockMs && clockMs < pause.toMs - toleranceMs;
    report('no step in a pause', pauses.get(process) ?? pastPauses.find(isAround)?.record);
    report('no step after the exit', exits.get(process));
    // The record of a send may have died with its process.
    const send = cause && steps.get(keyOf(cause.from, cause.incarnation, cause.step));
    if (send && (send.place > place || send.step.atMs > step.atMs)) report('no receipt before the send', send.step);
    if (send && isEarly(step, send.step, 0)) report('no message from the future', send.step);
    const timer = input.type === 'timer' ? timers.get(keyOf(process, input.timer)) : undefined;
    if (timer && isEarly(step, timer.step, timer.delayMs)) report('no early timer', timer.step);
    for (const effect of step.effects)
      if (effect.type === 'set-timer') timers.set(keyOf(process, effect.timer), { step, delayMs: effect.minMs });
  };

  for (const [place, record] of records.entries()) {
    if (record.kind === 'step') checkStep(record, place);
    if (record.kind !== 'process') continue;
    const process = keyOf(record.subject, record.subjectIncarnation);
    if (record.event.type === 'paused') pauses.set(process, record);
    if (record.event.type === 'resumed') pauses.delete(process);
    if (record.event.type === 'exited') exits.set(process, record);
  }
  return broken;
}

type PastPause = { readonly process: string; readonly record: TraceRecord; readonly fromMs: number; toMs: number };

function pausesOnUserClock(records: readonly TraceRecord[]): readonly PastPause[] {
  const pauses: PastPause[] = [];
  const running = new RunningTime();
  const changes = records.filter(changesRunningClock);
  let clock = startScaledClock('full');
  // A node that hears late of a hold reads a time beyond it, and the clock goes on from there.
  const latestMsAt = (atMs: number): number => {
    const next = changes.findIndex((change) => change.atMs > atMs);
    const standsStill = (changes.findLast((change) => change.atMs <= atMs)?.change ?? 'resumed') !== 'resumed';
    return standsStill ? (changes[next]?.runningMs ?? Number.POSITIVE_INFINITY) : running.msAt(atMs);
  };
  for (const record of records) {
    running.fold(record);
    if (record.kind === 'pace') clock = withPace(clock, record.pace, latestMsAt(record.atMs));
    if (record.kind !== 'process') continue;
    const process = keyOf(record.subject, record.subjectIncarnation);
    const open = pauses.findLast((pause) => pause.process === process);
    if (record.event.type === 'paused')
      pauses.push({
        process,
        record,
        fromMs: scaledMsAt(clock, latestMsAt(record.atMs)),
        toMs: Number.POSITIVE_INFINITY,
      });
    else if (record.event.type === 'resumed' && open) open.toMs = scaledMsAt(clock, running.msAt(record.atMs));
  }
  return pauses;
}

const keyOf = (...parts: readonly unknown[]): string => JSON.stringify(parts);

function isEarly(step: StepRecord, earlier: StepRecord, delayMs: number): boolean {
  const nowMs = clockMsOf(step);
  const sinceMs = clockMsOf(earlier);
  return nowMs !== null && sinceMs !== null && nowMs + toleranceMs < sinceMs + delayMs;
}

export const clockMsOf = ({ effects }: StepRecord): number | null =>
  effects.find((effect) => effect.type === 'read')?.clockMs ?? null;
