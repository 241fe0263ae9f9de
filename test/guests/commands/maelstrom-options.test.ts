/** The names of consistency models that a command line of Maelstrom may contain. */
import { expect, test, vi } from 'vitest';
import { parseConsistencyModels } from '../../../src/guests/commands/maelstrom-options.js';

test.each([
  ['read-committed,serializable', 'serializable', 0],
  ['repeatable-read', 'serializable', 0],
  ['monotonic-atomic-view', 'read-committed', 1],
  ['strong-session-snapshot-isolation, strict-serializable', 'strict-serializable', 0],
])('%s is checked as %s, with %i notices', (text, model, noticeCount) => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  try {
    expect(parseConsistencyModels(text)).toBe(model);
    expect(write).toHaveBeenCalledTimes(noticeCount);
  } finally {
    write.mockRestore();
  }
});

test('an unknown model is refused', () => {
  expect(() => parseConsistencyModels('serializable,eventual')).toThrow('expected one or more of');
});
