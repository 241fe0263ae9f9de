/**
 * Creates the elements of the page. User-supplied text goes into text nodes, so it cannot become markup. Characters
 * that would reverse or hide the text around them are escaped, as in the terminal.
 */
import { printable } from '../views/words/printable.js';

const svgNames: ReadonlySet<string> = new Set(['svg', 'g', 'line', 'path', 'circle', 'rect', 'text']);

type Attributes = { readonly [name: string]: string | number | null };
type Child = Node | string | null | readonly Child[];

/** Creates an element. Attributes that are null, and children that are null or empty, are left out. */
export function create(name: string, attributes: Attributes, ...children: readonly Child[]): HTMLElement {
  const element = svgNames.has(name)
    ? document.createElementNS('http://www.w3.org/2000/svg', name)
    : document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== null) element.setAttribute(key, key === 'title' ? printable(String(value)) : String(value));
  }
  append(element, children);
  return element as HTMLElement;
}

/** Replaces the content of the element with this id. */
export const fill = (id: string, ...children: readonly Child[]): void => replaceContent(elementById(id), children);

export function replaceContent(element: Element, children: readonly Child[]): void {
  const content = document.createDocumentFragment();
  append(content, children);
  element.replaceChildren(content);
}

function append(parent: ParentNode, child: Child): void {
  if (child === null || child === '') return;
  if (typeof child === 'string') parent.append(printable(child));
  else if ('nodeType' in child) parent.append(child);
  else for (const each of child) append(parent, each);
}

export function showTitle(title: string): void {
  document.title = `${printable(title)} – paxos-tui`;
}

/**
 * Creates a button. `data` tells the page what a click means, and `title` is the tooltip. `key` is the button's
 * keyboard shortcut, which is shown after the label.
 */
export const button = (label: string, { title = null, ...data }: Attributes, key = ''): HTMLElement =>
  create(
    'button',
    {
      title,
      'aria-label': title === null ? null : `${label} ${title}`,
      ...Object.fromEntries(Object.entries(data).map(([name, value]) => [`data-${name}`, value])),
    },
    label,
    key === '' ? null : create('kbd', {}, ` ${key}`),
  );

export function elementById<Found extends HTMLElement = HTMLElement>(id: string): Found {
  const element = document.getElementById(id);
  if (element === null) throw new Error(`the page has no element ${id}`);
  return element as Found;
}

/**
 * Turns each timestamp in a sentence into a button. For example, in "a4 accepted 1.p2 = 57 at 0.061 s", the button
 * jumps to the event of node a4 at 0.061 s.
 */
export const linkTimes = (sentence: string): readonly Child[] => {
  const [who = ''] = sentence.split(' ');
  return sentence
    .split(/\b(\d+\.\d{3} s)\b/)
    .map((part, index) => (index % 2 === 1 ? button(part, { time: Number.parseFloat(part) * 1000, who }) : part));
};
