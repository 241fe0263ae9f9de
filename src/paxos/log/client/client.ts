/**
 * Client of a replicated log. Operations (commands and reads) come from a workload or from users. Each operation gets a
 * sequence number in the client's session and is resent until it is answered.
 */
import type { NodeId } from '../../ballot.js';
import { type Effect, type Input, unreachable } from '../../effect.js';
import type { Message } from '../../message.js';
import type { AppName } from '../../settings/app.js';
import { customApp } from '../apps/custom.js';
import { type RunningApp, startApp, endSessionCommand } from '../state-machine.js';
import {
  addOperation,
  completeOperation,
  type Connection,
  createConnection,
  createOutstandingOperations,
  followRedirect,
  mayAddOperation,
  type Operation,
  type OutstandingOperations,
  recordReply,
  type Requester,
  resendUnanswered,
  sendOperations,
} from './client-connection.js';
import {
  operationLengthMax,
  createAnswerPosition,
  moveToNextAnswer,
  isAnswersText,
  resultAt,
} from '../../encoding/command.js';
import { isMembersOperation, parseMembershipChange, withNodeNumbers } from '../membership/membership.js';
import type { Workload } from '../../settings/workload.js';
import { formatBase36 } from '../../encoding/base-36.js';
import { detachedCopy } from '../apps/words.js';
import { trueSentences } from '../../machine-options.js';

type LogClientOptions = {
  readonly self: NodeId;
  /** All replicas, including those that are not members yet. */
  readonly replicas: readonly NodeId[];
  readonly app: AppName;
  readonly workload: Workload | null;
  /** Delay before the workload starts, in milliseconds at full speed (no slow motion). */
  readonly startDelayMs: number;
  /** Maximum number of commands in one datagram. */
  readonly batchMax: number;
};

/** A requested operation that has not started yet. */
type PendingRequest = { readonly operation: string; readonly requester: Requester; readonly replica: NodeId | null };

type Lane = { readonly operations: readonly string[]; nextOperationIndex: number; isTimerPending: boolean };

export type LogClient = {
  readonly options: LogClientOptions;
  /** The replicated state machine (such as kv or chat). The client uses it only to tell reads from commands. */
  readonly app: RunningApp;
  readonly connection: Connection;
  outstanding: OutstandingOperations;
  /**
   * The session id. It is chosen at random at each start, so that the client can ignore replies from before a restart.
   */
  session: number;
  /** Whether the user has ended the session. No operation can start after that. */
  hasSessionEnded: boolean;
  readonly pendingRequests: PendingRequest[];
  workload: Workload | null;
  lanes: Lane[];
  /** How many operations the generated load has started. */
  startedLoadOperations: number;
  unansweredLoadOperations: number;
};

export function createLogClient(options: LogClientOptions): LogClient {
  return {
    options,
    app: startApp(options.app, null),
    connection: createConnection(options.replicas, options.batchMax),
    outstanding: createOutstandingOperations(),
    session: 0,
    hasSessionEnded: false,
    pendingRequests: [],
    workload: null,
    lanes: [],
    startedLoadOperations: 0,
    unansweredLoadOperations: 0,
  };
}

export function stepLogClient(client: LogClient, input: Input): Effect[] {
  switch (input.type) {
    case 'boot':
      client.session = input.session;
      return startWorkload(client, client.options.workload, client.options.startDelayMs);
    case 'load':
      return startWorkload(client, input.workload, 0);
    case 'propose':
      return addUserRequest(client, input.value, input.proposer);
    case 'message':
      return handleMessage(client, input.from, input.message);
    case 'timer':
      if (input.timer.type === 'lane-due') return handleLaneTimer(client, input.timer.lane);
      if (input.timer.type !== 'operation-retry') return [];
      return resendUnanswered(client.connection, client.session, client.outstanding, input.timer.attempt);
    case 'open-decree':
    case 'plan-value':
    case 'act':
      return [];
    default:
      return unreachable(input);
  }
}

/** Starts a workload. Unanswered operations of the previous workload are still resent. */
function startWorkload(client: LogClient, workload: Workload | null, afterMs: number): Effect[] {
  if (client.hasSessionEnded) return [];
  client.workload = workload;
  client.lanes = [];
  client.startedLoadOperations = 0;
  if (workload === null) return [];
  if (workload.type === 'load' && afterMs === 0) return startOperations(client);
  if (workload.type === 'load') {
    return [{ type: 'set-timer', timer: { type: 'lane-due', lane: 0 }, minMs: afterMs, maxMs: afterMs }];
  }
  client.lanes = workload.lanes.map((operations) => ({ operations, nextOperationIndex: 0, isTimerPending: false }));
  return client.lanes.flatMap((_, lane) => scheduleLane(client, lane, afterMs));
}

function scheduleLane(client: LogClient, lane: number, afterMs: number): Effect[] {
  const { workload } = client;
  const laneState = client.lanes[lane];
  if (
    laneState === undefined ||
    workload?.type !== 'lanes' ||
    laneState.nextOperationIndex >= laneState.operations.length
  )
    return [];
  laneState.isTimerPending = true;
  const { pauseMinMs, pauseMaxMs } = workload;
  const timer = { type: 'lane-due', lane } as const;
  return [{ type: 'set-timer', timer, minMs: afterMs + pauseMinMs, maxMs: afterMs + pauseMaxMs }];
}

/**
 * Ends a lane's pause and starts its next operation. A lane is a scripted list of operations, with pauses in between.
 *
 * A stale timer from an earlier pause is harmless: it only ends the current pause early.
 */
function handleLaneTimer(client: LogClient, lane: number): Effect[] {
  const laneState = client.lanes[lane];
  if (laneState === undefined) return startOperations(client);
  const operation = laneState.operations[laneState.nextOperationIndex];
  if (!laneState.isTimerPending || operation === undefined) return [];
  laneState.isTimerPending = false;
  laneState.nextOperationIndex++;
  client.pendingRequests.push({ operation: asChatMessage(client, operation), requester: lane, replica: null });
  return startOperations(client);
}

/** Returns the first node that a `members add` operation names but that is missing from `replicas`, or null. */
function unknownNodeToAdd(operation: string, replicas: readonly NodeId[]): NodeId | null {
  const asked = isMembersOperation(operation) ? parseMembershipChange(operation) : null;
  if (asked?.ok !== true) return null;
  return asked.change.add.find(({ node }) => !replicas.includes(node))?.node ?? null;
}

/**
 * A chat message such as "members are welcome" looks like a malformed membership change, which replicas reject. So we
 * turn the message into the explicit chat command "say members are welcome".
 *
 * We cannot fix this in the replicas, because all versions of paxos-tui must execute a command identically.
 */
function asChatMessage({ options }: LogClient, operation: string): string {
  const isText = options.app === 'chat' && isMembersOperation(operation) && !parseMembershipChange(operation).ok;
  return isText ? `say ${operation}` : operation;
}

function addUserRequest(client: LogClient, text: string, replica: NodeId | null): Effect[] {
  // Control characters could break the line, and unpaired surrogates have no UTF-8 encoding. Both become spaces.
  const forbiddenCharacters = client.options.app === 'chat' ? /[^\P{Cc}\t]|\p{Surrogate}/gu : /[\p{Cc}\p{Surrogate}]/gu;
  const operation = asChatMessage(client, withNodeNumbers(text.replace(forbiddenCharacters, ' ').trim()));
  const refusal = (reason: string): Effect[] => [{ type: 'ignored', from: client.options.self, reason }];
  if (operation === '') return refusal('the operation is empty');
  if (operation.length > operationLengthMax) {
    return refusal(`the operation is too long: ${operation.length} characters, but the limit is ${operationLengthMax}`);
  }
  if (client.hasSessionEnded) return refusal('this session has ended; restart the client');
  const unknownNode = unknownNodeToAdd(operation, client.options.replicas);
  if (unknownNode !== null) return refusal(`there is no replica ${unknownNode} in this cluster`);
  if (operation === endSessionCommand) {
    startWorkload(client, null, 0);
    client.hasSessionEnded = true;
  }
  client.pendingRequests.push({ operation, requester: 'user', replica });
  return startOperations(client);
}

/**
 * Starts as many operations as the limits allow: first `pendingRequests` in order, then operations from the load
 * generator. Appends to `effects` and returns that array.
 */
function startOperations(client: LogClient, effects: Effect[] = []): Effect[] {
  const begun: Operation[] = [];
  const { outstanding, connection, session, pendingRequests } = client;
  while (pendingRequests.length > 0 && mayAddOperation(outstanding)) {
    const next = takeNextRequest(client);
    if (next === null) break;
    const isRead = client.app.isRead(next.operation);
    begun.push(startOperation(client, next.operation, isRead, next.requester, next.replica, effects));
  }
  const { workload } = client;
  if (workload?.type === 'load') {
    const { operations, outstanding: most } = workload;
    const shape = { app: client.options.app, bytes: workload.bytes, readsPercent: workload.readsPercent };
    while (
      client.unansweredLoadOperations < most &&
      mayAddOperation(outstanding) &&
      (operations === null || client.startedLoadOperations < operations)
    ) {
      const { operation, isRead } = generateOperation(shape, session, outstanding.nextSequence);
      client.startedLoadOperations++;
      client.unansweredLoadOperations++;
      begun.push(startOperation(client, operation, isRead, 'load', null, effects));
    }
  }
  if (begun.length > 0) sendOperations(connection, session, outstanding.answeredUpTo, begun, effects);
  return effects;
}

/**
 * Takes the next request that may start, or returns null. `end-session` is held back until all other operations have
 * been sent and answered, because replicas execute nothing from a session that has ended.
 */
function takeNextRequest(client: LogClient): PendingRequest | null {
  const { pendingRequests, outstanding, lanes } = client;
  if (pendingRequests[0]?.operation !== endSessionCommand) return pendingRequests.shift() ?? null;
  const place = pendingRequests.findIndex(({ operation }) => operation !== endSessionCommand);
  if (place > 0) return pendingRequests.splice(place, 1)[0] ?? null;
  const isLast =
    outstanding.unansweredCount === 0 &&
    lanes.every(({ operations, nextOperationIndex }) => nextOperationIndex >= operations.length);
  if (!isLast) return null;
  client.hasSessionEnded = true;
  return pendingRequests.shift() ?? null;
}

function startOperation(
  client: LogClient,
  operation: string,
  isRead: boolean,
  requester: Requester,
  replica: NodeId | null,
  effects: Effect[],
): Operation {
  const { options, outstanding, connection, session } = client;
  const sentTo = replica !== null && options.replicas.includes(replica) ? replica : connection.leader;
  const begun = addOperation(outstanding, { operation, isRead, requester, sentTo, sentInTick: connection.tick });
  effects.push({ type: 'invoke', session, sequence: begun.sequence, operation });
  return begun;
}

function handleMessage(client: LogClient, from: NodeId, message: Message): Effect[] {
  if (message.type !== 'client-reply' && message.type !== 'redirect') {
    return [{ type: 'ignored', from, reason: `${message.type}: clients have no log` }];
  }
  if (message.session !== client.session) return []; // The reply dates from before our last restart.
  const { outstanding, connection, session } = client;
  if (message.type === 'client-reply') return handleReplies(client, from, message.answers);
  const effects: Effect[] = [];
  const moved = followRedirect(connection, from, message.leader, outstanding);
  if (moved.length > 0) sendOperations(connection, session, outstanding.answeredUpTo, moved, effects);
  return effects;
}

function handleReplies(client: LogClient, from: NodeId, text: string): Effect[] {
  if (!isAnswersText(text)) return [{ type: 'ignored', from, reason: 'client-reply: not a valid batch of answers' }];
  const effects: Effect[] = [];
  const { session } = client;
  const place = createAnswerPosition();
  while (place.end < text.length && moveToNextAnswer(place, text)) {
    const { sequence } = place;
    const operation = completeOperation(client.outstanding, sequence);
    if (operation === null) continue; // This operation is already answered.
    recordReply(client.connection, from);
    effects.push({ type: 'respond', session, sequence, result: resultAt(place, text) });
    if (operation.requester === 'load') client.unansweredLoadOperations--;
    else if (operation.requester !== 'user') effects.push(...scheduleLane(client, operation.requester, 0));
  }
  return effects.length > 0 ? startOperations(client, effects) : effects;
}

export function pendingWorkOfClient({
  outstanding,
  pendingRequests,
  unansweredLoadOperations,
}: LogClient): readonly string[] {
  const { unansweredCount, answeredUpTo, nextSequence } = outstanding;
  return trueSentences([
    [unansweredCount !== 0, `${unansweredCount} operations have no answer yet`],
    [answeredUpTo + 1 !== nextSequence, `operations ${answeredUpTo + 1} to ${nextSequence - 1} have no answer yet`],
    [pendingRequests.length > 0, `${pendingRequests.length} operations have not been sent yet`],
    [unansweredLoadOperations !== 0, `${unansweredLoadOperations} operations of the workload are pending`],
  ]);
}

// The load generator. Operations are derived from the app, the session and the sequence number, so they are
// reproducible. Each written value is unique, so a read's result shows which write the read saw.

type GeneratedOperation = { readonly operation: string; readonly isRead: boolean };

type LoadOptions = { readonly app: AppName; readonly bytes: number; readonly readsPercent: number };

const keyCount = 64;

const accountCount = 8;

export function generateOperation(
  { app, bytes, readsPercent }: LoadOptions,
  session: number,
  sequence: number,
): GeneratedOperation {
  const chance = pseudoRandomNumber(session, sequence);
  const isRead = chance % 100 < readsPercent;
  const choice = Math.floor(chance / 100);
  const number = formatBase36(sequence);
  const { tag: first, puts } = operationPartsOf(session);
  switch (app) {
    case 'kv': {
      const key = choice % keyCount;
      return isRead
        ? { operation: `get k${key}`, isRead }
        : { operation: padOperation((puts[key] ?? '') + number, bytes, '.'), isRead };
    }
    case 'register':
      return isRead
        ? { operation: 'read', isRead }
        : { operation: padOperation(`write ${first}${number}`, bytes, '.'), isRead };
    case 'chat':
      return isRead
        ? { operation: 'history 1', isRead }
        : { operation: padOperation(`${first}${number}: hello `, bytes, '.'), isRead };
    case 'bank':
      return isRead
        ? { operation: 'total', isRead }
        : { operation: padOperation(bankOperation(choice, sequence), bytes, ' '), isRead };
    case 'custom': {
      const { commands = [] } = customApp()?.stateMachine ?? {};
      return { operation: commands[choice % commands.length] ?? `command ${number}`, isRead: false };
    }
  }
}

/** Caches the prefixes of generated operations (`put k0 TAG`, ...) for the most recently used session. */
let cachedOperationParts = { session: Number.NaN, tag: '', puts: [''] };

function operationPartsOf(session: number): typeof cachedOperationParts {
  if (session === cachedOperationParts.session) return cachedOperationParts;
  const tag = `${session.toString(36)}.`;
  cachedOperationParts = {
    session,
    tag,
    puts: Array.from({ length: keyCount }, (_, key) => detachedCopy(`put k${key} ${tag}`)),
  };
  return cachedOperationParts;
}

/** Padding strings, cached by length. Without the cache, padding would double the time to generate an operation. */
const cachedPaddings = { '.': [''], ' ': [''] };

const cachedPaddingLengthMax = 1024;

function padOperation(operation: string, bytes: number, filler: keyof typeof cachedPaddings): string {
  const missing = bytes - operation.length;
  if (missing <= 0 || missing >= cachedPaddingLengthMax) return operation.padEnd(bytes, filler);
  const known = cachedPaddings[filler];
  while (known.length <= missing) known.push(filler.repeat(known.length));
  return operation + (known[missing] ?? '');
}

/**
 * Generates a bank operation. Each session first opens the accounts and deposits money, then makes transfers. It does
 * no harm if another client has already opened the accounts.
 */
function bankOperation(choice: number, sequence: number): string {
  if (sequence <= accountCount) return `open a${sequence}`;
  if (sequence <= 2 * accountCount) return `deposit a${sequence - accountCount} 1000`;
  const from = choice % accountCount;
  const to = (from + 1 + (Math.floor(choice / accountCount) % (accountCount - 1))) % accountCount;
  return `transfer a${from + 1} a${to + 1} ${1 + (Math.floor(choice / 64) % 50)}`;
}

/** Returns an unsigned 32-bit number that looks random (the final step of MurmurHash3). */
function pseudoRandomNumber(session: number, sequence: number): number {
  let hash = session ^ Math.imul(sequence, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
