/**
 * The disk of a user's node. `save` replaces all data, but only what has changed is written, so that a recording grows
 * with a log, and not with its square.
 *
 * User data has no record type of its own, and is stored in `log-snapshot` records. The one with slot 0 holds the whole
 * JSON, and comes in a checkpoint. Those with the slots 1, 2, ... each hold a `TextChange`, as JSON.
 */
import type { Slot } from '../../../paxos/ballot.js';
import type { Effect, PersistRecord } from '../../../paxos/effect.js';
import { changeBetween, textAfter } from './text-change.js';

/** Shorter data is always written whole. */
const changedLengthMin = 256;
/** Bounds the work of a restart, and the list of records that it reports. */
const changesMax = 1_000;

export class SavedData {
  /** The data as JSON. Null if nothing was saved. */
  #json: string | null = null;
  #changeCount = 0;
  #changesLength = 0;
  #parsed: { readonly value: unknown } | null = null;

  constructor(recovered: readonly PersistRecord[] = []) {
    for (const record of recovered) {
      if (record.type !== 'log-snapshot') continue;
      const { slot, text } = record;
      this.#note(dataAfter(this.#json ?? '', record), slot, text);
    }
  }

  get json(): string | null {
    return this.#json;
  }

  /** Returns a new copy of the data, or undefined if nothing was saved. */
  read(): unknown {
    return this.#json === null ? undefined : JSON.parse(this.#json);
  }

  /** The data for those who only look at it. They share one copy. */
  get value(): unknown {
    this.#parsed ??= { value: this.read() };
    return this.#parsed.value;
  }

  /** Takes the effect of a `save` that is sure to be carried out, and returns the effect that writes it. */
  write(whole: Effect): Effect {
    const before = this.#json;
    const json = writtenText(whole);
    if (json === null) return whole;
    const isChange = before !== null && json.length >= changedLengthMin && this.#changeCount < changesMax;
    const text = isChange ? JSON.stringify(changeBetween(before, json)) : json;
    if (this.#changesLength + text.length >= json.length) {
      this.#note(json, 0, json);
      return whole;
    }
    this.#note(json, this.#changeCount + 1, text);
    return { type: 'persist', record: snapshotOf(this.#changeCount, text) };
  }

  #note(json: string, changeCount: number, written: string): void {
    this.#json = json;
    this.#parsed = null;
    this.#changeCount = changeCount;
    this.#changesLength = changeCount === 0 ? 0 : this.#changesLength + written.length;
  }
}

const snapshotOf = (slot: number, text: string) =>
  ({ type: 'log-snapshot', slot: slot as Slot, digest: 0, text }) as const;

export const wholeSave = (json: string): Effect => ({
  type: 'persist',
  record: { type: 'checkpoint', records: [snapshotOf(0, json)] },
});

/** The records of a disk that holds this JSON, or nothing. */
export const recordsOfDisk = (json: string | null): readonly PersistRecord[] =>
  json === null ? [] : [snapshotOf(0, json)];

/** Returns the data as JSON after this record is written. */
export function dataAfter(json: string, record: PersistRecord): string {
  if (record.type !== 'log-snapshot') return json;
  return record.slot === 0 ? record.text : textAfter(json, JSON.parse(record.text));
}

/** Returns the record with the data, or with its change. Null if the effect writes nothing. */
export function writtenRecord(effect: Effect): (PersistRecord & { readonly type: 'log-snapshot' }) | null {
  if (effect.type !== 'persist') return null;
  const [record] = effect.record.type === 'checkpoint' ? effect.record.records : [effect.record];
  return record?.type === 'log-snapshot' ? record : null;
}

export const writtenText = (effect: Effect): string | null => writtenRecord(effect)?.text ?? null;
