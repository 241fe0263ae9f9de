/** Copies the state of a view, so that the original and its copy continue independently. */

/**
 * Copies the fields of `original` into the first argument. Clones arrays, maps, sets, and objects that have a `fork()`
 * method. Any other object is assumed to be immutable and is shared: a view that mutates a shared object must clone
 * that object itself.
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
