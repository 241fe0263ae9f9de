/** The workloads of hosted programs: the requests that their clients send during the run and at its end. */
import type { Random } from '../../faults/random.js';
import { exactIntegerOf, exactJsonInteger } from '../../schema/exact-json.js';
import {
  defaultWorkloadSizes,
  type HostedWorkloadName,
  type MessageBody,
  type WorkloadSizes,
} from '../../schema/hosted-settings.js';

/**
 * Generates the requests of the clients. The parameter `client` says which client is asking. That matters in the
 * `kafka` workload, where each client polls from its own offsets.
 */
export type HostedWorkload = {
  nextRequest(client?: number): MessageBody;
  /**
   * A read to send to every node after the faults have ended. All nodes should give the same answer. Null if the
   * workload has no such request; see `probeRequest`.
   */
  readonly finalRead: MessageBody | null;
  /** Returns a request that tests whether a node has recovered from the faults. Used only if `finalRead` is null. */
  probeRequest(): MessageBody;
  /**
   * Returns requests to send at the end of the run, to detect nodes that have lost data. Used only if `finalRead` is
   * null.
   */
  lastRequests(): readonly MessageBody[];
  /** Reads an answer, so that later requests can build on it. */
  observeAnswer(request: MessageBody, answer: MessageBody, client?: number): void;
};

export function createWorkload(
  name: HostedWorkloadName,
  random: Random,
  sizes: WorkloadSizes = defaultWorkloadSizes,
): HostedWorkload {
  let count = 0;
  const read: MessageBody = { type: 'read' };
  const noLast = (): readonly MessageBody[] => [];
  const half = (): boolean => random.between(0, 1) === 0;
  const alike = (nextRequest: () => MessageBody): HostedWorkload => ({
    nextRequest,
    finalRead: null,
    probeRequest: nextRequest,
    lastRequests: noLast,
    observeAnswer: () => {},
  });
  const mixed = (write: () => MessageBody): HostedWorkload => ({
    nextRequest: () => (half() ? write() : read),
    finalRead: read,
    probeRequest: () => read,
    lastRequests: noLast,
    observeAnswer: () => {},
  });
  switch (name) {
    case 'echo':
      return alike(() => ({ type: 'echo', echo: `please say ${count++}` }));
    case 'unique-ids':
      return alike(() => ({ type: 'generate' }));
    case 'broadcast':
      return mixed(() => ({ type: 'broadcast', message: count++ }));
    case 'g-set':
      return mixed(() => ({ type: 'add', element: count++ }));
    case 'g-counter':
      return mixed(() => ({ type: 'add', delta: random.between(0, 5) }));
    case 'pn-counter':
      return mixed(() => ({ type: 'add', delta: random.between(-5, 5) }));
    case 'consensus':
      return alike(() => ({ type: 'propose', value: count++ }));
    case 'kafka':
      return createLogWorkload(random, sizes);
    case 'txn-list-append':
      return createTransactionWorkload(random, 'append', sizes);
    case 'txn-rw-register':
      return createTransactionWorkload(random, 'w', sizes);
    case 'lin-kv':
      return createRegisterWorkload(random);
  }
}

/** We use few keys at once, and few operations per key, so that checking linearizability stays feasible. */
const activeKeyCount = 3;
const operationsPerKey = 60;
/** At the end of the run, this many of the newest keys are read again. */
const finalReadKeysMax = 10;
/** On average, every 12th operation reads an old key, to detect nodes that have lost old data. */
const operationsPerOldKeyRead = 12;

function createRegisterWorkload(random: Random): HostedWorkload {
  const keys = Array.from({ length: activeKeyCount }, (_, key) => ({ key, left: operationsPerKey }));
  /** For each key, the last value that a client wrote or read. */
  const known = new Map<unknown, unknown>();
  let nextKey = activeKeyCount;
  let nextValue = 0;
  return {
    finalRead: null,
    probeRequest: () => ({ type: 'read', key: [...known.keys()].at(-1) ?? 0 }),
    lastRequests: () => [...known.keys()].slice(-finalReadKeysMax).map((key) => ({ type: 'read', key })),
    nextRequest() {
      if (nextKey > activeKeyCount && random.between(1, operationsPerOldKeyRead) === 1) {
        return { type: 'read', key: random.between(0, nextKey - activeKeyCount - 1) };
      }
      const place = random.between(0, activeKeyCount - 1);
      const use = keys[place] ?? { key: 0, left: 0 };
      if (use.left-- <= 0) keys[place] = { key: nextKey++, left: operationsPerKey };
      const { key } = use;
      const draw = random.between(0, 3);
      if (draw < 2) return { type: 'read', key };
      // Each value is written only once, so that the result of a read identifies the write that it saw.
      if (draw === 2 || !known.has(key)) return { type: 'write', key, value: nextValue++ };
      return { type: 'cas', key, from: known.get(key), to: nextValue++ };
    },
    observeAnswer({ type, key, value, to }, answer) {
      if (answer.type === 'error' || (type === 'read' && answer.value === null)) return;
      if (type === 'read') known.set(key, answer.value);
      else known.set(key, type === 'write' ? value : to);
    },
  };
}

/**
 * The state of a consumer in the `kafka` workload. For each key, `positions` has the next offset to poll, and
 * `uncommitted` has the last offset that was polled but not yet committed.
 */
type LogReader = { positions: Map<string, unknown>; readonly uncommitted: Map<string, unknown> };

function createLogWorkload(random: Random, { keyCount }: WorkloadSizes): HostedWorkload {
  const keys = Array.from({ length: keyCount }, (_, key) => String(key));
  const readers = new Map<number, LogReader>();
  const readerOf = (client: number): LogReader => {
    const reader = readers.get(client) ?? { positions: new Map(), uncommitted: new Map() };
    readers.set(client, reader);
    return reader;
  };
  let nextMessage = 0;
  const pollFromStart: MessageBody = { type: 'poll', offsets: Object.fromEntries(keys.map((key) => [key, 0])) };
  return {
    finalRead: pollFromStart,
    probeRequest: () => pollFromStart,
    lastRequests: () => [],
    nextRequest(client = 0) {
      const { positions, uncommitted } = readerOf(client);
      const draw = random.between(0, 9);
      if (draw < 5) return { type: 'send', key: keys[random.between(0, keyCount - 1)], msg: nextMessage++ };
      if (draw === 5 && uncommitted.size > 0)
        return { type: 'commit_offsets', offsets: Object.fromEntries(uncommitted) };
      if (draw > 6 && positions.size > 0) return { type: 'poll', offsets: Object.fromEntries(positions) };
      // Like a Kafka consumer, the client subscribes to some keys and resumes from their committed offsets.
      return { type: 'list_committed_offsets', keys: keys.filter(() => random.between(0, 2) === 0) };
    },
    observeAnswer(request, answer, client = 0) {
      if (answer.type === 'error') return;
      const reader = readerOf(client);
      if (request.type === 'commit_offsets') reader.uncommitted.clear();
      if (request.type === 'list_committed_offsets') {
        const committed = objectOf(answer.offsets);
        const taken = Array.isArray(request.keys) ? request.keys.map(String) : [];
        reader.positions = new Map(taken.map((key) => [key, exactJsonInteger(exactIntegerOf(committed[key]) ?? 0n)]));
        reader.uncommitted.clear();
      }
      if (request.type !== 'poll') return;
      for (const [key, messages] of Object.entries(objectOf(answer.msgs))) {
        const last = Array.isArray(messages) ? exactIntegerOf(messages.at(-1)?.[0]) : null;
        if (last === null) continue;
        reader.positions.set(key, exactJsonInteger(last + 1n));
        reader.uncommitted.set(key, exactJsonInteger(last));
      }
    },
  };
}

const objectOf = (value: unknown): { readonly [name: string]: unknown } =>
  typeof value === 'object' && value !== null ? { ...value } : {};

/**
 * The workload regularly replaces a key by a new one. At the end, it reads the newest `keyCount` keys, and up to
 * `replacedKeysMax` older ones.
 */
const replacedKeysMax = 10;

function createTransactionWorkload(
  random: Random,
  write: 'append' | 'w',
  { keyCount, operationsPerTransactionMax, writesPerKeyMax }: WorkloadSizes,
): HostedWorkload {
  const keys = Array.from({ length: keyCount }, (_, key) => ({ key, writes: 0 }));
  let nextKey = keyCount;
  const nextOperation = (): readonly unknown[] => {
    const place = random.between(0, keyCount - 1);
    const use = keys[place] ?? { key: 0, writes: 0 };
    if (random.between(0, 1) === 0) return ['r', use.key, null];
    // Each value is written only once, so that a read identifies the transaction that wrote it.
    const operation = [write, use.key, ++use.writes];
    if (use.writes >= writesPerKeyMax) keys[place] = { key: nextKey++, writes: 0 };
    return operation;
  };
  const readAll = (): MessageBody => {
    const from = Math.max(0, nextKey - keyCount - replacedKeysMax);
    return { type: 'txn', txn: Array.from({ length: nextKey - from }, (_, place) => ['r', from + place, null]) };
  };
  return {
    get finalRead() {
      return readAll();
    },
    probeRequest: readAll,
    lastRequests: () => [],
    nextRequest: () => ({
      type: 'txn',
      txn: Array.from({ length: random.between(1, operationsPerTransactionMax) }, nextOperation),
    }),
    observeAnswer: () => {},
  };
}
