/**
 * Notices that a leader's heartbeats are answered, but its accepts are not. Such a leader decides nothing, and its
 * heartbeats keep the others from electing a better one. So `checkQuorum` makes it give way.
 *
 * The leader measures the wait in heartbeats that a quorum has answered. A link that is slow or loses messages treats
 * heartbeats like accepts, so such a link alone does not end a leadership.
 */
import { type Ballot, compareBallots } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import { resendAccept } from './leader.js';
import type { Leader, Replica } from './state.js';
import {
  backoffAfterGivingWay,
  backoffAtCeiling,
  heartbeatsBeforeGivingWay,
  heartbeatsBeforeUrging,
} from './timing.js';

/** Called before each periodic heartbeat. Watches the first unapplied slot, which holds up all later ones. */
export function watchVotes(replica: Replica, leader: Leader, effects: Effect[]): void {
  const commander = leader.commanders.get(replica.learner.appliedBelow);
  const { voteWait } = leader;
  if (commander === undefined || commander.slot !== voteWait?.slot) {
    leader.voteWait = commander === undefined ? null : { slot: commander.slot, nonce: leader.nonce, heartbeatCount: 0 };
    return;
  }
  const { members, quorums } = commander.configuration;
  const newestFirst = members.map(({ seat }) => leader.ackedRound.get(seat) ?? 0).sort((a, b) => b - a);
  const answeredByQuorum = newestFirst[quorums.phase2 - 1] ?? 0;
  if (answeredByQuorum > voteWait.nonce) {
    voteWait.nonce = answeredByQuorum;
    voteWait.heartbeatCount++;
  }
  // The resend timer backs off, so under heavy loss its few accepts could all be lost by chance.
  if (voteWait.heartbeatCount >= heartbeatsBeforeUrging) resendAccept(replica, leader, commander, effects);
}

/** Whether the leader has waited long enough for the votes in its first unapplied slot. */
export const lacksVotes = ({ learner, leadership }: Replica, { voteWait }: Leader): boolean =>
  voteWait?.slot === learner.appliedBelow &&
  voteWait.heartbeatCount >= heartbeatsBeforeGivingWay * 2 ** leadership.voteBackoff;

/**
 * Lengthens the election timeout of a leader that gives way, so that another replica wins. On slow links, the others
 * need several attempts. So the timeout grows each time that this replica gives way in the same slot.
 */
export function recordGivingWay({ leadership, learner }: Replica, { ballot }: Leader): void {
  const { gaveWay } = leadership;
  const count = gaveWay?.slot === learner.appliedBelow ? gaveWay.count + 1 : 1;
  leadership.gaveWay = { slot: learner.appliedBelow, count };
  leadership.ballotWithoutVotes = ballot;
  leadership.electionBackoff = Math.min(count * backoffAfterGivingWay, backoffAtCeiling);
}

/**
 * Handles a vote for a ballot with which this replica does not lead. If we gave up waiting for it, we wait twice as
 * long from now on. Otherwise votes that are much slower than heartbeats would end every leadership.
 */
export function recordLateVote({ leadership }: Replica, ballot: Ballot): void {
  const { ballotWithoutVotes } = leadership;
  if (ballotWithoutVotes === null || compareBallots(ballot, ballotWithoutVotes) > 0) return;
  leadership.ballotWithoutVotes = null;
  leadership.voteBackoff++;
}
