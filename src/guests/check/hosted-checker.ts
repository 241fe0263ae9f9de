/**
 * Judges hosted programs by the answers that their clients get, and by the form of the messages that the programs
 * print. The workload determines which properties are checked, and each workload has its own checker.
 */
import type { HostedSettings, HostedWorkloadName } from '../../schema/hosted-settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Effect } from '../../paxos/effect.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import { compactEvidence, evidence, type Violations, shortenedText } from '../../checker/verdict/violations.js';
import {
  canonicalJson,
  type HostedOperation,
  malformedAnswerText,
  outcomeOf,
  parseBody,
  type WorkloadChecker,
} from './operation.js';
import { ConsensusChecker, EchoChecker, UniqueIdChecker } from './single-answers.js';
import { CounterChecker, ElementSetChecker } from './collections.js';
import { KafkaChecker } from './kafka.js';
import { type HostedPropertyName, checkedProperties } from './property-sentences.js';
import { SecondAnswers } from './refusals.js';
import { RegisterChecker } from './register-checker.js';
import { TransactionChecker } from './transactions.js';
import { askedProgram } from '../../views/trace/step.js';

const createWorkloadChecker: {
  readonly [Name in HostedWorkloadName]: (violations: Violations, settings: HostedSettings) => WorkloadChecker;
} = {
  echo: (violations) => new EchoChecker(violations),
  'unique-ids': (violations) => new UniqueIdChecker(violations),
  broadcast: (violations, { nodes }) =>
    new ElementSetChecker(violations, nodes, { added: 'message', read: 'messages' }),
  'g-set': (violations, { nodes }) => new ElementSetChecker(violations, nodes, { added: 'element', read: 'value' }),
  'g-counter': (violations, { nodes }) => new CounterChecker(violations, nodes),
  'pn-counter': (violations, { nodes }) => new CounterChecker(violations, nodes),
  'lin-kv': (violations) => new RegisterChecker(violations),
  kafka: (violations) => new KafkaChecker(violations),
  'txn-list-append': (violations, settings) => new TransactionChecker(violations, settings, true),
  'txn-rw-register': (violations, settings) => new TransactionChecker(violations, settings, false),
  consensus: (violations) => new ConsensusChecker(violations),
};

const judgeIntervalMs = 250;

export class HostedRunChecker {
  readonly checked: readonly HostedPropertyName[];
  readonly notChecked: readonly HostedPropertyName[];
  readonly pendingRecords = 0;
  readonly pendingSinceMs = null;
  readonly #checker: WorkloadChecker;
  readonly #secondAnswers: SecondAnswers;
  readonly #pendingOperations = new Map<string, HostedOperation>();
  /** Nodes that gave a malformed answer. Each of them is reported once. */
  readonly #nodesWithMalformedAnswer = new Set<NodeId>();
  readonly #nodesWithStrayOutput = new Set<NodeId>();
  /** The sequence number that the next record of each client must have. */
  readonly #nextSequence = new Map<NodeId, number>();
  #eventCount = 0;
  #judgedAtMs = 0;
  #hasUnjudgedAnswer = false;
  #hasSuccess = false;
  #isFinished = false;

  constructor(
    readonly violations: Violations,
    private readonly settings: HostedSettings,
  ) {
    // A register shows only its last value. So it hides the order of writes, which is all that this model demands.
    this.notChecked = settings.workload === 'txn-rw-register' ? ['read-uncommitted'] : [];
    this.checked = checkedProperties(settings).filter((name) => !this.notChecked.includes(name));
    this.#secondAnswers = new SecondAnswers(violations);
    this.#checker = createWorkloadChecker[settings.workload as HostedWorkloadName](violations, settings);
  }

  get unknownCount(): number {
    return this.violations.unknownCount;
  }

  unknownReasons(): readonly string[] {
    return this.violations.unknownReasons;
  }

  hasWrongFinalRead(): boolean {
    return this.#checker.hasWrongFinalRead?.() === true;
  }

  fold(record: TraceRecord): void {
    if (record.node !== null) this.#checkSequence(record.node, record.sequence);
    if (record.kind === 'step') this.#step(record);
    if (record.kind === 'end') this.#finish();
    if (!this.#hasUnjudgedAnswer || record.atMs - this.#judgedAtMs < judgeIntervalMs) return;
    this.#judgedAtMs = record.atMs;
    this.#hasUnjudgedAnswer = false;
    this.#checker.judge?.();
  }

  /** Judges everything that is left. A run whose answers tested nothing gets the verdict 'unknown'. */
  #finish(): void {
    if (this.#isFinished) return;
    this.#isFinished = true;
    this.#checker.finish?.();
    const untested = this.#hasSuccess
      ? (this.#checker.untestedReason?.() ?? null)
      : 'no request succeeded, so there was nothing to check';
    if (untested !== null && this.violations.violationCount === 0) this.violations.addUntestedReason(untested);
  }

  /**
   * Checks whether records of a client are missing. Missing records of programs and services do not matter for the
   * verdict.
   */
  #checkSequence(node: NodeId, sequence: number): void {
    if (!this.#isClient(node)) return;
    if (sequence !== (this.#nextSequence.get(node) ?? 0)) this.#reportMissingSteps(node);
    this.#nextSequence.set(node, sequence + 1);
  }

  /** A program may receive a request whose call is missing. That shows the gap before any read can show the value. */
  #checkCause({ cause }: StepRecord): void {
    if (cause !== null && this.#isClient(cause.from) && cause.step >= (this.#nextSequence.get(cause.from) ?? 0))
      this.#reportMissingSteps(cause.from);
  }

  #isClient(node: NodeId): boolean {
    return !this.settings.nodes.includes(node) && !this.settings.services.includes(node);
  }

  #reportMissingSteps(client: NodeId): void {
    this.violations.addUnknownReason(`some steps of ${this.violations.label(client)} are missing from the recording`);
  }

  #step(record: StepRecord): void {
    this.#checkCause(record);
    if (record.effects.length === 0) this.#secondAnswers.recordIgnored(record);
    for (const effect of record.effects) {
      if (effect.type === 'invoke') this.#call(record, effect);
      else if (effect.type === 'respond') this.#answer(record, effect);
      else if (effect.type === 'print' && effect.isStray) this.#stray(record, effect.text);
    }
  }

  #call(record: StepRecord, { session, sequence, operation }: Effect & { type: 'invoke' }): void {
    const node = askedProgram(record);
    if (node === null) return;
    const { final, ...request } = parseBody(operation);
    const called: HostedOperation = {
      client: record.node,
      node,
      request,
      isFinal: final === true,
      callOrigin: compactEvidence(record),
      callIndex: this.#eventCount++,
      completion: null,
    };
    this.#pendingOperations.set(`${record.node} ${session} ${sequence}`, called);
    this.#checker.recordCall(called);
  }

  #answer(record: StepRecord, { session, sequence, result }: Effect & { type: 'respond' }): void {
    const id = `${record.node} ${session} ${sequence}`;
    const operation = this.#pendingOperations.get(id);
    if (operation === undefined) return;
    this.#pendingOperations.delete(id);
    operation.completion = { origin: compactEvidence(record), index: this.#eventCount++, answer: parseBody(result) };
    const outcome = outcomeOf(operation);
    this.#hasUnjudgedAnswer = true;
    this.#hasSuccess ||= outcome === 'done';
    if (outcome === 'failed') this.#secondAnswers.recordRefusal(operation, record);
    const problem = malformedAnswerText(this.settings.workload, operation);
    if (problem === null) this.#checker.recordAnswer(operation);
    else if (!this.#nodesWithMalformedAnswer.has(operation.node)) {
      this.#nodesWithMalformedAnswer.add(operation.node);
      this.#malformed(operation, problem, result);
    }
  }

  #malformed(
    { node, callOrigin, client, request, completion }: HostedOperation,
    problem: string,
    result: string,
  ): void {
    if (completion === null) return;
    const who = this.violations.label(node);
    this.violations.addViolation(
      'well-formed',
      `${who} sent a malformed answer to ${this.violations.label(client)}'s ${request.type} request: ${problem}`,
      evidence(callOrigin, `${this.violations.label(client)} asked ${who}: ${shortenedText(canonicalJson(request))}`),
      evidence(completion.origin, `${who} answered ${shortenedText(result)}`),
    );
  }

  #stray(record: StepRecord, text: string): void {
    if (this.#nodesWithStrayOutput.has(record.node)) return;
    this.#nodesWithStrayOutput.add(record.node);
    const who = this.violations.label(record.node);
    const origin = compactEvidence(record);
    this.violations.addViolation(
      'well-formed',
      `${who} printed a line on standard output that is not a valid JSON message`,
      evidence(origin, `${who}: ${text}`),
      evidence(
        origin,
        'each line on standard output must be a JSON object with "src", "dest" and "body". ' +
          'Make your program print all other text on standard error',
      ),
    );
  }
}
