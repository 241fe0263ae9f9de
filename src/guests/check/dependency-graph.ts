/**
 * A directed graph of the dependencies between transactions, with a search for its shortest cycles. An edge T1 -> T2
 * means that T1 must come before T2 in any serial order.
 */

/**
 * The reasons why a transaction T1 comes before a transaction T2.
 *
 * - `write`: T2 wrote the key after T1.
 * - `openWrite`: like `write`, but T1 or T2 got no answer, and so may have been aborted.
 * - `read`: T2 read what T1 had written.
 * - `overwrite`: T2 replaced what T1 had read (anti-dependency).
 * - `staleRead`: like `overwrite`, but inferred from real time alone. For example, T1 read x = 1, and T2 wrote x = 2.
 *   T2 began after the write of 1 was answered, so 2 is the newer value.
 */
export const dependencyKinds = { write: 0, openWrite: 1, read: 2, overwrite: 3, staleRead: 4 } as const;
export type DependencyKind = (typeof dependencyKinds)[keyof typeof dependencyKinds];

export type Dependency = {
  readonly from: number;
  readonly to: number;
  readonly kind: DependencyKind;
  readonly key: number;
};

/**
 * Decides whether a path may continue with an edge of this `kind`. Returns null to forbid the edge.
 *
 * A rule can remember one bit about the path so far. The rule returns the bit, and gets it back as `memory` at the next
 * edge. For snapshot isolation, 1 means "the previous edge was an `overwrite`".
 */
export type PathRule = (memory: 0 | 1, kind: DependencyKind) => 0 | 1 | null;

/** Maximum number of edges that the search for the shortest cycle visits. After that, it returns any cycle. */
const searchedEdgesMax = 5_000_000;
/** The search looks for short cycles first. These are the maximum lengths that it tries, one after the other. */
const lengthLimits = [1, 2, 3, 4, 6, 10, 30, Number.POSITIVE_INFINITY];

export class DependencyGraph {
  readonly #edges: Dependency[] = [];
  /** Edges sorted by `from`. Those of node n begin at `#firstEdge[n]`. */
  #sorted: Dependency[] = [];
  #firstEdge = new Int32Array(0);

  constructor(private readonly size: number) {}

  add(from: number, to: number, kind: DependencyKind, key: number): void {
    if (from !== to) this.#edges.push({ from, to, kind, key });
  }

  /**
   * Searches for a cycle, following only the edges that `rule` allows. Returns the cycle's edges, or null. The cycle is
   * the shortest one, unless finding the shortest takes too long.
   */
  findCycle(rule: PathRule): readonly Dependency[] | null {
    const { component, memberCount } = this.#components(rule);
    const starts: number[] = [];
    for (let state = 0; state < component.length; state++)
      if ((memberCount[component[state] ?? 0] ?? 0) > 1) starts.push(state);
    return this.#shortestPath(starts, rule, {
      mayVisit: (state, start) => component[state] === component[start],
      isEnd: (state, start) => state === start,
    });
  }

  /**
   * Finds a path of dependencies that contradicts real time: the path leads from T1 to T2, but T2 was answered before
   * T1 began. Returns the edges of the path, or null.
   *
   * We need not search for combinations of paths. Suppose that several paths, joined by real-time order, form a cycle.
   * Then one path contradicts real time by itself: the path whose last transaction was answered earliest.
   *
   * The search is reliable only if the dependencies alone form no cycle. `findCycle` checks for those cycles.
   */
  findPathBackInTime(calledAt: Float64Array, answeredAt: Float64Array, rule: PathRule): readonly Dependency[] | null {
    const { finished } = this.#components(rule);
    // For each transaction T, the earliest time at which a transaction reachable from T was answered.
    const earliest = new Float64Array(2 * this.size).fill(Number.POSITIVE_INFINITY);
    const starts: number[] = [];
    // Visit the transactions in postorder, because each one needs the results of its successors.
    for (const state of finished) {
      this.#forEachNext(state, rule, (next) => {
        const reached = Math.min(earliest[next] ?? 0, answeredAt[next >> 1] ?? 0);
        if (reached < (earliest[state] ?? 0)) earliest[state] = reached;
      });
      // A contradiction: T must come before some transaction U, but U was answered before T began.
      if ((earliest[state] ?? 0) < (calledAt[state >> 1] ?? 0)) starts.push(state);
    }
    return this.#shortestPath(starts, rule, {
      mayVisit: (state, start) =>
        Math.min(earliest[state] ?? 0, answeredAt[state >> 1] ?? 0) < (calledAt[start >> 1] ?? 0),
      isEnd: (state, start) => (answeredAt[state >> 1] ?? 0) < (calledAt[start >> 1] ?? 0),
    });
  }

  /**
   * Calls `visit` for each outgoing edge that `rule` allows.
   *
   * `state` packs two numbers. The lowest bit is what `rule` remembers about the path so far (see `PathRule`). The
   * higher bits are the index of a transaction.
   */
  #forEachNext(state: number, rule: PathRule, visit: (next: number, edge: Dependency) => void): void {
    const node = state >> 1;
    const end = this.#firstEdge[node + 1] ?? 0;
    for (let place = this.#firstEdge[node] ?? 0; place < end; place++) {
      const edge = this.#sorted[place] as Dependency;
      const memory = rule((state & 1) as 0 | 1, edge.kind);
      if (memory !== null) visit(2 * edge.to + memory, edge);
    }
  }

  #sortEdges(): void {
    if (this.#sorted.length === this.#edges.length && this.#firstEdge.length > 0) return;
    const first = new Int32Array(this.size + 2);
    for (const { from } of this.#edges) first[from + 2] = (first[from + 2] ?? 0) + 1;
    for (let node = 2; node < first.length; node++) first[node] = (first[node] ?? 0) + (first[node - 1] ?? 0);
    this.#sorted = new Array(this.#edges.length);
    for (const edge of this.#edges) {
      const place = first[edge.from + 1] ?? 0;
      this.#sorted[place] = edge;
      first[edge.from + 1] = place + 1;
    }
    this.#firstEdge = first;
  }

  /** Tarjan's algorithm for strongly connected components, without recursion. */
  #components(rule: PathRule) {
    this.#sortEdges();
    // The search has two states per transaction, because `rule` remembers either 0 or 1 about the path so far.
    const count = 2 * this.size;
    const component = new Int32Array(count).fill(-1);
    const memberCount: number[] = [];
    const finished: number[] = [];
    const foundAt = new Int32Array(count);
    const lowest = new Int32Array(count);
    const nextEdge = new Int32Array(count);
    const open: number[] = [];
    let time = 0;
    const enter = (state: number, path: number[]): void => {
      time++;
      foundAt[state] = time;
      lowest[state] = time;
      nextEdge[state] = this.#firstEdge[state >> 1] ?? 0;
      open.push(state);
      path.push(state);
    };
    // Start a depth-first search at each unvisited transaction. Transaction i starts in state 2i.
    for (let root = 0; root < count; root += 2) {
      if (foundAt[root] !== 0) continue;
      const path: number[] = [];
      enter(root, path);
      for (let state = path.at(-1); state !== undefined; state = path.at(-1)) {
        const place = nextEdge[state] ?? 0;
        if (place < (this.#firstEdge[(state >> 1) + 1] ?? 0)) {
          nextEdge[state] = place + 1;
          const { to, kind } = this.#sorted[place] as Dependency;
          const memory = rule((state & 1) as 0 | 1, kind);
          if (memory === null) continue;
          const next = 2 * to + memory;
          if (foundAt[next] === 0) enter(next, path);
          else if (component[next] === -1) lowest[state] = Math.min(lowest[state] ?? 0, foundAt[next] ?? 0);
          continue;
        }
        path.pop();
        finished.push(state);
        const before = path.at(-1);
        if (before !== undefined) lowest[before] = Math.min(lowest[before] ?? 0, lowest[state] ?? 0);
        if (lowest[state] !== foundAt[state]) continue;
        const members = open.splice(open.lastIndexOf(state));
        for (const member of members) component[member] = memberCount.length;
        memberCount.push(members.length);
      }
    }
    return { component, memberCount, finished };
  }

  /** Finds the shortest path from one of `starts` to a state that `isEnd` accepts, by iterative deepening. */
  #shortestPath(
    starts: readonly number[],
    rule: PathRule,
    search: {
      readonly mayVisit: (state: number, start: number) => boolean;
      readonly isEnd: (state: number, start: number) => boolean;
    },
  ): readonly Dependency[] | null {
    const visitedFrom = new Int32Array(2 * this.size);
    const reachedBy: (readonly [before: number, edge: Dependency])[] = [];
    let budget = searchedEdgesMax;
    let round = 0;
    const searchFrom = (start: number, lengthMax: number): readonly Dependency[] | null => {
      round++;
      let reached = [start];
      for (let length = 1; length <= lengthMax && reached.length > 0; length++) {
        const further: number[] = [];
        for (const state of reached) {
          let end = -1;
          this.#forEachNext(state, rule, (next, edge) => {
            budget--;
            if (end !== -1 || visitedFrom[next] === round || !search.mayVisit(next, start)) return;
            visitedFrom[next] = round;
            reachedBy[next] = [state, edge];
            if (search.isEnd(next, start)) end = next;
            else further.push(next);
          });
          if (end === -1) continue;
          const path: Dependency[] = [];
          for (let at = end; path.length < length;) {
            const [before, edge] = reachedBy[at] as readonly [number, Dependency];
            path.unshift(edge);
            at = before;
          }
          return path;
        }
        reached = further;
      }
      return null;
    };
    for (const [place, limit] of lengthLimits.entries()) {
      const possibleLength = (lengthLimits[place - 1] ?? 0) + 1;
      let best: readonly Dependency[] | null = null;
      for (const start of starts) {
        const path = searchFrom(start, best === null ? limit : best.length - 1);
        best = path ?? best;
        if (best !== null && (budget < 0 || best.length === possibleLength)) break;
        if (budget < 0 && limit !== Number.POSITIVE_INFINITY) break;
      }
      if (best !== null) return best;
    }
    return null;
  }
}
