/** Finds the objects that exist before any node does: those of JavaScript, and those of the user's modules. */
import { types } from 'node:util';
import { hiddenPartsOf, variablesOf } from './hidden-parts.js';

/** A file that imports a part of Node.js reaches all of it. The user's own objects are nearer, and come first. */
const objectsMax = 100_000;

export const isObject = (value: unknown): value is object =>
  typeof value === 'function' || (typeof value === 'object' && value !== null);

/** Returns the objects and symbols that `roots` can reach. It calls no getter, and looks into so many functions. */
export function sharedObjectsOf(roots: readonly unknown[], functionsMax = 1_000): ReadonlySet<unknown> {
  const globals = partsOf(globalThis).filter(isObject);
  const shared = new Set<unknown>([globalThis, process, console, ...partsOf(console), ...partsOf(Symbol), ...globals]);
  for (const global of globals) if (global !== globalThis) for (const part of partsOf(global)) shared.add(part);
  // ../outside-readings.ts puts a proxy in front of `Date`.
  shared.add(Date.prototype);
  let functionsLeft = functionsMax;
  for (let reached = roots; reached.length > 0 && shared.size < objectsMax;) {
    const fresh = [...new Set(reached)].filter((each) => !shared.has(each));
    for (const each of fresh) if (isObject(each) || typeof each === 'symbol') shared.add(each);
    const objects = fresh.filter(isObject).filter((each) => !types.isProxy(each));
    const functions = objects.filter((each) => typeof each === 'function').slice(0, functionsLeft);
    functionsLeft -= functions.length;
    const captured = hiddenPartsOf(functions).flatMap(({ own, modules }) =>
      [...own, ...modules.flatMap(variablesOf)].map(([, value]) => value),
    );
    reached = [...captured, ...objects.flatMap(partsOf)];
  }
  return shared;
}

function partsOf(object: object): readonly unknown[] {
  if (types.isProxy(object) || ArrayBuffer.isView(object)) return [];
  const fields = Reflect.ownKeys(object).flatMap((key) => {
    const { value, get, set } = Object.getOwnPropertyDescriptor(object, key) ?? {};
    return [key, value, get, set];
  });
  return [Object.getPrototypeOf(object), ...fields, ...membersOf(object)];
}

/** The members of a Set, or the keys and values of a Map, in their order. A subclass may iterate in its own way. */
export function membersOf(object: object): readonly unknown[] {
  if (types.isSet(object)) return [...Set.prototype.values.call(object)];
  const members: unknown[] = [];
  if (types.isMap(object)) for (const [key, value] of Map.prototype.entries.call(object)) members.push(key, value);
  return members;
}
