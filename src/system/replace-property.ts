/**
 * Replaces a property that is not ours, such as a global, until the result is called. An assignment cannot be undone:
 * it leaves a field where the property was inherited or absent, and in a vm context it makes a built-in enumerable.
 */
export function replaceProperty(owner: object, name: string, by: { value: unknown } | { get(): unknown }): () => void {
  const original = Object.getOwnPropertyDescriptor(owner, name);
  const configurable = original?.configurable ?? true;
  const enumerable = original?.enumerable ?? false;
  const replacement =
    'get' in by
      ? { get: by.get, configurable, enumerable }
      : { value: by.value, configurable, enumerable, writable: true };
  Reflect.defineProperty(owner, name, replacement);
  return () => {
    if (original === undefined) Reflect.deleteProperty(owner, name);
    else Reflect.defineProperty(owner, name, original);
  };
}

/** Like `replaceProperty`, for each field of `values` that differs. */
export function replaceValues(owner: object, values: { readonly [name: string]: unknown }): () => void {
  const restorers: (() => void)[] = [];
  for (const name of Object.keys(values))
    if (Reflect.get(owner, name) !== values[name])
      restorers.push(replaceProperty(owner, name, { value: values[name] }));
  return () => {
    for (const restore of restorers) restore();
  };
}
