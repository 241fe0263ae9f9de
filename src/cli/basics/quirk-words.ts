/** Parses `--quirk`, which switches on a deliberate bug in Paxos. Warns the user at the start of a run with a bug. */
import { type BugName, bugNames } from '../../paxos/bugs.js';
import { didYouMean } from '../../views/words/nearest.js';
import { printNotice } from './say.js';
import { ownCommand } from '../../system/own-command.js';

export const findBug = (text: string): BugName | undefined => bugNames.find((known) => known === text);

/** Converts names to bugs. If a name is unknown, returns an error message. */
export function parseBugNames(names: readonly string[]): readonly BugName[] | string {
  const stranger = names.find((name) => findBug(name) === undefined);
  return stranger === undefined ? names.flatMap((name) => findBug(name) ?? []) : unknownBugText(stranger);
}

export const unknownBugText = (name: string): string =>
  `there is no broken version named "${name}"` +
  `${didYouMean(name, bugNames) || `; run "${ownCommand} gallery" for a list`}`;

/** Warns the user if the run has deliberate bugs switched on. */
export function reportBugs(quirks: readonly BugName[]): void {
  if (quirks.length > 0) printNotice(`this Paxos is broken on purpose: ${quirks.join(', ')}`);
}
