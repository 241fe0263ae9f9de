/**
 * The clock that a user's protocol reads with `host.now()`. A worker may hear late of a hold, a pause or a change of
 * pace. Even then, this clock never goes back, and a timer never fires before this clock has reached its due time.
 */
import { type ScaledClock, scaledMsAt, startScaledClock } from '../../faults/scaled-clock.js';
import type { Scheduler } from './scheduler.js';

export class UserClock {
  /** The latest running time at which the clock was read; 0 if it never was. */
  readAtMs = 0;
  #scaledClock = startScaledClock('full');
  #scaledMs = 0;
  /** The running times at which the latest message was delivered, and at which the latest step began. */
  #deliveryAtMs = 0;
  #stepAtMs = 0;

  constructor(private readonly scheduler: Scheduler) {}

  /**
   * Applies a clock from the supervisor, unless it is outdated. Clocks can arrive out of order: a worker that is
   * resumed gets the current one first, and then the older ones that were sent while it was paused.
   */
  follow(clock: ScaledClock): void {
    if (clock.sinceMs >= this.#scaledClock.sinceMs) this.#scaledClock = clock;
  }

  noteDelivery(): void {
    this.#deliveryAtMs = this.scheduler.runningMs();
  }

  beginStep(): void {
    // If the worker hears of a pause late, its running time jumps back. Messages that were delivered before the jump
    // still get their steps, and such a step must not begin earlier than the delivery.
    this.#stepAtMs = Math.max(this.scheduler.runningMs(), this.scheduler.isPaused ? this.#deliveryAtMs : 0);
  }

  /**
   * Returns `nowMs` for the moment at which the current step began. A user's code gets this instead of the present
   * time, because the worker hears of no hold during a step, and would count the hold as running time.
   */
  stepMs(): number {
    return this.nowMs(this.#stepAtMs);
  }

  /** Whole milliseconds since the start of the run. They follow slow motion and pauses. */
  nowMs(runningMs = this.scheduler.runningMs()): number {
    // The supervisor starts a new pace at the latest time that any node has read (`sinceMs`). In a pause, that can be
    // ahead of our own running time, so we read at least that time.
    this.readAtMs = Math.max(this.readAtMs, runningMs, this.#scaledClock.sinceMs);
    this.#scaledMs = Math.max(this.#scaledMs, Math.floor(scaledMsAt(this.#scaledClock, this.readAtMs)));
    return this.#scaledMs;
  }

  setTimer(delayMs: number, expire: () => void): void {
    // The due time counts from the last reading of the clock. A new reading could be too high: the process may have
    // been stopped since the step, and may have missed holds. If the clock was never read, no timer can seem early.
    const dueAtMs = this.readAtMs === 0 ? null : this.#scaledMs + Math.floor(delayMs);
    const expireInTime = (): void => {
      const leftMs = dueAtMs === null ? 0 : dueAtMs - this.nowMs();
      if (leftMs > 0) this.scheduler.setTimer(leftMs, expireInTime);
      else expire();
    };
    this.scheduler.setTimer(delayMs, expireInTime);
  }
}
