/** Recognizes values that were printed or saved in a wrong format, such as b'1' for 1, and gives advice. */
import { formatList } from '../../../views/words/words.js';
import type { ValueFile } from './checks.js';

// The patterns have xx* for x+, which overflows the stack on a line of megabytes if V8 does not optimise it.

/** Frequent mistakes in printed lines, each with advice. The first pattern that matches is used. */
const outputMistakePatterns: readonly (readonly [RegExp, string])[] = [
  [/^b(?:'(.*)'|"(.*)")\r?$/, 'which is a Python bytes object. Make your learner print value.decode() instead'],
  [/^(?:'(.*)'|"(.*)")\r?$/, 'with quotes around the value. Make your learner print the value without quotes'],
  [/^([^\r]*)\r$/, 'with a Windows line ending (\\r\\n). Make your learner end each line with just \\n'],
  [/^\s*(\S\S*)\s*$/, 'with spaces around the value. Make your learner print the value without spaces'],
  [
    /(?:^|\s)(\S\S*)\s*$/,
    'with extra text next to the value. Make your learner print only values on standard output, ' +
      'and everything else on standard error',
  ],
];

/** Returns advice if the line is a submitted value in a wrong format, such as b'1' for 1. Otherwise returns null. */
export function outputMistakeAdvice(line: string, isSubmitted: (value: string) => boolean): string | null {
  for (const [pattern, advice] of outputMistakePatterns) {
    const [, first, second] = pattern.exec(line) ?? [];
    const value = first ?? second;
    if (value !== undefined && value !== line && isSubmitted(value)) return advice;
  }
  return null;
}

type FormatProblem = {
  readonly appliesTo: (values: readonly string[]) => boolean;
  /** `first` is the first of the files that have the problem. */
  readonly describe: (names: string, isOne: boolean, first: ValueFile) => string;
};

const mostValuesMatch = (values: readonly string[], pattern: RegExp): boolean =>
  values.filter((value) => pattern.test(value)).length > values.length / 2;

/** Values are bytes, so the pattern spells out the no-break space of UTF-8. */
const isOnlySpaces = (value: string): boolean => /^[ \t][ \t]*\r?$/.test(value.replaceAll('\u00c2\u00a0', ' '));

const formatProblems: readonly FormatProblem[] = [
  {
    appliesTo: (values) => values.some((value) => value.endsWith('\r')),
    describe: (names, isOne) =>
      `${names} ${isOne ? 'has' : 'have'} Windows line endings, so each value ends in \\r. ` +
      'End each line with just \\n',
  },
  {
    appliesTo: ([first = '']) => first.startsWith('\u00ef\u00bb\u00bf'),
    describe: (names, isOne) =>
      `${names} ${isOne ? 'begins' : 'begin'} with an invisible byte-order mark (BOM), which ` +
      'becomes part of the first value. Save as UTF-8 without BOM',
  },
  {
    appliesTo: ([first = '']) => /^(?:\u00ff\u00fe|\u00fe\u00ff)/.test(first),
    describe: (names, isOne) =>
      `${names} ${isOne ? 'is' : 'are'} encoded in UTF-16. Save as UTF-8 or plain ASCII instead`,
  },
  {
    appliesTo: (values) => values.includes(''),
    describe: (names, isOne) =>
      `${names} ${isOne ? 'has' : 'have'} a blank line, which counts as the value "". ` +
      'Remove it, or make your nodes treat it like any other value',
  },
  {
    appliesTo: (values) => values.some(isOnlySpaces),
    describe: (names, isOne, { name, values }) =>
      `${names} ${isOne ? 'has' : 'have'} a line of only spaces ` +
      `(line ${values.findIndex(isOnlySpaces) + 1} of ${name}), which counts as a value. ` +
      'Remove it, or make your nodes treat it like any other value',
  },
  {
    appliesTo: (values) => mostValuesMatch(values, /^b(?:'.*'|".*")\r?$/),
    describe: (names, isOne) =>
      `${names} ${isOne ? 'has' : 'have'} lines such as b'1' instead of 1. ` +
      'In Python, print value.decode() to get the plain value',
  },
  {
    appliesTo: (values) => mostValuesMatch(values, /^(?:'.*'|".*")\r?$/),
    describe: (names, isOne) =>
      `${names} ${isOne ? 'has' : 'have'} quotes around the values. Print the values without quotes`,
  },
  {
    appliesTo: (values) => mostValuesMatch(values, /^\s|[ \t]\r?$/),
    describe: (names, isOne) =>
      `${names} ${isOne ? 'has' : 'have'} spaces around the values. Print the values without spaces`,
  },
];

/**
 * Describes formatting problems that affect some files but not all, such as Windows line endings. Such problems make
 * equal values look different.
 */
export function fileFormatDifferences(files: readonly ValueFile[]): readonly string[] {
  const filled = files.filter(({ values }) => values.length > 0);
  return formatProblems.flatMap(({ appliesTo, describe }) => {
    const odd = filled.filter(({ values }) => appliesTo(values));
    const [first] = odd;
    if (first === undefined || odd.length === filled.length) return [];
    return [describe(formatList(odd.map(({ name }) => name)), odd.length === 1, first)];
  });
}
