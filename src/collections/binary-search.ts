/** Binary search in a sorted array. */

/**
 * Returns the index of the first item for which `isAfter` is true, or the array's length if there is none. `isAfter`
 * must be true for all later items, too.
 */
export function firstPlace<Item>(sorted: readonly Item[], isAfter: (item: Item) => boolean): number {
  let from = 0;
  let to = sorted.length;
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (isAfter(sorted[middle] as Item)) to = middle;
    else from = middle + 1;
  }
  return from;
}
