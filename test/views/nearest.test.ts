import { expect, test } from 'vitest';
import { didYouMean } from '../../src/views/words/nearest.js';

test.each([
  ['name', ''],
  ['pase', '; did you mean pace?'],
  ['rnu2', '; did you mean run2?'],
  ['titel', '; did you mean title?'],
])('a short word gets a suggestion only if it is one edit away: %s', (word, suggestion) => {
  expect(didYouMean(word, ['pace', 'run2', 'title'])).toBe(suggestion);
});
