/** How long the bug hunt waits for the timers of the programs, which run in real time. */

/** The longest wait for a program to send a message on its own. The hunt cannot test slower timers. */
export const timerMsMax = 10_000;

/**
 * Returns how long to wait for a timer. `longestPauseMs` is the longest time that the programs were seen to stay idle
 * before one of them sent a message.
 */
export const patienceMsFor = (longestPauseMs: number): number => Math.min(timerMsMax, 4 * longestPauseMs);

/**
 * Returns the time limit of one schedule. It is needed because programs send heartbeats forever. It leaves room for an
 * election, an outage that forces a second election, and requests after each.
 */
export const scheduleMsFor = (longestPauseMs: number): number => Math.max(5_000, 6 * longestPauseMs);
