/** Copies the state of a view, so that the original and its copy continue independently. */

/**
 * Copies the fields of `original` into the first argument. Arrays, maps, sets and objects with a `fork()` method are
 * cloned. All other objects are shared between the original and the copy. So a class that mutates a shared object needs
 * its own code to clone that object.
 */
export function forkInto<View extends object>(fork: View, original: View): View {
  for (const [name, value] of Object.entries(original)) fork[name as keyof View] = copyOf(value) as View[keyof View];
  return fork;
}

function copyOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(copyOf);
  if (value instanceof Set) return new Set(value);
  if (value instanceof Map) return new Map([...value].map(([key, each]) => [key, copyOf(each)]));
  return hasFork(value) ? value.fork() : value;
}

const hasFork = (value: unknown): value is { fork(): unknown } =>
  typeof value === 'object' && value !== null && 'fork' in value;
