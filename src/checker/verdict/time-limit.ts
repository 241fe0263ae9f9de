/** The time limit of an expectation. */
import type { ExpectationState } from './verdict.js';

/** Returns the state of an expectation that is not met yet: open within the time limit, failed after it. */
export const unmetExpectation = (missing: string, elapsedMs: number, withinMs: number): ExpectationState =>
  elapsedMs < withinMs
    ? { state: 'open', text: missing }
    : { state: 'failed', text: `after ${timeLimitText(withinMs)}, ${missing}` };

export const timeLimitText = (ms: number): string => `${Math.round(ms) / 1_000} s`;
