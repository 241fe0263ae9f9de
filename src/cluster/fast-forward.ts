/**
 * Speeds up the clock of a live cluster during a silence, and restores its speed afterwards. In a silence, the nodes
 * only wait for timers or for the plan (views/cluster/silence.ts).
 */
import { fastForwardSpeeds } from '../faults/fast-forward.js';
import type { PaceName } from '../faults/pace.js';
import type { TraceRecord } from '../schema/trace.js';
import { Silence } from '../views/cluster/silence.js';
import { RunningTime } from '../views/trace/running-time.js';

export class FastForward {
  readonly #silence = new Silence();
  #pace: PaceName = 'full';
  #speed = 1;
  #timer: NodeJS.Timeout | null = null;
  #isStopped = false;
  #isPaused = false;
  readonly #runningTime = new RunningTime();

  /** `nowMs` reads the clock of the trace records. */
  constructor(
    private readonly nowMs: () => number,
    private readonly setSpeed: (speed: number) => void,
  ) {}

  fold(records: readonly TraceRecord[]): void {
    for (const record of records) {
      if (record.kind === 'pace') this.#pace = record.pace;
      if (record.kind === 'pause') this.#isPaused = record.change !== 'resumed';
      this.#silence.fold(this.#runningTime.retime(record));
    }
    this.#update();
  }

  stop(): void {
    this.#isStopped = true;
    this.#update();
  }

  #update(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    const silentSpeed = fastForwardSpeeds[this.#pace];
    const fromMs = this.#isStopped || this.#isPaused || silentSpeed === 1 ? null : this.#silence.fromMs;
    const waitMs = fromMs === null ? null : fromMs - this.#runningTime.msAt(this.nowMs());
    this.#timer = waitMs !== null && waitMs > 0 ? setTimeout(() => this.#update(), Math.ceil(waitMs)) : null;
    const speed = waitMs !== null && waitMs <= 0 ? silentSpeed : 1;
    if (speed === this.#speed) return;
    this.#speed = speed;
    this.setSpeed(speed);
  }
}
