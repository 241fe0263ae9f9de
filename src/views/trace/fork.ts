/** Copies the state of a view, so that the original and its copy continue independently. */

/**
 * Copies the fields of `original` into the first argument. Arrays, maps and sets are cloned. So is any object that has
 * a `fork()` method. All other objects are assumed to be immutable, and are shared. If a class mutates such an object,
 * the class must clone it itself.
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
