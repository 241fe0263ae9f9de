/**
 * Divides the effects of a step at a planned crash. A step's disk writes come first, wherever they stand in its list,
 * so they are never cut off. All other effects are *actions*, which a node carries out in their order. Each copy of a
 * message is an action of its own.
 */
import type { Effect } from './effect.js';

export type StepOutcome = {
  /** What the node has done. */
  readonly effects: readonly Effect[];
  /** What it would have done next, but for a planned crash. Absent unless the crash came before the step's end. */
  readonly cutOff?: readonly Effect[];
};

export function countActions(effects: readonly Effect[]): number {
  return effects.reduce((sum, effect) => sum + actionsOf(effect), 0);
}

/** Keeps the step's writes and its first `actionCount` actions. */
export function cutStep(whole: readonly Effect[], actionCount: number): Required<StepOutcome> {
  const effects: Effect[] = [];
  const cutOff: Effect[] = [];
  let left = actionCount;
  for (const effect of whole) {
    const actions = actionsOf(effect);
    if (actions <= left) effects.push(effect);
    else if (effect.type === 'send' && left > 0) {
      // Neither part reaches a whole group, so neither names one.
      effects.push({ type: 'send', to: effect.to.slice(0, left), message: effect.message });
      cutOff.push({ type: 'send', to: effect.to.slice(left), message: effect.message });
    } else cutOff.push(effect);
    left = Math.max(0, left - actions);
  }
  return { effects, cutOff };
}

/** Whether a crash has come before the step's first action. Its input then counts for nothing but its writes. */
export const hasOnlyWritten = ({ effects, cutOff }: StepOutcome): boolean =>
  cutOff !== undefined && countActions(effects) === 0;

/** Returns all that the machine asked for in a step, whether or not the node got to do it. */
export const intendedEffects = ({ effects, cutOff }: StepOutcome): readonly Effect[] =>
  cutOff === undefined ? effects : [...effects, ...cutOff];

/** A multicast to a group without known members is sent all the same. */
function actionsOf(effect: Effect): number {
  if (effect.type === 'persist') return 0;
  return effect.type === 'send' ? Math.max(1, effect.to.length) : 1;
}
