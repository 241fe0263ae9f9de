/**
 * Schedules screen updates:
 * - A key press updates the screen immediately.
 * - While trace records arrive, header and panes are repainted without React, about 13 times a second. Each frame
 *   is painted from one set of facts.
 * - While messages move in the picture, it is repainted about 16 times a second. While nothing moves, it is not.
 * - A full React render takes ten times as long as a repaint, so it runs only about 3 times a second, and
 *   at the next frame after a kill or another change that the layout and the footer depend on.
 * - Routine records, such as heartbeats, get no frame. The tick draws everything once a second.
 * - While the screen is behind its run, all but keys are drawn less often.
 */

const paintIntervalMs = 75;
/**
 * Time between two full React renders. It is just under 4 * `paintIntervalMs`, so every fourth screen update is a full
 * render. The other updates only repaint the panes.
 */
const refreshIntervalMs = 290;
/** Time between two frames of the picture, by what moves in it. */
const frameIntervalsMs = { move: 33, messages: 62, timers: 250 };
/**
 * How many times longer these intervals are while many records wait, or the cluster does. On a busy machine a frame
 * takes as long as its interval, and would leave no time for the records.
 */
const catchUpSlowdown = 3;

export type Motion = keyof typeof frameIntervalsMs | 'nothing';

/** `refresh` is a full render, and `repaint` paints the panes on top of the last one. */
type DrawnScreen = { now(): number; isBehind(): boolean; refresh(): void; repaint(): void };

export class DrawTimers {
  #refreshTimer: NodeJS.Timeout | undefined;
  #paintTimer: NodeJS.Timeout | undefined;
  #motionTimer: NodeJS.Timeout | undefined;
  /** `#refreshedAtMs` <= `#paintedAtMs`, since a render paints too. */
  #refreshedAtMs = 0;
  #paintedAtMs = 0;

  constructor(private readonly screen: DrawnScreen) {}

  get isRefreshPlanned(): boolean {
    return this.#refreshTimer !== undefined;
  }

  planForNews({ isPaused }: { readonly isPaused: boolean }): void {
    // A paused screen is read closely, so its footer and its table must not wait.
    this.planRefresh(this.#msUntilDue(this.#refreshedAtMs, isPaused ? paintIntervalMs : refreshIntervalMs));
    this.#paintTimer ??= setTimeout(this.screen.repaint, this.#msUntilDue(this.#paintedAtMs, paintIntervalMs));
  }

  planRefresh(afterMs = 0): void {
    this.#refreshTimer ??= setTimeout(this.screen.refresh, afterMs);
  }

  /** Plans the next frame of the picture, if anything moves in it. */
  planMotion(motion: Motion): void {
    clearTimeout(this.#motionTimer);
    if (motion === 'nothing') return;
    const intervalMs = frameIntervalsMs[motion];
    const afterMs = motion === 'move' ? intervalMs : this.#msUntilDue(this.#paintedAtMs, intervalMs);
    this.#motionTimer = setTimeout(this.screen.repaint, afterMs);
  }

  notePaint(): void {
    clearTimeout(this.#paintTimer);
    this.#paintTimer = undefined;
    this.#paintedAtMs = this.screen.now();
  }

  noteRefresh(): void {
    this.notePaint();
    this.#refreshedAtMs = this.#paintedAtMs;
  }

  cancel(): void {
    for (const timer of [this.#refreshTimer, this.#paintTimer, this.#motionTimer]) clearTimeout(timer);
    this.#refreshTimer = undefined;
    this.#paintTimer = undefined;
  }

  #msUntilDue(drawnAtMs: number, intervalMs: number): number {
    const slowdown = this.screen.isBehind() ? catchUpSlowdown : 1;
    return Math.max(0, drawnAtMs + intervalMs * slowdown - this.screen.now());
  }
}
