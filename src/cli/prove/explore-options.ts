/** Checks the options of `explore` and turns them into the bounds of an exploration. */
import type { BugName } from '../../paxos/bugs.js';
import { singleDecreeBoundsMax } from '../../protocols/decrees/lab/explore/bounds.js';
import { explorers } from '../../protocols/explorers.js';
import { labNamed } from '../../protocols/labs.js';
import type { Exploration } from '../../sim/explore/exploration.js';
import { type ExploreOptions, unexplorableBugText } from '../../sim/explore/explorer.js';
import { protocolOfBug } from '../../sim/gallery/broken-versions.js';
import { ownCommand } from '../../system/own-command.js';

/** What --crash and --timers may say, and what holds without them, depends on whether a file is explored. */
export type TypedExploreOptions = Omit<ExploreOptions, 'crash' | 'timers'> & {
  readonly crash?: number;
  readonly timers?: readonly string[];
  readonly timeLimit?: number;
};

export const fileBoundsMax = { timeouts: 999, timerNames: 20 } as const;

const isCountUpTo = (text: string, max: number): boolean => /^\d{1,10}$/.test(text) && Number(text) <= max;

/** Returns the options for one of our own protocols, or an error text. */
export function exploreOptionsOf({ crash = 0, timers = [], ...others }: TypedExploreOptions): ExploreOptions | string {
  const { timers: max } = singleDecreeBoundsMax;
  const wrong = timers.find((text) => !isCountUpTo(text, max));
  if (wrong === undefined)
    return { ...others, crash, ...(timers.length === 0 ? {} : { timers: Number(timers.at(-1)) }) };
  const hint = wrong.includes('=') ? '. Only the timers of a protocol file have names' : '; see --help';
  return `--timers ${wrong}: expected a whole number from 0 to ${max}${hint}`;
}

/** Returns the bounds that are given for a protocol file, or an error text. */
export function givenBoundsOf({ crash, timers = [] }: TypedExploreOptions) {
  const { timeouts: max, timerNames } = fileBoundsMax;
  const timeoutsByName = new Map<string, number>();
  let timeouts: number | null = null;
  for (const text of timers) {
    const split = text.lastIndexOf('=');
    const count = text.slice(split + 1);
    if (!isCountUpTo(count, max))
      return `--timers ${text}: expected a whole number from 0 to ${max}, alone or after a name, as in election=2`;
    if (split < 0) timeouts = Number(count);
    else timeoutsByName.set(text.slice(0, split), Number(count));
  }
  if (timeoutsByName.size > timerNames)
    return `--timers: expected at most ${timerNames} names, found ${timeoutsByName.size}; bound all with one number`;
  return { crashes: crash ?? null, timeouts, timeoutsByName };
}

/** Returns what to explore. For invalid options, returns an error text. */
export function explorationOf(options: ExploreOptions, quirks: readonly BugName[]): Exploration | string {
  for (const bug of quirks) {
    const protocol = protocolOfBug(bug);
    if (!explorers.some((each) => each.protocol === protocol))
      return unexplorableBugText(bug, `does not cover ${labNamed(protocol).name.bare}, where this bug occurs`);
  }
  const explorer = explorers.find((each) => each.isAskedFor(options));
  if (explorer === undefined) return 'these options fit no protocol that "explore" covers';
  const bounds = explorer.boundsOf(options, quirks);
  if (typeof bounds === 'string') return bounds;
  const checkedProperties = options.only === undefined ? null : [options.only];
  return { protocol: explorer.protocol, bounds, quirks, checkedProperties };
}

/** The bugs that show only after a crash. */
const bugsAfterCrash: readonly BugName[] = ['forgets-promise', 'forgets-accepted', 'reuses-ballot'];

/** Says that a complete search did not show the bug, and how to widen the search. */
export function missedBugText(bug: BugName, { crash, rounds, duplicate, only, log }: ExploreOptions): string {
  const missed = `the bug "${bug}" did not show within these bounds`;
  if (crash === 0 && bugsAfterCrash.includes(bug))
    return `${missed}: it needs a crash, and none was allowed; add --crash 1`;
  const wider = [
    ...(only === undefined ? [] : ['without --only']),
    ...(rounds === 1 ? ['with --rounds 2'] : []),
    ...(log !== true && (duplicate ?? 0) === 0 ? ['with --duplicate 1'] : []),
    'with more nodes',
  ];
  return `${missed}. Search ${wider.join(', or ')}. To see the bug, run "${ownCommand} gallery ${bug}"`;
}
