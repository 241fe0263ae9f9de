/** Decisions are compared by their text, so all of their data must show in it. */
import { hasPrivateFields } from '../../../paxos/user-code-watch.js';
import { isMap, isSet, kindOf, withToJson } from './user-values.js';

/** A decision has a part that its text would not show. The message is, for example, `a value whose "a" is a Promise`. */
export class UncomparableValue extends Error {}

export function assertComparable(value: unknown): void {
  visit(value, '', []);
}

function visit(given: unknown, path: string, around: readonly unknown[]): void {
  const value = withToJson(given);
  const hidden = around.includes(given) ? 'a value that contains itself' : hiddenPartOf(value);
  if (hidden !== null) throw new UncomparableValue(path === '' ? hidden : `a value whose ${path} is ${hidden}`);
  if (typeof value !== 'object' || value === null) return;
  const inner = [...around, given];
  if (isSet(value) || isMap(value)) {
    for (const member of [...value].flat(isMap(value) ? 1 : 0))
      visit(member, `${path === '' ? '' : `${path}'s `}member`, inner);
    return;
  }
  for (const [key, part] of Object.entries(value))
    if (Object(part) === part || typeof part === 'symbol')
      visit(part, Array.isArray(value) ? `${path || 'item '}[${key}]` : path === '' ? key : `${path}.${key}`, inner);
}

/** Names the value if it may hold data outside of its fields, items and members. */
function hiddenPartOf(value: unknown): string | null {
  if (typeof value === 'function') return 'a function';
  // Only the symbols of `Symbol.for` are equal if their descriptions are.
  if (typeof value === 'symbol') return Symbol.keyFor(value) === undefined ? 'a symbol' : null;
  if (typeof value !== 'object' || value === null) return null;
  const prototype: object | null = Object.getPrototypeOf(value);
  const isInstance = prototype !== null && Object.getPrototypeOf(prototype) !== null;
  const isList =
    Array.isArray(value) || isSet(value) || isMap(value) || (ArrayBuffer.isView(value) && 'length' in value);
  if (kindOf(value) === 'Promise') return 'a promise';
  const name = isInstance ? `an instance of ${prototype.constructor?.name || 'a class'}` : 'an object';
  // The prototypes of the built-in lists come right after `Object.prototype`.
  const isBuiltInList = isList && Object.getPrototypeOf(Object.getPrototypeOf(prototype ?? {}) ?? {}) === null;
  if (isInstance && !isBuiltInList && hasPrivateFields(value)) return `${name} with #private fields`;
  if (isList) return null;
  const shownCount = Object.keys(value).length;
  if (Reflect.ownKeys(value).length > shownCount) return `${name} with hidden fields`;
  return isInstance && shownCount === 0 ? `${name} without public fields` : null;
}
