/** The base-36 numbers used in commands and answers. */
import { expect, test } from 'vitest';
import { lastParsedNumber, parseBase36Until, formatBase36 } from '../../../src/paxos/encoding/base-36.js';

const numbers = [0, 1, 35, 36, 1_295, 1_296, 1_297, 46_655, 46_656, 0x7fff_ffff, 0x8000_0000, 0xffff_ffff];

test.each(numbers)('%i is formatted like toString(36), and parsed back', (number) => {
  const text = number.toString(36);
  expect(formatBase36(number)).toBe(text);
  expect(parseBase36Until(58, `x${text}:rest`, 1)).toBe(number);
  expect(lastParsedNumber.end).toBe(1 + text.length);
});

test.each(['', ':', 'a', 'A:', '-1:', ' 1:', '1.:', '123456789:', '12é:'])(
  '"%s" is not a valid number followed by a colon',
  (text) => {
    expect(parseBase36Until(58, text, 0)).toBeNaN();
  },
);
