/**
 * Retry delays and limits of the single-decree protocol. Delays are in milliseconds, before slow motion stretches them.
 */
import type { TimerWait } from '../../../paxos/settings/timing.js';

export const singleDecreeTimerWaits = {
  tokenResend: { minMs: 60, maxMs: 90, growthPercent: 150, ceilingMs: 400 },
  /**
   * How long a node waits for election messages before it restarts the ring election. The wait is long enough for the
   * ring to skip a crashed neighbour and for the winner to announce the roles. The wait grows with each election, in
   * case the network is slow.
   */
  electionSilence: { minMs: 900, maxMs: 1300, growthPercent: 150, ceilingMs: 60_000 },
  announceResend: { minMs: 80, maxMs: 120, growthPercent: 150, ceilingMs: 800 },
  startQuery: { minMs: 300, maxMs: 500, growthPercent: 150, ceilingMs: 2000 },
  phaseResend: { minMs: 80, maxMs: 120, growthPercent: 200, ceilingMs: 1000 },
  /**
   * How long a proposer waits after it was preempted. The wait doubles each time, so that one of two competing
   * proposers soon has time to finish its ballot.
   */
  backOff: { minMs: 10, maxMs: 60, growthPercent: 200, ceilingMs: 2000 },
  /**
   * Replaces `backOff` after `shortBackOffsMax` preemptions in one decree. A duel that lasts so long suggests that a
   * ballot takes seconds, and the wait must come to outlast it.
   */
  longBackOff: { minMs: 2500, maxMs: 7500, growthPercent: 200, ceilingMs: 50_000 },
  requestRetry: { minMs: 300, maxMs: 450, growthPercent: 130, ceilingMs: 2000 },
  decisionResend: { minMs: 80, maxMs: 120, growthPercent: 200, ceilingMs: 1000 },
  learnQuery: { minMs: 400, maxMs: 600, growthPercent: 150, ceilingMs: 3000 },
} as const satisfies { readonly [name: string]: TimerWait };

export const shortBackOffsMax = 8;

/** Number of times that a token is sent to one neighbour before this neighbour is skipped. */
export const tokenSendsMax = 4;
/**
 * Maximum number of times that the election's winner sends the `role` message to one node. After that, the winner stops
 * waiting for an acknowledgement and broadcasts the election result.
 */
export const roleMessageSendsMax = 3;
/** Number of times that the election result (START) is sent to one node. After that, the node has to ask for it. */
export const startMessageSendsMax = 6;
/** Number of times that a decision is sent to one node. After that the node has to ask for it. */
export const decisionSendsMax = 6;
/**
 * After this many queries from one node, an idle proposer starts a ballot to find out whether a value was chosen. The
 * number doubles for each further ballot: 4, 8, 16.
 */
export const queriesBeforeBallot = 4;
/**
 * `queriesBeforeBallot` doubles with each ballot, up to this limit. A node sends a query at least every 3 seconds
 * (`learnQuery`), so 16 queries take under a minute if none is lost.
 */
export const queriesBeforeBallotMax = 16;
/** Number of times that a request is sent to one proposer before the client switches to the next. */
export const requestSendsMax = 2;

/**
 * How many of the latest decrees are "active". Nodes stop resending messages for older decrees, so that an undecided
 * one does not cause traffic forever. A proposer still retries an older decree when a node asks for its decision.
 */
export const activeDecreesMax = 8;
/**
 * A proposer stops retrying old decrees (see `activeDecreesMax`). A query about an old decree allows this many more
 * retries. Six retries can resend a few lost messages and start one higher ballot.
 */
export const timersAfterQueryMax = 6;
