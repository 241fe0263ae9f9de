/** What a protocol gives to the checker. Each has a file `check/checks.ts`, listed in src/protocols/checkers.ts. */
import type { Decree, NodeId } from '../paxos/ballot.js';
import type { Preset } from '../schema/preset.js';
import type { NodeRecord, RunStartRecord, TraceRecord } from '../schema/trace.js';
import type { ClusterView } from '../views/trace/node-view.js';
import type {
  BatchedCall,
  LatestDecrees,
  VoterSet,
  DecreeEvents,
  HighestPromises,
  Vote,
} from './certificate/decree-events.js';
import type { DiscountReason } from './verdict/counting.js';
import type { Work } from './progress/work.js';
import type { Obstacle } from './verdict/obstacle.js';
import type { ExpectationState, PropertyName, PropertySentences, Verdict, Violation } from './verdict/verdict.js';
import type { Violations } from './verdict/violations.js';

export type ProtocolChecks = {
  readonly properties: PropertySentences;
  createChecker(violations: Violations, run: RunStartRecord): RunChecker;
  /** Absent if the protocol's progress is not judged. */
  createWork?(run: RunStartRecord): Work;
  /** Set if the judge of progress runs beside the nodes, and writes a stall into the trace. */
  readonly areStallsInTrace?: true;
  /** Absent unless the protocol can state assumptions. */
  createAssumptionWatch?(run: RunStartRecord): RunAssumptions;
  /** Absent if we cannot tell what blocks the nodes. */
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

/** Tells what the protocol of a run assumes, and whether the run keeps to it. */
export type RunAssumptions = {
  /** Changes whenever `report` may have. It is 0 while there is nothing to report. */
  readonly version: number;
  fold(record: TraceRecord): void;
  report(violations: readonly Violation[]): Pick<Verdict, 'assumptions' | 'leftAssumptions'>;
};

/** Finds out what keeps the nodes of one protocol from deciding. */
export type ObstacleFinder = {
  fork(): ObstacleFinder;
  fold(record: TraceRecord): void;
  /** Returns what blocks the cluster, or null. */
  obstacle(view: ClusterView, context: ObstacleContext): Obstacle | null;
  /** Says why a learner stays behind the others, if `obstacle` does not cover that. Returns null if none does. */
  laggingLearner?(view: ClusterView): Obstacle | null;
};

export type ObstacleContext = {
  /** What `createWork` of the same protocol has returned. */
  readonly work: Work;
  /** The running clients that wait for an answer. */
  readonly clients: readonly NodeId[];
  /** Finds the messages that an injected fault is holding back. */
  held(): Obstacle | null;
};

type ProtocolCertificates = {
  /** Creates the fold that collects the promises, proposals and votes of each decree or slot in `latest`. */
  createFold(latest: LatestDecrees, preset: Preset): CertificateFold;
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
  /** If a broken log has several lists of members for the slot, `votes` tell which one is meant. */
  votersOf(decree: Decree, votes: readonly Vote[]): VoterSet;
  /** Why the vote does not count, if that shows only after it was recorded. Otherwise undefined. */
  lateDiscountOf?(vote: Vote, decree: Decree): DiscountReason | undefined;
  promisesIn(events: DecreeEvents): HighestPromises;
  /** Absent if a value is not a batch of operations. */
  callsOf?(batch: string): readonly BatchedCall[];
};

/** Tracks whether every request has its answer. */
export type AnswerTracker = {
  fold(record: TraceRecord): void;
  state(view: ClusterView, preset: Preset, elapsedMs: number, withinMs: number): ExpectationState;
};
