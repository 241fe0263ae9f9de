/** A preset's things to try, and how far the user has got. The trace says when one of them is done, not the keys. */
import type { NodeId } from '../../paxos/ballot.js';
import type { Preset } from '../../schema/preset.js';
import type { ClusterView } from '../../views/trace/node-view.js';
import type { Narration } from '../../timeline/narration.js';

type ThingToTry = {
  /** What to do, without a full stop. With its number and its result, it fits one line of 80 columns. */
  readonly text: string;
  /** What comes of it. The line leaves that out unless the cluster is as the result assumes, before and after the deed. */
  readonly result?: { readonly text: string; isDue(now: ClusterView, start: TryStart): boolean };
  /** Whether it works as it says in the preset, which `--set` may have changed. By default, it always does. */
  fits?(preset: Preset): boolean;
  isDone(now: ClusterView, start: TryStart): boolean;
  /** Whether the user has stepped past the moment for it. The experiment then begins again, at its pause. */
  isMissed?(now: ClusterView): boolean;
};

/** The things to try in a preset. `fits` is what all of them need. A thing must not build on one that needs more. */
export type TryPlan = { fits(preset: Preset): boolean; readonly things: readonly ThingToTry[] };

/** What the cluster was like when a thing to try came up. What happened before does not count for it. */
export type TryStart = {
  readonly decree: number;
  readonly leader: NodeId | null;
  readonly typed: string;
  readonly incarnations: ReadonlyMap<NodeId, number>;
};

export type Tries = {
  readonly things: readonly ThingToTry[];
  /** The thing that is awaited; `things.length` after the last one. */
  readonly index: number;
  readonly start: TryStart;
  readonly isMissed: boolean;
  /** Whether the line states the result of the thing that is awaited. */
  readonly isResultDue: boolean;
  /** The line of the thing before `index`, as it was when that was done. It stands with a tick until `tickedUntilMs`. */
  readonly tickedText: string;
  readonly tickedUntilMs: number;
};

type NamedTryPlan = { readonly name: string; readonly tryPlan?: TryPlan };

const tickShownMs = 2_500;

export const tryPlanOf = (preset: Preset, presets: readonly NamedTryPlan[]): TryPlan | undefined =>
  presets.find(({ name, tryPlan }) => tryPlan !== undefined && name === preset.name)?.tryPlan;

/** A user's plan for the preset comes first, and a user's captions take the place of the things to try. */
export const mayBeginTries = ({ preset, captions, isPlanOver }: Narration): boolean =>
  captions.length === 0 && (isPlanOver || preset.narration?.changedKeys.includes('faults') !== true);

/** Identifies the newest typed request. */
export const typedKeyOf = ({ typedValue: value, typedCommand: command }: ClusterView): string =>
  JSON.stringify([value?.decree, value?.value, command?.client, command?.id]);

const startOf = (cluster: ClusterView): TryStart => ({
  decree: cluster.decree,
  leader: cluster.leader,
  typed: typedKeyOf(cluster),
  incarnations: new Map(Array.from(cluster.nodes.values(), ({ node, incarnation }) => [node, incarnation])),
});

export const tryTextOf = ({ text, result }: ThingToTry, isResultDue = true): string =>
  result !== undefined && isResultDue ? `${text}: ${result.text}.` : `${text}.`;

function withResultChecked(tries: Tries, present: ClusterView): Tries {
  const isResultDue = tries.things[tries.index]?.result?.isDue(present, tries.start) ?? false;
  return isResultDue === tries.isResultDue ? tries : { ...tries, isResultDue };
}

/**
 * Begins the things to try of the open run, or ticks one off. Returns `tries` itself if nothing has changed.
 *
 * @param present The cluster at the newest event, whichever event the screen shows.
 */
export function updateTries(
  tries: Tries | null,
  presets: readonly NamedTryPlan[],
  present: ClusterView,
  nowMs: number,
): Tries | null {
  const next = tries === null ? beginTries(presets, present) : followTries(tries, present, nowMs);
  return next && withResultChecked(next, present);
}

function followTries(tries: Tries, present: ClusterView, nowMs: number): Tries {
  if (tries.isMissed) return isSettled(present) ? retry(tries, present) : tries;
  const thing = tries.things[tries.index];
  if (thing?.isMissed?.(present) === true) return { ...tries, isMissed: true, tickedUntilMs: 0 };
  if (thing?.isDone(present, tries.start) !== true) return tries;
  return {
    ...tries,
    index: tries.index + 1,
    start: startOf(present),
    tickedText: tryTextOf(thing, withResultChecked(tries, present).isResultDue),
    tickedUntilMs: nowMs + tickShownMs,
  };
}

function beginTries(presets: readonly NamedTryPlan[], present: ClusterView): Tries | null {
  const { preset } = present;
  if (preset === null || (preset.trace ?? 'steps') !== 'steps' || present.isManuallyStarted) return null;
  const plan = tryPlanOf(preset, presets);
  // A user's plan is over by now (`mayBeginTries`), and counts like keys that the user has pressed.
  const unplanned = { ...preset, events: [] };
  if (plan?.fits(unplanned) !== true) return null;
  const things = plan.things.filter(({ fits }) => fits?.(unplanned) ?? true);
  if (things.length === 0) return null;
  return {
    things,
    index: 0,
    start: startOf(present),
    isMissed: false,
    isResultDue: false,
    tickedText: '',
    tickedUntilMs: 0,
  };
}

const isSettled = ({ isPaused, typedValue, typedCommand }: ClusterView): boolean =>
  !isPaused && typedValue?.outcome !== null && typedCommand?.answer !== null;

const retry = (tries: Tries, cluster: ClusterView): Tries => ({
  ...tries,
  index: tries.things.findLastIndex(({ isMissed }, index) => index < tries.index && isMissed === undefined),
  start: startOf(cluster),
  isMissed: false,
});

/** Goes on to the next thing without a tick. After the last one, begins again. */
export const skipTry = (tries: Tries, cluster: ClusterView): Tries => ({
  ...tries,
  index: tries.index + 1 >= tries.things.length ? 0 : tries.index + 1,
  start: startOf(cluster),
  isMissed: false,
  tickedUntilMs: 0,
});

/** The line for the screen. */
export function tryLineOf(
  { things, index, isMissed, isResultDue, tickedText, tickedUntilMs }: Tries,
  nowMs: number,
): { readonly label: string; readonly text: string; readonly isTicked: boolean } {
  if (isMissed)
    return {
      label: 'Missed',
      text: 'That moment has passed. Go on (Z) to the decision, and try again.',
      isTicked: false,
    };
  if (nowMs < tickedUntilMs) return { label: `  ✓ ${index}/${things.length}`, text: tickedText, isTicked: true };
  const thing = things[index];
  if (thing === undefined) return { label: '✓ Done', text: 'Go on by yourself: B has more faults.', isTicked: true };
  return { label: `Try ${index + 1}/${things.length}`, text: tryTextOf(thing, isResultDue), isTicked: false };
}
