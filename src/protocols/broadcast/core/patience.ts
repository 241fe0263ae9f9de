/**
 * Detects spurious timeouts, as TCP's Eifel algorithm does. Probes measure the round trip of probes only. If another
 * type of message is slow, ballot after ballot is given up just before its answers arrive. Such a late answer proves
 * that the message was slow and not lost, and shows by how much. The proposer then grants each ballot a grace period,
 * in which no timeout ends it. Loss alone never causes a grace period.
 */
import type { Ballot, NodeId } from '../../../paxos/ballot.js';
import { probeWait } from './timing.js';

export type Patience = {
  readonly self: NodeId;
  /** A coarse clock, which the probe timer advances. */
  nowMs: number;
  /** When this proposer gave up each of its recent rounds, oldest first. */
  readonly abandonedRounds: Map<number, number>;
  /** The longest time by which an answer missed its ballot. */
  latenessMs: number;
  /** When this proposer began the newest ballot, or first heard of it. */
  newestBallotMs: number;
  /** When a ballot was last given up, an answer was late, or the grace period held back a timeout. */
  troubleMs: number;
};

/** Less is normal: an acceptor still reports a leader for half a second after its last message. */
const latenessMinMs = 750;
/** Fewer changes of leader are no livelock. A paused acceptor, for example, answers late once. */
const abandonedRoundsMin = 2;
const abandonedRoundsMax = 100;
/** A new leader that dies is replaced only after its grace period. */
const graceMaxMs = 25_000;
const forgetAfterMs = 30_000;

export const createPatience = (self: NodeId): Patience => ({
  self,
  nowMs: 0,
  abandonedRounds: new Map(),
  latenessMs: 0,
  newestBallotMs: 0,
  troubleMs: 0,
});

export function tickPatience(patience: Patience): void {
  const { minMs, maxMs } = probeWait(patience.self);
  patience.nowMs += (minMs + maxMs) / 2;
  if (patience.nowMs - patience.troubleMs < forgetAfterMs) return;
  patience.abandonedRounds.clear();
  patience.latenessMs = 0;
}

export function recordNewBallot(patience: Patience): void {
  patience.newestBallotMs = patience.nowMs;
}

export function recordAbandonedBallot(patience: Patience, { round }: Ballot): void {
  const { abandonedRounds, nowMs } = patience;
  const [oldest = round] = abandonedRounds.keys();
  if (abandonedRounds.size === abandonedRoundsMax) abandonedRounds.delete(oldest);
  abandonedRounds.set(round, nowMs);
  patience.troubleMs = nowMs;
}

/** Takes the ballot of the message that an acceptor has answered. */
export function recordAnswer(patience: Patience, ballot: Ballot | null): void {
  if (ballot?.node !== patience.self) return;
  const { abandonedRounds, nowMs } = patience;
  const latenessMs = nowMs - (abandonedRounds.get(ballot.round) ?? nowMs);
  if (latenessMs < latenessMinMs) return;
  patience.latenessMs = Math.max(patience.latenessMs, latenessMs);
  patience.troubleMs = nowMs;
}

/**
 * Called when a timeout is due. Returns true if the grace period holds it back. That period begins with the newest
 * ballot, or at `waitingSinceMs` if that is later.
 */
export function deferTimeout(patience: Patience, waitingSinceMs = 0): boolean {
  const { abandonedRounds, latenessMs, newestBallotMs, nowMs } = patience;
  const graceMs = abandonedRounds.size < abandonedRoundsMin ? 0 : Math.min(2 * latenessMs, graceMaxMs);
  if (nowMs >= Math.max(newestBallotMs, waitingSinceMs) + graceMs) return false;
  patience.troubleMs = nowMs;
  return true;
}
