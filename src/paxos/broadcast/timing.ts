/**
 * Retry delays and limits of the atomic broadcast, in milliseconds at full speed (no slow motion). Safety never depends
 * on time, because timers only decide when something is resent.
 */
import type { NodeId } from '../ballot.js';
import { batchLengthMax, messageLengthMax, operationLengthMax } from '../command.js';
import type { TimerWait } from '../timing.js';
import { idInGroup, type MulticastSettings } from '../groups.js';

export const broadcastTimerWaits = {
  /** How long a client waits for more values before it sends a message that is not full. */
  submitDue: { minMs: 2, maxMs: 5, growthPercent: 100, ceilingMs: 5 },
  submitResend: { minMs: 50, maxMs: 80, growthPercent: 125, ceilingMs: 200 },
  lead: { minMs: 40, maxMs: 60, growthPercent: 100, ceilingMs: 60 },
  acceptorStatus: { minMs: 90, maxMs: 130, growthPercent: 100, ceilingMs: 130 },
  learn: { minMs: 50, maxMs: 80, growthPercent: 100, ceilingMs: 80 },
} as const satisfies { readonly [name: string]: TimerWait };

/** Proposers with lower ids probe more often. They thus tend to campaign first, and two rarely campaign at once. */
export function probeWait(self: NodeId): TimerWait {
  const minMs = 30 + 50 * Math.min(idInGroup(self), 6);
  return { minMs, maxMs: minMs + 40, growthPercent: 100, ceilingMs: minMs + 40 };
}

/** An acceptor gives up on its leader after it has sent this many regular statuses without hearing the leader. */
export const reportsWithoutLeaderMax = 3;
/**
 * How long a proposer waits for missing acceptors, in probe intervals. After that, it forms a configuration without
 * them, or activates a configuration that the missing acceptors have not persisted.
 */
export const configurationWaitProbes = 3;
/** Number of probes that a preempted proposer sends before it may campaign again. */
export const backOffProbes = 3;
/**
 * Limits how much one late answer can raise the estimated network delay (`probesOutstanding`), in probe intervals.
 * Answers within that delay count as recent, so one outlier must not inflate it. On a network that really is slow, all
 * answers are late, and the estimate still reaches the real delay.
 */
export const probeLagIncreaseMax = 20;
/** Maximum number of promise parts sent at once. The rest follows when the proposer asks again. */
export const promisePartsMax = 32;
/** If the promises would contain more slots than this, a campaign is postponed. Lagging acceptors can then catch up. */
export const reportedSlotsMax = 256;
/**
 * A candidate gives up after `campaignTicksMax` ticks without an answer. A leader runs check-quorum every
 * `checkQuorumTicks` ticks. On a slow network, the network's delay is added to both numbers (see `ticksForProbes`).
 */
export const campaignTicksMax = 20;
export const checkQuorumTicks = 12;
/** Converts a duration from probe intervals (`lag`) to ticks of the `lead` timer, rounding up. */
export const ticksForProbes = (self: NodeId, lag: number): number =>
  Math.ceil((lag * probeWait(self).maxMs) / broadcastTimerWaits.lead.minMs);
/** The number of ticks between a leader's probes of the acceptors. */
export const ticksPerProbe = 8;
/**
 * A learner's timeout, in ticks. It has two uses:
 * - No proposal or vote for this long: the learner drops its undecided slots.
 * - No message from an acceptor for this long: a learner that has learned no decision yet forgets its configuration.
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

/** Bounds for a client's `inFlightMax`, the adaptive limit on its messages in flight. */
export const inFlightMessagesMin = 4;
export const inFlightMessagesMax = 64;
/**
 * Lower bound for a leader's `inFlightMax`, the adaptive limit on its slots in flight. If the `window` setting is
 * smaller, the window is the limit.
 */
export const inFlightSlotsMin = 8;
/** Maximum total length of the texts in a leader's queue. Further values are dropped, and clients resend them. */
export const queuedCharactersMax = 4_000_000;
/** Maximum length of the list `above` in one `submit-ack`. A range takes two entries, so 200 ranges fit. */
export const acknowledgedRangesMax = 400;

/** Limits for the length of texts in a message, in UTF-16 units. */
export type SizeLimits = {
  /** Length limit for one encoded batch of commands, in a client's message or in a slot. */
  readonly batchLength: number;
  /** Limit for all texts of a message together. */
  readonly messageLength: number;
};

/**
 * Returns the limits for a network interface. Loopback never fragments a datagram. On other interfaces, one lost
 * fragment would lose the whole datagram, so messages must not be fragmented.
 */
export const sizeLimitsFor = (multicast: MulticastSettings): SizeLimits =>
  multicast.interface.startsWith('127.')
    ? { batchLength: batchLengthMax, messageLength: messageLengthMax }
    : { batchLength: 1_200, messageLength: 1_250 };

/** Returns the maximum length of a value in bytes. With its header, such a value fits in one slot. */
export const valueLengthMax = (multicast: MulticastSettings): number =>
  sizeLimitsFor(multicast).batchLength - (batchLengthMax - operationLengthMax);

// An adaptive retransmission timeout, in ticks. If only a few answers are overdue, messages were lost, and resending
// them is enough. If most are overdue, a machine or the network is busy, and resending everything would make that
// worse. In that case the timeout grows. Once it is at its maximum, the sender reduces its messages in flight.

export type RetransmissionTimeout = {
  /** Number of ticks after which messages are resent. */
  ticks: number;
  /** Number of consecutive answers that arrived in fewer than `ticks` ticks. */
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

/** Records that an answer arrived after `turns` ticks. */
export function recordReplyTime(timeout: RetransmissionTimeout, turns: number): void {
  if (turns >= timeout.ticks) {
    timeout.earlyReplies = 0;
  } else if (++timeout.earlyReplies >= earlyRepliesMax) {
    timeout.earlyReplies = 0;
    timeout.ticks = Math.max(1, timeout.ticks - 1);
  }
}
