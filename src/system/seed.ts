/** The range of seeds, and the seed of a live run for which the user names none. */
import { randomInt } from 'node:crypto';
import { UserCodeError } from '../paxos/user-error.js';

export const seedMax = 2 ** 32 - 1;

export const isSeedText = (text: string): boolean => /^\d{1,10}$/.test(text) && Number(text) <= seedMax;

/** Returns PAXOS_SEED, or else a random seed. The variable lets a test suite fix the seed of every run that it starts. */
export function drawSeed({ PAXOS_SEED = '' } = process.env): number {
  if (PAXOS_SEED === '') return randomInt(seedMax + 1);
  if (isSeedText(PAXOS_SEED)) return Number(PAXOS_SEED);
  throw new UserCodeError(
    `PAXOS_SEED: expected a whole number from 0 to ${seedMax}, found ${JSON.stringify(PAXOS_SEED)}; correct it, or unset it`,
  );
}
