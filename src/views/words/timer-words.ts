/** Says what a node does when one of its timers fires. */
import type { NodeId } from '../../paxos/ballot.js';
import type { Effect, Timer } from '../../paxos/effect.js';
import { formatList } from './words.js';

/**
 * Says what a node did when its timer fired. `effects` are the effects of that step, and show whether the node did
 * anything at all. With `label`, the text names the replicas that a catch-up request goes to.
 */
export function firedTimerText(
  timer: Timer['type'],
  effects: readonly Effect[],
  label?: (node: NodeId) => string,
): string {
  const receivers = new Set(effects.flatMap((effect) => (effect.type === 'send' ? effect.to : [])));
  if (timer === 'catch-up' && label !== undefined && receivers.size > 0)
    return `asks ${formatList([...receivers].map(label))} for missed decisions`;
  const missesLeader = timer === 'election-timeout' && effects.some(({ type }) => type === 'leader-changed');
  const hasActed = missesLeader || timer === 'pre-vote-timeout' || effects.some(({ type }) => type === 'send');
  if (!hasActed && timer === 'operation-retry') return 'checks for overdue requests, and resends nothing this time';
  return hasActed
    ? (firedTimerTexts[timer] ?? `wakes up on the timer "${timer}"`)
    : 'wakes up on a timer, and sends nothing this time';
}

const firedTimerTexts: { readonly [Type in Timer['type']]?: string } = {
  'token-resend': 'got no answer to its election message and sends it again',
  'election-silence': 'has received no election message for a while and restarts the election',
  'announce-resend': 'resends the election result to the nodes that have not confirmed the result',
  'start-query': 'is still waiting for the signal to start Paxos and asks for it',
  'request-due': 'sends its request',
  'request-retry': 'got no answer and sends its request again',
  'phase-resend': 'has too few answers so far and resends its message',
  'back-off': 'tries again with a higher ballot',
  'decision-resend': 'sends the decision again to the nodes that have not confirmed it',
  'learn-query': 'does not know the decision and asks for it',
  'scout-resend': 'has too few promises so far and resends its prepare message',
  'commander-resend': 'has too few votes so far and resends its accept message',
  heartbeat: 'sends its next heartbeat',
  'election-timeout': 'has received nothing from a leader for a while',
  'pre-vote-timeout': 'stops waiting for the other replicas to say whether they hear a leader',
  'catch-up': 'asks another replica for missed decisions',
  'snapshot-resend': 'got no answer and asks for the snapshot again',
  'join-resend': 'got no answer and asks again to join the cluster',
  'operation-retry': 'got no answer and sends its request again',
  'lane-due': 'sends its next request',
  'submit-due': 'submits the values that are waiting in its queue',
  'submit-resend': 'got no answer and sends its values again',
  'acceptor-probe': 'sends its next probe to the acceptors',
  lead: 'sends its next heartbeat, and resends any unanswered messages',
  'acceptor-status': 'reports its status',
  learn: 'asks for the slots that it has missed',
};
