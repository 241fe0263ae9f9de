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
import {
  type Violations,
  compactEvidence,
  evidence,
  type EvidenceRecord,
  shortenedText,
} from '../../../checker/verdict/violations.js';
import { getOrAdd } from '../../../collections/update.js';

type TimedEvent = { readonly event: HistoryEvent; readonly origin: EvidenceRecord };

type KeyHistory = {
  readonly key: string;
  /** The clock that timed this key's events. All must use the same clock, or their times could not be compared. */
  readonly clockName: string;
  readonly search: LinearizabilitySearch;
  /**
   * Events waiting for the linearizability search, sorted by time. They are buffered because the record of an earlier
   * event may still arrive.
   */
  readonly pendingEvents: TimedEvent[];
  searchedUntilMs: number;
  /** What is left of `reservedTriesPerKey`. */
  reservedTries: number;
  /**
   * For each client, the time of its latest answer, and the ids of all operations answered at that time. The client's
   * next call may have an equal timestamp. We use the ids to order the call after these operations.
   */
  readonly lastAnswers: Map<NodeId, { readonly atMs: number; readonly ids: number[] }>;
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

/**
 * All keys also share one allowance, so that the cost of an answer is bounded however many keys are crowded. Each
 * answer adds this many tries to it, up to `triedOperationsMax`. Under the default load, an answer needs about four.
 */
const triesPerAnswer = 32;

/** Each key has these tries to itself, for when a crowded key has just spent the allowance. */
const reservedTriesPerKey = 1_000;
/** With more open calls, the reserve would only be wasted. */
const quietCallsMax = 5;

/** The linearizability search gives up on a key whose serialised state grows longer than this. */
const stateLengthMax = 4_000;

export class KeyHistories {
  #model: SequentialModel | null;
  /** Null for a key that is skipped, or has a violation. */
  readonly #keys = new Map<string, KeyHistory | null>();
  /** By session and sequence number. */
  readonly #pendingCalls = new Map<number, Map<number, { readonly id: number; readonly key: string }>>();
  #allowance = triedOperationsMax;
  #hasSkipped = false;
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
    const history = key === null ? null : this.#historyOf(key, client, origin);
    if (history === null) return;
    const id = this.#ids++;
    getOrAdd(this.#pendingCalls, session, () => new Map()).set(sequence, { id, key: history.key });
    const answered = history.lastAnswers.get(client);
    const after = answered?.atMs === origin.atMs ? [...answered.ids] : [];
    this.#add(history, { event: { type: 'call', id, operation, after }, origin: compactEvidence(origin) });
  }

  recordAnswer(client: NodeId, session: number, sequence: number, result: string, origin: EvidenceRecord): void {
    const calls = this.#pendingCalls.get(session);
    const asked = calls?.get(sequence);
    if (asked === undefined) return;
    calls?.delete(sequence);
    const history = this.#historyOf(asked.key, client, origin);
    if (history === null) return;
    const answered = history.lastAnswers.get(client);
    if (answered?.atMs === origin.atMs) answered.ids.push(asked.id);
    else history.lastAnswers.set(client, { atMs: origin.atMs, ids: [asked.id] });
    this.#add(history, { event: { type: 'answer', id: asked.id, result }, origin: compactEvidence(origin) });
  }

  /**
   * Stops checking the key that this operation uses. Needed when the record of the call is lost, since the operation's
   * start time is then unknown.
   */
  stopJudgingKey(operation: string): void {
    const key = this.#model === null ? null : keyOf(operation);
    if (key !== null) this.#skip(key, 'the record of a request is missing');
  }

  /** Turns off the per-key check, which is unreliable if earlier operations are missing. Other checks continue. */
  stopJudging(): void {
    this.#model = null;
    this.#keys.clear();
  }

  /** Called at the end of the trace. Passes all remaining events to the linearizability search. */
  endTrace(): void {
    for (const history of this.#keys.values()) if (history !== null) this.#handOn(history, Number.POSITIVE_INFINITY);
  }

  /** Returns the history to which the client's event belongs, or null if the key is not searched. */
  #historyOf(key: string, client: NodeId, { incarnation, atMs }: EvidenceRecord): KeyHistory | null {
    const model = this.#model;
    if (model === null) return null;
    const clock = this.clocks.clockOf(client, incarnation);
    const history = getOrAdd(this.#keys, key, () => ({
      key,
      clockName: clock.name,
      search: new LinearizabilitySearch(model, triedOperationsMax),
      pendingEvents: [],
      searchedUntilMs: -1,
      reservedTries: reservedTriesPerKey,
      lastAnswers: new Map(),
    }));
    if (history === null) return null;
    if (!clock.isMonotonic || clock.name !== history.clockName) this.#skip(key, 'its times cannot be compared');
    else if (atMs < history.searchedUntilMs) this.#skip(key, 'an operation was reported late');
    else return history;
    return null;
  }

  #add(history: KeyHistory, timed: TimedEvent): void {
    const { pendingEvents } = history;
    let at = pendingEvents.length;
    while (at > 0 && isAfter(pendingEvents[at - 1], timed)) at--;
    if (at === pendingEvents.length) pendingEvents.push(timed);
    else pendingEvents.splice(at, 0, timed);
    this.#nowMs = Math.max(this.#nowMs, timed.origin.atMs);
    if (pendingEvents.length > 64) this.#handOn(history, this.#nowMs - reportDelayMaxMs);
  }

  #handOn(history: KeyHistory, untilMs: number): void {
    const { key, search, pendingEvents } = history;
    let count = 0;
    for (const { event, origin } of pendingEvents) {
      if (origin.atMs >= untilMs) break;
      count++;
      if (event.type === 'answer') this.#allowance = Math.min(this.#allowance + triesPerAnswer, triedOperationsMax);
      const reserve = search.openCallCount <= quietCallsMax ? history.reservedTries : 0;
      const tries = search.addEvent(event, this.#allowance + reserve);
      const sharedTries = Math.min(tries, this.#allowance);
      this.#allowance -= sharedTries;
      history.reservedTries -= tries - sharedTries;
      history.searchedUntilMs = origin.atMs;
      if (event.type === 'call' || (search.finding === 'linearizable' && hasSmallStates(search))) continue;
      if (search.finding === 'violated') this.#charge(key, event.result, origin);
      else this.#skip(key, search.finding === 'unknown' ? 'too many operations overlap' : 'its value is too long');
      return;
    }
    if (count > 0) pendingEvents.splice(0, count);
  }

  /** One note stands for all skipped keys. */
  #skip(key: string, reason: string): void {
    this.#keys.set(key, null);
    if (this.#hasSkipped) return;
    this.#hasSkipped = true;
    this.violations.addLimit(
      'for some keys, linearizability was checked only against the log, without a search of all orders ' +
        `(first for "${shortenedText(key)}": ${reason})`,
    );
  }

  #charge(key: string, answer: string, origin: EvidenceRecord): void {
    this.#keys.set(key, null);
    const result = shortenedText(answer);
    const text =
      `a client got the answer "${result}", ` +
      `but no possible order of the operations on key "${key}" gives that answer`;
    const first = evidence(origin, `until this moment, all answers for key "${key}" were consistent`);
    if (!this.isKnownUpTo(origin.atMs) || !this.clocks.clockOf(origin.node, origin.incarnation).isMonotonic) {
      this.#skip(key, 'the order of its operations is uncertain');
      return;
    }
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

/** Creates a sequential model of the app: it executes one operation at a time. */
const createAppModel = (app: AppName): SequentialModel => ({
  initialState: startApp(app, null).save(),
  apply(state, operation) {
    const running = startApp(app, state);
    const result = running.execute(operation);
    return { state: running.save(), result };
  },
});
