/**
 * Compares the decided log of an atomic broadcast with what the clients submitted, and with the answers that they got.
 * Validity: each decided value was submitted. Acknowledged-not-lost: each acknowledged value is decided.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import { commandsOf } from '../../../paxos/encoding/command.js';
import { digestOfText } from '../../../paxos/encoding/digest.js';
import { quoteBytes } from '../../../views/words/byte-words.js';
import { type Violations, evidence, type EvidenceRecord } from '../../../checker/verdict/violations.js';
import { type DeliveredLog, type DeliveredValue, Uint32List } from './delivered.js';
import type { Evidence } from '../../../checker/verdict/verdict.js';
import { getOrAdd } from '../../../collections/update.js';

type Submission = {
  readonly value: string;
  readonly client: NodeId;
  readonly origin: EvidenceRecord;
  /** Whether we know it only from a message that a node received. Its acknowledgement may never be reported. */
  readonly isInferred: boolean;
  isDelivered: boolean;
  isAcknowledged: boolean;
};

/** Maximum number of submitted values that are remembered. Their digests take 8 MB. */
const submittedValuesMax = 2_000_000;
const unknownReasonsMax = 16;

export class SubmittedValues {
  readonly #sessions = new Map<number, Map<number, Submission>>();
  readonly #sessionOf = new Map<NodeId, number>();
  readonly #knownSessions = new Set<number>();
  readonly #valueDigests = new Uint32List();
  /** The first `#indexedCount` of these digests. A set is many times as large, so only a wrong line fills it. */
  readonly #index = new Set<number | undefined>();
  #indexedCount = 0;
  /** Whether a client was killed. If so, its last reports may be lost. */
  #wasClientKilled = false;
  readonly unknownReasons = new Set<string>();

  constructor(
    private readonly violations: Violations,
    private readonly isDecided: DeliveredLog['isDecided'],
  ) {}

  get unknownCount(): number {
    return this.unknownReasons.size;
  }

  recordBoot(client: NodeId, session: number): void {
    this.#sessionOf.set(client, session);
    this.#knownSessions.add(session);
  }

  recordKill(client: NodeId): void {
    if (this.#sessionOf.has(client)) this.#wasClientKilled = true;
  }

  recordSubmission(
    client: NodeId,
    session: number,
    sequence: number,
    value: string,
    origin: EvidenceRecord,
    isInferred = false,
  ): void {
    const ofSession = getOrAdd(this.#sessions, session, () => new Map());
    if (ofSession.has(sequence)) return;
    ofSession.set(sequence, { value, client, origin, isInferred, isDelivered: false, isAcknowledged: false });
    if (this.#valueDigests.length < submittedValuesMax) this.#valueDigests.push(digestOfText(value));
  }

  /** Infers submissions from a received message, if the client's own report of them is lost. */
  inferSubmissions(client: NodeId, session: number, commands: string, origin: EvidenceRecord): void {
    this.#knownSessions.add(session);
    for (const { sequence, operation } of commandsOf(commands) ?? []) {
      if (!this.isDecided(session, sequence)) this.recordSubmission(client, session, sequence, operation, origin, true);
    }
  }

  /**
   * Records that a client received an acknowledgement, and checks that the value is really decided.
   *
   * `senderLost` means that the acknowledging node was killed and its last trace records are lost. We then skip the
   * check.
   */
  recordAnswer(session: number, sequence: number, origin: EvidenceRecord, senderLost: boolean): void {
    const submission = this.#sessions.get(session)?.get(sequence);
    if (submission === undefined || submission.isAcknowledged) return;
    submission.isAcknowledged = true;
    if (submission.isDelivered) this.#forget(session, sequence);
    const isDecided = this.isDecided(session, sequence);
    if (isDecided === true || senderLost) return;
    if (isDecided === null) {
      this.violations.addSkippedCheck(
        'too many values were decided behind an open slot, so some answers were not checked',
      );
      return;
    }
    const label = this.violations.label(submission.client);
    const value = quoteBytes(submission.value);
    const text = `${label} was told that ${value} is decided, but ${this.violations.missingFromLogText('this value')}`;
    const first = evidence(submission.origin, `${label} submitted ${value} as its request number ${sequence}`);
    this.violations.addMissingEvent(
      'acknowledged-not-lost',
      text,
      first,
      evidence(origin, `${label} was told that ${value} is decided`),
    );
  }

  recordDeliveredValue({ session, sequence, value, slot, origin }: DeliveredValue): void {
    const submission = this.#sessions.get(session)?.get(sequence);
    const told = (): Evidence => evidence(origin, `slot ${slot} holds ${quoteBytes(value)}`, { slot });
    if (submission === undefined) {
      const found = `slot ${slot} contains ${quoteBytes(value)}`;
      if (this.isSubmitterUnknown(found)) return;
      const text = `${found}, which no client submitted`;
      const first = evidence(
        origin,
        `no client sent a request with this value's id (session ${session}, request ${sequence})`,
      );
      this.violations.addMissingEvent('validity', text, first, told());
      return;
    }
    if (submission.value !== value) {
      const label = this.violations.label(submission.client);
      const theirs = quoteBytes(submission.value);
      const text = `slot ${slot} contains ${quoteBytes(value)}, but the client had submitted ${theirs}`;
      const first = evidence(submission.origin, `${label} submitted ${theirs} as its request number ${sequence}`);
      this.violations.addViolation('validity', text, first, told());
    }
    submission.isDelivered = true;
    if (submission.isAcknowledged || submission.isInferred) this.#forget(session, sequence);
  }

  /** Whether some client submitted the value. Once we reach `submittedValuesMax`, we cannot tell and return true. */
  wasSubmitted(value: string): boolean {
    const digests = this.#valueDigests;
    if (digests.length >= submittedValuesMax) return true;
    while (this.#indexedCount < digests.length) this.#index.add(digests.at(this.#indexedCount++));
    return this.#index.has(digestOfText(value));
  }

  /**
   * Call this for a value that no client reported submitting. A killed client's report may simply be lost. So after any
   * client was killed, this method makes the verdict 'unknown' and returns true.
   *
   * `found` describes the value for the user, such as 'slot 7 contains "42"'.
   */
  isSubmitterUnknown(found: string): boolean {
    if (!this.#wasClientKilled) return false;
    const reason = `${found}, but the recording does not show whether any client submitted this value`;
    if (this.unknownReasons.size < unknownReasonsMax) this.unknownReasons.add(reason);
    return true;
  }

  #forget(session: number, sequence: number): void {
    this.#sessions.get(session)?.delete(sequence);
  }
}
