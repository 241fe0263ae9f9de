/** Derives the countdowns on the screen, such as "retries in 6 s", from the timers that nodes set in the trace. */
import { paces } from '../../faults/pace.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Effect, Timer } from '../../paxos/effect.js';
import type { StepRecord } from '../../schema/trace.js';
import { type ClusterView, type NodeView, type Wait, type Countdown, membershipStatusOf } from '../trace/node-view.js';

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
  countdownOf: (timer: Timer, effects: readonly Effect[]) => Countdown | null,
): readonly Wait[] {
  const isAnswered = effects.some(({ type }) => answerEffects.has(type));
  const isOver = ({ timer, countdown: { endedBy = 'answer' } }: Wait): boolean =>
    input.type === 'boot' ||
    (input.type === 'timer' && isSameTimer(input.timer, timer)) ||
    (endedBy === 'message' ? input.type === 'message' : endedBy === 'answer' && isAnswered);
  let waits = before.some(isOver) ? before.filter((wait) => !isOver(wait)) : before;
  for (const effect of effects) {
    if (effect.type !== 'set-timer') continue;
    const { timer } = effect;
    const countdown = countdownOf(timer, effects);
    if (countdown === null) continue;
    const maxMs = effect.maxMs * (countdown.isTick && effects.some(({ type }) => type === 'send') ? 2 : 1);
    waits = [...waits.filter((wait) => wait.timer.type !== timer.type), { timer, countdown, setAtMs: atMs, maxMs }];
  }
  return waits;
}

/** Rescales the pending timers after a speed change at `atMs`. Each remaining time is multiplied by `ratio`. */
export const stretchWaits = (waits: readonly Wait[], atMs: number, ratio: number): readonly Wait[] =>
  waits.map((wait) => ({ ...wait, setAtMs: atMs - (atMs - wait.setAtMs) * ratio }));

/** Compares all fields, not just the type. When an old timer fires, it must not end a newer timer's countdown. */
const isSameTimer = (one: Timer, other: Timer): boolean =>
  one === other || (one.type === other.type && JSON.stringify(one) === JSON.stringify(other));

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
  if (node.processState !== 'up' || node.isSilent || endReason !== null) return [];
  const { timeScale } = paces[cluster.pace];
  const nowMs = cluster.runningTime.msAt(elapsedMs);
  return node.waits
    .filter(({ countdown, maxMs }) => maxMs * timeScale >= shownWaitMinMs && isRelevant(countdown, node, cluster))
    .map((wait) => ({ ...wait, leftMs: wait.maxMs * timeScale - (nowMs - wait.setAtMs) * cluster.clockSpeed }))
    .filter(({ leftMs }) => leftMs > 0)
    .sort((a, b) => a.leftMs - b.leftMs);
}

function isRelevant({ onlyWithoutLeader }: Countdown, { node, replica }: NodeView, cluster: ClusterView): boolean {
  if (onlyWithoutLeader === undefined) return true;
  const { leader, logView } = cluster;
  const isMember = logView === null || membershipStatusOf(node, replica?.diskId ?? null, logView) === 'member';
  return leader === null && (onlyWithoutLeader === 'any node' || isMember);
}

const countdownVerbs: { readonly [Kind in Countdown['kind']]: string } = {
  election: 'election',
  'pre-vote': 'pre-vote',
  ask: 'asks',
  retry: 'retries',
  resend: 'resends',
  'back-off': 'backs off',
  named: 'timer',
};

/** The label of a countdown's bar, such as "retries" or "asks p1". */
export const countdownLabel = ({ kind, target }: Countdown): string =>
  kind === 'named' && /^\D/.test(target ?? '')
    ? `${target}`
    : target === undefined
      ? countdownVerbs[kind]
      : `${countdownVerbs[kind]} ${target}`;

/** The words before the remaining time, such as "retries in". What is already under way has no "in". */
export const countdownWords = (countdown: Countdown): string =>
  `${countdownLabel(countdown)}${countdown.kind === 'pre-vote' || countdown.kind === 'back-off' ? '' : ' in'}`;

/** A countdown shows whole seconds, and never 0. */
export const secondsLeft = (leftMs: number): number => Math.ceil(leftMs / 1_000);

/**
 * Formats a countdown, such as "retries in 6 s". If that text is longer than `lengthMax`, returns a short form such as
 * "wait 6s".
 */
export function waitText({ timer, countdown, leftMs }: CurrentWait, lengthMax: number): string {
  const time = `${secondsLeft(leftMs)} s`;
  const seconds = `${secondsLeft(leftMs)}s`;
  const retry = /retry|resend/.test(timer.type) ? [`retry ${seconds}`] : [];
  const fitting = [`${countdownWords(countdown)} ${time}`, ...retry].find(({ length }) => length <= lengthMax);
  // If every form above is too long, "asks in 6 s" becomes "asks 6s". Any other countdown becomes "wait 6s".
  return (
    fitting ?? (countdown.kind === 'ask' && countdown.target === undefined ? `asks ${seconds}` : `wait ${seconds}`)
  );
}

/** `isPredicate` says whether the text goes on from the names: "retries in 6 s" does, "election in 6 s" does not. */
type WaitingGroup = { readonly nodes: readonly NodeId[]; readonly isPredicate: boolean };

/**
 * Maps each countdown text, such as "retries in 6 s", to its nodes. A node is listed only under its shortest countdown.
 * The shortest countdowns come first.
 */
export function waitingNodes(moment: Moment): ReadonlyMap<string, WaitingGroup> {
  const waits = [...moment.cluster.nodes.values()].flatMap((node) =>
    currentWaits(node, moment)
      .slice(0, 1)
      .map((wait) => ({ node: node.node, wait })),
  );
  const byText = new Map<string, WaitingGroup>();
  for (const { node, wait } of waits.sort((a, b) => a.wait.leftMs - b.wait.leftMs)) {
    const text = waitText(wait, Number.POSITIVE_INFINITY);
    const { kind } = wait.countdown;
    const nodes = [...(byText.get(text)?.nodes ?? []), node];
    byText.set(text, { nodes, isPredicate: kind !== 'election' && kind !== 'pre-vote' });
  }
  return byText;
}
