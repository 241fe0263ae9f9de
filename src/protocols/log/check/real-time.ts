/**
 * Checks linearizability by comparing log order with real-time order: if operation B began after operation A had ended,
 * B must not come before A in the log. Within one client, real-time order follows from the sequence numbers of the
 * trace records. Between clients it follows from timestamps, if their clocks can be compared.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Clocks } from '../../../checker/verdict/clocks.js';
import { evidence, type EvidenceRecord, type Violations } from '../../../checker/verdict/violations.js';
import { getOrAdd } from '../../../collections/update.js';
import { PrefixMaxima } from './prefix-maxima.js';

/** An operation that has begun, and may still be added. `logPositions` are those at which it has taken effect so far. */
export type OpenOperation = Pick<OrderedOperation, 'client' | 'callOrigin'> & {
  readonly logPositions: readonly number[];
};

const unknownReasonsMax = 4;

export class RealTimeOrder {
  readonly #byClient = new Map<NodeId, OperationTimeline>();
  readonly #byClock = new Map<string, OperationTimeline>();
  /** Reasons why the real-time order of some operations could not be checked. */
  readonly unknownReasons = new Set<string>();

  /** What the `openOperations` must be compared with is never forgotten, however long they take. */
  constructor(
    private readonly violations: Violations,
    private readonly clocks: Clocks,
    private readonly openOperations: () => readonly OpenOperation[] = () => [],
  ) {}

  /**
   * Unless its position is exact, the operation is compared only with those that began after it had ended. A position
   * is tentative if a forgotten, earlier one may fit too. A contradiction then makes the verdict unknown.
   */
  addOperation(placed: OrderedOperation, position: 'exact' | 'lower-bound' | 'tentative' = 'exact'): void {
    const { client, callOrigin, answerOrigin } = placed;
    // Whether the client itself recorded the call. If the client's record is lost, `callOrigin` comes from the node
    // that received the request.
    const isTold = callOrigin.node === client && position === 'exact';
    const own = getOrAdd(
      this.#byClient,
      client,
      () =>
        new OperationTimeline(() => this.openOperations().filter((open) => open.client === client), momentAfterStep),
    );
    // Without the client's record, the call may have begun at any earlier time.
    const from = isTold ? momentAfterStep(callOrigin) : Number.NEGATIVE_INFINITY;
    const clock = this.clocks.clockOf(client, answerOrigin.incarnation);
    const ofClock = getOrAdd(this.#byClock, clock.name, () => new OperationTimeline(this.openOperations));
    if (this.#byClock.size > 1) this.#addUnknownReason(incomparableClocksText);
    if (position === 'tentative') {
      own.addTentativeOperation(momentOfStep(answerOrigin), placed);
      ofClock.addTentativeOperation(answerOrigin.atMs, placed);
    } else {
      own.addOperation(from, momentOfStep(answerOrigin), placed, (earlier, later) => this.#charge(earlier, later));
      ofClock.addOperation(isTold ? callOrigin.atMs : from, answerOrigin.atMs, placed, (earlier, later) => {
        // Two operations of the same client were already compared above, in that client's own timeline.
        if (earlier.client === later.client) return;
        if (clock.isMonotonic) this.#charge(earlier, later);
        else
          this.#addUnknownReason(
            'a possible violation depends on the system clock, which may have been adjusted during the run. ' +
              `By that clock, ${this.#wrongOrderText(earlier, later)}`,
          );
      });
    }
    if (own.hasMissedComparison || ofClock.hasMissedComparison) this.#addUnknownReason(forgottenOperationsText);
  }

  /** Among the operations that ended before `called` began, finds the highest log position. Null if there is none. */
  logPositionBefore(client: NodeId, called: EvidenceRecord): number | null {
    if (called.node !== client) return null;
    const own = this.#byClient.get(client)?.highestOperationBefore(momentAfterStep(called))?.logPosition ?? -1;
    const others = this.#timelineOfClock(client, called)?.highestOperationBefore(called.atMs)?.logPosition ?? -1;
    const place = Math.max(own, others);
    return place < 0 ? null : place;
  }

  /** Whether some recorded operation began after `answered`, the step in which the client received an answer. */
  hasOperationAfter(client: NodeId, answered: EvidenceRecord): boolean {
    if (this.#byClient.get(client)?.hasOperationAfter(momentOfStep(answered)) === true) return true;
    return this.#timelineOfClock(client, answered)?.hasOperationAfter(answered.atMs) === true;
  }

  #timelineOfClock(client: NodeId, { incarnation }: EvidenceRecord): OperationTimeline | undefined {
    const { name, isMonotonic } = this.clocks.clockOf(client, incarnation);
    return isMonotonic ? this.#byClock.get(name) : undefined;
  }

  #charge(earlier: OrderedOperation, later: OrderedOperation): void {
    const first = evidence(
      earlier.answerOrigin,
      `"${earlier.operation}" finished. It ${logPositionText(earlier.logPosition)}`,
      { slot: Math.floor(earlier.logPosition / 2) },
    );
    const second = evidence(
      later.answerOrigin,
      `"${later.operation}" was sent after "${earlier.operation}" had finished, but ${tooEarlyText(later.logPosition)}`,
    );
    this.violations.addViolation('linearizability', this.#wrongOrderText(earlier, later), first, second);
  }

  #wrongOrderText(earlier: OrderedOperation, later: OrderedOperation): string {
    const [first, second] = [earlier, later].map(({ client }) => this.violations.label(client));
    return (
      `${first} got the answer to "${earlier.operation}" before ${second} sent "${later.operation}". ` +
      'But the two operations took effect in the opposite order'
    );
  }

  #addUnknownReason(reason: string): void {
    if (this.unknownReasons.size < unknownReasonsMax) this.unknownReasons.add(reason);
  }
}

const incomparableClocksText =
  'the clients use different clocks, so the checker cannot tell which of their operations came first';

const forgottenOperationsText =
  'an operation was answered or reported so late that the checker had forgotten what to compare it with';

/**
 * Returns the logical time of a client's call. In one step, a client may receive an answer and then make its next call.
 * To keep them in order, step n gives the answer the time 2n and the call 2n + 1.
 */
const momentAfterStep = (origin: EvidenceRecord): number => momentOfStep(origin) + 1;
const momentOfStep = ({ incarnation, sequence }: EvidenceRecord): number => (incarnation * 2 ** 32 + sequence) * 2;

const logPositionText = (place: number): string =>
  place % 2 === 1 ? `took effect in slot ${(place - 1) / 2}` : `saw the effects of all slots below ${place / 2}`;

const tooEarlyText = (place: number): string =>
  place % 2 === 1
    ? `took effect first, in slot ${(place - 1) / 2}`
    : `read outdated data (from before slot ${place / 2})`;

// An `OperationTimeline` checks that the log order of operations agrees with their real-time order. We keep:
// - one timeline per clock, since timestamps from different clocks cannot be compared;
// - one timeline per client, which uses the client's step numbers as times.

export type OrderedOperation = {
  readonly client: NodeId;
  readonly operation: string;
  /** Position in the log: `2 * slot + 1` for a command in a slot, and `2 * slot` for a read just before the slot. */
  readonly logPosition: number;
  readonly callOrigin: EvidenceRecord;
  readonly answerOrigin: EvidenceRecord;
};

/**
 * So many of the latest log positions are kept in any case. They span more slots than `LogReplay` keeps states for. So
 * if `logPositionBefore` is too low, the kept states still all come after the true position.
 */
const recentPositionsMin = 2_048;

export class OperationTimeline {
  /** Whether some operation may contradict a forgotten or tentative one. */
  hasMissedComparison = false;
  readonly #positionsByEnd: PrefixMaxima<OrderedOperation>;
  readonly #tentativePositionsByEnd: PrefixMaxima<OrderedOperation>;
  readonly #beginningsByPosition: PrefixMaxima<OrderedOperation>;
  #latestBeginning = Number.NEGATIVE_INFINITY;

  constructor(
    openOperations: () => readonly OpenOperation[] = () => [],
    momentOfCall = ({ atMs }: EvidenceRecord): number => atMs,
  ) {
    const openCalls = () => openOperations().map(({ callOrigin }) => momentOfCall(callOrigin));
    this.#positionsByEnd = new PrefixMaxima(recentPositionsMin, openCalls);
    this.#tentativePositionsByEnd = new PrefixMaxima(recentPositionsMin, openCalls);
    this.#beginningsByPosition = new PrefixMaxima(recentPositionsMin, () =>
      openOperations().flatMap(({ logPositions }) => logPositions),
    );
  }

  /**
   * Adds an operation, and reports violations by calling `charge(earlier, later)`. In a violation, `earlier` ended
   * before `later` began, yet `later` comes first in the log.
   */
  addOperation(
    from: number,
    to: number,
    operation: OrderedOperation,
    charge: (earlier: OrderedOperation, later: OrderedOperation) => void,
  ): void {
    const { logPosition } = operation;
    const earlier = this.#contradiction(this.#positionsByEnd, from, logPosition);
    if (earlier !== null) charge(earlier, operation);
    if (this.#contradiction(this.#tentativePositionsByEnd, from, logPosition) !== null) this.hasMissedComparison = true;
    const later = this.hasOperationAfter(to) ? this.#contradiction(this.#beginningsByPosition, logPosition, to) : null;
    if (later !== null) charge(operation, later);
    this.#positionsByEnd.add(to, logPosition, operation);
    this.#beginningsByPosition.add(logPosition, from, operation);
    this.#latestBeginning = Math.max(this.#latestBeginning, from);
  }

  addTentativeOperation(to: number, operation: OrderedOperation): void {
    const { logPosition } = operation;
    if (this.#contradiction(this.#beginningsByPosition, logPosition, to) !== null) this.hasMissedComparison = true;
    this.#tentativePositionsByEnd.add(to, logPosition, operation);
  }

  /** Returns the operation with the highest log position among those that had ended before this time. */
  highestOperationBefore(moment: number): OrderedOperation | null {
    return this.#positionsByEnd.highestBelow(moment)?.item ?? null;
  }

  /** Whether any operation began after this time. */
  hasOperationAfter(moment: number): boolean {
    return this.#latestBeginning > moment;
  }

  /** Finds an operation with a lower key and a higher value. */
  #contradiction(maxima: PrefixMaxima<OrderedOperation>, key: number, value: number): OrderedOperation | null {
    const highest = maxima.highestBelow(key);
    if (highest !== undefined && highest.value > value) return highest.item;
    this.hasMissedComparison ||= maxima.forgottenBelow(key) > value;
    return null;
  }
}
