/** Tells whether an object has `#private` fields. The language hides even that, so we ask the inspector. */
import { hiddenPartsOf } from './object-state/hidden-parts.js';

/** All instances of a class have the same private fields. */
const answersByPrototype = new WeakMap<object, boolean>();

export function inspectForPrivateFields(instance: object): boolean {
  const prototype: object = Object.getPrototypeOf(instance);
  const answer = answersByPrototype.get(prototype) ?? holdsPrivateData(instance);
  answersByPrototype.set(prototype, answer);
  return answer;
}

function holdsPrivateData(instance: object): boolean {
  try {
    return hiddenPartsOf([instance]).some(({ own }) => own.some(([, value]) => typeof value !== 'function'));
  } catch {
    return false; // Node.js may have no inspector. An instance without public fields is still refused.
  }
}
