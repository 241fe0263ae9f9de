/** The short and the long text for a message of a hosted program. */
import { expect, test } from 'vitest';
import { hostedMessageWords, shortHostedMessageWords } from '../../src/views/words/json-words.js';

test('a long message is truncated to 90 characters in the short text, but not in the long one', () => {
  const body = JSON.stringify({ type: 'merge', set: Array.from({ length: 200 }, (_, element) => element) });
  expect(shortHostedMessageWords(body)).toHaveLength(90);
  expect(shortHostedMessageWords(body)).toMatch(/^merge set \[0,1,2,.*\.\.\.$/);
  expect(hostedMessageWords(body).length).toBeGreaterThan(300);
  expect(shortHostedMessageWords('{"type": "add", "element": 3, "msg_id": 5}')).toBe('add element 3');
});
