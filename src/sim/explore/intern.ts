/**
 * 64-bit content hashes for the model checker. Each thread assigns its own ids to the parts of a state, but equal
 * content has the same hash in every thread. A hash consists of two 32-bit halves ("lanes"), each with its own mixing
 * function. Only integer arithmetic is used.
 */

export type ContentHash = readonly [number, number];

export function hashOfText(text: string): ContentHash {
  let a = 0x811c9dc5;
  let b = 0x2545f491;
  for (let place = 0; place < text.length; place++) {
    const code = text.charCodeAt(place);
    a = mixHashLaneA(a, code);
    b = mixHashLaneB(b, code);
  }
  return [finishHash(a), finishHash(b)];
}

/**
 * Mixes a value into the first 32-bit half ("lane A") of a hash. For a fixed `hash`, different values always give
 * different results.
 */
export function mixHashLaneA(hash: number, value: number): number {
  const mixed = Math.imul(hash ^ value, 0x9e3779b1);
  return mixed ^ (mixed >>> 15);
}

export function mixHashLaneB(hash: number, value: number): number {
  const mixed = Math.imul(((hash << 13) | (hash >>> 19)) + value, 0x85ebca6b);
  return mixed ^ (mixed >>> 13);
}

/** Finishes one 32-bit part of the hash, so that each input bit changes half of the output bits on average. */
export function finishHash(hash: number): number {
  let mixed = Math.imul(hash ^ (hash >>> 16), 0x7feb352d);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x846ca68b);
  return mixed ^ (mixed >>> 16);
}

/** Hashes a set. The order of its members does not matter. */
export function hashOfSet(members: readonly ContentHash[]): ContentHash {
  let a = members.length;
  let b = ~members.length;
  for (const [memberA, memberB] of members) {
    a = (a + finishHash(mixHashLaneA(memberA, 0x5bd1))) | 0;
    b = (b + finishHash(mixHashLaneB(memberB, 0x27d4))) | 0;
  }
  return [finishHash(a), finishHash(b)];
}

/** Writes the hash of a vector to `lanes`. The second half is never 0, as the table of visited states demands. */
export function hashVector(vector: Int32Array, lanes: Int32Array): void {
  let a = 0x811c9dc5 | 0;
  let b = 0x2545f491;
  for (let place = 0; place < vector.length; place++) {
    const number = vector[place] ?? 0;
    a = mixHashLaneA(a, number);
    b = mixHashLaneB(b, number);
  }
  lanes[0] = finishHash(a);
  lanes[1] = finishHash(b) || 1;
}

// Interning: equal items get the same small integer id, which is valid only within its table. Each item also has a hash
// of its content, which is the same in every table.

export type InternTable<Item> = {
  readonly items: Item[];
  /**
   * The two 32-bit halves of each item's hash, indexed by the item's id. The arrays are replaced when the table grows.
   */
  hashLanesA: Int32Array;
  hashLanesB: Int32Array;
  readonly idsByKey: Map<string, number>;
};

export function createInternTable<Item>(): InternTable<Item> {
  return { items: [], hashLanesA: new Int32Array(256), hashLanesB: new Int32Array(256), idsByKey: new Map() };
}

/**
 * Returns the item's id, and adds the item to the table if it is new. Two items count as equal if they have the same
 * `key`. `hash` is called only for new items. A table that only one thread uses needs none.
 */
export function intern<Item>(table: InternTable<Item>, key: string, item: Item, hash?: () => ContentHash): number {
  const known = table.idsByKey.get(key);
  if (known !== undefined) return known;
  const number = table.items.push(item) - 1;
  table.idsByKey.set(key, number);
  if (hash === undefined) return number;
  if (number >= table.hashLanesA.length) {
    table.hashLanesA = withDoubleLength(table.hashLanesA);
    table.hashLanesB = withDoubleLength(table.hashLanesB);
  }
  const [a, b] = hash();
  table.hashLanesA[number] = a;
  table.hashLanesB[number] = b;
  return number;
}

export function itemOf<Item>(table: InternTable<Item>, number: number): Item {
  const item = table.items[number];
  if (item === undefined)
    throw new RangeError(`bug in "explore": entry ${number} is missing from a table of ${table.items.length} entries`);
  return item;
}

export function hashOf<Item>({ hashLanesA, hashLanesB }: InternTable<Item>, number: number): ContentHash {
  return [hashLanesA[number] ?? 0, hashLanesB[number] ?? 0];
}

export function withDoubleLength(array: Int32Array): Int32Array {
  const longer = new Int32Array(array.length * 2);
  longer.set(array);
  return longer;
}

// A hash map from pairs of integers to integers. A built-in `Map` would need each pair packed into one key, and such
// keys are too large for V8's fast path. Speed matters, since every step of the search does several lookups.

export type PairMap = {
  /** Returns -1 if the pair is missing. */
  get(a: number, b: number): number;
  /** Maps the key (`a`, `b`) to `number`, in place of an earlier one. */
  add(a: number, b: number, number: number): void;
};

const pairEntryLength = 3;

/**
 * Creates a hash table with open addressing and linear probing, which grows when it is two thirds full. An entry
 * consists of the key (`a`, `b`) and the value plus 1, so that 0 can mark an empty entry.
 */
export function createPairMap(): PairMap {
  let table: Int32Array = new Int32Array(pairEntryLength << 10);
  let mask = (1 << 10) - 1;
  let size = 0;
  const placeOf = (a: number, b: number): number => {
    let slot = mixHashLaneA(mixHashLaneA(0, a), b) & mask;
    for (;;) {
      const place = slot * pairEntryLength;
      if (table[place + 2] === 0 || (table[place] === a && table[place + 1] === b)) return place;
      slot = (slot + 1) & mask;
    }
  };
  /** Returns whether the key is new. */
  const write = (a: number, b: number, above: number): boolean => {
    const place = placeOf(a, b);
    const isNew = table[place + 2] === 0;
    table[place] = a;
    table[place + 1] = b;
    table[place + 2] = above;
    return isNew;
  };
  const grow = (): void => {
    const before = table;
    table = new Int32Array(before.length * 2);
    mask = mask * 2 + 1;
    for (let from = 0; from < before.length; from += pairEntryLength) {
      const above = before[from + 2] ?? 0;
      if (above !== 0) write(before[from] ?? 0, before[from + 1] ?? 0, above);
    }
  };
  return {
    get: (a, b) => (table[placeOf(a, b) + 2] ?? 0) - 1,
    add(a, b, number) {
      if (write(a, b, number + 1)) size++;
      if (size * 3 > mask * 2) grow();
    },
  };
}

// Maps vectors of numbers, all of one length, to items. A `Map` would need string keys, and building those is too slow
// for a lookup in every step of the search.

export type VectorMap<Item> = {
  get(key: Int32Array): Item | undefined;
  /** Adds a key that the map does not contain yet. */
  add(key: Int32Array, item: Item): void;
};

/**
 * Creates a hash table with open addressing and linear probing, which grows when it is two thirds full. Each cell of
 * `slots` holds the index of its item plus one, or 0 if it is empty.
 */
export function createVectorMap<Item>(length: number): VectorMap<Item> {
  const keys = createVectorList();
  const items: Item[] = [];
  let slots = new Int32Array(1 << 10);
  const isAt = (place: number, key: Int32Array, from: number): boolean => {
    for (let part = 0; part < length; part++) {
      if (keys.numbers[(place - 1) * length + part] !== key[from + part]) return false;
    }
    return true;
  };
  const slotOf = (key: Int32Array, from: number): number => {
    let hash = 0;
    for (let part = 0; part < length; part++) hash = mixHashLaneA(hash, key[from + part] ?? 0);
    let slot = finishHash(hash) & (slots.length - 1);
    for (let place = slots[slot] ?? 0; place !== 0 && !isAt(place, key, from); place = slots[slot] ?? 0) {
      slot = (slot + 1) & (slots.length - 1);
    }
    return slot;
  };
  const grow = (): void => {
    slots = new Int32Array(slots.length * 2);
    for (let place = 1; place <= items.length; place++) slots[slotOf(keys.numbers, (place - 1) * length)] = place;
  };
  return {
    get(key) {
      const place = slots[slotOf(key, 0)] ?? 0;
      return place === 0 ? undefined : items[place - 1];
    },
    add(key, item) {
      const slot = slotOf(key, 0);
      pushVector(keys, key, 0, length);
      slots[slot] = items.push(item);
      if (items.length * 3 > slots.length * 2) grow();
    },
  };
}

// A growing list of vectors in one array.

export type VectorList = {
  /** Number of entries that are in use. */
  length: number;
  numbers: Int32Array;
};

export const createVectorList = (): VectorList => ({ length: 0, numbers: new Int32Array(1024) });

export function pushVector(vectors: VectorList, vector: Int32Array, from: number, width: number): void {
  while (vectors.length + width > vectors.numbers.length) vectors.numbers = withDoubleLength(vectors.numbers);
  const { numbers, length } = vectors;
  for (let place = 0; place < width; place++) numbers[length + place] = vector[from + place] ?? 0;
  vectors.length += width;
}

export function pushNumber(vectors: VectorList, number: number): void {
  if (vectors.length === vectors.numbers.length) vectors.numbers = withDoubleLength(vectors.numbers);
  vectors.numbers[vectors.length++] = number;
}

/** Returns a copy of the content, and empties the list. */
export function drainVectors(vectors: VectorList): Int32Array {
  const all = vectors.numbers.slice(0, vectors.length);
  vectors.length = 0;
  return all;
}
