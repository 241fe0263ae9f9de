/**
 * Splits text into graphemes, which are the characters that a reader sees. `Intl.Segmenter` is slow to load and to use,
 * so most text on the screen is split without it. The build makes Ink's packages use this file, too.
 */

type Grapheme = { readonly segment: string; readonly index: number };
type Graphemes = Iterable<Grapheme> & { containing(index: number): Grapheme | undefined };

/**
 * Matches text in which each UTF-16 code unit is a whole grapheme. U+E000 is included because live-panes.tsx uses it as
 * a placeholder (`paintedRowsPlaceholder`).
 */
const singleCodeUnitPattern = /^[\n\x1b\x20-\x7e\u00b7\u2013\u2026\u203a\u2190-\u21ff\u2500-\u25fc\u2715\ue000]*$/;

let systemSegmenter: Intl.Segmenter | null = null;

export class LightSegmenter {
  segment(text: string): Graphemes {
    if (singleCodeUnitPattern.test(text)) return new SingleCodeUnitText(text);
    systemSegmenter ??= new Intl.Segmenter();
    return systemSegmenter.segment(text);
  }
}

export const graphemes = new LightSegmenter();

class SingleCodeUnitText implements Graphemes {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  *[Symbol.iterator](): Generator<Grapheme> {
    for (let index = 0; index < this.#text.length; index++) yield { segment: this.#text.charAt(index), index };
  }

  containing(index: number): Grapheme | undefined {
    const segment = this.#text.charAt(index);
    return segment === '' ? undefined : { segment, index };
  }
}
