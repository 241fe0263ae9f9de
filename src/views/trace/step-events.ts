/**
 * Translates the effects of a step into events that are the same for all protocols, such as 'promised' or 'learned'.
 * Each protocol has its own effects and disk records for these. The event log, the diagrams and the tables use the
 * events, so they need not know the differences. The safety checkers do not use this file, to stay independent.
 */
import { type Ballot, type Decree, decreeNumber, type Proposal, type Slot } from '../../paxos/ballot.js';
import type { Effect, PersistRecord } from '../../paxos/effect.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import type { ProtocolEvent, StepRecord } from '../../schema/trace.js';

/** In single-decree Paxos, a vote or decision has a decree and a proposal. In a replicated log, `decree` is null. */
type DecreeOrSlots = { decree: Decree; proposal: Proposal } | { decree: null };

/** A disk write of a node. In Multi-Paxos, 'began-round' and 'promised' cover all slots, so their `decree` is null. */
export type DiskEvent = Readonly<
  | { type: 'began-round'; decree: Decree | null; round: number }
  | { type: 'promised'; decree: Decree | null; ballot: Ballot }
  /** The node accepted `values[i]` for slot `first + i`. Accepting a ballot implies promising it. */
  | ({ type: 'accepted'; ballot: Ballot; first: Slot; values: readonly string[] } & DecreeOrSlots)
  /** The node saved one or more decisions. The highest is for slot `end - 1`. With `isWhole`, it has all below it. */
  | ({ type: 'saved-decisions'; end: Slot; isWhole?: true } & DecreeOrSlots)
  | { type: 'saved-members'; configurations: readonly MemberConfiguration[] }
  /** The disk holds a snapshot of the slots below `end`. */
  | { type: 'saved-snapshot'; end: Slot }
  /** The node replaced its whole disk content with `records`. Use `readDisk` to convert them to events. */
  | { type: 'checkpoint'; records: readonly PersistRecord[] }
>;

export type StepEvent =
  | DiskEvent
  /** The node won the token-ring election (`ballot` is null), or completed phase 1 in a replicated log. */
  | Readonly<{ type: 'became-leader' } & ({ ballot: null; election: number } | { ballot: Ballot })>
  /**
   * The node knows that `proposal` is chosen.
   * - `counted`: the node counted a quorum of votes itself, instead of being told the decision.
   * - `asProposer`: the node counted the votes in its role as a proposer in single-decree Paxos.
   */
  | Readonly<{ type: 'learned'; decree: Decree; proposal: Proposal; counted: boolean; asProposer: boolean }>
  /** All other effects, such as `propose` and `applied`, need no translation. The effect itself serves as the event. */
  | Exclude<Effect, { type: 'persist' | 'elected' | 'adopted' | 'chosen' | 'decide' }>;

/** Returns the event of one effect. Takes constant time, so every view can call it for every effect. */
export function readEffect(effect: Effect): StepEvent {
  switch (effect.type) {
    case 'persist':
      return readRecord(effect.record);
    case 'elected':
      return { type: 'became-leader', ballot: null, election: effect.election };
    case 'adopted':
      return { type: 'became-leader', ballot: effect.ballot };
    case 'chosen':
    case 'decide': {
      const { decree, proposal } = effect;
      const asProposer = effect.type === 'chosen';
      return { type: 'learned', decree, proposal, counted: asProposer || effect.counted, asProposer };
    }
    default:
      return effect;
  }
}

export const hasEvent = ({ effects }: Pick<StepRecord, 'effects'>, type: StepEvent['type']): boolean =>
  effects.some((effect) => readEffect(effect).type === type);

/** Converts disk records to events, oldest first. A checkpoint is expanded into the records that it contains. */
export const readDisk = (records: readonly PersistRecord[]): readonly DiskEvent[] =>
  records.flatMap((record) => (record.type === 'checkpoint' ? readDisk(record.records) : readRecord(record)));

/**
 * The votes of a log or a broadcast that a node finds on its disk, one slot at a time. A killed process may have stored
 * one without reporting it. `isWatched` leaves out the slots from before the trace, and forgotten ones.
 */
export function* recoveredSlotVotes(
  { input }: StepRecord,
  isWatched: (slot: Slot) => boolean,
): Generator<DiskEvent & { type: 'accepted' }> {
  for (const event of readDisk(input.type === 'boot' ? input.recovered : [])) {
    if (event.type !== 'accepted' || event.decree !== null) continue;
    for (const [index, value] of event.values.entries()) {
      const first = decreeNumber(event.first + index);
      if (isWatched(first)) yield { ...event, first, values: [value] };
    }
  }
}

function readRecord(record: PersistRecord): DiskEvent {
  const decree = 'decree' in record ? record.decree : null;
  switch (record.type) {
    case 'round':
    case 'log-round':
      return { type: 'began-round', decree, round: record.round };
    case 'promised':
    case 'log-promised':
      return { type: 'promised', decree, ballot: record.ballot };
    case 'accepted': {
      const { decree, proposal } = record;
      return { type: 'accepted', decree, proposal, ballot: proposal.ballot, first: decree, values: [proposal.value] };
    }
    case 'log-accepted':
      return { type: 'accepted', decree: null, ballot: record.ballot, first: record.first, values: record.values };
    case 'decided': {
      const { decree, proposal } = record;
      return { type: 'saved-decisions', decree, proposal, end: decreeNumber(decree + 1) };
    }
    case 'log-decided':
      return { type: 'saved-decisions', decree: null, end: decreeNumber(record.first + record.proposals.length) };
    case 'log-known':
      return { type: 'saved-decisions', decree: null, end: record.decided, isWhole: true };
    case 'log-members':
      return { type: 'saved-members', configurations: record.configurations };
    case 'log-snapshot':
      return { type: 'saved-snapshot', end: record.slot };
    case 'checkpoint':
      return record;
  }
}

/**
 * A `StepEvent`, or one of the extra events of a summary trace (trace level `decisions`). The extra events are:
 * - `booted`, which says what the node found on its disk at startup
 * - proposals and votes that carry digests instead of values
 */
export type ReportedEvent = StepEvent | Extract<ProtocolEvent, { type: 'booted' } | { digests: unknown }>;

/**
 * At the trace level `decisions`, nodes report summaries instead of full steps. This function converts a summary to the
 * same kind of event that `readEffect` returns, so that views can treat both alike.
 */
export function readFact(fact: ProtocolEvent): ReportedEvent {
  switch (fact.type) {
    case 'promised':
      return { ...fact, decree: null };
    case 'adopted':
      return readEffect(fact);
    case 'applied':
    case 'snapshot':
      return { ...fact, decree: fact.slot };
    default:
      return fact;
  }
}
