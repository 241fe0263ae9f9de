/** The time that the nodes see. In slow motion it passes as slowly as their timers do. */
import { type PaceName, paces } from './pace.js';

/** The latest change of pace: when it was on the clock of the trace, and on the scaled clock. */
export type ScaledClock = { readonly pace: PaceName; readonly sinceMs: number; readonly scaledSinceMs: number };

export const startScaledClock = (pace: PaceName): ScaledClock => ({ pace, sinceMs: 0, scaledSinceMs: 0 });

export const scaledMsAt = ({ pace, sinceMs, scaledSinceMs }: ScaledClock, atMs: number): number =>
  scaledSinceMs + (atMs - sinceMs) / paces[pace].timeScale;

/** The inverse of `scaledMsAt`. */
export const traceMsAt = ({ pace, sinceMs, scaledSinceMs }: ScaledClock, scaledMs: number): number =>
  sinceMs + (scaledMs - scaledSinceMs) * paces[pace].timeScale;

export const withPace = (clock: ScaledClock, pace: PaceName, atMs: number): ScaledClock => ({
  pace,
  sinceMs: atMs,
  scaledSinceMs: scaledMsAt(clock, atMs),
});
