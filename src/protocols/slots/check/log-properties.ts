/**
 * Checks the properties of a replicated log. The inputs are the nodes' starts, promises, votes, proposals and applied
 * slots. step-reader.ts extracts them from the trace, so the checks here work at both trace levels, `steps` and
 * `decisions`.
 */
import type { Ballot, NodeId, Slot } from '../../../paxos/ballot.js';
import type { MemberConfiguration } from '../../../paxos/members.js';
import type { LogSettings } from '../../../paxos/settings/log-settings.js';
import type { Clocks } from '../../../checker/verdict/clocks.js';
import {
  type Violations,
  evidence,
  type EvidenceRecord,
  configurationEvidence,
  forgottenSlotText,
  quorumAnswersText,
  slotProposalText,
} from '../../../checker/verdict/violations.js';
import { formatList } from '../../../views/words/words.js';
import { type Acceptor, Acceptors, Configurations } from './acceptors.js';
import { PendingQuorums, PromiseCrossCheck, ReportTimes } from './pending.js';
import { ChosenValues, type Candidate, recordValueText, type SlotHistory, SlotLedger, valueTextOf } from './slots.js';
import { PhaseOne } from './phase-one.js';
import { AppliedSlots, type ReportedSnapshot, type RecomputeDigest } from './applied-slots.js';

/** Some checks must wait for more trace records. These checks are retried once per this many records. */
const reportsPerReview = 16;

type LogPropertiesOptions = {
  readonly violations: Violations;
  readonly clocks: Clocks;
  readonly logSettings: LogSettings;
  /**
   * Whether this is an atomic broadcast rather than a replicated state machine. A broadcast has no membership commands
   * in its log, and its learners are separate from its acceptors.
   */
  readonly isBroadcast: boolean;
  /** Absent in a protocol without snapshots. */
  readonly recomputeDigest?: RecomputeDigest | undefined;
  /**
   * Called when a slot's value is chosen. May be called again for the same slot: if we learn of a membership change
   * late, we recount the votes.
   */
  readonly chosen?: (history: SlotHistory) => void;
};

export class LogProperties {
  readonly violations: Violations;
  readonly slots = new SlotLedger();
  readonly acceptors: Acceptors;
  readonly configurations: Configurations;
  readonly chosenValues: ChosenValues;
  readonly pendingQuorums: PendingQuorums;
  readonly appliedSlots: AppliedSlots;
  readonly phaseOne: PhaseOne;
  readonly promiseCrossCheck: PromiseCrossCheck;
  readonly reportTimes: ReportTimes;
  readonly isBroadcast: boolean;
  readonly #window: number;
  readonly #log: LogSettings;
  /** The processes that have ended cleanly, as "node incarnation". */
  readonly #stopped = new Set<string>();
  #toReview = reportsPerReview;

  constructor({ violations, clocks, logSettings, isBroadcast, recomputeDigest, chosen }: LogPropertiesOptions) {
    this.violations = violations;
    this.isBroadcast = isBroadcast;
    this.#window = isBroadcast ? Number.POSITIVE_INFINITY : logSettings.window;
    this.reportTimes = new ReportTimes(clocks);
    this.acceptors = new Acceptors(violations);
    this.configurations = new Configurations(violations);
    this.chosenValues = new ChosenValues(violations, this.slots, this.configurations, (history) => {
      this.pendingQuorums.recordChosenValue(history);
      chosen?.(history);
    });
    this.pendingQuorums = new PendingQuorums(
      violations,
      this.reportTimes,
      this.configurations,
      this.acceptors,
      this.chosenValues,
    );
    this.#log = logSettings;
    this.appliedSlots = new AppliedSlots(violations, this.slots, logSettings.app, recomputeDigest);
    this.phaseOne = new PhaseOne(violations, this.configurations);
    this.promiseCrossCheck = new PromiseCrossCheck(violations, this.reportTimes);
    this.chosenValues.markConfigurationsKnownBelow(this.#window);
  }

  /** Notes a clean end. If it comes during a sync, the disk may keep that write, which is never reported or sent. */
  recordStop(node: NodeId, incarnation: number): void {
    this.#stopped.add(`${node} ${incarnation}`);
  }

  /** Records that an acceptor or replica starts with this disk. `held` describes the content of the disk. */
  recordBoot(
    node: NodeId,
    disk: string,
    held: { promised: Ballot | null; snapshotBelow: number },
    origin: EvidenceRecord,
  ): Acceptor {
    const before = this.acceptors.findAcceptor(node, disk);
    const wasStopped = this.#stopped.has(`${node} ${origin.incarnation - 1}`);
    if (before !== null && !before.mayHaveLostReports && !wasStopped && held.snapshotBelow > before.snapshotBelow) {
      const label = this.violations.label(node);
      const known = `But it never took or received a snapshot that covers slot ${before.snapshotBelow} or higher`;
      const text =
        `${label} skips slots when it restarts: it claims to have a snapshot of the slots below ` +
        `${held.snapshotBelow}. ${known}`;
      const first = evidence(
        origin,
        `before the restart, ${label}'s snapshot covered only the slots below ${before.snapshotBelow}`,
      );
      this.violations.addMissingEvent(
        'total-order',
        text,
        first,
        evidence(origin, `${label} restarted at slot ${held.snapshotBelow}`),
      );
    }
    this.reportTimes.recordProcessStart(node, origin.incarnation);
    this.appliedSlots.recordBoot(node, held.snapshotBelow as Slot, origin);
    return this.acceptors.recordBoot(node, disk, held, origin);
  }

  /** `node` is null for a configuration that the checker computed from the log. */
  recordConfiguration(node: NodeId | null, configuration: MemberConfiguration, origin: EvidenceRecord): void {
    const from = this.configurations.recordConfiguration(node, configuration, origin);
    if (from === null) return;
    if (node !== null && configuration.number === 0 && !this.isBroadcast)
      this.#judgeFirstConfiguration(node, configuration, origin);
    if (from < this.appliedSlots.highestAppliedSlot + this.#window) this.chosenValues.recountVotesFromSlot(from);
  }

  recordProposal(
    ballot: Ballot,
    slot: Slot,
    digest: number,
    text: string | null,
    origin: EvidenceRecord,
  ): Candidate | null {
    const history = this.slots.historyOf(slot);
    if (history === null) {
      if (this.slots.isForgotten(slot)) this.violations.addSkippedCheck(forgottenSlotText('a leader proposed', slot));
      else this.chosenValues.judgeRetiredSlot(slot, { ballot, digest, origin });
      return null;
    }
    if (text !== null) recordValueText(history, digest, text);
    return this.chosenValues.getOrAddCandidate(history, ballot, digest, origin);
  }

  /** Checks and records a vote that an acceptor casts in this step, by storing or by sending it. */
  recordAccepted(
    acceptor: Acceptor,
    ballot: Ballot,
    slot: Slot,
    digest: number,
    text: string | null,
    origin: EvidenceRecord,
  ): void {
    const words = (): string =>
      slotProposalText(this.violations.batchOrDigestText(digest, text), slot, this.violations.ballotText(ballot));
    this.acceptors.recordAccepted(acceptor, ballot, slot, words, origin);
    if (!this.configurations.wasEverMember(acceptor) && this.configurations.latest !== null)
      this.#reportVoteOfNonMember(acceptor, slot, words(), origin);
    this.recordVote(acceptor, ballot, slot, digest, text, origin);
  }

  /** Records a vote, no matter which kind of record shows it. */
  recordVote(
    acceptor: Acceptor,
    ballot: Ballot,
    slot: Slot,
    digest: number,
    text: string | null,
    origin: EvidenceRecord,
  ): void {
    const history = this.slots.historyOf(slot);
    if (history === null) {
      this.chosenValues.judgeRetiredSlot(slot, { ballot, digest, origin });
      return;
    }
    if (text !== null && history.textDigest !== digest) recordValueText(history, digest, text);
    const candidate = this.chosenValues.getOrAddCandidate(history, ballot, digest, origin);
    this.chosenValues.recordVote(history, candidate, acceptor, origin);
    if (history.firstAppliedBy !== null) this.#judgeSeat(history, candidate, acceptor, origin);
  }

  /**
   * Records that a replica applied a slot. `isCausal` means that the checker has already processed the records that led
   * to this step, such as the votes.
   */
  recordAppliedSlot(
    node: NodeId,
    slot: Slot,
    digest: number,
    history: number,
    origin: EvidenceRecord,
    isCausal: boolean,
  ): void {
    const isFirst = this.slots.findHistory(slot)?.firstAppliedBy == null;
    const known = this.appliedSlots.recordAppliedSlot(node, slot, digest, history, origin);
    this.chosenValues.markConfigurationsKnownBelow(this.appliedSlots.highestAppliedSlot + 1 + this.#window);
    if (known === null) return;
    if (known.chosen?.digest !== digest) this.#judgeUnchosen(known, digest, node, origin, isCausal);
    if (isFirst) this.#judgeSeats(known);
  }

  #judgeUnchosen(known: SlotHistory, digest: number, node: NodeId, origin: EvidenceRecord, isCausal: boolean): void {
    this.chosenValues.recheckCandidates(known);
    const { chosen } = known;
    if (chosen === null) this.pendingQuorums.addPendingQuorum(known, digest, node, origin, isCausal);
    else if (chosen.digest !== digest) this.#reportOtherThanChosen(known, chosen, digest, node, origin);
  }

  recordSnapshot(node: NodeId, snapshot: ReportedSnapshot, origin: EvidenceRecord): void {
    const acceptor = this.acceptors.currentAcceptor(node);
    if (acceptor !== null && snapshot.slot > acceptor.snapshotBelow) acceptor.snapshotBelow = snapshot.slot;
    this.appliedSlots.recordSnapshot(node, snapshot, origin);
    this.chosenValues.markConfigurationsKnownBelow(this.appliedSlots.highestAppliedSlot + 1 + this.#window);
  }

  /** Checks that a node which compacts the slots below `slot` has a snapshot of them. */
  recordCompaction(node: NodeId, slot: Slot, origin: EvidenceRecord): void {
    const acceptor = this.acceptors.currentAcceptor(node);
    if (acceptor === null || slot <= acceptor.snapshotBelow) return;
    const label = this.violations.label(node);
    const text =
      `${label} deletes the slots below ${slot} from its log, but its snapshot covers ` +
      `only the slots below ${acceptor.snapshotBelow}`;
    const first = evidence(
      origin,
      `the recording does not show that ${label} had a snapshot of the slots below ${slot}`,
    );
    this.violations.addMissingEvent(
      'snapshot-keeps-slots',
      text,
      first,
      evidence(origin, `${label} deleted the slots below ${slot}`),
    );
  }

  /** Number of checks that wait for reports of other nodes. */
  get waiting(): number {
    return this.pendingQuorums.waiting + this.promiseCrossCheck.waiting;
  }

  get waitingSinceMs(): number | null {
    const claims = this.pendingQuorums.waitingSinceMs;
    const pledges = this.promiseCrossCheck.waitingSinceMs;
    return claims === null || pledges === null ? (claims ?? pledges) : Math.min(claims, pledges);
  }

  /** Notes a trace record from `node`. Every so often, retries the checks that are waiting for more records. */
  recordReport(node: NodeId, origin: EvidenceRecord): void {
    this.reportTimes.recordReport(node, origin);
    if (--this.#toReview > 0 || this.waiting === 0) return;
    this.#toReview = reportsPerReview;
    this.reviewPendingEvidence(false);
  }

  /** Retries the checks that are waiting for more trace records. `isOver` is true at the end of the trace. */
  reviewPendingEvidence(isOver: boolean): void {
    this.pendingQuorums.reviewPendingQuorums(isOver);
    this.promiseCrossCheck.reviewPendingPromises(isOver);
  }

  /** Records a leader's claim that the members with the ids `seats` promised `ballot`. Trace level `decisions` only. */
  recordCountedPromises(leader: NodeId, ballot: Ballot, seats: readonly NodeId[], origin: EvidenceRecord): void {
    const acceptors = seats.map((seat) => this.configurations.memberWithId(seat));
    const known = acceptors.flatMap((member) =>
      member === null ? [] : [this.acceptors.acceptorOf(member.node, member.disk)],
    );
    this.promiseCrossCheck.recordCountedPromises(leader, ballot, known, origin);
  }

  #reportVoteOfNonMember(acceptor: Acceptor, slot: Slot, words: string, origin: EvidenceRecord): void {
    const label = this.violations.label(acceptor.node);
    const hasLostDisk = this.configurations.wasEverListed(acceptor.node);
    const rule = `Only members may vote${hasLostDisk ? ', and a node that loses its disk is no longer a member' : ''}`;
    const text = `${label} accepts ${words}, but is not a member of the cluster. ${rule}`;
    const first = evidence(origin, `no member list includes ${label}${hasLostDisk ? ' with its current disk' : ''}`, {
      slot,
      nodes: [acceptor.node],
    });
    this.violations.addMissingEvent('membership', text, first, evidence(origin, `${label} accepted ${words}`));
  }

  /**
   * Checks that everyone who has voted in the slot is a member of the slot's configuration. Called when the slot is
   * first applied, since the configuration may be unknown earlier. Later votes are checked as they arrive.
   */
  #judgeSeats(history: SlotHistory): void {
    for (const candidate of history.candidates) {
      for (const voter of candidate.voters) this.#judgeSeat(history, candidate, voter, candidate.origin);
    }
  }

  #judgeSeat(history: SlotHistory, candidate: Candidate, acceptor: Acceptor, origin: EvidenceRecord): void {
    if (this.isBroadcast) return;
    const { ballot, digest } = candidate;
    const list = this.configurations.knownAt(history.slot);
    // A node that was added again may answer in a slot of its old disk. That vote does not count, but breaks no rule.
    const namesVoter = ({ members }: MemberConfiguration): boolean =>
      members.some(({ node }) => node === acceptor.node);
    if (list === null || this.configurations.configurationsAt(history.slot).some(namesVoter)) return;
    if (!this.configurations.wasEverMember(acceptor)) return; // `recordAccepted` reports this voter.
    const label = this.violations.label(acceptor.node);
    const value = this.violations.batchOrDigestText(digest, valueTextOf(history, digest));
    const what = slotProposalText(value, history.slot, this.violations.ballotText(ballot));
    const text = `${label} accepts ${what}, but ${label} is not among the members that may vote on this slot`;
    const first = evidence(
      list.origin,
      `the member list for slot ${history.slot} (configuration ${list.value.number}) does not include ${label}`,
      { slot: history.slot, nodes: [acceptor.node] },
    );
    // The record of a later configuration may be missing.
    const vote = candidate.votes[candidate.voters.indexOf(acceptor)] ?? origin;
    this.violations.addMissingEvent('membership', text, first, evidence(vote, `${label} accepted ${what}`));
  }

  /** Checks that the initial members and their quorums are those of the preset. */
  #judgeFirstConfiguration(node: NodeId, configuration: MemberConfiguration, origin: EvidenceRecord): void {
    const { from, members, quorums } = configuration;
    const { members: wanted, quorums: sizes } = this.#log;
    const isWanted =
      from === 0 &&
      members.length === wanted.length &&
      members.every((member) => wanted.includes(member.node)) &&
      quorums.phase1 === sizes.phase1 &&
      quorums.phase2 === sizes.phase2;
    if (isWanted) return;
    const told = configurationEvidence(
      this.violations,
      origin,
      `${this.violations.label(node)} started with`,
      configuration,
    );
    const who = formatList(wanted.map((each) => this.violations.label(each)));
    const first = evidence(
      origin,
      `according to the preset, the members are ${who}, and a decision needs ${quorumAnswersText(sizes)}`,
      { nodes: wanted },
    );
    this.violations.addViolation(
      'membership',
      'the cluster did not start with the members and quorum sizes that the preset asks for',
      first,
      told,
    );
  }

  #reportOtherThanChosen(
    known: SlotHistory,
    chosen: Candidate,
    digest: number,
    node: NodeId,
    origin: EvidenceRecord,
  ): void {
    const words = (each: number): string => this.violations.batchOrDigestText(each, valueTextOf(known, each));
    const label = this.violations.label(node);
    const text = `${label} applies ${words(digest)} in slot ${known.slot}, but ${words(chosen.digest)} was chosen`;
    const second = evidence(origin, `${label} applied ${words(digest)} in slot ${known.slot}`, { slot: known.slot });
    this.violations.addViolation('agreement', text, this.chosenValues.quorumEvidence(known, chosen), second);
  }
}
