/** Describes a text by how it differs from an earlier one. Saved data mostly grows at the ends of a few lists. */

/** The new text, piece by piece: a string stands for itself, and `[start, end]` for that part of the earlier text. */
export type TextChange = readonly (string | readonly [start: number, end: number])[];

/** A part of the new text must be this long to be looked for in the earlier one. */
const anchorLength = 24;
/** The items of a list are much alike, so a short part is often found in the wrong one. A long one is tried first. */
const longAnchorLength = 128;
/** Each search may read all of the earlier text. What is left after these is spelled out. */
const searchesMax = 100;

export function changeBetween(before: string, after: string): TextChange {
  const pieces: TextChange[number][] = [];
  let described = 0;
  let at = 0;
  let searchFrom = 0;
  for (let searches = 0; searches < searchesMax && at + anchorLength <= after.length; searches++) {
    const long = placeOf(after.slice(at, at + longAnchorLength), before, searchFrom);
    const found = long < 0 ? placeOf(after.slice(at, at + anchorLength), before, searchFrom) : long;
    if (found < 0) {
      // Growing strides cross a long new part quickly. What they skip of a match is found backwards.
      at += Math.max(anchorLength, (at - described) >> 1);
      continue;
    }
    let back = 0;
    let length = anchorLength;
    while (at - back > described && after[at - back - 1] === before[found - back - 1]) back++;
    while (at + length < after.length && after.charCodeAt(at + length) === before.charCodeAt(found + length)) length++;
    if (at - back > described) pieces.push(after.slice(described, at - back));
    pieces.push([found - back, found + length]);
    at += length;
    described = at;
    searchFrom = found + length;
  }
  return described < after.length ? [...pieces, after.slice(described)] : pieces;
}

/** Prefers a place after `from`. Returns -1 if there is none. */
function placeOf(part: string, text: string, from: number): number {
  const ahead = text.indexOf(part, from);
  return ahead < 0 ? text.indexOf(part) : ahead;
}

export const textAfter = (before: string, change: TextChange): string =>
  change.map((piece) => (typeof piece === 'string' ? piece : before.slice(piece[0], piece[1]))).join('');
