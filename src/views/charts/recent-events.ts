/** Keeps the newest events sorted by time, so that a late record can still take its place among them. */
import { firstPlace } from '../../collections/binary-search.js';

/** 'unreported' is the time since the last report of a busy client that is paused or goes down. */
const eventTypes = ['asked', 'answered', 'given-up', 'waited', 'lost', 'arrived', 'unreported'] as const;

export type ChartEvent = {
  readonly type: (typeof eventTypes)[number];
  /** When a wait began, or the stretch that a node's report of counts covers. Otherwise fromMs = atMs. */
  readonly fromMs: number;
  readonly atMs: number;
  readonly count: number;
  /** Set if the event has no time of its own, since it comes from a report of counts. */
  readonly report?: ReportSpan | undefined;
};

/** A node's report of counts covers the times t with fromMs < t <= the event's atMs. */
export type ReportSpan = { readonly node: number; readonly fromMs: number };

/** An event is kept for this long, unless more than `eventsMax` follow it. */
export const latenessMaxMs = 30_000;
const eventsMax = 100_000;

/** Each event is six numbers in a row: atMs, fromMs, count, type, and its report. Objects would take more memory. */
type Chunk = readonly number[];
const stride = 6;
const noReport: ReportSpan = { node: -1, fromMs: 0 };
const chunkEvents = 256;

const lastMsOf = (chunk: Chunk): number => chunk.at(-stride) ?? Number.NEGATIVE_INFINITY;

export class RecentEvents {
  newestAtMs = Number.NEGATIVE_INFINITY;
  /** A full chunk is replaced and never changed, so that forks share it. */
  #full: Chunk[] = [];
  #open: number[] = [];
  #count = 0;

  fork(): RecentEvents {
    const fork = new RecentEvents();
    fork.newestAtMs = this.newestAtMs;
    fork.#full = [...this.#full];
    fork.#open = [...this.#open];
    fork.#count = this.#count;
    return fork;
  }

  /** Hands the events that are no longer kept to `taker`, the oldest first. */
  add(event: ChartEvent, taker: EventTaker): void {
    const { type, fromMs, atMs, count, report = noReport } = event;
    this.#count++;
    if (atMs < this.newestAtMs) this.#insert(event);
    else {
      this.newestAtMs = atMs;
      this.#open.push(atMs, fromMs, count, eventTypes.indexOf(type), report.node, report.fromMs);
    }
    if (this.#open.length >= chunkEvents * stride) {
      this.#full.push(this.#open.slice());
      this.#open = [];
    }
    for (let oldest = this.#full[0]; oldest !== undefined && this.#isDue(oldest); oldest = this.#full[0]) {
      this.#full.shift();
      this.#count -= oldest.length / stride;
      replayChunk(oldest, taker);
    }
  }

  replay(taker: EventTaker): void {
    for (const chunk of [...this.#full, this.#open]) replayChunk(chunk, taker);
  }

  #isDue(oldest: Chunk): boolean {
    return lastMsOf(oldest) < this.newestAtMs - latenessMaxMs || this.#count - oldest.length / stride > eventsMax;
  }

  #insert({ type, fromMs, atMs, count, report = noReport }: ChartEvent): void {
    const index = firstPlace(this.#full, (each) => lastMsOf(each) > atMs);
    const chunk = this.#full[index] ?? this.#open;
    let place = chunk.length;
    while (place > 0 && (chunk[place - stride] ?? 0) > atMs) place -= stride;
    const longer = chunk.toSpliced(place, 0, atMs, fromMs, count, eventTypes.indexOf(type), report.node, report.fromMs);
    const half = chunkEvents * stride;
    if (index === this.#full.length) this.#open = longer;
    else if (longer.length < 2 * half) this.#full[index] = longer;
    else this.#full.splice(index, 1, longer.slice(0, half), longer.slice(half));
  }
}

type EventTaker = { add(event: ChartEvent): void };

function replayChunk(chunk: Chunk, taker: EventTaker): void {
  for (let place = 0; place < chunk.length; place += stride) {
    const node = chunk[place + 4] ?? noReport.node;
    taker.add({
      type: eventTypes[chunk[place + 3] ?? 0] ?? 'arrived',
      fromMs: chunk[place + 1] ?? 0,
      atMs: chunk[place] ?? 0,
      count: chunk[place + 2] ?? 0,
      report: node === noReport.node ? undefined : { node, fromMs: chunk[place + 5] ?? 0 },
    });
  }
}
