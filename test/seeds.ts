/**
 * Gives tests their seeds. The suites always try the same ones. `npm run fuzz` adds a random offset to them, a new one
 * in each round.
 *
 *     test.each(testSeeds(5))('a rule holds (seed %i)', (seed) => check(seed));
 *     test('a rule holds', () => { for (const seed of testSeeds(20)) check(seed); });
 *
 * The fuzzer repeats a test that has its seed in its name, or reads seeds while it or its `beforeAll` runs. Such a test
 * must pass with every seed. A seed that was chosen for what it shows is written as a plain number.
 */
import { isSeedText } from '../src/system/seed.js';

/** True in `test:long`, which adds what more seeds cannot replace, such as an exhaustive search. */
export const isLong = process.env.PAXOS_TUI_LONG !== undefined;

/** True under fresh seeds. A few of those may miss a rare case, so a test must not demand that they meet it. */
export const isFuzzing = process.env.PAXOS_TUI_FUZZ !== undefined;

let readCount = 0;

/** Returns `usual`, or a fresh seed in its place. */
export function testSeed(usual = 1): number {
  const offset = process.env.PAXOS_TUI_FUZZ ?? '0';
  if (!isSeedText(offset))
    throw new Error(`PAXOS_TUI_FUZZ: expected a whole number, found "${offset}"; correct it, or unset it`);
  readCount++;
  return usual + Number(offset);
}

/** Returns the listed seeds, or so many from `first` on, or as many fresh ones in their place. */
export function testSeeds(usual: number | readonly number[], first = 1): readonly number[] {
  const listed = typeof usual === 'number' ? Array.from({ length: usual }, (_, index) => first + index) : usual;
  const seeds = listed.map((seed) => testSeed(seed));
  // Several tests may share one list, and the fuzzer has to know which.
  return new Proxy(seeds, {
    get(list, key) {
      readCount++;
      return Reflect.get(list, key);
    },
  });
}

/** Grows whenever a seed is read. */
export const seedReadCount = (): number => readCount;
