/** Classic bugs for synod.mjs. A half fix handles the case that a search finds first, and leaves others open. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

type Bug = {
  readonly name: string;
  readonly correct: string;
  readonly buggy: string;
  readonly halfFixed?: string;
  /** The first seeds that fail with the bug, and with its half fix. */
  readonly seeds: readonly number[];
};

export const synodBugs: readonly Bug[] = [
  {
    name: 'stale-promise',
    seeds: [55, 189],
    correct: 'm.ballot !== this.ballot',
    buggy: 'false',
    halfFixed: 'm.ballot === this.ballot - 10',
  },
  {
    name: 'own-value',
    seeds: [1, 12],
    correct: 'prior?.value',
    buggy: 'null',
    halfFixed: '[...this.promises.values()][0]?.value',
  },
  {
    name: 'broken-promise',
    seeds: [12, 51],
    correct: 'm.ballot < this.promised',
    buggy: 'false',
    halfFixed: 'm.ballot < this.promised && m.ballot >= this.promised - 2',
  },
  { name: 'lowest-vote', seeds: [12], correct: 'b.ballot - a.ballot', buggy: 'a.ballot - b.ballot' },
  { name: 'unsaved-promise', seeds: [792], correct: 'promised: this.promised, ', buggy: '' },
  { name: 'unsaved-vote', seeds: [10], correct: 'accepted: this.accepted, round', buggy: 'round' },
];

/** Returns the path of the file. */
export function writeSynod(folder: string, bug: Bug, version: Exclude<keyof Bug, 'name' | 'seeds'>): string {
  const text = readFileSync(new URL('synod.mjs', import.meta.url), 'utf8');
  if (!text.includes(bug.correct)) throw new Error(`synod.mjs lacks ${bug.correct}`);
  const file = join(folder, `${bug.name}-${version}.mjs`);
  writeFileSync(file, text.replace(bug.correct, bug[version] ?? bug.buggy));
  return file;
}
