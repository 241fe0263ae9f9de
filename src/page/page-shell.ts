/** The common parts of all pages: keys, clicks on buttons, light and dark colours, and help. */
import { glossary } from '../views/words/glossary.js';
import { createAddressBar } from './address-bar.js';
import { button, create, elementById, fill, replaceContent } from './elements.js';

/**
 * A keyboard shortcut. `keys` lists the keys that trigger it, as `KeyboardEvent.key` names separated by spaces, or
 * as `Space`. The page shows only the first key.
 */
export type PageKey = readonly [keys: string, label: string, act: () => unknown];

/**
 * Starts the page. Clicking a button that has a keyboard shortcut does the same as pressing the key. Clicking any other
 * button, or a row, calls `onButton` with the element's `dataset`.
 */
export function startPage(keys: readonly PageKey[], onButton: (data: DOMStringMap) => void): void {
  const help = elementById<HTMLDialogElement>('help');
  const all: readonly PageKey[] = [...keys, ['?', 'show this help, or close it', () => toggleHelp(help)]];
  const press = (key: string): boolean => {
    const found = all.find(([names]) => names.split(' ').includes(key));
    found?.[2]();
    return found !== undefined;
  };
  replaceContent(help, helpElements(all));
  elementById('why').addEventListener('toggle', () => bringIntoSight('why'));
  document.addEventListener('keydown', (event) => {
    const { key, ctrlKey, metaKey, altKey } = event;
    const target = event.target as HTMLElement;
    const isForElement =
      target.matches('[type=text]') ||
      (target.matches('[type=range]') && /^(?:Arrow|Home|End)/.test(key)) ||
      (target.matches('button, summary') && (key === 'Enter' || key === ' '));
    if (ctrlKey || metaKey || altKey || isForElement || (help.open && key !== '?')) return;
    if (keepingFocus(() => press(key === ' ' ? 'Space' : key))) event.preventDefault();
  });
  document.addEventListener('click', ({ target }) => {
    const data = (target as HTMLElement).closest<HTMLElement>('button, [data-row], [data-message]')?.dataset;
    if (data === undefined) return;
    keepingFocus(() => (data.key === undefined ? onButton(data) : press(data.key)));
  });
  elementById('theme').addEventListener('click', () => {
    const { style } = document.documentElement;
    const isDark =
      style.colorScheme === '' ? matchMedia('(prefers-color-scheme: dark)').matches : style.colorScheme === 'dark';
    style.colorScheme = isDark ? 'light' : 'dark';
  });
  // Focuses the diagram only if this is the top-level page. If the page is embedded in a slide, key presses should go
  // to the slide until the user clicks the page.
  if (window.top === window) elementById('diagram').focus();
}

export const showAddress = createAddressBar((address) => history.replaceState(null, '', address));

/** Says why a link does not lead where it should. The address stays as it was, so that the reader can correct it. */
export function refuseAddress(hash: string, reason: string): void {
  showAddress(hash);
  fill('notice', `This page cannot open the link "${hash}": ${reason}.`);
  bringIntoSight('notice');
}

/** Puts a bar above the description of the moment. On a phone that is out of sight, so the bar goes to the top. */
export function addBar(bar: HTMLElement): void {
  const moment = elementById('moment');
  const place = (): void => {
    bar.remove(); // Its old place would distort the layout.
    (moment.offsetTop > elementById('events').offsetTop ? moment.parentElement : moment)?.prepend(bar);
  };
  place();
  addEventListener('resize', place);
}

/** Scrolls to an element, which may lie below the window. */
export const bringIntoSight = (id: string): void => elementById(id).scrollIntoView({ block: 'nearest' });

/** If `act` draws the focused button anew, its replacement gets the focus, or else the diagram. */
function keepingFocus<Result>(act: () => Result): Result {
  const focused = document.activeElement as HTMLElement | null;
  const result = act();
  if (focused?.isConnected === false) {
    const twin = focused.matches('button') ? sameButton(focused.dataset) : null;
    (twin ?? elementById('diagram')).focus({ preventScroll: true });
  }
  return result;
}

const sameButton = (data: DOMStringMap): HTMLElement | null =>
  document.querySelector(
    Object.entries(data)
      .map(([name, value]) => `[data-${name}="${CSS.escape(value ?? '')}"]`)
      .join(''),
  );

function toggleHelp(help: HTMLDialogElement): void {
  if (help.open) help.close();
  else help.showModal();
}

function helpElements(keys: readonly PageKey[]): readonly HTMLElement[] {
  const list = (entries: readonly (readonly [string, string])[]): HTMLElement =>
    create(
      'dl',
      {},
      entries.flatMap(([name, text]) => [create('dt', {}, name), create('dd', {}, text)]),
    );
  return [
    button('close', { key: '?' }),
    create('h2', {}, 'Keys'),
    list(keys.map(([names, label]) => [names.split(' ')[0] ?? '', label])),
    create('h2', {}, 'Words'),
    list(glossary.map(({ word, text }) => [word, text])),
  ];
}
