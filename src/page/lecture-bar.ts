/** On the page of a lecture's run: the text of the current step, with links to the steps before and after it. */
import { create, replaceContent } from './elements.js';
import type { PageLecture } from './page-data.js';
import { addBar } from './page-shell.js';

/** `hash` is the address at which the page was opened, such as "#event-12". */
export function showLecture({ page, steps }: PageLecture, hash: string): void {
  const bar = create('nav', { id: 'lecture', 'aria-label': 'Steps of the lecture' });
  addBar(bar);
  const link = (index: number, text: string): HTMLElement | string => {
    const step = steps[index];
    if (step === undefined) return '';
    const isHere = step.page === page;
    const anchor = create('a', { href: `${isHere ? '' : step.page}#event-${step.event}` }, text);
    if (isHere) {
      anchor.addEventListener('click', () => {
        show(index);
        bar.querySelector<HTMLElement>('a:last-child')?.focus();
      });
    }
    return anchor;
  };
  const show = (index: number): void =>
    replaceContent(bar, [
      create('b', {}, `Step ${index + 1} of ${steps.length}`),
      ...(steps[index]?.paragraphs ?? []).map((text) => create('p', {}, text)),
      create('a', { href: 'index.html' }, 'all steps'),
      link(index - 1, 'previous step'),
      link(index + 1, 'next step'),
    ]);
  const event = Number(/event-(\d+)/.exec(hash)?.[1] ?? 0);
  const own = [...steps.entries()].filter(([, step]) => step.page === page);
  const [index = 0] =
    own.find(([, step]) => step.event === event) ?? own.findLast(([, step]) => step.event < event) ?? own[0] ?? [];
  show(index);
}
