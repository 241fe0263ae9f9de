/**
 * A search that raises its own bounds. Some steps use up a resource, such as crashes. The states that runs reach with
 * the same use of each resource form a layer. Each layer is a shard of the breadth-first search, and begins with the
 * states that such steps reach from the layers below it. A state is left out if a run with no greater use has reached
 * it, so raising a bound repeats no work.
 *
 * The layer with the least work behind it goes on first, so cheap bounds are completed first. Most bugs need a little
 * of several resources, so a layer that uses much, above all of one, gets a smaller share of the work. So does a layer
 * above an unfinished one, which cannot wait, since the one below may never end.
 */
import { maxOf } from '../../collections/long-lists.js';
import { getOrAdd, retainItems } from '../../collections/update.js';
import {
  createPairMap,
  createVectorList,
  drainVectors,
  finishHash,
  hashVector,
  pushNumber,
  pushVector,
  type VectorList,
} from './intern.js';
import { createShard, createVisitedStates, type Fingerprint, type SearchShard } from './search.js';

/** How much of each resource a run has used, or may use. A missing entry is 0. */
export type Usage = readonly number[];

/** In place of a resource, for the steps that use none. Resources count from 0 to 30. */
export const noResource = -1;

/** The array is reused, so copy it to keep it. */
export type Reach = (next: Int32Array) => void;

export type ResourceSpace<Step> = {
  readonly numbersPerState: number;
  /** Calls `reach` with the initial state of this number. Returns false if there are not so many. */
  start(index: number, reach: Reach): boolean;
  /** Calls `reach` for each step that uses the resource. Returns a bit for each resource that some step would use. */
  expand(state: Int32Array, resource: number, reach: Reach): number;
  /** Within `reach`: names what the step violates, or returns null. `isNew` is false if the state was reached before. */
  findingOf(next: Int32Array, isNew: boolean): string | null;
  /** Within `reach`: what has happened in the step. */
  stepsTaken(): readonly Step[];
  /** Whether the bounds that must not be raised allow this use. */
  allows(usage: Usage): boolean;
  /** The work that the space has done besides its steps, counted in steps of the same cost. */
  extraWork(): number;
};

/** A step that violates something. The search does not go on behind it. */
export type Find = {
  readonly finding: string;
  readonly usage: Usage;
  /** Null if an initial state is at fault. */
  readonly from: Fingerprint | null;
  readonly to: Fingerprint;
};

/** `at` is how far the states that the layer below has kept are read. */
type Source = { readonly layer: Layer; readonly resource: number; at: number };

type Layer = {
  readonly id: number;
  readonly usage: Usage;
  readonly sum: number;
  /** How many times its work counts. */
  readonly weight: number;
  /** Makes the layer's fingerprints its own, since a state has another parent in each layer. */
  readonly salt: number;
  readonly sources: Source[];
  /** By resource. Null if the given bounds forbid that layer. */
  readonly above: (Layer | null | undefined)[];
  /** The states with a step into a layer above, each followed by the bits of those resources, and by its depth. */
  kept: VectorList | null;
  shard: SearchShard | null;
  waitingStates: number;
  depth: number;
  work: number;
  /** The work of the finished layers below, along the costliest way. */
  workBelow: number;
  /** How many unfinished layers lie below, along the longest way. */
  height: number;
  isFinished: boolean;
};

/** The layers in which a state was reached, and how many states have just these. */
type LayerSet = { readonly layers: readonly Layer[]; states: number };

/** One call of `advance` stays short, so that the caller can watch the time. */
const statesPerAdvance = 32;
/** Work is counted in steps. A layer keeps its turn for so many. */
const workPerTurn = 20_000;
/** A layer above an unfinished one begins once that has done several times this work. */
const headStart = 500_000;
/** A small layer above a large one should not wait until all others have caught up. */
const shareOfWorkBelow = 1 / 4;
/** For each unfinished layer below it, the work of a layer counts so many times more. */
const slowdownPerHeight = 3;

export const isWithin = (usage: Usage, bound: Usage): boolean =>
  usage.every((used, resource) => used <= (bound[resource] ?? 0));

export class RisingBounds<Step> {
  /** The number of different states. */
  states = 0;
  steps = 0;
  /** The most steps that lead to an expanded state. */
  depth = 0;
  /** The caller takes these out. */
  readonly finds: Find[] = [];
  /** The bounds within which every state was visited, in the order of their completion. The caller takes these out. */
  readonly finished: Usage[] = [];
  readonly #visited = createVisitedStates();
  readonly #layers = new Map<string, Layer>();
  /** The unfinished layers, each after those below it. */
  readonly #open: Layer[] = [];
  readonly #sets: LayerSet[] = [{ layers: [], states: 0 }];
  readonly #setIds = new Map<string, number>();
  readonly #setsByState = createPairMap();
  readonly #setsWithLayer = createPairMap();
  readonly #hash = new Int32Array(2);
  readonly #parent = new Int32Array(2);
  readonly #scratch: Int32Array;
  readonly #batch = createVectorList();
  readonly #first: Layer;
  #layer: Layer;
  #turnEnd = 0;
  /** Null once all initial states are taken. */
  #nextStart: number | null = 0;

  constructor(private readonly space: ResourceSpace<Step>) {
    this.#scratch = new Int32Array(space.numbersPerState);
    this.#first = this.#layerOf([]);
    this.#layer = this.#first;
  }

  /** The bounds that the search is working on. */
  get usage(): Usage {
    return this.#layer.usage;
  }

  /** The known states that are not expanded yet. */
  get frontier(): number {
    return this.#open.reduce((sum, { waitingStates }) => sum + waitingStates, 0);
  }

  /** Every state is visited within a bound, unless it includes one of these. */
  get unfinished(): readonly Usage[] {
    return this.#open.map(({ usage }) => usage);
  }

  /** Does a little work. Returns false if none is left. */
  advance(): boolean {
    if (this.#layer.work >= this.#turnEnd || !this.#hasWork(this.#layer)) {
      const next = this.#nextLayer();
      if (next === null) return false;
      this.#layer = next;
      this.#turnEnd = next.work + workPerTurn;
    }
    const layer = this.#layer;
    const workBefore = this.steps + this.space.extraWork();
    layer.shard ??= this.#shardOf(layer);
    const hasPulled = this.#pull(layer);
    const batches = this.#batch.length === 0 ? [] : [{ definitions: null, states: drainVectors(this.#batch) }];
    const result = layer.shard.runTask({ type: 'expand', batches, statesMax: hasPulled ? 0 : statesPerAdvance });
    layer.waitingStates = result.unexpandedStates + result.nextDepthStates;
    if (!hasPulled && result.unexpandedStates === 0) {
      layer.shard.runTask({ type: 'descend' });
      layer.depth++;
    }
    layer.work += 1 + this.steps + this.space.extraWork() - workBefore;
    return true;
  }

  /** The number of states that runs reach with a use that `isAllowed`. */
  statesWithin(isAllowed: (usage: Usage) => boolean): number {
    const within = this.#sets.filter(({ layers }) => layers.some(({ usage }) => isAllowed(usage)));
    return within.reduce((sum, { states }) => sum + states, 0);
  }

  /** Takes the steps again that lead to the find. */
  stepsTo({ from, to }: Find): readonly Step[] {
    const trail = [to];
    for (let state = from; state !== null;) {
      trail.push(state);
      const parent = this.#visited.parentOf(state[0], state[1]);
      state = parent?.[0] === state[0] && parent[1] === state[1] ? null : parent;
    }
    const steps: (readonly Step[])[] = [];
    let at: { readonly state: Int32Array; readonly layer: Layer } | null = null;
    for (let wanted = trail.pop(); wanted !== undefined; wanted = trail.pop()) {
      const [a, b] = wanted;
      const found: { readonly state: Int32Array; readonly layer: Layer }[] = [];
      const lookIn = (layer: Layer) => (next: Int32Array) => {
        this.#fingerprint(next, layer, this.#hash);
        if (found.length > 0 || this.#hash[0] !== a || this.#hash[1] !== b) return;
        if ((this.space.findingOf(next, true) !== null) !== (trail.length === 0)) return;
        found.push({ state: next.slice(), layer });
        steps.push(this.space.stepsTaken());
      };
      if (at === null) for (let index = 0; found.length === 0 && this.space.start(index, lookIn(this.#first));) index++;
      else
        for (const [index, layer] of [at.layer, ...at.layer.above].entries())
          if (layer) this.space.expand(at.state, index + noResource, lookIn(layer));
      // A check that gives another result this time leaves the run unfinished.
      if (found[0] === undefined) break;
      at = found[0];
    }
    return steps.flat();
  }

  #hasWork(layer: Layer): boolean {
    if (layer.waitingStates > 0 || (layer === this.#first && this.#nextStart !== null)) return true;
    return layer.sources.some(({ layer: { kept }, at }) => at < (kept?.length ?? 0));
  }

  #nextLayer(): Layer | null {
    let best: Layer | null = null;
    let leastWork = Number.POSITIVE_INFINITY;
    for (const layer of this.#open) {
      const below = layer.sources.map((source) => source.layer);
      layer.height = maxOf(
        below.map(({ isFinished, height }) => (isFinished ? 0 : height + 1)),
        0,
      );
      layer.workBelow = maxOf(
        below.map(({ isFinished, work, workBelow }) => workBelow + (isFinished ? work : 0)),
        0,
      );
      if (this.#hasWork(layer)) {
        const work =
          ((layer.workBelow * shareOfWorkBelow + layer.work) * layer.weight + headStart) *
          (1 + slowdownPerHeight * layer.height);
        if (best === null || work < leastWork) {
          best = layer;
          leastWork = work;
        }
      } else if (
        this.#open.every((other) => other === layer || other.isFinished || !isWithin(other.usage, layer.usage))
      )
        this.#finish(layer);
    }
    retainItems(this.#open, ({ isFinished }) => !isFinished);
    return best;
  }

  #finish(layer: Layer): void {
    layer.isFinished = true;
    layer.shard = null;
    this.finished.push(layer.usage);
    for (const { layer: below } of layer.sources)
      if (below.above.every((above) => above?.isFinished ?? true)) below.kept = null;
  }

  #shardOf(layer: Layer): SearchShard {
    const lastFingerprint = new Int32Array(2);
    let keep: (next: Int32Array, findings: readonly never[]) => void = () => {};
    let successor: Int32Array | null = null;
    const reach: Reach = (next) => {
      successor = next;
      if (this.#admit(next, false)) keep(next, noFindings);
    };
    const space = {
      numbersPerState: this.space.numbersPerState,
      lastFingerprint,
      fingerprint: (state: Int32Array) => {
        // A successor has just been hashed.
        if (state !== successor) hashVector(state, this.#hash);
        lastFingerprint[0] = (this.#hash[0] ?? 0) ^ layer.salt;
        lastFingerprint[1] = this.#hash[1] ?? 0;
      },
      expand: (state: Int32Array, _: number, visit: typeof keep) => {
        keep = visit;
        this.depth = Math.max(this.depth, layer.depth - 1);
        this.#parent[0] = lastFingerprint[0] ?? 0;
        this.#parent[1] = lastFingerprint[1] ?? 0;
        this.#keepForAbove(layer, state, this.space.expand(state, noResource, reach));
      },
      canonicalize() {},
      // All layers are searched in one thread, so their states need no definitions.
      createStateSender: () => (states: Int32Array) => ({ definitions: null, states }),
      createStateReceiver: () => () => {},
    };
    return createShard(space, 0, 1, this.#visited);
  }

  /** Puts states into the batch that enter the layer at its present depth. Returns false if none was left to look at. */
  #pull(layer: Layer): boolean {
    const { numbersPerState } = this.space;
    if (layer === this.#first && this.#nextStart !== null) {
      this.#nextStart = this.space.start(this.#nextStart, this.#enterFirst) ? this.#nextStart + 1 : null;
      return true;
    }
    let left = statesPerAdvance;
    for (const source of layer.sources) {
      const { kept } = source.layer;
      for (; kept !== null && left > 0 && source.at < kept.length; source.at += numbersPerState + 2) {
        const end = source.at + numbersPerState;
        if ((kept.numbers[end + 1] ?? 0) > layer.depth) break;
        if (((kept.numbers[end] ?? 0) & (1 << source.resource)) === 0) continue;
        for (let part = 0; part < numbersPerState; part++) this.#scratch[part] = kept.numbers[source.at + part] ?? 0;
        this.#fingerprint(this.#scratch, source.layer, this.#parent);
        this.space.expand(this.#scratch, source.resource, this.#enter);
        left--;
      }
    }
    return left < statesPerAdvance;
  }

  /** An initial state is its own parent. */
  readonly #enterFirst: Reach = (next) => {
    this.#fingerprint(next, this.#first, this.#parent);
    this.#enter(next, true);
  };

  readonly #enter = (next: Int32Array, isInitial = false): void => {
    if (!this.#admit(next, isInitial)) return;
    pushVector(this.#batch, next, 0, next.length);
    pushNumber(this.#batch, (this.#hash[0] ?? 0) ^ this.#layer.salt);
    pushNumber(this.#batch, this.#hash[1] ?? 0);
    pushVector(this.#batch, this.#parent, 0, 2);
  };

  /** Returns whether the present layer has to visit the state. Leaves the state's hash in `#hash`. */
  #admit(next: Int32Array, isInitial: boolean): boolean {
    this.steps++;
    const layer = this.#layer;
    hashVector(next, this.#hash);
    const a = this.#hash[0] ?? 0;
    const b = this.#hash[1] ?? 0;
    const before = Math.max(0, this.#setsByState.get(a, b));
    const after = this.#setWith(before, layer);
    const finding = this.space.findingOf(next, before === 0);
    if (finding !== null) {
      const from: Fingerprint | null = isInitial ? null : [this.#parent[0] ?? 0, this.#parent[1] ?? 0];
      this.finds.push({ finding, usage: layer.usage, from, to: [a ^ layer.salt, b] });
    }
    if (finding !== null || after === before) return false;
    this.#setsByState.add(a, b, after);
    (this.#sets[before] as LayerSet).states--;
    (this.#sets[after] as LayerSet).states++;
    if (before === 0) this.states++;
    return true;
  }

  /** Returns `set` itself if one of its layers uses no more than `layer`. */
  #setWith(set: number, layer: Layer): number {
    const known = this.#setsWithLayer.get(set, layer.id);
    if (known >= 0) return known;
    const before = this.#sets[set]?.layers ?? [];
    const layers = [...before.filter(({ usage }) => !isWithin(layer.usage, usage)), layer].sort((x, y) => x.id - y.id);
    const grown = before.some(({ usage }) => isWithin(usage, layer.usage))
      ? set
      : getOrAdd(this.#setIds, `${layers.map(({ id }) => id)}`, () => this.#sets.push({ layers, states: 0 }) - 1);
    this.#setsWithLayer.add(set, layer.id, grown);
    return grown;
  }

  #keepForAbove(layer: Layer, state: Int32Array, resources: number): void {
    let isWanted = false;
    for (let resource = 0; resources >> resource !== 0; resource++) {
      if ((resources & (1 << resource)) === 0) continue;
      if (layer.above[resource] === undefined) layer.above[resource] = this.#layerAbove(layer, resource);
      isWanted ||= layer.above[resource] !== null;
    }
    if (!isWanted) return;
    layer.kept ??= createVectorList();
    pushVector(layer.kept, state, 0, state.length);
    pushNumber(layer.kept, resources);
    pushNumber(layer.kept, layer.depth);
  }

  #layerAbove(layer: Layer, resource: number): Layer | null {
    const length = Math.max(layer.usage.length, resource + 1);
    const usage = Array.from({ length }, (_, each) => (layer.usage[each] ?? 0) + Number(each === resource));
    if (!this.space.allows(usage)) return null;
    const above = this.#layerOf(usage);
    above.sources.push({ layer, resource, at: layer.kept?.length ?? 0 });
    return above;
  }

  #layerOf(usage: Usage): Layer {
    return getOrAdd(this.#layers, `${usage}`, () => {
      const id = this.#layers.size;
      const sum = usage.reduce((total, used) => total + used, 0);
      const layer: Layer = {
        id,
        usage,
        sum,
        weight: (Math.max(sum, 1) * maxOf(usage, 2) ** 3) / 8,
        salt: finishHash(id),
        sources: [],
        above: [],
        kept: null,
        shard: null,
        waitingStates: 0,
        depth: 0,
        work: 0,
        workBelow: 0,
        height: 0,
        isFinished: false,
      };
      this.#open.splice(this.#open.findLastIndex((other) => other.sum <= sum) + 1, 0, layer);
      return layer;
    });
  }

  #fingerprint(state: Int32Array, { salt }: Layer, lanes: Int32Array): void {
    hashVector(state, lanes);
    lanes[0] = (lanes[0] ?? 0) ^ salt;
  }
}

const noFindings: readonly never[] = [];
