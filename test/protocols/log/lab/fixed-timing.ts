/** A negative control: the nodes of a log with fixed timeouts. They measure no round trips, and have no windows. */
import { update } from '../../../../src/collections/update.js';
import { type Ballot, compareBallots, isSameBallot } from '../../../../src/paxos/ballot.js';
import type { Effect, Input } from '../../../../src/paxos/effect.js';
import type { CreateMachine } from '../../../../src/paxos/machine-options.js';
import type { Message } from '../../../../src/paxos/message.js';
import { createCatchUpTimeout } from '../../../../src/protocols/log/core/catch-up-timeout.js';
import { type LogClient, stepLogClient } from '../../../../src/protocols/log/core/client/client.js';
import { unansweredOperations } from '../../../../src/protocols/log/core/client/client-connection.js';
import { createReplicaMachine, type LogNode, logNodeFunctions } from '../../../../src/protocols/log/core/replica.js';
import { requestPart, type SnapshotFetch } from '../../../../src/protocols/log/core/snapshots/snapshot-transfer.js';
import type { Replica } from '../../../../src/protocols/log/core/state.js';

export const createFixedTimingMachine: CreateMachine = (options) =>
  createReplicaMachine(options, undefined, { stepReplica: stepFixedReplica, stepClient: stepFixedClient });

/** A late promise lengthens the election timeout. A late vote doubles the wait for votes, for good. */
type Backoffs = {
  abandoned: { readonly ballot: Ballot; readonly electionBackoff: number } | null;
  ballotWithoutVotes: Ballot | null;
  voteFactor: number;
};

const backoffsByNode = new WeakMap<LogNode, Backoffs>();
const heartbeatsBeforeFastRetransmit = 20;
const partsPerResend = 4;
const ticksBeforeResend = 2;

export function stepFixedReplica(node: LogNode, input: Input): Effect[] {
  const { replica } = node;
  const { scout, leader, leadership, snapshots } = replica;
  const { gaveWay, electionBackoff } = leadership;
  const backoffs = backoffsByNode.get(node) ?? { abandoned: null, ballotWithoutVotes: null, voteFactor: 1 };
  backoffsByNode.set(node, backoffs);
  forgetMeasurements(replica);
  if (input.type === 'message') backOffIfLate(replica, backoffs, input.message);
  const timer = input.type === 'timer' ? input.timer.type : null;
  const checkedWait = timer === 'election-timeout' ? (leader?.voteWait ?? null) : null;
  if (checkedWait !== null) checkedWait.heartbeatCount /= backoffs.voteFactor;
  const effects = logNodeFunctions.step(node, input);
  if (checkedWait !== null) checkedWait.heartbeatCount *= backoffs.voteFactor;
  if (leader !== null && leadership.gaveWay !== gaveWay) backoffs.ballotWithoutVotes = leader.ballot;
  if (timer === 'scout-resend' && scout !== null && replica.scout === null)
    backoffs.abandoned = { ballot: scout.ballot, electionBackoff };
  if (timer === 'snapshot-resend' && snapshots.snapshotFetch !== null && effects.length > 0)
    return [...requestMissingParts(snapshots.snapshotFetch), ...effects.filter(({ type }) => type !== 'send')];
  const waited = leader?.voteWait?.heartbeatCount ?? 0;
  if (timer !== 'heartbeat' || waited === 0 || waited >= heartbeatsBeforeFastRetransmit) return effects;
  return effects.filter((effect) => effect.type !== 'send' || effect.message.type !== 'slot-accept');
}

function forgetMeasurements({ patience, catchUpTimeout, leadership, leader }: Replica): void {
  update(patience, { votes: [], replies: [] });
  update(catchUpTimeout, createCatchUpTimeout());
  update(leadership, { congestionWindowMin: Number.POSITIVE_INFINITY, newestHeartbeat: null });
  if (leader === null) return;
  leader.repliedAtMs = patience.nowMs;
  for (const commander of leader.commanders.values()) commander.transmission.sentInTick = Number.NEGATIVE_INFINITY;
}

function backOffIfLate({ scout, leader, leadership }: Replica, backoffs: Backoffs, message: Message): void {
  const { abandoned, ballotWithoutVotes } = backoffs;
  if (message.type === 'slot-promise' && abandoned !== null && compareBallots(message.ballot, abandoned.ballot) <= 0) {
    if (isSameBallot(scout?.ballot ?? null, message.ballot)) return;
    leadership.electionBackoff = Math.max(leadership.electionBackoff, abandoned.electionBackoff + 1);
    backoffs.abandoned = null;
  } else if (message.type === 'slot-accepted' && !isSameBallot(leader?.ballot ?? null, message.ballot)) {
    if (ballotWithoutVotes === null || compareBallots(message.ballot, ballotWithoutVotes) > 0) return;
    backoffs.ballotWithoutVotes = null;
    backoffs.voteFactor *= 2;
  }
}

/** Each timeout asks for the first missing parts, whether or not parts keep arriving. */
function requestMissingParts(fetch: SnapshotFetch): Effect[] {
  const parts = Array.from({ length: fetch.partCount }, (_, part) => part);
  const missing = parts.filter((part) => !fetch.receivedParts.has(part)).slice(0, partsPerResend);
  fetch.requestedPartsBelow = Math.max(fetch.requestedPartsBelow, (missing.at(-1) ?? 0) + 1);
  return missing.map((part) => requestPart(fetch, part));
}

/** The client sends every operation at once, and again after two ticks. */
export function stepFixedClient(client: LogClient, input: Input): Effect[] {
  const { connection, outstanding } = client;
  update(connection.flow, { roundTripTicks: 0, windowMin: Number.POSITIVE_INFINITY });
  update(connection, { probeBytes: Number.POSITIVE_INFINITY, impatientUntilTick: 0 });
  for (const operation of unansweredOperations(outstanding)) {
    operation.sendNumber = 0;
    if (connection.tick + 1 - operation.sentInTick >= ticksBeforeResend)
      operation.sentInTick = Number.NEGATIVE_INFINITY;
  }
  return stepLogClient(client, input);
}
