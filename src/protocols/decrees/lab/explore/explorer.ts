/** Sets up the model checker for single-decree Paxos. */
import { decreePropertyNames } from '../../check/property-sentences.js';
import { type BugName, bugsOf, isLogBug } from '../../../../paxos/bugs.js';
import {
  type ExploreOptions,
  type Explorer,
  perfectDisksReason,
  type SearchSettings,
  unexplorableBugs,
  unexplorableBugText,
} from '../../../../sim/explore/explorer.js';
import { type SingleDecreeFunctions, singleDecreeFunctions } from '../../core/machine.js';
import { describeSingleDecreeBounds, type SingleDecreeBounds } from './bounds.js';
import { findSingleDecreeCounterexample } from './counterexample.js';
import { createSingleDecreeWorld, singleDecreeStateSpaceOf, type SingleDecreeWorldOptions } from './world.js';

export const decreeExplorer: Explorer<SingleDecreeBounds> = {
  isAskedFor: ({ log }) => log !== true,
  boundsOf,
  describeBounds: describeSingleDecreeBounds,
  stateSpaceOf: (settings) => singleDecreeStateSpaceOf(createSingleDecreeWorld(worldOptionsOf(settings))),
  counterexampleOf: (settings, result) =>
    findSingleDecreeCounterexample(result, worldOptionsOf(settings), settings.quirks),
};

function boundsOf(options: ExploreOptions, quirks: readonly BugName[]): SingleDecreeBounds | string {
  const { acceptors = 3, proposers, learners = 0, rounds, duplicate = 0, crash, timers = 0, loss, only } = options;
  for (const [name, value] of [
    ['--slots', options.slots],
    ['--catch-up', options.catchUp],
  ] as const) {
    if (value !== undefined) return `${name} needs --log`;
  }
  if (only !== undefined && !decreePropertyNames.some((name) => name === only))
    return `the property "${only}" applies only to a replicated log; add --log to check it`;
  if (loss === true && duplicate === 'any')
    return 'leave out --loss: "--duplicate any" already includes the loss of messages';
  const ofLog = quirks.find(isLogBug);
  if (ofLog !== undefined) return `the bug "${ofLog}" occurs only in a replicated log; add --log to explore it`;
  const outside = quirks.find((name) => unexplorableBugs.includes(name));
  if (outside !== undefined) return unexplorableBugText(outside, perfectDisksReason);
  const counts = { proposers, acceptors, learners, rounds, timers };
  return { ...counts, duplicates: duplicate, crashes: crash, loss: loss === true };
}

/** The search runs the real protocol code, with the given bugs switched on. */
function worldOptionsOf({
  bounds,
  quirks,
  checkedProperties,
}: SearchSettings<SingleDecreeBounds>): SingleDecreeWorldOptions {
  const bugs = bugsOf(quirks);
  const core: SingleDecreeFunctions = {
    ...singleDecreeFunctions,
    create: (options) => singleDecreeFunctions.create({ ...options, bugs }),
  };
  return { core, bounds, usesSymmetryReduction: true, checkedProperties };
}
