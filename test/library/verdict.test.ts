/** The verdict as the library returns it. */
import { expect, test } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import { toVerdict } from '../../src/library/verdict.js';

test('an unknown verdict does not hold, and gives its reason', () => {
  const verdict = toVerdict({ ...createJudge().verdict(), state: 'unknown', unknown: ['a step is missing'] }, String);
  const progress = { state: 'not judged', text: 'a step is missing' };
  expect(verdict).toEqual({ holds: false, text: 'unknown: a step is missing', violations: [], progress });
});
