/**
 * Leader of an atomic broadcast: phase 1 (campaign) and phase 2 of a ballot. A new leader first proposes the values
 * that acceptors reported in phase 1, and fills gaps with no-ops. Then it proposes client values. Several slots are in
 * flight at a time. Within a ballot, the leader never changes the value that it proposed for a slot.
 */
import {
  type Ballot,
  compareBallots,
  isSameBallot,
  maxSlot,
  type NodeId,
  type Proposal,
  type Slot,
  slotPlus,
} from '../../../paxos/ballot.js';
import { type Effect, persist, setTimer } from '../../../paxos/effect.js';
import { countFittingBatches, noOp } from '../../../paxos/encoding/command.js';
import { digestOfText } from '../../../paxos/encoding/digest.js';
import { smallBatchesInFlightMax, resentDatagramsMax } from '../../../paxos/settings/timing.js';
import { sendToGroup, countBits, memberBit } from './configurations.js';
import { deferTimeout, recordNewBallot } from './patience.js';
import {
  createValueQueue,
  nextValueBatch,
  valueRangesIn,
  recordDecidedValues,
  recordReceivedValues,
  sendSubmitAcks,
} from './submissions.js';
import {
  type ValueRanges,
  type AcceptorStatus,
  type Campaign,
  followLeader,
  isFromMember,
  type Leader,
  type Proposer,
  raiseHighestRound,
  stepDown,
  stepDownIfPreempted,
  probeAcceptors,
  sendPrepare,
} from './proposer.js';
import type { BroadcastMessage, LogMessage } from '../../../paxos/message.js';
import {
  createRetransmissionTimeout,
  recordOverdueMessages,
  recordReplyTime,
  broadcastTimerWaits,
  campaignTicksMax,
  checkQuorumTicks,
  inFlightSlotsMin,
  ticksForProbes,
  reportedSlotsMax,
  ticksPerProbe,
} from './timing.js';

// Campaign: phase 1 for all slots that may still be undecided. A promise counts once all of its parts have arrived. A
// quorum of promises makes this proposer the leader.

/**
 * Starts a campaign (phase 1), or postpones it while lagging acceptors catch up. `statuses` are recent statuses from a
 * quorum.
 */
export function startCampaign(proposer: Proposer, statuses: readonly AcceptorStatus[], effects: Effect[]): void {
  const { self, acceptorsMax, quorum, bugs } = proposer;
  const known = statuses.map((status) => status.decidedBelow).sort((a, b) => b - a);
  // Phase 1 skips the decided slots that every quorum can tell us about. Example: 3 of 5 acceptors know all decisions
  // below slot 100. Every quorum includes one of these three, so phase 1 starts at slot 100.
  const firstSlot = known[acceptorsMax - quorum] ?? (0 as Slot);
  // Postpone the campaign while many acceptors lag far behind. We would have to re-propose many decided slots, which is
  // slow. Stop postponing once the acceptors stop catching up, that is, once `firstSlot` stops growing.
  if ((known[0] ?? firstSlot) - firstSlot > reportedSlotsMax && firstSlot > proposer.postponedCampaignSlot) {
    proposer.postponedCampaignSlot = firstSlot;
    proposer.backOffUntilProbe = proposer.probeCount + 1;
    return;
  }
  const round = 1 + (bugs.has('reuses-round-of-unseated') ? proposer.highestMemberRound : proposer.highestRound);
  const ballot = { round, node: self };
  proposer.highestRound = Math.max(proposer.highestRound, round);
  proposer.highestMemberRound = round;
  proposer.highestRoundUsed = round;
  effects.push(persist({ type: 'log-round', round }));
  const campaign: Campaign = {
    type: 'candidacy',
    ballot,
    firstSlot,
    promisingAcceptors: new Set(),
    partialPromises: new Map(),
    proposalsToAdopt: new Map(),
    endSlot: firstSlot,
    ticksWithoutAnswer: 0,
    extraWaitTicks: ticksForProbes(self, proposer.probesOutstanding),
  };
  proposer.leadership = campaign;
  recordNewBallot(proposer.patience);
  effects.push({ type: 'scout', ballot, from: firstSlot });
  askForPromises(proposer, campaign, effects);
}

function askForPromises(
  proposer: Proposer,
  { ballot, firstSlot, ticksWithoutAnswer }: Campaign,
  effects: Effect[],
): void {
  sendPrepare(proposer, ballot, firstSlot, effects);
  effects.push(setTimer({ type: 'lead', ballot, attempt: ticksWithoutAnswer }, broadcastTimerWaits.lead, 0));
}

export function handleCampaignTimer(proposer: Proposer, campaign: Campaign, effects: Effect[]): void {
  campaign.ticksWithoutAnswer++;
  if (campaign.ticksWithoutAnswer < campaignTicksMax + campaign.extraWaitTicks || deferTimeout(proposer.patience))
    askForPromises(proposer, campaign, effects);
  // The campaign timed out without a quorum of promises. `campaignIfNeeded` may start another one later.
  else stepDown(proposer, effects);
}

export function handlePromise(
  proposer: Proposer,
  from: NodeId,
  disk: string,
  message: LogMessage & { type: 'slot-promise' },
  effects: Effect[],
): void {
  const { leadership, quorum, bugs } = proposer;
  raiseHighestRound(proposer, from, disk, message.ballot);
  if (!isFromMember(proposer, from, disk)) return;
  // Two processes may have been started with the same proposer id, and both receive every promise. Their disk ids
  // differ, so only the process whose disk id is in `message.to` counts the promise.
  if (message.to !== proposer.disk && !bugs.has('counts-twins-promises')) return;
  if (leadership?.type !== 'candidacy' || !isSameBallot(leadership.ballot, message.ballot)) return;
  if (message.from !== leadership.firstSlot || leadership.promisingAcceptors.has(from)) return;
  leadership.ticksWithoutAnswer = Math.min(leadership.ticksWithoutAnswer, 1);
  const pvalues = recordPromisePart(proposer, leadership, from, message);
  if (pvalues === null) return;
  for (const { slot, proposal } of pvalues) {
    if (compareBallots(proposal.ballot, leadership.ballot) > 0) {
      raiseHighestRound(proposer, from, disk, proposal.ballot);
      // A ballot higher than ours has preempted us, so we adopt nothing more from this promise. A promise can contain a
      // higher ballot, because it includes decisions that the acceptor has only heard of.
      stepDownIfPreempted(proposer, proposal.ballot, slot, effects);
      return;
    }
    adoptReportedProposal(proposer, leadership, slot, proposal);
  }
  leadership.promisingAcceptors.add(from);
  if (leadership.promisingAcceptors.size >= quorum) becomeLeader(proposer, leadership, effects);
}

/**
 * Records one part of a multi-part promise. Once all parts have arrived, returns the promise's reported proposals.
 * Until then, returns null.
 */
function recordPromisePart(
  { bugs }: Proposer,
  { partialPromises }: Campaign,
  from: NodeId,
  { stateVersion, part, parts, pvalues }: LogMessage & { type: 'slot-promise' },
) {
  let known = partialPromises.get(from);
  if (known === undefined || known.stateVersion !== stateVersion || known.parts.length !== parts) {
    known = { stateVersion, parts: new Array(parts).fill(undefined), missingPartCount: parts };
    partialPromises.set(from, known);
  }
  if (part >= parts || known.parts[part] !== undefined) return null;
  known.parts[part] = pvalues;
  known.missingPartCount--;
  if (known.missingPartCount > 0 && !bugs.has('one-part-is-a-promise')) return null;
  return known.parts.flatMap((part) => part ?? []);
}

function adoptReportedProposal({ bugs }: Proposer, campaign: Campaign, slot: Slot, proposal: Proposal): void {
  const { proposalsToAdopt } = campaign;
  campaign.endSlot = maxSlot(campaign.endSlot, slotPlus(slot, 1));
  const known = proposalsToAdopt.get(slot);
  const rank = known === undefined ? 1 : compareBallots(proposal.ballot, known.ballot);
  const isAdopted = bugs.has('adopts-lowest-pvalue') ? known === undefined || rank < 0 : rank > 0;
  if (isAdopted) proposalsToAdopt.set(slot, proposal);
}

function becomeLeader(proposer: Proposer, campaign: Campaign, effects: Effect[]): void {
  const { ballot, firstSlot, promisingAcceptors, proposalsToAdopt, endSlot } = campaign;
  const leader: Leader = {
    type: 'leader',
    ballot,
    firstSlot,
    promisingAcceptors: [...promisingAcceptors],
    proposalsToAdopt,
    endSlot,
    nextSlot: firstSlot,
    decidedBelow: firstSlot,
    decidedAbove: new Set(),
    inFlight: new Map(),
    inFlightMax: Math.min(proposer.logSettings.window, inFlightSlotsMin * 4),
    decidedSinceWindowResize: 0,
    retransmissionTimeout: createRetransmissionTimeout(),
    queue: createValueQueue(),
    sessions: new Map(),
    nonce: 0,
    tick: 0,
    checkQuorumInterval: checkQuorumTicks + campaign.extraWaitTicks,
    activeAcceptorMask: 0,
  };
  proposer.leadership = leader;
  recordNewBallot(proposer.patience);
  effects.push({ type: 'adopted', ballot, from: firstSlot, promises: leader.promisingAcceptors });
  followLeader(proposer, ballot, effects);
  proposeNext(proposer, leader, effects);
  sendHeartbeat(proposer, leader, effects);
  effects.push(setTimer({ type: 'lead', ballot, attempt: 0 }, broadcastTimerWaits.lead, 0));
}

/** Proposes in as many slots as the window allows. */
export function proposeNext(proposer: Proposer, leader: Leader, effects: Effect[]): void {
  const { logSettings } = proposer;
  const { inFlight, ballot } = leader;
  const started: Slot[] = [];
  while (
    inFlight.size < Math.min(leader.inFlightMax, logSettings.window) &&
    leader.nextSlot < leader.decidedBelow + logSettings.window
  ) {
    const slot = leader.nextSlot;
    const proposal = nextValueFor(proposer, leader, slot);
    if (proposal === null) break;
    const { value, valueRanges, adoptedFrom } = proposal;
    leader.nextSlot = slotPlus(slot, 1);
    inFlight.set(slot, { value, valueRanges, digest: digestOfText(value), voterMask: 0, sentInTick: leader.tick });
    started.push(slot);
    effects.push({ type: 'propose', decree: slot, proposal: { ballot, value }, adoptedFrom });
  }
  sendAccepts(proposer, leader, started, Number.MAX_SAFE_INTEGER, effects);
}

type SlotValue = { readonly value: string; readonly valueRanges: ValueRanges; readonly adoptedFrom: Ballot | null };

function nextValueFor({ logSettings, sizeLimits, bugs }: Proposer, leader: Leader, slot: Slot): SlotValue | null {
  const { proposalsToAdopt, inFlight, queue } = leader;
  const ignoresReports = bugs.has('proposes-over-reports');
  const report = ignoresReports ? undefined : proposalsToAdopt.get(slot);
  if (report !== undefined) {
    proposalsToAdopt.delete(slot);
    const valueRanges = valueRangesIn(report.value);
    recordReceivedValues(leader, valueRanges);
    return { value: report.value, valueRanges, adoptedFrom: report.ballot };
  }
  if (slot < leader.endSlot && !ignoresReports) return { value: noOp, valueRanges: [], adoptedFrom: null };
  const most = { values: logSettings.batchMax, units: sizeLimits.batchLength };
  const batch = nextValueBatch(queue, most, inFlight.size < smallBatchesInFlightMax);
  return batch === null ? null : { value: batch.text, valueRanges: batch.valueRanges, adoptedFrom: null };
}

/** Sends accepts to acceptors and learners. Consecutive slots share datagrams. */
function sendAccepts(
  { groupMembers, sizeLimits }: Proposer,
  { inFlight, ballot, decidedBelow }: Leader,
  slots: readonly Slot[],
  datagramsMax: number,
  effects: Effect[],
): void {
  const textAt = (index: number): string => inFlight.get(slots[index] ?? (0 as Slot))?.value ?? '';
  let datagrams = 0;
  for (let at = 0; at < slots.length && datagrams < datagramsMax; datagrams++) {
    const first = slots[at] ?? (0 as Slot);
    let end = at + 1;
    while (end < slots.length && slots[end] === first + (end - at)) end++;
    const count = countFittingBatches(textAt, at, end, sizeLimits.messageLength);
    const values = slots.slice(at, at + count).map((_, index) => textAt(at + index));
    const message = { type: 'slot-accept', ballot, first, decided: decidedBelow, values } as const;
    effects.push(sendToGroup(groupMembers, 'acceptors', message), sendToGroup(groupMembers, 'learners', message));
    at += count;
  }
}

/**
 * Counts acceptors' votes (phase 2b), at most one per acceptor and slot. A vote counts only if it matches both the
 * leader's ballot and the digest of the proposed value.
 */
export function countVotes(
  proposer: Proposer,
  from: NodeId,
  disk: string,
  { ballot, first, digests }: BroadcastMessage & { type: 'broadcast-accepted' },
  effects: Effect[],
): void {
  const { leadership, quorum } = proposer;
  if (leadership?.type !== 'leader' || !isFromMember(proposer, from, disk) || !isSameBallot(leadership.ballot, ballot))
    return;
  leadership.activeAcceptorMask |= memberBit(from);
  const answeredSessions = new Set<number>();
  for (const [index, digest] of digests.entries()) {
    const slot = slotPlus(first, index);
    const flight = leadership.inFlight.get(slot);
    if (flight === undefined) continue; // This slot is already decided.
    if (flight.digest !== digest) continue;
    flight.voterMask |= memberBit(from);
    if (countBits(flight.voterMask) < quorum) continue;
    leadership.inFlight.delete(slot);
    recordReplyTime(leadership.retransmissionTimeout, leadership.tick - flight.sentInTick);
    leadership.decidedAbove.add(slot);
    recordDecidedValues(leadership, flight.valueRanges, answeredSessions);
    effects.push({ type: 'decide', decree: slot, proposal: { ballot, value: flight.value }, counted: true });
  }
  if (answeredSessions.size === 0 && !leadership.decidedAbove.has(leadership.decidedBelow)) return;
  advanceDecidedBelow(leadership);
  sendSubmitAcks(proposer, leadership, answeredSessions, effects);
  proposeNext(proposer, leadership, effects);
}

function advanceDecidedBelow(leader: Leader): void {
  while (leader.decidedAbove.delete(leader.decidedBelow)) {
    leader.decidedBelow = slotPlus(leader.decidedBelow, 1);
    leader.decidedSinceWindowResize++;
  }
  if (leader.decidedSinceWindowResize < leader.inFlightMax) return;
  leader.inFlightMax++;
  leader.decidedSinceWindowResize = 0;
}

export function handleLeaderTimer(proposer: Proposer, leader: Leader, effects: Effect[]): void {
  proposer.hasProbedEarly = false;
  const { ballot, inFlight, retransmissionTimeout } = leader;
  const isCheckDue = leader.tick % leader.checkQuorumInterval === leader.checkQuorumInterval - 1;
  if (isCheckDue && !checkQuorum(proposer, leader) && !deferTimeout(proposer.patience)) {
    // Check-quorum failed: this leader has heard from too few acceptors to decide anything. Stepping down stops the
    // heartbeats, so that another proposer can take over.
    stepDown(proposer, effects);
    return;
  }
  const due: Slot[] = [];
  for (const [slot, { sentInTick }] of inFlight)
    if (sentInTick + retransmissionTimeout.ticks <= leader.tick) due.push(slot);
  leader.tick++;
  if (recordOverdueMessages(retransmissionTimeout, due.length, inFlight.size)) {
    leader.inFlightMax = Math.max(inFlightSlotsMin, leader.inFlightMax >> 1);
    leader.decidedSinceWindowResize = 0;
  }
  const again = due.slice(0, resentDatagramsMax * 8);
  for (const slot of again) {
    const flight = inFlight.get(slot);
    if (flight !== undefined) flight.sentInTick = leader.tick;
  }
  sendAccepts(proposer, leader, again, resentDatagramsMax, effects);
  sendHeartbeat(proposer, leader, effects);
  if (proposer.proposedConfiguration !== null || leader.tick % ticksPerProbe === 0) probeAcceptors(proposer, effects);
  effects.push(setTimer({ type: 'lead', ballot, attempt: 0 }, broadcastTimerWaits.lead, 0));
}

/** Whether a quorum has answered since the last check. */
function checkQuorum({ quorum }: Proposer, leader: Leader): boolean {
  const { activeAcceptorMask } = leader;
  leader.activeAcceptorMask = 0;
  return countBits(activeAcceptorMask) >= quorum;
}

/**
 * Sends a heartbeat to the acceptors. It includes `decidedBelow`, like Raft's commit index. Below that slot, an
 * acceptor may treat every value that it accepted at the leader's ballot as decided.
 */
function sendHeartbeat({ groupMembers }: Proposer, leader: Leader, effects: Effect[]): void {
  leader.nonce++;
  const { ballot, nonce, decidedBelow } = leader;
  effects.push(sendToGroup(groupMembers, 'acceptors', { type: 'heartbeat', ballot, nonce, decided: decidedBelow }));
}
