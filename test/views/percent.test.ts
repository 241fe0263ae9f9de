/** A share that is neither 0 nor 100 % is never shown as one of them. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { formatRatio, parseRatio, ratioCommandText } from '../../src/faults/grammar/fault-grammar.js';
import { formatShare } from '../../src/views/words/percent.js';

test.each([
  ['0', '0 %'],
  ['0.00000001%', '0.0001 %'],
  ['0.01%', '0.01 %'],
  ['0.05%', '0.1 %'],
  ['28.94%', '28.9 %'],
  ['99.99%', '99.99 %'],
  ['99.9999999%', '99.9999 %'],
  ['100%', '100 %'],
])('a loss of %s is shown as %s', (typed, shown) => {
  expect(formatRatio(parseRatio(typed) ?? Number.NaN)).toBe(shown);
});

test.each([
  [1e-9, '0.0001%'],
  [0.289, '28.9%'],
  [1 - 1e-9, '99.9999%'],
])('the ratio %d of a preset is written as %s', (ratio, text) => {
  expect(ratioCommandText(ratio)).toBe(text);
});

test.each([
  [0, '0 %'],
  [0.004, '<1 %'],
  [0.01, '1 %'],
  [29 / 200, '15 %'],
  [0.99, '99 %'],
  [0.996, '>99 %'],
  [1, '100 %'],
])('a measured share of %d is shown as %s', (share, shown) => {
  expect(formatShare(share)).toBe(shown);
});

test('no other file rounds a percentage', () => {
  const rounding = /Math\.(?:round|floor)\(+100 \*|\(100 \* \w+\)\.toFixed|Math\.(?:round|floor)\([^}\n]*\} ?%/;
  const files = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((file) => /\.tsx?$/.test(file));
  const rounders = files.filter((file) => rounding.test(readFileSync(`src/${file}`, 'utf8')));
  expect(rounders).toEqual(['views/words/percent.ts']);
});
