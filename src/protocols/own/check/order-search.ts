/**
 * Looks for one order of the requests in which the model gives the answers that the clients got: the depth-first search
 * of Wing & Gong (1993), with Lowe's (2017) cache of dead ends.
 *
 * The checker's `LinearizabilitySearch` keeps all possible orders, of which 16 busy clients have too many. This search
 * keeps one. An event only makes it go back to where that request was asked, however late the event is reported. It
 * tries first what the nodes seem to have done, and everything else before it fails.
 */
import type { HistoryEvent, SequentialModel } from '../../../checker/verdict/linearizability-search.js';
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { StepPlace } from '../../../schema/protocol-finding.js';
import { ModelFailure, type Stepwise, WorkSpent } from './guarded-model.js';

/** `json` is the request or the answer. */
export type TimedEvent = HistoryEvent & { readonly client: NodeId; readonly json: string; readonly step: StepPlace };

/** The requests that are equal, whoever asks. `operations` has one for each client that has. Numbers count from 1. */
type Kind = { readonly number: number; readonly operations: Set<string> };

type Request = {
  readonly call: TimedEvent & { readonly type: 'call' };
  readonly kind: Kind;
  /** What the client got. A request without an answer may take effect at any time, or never. */
  result: string | null;
  /** The first answer that a node has sent, and how many requests had one before. It only guides the search. */
  sent: { readonly result: string; readonly rank: number } | null;
};

/** Where the search stands after some requests have taken effect. */
type Point = {
  /** The place in the history of the first answer whose request has not taken effect. */
  readonly at: number;
  /** The requests that were asked before that answer, and have not taken effect. */
  readonly open: readonly Request[];
  /** The operation that led here. */
  readonly operation: string;
  /** Null once it is dropped to save memory. */
  state: string | null;
};

/** Lets the request take effect, if that gives the result. Any result will do for null. */
type Move = {
  readonly request: Request;
  readonly result: string | null;
  /** The state that an equal request with an answer has led to from here, in vain. A guess can do no better there. */
  failedState?: string;
};

const triesPerAnswerMax = 100_000;
/** Of a long order, only the last so many points keep their state, and one in so many of the others. */
const statesKept = 64;

export class OrderSearch {
  /** In the order of time. */
  readonly history: TimedEvent[] = [];
  readonly #requests = new Map<number, Request>();
  readonly #kinds = new Map<string, Kind>();
  readonly #path: Point[] = [];
  #sentCount = 0;

  constructor(private readonly model: SequentialModel & { readonly work: number }) {}

  /** Each process reports by itself, so an event may come after later ones. */
  add(event: TimedEvent): void {
    const place = this.history.findLastIndex(({ step }) => step.atMs <= event.step.atMs) + 1;
    this.history.splice(place, 0, event);
    const request = this.#requests.get(event.id);
    if (event.type === 'call') {
      const kind = getOrAdd(this.#kinds, event.json, () => ({
        number: this.#kinds.size + 1,
        operations: new Set<string>(),
      }));
      kind.operations.add(event.operation);
      this.#requests.set(event.id, { call: event, kind, result: null, sent: null });
    } else if (request !== undefined) request.result = event.result;
    const changedAt = request === undefined ? place : Math.min(place, this.history.lastIndexOf(request.call));
    while ((this.#path.at(-1)?.at ?? -1) >= changedAt) this.#path.pop();
  }

  noteSent(id: number, result: string): void {
    const request = this.#requests.get(id);
    if (request !== undefined) request.sent ??= { result, rank: this.#sentCount++ };
  }

  /** Returns a search of the history up to this place. */
  until(at: number): OrderSearch {
    const search = new OrderSearch(this.model);
    for (const event of this.history.slice(0, at + 1)) search.add(event);
    for (const [id, request] of search.#requests) request.sent = this.#requests.get(id)?.sent ?? null;
    return search;
  }

  /** Returns whether some order explains all answers, and ends in a state that `isWanted` accepts. */
  *findOrder(isWanted: (state: string) => boolean = () => true): Stepwise<boolean> {
    const path = this.#path;
    const model = this.model;
    const untried = new Map<Point, Move[]>();
    const workByAnswer = new Map<number, number>();
    const deadEnds = new DeadEnds();
    if (path.length === 0) path.push(this.#pointAfter(0, [], '', model.initialState));
    for (let point = path.at(-1); point !== undefined; point = path.at(-1)) {
      const state = point.state ?? (yield* this.#restoreStates());
      const isEnd = point.at === this.history.length;
      if (isEnd && isWanted(state)) return true;
      const workBefore = model.work;
      const moves = isEnd ? [] : getOrAdd(untried, point, () => movesOf(point.open));
      const move = moves.pop();
      if (move !== undefined) {
        const next = this.#take(move, point, state);
        if (next !== null && move.request.result !== null)
          for (const each of moves)
            if (each.result === null && each.request.kind === move.request.kind) each.failedState = next.state;
        const isCovered = deadEnds.areClientsAlike && next?.state === move.failedState;
        if (next !== null && !isCovered && !deadEnds.has(next, next.state)) this.#push(next);
      } else {
        deadEnds.areClientsAlike &&= yield* this.#treatsClientsAlike(point, state);
        deadEnds.add(point, state);
        untried.delete(point);
        path.pop();
      }
      const work = (workByAnswer.get(point.at) ?? 0) + model.work - workBefore;
      if (work > triesPerAnswerMax) throw new WorkSpent();
      workByAnswer.set(point.at, work);
      yield;
    }
    return false;
  }

  #take({ request, result }: Move, { at, open }: Point, state: string): (Point & { state: string }) | null {
    const { operation } = request.call;
    const outcome = this.model.apply(state, operation);
    if (result !== null && outcome.result !== result) return null;
    // A request without an answer is needed only for what it changes.
    if (request.result === null && outcome.state === state) return null;
    return this.#pointAfter(at, open.toSpliced(open.indexOf(request), 1), operation, outcome.state);
  }

  #pointAfter(from: number, open: Request[], operation: string, state: string): Point & { state: string } {
    let at = from;
    for (let event = this.history[at]; event !== undefined; event = this.history[++at]) {
      const request = this.#requests.get(event.id);
      if (request === undefined || (event.type === 'answer' && open.includes(request))) break;
      if (event.type === 'call') open.push(request);
    }
    return { at, open, operation, state };
  }

  #push(point: Point): void {
    const old = this.#path.push(point) - 1 - statesKept;
    const oldPoint = old > 0 && old % statesKept !== 0 ? this.#path[old] : undefined;
    if (oldPoint !== undefined) oldPoint.state = null;
  }

  /** Returns the state of the last point. */
  *#restoreStates(): Stepwise<string> {
    let state = '';
    for (const point of this.#path.slice(this.#path.findLastIndex((each) => each.state !== null))) {
      point.state ??= this.model.apply(state, point.operation).state;
      state = point.state;
      yield;
    }
    return state;
  }

  /** Whether each open request without an answer would change this state in the same way for any client that asks it. */
  *#treatsClientsAlike({ open }: Point, state: string): Stepwise<boolean> {
    for (const { operations } of new Set(open.filter(({ result }) => result === null).map(({ kind }) => kind))) {
      const states = new Set<string>();
      try {
        for (const operation of operations.size > 1 ? operations : []) {
          if (states.add(this.model.apply(state, operation).state).size > 1) return false;
          yield;
        }
      } catch (error) {
        // That client may be unable to ask here, and then the model need not know what to do.
        if (error instanceof ModelFailure) return false;
        throw error;
      }
    }
    return true;
  }
}

/** The last move is tried first: known answers in the order in which the nodes sent them, and then the guesses. */
function movesOf(open: readonly Request[]): Move[] {
  const rankOf = ({ sent }: Request): number => sent?.rank ?? Number.MAX_SAFE_INTEGER;
  const known: Move[] = [];
  const guesses: Move[] = [];
  for (const request of open.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const result = request.result ?? request.sent?.result;
    if (result !== undefined) known.push({ request, result });
    if (request.result === null) guesses.push({ request, result: null });
  }
  return [...known, ...guesses].reverse();
}

const deadEndCharactersMax = 10_000_000;

/** The points from which no order goes on. The oldest are forgotten, since the search has left them far behind. */
class DeadEnds {
  /**
   * While the model has treated the clients alike in all dead ends, equal requests can swap places. So it only matters
   * how many without an answer are left, not whose: fifteen increments of a counter make 16 points, and not 32,768.
   */
  areClientsAlike = true;
  #recent = new Map<string, Set<string>>();
  #older = new Map<string, Set<string>>();
  #characters = 0;

  has(point: Point, state: string): boolean {
    const recent = this.#recent.get(state);
    const older = this.#older.get(state);
    if (recent === undefined && older === undefined) return false;
    const key = this.#keyOf(point);
    return recent?.has(key) === true || older?.has(key) === true;
  }

  add(point: Point, state: string): void {
    if (this.#characters > deadEndCharactersMax) {
      this.#older = this.#recent;
      this.#recent = new Map();
      this.#characters = 0;
    }
    const key = this.#keyOf(point);
    this.#characters += key.length + (this.#recent.has(state) ? 0 : state.length);
    getOrAdd(this.#recent, state, () => new Set()).add(key);
  }

  #keyOf({ at, open }: Point): string {
    const names = open.map(({ call, result, kind }) =>
      result === null && this.areClientsAlike ? -kind.number : call.id,
    );
    return `${at}:${names.sort((a, b) => a - b).join()}`;
  }
}
