/**
 * Checks solutions to a university course's atomic broadcast assignment while they run. The checker sees only the
 * clients' input and the learners' output. Messages are ignored, since each solution has its own protocol.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import { groupOf } from '../../../paxos/settings/groups.js';
import type { MulticastCourseSettings } from '../../../paxos/layout.js';
import type { ProcessRecord, StepRecord, TraceRecord } from '../../../schema/trace.js';
import { quoteBytes } from '../../../views/words/byte-words.js';
import { formatQuantity } from '../../../views/words/words.js';
import {
  compactEvidence,
  evidence,
  type EvidenceRecord,
  type Violations,
} from '../../../checker/verdict/violations.js';
import { timesText } from './checks.js';
import { outputMistakeAdvice } from './misprints.js';
import { coursePropertyNames } from '../property-sentences.js';
import { getOrAdd } from '../../../collections/update.js';

type SubmittedValue = {
  submittedCount: number;
  lastSubmission: EvidenceRecord;
  /**
   * Used to catch a learner that prints a value without a quorum. Normally equals `submittedCount`, but stops growing
   * while the acceptors lack a quorum.
   */
  countWithQuorum: number;
};

type PrintedLine = { readonly value: string; readonly origin: EvidenceRecord };

export class CourseRunChecker {
  readonly checked = coursePropertyNames;
  readonly notChecked: readonly never[] = [];
  readonly pendingRecords = 0;
  readonly pendingSinceMs = null;
  readonly #quorum: number;
  readonly #values = new Map<string, SubmittedValue>();
  /** Values that were submitted since the acceptors lost their quorum. Empty while a quorum is running. */
  #submittedWithoutQuorum = new Set<SubmittedValue>();
  /** Acceptors that are running and not paused. */
  readonly #acceptors = new Set<NodeId>();
  /** The record at which the quorum was lost; null while a quorum is running. */
  #noQuorumSince: EvidenceRecord | null = null;
  #hasHadQuorum = false;
  /** The longest output of any learner. The output of every other learner must be a prefix of it. */
  readonly #expectedLines: PrintedLine[] = [];
  /** For each learner, the number of times that it has printed each value since its start. */
  readonly #printed = new Map<NodeId, Map<string, number>>();
  /** The violations that were reported, by kind and learner. Each is reported only once. */
  readonly #reported = new Set<string>();

  constructor(
    readonly violations: Violations,
    { acceptorsMax }: MulticastCourseSettings,
  ) {
    this.#quorum = Math.floor(acceptorsMax / 2) + 1;
  }

  get unknownCount(): number {
    return this.violations.unknownCount;
  }

  unknownReasons(): readonly string[] {
    return this.violations.unknownReasons;
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'run') this.#noQuorumSince = compactEvidence(record);
    if (record.kind === 'process') this.#process(record);
    if (record.kind === 'step') this.#step(record);
    // Without a quorum, printing nothing is the behaviour under test.
    if (record.kind === 'end' && this.#hasHadQuorum && this.#expectedLines.length === 0)
      this.violations.addUnknownReason('no learner printed a value, so there was nothing to check');
  }

  #process(record: ProcessRecord): void {
    const { subject, event } = record;
    if (event.type === 'spawned') this.#printed.delete(subject);
    if (groupOf(subject) !== 'acceptors') return;
    // An acceptor counts as running as soon as its process is spawned, since it may vote before we notice its open
    // socket.
    if (event.type === 'spawned' || event.type === 'resumed') this.#acceptors.add(subject);
    else if (event.type === 'exited' || event.type === 'paused') this.#acceptors.delete(subject);
    else return;
    if (this.#acceptors.size < this.#quorum) {
      this.#noQuorumSince ??= compactEvidence(record);
      return;
    }
    this.#noQuorumSince = null;
    this.#hasHadQuorum = true;
    // A quorum is running, so the waiting submissions can now be decided.
    for (const value of this.#submittedWithoutQuorum) value.countWithQuorum = value.submittedCount;
    this.#submittedWithoutQuorum = new Set();
  }

  #step(record: StepRecord): void {
    for (const effect of record.effects) {
      if (effect.type === 'invoke') this.#submit(effect.operation, compactEvidence(record));
      else if (effect.type === 'chat-log') {
        for (const [index, value] of effect.lines.entries()) {
          this.#print(record.node, effect.from + index, { value, origin: compactEvidence(record) });
        }
      }
    }
  }

  #submit(text: string, origin: EvidenceRecord): void {
    const value = this.#values.get(text) ?? { submittedCount: 0, lastSubmission: origin, countWithQuorum: 0 };
    this.#values.set(text, value);
    value.submittedCount++;
    value.lastSubmission = origin;
    if (this.#noQuorumSince === null) value.countWithQuorum = value.submittedCount;
    else this.#submittedWithoutQuorum.add(value);
  }

  #print(learner: NodeId, index: number, line: PrintedLine): void {
    const printed = getOrAdd(this.#printed, learner, () => new Map());
    const times = (printed.get(line.value) ?? 0) + 1;
    printed.set(line.value, times);
    this.#judgeValue(learner, index, line, times);
    const expected = this.#expectedLines[index];
    if (expected === undefined) {
      if (index === this.#expectedLines.length) this.#expectedLines.push(line);
      return;
    }
    if (expected.value === line.value || !this.#isFirstReport('order', learner)) return;
    const other = this.violations.label(expected.origin.node ?? learner);
    const label = this.violations.label(learner);
    const mine = quoteBytes(line.value);
    const theirs = quoteBytes(expected.value);
    const text = `${label} printed ${mine} as line ${index + 1}, but ${other} printed ${theirs} as line ${index + 1}`;
    this.violations.addViolation(
      'one-order',
      text,
      evidence(expected.origin, `${other} printed ${theirs} as line ${index + 1}`),
      evidence(line.origin, `${label} printed ${mine} as line ${index + 1}`),
    );
  }

  #judgeValue(learner: NodeId, index: number, { value: text, origin }: PrintedLine, times: number): void {
    const value = this.#values.get(text);
    const label = this.violations.label(learner);
    const printed = evidence(origin, `${label} printed ${quoteBytes(text)} as line ${index + 1}`);
    if (value === undefined) {
      if (!this.#isFirstReport('only', learner)) return;
      const way = outputMistakeAdvice(text, (each) => this.#values.has(each));
      const why = way === null ? 'which no client had submitted' : way;
      const first = evidence(
        this.#values.values().next().value?.lastSubmission ?? origin,
        `no client had submitted ${quoteBytes(text)}`,
      );
      this.violations.addViolation('only-submitted', `${label} printed ${quoteBytes(text)}, ${why}`, first, printed);
      return;
    }
    const submitted = evidence(value.lastSubmission, `a client submitted ${quoteBytes(text)}`);
    if (times > value.submittedCount) {
      if (!this.#isFirstReport('often', learner)) return;
      const often = `${label} printed ${quoteBytes(text)} ${timesText(times)}`;
      const sentence = `${often}, but clients submitted that value only ${timesText(value.submittedCount)}`;
      this.violations.addViolation('once-each', sentence, submitted, printed);
    } else if (
      times > value.countWithQuorum &&
      this.#noQuorumSince !== null &&
      this.#isFirstReport('quorum', learner)
    ) {
      const few = `only ${formatQuantity(this.#acceptors.size, 'acceptor')} ran (a quorum needs ${this.#quorum})`;
      const needs = formatQuantity(this.#quorum, 'running acceptor');
      const never = `After the value was submitted, the cluster never had the ${needs} that a quorum needs`;
      const sentence = `${label} learned ${quoteBytes(text)} without a quorum. ${never}`;
      this.violations.addViolation('needs-quorum', sentence, evidence(this.#noQuorumSince, few), submitted, [printed]);
    }
  }

  #isFirstReport(what: string, learner: NodeId): boolean {
    const key = `${what} ${learner}`;
    if (this.#reported.has(key)) return false;
    this.#reported.add(key);
    return true;
  }
}
