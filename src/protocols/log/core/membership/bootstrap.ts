/**
 * Bootstrap: how a replica finds out who the members are.
 *
 * A replica sends `join` until a peer replies with the members. Sending `join` does not make it a member. In a new
 * cluster, no peer knows the members until the seed node creates the cluster by writing the first configuration. The
 * seed node is the initial member with the lowest id.
 *
 * The seed node must never create the cluster twice, even after losing its own disk. So it needs proof that the disks
 * of all initial members were empty at one moment. It probes the other initial members in two rounds. Each member must
 * answer `bootstrap-empty` twice, with the same disk id. A replaced disk has a new id, and a used disk never becomes
 * empty again. So all the disks were empty between the rounds.
 *
 * One round is not enough, because its answers date from different moments. A member's `join` is no proof of an empty
 * disk either: the message may be old.
 *
 * Two special cases:
 * - If the seed node is the only initial member, only the other replicas (`joiners`) can still have the log. So it
 *   probes them instead, and waits for all: silence proves nothing. Under a supervisor it need not ask, because the
 *   supervisor tells it whether it has ever had another disk.
 * - Otherwise the probes reach only the initial members. An older log may survive on another replica, or be announced
 *   by a delayed `join-reply`. See "Log identity" below.
 *
 * The replica calls `startBootstrap` at each start, `observeReplicaMessage` for each message from a replica, and a
 * `handle...` function for each bootstrap message and timer. It begins normal operation once a call returns
 * configurations.
 */
import { logTimerWaits } from '../timing.js';
import type { NodeId, Slot } from '../../../../paxos/ballot.js';
import { type Effect, persist, send, setTimer } from '../../../../paxos/effect.js';
import type { Bugs } from '../../../../paxos/bugs.js';
import type { MemberConfiguration } from '../../../../paxos/members.js';
import type { LogMessage } from '../../../../paxos/message.js';
import { type LogSettings, replicasOf } from '../../../../paxos/settings/log-settings.js';
import { memberOf } from './membership.js';
import { ignoreMessage, type Replica } from '../state.js';

/**
 * A round of probes. Before a node creates the cluster, it asks all `witnessesOf` the log whether their disks are
 * empty.
 */
type BootstrapProbe = {
  /** Chosen at random at each start, so that replies to probes from before a restart can be ignored. */
  readonly startNonce: number;
  readonly round: number;
  /** The disk id of each node that has answered `bootstrap-empty` in this round. */
  readonly emptyDiskByNode: Map<NodeId, string>;
  /** The `emptyDiskByNode` of the previous round of probes. Null during the first round. */
  readonly previousEmptyDiskByNode: ReadonlyMap<NodeId, string> | null;
};

export type Bootstrap = {
  readonly self: NodeId;
  readonly logSettings: LogSettings;
  readonly bugs: Bugs;
  /** The disk id of this replica; null before the first input. */
  ownDiskId: string | null;
  /**
   * Whether this node may create the cluster. Only one node may: the initial member with the lowest id. That node
   * clears the flag if a message shows that the cluster already exists.
   */
  mayBootstrap: boolean;
  /** The latest known disk id of each other replica. The leader needs the disk id to add a replica as a member. */
  readonly diskByNode: Map<NodeId, string>;
  probe: BootstrapProbe;
};

export type BootstrapResult = {
  readonly effects: Effect[];
  /** The configurations that this node has just learned, or null. One of the `effects` persists them. */
  readonly configurations: readonly MemberConfiguration[] | null;
};

/** The content of a `join-reply`. */
type KnownMembers = { readonly configurations: readonly MemberConfiguration[]; readonly applied: Slot };

export function createBootstrap(self: NodeId, logSettings: LogSettings, bugs: Bugs): Bootstrap {
  const probe = { startNonce: 0, round: 1, emptyDiskByNode: new Map(), previousEmptyDiskByNode: null };
  return { self, logSettings, bugs, ownDiskId: null, mayBootstrap: false, diskByNode: new Map(), probe };
}

/**
 * Starts the bootstrap at boot: a replica that does not know the members asks its peers with `join`. Even the seed node
 * asks, because the cluster may exist already.
 *
 * A seed node that is known to have lost its disk (`canVote` is false) never creates the cluster.
 */
export function startBootstrap(
  bootstrap: Bootstrap,
  boot: {
    readonly disk: string;
    readonly canVote: boolean;
    readonly session: number;
    readonly hasMembers: boolean;
    readonly isByHand: boolean;
  },
): BootstrapResult {
  const { self, logSettings, bugs } = bootstrap;
  bootstrap.ownDiskId = boot.disk;
  bootstrap.mayBootstrap = logSettings.members[0] === self && (boot.canVote || bugs.has('founds-twice'));
  bootstrap.probe = { startNonce: boot.session, round: 1, emptyDiskByNode: new Map(), previousEmptyDiskByNode: null };
  if (boot.hasMembers) return emptyBootstrapResult();
  const needsNoProbe = logSettings.members.length === 1 && (logSettings.joiners.length === 0 || !boot.isByHand);
  if (bootstrap.mayBootstrap && needsNoProbe) return bootstrapCluster(bootstrap, bootstrap.diskByNode);
  return { effects: [reportBlocked(bootstrap), ...sendJoin(bootstrap, 0)], configurations: null };
}

/** Handles a node's request to join. `known` is null if this replica does not know the members yet. */
export const handleJoin = (bootstrap: Bootstrap, from: NodeId, known: KnownMembers | null): Effect[] =>
  known === null ? sendProbe(bootstrap, [from]) : sendJoinReply(from, known);

/**
 * Answers a probe from the node that wants to create the cluster. The answer is `join-reply` if this replica knows the
 * members, and `bootstrap-empty` otherwise.
 */
export function handleBootstrapProbe(
  from: NodeId,
  { start, round }: LogMessage & { readonly type: 'bootstrap-probe' },
  known: KnownMembers | null,
): Effect[] {
  return known === null ? [send([from], { type: 'bootstrap-empty', start, round })] : sendJoinReply(from, known);
}

/**
 * Handles the reply "my disk is empty". Once all other initial members have replied, we start another round of probes.
 * When two rounds in a row report the same disk ids, we create the cluster. The top of this file explains why.
 */
export function handleBootstrapEmpty(
  bootstrap: Bootstrap,
  from: NodeId,
  disk: string,
  { start: startNonce, round }: LogMessage & { readonly type: 'bootstrap-empty' },
): BootstrapResult {
  const { mayBootstrap, probe } = bootstrap;
  if (!mayBootstrap || startNonce !== probe.startNonce || round !== probe.round) return emptyBootstrapResult();
  const isNews = probe.emptyDiskByNode.get(from) !== disk;
  probe.emptyDiskByNode.set(from, disk);
  if (membersWithoutReply(bootstrap).length > 0) {
    const isFirst = probe.previousEmptyDiskByNode === null;
    return { effects: isNews && isFirst ? [reportBlocked(bootstrap)] : [], configurations: null };
  }
  const { emptyDiskByNode, previousEmptyDiskByNode } = probe;
  if (
    previousEmptyDiskByNode !== null &&
    [...emptyDiskByNode].every(([node, memberDisk]) => previousEmptyDiskByNode.get(node) === memberDisk)
  )
    return bootstrapCluster(bootstrap, emptyDiskByNode);
  bootstrap.probe = {
    startNonce,
    round: round + 1,
    emptyDiskByNode: new Map(),
    previousEmptyDiskByNode: emptyDiskByNode,
  };
  return { effects: sendProbe(bootstrap, membersWithoutReply(bootstrap)), configurations: null };
}

/** Adopts the members that another replica reports. Call it only while this replica does not know the members. */
export function handleJoinReply(configurations: readonly MemberConfiguration[]): BootstrapResult {
  if (configurations.length === 0) return emptyBootstrapResult();
  return { effects: adoptMembers(configurations), configurations };
}

/** Asks for the member list again. Call it only while this replica does not know the members. */
export function handleJoinTimer(bootstrap: Bootstrap, { attempt }: { readonly attempt: number }): BootstrapResult {
  const { mayBootstrap, logSettings, probe, bugs } = bootstrap;
  if (bugs.has('founds-on-timeout') && mayBootstrap && logSettings.members.length === 1 && attempt > 0)
    return bootstrapCluster(bootstrap, bootstrap.diskByNode);
  // From the second round of probes on, this timer tells the user which members have not answered. In the first round,
  // `handleBootstrapEmpty` tells the user.
  const isStuck = mayBootstrap && probe.previousEmptyDiskByNode !== null;
  const effects = [...(isStuck ? [reportBlocked(bootstrap)] : []), ...sendJoin(bootstrap, attempt + 1)];
  return { effects, configurations: null };
}

/** Message types that a replica may send before it knows the members. They do not prove that a cluster exists. */
const joiningNodeMessageTypes: ReadonlySet<LogMessage['type']> = new Set([
  'join',
  'bootstrap-probe',
  'bootstrap-empty',
  'pre-vote-reply',
  'decisions',
] as const);

/**
 * Records the sender's disk id. If the message shows that the cluster already exists, as a heartbeat does, the seed
 * node gives up creating it.
 */
export function observeReplicaMessage(
  bootstrap: Bootstrap,
  from: NodeId,
  disk: string,
  type: LogMessage['type'],
  hasMembers: boolean,
): BootstrapResult {
  if (bootstrap.diskByNode.get(from) !== disk) bootstrap.diskByNode.set(from, disk);
  if (hasMembers || !bootstrap.mayBootstrap) return emptyBootstrapResult();
  if (bootstrap.bugs.has('founds-twice')) return bootstrapWithoutProbe(bootstrap);
  if (joiningNodeMessageTypes.has(type)) return emptyBootstrapResult();
  bootstrap.mayBootstrap = false;
  return { effects: [reportBlocked(bootstrap)], configurations: null };
}

/** Returns the replicas whose disks must be empty before the cluster is created. */
const witnessesOf = ({ members, joiners }: LogSettings): readonly NodeId[] =>
  members.length === 1 ? joiners : members;

/** Returns the other witnesses that have not answered in this round. */
const membersWithoutReply = ({ self, logSettings, probe }: Bootstrap): NodeId[] =>
  witnessesOf(logSettings).filter((node) => node !== self && !probe.emptyDiskByNode.has(node));

/**
 * Implements the deliberate bug `founds-twice` (the cluster is founded twice). Creates the cluster once all initial
 * members have sent any message, without checking that their disks are empty.
 */
function bootstrapWithoutProbe(bootstrap: Bootstrap): BootstrapResult {
  const { self, logSettings, mayBootstrap, diskByNode } = bootstrap;
  const isComplete = logSettings.members.every((member) => member === self || diskByNode.has(member));
  return mayBootstrap && isComplete ? bootstrapCluster(bootstrap, diskByNode) : emptyBootstrapResult();
}

/**
 * Creates the first configuration. The configuration is on disk before any other node hears of it, so a restart cannot
 * lead to a second, different one.
 */
function bootstrapCluster(
  { self, logSettings, ownDiskId, diskByNode }: Bootstrap,
  diskByMember: ReadonlyMap<NodeId, string>,
): BootstrapResult {
  const members = logSettings.members.map((node) => {
    const memberDisk = node === self ? ownDiskId : diskByMember.get(node);
    if (memberDisk === undefined || memberDisk === null)
      throw new Error(`cannot form the cluster: the disk id of node ${node} is unknown`);
    return { node, seat: node, disk: memberDisk };
  });
  const configurations = [{ number: 0, from: 0 as Slot, members, quorums: logSettings.quorums }];
  const others = [...diskByNode.keys()].filter((node) => node !== self).sort((a, b) => a - b);
  const effects = [
    ...adoptMembers(configurations),
    ...(others.length === 0 ? [] : [send(others, { type: 'join-reply', applied: 0 as Slot, configurations })]),
  ];
  return { effects, configurations };
}

/** Sends a `join-reply`, unless this replica has no configurations because it is still waiting for a snapshot. */
const sendJoinReply = (to: NodeId, { applied, configurations }: KnownMembers): Effect[] =>
  configurations.length === 0 ? [] : [send([to], { type: 'join-reply', applied, configurations })];

function adoptMembers(configurations: readonly MemberConfiguration[]): Effect[] {
  return [
    persist({ type: 'log-members', configurations }),
    ...configurations.map((configuration): Effect => ({ type: 'configured', configuration })),
  ];
}

function sendJoin(bootstrap: Bootstrap, attempt: number): Effect[] {
  const { self, logSettings } = bootstrap;
  const others = replicasOf(logSettings).filter((node) => node !== self);
  return [
    send(others, { type: 'join' }),
    ...sendProbe(bootstrap, membersWithoutReply(bootstrap)),
    setTimer({ type: 'join-resend', attempt }, logTimerWaits.joinResend, attempt),
  ];
}

/** Sends a `bootstrap-probe` to each of `nodes` that has not answered in this round of probes. */
function sendProbe(bootstrap: Bootstrap, nodes: readonly NodeId[]): Effect[] {
  const { startNonce, round } = bootstrap.probe;
  const asked = membersWithoutReply(bootstrap).filter((node) => nodes.includes(node));
  return bootstrap.mayBootstrap && asked.length > 0
    ? [send(asked, { type: 'bootstrap-probe', start: startNonce, round })]
    : [];
}

/**
 * Returns a `blocked` effect that says whom this replica is waiting for. A seed node that is trying to create the
 * cluster waits for every initial member that has not answered. Any other replica needs only one `join-reply`, so the
 * effect lists one peer.
 */
export function reportBlocked(bootstrap: Bootstrap): Effect {
  const { self, logSettings, mayBootstrap } = bootstrap;
  const others = [...logSettings.members, ...logSettings.joiners].filter((node) => node !== self);
  return { type: 'blocked', nodes: mayBootstrap ? membersWithoutReply(bootstrap) : others.slice(0, 1) };
}

const emptyBootstrapResult = (): BootstrapResult => ({ effects: [], configurations: null });

// Log identity. If users start the nodes by hand, two different logs can have the same cluster id. For example, all
// initial members lose their disks and create a new log, while replicas that joined later still run the old log.
//
// Configuration 0 identifies a log, because it lists the disk ids of the initial members. Each replica keeps
// configuration 0 forever and includes it in every `join-reply`.
//
// We ignore a peer's Paxos messages until its `join-reply` shows that it belongs to our log. Even members are checked:
// a user may have added a replica that still runs the old log.

/**
 * We handle these message types only if we know that the sender has the same log as we do. `join` and `join-reply` are
 * not listed, because replicas use them to compare their logs.
 */
const typesRequiringSameLog: ReadonlySet<LogMessage['type']> = new Set([
  'slot-prepare',
  'slot-promise',
  'slot-accept',
  'slot-accepted',
  'slot-rejected',
  'heartbeat',
  'replica-status',
  'decisions',
  'snapshot',
] as const);

/**
 * Returns false if the caller must drop this message. The types in `typesRequiringSameLog` are allowed only from peers
 * that belong to our log (see "Log identity").
 *
 * An unchecked peer is sent a `join`, because the reply identifies the peer's log. The peer will resend the dropped
 * message.
 */
export function isFromSameLog(
  { snapshots, bugs, membership, self }: Replica,
  from: NodeId,
  disk: string,
  { type }: LogMessage,
  effects: Effect[],
): boolean {
  const { sameLogByDisk } = snapshots;
  if (sameLogByDisk === null || from === self || !typesRequiringSameLog.has(type) || bugs.has('believes-any-run'))
    return true;
  const isOurs = sameLogByDisk.get(disk) ?? null;
  if (isOurs === null && membership !== null) {
    sameLogByDisk.set(disk, isOurs);
    effects.push(send([from], { type: 'join' }));
  }
  return isOurs === true;
}

/**
 * Sends `join` to all other replicas. Each reply shows whether its sender belongs to our log (see "Log identity"). We
 * ignore a replica's promises until we know that. So we ask early, before our first campaign.
 */
export function requestLogIdentities({ snapshots, replicas, self }: Replica, effects: Effect[]): void {
  const others = replicas.filter((node) => node !== self);
  if (snapshots.sameLogByDisk !== null && others.length > 0) effects.push(send(others, { type: 'join' }));
}

/** Uses a `join-reply` to find out whether the peer belongs to our log (see "Log identity"). */
export function handleLogIdentity(
  replica: Replica,
  from: NodeId,
  disk: string,
  theirConfigurations: readonly MemberConfiguration[],
  effects: Effect[],
): void {
  const { snapshots, learner, membership } = replica;
  const { sameLogByDisk, initialConfiguration } = snapshots;
  if (sameLogByDisk === null || membership === null || (sameLogByDisk.get(disk) ?? null) !== null) return;
  const wasAsked = sameLogByDisk.has(disk);
  const isOurs = isSameLog(
    initialConfiguration === null ? membership.configurations : [initialConfiguration, ...membership.configurations],
    theirConfigurations,
  );
  sameLogByDisk.set(disk, isOurs);
  if (isOurs === false) ignoreMessage(effects, from, { kind: 'different-log' });
  if (isOurs !== true) return;
  recordInitialConfiguration(replica, theirConfigurations);
  // `isFromSameLog` dropped the peer's messages while the peer's log was unknown. Ask for any decisions that we missed.
  if (wasAsked) effects.push(send([from], { type: 'catch-up', from: learner.appliedBelow }));
}

/**
 * Whether a peer belongs to our log, or null if we cannot tell. Within one log, configurations with equal `number`s
 * have equal members.
 */
function isSameLog(
  own: readonly MemberConfiguration[],
  theirConfigurations: readonly MemberConfiguration[],
): boolean | null {
  let isAhead = theirConfigurations.length > 0;
  let isAlike: boolean | null = null;
  for (const theirs of theirConfigurations) {
    for (const ours of own) {
      if (theirs.number === ours.number) isAlike = isAlike !== false && hasSameMembers(ours, theirs);
      else if (theirs.number < ours.number) isAhead = false;
    }
  }
  // `isAlike` is null if the two lists have no `number` in common. Disks from version 0.1.0 can cause this, because
  // they may lack early configurations.
  //
  // We then trust a peer whose configurations are all newer than ours. The peer may be our only source of the decisions
  // that we lack.
  return isAlike ?? (isAhead ? true : null);
}

const hasSameMembers = (a: MemberConfiguration, b: MemberConfiguration): boolean =>
  a.members.length === b.members.length && a.members.every(({ node, disk }) => memberOf(b, node, disk) !== null);

export function recordInitialConfiguration(
  { snapshots }: Replica,
  configurations: readonly MemberConfiguration[],
): void {
  snapshots.initialConfiguration ??= configurations.find(({ number }) => number === 0) ?? null;
}

/**
 * Returns the configurations for a `join-reply`. Nodes that were started by hand also send configuration 0, if they
 * have it, because it identifies their log (see "Log identity" above).
 */
export function configurationsToSend({ snapshots, membership }: Replica): readonly MemberConfiguration[] | null {
  const { sameLogByDisk, initialConfiguration } = snapshots;
  if (membership === null) return null;
  const { configurations } = membership;
  const isTold = sameLogByDisk === null || initialConfiguration === null || configurations[0]?.number === 0;
  return isTold ? configurations : [initialConfiguration, ...configurations];
}

/**
 * Whether a replica that knows no members yet may adopt this `join-reply`. The check applies only to initial members
 * that were started by hand. They refuse a reply that does not list its own sender as a member.
 *
 * Example: a user wipes all members (r0, r1 and r2) to begin a new log, but leaves the non-member r3 running. If r0
 * adopted r3's reply, r0 would be stuck in the old log, which has no members left to decide anything.
 */
export function mayAcceptJoinReply(
  { snapshots, logSettings, self }: Replica,
  from: NodeId,
  disk: string,
  theirConfigurations: readonly MemberConfiguration[],
  effects: Effect[],
): boolean {
  const { sameLogByDisk } = snapshots;
  if (sameLogByDisk === null || !logSettings.members.includes(self)) return true;
  if (
    theirConfigurations.length === 0 ||
    theirConfigurations.some((configuration) => memberOf(configuration, from, disk) !== null)
  )
    return true;
  if (sameLogByDisk.has(disk)) return false;
  sameLogByDisk.set(disk, null);
  ignoreMessage(effects, self, { kind: 'admitted-by-non-member', replica: from });
  return false;
}

/**
 * Returns the disk ids that `members add` may use. Replicas that belong to another log (see "Log identity") are left
 * out, because they would never vote in ours. Our own disk is included: a removed leader may keep leading, and a user
 * may add it again.
 */
export function disksOfSameLog(replica: Replica, disks: ReadonlyMap<NodeId, string>): ReadonlyMap<NodeId, string> {
  const { sameLogByDisk } = replica.snapshots;
  const others = [...disks].filter(([, disk]) => sameLogByDisk?.get(disk) !== false);
  return new Map([...others, [replica.self, replica.ownDiskId]]);
}
