import { expect, test } from 'vitest';
import { memberChangeIncompleteText } from '../../../../src/views/words/words.js';

test('a member that leaves must keep running until the new members have the log', () => {
  expect(memberChangeIncompleteText(['r2'], ['r3'])).toBe(
    'cannot complete the membership change yet. A quorum of the new members must first have the whole log ' +
      '(not yet confirmed by r3). Until the change is complete, the old member r2 must keep running',
  );
});

test('a replica that is added again with a new disk has no old member to keep running', () => {
  expect(memberChangeIncompleteText(['r2'], ['r1', 'r2'])).toBe(
    'cannot complete the membership change yet. A quorum of the new members must first have the whole log ' +
      '(not yet confirmed by r1 and r2)',
  );
});
