/**
 * Checks the workloads that collect data: `broadcast`, `g-set`, `g-counter` and `pn-counter`. During the run, a read
 * may return old data. Once the faults have ended, each final read must return all acknowledged data.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { formatQuantity } from '../../views/words/words.js';
import { type Violations, evidence, shortenedText } from '../verdict/violations.js';
import { canonicalJson, errorCodeOf, type HostedOperation, outcomeOf, type WorkloadChecker } from './operation.js';

type FinalReadProblem = {
  readonly read: HostedOperation;
  readonly text: string;
  readonly acknowledgedOperation: HostedOperation | null;
};

/** The error code that the client records if a request times out. */
const timeoutErrorCode = 0;

abstract class FinalReadChecker implements WorkloadChecker {
  /** The last successful final read of each node. A final read fetches a node's data at the end of the run. */
  protected readonly finalReads = new Map<NodeId, HostedOperation>();
  /** The last failed final read of each node. */
  readonly #failed = new Map<NodeId, HostedOperation>();
  /** Nodes that returned a value which no client had added. The checker reports each of these nodes only once. */
  readonly #inventors = new Set<NodeId>();
  #hasAcknowledged = false;
  #hasFinalRead = false;

  constructor(
    readonly violations: Violations,
    private readonly property: 'nothing-lost' | 'right-sum',
  ) {}

  abstract recordCall(operation: HostedOperation): void;

  recordAnswer(operation: HostedOperation): void {
    this.#hasAcknowledged ||= outcomeOf(operation) === 'done' && operation.request.type !== 'read';
    this.#hasFinalRead ||= operation.isFinal;
    this.recordOutcome(operation);
  }

  protected abstract recordOutcome(operation: HostedOperation): void;

  /** Checks that each node's data, as read at the end of the run, contains all acknowledged writes. */
  protected abstract findReadProblems(): readonly FinalReadProblem[];

  finish(): void {
    if (!this.#hasFinalRead) {
      if (this.#hasAcknowledged)
        this.violations.addUnknownReason(
          'the run was stopped before clients could read back what each node had stored',
        );
      return;
    }
    const label = (node: NodeId): string => this.violations.label(node);
    for (const { read, acknowledgedOperation: other, text } of this.findReadProblems()) {
      if (errorCodeOf(read) === timeoutErrorCode) {
        this.violations.addUnknownReason(text); // A timeout is no proof of data loss: the node may just be slow.
        continue;
      }
      const last = evidence(
        read.completion?.origin ?? read.callOrigin,
        `at the end of the run, a client's read of ${label(read.node)} did not return the expected data`,
        {
          nodes: [read.node],
        },
      );
      const before =
        other === null
          ? evidence(read.callOrigin, `${label(read.client)} asked ${label(read.node)} for its data`)
          : evidence(
              other.completion?.origin ?? other.callOrigin,
              `${label(other.node)} acknowledged ${shortenedText(canonicalJson(other.request))}`,
              { nodes: [other.node] },
            );
      this.violations.addViolation(this.property, text, before, last);
    }
  }

  protected recordFinalRead(read: HostedOperation): void {
    if (read.isFinal) this.finalReads.set(read.node, read);
  }

  protected recordFailedRead(read: HostedOperation): void {
    if (read.isFinal) this.#failed.set(read.node, read);
  }

  /** Returns the nodes without a successful final read. */
  protected missingFinalReads(): readonly FinalReadProblem[] {
    return [...this.#failed].flatMap(([node, read]) => {
      if (this.finalReads.has(node)) return [];
      const why =
        typeof read.completion?.answer.text === 'string' ? `: ${shortenedText(read.completion.answer.text)}` : '';
      return [
        {
          read,
          text:
            `the checker cannot tell whether ${this.violations.label(node)} kept its data. ` +
            `A client's attempt to read it at the end of the run failed${why}`,
          acknowledgedOperation: null,
        },
      ];
    });
  }

  protected reportInventedValue(read: HostedOperation, what: string): void {
    if (read.completion === null || this.#inventors.has(read.node)) return;
    this.#inventors.add(read.node);
    const text = `${this.violations.label(read.node)} ${what}`;
    const asked = evidence(
      read.callOrigin,
      `${this.violations.label(read.client)} asked ${this.violations.label(read.node)}`,
      { nodes: [read.node] },
    );
    this.violations.addNeverReportedEvent('nothing-invented', text, asked, evidence(read.completion.origin, text));
  }
}

/**
 * Checks a set to which clients add elements. `elementFieldNames` names two message fields:
 * - `added` is the field in a request that holds the new element.
 * - `read` is the field in an answer that holds all elements.
 */
export class ElementSetChecker extends FinalReadChecker {
  readonly #asked = new Set<string>();
  readonly #acknowledged = new Map<string, HostedOperation>();

  constructor(
    violations: Violations,
    private readonly elementFieldNames: { readonly added: string; readonly read: string },
  ) {
    super(violations, 'nothing-lost');
  }

  recordCall({ request }: HostedOperation): void {
    const added = request[this.elementFieldNames.added];
    if (added !== undefined) this.#asked.add(canonicalJson(added));
  }

  protected recordOutcome(operation: HostedOperation): void {
    const { request, completion } = operation;
    if (completion === null) return;
    if (outcomeOf(operation) !== 'done') {
      this.recordFailedRead(operation);
      return;
    }
    const added = request[this.elementFieldNames.added];
    if (added !== undefined) this.#acknowledged.set(canonicalJson(added), operation);
    if (request.type !== 'read') return;
    const stranger = this.#elementsOf(operation).find((element) => !this.#asked.has(element));
    if (stranger === undefined) this.recordFinalRead(operation);
    else
      this.reportInventedValue(
        operation,
        `returned the value ${shortenedText(stranger)}, which no client had sent in this run`,
      );
  }

  protected findReadProblems(): readonly FinalReadProblem[] {
    const lacking = [...this.finalReads.values()].flatMap((read) => {
      const held = new Set(this.#elementsOf(read));
      const lost = [...this.#acknowledged].filter(([element]) => !held.has(element));
      const [first] = lost;
      if (first === undefined) return [];
      const [element, other] = first;
      const who = `${this.violations.label(other.node)}${other.node === read.node ? ' itself' : ''}`;
      const share = `${lost.length} of ${formatQuantity(this.#acknowledged.size, 'value')} that clients had stored`;
      const reader = this.violations.label(read.node);
      const example = `${lost.length === 1 ? 'The' : 'For example, the'} value ${shortenedText(element)} is missing`;
      const text =
        `at the end of the run, ${reader} is missing ${share}. ` +
        `${example}, although ${who} had confirmed storing it`;
      return [{ read, acknowledgedOperation: other, text }];
    });
    return [...lacking, ...this.missingFinalReads()];
  }

  #elementsOf({ completion }: HostedOperation): readonly string[] {
    const list = completion?.answer[this.elementFieldNames.read];
    return Array.isArray(list) ? list.map(canonicalJson) : [];
  }
}

/**
 * Each unanswered addition may or may not have taken effect, so the counter has many possible values. We list at most
 * this many. If there are more, we accept any value between the lowest and the highest.
 */
const possibleSumsMax = 20_000;

export class CounterChecker extends FinalReadChecker {
  constructor(violations: Violations) {
    super(violations, 'right-sum');
  }

  #acknowledged = 0;
  #last: HostedOperation | null = null;
  readonly #open = new Map<HostedOperation, number>();
  /**
   * `#lowest` is the sum of all negative deltas that clients requested, and `#highest` is the sum of all positive ones.
   * Unacknowledged requests count, too. The counter must always lie between these two bounds.
   */
  #lowest = 0;
  #highest = 0;

  recordCall(operation: HostedOperation): void {
    const { type, delta } = operation.request;
    if (type === 'read' || typeof delta !== 'number') return;
    this.#open.set(operation, delta);
    if (delta < 0) this.#lowest += delta;
    else this.#highest += delta;
  }

  protected recordOutcome(operation: HostedOperation): void {
    const { completion } = operation;
    const outcome = outcomeOf(operation);
    if (completion === null) return;
    if (outcome !== 'done') this.recordFailedRead(operation);
    if (outcome === 'open') return;
    const delta = this.#open.get(operation);
    if (delta !== undefined) {
      this.#open.delete(operation);
      if (outcome !== 'done') return;
      this.#acknowledged += delta;
      this.#last = operation;
      return;
    }
    const value = counterValueOf(operation);
    if (outcome !== 'done' || value === null) return;
    if (value >= this.#lowest && value <= this.#highest) this.recordFinalRead(operation);
    else
      this.reportInventedValue(
        operation,
        `returned the counter value ${value}, but no combination of the clients' add requests gives that value`,
      );
  }

  protected findReadProblems(): readonly FinalReadProblem[] {
    const sums = this.#possibleSums();
    const wrong = [...this.finalReads.values()].flatMap((read) => {
      const value = counterValueOf(read);
      if (value === null || sums.has(value)) return [];
      const open =
        this.#open.size === 0 ? '' : '. The "add" requests with an unknown outcome cannot explain the difference';
      const who = this.violations.label(read.node);
      const sum = `the successful add requests sum to ${this.#acknowledged}`;
      const text = `at the end of the run, the counter at ${who} is ${value}, but ${sum}${open}`;
      return [{ read, text, acknowledgedOperation: this.#last }];
    });
    return [...wrong, ...this.missingFinalReads()];
  }

  /** Returns the possible sums. An addition without an answer may have taken effect or not. */
  #possibleSums(): { has(value: number): boolean } {
    let sums = new Set([this.#acknowledged]);
    for (const delta of this.#open.values()) {
      sums = new Set([...sums, ...[...sums].map((sum) => sum + delta)]);
      if (sums.size > possibleSumsMax) return { has: (value) => value >= this.#lowest && value <= this.#highest };
    }
    return sums;
  }
}

function counterValueOf({ completion }: HostedOperation): number | null {
  const value = completion?.answer.value;
  return typeof value === 'number' ? value : null;
}
