/** On the page of a demo: the captions of the selected row, with buttons for those before and after it. */
import { button, create, replaceContent } from './elements.js';
import { addBar } from './page-shell.js';
import type { RunStory } from './run-story.js';

export class CaptionBar {
  readonly #previous = button('previous caption', { key: 'N' }, 'N');
  readonly #next = button('next caption', { key: 'n' }, 'n');
  readonly #texts = create('div', { id: 'caption', role: 'status' });

  /** `total` counts the captions of the preset, of which a recording may lack some. */
  constructor(private readonly total: number) {
    // The buttons come first, so that they stay under the mouse.
    addBar(create('nav', { id: 'captions', 'aria-label': 'Captions' }, this.#previous, ' ', this.#next, this.#texts));
  }

  show({ captions, captionRow }: RunStory, row: number, { isBranch }: { readonly isBranch: boolean }): void {
    const hasNext = captionRow(row, 1) !== null;
    this.#previous.setAttribute('aria-disabled', String(captionRow(row, -1) === null));
    this.#next.setAttribute('aria-disabled', String(!hasNext));
    replaceContent(this.#texts, [
      captions
        .filter((caption) => caption.row === row)
        .map(({ number, text }) => create('p', {}, create('b', {}, `${number}/${this.total}`), ` ${text}`)),
      hasNext ? null : create('small', {}, this.#endText(captions.at(-1)?.number, isBranch)),
    ]);
  }

  #endText(lastNumber: number | undefined, isBranch: boolean): string {
    if (lastNumber === this.total) return 'No caption follows.';
    if (isBranch) return 'Your change hides the later captions. V shows the original run.';
    return 'The other captions are not in this recording.';
  }
}
