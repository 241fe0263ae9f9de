/** Every line edits as a shell's does. The keys are the bytes that a terminal sends, and "|" marks the cursor. */
import { describe, expect, test } from 'vitest';
import { caretOf } from '../../src/tui/footer.js';
import { actionForKey } from '../../src/tui/keys/keymap.js';
import { reduce } from '../../src/tui/reduce.js';
import { lineOf, splitAtCursor, visiblePart } from '../../src/tui/state/edited-line.js';
import type { State } from '../../src/tui/state/state.js';
import { createKeyReader } from '../../src/tui/terminal/keys.js';
import { factsOf, feedAt, footerRows, press, stateAt } from './scene.js';

const facts = factsOf(await feedAt('run3', 3_000));
const run = stateAt(80, 24);

const ctrl = (letters: string): string => String.fromCharCode(...[...letters].map((each) => each.charCodeAt(0) - 96));
const alt = (key: string): string => `\u001b${key}`;
const [up, down, right, left, home, del] = ['[A', '[B', '[C', '[D', '[H', '[3~'].map(alt);
const backspace = '\u007f';

const typed = (start: State, bytes: string): State =>
  createKeyReader()
    .read(bytes)
    .reduce((state, key) => {
      const action = actionForKey(key, state, facts);
      return action === null ? state : reduce(state, action, facts).state;
    }, start);

function lineIn({ overlay }: State): string {
  if (overlay?.type === 'help') return splitAtCursor({ ...overlay, text: overlay.query }).join('|');
  return overlay?.type === 'input' ? splitAtCursor(overlay).join('|') : 'no line is open';
}

const places = [...[...'pLf/:?'].map((key) => typed(run, key)), typed({ ...run, screen: 'home' }, '/')];

test.each([
  [`abXcd${home}${right}${right}${del}`, 'ab|cd'],
  [`ab${del}${ctrl('d')}${right}`, 'ab|'],
  [`ab${ctrl('ahwub')}`, '|ab'],
  [`abcd${ctrl('afdebh')}`, 'a|d'],
  [`one two${alt('b')}${ctrl('kay')}`, 'two|one '],
  [`one two${alt('b')}${ctrl('uey')}`, 'twoone |'],
  [`a dir/b.svg  ${ctrl('w')}`, 'a |'],
  [`a dir/b.svg${alt(backspace)}${alt('\b')}`, 'a dir/|'],
  [`a b c${ctrl('wwyy')}`, 'a b cb c|'],
  [`a b c${ctrl('wbwy')}`, 'a b| '],
  [`a b${ctrl('whky')}`, 'ab|'],
  [`да, нет${home}${alt('f')}`, 'да|, нет'],
  [`a, b c${home}${alt('d')}${alt('[3;5~')}${ctrl('ey')}`, ' ca, b|'],
  [`aa bb cc${alt('[1;5D')}${alt('[1;3D')}${alt('[1;5C')}`, 'aa bb| cc'],
  [`a👩‍👩‍👧e\u0301${backspace}${backspace}`, 'a|'],
  [`🇩🇪🇫🇷👍🏽${left}${left}${del}`, '🇩🇪|👍🏽'],
  [`a${ctrl('y')}${alt('x')}`, 'a|'],
])('%j gives %j wherever one types', (bytes, line) => {
  expect(places.map((place) => lineIn(typed(place, bytes)))).toEqual(places.map(() => line));
});

test("the terminal's cursor follows that of the line", () => {
  for (const place of places) {
    const column = (bytes: string): number => caretOf(typed(place, bytes), facts)?.column ?? Number.NaN;
    expect(column(`a漢字${left}`) - column('')).toBe(3);
  }
});

test('a long line scrolls by whole characters', () => {
  expect(visiblePart(lineOf('a👩‍👩‍👧🇩🇪'), 5)).toEqual(['👩‍👩‍👧🇩🇪', '']);
});

test.each([
  [`new${down}`, 'new|'],
  [`new${up}${up}${up}`, 'a|'],
  [`new${ctrl('ppnn')}`, 'new|'],
  [`new${up}${down}er${up}${down}`, 'newer|'],
])('the history keeps what was being typed: %j', (bytes, line) => {
  expect(lineIn(typed(run, `pa\rpb\rp${bytes}`))).toBe(line);
});

describe('outside a line', () => {
  test('a word key does what the plain key does', () => {
    expect(typed(run, alt('[1;5D')).atEvent).toBe(typed(run, `${left}`).atEvent ?? 'a past event');
  });

  test.each([
    ['з', 'The key "з" is not bound here. Switch to a Latin keyboard layout.'],
    ['Bπ', 'The key "π" is not bound here. Switch to a Latin keyboard layout.'],
    [';', 'The key ";" is not bound here. Press ? for help.'],
    [alt('X'), 'The key "alt-X" is not bound here.'],
    ['qн', 'The key "н" counts as no. Switch to a Latin keyboard layout.'],
    ['qu', 'The key "u" counts as no.'],
    [`q${ctrl('bb')}`, 'quit? That key is not bound. Press y or n.'],
  ])('the footer answers %j', (bytes, text) => {
    expect(footerRows(typed(run, bytes), facts).join(' ').replace(/ +/g, ' ')).toContain(text);
  });

  test.each(['query', 'q;y', 'Ktidy'])('the stray word %j answers no question with yes', (word) => {
    const { commands } = press(run, facts, ...word);
    expect(commands.filter(({ type }) => type === 'quit' || type === 'requests')).toEqual([]);
  });
});
