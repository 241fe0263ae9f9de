/**
 * Stores the history of a run: its records, the checker's verdicts, and checkpoints of all views. The records are kept
 * in memory, or read again from their file.
 */
import { getOrAdd, keepNewest } from '../collections/update.js';
import type { StoredRecords } from '../schema/session.js';
import type { TraceRecord } from '../schema/trace.js';
import type { Verdict } from '../checker/verdict/verdict.js';
import type { BlockedReason } from '../checker/blocked/blocked-reason.js';
import type { EventLog } from '../views/sentences/event-log.js';
import type { TurningPoints } from '../views/trace/turning-points.js';
import type { MessagesView } from '../views/trace/messages.js';
import type { UpdatableSlotsView } from '../views/trace/slots.js';
import type { UpdatableTrafficView } from '../views/trace/traffic.js';
import type { Packed } from '../system/packed-data.js';

/** The records of a run, looked up by event number. Events are numbered from 1, after sorting the records by time. */
export type PastRecords = {
  /**
   * Adds the record of the next event, in time order. Records may arrive in another order: `place` is 0 for the first
   * record that arrived, 1 for the second, and so on.
   */
  add(record: TraceRecord, place: number): void;
  /** Returns the record of `event`. Returns null if the event is older than the stored range, or does not exist yet. */
  recordAt(event: number): TraceRecord | null;
  /**
   * Returns the record of `event`, for a one-off lookup. Compared with `recordAt`:
   * - It reads less of the file.
   * - It also finds the few old records that we keep for their lasting effect, such as node starts.
   */
  singleRecordAt(event: number): TraceRecord | null;
  /** Returns the first event later than `atMs`, or null if there is none. */
  firstEventAfter(atMs: number): number | null;
  /** The size of the packed records, without compression. */
  readonly packedBytes: number;
  /** Drops the records up to `event`, but keeps those whose event numbers are in `lasting`. */
  discardUpTo(event: number, lasting: readonly number[]): void;
};

/**
 * Some records, such as node starts, are exempt from `discardUpTo`. This is their maximum number, not counting the
 * run's first record.
 */
const clusterStateRecordsMax = 2_000;

/** Takes plain data out of the heap. */
export type Pack = <Data>(data: Data) => Packed<Data>;

/** Records are packed in pages of this many. Packing or unpacking one takes a few milliseconds. */
const memoryPageEvents = 200;
/** This many of the newest pages are not packed, and as many older ones stay unpacked after they were read. */
const openPagesMax = 8;

type MemoryPage = {
  /** The highest timestamp in the page. */
  latestMs: number;
  records: TraceRecord[] | Packed<readonly TraceRecord[]>;
};

/** Records in memory. All but the newest are packed, if there is a `pack`. */
export class MemoryRecords implements PastRecords {
  /** The pages by their number, in ascending order. */
  readonly #pages = new Map<number, MemoryPage>();
  readonly #unpacked = new Map<MemoryPage, readonly TraceRecord[]>();
  #total = 0;
  #discarded = 0;
  /** Old records that `discardUpTo` kept because later events depend on them, by event number. */
  readonly #lasting = new Map<number, TraceRecord>();

  constructor(
    private readonly pack: Pack | null,
    private readonly pageEvents = memoryPageEvents,
  ) {}

  get packedBytes(): number {
    let bytes = 0;
    for (const { records } of this.#pages.values()) if (!Array.isArray(records)) bytes += records.bytes ?? 0;
    return bytes;
  }

  add(record: TraceRecord): void {
    const number = Math.floor(this.#total++ / this.pageEvents);
    const page = this.#pages.get(number);
    if (Array.isArray(page?.records)) {
      page.records.push(record);
      page.latestMs = Math.max(page.latestMs, record.atMs);
      return;
    }
    this.#pages.set(number, { latestMs: record.atMs, records: [record] });
    const old = this.#pages.get(number - openPagesMax);
    if (Array.isArray(old?.records)) old.records = this.pack?.(old.records) ?? old.records;
  }

  recordAt(event: number): TraceRecord | null {
    const page = event > this.#discarded ? this.#pages.get(Math.floor((event - 1) / this.pageEvents)) : undefined;
    return page === undefined ? null : (this.#recordsOf(page)[(event - 1) % this.pageEvents] ?? null);
  }

  singleRecordAt(event: number): TraceRecord | null {
    return this.recordAt(event) ?? this.#lasting.get(event) ?? null;
  }

  firstEventAfter(atMs: number): number | null {
    for (const [number, page] of this.#pages) {
      if (page.latestMs <= atMs) continue;
      const first = number * this.pageEvents + 1;
      const index = this.#recordsOf(page).findIndex((each, at) => each.atMs > atMs && first + at > this.#discarded);
      if (index !== -1) return first + index;
    }
    return null;
  }

  discardUpTo(event: number, lasting: readonly number[]): void {
    for (const each of lasting) {
      const record = this.recordAt(each);
      if (record !== null) this.#lasting.set(each, record);
    }
    const old = [...this.#lasting.keys()].filter((each) => each !== 1);
    for (const each of old.slice(0, Math.max(0, old.length - clusterStateRecordsMax))) this.#lasting.delete(each);
    for (const [number, page] of this.#pages) {
      if ((number + 1) * this.pageEvents > event) break;
      this.#pages.delete(number);
      this.#unpacked.delete(page);
    }
    this.#discarded = event;
  }

  #recordsOf(page: MemoryPage): readonly TraceRecord[] {
    if (Array.isArray(page.records)) return page.records;
    const records = getOrAdd(this.#unpacked, page, page.records);
    keepNewest(this.#unpacked, openPagesMax);
    return records;
  }
}

/**
 * Number of cached pages of records. A few pages suffice, since reads go to two places: the event on the screen, and
 * the checkpoint before that event.
 */
const cachedPagesMax = 3;
/** When a single record is needed from the file, we read this many, since its neighbours are often needed next. */
const readAheadMax = 200;

type RecordPage = { readonly index: number; readonly records: readonly TraceRecord[] };

/** Records on disk. Only their positions in the file are kept in memory. */
export class DiskRecords implements PastRecords {
  readonly packedBytes = 0;
  /** The position of each event's record in the file. Split into pages of `pageEvents` events, one array per page. */
  readonly #places: Uint32Array[] = [];
  /** For each page, the highest timestamp in that page and all earlier pages. */
  readonly #latestMs: number[] = [];
  #total = 0;
  #pages: readonly RecordPage[] = [];
  /** Cache for `singleRecordAt`: the record that it last read from the file, and those that follow. */
  #readAhead: { readonly from: number; readonly records: readonly TraceRecord[] } = { from: 0, records: [] };

  constructor(
    private readonly store: StoredRecords,
    private readonly pageEvents = 2_000,
  ) {}

  add(record: TraceRecord, place: number): void {
    const index = Math.floor(this.#total / this.pageEvents);
    const places = this.#places[index] ?? new Uint32Array(this.pageEvents);
    this.#places[index] = places;
    places[this.#total % this.pageEvents] = place;
    this.#latestMs[index] = Math.max(this.#latestMs[index] ?? this.#latestMs[index - 1] ?? 0, record.atMs);
    this.#total++;
  }

  recordAt(event: number): TraceRecord | null {
    if (event < 1 || event > this.#total) return null;
    return this.#page(Math.floor((event - 1) / this.pageEvents))[(event - 1) % this.pageEvents] ?? null;
  }

  singleRecordAt(event: number): TraceRecord | null {
    const place = this.#places[Math.floor((event - 1) / this.pageEvents)]?.[(event - 1) % this.pageEvents];
    if (place === undefined || event > this.#total) return null;
    const known = this.#readAhead.records[place - this.#readAhead.from];
    if (known !== undefined) return known;
    this.#readAhead = {
      from: place,
      records: this.store.read(place, Math.max(place + 1, Math.min(this.#total, place + readAheadMax))),
    };
    return this.#readAhead.records[0] ?? null;
  }

  firstEventAfter(atMs: number): number | null {
    const index = this.#latestMs.findIndex((latestMs) => latestMs > atMs);
    if (index === -1) return null;
    return index * this.pageEvents + this.#page(index).findIndex((record) => record.atMs > atMs) + 1;
  }

  /** Does nothing. The records are in a file and our index of them is small, so there is no need to free memory. */
  discardUpTo(): void {}

  #page(index: number): readonly TraceRecord[] {
    const length = Math.min(this.pageEvents, this.#total - index * this.pageEvents);
    const known = this.#pages.find((page) => page.index === index && page.records.length === length);
    if (known !== undefined) return known.records;
    const page = { index, records: this.#read(index, length) };
    this.#pages = [page, ...this.#pages.filter((other) => other.index !== index)].slice(0, cachedPagesMax);
    return page.records;
  }

  /**
   * Reads the records of page `index` (a block of consecutive events). The file is only roughly in event order. So we
   * read the whole range that contains the page's records, and skip records that belong to other pages.
   */
  #read(index: number, length: number): readonly TraceRecord[] {
    const places = this.#places[index]?.subarray(0, length) ?? new Uint32Array();
    const first = places.reduce((least, place) => Math.min(least, place));
    const stretch = this.store.read(first, 1 + places.reduce((most, place) => Math.max(most, place)));
    return Array.from(places, (place) => {
      const record = stretch[place - first];
      if (record === undefined)
        throw new Error(`cannot reread record ${place} of the recording; the file may have been changed`);
      return record;
    });
  }
}

// Stores the checker's verdict for each event. To save memory, we store a verdict only when it changes.
//
// The field `verdict.pending` (the number of unchecked records) changes with almost every event of a live cluster. So
// this field is stored separately, and changing it does not count as a new verdict.

/** A verdict, and the first event to which it applies. */
type VerdictChange = { readonly event: number; readonly verdict: Verdict };

export class PastVerdicts {
  /** The verdicts, oldest first. A change in `pending` or `pendingSinceMs` alone adds no entry. */
  #changes: VerdictChange[] = [];
  /**
   * The checker's progress, in three parallel arrays:
   * - `#events`: the event number
   * - `#pending`: how many records were still unchecked at that event
   * - `#sinceMs`: since when those records had been waiting
   */
  #events: number[] = [];
  #pending: number[] = [];
  #sinceMs: number[] = [];

  add(event: number, verdict: Verdict): void {
    this.#events.push(event);
    this.#pending.push(verdict.pending);
    this.#sinceMs.push(verdict.pendingSinceMs ?? Number.NaN);
    const last = this.#changes.at(-1);
    if (last === undefined || !isSameVerdict(last.verdict, verdict)) this.#changes.push({ event, verdict });
  }

  verdictAt(event: number): Verdict {
    const index = this.#events.findLastIndex((each) => each <= event);
    const change = this.#changes.findLast((each) => each.event <= event);
    const pending = this.#pending[index];
    const sinceMs = this.#sinceMs[index];
    if (change === undefined || pending === undefined || sinceMs === undefined) {
      throw new Error(`the checker's verdict at event ${event} is not stored`);
    }
    return { ...change.verdict, pending, pendingSinceMs: Number.isNaN(sinceMs) ? null : sinceMs };
  }

  /** Drops verdicts before this event. */
  discardBefore(event: number): void {
    const first = Math.max(
      0,
      this.#changes.findLastIndex((each) => each.event <= event),
    );
    this.#changes = this.#changes.slice(first);
    const from = Math.max(
      0,
      this.#events.findLastIndex((each) => each <= event),
    );
    this.#events = this.#events.slice(from);
    this.#pending = this.#pending.slice(from);
    this.#sinceMs = this.#sinceMs.slice(from);
  }
}

const isSameVerdict = (one: Verdict, other: Verdict): boolean =>
  one.violationCount === other.violationCount &&
  one.state === other.state &&
  one.isOnlyUnwatched === other.isOnlyUnwatched &&
  one.progress?.state === other.progress?.state &&
  one.checked === other.checked &&
  one.notChecked === other.notChecked &&
  one.unknown.length === other.unknown.length &&
  one.unknown.every((reason, index) => reason === other.unknown[index]);

// A checkpoint is a snapshot of all views at one event. The views can be restored from it to replay the later records.

/** The state of the views at one event. */
export type FoldedViews = {
  readonly eventLog: EventLog;
  readonly messages: MessagesView;
  readonly turns: TurningPoints;
  readonly slots: UpdatableSlotsView;
  readonly traffic: UpdatableTrafficView;
  readonly blockedReason: BlockedReason;
};

export type Checkpoint = {
  readonly event: number;
  /** Returns independent copies of the views as of this event, ready to process the records after it. */
  restoreViews(): FoldedViews;
  /** Returns an event log that is ready for the records after this checkpoint. Its list of lines starts empty. */
  eventLog(): EventLog;
  /** Returns a message view that is ready for the records after this checkpoint. Its list of messages starts empty. */
  messages(): MessagesView;
};

/** Creates a checkpoint in memory. If `hasLists` is false, the checkpoint omits log lines and messages. */
export function memoryCheckpoint(event: number, folds: FoldedViews, hasLists = true): Checkpoint {
  const kept = hasLists
    ? forkViews(folds)
    : forkViews({ ...folds, eventLog: folds.eventLog.fork([]), messages: folds.messages.fork([]) });
  return {
    event,
    restoreViews: () => forkViews(kept),
    eventLog: () => kept.eventLog.fork([]),
    messages: () => kept.messages.fork([]),
  };
}

/**
 * Creates a checkpoint whose log lines, messages and slots are packed.
 *
 * This saves memory where checkpoints are far apart: each has thousands of lines and messages that no other shares.
 */
export function packedCheckpoint(event: number, folds: FoldedViews, pack: Pack): Checkpoint {
  const { eventLog, messages, turns, slots, traffic, blockedReason } = folds;
  const rows = pack({
    lines: eventLog.lines,
    messages: messages.messages,
    turns: turns.savedState,
    slots: slots.keptSlots,
  });
  const bare: FoldedViews = {
    eventLog: eventLog.fork([]),
    messages: messages.fork([]),
    turns: turns.fork({ turningPoints: [], votesByDecree: new Map() }),
    slots: slots.fork([]),
    traffic: traffic.fork(),
    blockedReason: blockedReason.fork(),
  };
  return {
    event,
    eventLog: () => bare.eventLog.fork([]),
    messages: () => bare.messages.fork([]),
    restoreViews() {
      const found = rows();
      return {
        eventLog: bare.eventLog.fork(found.lines),
        messages: bare.messages.fork(found.messages),
        turns: bare.turns.fork(found.turns),
        slots: bare.slots.fork(found.slots),
        traffic: bare.traffic.fork(),
        blockedReason: bare.blockedReason.fork(),
      };
    },
  };
}

/** Several screens of each list. */
export const shortListLength = 300;

/** Copies the views with only the newest entries of their lists. The others count as dropped, and a search finds them. */
export function withShortLists({ eventLog, messages, turns, slots, ...others }: FoldedViews): FoldedViews {
  return {
    ...others,
    eventLog: eventLog.fork(eventLog.lines.slice(-shortListLength)),
    messages: messages.fork(messages.messages.slice(-shortListLength)),
    turns: turns.fork({ ...turns.savedState, turningPoints: turns.turningPoints.slice(-shortListLength) }),
    slots: slots.forkNewest(shortListLength),
  };
}

export const forkViews = ({ eventLog, messages, turns, slots, traffic, blockedReason }: FoldedViews): FoldedViews => ({
  eventLog: eventLog.fork(),
  messages: messages.fork(),
  turns: turns.fork(),
  slots: slots.fork(),
  traffic: traffic.fork(),
  blockedReason: blockedReason.fork(),
});

export function foldRecord(folds: FoldedViews, record: TraceRecord): void {
  folds.blockedReason.fold(record);
  folds.messages.fold(record);
  folds.eventLog.fold(record);
  folds.turns.fold(record);
  folds.slots.fold(record);
  folds.traffic.fold(record);
}
