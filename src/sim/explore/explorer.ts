/**
 * What the model checker needs from a protocol. A protocol has this part in the file `lab/explore/explorer.ts` of its
 * folder, and a line in src/protocols/explorers.ts. All protocols use the same search.
 */
import type { PropertyName } from '../../checker/verdict/verdict.js';
import type { BugName } from '../../paxos/bugs.js';
import type { Counterexample } from './counterexample.js';
import type { SearchResult, StateSpace } from './search.js';
import { ownCommand } from '../../system/own-command.js';

/** `Bounds` keep the state space finite. They are plain data, so that they can be sent to worker threads. */
export type Explorer<Bounds extends object = object> = {
  /** Whether the options of `explore` ask for this protocol. */
  isAskedFor(options: ExploreOptions): boolean;
  /** For invalid options, or bugs that the search cannot find, returns an error text. */
  boundsOf(options: ExploreOptions, quirks: readonly BugName[]): Bounds | string;
  describeBounds(bounds: Bounds): string;
  stateSpaceOf(settings: SearchSettings<Bounds>): StateSpace;
  /** Returns the shortest sequence of steps that leads to a violation, or null if the search found no violation. */
  counterexampleOf(settings: SearchSettings<Bounds>, result: SearchResult): Counterexample | null;
};

export type SearchSettings<Bounds extends object = object> = {
  readonly bounds: Bounds;
  readonly quirks: readonly BugName[];
  /** The properties to check; null checks all. */
  readonly checkedProperties: readonly PropertyName[] | null;
};

/** The options as commander parses them. */
export type ExploreOptions = {
  readonly log?: true;
  readonly acceptors?: number;
  readonly proposers: number;
  readonly rounds: number;
  readonly crash: number;
  /** Number of learners, when single-decree Paxos is explored. */
  readonly learners?: number;
  readonly duplicate?: number | 'any';
  readonly timers?: number;
  readonly loss?: true;
  /** Number of slots, when a replicated log is explored. */
  readonly slots?: number;
  readonly catchUp?: number;
  readonly only?: PropertyName;
  /** The name of a broken version of Paxos, as the user typed it. It is not validated yet. */
  readonly quirk?: string;
  readonly statesMax?: number;
  readonly cores?: number;
  readonly out?: string;
};

/**
 * Deliberate bugs that the model checker cannot find. `answers-before-sync` is in node-runner.ts, which is outside the
 * model. `wiped-disk-votes` needs a wiped disk, and the model never wipes a disk.
 */
export const unexplorableBugs: readonly BugName[] = ['answers-before-sync', 'wiped-disk-votes'];

export const unexplorableBugText = (bug: BugName, reason: string): string =>
  `"explore" cannot find the bug "${bug}". The search ${reason}. ` +
  `To see an example of the bug, run "${ownCommand} gallery ${bug}"`;

export const perfectDisksReason = 'assumes that disks are never slow and never lose data';
