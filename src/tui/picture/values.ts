/**
 * The values in sight. A value that must be cut keeps what tells it from all the others: "message 4 of client 5" among
 * its like reads "me…4…5". Two values that decide the same slot or decree are a conflict.
 */
import { getOrAdd, keepNewest } from '../../collections/update.js';
import { printable } from '../../views/words/printable.js';
import { graphemes } from '../terminal/graphemes.js';
import { hasPredictableWidth, widthOf } from '../terminal/width.js';
import { spansWidth } from './grid.js';
import { type Span, span } from './model.js';

/** Below this room, a cut value would say nothing. */
export const valueWidthMin = 3;

/** Follows its value, since `!1` would read as "not 1". */
export const conflictMark = span('!', 'bad');

export class ValuesInSight {
  readonly #texts = new Set<string>();
  readonly #decisions = new Map<string, string>();
  readonly #conflicts = new Set<string>();
  #cuts: Map<string, string> | null = null;

  constructor(spans: Iterable<Span>) {
    for (const { text, isValue, decides } of spans) {
      if (isValue !== true || text === '') continue;
      this.#texts.add(printable(text));
      if (decides !== undefined && getOrAdd(this.#decisions, decides, () => text) !== text)
        this.#conflicts.add(decides);
    }
  }

  isInConflict({ decides, isWrong = false }: Pick<Span, 'decides' | 'isWrong'>): boolean {
    return isWrong || (decides !== undefined && this.#conflicts.has(decides));
  }

  /** The value in at most `room` columns. */
  cut(value: string, room: number): string {
    const text = printable(value);
    if (widthOf(text) <= room) return text;
    // The same values stay in sight for many frames.
    this.#cuts ??= cutsAmong(this.#texts);
    return getOrAdd(this.#cuts, `${room} ${text}`, () => distinctCut(text, room, [...this.#texts]));
  }

  /** Fits spans into `room` columns, and marks conflicts. Values lose room only after the words behind them have gone. */
  fit(spans: readonly Span[], room: number): readonly Span[] {
    const marked = spans.flatMap((each) => (this.isInConflict(each) ? [conflicting(each), conflictMark] : [each]));
    if (spansWidth(marked) <= room) return marked;
    const kept = marked.slice(0, marked.findLastIndex((each) => each.isValue || each === conflictMark) + 1);
    const widths = kept.filter(({ isValue }) => isValue).map((each) => spansWidth([each]));
    if (widths.length === 0) return marked;
    const givenUpRoom = room - spansWidth(kept.filter(({ isGivenUp }) => !isGivenUp));
    if (givenUpRoom >= valueWidthMin)
      return kept.map((each) => (each.isGivenUp ? { ...each, text: this.cut(each.text, givenUpRoom) } : each));
    const widthMax = evenShare(widths, room - spansWidth(kept.filter(({ isValue }) => !isValue)));
    return kept.map((each) => (each.isValue ? { ...each, text: this.cut(each.text, widthMax) } : each));
  }
}

const conflicting = (value: Span): Span => ({ ...value, look: 'bad' });

/** The width to which the widest must be cut, so that all fit. */
export function evenShare(widths: readonly number[], room: number): number {
  let rest = room;
  for (const [index, width] of [...widths].sort((one, other) => one - other).entries()) {
    const share = Math.floor(rest / (widths.length - index));
    if (width > share) return share;
    rest -= width;
  }
  return room;
}

const recentCuts = new Map<string, Map<string, string>>();

function cutsAmong(texts: ReadonlySet<string>): Map<string, string> {
  const cuts = getOrAdd(recentCuts, [...texts].sort().join('\n'), () => new Map());
  keepNewest(recentCuts, 8);
  return cuts;
}

/**
 * Keeps the words, or else the characters, in which the text differs from the others, and then as much of its beginning
 * as fits. An ellipsis stands for each gap. No other text can be read into the result, so no two texts get the same.
 * If that does not fit, the result ends in the text's number among all: "mes…#2".
 */
export function distinctCut(text: string, room: number, all: readonly string[]): string {
  if (room < valueWidthMin) return room > 0 ? '…' : '';
  const characters = charactersOf(text);
  const others = all.filter((other) => other !== text);
  for (const keepsWords of [true, false]) {
    const kept = new Set<number>();
    for (;;) {
      const cut = withBeginning(characters, kept, room);
      if (cut === null) break;
      const twin = others.find((other) => canBeReadAs(cut, other));
      if (twin === undefined) return cut;
      const count = kept.size;
      for (const index of differingPlaces(characters, charactersOf(twin), kept, keepsWords)) kept.add(index);
      if (kept.size === count) break;
    }
  }
  const number = `#${[...all].sort().indexOf(text) + 1}`;
  return `${withBeginning(characters, new Set(), room - number.length) ?? ''}${number}`.slice(
    -Math.max(room, text.length),
  );
}

const charactersOf = (text: string): readonly string[] =>
  hasPredictableWidth(text) ? [...text] : Array.from(graphemes.segment(text), ({ segment }) => segment);

/** The kept characters, and before them the longest beginning that fits; null if they alone are too wide. */
function withBeginning(characters: readonly string[], kept: ReadonlySet<number>, room: number): string | null {
  const places = [...kept].sort((one, other) => one - other);
  for (let length = Math.min(room, characters.length - 1); length >= 0; length--) {
    let cut = characters.slice(0, length).join('');
    let next = length;
    for (const place of places) {
      if (place < next) continue;
      cut += `${place > next ? '…' : ''}${characters[place]}`;
      next = place + 1;
    }
    if (next < characters.length) cut += '…';
    if (widthOf(cut) <= room) return cut;
  }
  return null;
}

/** Whether filling the gaps of `cut` can give `text`. */
function canBeReadAs(cut: string, text: string): boolean {
  const [first = '', ...pieces] = cut.split('…');
  const last = pieces.pop() ?? '';
  if (!text.startsWith(first)) return false;
  let at = first.length;
  for (const piece of pieces) {
    const found = text.indexOf(piece, at);
    if (found < 0) return false;
    at = found + piece.length;
  }
  return text.length - last.length >= at && text.endsWith(last);
}

/** The first place that is not yet kept and differs from the twin's, or its whole word. If there is none, the end. */
function differingPlaces(
  characters: readonly string[],
  twin: readonly string[],
  kept: ReadonlySet<number>,
  keepsWords: boolean,
): readonly number[] {
  const differing = characters.findIndex((character, index) => character !== twin[index] && !kept.has(index));
  const place = differing >= 0 ? differing : characters.findLastIndex((_, index) => !kept.has(index));
  if (place < 0) return [];
  let from = place;
  let to = place;
  while (keepsWords && from > 0 && characters[from - 1] !== ' ') from--;
  while (keepsWords && to < characters.length - 1 && characters[to + 1] !== ' ') to++;
  return Array.from({ length: to - from + 1 }, (_, offset) => from + offset);
}
