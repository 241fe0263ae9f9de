/** The core of delta debugging: chooses which commands to leave out of the next replay. */

/**
 * Delta debugging: yields copies of a list of commands, each with one piece removed. The piece size starts at half the
 * list, and shrinks to a single command.
 *
 * The caller replays each copy, and answers through `next()`:
 * - `next(null)` means that the bug is gone.
 * - `next(commands)` passes the commands that actually ran. The search continues from this shorter list.
 */
export function* shorterLists<Item>(
  items: readonly Item[],
): Generator<readonly Item[], undefined, readonly Item[] | null> {
  let best = items;
  let piece = Math.ceil(best.length / 2);
  while (piece >= 1) {
    const before = best.length;
    // We remove the last piece first, because a late command has fewer commands that depend on it.
    for (let end = before; end > 0; end = Math.min(end - piece, best.length))
      best = (yield [...best.slice(0, Math.max(0, end - piece)), ...best.slice(end)]) ?? best;
    // At piece size 1, repeat until nothing more is removed: removing one item can make another unnecessary.
    if (piece > 1) piece = Math.floor(piece / 2);
    else if (best.length === before) return undefined;
  }
  return undefined;
}
