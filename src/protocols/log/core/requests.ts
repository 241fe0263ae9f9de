/**
 * Client requests. This file has three sections: commands, reads, and forwarding to the leader.
 *
 * The leader answers an already executed command with its stored result, drops a duplicate of a command that is queued
 * or in flight, and queues the rest. For speed, queued commands stay encoded instead of becoming objects.
 */
import { addNumber } from '../../slots/core/ranges.js';
import { type Ballot, isSameBallot, maxSlot, type NodeId, type Slot } from '../../../paxos/ballot.js';
import { type Effect, send } from '../../../paxos/effect.js';
import { batchLengthMax, type CommandArrays, formatAnswer, parseCommands } from '../../../paxos/encoding/command.js';
import {
  isRead,
  readState,
  resultOf,
  resultOfEndedSession,
  addAnswer,
  type AnswersBySession,
  sendAnswers,
} from './state-machine.js';
import { answerChangeWhenSafe } from './membership/membership-change.js';
import { proposeNext, enqueue } from './leader.js';
import { sendHeartbeats } from './election.js';
import { addDiskIds, firstSlotOfChange, isMembersOperationIn } from './membership/membership.js';
import type { LogMessage } from '../../../paxos/message.js';
import {
  currentConfiguration,
  ignoreMessage,
  type Replica,
  type ClientSession,
  type Leader,
  type PendingRead,
  type RedirectedClient,
  type Scout,
  hasPromisesFor,
  knownLeader,
} from './state.js';
import { disksOfSameLog } from './membership/bootstrap.js';
import { queueLengthMax, sessionsMax } from '../../../paxos/settings/timing.js';
import { sessionCheckResult, sessionCheckSequence } from './session-check.js';
import { pendingReadsMax } from './timing.js';
import { ignored } from '../../../paxos/recorded/ignored-reasons.js';

// Commands.

export function handleCommands(
  replica: Replica,
  leader: Leader,
  from: NodeId,
  { session, commands }: LogMessage & { type: 'client-request' },
  disks: ReadonlyMap<NodeId, string>,
  effects: Effect[],
): void {
  // The parser also enforces `batchLengthMax`. A longer batch might not fit in a datagram, for example in a promise.
  const commandArrays = parseSessionCommands(commands, session);
  if (commandArrays === null) {
    ignoreMessage(effects, from, { kind: 'invalid-batch', type: 'client-request', items: 'commands' });
    return;
  }
  if (leader.queue.commandCount >= queueLengthMax) return; // A command that is dropped here is resent by its client.
  rememberClient(leader, session, from);
  const known = leader.sessions.get(session);
  if (known === undefined) throw new Error(`session ${session} is unknown`);
  const answers: AnswersBySession = new Map();
  answerOrEnqueue(replica, leader, known, { sessionId: session, text: commands, commandArrays }, disks, answers);
  sendAnswers(leader.sessions, answers, effects);
  proposeNext(replica, effects);
  // A pending membership change waits for replies to the next heartbeat. We send that heartbeat now, to save time.
  if ((leader.pendingChange?.heartbeatNonce ?? 0) > leader.nonce) sendHeartbeats(replica, leader, effects);
}

/** Records the node to which the results of this session are sent. */
function rememberClient({ sessions }: Leader, session: number, clientNode: NodeId): void {
  const known = sessions.get(session);
  if (known !== undefined) {
    known.clientNode = clientNode;
    return;
  }
  const [oldest] = sessions.keys();
  if (sessions.size >= sessionsMax && oldest !== undefined) sessions.delete(oldest);
  sessions.set(session, { clientNode, receivedSequenceRanges: [] });
}

/**
 * Parses the commands of a request. Returns null if the text is malformed or too long, or if a command belongs to
 * another session. The leader must check this before proposing, because one malformed request would invalidate the
 * slot's whole batch.
 */
function parseSessionCommands(text: string, session: number): CommandArrays | null {
  const row = text.length > batchLengthMax ? null : parseCommands(text);
  for (let index = 0; index < (row?.count ?? 0); index++) if (row?.sessions[index] !== session) return null;
  return row;
}

/**
 * Handles the commands of one request: answers those that were already executed, and queues the new ones. Consecutive
 * new commands share one queue entry. A membership change goes to `pendingChange` instead.
 */
function answerOrEnqueue(
  replica: Replica,
  leader: Leader,
  session: ClientSession,
  {
    sessionId,
    text,
    commandArrays,
  }: { readonly sessionId: number; readonly text: string; readonly commandArrays: CommandArrays },
  disks: ReadonlyMap<NodeId, string>,
  answers: AnswersBySession,
): void {
  const { learner, logSettings } = replica;
  const { queue } = leader;
  let first = 0;
  let count = 0;
  const flush = (end: number): void => {
    if (count > 0) enqueue(queue, text.slice(first, end), count);
    count = 0;
  };
  let end = 0;
  for (let index = 0; index < commandArrays.count; index++) {
    const start = end;
    end = commandArrays.operationEnds[index] ?? 0;
    const sequence = commandArrays.sequences[index] ?? 0;
    const acknowledgedUpTo = commandArrays.acknowledgedUpTo[index] ?? 0;
    const operationAt = commandArrays.operationStarts[index] ?? 0;
    if ((session.receivedSequenceRanges[1] ?? sequence) <= acknowledgedUpTo)
      dropAcknowledgedRanges(session.receivedSequenceRanges, acknowledgedUpTo);
    const { executor } = learner;
    const result =
      resultOf(executor, sessionId, sequence) ??
      resultOfEndedSession(executor, sessionId, { text, start: operationAt, end });
    const isChange = isMembersOperationIn(text, operationAt, end);
    const operation = isChange ? text.slice(operationAt, end) : '';
    if (result !== null && isChange) {
      answerChangeWhenSafe(replica, leader, { session: sessionId, sequence, operation, result }, answers);
    } else if (result !== null) addAnswer(answers, sessionId, sequence, result);
    const isNew = result === null && !isChange && addNumber(session.receivedSequenceRanges, sequence);
    if (!isNew || count >= logSettings.batchMax) flush(start);
    if (result === null && isChange) {
      // `add 3` becomes `add 3:DISK`. The leader looks up the disk id, so that all replicas add the same disk.
      const named = addDiskIds(operation, disksOfSameLog(replica, disks));
      leader.pendingChange ??= {
        command: { session: sessionId, sequence, acknowledgedUpTo, operation: named },
        heartbeatNonce: null,
      };
    }
    if (!isNew) continue;
    if (count === 0) first = start;
    count++;
  }
  flush(text.length);
}

/**
 * Forgets ranges of sequence numbers up to `acknowledgedUpTo`. The client has those results, so it will not resend the
 * commands.
 */
function dropAcknowledgedRanges(ranges: number[], acknowledgedUpTo: number): void {
  let over = 0;
  while ((ranges[over + 1] ?? Number.POSITIVE_INFINITY) <= acknowledgedUpTo) over += 2;
  ranges.splice(0, over);
}

// Linearizable reads (Raft: ReadIndex). They need no slot and no lease. The leader handles a read in three steps:
// 1. It computes the read index: one above the highest slot that it has proposed, applied or seen in a promise. Slots
//    that look undecided count too, because an earlier leader may have decided them.
// 2. It sends heartbeats, to check that no newer leader was elected before the read arrived. A member confirms only if
//    it has promised no higher ballot. The leader waits until every phase-1 quorum includes a member that confirmed.
// 3. It waits until it has applied all slots below the read index, and answers.

/**
 * Queues a read until the next round of heartbeats confirms that we still lead. That round starts now if no earlier
 * read is waiting. Otherwise `serveReads` starts it later.
 */
export function handleRead(
  replica: Replica,
  leader: Leader,
  scout: Scout,
  replyTo: NodeId,
  { session, sequence, operation }: LogMessage & { type: 'read' },
  effects: Effect[],
): void {
  if (sequence !== sessionCheckSequence && !isRead(replica.learner.executor, operation)) {
    effects.push(ignored(replyTo, { kind: 'not-a-read', sequence, operation }));
    return;
  }
  const { pendingReads } = leader;
  if (pendingReads.length >= pendingReadsMax) return;
  pendingReads.push({
    session,
    sequence,
    operation,
    replyTo,
    readIndex: readIndex(replica, leader, scout),
    nonce: leader.nonce + 1,
  });
  if (pendingReads[0]?.nonce === leader.nonce + 1) sendHeartbeats(replica, leader, effects);
}

/** Returns the read index. A read that arrives now must wait until all slots below this index are applied. */
function readIndex({ bugs, learner }: Replica, leader: Leader, scout: Scout): Slot {
  if (bugs.has('reads-below-decided')) return learner.appliedBelow;
  return Math.max(scout.endSlot, scout.compactedBelow, learner.appliedBelow, leader.nextSlot) as Slot;
}

/**
 * Answers the reads that are ready, oldest first. Starts the next round of heartbeats if the remaining reads need one.
 * Each result goes to the node that sent the read: the client, or a replica that forwards for the client.
 */
export function serveReads(replica: Replica, effects: Effect[]): void {
  const { leader, scout, learner } = replica;
  if (leader === null || scout === null || leader.pendingReads.length === 0) return;
  const answersTo = new Map<NodeId, AnswersBySession>();
  let served = 0;
  for (const read of leader.pendingReads) {
    if (!isLeadershipConfirmed(replica, leader, scout, read)) break;
    const { session, sequence, replyTo } = read;
    const answers: AnswersBySession = answersTo.get(replyTo) ?? new Map();
    answersTo.set(replyTo, answers);
    if (sequence === sessionCheckSequence) {
      addAnswer(answers, session, sequence, sessionCheckResult(session, isSessionTaken(replica, leader, session)));
    } else {
      addAnswer(answers, session, sequence, readState(learner.executor, read.operation));
      effects.push({ type: 'read-served', session, sequence, index: learner.appliedBelow });
    }
    served++;
  }
  leader.pendingReads.splice(0, served);
  for (const [to, answers] of answersTo) {
    for (const [session, texts] of answers) {
      for (const text of texts) effects.push(send([to], { type: 'client-reply', session, answers: text }));
    }
  }
  const next = leader.pendingReads[0];
  if (served > 0 && next !== undefined && next.nonce > leader.nonce) sendHeartbeats(replica, leader, effects);
}

/** Whether a command of this session was executed, or has reached this leader (see session-check.ts). */
const isSessionTaken = ({ learner: { executor } }: Replica, leader: Leader, session: number): boolean =>
  executor.sessions.has(session) || executor.endedSessions.has(session) || leader.sessions.has(session);

/**
 * Whether the leader may answer a read. The answer must reflect every write that completed before the read arrived.
 *
 * Writes complete in slot order. So we only have to check that our first unapplied slot was undecided when the read
 * arrived.
 */
function isLeadershipConfirmed(replica: Replica, leader: Leader, scout: Scout, read: PendingRead): boolean {
  const { learner, bugs } = replica;
  // After a membership change, the leader collects promises from the new members, possibly while the read waits. Those
  // promises may reveal values that an earlier leader decided. So the read also waits for every reported slot.
  const index = bugs.has('reads-below-decided') ? read.readIndex : maxSlot(read.readIndex, scout.endSlot);
  // The current members vote on our first unapplied slot. Asking them is enough, even during a membership change.
  const configuration = currentConfiguration(replica);
  if (
    // Wait for every slot that we proposed before the read arrived. Our own ballot may have decided those slots.
    learner.appliedBelow < index ||
    configuration === null ||
    // A lower ballot may have decided our first unapplied slot. A quorum of promises would reveal the value.
    !hasPromisesFor(scout, configuration, learner.appliedBelow)
  )
    return false;
  // A higher ballot may have decided the slot, too. To rule that out, members must confirm a heartbeat that we sent
  // after the read arrived.
  const { members, quorums } = configuration;
  let confirming = 0;
  for (const { seat } of members) if ((leader.ackedRound.get(seat) ?? 0) >= read.nonce) confirming++;
  // A member that confirms our heartbeat has not helped to elect a newer leader. Example: an election needs 4 of 5
  // members. After 2 confirmations only 3 members are left, and 3 cannot have elected anyone.
  return confirming > members.length - quorums.phase1;
}

// Forwarding. A follower normally redirects a client to the leader. A client that cannot reach the leader sends its
// requests to the follower again. After a few timer ticks of this, the follower answers the commands that it has
// applied. For the rest, it acts as a proxy between client and leader. It keeps sending redirects, too, so that the
// client switches once the leader is reachable.

/**
 * A follower counts the timer ticks in which a client asked it. Once the count exceeds this limit, the follower does
 * more than redirect the client.
 */
const redirectTicksBeforeForward = 3;

/** Handles a request at a replica that does not lead. */
export function redirectOrForward(
  replica: Replica,
  from: NodeId,
  message: LogMessage & { type: 'client-request' | 'read' },
  effects: Effect[],
): void {
  const leader = knownLeader(replica);
  const canForward = leader !== null && leader !== replica.self;
  const ballot = canForward ? replica.leadership.leaderBallot : null;
  const { askedTickCount, redirectTickCount } = countRequest(replica, message.session, from, ballot);
  const mayAnswer = askedTickCount > redirectTicksBeforeForward;
  if (mayAnswer && message.type === 'client-request' && answerApplied(replica, from, message, effects)) return;
  if (mayAnswer && message.type === 'read' && replica.bugs.has('follower-answers-reads'))
    answerFromOwnState(replica, from, message, effects);
  sendRedirect(from, message.session, leader, effects);
  if (canForward && redirectTickCount > redirectTicksBeforeForward) effects.push(send([leader], message));
}

/** Counts the current tick for this client. `ballot` is that of the leader to which we redirect it, if there is one. */
function countRequest(
  { redirectedClients: { clients, tick } }: Replica,
  session: number,
  client: NodeId,
  ballot: Ballot | null,
): RedirectedClient {
  const known = clients.get(session);
  const newTicks = known?.lastRedirectTick === tick ? 0 : 1;
  const counted = {
    client,
    lastRedirectTick: tick,
    askedTickCount: (known?.askedTickCount ?? 0) + newTicks,
    ballot: ballot ?? known?.ballot ?? null,
    redirectTickCount: known?.redirectTickCount ?? 0,
  };
  if (ballot !== null)
    counted.redirectTickCount = isSameBallot(known?.ballot ?? null, ballot) ? counted.redirectTickCount + newTicks : 1;
  clients.delete(session);
  clients.set(session, counted);
  const [oldest] = clients.keys();
  if (clients.size > sessionsMax && oldest !== undefined) clients.delete(oldest);
  return counted;
}

/**
 * Sends the stored results of the request's commands. Returns true if every command has one. This needs no leader: an
 * applied command is decided, and has the same result at every replica.
 *
 * A membership change that succeeded is left to the leader. Its answer also says that the removed members may be
 * switched off, and only the leader knows when that is true (`answerChangeWhenSafe`).
 */
function answerApplied(
  { learner: { executor } }: Replica,
  client: NodeId,
  { session, commands: text }: LogMessage & { type: 'client-request' },
  effects: Effect[],
): boolean {
  const commands = parseSessionCommands(text, session);
  if (commands === null) return false;
  const answers: AnswersBySession = new Map();
  let answeredCount = 0;
  for (let index = 0; index < commands.count; index++) {
    const sequence = commands.sequences[index] ?? 0;
    const start = commands.operationStarts[index] ?? 0;
    const end = commands.operationEnds[index] ?? 0;
    const result =
      resultOf(executor, session, sequence) ?? resultOfEndedSession(executor, session, { text, start, end });
    if (result === null || (isMembersOperationIn(text, start, end) && firstSlotOfChange(result) !== null)) continue;
    addAnswer(answers, session, sequence, result);
    answeredCount++;
  }
  sendAnswers(new Map([[session, { clientNode: client }]]), answers, effects);
  return answeredCount === commands.count;
}

/** Used only for the deliberate bug 'follower-answers-reads'. A follower may have missed a write. */
function answerFromOwnState(
  { learner: { executor, appliedBelow } }: Replica,
  client: NodeId,
  { session, sequence, operation }: LogMessage & { type: 'read' },
  effects: Effect[],
): void {
  if (sequence === sessionCheckSequence) return;
  const answers = formatAnswer(sequence, readState(executor, operation));
  effects.push({ type: 'read-served', session, sequence, index: appliedBelow });
  effects.push(send([client], { type: 'client-reply', session, answers }));
}

function sendRedirect(to: NodeId, session: number, leader: NodeId | null, effects: Effect[]): void {
  effects.push(send([to], { type: 'redirect', session, leader }));
}

/**
 * Passes the leader's result on to the client. If this follower has forgotten the client (after a restart, for
 * example), it drops the result, and the client resends its request.
 */
export function forwardReply(
  { redirectedClients }: Replica,
  message: LogMessage & { type: 'client-reply' },
  effects: Effect[],
): void {
  const known = redirectedClients.clients.get(message.session);
  if (known !== undefined) effects.push(send([known.client], message));
}
