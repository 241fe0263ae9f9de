/** The window on a growing list: following the end, staying in place, and searching. */
import { describe, expect, test } from 'vitest';
import { visibleLines } from '../../src/tui/state/list-window.js';
import { ListWindow } from '../../src/tui/state/list-window.js';

type Item = { readonly id: number };

const items = (from: number, to: number): readonly Item[] =>
  Array.from({ length: to - from + 1 }, (_, index) => ({ id: from + index }));

const all = () => true;

function windowOn(list: readonly Item[]): ListWindow<Item> {
  const window = new ListWindow<Item>();
  window.update(list, '', all);
  return window;
}

const shown = (window: ListWindow<Item>, rows: number): readonly number[] =>
  window.page(rows).items.map(({ id }) => id);

describe('a window that follows', () => {
  test('shows the newest items', () => {
    const window = windowOn(items(0, 9));
    window.update(items(0, 12), '', all);
    expect(shown(window, 3)).toEqual([10, 11, 12]);
  });

  test('adds each item once, however often it is updated', () => {
    const window = windowOn(items(0, 4));
    window.update(items(0, 4), '', all);
    expect(window.page(9).matchCount).toBe(5);
  });

  test('drops the items that the underlying list dropped', () => {
    const window = windowOn(items(0, 99));
    window.update(items(90, 110), '', all);
    expect(window.page(1000).items.length).toBe(21);
  });
});

describe('a paused window', () => {
  test('does not move when the list grows and drops its oldest items', () => {
    const window = windowOn(items(0, 99));
    window.scroll(-50, 10);
    const before = shown(window, 10);
    window.update(items(95, 200), '', all);
    expect(shown(window, 10)).toEqual(before);
    expect(before.at(-1)).toBe(49);
  });

  test('counts the items that were added since the pause', () => {
    const window = windowOn(items(0, 9));
    window.pause();
    window.update(items(0, 14), '', all);
    window.paintedItems = window.page(5).items;
    expect(window.newer).toBe(5);
  });

  test('fills its empty rows with items that were added since the pause', () => {
    const window = windowOn(items(0, 2));
    window.moveCursor(-1, 10);
    window.update(items(0, 20), '', all);
    const linesOf = ({ id }: Item): readonly string[] => (id === 4 ? ['4', '4 wrapped'] : [String(id)]);
    const seen = (room: number) =>
      visibleLines(window.page(room), room, window.chosen, linesOf).map(({ line }) => line);
    expect(seen(3)).toEqual(['0', '1', '2']);
    expect(seen(5)).toEqual(['0', '1', '2', '3']);
    expect(seen(7)).toEqual(['0', '1', '2', '3', '4', '4 wrapped', '5']);
    window.scroll(0, 7);
    expect(seen(7)).toEqual(['0', '1', '2', '3', '4', '4 wrapped', '5']);
  });

  test('shows the start of an item that is taller than the page', () => {
    const lines = visibleLines(windowOn(items(0, 2)).page(1), 1, null, ({ id }) => [`${id} starts`, `${id} ends`]);
    expect(lines.map(({ line }) => line)).toEqual(['2 starts']);
  });

  test('scrolls down into items that were added since the pause', () => {
    const window = windowOn(items(0, 9));
    window.pause();
    window.update(items(0, 14), '', all);
    window.scroll(2, 5);
    expect(shown(window, 2)).toEqual([10, 11]);
  });

  test('stays at its item when the filter changes', () => {
    const window = windowOn(items(0, 99));
    window.scroll(-39, 10);
    window.update(items(0, 99), 'even', ({ id }) => id % 2 === 0);
    expect(shown(window, 2)).toEqual([58, 60]);
  });

  test('stops at the first item', () => {
    const window = windowOn(items(0, 9));
    window.scroll(-Number.MAX_SAFE_INTEGER, 4);
    expect(shown(window, 4)).toEqual([0, 1, 2, 3]);
  });
});

describe('searching', () => {
  test('goes from match to match upwards and back', () => {
    const window = windowOn(items(0, 99));
    const tens = ({ id }: Item): boolean => id % 10 === 0;
    expect(window.findNext(tens, -1)).toBe(true);
    expect(shown(window, 1)).toEqual([90]);
    window.findNext(tens, -1);
    expect(shown(window, 1)).toEqual([80]);
    window.findNext(tens, 1);
    expect(shown(window, 1)).toEqual([90]);
  });

  test('returns false if there is no match, and keeps following', () => {
    const window = windowOn(items(0, 9));
    expect(window.findNext(() => false, -1)).toBe(false);
    expect(window.follows).toBe(true);
  });
});
