/**
 * Reads the effects of a step as events, in the same terms for all protocols. Single decrees and logs encode a promise,
 * a vote or a decision in different disk records and effects. Sentences, diagrams and tables use the events, so that
 * only this file knows the encodings. The safety checkers read the effects themselves, to stay independent.
 */
import { type Ballot, type Decree, decreeNumber, type Proposal, type Slot } from '../../paxos/ballot.js';
import type { Effect, PersistRecord } from '../../paxos/effect.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import type { ProtocolEvent, StepRecord } from '../../schema/trace.js';

/** The subject of a vote or decision: one proposal of a single decree, or slots of a log. */
type DecreeOrSlots = { decree: Decree; proposal: Proposal } | { decree: null };

/**
 * An event that a node writes to disk. In Multi-Paxos, a round or a promise covers all slots, so its `decree` is null.
 */
export type DiskEvent = Readonly<
  | { type: 'began-round'; decree: Decree | null; round: number }
  | { type: 'promised'; decree: Decree | null; ballot: Ballot }
  /** Votes for `values`, in consecutive slots from `first` on. A vote also promises its ballot. */
  | ({ type: 'accepted'; ballot: Ballot; first: Slot; values: readonly string[] } & DecreeOrSlots)
  /** The disk holds one or more decisions. The highest is in the slot before `end`. */
  | ({ type: 'saved-decisions'; end: Slot } & DecreeOrSlots)
  | { type: 'saved-members'; configurations: readonly MemberConfiguration[] }
  /** The disk holds a snapshot of the slots below `end`. */
  | { type: 'saved-snapshot'; end: Slot }
  /** `records` replace everything on the disk. `readDisk` returns their events. */
  | { type: 'checkpoint'; records: readonly PersistRecord[] }
>;

export type StepEvent =
  | DiskEvent
  /** The node won a ring election, or completed phase 1 for a log. */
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

/** Returns the events of the records on a disk, oldest first. A checkpoint is replaced by the events in it. */
export const readDisk = (records: readonly PersistRecord[]): readonly DiskEvent[] =>
  records.flatMap((record) => (record.type === 'checkpoint' ? readDisk(record.records) : readRecord(record)));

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
      return { type: 'saved-decisions', decree: null, end: record.decided };
    case 'log-members':
      return { type: 'saved-members', configurations: record.configurations };
    case 'log-snapshot':
      return { type: 'saved-snapshot', end: record.slot };
    case 'checkpoint':
      return record;
  }
}

/**
 * An event at any trace level. At the level `decisions`, a node does not report its steps, but only short summaries
 * (`ProtocolEvent`). Those add two kinds of event:
 * - `booted`, which summarises what the node found on its disk at startup.
 * - Proposals and votes that carry digests instead of full values.
 */
export type ReportedEvent = StepEvent | Extract<ProtocolEvent, { type: 'booted' } | { digests: unknown }>;

/**
 * Converts a summary from the trace level `decisions` to the event format that `readEffect` produces for full steps. A
 * view can then handle both trace levels with the same code.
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
