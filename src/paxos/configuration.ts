/**
 * Cluster layout: which node has which role, and which protocol the cluster runs. The layout comes from the preset and
 * never changes, not even through an election.
 */
import type { BallotFormatter, NodeId } from './ballot.js';
import { digestOfText } from './encoding/digest.js';
import { type GroupName, groupOf, idInGroup, type MulticastSettings } from './settings/groups.js';
import { formatLogBallot } from './members.js';
import { majorityQuorums, type QuorumSizes } from './quorum.js';
import { broadcastSettingsText, logSettingsText, type LogSettings, replicasOf } from './settings/log-settings.js';
import { getOrAdd } from '../collections/update.js';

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

/** The three protocols that paxos-tui implements: single decrees, a replicated log, and an atomic broadcast. */
export type PaxosProtocol = 'decrees' | 'log' | 'broadcast';

/** All protocols. In a 'guests' or 'course' cluster, the nodes are user-written programs with their own protocol. */
export type Protocol = PaxosProtocol | 'guests' | 'course';

/**
 * A switch over the protocols: one function for each, which receives that protocol's settings. Code that depends on the
 * protocol uses this type or a `Record<Protocol, ...>`, so the compiler reports any missing case.
 */
type ByPaxosProtocol<Result> = {
  decrees(): Result;
  log(log: LogSettings): Result;
  broadcast(log: LogSettings, multicast: MulticastSettings): Result;
};
type ByProtocol<Result> = ByPaxosProtocol<Result> & {
  guests(guests: HostedLayout): Result;
  course(course: MulticastCourseSettings): Result;
};

export function selectByProtocol<Result>(configuration: ClusterLayout, entries: ByProtocol<Result>): Result {
  const { guests, course } = configuration;
  if (course !== undefined) return entries.course(course);
  return guests === undefined ? selectByPaxosProtocol(configuration, entries) : entries.guests(guests);
}

/**
 * Like `selectByProtocol`, but only for the three protocols that paxos-tui implements. Throws a RangeError if the
 * cluster runs user-written programs.
 */
export function selectByPaxosProtocol<Result>(configuration: ClusterLayout, entries: ByPaxosProtocol<Result>): Result {
  const { log, multicast } = configuration;
  if (isHosted(configuration))
    throw new RangeError('expected a cluster that runs the built-in Paxos, but this cluster runs user programs');
  if (log === undefined) return entries.decrees();
  return multicast === undefined ? entries.log(log) : entries.broadcast(log, multicast);
}

export const isHosted = ({ guests, course }: ClusterLayout): boolean => guests !== undefined || course !== undefined;

export const paxosProtocolOf = (configuration: ClusterLayout): PaxosProtocol =>
  selectByPaxosProtocol<PaxosProtocol>(configuration, paxosProtocolNames);

export const protocolOf = (configuration: ClusterLayout): Protocol => selectByProtocol(configuration, protocolNames);

const paxosProtocolNames: ByPaxosProtocol<PaxosProtocol> = {
  decrees: () => 'decrees',
  log: () => 'log',
  broadcast: () => 'broadcast',
};
const protocolNames: ByProtocol<Protocol> = {
  ...paxosProtocolNames,
  guests: () => 'guests',
  course: () => 'course',
};

/** The unit of agreement: a decree (one Paxos instance, started by a user) or a log slot (filled automatically). */
export type DecisionUnit = 'decree' | 'slot';

export const decisionUnitOf = (configuration: ClusterLayout): DecisionUnit =>
  decisionUnitByProtocol[protocolOf(configuration)];

const decisionUnitByProtocol: { readonly [Name in Protocol]: DecisionUnit } = {
  decrees: 'decree',
  log: 'slot',
  broadcast: 'slot',
  guests: 'slot',
  course: 'slot',
};

/**
 * Whether messages carry the sender's disk id. They do in a replicated log and in an atomic broadcast, where receivers
 * need the disk id to recognise a member.
 */
export const messagesCarryDiskIds = (configuration: ClusterLayout): boolean => decisionUnitOf(configuration) === 'slot';

/** False only for a single-decree cluster that has no acceptors. */
export const hasVoters = (configuration: ClusterLayout): boolean =>
  decisionUnitOf(configuration) === 'slot' || configuration.acceptors.length > 0;

/** Returns the settings of the log. Throws a RangeError in a single-decree cluster. */
export function logSettingsOf({ log }: ClusterLayout): LogSettings {
  if (log === undefined) throw new RangeError('expected a cluster with a log, but it runs basic Paxos');
  return log;
}

export const rolesOf = (configuration: ClusterLayout, node: NodeId): readonly Role[] =>
  selectByProtocol<readonly Role[]>(configuration, {
    decrees: () => rolesInLists(configuration, node),
    // Any node other than a replica is a client, even a manually started node that the layout does not list.
    log: (log) => [replicasOf(log).includes(node) ? 'replica' : 'client'],
    broadcast: () => rolesInGroup(node),
    guests: ({ nodes, services }) => [nodes.includes(node) ? 'guest' : services.includes(node) ? 'service' : 'client'],
    course: () => rolesInGroup(node),
  });

function rolesInLists({ proposers, acceptors, learners, clients }: ClusterLayout, node: NodeId): readonly Role[] {
  const roles: Role[] = [];
  if (proposers.includes(node)) roles.push('proposer');
  if (acceptors.includes(node)) roles.push('acceptor');
  if (learners.includes(node)) roles.push('learner');
  if (clients.includes(node)) roles.push('client');
  return roles;
}

/** Returns the multicast group that a node listens to, or null if nodes send to one another directly. */
export const multicastGroupOf = (configuration: ClusterLayout, node: NodeId): GroupName | null =>
  selectByProtocol(configuration, {
    decrees: () => null,
    log: () => null,
    broadcast: () => groupOf(node),
    guests: () => null,
    course: () => groupOf(node),
  });

/** Derives the role from the node id, because the layout does not list nodes that users start by hand. */
function rolesInGroup(node: NodeId): readonly Role[] {
  const group = groupOf(node);
  return group === null ? [] : [roleOfGroup[group]];
}

const roleOfGroup: { readonly [Name in GroupName]: Role } = {
  clients: 'client',
  proposers: 'proposer',
  acceptors: 'acceptor',
  learners: 'learner',
};

/** All nodes but the clients, ascending. In a single-decree cluster they form the ring of the election. */
export const consensusNodes = (configuration: ClusterLayout): readonly NodeId[] => nodeListsOf(configuration).consensus;
export const allNodes = (configuration: ClusterLayout): readonly NodeId[] => nodeListsOf(configuration).all;

/** Cache of the node lists by layout. Layouts never change, and a node needs the lists at each start. */
const nodesByLayout = new WeakMap<
  ClusterLayout,
  { readonly consensus: readonly NodeId[]; readonly all: readonly NodeId[] }
>();

function nodeListsOf(configuration: ClusterLayout) {
  let nodes = nodesByLayout.get(configuration);
  if (nodes === undefined) {
    const consensus = listConsensusNodes(configuration);
    const all = [...new Set([...consensus, ...configuration.clients])].sort((a, b) => a - b);
    nodes = { consensus, all };
    nodesByLayout.set(configuration, nodes);
  }
  return nodes;
}

function listConsensusNodes(configuration: ClusterLayout): readonly NodeId[] {
  const { proposers, acceptors, learners } = configuration;
  const nodesWithRoles = [...proposers, ...acceptors, ...learners];
  const nodes = selectByProtocol(configuration, {
    decrees: () => nodesWithRoles,
    log: replicasOf,
    broadcast: () => nodesWithRoles,
    guests: ({ nodes, services }) => [...nodes, ...services],
    course: () => nodesWithRoles,
  });
  return [...new Set(nodes)].sort((a, b) => a - b);
}

/** Returns the quorum sizes of a single-decree cluster. Both are majorities, unless the layout sets `quorum`. */
export const singleDecreeQuorums = ({ acceptors, quorum }: ClusterLayout): QuorumSizes =>
  quorum === undefined ? majorityQuorums(Math.max(1, acceptors.length)) : { phase1: quorum, phase2: quorum };

/**
 * A 32-bit digest of the layout, sent in each datagram. Receivers reject a datagram whose digest differs from their
 * own, because quorums of two different layouts need not intersect.
 */
export function layoutDigest(configuration: ClusterLayout): number {
  const { proposers, acceptors, learners, clients } = configuration;
  const roleLists = [proposers, acceptors, learners, clients].map((ids) => ids.join(',')).join(';');
  const text = selectByPaxosProtocol(configuration, {
    decrees: () => (configuration.quorum === undefined ? roleLists : `${roleLists};${configuration.quorum}`),
    log: (log) => `${roleLists};${logSettingsText(log)}`,
    broadcast: (log, { acceptorsMax }) => `${roleLists};${broadcastSettingsText(log)};${acceptorsMax}`,
  });
  return digestOfText(text);
}

/**
 * Returns a node's label on screens and in event logs: its name if it has one, otherwise its role's first letter and
 * its id, such as p0 or a4. A node with several roles gets the letter "n". An atomic broadcast numbers each role
 * separately, so it has both p1 and a1.
 */
export function labelOf(configuration: ClusterLayout, node: NodeId): string {
  const name = configuration.names?.[node];
  if (name !== undefined) return name;
  const roles = rolesOf(configuration, node);
  const [role] = roles;
  const id = labelNumberByProtocol[protocolOf(configuration)](node);
  return `${role === undefined || roles.length > 1 ? 'n' : role.charAt(0)}${id}`;
}

const plainNodeNumber = (node: NodeId): number => node;
const labelNumberByProtocol: { readonly [Name in Protocol]: (node: NodeId) => number } = {
  decrees: plainNodeNumber,
  log: plainNodeNumber,
  broadcast: idInGroup,
  guests: plainNodeNumber,
  course: idInGroup,
};

/**
 * Whether a label shows something other than the node id: a name (Ann), or the node's number within its role (a1, p1).
 */
export const labelsDifferFromIds = (configuration: ClusterLayout): boolean =>
  configuration.names !== undefined || labelNumberByProtocol[protocolOf(configuration)] !== plainNodeNumber;

/** Returns a function that formats ballots for display: round, dot and the node's label, such as 1.p2 or 1.Dan. */
export function ballotFormatterOf(configuration: ClusterLayout): BallotFormatter {
  if (protocolOf(configuration) === 'log') return formatLogBallot;
  const labels = new Map<NodeId, string>();
  return ({ round, node }) => {
    const label = getOrAdd(labels, node, () => labelOf(configuration, node));
    return `${round}.${label}`;
  };
}
