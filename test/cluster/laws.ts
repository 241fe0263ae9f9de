/** The laws that a simulation obeys by its construction, and that every trace of real processes must obey too. */
import type { StepRecord, TraceRecord } from '../../src/schema/trace.js';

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
  const exits = new Map<string, TraceRecord>();
  const timers = new Map<string, { readonly step: StepRecord; readonly delayMs: number }>();

  const checkStep = (step: StepRecord, place: number): void => {
    const { input, cause } = step;
    const process = keyOf(step.node, step.incarnation);
    const report = (law: BrokenLaw['law'], against: TraceRecord | undefined): void => {
      if (against !== undefined) broken.push({ law, step, against });
    };
    report('no step in a pause', pauses.get(process));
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

const keyOf = (...parts: readonly unknown[]): string => JSON.stringify(parts);

function isEarly(step: StepRecord, earlier: StepRecord, delayMs: number): boolean {
  const nowMs = clockMsOf(step);
  const sinceMs = clockMsOf(earlier);
  return nowMs !== null && sinceMs !== null && nowMs + toleranceMs < sinceMs + delayMs;
}

export const clockMsOf = ({ effects }: StepRecord): number | null =>
  effects.find((effect) => effect.type === 'read')?.clockMs ?? null;
