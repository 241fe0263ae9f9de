/** What a protocol may say in its own words when `sim` prints a run. It is given each record once, in order. */
import type { StepRecord, TraceRecord } from '../schema/trace.js';

export type StepTexts = {
  /** A line before the effects. */
  readonly cause: string | null;
  /** What follows the message that has arrived. */
  readonly arrival: string;
  /** A text for each effect, or null for one that is printed as usual. */
  readonly effects: readonly (string | null)[];
};

export type TrafficWords = {
  /** Whether a message gets no line when its receiver is down. */
  readonly showsOnlyArrivals: boolean;
  ofStep(step: StepRecord): StepTexts;
  /** The lines for an event of a process, or null for the usual ones. */
  ofProcess(record: TraceRecord & { readonly kind: 'process' }): readonly string[] | null;
};

/** A time as it is printed: `1.025`. */
export const secondsOf = (atMs: number): string =>
  `${Math.trunc(atMs / 1000)}.${String(Math.trunc(atMs) % 1000).padStart(3, '0')}`;
