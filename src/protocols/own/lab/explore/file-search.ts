/**
 * The search of a user's file, as `explore FILE` does it.
 *
 * At first any of a node's timers may fire next. That has the fewest states, and covers all delays. If the stage does
 * not confirm what is found that way, the search begins anew, with each node's timers in their order. A find that is
 * still not confirmed keeps its bounds from being complete, since a real run might reach the same state.
 */
import { getOrAdd } from '../../../../collections/update.js';
import { type Find, isWithin, RisingBounds, type Usage } from '../../../../sim/explore/rising-bounds.js';
import { assumptionsOf } from '../../core/assumptions.js';
import { crashedMaxOf } from '../protocol-faults.js';
import type { ProtocolSetup } from '../run-protocol.js';
import { type ClusterMove, ClusterSpace } from './cluster-space.js';
import { type FileBound, FileBounds, type GivenBounds } from './file-bounds.js';
import { type CodeWatch, NodeGraph, Unexplorable } from './node-graph.js';
import { type ReplayedFind, replayFind } from './replay-find.js';

export type CountedBound = FileBound & { readonly states: number };

export type SearchEvent =
  /** `states` takes time to count. */
  | { readonly type: 'bound'; readonly bound: FileBound; states(): number }
  /** Give these moves to `confirm`, outside the watchdog. */
  | { readonly type: 'find'; readonly find: Find; readonly moves: readonly ClusterMove[] }
  /** The search begins anew, with the timers in their order. */
  | { readonly type: 'timers-ordered'; readonly finding: string }
  | { readonly type: 'unexplorable'; readonly reason: string }
  /** Every state within the given bounds is visited. */
  | { readonly type: 'exhausted' };

/** So many finds may fail on the stage before the timers get their order. */
const looseFindsMax = 30;
/** After so many failures with one finding, only every so-manyth is played. */
const failedFindsMax = 100;

export class FileSearch {
  readonly graph: NodeGraph;
  readonly bounds: FileBounds;
  #space: ClusterSpace;
  #search: RisingBounds<ClusterMove>;
  #keepsTimerOrder = false;
  #finished: Usage[] = [];
  /** The bounds with a find that was not confirmed, each with the first finding. */
  #suspect = new Map<Usage, string>();
  #findCounts = new Map<string, number>();
  /** What was complete before the search began anew. */
  #before: { readonly bounds: readonly CountedBound[]; readonly states: number; readonly steps: number } = {
    bounds: [],
    states: 0,
    steps: 0,
  };
  #isExhausted = false;

  constructor(
    private readonly setup: ProtocolSetup,
    watch: CodeWatch,
    given: GivenBounds,
  ) {
    const { protocol } = setup;
    const mayCrash = crashedMaxOf(assumptionsOf(protocol), protocol.nodes) > 0;
    this.graph = new NodeGraph(protocol, watch);
    this.bounds = new FileBounds(mayCrash ? given : { ...given, crashes: 0 });
    this.#space = new ClusterSpace(protocol, this.graph, this.bounds, false);
    this.#search = new RisingBounds(this.#space);
  }

  get states(): number {
    return this.#before.states + this.#search.states;
  }

  get steps(): number {
    return this.#before.steps + this.#search.steps;
  }

  get depth(): number {
    return this.#search.depth;
  }

  get frontier(): number {
    return this.#search.frontier;
  }

  get presentBound(): FileBound {
    return this.bounds.boundOf(this.#search.usage);
  }

  /** The first finding that the stage has not confirmed, or null. */
  get unconfirmed(): string | null {
    return this.#suspect.values().next().value ?? null;
  }

  /** The properties that some state could have violated. */
  get checked(): readonly string[] {
    const { clients, invariants } = this.#space;
    return [
      ...(this.graph.hasDecided ? ['agreement'] : []),
      ...(invariants.checks.invariantNames.length > this.ineffectiveInvariants.length ? ['invariants'] : []),
      ...(clients.model !== null && clients.hasAnswered ? ['linearizability'] : []),
    ];
  }

  /** The invariants that returned nothing, or a string, where true or false was due. */
  get ineffectiveInvariants(): readonly string[] {
    return [...this.#space.invariants.checks.ineffective];
  }

  /** The invariant or the function of the model that is running, as after an interruption. */
  get runningCheck(): string | null {
    return this.#space.invariants.checks.runningCheck ?? this.#space.clients.model?.runningCall ?? null;
  }

  largestBounds(): readonly CountedBound[] {
    const unfinished = [...this.#search.unfinished, ...this.#suspect.keys(), ...this.#search.finished];
    const bounds = this.bounds.largest(this.#finished, [
      ...unfinished,
      ...this.#search.finds.map(({ usage }) => usage),
    ]);
    const now = bounds.map((bound) => ({ ...bound, states: this.#statesWithin(bound) }));
    const isLarger = ({ crashes, timeouts }: FileBound): boolean =>
      typeof timeouts === 'number' &&
      !now.some(
        (other) => other.crashes >= crashes && typeof other.timeouts === 'number' && other.timeouts >= timeouts,
      );
    return [...this.#before.bounds.filter(isLarger), ...now];
  }

  /** Does a little work, in which the user's code runs. Returns what the caller has to know of, or null. */
  advance(): SearchEvent | null {
    try {
      return this.#advance();
    } catch (error) {
      if (error instanceof Unexplorable) return { type: 'unexplorable', reason: error.message };
      throw error;
    }
  }

  /** Returns the run of the stage, if that fails too. */
  confirm({ find, moves }: SearchEvent & { type: 'find' }): ReplayedFind | null {
    const replayed = replayFind(this.setup, moves);
    if (replayed === null) getOrAdd(this.#suspect, find.usage, () => find.finding);
    return replayed;
  }

  #advance(): SearchEvent | null {
    const search = this.#search;
    const { unconfirmed } = this;
    const mayOrder = unconfirmed !== null && !this.#keepsTimerOrder && this.graph.hasRivalTimers;
    if (mayOrder && (this.#findCounts.get(unconfirmed) ?? 0) >= looseFindsMax) return this.#orderTimers(unconfirmed);
    const find = search.finds.shift();
    if (find !== undefined) return this.#eventOf(find);
    const [usage] = search.finished;
    if (usage === undefined && !this.#isExhausted) {
      this.#isExhausted = !search.advance();
      return null;
    }
    if (this.graph.audit()) return null;
    if (mayOrder && (usage === undefined || this.#suspect.has(usage))) return this.#orderTimers(unconfirmed);
    if (usage === undefined) return { type: 'exhausted' };
    search.finished.shift();
    if ([...this.#suspect.keys()].some((suspect) => isWithin(suspect, usage))) return null;
    this.#finished.push(usage);
    const bound = this.bounds.boundOf(usage);
    return { type: 'bound', bound, states: () => this.#statesWithin(bound) };
  }

  #eventOf(find: Find): SearchEvent | null {
    const count = (this.#findCounts.get(find.finding) ?? 0) + 1;
    this.#findCounts.set(find.finding, count);
    if (count <= failedFindsMax || count % failedFindsMax === 0 || !this.#suspect.has(find.usage))
      return { type: 'find', find, moves: this.#search.stepsTo(find) };
    return null;
  }

  #orderTimers(finding: string): SearchEvent {
    this.#before = { bounds: this.largestBounds(), states: this.states, steps: this.steps };
    this.#keepsTimerOrder = true;
    this.#isExhausted = false;
    this.#finished = [];
    this.#suspect = new Map();
    this.#findCounts = new Map();
    this.#space = new ClusterSpace(this.setup.protocol, this.graph, this.bounds, true);
    this.#search = new RisingBounds(this.#space);
    return { type: 'timers-ordered', finding };
  }

  #statesWithin(bound: FileBound): number {
    return this.#search.statesWithin((usage) => this.bounds.includes(bound, usage));
  }
}
