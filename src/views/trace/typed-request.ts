/** What has become of the newest request that was typed into a dashboard. The folds are in views/cluster. */
import type { Ballot, Decree, NodeId, Proposal, Slot } from '../../paxos/ballot.js';

/** Why another value than the typed one was decided. */
export type LostReason =
  /** The decree was decided before the value was typed. */
  | { readonly kind: 'late' }
  /** The promises reported a vote from the ballot `from`, so the proposer had to propose that value. */
  | { readonly kind: 'adopted'; readonly proposer: NodeId; readonly from: Ballot }
  /** The proposer had already received another value. */
  | { readonly kind: 'kept-first'; readonly proposer: NodeId }
  /** Another proposer's ballot got a quorum first, or one whose proposer did not have the value. */
  | { readonly kind: 'outrun' };

/** A value for a single decree. */
export type TypedValue = {
  readonly decree: Decree;
  readonly client: NodeId;
  readonly value: string;
  /** The proposer that the client asks; null until it has sent the value. */
  readonly proposer: NodeId | null;
  /** The proposers that have received the value since they started. */
  readonly holders: readonly NodeId[];
  /** Whether the client has restarted, and was not told the value again. */
  readonly isForgotten: boolean;
  /** The decision. `lostReason` is null if the typed value won. */
  readonly outcome: { readonly winner: Proposal; readonly lostReason: LostReason | null } | null;
  /** The newest other value that was typed for this decree before. It has no rival itself. */
  readonly rival?: TypedValue;
};

/** An operation of a replicated log, or a value of an atomic broadcast. */
export type TypedCommand = {
  readonly client: NodeId;
  readonly operation: string;
  /** How the client numbered the command; null until it has sent it. */
  readonly id: { readonly session: number; readonly sequence: number } | null;
  /** The slot in which the command was first decided or, until then, last proposed. */
  readonly slot: Slot | null;
  readonly isDecided: boolean;
  /** Whether the leader answered it as a read, without a slot. */
  readonly isRead: boolean;
  readonly answer: string | null;
  /** Why the client did not send the command. */
  readonly refusal: string | null;
  /** Whether the client restarted before it had an answer. It has then forgotten the command. */
  readonly isForgotten: boolean;
  /** In a broadcast, the place of the value in the learners' output. The first place is 1. */
  readonly place: number | null;
};
