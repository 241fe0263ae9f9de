/**
 * Random numbers from a seed. They are computed with 32-bit integers only, so that the same seed gives the same numbers
 * on every machine.
 */

export type Random = {
  /**
   * Returns an integer from `min` to `max`, inclusive. Always consumes exactly one random number. The modulo bias is
   * far too small to matter for simulated faults.
   */
  between(min: number, max: number): number;
  /** Returns an unsigned 32-bit integer. */
  next(): number;
};

/** Creates the generator sfc32 (small fast counting). Only the low 32 bits of the seed matter. */
export const seededRandom = (seed: number): Random => new Sfc32(seed);

/**
 * The sfc32 random number generator. With `reseed`, one instance can serve many seeds, such as one seed per message.
 */
export class Sfc32 implements Random {
  #a = 0;
  #b = 0;
  #c = 0;
  #counter = 0;

  constructor(seed: number) {
    this.reseed(seed);
  }

  reseed(seed: number): void {
    // The three state words are `hashNumbers(seed, n)` for n = 1, 2, 3. We inline the hash for speed, since we reseed
    // for every message.
    const first = murmurMix(0, seed);
    this.#a = murmurFinalize(murmurMix(first, 1), 2) | 0;
    this.#b = murmurFinalize(murmurMix(first, 2), 2) | 0;
    this.#c = murmurFinalize(murmurMix(first, 3), 2) | 0;
    this.#counter = 1;
  }

  between(min: number, max: number): number {
    if (!(Number.isInteger(min) && Number.isInteger(max) && min <= max)) {
      throw new RangeError(`cannot pick a random integer between ${min} and ${max}`);
    }
    const span = max - min + 1;
    // `>>> 0` keeps the `%` in integer arithmetic, which is ten times as fast as floating point.
    return min + (span < 2 ** 32 ? this.next() % (span >>> 0) : this.next());
  }

  next(): number {
    const b = this.#b;
    const c = this.#c;
    const drawn = (((this.#a + b) | 0) + this.#counter) | 0;
    this.#counter = (this.#counter + 1) | 0;
    this.#a = b ^ (b >>> 9);
    this.#b = (c + (c << 3)) | 0;
    this.#c = (rotateLeft(c, 21) + drawn) | 0;
    return drawn >>> 0;
  }
}

/** Hashes all the numbers together (MurmurHash3 of their low 32 bits). Returns an unsigned 32-bit integer. */
export function hashNumbers(...numbers: number[]): number {
  let hash = 0;
  for (const number of numbers) hash = murmurMix(hash, number);
  return murmurFinalize(hash, numbers.length);
}

function murmurMix(hash: number, number: number): number {
  const next = hash ^ Math.imul(rotateLeft(Math.imul(number, 0xcc9e2d51), 15), 0x1b873593);
  return (Math.imul(rotateLeft(next, 13), 5) + 0xe6546b64) | 0;
}

function murmurFinalize(hash: number, count: number): number {
  let last = hash ^ (count * 4);
  last = Math.imul(last ^ (last >>> 16), 0x85ebca6b);
  last = Math.imul(last ^ (last >>> 13), 0xc2b2ae35);
  return (last ^ (last >>> 16)) >>> 0;
}

const rotateLeft = (word: number, by: number): number => (word << by) | (word >>> (32 - by));
