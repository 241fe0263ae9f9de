/**
 * Learner of an atomic broadcast. It receives values from the leader, and votes from acceptors. A vote names a value by
 * its digest. The learner asks acceptors for decisions that it missed, and delivers the decided values in order. It
 * buffers only a limited number of undelivered slots.
 */
import {
  type Ballot,
  compareBallots,
  decreeNumber,
  maxSlot,
  type NodeId,
  type Proposal,
  type Slot,
  slotPlus,
} from '../../../paxos/ballot.js';
import { type Effect, setTimer } from '../../../paxos/effect.js';
import { digestOfText, emptyHistoryHash, extendHistoryHash } from '../../../paxos/encoding/digest.js';
import type { BroadcastMessage, LogMessage } from '../../../paxos/message.js';
import type { Bugs } from '../../../paxos/bugs.js';
import { majorityQuorums } from '../../../paxos/quorum.js';
import {
  type GroupMembers,
  sendToGroup,
  type Configuration,
  countBits,
  isMember,
  isSameConfiguration,
  isSameRun,
  mayVote,
  memberBit,
} from './configurations.js';
import {
  broadcastTimerWaits,
  catchUpRequestsMax,
  silentTicksMax,
  pendingSlotsMax,
  candidatesPerSlotMax,
} from './timing.js';
import { addNumber } from '../../slots/core/ranges.js';
import { createCommandPosition, moveToNextCommand } from '../../../paxos/encoding/command.js';

/** A proposed value and its votes at one ballot. `voterMask` has a bit for each acceptor that voted for it. */
type VotedValue = { readonly ballot: Ballot; readonly digest: number; value: string | null; voterMask: number };

type ReportedConfiguration = { readonly configuration: Configuration; readonly isActive: boolean };

type PendingSlot = { candidates: VotedValue[]; decided: Proposal | null };

export type Learner = {
  readonly groupMembers: GroupMembers;
  readonly bugs: Bugs;
  readonly quorum: number;
  /**
   * The nonce that this learner sends when it asks the acceptors for their configuration. It is a new random number at
   * each start. The first configuration must come from replies that echo the nonce, because other messages could be
   * stale.
   */
  session: number;
  /**
   * The configuration of the cluster that this learner follows. It may be one that was persisted, but never came into
   * force. So it gives way to a rival (see `isRival`) until the first decision. After that, the learner never switches
   * to another cluster.
   */
  configuration: Configuration | null;
  /** Whether an acceptor has reported a rival of `configuration` since the last tick. */
  hasHeardRival: boolean;
  /**
   * The last configuration that this learner wrote to the trace. Avoids duplicate trace records when the learner
   * forgets a configuration and then adopts the same one again.
   */
  announcedConfiguration: Configuration | null;
  /** Configurations that acceptors reported and that the learner has not adopted, keyed by the acceptor's disk id. */
  readonly reportedConfigurations: Map<string, ReportedConfiguration>;
  hasDecided: boolean;
  /** Undelivered slots, from `appliedBelow` on. */
  readonly slots: Map<Slot, PendingSlot>;
  /** All slots below this one are delivered. */
  appliedBelow: Slot;
  /**
   * One above the highest slot that is known to be decided. The learner requests any missing decisions below this slot.
   */
  decidedElsewhereBelow: Slot;
  /**
   * The learner requests missing decisions only below this slot. Each timer tick copies the value from
   * `decidedElsewhereBelow`. The delay gives votes that are still in flight time to arrive.
   */
  decidedBelowAtLastTick: Slot;
  /** The slots that this learner has requested with `catch-up` since the last tick. */
  readonly requestedSlots: Set<Slot>;
  historyHash: number;
  deliveredValueCount: number;
  /** Delivered sequence numbers of each session, as ranges. */
  readonly deliveredSequences: Map<number, number[]>;
  /** Ticks since the last message from a member of `configuration`. */
  ticksWithoutAcceptor: number;
  /** Ticks since the last message about an undecided slot. */
  ticksWithoutProposals: number;
};

export function createLearner(options: {
  readonly groupMembers: GroupMembers;
  readonly bugs: Bugs;
  readonly acceptorsMax: number;
}): Learner {
  const zero = decreeNumber(0);
  const { groupMembers, bugs, acceptorsMax } = options;
  return {
    groupMembers,
    bugs,
    quorum: majorityQuorums(acceptorsMax).phase2,
    session: 0,
    configuration: null,
    hasHeardRival: false,
    announcedConfiguration: null,
    reportedConfigurations: new Map(),
    hasDecided: false,
    slots: new Map(),
    appliedBelow: zero,
    decidedElsewhereBelow: zero,
    decidedBelowAtLastTick: zero,
    requestedSlots: new Set(),
    historyHash: emptyHistoryHash,
    deliveredValueCount: 0,
    deliveredSequences: new Map(),
    ticksWithoutAcceptor: 0,
    ticksWithoutProposals: 0,
  };
}

export function startLearning(learner: Learner, session: number, effects: Effect[]): void {
  learner.session = session;
  requestConfiguration(learner, effects);
  setLearnTimer(effects);
}

/**
 * Asks the acceptors for their configuration, in a probe with a nonce. The echoed nonce proves that a reply is recent.
 * The acceptors' regular announcements lack this proof: they could be delayed messages from a cluster that no longer
 * exists.
 */
function requestConfiguration({ groupMembers, session }: Learner, effects: Effect[]): void {
  effects.push(
    sendToGroup(groupMembers, 'acceptors', {
      type: 'acceptor-probe',
      nonce: session,
      configuration: null,
      isActive: false,
    }),
  );
}

function setLearnTimer(effects: Effect[]): void {
  effects.push(setTimer({ type: 'learn', attempt: 0 }, broadcastTimerWaits.learn, 0));
}

/** Handles an acceptor's status, which reports the acceptor's configuration and its `decidedBelow`. */
export function observeAcceptorStatus(
  learner: Learner,
  from: NodeId,
  disk: string,
  { nonce, configuration, isActive, decidedBelow }: BroadcastMessage & { type: 'acceptor-status' },
  effects: Effect[],
): void {
  const isFresh = nonce === learner.session || learner.bugs.has('believes-any-table');
  if (configuration !== null && isMember(configuration, from, disk) && isRival(learner, configuration)) {
    // The rest of this status is about the rival's log, so it must not make us ask this acceptor for decisions.
    considerRival(learner, disk, { configuration, isActive }, isFresh, effects);
    if (isRival(learner, configuration)) return;
  } else if (
    configuration !== null &&
    isMember(configuration, from, disk) &&
    mayAdoptConfiguration(learner, configuration, isFresh)
  ) {
    learner.reportedConfigurations.set(disk, { configuration, isActive });
    if ((learner.configuration !== null && isActive) || isReportedByQuorum(learner, configuration)) {
      adoptConfiguration(learner, latestActiveConfiguration(learner, configuration) ?? configuration, effects);
    }
  }
  const { ticksWithoutAcceptor } = learner;
  if (!isFromMember(learner, from, disk)) return;
  // `isFromMember` has just reset our timeout counter. Undo the reset if the acceptor has no active configuration and
  // no decision. The acceptor's cluster may have failed to form. We must then time out and look for a working cluster.
  if (!isActive && decidedBelow === 0) learner.ticksWithoutAcceptor = ticksWithoutAcceptor;
  learner.decidedElsewhereBelow = maxSlot(learner.decidedElsewhereBelow, decidedBelow);
}

/**
 * Whether `other` is of another cluster than the learner's configuration, and could still replace it. Example: the
 * learner has adopted {a1, a2} before it came into force. Then a2 loses its disk, and a1 joins {a1, a2#2, a3}.
 */
const isRival = ({ configuration, hasDecided, bugs }: Learner, other: Configuration): boolean =>
  configuration !== null &&
  !hasDecided &&
  !isSameRun(other, configuration) &&
  !(bugs.has('keeps-losing-table') || bugs.has('believes-any-table'));

/**
 * Handles a report of a rival configuration. The rival must be active, and needs the same proof as a first
 * configuration: a quorum of answers to our own probe. So the report makes the next tick send a probe.
 */
function considerRival(
  learner: Learner,
  disk: string,
  report: ReportedConfiguration,
  isFresh: boolean,
  effects: Effect[],
): void {
  learner.hasHeardRival ||= report.isActive;
  if (!isFresh) return;
  learner.reportedConfigurations.set(disk, report);
  const latest = latestActiveConfiguration(learner, report.configuration);
  if (latest === null || !isRival(learner, latest) || !isReportedByQuorum(learner, report.configuration)) return;
  forgetConfiguration(learner);
  adoptConfiguration(learner, latest, effects);
}

/**
 * Whether a quorum of the members has reported `configuration`. Fewer reports could come from acceptors that are left
 * over from an earlier cluster.
 */
function isReportedByQuorum({ reportedConfigurations, quorum, bugs }: Learner, configuration: Configuration): boolean {
  const agreeing = configuration.members.filter((member) => {
    const reported = reportedConfigurations.get(member.disk);
    return (
      reported !== undefined &&
      // Does the member's report support `configuration`? An active configuration only has to belong to the same
      // cluster. An inactive configuration must match exactly.
      (reported.isActive
        ? isSameRun(reported.configuration, configuration)
        : isSameConfiguration(reported.configuration, configuration))
    );
  });
  return agreeing.length >= quorum || bugs.has('founds-alone');
}

/**
 * Returns the newest active configuration that acceptors have reported for the cluster of `configuration`. "Active"
 * means persisted by a quorum.
 */
function latestActiveConfiguration(
  { reportedConfigurations }: Learner,
  configuration: Configuration,
): Configuration | null {
  let latest: Configuration | null = null;
  for (const reported of reportedConfigurations.values()) {
    if (
      reported.isActive &&
      isSameRun(reported.configuration, configuration) &&
      reported.configuration.number > (latest?.number ?? -1)
    )
      latest = reported.configuration;
  }
  return latest;
}

/**
 * Whether the learner may adopt the configuration `other`. A learner that has no configuration yet takes one only from
 * an answer to its own probe (`isFresh`). After that, it takes only a higher-numbered configuration of the same
 * cluster.
 */
function mayAdoptConfiguration({ configuration }: Learner, other: Configuration, isFresh: boolean): boolean {
  return configuration === null ? isFresh : other.number > configuration.number && isSameRun(other, configuration);
}

function adoptConfiguration(learner: Learner, configuration: Configuration, effects: Effect[]): void {
  const { announcedConfiguration } = learner;
  learner.configuration = configuration;
  learner.reportedConfigurations.clear();
  if (announcedConfiguration !== null && isSameConfiguration(announcedConfiguration, configuration)) return;
  learner.announcedConfiguration = configuration;
  effects.push({ type: 'configured', configuration });
}

/**
 * Forgets the configuration, so that the learner can follow another cluster. Only allowed before the first decision, or
 * the learner would mix the decisions of two clusters.
 */
function forgetConfiguration(learner: Learner): void {
  learner.configuration = null;
  learner.hasHeardRival = false;
  learner.reportedConfigurations.clear();
  learner.ticksWithoutAcceptor = 0;
  learner.slots.clear();
  learner.decidedElsewhereBelow = decreeNumber(0);
}

/** Whether the sender is a member of the learner's configuration. If so, also resets `ticksWithoutAcceptor`. */
function isFromMember(learner: Learner, from: NodeId, disk: string): boolean {
  if (learner.configuration === null || !mayVote(learner.configuration, from, disk, learner.bugs)) return false;
  learner.ticksWithoutAcceptor = 0;
  return true;
}

/** Records values that a leader proposes. They are not decided yet. */
export function observeAccept(
  learner: Learner,
  { ballot, first, values }: LogMessage & { type: 'slot-accept' },
  effects: Effect[],
): void {
  for (const [index, value] of values.entries()) {
    const pending = getOrAddPendingSlot(learner, slotPlus(first, index));
    if (pending === null) continue;
    const candidate = getOrAddVotedValue(pending, ballot, digestOfText(value));
    if (candidate === null) continue;
    candidate.value ??= value;
    decideIfQuorum(learner, slotPlus(first, index), pending, candidate, effects);
  }
  deliverDecidedSlots(learner, effects);
}

/** Counts the votes of a member, and ignores other senders. Each vote names its value by a digest. */
export function countLearnerVotes(
  learner: Learner,
  from: NodeId,
  disk: string,
  { ballot, first, digests }: BroadcastMessage & { type: 'broadcast-accepted' },
  effects: Effect[],
): void {
  if (!isFromMember(learner, from, disk)) return;
  for (const [index, digest] of digests.entries()) {
    const pending = getOrAddPendingSlot(learner, slotPlus(first, index));
    if (pending === null) continue;
    const candidate = findVotedValue(learner, pending, ballot, digest);
    if (candidate === null) continue;
    candidate.voterMask |= memberBit(from);
    decideIfQuorum(learner, slotPlus(first, index), pending, candidate, effects);
  }
  deliverDecidedSlots(learner, effects);
}

function findVotedValue({ bugs }: Learner, pending: PendingSlot, ballot: Ballot, digest: number): VotedValue | null {
  const ignoresDigest = bugs.has('counts-votes-without-digest');
  const any = ignoresDigest
    ? pending.candidates.find((known) => compareBallots(known.ballot, ballot) === 0)
    : undefined;
  return any ?? getOrAddVotedValue(pending, ballot, digest);
}

/**
 * Returns the state of an undecided slot, creating the state if necessary. The result is null if the slot is delivered,
 * decided or too far ahead.
 */
function getOrAddPendingSlot(learner: Learner, slot: Slot): PendingSlot | null {
  const { slots, appliedBelow } = learner;
  if (slot < appliedBelow || slot >= appliedBelow + pendingSlotsMax) return null;
  learner.ticksWithoutProposals = 0;
  const pending = slots.get(slot);
  if (pending !== undefined) return pending.decided === null ? pending : null;
  const fresh: PendingSlot = { candidates: [], decided: null };
  slots.set(slot, fresh);
  return fresh;
}

/**
 * Finds or adds the candidate with this ballot and digest. A candidate is a value that was proposed for the slot.
 *
 * A slot holds at most `candidatesPerSlotMax` candidates. To make room, we evict one that has no votes yet. If all have
 * votes, we add nothing and return null.
 *
 * Eviction is harmless: if the evicted value is decided after all, the learner fetches the decision from the acceptors.
 */
function getOrAddVotedValue({ candidates }: PendingSlot, ballot: Ballot, digest: number): VotedValue | null {
  for (const known of candidates) {
    if (known.digest === digest && compareBallots(known.ballot, ballot) === 0) return known;
  }
  if (candidates.length >= candidatesPerSlotMax) {
    const idle = candidates.findIndex(({ voterMask }) => voterMask === 0);
    if (idle < 0) return null;
    candidates.splice(idle, 1);
  }
  const fresh: VotedValue = { ballot, digest, value: null, voterMask: 0 };
  candidates.push(fresh);
  return fresh;
}

function decideIfQuorum(
  learner: Learner,
  slot: Slot,
  pending: PendingSlot,
  { ballot, value, voterMask }: VotedValue,
  effects: Effect[],
): void {
  if (value === null || countBits(voterMask) < learner.quorum) return;
  decide(learner, slot, pending, { ballot, value }, true, effects);
}

function decide(
  learner: Learner,
  slot: Slot,
  pending: PendingSlot,
  proposal: Proposal,
  counted: boolean,
  effects: Effect[],
): void {
  learner.hasDecided = true;
  pending.decided = proposal;
  pending.candidates = [];
  // A leader proposes in slot order, so the slots before this decided one are probably decided too. Raising
  // `decidedElsewhereBelow` makes the learner request the decisions that it lacks for those slots.
  learner.decidedElsewhereBelow = maxSlot(learner.decidedElsewhereBelow, slotPlus(slot, 1));
  effects.push({ type: 'decide', decree: slot, proposal, counted });
}

/**
 * Records decisions that an acceptor reports. The report of one acceptor is enough, because acceptors only report
 * values that are decided.
 */
export function learnDecisions(
  learner: Learner,
  from: NodeId,
  disk: string,
  { first, proposals }: LogMessage & { type: 'decisions' },
  effects: Effect[],
): void {
  if (!isFromMember(learner, from, disk)) return;
  // We also overhear the answers to other learners. Until we know that our own cluster has decided something, the
  // sender may have joined a rival (see `isRival`), and its decision would bind us to a configuration that lost.
  if (learner.decidedElsewhereBelow === 0 && !learner.bugs.has('keeps-losing-table')) return;
  let isNews = false;
  for (const [index, proposal] of proposals.entries()) {
    const slot = slotPlus(first, index);
    if (slot < learner.appliedBelow || slot >= learner.appliedBelow + pendingSlotsMax) continue;
    const pending = learner.slots.get(slot) ?? { candidates: [], decided: null };
    if (pending.decided !== null) continue;
    learner.slots.set(slot, pending);
    decide(learner, slot, pending, proposal, false, effects);
    isNews = true;
  }
  deliverDecidedSlots(learner, effects);
  if (isNews) requestMissingSlots(learner, 1, effects);
}

/**
 * Runs periodically, and asks for the decisions that this learner has missed. A newly noticed gap waits one more
 * period, since its messages may still be on the way.
 */
export function handleLearnTimer(learner: Learner, effects: Effect[]): void {
  learner.requestedSlots.clear();
  if (learner.configuration !== null && !learner.hasDecided && ++learner.ticksWithoutAcceptor > silentTicksMax)
    forgetConfiguration(learner);
  dropAbandonedSlots(learner);
  if (learner.configuration === null || learner.hasHeardRival) requestConfiguration(learner, effects);
  if (learner.configuration !== null) requestMissingSlots(learner, catchUpRequestsMax, effects);
  learner.hasHeardRival = false;
  learner.decidedBelowAtLastTick = learner.decidedElsewhereBelow;
  setLearnTimer(effects);
}

/**
 * If no proposal or vote has arrived for a long time, drops all undecided slots: their leader is presumably gone. If a
 * dropped slot is decided after all, the learner fetches the decision from the acceptors.
 */
function dropAbandonedSlots(learner: Learner): void {
  const { slots } = learner;
  if (slots.size === 0 || ++learner.ticksWithoutProposals <= silentTicksMax) return;
  for (const [slot, { decided }] of slots) if (decided === null) slots.delete(slot);
}

/**
 * Requests missing decisions. For each gap, the learner sends one `catch-up` with the gap's first slot. A gap that
 * appeared after the last tick is not requested yet, because its votes may still arrive.
 */
function requestMissingSlots(learner: Learner, questions: number, effects: Effect[]): void {
  const { slots, appliedBelow, requestedSlots, decidedBelowAtLastTick, groupMembers } = learner;
  const end = Math.min(decidedBelowAtLastTick, appliedBelow + pendingSlotsMax);
  let left = questions;
  let isRow = false;
  for (let slot = appliedBelow; slot < end && left > 0; slot = slotPlus(slot, 1)) {
    const isMissing = (slots.get(slot)?.decided ?? null) === null;
    if (isMissing && !isRow && !requestedSlots.has(slot)) {
      requestedSlots.add(slot);
      left--;
      effects.push(sendToGroup(groupMembers, 'acceptors', { type: 'catch-up', from: slot }));
    }
    isRow = isMissing;
  }
}

// Delivery: values are delivered in slot order without gaps. If a value with the same session and sequence number is
// decided twice, it is delivered once.

/** The part of a learner's state that is needed to deliver values. */
type DeliveryState = {
  readonly bugs: Bugs;
  readonly slots: Map<Slot, { readonly decided: Proposal | null }>;
  appliedBelow: Slot;
  historyHash: number;
  deliveredValueCount: number;
  readonly deliveredSequences: Map<number, number[]>;
};

function deliverDecidedSlots(learner: DeliveryState, effects: Effect[]): void {
  for (;;) {
    const slot = learner.appliedBelow;
    const decided = learner.slots.get(slot)?.decided ?? null;
    if (decided === null) return;
    learner.slots.delete(slot);
    learner.appliedBelow = slotPlus(slot, 1);
    deliverSlot(learner, slot, decided.value, effects);
  }
}

function deliverSlot(learner: DeliveryState, slot: Slot, value: string, effects: Effect[]): void {
  const lines = undeliveredValuesIn(learner, value);
  const digest = digestOfText(value);
  learner.historyHash = extendHistoryHash(learner.historyHash, digest);
  effects.push({ type: 'applied', decree: slot, digest, history: learner.historyHash });
  if (lines.length === 0) return;
  effects.push({ type: 'chat-log', from: learner.deliveredValueCount, lines });
  learner.deliveredValueCount += lines.length;
}

/**
 * Returns the values in a slot's batch that have not been delivered yet, and marks them as delivered. If the batch is
 * malformed, every learner stops parsing at the same place, so all deliver the same values.
 */
function undeliveredValuesIn(learner: DeliveryState, text: string): string[] {
  const { deliveredSequences, bugs } = learner;
  const place = createCommandPosition();
  const lines: string[] = [];
  let session = -1;
  let known: number[] = [];
  while (place.end < text.length && moveToNextCommand(place, text)) {
    if (place.session !== session) {
      session = place.session;
      known = deliveredSequences.get(session) ?? [];
      deliveredSequences.set(session, known);
    }
    if (!addNumber(known, place.sequence) && !bugs.has('executes-again')) continue;
    lines.push(text.slice(place.operationStart, place.end));
  }
  return bugs.has('tells-each-value-once') ? [...new Set(lines)] : lines;
}
