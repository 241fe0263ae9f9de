/**
 * A hold is a pause that the program makes by itself, for example until the screen has caught up or a planned entry can
 * be carried out. Like a user's pause (pause.ts), it stops the running clock. So no timer fires because of the delay,
 * and measured rates and latencies do not include it. Unlike in a pause, requests are carried out and answered as
 * usual.
 */
import type { RuntimeSettings } from './workers/conditions.js';
import type { RollCall } from './workers/roll-call.js';
import type { Supervisor } from './workers/supervisor.js';

type ClusterHoldOptions = {
  readonly supervisor: Supervisor;
  readonly runtimeSettings: RuntimeSettings;
  /** Null until the protocol has started. */
  plannedFaults(): { runDueEvents(): void } | null;
  readonly rollCall: RollCall;
};

export class ClusterHold {
  /** Outside a user's pause: the clock stands still <=> `#holdCount` > 0. */
  #holdCount = 0;
  /** Resolves when the workers have received the latest hold, and have reported the latest time that they had read. */
  #heard: Promise<void> = Promise.resolve();

  constructor(private readonly options: ClusterHoldOptions) {}

  async holdUntil<Result>(isReady: () => Promise<Result>): Promise<Result> {
    this.#holdCount++;
    this.updateClock();
    try {
      await Promise.all([this.#heard, this.options.rollCall.complete()]);
      const result = await isReady();
      // If a user's pause has ended meanwhile, the hold was sent to the workers again, and `#heard` is a new promise.
      await this.#heard;
      return result;
    } finally {
      this.#holdCount--;
      this.updateClock();
    }
  }

  /**
   * Stops or restarts the running clock, depending on whether a hold is in force. It does nothing during a user's
   * pause, so call it when that ends.
   */
  updateClock(): void {
    const { supervisor, runtimeSettings, plannedFaults, rollCall } = this.options;
    const isHeld = this.#holdCount > 0;
    if (supervisor.phase === 'closed' || runtimeSettings.isPausedByUser) return;
    if (isHeld === runtimeSettings.runningClock.isPaused) return;
    // This call also updates the `FreezeMeter`, so it must come before the clock restarts. Otherwise a freeze during
    // the hold, such as ctrl-z, would be left out of the plan's time twice: by the stopped clock, and by the meter.
    const faults = plannedFaults();
    const beforeRecord = (): void => {
      // A worker that is paused gets the clock when it is resumed.
      for (const worker of supervisor.workers())
        if (!worker.isPaused)
          worker.send({ type: 'running-clock', clock: runtimeSettings.runningClock, isStep: false });
    };
    runtimeSettings.changeRunningClock(isHeld ? 'paused' : 'resumed', { isHold: true, beforeRecord });
    if (isHeld) this.#heard = rollCall.whenAnswered();
    else faults?.runDueEvents();
  }
}
