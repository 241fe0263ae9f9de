/** The core of delta debugging: chooses which commands to leave out of the next replay. */

/**
 * Delta debugging: given the commands of a failing run, yields copies of the list, each without one piece. The pieces
 * shrink from halves of the list to single commands.
 *
 * The caller replays each copy, skipping commands that depend on a removed one, and passes the result to `next()`:
 * - If the bug still occurs: the commands that actually ran. Further copies are made from this shorter list.
 * - Otherwise: null.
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
