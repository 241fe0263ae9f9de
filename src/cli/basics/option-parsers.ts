/**
 * Parsers for option values, shared by several commands. On bad input, a parser throws an error that says what was
 * expected.
 */
import { InvalidArgumentError } from 'commander';
import { parseRatioText } from './ratio.js';

export const wholeNumberParser =
  (min: number, max: number) =>
  (text: string): number => {
    if (/^\d{1,10}$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`expected a whole number from ${min} to ${max}`);
  };

export function parseSeconds(text: string): number {
  if (/^\d{1,6}(?:\.\d{1,3})?$/.test(text) && Number(text) > 0) return Number(text);
  throw new InvalidArgumentError('expected a number of seconds, such as 10 or 0.5, below a million');
}

export function parseRatio(text: string): number {
  const ratio = parseRatioText(text);
  if (ratio !== null) return ratio;
  throw new InvalidArgumentError('expected a percentage such as 5%, or a fraction such as 0.05');
}

/** Parses "RUNNING/TOTAL" acceptors: "2/5" starts 2 out of 5. The total defaults to 3. */
export function parseAcceptors(text: string): { readonly running: number; readonly max: number } {
  const [, running, max = '3'] = /^(\d{1,2})(?:\/(\d{1,2}))?$/.exec(text) ?? [];
  const acceptors = { running: Number(running ?? Number.NaN), max: Number(max) };
  if (acceptors.running <= acceptors.max && acceptors.max > 0) return acceptors;
  throw new InvalidArgumentError('expected a value such as "2" (2 of 3 acceptors run) or "4/5" (4 of 5 run)');
}
