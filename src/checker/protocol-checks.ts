/** What a protocol gives to the checker. Each has a file `check/checks.ts`, listed in src/protocols/checkers.ts. */
import type { Decree, NodeId } from '../paxos/ballot.js';
import type { ClusterLayout } from '../paxos/layout.js';
import type { Preset } from '../schema/preset.js';
import type { NodeRecord, RunStartRecord, TraceRecord } from '../schema/trace.js';
import type { ClusterView } from '../views/trace/node-view.js';
import type { BatchedCall, LatestDecrees, VoterSet } from './certificate/decree-events.js';
import type { Obstacle, Stall } from './verdict/obstacle.js';
import type { ExpectationState, PropertyName, PropertySentences } from './verdict/verdict.js';
import type { Violations } from './verdict/violations.js';

export type ProtocolChecks = {
  readonly properties: PropertySentences;
  createChecker(violations: Violations, run: RunStartRecord): RunChecker;
  /** Absent if we cannot tell what blocks the nodes. Their stalls are then not judged. */
  createObstacleFinder?(): ObstacleFinder;
  /** Absent if we cannot explain why a value was chosen. */
  readonly certificates?: ProtocolCertificates;
  /** Judges the expected outcome `answered`. Absent if the protocol's presets cannot expect it. */
  createAnswerTracker?(): AnswerTracker;
};

/** Checks the properties of one run, and reports to `violations`. Records may arrive in any order. */
export type RunChecker = {
  readonly violations: Violations;
  readonly checked: readonly PropertyName[];
  /** Properties that cannot be checked at this trace level or for this app. */
  readonly notChecked: readonly PropertyName[];
  /** False once the run has done something that the checker cannot follow. A stall is then not judged. */
  readonly isFullyChecked?: boolean;
  /** Why no property could have been violated so far. Null or absent if one could. */
  readonly missingEvidence?: string | null;
  /** Number of records that wait for the records that caused them, and the time of the oldest. */
  readonly pendingRecords: number;
  readonly pendingSinceMs: number | null;
  /** Changes whenever a reason for an unknown verdict is added or withdrawn. */
  readonly unknownCount: number;
  fold(record: TraceRecord): void;
  unknownReasons(): readonly string[];
};

/** Finds out what keeps the nodes of one protocol from deciding. */
export type ObstacleFinder = {
  fork(): ObstacleFinder;
  /** Processes a record. `view` already includes this record. */
  fold(record: TraceRecord, view: ClusterView): void;
  /** Returns what blocks the cluster, or null. `held()` finds the messages that an injected fault is holding back. */
  obstacle(view: ClusterView, held: () => Obstacle | null): Obstacle | null;
  /** Returns the nodes that wait for an answer or a decision. Returns null if no node waits. */
  wait(view: ClusterView): Pick<Stall, 'waiting' | 'awaited'> | null;
  /** Says why a learner stays behind the others, if `obstacle` does not cover that. Returns null if none does. */
  laggingLearner?(view: ClusterView): Obstacle | null;
  /** Increases when a node starts to wait, gets an answer, or learns a decision. */
  readonly activityCount: number;
};

type ProtocolCertificates = {
  /** Creates the fold that collects the promises, proposals and votes of each decree or slot in `latest`. */
  createFold(latest: LatestDecrees, layout: ClusterLayout): CertificateFold;
  /**
   * Converts the proposer id in a ballot to a node id. In a replicated log, a node's proposer id grows by 100 each time
   * the node is removed and added again. So the proposer ids 3, 103 and 203 all belong to node 3.
   */
  nodeOf?(node: NodeId): NodeId;
  valueText(value: string): string;
  /** Absent if a value is not a batch of operations. */
  operationText?(operation: string): string;
};

export type CertificateFold = {
  /** Called with each record in causal order. `senderLost` is true if the record of a message's sender is lost. */
  observeRecord(record: NodeRecord, senderLost: boolean): void;
  votersOf(decree: Decree): VoterSet;
  /** Absent if a value is not a batch of operations. */
  callsOf?(batch: string): readonly BatchedCall[];
};

/** Tracks whether every request has its answer. */
export type AnswerTracker = {
  fold(record: TraceRecord): void;
  state(view: ClusterView, preset: Preset, elapsedMs: number, withinMs: number): ExpectationState;
};
