/** Relates the time of one run to the wall clock: the moment between two records, and how far the screen is behind. */
import type { RecordFeed } from '../timeline/feed.js';
import { Lag } from './lag.js';
import { Slowdown } from './slowdown.js';
import type { RunFacts } from './state/facts.js';

type TimedSession = Pick<RunFacts, 'kind' | 'ownsProcesses'> & { readonly runNowMs?: (() => number) | undefined };

/** A cluster without a record for so long is not waiting for the screen. */
const restMinMs = 3_000;

/** A record that is later than this shows that the estimated time of the run was wrong. */
const lateRecordMaxMs = 200;

/** A shorter hold is a wait for a screen or a planned entry, and not worth a word. */
const longHoldMinMs = 1_000;

export class RunTime {
  /** The timestamp of the newest record, and when it came, on the wall clock. */
  #recordAtMs: number;
  #arrivedAtMs: number;
  /** The moment that was reached before that record came. Always 0 in a simulation, whose records are never late. */
  #reachedMs = 0;
  /** Whether the owner was holding the cluster at the last tick. */
  #wasHeld = false;
  #lag = new Lag();
  readonly #slowdown = new Slowdown();

  constructor(
    private readonly feed: RecordFeed,
    private readonly session: TimedSession,
    private readonly now: () => number,
  ) {
    this.#recordAtMs = feed.cluster.lastRecordAtMs;
    this.#arrivedAtMs = now();
  }

  get sinceRecordMs(): number {
    return this.now() - this.#arrivedAtMs;
  }

  get slowdownFactor(): number {
    return this.#slowdown.factor;
  }

  get isHeldByOwner(): boolean {
    const { heldSinceMs } = this.feed.cluster.runningTime;
    const isAttached = this.session.kind === 'live' && !this.session.ownsProcesses;
    return isAttached && heldSinceMs !== null && this.momentMs(1) - heldSinceMs >= longHoldMinMs;
  }

  /** The run's present. It goes on between two records at this rate, and a late record does not turn it back. */
  momentMs(rate: number): number {
    const estimateMs = this.feed.cluster.lastRecordAtMs + this.sinceRecordMs * rate;
    return Math.max(this.#reachedMs, estimateMs);
  }

  lagMs(): number {
    const { pendingFromMs, cluster } = this.feed;
    const runNowMs = this.session.runNowMs?.();
    if (pendingFromMs === null || runNowMs === undefined) return this.#lag.msAt(this.now());
    // A cluster that waits for this screen does not get further ahead. The holds of another screen may be long over.
    const clockMs = (atMs: number): number => (this.session.ownsProcesses ? cluster.runningTime.msAt(atMs) : atMs);
    return this.#lag.msAt(this.now(), clockMs(runNowMs) - clockMs(pendingFromMs));
  }

  /** Call it whenever the feed has worked, with or without a new record. */
  noteRecords(): void {
    const { newestAtMs, cluster } = this.feed;
    if (cluster.lastRecordAtMs !== this.#recordAtMs) this.#noteArrival(cluster.lastRecordAtMs);
    if (this.session.kind !== 'live') return;
    this.#lag.note(newestAtMs, this.now());
    if (cluster.isPaused || this.#wasHeld) this.#slowdown.reset();
    else this.#slowdown.note(cluster.lastRecordAtMs, cluster.runningTime.msAt(cluster.lastRecordAtMs));
  }

  tick(): void {
    this.#wasHeld = this.isHeldByOwner;
    if (this.sinceRecordMs > restMinMs) this.#slowdown.reset();
  }

  /** Goes on after a caption. The records that were kept back come late, which is no sign of a slow screen. */
  resume(): void {
    this.#lag = new Lag();
    this.#slowdown.reset(this.session.runNowMs?.());
    this.#arrivedAtMs = this.now();
    this.#reachedMs = 0;
  }

  #noteArrival(atMs: number): void {
    const reachedMs = Math.max(this.#reachedMs, this.#recordAtMs + this.sinceRecordMs);
    this.#reachedMs = this.session.kind === 'live' && reachedMs - atMs < lateRecordMaxMs ? reachedMs : 0;
    this.#recordAtMs = atMs;
    this.#arrivedAtMs = this.now();
  }
}
