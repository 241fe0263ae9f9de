/** Converts terminal input to names of keys, however fast the user types and wherever a chunk ends. */
import { describe, expect, test } from 'vitest';
import type { KeyPress } from '../../src/tui/terminal/keys.js';
import { createKeyReader, escHoldMs } from '../../src/tui/terminal/keys.js';

const nameOf = (press: KeyPress): string => {
  if (press.type === 'mouse') return `${press.mouseAction} ${press.column} ${press.row}`;
  return press.type === 'key' ? press.name : `paste ${press.text}`;
};

const names = (...chunks: readonly string[]): readonly string[] => {
  const reader = createKeyReader();
  return [...chunks.flatMap((chunk) => reader.read(chunk)), ...reader.flush()].map(nameOf);
};

test('three keys that arrive as one input are three keys', () => {
  expect(names('jjX')).toEqual(['j', 'j', 'X']);
});

test('Shift with a special key in rxvt swallows no letter, and a report with "$" types none', () => {
  expect(names('ab\u001b[8$cd\u001b[23$e\u001b[?2026;2$y')).toEqual(['a', 'b', 'end', 'c', 'd', 'e']);
});

test('control characters within fast typing are recognised', () => {
  expect(names('9\u007f8 \r\t\u0013')).toEqual(['9', 'backspace', '8', 'space', 'enter', 'tab', 'ctrl-s']);
});

test.each([
  ['\u001b[A', 'up'],
  ['\u001bOA', 'up'],
  ['\u001b[1;5A', 'up'],
  ['\u001b[B', 'down'],
  ['\u001b[C', 'right'],
  ['\u001b[D', 'left'],
  ['\u001b[H', 'home'],
  ['\u001b[1~', 'home'],
  ['\u001b[8$', 'end'],
  ['\u001b[F', 'end'],
  ['\u001bOF', 'end'],
  ['\u001b[4~', 'end'],
  ['\u001b[5~', 'page-up'],
  ['\u001b[6;5~', 'page-down'],
  ['\u001b[3~', 'delete'],
  ['\u001b[1;2D', 'left'],
  ['\u001b[1;5D', 'ctrl-left'],
  ['\u001b[1;3C', 'ctrl-right'],
  ['\u001bX', 'alt-X'],
  ['\u001b\u007f', 'alt-backspace'],
  ['\u001bé', 'alt-é'],
  ['\u001b[Z', 'shift-tab'],
  ['\u001bOM', 'enter'],
  ['\u001b[<0;10;20M', 'click 9 19'],
  ['\u001b[<64;1;2M', 'wheel-up 0 1'],
  ['\u001b[<65;200;100M', 'wheel-down 199 99'],
  ['\u001b[M X(', 'click 55 7'],
])('%j is %s, in one piece or cut anywhere', (text, name) => {
  expect(names(text)).toEqual([name]);
  for (let at = 1; at < text.length; at++) expect(names(text.slice(0, at), text.slice(at))).toEqual([name]);
});

describe('an unknown escape sequence produces no key', () => {
  test.each([
    '\u001b[31m',
    '\u001b[25;5~',
    '\u001b[28;5~',
    '\u001b[200;5~',
    '\u001bO5k',
    '\u001b[1;5I',
    '\u001b[I',
    '\u001b[O',
    '\u001b[<0;10;20m',
    '\u001b[<35;10;20M',
    '\u001b[?2026;2$y',
    '\u001b[[A',
    '\u001b[27;5;9~',
    '\u001b[97;5u',
    '\u001b[E',
    '\u001b[2~',
    '\u009b31m',
    '\u001b]11;rgb:0000/0000/0000\u0007',
    '\u001b]11;rgb:0000/0000/0000\u001b\\',
    '\u001bP>|xterm(1)\u001b\\',
  ])('%j', (text) => {
    expect(names(`${text}red`)).toEqual(['r', 'e', 'd']);
    for (let at = 1; at < text.length; at++) {
      expect(names(text.slice(0, at), `${text.slice(at)}red`)).toEqual(['r', 'e', 'd']);
    }
  });

  test('an unfinished sequence does not swallow later keys', () => {
    const reader = createKeyReader();
    expect(reader.read('\u001b]11;rgb')).toEqual([]);
    expect(reader.flushAfterMs).toBe(500);
    expect(reader.flush()).toEqual([]);
    expect(reader.read('j').map(nameOf)).toEqual(['j']);
    expect(names(`\u001b[${'1'.repeat(1_000)}`, 'j')).toEqual(['j']);
  });

  test('whatever bytes arrive, nothing throws', () => {
    const parts = ['\u001b', '[', 'O', ']', '\u009b', '200~', '201~', ';5', 'A', '~', '$', '\u0007', '\\', '\u0000'];
    for (const one of parts) for (const two of parts) for (const three of parts) names(one + two, three + one, two);
  });
});

test.each([
  ['[D', 'ctrl-left'],
  ['OC', 'ctrl-right'],
  ['[3~', 'ctrl-delete'],
  ['[A', 'up'],
  ['[1~', 'home'],
])('Alt with a special key is no Esc, where the terminal sends it as ESC ESC %s', (sequence, name) => {
  expect(names(`\u001b\u001b${sequence}j`)).toEqual([name, 'j']);
});

test('Esc is recognised if no input follows it, or if Esc or a paste follows it', () => {
  expect(names('\u001b')).toEqual(['esc']);
  expect(names('\u001b\u001b')).toEqual(['esc', 'esc']);
  expect(names('\u001b\u001b[200~X\u001b[201~')).toEqual(['esc', 'paste X']);
});

test('an unfinished paste ends after a timeout, or at once with ctrl-c', () => {
  const reader = createKeyReader();
  expect(reader.read('\u001b[200~some')).toEqual([]);
  expect(reader.read('thing\u001b[20')).toEqual([]);
  expect(reader.flushAfterMs).toBe(1_000);
  expect([...reader.flush(), ...reader.read('j')].map(nameOf)).toEqual(['paste something', 'j']);
  expect([...reader.read('\u001b[200~x'), ...reader.read('\u0003'), ...reader.read('j')].map(nameOf)).toEqual([
    'ctrl-c',
    'j',
  ]);
});

test('a mouse report in the legacy encoding gives a mouse event or nothing, never a key', () => {
  const told = (...codes: readonly number[]): string => `\u001b[M${String.fromCharCode(...codes)}`;
  expect(names(told(32, 88, 40), 'j')).toEqual(['click 55 7', 'j']);
  expect(names(told(96, 33, 33), told(97, 33, 33), told(35, 88, 88))).toEqual(['wheel-up 0 0', 'wheel-down 0 0']);
  expect(names(told(32, 0xfffd, 88), 'j')).toEqual(['j']);
});

test('pasted text is one paste and never keys, whatever is in it and wherever it is cut', () => {
  const text = '\u001b[200~XK\u001b[31mred\u001b[0m\u001b]0;t\u0007\r\u001b[201~j';
  expect(names(text)).toEqual(['paste XK\u001b[31mred\u001b[0m\u001b]0;t\u0007\r', 'j']);
  for (let at = 1; at < text.length; at++) expect(names(text.slice(0, at), text.slice(at))).toEqual(names(text));
  expect(names('\u001b[200~\u001b[201~j')).toEqual(['j']);
});

describe('a sequence that a slow link splits', () => {
  const esc = '\u001b';
  const overSsh = escHoldMs({ isOverSsh: true, hasTypedText: false });
  const inField = escHoldMs({ isOverSsh: false, hasTypedText: true });

  /** Each chunk is followed by a silence of `gapMs`. */
  function slowly(chunks: readonly string[], gapMs: number, holdMs = 0): readonly string[] {
    const reader = createKeyReader(() => holdMs);
    return chunks.flatMap((chunk) => {
      const presses = [...reader.read(chunk)];
      for (let leftMs = gapMs; reader.flushAfterMs !== null && reader.flushAfterMs <= leftMs;) {
        leftMs -= reader.flushAfterMs;
        presses.push(...reader.flush());
      }
      return presses.map(nameOf);
    });
  }

  describe.each(['[D', 'OD', '[1;5D', '[3~', 'OQ', '[15~', '[<0;10;20M', '[M X(', ']11;rgb:0/0/0\u0007'])(
    'ESC %j',
    (rest) => {
      const splits = [
        [esc, `${rest}j`],
        [esc, ...rest, 'j'],
      ];

      test('keeps its meaning over ssh, and in a field with text', () => {
        for (const holdMs of [overSsh, inField])
          for (const chunks of splits) expect(slowly(chunks, 100, holdMs)).toEqual(names(`${esc}${rest}j`));
      });

      test('presses no key once its ESC was taken for Esc', () => {
        for (const chunks of splits) expect(slowly(chunks, 100)).toEqual(['esc', 'j']);
        expect(slowly([esc, rest, 'j'], 5_000, overSsh)).toEqual(['esc', 'j']);
      });
    },
  );

  test('may end a second later', () => {
    expect(slowly([`${esc}[`, 'D'], 1_000)).toEqual(['left']);
  });

  test('still begins a paste', () => {
    expect(slowly([esc, `[200~X${esc}[201~`], 100)).toEqual(['esc', 'paste X']);
  });

  test.each([0, overSsh])('is not what a user types after an Esc that is held for %i ms', (holdMs) => {
    expect(slowly([esc, 'q'], 100, holdMs)).toEqual(['esc', 'q']);
    expect(slowly([esc, esc, '[', 'j'], 100, holdMs)).toEqual(['esc', 'esc', '[', 'j']);
    expect(slowly([esc, ']'], 500, holdMs)).toEqual(['esc', ']']);
    expect(slowly([esc, '[', 'B'], 1_000, holdMs)).toEqual(['esc', '[', 'B']);
  });
});
