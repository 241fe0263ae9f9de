/** A preset's things to try, and how far the user has got. The trace says when one of them is done, not the keys. */
import type { NodeId } from '../../paxos/ballot.js';
import type { Preset } from '../../schema/preset.js';
import { type ClusterView, isAlive, type NodeView } from '../../views/trace/node-view.js';
import type { TypedCommand } from '../../views/trace/typed-request.js';
import type { Narration } from '../../timeline/narration.js';

/** One thing that the user must do before a line's deed, such as "restart p2 (r)". Null if there is none. */
export type FirstStep = string | null;

export type ThingToTry = {
  /** What is left to do, and what comes of it. It also stands beside the tick, and has at most `tryTextWidthMax` columns. */
  text(now: ClusterView, start: TryStart): string;
  /** Whether it works as it says in the preset, which `--set` may have changed. By default, it always does. */
  fits?(preset: Preset): boolean;
  /** The next step to a cluster in which the deed has its result. */
  needs?(now: ClusterView, start: TryStart): FirstStep;
  /** The next step to the situation that the line before leaves. A deed counts only from that situation on. */
  setUp?(now: ClusterView, start: TryStart): FirstStep;
  /** Whether the cluster is blocked in the way that the line wants to show. */
  showsBlockade?(now: ClusterView, start: TryStart): boolean;
  /** Whether the deed is under way, so that the situation need not be set up again. */
  lasts?(now: ClusterView, start: TryStart): boolean;
  /** Whether the faults are as the line asks. What is proposed while they are not does not count. */
  hasItsFaults?(now: ClusterView, start: TryStart): boolean;
  isDone(now: ClusterView, start: TryStart): boolean;
  /** Whether the user has gone past the moment for it. The experiment then begins again, at its pause. */
  isMissed?(now: ClusterView, start: TryStart): boolean;
};

/** The things to try in a preset. `fits` is what all of them need. A thing must not build on one that needs more. */
export type TryPlan = { fits(preset: Preset): boolean; readonly things: readonly ThingToTry[] };

/** What the cluster was like when a thing to try came up, or was set up. What was typed before does not count for it. */
export type TryStart = {
  readonly decree: number;
  readonly typed: string;
  readonly command: TypedCommand | null;
  readonly askedCount: number;
  readonly nodes: ReadonlyMap<NodeId, NodeView>;
  /** The dead nodes. Those that were dead at earlier starts come first. */
  readonly dead: readonly NodeId[];
};

export type Tries = {
  readonly things: readonly ThingToTry[];
  /** The thing that is awaited; `things.length` after the last one. */
  readonly index: number;
  readonly start: TryStart;
  readonly isSetUp: boolean;
  /** Whether the user has missed a moment, and the experiment cannot begin again yet. */
  readonly isMissed: boolean;
  /** The way out of BLOCKED or NO QUORUM, for a line that has no step of its own. */
  readonly unblockingStep: FirstStep;
  /** What the row says: the thing's line, or a step that must come first. */
  readonly text: string;
  /** The line of the thing before `index`, as it was when that was done. It stands with a tick until `tickedUntilMs`. */
  readonly tickedText: string;
  readonly tickedUntilMs: number;
};

type NamedTryPlan = { readonly name: string; readonly tryPlan?: TryPlan };

/** What 80 columns leave between "Try 1/8" and "J skip". */
export const tryTextWidthMax = 62;

const tickShownMs = 2_500;

export const endFaults = 'end the faults (H)';

export const tryPlanOf = (preset: Preset, presets: readonly NamedTryPlan[]): TryPlan | undefined =>
  presets.find(({ name, tryPlan }) => tryPlan !== undefined && name === preset.name)?.tryPlan;

/** A user's plan for the preset comes first, and a user's captions take the place of the things to try. */
export const mayBeginTries = ({ preset, captions, isPlanOver }: Narration): boolean =>
  captions.length === 0 && (isPlanOver || preset.narration?.changedKeys.includes('faults') !== true);

/** Identifies the newest typed request. */
export const typedKeyOf = ({ typedValue: value, typedCommand: command }: ClusterView): string =>
  JSON.stringify([value?.decree, value?.client, value?.value, command?.client, command?.id]);

function startOf(cluster: ClusterView, before: TryStart | null): TryStart {
  const nodes = [...cluster.nodes.values()];
  const dead = nodes.filter((node) => !isAlive(node)).map(({ node }) => node);
  return {
    decree: cluster.decree,
    typed: typedKeyOf(cluster),
    command: cluster.typedCommand,
    askedCount: cluster.requests.asked,
    // The fold changes its nodes in place.
    nodes: new Map(nodes.map((node) => [node.node, { ...node }])),
    dead: [...new Set([...(before?.dead ?? []), ...dead])].filter((node) => dead.includes(node)),
  };
}

/**
 * Begins the things to try of the open run, or follows the user. Returns `tries` itself if nothing has changed.
 *
 * @param present The cluster at the newest event, whichever event the screen shows.
 */
export function updateTries(
  tries: Tries | null,
  presets: readonly NamedTryPlan[],
  present: ClusterView,
  nowMs: number,
): Tries | null {
  const begun = tries ?? beginTries(presets, present);
  return begun && followTries(begun, present, nowMs);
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
  const start = startOf(present, null);
  return turnTo(
    0,
    { things, index: 0, start, ...unread, unblockingStep: null, tickedText: '', tickedUntilMs: 0 },
    present,
  );
}

const unread = { isSetUp: false, isMissed: false, text: '' };

const turnTo = (index: number, tries: Tries, now: ClusterView): Tries =>
  withRow({ ...tries, index, start: startOf(now, tries.start), ...unread }, now);

function followTries(tries: Tries, now: ClusterView, nowMs: number): Tries {
  const { things, index, start, isSetUp } = tries;
  const thing = things[index];
  if (thing === undefined || !isSetUp) return withRow(tries, now);
  if (thing.isMissed?.(now, start) === true) {
    const pause = things.findLastIndex(({ setUp }, earlier) => earlier < index && setUp === undefined);
    return withRow({ ...turnTo(pause, tries, now), isMissed: true, tickedUntilMs: 0 }, now);
  }
  if (thing.hasItsFaults?.(now, start) === false) {
    const hasProposed = typedKeyOf(now) !== start.typed || now.decree !== start.decree;
    return withRow(hasProposed ? { ...tries, start: startOf(now, start) } : tries, now);
  }
  if (!thing.isDone(now, start)) return withRow(tries, now);
  const tick = { tickedText: thing.text(now, start), tickedUntilMs: nowMs + tickShownMs };
  // An earlier kill may have done the next thing already.
  return followTries({ ...turnTo(index + 1, tries, now), ...tick }, now, nowMs);
}

/** Works out what the row asks of the user in this cluster. */
function withRow(tries: Tries, now: ClusterView): Tries {
  const thing = tries.things[tries.index];
  if (thing === undefined) return tries;
  const isUnderWay = tries.isSetUp && thing.lasts?.(now, tries.start) === true;
  const setUpStep = isUnderWay ? null : (thing.setUp?.(now, tries.start) ?? null);
  const isSetUp = setUpStep === null;
  const start = isSetUp && !tries.isSetUp ? startOf(now, tries.start) : tries.start;
  const unblockingStep = thing.showsBlockade?.(now, start) === true ? null : tries.unblockingStep;
  const step = thing.needs?.(now, start) ?? setUpStep ?? unblockingStep;
  const isMissed = tries.isMissed && step !== null;
  const text = step === null ? thing.text(now, start) : `${isMissed ? 'the moment. To try again,' : 'First'} ${step}.`;
  const isSame = isSetUp === tries.isSetUp && isMissed === tries.isMissed && text === tries.text;
  return isSame ? tries : { ...tries, start, isSetUp, isMissed, text };
}

/** Returns `tries` itself if the step has not changed. */
export const withUnblockingStep = (tries: Tries, unblockingStep: FirstStep): Tries =>
  unblockingStep === tries.unblockingStep ? tries : { ...tries, unblockingStep };

/** Whether the row leads the user through the waiting messages of a paused experiment. */
export const isInExperiment = (tries: Tries | null): boolean => tries?.things[tries.index]?.isMissed !== undefined;

/** Goes on to the next thing without a tick. After the last one, begins again. */
export const skipTry = (tries: Tries, cluster: ClusterView): Tries =>
  turnTo(tries.index + 1 >= tries.things.length ? 0 : tries.index + 1, { ...tries, tickedUntilMs: 0 }, cluster);

/** The line for the screen. */
export function tryLineOf(
  { things, index, isMissed, text, tickedText, tickedUntilMs }: Tries,
  {
    nowMs,
    atEvent,
    isStepByStep,
  }: { readonly nowMs: number; readonly atEvent: number | null; readonly isStepByStep: boolean },
): { readonly label: string; readonly text: string; readonly isTicked: boolean } {
  const label = `Try ${index + 1}/${things.length}`;
  if (atEvent !== null && index < things.length)
    return { label, text: 'First return to the present (E).', isTicked: false };
  // The lines take the cluster for paused, where Z would go on.
  if (isStepByStep && index < things.length && nowMs >= tickedUntilMs)
    return { label, text: 'First end STEP BY STEP: run on (+), or pause (Z).', isTicked: false };
  if (isMissed) return { label: 'Missed', text, isTicked: false };
  if (nowMs < tickedUntilMs) return { label: `  ✓ ${index}/${things.length}`, text: tickedText, isTicked: true };
  if (index === things.length)
    return { label: '✓ Done.', text: 'Go on by yourself: B has more faults.', isTicked: true };
  return { label, text, isTicked: false };
}
