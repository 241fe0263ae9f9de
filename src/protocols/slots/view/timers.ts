/** What the timers of a log or a broadcast mean to a viewer: their countdowns, and which of them make a silence. */
import type { Countdown } from '../../../views/trace/node-view.js';
import type { Effect, Timer } from '../../../paxos/effect.js';
import type { SilenceRules } from '../../../views/protocol-view.js';

/** Returns null to hide the countdown. Some resend timers stay hidden at first, since most answers come in time. */
export function slotCountdownOf(timer: Timer, effects: readonly Effect[]): Countdown | null {
  switch (timer.type) {
    case 'election-timeout':
      return {
        kind: effects.some(isPreVote) ? 'pre-vote' : 'election',
        endedBy: 'nothing',
        onlyWithoutLeader: 'members',
      };
    case 'acceptor-probe':
      return { kind: 'ask', endedBy: 'nothing', onlyWithoutLeader: 'any node' };
    case 'lane-due':
      return { kind: 'ask' };
    case 'join-resend':
      return timer.attempt === 0 ? null : { kind: 'ask' };
    case 'operation-retry':
    case 'submit-resend':
      return { kind: 'retry', isTick: true };
    case 'scout-resend':
      return { kind: 'resend' };
    case 'commander-resend':
      return { kind: 'resend', isTick: true };
    case 'lead':
      return timer.attempt === 0 ? null : { kind: 'resend' };
    default:
      return null;
  }
}

const isPreVote = (effect: Effect): boolean => effect.type === 'send' && effect.message.type === 'pre-vote';

/** A leader counts as missing if nobody has received its last three heartbeats. */
export const slotSilence = (heartbeatMs: number): SilenceRules => ({
  isAwaited: (timer) => timer.type === 'join-resend' || (timer.type === 'submit-resend' && timer.attempt > 0),
  isSettledBy: (timer, effect) => effect.type === 'configured' && timer.type === 'join-resend',
  leaderMissingAfterMs: 3 * heartbeatMs,
});
