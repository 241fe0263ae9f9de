/**
 * Types for the state of each node and of the whole cluster, as shown in the dashboard's header and node table.
 * cluster-fold.ts computes this state.
 */
import type { Ballot, Decree, NodeId, Proposal, Slot } from '../../paxos/ballot.js';
import type { Protocol } from '../../protocols/layouts.js';
import type { Role } from '../../paxos/layout.js';
import type { Timer } from '../../paxos/effect.js';
import type { PaceName } from '../../faults/pace.js';
import type { FaultSettings } from '../../faults/settings.js';
import type { NodeFaults } from '../../schema/node-faults.js';
import type { Preset } from '../../schema/preset.js';
import type { TypedCommand, TypedValue } from './typed-request.js';
import type { Activity } from './activity.js';
import type { LearnedValuesView } from './learned.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import type { LogSettings } from '../../paxos/settings/log-settings.js';
import type { Workload } from '../../paxos/settings/workload.js';
import { notRespondingWord } from '../words/not-responding.js';
import type { RunningTime } from './running-time.js';
import type { RecentAnswers } from '../requests/recent-answers.js';
import type { RequestsView } from '../requests/request.js';

/**
 * The state of a process. 'later' means that the node is planned to start later. 'unheard' means that the state is
 * unknown: the node was started by hand, and does not report to the dashboard.
 */
export type ProcessState = 'later' | 'starting' | 'up' | 'paused' | 'stopped' | 'killed' | 'crashed' | 'unheard';

export type NodeView = {
  readonly node: NodeId;
  /** The node's name on the screen: the letter of its role and its id, such as "a3" for acceptor 3. */
  readonly label: string;
  readonly roles: readonly Role[];
  /**
   * Whether the node knows its role. In single-decree Paxos, an elected node assigns the roles, and a restart erases a
   * node's role. In a replicated log, roles are fixed from the start.
   */
  readonly hasAssignedRole: boolean;
  /**
   * The election at startup passes tokens around a ring, and each token names a candidate. This is the candidate in the
   * last token that this node sent. Null if the node has sent no token since its start.
   */
  readonly passedToken: NodeId | null;
  readonly isLeader: boolean;
  readonly processState: ProcessState;
  /** Whether the supervisor has noted that the process does not answer. Read it with `isNotResponding`. */
  readonly isSilent: boolean;
  /** How the supervisor said it would end the process. Null if it has announced nothing since the process started. */
  readonly announcedEnd: 'stop' | 'kill' | null;
  /** Whether the process ran until the run was over, and was ended only for that reason. */
  readonly isShutDown: boolean;
  readonly pid: number | null;
  /** Number of starts so far. */
  readonly incarnation: number;
  readonly hasOriginalDisk: boolean;
  /**
   * The proposer's ballot. A replica has its own ballot here as a candidate or leader, and the leader's ballot as a
   * follower. In single-decree Paxos, this field and the next four refer to the current decree (Paxos instance).
   */
  readonly ballot: Ballot | null;
  /** 'preparing', 'accepting', 'backing off', 'chosen', 'given up' (another ballot was decided), or empty. */
  readonly ballotPhase: string;
  readonly promisedBallot: Ballot | null;
  readonly acceptedProposal: Proposal | null;
  readonly decidedProposal: Proposal | null;
  /** The value that a client has last submitted in the current decree. */
  readonly submittedValue: string | null;
  /** The value that a client is due to submit in the current decree. Null until the client has heard of that decree. */
  readonly plannedValue: string | null;
  /** Whether a client was told to leave the value of its preset out of the current decree. */
  readonly isPresetValueWithheld: boolean;
  /**
   * Number of messages sent. A message to three nodes counts as 3. A node's messages to itself count neither here nor
   * in `receivedMessages`.
   */
  readonly sentMessages: number;
  readonly receivedMessages: number;
  /** Number of messages to the node that were lost, including datagrams that it refused. */
  readonly lostMessages: number;
  readonly refusedDatagrams: number;
  /**
   * The configured message loss (0 to 1) on this node's links: the higher of its inbound and outbound loss.
   * Network-wide loss is not included.
   */
  readonly lossRatio: number;
  /** Says how the process ended; null while it runs. */
  readonly exitReason: string | null;
  /** The node's currently active faults. */
  readonly nodeFaults: NodeFaults;
  /** Whether the node may neither vote nor propose, because it has lost its disk. */
  readonly mustAbstain: boolean;
  /** The node's state in a replicated log or an atomic broadcast. Null for clients, and in other protocols. */
  readonly replica: ReplicaView | null;
  /** The client's state. Null for other roles, and in single-decree Paxos. */
  readonly client: LogClientView | null;
  /** The state of a hosted program (a user's own node implementation). Null for all other nodes. */
  readonly hostedNode: HostedNodeView | null;
  /** What a node or the client of a user's own protocol has reported. Absent in other protocols. */
  readonly userNode?: UserNodeView;
  /** The node's pending timers that get a countdown on the screen (see waits.ts). */
  readonly waits: readonly Wait[];
};

/** How a pending timer is shown. */
export type Countdown = {
  /** What the node will do when the timer fires. */
  readonly kind: 'election' | 'pre-vote' | 'ask' | 'retry' | 'resend' | 'back-off' | 'named';
  /** The label of the node that will be asked, if that is worth saying. Of a 'named' timer, the user's name for it. */
  readonly target?: string;
  /**
   * What ends the countdown before the timer fires: the answer that the node waits for (the default), any message, or
   * nothing.
   */
  readonly endedBy?: 'answer' | 'message' | 'nothing';
  /**
   * Whether this is a periodic resend timer. It resends only messages that are at least one period old, so a resend can
   * take two periods. Example with a period of 1 s: a message sent at 1.1 s is too young at 2 s, and is resent at 3 s.
   */
  readonly isTick?: boolean;
  /** Shows the countdown only while the cluster has no leader: at any node, or only at members. */
  readonly onlyWithoutLeader?: 'any node' | 'members';
};

/** A timer that has not fired. */
export type Wait = {
  readonly timer: Timer;
  readonly countdown: Countdown;
  readonly setAtMs: number;
  /**
   * The length of the countdown at normal speed, starting at `setAtMs`. Normally this is the timer's maximum random
   * delay. We may double the length for a periodic resend timer, which resends only messages that are a full period
   * old.
   */
  readonly maxMs: number;
};

export type UserNodeView = {
  /** The node's state, and the names of the fields that its latest change touched. */
  readonly fields: readonly { readonly name: string; readonly text: string }[];
  readonly changedNames: readonly string[];
  /** The fields that have changed in this run, the most recent first. */
  readonly everChangedNames: readonly string[];
  /** The decisions in the highest slots, ascending. `brief` is the value for a cell or a card. */
  readonly decisions: readonly { readonly slot: number; readonly value: string; readonly brief: string }[];
  /** The `role` that the node has had all along. Null if it has none or has changed it; absent before its start. */
  readonly fixedRole?: string | null;
  /** Set for a client that has no requests but those that are typed. */
  readonly isIdleClient?: boolean;
};

export type HostedNodeView = {
  /** The latest line that the program logged: any line on stderr, or a line on stdout that is not a message. */
  readonly lastPrintedLine: string;
  /** The types of the messages that the node has sent. */
  readonly sentTypes: readonly string[];
};

export type ClusterView = {
  readonly preset: Preset | null;
  /** Whether users start the nodes by hand, each in its own terminal. */
  readonly isManuallyStarted: boolean;
  /** The protocol of the run. It is 'decrees' until the trace has supplied `preset`. */
  readonly protocol: Protocol;
  readonly clusterId: string;
  readonly url: string | null;
  readonly decree: Decree;
  /** The nodes, in the order of their ids. */
  readonly nodes: ReadonlyMap<NodeId, NodeView>;
  readonly leader: NodeId | null;
  readonly pace: PaceName;
  /** Above 1 while a live run fast-forwards through a silence: timers and messages go that many times as fast. */
  readonly clockSpeed: number;
  /** Whether the whole cluster is paused: its timers and messages wait for a step. */
  readonly isPaused: boolean;
  /** For how long messages had already been waiting when this pause stopped the running time. 0 outside a pause. */
  readonly pauseLateMs: number;
  /** Converts a time of the trace to running time. The times in the views of nodes and messages are running time. */
  readonly runningTime: Pick<RunningTime, 'msAt' | 'heldSinceMs'>;
  readonly faultSettings: FaultSettings | null;
  /** The loss ratio of the fault rules that affect all links, from 0 to 1. */
  readonly lossRatio: number;
  /** Number of running nodes. Paused nodes do not count. */
  readonly upNodesCount: number;
  /** The first known decision of the current decree. */
  readonly chosenProposal: Proposal | null;
  /**
   * Number of live learners and clients that know the decision. `decisionReceiversCount` is the number of all live
   * learners and clients.
   */
  readonly decidedNodesCount: number;
  readonly decisionReceiversCount: number;
  readonly lastRecordAtMs: number;
  readonly requests: RequestsView;
  readonly recentAnswers: Pick<RecentAnswers, 'figuresAt'>;
  /** The state of the replicated log; null for clusters without one. */
  readonly logView: LogClusterView | null;
  /** The learned values of an atomic broadcast; null for other clusters. */
  readonly learnedValues: LearnedValuesView | null;
  /** The newest value that was typed into a dashboard for the current decree. */
  readonly typedValue: TypedValue | null;
  /** The newest command that was typed into a dashboard, in a replicated log or an atomic broadcast. */
  readonly typedCommand: TypedCommand | null;
  /** Messages on their way, and what each node has counted; null if nobody draws this view as a picture. */
  readonly activity: Activity | null;
  /** The reason why the run has ended; null while it continues. */
  readonly endReason: string | null;
};

export type MutableNode = { -readonly [field in keyof NodeView]: NodeView[field] };

/** Whether the process exists, even if it is paused. */
export const isAlive = (node: NodeView): boolean =>
  node.processState === 'up' || node.processState === 'paused' || node.processState === 'starting';

// Additional state of the replicas and clients of a log.

export type ReplicaView = {
  /** The role of the replica in the current ballot, as far as it knows. */
  readonly state: 'idle' | 'scouting' | 'leading' | 'following';
  /**
   * The highest slot that the replica knows as decided. `lastAcceptedSlot` is the highest slot with an accepted value,
   * and `lastAppliedSlot` is the highest executed slot. Each of them is null if there is no such slot.
   */
  readonly lastDecidedSlot: Slot | null;
  readonly lastAcceptedSlot: Slot | null;
  readonly lastAppliedSlot: Slot | null;
  /** The acceptor has all decisions below this slot. Set only for acceptors of an atomic broadcast. */
  readonly decidedBelow: Slot | null;
  /** The acceptor has accepted values only below this slot. Set only for acceptors of an atomic broadcast. */
  readonly endSlot: Slot | null;
  /** The number of the latest configuration that the replica knows. */
  readonly configurationNumber: number | null;
  /** The latest snapshot covers all slots below this one. */
  readonly snapshotSlot: Slot | null;
  /** Whether the replica has led, and has since neither followed another nor begun a new ballot. */
  readonly hasLed: boolean;
  /** Whether it was the leader when its process ended. The next start resets this. */
  readonly diedAsLeader: boolean;
  /** Whether the replica fetches missing slots. It stops when it has to repeat a request that got no answer. */
  readonly isCatchingUp: boolean;
  /** The nodes that must still answer before this replica can start or join a cluster. */
  readonly nodesBlockingStart: readonly NodeId[];
  /** The id of the replica's disk; null until it is reported. */
  readonly diskId: string | null;
  /** The hash of all values that the replica has executed. */
  readonly historyDigest: number | null;
};

/** A client's counts and waits are in `ClusterView.requests`. */
export type LogClientView = {
  readonly lastOperation: string;
  readonly lastResult: string;
  /**
   * The number of `lastOperation`, and its result once it has one. `lastResult` may answer an earlier one.
   */
  readonly lastSequence?: number;
  readonly resultOfLast?: string | null;
  /** The workload of the client; null without one. */
  readonly workload: Workload | null;
  /** Whether its load was stopped, and no command has been typed for it since. */
  readonly isAfterLoad?: boolean;
};

/** The state of the log as a whole. Each replica's own state is in its `NodeView`. */
export type LogClusterView = {
  readonly settings: LogSettings;
  /** The highest ballot at which any node has become leader. */
  readonly ballot: Ballot | null;
  /** The highest slot that any node knows as decided. */
  readonly lastDecidedSlot: Slot | null;
  /** The latest known configurations, in the order of their numbers. */
  readonly configurations: readonly MemberConfiguration[];
  /** The members that vote on the slot. Undefined if they are unknown, or if a broken log has several lists for it. */
  configurationAt(slot: number): MemberConfiguration | undefined;
};

export const emptyReplicaView: ReplicaView = {
  state: 'idle',
  lastDecidedSlot: null,
  lastAcceptedSlot: null,
  lastAppliedSlot: null,
  decidedBelow: null,
  endSlot: null,
  configurationNumber: null,
  snapshotSlot: null,
  hasLed: false,
  diedAsLeader: false,
  isCatchingUp: false,
  nodesBlockingStart: [],
  diskId: null,
  historyDigest: null,
};

export const emptyClientView: LogClientView = {
  lastOperation: '',
  lastResult: '',
  workload: null,
};

/**
 * Returns the membership configuration that applies to the slot after `lastDecidedSlot`. Falls back to the oldest known
 * configuration, or to null if none is known.
 */
export function currentConfiguration({ lastDecidedSlot, configurations }: LogClusterView): MemberConfiguration | null {
  const next = lastDecidedSlot === null ? 0 : lastDecidedSlot + 1;
  return configurations.findLast(({ from }) => from <= next) ?? configurations[0] ?? null;
}

/** Returns the configurations that are known but apply only to later slots. */
export function pendingConfigurations(log: LogClusterView): readonly MemberConfiguration[] {
  const now = currentConfiguration(log);
  return now === null ? [] : log.configurations.filter(({ number }) => number > now.number);
}

/** A 'wiped' node is a member with another disk than this one, and no decided change adds or removes it. */
export type MembershipStatus = 'member' | 'joiner' | 'removed' | 'wiped';

export function membershipStatusOf(node: NodeId, disk: string | null, log: LogClusterView): MembershipStatus {
  const holds = ({ members }: MemberConfiguration): boolean =>
    members.some((member) => member.node === node && (disk === null || member.disk === disk));
  const now = currentConfiguration(log);
  if (now === null) return log.settings.members.includes(node) ? 'member' : 'joiner';
  if (holds(now)) return 'member';
  const names = ({ members }: MemberConfiguration): boolean => members.some((member) => member.node === node);
  const newest = log.configurations.at(-1) ?? now;
  if (holds(newest)) return 'joiner';
  if (names(newest)) return 'wiped';
  return log.configurations.some(names) ? 'removed' : 'joiner';
}

/** Whether the node would vote or propose, had it not lost its disk. */
export function hasLostVote({ node, roles, replica, mustAbstain }: NodeView, { logView }: ClusterView): boolean {
  if (logView === null) return mustAbstain && (roles.includes('acceptor') || roles.includes('proposer'));
  return (
    membershipStatusOf(node, null, logView) === 'member' &&
    membershipStatusOf(node, replica?.diskId ?? null, logView) !== 'member'
  );
}

/** Returns the number of decided slots that the replica has not executed yet. */
export function slotsBehind(replica: ReplicaView, log: LogClusterView): number {
  return Math.max(0, (log.lastDecidedSlot ?? -1) - (replica.lastAppliedSlot ?? -1));
}

/** Whether a process that should be running does not answer. This is an observation, and the checker ignores it. */
export const isNotResponding = (node: NodeView): boolean => node.isSilent && node.processState === 'up';

/** The state of the process as the user reads it. */
export const processWord = (node: NodeView): string => (isNotResponding(node) ? notRespondingWord : node.processState);

export const higherSlot = (one: Slot | null, other: Slot): Slot => (one === null || other > one ? other : one);
