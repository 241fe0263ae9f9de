/** What the dashboard and Ink use of `node:util`. */
export { default as stripVTControlCharacters } from 'strip-ansi';

export const types = { isNativeError: (value: unknown): boolean => value instanceof Error };

/** No error of a page has a number. */
export const getSystemErrorMap = (): ReadonlyMap<number, readonly [string, string]> => new Map();

/** Is only given a preset's settings, which are JSON. Another order of keys counts as a change, which does no harm. */
export const isDeepStrictEqual = (one: unknown, other: unknown): boolean =>
  JSON.stringify(one) === JSON.stringify(other);
