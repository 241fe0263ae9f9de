/** Collects the results of all checks: violations with their evidence, and reasons why something is unknown. */
import type { AppName } from '../../paxos/settings/app.js';
import type { BallotFormatter, NodeId, Proposal } from '../../paxos/ballot.js';
import { labelOf, singleDecreeQuorums, wordingOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import type { QuorumSizes } from '../../paxos/quorum.js';
import { type Evidence, type EvidenceSubject, type PropertyName, subject, type Violation } from './verdict.js';
import { batchWords } from '../../views/words/log-words.js';
import { commandsOf, noOp } from '../../paxos/encoding/command.js';
import { digestOfText } from '../../paxos/encoding/digest.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import { formatList, formatQuantity } from '../../views/words/words.js';
import { getOrAdd } from '../../collections/update.js';
import { type Discounted, discountSentences } from './counting.js';
import type { TextOf } from '../../paxos/encoding/value-bytes.js';

/** Identifies a trace record, so that a violation can cite it without keeping the whole record. */
export type EvidenceRecord = Omit<Evidence, 'text' | typeof subject>;

/**
 * Limit on the stored violations. The first violation of each property is stored even beyond the limit. All violations
 * are counted.
 */
const defaultViolationsMax = 20;
const unknownReasonsMax = 20;

export class Violations {
  /** Never changed in place: each new violation creates a new array. So a verdict can use it without a copy. */
  violations: readonly Violation[] = [];
  violationCount = 0;
  /** Things that this run could not test, one sentence each. Copied to `Verdict.limits`. */
  limits: readonly string[] = [];
  /** Set at the end of a trace whose run went on. An event that is missing then may still have come. */
  isOpenEnded = false;
  readonly #unknown = new Set<string>();
  #unknownCount = 0;
  #unwatchedCount = 0;
  #untestedCount = 0;
  /** The violations that rest on a long wait. A gap in the trace withdraws them, even if it shows only later. */
  #stalls: readonly Violation[] = [];
  readonly #nodesWithGap = new Set<NodeId | null>();
  readonly #lastReportsAtMs = new Map<NodeId, number>();
  /** Reasons for 'unknown' that leave the other checks intact: possible false alarms, and checks skipped at a bound. */
  readonly #unexplained = new Set<string>();
  #lostCauseOf: (origin: EvidenceRecord) => NodeId | null = () => null;
  readonly #labels = new Map<NodeId, string>();
  readonly acceptors: ReadonlySet<NodeId>;
  readonly quorum: QuorumSizes;
  readonly ballotText: BallotFormatter;
  readonly #textOf: TextOf;
  /** The properties that this run checks; null means all. Violations of other properties are ignored. */
  #checked: ReadonlySet<PropertyName> | null = null;

  constructor(
    private readonly configuration: ClusterLayout,
    private readonly violationsMax = defaultViolationsMax,
    /** Ends the sentence about the first gap. */
    private readonly gapAdvice = '',
  ) {
    ({ ballotText: this.ballotText, textOf: this.#textOf } = wordingOf(configuration));
    this.acceptors = new Set(configuration.acceptors);
    this.quorum = singleDecreeQuorums(configuration);
  }

  label(node: NodeId): string {
    return getOrAdd(this.#labels, node, () => labelOf(this.configuration, node));
  }

  /** Example: "x in ballot 2.p1". */
  proposalText({ ballot, value }: Proposal): string {
    return `${value} in ballot ${this.ballotText(ballot)}`;
  }

  /**
   * Says who voted for a value, and why some of the votes do not count. Returns null if all
   * of them count.
   */
  discountedVotesText(counted: readonly NodeId[], discounted: readonly Discounted[]): string | null {
    if (discounted.length === 0) return null;
    const label = (node: NodeId): string => this.label(node);
    const voters = formatList(
      [...counted, ...discounted.map(({ acceptor }) => acceptor)].toSorted((a, b) => a - b).map(label),
    );
    const sent = counted.length + discounted.length === 1 ? 'a vote' : 'votes';
    return [`${voters} sent ${sent} for it`, ...discountSentences('vote', discounted, label)].join('. ');
  }

  /** Says that a restart lost a promise or a vote. `deed` is, for example, "promised ballot 2.p1". */
  forgottenText(node: NodeId, deed: string): string {
    return `${this.label(node)} restarted and forgot that it ${deed}`;
  }

  /**
   * Says that no slot contains `what`. The checker knows only the first value decided in each slot. After an agreement
   * violation, `what` could be a slot's second value, so the text adds a caveat.
   */
  missingFromLogText(what: string): string {
    return this.violations.some(({ property }) => property === 'agreement')
      ? `the log lacks ${what}. If a slot was decided twice, only its first value counts`
      : `no slot of the log contains ${what}`;
  }

  /** Sets the properties that this run checks. The output lists each of them. */
  setCheckedProperties(checked: readonly PropertyName[]): void {
    this.#checked = new Set(checked);
  }

  /**
   * Reports a violation in which records contradict each other. Unlike a missing event, a contradiction is certain even
   * if other records were lost.
   */
  addViolation(
    property: PropertyName,
    text: string,
    first: Evidence,
    second: Evidence,
    more: readonly Evidence[] = [],
  ): void {
    if (this.#checked?.has(property) === false) return;
    this.violationCount++;
    const isKept =
      this.violations.length < this.violationsMax || this.violations.every((each) => each.property !== property);
    if (!isKept) return;
    const evidence = [first, second, ...more] as const;
    this.violations = [...this.violations, { property, text, evidence }];
  }

  /**
   * Sets the lookup for lost steps. A step is lost if its node was killed before reporting it.
   *
   * `lostBefore` takes a record. If the record causally follows a lost step, the result is the killed node. Otherwise
   * the result is null.
   */
  setLostCauseLookup(lostBefore: (origin: EvidenceRecord) => NodeId | null): void {
    this.#lostCauseOf = lostBefore;
  }

  /** Whether the record causally follows a lost step. A step is lost if its node was killed before reporting it. */
  followsLostStep(origin: EvidenceRecord): boolean {
    return this.#lostCauseOf(origin) !== null;
  }

  /**
   * Reports that an event is missing from the trace, such as the vote for an applied value.
   *
   * Normally this is a violation. If the event's record may have been lost, the verdict is only 'unknown'.
   */
  addMissingEvent(property: PropertyName, text: string, first: Evidence, second: Evidence): void {
    const lost = this.#lostCauseOf(second);
    if (lost === null) this.addNeverReportedEvent(property, text, first, second);
    else if (this.#unknownCount === 0 && this.#unexplained.size < unknownReasonsMax) {
      const steps = `some steps of ${this.label(lost)} are missing from the recording`;
      this.#unexplained.add(`${steps}. So the following may be a false alarm: ${text}`);
    }
  }

  /**
   * Reports a violation: a required event never happened. Call this only after all relevant records have arrived.
   *
   * Does nothing after a call to `addUnknownReason`. The trace is then incomplete, and may just lack the event's
   * record.
   */
  addNeverReportedEvent(
    property: PropertyName,
    text: string,
    first: Evidence,
    second: Evidence,
    more: readonly Evidence[] = [],
  ): void {
    if (this.#unknownCount === 0 && !this.isOpenEnded) this.addViolation(property, text, first, second, more);
  }

  /**
   * Adds a reason why the verdict is 'unknown'. Set `isUnwatched` if the reason is only that the checker attached late
   * and missed the start of the run.
   */
  addUnknownReason(reason: string, isUnwatched = false): void {
    this.#unknownCount++;
    if (isUnwatched) this.#unwatchedCount++;
    if (this.#unknown.size < unknownReasonsMax) this.#unknown.add(reason);
  }

  /** The run gave the checks nothing to work on, such as a read that shows a write. The verdict becomes 'unknown'. */
  addUntestedReason(reason: string): void {
    this.#untestedCount++;
    this.addUnknownReason(reason);
  }

  /** A bound on memory or work has prevented a check. The verdict becomes 'unknown', unless it is so already. */
  addSkippedCheck(reason: string): void {
    if (this.unknownCount === 0) this.#unexplained.add(reason);
  }

  /** Notes something that was not tested. This changes no verdict. */
  addLimit(text: string): void {
    if (!this.limits.includes(text)) this.limits = [...this.limits, text];
  }

  /** Formats a slot's value, such as "put a 1". If the value's `text` is unknown (null), formats its checksum. */
  batchOrDigestText(digest: number, text: string | null): string {
    if (text === null && digest === digestOfText(noOp)) return batchWords(noOp, this.#textOf);
    if (text === null) return `a value with checksum ${digest.toString(16).padStart(8, '0')}`;
    const words = shortenedText(batchWords(text, this.#textOf));
    const hasCommands = (commandsOf(text)?.length ?? 0) > 0;
    return hasCommands ? `"${words}"` : words;
  }

  recordReport(node: NodeId, atMs: number): void {
    this.#lastReportsAtMs.set(node, atMs);
  }

  /**
   * Reports that the nodes labelled `waiting` have waited too long, from `sinceMs` until `second`. A missing record may
   * have ended the wait, or may show a fault that explains it.
   */
  addStall(waiting: readonly string[], text: string, first: Evidence, second: Evidence, sinceMs: number): void {
    // A waiting node keeps asking. If its records stop instead, the one that ended its wait may be missing.
    const halfwayMs = (sinceMs + second.atMs) / 2;
    if (![...this.#lastReportsAtMs].some(([node, atMs]) => atMs >= halfwayMs && waiting.includes(this.label(node)))) {
      this.addUnknownReason(`the records of ${formatList(waiting)} stop in the middle of a long wait`);
      return;
    }
    const before = this.violations;
    this.addMissingEvent('progress', text, first, second);
    this.#stalls = [...this.#stalls, ...this.violations.slice(before.length)];
  }

  /** Notes that records of `node` are missing between two others. For `isUnwatched`, see `addUnknownReason`. */
  addGap(node: NodeId | null, reason: string, isUnwatched = false): void {
    this.addUnknownReason(this.#nodesWithGap.size === 0 ? reason + this.gapAdvice : reason, isUnwatched);
    this.#nodesWithGap.add(node);
    this.#withdrawStalls();
  }

  hasGap(node: NodeId): boolean {
    return this.#nodesWithGap.has(node);
  }

  #withdrawStalls(): void {
    if (this.#stalls.length === 0) return;
    this.violations = this.violations.filter((violation) => !this.#stalls.includes(violation));
    this.violationCount -= this.#stalls.length;
    this.#stalls = [];
  }

  /** Notes that the checker has stopped waiting for a missing record, which held back `waiting` others. */
  addMissingCause(waiting: number): void {
    this.addUnknownReason(missingCauseText(waiting));
    this.#withdrawStalls();
  }

  /** Whether the verdict is unknown only because the checker attached after the run had begun. */
  get isOnlyUnwatched(): boolean {
    return this.#unknownCount > 0 && this.#unwatchedCount === this.unknownCount;
  }

  /** Whether the verdict is unknown only because there was nothing to check. */
  get isOnlyUntested(): boolean {
    return this.#untestedCount > 0 && this.#untestedCount === this.unknownCount;
  }

  /** Number of reasons for an unknown verdict. May exceed the length of `unknownReasons`, which is capped. */
  get unknownCount(): number {
    return this.#unknownCount + this.#unexplained.size;
  }

  get unknownReasons(): readonly string[] {
    return [...this.#unknown, ...this.#unexplained];
  }
}

/** Returns the part of a record that evidence needs, so that the record itself need not be kept. */
export const compactEvidence = ({ node, incarnation, sequence, atMs }: EvidenceRecord): EvidenceRecord => ({
  node,
  incarnation,
  sequence,
  atMs,
});

export const evidence = (origin: EvidenceRecord, text: string, about: EvidenceSubject = {}): Evidence => ({
  ...compactEvidence(origin),
  text,
  [subject]: about,
});

/** Creates a sentence that says which reports from a node or from the supervisor are missing. */
export function missingReportsText(
  violations: Violations,
  node: NodeId | null,
  incarnation: number,
  from: number,
  to: number,
): string {
  const what = from === to ? `step ${from}` : `steps ${from} to ${to}`;
  if (node === null)
    return `the recording is missing ${what} of the supervisor, which reports when nodes start and stop`;
  const label = violations.label(node);
  return `the recording is missing ${what} of ${label}${earlierRestartsText(label, incarnation)}`;
}

/**
 * Returns a sentence to append to a message about a gap in the recording: ". This gap came after r0 had restarted
 * once". The result is empty if the node had not restarted.
 */
function earlierRestartsText(label: string, incarnation: number): string {
  if (incarnation <= 1) return '';
  return `. This gap came after ${label} had restarted ${incarnation === 2 ? 'once' : `${incarnation - 1} times`}`;
}

/** Returns a sentence telling the user that the node's first steps were not recorded and had to be inferred. */
export const unreportedNodeText = (violations: Violations, node: NodeId): string =>
  `the first steps of ${violations.label(node)} were not recorded. ` +
  'The checker can infer only some of them, from messages that other nodes received';

/** Tells the user that the causes of some events are missing from the recording. `waiting` counts these events. */
const missingCauseText = (waiting: number): string =>
  `the recording lacks the cause of ${waiting === 1 ? 'one event' : `${waiting} events`}`;

/** `deed` is, for example, "r0 applied". */
export const forgottenSlotText = (deed: string, slot: number): string =>
  `${deed} a value in slot ${slot}, which is so old that the checker has forgotten its decision`;

/** Operations and results are cut to this many characters when a sentence for the user quotes them. */
const shownLengthMax = 60;

/** Example: `"put a 1" for slot 12 in ballot 2.r0`. */
export const slotProposalText = (value: string, slot: number, ballot: string): string =>
  `${value} for slot ${slot} in ballot ${ballot}`;

/**
 * Explains why a proposal is unsafe. Either the proposer lacks a quorum of promises, or it ignored a vote reported in a
 * promise.
 */
export const forbiddenProposalText = (who: string, what: string, hasQuorum: boolean): string =>
  hasQuorum
    ? `${who} proposes ${what}, but a promise reported a vote for a different value. ${who} must reuse the ` +
      'reported value with the highest ballot'
    : `${who} proposes ${what}. This is unsafe, because ${who} does not have a quorum of promises`;

/** Example: "only 1 vote counts". */
export const countingVotesText = (count: number): string =>
  count === 0 ? 'no vote counts' : `only ${formatQuantity(count, 'vote')} ${count === 1 ? 'counts' : 'count'}`;

/** Example: "2 promises and 3 votes". */
export const quorumAnswersText = ({ phase1, phase2 }: QuorumSizes): string =>
  `${formatQuantity(phase1, 'promise')} and ${formatQuantity(phase2, 'vote')}`;

/** Describes a configuration in full, so that the reader can see where two configurations differ. */
function configurationWords(violations: Violations, configuration: MemberConfiguration): string {
  const { number, from, members, quorums } = configuration;
  const labels = members.map(
    ({ node, seat, disk }) => `${violations.label(node)} (${seat === node ? '' : `member id ${seat}, `}disk ${disk})`,
  );
  return (
    `the member list ${formatList(labels)}, called configuration ${number}. ` +
    `From slot ${from} on, a decision needs ${quorumAnswersText(quorums)}`
  );
}

/**
 * Describes a membership configuration, as evidence for a violation. The description begins with `start`, such as "r0
 * has".
 */
export const configurationEvidence = (
  violations: Violations,
  origin: EvidenceRecord,
  start: string,
  configuration: MemberConfiguration,
): Evidence =>
  evidence(origin, `${start} ${configurationWords(violations, configuration)}`, {
    nodes: configuration.members.map(({ node }) => node),
  });

/** Cuts a long operation or result. */
export const shortenedText = (text: string): string =>
  text.length <= shownLengthMax ? text : `${text.slice(0, shownLengthMax)}... (${text.length} characters)`;

/**
 * Returns a hint that the user's state machine may not be deterministic. Built-in apps get no hint, since their results
 * depend only on their commands.
 */
export const determinismHint = (app: AppName): string =>
  app === 'custom'
    ? '. The state machine that you supplied is not deterministic. Its apply function must use only ' +
      'the state and the command, not the clock, random numbers or files'
    : '';
