/**
 * The layout of a cluster: which node has which role. It comes from the preset and never changes, not even through an
 * election. Each protocol says in a `ProtocolLayout` how its layouts are read.
 */
import type { BallotFormatter, NodeId } from './ballot.js';
import { type GroupName, groupOf, idInGroup, type MulticastSettings } from './settings/groups.js';
import type { LogSettings } from './settings/log-settings.js';

export type Role = 'proposer' | 'acceptor' | 'learner' | 'replica' | 'client' | 'guest' | 'service';

/**
 * The nodes of a cluster by role, ids ascending in each list. In a single-decree cluster a node can have several roles,
 * as in the playground.
 */
export type ClusterLayout = {
  readonly proposers: readonly NodeId[];
  readonly acceptors: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly clients: readonly NodeId[];
  /** The names to display, such as Ann, indexed by node id. Screens show them instead of the usual labels. */
  readonly names?: readonly string[];
  /** The quorum size of a single-decree cluster, if it is not a majority. */
  readonly quorum?: number;
  /**
   * Settings of a replicated log (Multi-Paxos). Absent in a single-decree cluster. In a replicated log, each replica
   * plays all Paxos roles, so `proposers`, `acceptors` and `learners` are empty.
   */
  readonly log?: LogSettings;
  /**
   * Settings of an atomic broadcast over IP multicast; absent in other clusters. A broadcast also fills `proposers`,
   * `acceptors`, `learners`, `clients` and `log`. The members in `log` are the acceptors. Node ids are assigned as in
   * groups.ts.
   */
  readonly multicast?: MulticastSettings;
  /**
   * Present only if the nodes run a user's own programs ("guests"). These nodes have no Paxos roles, so `proposers`,
   * `acceptors` and `learners` are empty.
   */
  readonly guests?: HostedLayout;
  /**
   * Settings for nodes that run students' atomic broadcast programs (docs/multicast.md). If present, `proposers`,
   * `acceptors`, `learners` and `clients` are all filled. Node ids are assigned as in groups.ts.
   */
  readonly course?: MulticastCourseSettings;
};

/**
 * Describes a cluster that runs user-written programs: its nodes, and how its results are checked. Names of workloads
 * and consistency models are plain strings here; src/schema/hosted-settings.ts lists the valid ones.
 */
export type HostedLayout = {
  readonly nodes: readonly NodeId[];
  /** Services that the programs may use, such as `lin-kv` or `lin-tso`. */
  readonly services: readonly NodeId[];
  /** The workload of the clients. */
  readonly workload: string;
  /**
   * The fraction of requests, from 0 to 1, that must succeed even under faults. Without this setting, the only
   * requirement is that some requests succeed.
   */
  readonly availability?: number;
  /** If present, each node is down for a while, and this many others must serve the clients meanwhile. */
  readonly nodesNeeded?: number;
  /** The model that transactions are judged by. If absent: `strict-serializable`. */
  readonly consistencyModel?: string;
};

/**
 * Settings for students' programs from the multicast course (docs/multicast.md). These programs implement an atomic
 * broadcast themselves. Only their output and their datagrams can be observed.
 */
export type MulticastCourseSettings = {
  /** Maximum number of acceptors. A quorum is a majority of this number. */
  readonly acceptorsMax: number;
};

/** The unit of agreement: a decree (one Paxos instance, started by a user) or a log slot (filled automatically). */
export type DecisionUnit = 'decree' | 'slot';

/** What every layer may know about a protocol. Each protocol has one, in the file `layout.ts` of its folder. */
export type ProtocolLayout = {
  /** Whether a cluster runs this protocol. Recorded layouts have no tag, so a protocol is known by its settings. */
  matches(layout: ClusterLayout): boolean;
  readonly unit: DecisionUnit;
  /** A recording of such a cluster without acceptors is refused. */
  readonly needsAcceptors?: true;
  /** The nodes are other people's programs, whose steps cannot be seen. */
  readonly isHosted?: true;
  /** A request is answered when the first learner prints its value, and not when its client is told. */
  readonly answersByLearning?: true;
  /** Messages carry the sender's disk id, which receivers need to recognise a member. */
  readonly messagesCarryDiskIds?: true;
  /** Values are arbitrary bytes, not text. */
  readonly storesBytes?: true;
  rolesOf(layout: ClusterLayout, node: NodeId): readonly Role[];
  /** All nodes but the clients, in any order. A node may be listed twice. */
  consensusNodes(layout: ClusterLayout): readonly NodeId[];
  /** The multicast group that a node listens to. Absent if nodes send to one another directly. */
  groupOf?(node: NodeId): GroupName | null;
  /** The number in a node's label. Absent if it is the node id. */
  labelNumberOf?(node: NodeId): number;
  /** Absent if a ballot is shown as its round and the label of its node. */
  readonly formatBallot?: BallotFormatter;
  /** The settings on which all nodes must agree, besides their roles. Datagrams carry a digest of this text. */
  agreedSettings?(layout: ClusterLayout): string | null;
};

export const nodesWithRoles = ({ proposers, acceptors, learners }: ClusterLayout): readonly NodeId[] => [
  ...proposers,
  ...acceptors,
  ...learners,
];

/** Returns the settings of the log. Throws a RangeError in a single-decree cluster. */
export function logSettingsOf({ log }: ClusterLayout): LogSettings {
  if (log === undefined) throw new RangeError('expected a cluster with a log, but it runs basic Paxos');
  return log;
}

/** Returns a protocol's own part of a layout. Throws a RangeError if the cluster runs another protocol. */
export function settingsOf<Key extends keyof ClusterLayout>(
  layout: ClusterLayout,
  key: Key,
): NonNullable<ClusterLayout[Key]> {
  const settings = layout[key];
  if (settings === undefined) throw new RangeError(`expected a cluster with the settings "${key}", but it has none`);
  return settings;
}

export const multicastSettingsOf = (layout: ClusterLayout): MulticastSettings => settingsOf(layout, 'multicast');

const roleOfGroup: { readonly [Name in GroupName]: Role } = {
  clients: 'client',
  proposers: 'proposer',
  acceptors: 'acceptor',
  learners: 'learner',
};

/**
 * For protocols with a multicast group for each role. The role follows from the node id, because the layout does not
 * list nodes that users start by hand.
 */
export const rolesByGroup = {
  rolesOf(_layout, node) {
    const group = groupOf(node);
    return group === null ? [] : [roleOfGroup[group]];
  },
  consensusNodes: nodesWithRoles,
  groupOf,
  labelNumberOf: idInGroup,
} satisfies Partial<ProtocolLayout>;
