/**
 * Extracts protocol events, such as promises, votes and proposals, from a node's step. The checker needs only these
 * events. At trace level `decisions`, a node reports them instead of its full steps.
 */
import { pushAll } from '../collections/long-lists.js';
import { type Ballot, type Slot, higherBallot } from '../paxos/ballot.js';
import { compareBallots } from '../paxos/ballot.js';
import type { StepOutcome } from '../paxos/cut-step.js';
import type { Effect, Input, PersistRecord } from '../paxos/effect.js';
import { digestOfText } from '../paxos/encoding/digest.js';
import type { ProtocolEvent } from './trace.js';

/**
 * Maximum number of slots in one protocol event. Adding a slot copies the event's list of digests, so an unlimited list
 * would take quadratic time.
 */
const digestsPerEventMax = 64;

/** Appends a step's protocol events, if any, to `facts`. A promise or vote becomes an event only once it is durable. */
export function appendProtocolEvents(
  facts: ProtocolEvent[],
  input: Input,
  { effects, cutOff = [] }: StepOutcome,
): void {
  const booted = input.type === 'boot' ? bootedEvent(input) : null;
  if (booted !== null) pushAll(facts, [booted, ...recoveredAcceptedEvents(input)]);
  for (const effect of effects) {
    const fact = protocolEventOf(effect);
    if (fact === null) continue;
    const last = facts.at(-1);
    // Proposals in consecutive slots, such as 5, 6 and 7, are merged into one event. Votes are merged in the same way.
    const joined = last === undefined ? null : mergeSlotRanges(last, fact);
    if (joined === null) facts.push(fact);
    else facts[facts.length - 1] = joined;
  }
  for (const effect of cutOff)
    if (effect.type === 'snapshot') facts.push({ type: 'saved-snapshot', end: effect.decree });
}

/** Returns the protocol event that the effect stands for, or null if there is none. */
function protocolEventOf(effect: Effect): ProtocolEvent | null {
  switch (effect.type) {
    case 'persist':
      return protocolEventOfRecord(effect.record);
    case 'propose': {
      const { ballot, value } = effect.proposal;
      return { type: 'proposed', ballot, first: effect.decree, digests: [digestOfText(value)] };
    }
    case 'adopted':
      return effect;
    case 'applied':
      return { type: 'applied', slot: effect.decree, digest: effect.digest, history: effect.history };
    case 'snapshot': {
      const { decree: slot, digest, history, installed } = effect;
      return { type: 'snapshot', slot, digest, history, installed };
    }
    case 'configured':
      return effect;
    default:
      return null;
  }
}

function protocolEventOfRecord(record: PersistRecord): ProtocolEvent | null {
  if (record.type === 'log-promised') return { type: 'promised', ballot: record.ballot };
  if (record.type !== 'log-accepted') return null;
  const { ballot, first, values } = record;
  return { type: 'accepted', ballot, first, digests: values.map(digestOfText) };
}

/** Returns the event for the start of a node. Returns null if the node runs single-decree Paxos. */
function bootedEvent({ disk, recovered }: Input & { type: 'boot' }): ProtocolEvent | null {
  if (disk === undefined) return null;
  const records = recovered.flatMap<PersistRecord>((record) =>
    record.type === 'checkpoint' ? record.records : [record],
  );
  let promised: Ballot | null = null;
  let applied = 0 as Slot;
  for (const record of records) {
    if (record.type === 'log-promised' || record.type === 'log-accepted')
      promised = higherBallot(promised, record.ballot);
    else if (record.type === 'log-snapshot') applied = record.slot;
  }
  return { type: 'booted', disk, promised, applied };
}

/**
 * Returns an 'accepted' event for each vote that a restarting node finds on its disk. The node may have been killed
 * after sending a vote but before reporting the vote to the trace. So the node reports all these votes again.
 */
function recoveredAcceptedEvents(input: Input): readonly ProtocolEvent[] {
  if (input.type !== 'boot') return [];
  const records = input.recovered.flatMap<PersistRecord>((record) =>
    record.type === 'checkpoint' ? record.records : [record],
  );
  return records.flatMap((record) => (record.type === 'log-accepted' ? (protocolEventOfRecord(record) ?? []) : []));
}

function mergeSlotRanges(last: ProtocolEvent, next: ProtocolEvent): ProtocolEvent | null {
  if (last.type !== 'proposed' && last.type !== 'accepted') return null;
  if (next.type !== last.type || last.digests.length >= digestsPerEventMax) return null;
  const follows = next.first === last.first + last.digests.length && compareBallots(last.ballot, next.ballot) === 0;
  return follows ? { ...last, digests: [...last.digests, ...next.digests] } : null;
}
