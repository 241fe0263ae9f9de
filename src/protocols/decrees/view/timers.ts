/** What the timers of single decrees mean to a viewer: their countdowns, and which of them make a silence. */
import { labelOf } from '../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import type { Countdown } from '../../../views/trace/node-view.js';
import type { Effect, Timer } from '../../../paxos/effect.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { SilenceRules } from '../../../views/protocol-view.js';
import { requestSendsMax } from '../core/timing.js';

/** Returns null to hide the countdown. Some resend timers stay hidden at first, since most answers come in time. */
export function decreeCountdownOf(timer: Timer, effects: readonly Effect[], layout: ClusterLayout): Countdown | null {
  switch (timer.type) {
    // The timeouts of the ring election detect silence, so any message ends their countdown.
    case 'election-silence':
      return timer.heard === 0 ? null : { kind: 'election', endedBy: 'message' };
    case 'token-resend':
      return timer.attempt === 0 ? null : { kind: 'resend', endedBy: 'message' };
    case 'request-due':
      return { kind: 'ask' };
    case 'learn-query':
    case 'start-query':
      return timer.attempt === 0 ? null : { kind: 'ask' };
    case 'request-retry': {
      const next = (timer.attempt + 1) % requestSendsMax === 0 ? nextProposer(effects, layout) : null;
      return next === null ? { kind: 'retry' } : { kind: 'ask', target: labelOf(layout, next) };
    }
    case 'phase-resend':
      return timer.repeating === 'decision' ? null : { kind: 'resend' };
    case 'back-off':
      return { kind: 'back-off' };
    default:
      return null;
  }
}

/**
 * Returns the proposer that the client will ask on its next retry. A client asks the proposers in turn: after a request
 * to p0, the result is p1. Returns null if the step sends no request, or if the cluster has only one proposer.
 */
function nextProposer(effects: readonly Effect[], { proposers }: ClusterLayout): NodeId | null {
  const [asked] = effects.flatMap((effect) =>
    effect.type === 'send' && effect.message.type === 'request' ? effect.to : [],
  );
  if (asked === undefined || proposers.length < 2) return null;
  return proposers[(proposers.indexOf(asked) + 1) % proposers.length] ?? null;
}

export const decreeSilence: SilenceRules = {
  isAwaited(timer) {
    switch (timer.type) {
      case 'election-silence':
      case 'start-query':
      case 'request-retry':
      case 'learn-query':
      case 'back-off':
        return true;
      default:
        return timer.type === 'phase-resend' && timer.repeating !== 'decision';
    }
  },
  isSettledBy(timer, effect) {
    if (effect.type === 'started') return timer.type === 'election-silence' || timer.type === 'start-query';
    return (
      (effect.type === 'chosen' || effect.type === 'decide') && 'decree' in timer && timer.decree === effect.decree
    );
  },
  // Learners ask for a decision also if nobody has a value.
  waitsForUser: (timer, latestSubmittedDecree) => timer.type === 'learn-query' && timer.decree > latestSubmittedDecree,
};
