/**
 * Text styles ("looks"), named by their meaning. Each look exists as Ink props, as in `<Text {...looks.warn}>`, and as
 * a function that styles a string.
 *
 * The colours are readable on white and on black. No information is shown by colour alone.
 */
import type { Outcome } from '../../views/cluster/outcome.js';
import chalk from 'chalk';
import type { BackgroundColorName, ChalkInstance, ForegroundColorName } from 'chalk';
import type { TextProps } from 'ink';
import type { NodeId } from '../../paxos/ballot.js';
import { nodeColour } from '../../views/cluster/node-colours.js';
import type { SentenceLevel } from '../../views/sentences/sentence.js';
import type { MessageState } from '../../views/trace/messages.js';

export type Look = Pick<TextProps, 'color' | 'backgroundColor' | 'bold' | 'dimColor' | 'inverse'>;

const hasColours = chalk.level > 0;
// With colours disabled, chalk also drops bold, dim and inverse. The selection would be invisible without these styles,
// so we turn them back on.
if (!hasColours && process.stdout.isTTY) chalk.level = 1;

const colouredLook = (look: Look, withoutColours: Look = {}): Look => (hasColours ? look : withoutColours);

export const looks = {
  plain: {},
  dim: { dimColor: true },
  bold: { bold: true },
  inverse: { inverse: true },
  good: colouredLook({ color: 'ansi256(28)' }),
  warn: colouredLook({ color: 'ansi256(130)' }),
  bad: colouredLook({ color: 'ansi256(160)' }),
  accent: colouredLook({ color: 'ansi256(31)' }),
  leader: colouredLook({ color: 'ansi256(28)', bold: true }, { bold: true }),
  alarm: colouredLook({ color: 'whiteBright', backgroundColor: 'red', bold: true }, { inverse: true, bold: true }),
  goodChip: colouredLook({ color: 'black', backgroundColor: 'green' }, { inverse: true }),
  warnChip: colouredLook({ color: 'black', backgroundColor: 'yellow' }, { inverse: true }),
} satisfies { readonly [meaning: string]: Look };

/** Turns an outcome of the run into a piece of styled text. */
export const outcomeSegment = ({ tone, ...texts }: Outcome) => ({ ...texts, look: looks[tone] });

/** The look of a node. A node has the same colour everywhere on the screen. */
export const nodeLook = (node: NodeId): Look => colouredLook({ color: `ansi256(${nodeColour(node)})` });

// The styles above as string functions, for text that is painted without Ink.

export type Paint = (text: string) => string;

function painterOf({ color, backgroundColor, bold, dimColor, inverse }: Look): Paint {
  let style: ChalkInstance = chalk;
  if (color !== undefined) {
    const code = /^ansi256\((\d+)\)$/.exec(color)?.[1];
    style = code === undefined ? style[color as ForegroundColorName] : style.ansi256(Number(code));
  }
  if (backgroundColor !== undefined)
    style = style[`bg${backgroundColor.charAt(0).toUpperCase()}${backgroundColor.slice(1)}` as BackgroundColorName];
  if (bold) style = style.bold;
  if (dimColor) style = style.dim;
  if (inverse) style = style.inverse;
  return (text) => style(text);
}

export const plainPaint: Paint = (text) => text;

export const dim = painterOf(looks.dim);
export const bold = painterOf(looks.bold);
export const inverse = painterOf(looks.inverse);
export const good = painterOf(looks.good);
export const warn = painterOf(looks.warn);
export const bad = painterOf(looks.bad);
export const accent = painterOf(looks.accent);
export const goodChip = painterOf(looks.goodChip);
export const warnChip = painterOf(looks.warnChip);

export const nodePaint = (node: NodeId): Paint => painterOf(nodeLook(node));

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
  readonly verticalLine: string;
  readonly arrow: string;
  readonly pointer: string;
  readonly dot: string;
  readonly noValue: string;
  /** Characters for the bars of a chart, from the lowest to the highest. */
  readonly sparkLevels: string;
};

export const unicodeGlyphs: Glyphs = {
  horizontalLine: '─',
  verticalLine: '│',
  arrow: '→',
  pointer: '›',
  dot: '·',
  noValue: '–',
  sparkLevels: '▁▂▃▄▅▆▇█',
};
export const asciiGlyphs: Glyphs = {
  horizontalLine: '-',
  verticalLine: '|',
  arrow: '>',
  pointer: '>',
  dot: '-',
  noValue: '-',
  sparkLevels: '.:-=+*#@',
};
