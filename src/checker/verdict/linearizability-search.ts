/**
 * `LinearizabilitySearch` asks: could a single object, executing one operation at a time, have given these answers? The
 * algorithm is from Wing & Gong (1993) and Lowe (2017).
 *
 * The search tracks all states that the object could be in. There can be several, because an unanswered operation may
 * take effect at any time, or never. When an answer arrives, we keep only the states that explain it, and forget the
 * operation.
 */

/**
 * An object that executes one operation at a time. States are serialised as strings, and equal states must give equal
 * strings.
 */
export type SequentialModel = {
  readonly initialState: string;
  apply(state: string, operation: string): { readonly state: string; readonly result: string };
};

export type HistoryEvent =
  /**
   * A client's call. Timestamps cannot order a call and an answer that occur at the same instant. So `after` lists the
   * operations whose answers the client had just received. They must take effect before this call.
   */
  | { readonly type: 'call'; readonly id: number; readonly operation: string; readonly after?: readonly number[] }
  | { readonly type: 'answer'; readonly id: number; readonly result: string };

/**
 * One possibility that the search tracks. `state` is a state of the `SequentialModel`. `pendingResults` lists the
 * operations that have taken effect in `state` but have no answer yet. The list is sorted by id.
 */
type SearchState = { readonly state: string; readonly pendingResults: readonly PendingResult[] };
type PendingResult = { readonly id: number; readonly result: string };

/** The result of the search. 'unknown' means that the search has spent its budget. */
export type LinearizabilityResult = 'linearizable' | 'violated' | 'unknown';

export class LinearizabilitySearch {
  #searchStates: SearchState[];
  /** Calls without an answer. */
  readonly #open = new Map<number, HistoryEvent & { type: 'call' }>();
  #spent = 0;
  finding: LinearizabilityResult = 'linearizable';

  /** The search gives up after `budget` calls of `model.apply`. The budget is renewed when no operation is pending. */
  constructor(
    private readonly model: SequentialModel,
    private readonly budget: number,
  ) {
    this.#searchStates = [{ state: model.initialState, pendingResults: [] }];
  }

  /** Returns the states that the object may have after the events so far. */
  get states(): readonly string[] {
    return this.#searchStates.map(({ state }) => state);
  }

  /** Adds an event. Events must be added in time order. If the times are equal, calls come before answers. */
  addEvent(event: HistoryEvent): void {
    if (this.finding !== 'linearizable') return;
    if (event.type === 'call') {
      this.#open.set(event.id, event);
      return;
    }
    this.#answer(event.id, event.result);
    this.#open.delete(event.id);
    if (this.#open.size === 0) this.#spent = 0;
  }

  /** Keeps only the search states in which the operation has taken effect with this result. */
  #answer(id: number, result: string): void {
    const left = new Map<string, SearchState>();
    const seen = new Set<string>();
    const work = [...this.#searchStates];
    for (let each = work.pop(); each !== undefined; each = work.pop()) {
      const own = each.pendingResults.find((pending) => pending.id === id);
      if (own !== undefined) {
        if (own.result === result) addStateAfterAnswer(left, each, id);
        continue;
      }
      for (const next of this.#extended(each)) {
        const key = searchStateKey(next);
        if (seen.has(key)) continue;
        seen.add(key);
        work.push(next);
      }
      if (this.#spent > this.budget) {
        this.finding = 'unknown';
        return;
      }
    }
    this.#searchStates = [...left.values()];
    if (left.size === 0) this.finding = 'violated';
  }

  /** Tries each unanswered operation that could take effect next, and returns the resulting states. */
  #extended({ state, pendingResults }: SearchState): SearchState[] {
    const extended: SearchState[] = [];
    const hasTakenEffect = (id: number): boolean => pendingResults.some((pending) => pending.id === id);
    for (const [id, { operation, after }] of this.#open) {
      if (hasTakenEffect(id)) continue;
      // Skip this operation until all operations in its `after` list have taken effect.
      if (after?.some((each) => this.#open.has(each) && !hasTakenEffect(each)) === true) continue;
      this.#spent++;
      const next = this.model.apply(state, operation);
      const place = pendingResults.findLastIndex((pending) => pending.id < id) + 1;
      extended.push({
        state: next.state,
        pendingResults: pendingResults.toSpliced(place, 0, { id, result: next.result }),
      });
    }
    return extended;
  }
}

function addStateAfterAnswer(left: Map<string, SearchState>, { state, pendingResults }: SearchState, id: number): void {
  const next = { state, pendingResults: pendingResults.filter((pending) => pending.id !== id) };
  left.set(searchStateKey(next), next);
}

function searchStateKey({ state, pendingResults }: SearchState): string {
  let key = `${state.length}:${state}`;
  for (const { id, result } of pendingResults) key += `;${id}=${result.length}:${result}`;
  return key;
}
