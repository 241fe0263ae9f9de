/** Chooses between the dashboard and lines of text, between colours and none, and between Unicode and ASCII. */
import { localeIfUnset } from '../../system/platform.js';
import type { RunOptions } from './run-options.js';
import { printNotice } from './say.js';

export function isHeadless(options: RunOptions): boolean {
  if (options.headless === true || options.json === true) return true;
  return !process.stdin.isTTY || !process.stdout.isTTY || process.env.TERM === 'dumb';
}

/**
 * Tells the user that there is no terminal, so the run continues without a dashboard. Call this only after the run has
 * started, so that invalid input produces just an error message.
 */
export function reportHeadlessFallback({ headless, json }: RunOptions): void {
  if (headless === true || json === true) return;
  printNotice('no terminal: running with --headless');
}

/**
 * Whether to use colours. --no-color wins over FORCE_COLOR, which wins over NO_COLOR. An empty variable is ignored. By
 * default, a terminal gets colours unless TERM is `dumb`, and a pipe gets no colours.
 */
export function isColourWanted(
  { color }: Pick<RunOptions, 'color'>,
  environment = process.env,
  output: { readonly isTTY?: boolean } = process.stdout,
): boolean {
  const { FORCE_COLOR: force = '', NO_COLOR: refusal = '', TERM } = environment;
  if (!color) return false;
  if (force !== '') return force !== '0' && force !== 'false';
  return refusal === '' && TERM !== 'dumb' && output.isTTY === true;
}

/**
 * Whether to use only ASCII. --ascii and --no-ascii take priority. By default, ASCII is used if the terminal or the
 * locale may lack box-drawing characters.
 */
export function isAsciiWanted({ ascii }: Pick<RunOptions, 'ascii'>, environment = process.env): boolean {
  const { TERM = '', LC_ALL, LC_CTYPE, LANG } = environment;
  const locale = LC_ALL || LC_CTYPE || LANG || localeIfUnset;
  return ascii ?? (/^(?:linux|vt\d+|ansi|cons25)\b/.test(TERM) || !/utf-?8/i.test(locale));
}
