/** The waits of the tests themselves. */
import { expect, test } from 'vitest';
import { until, within } from './waiting.js';

test('a wait in vain says what it waited for, and the end of what it saw', async () => {
  const wait = { wanted: 'a leader', seen: () => `${'x'.repeat(9_000)} no quorum`, withinMs: 1 };
  const sentence = /^waited 0.001 s for a leader, and saw:\n…x{3990} no quorum$/;
  await expect(within(new Promise(() => {}), wait)).rejects.toThrow(sentence);
  await expect(until(() => false, wait)).rejects.toThrow(sentence);
});

test('a wait passes on the value or the error of its promise', async () => {
  const wait = { wanted: 'a value', seen: () => '' };
  expect(await within(Promise.resolve(7), wait)).toBe(7);
  await expect(within(Promise.reject(new Error('ended')), wait)).rejects.toThrow('ended');
});
