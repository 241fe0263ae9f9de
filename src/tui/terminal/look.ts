/**
 * Text styles ("looks"), named by their meaning. Each look exists as Ink props, as in `<Text {...looks.warn}>`, and as
 * a function that styles a string.
 *
 * palette.ts has the colours and their meanings. No information is shown by colour alone.
 */
import chalk from 'chalk';
import type { ChalkInstance } from 'chalk';
import type { TextProps } from 'ink';
import { getOrAdd } from '../../collections/update.js';
import { assumedBackground, type Background, type Palette, palettes } from './palette.js';
import type { SentenceLevel } from '../../views/sentences/sentence.js';
import type { MessageState } from '../../views/trace/messages.js';

export type Look = Pick<TextProps, 'color' | 'bold' | 'dimColor' | 'inverse'>;

let hasColours = false;

function looksOn(background: Background) {
  const coloured = (meaning: keyof Palette, style: Look = {}, withoutColours: Look = style): Look =>
    hasColours ? { color: `ansi256(${palettes[background][meaning]})`, ...style } : withoutColours;
  return {
    plain: {} as Look,
    dim: coloured('dim', {}, { dimColor: true }),
    faint: coloured('faint', {}, { dimColor: true }),
    bold: { bold: true } as Look,
    inverse: { inverse: true } as Look,
    good: coloured('good'),
    voted: coloured('voted'),
    warn: coloured('warn'),
    bad: coloured('bad'),
    accent: coloured('accent'),
    key: coloured('accent', { bold: true }),
    leader: { bold: true } as Look,
    // A chip is inverted, so its contrast is that of its colour.
    alarm: coloured('bad', { inverse: true, bold: true }),
    goodChip: coloured('good', { inverse: true }),
    votedChip: coloured('voted', { inverse: true }),
    warnChip: coloured('warn', { inverse: true }),
    badChip: coloured('bad', { inverse: true }),
    accentChip: coloured('accent', { inverse: true, bold: true }),
  };
}

export const looks = looksOn(assumedBackground(process.env));
export type LookName = keyof typeof looks;

const styles = new Map<Look, ChalkInstance>();

/** Changes all looks in place. The terminal names its background only after the first frame may have been drawn. */
export function setBackground(background: Background): void {
  const unstyled = { color: undefined, dimColor: undefined };
  for (const [name, look] of Object.entries(looksOn(background)))
    Object.assign(looks[name as LookName], unstyled, look);
  styles.clear();
}

/** Turns colours on or off, before the first frame. It overrules what chalk has guessed from the environment. */
export function setColours(isWanted: boolean): void {
  hasColours = isWanted;
  // Many terminals that report 16 colours show 256. Reduced to 16, our frames would be black on black.
  // At level 0, chalk would also drop bold, dim and inverse, and the selection would be invisible.
  chalk.level = isWanted ? 2 : 1;
  setBackground(assumedBackground(process.env));
}

// The styles above as string functions, for text that is painted without Ink.

export type Paint = (text: string) => string;

export const paintAs = (name: LookName, text: string): string => paintWith(looks[name], text);

/** `look` is one of `looks`. */
export const paintWith = (look: Look, text: string): string => getOrAdd(styles, look, () => styleOf(look))(text);

function styleOf({ color, bold, dimColor, inverse }: Look): ChalkInstance {
  let style: ChalkInstance = chalk;
  if (color !== undefined) style = style.ansi256(Number(color.slice('ansi256('.length, -1)));
  if (bold) style = style.bold;
  if (dimColor) style = style.dim;
  return inverse ? style.inverse : style;
}

const painterOf =
  (name: LookName): Paint =>
  (text) =>
    paintAs(name, text);

export const plainPaint: Paint = (text) => text;

export const dim = painterOf('dim');
export const faint = painterOf('faint');
export const bold = painterOf('bold');
export const inverse = painterOf('inverse');
export const good = painterOf('good');
export const warn = painterOf('warn');
export const bad = painterOf('bad');
export const accent = painterOf('accent');
export const goodChip = painterOf('goodChip');
export const warnChip = painterOf('warnChip');

/** Returns the style for lines of this log level. Warnings and errors also get a marker character (`levelMark`). */
export function levelPaint(level: SentenceLevel): Paint {
  if (level === 'error') return bad;
  if (level === 'warning') return warn;
  return level === 'debug' ? dim : plainPaint;
}

export function levelMark(level: SentenceLevel): string {
  if (level === 'error') return 'x';
  return level === 'warning' ? '!' : ' ';
}

export function messagePaint(state: MessageState): Paint {
  switch (state) {
    case 'lost':
    case 'refused':
    case 'no receiver':
      return bad;
    case 'late':
    case 'duplicated':
    case 'delayed':
    case 'held':
      return warn;
    case 'in flight':
      return accent;
    case 'delivered':
      return plainPaint;
  }
}

// The characters beyond ASCII that the screen uses, and their replacements for a plain terminal.

export type Glyphs = {
  readonly horizontalLine: string;
  readonly arrow: string;
  readonly pointer: string;
  readonly dot: string;
  /** Characters for the bars of a chart, from the lowest to the highest. */
  readonly sparkLevels: string;
};

export const unicodeGlyphs: Glyphs = {
  horizontalLine: '─',
  arrow: '→',
  pointer: '›',
  dot: '·',
  sparkLevels: '▁▂▃▄▅▆▇█',
};
export const asciiGlyphs: Glyphs = {
  horizontalLine: '-',
  arrow: '>',
  pointer: '>',
  dot: '-',
  sparkLevels: '___===##',
};
