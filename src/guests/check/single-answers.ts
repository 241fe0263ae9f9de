/** Checks the workloads that need no search of the history: `echo`, `unique-ids` and `consensus`. */
import type { NodeId } from '../../paxos/ballot.js';
import { shortenedText, evidence, type Violations } from '../../checker/verdict/violations.js';
import { canonicalJson, type HostedOperation, outcomeOf, type WorkloadChecker } from './operation.js';
import { leftoverFilesHint } from './property-sentences.js';
import { RequestedValues } from './refusals.js';

type AnsweredOperation = HostedOperation & { readonly completion: NonNullable<HostedOperation['completion']> };

abstract class AnswerChecker implements WorkloadChecker {
  /** Nodes with a reported violation. Each of them is reported once. */
  readonly #wrongNodes = new Set<NodeId>();

  constructor(readonly violations: Violations) {}

  recordCall(_operation: HostedOperation): void {}

  recordAnswer(operation: HostedOperation): void {
    if (this.#wrongNodes.has(operation.node) || outcomeOf(operation) !== 'done') return;
    if (this.reportWrongAnswer(operation as AnsweredOperation)) this.#wrongNodes.add(operation.node);
  }

  /** Checks an answer. If the answer is wrong, reports it and returns true. */
  protected abstract reportWrongAnswer(operation: AnsweredOperation): boolean;

  protected label(node: NodeId): string {
    return this.violations.label(node);
  }
}

export class EchoChecker extends AnswerChecker {
  protected reportWrongAnswer({ request, completion, callOrigin, node, client }: AnsweredOperation): boolean {
    const sent = canonicalJson(request.echo);
    const got = canonicalJson(completion.answer.echo);
    if (sent === got) return false;
    this.violations.addViolation(
      'same-payload',
      `${this.label(node)} answered ${shortenedText(got)} to ${shortenedText(sent)}`,
      evidence(callOrigin, `${this.label(client)} sent ${shortenedText(sent)}`),
      evidence(completion.origin, `and got ${shortenedText(got)}`),
    );
    return true;
  }
}

export class UniqueIdChecker extends AnswerChecker {
  /** All ids that programs have generated. */
  readonly #given = new Map<string, AnsweredOperation>();

  protected reportWrongAnswer(operation: AnsweredOperation): boolean {
    const id = canonicalJson(operation.completion.answer.id);
    const first = this.#given.get(id);
    if (first === undefined) {
      this.#given.set(id, operation);
      return false;
    }
    const [one, other] = [first, operation].map(({ node }) => this.label(node));
    const who = first.node === operation.node ? `${one} twice` : `${one} and by ${other}`;
    this.violations.addViolation(
      'unique-ids',
      `ids must be unique, but the id ${shortenedText(id)} was handed out by ${who}`,
      evidence(first.completion.origin, `${one} gave it to ${this.label(first.client)}`),
      evidence(operation.completion.origin, `${other} gave it to ${this.label(operation.client)}`),
    );
    return true;
  }
}

/** The check for leftovers proposes these. All other clients count from 0, and stay below them. */
export const leftoverTestValues = [1_000_001, 1_000_002] as const;

/** Whether our own clients propose this value, so that paxos-tui itself may have left it in the program's files. */
export const mayBeLeftOver = (value: unknown): boolean =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= leftoverTestValues[1];

/** Compares the decided values that nodes report. All must be equal, and a client must have proposed the value. */
export class ConsensusChecker extends AnswerChecker {
  readonly #proposed = new RequestedValues(this.violations, 'validity', 'decided');
  #first: AnsweredOperation | null = null;

  override recordCall({ request }: HostedOperation): void {
    this.#proposed.submit(canonicalJson(request.value));
  }

  override recordAnswer(operation: HostedOperation): void {
    if (outcomeOf(operation) === 'failed') this.#proposed.refuse(canonicalJson(operation.request.value), operation);
    super.recordAnswer(operation);
  }

  protected reportWrongAnswer(operation: AnsweredOperation): boolean {
    const { node, client, request, callOrigin, completion } = operation;
    const decided = canonicalJson(completion.answer.value);
    const shown = shortenedText(decided);
    const answered = evidence(completion.origin, `${this.label(node)} answered ${shown} to ${this.label(client)}`);
    if (!this.#proposed.see(decided, operation)) {
      const proposed = shortenedText(canonicalJson(request.value));
      // A user can propose any value by hand, but null is what a program answers if it has none.
      const hint = completion.answer.value === null ? '' : leftoverFilesHint;
      this.violations.addNeverReportedEvent(
        'validity',
        `${this.label(node)} decided ${shown}, which nobody had proposed in this run${hint}`,
        evidence(callOrigin, `${this.label(client)} proposed ${proposed}`),
        answered,
      );
      return true;
    }
    this.#first ??= operation;
    const first = this.#first;
    const before = canonicalJson(first.completion.answer.value);
    if (before === decided) return false;
    const later = first.node === node ? `and later ${shown}` : `but ${this.label(node)} decided ${shown}`;
    this.violations.addViolation(
      'agreement',
      `${this.label(first.node)} decided ${shortenedText(before)}, ${later}`,
      evidence(
        first.completion.origin,
        `${this.label(first.node)} answered ${shortenedText(before)} to ${this.label(first.client)}`,
      ),
      answered,
    );
    return true;
  }
}
