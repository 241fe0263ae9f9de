/**
 * Timer delays and limits of the atomic broadcast. Delays are in milliseconds at full speed (no slow motion). Timing
 * affects only progress, never safety.
 */
import type { NodeId } from '../ballot.js';
import { batchLengthMax, messageLengthMax, operationLengthMax } from '../encoding/command.js';
import type { TimerWait } from '../settings/timing.js';
import { idInGroup, type MulticastSettings } from '../settings/groups.js';

export const broadcastTimerWaits = {
  /** How long a client waits for more values before it sends a message that is not full. */
  submitDue: { minMs: 2, maxMs: 5, growthPercent: 100, ceilingMs: 5 },
  submitResend: { minMs: 50, maxMs: 80, growthPercent: 125, ceilingMs: 200 },
  lead: { minMs: 40, maxMs: 60, growthPercent: 100, ceilingMs: 60 },
  acceptorStatus: { minMs: 90, maxMs: 130, growthPercent: 100, ceilingMs: 130 },
  learn: { minMs: 50, maxMs: 80, growthPercent: 100, ceilingMs: 80 },
} as const satisfies { readonly [name: string]: TimerWait };

/**
 * Returns the interval between a proposer's probes. Lower ids get shorter intervals and so tend to campaign first,
 * which makes dueling proposers rare.
 */
export function probeWait(self: NodeId): TimerWait {
  const minMs = 30 + 50 * Math.min(idInGroup(self), 6);
  return { minMs, maxMs: minMs + 40, growthPercent: 100, ceilingMs: minMs + 40 };
}

/** An acceptor considers its leader gone after this many status intervals without a message from the leader. */
export const reportsWithoutLeaderMax = 3;
/**
 * A proposer that has answers from a quorum waits up to this many probe intervals for the remaining acceptors. It waits
 * before it forms the first configuration, and before it activates a configuration that it has proposed.
 */
export const configurationWaitProbes = 3;
/** A preempted proposer waits this many probe intervals (`probeWait`) before it may campaign again. */
export const backOffProbes = 3;
/**
 * One slow answer raises a proposer's estimate of the round-trip time by at most this many probe intervals.
 *
 * A proposer treats answers that take longer than the estimate as stale. So an inflated estimate would make stale
 * answers look recent. Example: the estimate is 2, and one answer takes 100 intervals. The estimate rises to 22, not to
 * 100. Further slow answers raise it to 42, 62 and so on.
 */
export const probeLagIncreaseMax = 20;
/** Maximum number of promise parts sent at once. The rest follows when the proposer asks again. */
export const promisePartsMax = 32;
/**
 * A new leader must propose a decided slot again if too few acceptors know the decision. If there are more than this
 * many such slots, a proposer postpones its campaign and lets the acceptors catch up.
 */
export const reportedSlotsMax = 256;
/**
 * Two timeouts, in ticks of the `lead` timer. Both are extended on a slow network.
 * - `campaignTicksMax`: a candidate gives up after this long without an answer.
 * - `checkQuorumTicks`: a leader steps down after this long without answers from a quorum.
 */
export const campaignTicksMax = 20;
export const checkQuorumTicks = 12;
/** Converts `lag` from probe intervals (`probeWait`) to ticks of the `lead` timer, rounding up. */
export const ticksForProbes = (self: NodeId, lag: number): number =>
  Math.ceil((lag * probeWait(self).maxMs) / broadcastTimerWaits.lead.minMs);
/** A leader probes the acceptors once in this many ticks of its `lead` timer. */
export const ticksPerProbe = 8;
/**
 * A learner's timeout, in ticks of its `learn` timer. It has two uses:
 * - No proposal or vote arrives for this long: the learner assumes that the leader is gone, and drops undecided slots.
 * - The learner's own acceptors are silent for this long: it looks for another cluster, unless it has a decision.
 */
export const silentTicksMax = 20;

/**
 * Maximum number of undelivered slots that a learner keeps. It ignores slots beyond this limit, and requests their
 * decisions later.
 */
export const pendingSlotsMax = 1_024;
/** Maximum number of proposed values that a learner keeps for one slot, until it knows which one is chosen. */
export const candidatesPerSlotMax = 4;
/** Maximum number of `catch-up` requests that a learner sends at once. */
export const catchUpRequestsMax = 4;
/** An answer to `catch-up` has at most this many datagrams, each with at most `decisionsPerMessageMax` decisions. */
export const decisionMessagesMax = 2;
export const decisionsPerMessageMax = 500;

/** A client adapts how many messages it keeps in flight (`inFlightMax`). That limit stays between these two values. */
export const inFlightMessagesMin = 4;
export const inFlightMessagesMax = 64;
/**
 * Congestion control never shrinks a leader's `inFlightMax` (its limit on slots in flight) below this value. The
 * configured limit, `LogSettings.window`, applies separately and may be lower.
 */
export const inFlightSlotsMin = 8;
/**
 * Maximum total length of the encoded client values in a leader's queue. When the queue is full, the leader drops new
 * values and relies on clients to resend them.
 */
export const queuedCharactersMax = 4_000_000;
/** Maximum length of the array `above` in a `submit-ack`. A range takes two entries, so this allows 200 ranges. */
export const acknowledgedRangesMax = 400;

/** Limits for the length of texts in a message, in UTF-16 units. */
export type SizeLimits = {
  /** Maximum length of one batch of commands, in UTF-16 units. */
  readonly batchLength: number;
  /** Length limit for all batches in one message together. */
  readonly messageLength: number;
};

/**
 * Returns the size limits for the configured network interface. Loopback allows large datagrams. On other interfaces,
 * the limits keep messages small enough to avoid IP fragmentation, where one lost fragment loses the whole datagram.
 */
export const sizeLimitsFor = (multicast: MulticastSettings): SizeLimits =>
  multicast.interface.startsWith('127.')
    ? { batchLength: batchLengthMax, messageLength: messageLengthMax }
    : { batchLength: 1_200, messageLength: 1_250 };

/** Returns the maximum length of a value in bytes: the size of a slot, minus room for the value's header. */
export const valueLengthMax = (multicast: MulticastSettings): number =>
  sizeLimitsFor(multicast).batchLength - (batchLengthMax - operationLengthMax);

// An adaptive retransmission timeout, in ticks. A few overdue answers suggest packet loss, so we simply resend. If most
// answers are overdue, we assume overload, which resending would make worse. The timeout then grows, and when it can
// grow no further, the sender reduces its messages in flight.

export type RetransmissionTimeout = {
  /** Number of ticks after which messages are resent. */
  ticks: number;
  /** Number of answers in a row that arrived before the timeout. After enough of them, the timeout shrinks. */
  earlyReplies: number;
};

const timeoutTicksMax = 3;
const earlyRepliesMax = 64;

export const createRetransmissionTimeout = (): RetransmissionTimeout => ({ ticks: 1, earlyReplies: 0 });

/**
 * Adapts the timeout, given the number of overdue messages (`late`) and of messages in flight (`all`). Returns true if
 * the sender should reduce its window.
 */
export function recordOverdueMessages(timeout: RetransmissionTimeout, late: number, all: number): boolean {
  if (late < 2 || late * 2 <= all) return false;
  timeout.earlyReplies = 0;
  if (timeout.ticks >= timeoutTicksMax) return true;
  timeout.ticks++;
  return false;
}

/** Records how long an answer took. `turns` is that time, in timer ticks. */
export function recordReplyTime(timeout: RetransmissionTimeout, turns: number): void {
  if (turns >= timeout.ticks) {
    timeout.earlyReplies = 0;
  } else if (++timeout.earlyReplies >= earlyRepliesMax) {
    timeout.earlyReplies = 0;
    timeout.ticks = Math.max(1, timeout.ticks - 1);
  }
}
