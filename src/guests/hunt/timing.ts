/** How long the bug hunt waits for the timers of the programs, which run in real time. */

/** The longest wait for a program to send a message on its own. The hunt cannot test slower timers. */
export const timerMsMax = 10_000;

/** The longest wait for a retry. A program without timers costs a search this time once. */
export const retryMsMax = 2_000;

/**
 * Returns how long to wait for a spontaneous message, such as one sent by a timer, while all programs are idle. A
 * search goes by the timers that it has seen.
 */
export const patienceMsFor = ({ mayGuess, longestPauseMs }: Timing): number =>
  mayGuess && longestPauseMs > 0 ? Math.min(timerMsMax, 4 * longestPauseMs) : timerMsMax;

/**
 * Returns the time limit of one schedule. It is needed because programs send heartbeats forever. It leaves room for an
 * election, an outage that forces a second election, and requests after each.
 */
export const scheduleMsFor = (longestPauseMs: number): number => Math.max(5_000, 6 * longestPauseMs);

/** What has been seen of the programs' timers. A search keeps one for all its schedules, and a replay has its own. */
export type Timing = {
  /** Whether waits may be cut short, as in a search. A failure that rests on this is only a suspicion. */
  mayGuess: boolean;
  /** Whether a step waits for a retry all the same, if its message is missing. */
  readonly isPatient?: boolean;
  /**
   * The longest pause so far, from when all programs were idle until one of them sent a message on its own. It is 0 if
   * no idle program has sent a message yet.
   */
  longestPauseMs: number;
  /**
   * Whether a node that got no replies has sent again by itself. Null until a search has waited for that. Such a timer
   * is no pause in the sense above: it never runs out unless we hold messages back.
   */
  hasRetryTimer: boolean | null;
  /** The longest time that the final reads have taken to be answered, or to become right. */
  longestSettleMs: number;
  /** Whether nodes that disagreed have once stayed silent for as long as we waited. */
  hasWaitedInVain: boolean;
  /** The kinds of start at which a node has waited for a message before it answered `init`. */
  readonly waitingStarts: Set<'first start' | 'restart'>;
};

/** Returns the timing of a replay, which knows nothing about the programs yet. */
export const unknownTiming = (): Timing => ({
  mayGuess: false,
  longestPauseMs: 0,
  hasRetryTimer: null,
  longestSettleMs: 0,
  hasWaitedInVain: false,
  waitingStarts: new Set(),
});

/** Enough for a few rounds of reads, so that a stale read of `seq-kv` raises no suspicion. */
const guessedSettleMsMin = 50;

/** Returns after how long the final reads are given up, unless their own rule ends them sooner. */
export const guessedSettleMs = ({ mayGuess, longestSettleMs }: Timing): number =>
  mayGuess ? Math.max(guessedSettleMsMin, 2 * longestSettleMs) : Number.POSITIVE_INFINITY;

/**
 * Returns how long to allow for a timer that nobody has seen yet. In a replay, a step may need one that happened to
 * run out between two steps of the search. A slower timer has a `wait` in the schedule.
 */
export function unseenTimerMs({ mayGuess, isPatient }: Timing): number {
  if (isPatient === true) return retryMsMax;
  return mayGuess ? 0 : 1_000;
}
