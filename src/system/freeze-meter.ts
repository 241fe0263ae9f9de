/**
 * Measures how long this process was frozen: by ctrl-z, by a signal, or under a closed lid, where the monotonic clock
 * of macOS runs on. A timer that comes far too late shows it.
 */

const tickMs = 100;
/** A busy process is late, too, but not by this much. */
const freezeMinMs = 1_000;

export class FreezeMeter {
  readonly #timer = setInterval(() => this.frozenMs(), tickMs).unref();
  #lastMs: number;
  #frozenMs = 0;

  /** While `isCounting` returns false, a freeze is not counted. */
  constructor(
    private readonly nowMs: () => number,
    private readonly isCounting: () => boolean,
  ) {
    this.#lastMs = nowMs();
  }

  /** Includes a freeze that has just ended, even if other timers fire before ours. */
  frozenMs(): number {
    const nowMs = this.nowMs();
    const gapMs = nowMs - this.#lastMs;
    this.#lastMs = nowMs;
    if (gapMs >= freezeMinMs && this.isCounting()) this.#frozenMs += gapMs - tickMs;
    return this.#frozenMs;
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
