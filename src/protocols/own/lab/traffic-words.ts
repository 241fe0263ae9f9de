/** How `sim` prints the effects of a user's protocol. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { StepRecord } from '../../../schema/trace.js';
import { decisionWords } from '../../../views/words/words.js';
import { stateWords } from '../view/own-protocol-words.js';
import { TimerNames } from '../view/timer-names.js';

type StepTexts = { readonly cause: string | null; readonly effects: readonly (string | null)[] };

/**
 * Returns a function that names the timer of a step, and gives a text for each effect, or null for one that is printed
 * as usual. Of a state, only what changes is printed, unless all of it has at most `wholeStateLengthMax` characters.
 */
export function createOwnTrafficWords(wholeStateLengthMax: number): (step: StepRecord) => StepTexts {
  const timerNames = new TimerNames();
  const states = new Map<NodeId, string>();
  const effectText = (node: NodeId, effect: Effect): string | null => {
    if (effect.type === 'decide') return decisionWords(effect);
    if (effect.type === 'invoke') return `asks ${effect.operation}`;
    if (effect.type === 'respond') return `gets the answer ${effect.result}`;
    if (effect.type === 'print') return effect.text;
    if (effect.type !== 'state') return null;
    const whole = stateWords(effect.text);
    const changes = whole.length <= wholeStateLengthMax ? whole : stateWords(effect.text, states.get(node));
    states.set(node, effect.text);
    return `state: ${changes}`;
  };
  return (step) => {
    const { node, input, effects } = step;
    if (input.type === 'boot') states.delete(node);
    const timer = timerNames.fold(step);
    const cause = timer === null || effects.length === 0 ? null : `timer "${timer}"`;
    return { cause, effects: effects.map((effect) => effectText(node, effect)) };
  };
}
