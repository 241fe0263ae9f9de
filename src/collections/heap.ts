/** A queue of events in virtual time. Events of the same time come out in the order in which they were pushed. */

export type Heap<Item> = {
  push(atMs: number, item: Item): void;
  /** Removes and returns the next event, or null if there is none. */
  pop(): { readonly atMs: number; readonly item: Item } | null;
  /** Returns the next event without removing it, or null if there is none. */
  peek(): Item | null;
  /** Returns the time of the next event, or null if there is none. */
  nextAtMs(): number | null;
  /** Returns all events in the order in which they will come out. */
  sorted(): readonly { readonly atMs: number; readonly item: Item }[];
  /** Removes the events that are meant, and returns them in their order. The others keep theirs. */
  take(isMeant: (item: Item) => boolean): readonly Item[];
};

type HeapEntry<Item> = { readonly atMs: number; readonly insertionOrder: number; readonly item: Item };

/** A binary min-heap in an array. The children of index i are at 2i + 1 and 2i + 2. */
export function createHeap<Item>(): Heap<Item> {
  let entries: HeapEntry<Item>[] = [];
  let order = 0;
  // A sorted array is a valid heap.
  const sorted = (): HeapEntry<Item>[] => entries.sort((a, b) => (isBefore(a, b) ? -1 : 1));
  return {
    push(atMs, item) {
      entries.push({ atMs, insertionOrder: order++, item });
      siftUp(entries, entries.length - 1);
    },
    pop() {
      const [first] = entries;
      const last = entries.pop();
      if (first === undefined || last === undefined) return null;
      if (entries.length > 0) {
        entries[0] = last;
        siftDown(entries, 0);
      }
      return first;
    },
    peek: () => entries[0]?.item ?? null,
    nextAtMs: () => entries[0]?.atMs ?? null,
    sorted: () => [...sorted()],
    take(isMeant) {
      const taken = new Set(sorted().filter(({ item }) => isMeant(item)));
      entries = entries.filter((entry) => !taken.has(entry));
      return [...taken].map(({ item }) => item);
    },
  };
}

/**
 * Moves an entry towards the root. Each parent that must come after this entry moves down one place. At the end, the
 * entry is written once.
 */
function siftUp<Item>(entries: HeapEntry<Item>[], from: number): void {
  const entry = entries[from] as HeapEntry<Item>;
  let place = from;
  while (place > 0) {
    const above = (place - 1) >> 1;
    const parent = entries[above] as HeapEntry<Item>;
    if (!isBefore(entry, parent)) break;
    entries[place] = parent;
    place = above;
  }
  entries[place] = entry;
}

function siftDown<Item>(entries: HeapEntry<Item>[], from: number): void {
  const entry = entries[from] as HeapEntry<Item>;
  const { length } = entries;
  let place = from;
  for (let below = 2 * place + 1; below < length; below = 2 * place + 1) {
    let child = entries[below] as HeapEntry<Item>;
    if (below + 1 < length) {
      const other = entries[below + 1] as HeapEntry<Item>;
      if (isBefore(other, child)) {
        child = other;
        below++;
      }
    }
    if (!isBefore(child, entry)) break;
    entries[place] = child;
    place = below;
  }
  entries[place] = entry;
}

const isBefore = <Item>(a: HeapEntry<Item>, b: HeapEntry<Item>): boolean =>
  a.atMs !== b.atMs ? a.atMs < b.atMs : a.insertionOrder < b.insertionOrder;
