/** Copies the state of a view, so that the original and its copy continue independently. */

/**
 * Copies the state of the view `original` into the new view `fork`. Arrays, maps and sets are copied, and so is any
 * object that has a `fork()` method. All other objects are shared, since views replace them instead of changing them. A
 * view that changes the objects in one of its lists must copy these objects itself.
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
