/**
 * Key-value store: `put KEY VALUE`, `get KEY`, `delete KEY`, `cas KEY OLD NEW` (compare and set), `append KEY TEXT`. A
 * missing key has the value `(none)`, which `cas` also accepts as OLD. `get` returns the value. All other operations
 * return `ok`, or `no: ` and the reason.
 */
import { formatField, parsePairs } from '../../../../paxos/encoding/base-36.js';
import type { App } from '../../../../paxos/settings/app.js';
import { detachedCopy, parseWords, quoteWord, valueLengthMax, valueTooLong, type Word, otherValue } from './words.js';
import { results } from '../../../../paxos/recorded/results.js';

export type KeyValueStore = Map<string, string>;

const [space, parenthesis] = [32, 40];

const usage = results.textOf({ kind: 'kv-usage' });
const noSuchKey = results.textOf({ kind: 'no-such-key' });

export const kv: App<KeyValueStore> = {
  create: () => new Map(),
  execute(store, operation) {
    const words = parseWords(operation);
    if (typeof words === 'string') return words;
    const [verb, key, value, next] = words;
    if (typeof key !== 'string') return usage;
    if (verb === 'put' && words.length === 3) return put(store, key, value);
    if (verb === 'get' && words.length === 2) return quoteWord(store.get(key) ?? null);
    if (verb === 'delete' && words.length === 2) return store.delete(key) ? 'ok' : noSuchKey;
    if (verb === 'append' && words.length === 3) return append(store, key, value);
    if (verb !== 'cas' || words.length !== 4 || value === undefined) return usage;
    const present = store.get(key) ?? null;
    return present === value ? put(store, key, next) : otherValue(present);
  },
  /** Fast path for `put KEY VALUE` without quotes. Under load, nearly all operations have this form. */
  executeSlice(store, text, start, end) {
    if (!text.startsWith('put', start) || text.charCodeAt(start + 3) !== space) return null;
    const key = start + 4;
    const value = text.indexOf(' ', key) + 1;
    if (value <= key + 1 || value >= end || end - key > valueLengthMax) return null;
    const next = text.indexOf(' ', value);
    if (next >= 0 && next < end) return null;
    if (text.charCodeAt(key) === parenthesis || text.charCodeAt(value) === parenthesis) return null;
    store.set(detachedCopy(text.slice(key, value - 1)), text.slice(value, end));
    return 'ok';
  },
  isRead: (operation) => operation.startsWith('get '),
  read: (store, operation) => (kv.isRead(operation) ? kv.execute(store, operation) : usage),
  save(store) {
    // In V8, a substring keeps its whole source string in memory, and our values are substrings of large batches of
    // commands. Once we have saved a snapshot, the log can drop those batches. We copy the values so that V8 can free
    // them.
    for (const [key, value] of store) store.set(key, detachedCopy(value));
    return [...store.keys()]
      .sort()
      .map((key) => formatField(key) + formatField(store.get(key) ?? ''))
      .join('');
  },
  load: (text) => new Map(parsePairs(text)),
};

function put(store: KeyValueStore, key: string, value: Word | undefined): string {
  if (typeof value !== 'string') return usage;
  if (value.length > valueLengthMax || key.length > valueLengthMax) return valueTooLong;
  store.set(detachedCopy(key), detachedCopy(value));
  return 'ok';
}

function append(store: KeyValueStore, key: string, text: Word | undefined): string {
  if (typeof text !== 'string') return usage;
  const value = (store.get(key) ?? '') + text;
  const result = put(store, key, value);
  return result === 'ok' ? results.textOf({ kind: 'value-appended', length: value.length }) : result;
}
