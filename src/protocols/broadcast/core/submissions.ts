/**
 * How the leader handles the values that clients submit. Each client message encodes its values in one string (see
 * ../encoding/command.ts). For speed, the leader validates and concatenates these strings without creating an object
 * per value. For each client session, the leader tracks which values are received and which are decided, and
 * acknowledges the decided ones.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import { queueLengthMax, sessionsMax } from '../../../paxos/settings/timing.js';
import { sendToGroup } from './configurations.js';
import { deferTimeout } from './patience.js';
import type { ClientSubmissions, Leader, Proposer, QueuedText, ValueQueue, ValueRanges } from './proposer.js';
import type { BroadcastMessage } from '../../../paxos/message.js';
import { addRange, containsRange, contiguousUpTo } from '../../slots/core/ranges.js';
import { acknowledgedRangesMax, queuedCharactersMax } from './timing.js';
import { groupOf } from '../../../paxos/settings/groups.js';
import { update } from '../../../collections/update.js';
import { createCommandPosition, moveToNextCommand } from '../../../paxos/encoding/command.js';
import { ignored } from '../../../paxos/recorded/ignored-reasons.js';

/** Handles submitted values. Returns the `Leader` if it now has new values to propose, otherwise null. */
export function handleSubmit(
  proposer: Proposer,
  from: NodeId,
  message: BroadcastMessage & { type: 'submit' },
  effects: Effect[],
): Leader | null {
  const { leadership, sizeLimits } = proposer;
  if (leadership?.type !== 'leader') {
    forwardSubmit(proposer, from, message, effects);
    return null;
  }
  const { session, first: firstSequence, count, commands } = message;
  const lastSequence = firstSequence + count - 1;
  const its = getOrAddSubmissions(leadership, session);
  if (isProposer(from)) its.isForwarded = true;
  if (count > 0 && containsRange(its.decidedRanges, firstSequence, lastSequence)) {
    sendSubmitAcks(proposer, leadership, [session], effects);
    return null;
  }
  if (count > 0 && containsRange(its.receivedRanges, firstSequence, lastSequence)) return null;
  // The length is limited because an acceptor may have to report this batch in a promise, which must fit in a datagram.
  if (
    count < 1 ||
    commands.length > sizeLimits.batchLength ||
    !consistsOfValues(commands, session, firstSequence, lastSequence)
  ) {
    effects.push(ignored(from, { kind: 'invalid-batch', type: 'submit', items: 'values' }));
    return null;
  }
  const { queue } = leadership;
  if (queue.valueCount >= queueLengthMax || queue.characterCount >= queuedCharactersMax) return null;
  addRange(its.receivedRanges, firstSequence, lastSequence);
  enqueueValues(queue, { text: commands, session, firstSequence, lastSequence });
  return leadership;
}

function getOrAddSubmissions({ sessions }: Leader, session: number): ClientSubmissions {
  const known = sessions.get(session);
  if (known !== undefined) return known;
  for (const oldest of sessions.keys()) {
    if (sessions.size < sessionsMax) break;
    sessions.delete(oldest);
  }
  const fresh: ClientSubmissions = { receivedRanges: [], decidedRanges: [], isForwarded: false };
  sessions.set(session, fresh);
  return fresh;
}

/**
 * Marks these values as received, so that a client's resend does not queue them again. Called for the values that the
 * leader adopts from an earlier leader.
 */
export function recordReceivedValues(leader: Leader, ranges: ValueRanges): void {
  forEachRange(ranges, (session, first, last) =>
    addRange(getOrAddSubmissions(leader, session).receivedRanges, first, last),
  );
}

/** Records decided values, and adds their sessions to `answeredSessions`. */
export function recordDecidedValues(leader: Leader, ranges: ValueRanges, answeredSessions: Set<number>): void {
  forEachRange(ranges, (session, first, last) => {
    addRange(getOrAddSubmissions(leader, session).decidedRanges, first, last);
    answeredSessions.add(session);
  });
}

function forEachRange(ranges: ValueRanges, visit: (session: number, first: number, last: number) => void): void {
  for (let at = 0; at < ranges.length; at += 3) visit(ranges[at] ?? 0, ranges[at + 1] ?? 0, ranges[at + 2] ?? 0);
}

/**
 * Sends each session a `submit-ack` that lists all of the session's decided values as ranges of sequence numbers. If
 * there are too many ranges for one message, only the latest are sent.
 */
export function sendSubmitAcks(
  { groupMembers }: Proposer,
  leader: Leader,
  sessions: Iterable<number>,
  effects: Effect[],
): void {
  for (const session of sessions) {
    const { decidedRanges, isForwarded } = getOrAddSubmissions(leader, session);
    const acknowledgedUpTo = contiguousUpTo(decidedRanges);
    const above = decidedRanges.slice(acknowledgedUpTo === 0 ? 0 : 2).slice(-acknowledgedRangesMax);
    const answer = { type: 'submit-ack', session, acknowledgedUpTo, above } as const;
    effects.push(sendToGroup(groupMembers, 'clients', answer));
    if (isForwarded) effects.push(sendToGroup(groupMembers, 'proposers', answer));
  }
}

// Forwarding helps a client that can reach some proposers, but not the leader. A client multicasts its values to all
// proposers. If the client keeps resending, a non-leading proposer forwards the values to the leader. The proposer also
// passes the leader's acks back to the client. If the resends still continue, the proposer assumes that the leader is
// faulty, and tries to replace it.

/**
 * After a client has resent its values this many times, a non-leading proposer forwards them to the leader. A few
 * resends are normal, because messages get lost or queued.
 */
const resendsBeforeForwarding = 5;
/** If a client is silent for this many probe intervals, we assume that it got its answer or gave up. */
const silentClientProbes = 10;
/**
 * How many probe intervals a proposer keeps forwarding after the client's last resend. Forwarding then ends, since the
 * client may be able to reach the leader again. New resends restart the forwarding.
 */
const forwardingProbesMax = 100;
/**
 * A client resends its values until the leader acknowledges them. After this many resends, a proposer suspects the
 * leader and campaigns.
 *
 * The threshold doubles after each campaign. No leader acknowledges invalid values, so with a fixed threshold one bad
 * client would depose leader after leader.
 */
const resendsBeforeCampaign = 30;
/** `resendsBeforeCampaign` doubles at most this number of times. */
const campaignCountMax = 10;

/** Whether the sender is a proposer. Proposers forward the values of clients. */
const isProposer = (node: NodeId): boolean => groupOf(node) === 'proposers';

/** Handles submitted values at a proposer that does not lead. */
function forwardSubmit(
  proposer: Proposer,
  from: NodeId,
  message: BroadcastMessage & { type: 'submit' },
  effects: Effect[],
): void {
  const { forwardedClients, probeCount, probesOutstanding, leaderBallot, self, groupMembers, patience } = proposer;
  if (isProposer(from) || leaderBallot === null || leaderBallot.node === self) return;
  const { session, first: firstSequence } = message;
  const forwarded = forwardedClients.get(session) ?? {
    firstSequence,
    sinceMs: patience.nowMs,
    resendCount: 0,
    lastProbe: -1,
    forwardUntilProbe: 0,
    campaignCount: 0,
  };
  if (firstSequence < forwarded.firstSequence || probeCount - forwarded.lastProbe > silentClientProbes) {
    update(forwarded, {
      firstSequence,
      sinceMs: patience.nowMs,
      resendCount: 1,
      lastProbe: probeCount,
      campaignCount: 0,
    });
  } else if (firstSequence === forwarded.firstSequence && probeCount > forwarded.lastProbe)
    update(forwarded, { resendCount: forwarded.resendCount + 1, lastProbe: probeCount });
  if (forwarded.resendCount > resendsBeforeForwarding) forwarded.forwardUntilProbe = probeCount + forwardingProbesMax;
  const resendsMax = (resendsBeforeCampaign + 4 * probesOutstanding) * 2 ** forwarded.campaignCount;
  if (forwarded.resendCount > resendsMax && !deferTimeout(patience, forwarded.sinceMs)) {
    update(forwarded, { resendCount: 0, campaignCount: Math.min(forwarded.campaignCount + 1, campaignCountMax) });
    proposer.isCampaignNeeded = true;
  }
  forwardedClients.delete(session);
  forwardedClients.set(session, forwarded);
  const [oldest] = forwardedClients.keys();
  if (forwardedClients.size > sessionsMax && oldest !== undefined) forwardedClients.delete(oldest);
  if (probeCount < forwarded.forwardUntilProbe) effects.push(sendToGroup(groupMembers, 'proposers', message));
}

export function forwardSubmitAck(
  { forwardedClients, probeCount, groupMembers }: Proposer,
  message: BroadcastMessage & { type: 'submit-ack' },
  effects: Effect[],
): void {
  if (probeCount < (forwardedClients.get(message.session)?.forwardUntilProbe ?? 0))
    effects.push(sendToGroup(groupMembers, 'clients', message));
}

// The queue of values that wait for a slot. Values that arrived in the same client message always go into the same
// slot.

export type ValueBatch = { readonly text: string; readonly valueRanges: ValueRanges };

export const createValueQueue = (): ValueQueue => ({ texts: [], textsHead: 0, valueCount: 0, characterCount: 0 });

function enqueueValues(valueQueue: ValueQueue, waiting: QueuedText): void {
  valueQueue.texts.push(waiting);
  valueQueue.valueCount += waiting.lastSequence - waiting.firstSequence + 1;
  valueQueue.characterCount += waiting.text.length;
}

/**
 * Returns the next batch, or null if the queue is empty. If `isEager` is false, the result is also null while the
 * queued values do not fill a batch.
 */
export function nextValueBatch(
  valueQueue: ValueQueue,
  { values, units }: { readonly values: number; readonly units: number },
  isEager: boolean,
): ValueBatch | null {
  if (valueQueue.valueCount === 0 || (!isEager && valueQueue.valueCount < values && valueQueue.characterCount < units))
    return null;
  const texts: string[] = [];
  const valueRanges: number[] = [];
  let count = 0;
  let length = 0;
  for (; valueQueue.textsHead < valueQueue.texts.length; valueQueue.textsHead++) {
    const next = valueQueue.texts[valueQueue.textsHead];
    if (next === undefined) break;
    const more = next.lastSequence - next.firstSequence + 1;
    if (count > 0 && (count + more > values || length + next.text.length > units)) break;
    texts.push(next.text);
    valueRanges.push(next.session, next.firstSequence, next.lastSequence);
    count += more;
    length += next.text.length;
  }
  valueQueue.valueCount -= count;
  valueQueue.characterCount -= length;
  trimTexts(valueQueue);
  return { text: texts.join(''), valueRanges };
}

/** Removes the dequeued entries from `texts`, but only once in a while, because each removal moves all the others. */
function trimTexts(valueQueue: ValueQueue): void {
  if (valueQueue.textsHead < valueQueue.texts.length && valueQueue.textsHead < 1_024) return;
  valueQueue.texts.splice(0, valueQueue.textsHead);
  valueQueue.textsHead = 0;
}

/** Whether the text holds exactly this session's values with the sequence numbers `first` to `last`. */
function consistsOfValues(text: string, session: number, first: number, last: number): boolean {
  const place = createCommandPosition();
  let next = first;
  while (place.end < text.length) {
    if (!moveToNextCommand(place, text) || place.session !== session || place.sequence !== next) return false;
    next++;
  }
  return place.end === text.length && next === last + 1;
}

/** Parses a batch that another proposer created. Returns the ranges of sequence numbers for each session. */
export function valueRangesIn(text: string): ValueRanges {
  const ranges: number[] = [];
  const place = createCommandPosition();
  while (place.end < text.length && moveToNextCommand(place, text)) {
    const { session, sequence } = place;
    const last = ranges.length - 1;
    if (ranges[last - 2] === session && ranges[last] === sequence - 1) ranges[last] = sequence;
    else ranges.push(session, sequence, sequence);
  }
  return ranges;
}
