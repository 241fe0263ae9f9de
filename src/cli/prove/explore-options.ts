/** Checks the options of `explore` and turns them into the bounds of an exploration. */
import type { BugName } from '../../paxos/bugs.js';
import { explorers } from '../../protocols/explorers.js';
import { labNamed } from '../../protocols/labs.js';
import type { Exploration } from '../../sim/explore/exploration.js';
import { type ExploreOptions, unexplorableBugText } from '../../sim/explore/explorer.js';
import { protocolOfBug } from '../../sim/gallery/broken-versions.js';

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
  return `${missed}. Search ${wider.join(', or ')}. To see the bug, run "paxos-tui gallery ${bug}"`;
}
