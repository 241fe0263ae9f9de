/** The core of delta debugging: chooses the commands to leave out next. The caller replays the rest. */

/**
 * Delta debugging: given the commands of a failing run, yields copies of the list, each without one piece. The first
 * pieces are halves of the list, and the last pieces are single commands.
 *
 * The caller replays each copy. If the replay still fails, the caller passes back the commands that are left, and the
 * search continues with them. Otherwise the caller passes null. Later commands are removed first, since fewer other
 * commands depend on them. The replay also drops commands that depend on a removed one.
 */
export function* shorterLists<Item>(
  items: readonly Item[],
): Generator<readonly Item[], undefined, readonly Item[] | null> {
  let best = items;
  let piece = Math.ceil(best.length / 2);
  while (piece >= 1) {
    const before = best.length;
    for (let end = before; end > 0; end = Math.min(end - piece, best.length))
      best = (yield [...best.slice(0, Math.max(0, end - piece)), ...best.slice(end)]) ?? best;
    // The pass over single items repeats until it removes nothing. An item may become unnecessary once another item is
    // gone.
    if (piece > 1) piece = Math.floor(piece / 2);
    else if (best.length === before) return undefined;
  }
  return undefined;
}
