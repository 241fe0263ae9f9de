/**
 * Checks the workloads that collect data: `broadcast`, `g-set`, `g-counter` and `pn-counter`. During the run, a read
 * may return old data. Once the faults have ended, each final read must return all acknowledged data.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { keepNewest } from '../../collections/update.js';
import { exactIntegerOf } from '../../schema/exact-json.js';
import { formatList, formatQuantity } from '../../views/words/words.js';
import type { Evidence } from '../../checker/verdict/verdict.js';
import { type Violations, evidence, shortenedText } from '../../checker/verdict/violations.js';
import { type HostedPropertyName, leftoverFilesHint } from './property-sentences.js';
import { canonicalJson, type HostedOperation, outcomeOf, type WorkloadChecker } from './operation.js';
import { mayBeUndelivered, refusalEvidence, refusalHint, RequestedValues } from './refusals.js';

/** The search for refused additions that explain a sum takes quadratic time. It only adds a hint to the verdict. */
const suspectsMax = 1_000;

type FinalReadProblem = {
  readonly read: HostedOperation;
  readonly text: string;
  readonly acknowledgedOperation: HostedOperation | null;
  /** A refused request that would explain the read. */
  readonly refused?: HostedOperation | undefined;
};

abstract class FinalReadChecker implements WorkloadChecker {
  /** The last final read of each node, if it succeeded. A final read fetches a node's data at the end of the run. */
  protected readonly finalReads = new Map<NodeId, HostedOperation>();
  /** The last failed final read of each node. */
  readonly #failed = new Map<NodeId, HostedOperation>();
  /** Nodes that returned a value which no client had added. The checker reports each of these nodes only once. */
  readonly #inventors = new Set<NodeId>();
  /** Whether any read has differed from the data that a node starts with. */
  protected hasShownData = false;

  constructor(
    readonly violations: Violations,
    private readonly property: 'nothing-lost' | 'right-sum',
    private readonly nodes: readonly NodeId[],
  ) {}

  recordCall(operation: HostedOperation): void {
    // Clients read again while the nodes are catching up, so an earlier answer proves no loss.
    if (operation.isFinal) this.finalReads.delete(operation.node);
    this.recordRequest(operation);
  }

  protected abstract recordRequest(operation: HostedOperation): void;

  recordAnswer(operation: HostedOperation): void {
    if (operation.isFinal && outcomeOf(operation) !== 'done') this.#failed.set(operation.node, operation);
    this.recordOutcome(operation);
  }

  protected abstract recordOutcome(operation: HostedOperation): void;

  /** Checks that each node's data, as read at the end of the run, contains all acknowledged writes. */
  protected abstract findReadProblems(): readonly FinalReadProblem[];

  hasWrongFinalRead(): boolean {
    return this.findReadProblems().length > 0;
  }

  finish(): void {
    const label = (node: NodeId): string => this.violations.label(node);
    for (const { read, acknowledgedOperation: other, text, refused } of this.findReadProblems()) {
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
      // An incomplete trace may lack a later read, in which the node had caught up.
      this.#report(this.property, text, before, last, refused);
    }
  }

  protected recordFinalRead(read: HostedOperation): void {
    if (read.isFinal) this.finalReads.set(read.node, read);
  }

  /** A node without a successful final read is not proven to have lost data: it may just be slow. */
  untestedReason(): string | null {
    const unread = this.nodes.filter((node) => !this.finalReads.has(node));
    if (unread.length === 0) return this.hasShownData ? null : 'no read showed any data, so no write was checked';
    const [failed] = unread.flatMap((node) => this.#failed.get(node) ?? []);
    if (failed === undefined) return 'the run was stopped before clients could read back what each node had stored';
    const who = formatList(unread.map((node) => this.violations.label(node)));
    const text = failed.completion?.answer.text;
    return (
      `the checker cannot tell whether ${who} kept ${unread.length === 1 ? 'its' : 'their'} data. ` +
      `A client's attempt to read it at the end of the run failed${typeof text === 'string' ? `: ${shortenedText(text)}` : ''}`
    );
  }

  /** Returns a refused request that would explain the invented value. */
  protected refusalBehindInvented(_read: HostedOperation): HostedOperation | undefined {
    return undefined;
  }

  protected reportInventedValue(read: HostedOperation, what: string, hint: string): void {
    if (read.completion === null || this.#inventors.has(read.node)) return;
    this.#inventors.add(read.node);
    const text = `${this.violations.label(read.node)} ${what}`;
    const asked = evidence(
      read.callOrigin,
      `${this.violations.label(read.client)} asked ${this.violations.label(read.node)}`,
      { nodes: [read.node] },
    );
    const answered = evidence(read.completion.origin, text);
    const refused = this.refusalBehindInvented(read);
    this.#report('nothing-invented', refused === undefined ? text + hint : text, asked, answered, refused);
  }

  /** A sum does not show which requests it contains, so `refused` is offered only as a possible cause. */
  #report(
    property: HostedPropertyName,
    text: string,
    first: Evidence,
    second: Evidence,
    refused?: HostedOperation,
  ): void {
    const more = refused === undefined ? [] : [refusalEvidence(this.violations, refused)];
    this.violations.addNeverReportedEvent(property, text + more.map(refusalHint).join(''), first, second, more);
  }
}

/**
 * Checks a set to which clients add elements. `elementFieldNames` names two message fields:
 * - `added` is the field in a request that holds the new element.
 * - `read` is the field in an answer that holds all elements.
 */
export class ElementSetChecker extends FinalReadChecker {
  readonly #asked = new RequestedValues(this.violations, 'nothing-invented', 'returned');
  readonly #acknowledged = new Map<string, HostedOperation>();

  constructor(
    violations: Violations,
    nodes: readonly NodeId[],
    private readonly elementFieldNames: { readonly added: string; readonly read: string },
  ) {
    super(violations, 'nothing-lost', nodes);
  }

  protected recordRequest({ request }: HostedOperation): void {
    const added = request[this.elementFieldNames.added];
    if (added !== undefined) this.#asked.submit(canonicalJson(added));
  }

  protected recordOutcome(operation: HostedOperation): void {
    const outcome = outcomeOf(operation);
    const added = operation.request[this.elementFieldNames.added];
    if (added !== undefined && outcome === 'failed') this.#asked.refuse(canonicalJson(added), operation);
    if (outcome !== 'done') return;
    if (added !== undefined) this.#acknowledged.set(canonicalJson(added), operation);
    if (operation.request.type === 'read') this.#recordRead(operation);
  }

  #recordRead(read: HostedOperation): void {
    const counts = new Map<string, number>();
    for (const element of this.#elementsOf(read)) {
      const count = (counts.get(element) ?? 0) + 1;
      counts.set(element, count);
      const isKnown = this.#asked.see(element, read);
      if (isKnown && (count === 1 || count <= this.#asked.countOf(element))) continue;
      const why = isKnown ? ' more often than clients had sent it' : ', which no client had sent in this run';
      this.reportInventedValue(
        read,
        `returned the value ${shortenedText(element)}${why}`,
        isKnown ? '' : leftoverFilesHint,
      );
      return;
    }
    this.hasShownData ||= counts.size > 0;
    this.recordFinalRead(read);
  }

  protected findReadProblems(): readonly FinalReadProblem[] {
    return [...this.finalReads.values()].flatMap((read) => {
      const held = new Set(this.#elementsOf(read));
      const lost = [...this.#acknowledged].filter(([element, add]) => !held.has(element) && precedes(add, read));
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
  }

  #elementsOf({ completion }: HostedOperation): readonly string[] {
    const list = completion?.answer[this.elementFieldNames.read];
    return Array.isArray(list) ? list.map(canonicalJson) : [];
  }
}

/**
 * Each unanswered addition may or may not have taken effect, so the counter has many possible values. We list at most
 * this many. If the value that was read is not among them, the verdict is unknown.
 */
const possibleSumsMax = 20_000;

export class CounterChecker extends FinalReadChecker {
  constructor(violations: Violations, nodes: readonly NodeId[]) {
    super(violations, 'right-sum', nodes);
  }

  /** The delta of each addition that was not refused. */
  readonly #additions = new Map<HostedOperation, number>();
  readonly #refusedAdditions = new Map<HostedOperation, number>();
  /**
   * `#lowest` is the sum of all negative deltas that clients requested, and `#highest` is the sum of all positive ones.
   * Only refused requests do not count. The counter must always lie between these two bounds.
   */
  #lowest = 0;
  #highest = 0;

  protected recordRequest(operation: HostedOperation): void {
    const { type, delta } = operation.request;
    if (type === 'read' || typeof delta !== 'number') return;
    this.#additions.set(operation, delta);
    if (delta < 0) this.#lowest += delta;
    else this.#highest += delta;
  }

  protected recordOutcome(operation: HostedOperation): void {
    const outcome = outcomeOf(operation);
    const delta = this.#additions.get(operation);
    if (delta !== undefined) {
      if (outcome !== 'failed') return;
      this.#additions.delete(operation);
      if (!mayBeUndelivered(operation)) keepNewest(this.#refusedAdditions.set(operation, delta), suspectsMax);
      if (delta < 0) this.#lowest -= delta;
      else this.#highest -= delta;
      return;
    }
    const value = counterValueOf(operation);
    if (outcome !== 'done' || value === null) return;
    this.hasShownData ||= value !== 0;
    if (value >= this.#lowest && value <= this.#highest) this.recordFinalRead(operation);
    else
      this.reportInventedValue(
        operation,
        `returned the counter value ${canonicalJson(operation.completion?.answer.value)}, ` +
          "but no combination of the clients' add requests gives that value",
        leftoverFilesHint,
      );
  }

  protected findReadProblems(): readonly FinalReadProblem[] {
    return [...this.finalReads.values()].flatMap((read) => {
      const open: number[] = [];
      let acknowledged = 0;
      let last: HostedOperation | null = null;
      for (const [addition, delta] of this.#additions) {
        if (outcomeOf(addition) === 'done' && precedes(addition, read)) {
          acknowledged += delta;
          last = addition;
        } else open.push(delta);
      }
      const value = counterValueOf(read);
      if (value === null) return [];
      const needed = deltasNeeded(open, value - acknowledged);
      if (needed === 'unknown')
        this.violations.addSkippedCheck(
          'too many add requests have an unknown outcome, so the counter was not checked',
        );
      if (needed !== 'impossible') return [];
      const excuse =
        open.length === 0 ? '' : '. The "add" requests with an unknown outcome cannot explain the difference';
      const who = this.violations.label(read.node);
      const sum = `the successful add requests sum to ${acknowledged}`;
      const text = `at the end of the run, the counter at ${who} is ${value}, but ${sum}${excuse}`;
      return [{ read, text, acknowledgedOperation: last, refused: this.#refusalBehind(open, value - acknowledged) }];
    });
  }

  protected override refusalBehindInvented(read: HostedOperation): HostedOperation | undefined {
    const value = counterValueOf(read);
    return value === null ? undefined : this.#refusalBehind([...this.#additions.values()], value);
  }

  /** No choice of `deltas` gives `sum`. If one with refused additions does, returns one of those. */
  #refusalBehind(deltas: readonly number[], sum: number): HostedOperation | undefined {
    if (this.#refusedAdditions.size === 0) return undefined;
    const needed = deltasNeeded([...deltas, ...this.#refusedAdditions.values()], sum);
    return typeof needed === 'number' ? [...this.#refusedAdditions.keys()][needed - deltas.length - 1] : undefined;
  }
}

/**
 * Returns how many of the first deltas are needed, so that some of them add up to `sum`. The result is unknown if there
 * are too many sums to list.
 */
function deltasNeeded(deltas: readonly number[], sum: number): number | 'impossible' | 'unknown' {
  const sums = new Set([0]);
  for (const [count, delta] of deltas.entries()) {
    if (sums.has(sum)) return count;
    if (sums.size > possibleSumsMax) return 'unknown';
    for (const each of [...sums]) sums.add(each + delta);
  }
  return sums.has(sum) ? deltas.length : 'impossible';
}

/** Whether `one` was answered before `other` began. Only then must `other` show its effect. */
const precedes = (one: HostedOperation, other: HostedOperation): boolean =>
  one.completion !== null && one.completion.index < other.callIndex;

function counterValueOf({ completion }: HostedOperation): number | null {
  const value = exactIntegerOf(completion?.answer.value);
  return value === null ? null : Number(value);
}
