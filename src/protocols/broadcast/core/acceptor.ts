/**
 * Acceptor of an atomic broadcast. It answers prepare and accept messages, and it persists configurations. It never
 * compacts its slots, so a learner that starts late can learn all of them.
 */
import {
  type Ballot,
  compareBallots,
  decreeNumber,
  formatBallot,
  isSameBallot,
  maxSlot,
  type NodeId,
  type Proposal,
  type Slot,
  slotPlus,
} from '../../../paxos/ballot.js';
import { type Effect, persist, type PersistRecord } from '../../../paxos/effect.js';
import { digestOfText } from '../../../paxos/encoding/digest.js';
import { type LogMessage, nextStateVersion, type Pvalue, stateVersionsPerStart } from '../../../paxos/message.js';
import type { Bugs } from '../../../paxos/bugs.js';
import {
  type GroupMembers,
  sendToGroup,
  type Configuration,
  hasOtherDisk,
  haveConflictingDisks,
  isSameRun,
  keepsMembers,
  mayVote,
} from './configurations.js';
import { promisePartsMax, type SizeLimits } from './timing.js';
import { idInGroup } from '../../../paxos/settings/groups.js';
import { countFittingBatches } from '../../../paxos/encoding/command.js';
import { ignored } from '../../../paxos/recorded/ignored-reasons.js';

/** The state of one slot. A decided slot stays decided, even if its value is accepted again at another ballot. */
export type SlotState = {
  readonly ballot: Ballot;
  readonly value: string;
  readonly digest: number;
  /** Whether this acceptor voted for the value. False if it only received the decision from another acceptor. */
  readonly isAcceptedHere: boolean;
  readonly isDecided: boolean;
};

type SlotPromise = LogMessage & { type: 'slot-promise' };

export type Acceptor = {
  readonly self: NodeId;
  readonly groupMembers: GroupMembers;
  readonly bugs: Bugs;
  readonly acceptorsMax: number;
  readonly sizeLimits: SizeLimits;
  disk: string;
  /** The latest configuration that this acceptor persisted. Its number never decreases. */
  persistedConfiguration: Configuration | null;
  /**
   * The configuration in which this acceptor votes, or null if there is none yet. The configuration is stored on disk,
   * and lists this acceptor as a member.
   */
  activeConfiguration: Configuration | null;
  /** The highest promised ballot. It never decreases. */
  promised: Ballot | null;
  /**
   * The disk id of the proposer that received our latest promise. Null if the promise was persisted by an earlier
   * paxos-tui version, which did not store the id. We then accept nothing until we promise a higher ballot.
   */
  promisedProposerDisk: string | null;
  readonly slots: Map<Slot, SlotState>;
  /** All slots below this one are known to be decided. */
  decidedBelow: Slot;
  /** The value of `decidedBelow` that the disk contains. */
  persistedDecidedBelow: Slot;
  /** One above the highest slot that was accepted or decided. */
  endSlot: Slot;
  /** The leader of `ballot` has announced that all slots below `decided` are decided. */
  leaderDecidedBelow: { ballot: Ballot | null; decided: Slot };
  /** The ballot of the leader whose messages this acceptor receives, or null if it hears no leader. */
  leaderBallot: Ballot | null;
  /** Number of regular status reports that this acceptor has sent since it last heard a leader. */
  reportsWithoutLeader: number;
  /** The value of `decidedBelow` at the last regular status report. */
  decidedBelowAtLastReport: Slot;
  /** The messages that make up the latest promise. They are cached so that a resend repeats exactly the same parts. */
  promiseParts: readonly SlotPromise[];
  /** Index of the promise part to send next. */
  nextPromisePart: number;
  stateVersion: number;
  /** Whether this acceptor has already warned that it cannot vote; see `reportAbstention`. */
  hasReportedAbstention: boolean;
};

export function createAcceptor(
  options: Pick<Acceptor, 'self' | 'groupMembers' | 'bugs' | 'acceptorsMax' | 'sizeLimits'>,
): Acceptor {
  const zero = decreeNumber(0);
  return {
    ...options,
    disk: '',
    persistedConfiguration: null,
    activeConfiguration: null,
    promised: null,
    promisedProposerDisk: null,
    slots: new Map(),
    decidedBelow: zero,
    persistedDecidedBelow: zero,
    endSlot: zero,
    leaderDecidedBelow: { ballot: null, decided: zero },
    leaderBallot: null,
    reportsWithoutLeader: 0,
    decidedBelowAtLastReport: zero,
    promiseParts: [],
    nextPromisePart: 0,
    stateVersion: 0,
    hasReportedAbstention: false,
  };
}

export const mayVoteNow = ({ activeConfiguration, self, disk, bugs }: Acceptor): boolean =>
  activeConfiguration !== null && mayVote(activeConfiguration, self, disk, bugs);

// Phases 1b and 2b: answering prepares and accepts.
//
// If a user starts two proposers with the same node id, both use the same ballots. We tell them apart by their random
// disk ids. We promise a ballot to only one of the two, and ignore the second proposer's accepts for that ballot.

/** Maximum number of slots in one part of a promise, however short their values are. */
const slotsPerPromisePartMax = 500;

/** Phase 1b: promises the ballot unless a higher one is promised. */
export function handlePrepare(
  acceptor: Acceptor,
  from: NodeId,
  disk: string,
  message: LogMessage & { type: 'slot-prepare' },
  effects: Effect[],
): void {
  const { ballot, configuration } = message;
  if (ballot.node !== from) return;
  if (configuration === undefined) {
    effects.push(ignored(from, { kind: 'prepare-without-configuration' }));
    return;
  }
  considerConfiguration(acceptor, from, configuration, true, effects);
  if (!isFromSameRun(acceptor, configuration) || rejectIfPreempted(acceptor, ballot, message.from, effects)) return;
  if (!isSameBallot(acceptor.promised, ballot)) {
    acceptor.promised = ballot;
    acceptor.promisedProposerDisk = disk;
    acceptor.promiseParts = [];
    effects.push(persist({ type: 'log-promised', ballot, to: disk }));
  } else if (acceptor.promisedProposerDisk !== disk) {
    // Two processes use the same proposer id, and we promised this ballot to the other one. Ignore this prepare.
    return;
  }
  observeLeader(acceptor, ballot, effects);
  const [first] = acceptor.promiseParts;
  const isSameRequest = first !== undefined && first.from === message.from && isSameBallot(first.ballot, ballot);
  if (!isSameRequest) {
    acceptor.promiseParts = createPromiseParts(acceptor, disk, message);
    acceptor.nextPromisePart = 0;
  }
  sendPromiseParts(acceptor, effects);
}

/**
 * Whether the proposer that sent `configuration` is in the same cluster as this acceptor. Acceptors that start with
 * empty disks can form a second cluster on the same multicast groups.
 */
function isFromSameRun(acceptor: Acceptor, configuration: Configuration): boolean {
  const { activeConfiguration, self, disk, bugs } = acceptor;
  if (activeConfiguration === null || !mayVoteNow(acceptor)) return false;
  if (bugs.has('heeds-unseated-proposers')) return true;
  return mayVote(configuration, self, disk, bugs) && isSameRun(configuration, activeConfiguration);
}

/**
 * Whether our current promise is for `ballot`, and went to the proposer whose disk id is `disk`. We only make promises
 * to proposers of our own cluster, so callers need not check the cluster.
 */
const isPromisedTo = ({ promised, promisedProposerDisk }: Acceptor, ballot: Ballot, disk: string): boolean =>
  promisedProposerDisk === disk && isSameBallot(promised, ballot);

/**
 * Sends the next parts of the promise, at most `promisePartsMax`, so as not to flood the proposer. The proposer gets
 * the remaining parts by resending its prepare.
 */
function sendPromiseParts(acceptor: Acceptor, effects: Effect[]): void {
  const { groupMembers, promiseParts } = acceptor;
  for (let partsLeft = Math.min(promisePartsMax, promiseParts.length); partsLeft > 0; partsLeft--) {
    const part = promiseParts[acceptor.nextPromisePart];
    if (part !== undefined) effects.push(sendToGroup(groupMembers, 'proposers', part));
    acceptor.nextPromisePart = (acceptor.nextPromisePart + 1) % promiseParts.length;
  }
}

/**
 * Builds a promise that reports all accepted and decided values from the prepare's first slot on. The promise is split
 * into parts that each fit in a datagram.
 */
function createPromiseParts(
  acceptor: Acceptor,
  disk: string,
  { ballot, from }: LogMessage & { type: 'slot-prepare' },
): SlotPromise[] {
  const { slots, endSlot, bugs } = acceptor;
  const stateVersion = nextStateVersion(acceptor.stateVersion);
  acceptor.stateVersion = stateVersion;
  const pvalues: Pvalue[] = [];
  for (let slot = from; slot < endSlot; slot = slotPlus(slot, 1)) {
    const entry = slots.get(slot);
    if (entry === undefined || (slot === from && bugs.has('omits-slots-from-promise'))) continue;
    pvalues.push({ slot, proposal: { ballot: entry.ballot, value: entry.value } });
  }
  const parts: Pvalue[][] = [];
  const textAt = (index: number): string => pvalues[index]?.proposal.value ?? '';
  for (let at = 0; at < pvalues.length; at += parts.at(-1)?.length ?? 1) {
    const end = Math.min(pvalues.length, at + slotsPerPromisePartMax);
    parts.push(pvalues.slice(at, at + countFittingBatches(textAt, at, end, acceptor.sizeLimits.messageLength)));
  }
  if (parts.length === 0) parts.push([]);
  const mark = decreeNumber(0);
  return parts.map((partPvalues, part) => {
    return {
      type: 'slot-promise',
      ballot,
      from,
      compactedBelow: mark,
      stateVersion,
      part,
      parts: parts.length,
      pvalues: partPvalues,
      to: disk,
    };
  });
}

/**
 * Phase 2b. Accepts a proposal only if this acceptor has promised the ballot to this very sender, which is identified
 * by its disk id. Sends the vote to all proposers and learners.
 */
export function handleAccept(
  acceptor: Acceptor,
  from: NodeId,
  disk: string,
  message: LogMessage & { type: 'slot-accept' },
  effects: Effect[],
): void {
  const { ballot, first, values } = message;
  if (rejectIfPreempted(acceptor, ballot, first, effects) || !isPromisedTo(acceptor, ballot, disk)) return;
  const digests = values.map(digestOfText);
  const isNew = hasNewValues(acceptor, from, message, effects);
  if (isNew === null) return;
  if (isNew) persistAccepted(acceptor, message, digests, effects);
  observeLeader(acceptor, ballot, effects);
  learnDecidedBelow(acceptor, ballot, message.decided);
  if (isNew) persistDecidedBelow(acceptor, effects);
  for (const group of ['proposers', 'learners'] as const) {
    effects.push(sendToGroup(acceptor.groupMembers, group, { type: 'broadcast-accepted', ballot, first, digests }));
  }
}

function persistAccepted(
  acceptor: Acceptor,
  { ballot, first, values }: LogMessage & { type: 'slot-accept' },
  digests: readonly number[],
  effects: Effect[],
): void {
  const { slots, leaderDecidedBelow } = acceptor;
  const decided = isSameBallot(leaderDecidedBelow.ballot, ballot) ? leaderDecidedBelow.decided : 0;
  for (const [index, value] of values.entries()) {
    const slot = slotPlus(first, index);
    const isDecided = slot < decided || slots.get(slot)?.isDecided === true;
    slots.set(slot, { ballot, value, digest: digests[index] ?? 0, isAcceptedHere: true, isDecided });
  }
  acceptor.endSlot = maxSlot(acceptor.endSlot, slotPlus(first, values.length));
  effects.push(persist({ type: 'log-accepted', ballot, first, values }));
}

/**
 * Compares an accept message with our slots. Returns:
 * - null if a value conflicts with a decided value, or with a value that we accepted at the same ballot,
 * - false if the message is a duplicate: we have already accepted all its values at this ballot,
 * - true otherwise.
 */
function hasNewValues(
  { slots }: Acceptor,
  from: NodeId,
  { ballot, first, values }: LogMessage & { type: 'slot-accept' },
  effects: Effect[],
): boolean | null {
  let isNew = false;
  for (let index = 0; index < values.length; index++) {
    const slot = slotPlus(first, index);
    const known = slots.get(slot);
    const isOfBallot = known !== undefined && compareBallots(known.ballot, ballot) === 0;
    if (known !== undefined && known.value !== values[index] && (isOfBallot || known.isDecided)) {
      const kind = isOfBallot ? 'second-value-in-slot' : 'slot-decided-otherwise';
      effects.push(ignored(from, { kind, type: 'accept', ballot: formatBallot(ballot), slot }));
      return null;
    }
    if (!isOfBallot || !known.isAcceptedHere) isNew = true;
  }
  return isNew;
}

/**
 * Handles a leader's heartbeat, which shows that the leader is alive and that all slots below `decided` are decided.
 */
export function handleHeartbeat(
  acceptor: Acceptor,
  disk: string,
  { ballot, decided }: LogMessage & { type: 'heartbeat' },
  effects: Effect[],
): void {
  if (rejectIfPreempted(acceptor, ballot, decided, effects) || !isPromisedTo(acceptor, ballot, disk)) return;
  // The leader has finished phase 1, so we no longer need to keep our promise message for resending.
  acceptor.promiseParts = [];
  learnDecidedBelow(acceptor, ballot, decided);
  persistDecidedBelow(acceptor, effects);
  observeLeader(acceptor, ballot, effects);
}

/** Rejects a ballot below the promise. A rejection has its own message type, so it can never be counted as a vote. */
function rejectIfPreempted(
  { promised, groupMembers }: Acceptor,
  ballot: Ballot,
  slot: number,
  effects: Effect[],
): boolean {
  if (promised === null || compareBallots(ballot, promised) >= 0) return false;
  const message = { type: 'slot-rejected', ballot, promised, slot: decreeNumber(slot) } as const;
  effects.push(sendToGroup(groupMembers, 'proposers', message));
  return true;
}

/**
 * Records that this acceptor has heard from a leader, or has promised a candidate's ballot. The acceptor's status then
 * says `hearsLeader`, which keeps other proposers from campaigning.
 */
function observeLeader(acceptor: Acceptor, ballot: Ballot, effects: Effect[]): void {
  acceptor.reportsWithoutLeader = 0;
  if (isSameBallot(acceptor.leaderBallot, ballot)) return;
  acceptor.leaderBallot = ballot;
  effects.push({ type: 'leader-changed', ballot });
}

/**
 * Persists the configuration that a proposer sent. `isActive` says whether a quorum has already persisted it.
 *
 * We ignore a configuration that:
 * - is outdated,
 * - does not list this acceptor,
 * - belongs to another cluster, or
 * - is only proposed so far, and would remove a current member.
 */
export function considerConfiguration(
  acceptor: Acceptor,
  from: NodeId,
  configuration: Configuration,
  isActive: boolean,
  effects: Effect[],
): void {
  const { self, disk: ownDisk, persistedConfiguration, activeConfiguration, bugs } = acceptor;
  if (!mayVote(configuration, self, ownDisk, bugs)) {
    if (isActive && hasOtherDisk(configuration, self, ownDisk)) reportAbstention(acceptor, from, effects);
    return;
  }
  if (!mayJoinRun(acceptor, configuration)) return;
  const last = persistedConfiguration?.number ?? -1;
  if (isActive) {
    // Ignore the configuration if it is outdated, or if we already know that it is active.
    if (configuration.number < last || configuration.number === activeConfiguration?.number) return;
    // Our disk may hold a rival configuration with the same number. Only one configuration per number can become
    // active, so the rival has lost. Overwriting the rival is safe.
    acceptor.activeConfiguration = configuration;
    acceptor.persistedConfiguration = configuration;
    effects.push(persist({ type: 'log-members', configurations: [configuration, configuration] }));
    effects.push({ type: 'configured', configuration });
  } else if (
    configuration.number > last &&
    (activeConfiguration === null || keepsMembers(configuration, activeConfiguration) || bugs.has('unites-runs'))
  ) {
    acceptor.persistedConfiguration = configuration;
    effects.push(persist({ type: 'log-members', configurations: [configuration] }));
  }
}

/**
 * Whether this acceptor is allowed to join the cluster that `configuration` describes. An acceptor that holds promises
 * or votes from a different cluster must stay out, because its old promises and votes must not count here.
 */
function mayJoinRun(
  { activeConfiguration, persistedConfiguration, promised, endSlot, bugs }: Acceptor,
  configuration: Configuration,
): boolean {
  const known = activeConfiguration ?? persistedConfiguration;
  const holdsNothing = promised === null && endSlot === 0;
  if (
    bugs.has('forgets-table-in-force') &&
    persistedConfiguration !== null &&
    haveConflictingDisks(persistedConfiguration, configuration)
  )
    return false;
  return holdsNothing || known === null || isSameRun(configuration, known) || bugs.has('unites-runs');
}

/**
 * Warns once that this acceptor cannot vote, because the configuration lists a different disk id for our node. We may
 * have made promises with that other disk. We no longer know them, so a vote could break them.
 */
function reportAbstention(acceptor: Acceptor, from: NodeId, effects: Effect[]): void {
  if (acceptor.hasReportedAbstention || acceptor.persistedConfiguration !== null) return;
  acceptor.hasReportedAbstention = true;
  effects.push(ignored(from, { kind: 'other-disk-listed', id: idInGroup(acceptor.self) }));
}

/**
 * Handles the leader's announcement "all slots below `decided` are decided", which carries no values. If we accepted a
 * slot at the leader's `ballot`, we have the leader's value, and mark the slot as decided. A value accepted at another
 * ballot may be wrong, so that slot stays undecided.
 */
function learnDecidedBelow(acceptor: Acceptor, ballot: Ballot, decided: Slot): void {
  const { leaderDecidedBelow, decidedBelow } = acceptor;
  const isSame = leaderDecidedBelow.ballot !== null && compareBallots(leaderDecidedBelow.ballot, ballot) === 0;
  const since = isSame && leaderDecidedBelow.decided > decidedBelow ? leaderDecidedBelow.decided : decidedBelow;
  if (!isSame) acceptor.leaderDecidedBelow = { ballot, decided };
  else if (decided > leaderDecidedBelow.decided) leaderDecidedBelow.decided = decided;
  const isLoose = acceptor.bugs.has('decides-across-ballots');
  for (let slot = since; slot < decided && slot < acceptor.endSlot; slot = slotPlus(slot, 1)) {
    const entry = acceptor.slots.get(slot);
    if (entry === undefined || entry.isDecided) continue;
    if (isLoose || compareBallots(entry.ballot, ballot) === 0) {
      acceptor.slots.set(slot, { ...entry, isDecided: true });
    }
  }
  advanceDecidedBelow(acceptor);
}

/** Records a decision that another acceptor reported. Returns false if the decision was already known. */
export function recordDecided({ slots }: Acceptor, slot: Slot, { ballot, value }: Proposal): boolean {
  const entry = slots.get(slot);
  if (entry?.isDecided === true) return false;
  if (entry?.value === value) slots.set(slot, { ...entry, isDecided: true });
  else slots.set(slot, { ballot, value, digest: digestOfText(value), isAcceptedHere: false, isDecided: true });
  return true;
}

/** Moves `decidedBelow` past all consecutive decided slots. */
export function advanceDecidedBelow(acceptor: Acceptor): void {
  let { decidedBelow } = acceptor;
  while (acceptor.slots.get(decidedBelow)?.isDecided === true) decidedBelow = slotPlus(decidedBelow, 1);
  acceptor.decidedBelow = decidedBelow;
}

/**
 * Persists `decidedBelow`. A disk write just for this value would delay clients. So call this function only when the
 * node is writing to disk anyway, or when no client is waiting.
 */
export function persistDecidedBelow(acceptor: Acceptor, effects: Effect[]): void {
  if (acceptor.decidedBelow === acceptor.persistedDecidedBelow) return;
  acceptor.persistedDecidedBelow = acceptor.decidedBelow;
  effects.push({ type: 'persist', record: { type: 'log-known', decided: acceptor.decidedBelow } });
}

// Recovery: restores configurations, promise, accepted values and decisions from disk.

export function recoverAcceptor(acceptor: Acceptor, incarnation: number, records: readonly PersistRecord[]): void {
  acceptor.stateVersion = (incarnation & 0x7ff) * stateVersionsPerStart;
  for (const record of records) applyRecord(acceptor, record);
  acceptor.persistedDecidedBelow = acceptor.decidedBelow;
  acceptor.decidedBelowAtLastReport = acceptor.decidedBelow;
}

function applyRecord(acceptor: Acceptor, record: PersistRecord): void {
  const { slots } = acceptor;
  switch (record.type) {
    case 'log-members':
      // The record holds either `[activeConfiguration, persistedConfiguration]` or just `[persistedConfiguration]`.
      if (record.configurations.length > 1 && !acceptor.bugs.has('forgets-table-in-force')) {
        acceptor.activeConfiguration = record.configurations[0] ?? null;
      }
      acceptor.persistedConfiguration = record.configurations.at(-1) ?? acceptor.persistedConfiguration;
      break;
    case 'log-promised':
      applyPromise(acceptor, record.ballot, record.to ?? null);
      break;
    case 'log-accepted':
      // Accepting a value implies promising its ballot. Disks from earlier paxos-tui versions may lack a separate
      // record of that promise.
      applyPromise(acceptor, record.ballot, null);
      for (const [index, value] of record.values.entries()) {
        const slot = slotPlus(record.first, index);
        const isDecided = slots.get(slot)?.isDecided === true;
        slots.set(slot, { ballot: record.ballot, value, digest: digestOfText(value), isAcceptedHere: true, isDecided });
      }
      acceptor.endSlot = maxSlot(acceptor.endSlot, slotPlus(record.first, record.values.length));
      break;
    case 'log-decided':
      for (const [index, proposal] of record.proposals.entries()) {
        recordDecided(acceptor, slotPlus(record.first, index), proposal);
      }
      acceptor.endSlot = maxSlot(acceptor.endSlot, slotPlus(record.first, record.proposals.length));
      advanceDecidedBelow(acceptor);
      break;
    case 'log-known':
      for (let slot = acceptor.decidedBelow; slot < record.decided; slot = slotPlus(slot, 1)) {
        const entry = slots.get(slot);
        if (entry !== undefined) slots.set(slot, { ...entry, isDecided: true });
      }
      advanceDecidedBelow(acceptor);
      break;
    default: // An acceptor writes no other record types.
  }
}

function applyPromise(acceptor: Acceptor, ballot: Ballot, to: string | null): void {
  if (acceptor.promised !== null && compareBallots(ballot, acceptor.promised) <= 0) return;
  acceptor.promised = ballot;
  acceptor.promisedProposerDisk = to;
}
