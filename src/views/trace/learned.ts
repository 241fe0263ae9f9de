/**
 * Extracts two things from the trace of an atomic broadcast: the values that clients submitted, and the values that
 * each learner printed. Protocol messages are ignored, so a run is judged only by the learners' output.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { digestOfText } from '../../paxos/encoding/digest.js';
import type { ClientPlan, Preset } from '../../schema/preset.js';
import { takesTypedRequest } from '../../schema/session.js';
import type { ActivityCountsRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import { update } from '../../collections/update.js';
import { forkInto } from './fork.js';

/**
 * The first disagreement between learners. A learner printed `expectedValue` as its n-th line. Later, `node` printed
 * `value` as its n-th line.
 */
export type OrderViolation = {
  readonly node: NodeId;
  /** The index of the line. The first one is 0. */
  readonly lineIndex: number;
  readonly value: string;
  /** Null if the line is so old that only its digest is kept. */
  readonly expectedValue: string | null;
};

/** The size of a set of values, and its first value as an example. */
export type ValueCount = { readonly count: number; readonly firstValue: string | null };

export type LearnedValuesView = {
  /** Number of submitted values. A value counts as often as it was submitted. */
  readonly submittedCount: number;
  /** Number of values that clients have yet to submit, including clients that have not started. */
  readonly unsubmittedCount: number;
  /** The highest number of lines that any one learner has printed. */
  readonly orderedLineCount: number;
  /** Returns the number of lines that this learner has printed since its start. The result is 0 for other nodes. */
  linesLearnedBy(node: NodeId): number;
  readonly orderViolation: OrderViolation | null;
  /**
   * Values that were printed more often than submitted, for example printed twice but submitted once. The missing
   * submission may still appear later in the trace.
   */
  readonly unproposedValues: ValueCount;
  /** Values that were submitted and that no learner has printed yet. */
  readonly unlearnedValues: ValueCount;
  /** Whether the trace contains the lines that learners print. True only at the trace level `steps`. */
  readonly hasLearnedLines: boolean;
  /** Number of acknowledged submissions. Clients that are gone do not count. */
  readonly acknowledgedCount: number;
  /** Whether the client lacks an acknowledgement for a value that it has submitted since its start. */
  awaitsAcknowledgement(client: NodeId): boolean;
  /** Whether the trace begins in the middle of a learner's output. Lines printed before the trace began are ignored. */
  readonly isHistoryPartial: boolean;
  /** Number of submissions that were still unacknowledged when their client exited. Their values may be lost. */
  readonly abandonedSubmissions: number;
};

type ClientProgress = {
  readonly plannedCount: number;
  invokedCount: number;
  answeredCount: number;
  isGone: boolean;
  /** Typed values are no part of the plan, and may be sent before it. */
  typedUnsent: readonly string[];
  typedSentCount: number;
};

const noProgress = { invokedCount: 0, answeredCount: 0, isGone: false, typedUnsent: [], typedSentCount: 0 } as const;

export class LearnedValuesFold implements LearnedValuesView {
  submittedCount = 0;
  abandonedSubmissions = 0;
  orderViolation: OrderViolation | null = null;
  isHistoryPartial = false;
  /**
   * The index of the first output line in the trace. It can be above 0 if the trace begins in the middle of a run. Null
   * until a learner has printed a line.
   */
  private first: number | null = null;
  private order = new CopyOnWriteLines();
  private learned = new Map<NodeId, number>();
  private clients = new Map<NodeId, ClientProgress>();
  /** For each value: times submitted minus times printed. A value is removed when the result is 0. */
  private unlearnedByValue = new Map<string, number>();
  /** Unlike `clients`, this also has the clients that the preset does not list. */
  private unacknowledged = new Map<NodeId, number>();
  private missing = 0;
  private unproposed = 0;

  readonly hasLearnedLines: boolean;

  constructor(
    { clients, trace = 'steps' }: Pick<Preset, 'clients' | 'trace'>,
    /**
     * Whether a client's exit is normal once it has sent its last value, as with students' clients.
     * - True: the exit excuses nothing. The learners must still learn the client's unacknowledged values.
     * - False: after the exit, the learners need not learn these values.
     *
     * If we stopped or killed the client, the learners never need to learn these values.
     */
    private readonly mayEnd = false,
  ) {
    this.hasLearnedLines = trace === 'steps';
    for (const plan of clients) this.clients.set(plan.node, { plannedCount: plannedValueCount(plan), ...noProgress });
  }

  fork(): LearnedValuesFold {
    const fork = forkInto(new LearnedValuesFold({ clients: [] }), this);
    for (const [node, client] of this.clients) fork.clients.set(node, { ...client });
    return fork;
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'step') this.#step(record);
    if (record.kind === 'counts') this.#count(record);
    if (record.kind !== 'process') return;
    const { subject, event } = record;
    if (event.type === 'exited' && (event.expected || !this.mayEnd)) this.#end(subject);
  }

  get orderedLineCount(): number {
    return this.order.length;
  }

  get unsubmittedCount(): number {
    let count = 0;
    for (const { plannedCount, invokedCount, typedSentCount, isGone } of this.clients.values()) {
      if (!isGone) count += Math.max(0, plannedCount - (invokedCount - typedSentCount));
    }
    return count;
  }

  get acknowledgedCount(): number {
    let count = 0;
    for (const { answeredCount, isGone } of this.clients.values()) if (!isGone) count += answeredCount;
    return count;
  }

  awaitsAcknowledgement(client: NodeId): boolean {
    return (this.unacknowledged.get(client) ?? 0) > 0;
  }

  linesLearnedBy(node: NodeId): number {
    return Math.max(0, (this.learned.get(node) ?? 0) - (this.first ?? 0));
  }

  get unlearnedValues(): ValueCount {
    return { count: this.missing, firstValue: this.missing === 0 ? null : this.#firstUnlearned((owed) => owed > 0) };
  }

  get unproposedValues(): ValueCount {
    return {
      count: this.unproposed,
      firstValue: this.unproposed === 0 ? null : this.#firstUnlearned((owed) => owed < 0),
    };
  }

  #firstUnlearned(matches: (owed: number) => boolean): string | null {
    for (const [value, owed] of this.unlearnedByValue) if (matches(owed)) return value;
    return null;
  }

  #step(record: StepRecord): void {
    const { node, input, effects } = record;
    if (input.type === 'boot') this.#boot(node);
    if (input.type === 'propose' && takesTypedRequest(record)) this.#noteTyped(node, input.value);
    for (const effect of effects) {
      if (effect.type === 'invoke') this.#submit(node, effect.operation);
      else if (effect.type === 'respond') this.#acknowledge(node);
      else if (effect.type === 'snapshot') this.isHistoryPartial = true;
      else if (effect.type === 'chat-log') this.#learn(node, effect.from, effect.lines);
    }
  }

  /**
   * Adds the client's new submissions to `submittedCount`. The client's own counters start at 0 after each restart,
   * while `submittedCount` covers the whole run.
   */
  #count({ node, invoked: invokedCount, answered: answeredCount }: ActivityCountsRecord): void {
    this.unacknowledged.set(node, invokedCount - answeredCount);
    const client = this.clients.get(node);
    if (client === undefined) return;
    this.submittedCount += Math.max(0, invokedCount - client.invokedCount);
    update(client, { invokedCount, answeredCount, isGone: false });
  }

  #boot(node: NodeId): void {
    this.learned.delete(node);
    this.unacknowledged.delete(node);
    const client = this.clients.get(node);
    if (client === undefined) return;
    this.#end(node);
    update(client, noProgress);
  }

  /** Marks a client as gone. We no longer expect its unacknowledged values to be learned. */
  #end(node: NodeId): void {
    const client = this.clients.get(node);
    if (client === undefined || client.isGone) return;
    this.abandonedSubmissions += client.invokedCount - client.answeredCount;
    client.isGone = true;
  }

  #noteTyped(node: NodeId, value: string): void {
    const client = this.clients.get(node);
    if (client !== undefined) client.typedUnsent = [...client.typedUnsent, value];
  }

  #submit(node: NodeId, value: string): void {
    const client = this.clients.get(node);
    if (client !== undefined) client.invokedCount++;
    if (client?.typedUnsent[0] === value)
      update(client, { typedUnsent: client.typedUnsent.slice(1), typedSentCount: client.typedSentCount + 1 });
    this.unacknowledged.set(node, (this.unacknowledged.get(node) ?? 0) + 1);
    this.submittedCount++;
    this.#countUnlearned(value, 1);
  }

  #acknowledge(node: NodeId): void {
    const client = this.clients.get(node);
    if (client !== undefined) client.answeredCount++;
    this.unacknowledged.set(node, (this.unacknowledged.get(node) ?? 0) - 1);
  }

  #learn(node: NodeId, from: number, lines: readonly string[]): void {
    this.learned.set(node, from + lines.length);
    this.first ??= this.isHistoryPartial ? from : 0;
    for (const [index, value] of lines.entries()) {
      const line = from + index - this.first;
      // Skip lines from before the trace began. A restarted learner prints them again.
      if (line < 0) continue;

      // Stop if the trace has missed some lines, since `order` cannot have gaps.
      if (line > this.order.length) return;
      if (line === this.order.length) {
        this.order.add(value);
        this.#countUnlearned(value, -1);
      } else if (this.orderViolation === null && !this.order.matches(line, value)) {
        this.orderViolation = { node, lineIndex: from + index, value, expectedValue: this.order.textAt(line) };
      }
    }
  }

  #countUnlearned(value: string, change: 1 | -1): void {
    const before = this.unlearnedByValue.get(value) ?? 0;
    const after = before + change;
    if (after === 0) this.unlearnedByValue.delete(value);
    else this.unlearnedByValue.set(value, after);
    this.missing += Math.max(0, after) - Math.max(0, before);
    this.unproposed += Math.max(0, -after) - Math.max(0, -before);
  }
}

const plannedValueCount = ({ values }: ClientPlan): number =>
  values === undefined ? 0 : values.given.length + values.count;

/** Of older lines, only a digest is kept. */
export const linesWithTextMax = 50_000;

/** A signed number needs no memory beyond its place in an array. */
const digestOfLine = (line: string): number => digestOfText(line) | 0;

/**
 * An append-only, copy-on-write list of lines. All forks (copies) share one array, and each fork has its own length. If
 * two forks append different lines at the same index, the second fork first makes a private copy of the array.
 */
class CopyOnWriteLines {
  private lines: (string | number)[] = [];
  length = 0;

  textAt(index: number): string | null {
    const kept = this.lines[index];
    return typeof kept === 'string' ? kept : null;
  }

  matches(index: number, line: string): boolean {
    const kept = this.lines[index];
    return kept === (typeof kept === 'number' ? digestOfLine(line) : line);
  }

  add(line: string): void {
    if (this.length < this.lines.length && !this.matches(this.length, line)) {
      this.lines = this.lines.slice(0, this.length);
    }
    const old = this.length < linesWithTextMax ? null : this.textAt(this.length - linesWithTextMax);
    if (old !== null) this.lines[this.length - linesWithTextMax] = digestOfLine(old);
    this.lines[this.length++] = line;
  }

  fork(): CopyOnWriteLines {
    const fork = new CopyOnWriteLines();
    fork.lines = this.lines;
    fork.length = this.length;
    return fork;
  }
}
