/** Highlights what a list's filter or search has matched. */
import { parseTextFilter } from '../../views/words/text-filter.js';
import { filterOf, type State } from '../state/state.js';
import type { ListPane } from '../state/view.js';
import { inverse } from '../terminal/look.js';
import { stylePattern } from '../terminal/width.js';

/** A part of a text; `end` is the position after it. */
export type Range = { readonly start: number; readonly end: number };

/** Matches each phrase of the filter and of the search. Null if there are none. */
export function matchPatternOf(state: State, list: ListPane): RegExp | null {
  const phrases = [filterOf(state, list), state[list].search]
    .flatMap((text) => parseTextFilter(text).wanted)
    .sort((one, other) => other.length - one.length)
    .map((phrase) => phrase.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return phrases.length === 0 ? null : new RegExp(phrases.join('|'), 'giu');
}

export const matchesIn = (text: string, pattern: RegExp | null): readonly Range[] =>
  pattern === null
    ? []
    : Array.from(text.matchAll(pattern), ({ 0: found, index }) => ({ start: index, end: index + found.length }));

export const withMatches = (row: string, pattern: RegExp | null): string =>
  pattern === null ? row : withInverted(row, matchesIn(row.replace(stylePattern, ''), pattern));

const styleOrCharacter = new RegExp(`(${stylePattern.source})|.`, 'gsu');

/** Inverts parts of a painted row, which keep their colours. The ranges do not count the row's styles. */
export function withInverted(row: string, ranges: readonly Range[]): string {
  if (ranges.length === 0) return row;
  let painted = '';
  let match = '';
  let at = 0;
  for (const [piece, style] of row.matchAll(styleOrCharacter)) {
    if (style === undefined && ranges.some(({ start, end }) => start <= at && at < end)) match += piece;
    else {
      painted = painted + inverse(match) + piece;
      match = '';
    }
    if (style === undefined) at += piece.length;
  }
  return painted + inverse(match);
}
