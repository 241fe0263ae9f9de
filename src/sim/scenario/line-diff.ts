/** Compares the expected output of a command with its actual output, line by line. */

/** One line of the comparison. 'written' lines are only in the scenario file, 'new' lines only in the replay. */
export type DifferenceLine = { readonly kind: 'same' | 'written' | 'new'; readonly text: string };

/**
 * Compares two lists of lines by their longest common subsequence, so that one additional line does not make all
 * following lines differ.
 */
export function diffLines(written: readonly string[], answered: readonly string[]): readonly DifferenceLine[] {
  const common = commonSubsequenceLengths(written, answered);
  const lengthAt = (from: number, to: number): number => common[from]?.[to] ?? 0;
  const lines: DifferenceLine[] = [];
  let from = 0;
  let to = 0;
  while (from < written.length || to < answered.length) {
    const old = written[from];
    const now = answered[to];
    if (old !== undefined && old === now) {
      lines.push({ kind: 'same', text: old });
      from++;
      to++;
    } else if (old !== undefined && (now === undefined || lengthAt(from + 1, to) >= lengthAt(from, to + 1))) {
      lines.push({ kind: 'written', text: old });
      from++;
    } else if (now !== undefined) {
      lines.push({ kind: 'new', text: now });
      to++;
    }
  }
  return lines;
}

/**
 * Builds the dynamic-programming table for the diff: entry [i][j] is the length of the longest common subsequence of
 * `one.slice(i)` and `other.slice(j)`.
 */
function commonSubsequenceLengths(one: readonly string[], other: readonly string[]): readonly (readonly number[])[] {
  const lengths = Array.from({ length: one.length + 1 }, () => new Array<number>(other.length + 1).fill(0));
  for (let from = one.length - 1; from >= 0; from--) {
    const row = lengths[from] ?? [];
    const below = lengths[from + 1] ?? [];
    for (let to = other.length - 1; to >= 0; to--) {
      row[to] = one[from] === other[to] ? (below[to + 1] ?? 0) + 1 : Math.max(below[to] ?? 0, row[to + 1] ?? 0);
    }
  }
  return lengths;
}
