/**
 * Sorts records by time. Nodes send their records in batches, so "message received" may reach us before "message sent".
 * The buffer has to guess how long to wait. That is needed only for nodes that were started by hand, and for runs of
 * earlier releases. Other live runs say that their records are in order, and these pass unchanged.
 */
import type { TraceRecord } from '../schema/trace.js';

/**
 * Minimum time that the reorder buffer holds a record, so that earlier records can still arrive. This is three times
 * the interval at which workers send their records.
 */
const windowMinMs = 150;
/**
 * Maximum time that the reorder buffer holds a record. The actual time adapts: it grows when records arrive late, as on
 * a busy machine, and then slowly shrinks again.
 */
const windowMaxMs = 1_500;
const windowGrowth = 1.5;
const windowDecay = 0.98;
/**
 * The reorder buffer releases records at most once in this interval, measured by the records' timestamps. Scanning the
 * buffer after every batch from every node would be wasteful.
 */
const releaseIntervalMs = 40;
/** A full buffer releases its older half early. */
export const heldRecordsMax = 20_000;

/** Yields all records of a recording in the order in which the dashboard processes them. */
export function* inTimeOrder(records: readonly TraceRecord[]): Generator<TraceRecord> {
  const reorder = new ReorderBuffer();
  for (const record of records) {
    reorder.add(record);
    yield* reorder.takeReady(isFirstOrLastRecord(record));
  }
  yield* reorder.takeReady(true);
}

/**
 * Whether this is the first or last record of a run. These two do not wait in the reorder buffer: the first one is
 * needed at once for the nodes' labels, and no record follows the last one.
 */
export const isFirstOrLastRecord = ({ kind }: TraceRecord): boolean => kind === 'run' || kind === 'end';

const noRecords: readonly TraceRecord[] = [];

const byTime = (a: TraceRecord, b: TraceRecord): number => a.atMs - b.atMs;

export class ReorderBuffer {
  #held: TraceRecord[] = [];
  #isTimeOrdered = false;
  #newestAtMs = 0;
  #windowMs = windowMinMs;
  /** The value of `#newestAtMs` when `takeReady` last looked for ready records. */
  #takenAtMs = Number.NEGATIVE_INFINITY;

  get isEmpty(): boolean {
    return this.#held.length === 0;
  }

  add(record: TraceRecord): void {
    this.#held.push(record);
    if (record.kind === 'run') this.#isTimeOrdered = record.isTimeOrdered === true;
    // A hold begins because earlier records are still on their way, and must not make them look late.
    if (record.kind === 'hold') return;
    const lateMs = this.#newestAtMs - record.atMs;
    if (lateMs > 0) this.#windowMs = Math.max(this.#windowMs, Math.min(windowMaxMs, lateMs * windowGrowth));
    else this.#newestAtMs = record.atMs;
  }

  /** If no record arrives for this long, the buffer assumes that no delayed record is still on its way. */
  get quietMs(): number {
    return this.#windowMs + windowMinMs / 3;
  }

  /**
   * Removes and returns the records that have waited long enough, or all records if `everything` is set. The result is
   * sorted by time, with a stable sort.
   */
  takeReady(everything: boolean): readonly TraceRecord[] {
    if (this.#isTimeOrdered) return this.#held.splice(0);
    if (!everything && this.#held.length >= heldRecordsMax)
      return this.#held.sort(byTime).splice(0, heldRecordsMax / 2);
    if (!everything && this.#newestAtMs - this.#takenAtMs < releaseIntervalMs) return noRecords;
    this.#takenAtMs = this.#newestAtMs;
    const dueAtMs = everything ? Number.POSITIVE_INFINITY : this.#newestAtMs - this.#windowMs;
    this.#windowMs = Math.max(windowMinMs, this.#windowMs * windowDecay);
    const due: TraceRecord[] = [];
    const held: TraceRecord[] = [];
    for (const record of this.#held) (record.atMs <= dueAtMs ? due : held).push(record);
    this.#held = held;
    return due.sort(byTime);
  }
}
