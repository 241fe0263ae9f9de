/**
 * Replaces a property that is not ours, such as a global, until the result is called. An assignment could not be undone:
 * it leaves a field where the property was inherited or absent, and in a vm context it makes a built-in enumerable.
 */
export function replaceProperty(owner: object, name: string, replacement: PropertyDescriptor): () => void {
  const original = Object.getOwnPropertyDescriptor(owner, name);
  const { configurable = true, enumerable = false } = original ?? {};
  const flags = 'value' in replacement ? { configurable, enumerable, writable: true } : { configurable, enumerable };
  Reflect.defineProperty(owner, name, { ...flags, ...replacement });
  return () => {
    if (original === undefined) Reflect.deleteProperty(owner, name);
    else Reflect.defineProperty(owner, name, original);
  };
}

/** Like `replaceProperty`, for each field of `values`. */
export function replaceValues(owner: object, values: object): () => void {
  const restorers = Object.entries(values)
    .filter(([name, value]) => Reflect.get(owner, name) !== value)
    .map(([name, value]) => replaceProperty(owner, name, { value }));
  return () => {
    for (const restore of restorers) restore();
  };
}
