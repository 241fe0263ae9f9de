/**
 * Checks what the learners of an atomic broadcast print.
 *
 * - Same-order: all learners print the same lines in the same order. Some learners may be behind.
 * - Only-proposed: each printed line was submitted by a client.
 * - Executed-once: the printed lines match the decided log, with one line for each submission.
 * - All-learned: a learner skips no value of a slot that it has learned.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import { digestOfText } from '../../../paxos/encoding/digest.js';
import type { StepRecord } from '../../../schema/trace.js';
import { quoteBytes } from '../../../views/words/byte-words.js';
import { formatQuantity } from '../../../views/words/words.js';
import { type Violations, evidence, type EvidenceRecord } from '../../../checker/verdict/violations.js';
import { type DeliveredLog, Uint32List } from './delivered.js';
import type { SubmittedValues } from './submissions.js';
import { update } from '../../../collections/update.js';

type LearnerOutput = {
  readonly node: NodeId;
  printedLineCount: number;
  /** The learner has learned all slots below this one. */
  nextSlot: number;
  origin: EvidenceRecord;
  /**
   * True while `printedLineCount` is unknown, because the learner was already running when the trace began. We get the
   * count from the line number of the learner's next output.
   */
  wasRunningBeforeTrace: boolean;
  /**
   * Whether this learner already has a violation. We report only one, since every line after a wrong line would differ,
   * too.
   */
  hasViolation: boolean;
};

/** A printed line, with the first learner that printed it. */
type PrintedLine = { readonly value: string; readonly node: NodeId; readonly origin: EvidenceRecord };

/** This many recent lines are kept as text, each with the learner that printed it first. */
const recentLinesMax = 4_096;

export class LearnerChecker {
  readonly #byNode = new Map<NodeId, LearnerOutput>();
  /** The digest of each line, as the first learner printed it. */
  readonly #printedDigests = new Uint32List();
  readonly #recentLines: PrintedLine[] = [];

  constructor(
    private readonly violations: Violations,
    private readonly delivered: DeliveredLog,
    private readonly submissions: SubmittedValues,
  ) {}

  /** Forgets what the learner has printed, since a restarted learner prints all lines again. */
  recordBoot(node: NodeId, origin: EvidenceRecord): void {
    this.#byNode.set(node, {
      node,
      printedLineCount: 0,
      nextSlot: 0,
      origin,
      wasRunningBeforeTrace: false,
      hasViolation: false,
    });
  }

  recordStep(record: StepRecord): void {
    const learner = this.#byNode.get(record.node);
    if (learner === undefined) return;
    // A missing step may have printed lines, or restarted the learner. So its count of lines is unknown.
    if (this.violations.hasGap(record.node)) learner.wasRunningBeforeTrace = true;
    for (const effect of record.effects) {
      if (effect.type === 'snapshot') this.#startFromSnapshot(learner, effect.decree);
      if (effect.type === 'applied') learner.nextSlot = effect.decree + 1;
      if (effect.type === 'chat-log') this.#recordLines(learner, effect.from, effect.lines, record);
    }
    this.#judgeLineCount(learner, record);
    learner.origin = record;
  }

  /** Continues from the state that a learner had when this dashboard attached. */
  #startFromSnapshot(learner: LearnerOutput, nextSlot: number): void {
    update(learner, { nextSlot, wasRunningBeforeTrace: true });
    this.violations.addUnknownReason(
      `the recording does not show what ${this.violations.label(learner.node)} printed before the dashboard connected`,
    );
  }

  #recordLines(learner: LearnerOutput, from: number, lines: readonly string[], record: StepRecord): void {
    if (learner.wasRunningBeforeTrace) update(learner, { printedLineCount: from, wasRunningBeforeTrace: false });
    if (from !== learner.printedLineCount && !learner.hasViolation) {
      learner.hasViolation = true;
      const label = this.violations.label(learner.node);
      const [how, property] =
        from < learner.printedLineCount
          ? (['started printing again from', 'executed-once'] as const)
          : (['skipped ahead to', 'all-learned'] as const);
      const before = `${label} had printed ${formatQuantity(learner.printedLineCount, 'line')}`;
      const text = `${before}, but then ${how} line ${from + 1}`;
      const first = evidence(learner.origin, before);
      this.violations.addViolation(property, text, first, evidence(record, `${label} printed line ${from + 1}`));
    }
    learner.printedLineCount = from;
    for (const value of lines) this.#judgeLine(learner, value, record);
  }

  #judgeLine(learner: LearnerOutput, value: string, record: StepRecord): void {
    const line = learner.printedLineCount++;
    const printedDigest = digestOfText(value);
    const othersDigest = this.#printedDigests.at(line);
    if (othersDigest === undefined && line === this.#printedDigests.length) {
      this.#printedDigests.push(printedDigest);
      this.#recentLines[line % recentLinesMax] = { value, node: learner.node, origin: record };
    }
    const decidedDigest = this.delivered.lineDigestAt(line);
    if (decidedDigest === printedDigest && (othersDigest === undefined || othersDigest === printedDigest)) return;
    if (!learner.hasViolation)
      this.#reportWrongLine(learner, line, value, record, { othersDigest, decidedDigest, printedDigest });
    if (!this.submissions.wasSubmitted(value)) this.#reportUnproposed(learner, line, value, record);
  }

  /** Reports a printed line that differs from the same line of another learner's output, or of the decided log. */
  #reportWrongLine(
    learner: LearnerOutput,
    line: number,
    value: string,
    record: StepRecord,
    digests: {
      readonly othersDigest: number | undefined;
      readonly decidedDigest: number | undefined;
      readonly printedDigest: number;
    },
  ): void {
    const { othersDigest, decidedDigest, printedDigest } = digests;
    const label = this.violations.label(learner.node);
    const printed = `${label} printed ${quoteBytes(value)} as line ${line + 1}`;
    if (othersDigest !== undefined && othersDigest !== printedDigest) {
      learner.hasViolation = true;
      const other =
        line < this.#printedDigests.length - recentLinesMax ? undefined : this.#recentLines[line % recentLinesMax];
      const words = other === undefined ? 'another value' : quoteBytes(other.value);
      const who = other === undefined ? 'another learner' : this.violations.label(other.node);
      const text = `${printed}, but ${who} printed ${words}`;
      const first = evidence(other?.origin ?? learner.origin, `${who} printed ${words} as line ${line + 1}`);
      this.violations.addViolation('same-order', text, first, evidence(record, printed));
    }
    if (decidedDigest === undefined || decidedDigest === printedDigest) return;
    learner.hasViolation = true;
    const right = this.delivered.lineAt(line);
    const words = right === null ? 'another value' : quoteBytes(right.value);
    const text = `${printed}, but according to the decided log, that line should be ${words}`;
    const where = right === null ? 'an old slot' : `slot ${right.slot}`;
    const first = evidence(right?.origin ?? learner.origin, `${where} holds ${words}`, { slot: right?.slot });
    this.violations.addViolation('executed-once', text, first, evidence(record, printed));
  }

  #reportUnproposed({ node, origin }: LearnerOutput, line: number, value: string, record: StepRecord): void {
    const printed = `${this.violations.label(node)} printed ${quoteBytes(value)} as line ${line + 1}`;
    if (this.submissions.isSubmitterUnknown(printed)) return;
    const text = `${printed}, but no client submitted this value`;
    const first = evidence(origin, `no client had submitted ${quoteBytes(value)}`);
    const second = evidence(record, `${this.violations.label(node)} printed line ${line + 1}`);
    this.violations.addMissingEvent('only-proposed', text, first, second);
  }

  /** Checks that a learner has printed one line for each value in the slots that it has learned. */
  #judgeLineCount(learner: LearnerOutput, record: StepRecord): void {
    if (learner.hasViolation || learner.wasRunningBeforeTrace) return;
    const { node, printedLineCount, nextSlot } = learner;
    const wanted = this.delivered.lineCountBelow(nextSlot);
    if (wanted === null || wanted === printedLineCount) return;
    learner.hasViolation = true;
    const label = this.violations.label(node);
    const passed = evidence(record, `${label} had learned the slots below ${nextSlot}`);
    if (printedLineCount < wanted) {
      const left = this.delivered.lineAt(printedLineCount);
      const value = left === null ? 'a value' : quoteBytes(left.value);
      const where = left === null ? 'a slot' : `slot ${left.slot}`;
      const first = evidence(
        left?.origin ?? learner.origin,
        `${label} should have printed ${value} as line ${printedLineCount + 1}`,
        { slot: left?.slot },
      );
      const skipped = `${label} finished ${where} without printing ${value}, which that slot holds`;
      const text = `${skipped}. In all, ${label} printed ${printedLineCount} of ${formatQuantity(wanted, 'value')}`;
      this.violations.addViolation('all-learned', text, first, passed);
    } else {
      const first = evidence(learner.origin, `${label} should have printed only ${formatQuantity(wanted, 'value')}`);
      const extra = `${label} printed ${formatQuantity(printedLineCount, 'value')}, but had learned only ${wanted}`;
      const text = `${extra}. Each learned value must be printed exactly once`;
      this.violations.addMissingEvent('executed-once', text, first, passed);
    }
  }
}
