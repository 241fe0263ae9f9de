/**
 * Retry timeouts in milliseconds. Each timeout is longer than a round trip, so that nothing is resent too early.
 *
 * This must also hold in slow motion (src/faults/pace.ts). The slow-motion pace named "normal" stretches timers by a
 * factor of 20, and a round trip takes up to 900 ms. So a timeout that waits for a reply must exceed 900 / 20 = 45 ms.
 */

/** The delay range of a timer, and how it grows with each attempt. */
export type TimerWait = {
  readonly minMs: number;
  readonly maxMs: number;
  /** Each delay as a percentage of the previous one. An integer, so that every machine computes the same delays. */
  readonly growthPercent: number;
  readonly ceilingMs: number;
};

/** Returns the delay range of an attempt, counted from 0. */
export function delayRangeOf(wait: TimerWait, attempt: number): { readonly minMs: number; readonly maxMs: number } {
  let { minMs, maxMs } = wait;
  for (let grown = 0; grown < attempt && maxMs < wait.ceilingMs; grown++) {
    minMs = Math.floor((minMs * wait.growthPercent) / 100);
    maxMs = Math.floor((maxMs * wait.growthPercent) / 100);
  }
  return { minMs: Math.min(minMs, wait.ceilingMs), maxMs: Math.min(maxMs, wait.ceilingMs) };
}

/**
 * Like `delayRangeOf`, for a wait that must come to outlast any round trip. From attempt `lastAttemptAtCeiling` on,
 * each further attempt makes the range half as long again.
 */
export function patientRangeOf(
  wait: TimerWait,
  attempt: number,
  lastAttemptAtCeiling: number,
): { readonly minMs: number; readonly maxMs: number } {
  const beyond = { ...delayRangeOf(wait, attempt), growthPercent: 150, ceilingMs: patienceMaxMs };
  return delayRangeOf(beyond, attempt - lastAttemptAtCeiling);
}

/** An hour. Even in slow motion, such a timer stays within the 24 days that Node.js can wait. */
const patienceMaxMs = 3_600_000;

/**
 * Maximum number of datagrams to resend each time a timer fires. It is small because a large burst could be lost as a
 * whole.
 */
export const resentDatagramsMax = 16;

/**
 * While fewer slots than this are in flight, a leader proposes commands without waiting for a full batch. Otherwise it
 * collects commands until a batch is full or votes arrive.
 */
export const smallBatchesInFlightMax = 4;

/** Maximum number of commands or values in a leader's queue. Further ones are dropped, and clients resend them. */
export const queueLengthMax = 200_000;
/** Maximum number of client sessions that a leader remembers. */
export const sessionsMax = 10_000;
