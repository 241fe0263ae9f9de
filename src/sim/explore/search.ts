/**
 * The model checker's breadth-first search. The states are partitioned into shards, which the caller runs in this
 * thread or in worker threads. The search moves on to the next depth once every shard has expanded its states at the
 * current depth, and all successors have reached their shards.
 */
import type { PropertyName } from '../../checker/verdict/verdict.js';
import { createVectorList, drainVectors, pushNumber, pushVector, type VectorList } from './intern.js';

export type Finding = { readonly property: PropertyName; readonly text: string };

/** Sends a task to a shard. */
export type SendShardTask = (task: ShardTask) => Promise<ShardResult> | ShardResult;

export type SearchProgress = {
  readonly states: number;
  readonly transitions: number;
  /** Number of steps from the initial state to the states that are being expanded. */
  readonly depth: number;
  /** Known states that are not expanded yet. */
  readonly frontier: number;
  readonly bytes: number;
};

export type SearchResult = SearchProgress & {
  readonly end:
    | { readonly state: 'complete' }
    /**
     * A violation was found. `trail` contains the fingerprints from the initial state to the last state before the
     * violation.
     */
    | { readonly state: 'violated'; readonly trail: readonly Fingerprint[]; readonly violatingStep: ViolatingStep }
    /** The caller stopped the search. */
    | { readonly state: 'stopped' }
    /** The search has reached `statesMax`. */
    | { readonly state: 'full' };
};

export type SearchOptions = {
  readonly shards: readonly SendShardTask[];
  /** Maximum number of states. If it is null, only the memory limits the search. */
  readonly statesMax: number | null;
  onProgress(progress: SearchProgress): void;
  isStopped(): boolean;
};

/**
 * Maximum number of states that a shard (one part of the search) expands per request. The number is small because the
 * search can be cancelled only between requests.
 */
const statesPerRequest = 4000;

export async function searchStates(options: SearchOptions): Promise<SearchResult> {
  const { shards, statesMax } = options;
  await Promise.all(shards.map((ask) => ask({ type: 'descend' })));
  for (let depth = 0; ; depth++) {
    let waiting: readonly (readonly (StateBatch | null)[])[] = shards.map(() => []);
    let answers: readonly ShardResult[] = [];
    do {
      const asked = shards.map((ask, index) => {
        const batches = shards.map((_, from) => waiting[from]?.[index] ?? null);
        return ask({ type: 'expand', batches, statesMax: statesPerRequest });
      });
      answers = await Promise.all(asked);
      waiting = answers.map(({ batches }) => batches);
      const progress = searchProgressOf(answers, depth);
      options.onProgress(progress);
      if (options.isStopped()) return { ...progress, end: { state: 'stopped' } };
      if (statesMax !== null && progress.states >= statesMax && !isSearchFinished(answers, waiting)) {
        return { ...progress, end: { state: 'full' } };
      }
    } while (isDepthUnfinished(answers, waiting));
    const progress = searchProgressOf(answers, depth);
    const violatingStep = lowestViolation(answers);
    if (violatingStep !== null) {
      return {
        ...progress,
        end: { state: 'violated', trail: await findTrailTo(shards, violatingStep.from), violatingStep },
      };
    }
    if (progress.frontier === 0) return { ...progress, end: { state: 'complete' } };
    await Promise.all(shards.map((ask) => ask({ type: 'descend' })));
  }
}

const isDepthUnfinished = (
  answers: readonly ShardResult[],
  waiting: readonly (readonly (StateBatch | null)[])[],
): boolean =>
  answers.some(({ unexpandedStates }) => unexpandedStates > 0) ||
  waiting.some((batches) => batches.some((batch) => batch !== null));

/** Whether no state is left to expand. */
const isSearchFinished = (
  answers: readonly ShardResult[],
  waiting: readonly (readonly (StateBatch | null)[])[],
): boolean => !isDepthUnfinished(answers, waiting) && answers.every(({ nextDepthStates }) => nextDepthStates === 0);

function searchProgressOf(answers: readonly ShardResult[], depth: number): SearchProgress {
  const sum = (count: (answer: ShardResult) => number): number =>
    answers.reduce((total, answer) => total + count(answer), 0);
  return {
    states: sum(({ states }) => states),
    transitions: sum(({ transitions }) => transitions),
    depth,
    frontier: sum(({ unexpandedStates, nextDepthStates }) => unexpandedStates + nextDepthStates),
    bytes: sum(({ bytes }) => bytes),
  };
}

function lowestViolation(answers: readonly ShardResult[]): ViolatingStep | null {
  let lowest: ViolatingStep | null = null;
  for (const { violatingStep } of answers) {
    if (violatingStep !== null && (lowest === null || isLowerFingerprint(violatingStep.to, lowest.to)))
      lowest = violatingStep;
  }
  return lowest;
}

/**
 * Returns the path from the initial state to `last`, by following parent links backwards. The initial state is
 * recognised by being its own parent.
 */
async function findTrailTo(shards: readonly SendShardTask[], last: Fingerprint): Promise<readonly Fingerprint[]> {
  const trail = [last];
  for (let state = last; ;) {
    const answers = await Promise.all(shards.map((ask) => ask({ type: 'parent', state })));
    const parent = answers.find((answer) => answer.parent !== null)?.parent ?? null;
    if (parent === null)
      throw new Error(`bug in "explore": the steps that lead to a state were not recorded (hash ${state.join(' ')})`);
    if (parent[0] === state[0] && parent[1] === state[1]) return trail.reverse();
    trail.push(parent);
    state = parent;
  }
}

// States are assigned to shards by their fingerprint (a 64-bit hash), and each thread owns one shard. A shard expands
// its states in batches. If a successor belongs to another shard, the caller forwards it there.

export type Fingerprint = readonly [number, number];

export type ShardTask =
  /** Add the states that other shards found, then expand some states of the current depth. */
  | { readonly type: 'expand'; readonly batches: readonly (StateBatch | null)[]; readonly statesMax: number }
  /** Begin the next depth, since every shard has finished this one. */
  | { readonly type: 'descend' }
  | { readonly type: 'parent'; readonly state: Fingerprint };

/** A step into a state that violates a property. */
type ViolatingStep = {
  readonly from: Fingerprint;
  readonly to: Fingerprint;
  readonly findings: readonly Finding[];
};

export type ShardResult = {
  /** The successor states to pass to each other shard, by shard index. An entry is null if it would be empty. */
  readonly batches: readonly (StateBatch | null)[];
  readonly states: number;
  readonly transitions: number;
  /** Number of states of this depth that are not expanded yet. */
  readonly unexpandedStates: number;
  readonly nextDepthStates: number;
  readonly bytes: number;
  /**
   * A step at the current depth that violates a property, or null. Among several violating steps, we pick the one whose
   * resulting state has the lowest fingerprint. The choice is then independent of the number of threads.
   */
  readonly violatingStep: ViolatingStep | null;
  /** The result of a `parent` task: the parent of the given state. Null if this shard does not know the state. */
  readonly parent: Fingerprint | null;
};

export type SearchShard = { runTask(task: ShardTask): ShardResult };

/** Without an initial state, a shard begins with the states of its first batch. */
type ShardSpace = Omit<StateSpace, 'initialState'> & Partial<StateSpace>;

export function createShard(
  space: ShardSpace,
  index: number,
  count: number,
  visited = createVisitedStates(),
): SearchShard {
  const { numbersPerState, lastFingerprint } = space;
  const outgoing = Array.from({ length: count }, () => ({
    dispatch: space.createStateSender(),
    states: createVectorList(),
  }));
  const receptions = Array.from({ length: count }, () => space.createStateReceiver());
  let present: VectorList = createVectorList();
  let coming: VectorList = createVectorList();
  let done = 0;
  let transitions = 0;
  let violatingStep: ViolatingStep | null = null;
  /**
   * The two halves of the fingerprint of the state that is being expanded. Separate variables avoid allocating a pair
   * for every step.
   */
  let parentA = 0;
  let parentB = 0;
  const isRecent = createRecentFilter(count === 1 ? 0 : 16);

  const keep = (state: Int32Array, at: number, a: number, b: number, fromA: number, fromB: number): void => {
    if (visited.add(a, b, fromA, fromB)) pushVector(coming, state, at, numbersPerState);
  };
  const reach: StateVisitor = (state, findings) => {
    transitions++;
    space.canonicalize(state);
    space.fingerprint(state);
    const a = lastFingerprint[0] ?? 0;
    const b = lastFingerprint[1] ?? 0;
    if (findings.length > 0) tell([a, b], findings);
    const owner = count === 1 ? index : (a >>> 0) % count;
    const receiver = outgoing[owner];
    if (owner === index || receiver === undefined) keep(state, 0, a, b, parentA, parentB);
    else if (!isRecent(a, b)) {
      pushVector(receiver.states, state, 0, numbersPerState);
      for (const lane of [a, b, parentA, parentB]) pushNumber(receiver.states, lane);
    }
  };
  const tell = (to: Fingerprint, findings: readonly Finding[]): void => {
    if (violatingStep === null || isLowerFingerprint(to, violatingStep.to))
      violatingStep = { from: [parentA, parentB], to, findings };
  };
  const takeIn = (batch: StateBatch, from: number): void => {
    receptions[from]?.(batch);
    const { states } = batch;
    for (let at = 0; at < states.length; at += numbersPerState + numbersPerFingerprintPair) {
      const end = at + numbersPerState;
      keep(states, at, states[end] ?? 0, states[end + 1] ?? 0, states[end + 2] ?? 0, states[end + 3] ?? 0);
    }
  };
  const answer = (asked: Fingerprint | null): ShardResult => ({
    batches: outgoing.map(({ states, dispatch }) => (states.length === 0 ? null : dispatch(drainVectors(states)))),
    states: visited.size,
    transitions,
    unexpandedStates: (present.length - done) / numbersPerState,
    nextDepthStates: coming.length / numbersPerState,
    bytes: visited.bytes + present.numbers.byteLength + coming.numbers.byteLength,
    violatingStep,
    parent: asked,
  });
  addInitialState(space, index, count, (state, a, b) => keep(state, 0, a, b, a, b));
  const scratch = new Int32Array(numbersPerState);
  const expandNext = (): void => {
    for (let part = 0; part < numbersPerState; part++) scratch[part] = present.numbers[done++] ?? 0;
    space.fingerprint(scratch);
    parentA = lastFingerprint[0] ?? 0;
    parentB = lastFingerprint[1] ?? 0;
    space.expand(scratch, 0, reach);
  };
  return {
    runTask(task) {
      if (task.type === 'parent') return answer(visited.parentOf(...task.state));
      if (task.type === 'descend') {
        [present, coming] = [coming, present];
        coming.length = 0;
        done = 0;
        violatingStep = null;
        return answer(null);
      }
      for (const [from, batch] of task.batches.entries()) if (batch !== null) takeIn(batch, from);
      const end = Math.min(present.length, done + task.statesMax * numbersPerState);
      while (done < end) expandNext();
      return answer(null);
    },
  };
}

/** Adds the initial state if this shard owns it. */
function addInitialState(
  space: ShardSpace,
  index: number,
  count: number,
  keep: (state: Int32Array, a: number, b: number) => void,
): void {
  const state = space.initialState?.();
  if (state === undefined) return;
  space.canonicalize(state);
  space.fingerprint(state);
  const [a = 0, b = 0] = space.lastFingerprint;
  if ((a >>> 0) % count === index) keep(state, a, b);
}

const isLowerFingerprint = (a: Fingerprint, b: Fingerprint): boolean => (a[0] === b[0] ? a[1] < b[1] : a[0] < b[0]);

/**
 * Returns a function that tells whether it was recently given a fingerprint, as of a state that need not be sent to
 * another shard again. It keeps 2^`bits` of them in a direct-mapped cache, where a new one replaces an old one.
 */
export function createRecentFilter(bits: number): (a: number, b: number) => boolean {
  const slots = 1 << bits;
  const table = new Int32Array(slots * 2);
  return (a: number, b: number): boolean => {
    const place = (b & (slots - 1)) * 2;
    if (table[place] === a && table[place + 1] === b) return true;
    table[place] = a;
    table[place + 1] = b;
    return false;
  };
}

// The interface between the search and the system that it explores. A state is a vector of numbers.

type StateVisitor = (next: Int32Array, findings: readonly Finding[]) => void;

/**
 * A batch of states for another thread. A state is a vector of ids, and ids are local to a thread. So `definitions`
 * tells the receiver what each id stands for. Each definition is sent only once.
 */
export type StateBatch = { readonly definitions: unknown; readonly states: Int32Array };

/**
 * Each state in a `StateBatch` is followed by its own fingerprint and its parent's. A 64-bit fingerprint takes two
 * 32-bit numbers.
 */
export const numbersPerFingerprintPair = 4;

export type StateSpace = {
  /** Length of the vector of a state. */
  readonly numbersPerState: number;
  initialState(): Int32Array;
  /**
   * Reads the state at offset `at` in `states`, and calls `reach` with each successor. The array passed to `reach` is
   * reused, so copy it to keep a successor.
   */
  expand(states: Int32Array, at: number, reach: StateVisitor): void;
  /** Rewrites the state in place to its canonical form, so that symmetric states become identical. */
  canonicalize(state: Int32Array): void;
  /**
   * Computes the state's 64-bit hash and writes it to `lastFingerprint` as two 32-bit numbers. The second number is
   * never 0, since 0 marks an empty bucket in the table of visited states.
   */
  fingerprint(state: Int32Array): void;
  readonly lastFingerprint: Int32Array;
  /**
   * Returns a function that packs states into a `StateBatch`, for `createStateReceiver` to unpack. Create one function
   * per receiving thread: the function sends the meaning of each id only once.
   */
  createStateSender(): (states: Int32Array) => StateBatch;
  createStateReceiver(): (batch: StateBatch) => void;
};

/**
 * The visited states. Each state is stored as a fingerprint of 64 bits, with the fingerprint of its parent.
 *
 * If two states have the same fingerprint, the search misses one of them. For n states, the probability of this is
 * about n * n / 2^65. The probability is one in 37 million for a million states, and one in 3700 for a hundred million
 * states.
 */

export type VisitedStates = {
  readonly size: number;
  readonly bytes: number;
  /** Adds a state with its parent. Returns false if the state is known. */
  add(a: number, b: number, parentA: number, parentB: number): boolean;
  /** Returns the parent of a state, or null for an unknown state. The initial state is its own parent. */
  parentOf(a: number, b: number): readonly [number, number] | null;
};

const initialTableBits = 12;

export const createVisitedStates = (): VisitedStates => new VisitedTable();

/**
 * The states that the search has visited. Maps the fingerprint (hash) of each state to the fingerprint of its parent.
 *
 * This is a hash table with linear probing. A fingerprint is a pair (a, b) in which b is never 0, so b = 0 marks an
 * empty bucket. Parents are in a separate array, since most lookups do not need them.
 */
class VisitedTable implements VisitedStates {
  #bits = initialTableBits;
  #lanes: Int32Array = new Int32Array(2 << initialTableBits);
  #parents: Int32Array = new Int32Array(2 << initialTableBits);
  size = 0;

  get bytes(): number {
    return this.#lanes.byteLength + this.#parents.byteLength;
  }

  add(a: number, b: number, parentA: number, parentB: number): boolean {
    const place = this.#placeOf(a, b);
    if (this.#lanes[place + 1] !== 0) return false;
    this.#write(place, a, b, parentA, parentB);
    this.size++;
    if (this.size * 3 > this.#lanes.length) this.#grow();
    return true;
  }

  parentOf(a: number, b: number): readonly [number, number] | null {
    const place = this.#placeOf(a, b);
    return this.#lanes[place + 1] === 0 ? null : [this.#parents[place] ?? 0, this.#parents[place + 1] ?? 0];
  }

  #placeOf(a: number, b: number): number {
    const lanes = this.#lanes;
    let place = (b >>> (32 - this.#bits)) * 2;
    while (lanes[place + 1] !== 0 && (lanes[place] !== a || lanes[place + 1] !== b)) {
      place += 2;
      if (place === lanes.length) place = 0;
    }
    return place;
  }

  #write(place: number, a: number, b: number, parentA: number, parentB: number): void {
    this.#lanes[place] = a;
    this.#lanes[place + 1] = b;
    this.#parents[place] = parentA;
    this.#parents[place + 1] = parentB;
  }

  #grow(): void {
    const lanes = this.#lanes;
    const parents = this.#parents;
    this.#bits++;
    this.#lanes = new Int32Array(2 << this.#bits);
    this.#parents = new Int32Array(2 << this.#bits);
    for (let from = 0; from < lanes.length; from += 2) {
      const a = lanes[from] ?? 0;
      const b = lanes[from + 1] ?? 0;
      if (b !== 0) this.#write(this.#placeOf(a, b), a, b, parents[from] ?? 0, parents[from + 1] ?? 0);
    }
  }
}
