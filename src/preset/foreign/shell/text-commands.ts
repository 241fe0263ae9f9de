/** Commands whose result follows from their arguments alone: `echo`, `printf`, `seq`, `expr`, `sleep` and `test`. */
import { evaluate } from './arithmetic.js';
import { isListedTest, listed } from './subset.js';
import { unescaped } from './syntax.js';
import { checkedWord, isKnown, numberRange, unknownText } from './words.js';

/** What each command prints. */
export const printers: ReadonlyMap<string, (words: readonly string[]) => string> = new Map([
  ['echo', echo],
  ['printf', printf],
  ['seq', seq],
  ['expr', (words) => `${evaluate(words.join(' '), { read: () => unknownText, write() {} }) ?? unknownText}\n`],
]);

/** Whether we print exactly what bash would. */
export function isListedOutput([name, ...words]: readonly string[]): boolean {
  const [first = '', ...values] = words;
  if (name === 'echo')
    return (
      !words.some((word) => /^-[nE]*e[neE]*$/.test(word)) ||
      words.every((word) => listed.escapes.test(word) && !/^-\w*E/.test(word))
    );
  if (name !== 'printf') return true;
  const isCounted = /%-?\d/.test(first);
  const isListedValue = (value: string): boolean => listed.countable.test(value) && !/^-/.test(value);
  return listed.escapes.test(first) && listed.format.test(first) && (!isCounted || values.every(isListedValue));
}

function echo(words: readonly string[]): string {
  const first = words.findIndex((word) => !/^-[neE]+$/.test(word));
  const flags = (first < 0 ? words : words.slice(0, first)).join('');
  const text = first < 0 ? '' : words.slice(first).join(' ');
  return (flags.includes('e') ? unescaped(text) : text) + (flags.includes('n') ? '' : '\n');
}

function printf(words: readonly string[]): string {
  const [format = '', ...values] = words[0] === '--' ? words.slice(1) : words;
  let text = '';
  let next = 0;
  const fill = (_: string, flag: string, width: string, kind: string): string => {
    if (kind === '%') return '%';
    const value = values[next++] ?? '';
    if (!'sdib'.includes(kind) || ('di'.includes(kind) && !/^(?:-?[1-9]\d{0,14}|0|)$/.test(value))) return unknownText;
    const shown = kind === 'b' ? unescaped(value) : kind === 's' ? value : value || '0';
    return flag === '-' ? shown.padEnd(Number(width)) : shown.padStart(Number(width), flag === '0' ? '0' : ' ');
  };
  do text += checkedWord(unescaped(format).replaceAll(/%([-0]?)(\d{0,3})(.)/g, fill));
  while (next > 0 && next < values.length);
  return text;
}

function seq(words: readonly string[]): string {
  if (words.length === 0 || words.length > 3 || !words.every((word) => /^-?\d{1,15}$/.test(word))) return unknownText;
  const numbers = words.map(Number);
  const [from = 1, step = 1] = numbers.slice(0, -1);
  if (step === 0) return unknownText;
  return numberRange(from, step, numbers.at(-1) ?? 0)
    .map((each) => `${each}\n`)
    .join('');
}

/** Reads a time as `sleep` and `timeout` do: `5`, `.5` or `2m`. Returns NaN for anything else. */
export function millisecondsOf(word: string): number {
  const [, number, unit = ''] = /^(\d+\.?\d*|\.\d+)([smhd]?)$/.exec(word) ?? [];
  return Math.round(Number(number) * 1000 * ({ m: 60, h: 3_600, d: 86_400 }[unit] ?? 1));
}

/** Whether a command succeeded. Where only running it could tell, `isSure` is false and `holds` is a guess. */
export type Status = { readonly holds: boolean; readonly isSure: boolean };

export const sure = (holds: boolean): Status => ({ holds, isSure: true });
export const guessed = (holds: boolean): Status => ({ holds, isSure: false });
export const negated = ({ holds, isSure }: Status): Status => ({ holds: !holds, isSure });

export type TestContext = {
  exists(file: string, isFolder: boolean): Status;
  onOutside(): void;
  numberOf(word: string): number | null;
  /** In `[[ ]]`, the right side of a comparison is a pattern. */
  readonly hasPatterns: boolean;
};

const comparisons: ReadonlyMap<string, (a: number, b: number) => boolean> = new Map([
  ['-eq', (a, b) => a === b],
  ['-ne', (a, b) => a !== b],
  ['-lt', (a, b) => a < b],
  ['-le', (a, b) => a <= b],
  ['-gt', (a, b) => a > b],
  ['-ge', (a, b) => a >= b],
]);

export function testStatus(words: readonly string[], context: TestContext): Status {
  if (!isListedTest(words, context.hasPatterns ? 'double' : 'single')) context.onOutside();
  return statusOf(words, context);
}

function statusOf(words: readonly string[], context: TestContext): Status {
  if (words.includes('(') || words.length > 100) return guessed(true);
  const joint = [/^(?:-o|\|\|)$/, /^(?:-a|&&)$/]
    .map((pattern) => words.findIndex((word, at) => at > 0 && pattern.test(word)))
    .find((at) => at > 0);
  if (joint !== undefined) {
    const sides = [words.slice(0, joint), words.slice(joint + 1)].map((side) => statusOf(side, context));
    const decisive = /[o|]/.test(words[joint] ?? '');
    if (sides.some(({ holds, isSure }) => isSure && holds === decisive)) return sure(decisive);
    const holds = sides.some((side) => side.holds === decisive) === decisive;
    return { holds, isSure: sides.every(({ isSure }) => isSure) };
  }
  const [first = '', second = '', third = ''] = words;
  if (first === '!' && words.length > 1) return negated(statusOf(words.slice(1), context));
  if (words.length === 2 && /^-[efdrwxs]$/.test(first)) return context.exists(second, first === '-d');
  if (!words.every(isKnown)) return guessed(first !== '-z');
  if (words.length <= 1) return sure(first !== '');
  if (words.length === 2) return /^-[zn]$/.test(first) ? sure((second === '') === (first === '-z')) : guessed(true);
  if (/^(?:==?|!=)$/.test(second)) {
    const equal = context.hasPatterns ? matchesPattern(first, third) : sure(first === third);
    return second === '!=' ? negated(equal) : equal;
  }
  const compare = comparisons.get(second);
  if (compare === undefined) return guessed(true);
  const left = context.numberOf(first);
  const right = context.numberOf(third);
  if (left === null || right === null) context.onOutside();
  return sure(left !== null && right !== null && compare(left, right));
}

/** Matches a pattern of `case` or `[[ ]]`, such as `a*` or `[0-2]`. */
export function matchesPattern(text: string, pattern: string): Status {
  if (pattern === '*') return sure(true);
  // More stars could take the matcher a very long time.
  if (!isKnown(text + pattern) || pattern.split('*').length > 3) return guessed(false);
  const source = pattern.replaceAll(/\[[!^]?(?:0-9|a-z|A-Z|\d-\d|\w)+\]|\W/g, (part) =>
    part.length > 1 ? part.replace('[!', '[^') : ({ '*': '.*', '?': '.' }[part] ?? `\\${part}`),
  );
  const { holds, isSure } = matchesExpression(text, `^${source}$`);
  const isListed = listed.pattern.test(pattern) && (listed.countable.test(text) || !/[*?[]/.test(pattern));
  return { holds, isSure: isSure && isListed };
}

/** Matches a regular expression, as `pkill` does. One that could take very long, or is malformed, gives a guess. */
export function matchesExpression(text: string, source: string): Status {
  if (/\)[*+{]|\[:/.test(source) || source.split(/[*+?{]/).length > 4) return guessed(false);
  try {
    return sure(new RegExp(source.replaceAll(/\\[<>]/g, '\\b')).test(text));
  } catch {
    return guessed(false);
  }
}
