/**
 * A random walk for a replicated log. Typical steps are an election, a proposal, a catch-up request or a restart.
 * Several leaders can be active at once, since a leader that is cut off does not notice its successor.
 *
 * The walk also wipes disks, but never so many that an acknowledged result could be lost (see `VoterTracker`).
 */
import { firstDecree } from '../../../schema/preset.js';
import type { MessageType } from '../../../paxos/message.js';
import { generateOperation } from '../core/client/load-generator.js';
import type { LogSettings } from '../../../paxos/settings/log-settings.js';
import { deliverDelayedMessages, processNamesOf, type RandomWalk } from '../../../sim/walk/random-walk.js';
import type { ManualProcess, InFlightMessage } from '../../../sim/walk/manual-cluster.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { MemberConfiguration } from '../../../paxos/members.js';
import { isMembersOperation } from '../core/membership/membership.js';
import type { TraceRecord } from '../../../schema/trace.js';

export type LogWalk = {
  readonly walk: RandomWalk;
  readonly logSettings: LogSettings;
  readonly replicas: readonly ManualProcess[];
  readonly clients: readonly ManualProcess[];
  readonly clientsWithoutSession: Set<ManualProcess>;
  operationCount: number;
  readonly voterTracker: VoterTracker;
  /** Whether the walk contains lost disks and membership changes. */
  changesMembership: boolean;
  readonly isStandalone: boolean;
  /** Whether the initial members have lost all their data and bootstrapped another log. */
  hasStartedNewRun: boolean;
};

/** Returns a description of the step, or null if it did nothing. */
type LogWalkStep = (logWalk: LogWalk, node: ManualProcess) => string | null;

/** Returns the replicas that have working links with this node in both directions. */
const connectedReplicas = ({ walk, replicas }: LogWalk, node: ManualProcess): readonly ManualProcess[] =>
  replicas.filter(
    (other) =>
      other !== node && other.runner !== null && walk.canReceiveFrom(node, other) && walk.canReceiveFrom(other, node),
  );

export const electLeader: LogWalkStep = (logWalk, node) => {
  const { walk } = logWalk;
  const voters = connectedReplicas(logWalk, node);
  // A voter grants a pre-vote only if it has no leader, so we fire the voters' election timeouts first. We drop the
  // pre-vote requests that the voters send as a result, so that only `node` campaigns.
  for (const voter of voters) {
    if (!walk.isLeader(voter)) for (let turn = 0; turn < 3; turn++) walk.expireTimer(voter, 'election-timeout', true);
  }
  for (let turn = 0; turn < 3 && walk.cluster.inFlightMessages.length === 0; turn++)
    walk.expireTimer(node, 'election-timeout');
  const isOfOthers = ({ message, from }: InFlightMessage): boolean => message.type === 'pre-vote' && from !== node;
  const lostTypes: readonly MessageType[] = walk.chanceOneIn(12)
    ? ['slot-promise']
    : walk.chanceOneIn(3)
      ? ['heartbeat']
      : [];
  walk.deliverAll({ lostTypes, isDelivered: (inFlight) => !isOfOthers(inFlight) });
  const result = walk.isLeader(node) ? ', and succeeds' : '';
  const help = voters.length === 0 ? 'on its own' : `with the help of ${processNamesOf(voters)}`;
  return `${node.name} tries to become the leader ${help}${result}`;
};

const requestNextOperation: LogWalkStep = (logWalk, node) => requestOperation(logWalk, node, nextOperation(logWalk));

export const nextOperation = (logWalk: LogWalk, readsPercent = 15): string =>
  generateOperation(
    { app: logWalk.logSettings.app, bytes: 0, readsPercent },
    logWalk.logSettings.window,
    ++logWalk.operationCount,
  ).operation;

export function requestFromAllClients(logWalk: LogWalk): void {
  for (const client of logWalk.clients) {
    const value = nextOperation(logWalk);
    logWalk.walk.cluster.handleInput(client, { type: 'propose', decree: firstDecree, value, proposer: null });
  }
}

export function requestOperation(logWalk: LogWalk, node: ManualProcess, operation: string): string {
  const { walk } = logWalk;
  const client = walk.pick(logWalk.clients);
  walk.cluster.handleInput(client, { type: 'propose', decree: firstDecree, value: operation, proposer: node.node });
  const heard = pickReceivers(logWalk, node);
  const lostTypes: readonly MessageType[] = walk.chanceOneIn(4) ? ['slot-accepted'] : [];
  walk.deliverAll({
    lostTypes,
    isDelivered: ({ message, to }) => message.type !== 'slot-accept' || to === node || heard.includes(to),
  });
  const receivers = processNamesOf([node, ...heard]);
  return `${client.name} sends "${operation}" to ${node.name}. Accept messages reach only ${receivers}`;
}

/** Picks at random who receives a message from `node`: nobody, one connected replica, or all connected replicas. */
function pickReceivers(logWalk: LogWalk, node: ManualProcess): readonly ManualProcess[] {
  const { walk } = logWalk;
  const all = connectedReplicas(logWalk, node);
  const draw = walk.random.between(1, 8);
  if (draw === 1 || all.length === 0) return [];
  return draw <= 4 ? [walk.pick(all)] : all;
}

export const sendHeartbeat: LogWalkStep = ({ walk }, node) => {
  if (!walk.expireTimer(node, 'heartbeat')) return null;
  // If all rejections are lost, a leader does not learn that it has been replaced.
  const lostTypes: readonly MessageType[] = walk.chanceOneIn(2) ? ['slot-rejected'] : [];
  walk.deliverAll({ lostTypes });
  return `${node.name} sends a heartbeat`;
};

const catchUpTypes: readonly MessageType[] = ['catch-up', 'decisions', 'snapshot', 'snapshot-request'];

/**
 * Lets a replica ask for the decisions that it missed. Half of the time, we deliver the requests and replies even
 * across a partition.
 */
export const catchUp: LogWalkStep = ({ walk }, node) => {
  for (let turn = walk.random.between(1, 3); turn > 0; turn--) walk.expireTimer(node, 'catch-up');
  const isFar = walk.chanceOneIn(2);
  const isOfPast = ({ message }: InFlightMessage): boolean => catchUpTypes.includes(message.type);
  walk.deliverAll({ isDelivered: isOfPast, ignoresConnectivity: (inFlight) => isFar && isOfPast(inFlight) });
  const note = isFar ? '. As an exception, the test delivers these messages even over cut links' : '';
  return `${node.name} asks for any decisions that it missed${note}`;
};

/** Makes a replica ask every other replica for decisions. These messages get through even on cut links. */
export function catchUpFromAll({ walk, replicas }: LogWalk, node: ManualProcess): void {
  const isOfPast = ({ message }: InFlightMessage): boolean => catchUpTypes.includes(message.type);
  // We want the replica to ask even if it seems up to date. Only a replica without a leader does so. These timeouts
  // make the replica forget its leader.
  for (let turn = 0; turn < 3; turn++) walk.expireTimer(node, 'election-timeout', true);
  for (let turn = 2 * replicas.length; turn > 0; turn--) {
    if (walk.expireTimer(node, 'catch-up')) walk.deliverAll({ isDelivered: isOfPast, ignoresConnectivity: isOfPast });
  }
}

const resendUnansweredRequests: LogWalkStep = ({ walk }, node) => {
  const isSaid = [walk.expireTimer(node, 'commander-resend'), walk.expireTimer(node, 'scout-resend')].includes(true);
  if (isSaid) walk.expireTimer(node, 'commander-resend');
  walk.deliverAll();
  return isSaid ? `${node.name} resends its unanswered messages` : null;
};

const retryOperation: LogWalkStep = ({ walk, clients }) => {
  const client = walk.pick(clients);
  let isAsked = false;
  for (let turn = 0; turn < 3; turn++) isAsked = walk.expireTimer(client, 'operation-retry') || isAsked;
  walk.deliverAll();
  return isAsked ? `${client.name} resends its requests` : null;
};

const restartReplica: LogWalkStep = (logWalk, node) => {
  const { walk } = logWalk;
  const isWiped = logWalk.changesMembership && walk.chanceOneIn(2) && logWalk.voterTracker.mayLoseDisk(node.node);
  walk.cluster.restartProcess(node, isWiped);
  walk.deliverAll({ lostTypes: walk.chanceOneIn(2) ? ['pre-vote'] : ['pre-vote', 'join-reply'] });
  return `${node.name} restarts${isWiped ? ' with an empty disk' : ''}`;
};

/**
 * Wipes the disks of several replicas at once, beginning with `node`. We wipe a disk only if enough members keep theirs
 * to form quorums.
 */
const loseDisks: LogWalkStep = (logWalk, node) => {
  const { walk, replicas, voterTracker, changesMembership } = logWalk;
  if (!changesMembership) return null;
  const lost: ManualProcess[] = [];
  for (const each of [node, ...replicas.filter((other) => other !== node && !walk.chanceOneIn(3))]) {
    if (!voterTracker.mayLoseDisk(each.node)) continue;
    walk.cluster.stopProcess(each);
    walk.cluster.wipeDisk(each);
    lost.push(each);
  }
  for (const each of lost) walk.cluster.startProcess(each);
  walk.deliverAll();
  return lost.length === 0 ? null : `${processNamesOf(lost)} lose their disks at the same time`;
};

/**
 * Requests a membership change. If a member has lost its disk, we remove and re-add that member, so that it can vote
 * again. Otherwise the change is random.
 */
const changeMembers: LogWalkStep = (logWalk, node) => {
  const { walk, replicas, changesMembership, voterTracker } = logWalk;
  const { newestConfiguration, membersWithoutDisk, isChanging } = voterTracker;
  if (!changesMembership || newestConfiguration === null) return null;
  const [gone] = membersWithoutDisk;
  // During a membership change, we rarely request a second change. If a member has lost its disk, we never request a
  // second change. That member cannot vote, so two changes might leave no quorum.
  if (isChanging && (gone !== undefined || !walk.chanceOneIn(4))) return null;
  if (gone !== undefined) return requestOperation(logWalk, node, `members remove ${gone} add ${gone}`);
  const leaver = walk.pick(newestConfiguration.members).node;
  const comers = replicas.filter((each) => newestConfiguration.members.every((member) => member.node !== each.node));
  const { length: size } = newestConfiguration.members;
  const forms: (readonly [change: string, sizeAfter: number])[] = size > 2 ? [[`remove ${leaver}`, size - 1]] : [];
  // Each "add" includes the new member's current disk id. After a wipe, the leader might know only the old id.
  for (const { node: comer, disk } of comers) {
    forms.push([`add ${comer}:${disk.id}`, size + 1], [`remove ${leaver} add ${comer}:${disk.id}`, size]);
  }
  if (forms.length === 0) return null;
  const [asked, sizeAfter] = walk.pick(forms);
  const phase1 = walk.random.between(1, sizeAfter);
  const quorums = walk.chanceOneIn(4) ? ` quorums ${phase1}+${sizeAfter + 1 - phase1}` : '';
  const told = requestOperation(logWalk, node, `members ${asked}${quorums}`);
  const isTold = !voterTracker.isChanging && walk.chanceOneIn(2);
  const after = isTold ? loseDisks(logWalk, node) : null;
  return after === null ? told : `${told}; ${after}`;
};

/**
 * Decides a few more slots, and hides the decisions from the followers in `staying`. The decisions must survive the
 * loss of the replicas in `gone`.
 *
 * @param gone The replicas that will soon stop for good. They learn the decisions first.
 */
function decideOnStoppingReplicas(
  logWalk: LogWalk,
  gone: readonly ManualProcess[],
  staying: readonly ManualProcess[],
): void {
  const { walk } = logWalk;
  const isTold = walk.chanceOneIn(2);
  const leader = walk.pick(isTold ? staying : gone);
  const isOfPast = ({ message }: InFlightMessage): boolean => catchUpTypes.includes(message.type);
  walk.setConnectivity(() => false, isTold ? [] : catchUpTypes);
  if (!walk.isLeader(leader)) electLeader(logWalk, leader);
  walk.setConnectivity(
    (from, to) => isTold && gone.includes(from) !== gone.includes(to),
    ['heartbeat', 'replica-status'],
  );
  for (let more = walk.random.between(1, 4); more > 0; more--) {
    const client = walk.pick(logWalk.clients);
    const value = nextOperation(logWalk, 0);
    walk.cluster.handleInput(client, { type: 'propose', decree: firstDecree, value, proposer: leader.node });
    walk.deliverAll({ isDelivered: (inFlight) => !isOfPast(inFlight) });
  }
  for (const node of isTold ? gone : []) catchUpFromAll(logWalk, node);
  const names = processNamesOf(gone);
  const detail = isTold
    ? `but cannot reach ${names} for a while. Later, ${names} ${gone.length > 1 ? 'ask' : 'asks'} ` +
      'for the missed decisions'
    : 'but its heartbeats are lost. So the other replicas are not told which commands were decided';
  walk.stepDescriptions.push(`${leader.name} leads and proposes more commands, ${detail}`);
}

/**
 * Tests that a leader can continue after the replicas that elected it have stopped.
 *
 * @param gone The replicas that the caller is about to stop for good.
 */
export function prepareNodeLoss(logWalk: LogWalk, gone: readonly ManualProcess[]): void {
  const { walk, replicas } = logWalk;
  const staying = replicas.filter((node) => !gone.includes(node));
  if (staying.length === 0) return;
  const knowsAlone = walk.chanceOneIn(2);
  if (knowsAlone) decideOnStoppingReplicas(logWalk, gone, staying);
  for (let turn = walk.random.between(knowsAlone ? 0 : 1, 2); turn > 0; turn--) {
    // Elect a leader that will survive. Its promises usually come from the replicas that are about to stop.
    const leader = walk.pick(staying);
    const side = [leader, ...gone, ...staying.filter((node) => node !== leader && walk.chanceOneIn(4))];
    // Cut the links between the replicas in `side` and all other nodes. With probability 2/3, also drop all catch-up
    // messages.
    walk.setConnectivity(
      (from, to) => side.includes(from) !== side.includes(to),
      walk.chanceOneIn(3) ? [] : catchUpTypes,
    );
    for (const node of replicas) {
      if (!walk.chanceOneIn(2)) continue;
      walk.cluster.restartProcess(node);
    }
    walk.deliverAll({ lostTypes: ['pre-vote'] });
    const told = [
      electLeader(logWalk, leader),
      walk.chanceOneIn(2) ? requestNextOperation(logWalk, leader) : null,
      walk.chanceOneIn(3) ? sendHeartbeat(logWalk, leader) : null,
    ];
    const actions = told.filter((words) => words !== null).join('. Then ');
    const rest = replicas.filter((node) => !side.includes(node));
    const others = rest.length === 0 ? 'the other nodes' : processNamesOf(rest);
    walk.stepDescriptions.push(`a partition separates ${processNamesOf(side)} from ${others}. Then ${actions}`);
  }
}

/**
 * Makes a random client send "end-session", and drops the reply half of the time. If that client has no session any
 * more, restarts it instead, which gives it a new session.
 */
const endSession: LogWalkStep = ({ walk, clients, clientsWithoutSession }, node) => {
  const [, ...others] = clients;
  if (others.length === 0) return null;
  const client = walk.pick(others);
  if (clientsWithoutSession.delete(client)) {
    walk.cluster.restartProcess(client);
    return `${client.name} restarts with a new session, so the replicas treat it as a new client`;
  }
  clientsWithoutSession.add(client);
  walk.cluster.handleInput(client, { type: 'propose', decree: firstDecree, value: 'end-session', proposer: node.node });
  walk.deliverAll({ lostTypes: walk.chanceOneIn(2) ? ['client-reply'] : [] });
  return `${client.name} has no more requests, and sends "end-session" to ${node.name}`;
};

const slowDownDisk: LogWalkStep = (_, node) => {
  node.hasSlowDisk = true;
  return `${node.name} has a slow disk`;
};

const requestToJoin: LogWalkStep = ({ walk }, node) => {
  const isAsked = walk.expireTimer(node, 'join-resend');
  walk.deliverAll({ isDelivered: ({ message }) => message.type === 'join' || message.type === 'join-reply' });
  return isAsked ? `${node.name} asks which replicas are members of the cluster` : null;
};

/** The steps of a walk. A step with a higher weight is chosen more often. */
const weightedSteps: readonly (readonly [stroke: LogWalkStep, weight: number, whose: 'anyone' | 'leader'])[] = [
  [electLeader, 10, 'anyone'],
  [requestNextOperation, 22, 'leader'],
  [sendHeartbeat, 12, 'leader'],
  [catchUp, 12, 'anyone'],
  [catchUp, 8, 'leader'],
  [resendUnansweredRequests, 6, 'leader'],
  [retryOperation, 3, 'anyone'],
  [restartReplica, 4, 'anyone'],
  [changeMembers, 6, 'leader'],
  [loseDisks, 3, 'leader'],
  [endSession, 4, 'leader'],
  [slowDownDisk, 1, 'anyone'],
  [({ walk }) => deliverDelayedMessages(walk), 8, 'anyone'],
  [requestToJoin, 1, 'anyone'],
];
const stepPool = weightedSteps.flatMap(([stroke, weight, whose]) =>
  Array.from({ length: weight }, () => ({ stroke, whose })),
);

export function makeLogStep(logWalk: LogWalk): void {
  const { walk, replicas } = logWalk;
  if (walk.chanceOneIn(7)) walk.stepDescriptions.push(randomizeConnectivity(logWalk));
  const { stroke, whose } = walk.pick(stepPool);
  const leaders = replicas.filter((each) => walk.isLeader(each));
  const node = walk.pick(whose === 'leader' && leaders.length > 0 && !walk.chanceOneIn(10) ? leaders : replicas);
  if (node.onDiskSynced !== null || !walk.chanceOneIn(3)) walk.cluster.syncDisk(node);
  const told = stroke(logWalk, node);
  if (told !== null) walk.stepDescriptions.push(told);
}

/**
 * Changes the connectivity. Sometimes every link works. Usually the replicas are split into groups, or one replica
 * receives nothing.
 */
function randomizeConnectivity({ walk, replicas, logSettings }: LogWalk): string {
  const draw = walk.random.between(1, 10);
  if (draw === 1) {
    walk.setConnectivity(() => false);
    return 'all links work';
  }
  if (draw <= 3) {
    const deaf = walk.pick(replicas);
    walk.setConnectivity((_, to) => to === deaf);
    return `${deaf.name} can send, but receives nothing`;
  }
  const { phase1, phase2 } = logSettings.quorums;
  const leaders = replicas.filter((node) => walk.isLeader(node));
  // The largest number of members that can be cut off while the rest still form a phase-1 and a phase-2 quorum.
  const few = logSettings.members.length - Math.max(phase1, phase2);
  const isCutOff = draw <= 8 && leaders.length > 0 && few > 0;
  const count = isCutOff ? few : walk.random.between(1, replicas.length);
  const side = new Set([walk.pick(isCutOff ? leaders : replicas)]);
  while (side.size < count) side.add(walk.pick(replicas));
  walk.setConnectivity((from, to) => side.has(from) !== side.has(to));
  return `a partition separates ${processNamesOf([...side])} from the others`;
}

// Tracks which members still have their disks, to tell which disks a test may wipe. A wipe is allowed only if no
// membership change is pending, and the members with intact disks still form quorums.

export class VoterTracker {
  /** The latest configuration that any node reported; null before there is one. */
  newestConfiguration: MemberConfiguration | null = null;
  #founding: MemberConfiguration | null = null;
  /** Changes that were requested and not answered, by session and sequence number. */
  readonly #pendingChanges = new Set<string>();
  #hasAnswered = false;

  /** Creates the tracker. `hasDisk(node, disk)` returns whether a process of `node` currently uses `disk`. */
  constructor(
    private readonly isStandalone: boolean,
    private readonly hasDisk: (node: NodeId, disk: string) => boolean,
  ) {}

  fold(record: TraceRecord): void {
    if (record.kind !== 'step') return;
    for (const effect of record.effects) {
      if (effect.type === 'configured') this.#recordConfiguration(effect.configuration);
      else if (effect.type === 'invoke' && isMembersOperation(effect.operation))
        this.#pendingChanges.add(commandKeyOf(effect));
      else if (effect.type === 'respond') {
        this.#hasAnswered = true;
        this.#pendingChanges.delete(commandKeyOf(effect));
      }
    }
  }

  get isChanging(): boolean {
    return this.#pendingChanges.size > 0;
  }

  /** Members that no longer have the disk with which they were added. */
  get membersWithoutDisk(): readonly NodeId[] {
    const { newestConfiguration } = this;
    return newestConfiguration === null
      ? []
      : newestConfiguration.members.filter((member) => !this.#hasItsDisk(member)).map(({ node }) => node);
  }

  /** Whether the test may wipe this node's disk now. The other members must still be able to form the quorums. */
  mayLoseDisk(node: NodeId): boolean {
    const { newestConfiguration } = this;
    if (newestConfiguration === null || !this.#hasAnswered || this.isChanging) return false;
    const { members, quorums } = newestConfiguration;
    const standing = members.filter((member) => member.node !== node && this.#hasItsDisk(member));
    if (standing.length < Math.max(quorums.phase1, quorums.phase2)) return false;
    // With a supervisor, the wipe is safe: the supervisor bars the wiped node from voting.
    if (!this.isStandalone) return true;
    // Without a supervisor, nothing stops the initial members from bootstrapping a second log once they are all wiped.
    // So one initial member must keep its disk.
    return this.#founding?.members.some((member) => member.node !== node && this.#hasItsDisk(member)) === true;
  }

  /**
   * Whether the cluster can continue if the nodes in `gone` stop for good. Always false during a membership change,
   * which may need quorums of both the old and the new members.
   */
  canContinueWithout(gone: readonly NodeId[]): boolean {
    const { newestConfiguration } = this;
    if (newestConfiguration === null || !this.#hasAnswered || this.isChanging) return false;
    const { members, quorums } = newestConfiguration;
    const standing = members.filter((member) => !gone.includes(member.node) && this.#hasItsDisk(member));
    return standing.length >= Math.max(quorums.phase1, quorums.phase2);
  }

  #hasItsDisk({ node, disk }: { readonly node: NodeId; readonly disk: string }): boolean {
    return this.hasDisk(node, disk);
  }

  #recordConfiguration(configuration: MemberConfiguration): void {
    if (configuration.number === 0) this.#founding ??= configuration;
    if (this.newestConfiguration === null || configuration.number > this.newestConfiguration.number)
      this.newestConfiguration = configuration;
  }
}

const commandKeyOf = ({ session, sequence }: { readonly session: number; readonly sequence: number }): string =>
  `${session}.${sequence}`;
