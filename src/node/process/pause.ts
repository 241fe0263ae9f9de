/** A worker's part in the pause of its cluster. The supervisor's part is cluster/pause.ts. */
import { neverPausedClock } from '../../faults/running-clock.js';
import type { RuleMessageType } from '../../faults/settings.js';
import type { HubToWorker, PauseReport } from '../../schema/control.js';
import type { Scheduler } from './scheduler.js';

export class WorkerPause {
  /** Whether the node has sent a datagram since it last reported that it has settled. */
  hasSent = false;
  /**
   * Must be called with the type of each message that the node sends or receives. It pauses the worker's clock if the
   * user has asked to pause at that type. Null while there is no such type.
   */
  watcher: ((type: RuleMessageType) => void) | null = null;
  /** Whether this worker has stopped its own clock, and the supervisor has yet to follow. */
  #isAhead = false;
  /**
   * The newest clock from the supervisor. Clocks can arrive out of order: a worker that is resumed gets the current one
   * first, and then the older ones that were sent while it was paused.
   */
  #newestClock = neverPausedClock;
  #pendingWork = 0;
  #afterWork: (() => void) | null = null;

  constructor(
    private readonly scheduler: Scheduler,
    private readonly drain: (drained: () => void) => void,
    private readonly report: (report: PauseReport) => void,
  ) {}

  handleFrame(frame: Extract<HubToWorker, { type: 'running-clock' | 'pause-at' | 'settle' }>): void {
    if (frame.type === 'settle') this.drain(() => this.#settle(frame.id));
    else if (frame.type === 'pause-at') {
      const watch = (type: RuleMessageType): void => {
        if (frame.types.includes(type)) this.#pauseAt(type);
      };
      this.watcher = frame.types.length === 0 ? null : watch;
    } else {
      const { clock, isStep } = frame;
      if (clock.sinceMs >= this.#newestClock.sinceMs) this.#newestClock = clock;
      if (clock.isPaused && !clock.isHold) this.#isAhead = false;
      if (!this.#isAhead) this.scheduler.setRunningClock(this.#newestClock, isStep);
    }
  }

  /** The worker has not settled while a disk write is under way, or a step waits for its turn. */
  beginWork(): void {
    this.#pendingWork++;
  }

  /** Call it after the steps that waited have sent their messages. */
  endWork(): void {
    if (--this.#pendingWork > 0) return;
    const call = this.#afterWork;
    this.#afterWork = null;
    call?.();
  }

  #pauseAt(messageType: RuleMessageType): void {
    this.watcher = null;
    this.#isAhead = true;
    const runningMs = this.scheduler.runningMs();
    this.scheduler.setRunningClock({ isPaused: true, sinceMs: 0, runningMs }, false);
    this.report({ type: 'paused-at', messageType, runningMs });
  }

  #settle(id: number): void {
    const { scheduler, hasSent } = this;
    // We wait for pending work only in a pause. A running node may write to its disk without a break, and would then
    // never answer.
    if (this.#pendingWork > 0 && scheduler.isPaused) {
      this.#afterWork = () => this.#settle(id);
      return;
    }
    this.hasSent = false;
    scheduler.markSettled();
    const waveAtMs = scheduler
      .delayedMessages()
      .flatMap(({ dueAtMs, message }) => (message.isPartOfWave ? dueAtMs : []));
    this.report({ type: 'settled', id, hasSent, nextAtMs: scheduler.nextAtMs(), waveAtMs: [...new Set(waveAtMs)] });
  }
}
