/** A user's file may export its parts by name, as the fields of its default export, or some in each way. */

/**
 * Returns an object with each of `names` that the file exports. Throws an error with one sentence if a name has two
 * values. `hints` are taken along in the same way, but may have two.
 */
export function exportedParts(exported: unknown, names: readonly string[], hints: readonly string[] = []): object {
  const named: { readonly [name: string]: unknown } = Object(exported);
  const main: typeof named = Object(named.default ?? named);
  // A function has an `apply` that nobody has exported.
  const ofMain = (name: string): unknown => (main[name] === Function.prototype.apply ? undefined : main[name]);
  const beside = main === named ? [] : [...names, ...hints].filter((name) => named[name] !== undefined);
  const twice = beside.find(
    (name) => names.includes(name) && ofMain(name) !== undefined && !Object.is(ofMain(name), named[name]),
  );
  if (twice !== undefined)
    throw new Error(`"${twice}" has one value as a named export and another in the default export; remove one of them`);
  if (beside.every((name) => ofMain(name) !== undefined)) return main;
  // The default export may be frozen, or have `#` fields. So it stays as it is, and remains the `this` of its methods.
  const partOf = (name: string): PropertyDescriptor => {
    const value = ofMain(name);
    return { value: typeof value === 'function' ? value.bind(main) : value === undefined ? named[name] : value };
  };
  const given = [...names, ...beside].filter((name) => name in main || name in named);
  return Object.create(main, Object.fromEntries(given.map((name) => [name, partOf(name)])));
}
