/** Sets up the model checker for single-decree Paxos or for a replicated log. Both use the same search. */
import type { PropertyName } from '../../checker/verdict/verdict.js';
import { logNodeFunctions } from '../../protocols/log/core/replica.js';
import { type BugName, bugsOf } from '../../paxos/bugs.js';
import { describeSingleDecreeBounds, type SingleDecreeBounds } from '../../protocols/decrees/lab/explore/bounds.js';
import {
  type Counterexample,
  counterexampleOf,
  retraceTrail,
} from '../../protocols/decrees/lab/explore/counterexample.js';
import { describeLogBounds, type LogBounds } from '../../protocols/log/lab/explore/bounds.js';
import { findLogCounterexample } from '../../protocols/log/lab/explore/counterexample.js';
import { createLogWorld, logStateSpaceOf, type LogWorldOptions } from '../../protocols/log/lab/explore/world.js';
import type { SearchResult, StateSpace } from './search.js';
import {
  type SingleDecreeWorldOptions,
  createSingleDecreeWorld,
  singleDecreeStateSpaceOf,
} from '../../protocols/decrees/lab/explore/world.js';
import { singleDecreeFunctions, type SingleDecreeFunctions } from '../../protocols/decrees/core/machine.js';

/** The settings of one run of the model checker. They are plain data, so that they can be sent to worker threads. */
export type Exploration = {
  readonly subject:
    | { readonly type: 'decree'; readonly bounds: SingleDecreeBounds }
    | { readonly type: 'log'; readonly bounds: LogBounds };
  readonly quirks: readonly BugName[];
  /** The properties to check; null checks all. */
  readonly checkedProperties: readonly PropertyName[] | null;
};

export function stateSpaceFor({ subject, quirks, checkedProperties }: Exploration): StateSpace {
  return subject.type === 'log'
    ? logStateSpaceOf(createLogWorld(logWorldOptions(subject.bounds, quirks, checkedProperties)))
    : singleDecreeStateSpaceOf(
        createSingleDecreeWorld(singleDecreeWorldOptions(subject.bounds, quirks, checkedProperties)),
      );
}

/** Returns the shortest sequence of steps that leads to a violation, or null if the search found no violation. */
export function findCounterexample(
  { subject, quirks, checkedProperties }: Exploration,
  result: SearchResult,
): Counterexample | null {
  return subject.type === 'log'
    ? findLogCounterexample(result, logWorldOptions(subject.bounds, quirks, checkedProperties), quirks)
    : findSingleDecreeCounterexample(
        result,
        singleDecreeWorldOptions(subject.bounds, quirks, checkedProperties),
        quirks,
      );
}

/** Returns the shortest sequence of steps that leads to a violation, or null if the search found no violation. */
export function findSingleDecreeCounterexample(
  { end }: SearchResult,
  options: SingleDecreeWorldOptions,
  quirks: readonly BugName[],
): Counterexample | null {
  if (end.state !== 'violated') return null;
  const world = createSingleDecreeWorld(options);
  const { steps, findings } = retraceTrail(world, [...end.trail, end.violatingStep.to]);
  const { configuration } = world;
  const { core, bounds } = options;
  return counterexampleOf({ core, configuration, bounds, quirks, findings, steps });
}

export const describeExplorationBounds = ({ subject }: Exploration): string =>
  subject.type === 'log' ? describeLogBounds(subject.bounds) : describeSingleDecreeBounds(subject.bounds);

const singleDecreeWorldOptions = (
  bounds: SingleDecreeBounds,
  quirks: readonly BugName[],
  checkedProperties: readonly PropertyName[] | null,
): SingleDecreeWorldOptions => ({ core: coreWithBugs(quirks), bounds, usesSymmetryReduction: true, checkedProperties });

const logWorldOptions = (
  bounds: LogBounds,
  quirks: readonly BugName[],
  checkedProperties: readonly PropertyName[] | null,
): LogWorldOptions => ({
  core: logNodeFunctions,
  bugs: bugsOf(quirks),
  bounds,
  usesSymmetryReduction: true,
  checkedProperties,
});

// The real protocol code, with the given bugs switched on.

function coreWithBugs(named: readonly BugName[]): SingleDecreeFunctions {
  const bugs = bugsOf(named);
  return { ...singleDecreeFunctions, create: (options) => singleDecreeFunctions.create({ ...options, bugs }) };
}
