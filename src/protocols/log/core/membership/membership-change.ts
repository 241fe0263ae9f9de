/**
 * The leader's checks around a membership change. In this file, "new members" means all members of the new
 * configuration, including those that stay.
 *
 * Once a change takes effect, only the new members vote. If too few of them are running, the cluster can never decide
 * again, not even to undo the change. So the leader checks first:
 * 1. It waits until it has a free slot for the change.
 * 2. It sends fresh heartbeats, and counts the new members that reply. Replies to earlier heartbeats do not count,
 *    because a member may have gone down since.
 * 3. If enough reply for both a phase-1 and a phase-2 quorum, the leader proposes the change. If not, it drops the
 *    change and lists the silent members in a `blocked` effect. The client then resends its request.
 */
import { maxSlot, type NodeId, type Slot } from '../../../../paxos/ballot.js';
import type { Effect } from '../../../../paxos/effect.js';
import { type Command, commandsOf, formatCommand } from '../../../../paxos/encoding/command.js';
import type { Member, MemberConfiguration } from '../../../../paxos/members.js';
import { wasExecuted, addAnswer, type AnswersBySession, sendAnswers } from '../state-machine.js';
import {
  configurationAfterChange,
  firstSlotOfChange,
  newestConfiguration,
  isMembersOperation,
  nodesRemovedBy,
} from './membership.js';
import type { ExecutedCommand, Leader, Replica, Scout } from '../state.js';

/** Number of heartbeats that a member may leave unanswered and still count as running. */
const missedHeartbeatsMax = 4;

/**
 * Before a leader proposes a membership change, it waits for heartbeat replies from the new members. During that wait,
 * a member may miss this many heartbeats. The limit is high, because packet loss or a slow disk can delay replies. With
 * a low limit, the leader would give up on the change again and again.
 */
const missedHeartbeatsMaxInChange = 20;

/**
 * Returns the pending membership change as a batch if it can be proposed now, otherwise null.
 *
 * A quorum of the new members must first answer a heartbeat, to show that they are running. Meanwhile, the change stays
 * in `leader.pendingChange`. In every other case, this function clears that field. The client resends a dropped change.
 */
export function takeReadyChange(replica: Replica, leader: Leader, scout: Scout, effects: Effect[]): string | null {
  const { membership, learner } = replica;
  const { pendingChange } = leader;
  if (pendingChange === null) return null;
  const { command } = pendingChange;
  leader.pendingChange = null;
  // Another copy of the command may have been executed in the meantime.
  if (wasExecuted(learner.executor, command)) return null;
  const { heartbeatNonce } = pendingChange;
  const after = membership === null ? null : configurationAfterChange(membership, command.operation);
  const hasAnswered = (member: Member): boolean =>
    (followerOf(leader, member)?.nonce ?? 0) >= (heartbeatNonce ?? Infinity) &&
    missedHeartbeats(leader, member, 'heartbeatsAtNewestReply') <= missedHeartbeatsMax;
  const isReady = after === null || membersMissingForQuorum(after, hasAnswered).length === 0;
  // Only one membership change may run at a time: a second one could depend on members that the first one removes. This
  // check is slow, so we skip it while we wait for heartbeat replies. It always runs again before we propose the
  // change.
  if ((heartbeatNonce === null || isReady) && hasChangeInProgress(replica, leader, scout)) return null;
  // Even an invalid change is proposed. Executing it changes nothing, and gives the client an error with the reason.
  if (after === null) return formatCommand(command);
  // We give up on the change if too many members have missed more than `missedMax` heartbeats. The limit is higher once
  // we are waiting for their replies.
  //
  // With a `window` of 1, the limit stays low. The waiting change reserves the only slot, and blocks all other
  // commands.
  const missedMax =
    heartbeatNonce === null || replica.logSettings.window === 1 ? missedHeartbeatsMax : missedHeartbeatsMaxInChange;
  if (lacksActiveMembers(leader, after, command, missedMax, effects)) return null;
  if (isReady) return formatCommand(command);
  leader.pendingChange = { command, heartbeatNonce: heartbeatNonce ?? leader.nonce + 1 };
  return null;
}

/**
 * Postpones the pending membership change, because the leader cannot propose right now. We discard the heartbeat check
 * of the new members, since they may go down in the meantime. The check starts over once the leader can propose again.
 */
export function deferChange(leader: Leader): void {
  if (leader.pendingChange !== null)
    leader.pendingChange = { command: leader.pendingChange.command, heartbeatNonce: null };
}

/**
 * Whether the new configuration lacks a phase-1 or a phase-2 quorum of active members. A member counts as active until
 * it has missed more than `missedMax` heartbeats. This margin allows for late replies from distant members.
 */
function lacksActiveMembers(
  leader: Leader,
  after: MemberConfiguration,
  { operation }: Command,
  missedMax: number,
  effects: Effect[],
): boolean {
  const silent = membersMissingForQuorum(after, (member) => missedHeartbeats(leader, member) <= missedMax);
  const report = silent.length === 0 ? '' : `${silent.join()};${operation}`;
  if (report !== leader.lastInactiveMembersReport) {
    leader.lastInactiveMembersReport = report;
    effects.push({ type: 'blocked', nodes: silent, change: operation });
  }
  return silent.length > 0;
}

/**
 * Returns the number of heartbeats sent since this member's last reply arrived. Only periodic heartbeats count, not
 * extra ones such as those for reads.
 */
const missedHeartbeats = (
  leader: Leader,
  member: Member,
  since: 'heartbeatsAtReply' | 'heartbeatsAtNewestReply' = 'heartbeatsAtReply',
): number => leader.heartbeatsSent - (followerOf(leader, member)?.[since] ?? 0);

/**
 * Returns the latest status of this member, or undefined if the member has never replied. Both node id and disk id must
 * match, so a member whose disk id was mistyped never has a status.
 */
function followerOf({ followers }: Leader, { node, disk }: Member) {
  const follower = followers.get(disk);
  return follower?.node === node ? follower : undefined;
}

/**
 * Whether an earlier membership change is still in progress. That means one of two things:
 * - The change is proposed but not applied.
 * - A promise reported the change, and this leader has yet to propose it again.
 */
function hasChangeInProgress(
  { learner }: Replica,
  { commanders, nextSlot }: Leader,
  { highestAccepted }: Scout,
): boolean {
  const isChange = ({ value }: { readonly value: string }): boolean =>
    commandsOf(value)?.some(({ operation }) => isMembersOperation(operation)) === true;
  if ([...commanders.values()].some(isChange)) return true;
  // A change may be decided but not yet applied, if an earlier slot is still missing.
  if ([...learner.decided].some(([slot, proposal]) => slot >= learner.appliedBelow && isChange(proposal))) return true;
  return [...highestAccepted].some(([slot, proposal]) => slot >= nextSlot && isChange(proposal));
}

/**
 * Returns an empty list if enough members satisfy `holds` for both a phase-1 and a phase-2 quorum. Otherwise returns
 * the members that do not satisfy it.
 */
function membersMissingForQuorum(
  { members, quorums }: MemberConfiguration,
  holds: (member: Member) => boolean,
): readonly NodeId[] {
  const others = members.filter((member) => !holds(member));
  const isEnough = members.length - others.length >= Math.max(quorums.phase1, quorums.phase2);
  return isEnough ? [] : others.map(({ node }) => node);
}

// The functions below complete a membership change.
//
// Once the client has its answer, users may switch off the removed members. So the leader delays the answer until
// enough new members have applied all slots of the old configuration. "Enough" means both a phase-1 and a phase-2
// quorum. While the leader waits, a `blocked` effect lists the members that are behind.

/** Records a replica's progress from its `replica-status`, which it sends after a heartbeat or a new snapshot. */
export function recordFollowerStatus(
  { followers, heartbeatsSent }: Leader,
  node: NodeId,
  disk: string,
  applied: Slot,
  nonce: number,
): void {
  const known = followers.get(disk);
  followers.set(disk, {
    node,
    applied: maxSlot(known?.applied ?? applied, applied),
    nonce: Math.max(nonce, known?.nonce ?? 0),
    heartbeatsAtNewestReply: nonce > (known?.nonce ?? 0) ? heartbeatsSent : (known?.heartbeatsAtNewestReply ?? 0),
    heartbeatsAtReply: nonce > 0 ? heartbeatsSent : (known?.heartbeatsAtReply ?? 0),
  });
}

/**
 * Sends the result of a membership change to its client, if enough new members have caught up. Otherwise the result
 * waits in `incompleteChanges`.
 */
export function answerChangeWhenSafe(
  replica: Replica,
  leader: Leader,
  { session, sequence, operation, result }: ExecutedCommand,
  answers: AnswersBySession,
): void {
  const fromSlot = firstSlotOfChange(result);
  if (fromSlot === null || membersLackingLog(replica, leader, fromSlot).length === 0) {
    addAnswer(answers, session, sequence, result);
  } else if (!leader.incompleteChanges.some((kept) => kept.session === session && kept.sequence === sequence)) {
    // We read `removedNodes` from the command's text. We cannot get them by comparing the old and new configurations,
    // because a leader that started from a snapshot may not know the old configuration.
    leader.incompleteChanges.push({
      session,
      sequence,
      operation,
      result,
      fromSlot,
      removedNodes: nodesRemovedBy(operation),
    });
  }
}

/**
 * Answers the clients whose membership changes are complete. For the remaining changes, reports which members the
 * leader still waits for.
 */
export function completeChanges(replica: Replica, leader: Leader, effects: Effect[]): void {
  const { incompleteChanges } = leader;
  if (incompleteChanges.length === 0) return;
  const answers: AnswersBySession = new Map();
  const kept = incompleteChanges.splice(0);
  for (const change of kept) answerChangeWhenSafe(replica, leader, change, answers);
  sendAnswers(leader.sessions, answers, effects);
  const missing = new Set(incompleteChanges.flatMap(({ fromSlot }) => membersLackingLog(replica, leader, fromSlot)));
  const removed = new Set(incompleteChanges.flatMap((change) => change.removedNodes));
  reportMembersLackingLog(leader, [...missing], [...removed], effects);
}

/**
 * Returns the new members that have not applied all slots before `below`. Exception: the list is empty once the
 * up-to-date members form both a phase-1 and a phase-2 quorum.
 */
function membersLackingLog({ membership }: Replica, leader: Leader, below: Slot): readonly NodeId[] {
  const newest = membership === null ? null : newestConfiguration(membership);
  const holdsLog = (member: Member): boolean => (followerOf(leader, member)?.applied ?? -1) >= below;
  return newest === null ? [] : membersMissingForQuorum(newest, holdsLog);
}

/**
 * Emits a `blocked` effect that tells users: "keep the `removed` nodes running until `nodes` have caught up". Does not
 * repeat an unchanged report.
 */
function reportMembersLackingLog(
  leader: Leader,
  nodes: readonly NodeId[],
  removed: readonly NodeId[],
  effects: Effect[],
): void {
  const report = nodes.length === 0 ? '' : `${nodes.join()};${removed.join()}`;
  if (report === leader.lastMissingLogReport) return;
  leader.lastMissingLogReport = report;
  effects.push({ type: 'blocked', nodes, leaving: nodes.length === 0 ? [] : removed });
}
