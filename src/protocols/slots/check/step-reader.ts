/**
 * Extracts promises, votes and applied slots from trace records, and passes them to `LogProperties`. `readStep` handles
 * trace level `steps`, whose records show everything that a node received, wrote and sent, in causal order.
 * `readProtocolEvents` handles the shorter records of trace level `decisions`.
 */
import {
  type Ballot,
  type Proposal,
  type Slot,
  compareBallots,
  formatBallot,
  slotPlus,
} from '../../../paxos/ballot.js';
import type { Effect, PersistRecord } from '../../../paxos/effect.js';
import type { MessageKey } from '../../../paxos/node-runner.js';
import type { LogMessage, Message } from '../../../paxos/message.js';
import { nodeOfMemberId } from '../../../paxos/members.js';
import { digestOfText } from '../../../paxos/encoding/digest.js';
import type { StepRecord, ProtocolEventsRecord, ProtocolEvent } from '../../../schema/trace.js';
import { evidence, slotProposalText } from '../../../checker/verdict/violations.js';
import type { Evidence } from '../../../checker/verdict/verdict.js';
import type { Acceptor } from './acceptors.js';
import type { LogProperties } from './log-properties.js';
import { updateDurableState, judgeBoot, judgeCheckpoint } from './recovery.js';
import {
  type Candidate,
  findCandidate,
  hasVoted,
  isChosen,
  recordValueText,
  type SlotHistory,
  soleDigestAt,
  valueTextOf,
  voteEvidence,
} from './slots.js';

/** `afterApplied` is called after each slot that the step applies. */
export function readStep(
  logProperties: LogProperties,
  record: StepRecord,
  senderLost: boolean,
  afterApplied?: () => void,
): void {
  const { input, effects, cause } = record;
  if (input.type === 'boot') judgeBoot(logProperties, record, input);
  // A message matters only if it stands in for a lost record, or brings decisions or a promise.
  if (
    input.type === 'message' &&
    (senderLost || decidedBelowIn(input.message) > 0 || input.message.type === 'slot-promise')
  ) {
    const { message, from, disk } = input;
    const sender =
      disk === undefined
        ? logProperties.acceptors.currentAcceptor(from)
        : logProperties.acceptors.acceptorOf(from, disk);
    if (senderLost && cause !== null && sender !== null) inferLostReport(logProperties, record, cause, sender, message);
    // The checker normally sees the votes for a slot before any message that announces the decision. A lost trace
    // record of the sender breaks this order.
    const word = decidedBelowIn(message);
    if (word > 0)
      raiseUnreportedDecidedBelow(
        logProperties.acceptors.currentAcceptor(record.node),
        // The sender may also pass on decisions whose votes the checker has not seen yet.
        senderLost ? word : Math.min(word, sender?.unreportedDecidedBelow ?? 0),
      );
    if (message.type === 'slot-promise' && sender !== null && nodeOfMemberId(message.ballot.node) === record.node) {
      logProperties.phaseOne.recordPromisePart(sender, message);
    }
    if (message.type === 'decisions') recordDecisionTexts(logProperties, message.first, message.proposals);
  }
  // Handle the step's disk writes first, since they complete before any of its messages is sent.
  for (const effect of effects)
    if (effect.type === 'persist') readPersistedRecord(logProperties, record, effect.record);
  for (const effect of effects) {
    readEffect(logProperties, record, effect);
    if (effect.type === 'applied') afterApplied?.();
  }
}

function readPersistedRecord(logProperties: LogProperties, record: StepRecord, written: PersistRecord): void {
  const acceptor = logProperties.acceptors.currentAcceptor(record.node);
  if (acceptor === null) return;
  updateDurableState(acceptor.durableState, written);
  switch (written.type) {
    case 'log-promised':
      logProperties.acceptors.recordPromise(acceptor, written.ballot, record);
      break;
    case 'log-accepted':
      for (let index = 0; index < written.values.length; index++) {
        const value = written.values[index] ?? '';
        const slot = slotPlus(written.first, index);
        const digest = logProperties.slots.digestOf(slot, value);
        logProperties.recordAccepted(acceptor, written.ballot, slot, digest, value, record);
      }
      break;
    case 'log-decided':
      recordDecisionTexts(logProperties, written.first, written.proposals);
      break;
    case 'log-snapshot':
      if (written.slot > acceptor.snapshotBelow) acceptor.snapshotBelow = written.slot;
      break;
    case 'checkpoint':
      judgeCheckpoint(logProperties, acceptor, written, record);
      break;
  }
}

function readEffect(logProperties: LogProperties, record: StepRecord, effect: Effect): void {
  const { node } = record;
  switch (effect.type) {
    case 'send':
      readSentMessage(logProperties, record, effect.message);
      break;
    case 'propose':
      readProposal(logProperties, record, effect.decree, effect.proposal);
      break;
    case 'adopted':
      logProperties.phaseOne.recordLeadership(node, effect.ballot, effect.from, effect.promises, record);
      break;
    case 'decide': {
      const history = logProperties.slots.findHistory(effect.decree);
      if (history?.chosen !== null) break;
      const { ballot, value } = effect.proposal;
      const candidate = findCandidate(history, ballot, logProperties.slots.digestOf(effect.decree, value));
      if (candidate !== null) candidate.isTakenAsChosen = true;
      break;
    }
    case 'applied': {
      const isCausal = effect.decree >= (logProperties.acceptors.currentAcceptor(node)?.unreportedDecidedBelow ?? 0);
      logProperties.recordAppliedSlot(node, effect.decree, effect.digest, effect.history, record, isCausal);
      break;
    }
    case 'snapshot': {
      const { decree: slot, digest, history, installed } = effect;
      logProperties.recordSnapshot(
        node,
        { slot, digest, history, installed, text: persistedSnapshotText(record, slot) },
        record,
      );
      break;
    }
    case 'compacted':
      logProperties.recordCompaction(node, effect.decree, record);
      break;
    case 'configured':
      logProperties.recordConfiguration(node, effect.configuration, record);
      break;
  }
}

/** Returns the text of the snapshot at `slot` that this step wrote to disk; null if the step wrote none. */
function persistedSnapshotText({ effects }: StepRecord, slot: Slot): string | null {
  for (const effect of effects) {
    if (effect.type !== 'persist' || effect.record.type !== 'checkpoint') continue;
    for (const record of effect.record.records) {
      if (record.type === 'log-snapshot' && record.slot === slot) return record.text;
    }
  }
  return null;
}

function readSentMessage(logProperties: LogProperties, record: StepRecord, message: Message): void {
  switch (message.type) {
    case 'slot-accept':
      for (let index = 0; index < message.values.length; index++) {
        const value = message.values[index] ?? '';
        readProposal(logProperties, record, slotPlus(message.first, index), { ballot: message.ballot, value });
      }
      break;
    case 'slot-promise':
      judgePromiseSent(logProperties, record, message);
      break;
    case 'slot-accepted':
      judgeVoteSent(logProperties, record, message.ballot, message.first, message.count);
      break;
    case 'broadcast-accepted':
      judgeVoteSent(logProperties, record, message.ballot, message.first, message.digests.length, message.digests);
      break;
  }
}

function readProposal(logProperties: LogProperties, record: StepRecord, slot: Slot, proposal: Proposal): void {
  const digest = logProperties.slots.digestOf(slot, proposal.value);
  const candidate = logProperties.recordProposal(proposal.ballot, slot, digest, proposal.value, record);
  if (candidate === null || candidate.isProposalJudged) return;
  candidate.isProposalJudged = true;
  // No further check is needed: a value that is already chosen may always be proposed.
  const history = logProperties.slots.findHistory(slot);
  if (history !== null && isChosen(history, digest)) return;
  logProperties.phaseOne.judgeProposal(record.node, slot, proposal, record);
}

/** Checks a sent promise: it must match the acceptor's disk, and must list the values that the acceptor accepted. */
function judgePromiseSent(
  logProperties: LogProperties,
  record: StepRecord,
  message: LogMessage & { type: 'slot-promise' },
): void {
  const { violations } = logProperties;
  const acceptor = logProperties.acceptors.currentAcceptor(record.node);
  if (acceptor === null) return;
  const label = violations.label(record.node);
  const ballot = violations.ballotText(message.ballot);
  const { promised } = acceptor;
  if (promised === null || compareBallots(promised.value, message.ballot) !== 0) {
    const held = promised === null ? 'nothing' : violations.ballotText(promised.value);
    const isLower = promised !== null && compareBallots(promised.value, message.ballot) > 0;
    const flaw = isLower
      ? `although it had promised the higher ballot ${held}`
      : 'but has not saved this promise to disk';
    const text = `${label} sends a promise for ballot ${ballot}, ${flaw}`;
    const first = evidence(promised?.origin ?? record, `${label} had promised ${held}`);
    const property = 'promise-monotone';
    const second = evidence(record, `${label} sent a promise for ballot ${ballot}`);
    if (isLower) violations.addViolation(property, text, first, second);
    else {
      violations.addMissingEvent(property, text, first, second);
      // The proposer relies on the promise all the same.
      logProperties.acceptors.recordPromise(acceptor, message.ballot, record);
    }
  }
  judgePromiseReport(logProperties, record, acceptor, message);
}

/**
 * Checks the votes listed in a promise, which may be split into several messages. Every listed vote must be one that
 * the acceptor cast. Together, the messages must list all of the acceptor's votes in the slots that the promise covers.
 */
function judgePromiseReport(
  logProperties: LogProperties,
  record: StepRecord,
  acceptor: Acceptor,
  message: LogMessage & { type: 'slot-promise' },
): void {
  const { violations, slots } = logProperties;
  const { ballot, compactedBelow, pvalues } = message;
  const label = violations.label(record.node);
  const sent = evidence(record, `${label} sent promise ${violations.ballotText(ballot)}`);
  const told = new Map(pvalues.map(({ slot, proposal }) => [slot as number, proposal]));
  for (const [slot, proposal] of told) {
    const history = slots.historyOf(slot as Slot);
    if (history === null) continue; // The slot is so old that its history was dropped.
    const digest = digestOfText(proposal.value);
    if (hasVoted(history, acceptor, proposal.ballot, digest)) continue;
    if (isChosenValue(logProperties, history, proposal.value)) continue;
    const what = slotProposalText(
      violations.batchOrDigestText(digest, proposal.value),
      slot,
      violations.ballotText(proposal.ballot),
    );
    const promisedBallot = violations.ballotText(ballot);
    violations.addMissingEvent(
      'safe-at',
      `${label} reports a false vote in its promise for ballot ${promisedBallot}. It never accepted ${what}`,
      evidence(record, `the recording does not show that ${label} accepted this proposal`, { slot }),
      sent,
    );
  }
  if (compactedBelow > acceptor.snapshotBelow) {
    const text =
      `${label} omits the votes for the slots below ${compactedBelow} from its promise for ballot ` +
      `${violations.ballotText(ballot)}. That is safe only with a snapshot of all those slots, which ${label} lacks`;
    const first = evidence(record, `${label}'s snapshot covers only the slots below ${acceptor.snapshotBelow}`);
    violations.addMissingEvent('safe-at', text, first, sent);
  }
  const whole = joinPromiseParts(acceptor, message, told);
  if (whole !== null) judgeHiddenVotes(logProperties, acceptor, message, whole, sent);
}

/**
 * Adds one part of a promise that is split into several messages. Returns the votes of the whole promise, or null while
 * parts are missing.
 */
function joinPromiseParts(
  acceptor: Acceptor,
  { ballot, stateVersion, part, parts }: LogMessage & { type: 'slot-promise' },
  told: ReadonlyMap<number, Proposal>,
): ReadonlyMap<number, Proposal> | null {
  if (parts === 1) return told;
  const key = `${formatBallot(ballot)} ${stateVersion} ${parts}`;
  if (acceptor.sentPromise?.key !== key)
    acceptor.sentPromise = { key, sentParts: new Set(), proposalsInPromise: new Map() };
  const { sentPromise } = acceptor;
  sentPromise.sentParts.add(part);
  for (const [slot, proposal] of told) sentPromise.proposalsInPromise.set(slot, proposal);
  return sentPromise.sentParts.size === parts ? sentPromise.proposalsInPromise : null;
}

function judgeHiddenVotes(
  logProperties: LogProperties,
  acceptor: Acceptor,
  { ballot, from, compactedBelow }: LogMessage & { type: 'slot-promise' },
  told: ReadonlyMap<number, Proposal>,
  sent: Evidence,
): void {
  const label = logProperties.violations.label(acceptor.node);
  for (const history of logProperties.slots.liveHistories()) {
    const { slot, candidates } = history;
    if (slot < from || slot < compactedBelow) continue;
    const report = told.get(slot);
    if (isChosenValue(logProperties, history, report?.value ?? null)) continue;
    for (const candidate of candidates) {
      if (!candidate.voters.includes(acceptor)) continue;
      if (report !== undefined && compareBallots(report.ballot, candidate.ballot) >= 0) continue;
      if (isOfPromisedBallot(logProperties, candidate, ballot)) continue;
      const acceptedBallot = logProperties.violations.ballotText(candidate.ballot);
      const what = slotProposalText(
        logProperties.violations.batchOrDigestText(candidate.digest, valueTextOf(history, candidate.digest)),
        slot,
        acceptedBallot,
      );
      const promisedBallot = logProperties.violations.ballotText(ballot);
      const promise = `its promise for ballot ${promisedBallot}`;
      const text = `${label} omits an earlier vote from ${promise}. It had accepted ${what}`;
      const first = voteEvidence(history, candidate, acceptor, `${label} had accepted ${what}`);
      logProperties.violations.addViolation('safe-at', text, first, sent);
      return;
    }
  }
}

/**
 * Whether a promise may leave out this vote. In an atomic broadcast, a promise for ballot 5 may omit votes cast in
 * ballot 5, because the leader of ballot 5 already knows its own proposals.
 */
const isOfPromisedBallot = ({ isBroadcast }: LogProperties, candidate: Candidate, promised: Ballot): boolean =>
  isBroadcast && compareBallots(candidate.ballot, promised) === 0;

/**
 * Whether this is an atomic broadcast and `value` is already chosen in the slot. In an atomic broadcast, acceptors
 * learn chosen values from each other. So a promise may list a chosen value that its sender never voted for.
 */
const isChosenValue = ({ isBroadcast }: LogProperties, history: SlotHistory, value: string | null): boolean =>
  isBroadcast && value !== null && isChosen(history, digestOfText(value));

/**
 * Checks that the acceptor has stored the votes that it sends. If not, they count all the same, unless they are below
 * its promise: those are only feigned. `digests` contains the digests of the values, if the vote includes them.
 */
function judgeVoteSent(
  logProperties: LogProperties,
  record: StepRecord,
  ballot: Ballot,
  first: Slot,
  count: number,
  digests: readonly number[] = [],
): void {
  const acceptor = logProperties.acceptors.currentAcceptor(record.node);
  if (acceptor === null) return;
  let isReported = false;
  for (let index = 0; index < count; index++) {
    const slot = slotPlus(first, index);
    const history = logProperties.slots.historyOf(slot);
    if (history === null || hasVoted(history, acceptor, ballot, digests[index])) continue;
    if (!isReported) reportUnstoredVote(logProperties, record, ballot, slot);
    isReported = true;
    if (acceptor.promised !== null && compareBallots(ballot, acceptor.promised.value) < 0) return;
    const value = askedValue(record, ballot, slot);
    const digest = digests[index] ?? (value === undefined ? soleDigestAt(history, ballot) : digestOfText(value));
    if (digest === undefined) logProperties.acceptors.recordPromise(acceptor, ballot, record);
    else logProperties.recordAccepted(acceptor, ballot, slot, digest, valueTextOf(history, digest), record);
  }
}

/** The value that the step's input proposes for the slot in this ballot. */
export function askedValue({ input }: StepRecord, ballot: Ballot, slot: Slot): string | undefined {
  if (input.type !== 'message' || input.message.type !== 'slot-accept') return undefined;
  const { message } = input;
  return compareBallots(message.ballot, ballot) === 0 ? message.values[slot - message.first] : undefined;
}

function reportUnstoredVote({ violations }: LogProperties, record: StepRecord, ballot: Ballot, slot: Slot): void {
  const label = violations.label(record.node);
  const where = `for slot ${slot} in ballot ${violations.ballotText(ballot)}`;
  violations.addMissingEvent(
    'accept-respects-promise',
    `${label} announces that it accepted a value ${where}, but has not stored this vote on its disk`,
    evidence(record, `the recording does not show that ${label} stored this vote`, { slot }),
    evidence(record, `${label} sent a vote ${where}`),
  );
}

/**
 * Infers a sender's promises, votes and proposals from a received message, when the sender's own trace record is lost.
 * The result does not depend on the order in which messages arrive.
 */
function inferLostReport(
  logProperties: LogProperties,
  record: StepRecord,
  cause: MessageKey,
  sender: Acceptor,
  message: Message,
): void {
  const { incarnation } = cause;
  switch (message.type) {
    case 'slot-promise':
      logProperties.acceptors.recordUnreportedBallot(sender, message.ballot, incarnation, record);
      for (const { slot, proposal } of message.pvalues) {
        logProperties.recordVote(sender, proposal.ballot, slot, digestOfText(proposal.value), proposal.value, record);
      }
      break;
    case 'slot-accepted':
      logProperties.acceptors.recordUnreportedBallot(sender, message.ballot, incarnation, record);
      for (let slot: number = message.first; slot < message.first + message.count; slot++) {
        const history = logProperties.slots.historyOf(slot as Slot);
        const digest = history === null ? undefined : soleDigestAt(history, message.ballot);
        if (digest !== undefined) logProperties.recordVote(sender, message.ballot, slot as Slot, digest, null, record);
      }
      break;
    case 'broadcast-accepted':
      logProperties.acceptors.recordUnreportedBallot(sender, message.ballot, incarnation, record);
      for (const [index, digest] of message.digests.entries()) {
        logProperties.recordVote(sender, message.ballot, slotPlus(message.first, index), digest, null, record);
      }
      break;
    case 'slot-accept':
      for (const [index, value] of message.values.entries()) {
        const slot = slotPlus(message.first, index);
        const candidate = logProperties.recordProposal(message.ballot, slot, digestOfText(value), value, record);
        // Skip the check against phase 1: the trace does not show which promises the leader had received.
        if (candidate !== null) candidate.isProposalJudged = true;
      }
      break;
  }
}

/** Returns n if the message says that all slots below n are decided; otherwise 0. */
function decidedBelowIn(message: Message): number {
  if (message.type === 'slot-accept' || message.type === 'heartbeat') return message.decided;
  return message.type === 'decisions' ? message.first + message.proposals.length : 0;
}

/**
 * Prevents a false alarm when `receiver` applies one of the slots 0 to `below` - 1. The votes for the slot may reach
 * the checker late. The checker will wait for the votes instead of reporting a violation at once.
 */
function raiseUnreportedDecidedBelow(receiver: Acceptor | null, below: number): void {
  if (receiver !== null && below > receiver.unreportedDecidedBelow) receiver.unreportedDecidedBelow = below;
}

function recordDecisionTexts(logProperties: LogProperties, first: Slot, proposals: readonly Proposal[]): void {
  for (const [index, { value }] of proposals.entries()) {
    const history = logProperties.slots.historyOf(slotPlus(first, index));
    if (history !== null) recordValueText(history, digestOfText(value), value);
  }
}

// Protocol events. The events of different nodes arrive in no particular order.

export function readProtocolEvents(logProperties: LogProperties, record: ProtocolEventsRecord): void {
  const { facts } = record;
  // A node's first record after a start also lists the votes on its disk. We count these old votes, but do not check
  // them as if they were new.
  const isStart = facts.some(({ type }) => type === 'booted');
  for (const fact of facts) readProtocolEvent(logProperties, record, fact, isStart);
}

function readProtocolEvent(
  logProperties: LogProperties,
  record: ProtocolEventsRecord,
  fact: ProtocolEvent,
  isStart: boolean,
): void {
  const { node } = record;
  const acceptor = logProperties.acceptors.currentAcceptor(node);
  switch (fact.type) {
    case 'booted': {
      logProperties.recordBoot(node, fact.disk, { promised: fact.promised, snapshotBelow: fact.applied }, record);
      break;
    }
    case 'promised':
      if (acceptor === null) break;
      logProperties.acceptors.recordPromise(acceptor, fact.ballot, record);
      logProperties.promiseCrossCheck.recordPromise(acceptor, fact.ballot);
      break;
    case 'adopted':
      logProperties.phaseOne.recordLeadership(node, fact.ballot, fact.from, fact.promises, record);
      logProperties.recordCountedPromises(node, fact.ballot, fact.promises, record);
      break;
    case 'proposed':
      logProperties.phaseOne.judgeProposerLeads(node, fact.ballot, fact.first, record);
      for (let index = 0; index < fact.digests.length; index++) {
        logProperties.recordProposal(fact.ballot, slotPlus(fact.first, index), fact.digests[index] ?? 0, null, record);
      }
      break;
    case 'accepted':
      if (acceptor !== null) readVotes(logProperties, acceptor, record, fact, isStart);
      break;
    case 'applied':
      logProperties.recordAppliedSlot(node, fact.slot, fact.digest, fact.history, record, false);
      break;
    case 'snapshot':
      logProperties.recordSnapshot(node, { ...fact, text: null }, record);
      break;
    case 'saved-snapshot':
      if (acceptor !== null) acceptor.snapshotBelow = Math.max(acceptor.snapshotBelow, fact.end);
      break;
    case 'configured':
      logProperties.recordConfiguration(node, fact.configuration, record);
      break;
    default:
      fact satisfies never;
  }
}

function readVotes(
  logProperties: LogProperties,
  acceptor: Acceptor,
  record: ProtocolEventsRecord,
  { ballot, first, digests }: Extract<ProtocolEvent, { readonly digests: readonly number[] }>,
  isStart: boolean,
): void {
  logProperties.promiseCrossCheck.recordVote(acceptor, ballot);
  for (let index = 0; index < digests.length; index++) {
    const slot = slotPlus(first, index);
    if (isStart) logProperties.recordVote(acceptor, ballot, slot, digests[index] ?? 0, null, record);
    else logProperties.recordAccepted(acceptor, ballot, slot, digests[index] ?? 0, null, record);
  }
}
