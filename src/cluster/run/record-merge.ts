/**
 * Merges the records of a cluster's processes into the order of their times. All stamp their records on one clock, and
 * a step is stamped before its messages leave. So every prefix of the result is a state in which the cluster has been.
 *
 * A record goes on once no source can still send an earlier one. Each source has a *watermark* for that, as in Flink:
 * the time of its newest record, or of the newest roll call that it has answered (workers/roll-call.ts).
 */
import type { NodeRecord } from '../../schema/trace.js';
import type { Backpressure } from './backpressure.js';

export const mergeBounds = {
  /** A source with so many waiting records or characters is full, and its further frames stay in the inbox. */
  records: 2_000,
  characters: 2 * 1024 * 1024,
  /** The most records in one batch. A listener can report that it is full only between batches. */
  batchRecords: 500,
};

/**
 * How long the merge may pass on records before it yields to the event loop. Listeners may be slow, and must not hold
 * up sockets and planned faults.
 */
export const sliceMs = 8;
/**
 * A batch also ends once it has this many characters. The merge can yield only between batches, and one long record may
 * hold hundreds of operations to check.
 */
const batchCharacters = 32 * 1024;

type MergeOptions = {
  readonly backpressure: Backpressure;
  readonly bounds: typeof mergeBounds;
  passOn(records: readonly NodeRecord[], lines: readonly string[]): void;
};

type Entry =
  | { readonly atMs: number; readonly record: NodeRecord; readonly line: string }
  | { readonly atMs: number; readonly record: null; readonly call: () => void };

/** The queue of one process's records that wait to be merged. Call `RecordMerge.advance` after a change. */
export class RecordSource {
  /** While `isAwaited`: every record that is still to come has atMs >= watermarkMs. */
  watermarkMs = 0;
  /**
   * Whether the merge waits for this source's watermark. False while the process makes no records, as in its pause, or
   * has not answered a roll call in time.
   */
  isAwaited = false;
  /** Set once nothing more will be added. */
  isClosed = false;
  readonly entries: Entry[] = [];
  /** #characters = the sum of the lengths of the entries' lines */
  #characters = 0;

  constructor(
    private readonly bounds: typeof mergeBounds,
    private readonly onRoom: () => void,
  ) {}

  get isFull(): boolean {
    return this.entries.length >= this.bounds.records || this.#characters >= this.bounds.characters;
  }

  addRecord(record: NodeRecord, line: string): void {
    const { atMs } = record;
    this.entries.push({ atMs, record, line });
    this.#characters += line.length;
    this.watermarkMs = Math.max(this.watermarkMs, atMs);
  }

  addCall(atMs: number, call: () => void): void {
    this.entries.push({ atMs, record: null, call });
  }

  removeFirst(): void {
    const wasFull = this.isFull;
    const entry = this.entries.shift();
    if (entry?.record) this.#characters -= entry.line.length;
    if (wasFull && !this.isFull) this.onRoom();
  }
}

export class RecordMerge {
  /** The trace is complete up to this time. */
  passedUntilMs = 0;
  /** Is called whenever something is left waiting. */
  onWaiting = (): void => {};
  readonly #sources = new Set<RecordSource>();
  /** The supervisor's own source needs no watermark, since what it adds is newer than all that has arrived. */
  readonly #own: RecordSource;
  #isAdvancing = false;
  #awaitsRoom = false;

  constructor(private readonly options: MergeOptions) {
    this.#own = this.addSource(() => {});
  }

  /** The time of the newest entry that waits; null if none does. */
  get newestAtMs(): number | null {
    let newestAtMs: number | null = null;
    for (const { entries } of this.#sources) {
      const atMs = entries.at(-1)?.atMs;
      if (atMs !== undefined) newestAtMs = Math.max(atMs, newestAtMs ?? atMs);
    }
    return newestAtMs;
  }

  /** The time of the oldest entry that is ready to be passed on, and so waits only for the listeners. Else infinity. */
  get blockedFromMs(): number {
    return this.#earliest()?.entries[0]?.atMs ?? Number.POSITIVE_INFINITY;
  }

  /** `onRoom` is called when the source is no longer full. */
  addSource(onRoom: () => void): RecordSource {
    const source = new RecordSource(this.options.bounds, onRoom);
    this.#sources.add(source);
    return source;
  }

  /** Calls `call` after all records up to the present, `nowMs`, and before all later ones. */
  inTurn(nowMs: number, call: () => void): void {
    this.#own.addCall(nowMs, call);
    this.advance();
  }

  /** Passes on, in order, the entries that no source can precede any more. After `sliceMs`, it continues later. */
  advance(): void {
    if (this.#isAdvancing) return;
    // If the next slice is already scheduled, leave the work to it. Otherwise every call of `advance` would run a slice
    // of its own, and the merge would not yield to the event loop.
    const isSlicePlanned = this.#awaitsRoom && !this.options.backpressure.isFull;
    if (!isSlicePlanned) this.#passSlice();
    if (this.newestAtMs !== null) this.onWaiting();
  }

  #passSlice(): void {
    this.#isAdvancing = true;
    try {
      const untilMs = performance.now() + sliceMs;
      while (this.#passNext()) {
        if (performance.now() < untilMs) continue;
        this.#advanceAfterRoom();
        break;
      }
    } finally {
      this.#isAdvancing = false;
    }
  }

  /** Makes one call, or passes on one batch. Returns whether it could. */
  #passNext(): boolean {
    const { backpressure, bounds, passOn } = this.options;
    const records: NodeRecord[] = [];
    const lines: string[] = [];
    let characters = 0;
    while (records.length < bounds.batchRecords && characters < batchCharacters) {
      const source = this.#earliest();
      const entry = source?.entries[0];
      if (source === null || entry === undefined || (entry.record === null && records.length > 0)) break;
      if (entry.record !== null && backpressure.isFull) {
        this.#advanceAfterRoom();
        break;
      }
      source.removeFirst();
      this.passedUntilMs = Math.max(this.passedUntilMs, entry.atMs);
      if (entry.record === null) {
        entry.call();
        return true;
      }
      records.push(entry.record);
      lines.push(entry.line);
      characters += entry.line.length;
    }
    if (records.length > 0) passOn(records, lines);
    return records.length > 0;
  }

  /** The source of the earliest entry; null if there is none, or if an earlier one may still come. */
  #earliest(): RecordSource | null {
    let earliest: RecordSource | null = null;
    let earliestAtMs = Number.POSITIVE_INFINITY;
    let watermarkMs = Number.POSITIVE_INFINITY;
    for (const source of this.#sources) {
      const first = source.entries[0];
      if (first === undefined) {
        if (source.isClosed) this.#sources.delete(source);
        else if (source.isAwaited) watermarkMs = Math.min(watermarkMs, source.watermarkMs);
      } else if (first.atMs < earliestAtMs) {
        earliest = source;
        earliestAtMs = first.atMs;
      }
    }
    return earliestAtMs <= watermarkMs ? earliest : null;
  }

  #advanceAfterRoom(): void {
    if (this.#awaitsRoom) return;
    this.#awaitsRoom = true;
    this.options.backpressure.afterRoom(() => {
      this.#awaitsRoom = false;
      this.advance();
    });
  }
}
