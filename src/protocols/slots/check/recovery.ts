/**
 * Checks a replica's disk at startup. Every vote that the replica reported must still be there (invariant A3 of "Paxos
 * Made Moderately Complex"). The disk also reveals votes whose trace records are lost.
 */
import { maxOf } from '../../../collections/long-lists.js';
import { type Ballot, type Proposal, compareBallots, higherBallot } from '../../../paxos/ballot.js';
import type { Input, PersistRecord } from '../../../paxos/effect.js';
import { digestOfText } from '../../../paxos/encoding/digest.js';
import type { StepRecord } from '../../../schema/trace.js';
import { evidence, type EvidenceRecord, slotProposalText } from '../../../checker/verdict/violations.js';
import type { Acceptor, DurableState } from './acceptors.js';
import type { LogProperties } from './log-properties.js';
import { type Candidate, recordValueText, type SlotHistory, valueTextOf, voteEvidence } from './slots.js';

/** The content of a disk. Also used for a checkpoint, which replaces everything on the disk. */
export type DiskContent = {
  promised: Ballot | null;
  /** The vote with the highest ballot in each slot. */
  readonly accepted: Map<number, Proposal>;
  /** Decided values by slot. */
  readonly decided: Map<number, string>;
  /** All slots below this one are decided, according to the `log-known` records. */
  decidedBelow: number;
  /** Slots below this one are covered by a snapshot. */
  snapshotBelow: number;
  readonly durableState: DurableState;
  /** The text of each configuration record. */
  readonly configurations: Set<string>;
  latestSnapshot: (PersistRecord & { type: 'log-snapshot' }) | null;
};

export function diskContentOf(written: readonly PersistRecord[]): DiskContent {
  const held: DiskContent = {
    promised: null,
    accepted: new Map(),
    decided: new Map(),
    decidedBelow: 0,
    snapshotBelow: 0,
    latestSnapshot: null,
    durableState: { promised: null, configurations: null },
    configurations: new Set(),
  };
  for (const record of written) addRecord(held, record);
  return held;
}

/** Adds the promise or the configurations in `record`, if any, to the state that must survive a restart. */
export function updateDurableState(binding: DurableState, record: PersistRecord): void {
  if (record.type === 'log-promised') binding.promised = higherBallot(binding.promised, record.ballot);
  if (record.type === 'log-members') binding.configurations = record.configurations;
}

function addRecord(held: DiskContent, record: PersistRecord): void {
  updateDurableState(held.durableState, record);
  if (record.type === 'log-members') held.configurations.add(JSON.stringify(record.configurations));
  switch (record.type) {
    case 'checkpoint':
      for (const each of record.records) addRecord(held, each);
      break;
    case 'log-promised':
      held.promised = higherBallot(held.promised, record.ballot);
      break;
    case 'log-accepted':
      held.promised = higherBallot(held.promised, record.ballot);
      for (const [index, value] of record.values.entries()) {
        const known = held.accepted.get(record.first + index);
        if (known !== undefined && compareBallots(known.ballot, record.ballot) > 0) continue;
        held.accepted.set(record.first + index, { ballot: record.ballot, value });
      }
      break;
    case 'log-decided':
      for (const [index, { value }] of record.proposals.entries()) held.decided.set(record.first + index, value);
      break;
    case 'log-known':
      held.decidedBelow = Math.max(held.decidedBelow, record.decided);
      break;
    case 'log-snapshot':
      if (record.slot < held.snapshotBelow) break;
      held.snapshotBelow = record.slot;
      held.latestSnapshot = record;
      break;
  }
}

export function judgeBoot(logProperties: LogProperties, record: StepRecord, boot: Input & { type: 'boot' }): void {
  if (boot.disk === undefined) return;
  const held = diskContentOf(boot.recovered);
  const acceptor = logProperties.recordBoot(record.node, boot.disk, held, record);
  // A hand-started node sends a fake boot record when a dashboard attaches. That record is built from memory and may
  // omit data that is on disk. We cannot tell it from a real restart, so we skip this check for hand-started nodes.
  if (boot.byHand !== true) judgeDurableState(logProperties, acceptor, held, record);
  acceptor.durableState = held.durableState;
  acceptor.unreportedDecidedBelow = maxOf(
    [...held.decided.keys()].map((slot) => slot + 1),
    held.decidedBelow,
  );
  const lossText = (deed: string): string => logProperties.violations.forgottenText(record.node, deed);
  judgeVotesOnDisk(logProperties, acceptor, held, lossText, record);
  if (held.latestSnapshot !== null) logProperties.appliedSlots.recordDiskSnapshot(held.latestSnapshot, record);
  for (const [slot, { ballot, value }] of held.accepted) {
    logProperties.recordVote(
      acceptor,
      ballot,
      slot as Parameters<LogProperties['recordVote']>[2],
      digestOfText(value),
      value,
      record,
    );
  }
  for (const [slot, value] of held.decided) {
    const history = logProperties.slots.findHistory(slot);
    if (history !== null) recordValueText(history, digestOfText(value), value);
  }
}

/**
 * Checks that the acceptor's disk still has its latest promise and configurations. A snapshot includes the
 * configurations, so a disk with a snapshot needs no separate record of them.
 */
function judgeDurableState(
  { violations }: LogProperties,
  { node, durableState }: Acceptor,
  held: DiskContent,
  origin: EvidenceRecord,
): void {
  const { promised } = held.durableState;
  const label = violations.label(node);
  const before = durableState.promised;
  // Whether the disk still implies the latest promise. A vote in ballot 5 implies a promise for ballot 5. If the
  // promise is lost entirely, `recordBoot` has already reported a violation.
  const isImplied = before !== null && held.promised !== null && compareBallots(held.promised, before) >= 0;
  // A vote is no substitute: the `log-promised` record itself must still be on disk.
  if (isImplied && (promised === null || compareBallots(promised, before) < 0)) {
    const text = `${label} restarts, and its promise for ballot ${violations.ballotText(before)} is gone from its disk`;
    const first = evidence(
      origin,
      `${label} had written its promise for ballot ${violations.ballotText(before)} to its disk`,
    );
    const second = evidence(origin, 'at the restart, the disk did not contain this promise');
    violations.addViolation('promise-monotone', text, first, second);
  }
  const { configurations } = durableState;
  if (configurations === null || held.latestSnapshot !== null) return;
  if (held.configurations.has(JSON.stringify(configurations))) return;
  const text = `${label} restarts, and the latest member list is missing from its disk`;
  const first = evidence(origin, `${label} had stored a member list (configuration ${configurations.at(-1)?.number})`);
  const second = evidence(origin, `${label} restarted, and the latest member list was no longer on its disk`);
  violations.addViolation('membership', text, first, second);
}

/**
 * Checks a checkpoint, which replaces all earlier records on the disk. The checkpoint must keep the acceptor's promise,
 * and the votes in all slots after the snapshot.
 */
export function judgeCheckpoint(
  logProperties: LogProperties,
  acceptor: Acceptor,
  checkpoint: PersistRecord & { type: 'checkpoint' },
  origin: EvidenceRecord,
): void {
  const held = diskContentOf(checkpoint.records);
  const { promised, node } = acceptor;
  if (promised !== null && (held.promised === null || compareBallots(held.promised, promised.value) < 0)) {
    const label = logProperties.violations.label(node);
    const ballot = logProperties.violations.ballotText(promised.value);
    const text = `${label} rewrites its data on disk and wrongly forgets that it promised ballot ${ballot}`;
    const first = evidence(promised.origin, `${label} promised ballot ${ballot}`);
    logProperties.violations.addViolation(
      'promise-monotone',
      text,
      first,
      evidence(origin, `${label} rewrote its data on disk, and left out its promise for ballot ${ballot}`),
    );
  }
  acceptor.durableState = held.durableState;
  acceptor.snapshotBelow = Math.max(acceptor.snapshotBelow, held.snapshotBelow);
  const lossText = (deed: string): string =>
    `${logProperties.violations.label(node)} rewrites its data on disk and wrongly forgets that it ${deed}`;
  judgeVotesOnDisk(logProperties, acceptor, held, lossText, origin);
}

/** Whether `value` has this digest. To save hashing, we first compare `value` with the text stored in `history`. */
const hasDigest = (value: string, digest: number, history: SlotHistory): boolean =>
  value === valueTextOf(history, digest) || digestOfText(value) === digest;

function judgeVotesOnDisk(
  logProperties: LogProperties,
  acceptor: Acceptor,
  held: DiskContent,
  lossText: (deed: string) => string,
  origin: EvidenceRecord,
): void {
  const label = logProperties.violations.label(acceptor.node);
  for (const history of logProperties.slots.liveHistories()) {
    const { slot, chosen } = history;
    const told = held.decided.get(slot);
    if (told !== undefined && chosen !== null && !hasDigest(told, chosen.digest, history)) {
      reportWrongDecision(logProperties, acceptor, history, chosen, told, origin);
      return;
    }
    const vote = highestVote(history.candidates, acceptor);
    const kept = held.accepted.get(slot);
    if (vote === null) continue;
    const order = kept === undefined ? -1 : compareBallots(kept.ballot, vote.ballot);
    const isOther = order === 0 && kept !== undefined && !hasDigest(kept.value, vote.digest, history);
    // The disk must still have the acceptor's vote, or one of these replacements:
    // - a vote with a higher ballot (`order > 0`);
    // - a snapshot that covers the slot;
    // - the slot's decision (`told`).
    // A different value at the same ballot (`isOther`) is always a violation.
    if (order > 0 || (order === 0 && !isOther) || (!isOther && (slot < held.snapshotBelow || told !== undefined)))
      continue;
    const votedBallot = logProperties.violations.ballotText(vote.ballot);
    const what = slotProposalText(
      logProperties.violations.batchOrDigestText(vote.digest, valueTextOf(history, vote.digest)),
      slot,
      votedBallot,
    );
    const text = lossText(`accepted ${what}`);
    const first = voteEvidence(history, vote, acceptor, `${label} had accepted ${what}`);
    const keptText = logProperties.violations.batchOrDigestText(0, kept?.value ?? '');
    const holds = isOther
      ? `${label}'s disk has a different value for slot ${slot}: ${keptText}`
      : `${label}'s disk has lost the vote for slot ${slot}, although no snapshot holds that slot's result yet`;
    logProperties.violations.addViolation('votes-kept', text, first, evidence(origin, holds));
    return; // One report is enough, even if several slots are affected.
  }
}

function reportWrongDecision(
  { violations, chosenValues }: LogProperties,
  { node }: Acceptor,
  history: SlotHistory,
  chosen: Candidate,
  told: string,
  origin: EvidenceRecord,
): void {
  const words = `${violations.batchOrDigestText(0, told)} as the decision for slot ${history.slot}`;
  const right = violations.batchOrDigestText(chosen.digest, valueTextOf(history, chosen.digest));
  const text = `${violations.label(node)} stores ${words}, but ${right} was chosen`;
  const second = evidence(origin, `${violations.label(node)}'s disk contained ${words}`, { slot: history.slot });
  violations.addViolation('agreement', text, chosenValues.quorumEvidence(history, chosen), second);
}

function highestVote(candidates: readonly Candidate[], acceptor: Acceptor): Candidate | null {
  let highest: Candidate | null = null;
  for (const candidate of candidates) {
    if (!candidate.voters.includes(acceptor)) continue;
    if (highest === null || compareBallots(candidate.ballot, highest.ballot) > 0) highest = candidate;
  }
  return highest;
}
