/** Hashes a whole trace to 64 bits, to compare two runs of a seed. Only integer arithmetic is used. */
import { withoutPrints } from '../../paxos/printed-lines.js';
import { toReleasedRecord } from '../../schema/released-names.js';
import type { TraceRecord } from '../../schema/trace.js';
import { withoutNarration } from '../../schema/preset.js';

export type TraceHash = {
  fold(record: TraceRecord): void;
  /** Returns 16 hexadecimal digits. */
  digest(): string;
};

const hashPrimes = [0x01000193, 0x85ebca6b] as const;
/** A tag that is hashed before each value, so that 1, "1", [1] and { 1: ... } have different hashes. */
const typeTags = { null: 1, false: 2, true: 3, integer: 4, fraction: 5, text: 6, list: 7, object: 8, end: 9 } as const;

/**
 * Hashes a trace to 64 bits, using two 32-bit FNV-1a hashes with different constants. Each record is hashed as it would
 * appear in a recording, but without its field names. The names follow from the record's type, and hashing them would
 * take a quarter of the simulation's time.
 */
export function createTraceHash(): TraceHash {
  const hash = new TwoLaneHash();
  return {
    fold: (record) => hash.addValue(toReleasedRecord(withoutCircumstances(record))),
    digest: () => hash.digest(),
  };
}

/**
 * Removes the build id (`core`), the preset's folder, captions and replaced title, printed lines, and what a crash has
 * cut off: none makes it another run.
 */
function withoutCircumstances(record: TraceRecord): TraceRecord {
  if (record.kind === 'step') {
    const effects = withoutPrints(record.effects);
    if (effects === record.effects && record.cutOff === undefined) return record;
    const { cutOff: _cutOff, ...done } = record;
    return { ...done, effects };
  }
  if (record.kind !== 'run') return record;
  const { core: _core, ...rest } = record;
  const { writtenTitle, ...preset } = withoutNarration(rest.preset);
  return {
    ...rest,
    preset: { ...preset, title: writtenTitle ?? preset.title, name: preset.name.replace(/^.*[\\/]/s, '') },
  };
}

class TwoLaneHash {
  #first = 0x811c9dc5 | 0;
  #second = 0x9e3779b9 | 0;

  digest(): string {
    return hexOfLane(this.#first) + hexOfLane(this.#second);
  }

  addValue(value: unknown): void {
    if (typeof value === 'string') this.#text(value);
    else if (typeof value === 'number') this.#number(value);
    else if (typeof value === 'boolean') this.#word(value ? typeTags.true : typeTags.false);
    else if (value === null) this.#word(typeTags.null);
    else if (Array.isArray(value)) this.#list(value);
    else if (typeof value === 'object') this.#object(value);
  }

  #object(object: object): void {
    this.#word(typeTags.object);
    for (const name in object) this.addValue(object[name as keyof typeof object]);
    this.#word(typeTags.end);
  }

  #list(list: readonly unknown[]): void {
    this.#word(typeTags.list);
    this.#word(list.length);
    for (const item of list) this.addValue(item);
  }

  #number(number: number): void {
    const whole = Math.floor(number);
    const isInteger = whole === number;
    this.#word(isInteger ? typeTags.integer : typeTags.fraction);
    this.#word(whole);
    if (whole !== (whole | 0)) this.#word(Math.floor(whole / 2 ** 32));
    if (!isInteger) this.#word(Math.floor((number - whole) * 2 ** 32));
  }

  #text(text: string): void {
    this.#word(typeTags.text + (text.length << 4));
    let first = this.#first;
    let second = this.#second;
    for (let place = 0; place < text.length; place++) {
      const code = text.charCodeAt(place);
      first = Math.imul(first ^ code, hashPrimes[0]);
      second = Math.imul((second ^ (first >>> 15)) + code, hashPrimes[1]);
    }
    this.#first = first;
    this.#second = second;
  }

  #word(word: number): void {
    this.#first = Math.imul(this.#first ^ word, hashPrimes[0]);
    this.#second = Math.imul((this.#second ^ (this.#first >>> 15)) + word, hashPrimes[1]);
  }
}

const hexOfLane = (lane: number): string => (lane >>> 0).toString(16).padStart(8, '0');
