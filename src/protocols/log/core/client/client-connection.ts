/**
 * The connection of a client to the leader: which replica the client sends to, when it resends, and when it tries
 * another replica.
 */
import { pushAll } from '../../../../collections/long-lists.js';
import { decreeNumber, type NodeId } from '../../../../paxos/ballot.js';
import { type Effect, send, setTimer } from '../../../../paxos/effect.js';
import type { TimerWait } from '../../../../paxos/settings/timing.js';
import { batchLengthMax, createCommandFormatter } from '../../../../paxos/encoding/command.js';
import { sessionCheckSequence } from '../session-check.js';

/**
 * Time between ticks of the resend timer. The time starts to grow after `roundsBeforeBroadcast` unanswered rounds of
 * resends.
 */
const resendTimerWait: TimerWait = { minMs: 150, maxMs: 220, growthPercent: 125, ceilingMs: 500 };
/** The client resends an operation after this many ticks. After only one, the result could still be on its way. */
const ticksBeforeResend = 2;
/** The client tries the next replica after this many rounds of resends. */
const roundsBeforeFailover = 2;
/**
 * After this many rounds of resends without any result, the client resends everything to all replicas. Before that,
 * only the first datagram of a round goes to all, so that a new leader knows who is waiting.
 */
const roundsBeforeBroadcast = 4;
/**
 * From this resend on, every second resend of a read is a command. Only the leader can answer a read, but any replica
 * can answer a command that it has applied. So the read gets through wherever a write does.
 */
const resendsBeforeReadAsCommand = 4;
/** Maximum number of datagrams in one round of resends. The limit protects a slow leader from overload. */
const resentDatagramsPerRound = 8;
/**
 * Maximum number of redirects that a client follows in one tick. Replicas that redirect to each other could otherwise
 * keep the client busy forever.
 */
const redirectsPerTickMax = 4;
/**
 * If the app has no reads, an older leader ignores the session check. So the client goes on unchecked after this many
 * rounds of resends, not counting the time in which the replicas say that they have no leader.
 */
const roundsBeforeSkippingCheck = 6;

/** A session check that the leader has not answered yet. */
type SessionCheck = { readonly read: string | null; silentRounds: number };

export type Connection = {
  readonly replicas: readonly NodeId[];
  /** Maximum number of commands in a datagram. */
  readonly batchMax: number;
  /** The replica that probably leads. */
  leader: NodeId;
  /** Whether a replica has confirmed that `leader` leads. False while it is only a guess. */
  isLeaderKnown: boolean;
  /** Number of times that the resend timer has fired (ticks). */
  tick: number;
  isTimerSet: boolean;
  /** Rounds of resends since the last result. */
  unansweredRounds: number;
  redirectsInTick: number;
  /** While this is set, the client sends the check in place of its operations (see ../session-check.ts). */
  sessionCheck: SessionCheck | null;
};

export function createConnection(replicas: readonly NodeId[], batchMax: number): Connection {
  const [leader] = replicas;
  if (leader === undefined) throw new Error('a client needs at least one replica to connect to');
  return {
    replicas,
    batchMax,
    leader,
    isLeaderKnown: false,
    tick: 0,
    isTimerSet: false,
    unansweredRounds: 0,
    redirectsInTick: 0,
    sessionCheck: null,
  };
}

/**
 * Sends the operations in the given order, each to the replica that its field `sentTo` names. Consecutive commands to
 * one replica share datagrams.
 */
export function sendOperations(
  connection: Connection,
  session: number,
  acknowledgedUpTo: number,
  operations: readonly Operation[],
  effects: Effect[],
): void {
  if (connection.sessionCheck !== null) {
    // The check goes wherever the first operation would go, and is resent and redirected in its place.
    const operation = connection.sessionCheck.read ?? 'session-check';
    const check = { type: 'read', session, sequence: sessionCheckSequence, operation } as const;
    if (operations[0]?.sequence === 1) effects.push(send([operations[0].sentTo], check));
    startRetryTimer(connection, effects);
    return;
  }
  const write = createCommandFormatter(session, acknowledgedUpTo);
  let commands = '';
  let to: readonly NodeId[] = [];
  /** The operations already appended to the string `commands`. `written[i]` ends at offset `ends[i]`. */
  const written: Operation[] = [];
  const ends: number[] = [];
  const flush = (): void => {
    if (written.length === 0) return;
    effects.push(send(to, { type: 'client-request', session, commands }));
    sliceOperationTexts(commands, written, ends);
    commands = '';
    written.length = 0;
    ends.length = 0;
  };
  for (const each of operations) {
    const { sequence, operation, isRead, sentTo: replica } = each;
    if (to[0] !== replica) flush();
    if (isRead) {
      flush();
      effects.push(send([replica], { type: 'read', session, sequence, operation }));
      continue;
    }
    const command = write(sequence, operation);
    if (written.length >= connection.batchMax || commands.length + command.length > batchLengthMax) flush();
    if (to[0] !== replica) to = [replica];
    commands += command;
    written.push(each);
    ends.push(commands.length);
  }
  flush();
  startRetryTimer(connection, effects);
}

/**
 * Saves memory by turning each operation's text into a substring of `commands`. The characters do not change. V8 stores
 * a substring as one reference, whereas a concatenated string takes many small pieces.
 */
function sliceOperationTexts(commands: string, written: readonly Operation[], ends: readonly number[]): void {
  for (let index = 0; index < written.length; index++) {
    const each = written[index];
    const end = ends[index] ?? 0;
    if (each !== undefined) each.operation = commands.slice(end - each.operation.length, end);
  }
}

/** Starts the resend timer, which runs while any operation is unanswered. */
function startRetryTimer(connection: Connection, effects: Effect[]): void {
  if (connection.isTimerSet) return;
  connection.isTimerSet = true;
  const attempt = Math.max(0, connection.unansweredRounds - roundsBeforeBroadcast);
  effects.push(setTimer({ type: 'operation-retry', attempt: connection.tick }, resendTimerWait, attempt));
}

/**
 * Treats the sender of a result as the leader. The sender may be a follower that only forwarded the result. A later
 * redirect then leads us to the real leader.
 */
export function recordReply(connection: Connection, from: NodeId): void {
  connection.leader = from;
  connection.isLeaderKnown = true;
  connection.unansweredRounds = 0;
  connection.redirectsInTick = 0;
}

/** Handles the answer to a session check. Returns the operations that have waited for it, now addressed to `from`. */
export function recordCheckReply(
  connection: Connection,
  from: NodeId,
  outstanding: OutstandingOperations,
): Operation[] {
  recordReply(connection, from);
  const waiting = [...unansweredOperations(outstanding)];
  for (const operation of waiting) setReceiver(operation, from, connection.tick);
  return waiting;
}

/**
 * Handles a redirect: the replica `from` says that `leader` leads. Returns the operations that the caller should resend
 * to `leader`, if any. A replica that names itself has just been elected, and gets all unanswered operations.
 */
export function followRedirect(
  connection: Connection,
  from: NodeId,
  leader: NodeId | null,
  outstanding: OutstandingOperations,
): Operation[] {
  if (leader === null) recordNoLeader(connection, from, outstanding);
  if (leader === null || !connection.replicas.includes(leader)) return [];
  const isElected = leader === from;
  if (isElected || connection.leader === from) connection.leader = leader;
  connection.isLeaderKnown = true;
  if (connection.redirectsInTick >= redirectsPerTickMax) return [];
  const moved = [...unansweredOperations(outstanding)].filter(({ sentTo }) => isElected || sentTo === from);
  if (moved.length === 0) return [];
  connection.redirectsInTick++;
  for (const operation of moved) setReceiver(operation, leader, connection.tick);
  return moved;
}

/**
 * Handles a replica's reply "I know no leader". Marks the operations sent to that replica as overdue. The next timer
 * tick then resends them.
 */
function recordNoLeader(connection: Connection, from: NodeId, outstanding: OutstandingOperations): void {
  if (connection.sessionCheck !== null) connection.sessionCheck.silentRounds = 0;
  for (const operation of unansweredOperations(outstanding)) {
    if (operation.sentTo === from)
      operation.sentInTick = Math.min(operation.sentInTick, connection.tick + 1 - ticksBeforeResend);
  }
}

/** Resends operations that have been unanswered for too long. Called when the timer fires. */
export function resendUnanswered(
  connection: Connection,
  session: number,
  outstanding: OutstandingOperations,
  attempt: number,
): Effect[] {
  if (attempt !== connection.tick || !connection.isTimerSet) return [];
  connection.tick++;
  connection.isTimerSet = false;
  connection.redirectsInTick = 0;
  if (outstanding.unansweredCount === 0) return [];
  const effects: Effect[] = [];
  const overdue = overdueOperations(connection, outstanding);
  if (overdue.length > 0) {
    connection.unansweredRounds++;
    const { sessionCheck } = connection;
    if (sessionCheck?.read === null && ++sessionCheck.silentRounds >= roundsBeforeSkippingCheck)
      connection.sessionCheck = null;
    if (connection.unansweredRounds % roundsBeforeFailover === 0) tryNextReplica(connection, effects);
    for (const operation of overdue) {
      setReceiver(operation, connection.leader, connection.tick);
      operation.resendCount++;
    }
    const again: Effect[] = [];
    sendOperations(connection, session, outstanding.answeredUpTo, overdue.map(asResent), again);
    const asksAll = connection.unansweredRounds >= roundsBeforeBroadcast || !connection.isLeaderKnown;
    pushAll(
      effects,
      again.map((effect, index) => (asksAll || index === 0 ? sendToAll(connection, effect) : effect)),
    );
  }
  startRetryTimer(connection, effects);
  return effects;
}

/** Returns the overdue operations, oldest first, as many as one round of resends may contain. */
function overdueOperations(connection: Connection, outstanding: OutstandingOperations): Operation[] {
  const overdue: Operation[] = [];
  let length = 0;
  for (const operation of unansweredOperations(outstanding)) {
    if (operation.sentInTick > connection.tick - ticksBeforeResend) continue;
    length += operation.isRead ? batchLengthMax / 8 : operation.operation.length + 24;
    if (overdue.length > 0 && length > batchLengthMax * resentDatagramsPerRound) break;
    overdue.push(operation);
  }
  return overdue;
}

/** Returns the operation in the form in which it is resent this time. */
function asResent(operation: Operation): Operation {
  const { isRead, resendCount } = operation;
  const isCommandNow = isRead && resendCount >= resendsBeforeReadAsCommand && resendCount % 2 === 0;
  return isCommandNow ? { ...operation, isRead: false } : operation;
}

const sendToAll = (connection: Connection, effect: Effect): Effect =>
  effect.type === 'send' ? { ...effect, to: connection.replicas } : effect;

function tryNextReplica(connection: Connection, effects: Effect[]): void {
  const from = connection.leader;
  const place = connection.replicas.indexOf(from);
  const to = connection.replicas[(place + 1) % connection.replicas.length] ?? from;
  if (to === from) return;
  connection.leader = to;
  effects.push({ type: 'failover', decree: decreeNumber(0), from, to });
}

function setReceiver(operation: Operation, to: NodeId, tickNow: number): void {
  operation.sentTo = to;
  operation.sentInTick = tickNow;
}

// The client's unanswered operations: a ring buffer by sequence number, which grows when it is full. Adding and
// removing take constant time.

/** Who asked for an operation. A number is the index of a lane, which is a scripted list of operations. */
export type Requester = number | 'load' | 'user';

export type Operation = {
  readonly sequence: number;
  operation: string;
  readonly isRead: boolean;
  readonly requester: Requester;
  /** The replica to which the operation was last sent. */
  sentTo: NodeId;
  sentInTick: number;
  /** How often the resend timer has sent the operation again. */
  resendCount: number;
};

export type OutstandingOperations = {
  /** Ring buffer of operations: sequence number n is at index n % length. The length is a power of two. */
  operationRing: (Operation | null)[];
  /** All sequence numbers up to this one are answered. */
  answeredUpTo: number;
  nextSequence: number;
  unansweredCount: number;
};

const initialRingCapacity = 64;

/**
 * A client starts no operation that is more than this many sequence numbers ahead of its oldest unanswered one. This
 * bounds the replicas' memory: while operation 100 is unanswered, they must keep all results from 100 on.
 */
const sequenceWindowMax = 16_384;

/**
 * The highest possible sequence number (messages store it as an unsigned 32-bit number). After it, a session starts no
 * more operations.
 */
const sequenceMax = 0xffff_ffff;

export function createOutstandingOperations(): OutstandingOperations {
  return {
    operationRing: new Array<Operation | null>(initialRingCapacity).fill(null),
    answeredUpTo: 0,
    nextSequence: 1,
    unansweredCount: 0,
  };
}

export const mayAddOperation = ({ answeredUpTo, nextSequence }: OutstandingOperations): boolean =>
  nextSequence - answeredUpTo <= sequenceWindowMax && nextSequence <= sequenceMax;

export function addOperation(
  outstanding: OutstandingOperations,
  operation: Pick<Operation, 'operation' | 'isRead' | 'requester' | 'sentTo' | 'sentInTick'>,
): Operation {
  if (outstanding.nextSequence - outstanding.answeredUpTo > outstanding.operationRing.length) growRing(outstanding);
  const { operation: text, isRead, requester, sentTo, sentInTick } = operation;
  const added = {
    sequence: outstanding.nextSequence++,
    operation: text,
    isRead,
    requester,
    sentTo,
    sentInTick,
    resendCount: 0,
  };
  outstanding.operationRing[added.sequence & (outstanding.operationRing.length - 1)] = added;
  outstanding.unansweredCount++;
  return added;
}

function growRing(outstanding: OutstandingOperations): void {
  const old = outstanding.operationRing;
  const larger = new Array<Operation | null>(old.length * 2).fill(null);
  for (const operation of old) if (operation !== null) larger[operation.sequence & (larger.length - 1)] = operation;
  outstanding.operationRing = larger;
}

/** Removes an operation and returns it. Returns null if it was already answered. */
export function completeOperation(outstanding: OutstandingOperations, sequence: number): Operation | null {
  const { operationRing } = outstanding;
  const operation = operationRing[sequence & (operationRing.length - 1)] ?? null;
  if (operation === null || operation.sequence !== sequence) return null;
  operationRing[sequence & (operationRing.length - 1)] = null;
  outstanding.unansweredCount--;
  while (
    outstanding.answeredUpTo + 1 < outstanding.nextSequence &&
    !operationRing[(outstanding.answeredUpTo + 1) & (operationRing.length - 1)]
  ) {
    outstanding.answeredUpTo++;
  }
  return operation;
}

/** Yields the unanswered operations in order of sequence number. */
function* unansweredOperations({
  operationRing,
  answeredUpTo,
  nextSequence,
}: OutstandingOperations): Generator<Operation> {
  for (let sequence = answeredUpTo + 1; sequence < nextSequence; sequence++) {
    const operation = operationRing[sequence & (operationRing.length - 1)];
    if (operation) yield operation;
  }
}
