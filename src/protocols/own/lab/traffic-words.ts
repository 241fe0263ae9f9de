/** How `sim` prints the effects of a user's protocol. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { StepRecord } from '../../../schema/trace.js';
import { decisionWords } from '../../../views/words/words.js';
import { stateWords } from '../view/own-protocol-words.js';

/** Returns a function that gives a text for each effect of a step, or null for one that is printed as usual. */
export function createOwnTrafficWords(): (step: StepRecord) => readonly (string | null)[] {
  /** The latest state of each node. We print only the fields that change. */
  const states = new Map<NodeId, string>();
  const effectText = (node: NodeId, effect: Effect): string | null => {
    if (effect.type === 'decide') return decisionWords(effect);
    if (effect.type === 'invoke') return `asks ${effect.operation}`;
    if (effect.type === 'respond') return `gets the answer ${effect.result}`;
    if (effect.type === 'print') return effect.text;
    if (effect.type !== 'state') return null;
    const changes = stateWords(effect.text, states.get(node));
    states.set(node, effect.text);
    return `state: ${changes}`;
  };
  return ({ node, input, effects }) => {
    if (input.type === 'boot') states.delete(node);
    return effects.map((effect) => effectText(node, effect));
  };
}
