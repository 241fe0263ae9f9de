/**
 * The clock that a user's code reads. A worker may hear late of a hold, a pause or a change of pace. Even then this
 * clock never goes back, and no timer is early by it.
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

  /** A worker that is resumed gets the current clock before the older ones that waited for it. */
  follow(clock: ScaledClock): void {
    if (clock.sinceMs >= this.#scaledClock.sinceMs) this.#scaledClock = clock;
  }

  noteDelivery(): void {
    this.#deliveryAtMs = this.scheduler.runningMs();
  }

  beginStep(): void {
    // A pause that is heard late sets the running time back, but the messages that were delivered before are stepped.
    this.#stepAtMs = Math.max(this.scheduler.runningMs(), this.scheduler.isPaused ? this.#deliveryAtMs : 0);
  }

  /** The time at which the present step began. A long step may have missed a whole hold since. */
  stepMs(): number {
    return this.nowMs(this.#stepAtMs);
  }

  /** Whole milliseconds since the start of the run. They follow slow motion and pauses. */
  nowMs(runningMs = this.scheduler.runningMs()): number {
    // In a pause, a new pace counts from the latest time that any node has read.
    this.readAtMs = Math.max(this.readAtMs, runningMs, this.#scaledClock.sinceMs);
    this.#scaledMs = Math.max(this.#scaledMs, Math.floor(scaledMsAt(this.#scaledClock, this.readAtMs)));
    return this.#scaledMs;
  }

  setTimer(delayMs: number, expire: () => void): void {
    // No new reading: the process may have been stopped since the step, and may have missed holds.
    const dueAtMs = this.readAtMs === 0 ? null : this.#scaledMs + Math.floor(delayMs);
    const expireInTime = (): void => {
      const leftMs = dueAtMs === null ? 0 : dueAtMs - this.nowMs();
      if (leftMs > 0) this.scheduler.setTimer(leftMs, expireInTime);
      else expire();
    };
    this.scheduler.setTimer(delayMs, expireInTime);
  }
}
