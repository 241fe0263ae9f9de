import { expect, test } from 'vitest';
import { answeredBackground, assumedBackground, palettes } from '../../src/tui/terminal/palette.js';

type Rgb = readonly number[];

/** The colour of a number in the 256-colour table, from 16 on. */
function rgbOf(code: number): Rgb {
  if (code >= 232) return [0, 0, 0].map(() => 8 + 10 * (code - 232));
  return [36, 6, 1].map((unit) => Math.floor((code - 16) / unit) % 6).map((step) => (step === 0 ? 0 : 55 + 40 * step));
}

/** The contrast ratio of WCAG 2. */
function contrast(one: Rgb, other: Rgb): number {
  const [a = 0, b = 0] = [one, other].map((rgb) => {
    const [red = 0, green = 0, blue = 0] = rgb
      .map((channel) => channel / 255)
      .map((share) => (share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
  });
  return Math.max(a, b) / Math.min(a, b);
}

const unreadable = (name: 'dark' | 'light', background: Rgb): readonly string[] =>
  Object.entries(palettes[name])
    .filter(([meaning, code]) => meaning !== 'faint' && contrast(rgbOf(code), background) < 4.5)
    .map(([meaning]) => meaning);

test.each([
  ['dark', [0, 0, 0]],
  ['dark', [0x1d, 0x1f, 0x21]],
  ['dark', [0x28, 0x2c, 0x34]],
  ['light', [255, 255, 255]],
  ['light', [0xfa, 0xfa, 0xfa]],
] as const)('text of the %s palette reaches 4.5 : 1 on %j', (name, background) => {
  expect(unreadable(name, background)).toEqual([]);
  expect(unreadable(name === 'dark' ? 'light' : 'dark', background)).not.toEqual([]);
});

test.each([
  [{}, 'dark'],
  [{ COLORFGBG: '0;15' }, 'light'],
  [{ COLORFGBG: '15;default;0' }, 'dark'],
  [{ COLORFGBG: '0;15', PAXOS_TUI_BACKGROUND: 'dark' }, 'dark'],
  [{ PAXOS_TUI_BACKGROUND: 'light' }, 'light'],
])('with %j the background is taken to be %s', (environment, background) => {
  expect(assumedBackground(environment)).toBe(background);
});

test.each([
  ['\u001b]11;rgb:ffff/ffff/dddd\u0007', 'light'],
  ['j\u001b]11;rgb:1d/1f/21\u001b\\k', 'dark'],
  ['\u001b]11;rgb:ffff/ffff/f', null],
])('the answer %j names the background %s', (input, background) => {
  expect(answeredBackground(input)).toBe(background);
});
