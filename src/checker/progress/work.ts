/** What a protocol tells the judge of progress: who waits, when they last moved forward, and what they need. */
import type { NodeId } from '../../paxos/ballot.js';
import type { TraceRecord } from '../../schema/trace.js';
import type { Hindrance } from '../verdict/progress.js';
import type { EvidenceRecord } from '../verdict/violations.js';
import type { LinkConditions } from './link-conditions.js';
import type { NodeConditions } from './node-conditions.js';

export type Work = {
  fork(): Work;
  /** `nowMs` is the judge's time. A work keeps no clock: it only notes this time with each step forward. */
  fold(record: TraceRecord, nowMs: number): void;
  /** Only running nodes wait. */
  waits(conditions: Conditions): readonly OpenWait[];
  /** The nodes that lack an answer or a decision, whether they run or not. */
  unfinished(conditions: Conditions): readonly Unfinished[];
  /** Whether something was asked for and not done, even if nobody waits for it, as when its client is dead. */
  readonly isUndone: boolean;
};

export type Unfinished = { readonly node: NodeId; readonly awaited: 'answer' | 'decision' };

/** What the faults have done to the cluster. */
export type Conditions = { readonly nodes: NodeConditions; readonly links: LinkConditions };

export type OpenWait = {
  /** Tells this wait from the others of the run. */
  readonly id: string;
  readonly waiting: readonly NodeId[];
  readonly awaited: 'answer' | 'decision' | 'goal';
  /** The slot whose decision is awaited, if the wait is for one slot. */
  readonly slot?: number;
  /** When the wait began, or last moved forward. */
  readonly sinceMs: number;
  /** The step that shows the wait, and the request if it made one. */
  readonly origin: EvidenceRecord;
  readonly request?: string;
  /** If several requests share the wait: the oldest one's client, and when it was made. */
  readonly oldest?: { readonly node: NodeId; readonly sinceMs: number };
  /** Whether the cluster has all that it needs to end the wait. */
  readonly isServable: boolean;
  /** What it lacks, apart from nodes, disks and messages, of which the judge knows itself. */
  readonly hindrances?: readonly Hindrance[];
  /** The time that it needs at most, at full pace and on fast links. */
  readonly limitMs: number;
};

/** An election with all its resends takes only a small part of this time. */
export const shortLimitMs = 30_000;

/**
 * The limit if a dead node's part has to be taken over. In the slowest case, a node that missed a decision sends 16
 * queries, 3 s apart, and an idle proposer waits for all of them before it starts a ballot.
 */
export const longLimitMs = 90_000;
