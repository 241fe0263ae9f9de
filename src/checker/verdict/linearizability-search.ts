/**
 * `LinearizabilitySearch` asks: could a single object, executing one operation at a time, have given these answers? The
 * algorithm is from Wing & Gong (1993) and Lowe (2017).
 *
 * The search tracks all states that the object could be in. There can be several, because an unanswered operation may
 * take effect at any time, or never. When an answer arrives, we keep only the states that explain it, and forget the
 * operation.
 *
 * If the caller knows that a call is never answered, the search need not keep every subset of such calls. Of two states
 * that differ only in which of them have taken effect, the one with a subset can do all that the other can.
 */
import { getOrAdd } from '../../collections/update.js';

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
 * One possibility that the search tracks. `state` is a state of the `SequentialModel`. `marks` has one character for
 * each open call: `noEffect`, or the mark of the result with which it has taken effect. Strings are quick to compare.
 * `used` has a bit for each call that is never answered, and has taken effect.
 */
type SearchState = { readonly state: string; readonly marks: string; readonly used: bigint };

type OpenCall = {
  readonly id: number;
  readonly operation: string;
  readonly after: readonly number[];
  /** By the state before the call. The search meets the same state in many orders. */
  readonly outcomes: Map<string, Outcome>;
  readonly marksByResult: Map<string, string>;
};

type Outcome = { readonly state: string; readonly mark: string };

const noEffect = '\0';
const marksMax = 0xffff;

/** The result of the search. 'unknown' means that the search has spent its budget. */
export type LinearizabilityResult = 'linearizable' | 'violated' | 'unknown';

export class LinearizabilitySearch {
  #searchStates: SearchState[];
  /** Calls without an answer, in the order of their marks. */
  readonly #open: OpenCall[] = [];
  /** The calls that are never answered: for each operation, their bits in `used`. */
  readonly #neverAnswered = new Map<string, bigint>();
  #nextBit = 1n;
  #spent = 0;
  finding: LinearizabilityResult = 'linearizable';

  /** The search gives up after trying `budget` operations. The budget is renewed when no operation is pending. */
  constructor(
    private readonly model: SequentialModel,
    private readonly budget: number,
  ) {
    this.#searchStates = [{ state: model.initialState, marks: '', used: 0n }];
  }

  /** Returns the states that the object may have after the events so far. */
  get states(): readonly string[] {
    return this.#searchStates.map(({ state }) => state);
  }

  get openCallCount(): number {
    return this.#open.length;
  }

  /**
   * Adds an event. Events must be added in time order. If the times are equal, calls come before answers. Returns the
   * number of operations tried. The search also gives up if this event needs more than `triesMax` of them.
   */
  addEvent(event: HistoryEvent, triesMax = this.budget): number {
    if (this.finding !== 'linearizable') return 0;
    if (event.type === 'call') {
      const { id, operation, after = [] } = event;
      this.#open.push({ id, operation, after, outcomes: new Map(), marksByResult: new Map() });
      return 0;
    }
    const tries = this.#answer(this.#placeOf(event.id), event.result, Math.min(triesMax, this.budget - this.#spent));
    this.#spent = this.#open.length + this.#neverAnswered.size === 0 ? 0 : this.#spent + tries;
    return tries;
  }

  /** Adds a call that no answer will follow, in time order with the events. */
  addNeverAnswered(operation: string): void {
    this.#neverAnswered.set(operation, (this.#neverAnswered.get(operation) ?? 0n) | this.#nextBit);
    this.#nextBit <<= 1n;
  }

  #placeOf(id: number): number {
    return this.#open.findIndex((call) => call.id === id);
  }

  /** Keeps only the search states in which the call at `place` has taken effect with this result. */
  #answer(place: number, result: string, triesMax: number): number {
    const answered = this.#open[place];
    if (answered === undefined) {
      this.finding = 'violated';
      return 0;
    }
    const [only, other] = this.#searchStates;
    // Most operations overlap no other, and have only one order.
    if (this.#open.length === 1 && this.#neverAnswered.size === 0 && only?.marks === '' && other === undefined) {
      const next = this.model.apply(only.state, answered.operation);
      this.#close(place, next.result === result ? [{ state: next.state, marks: '', used: 0n }] : []);
      return 1;
    }
    const left = new SearchStates();
    const reached = new SearchStates();
    for (const { state, marks, used } of this.#searchStates)
      reached.add(state, marks.padEnd(this.#open.length, noEffect), used);
    const awaited = this.#open.map(({ after }) => after.map((id) => this.#placeOf(id)));
    let tries = 0;
    // The list grows while we go through it.
    for (const { state, marks, used } of reached.list) {
      if (marks[place] !== noEffect) {
        if (marks[place] === answered.marksByResult.get(result)) left.add(state, withMark(marks, place, ''), used);
        continue;
      }
      for (const [at, call] of this.#open.entries()) {
        if (marks[at] !== noEffect || awaited[at]?.some((other) => marks[other] === noEffect) === true) continue;
        if (tries >= triesMax || call.marksByResult.size === marksMax) {
          this.finding = 'unknown';
          return tries;
        }
        tries++;
        const next = this.#outcomeOf(call, state);
        reached.add(next.state, withMark(marks, at, next.mark), used);
      }
      if (this.#neverAnswered.size === 0) continue;
      for (const [operation, bits] of this.#neverAnswered) {
        const unused = bits & ~used;
        if (unused === 0n) continue;
        if (tries >= triesMax) {
          this.finding = 'unknown';
          return tries;
        }
        tries++;
        const next = this.model.apply(state, operation).state;
        // Equal calls are interchangeable, so we try only the first, which is the lowest bit.
        if (next !== state) reached.add(next, marks, used | (unused & -unused));
      }
    }
    this.#close(place, left.list);
    return tries;
  }

  #close(place: number, left: SearchState[]): void {
    this.#open.splice(place, 1);
    this.#searchStates = left;
    if (left.length === 0) this.finding = 'violated';
  }

  #outcomeOf({ operation, outcomes, marksByResult }: OpenCall, before: string): Outcome {
    return getOrAdd(outcomes, before, () => {
      const { state, result } = this.model.apply(before, operation);
      return { state, mark: getOrAdd(marksByResult, result, () => String.fromCharCode(marksByResult.size + 1)) };
    });
  }
}

const withMark = (marks: string, at: number, mark: string): string => marks.slice(0, at) + mark + marks.slice(at + 1);

/** A list of search states. It leaves out one that repeats an earlier one, or has only used more calls than that. */
class SearchStates {
  readonly list: SearchState[] = [];
  /** The search states that have used no call. Most searches have no others. */
  readonly #marksByState = new Map<string, Set<string>>();
  /** The others, by marks and state. All marks of one list have the same length. */
  readonly #usedSets = new Map<string, bigint[]>();

  add(state: string, marks: string, used: bigint): void {
    const known = getOrAdd(this.#marksByState, state, () => new Set());
    if (known.has(marks)) return;
    if (used === 0n) known.add(marks);
    else {
      const others = getOrAdd(this.#usedSets, marks + state, () => []);
      if (others.some((other) => (other & used) === other)) return;
      others.push(used);
    }
    this.list.push({ state, marks, used });
  }
}
