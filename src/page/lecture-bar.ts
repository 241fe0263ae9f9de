/** On the page of a lecture's run: the text of the step that is shown, with links to the steps before and after it. */
import { create, replaceContent } from './elements.js';
import type { PageLecture } from './page-data.js';
import { addBar } from './page-shell.js';
import type { RunStory } from './run-story.js';

type Way = { readonly row: number; readonly toRow: number; readonly direction: -1 | 1; readonly lastEvent: number };

export class LectureBar {
  readonly #bar = create('nav', { id: 'lecture', 'aria-label': 'Steps of the lecture' });
  /** The steps of this page, each with its place in the lecture and its row, in the order of their rows. */
  readonly #ownSteps: readonly { readonly index: number; readonly event: number; readonly row: number }[];
  /** The step that the reader has asked for. Among several steps of the selected row, it is the one that is shown. */
  #wanted = -1;
  /** The place of the step that is shown. Null before the first step, and undefined if the bar shows no step. */
  #shown: number | null | undefined;

  constructor(
    private readonly lecture: PageLecture,
    { rowAt }: RunStory,
  ) {
    this.#ownSteps = lecture.steps
      .flatMap(({ page, event }, index) => (page === lecture.page ? { index, event, row: rowAt(event) } : []))
      .sort((a, b) => a.row - b.row);
    addBar(this.#bar);
  }

  get firstRow(): number {
    return this.#ownSteps[0]?.row ?? 0;
  }

  /** Takes the event that the address names. */
  want(event: number): void {
    if (this.lecture.steps[this.#wanted]?.event === event) return;
    this.#wanted = this.#ownSteps.find((step) => step.event === event)?.index ?? -1;
  }

  /**
   * Asks for the first step on the way from `row` to `toRow`, and returns its row, or null if there is none. Steps that
   * share a row come one by one. Those after `lastEvent` are passed.
   */
  wantStepOnWay({ row, toRow, direction, lastEvent }: Way): number | null {
    const shown = this.#ownSteps.findIndex(({ index }) => index === this.#shown);
    const next = this.#ownSteps
      .filter((step, place) => step.event <= lastEvent && Math.sign(step.row - row || place - shown) === direction)
      .at(direction === 1 ? 0 : -1);
    if (next === undefined || Math.sign(next.row - toRow) === direction) return null;
    this.#wanted = next.index;
    return next.row;
  }

  /** Shows the last step that has begun by this row. */
  show(row: number): void {
    const begunRow = this.#ownSteps.findLast((step) => step.row <= row)?.row;
    const steps = this.#ownSteps.filter((step) => step.row === begunRow);
    const atRow = steps.find((step) => step.index === this.#wanted) ?? steps[0];
    const index = (row === begunRow ? atRow : steps.at(-1))?.index ?? null;
    if (index === this.#shown) return;
    this.#shown = index;
    const hadFocus = this.#bar.contains(document.activeElement);
    const count = this.lecture.steps.length;
    const next = index === null ? (this.#ownSteps[0]?.index ?? 0) : index + 1;
    replaceContent(this.#bar, [
      create('b', {}, index === null ? `Before step ${next + 1} of ${count}` : `Step ${index + 1} of ${count}`),
      create(
        'div',
        {},
        (this.lecture.steps[index ?? -1]?.paragraphs ?? []).map((text) => create('p', {}, text)),
      ),
      create('a', { href: 'index.html' }, 'all steps'),
      this.#link((index ?? next) - 1, 'previous step'),
      this.#link(next, 'next step'),
    ]);
    if (hadFocus) this.#bar.querySelector<HTMLElement>('a:last-child')?.focus();
  }

  /** After a reader's change, the text may be untrue. */
  hide(): void {
    this.#shown = undefined;
    replaceContent(this.#bar, [create('small', {}, "Your change hides the lecture's text. V shows the original run.")]);
  }

  #link(index: number, text: string): HTMLElement | null {
    const step = this.lecture.steps[index];
    if (step === undefined) return null;
    const own = this.#ownSteps.find((each) => each.index === index);
    const anchor = create('a', { href: `${own === undefined ? step.page : ''}#event-${step.event}` }, text);
    // If two steps have the same event, the address does not change.
    anchor.addEventListener('click', () => {
      if (own === undefined) return;
      this.#wanted = index;
      if (location.hash === `#event-${step.event}`) this.show(own.row);
    });
    return anchor;
  }
}
