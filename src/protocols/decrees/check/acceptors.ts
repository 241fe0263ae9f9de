/**
 * Stores what the trace shows about each decree (one instance of single-decree Paxos).
 *
 * - Votes and promises are kept for the latest 512 decrees. If a restarted node has lost a promise in an older decree,
 *   we do not notice.
 * - Decided values are kept for the latest 100,000 decrees. So even in a long run, we notice if two nodes disagree or a
 *   node changes its decision.
 */
import { type Ballot, compareBallots, type Decree, type NodeId, type Proposal } from '../../../paxos/ballot.js';
import { evidence, type EvidenceRecord, type Violations } from '../../../checker/verdict/violations.js';
import type { Evidence } from '../../../checker/verdict/verdict.js';
import { getOrAdd, keepNewest } from '../../../collections/update.js';
import { type ValueWithEvidence, higherPromise, compactValue } from '../../../checker/verdict/remembered-values.js';

/** What the records show about an acceptor in one decree. */
export type AcceptorHistory = {
  /** The highest ballot that the acceptor promised or voted in, on disk or in a message, by its own trace records. */
  promised: ValueWithEvidence<Ballot> | null;
  /** Its vote with the highest ballot, stored or sent. */
  accepted: ValueWithEvidence<Proposal> | null;
  /**
   * The highest ballot that this acceptor promised or voted for in a step whose trace record is lost. The checker
   * infers the ballot from messages that other nodes received.
   */
  highestUnreportedBallot: (ValueWithEvidence<Ballot> & { readonly incarnation: number }) | null;
  /** The content of the disk at the latest restart; null before the first restart. */
  recoveredState: {
    readonly incarnation: number;
    readonly promised: Ballot | null;
    readonly origin: EvidenceRecord;
  } | null;
  /** Set if the acceptor has lost this promise with its disk. That is no violation until it answers again. */
  lostWithDisk: { readonly promised: ValueWithEvidence<Ballot>; readonly boot: EvidenceRecord } | null;
  /**
   * The latest step that violated promise-monotone by writing a lower promise to disk. The step may also send the lower
   * promise. We do not report the sending as a second violation.
   */
  lastViolatingStep: EvidenceRecord | null;
};

/** The highest promise and vote that a disk holds for one decree. */
type AcceptorDisk = { readonly promised: Ballot | null; readonly accepted: Proposal | null };

/** The promises that a proposer received for its current ballot. */
type ProposerHistory = {
  readonly ballot: Ballot;
  readonly promises: Map<NodeId, Proposal | null>;
  /** The value of the latest accept in this ballot. It was already checked. */
  proposed: string | null;
};

/** A value that was proposed in one ballot, and the acceptors that accepted it. */
export type BallotHistory = {
  readonly proposal: Proposal;
  readonly origin: EvidenceRecord;
  readonly voters: Set<NodeId>;
  /** The acceptors that feigned a vote for it. */
  pretenders: readonly NodeId[];
  /** The vote that completed the quorum; null before that. */
  quorumCompletedBy: EvidenceRecord | null;
  /**
   * What showed the proposal first:
   * - 'proposer': its proposer sent it. We then check it against the promises that the proposer received.
   * - 'report': a promise reported a vote for it. The report may be false.
   * - 'other': another record, such as a vote.
   */
  readonly source: 'proposer' | 'report' | 'other';
};

export type DecreeHistory = {
  readonly decree: Decree;
  readonly submittedValues: Set<string>;
  /** Values whose submission may be in a lost part of the trace. They do not count as violations of validity. */
  readonly untraceableValues: Set<string>;
  /** A ballot has several entries only if it was used for several values. */
  readonly ballots: Map<number, BallotHistory[]>;
  /** The first proposal that a quorum accepted. */
  chosen: BallotHistory | null;
  readonly acceptors: Map<NodeId, AcceptorHistory>;
  readonly proposers: Map<NodeId, ProposerHistory>;
  firstDecision: ValueWithEvidence<string> | null;
  /** The decision that each node knows. */
  readonly decisions: Map<NodeId, ValueWithEvidence<string>>;
};

export type RetiredDecision = ValueWithEvidence<string> & { readonly chosenIn: Ballot | null };

const liveDecreesMax = 512;
const retiredDecreesMax = 100_000;

export class DecreeHistories {
  readonly #live = new Map<Decree, DecreeHistory>();
  /** The first known decision of each decree whose history was dropped, oldest first. */
  readonly #retired = new Map<Decree, RetiredDecision>();
  #newest = -1;

  /** Returns the history of a decree, and creates it if necessary. Returns null if it was dropped. */
  historyOf(decree: Decree): DecreeHistory | null {
    const known = this.#live.get(decree);
    if (known !== undefined) return known;
    if (decree <= this.#newest - liveDecreesMax) return null;
    const history: DecreeHistory = {
      decree,
      submittedValues: new Set(),
      untraceableValues: new Set(),
      ballots: new Map(),
      chosen: null,
      acceptors: new Map(),
      proposers: new Map(),
      firstDecision: null,
      decisions: new Map(),
    };
    this.#live.set(decree, history);
    if (decree > this.#newest) {
      this.#newest = decree;
      this.#retire();
    }
    return history;
  }

  liveHistories(): Iterable<DecreeHistory> {
    return this.#live.values();
  }

  /** Returns the decision of a decree whose history was dropped. A long value is shortened by `compactValue`. */
  retiredDecision(decree: Decree): RetiredDecision | null {
    return this.#retired.get(decree) ?? null;
  }

  #retire(): void {
    for (const [decree, { firstDecision, chosen }] of this.#live) {
      if (decree > this.#newest - liveDecreesMax) continue;
      this.#live.delete(decree);
      if (firstDecision === null) continue;
      const { node, incarnation, sequence, atMs } = firstDecision.origin;
      const origin = { node, incarnation, sequence, atMs };
      this.#retired.set(decree, {
        value: compactValue(firstDecision.value),
        origin,
        chosenIn: chosen?.proposal.ballot ?? null,
      });
    }
    keepNewest(this.#retired, retiredDecreesMax);
  }
}

// Checks two properties of an acceptor.
//
// - Promise-monotone: the acceptor never lowers its promise, even across a restart. If it loses its disk, and with it
//   the promise, it must never vote again.
// - Accept-respects-promise: the acceptor never accepts a ballot below its promise. It sends a vote only after writing
//   the vote to disk, where a restart finds it.

export function acceptorHistoryOf(history: DecreeHistory, node: NodeId): AcceptorHistory {
  return getOrAdd(history.acceptors, node, () => ({
    promised: null,
    accepted: null,
    highestUnreportedBallot: null,
    recoveredState: null,
    lostWithDisk: null,
    lastViolatingStep: null,
  }));
}

/** Checks a promise that an acceptor wrote to disk. */
export function judgePromiseWritten(
  violations: Violations,
  acceptor: AcceptorHistory,
  ballot: Ballot,
  origin: EvidenceRecord,
): void {
  const { promised } = acceptor;
  if (promised === null || compareBallots(ballot, promised.value) >= 0) {
    acceptor.promised = { value: ballot, origin };
    return;
  }
  acceptor.lastViolatingStep = origin; // `acceptor.promised` stays: the higher promise still binds the acceptor.
  const text = loweredPromiseText(violations, origin, ballot, promised.value);
  const second = newPromiseEvidence(violations, ballot, origin);
  violations.addViolation('promise-monotone', text, promisedEvidence(violations, promised), second);
}

/** Checks that an acceptor has stored the promise that it sent. The promise binds it either way. */
export function judgePromiseSent(
  violations: Violations,
  acceptor: AcceptorHistory,
  ballot: Ballot,
  origin: EvidenceRecord,
): void {
  const { promised } = acceptor;
  const order = promised === null ? 1 : compareBallots(ballot, promised.value);
  if (order === 0 || acceptor.lastViolatingStep === origin) return;
  const sent = newPromiseEvidence(violations, ballot, origin);
  if (order < 0 && promised !== null) {
    const text = loweredPromiseText(violations, origin, ballot, promised.value);
    violations.addViolation('promise-monotone', text, promisedEvidence(violations, promised), sent);
    return;
  }
  const who = labelOfOrigin(violations, origin);
  const text = `${who} promises ballot ${violations.ballotText(ballot)}, but does not store this promise`;
  violations.addMissingEvent('promise-monotone', text, sent, evidence(origin, `no record of ${who} storing it`));
  acceptor.promised = { value: ballot, origin };
}

/** Checks that an accepted proposal's ballot is at least as high as the acceptor's promise. */
export function judgeAcceptance(
  violations: Violations,
  acceptor: AcceptorHistory,
  proposal: Proposal,
  origin: EvidenceRecord,
): void {
  const { promised, accepted } = acceptor;
  const { ballot } = proposal;
  if (promised !== null && compareBallots(ballot, promised.value) < 0) {
    const who = labelOfOrigin(violations, origin);
    const what = violations.proposalText(proposal);
    const higher = `the higher ballot ${violations.ballotText(promised.value)}`;
    // An acceptor may vote in a ballot for which it has never sent a promise.
    const hasVoted = accepted !== null && compareBallots(accepted.value.ballot, promised.value) === 0;
    const bond = hasVoted ? `voted in ${higher}. A vote counts as a promise` : `promised ${higher}`;
    const first = hasVoted
      ? evidence(accepted.origin, `${who} accepted ${violations.proposalText(accepted.value)}`)
      : promisedEvidence(violations, promised);
    const text = `${who} accepts ${what}, although it had ${bond}`;
    violations.addViolation('accept-respects-promise', text, first, evidence(origin, `${who} accepted ${what}`));
  } else acceptor.promised = { value: ballot, origin };
  raiseAcceptedProposal(acceptor, proposal, origin);
}

/** Reports a vote that an acceptor sent without storing it. The vote counts all the same. */
export function reportUnstoredVote(violations: Violations, vote: Proposal, origin: EvidenceRecord): void {
  const who = labelOfOrigin(violations, origin);
  const what = violations.proposalText(vote);
  const text = `${who} announces that it accepted ${what}, but has not stored this vote on its disk`;
  const sent = evidence(origin, `${who} sent a vote for ${what}`);
  violations.addMissingEvent('accept-respects-promise', text, sent, evidence(origin, `no record of ${who} storing it`));
}

export function reportFeignedVote(
  violations: Violations,
  promised: ValueWithEvidence<Ballot>,
  vote: Proposal,
  origin: EvidenceRecord,
): void {
  const who = labelOfOrigin(violations, origin);
  const what = violations.proposalText(vote);
  const higher = `it had promised the higher ballot ${violations.ballotText(promised.value)}`;
  const text = `${who} does not accept ${what}, because ${higher}. Yet it replies "accepted"`;
  const sent = evidence(origin, `${who} sent a vote for ${what}`);
  violations.addMissingEvent('accept-respects-promise', text, promisedEvidence(violations, promised), sent);
}

/** Notes that an acceptor has started without its original disk. Its new disk keeps only what was written since. */
export function recordLostDisk(acceptor: AcceptorHistory, disk: AcceptorDisk, boot: EvidenceRecord): void {
  const promised = promiseMissingFrom(disk, acceptor);
  if (promised !== null) acceptor.lostWithDisk ??= { promised, boot };
  recordDisk(acceptor, disk, boot);
}

/** Checks that an acceptor which sends `what`, a promise or a vote, has not lost a promise with its disk. */
export function judgeLostDisk(
  violations: Violations,
  { lostWithDisk }: AcceptorHistory,
  node: NodeId,
  what: string,
  origin: EvidenceRecord,
): void {
  if (lostWithDisk === null) return;
  const who = violations.label(node);
  const promise = `its promise for ballot ${violations.ballotText(lostWithDisk.promised.value)}`;
  const text = `${who} sends ${what}, although it has lost its disk with ${promise}`;
  const first = evidence(lostWithDisk.boot, `${who} restarted without its old disk`);
  violations.addViolation('promise-monotone', text, first, evidence(origin, `${who} sent ${what}`));
}

/** Checks that the disk of a restarted acceptor still contains the promises and votes on which other nodes may rely. */
export function judgeRecovery(
  violations: Violations,
  history: DecreeHistory,
  node: NodeId,
  disk: AcceptorDisk,
  boot: EvidenceRecord,
): void {
  const acceptor = acceptorHistoryOf(history, node);
  const { accepted } = acceptor;
  const diskEvidence = () => evidence(boot, `at the restart, the disk contained ${diskText(violations, disk)}`);
  const known = promiseMissingFrom(disk, acceptor);
  if (known !== null) {
    const text = violations.forgottenText(node, `promised ballot ${violations.ballotText(known.value)}`);
    violations.addViolation('promise-monotone', text, promisedEvidence(violations, known, node), diskEvidence());
  }
  if (accepted !== null && isLowerBallot(disk.accepted, accepted.value)) {
    const what = violations.proposalText(accepted.value);
    const text = violations.forgottenText(node, `accepted ${what}`);
    const first = evidence(accepted.origin, `${violations.label(node)} accepted ${what}`);
    violations.addViolation('accept-respects-promise', text, first, diskEvidence());
  }
  recordDisk(acceptor, disk, boot);
  acceptor.highestUnreportedBallot = null;
  acceptor.lostWithDisk = null; // The original disk may have been put back.
}

function promiseMissingFrom(disk: AcceptorDisk, acceptor: AcceptorHistory): ValueWithEvidence<Ballot> | null {
  const known = higherPromise(acceptor.promised, acceptor.highestUnreportedBallot);
  return known !== null && disk.promised !== null && compareBallots(disk.promised, known.value) >= 0 ? null : known;
}

/** A disk may hold a promise or vote whose record a killed process took with it. */
function recordDisk(acceptor: AcceptorHistory, disk: AcceptorDisk, boot: EvidenceRecord): void {
  const onDisk = disk.promised === null ? null : { value: disk.promised, origin: boot };
  acceptor.promised = higherPromise(acceptor.promised, onDisk);
  if (disk.accepted !== null) raiseAcceptedProposal(acceptor, disk.accepted, boot);
}

/**
 * Checks a promise or vote that we know only from the receiver's record. The acceptor was killed before its own record
 * reached the trace. After a restart, the acceptor's disk must hold this ballot or a higher one.
 */
export function judgeUnreportedBallot(
  violations: Violations,
  acceptor: AcceptorHistory,
  node: NodeId,
  received: ValueWithEvidence<Ballot> & { readonly incarnation: number },
): void {
  const { recoveredState } = acceptor;
  if (recoveredState !== null && received.incarnation < recoveredState.incarnation) {
    const { promised } = recoveredState;
    if (promised !== null && compareBallots(promised, received.value) >= 0) return;
    const promisedBallot = violations.ballotText(received.value);
    const text = `${violations.label(node)} restarted and forgot that it promised ballot ${promisedBallot}`;
    const second = evidence(recoveredState.origin, 'at the restart, the disk did not contain this promise');
    violations.addViolation('promise-monotone', text, promisedEvidence(violations, received, node), second);
    return;
  }
  const known = acceptor.highestUnreportedBallot;
  if (known === null || compareBallots(received.value, known.value) > 0) acceptor.highestUnreportedBallot = received;
}

function raiseAcceptedProposal(acceptor: AcceptorHistory, proposal: Proposal, origin: EvidenceRecord): void {
  if (isLowerBallot(acceptor.accepted?.value ?? null, proposal)) acceptor.accepted = { value: proposal, origin };
}

const isLowerBallot = (a: Proposal | null, b: Proposal): boolean =>
  a === null || compareBallots(a.ballot, b.ballot) < 0;

function diskText(violations: Violations, disk: AcceptorDisk): string {
  const promised =
    disk.promised === null ? 'no promise' : `a promise for ballot ${violations.ballotText(disk.promised)}`;
  if (disk.accepted === null) return promised;
  return `${promised} and a vote for ${violations.proposalText(disk.accepted)}`;
}

const loweredPromiseText = (violations: Violations, origin: EvidenceRecord, ballot: Ballot, promised: Ballot): string =>
  `${labelOfOrigin(violations, origin)} promises ballot ${violations.ballotText(ballot)}, ` +
  `although it had promised the higher ballot ${violations.ballotText(promised)}`;

/** Creates the evidence that acceptor `node` made a promise. By default, `node` is the node that reported `origin`. */
function promisedEvidence(
  violations: Violations,
  { value, origin }: ValueWithEvidence<Ballot>,
  node: NodeId | null = null,
): Evidence {
  const acceptor = node ?? origin.node;
  const who = acceptor === null ? 'it' : violations.label(acceptor);
  const heard = origin.node === acceptor ? '' : ` (${labelOfOrigin(violations, origin)} received this promise)`;
  return evidence(origin, `${who} promised ballot ${violations.ballotText(value)}${heard}`, {
    nodes: acceptor === null ? [] : [acceptor],
  });
}

const newPromiseEvidence = (violations: Violations, ballot: Ballot, origin: EvidenceRecord): Evidence =>
  evidence(origin, `${labelOfOrigin(violations, origin)} promised ballot ${violations.ballotText(ballot)}`);

const labelOfOrigin = (violations: Violations, { node }: EvidenceRecord): string =>
  node === null ? 'it' : violations.label(node);
