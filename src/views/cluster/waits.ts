/** Derives the countdowns on the screen, such as "retries in 6 s", from the timers that nodes set in the trace. */
import { paces } from '../../faults/pace.js';
import type { NodeId } from '../../paxos/ballot.js';
import { type ClusterLayout, labelOf } from '../../paxos/configuration.js';
import type { Effect, Timer } from '../../paxos/effect.js';
import { requestSendsMax } from '../../protocols/decrees/core/timing.js';
import type { StepRecord } from '../../schema/trace.js';
import { type ClusterView, membershipStatusOf, type NodeView, type Wait } from '../trace/node-view.js';

/**
 * Effects that show that a node has received the answer it was waiting for. They end the countdown on the screen. The
 * timer still fires later, but the node ignores it.
 */
const answerEffects: ReadonlySet<Effect['type']> = new Set<Effect['type']>([
  ...(['propose', 'preempted', 'chosen', 'decide', 'respond'] as const),
  ...(['adopted', 'leader-changed', 'configured'] as const),
]);

/** Returns the timers that a node is waiting on after a step, at most one of each type. */
export function waitsAfterStep(
  before: readonly Wait[],
  { input, effects, atMs }: StepRecord,
  configuration: ClusterLayout,
): readonly Wait[] {
  const isAnswered = effects.some(({ type }) => answerEffects.has(type));
  const isOver = ({ timer }: Wait): boolean =>
    input.type === 'boot' ||
    (input.type === 'timer' && isSameTimer(input.timer, timer)) ||
    (isRingTimer(timer) ? input.type === 'message' : isAnswered && !isElectionTimer(timer));
  let waits = before.some(isOver) ? before.filter((wait) => !isOver(wait)) : before;
  for (const effect of effects) {
    if (effect.type !== 'set-timer') continue;
    const { timer } = effect;
    const words = timerWords(timer, effects, configuration);
    if (words === null) continue;
    const maxMs = effect.maxMs * (isTick(timer) && effects.some(({ type }) => type === 'send') ? 2 : 1);
    waits = [...waits.filter((wait) => wait.timer.type !== timer.type), { timer, words, setAtMs: atMs, maxMs }];
  }
  return waits;
}

/** Rescales the pending timers after a speed change at `atMs`. Each remaining time is multiplied by `ratio`. */
export const stretchWaits = (waits: readonly Wait[], atMs: number, ratio: number): readonly Wait[] =>
  waits.map((wait) => ({ ...wait, setAtMs: atMs - (atMs - wait.setAtMs) * ratio }));

/** Compares all fields, not just the type. When an old timer fires, it must not end a newer timer's countdown. */
const isSameTimer = (one: Timer, other: Timer): boolean =>
  one === other || (one.type === other.type && JSON.stringify(one) === JSON.stringify(other));

/**
 * Whether this is a periodic resend timer. It resends only messages that are at least one period old, so a resend can
 * take two periods. Example with a period of 1 s: a message sent at 1.1 s is too young at 2 s, and is resent at 3 s.
 */
const isTick = ({ type }: Timer): boolean =>
  type === 'operation-retry' || type === 'commander-resend' || type === 'submit-resend';

/**
 * Whether this is a timeout of the token-ring election. These timeouts detect silence, so any received message ends
 * their countdown on the screen.
 */
const isRingTimer = ({ type }: Timer): boolean => type === 'election-silence' || type === 'token-resend';

/** Whether the timer is one of those that start an election or a search for a leader. */
const isElectionTimer = ({ type }: Timer): boolean => type === 'election-timeout' || type === 'acceptor-probe';

const isPreVote = (effect: Effect): boolean => effect.type === 'send' && effect.message.type === 'pre-vote';

/** The text in front of the election timer's countdown while a pre-vote is running. */
export const preVoteWords = 'pre-vote';

/**
 * Returns the label of a timer's countdown, such as "retries in", or null to hide the countdown. Some resend timers
 * stay hidden until the first resend, since most requests are answered in time.
 */
function timerWords(timer: Timer, effects: readonly Effect[], configuration: ClusterLayout): string | null {
  switch (timer.type) {
    case 'election-timeout':
      return effects.some(isPreVote) ? preVoteWords : 'election in';
    case 'election-silence':
      return timer.heard === 0 ? null : 'election in';
    case 'request-due':
    case 'lane-due':
    case 'acceptor-probe':
      return 'asks in';
    case 'learn-query':
    case 'start-query':
    case 'join-resend':
      return timer.attempt === 0 ? null : 'asks in';
    case 'request-retry': {
      const next = (timer.attempt + 1) % requestSendsMax === 0 ? nextProposer(effects, configuration) : null;
      return next === null ? 'retries in' : `asks ${labelOf(configuration, next)} in`;
    }
    case 'operation-retry':
    case 'submit-resend':
      return 'retries in';
    case 'scout-resend':
    case 'commander-resend':
      return 'resends in';
    case 'phase-resend':
      return timer.repeating === 'decision' ? null : 'resends in';
    case 'token-resend':
    case 'lead':
      return timer.attempt === 0 ? null : 'resends in';
    case 'back-off':
      return 'backs off';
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

/** Countdowns shorter than this are hidden, since they would end before the user could read them. */
const shownWaitMinMs = 500;

/**
 * A node's pending timer, shown as a countdown. Timeouts are randomized, so `leftMs` is the time until the latest
 * moment at which the timer can fire. While the run fast-forwards, `leftMs` runs down faster; it does not jump.
 */
export type CurrentWait = Wait & { readonly leftMs: number };

/** The state of the run at one moment. */
type Moment = { readonly cluster: ClusterView; readonly elapsedMs: number; readonly endReason: string | null };

/** Returns the countdowns to show for a running node's timers, the shortest first. */
export function currentWaits(node: NodeView, { cluster, elapsedMs, endReason }: Moment): readonly CurrentWait[] {
  if (node.processState !== 'up' || endReason !== null) return [];
  const { timeScale } = paces[cluster.pace];
  return node.waits
    .filter(({ timer, maxMs }) => maxMs * timeScale >= shownWaitMinMs && isRelevant(timer, node, cluster))
    .map((wait) => ({ ...wait, leftMs: wait.maxMs * timeScale - (elapsedMs - wait.setAtMs) * cluster.clockSpeed }))
    .filter(({ leftMs }) => leftMs > 0)
    .sort((a, b) => a.leftMs - b.leftMs);
}

/**
 * Whether to show the timer's countdown now. Election timers are shown only while the cluster has no leader. In a
 * replicated log, only members show their election timeout.
 */
function isRelevant(timer: Timer, { node, replica }: NodeView, { leader, logView }: ClusterView): boolean {
  if (!isElectionTimer(timer)) return true;
  const isMember = logView === null || membershipStatusOf(node, replica?.diskId ?? null, logView) === 'member';
  return leader === null && (timer.type === 'acceptor-probe' || isMember);
}

/** Formats the remaining time: "6 s", or "0.4 s" if less than a second is left. */
export const formatWaitTime = (leftMs: number): string =>
  `${leftMs > 1_000 ? Math.ceil(leftMs / 1_000) : Math.ceil(leftMs / 100) / 10} s`;

/**
 * Formats a countdown, such as "retries in 6 s". If that text is longer than `lengthMax`, returns a short form such as
 * "wait 6s".
 */
export function waitText({ timer, words, leftMs }: CurrentWait, lengthMax: number): string {
  const [time, seconds] = [formatWaitTime(leftMs), `${Math.ceil(leftMs / 1_000)}s`];
  const retry = /retry|resend/.test(timer.type) ? [`retry ${seconds}`] : [];
  const fitting = [`${words} ${time}`, ...retry].find(({ length }) => length <= lengthMax);
  // If every form above is too long, "asks in 6 s" becomes "in 6 s". Any other countdown becomes "wait 6s".
  return fitting ?? (words === 'asks in' ? `in ${time}` : `wait ${seconds}`);
}

/**
 * Maps each countdown text, such as "retries in 6 s", to its nodes. A node is listed only under its shortest countdown.
 * The shortest countdowns come first.
 */
export function waitingNodes(moment: Moment): ReadonlyMap<string, readonly NodeId[]> {
  const waits = [...moment.cluster.nodes.values()].flatMap((node) =>
    currentWaits(node, moment)
      .slice(0, 1)
      .map((wait) => ({ node: node.node, wait })),
  );
  const byText = new Map<string, readonly NodeId[]>();
  for (const { node, wait } of waits.sort((a, b) => a.wait.leftMs - b.wait.leftMs)) {
    const text = waitText(wait, Number.POSITIVE_INFINITY);
    byText.set(text, [...(byText.get(text) ?? []), node]);
  }
  return byText;
}
