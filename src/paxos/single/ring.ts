/**
 * The ring election of Chang and Roberts (1979), extended to tolerate crashes. A node resends each token until its
 * neighbour acknowledges it, and skips a neighbour that stays silent. An election without a winner is repeated with a
 * higher number.
 *
 * The winner only announces which nodes are proposers, acceptors and learners; the cluster layout has fixed these roles
 * already. No rule of Paxos depends on the election.
 */
import type { NodeId } from '../ballot.js';
import { type Effect, send, setTimer, type Timer } from '../effect.js';
import type { ElectionMessage, RoleLists } from '../message.js';
import { singleDecreeTimerWaits, roleMessageSendsMax, startMessageSendsMax, tokenSendsMax } from './timing.js';
import { allNodes, type ClusterLayout, consensusNodes } from '../configuration.js';

type Token = ElectionMessage & { type: 'token' };

export type RingElection = {
  readonly self: NodeId;
  /** All nodes of the ring, ascending. Each one passes tokens to the next. */
  readonly nodes: readonly NodeId[];
  election: number;
  /**
   * Idle: the node has not taken part in this election. Red: its own token is travelling. Black: it has passed on the
   * token of a higher candidate.
   */
  candidateState: 'idle' | 'red' | 'black';
  /** Candidates whose token has arrived in this election. A second copy of a token is ignored. */
  readonly seenCandidates: Set<NodeId>;
  /** Tokens that the next node has not acknowledged, by candidate. */
  readonly unacknowledgedTokens: Map<NodeId, { readonly token: Token; to: NodeId }>;
  electionMessageCount: number;
  /** Neighbours that do not answer. When a message from such a node arrives, the node is removed from this set. */
  readonly suspectedNodes: Set<NodeId>;
};

export function createRing(self: NodeId, nodes: readonly NodeId[]): RingElection {
  return {
    self,
    nodes,
    election: 0,
    candidateState: 'idle',
    seenCandidates: new Set(),
    unacknowledgedTokens: new Map(),
    electionMessageCount: 0,
    suspectedNodes: new Set(),
  };
}

/** Starts an election with a new number. This node becomes a candidate (state 'red') and sends its own token. */
export function startElection(ring: RingElection): Effect[] {
  joinElection(ring, ring.election + 1);
  return [...sendOwnToken(ring), setSilenceTimer(ring)];
}

/** Sets the timer that notices a stalled election. */
export function setSilenceTimer(ring: RingElection): Effect {
  const { election, electionMessageCount } = ring;
  return setTimer(
    { type: 'election-silence', election, heard: electionMessageCount },
    singleDecreeTimerWaits.electionSilence,
    election - 1,
  );
}

/**
 * Starts another election if no election message has arrived since the timer was set. The silence suggests a crash,
 * either of the winner or of a node that held a token.
 */
export function handleSilenceTimer(ring: RingElection, timer: Timer & { type: 'election-silence' }): Effect[] {
  // This timer is for an earlier election. The current one has a timer of its own.
  if (timer.election !== ring.election) return [];
  return timer.heard === ring.electionMessageCount ? startElection(ring) : [setSilenceTimer(ring)];
}

/** Counts an election message as a sign of progress. This includes the winner's messages that announce the roles. */
export function recordElectionMessage(ring: RingElection): void {
  ring.electionMessageCount++;
}

export function stepRing(
  ring: RingElection,
  from: NodeId,
  message: Token | (ElectionMessage & { type: 'token-ack' }),
): Effect[] {
  ring.suspectedNodes.delete(from);
  recordElectionMessage(ring);
  const { election, candidate } = message;
  if (message.type === 'token-ack') {
    if (election === ring.election) ring.unacknowledgedTokens.delete(candidate);
    return [];
  }
  const acknowledgement = send([from], { type: 'token-ack', election, candidate });
  return [acknowledgement, ...forwardToken(ring, message)];
}

/**
 * Resends a token, and skips the neighbour after several attempts. Ignores tokens that were acknowledged or belong to
 * an earlier election.
 */
export function handleTokenTimer(ring: RingElection, timer: Timer & { type: 'token-resend' }): Effect[] {
  const waiting = ring.unacknowledgedTokens.get(timer.candidate);
  if (timer.election !== ring.election || waiting === undefined) return [];
  const attempt = timer.attempt + 1;
  if (attempt < tokenSendsMax) {
    return [send([waiting.to], waiting.token), resendTimer(waiting.token, attempt)];
  }
  ring.suspectedNodes.add(waiting.to);
  ring.unacknowledgedTokens.delete(timer.candidate);
  return [{ type: 'suspect', node: waiting.to }, ...sendTokenToNext(ring, waiting.token)];
}

function forwardToken(ring: RingElection, token: Token): Effect[] {
  if (token.election < ring.election) return []; // The token belongs to an earlier election.
  const effects: Effect[] = [];
  if (token.election > ring.election) {
    joinElection(ring, token.election);
    effects.push(setSilenceTimer(ring));
  }
  if (ring.seenCandidates.has(token.candidate) && token.candidate !== ring.self) return effects;
  ring.seenCandidates.add(token.candidate);
  if (token.candidate === ring.self) return [...effects, ...winElection(ring)];
  // Every node that learns of an election sends its own token around the ring, even if it has seen a higher one. This
  // helps if the highest candidate cannot receive messages, and so would never see its token return. Its neighbour then
  // skips it, and a lower candidate's token can complete the circle.
  if (ring.candidateState === 'idle') effects.push(...sendOwnToken(ring));
  if (token.candidate < ring.self) return effects;
  ring.candidateState = 'black';
  if (token.hops >= 2 * ring.nodes.length) return effects; // The token has circled twice, so its candidate has crashed.
  return [...effects, ...sendTokenToNext(ring, { ...token, hops: token.hops + 1 })];
}

function winElection(ring: RingElection): Effect[] {
  // If this node is idle, the token is left over from before its restart.
  if (ring.candidateState === 'idle') return [];
  return [{ type: 'elected', election: ring.election }];
}

function sendOwnToken(ring: RingElection): Effect[] {
  ring.candidateState = 'red';
  return sendTokenToNext(ring, { type: 'token', election: ring.election, candidate: ring.self, hops: 1 });
}

/** Sends a token to the next node that is not suspected. A node that is alone wins its own election. */
function sendTokenToNext(ring: RingElection, token: Token): Effect[] {
  const to = nextUnsuspectedNode(ring);
  if (to === ring.self) return token.candidate === ring.self ? winElection(ring) : [];
  ring.unacknowledgedTokens.set(token.candidate, { token, to });
  return [send([to], token), resendTimer(token, 0)];
}

const resendTimer = ({ election, candidate }: Token, attempt: number): Effect =>
  setTimer({ type: 'token-resend', election, candidate, attempt }, singleDecreeTimerWaits.tokenResend, attempt);

function nextUnsuspectedNode(ring: RingElection): NodeId {
  const place = ring.nodes.indexOf(ring.self);
  const others = [...ring.nodes.slice(place + 1), ...ring.nodes.slice(0, place)];
  return others.find((node) => !ring.suspectedNodes.has(node)) ?? ring.self;
}

function joinElection(ring: RingElection, election: number): void {
  ring.election = election;
  ring.candidateState = 'idle';
  ring.seenCandidates.clear();
  ring.unacknowledgedTokens.clear();
}

// Announcing the roles. The elected node first tells each node its role, then sends START with all role lists to
// everyone. Nodes ignore lists that differ from their own layout. Both messages are resent until they are acknowledged.
// START is also sent to any node that asks for it.

type AnnouncementMessage = Exclude<ElectionMessage, { type: 'token' | 'token-ack' }>;

export type RoleAnnouncement = {
  readonly self: NodeId;
  readonly roles: RoleLists;
  readonly ringPeers: readonly NodeId[];
  /** All other nodes, including clients. */
  readonly allPeers: readonly NodeId[];
  /** The announcement that this node is sending. Null unless this node was elected. */
  currentAnnouncement: {
    readonly election: number;
    phase: 'role' | 'start';
    readonly acknowledgedBy: Set<NodeId>;
  } | null;
  /** The election number and the winner, from the first START message. Null before it arrives. */
  electionResult: { readonly election: number; readonly leader: NodeId } | null;
};

export function createAnnouncement(self: NodeId, configuration: ClusterLayout): RoleAnnouncement {
  const { proposers, acceptors, learners } = configuration;
  return {
    self,
    roles: { proposers, acceptors, learners },
    ringPeers: consensusNodes(configuration).filter((node) => node !== self),
    allPeers: allNodes(configuration).filter((node) => node !== self),
    currentAnnouncement: null,
    electionResult: null,
  };
}

/** Announces the roles after this node was elected. It tells each node its role, and then sends START. */
export function announceRoles(announcement: RoleAnnouncement, election: number): Effect[] {
  if (announcement.currentAnnouncement?.election === election) return [];
  announcement.currentAnnouncement = { election, phase: 'role', acknowledgedBy: new Set() };
  return announcement.ringPeers.length === 0 ? sendStartMessage(announcement) : sendAnnouncement(announcement, 0);
}

export function stepAnnouncement(announcement: RoleAnnouncement, from: NodeId, message: AnnouncementMessage): Effect[] {
  const { currentAnnouncement, roles, electionResult } = announcement;
  switch (message.type) {
    case 'role':
    case 'start':
      if (!areSameRoles(message.roles, roles)) return [ignoreWrongRoles(from, message.type)];
      return message.type === 'role'
        ? [send([from], { type: 'role-ack', election: message.election })]
        : handleStartMessage(announcement, from, message.election, message.leader);
    case 'role-ack':
    case 'start-ack': {
      const about = message.type === 'role-ack' ? 'role' : 'start';
      if (
        currentAnnouncement === null ||
        currentAnnouncement.phase !== about ||
        message.election !== currentAnnouncement.election
      )
        return [];
      currentAnnouncement.acknowledgedBy.add(from);
      return about === 'role' && unacknowledgedNodes(announcement).length === 0 ? sendStartMessage(announcement) : [];
    }
    case 'start-query':
      if (electionResult === null) return [];
      return [send([from], { type: 'start', ...electionResult, roles })];
  }
}

export function handleAnnouncementTimer(
  announcement: RoleAnnouncement,
  timer: Timer & { type: 'announce-resend' },
): Effect[] {
  const { currentAnnouncement } = announcement;
  if (
    currentAnnouncement === null ||
    currentAnnouncement.election !== timer.election ||
    currentAnnouncement.phase !== timer.saying
  )
    return [];
  const attempt = timer.attempt + 1;
  if (unacknowledgedNodes(announcement).length === 0) return [];
  const sendsMax = currentAnnouncement.phase === 'role' ? roleMessageSendsMax : startMessageSendsMax;
  if (attempt < sendsMax) return sendAnnouncement(announcement, attempt);
  // Stops waiting for silent nodes. A crashed node will ask for the election result when it restarts.
  return currentAnnouncement.phase === 'role' ? sendStartMessage(announcement) : [];
}

/** Asks one node after another for the START message. */
export function requestStartMessage(announcement: RoleAnnouncement, attempt: number): Effect[] {
  if (announcement.electionResult !== null) return [];
  const { ringPeers, self } = announcement;
  const asked = ringPeers[(self + attempt) % ringPeers.length];
  if (asked === undefined) return [];
  const again = setTimer({ type: 'start-query', attempt: attempt + 1 }, singleDecreeTimerWaits.startQuery, attempt);
  return [send([asked], { type: 'start-query' }), again];
}

/** Sets the timer after which a node first asks for the START message. */
export const setStartQueryTimer = (): Effect =>
  setTimer({ type: 'start-query', attempt: 0 }, singleDecreeTimerWaits.startQuery, 0);

function handleStartMessage(announcement: RoleAnnouncement, from: NodeId, election: number, leader: NodeId): Effect[] {
  const acknowledgement = send([from], { type: 'start-ack', election });
  if (announcement.electionResult !== null) return [acknowledgement];
  announcement.electionResult = { election, leader };
  return [{ type: 'started', election, leader }, acknowledgement];
}

function sendStartMessage(announcement: RoleAnnouncement): Effect[] {
  const { currentAnnouncement, self } = announcement;
  if (currentAnnouncement === null) throw new Error('START without an office');
  announcement.currentAnnouncement = {
    election: currentAnnouncement.election,
    phase: 'start',
    acknowledgedBy: new Set(),
  };
  const effects = sendAnnouncement(announcement, 0);
  if (announcement.electionResult !== null) return effects;
  announcement.electionResult = { election: currentAnnouncement.election, leader: self };
  return [{ type: 'started', ...announcement.electionResult }, ...effects];
}

function sendAnnouncement(announcement: RoleAnnouncement, attempt: number): Effect[] {
  const { currentAnnouncement, self, roles } = announcement;
  if (currentAnnouncement === null) throw new Error('an announcement without an office');
  const { election, phase } = currentAnnouncement;
  const timer: Timer = { type: 'announce-resend', election, saying: phase, attempt };
  return [
    send(unacknowledgedNodes(announcement), { type: phase, election, leader: self, roles }),
    setTimer(timer, singleDecreeTimerWaits.announceResend, attempt),
  ];
}

function unacknowledgedNodes(announcement: RoleAnnouncement): readonly NodeId[] {
  const { currentAnnouncement, ringPeers, allPeers } = announcement;
  if (currentAnnouncement === null) return [];
  const receivers = currentAnnouncement.phase === 'role' ? ringPeers : allPeers;
  return receivers.filter((node) => !currentAnnouncement.acknowledgedBy.has(node));
}

function ignoreWrongRoles(from: NodeId, type: 'role' | 'start'): Effect {
  const name = type === 'role' ? 'role assignment' : 'START';
  return { type: 'ignored', from, reason: `a ${name} whose lists are not those of this configuration` };
}

function areSameRoles(a: RoleLists, b: RoleLists): boolean {
  return (
    areSameLists(a.proposers, b.proposers) &&
    areSameLists(a.acceptors, b.acceptors) &&
    areSameLists(a.learners, b.learners)
  );
}

function areSameLists(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((id, index) => id === b[index]);
}
