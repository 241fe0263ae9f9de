/**
 * Sets of positive integers, stored as a flat list of ranges. Each range is a pair: first number, last number. For
 * example, [1, 3, 7, 7] is the set {1, 2, 3, 7}. The ranges are ascending, and adjacent ranges are merged.
 */

/**
 * Returns the index of the last range that begins at or before `number`. The index is negative if there is no such
 * range. The search runs backwards, because the match is nearly always at the end.
 */
function rangeIndexOf(ranges: readonly number[], number: number): number {
  let at = ranges.length - 2;
  while (at >= 0 && (ranges[at] ?? 0) > number) at -= 2;
  return at;
}

/** Whether the set contains all numbers from `first` to `last`. */
export function containsRange(ranges: readonly number[], first: number, last: number): boolean {
  const at = rangeIndexOf(ranges, first);
  return at >= 0 && last <= (ranges[at + 1] ?? 0);
}

/** Adds all numbers from `first` to `last`. The set may already contain some of them. */
export function addRange(ranges: number[], first: number, last: number): void {
  const at = rangeIndexOf(ranges, first);
  const joins = at >= 0 && (ranges[at + 1] ?? 0) >= first - 1;
  const begin = joins ? at : at + 2;
  let end = begin;
  let to = last;
  while (end < ranges.length && (ranges[end] ?? 0) <= last + 1) {
    to = Math.max(to, ranges[end + 1] ?? 0);
    end += 2;
  }
  const from = joins ? (ranges[at] ?? first) : first;
  if (end === begin + 2) {
    ranges[begin] = from;
    ranges[begin + 1] = to;
  } else ranges.splice(begin, end - begin, from, to);
}

/** Returns the end of the range that starts at 1: for example, 3 for {1, 2, 3, 7}. Returns 0 if 1 is missing. */
export const contiguousUpTo = (ranges: readonly number[]): number => (ranges[0] === 1 ? (ranges[1] ?? 0) : 0);

/** Adds one number. Returns false if the set already contains it. */
export function addNumber(ranges: number[], sequence: number): boolean {
  const at = rangeIndexOf(ranges, sequence);
  const last = ranges[at + 1];
  if (at >= 0 && last !== undefined && sequence <= last) return false;
  const joinsBefore = last !== undefined && at >= 0 && last + 1 === sequence;
  const joinsAfter = ranges[at + 2] === sequence + 1;
  if (joinsBefore && joinsAfter) ranges.splice(at + 1, 2);
  else if (joinsBefore) ranges[at + 1] = sequence;
  else if (joinsAfter) ranges[at + 2] = sequence;
  else ranges.splice(at + 2, 0, sequence, sequence);
  return true;
}
