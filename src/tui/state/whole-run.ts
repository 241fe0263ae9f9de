/**
 * Searches the log or the messages of a whole run. The panes keep only the latest lines and messages, so older ones are
 * recomputed from the run's events. The search runs in short time slices to keep the dashboard responsive.
 */
import { pushAll } from '../../collections/long-lists.js';
import type { Timeline } from '../../timeline/timeline.js';

/** Rebuilds the items (event log lines or messages) of the events from `begin` to `end`, in batches, oldest first. */
export type ReadItems<Item> = (begin: number, end: number) => Iterable<readonly Item[]>;

/** The timeline to search, and the functions that cancel the search and report its progress. */
export type RunSearch = {
  readonly timeline: Pick<Timeline, 'first' | 'checkpointEventBefore'>;
  /** Returns false to cancel the search. Polled several times a second. */
  isWanted(): boolean;
  /** Receives the fraction searched so far, from 0 to 1. */
  onProgress(share: number): void;
};

type ItemPredicate<Item> = (item: Item) => boolean;

/** Maximum time for which the search runs before it lets the dashboard handle keys and paint. */
const workSliceMs = 8;

/** Returns the last match at or before `event`. Returns null if nothing matches, or if the search was cancelled. */
export async function findLastBefore<Item>(
  look: RunSearch,
  tell: ReadItems<Item>,
  event: number,
  hits: ItemPredicate<Item>,
): Promise<Item | null> {
  for await (const items of searchBackwards(look, tell, event, hits)) if (items.length > 0) return items.at(-1) ?? null;
  return null;
}

/** Returns the first match in the range from `event` to `end`. */
export async function findFirstAfter<Item>(
  look: RunSearch,
  tell: ReadItems<Item>,
  event: number,
  end: number,
  hits: ItemPredicate<Item>,
): Promise<Item | null> {
  let found: Item | null = null;
  await readForwards(look, tell, event, end, (items) => {
    found = items.find(hits) ?? null;
    return found === null;
  });
  return found;
}

/** Searches backwards from `event`. Yields one array of matches for each interval between two checkpoints. */
async function* searchBackwards<Item>(
  look: RunSearch,
  tell: ReadItems<Item>,
  event: number,
  hits: ItemPredicate<Item>,
): AsyncGenerator<readonly Item[]> {
  const { timeline } = look;
  const { first } = timeline;
  for (let end = event; end >= first;) {
    const begin = timeline.checkpointEventBefore(end);
    const found: Item[] = [];
    const isWhole = await processInSlices(look, tell(begin, end), (items) => {
      pushAll(found, items.filter(hits));
      return true;
    });
    if (!isWhole) return;
    yield found;
    if (begin >= end) return;
    end = begin;
    look.onProgress((event - end) / Math.max(1, event - first + 1));
  }
}

/**
 * Passes the log lines or messages from `event` to `end` to the callback `take`, in batches. `take` returns false to
 * stop the reading. Resolves to true if everything was read.
 */
export async function readForwards<Item>(
  look: RunSearch,
  tell: ReadItems<Item>,
  event: number,
  end: number,
  take: (items: readonly Item[]) => boolean,
): Promise<boolean> {
  let told = 0;
  return processInSlices(look, tell(event, end), (items) => {
    // Estimate the progress. `told` is the number of callbacks so far, and we assume one callback per event.
    look.onProgress(Math.min(1, ++told / Math.max(1, end - event)));
    return take(items);
  });
}

async function processInSlices<Item>(
  look: RunSearch,
  items: Iterable<Item>,
  take: (item: Item) => boolean,
): Promise<boolean> {
  // When to yield to the event loop next. The first item may be slow to compute, so always yield after it.
  let until = 0;
  for (const item of items) {
    if (!take(item)) return false;
    if (performance.now() < until) continue;
    await new Promise((resolve) => void setImmediate(resolve));
    if (!look.isWanted()) return false;
    until = performance.now() + workSliceMs;
  }
  return true;
}

// A pane keeps only its newest lines or messages. To find older ones that match the pane's filter, we search the whole
// run. The matches are cached until the filter changes.

export type OlderItems<Item> = {
  /** The matches so far. The array is replaced when more are found, never changed in place. */
  readonly items: readonly Item[];
  /** The part that has been searched, from 0 to 1; null once the search is complete. */
  readonly progress: number | null;
  /** Whether the search stopped at its limit of matches. More matches may then exist. */
  readonly isTruncated: boolean;
};

type ItemWithEvent = { readonly id: number; readonly event: number };

type OlderItemsQuery<Item> = {
  readonly timeline: Timeline;
  readonly readItems: ReadItems<Item>;
  /** Identifies the filter. A different filter starts a new search. */
  readonly filterKey: string;
  isMatch(item: Item): boolean;
  readonly itemsInMemory: readonly Item[];
  /** Whether the user has gone back to an earlier point of the run. If so, the pane receives no new items. */
  readonly isPast: boolean;
};

/** A running search for older items. It is valid only for this timeline and filter. */
type OlderItemsSearch = {
  readonly timeline: Timeline;
  readonly filterKey: string;
  readonly beforeId: number;
  /** The id of the newest item in `itemsInMemory` when we last looked. Used to detect that we have missed items. */
  newestSeenId: number;
};

const updateIntervalMs = 250;

export class OlderMatches<Item extends ItemWithEvent> {
  readonly #onChange: () => void;
  readonly #onError: (error: unknown) => void;
  readonly #itemsMax: number;
  #search: OlderItemsSearch | null = null;
  result: OlderItems<Item> | null = null;

  constructor(itemsMax: number, changed: () => void, failed: (error: unknown) => void) {
    this.#itemsMax = itemsMax;
    this.#onChange = changed;
    this.#onError = failed;
  }

  /** Starts or continues a search. Null ends it. */
  search(wanted: OlderItemsQuery<Item> | null): void {
    const [first] = wanted?.itemsInMemory ?? [];
    if (wanted === null || first === undefined) {
      this.#search = null;
      this.result = null;
      return;
    }
    const { timeline, filterKey, itemsInMemory, isPast } = wanted;
    const newestId = itemsInMemory.at(-1)?.id ?? first.id;
    const search = this.#search;
    if (search?.timeline === timeline && search.filterKey === filterKey) {
      const isKnown = first.id <= (isPast ? search.beforeId : search.newestSeenId + 1);
      if (isKnown && !isPast) search.newestSeenId = newestId;
      if (isKnown) return;
    }
    this.#search = { timeline, filterKey, beforeId: first.id, newestSeenId: isPast ? first.id - 1 : newestId };
    this.result = { items: [], progress: 0, isTruncated: false };
    void this.#searchFrom(this.#search, first.event, wanted).catch(this.#onError);
  }

  async #searchFrom(
    search: OlderItemsSearch,
    event: number,
    { readItems, isMatch }: OlderItemsQuery<Item>,
  ): Promise<void> {
    const itemsMax = this.#itemsMax;
    let items: readonly Item[] = [];
    let toldAtMs = performance.now();
    const isWanted = (): boolean => this.#search === search;
    let progress = 0;
    const onProgress = (now: number): void => {
      progress = now;
    };
    const isOlder = (item: Item): boolean => item.id < search.beforeId && isMatch(item);
    const stretches = searchBackwards({ timeline: search.timeline, isWanted, onProgress }, readItems, event, isOlder);
    for await (const stretch of stretches) {
      if (!isWanted()) return;
      if (stretch.length > 0) items = [...stretch, ...items].slice(-itemsMax);
      if (items.length === itemsMax) break;
      if (performance.now() < toldAtMs + updateIntervalMs) continue;
      toldAtMs = performance.now();
      this.result = { items, progress, isTruncated: false };
      this.#onChange();
    }
    if (!isWanted()) return;
    this.result = { items, progress: null, isTruncated: items.length === itemsMax };
    this.#onChange();
  }
}
