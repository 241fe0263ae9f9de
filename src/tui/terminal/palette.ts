/**
 * The colours of the dashboard, one meaning each. No single palette is readable on both black and white, so there is
 * one for each kind of background.
 */

export type Background = 'dark' | 'light';

/** Numbers of the 256-colour table. Every colour but `faint` has a contrast of at least 4.5 : 1 to its background. */
export type Palette = {
  /** Green: decided, or safe. */
  readonly good: number;
  /** Violet: voted, but not known to be decided. */
  readonly voted: number;
  /** Blue: the focus, keys, and phase 1. */
  readonly accent: number;
  /** Amber: waiting, or disturbed. */
  readonly warn: number;
  /** Red: dead, lost or violated. */
  readonly bad: number;
  /** Grey: labels. */
  readonly dim: number;
  /** Frames and empty lanes. Never text. */
  readonly faint: number;
};

export const palettes: { readonly [Name in Background]: Palette } = {
  dark: { good: 78, voted: 183, accent: 75, warn: 214, bad: 203, dim: 246, faint: 240 },
  light: { good: 28, voted: 91, accent: 25, warn: 130, bad: 160, dim: 241, faint: 249 },
};

type Environment = { readonly [name: string]: string | undefined };

/** The background that the user has chosen with PAXOS_TUI_BACKGROUND; null if the terminal is to be asked. */
export const chosenBackground = ({ PAXOS_TUI_BACKGROUND: name }: Environment): Background | null =>
  name === 'dark' || name === 'light' ? name : null;

/** The background until the terminal has answered. COLORFGBG ends in the number of the background's colour. */
export const assumedBackground = (environment: Environment): Background =>
  chosenBackground(environment) ?? (/;(?:7|15)$/.test(environment.COLORFGBG ?? '') ? 'light' : 'dark');

/** Asks the terminal for the colour of its background (OSC 11). A terminal that does not know the question is silent. */
export const backgroundQuery = '\u001b]11;?\u0007';

const answerPattern = /\u001b\]11;rgba?:([\da-f]+)\/([\da-f]+)\/([\da-f]+)[/\u0007\u001b]/i;

/** Finds the answer to `backgroundQuery` in the terminal's input; null if it is not there. */
export function answeredBackground(input: string): Background | null {
  const channels = answerPattern.exec(input)?.slice(1);
  if (channels === undefined) return null;
  const [red = 0, green = 0, blue = 0] = channels.map((hex) => Number.parseInt(hex, 16) / (16 ** hex.length - 1));
  return 0.299 * red + 0.587 * green + 0.114 * blue > 0.5 ? 'light' : 'dark';
}
