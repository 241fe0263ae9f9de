/** Measures by how much a cluster is slowed by waiting for its screen, in round figures that seldom change. */

/** Neighbours are less than `toleranceRatio` squared apart, or a measurement between two would flip the figure. */
const factors = [1, 1.5, 2, 3, 4, 5, 7, 10, 15, 20, 30, 40, 50, 70, 100];
/** Each figure covers this long, which is many holds. */
const windowMs = 4_000;
/** The figure stays while the measurement is within this ratio of it. */
const toleranceRatio = 1.3;

const ratioBetween = (one: number, other: number): number => Math.max(one / other, other / one);

export class Slowdown {
  /** How many real seconds a second of running time takes. */
  factor = 1;
  #since: { readonly atMs: number; readonly runningMs: number } | null = null;
  #lastAtMs = 0;
  #fromMs = 0;

  /** Takes a moment of the trace with its running time. */
  note(atMs: number, runningMs: number): void {
    if (atMs < this.#fromMs) return;
    // After so long a gap, the program was suspended.
    if (atMs - this.#lastAtMs > windowMs) this.#since = null;
    this.#lastAtMs = atMs;
    this.#since ??= { atMs, runningMs };
    const passedMs = atMs - this.#since.atMs;
    if (passedMs < windowMs) return;
    const measured = passedMs / Math.max(1, runningMs - this.#since.runningMs);
    this.#since = { atMs, runningMs };
    if (ratioBetween(measured, this.factor) <= toleranceRatio) return;
    this.factor = factors.reduce((best, each) =>
      ratioBetween(measured, each) < ratioBetween(measured, best) ? each : best,
    );
  }

  /** A user's pause stops the running time too, and so does a caption. Moments before `fromMs` do not count. */
  reset(fromMs = 0): void {
    this.#fromMs = fromMs;
    this.factor = 1;
    this.#since = null;
  }
}
