/** Colours and characters of the output, depending on the command line and the environment. */
import { expect, onTestFinished, test } from 'vitest';
import { isAsciiWanted, isColourWanted } from '../../src/cli/basics/output-mode.js';

test.each([
  ['no variables, writing to a pipe', true, {}, false],
  ['FORCE_COLOR=1', true, { FORCE_COLOR: '1' }, true],
  ['FORCE_COLOR=1 and NO_COLOR=1', true, { FORCE_COLOR: '1', NO_COLOR: '1' }, true],
  ['FORCE_COLOR=0', true, { FORCE_COLOR: '0' }, false],
  ['FORCE_COLOR=false', true, { FORCE_COLOR: 'false' }, false],
  ['--no-color and FORCE_COLOR=1', false, { FORCE_COLOR: '1' }, false],
])('colours with %s', (_, color, environment, isWanted) => {
  expect(isColourWanted({ color }, environment)).toBe(isWanted);
});

test('a terminal gets colours by default, unless TERM is dumb', () => {
  const { isTTY } = process.stdout;
  onTestFinished(() => {
    process.stdout.isTTY = isTTY;
  });
  process.stdout.isTTY = true;
  const wanted = ['xterm', 'dumb'].map((TERM) => isColourWanted({ color: true }, { TERM }));
  expect(wanted).toEqual([true, false]);
  expect(isColourWanted({ color: true }, { TERM: 'dumb', FORCE_COLOR: '1' })).toBe(true);
});

test.each([
  [{ LANG: 'de_CH.UTF-8', TERM: 'xterm-256color' }, undefined, false],
  [{ LANG: 'de_CH.UTF-8', LC_ALL: 'C', TERM: 'xterm' }, undefined, true],
  [{ LC_ALL: 'C.utf8', LANG: 'C', TERM: 'tmux-256color' }, undefined, false],
  [{ TERM: 'xterm' }, undefined, true],
  [{ LANG: 'en_US.UTF-8', TERM: 'linux' }, undefined, true],
  [{ LANG: 'en_US.UTF-8', TERM: 'vt100' }, undefined, true],
  [{ LANG: 'en_US.UTF-8', TERM: 'xterm' }, true, true],
  [{ LC_ALL: 'C', TERM: 'xterm' }, false, false],
])('chooses ASCII or Unicode for the environment %o with --ascii %s', (environment, ascii, isWanted) => {
  expect(isAsciiWanted(ascii === undefined ? {} : { ascii }, environment)).toBe(isWanted);
});

test('by default, the stream that is written to decides about colours', () => {
  expect([true, false].map((isTTY) => isColourWanted({ color: true }, {}, { isTTY }))).toEqual([true, false]);
});
