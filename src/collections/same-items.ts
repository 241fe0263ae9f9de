/** Whether two lists have the same items, in any order and however often. */
export function haveSameItems<Item>(one: readonly Item[], other: readonly Item[]): boolean {
  const inOne = new Set(one);
  return new Set(other).size === inOne.size && other.every((item) => inOne.has(item));
}
