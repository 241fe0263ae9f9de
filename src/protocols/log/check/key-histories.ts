/**
 * Checks linearizability key by key, from the clients' calls and answers alone. Each operation must use only one key.
 *
 * A key is skipped if the search takes too long, or if its timestamps do not all come from one monotonic clock (a clock
 * jump could cause false alarms). The log-based checks still apply to a skipped key.
 */
import type { AppName } from '../../../paxos/settings/app.js';
import { startApp } from '../core/state-machine.js';
import { parseWords } from '../core/apps/words.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Clocks } from '../../../checker/verdict/clocks.js';
import {
  type HistoryEvent,
  LinearizabilitySearch,
  type SequentialModel,
} from '../../../checker/verdict/linearizability-search.js';
import { type Violations, evidence, type EvidenceRecord, shortenedText } from '../../../checker/verdict/violations.js';
import { getOrAdd, update } from '../../../collections/update.js';

type TimedEvent = { readonly event: HistoryEvent; readonly origin: EvidenceRecord };

type KeyHistory = {
  /** The clock that timed this key's events. All must use the same clock, or their times could not be compared. */
  readonly clockName: string;
  readonly search: LinearizabilitySearch;
  /**
   * Events waiting for the linearizability search, sorted by time. They are buffered because the record of an earlier
   * event may still arrive.
   */
  pendingEvents: TimedEvent[];
  searchedUntilMs: number;
  isAbandoned: boolean;
};

/**
 * How long calls and answers are buffered, so that late arrivals can be sorted by time. If an operation is reported
 * even later, we stop checking the key that it uses.
 */
const reportDelayMaxMs = 1_000;

/**
 * The linearizability search gives up on a key after simulating this many operations. The count starts over whenever no
 * operation on the key is pending.
 */
const triedOperationsMax = 20_000;

/** The linearizability search gives up on a key whose serialised state grows longer than this. */
const stateLengthMax = 4_000;

export class KeyHistories {
  #model: SequentialModel | null;
  readonly #keys = new Map<string, KeyHistory>();
  readonly #pendingCalls = new Map<string, { readonly id: number; readonly key: string; readonly operation: string }>();
  /**
   * For each client, the time of its latest answer, and the ids of all operations answered at that time. The client's
   * next call may have an equal timestamp. We use the ids to order the call after these operations.
   */
  readonly #lastAnswers = new Map<NodeId, { readonly atMs: number; readonly ids: number[] }>();
  #ids = 0;
  #nowMs = 0;

  constructor(
    private readonly violations: Violations,
    private readonly clocks: Clocks,
    app: AppName,
    /**
     * Whether the checker knows the value of every applied slot, and has passed on all records up to this time.
     * Otherwise a call may be missing, and we report no violation.
     */
    private readonly isKnownUpTo: (atMs: number) => boolean,
  ) {
    this.#model = app === 'kv' || app === 'register' ? createAppModel(app) : null;
  }

  recordCall(client: NodeId, session: number, sequence: number, operation: string, origin: EvidenceRecord): void {
    const key = this.#model === null ? null : keyOf(operation);
    if (key === null) return;
    const id = this.#ids++;
    this.#pendingCalls.set(`${session}.${sequence}`, { id, key, operation });
    const answered = this.#lastAnswers.get(client);
    const after = answered?.atMs === origin.atMs ? { after: [...answered.ids] } : {};
    this.#add(client, key, { event: { type: 'call', id, operation, ...after }, origin });
  }

  recordAnswer(client: NodeId, session: number, sequence: number, result: string, origin: EvidenceRecord): void {
    const asked = this.#pendingCalls.get(`${session}.${sequence}`);
    if (asked === undefined) return;
    this.#pendingCalls.delete(`${session}.${sequence}`);
    const answered = this.#lastAnswers.get(client);
    if (answered?.atMs === origin.atMs) answered.ids.push(asked.id);
    else this.#lastAnswers.set(client, { atMs: origin.atMs, ids: [asked.id] });
    this.#add(client, asked.key, { event: { type: 'answer', id: asked.id, result }, origin });
  }

  /**
   * Stops checking the key that this operation uses. Needed when the record of the call is lost, since the operation's
   * start time is then unknown.
   */
  stopJudgingKey(operation: string): void {
    const key = this.#model === null ? null : keyOf(operation);
    if (key === null || this.#model === null) return;
    update(this.#historyOf(this.#model, key, ''), { isAbandoned: true, pendingEvents: [] });
  }

  /** Turns off the per-key check, which is unreliable if earlier operations are missing. Other checks continue. */
  stopJudging(): void {
    this.#model = null;
    this.#keys.clear();
  }

  /** Called at the end of the trace. Passes all remaining events to the linearizability search. */
  endTrace(): void {
    for (const [key, history] of this.#keys) this.#handOn(key, history, Number.POSITIVE_INFINITY);
  }

  #historyOf(model: SequentialModel, key: string, clockName: string): KeyHistory {
    return getOrAdd(this.#keys, key, () => ({
      clockName,
      search: new LinearizabilitySearch(model, triedOperationsMax),
      pendingEvents: [],
      searchedUntilMs: -1,
      isAbandoned: false,
    }));
  }

  #add(client: NodeId, key: string, timed: TimedEvent): void {
    if (this.#model === null) return;
    const { atMs, incarnation } = timed.origin;
    const clock = this.clocks.clockOf(client, incarnation);
    const history = this.#historyOf(this.#model, key, clock.name);
    if (!clock.isMonotonic || clock.name !== history.clockName) history.isAbandoned = true;
    if (history.isAbandoned) return;
    // The search needs events in time order. If it has already processed a later event, we give up on the key.
    if (atMs < history.searchedUntilMs) history.isAbandoned = true;
    let at = history.pendingEvents.length;
    while (at > 0 && isAfter(history.pendingEvents[at - 1], timed)) at--;
    history.pendingEvents.splice(at, 0, timed);
    this.#nowMs = Math.max(this.#nowMs, atMs);
    if (history.pendingEvents.length > 64) this.#handOn(key, history, this.#nowMs - reportDelayMaxMs);
  }

  #handOn(key: string, history: KeyHistory, untilMs: number): void {
    let count = 0;
    for (const { event, origin } of history.pendingEvents) {
      if (history.isAbandoned || origin.atMs >= untilMs) break;
      count++;
      history.search.addEvent(event);
      history.searchedUntilMs = origin.atMs;
      const { finding } = history.search;
      if (finding === 'linearizable' && hasSmallStates(history.search)) continue;
      history.isAbandoned = true;
      if (finding === 'violated') this.#charge(key, event, origin);
    }
    history.pendingEvents = history.isAbandoned ? [] : history.pendingEvents.slice(count);
  }

  #charge(key: string, event: HistoryEvent, origin: EvidenceRecord): void {
    const result = event.type === 'answer' ? shortenedText(event.result) : '';
    const text =
      `a client got the answer "${result}", ` +
      `but no possible order of the operations on key "${key}" gives that answer`;
    const first = evidence(origin, `until this moment, all answers for key "${key}" were consistent`);
    if (!this.isKnownUpTo(origin.atMs) || !this.clocks.clockOf(origin.node, origin.incarnation).isMonotonic) return;
    this.violations.addNeverReportedEvent(
      'linearizability',
      text,
      first,
      evidence(origin, `the answer was "${result}"`),
    );
  }
}

const hasSmallStates = ({ states }: LinearizabilitySearch): boolean =>
  states.every((state) => state.length <= stateLengthMax);

/**
 * Orders events by time. If a call and an answer have the same time, the call comes first, so that the two operations
 * count as concurrent.
 */
function isAfter(a: TimedEvent | undefined, b: TimedEvent): boolean {
  if (a === undefined) return false;
  if (a.origin.atMs !== b.origin.atMs) return a.origin.atMs > b.origin.atMs;
  return a.event.type === 'answer' && b.event.type === 'call';
}

/** Returns the key of an operation, or null if it has none. A register counts as one key. */
function keyOf(operation: string): string | null {
  const words = parseWords(operation);
  if (typeof words === 'string') return null;
  const [verb, key] = words;
  if (verb === 'read' || verb === 'write') return 'the register';
  if (verb === 'cas' && words.length === 3) return 'the register';
  const isOfKey = verb === 'put' || verb === 'get' || verb === 'delete' || verb === 'append' || verb === 'cas';
  return isOfKey && typeof key === 'string' ? key : null;
}

/**
 * Maximum number of cached results. Results are cached, because the search applies the same operations to the same
 * states in many orders.
 */
const cachedOutcomesMax = 1_000;

/** Creates a sequential model of the app: it executes one operation at a time. */
function createAppModel(app: AppName): SequentialModel {
  const outcomes = new Map<string, Map<string, ReturnType<SequentialModel['apply']>>>();
  let kept = 0;
  return {
    initialState: startApp(app, null).save(),
    apply(state, operation) {
      const known = outcomes.get(state)?.get(operation);
      if (known !== undefined) return known;
      const running = startApp(app, state);
      const result = running.execute(operation);
      const outcome = { state: running.save(), result };
      if (kept++ % cachedOutcomesMax === 0) outcomes.clear();
      const here = getOrAdd(outcomes, state, () => new Map());
      here.set(operation, outcome);
      return outcome;
    },
  };
}
