/**
 * Services that hosted programs can call, as in Maelstrom: key-value stores, each with a known consistency model, and a
 * source of timestamps. A service is addressed by name, like a node, and handles one request at a time.
 */
import { stringifyExactJson } from '../../schema/exact-json.js';
import type { Random } from '../../faults/random.js';
import type { MessageBody } from '../../schema/hosted-settings.js';

export const serviceNames = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'] as const;
export type ServiceName = (typeof serviceNames)[number];

/**
 * Handles a request and returns the body of the answer, without message ids. `from` is the name of the node that asks.
 */
export type Service = (request: MessageBody, from: string) => MessageBody;

/** `warn` is called when a store refuses a write for the first time, because it is full. */
export function createService(name: ServiceName, random: Random, warn: (text: string) => void = () => {}): Service {
  if (name === 'lin-tso') return createTimestampService();
  const store = {
    'lin-kv': createLinearizableStore,
    'seq-kv': createSequentialStore,
    'lww-kv': createLastWriteWinsStore,
  }[name](random);
  const takeRoom = createRoomCheck({ 'lin-kv': 1, 'seq-kv': oldValuesPerKeyMax, 'lww-kv': storeCopyCount }[name], () =>
    warn(`${name} has reached paxos-tui's limit of ${storeMebibytesMax} MiB, so writes get error 11: store less in it`),
  );
  return (request, from) => handleStoreRequest({ store, takeRoom }, request, from);
}

export const storeMebibytesMax = 256;
/** What a stored value takes beside its text, roughly. */
const entryBytes = 200;

/** Takes the room for a write, or returns false if the store is full. */
type RoomCheck = (key: string, value: unknown) => boolean;

function createRoomCheck(valuesPerKey: number, onFirstRefusal: () => void): RoomCheck {
  const sizes = new Map<string, readonly number[]>();
  let usedBytes = 0;
  let refusalCount = 0;
  return (key, value) => {
    const all = [...(sizes.get(key) ?? []), entryBytes + key.length + jsonText(value).length];
    const freed = all.length > valuesPerKey ? (all.shift() ?? 0) : 0;
    const bytes = usedBytes + (all.at(-1) ?? 0) - freed;
    if (bytes > storeMebibytesMax * 2 ** 20) {
      if (refusalCount++ === 0) onFirstRefusal();
      return false;
    }
    usedBytes = bytes;
    sizes.set(key, all);
    return true;
  };
}

function createTimestampService(): Service {
  let next = 0;
  return ({ type }) => (type === 'ts' ? { type: 'ts_ok', ts: next++ } : unsupportedTypeError(type));
}

/** A key-value store. A key that was never written has the value undefined. */
type KeyValueStore = {
  read(key: string, from: string): unknown;
  write(key: string, value: unknown, from: string): void;
  /**
   * Returns the newest value of a key. A compare-and-set (`cas`) uses this method, since `read` may return a stale
   * value.
   */
  readLatest(key: string, from: string): unknown;
};

function handleStoreRequest(
  { store, takeRoom }: { readonly store: KeyValueStore; readonly takeRoom: RoomCheck },
  request: MessageBody,
  from: string,
): MessageBody {
  const { type } = request;
  if (request.key === undefined && (type === 'read' || type === 'write' || type === 'cas')) {
    return { type: 'error', code: 12, text: `${type} needs a "key"` };
  }
  const key = jsonText(request.key);
  if (type === 'read') {
    const value = store.read(key, from);
    return value === undefined ? missingKeyError(key) : { type: 'read_ok', value };
  }
  const write = (value: unknown): MessageBody => {
    if (!takeRoom(key, value))
      return { type: 'error', code: 11, text: `this store is full: it holds ${storeMebibytesMax} MiB` };
    store.write(key, value, from);
    return { type: `${type}_ok` };
  };
  if (type === 'write') return write(request.value ?? null);
  if (type !== 'cas') return unsupportedTypeError(type);
  const value = store.readLatest(key, from);
  if (value === undefined && request.create_if_not_exists !== true) return missingKeyError(key);
  if (value !== undefined && !isDeepEqual(value, request.from ?? null)) {
    return { type: 'error', code: 22, text: `expected ${jsonText(request.from)}, found ${jsonText(value)}` };
  }
  return write(request.to ?? null);
}

const missingKeyError = (key: string): MessageBody => ({ type: 'error', code: 20, text: `key ${key} does not exist` });
const unsupportedTypeError = (type: unknown): MessageBody => ({
  type: 'error',
  code: 10,
  text: `this service does not support ${jsonText(type)}`,
});
const jsonText = (value: unknown): string => stringifyExactJson(value) ?? 'nothing';

/** Whether two JSON values are equal. The order of fields does not matter. */
function isDeepEqual(one: unknown, other: unknown): boolean {
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return one === other;
  if (Array.isArray(one) !== Array.isArray(other)) return false;
  const a = Object.entries(one);
  const b = other as { readonly [name: string]: unknown };
  return a.length === Object.keys(b).length && a.every(([name, value]) => name in b && isDeepEqual(value, b[name]));
}

function createLinearizableStore(): KeyValueStore {
  const values = new Map<string, unknown>();
  const read = (key: string): unknown => values.get(key);
  return { read, readLatest: read, write: (key, value) => void values.set(key, value) };
}

/** Number of old values of a key that can still be read. */
const oldValuesPerKeyMax = 64;

/**
 * Creates a sequentially consistent store. All readers see the writes in the same order. A reader may see a stale
 * state, but never a state older than one that it has already seen.
 */
function createSequentialStore(random: Random): KeyValueStore {
  const writes = new Map<string, { readonly writeNumber: number; readonly value: unknown }[]>();
  /** For each reader, the number of the latest write that the reader has seen. */
  const seen = new Map<string, number>();
  let now = 0;
  return {
    read(key, from) {
      const all = writes.get(key) ?? [];
      // Return the value that the key had at a random moment in the past. The moment has two lower bounds: the latest
      // write that the reader has seen, and the oldest value that we still keep.
      const knownFrom = all.length < oldValuesPerKeyMax ? 0 : (all[0]?.writeNumber ?? 0);
      const moment = Math.max(knownFrom, random.between(seen.get(from) ?? 0, now));
      seen.set(from, moment);
      return all.findLast(({ writeNumber }) => writeNumber <= moment)?.value;
    },
    readLatest(key, from) {
      seen.set(from, now);
      return writes.get(key)?.at(-1)?.value;
    },
    write(key, value, from) {
      now++;
      const all = writes.get(key) ?? [];
      all.push({ writeNumber: now, value });
      if (all.length > oldValuesPerKeyMax) all.shift();
      writes.set(key, all);
      seen.set(from, now);
    },
  };
}

const storeCopyCount = 3;

/**
 * Creates a store with several copies. A write goes to one random copy, and spreads to the others by gossip. For each
 * key, the write with the latest timestamp wins.
 */
function createLastWriteWinsStore(random: Random): KeyValueStore {
  const stores = Array.from(
    { length: storeCopyCount },
    () => new Map<string, { readonly at: number; readonly value: unknown }>(),
  );
  let now = 0;
  const any = () => stores[random.between(0, storeCopyCount - 1)] ?? new Map();
  const gossip = (): void => {
    const one = any();
    const other = any();
    for (const [key, written] of one) if (written.at > (other.get(key)?.at ?? -1)) other.set(key, written);
  };
  const read = (key: string): unknown => {
    gossip();
    return any().get(key)?.value;
  };
  return {
    read,
    readLatest: read,
    write(key, value) {
      any().set(key, { at: now++, value });
      gossip();
    },
  };
}
