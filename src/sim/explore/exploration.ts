/** One run of the model checker, carried out by its protocol's `Explorer`. */
import { explorers } from '../../protocols/explorers.js';
import type { Protocol } from '../../protocols/layouts.js';
import type { Counterexample } from './counterexample.js';
import type { Explorer, SearchSettings } from './explorer.js';
import type { SearchResult, StateSpace } from './search.js';

/** Plain data, so that it can be sent to worker threads. */
export type Exploration = SearchSettings & { readonly protocol: Protocol };

function explorerOf({ protocol }: Exploration): Explorer {
  const explorer = explorers.find((each) => each.protocol === protocol);
  if (explorer === undefined) throw new RangeError(`"explore" does not cover the protocol "${protocol}"`);
  return explorer;
}

export const stateSpaceFor = (exploration: Exploration): StateSpace =>
  explorerOf(exploration).stateSpaceOf(exploration);

export const findCounterexample = (exploration: Exploration, result: SearchResult): Counterexample | null =>
  explorerOf(exploration).counterexampleOf(exploration, result);

export const describeExplorationBounds = (exploration: Exploration): string =>
  explorerOf(exploration).describeBounds(exploration.bounds);
