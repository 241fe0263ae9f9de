/**
 * The running time of a run is the time of its trace without the pauses. All timers and messages of a cluster follow
 * it. In a pause it stands still, except that each step moves it on.
 */

/** The latest change of the clock: at `sinceMs` of the trace, the running time was `runningMs`. */
export type RunningClock = {
  readonly isPaused: boolean;
  readonly sinceMs: number;
  readonly runningMs: number;
  /** Set if the change begins or ends a hold (cluster/hold.ts). */
  readonly isHold?: true;
};

export const neverPausedClock: RunningClock = { isPaused: false, sinceMs: 0, runningMs: 0 };

export const runningMsAt = ({ isPaused, sinceMs, runningMs }: RunningClock, atMs: number): number =>
  isPaused ? runningMs : runningMs + (atMs - sinceMs);
