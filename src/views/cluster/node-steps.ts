/** The rows of the node table: how they begin, and how a protocol's tracker updates them. */
import type { Decree, NodeId, Proposal } from '../../paxos/ballot.js';
import type { Role } from '../../paxos/layout.js';
import type { SendEffect } from '../../paxos/effect.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import type { MutableNode, ClusterView } from '../trace/node-view.js';

/** The part of the cluster view that a tracker may change. */
export type TrackedCluster = {
  readonly nodes: ReadonlyMap<NodeId, MutableNode>;
  readonly leader: NodeId | null;
  /** It has taken the record before the tracker does. */
  readonly requests: ClusterView['requests'];
  decree: Decree;
  chosenProposal: Proposal | null;
  /** Also marks the row of the leader. */
  setLeader(leader: NodeId | null): void;
};

/** The parts of the cluster view that only some protocols have. Their trackers hold them. */
type ProtocolParts = Partial<Pick<ClusterView, 'logView' | 'learnedValues' | 'typedValue' | 'typedCommand'>>;

/** Follows a run for one protocol. Processes, faults and received messages are followed by the cluster view itself. */
export type NodeTracker = ProtocolParts & {
  /** Whether clients that the preset does not list get a row when they report. */
  readonly admitsClients?: boolean;
  /** Fills the protocol's fields of a new row. */
  initialize?(node: MutableNode): void;
  foldStep(node: MutableNode, record: StepRecord, cluster: TrackedCluster): void;
  /** Gets every record after the first, once the cluster view and `foldStep` have applied it. */
  fold?(record: TraceRecord, cluster: TrackedCluster): void;
  /** Returns an independent copy. */
  fork(): NodeTracker;
};

/** Creates the row of a node that has not reported yet. */
export const createNodeView = (node: NodeId, label: string, roles: readonly Role[]): MutableNode => ({
  node,
  label,
  roles,
  hasAssignedRole: false,
  passedToken: null,
  isLeader: false,
  processState: 'starting',
  isSilent: false,
  announcedEnd: null,
  isShutDown: false,
  pid: null,
  incarnation: 0,
  hasOriginalDisk: true,
  ballot: null,
  ballotPhase: '',
  promisedBallot: null,
  acceptedProposal: null,
  decidedProposal: null,
  submittedValue: null,
  plannedValue: null,
  isPresetValueWithheld: false,
  sentMessages: 0,
  receivedMessages: 0,
  lostMessages: 0,
  refusedDatagrams: 0,
  lossRatio: 0,
  exitReason: null,
  mustAbstain: false,
  nodeFaults: {},
  replica: null,
  client: null,
  hostedNode: null,
  waits: [],
});

/** Returns the number of receivers of a message, not counting the sender itself. */
export const sentCopiesCount = ({ to }: SendEffect, self: NodeId): number =>
  to.includes(self) ? to.length - 1 : to.length;
