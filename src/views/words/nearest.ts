/** Suggests the name that the user probably meant to type. */

/** Returns the candidate that needs the fewest edits, or null if none is similar. */
export function nearestName(
  name: string,
  candidates: readonly string[],
  editsMax = Math.floor(name.length / 2),
): string | null {
  let best: string | null = null;
  // Allow only one edit in a short word. With two edits, even "name" would count as a typo for "pace".
  let fewest = (name.length <= 4 ? 1 : editsMax) + 1;
  for (const candidate of candidates) {
    const edits = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (edits < fewest && edits < candidate.length) {
      best = candidate;
      fewest = edits;
    }
  }
  return best;
}

/** Returns a suggestion such as "; did you mean x?". The text is empty if no name is similar. */
export function didYouMean(name: string, candidates: readonly string[]): string {
  const guess = nearestName(name, candidates);
  return guess === null ? '' : `; did you mean ${guess}?`;
}

/** Whether `editDistance` is 1, in linear time: a search asks this about each word of its index. */
export function isOneEditApart(a: string, b: string): boolean {
  if (Math.abs(a.length - b.length) > 1 || a === b) return false;
  let at = 0;
  while (a[at] === b[at]) at++;
  if (a.length > b.length) return a.endsWith(b.slice(at));
  if (a.length < b.length) return b.endsWith(a.slice(at));
  const isSwap = a[at] === b[at + 1] && a[at + 1] === b[at];
  return a.endsWith(b.slice(at + (isSwap ? 2 : 1)));
}

/**
 * Returns the edit distance: the number of insertions, deletions, replacements and swaps of neighbours (optimal string
 * alignment). It is computed row by row.
 */
function editDistance(a: string, b: string): number {
  let before: number[] = [];
  let above = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let row = 1; row <= a.length; row++) {
    const current = [row];
    for (let column = 1; column <= b.length; column++) {
      const replaced = editsAt(above, column - 1) + (a[row - 1] === b[column - 1] ? 0 : 1);
      let edits = Math.min(replaced, editsAt(above, column) + 1, editsAt(current, column - 1) + 1);
      const isSwap = row > 1 && column > 1 && a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1];
      if (isSwap) edits = Math.min(edits, editsAt(before, column - 2) + 1);
      current.push(edits);
    }
    before = above;
    above = current;
  }
  return editsAt(above, b.length);
}

function editsAt(row: readonly number[], column: number): number {
  return row[column] ?? Number.POSITIVE_INFINITY;
}
