/** Exact JSON: integers beyond 2^53 are parsed and written without rounding. */
import { expect, test } from 'vitest';
import { stringifyExactJson, parseExactJson } from '../../src/schema/exact-json.js';

test.each([
  '{"id":9007199254740993,"ids":[-18446744073709551615,7,1.5]}',
  '["9007199254740993","a \\"12345678901234567\\" b",-1234567890123456789]',
  '{"a":123456789012345678901234567890}',
])('%s survives a round trip', (text) => {
  expect(stringifyExactJson(parseExactJson(text))).toBe(text);
});

test('numbers that JavaScript represents exactly are parsed as numbers', () => {
  expect(parseExactJson('[9007199254740991, 0.1250000000000000000, 1e21, "12345678901234567890"]')).toEqual([
    9007199254740991,
    0.125,
    1e21,
    '12345678901234567890',
  ]);
});

test('long integers that differ by one stay different', () => {
  expect(parseExactJson('9007199254740992')).not.toBe(parseExactJson('9007199254740993'));
});

test.each(['x', '\\"'])('a long integer is found behind a string of 20 million times %s', { tags: 'slow' }, (part) => {
  const parsed = parseExactJson(`["${part.repeat(2e7)}",9007199254740993]`) as readonly unknown[];
  expect(stringifyExactJson(parsed[1])).toBe('9007199254740993');
});
