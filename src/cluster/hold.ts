/**
 * Makes a live cluster wait, as for its screen or a planned entry. A hold stops the running clock as a pause does
 * (pause.ts), so no timer fires for it, and rates and waits stay those of the cluster. But requests are carried out as
 * in a cluster that runs.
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
  /** Resolves when the workers have heard of the latest hold, and have said how far they had read the clock. */
  #heard: Promise<void> = Promise.resolve();

  constructor(private readonly options: ClusterHoldOptions) {}

  async holdUntil<Result>(isReady: () => Promise<Result>): Promise<Result> {
    this.#holdCount++;
    this.updateClock();
    try {
      await Promise.all([this.#heard, this.options.rollCall.complete()]);
      const result = await isReady();
      // The hold has begun again if a user's pause has ended meanwhile.
      await this.#heard;
      return result;
    } finally {
      this.#holdCount--;
      this.updateClock();
    }
  }

  /** Call it at the end of a user's pause too, which a hold may outlast. */
  updateClock(): void {
    const { supervisor, runtimeSettings, plannedFaults, rollCall } = this.options;
    const isHeld = this.#holdCount > 0;
    if (supervisor.phase === 'closed' || runtimeSettings.isPausedByUser) return;
    if (isHeld === runtimeSettings.runningClock.isPaused) return;
    // The plan is read first. Once the clock runs, it would subtract a freeze that the hold has already left out.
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
