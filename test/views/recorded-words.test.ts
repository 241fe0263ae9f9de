/**
 * Command results and reasons for ignoring a message are stored data that must not change. Users are shown plainer
 * words for them.
 */
import { expect, test } from 'vitest';
import { parseMembershipChange } from '../../src/protocols/log/core/membership/membership.js';
import { startApp } from '../../src/protocols/log/core/state-machine.js';
import {
  failureReason,
  plainIgnoredReason,
  plainMembershipProblem,
  plainResult,
} from '../../src/views/words/recorded-words.js';

test.each([
  ['members', 'expected node numbers, as in "members remove 2"'],
  ['members add x', 'cannot add "x": expected a node number below 100'],
  ['members remove x', 'cannot remove "x": expected a node number below 100'],
  ['members quorums 2', 'expected two quorum sizes'],
])('the mistake in %s is explained', (operation, words) => {
  const parsed = parseMembershipChange(operation);
  expect(parsed.ok ? '' : plainMembershipProblem(parsed.reason)).toContain(words);
});

test('quorum sizes are shown with their phases', () => {
  expect(plainResult('not done: quorums 1+2 need not meet among 3 members')).toBe(
    'not done: the quorum sizes 1 (phase 1) and 2 (phase 2) are too small for 3 members. ' +
      'The quorums of the two phases must overlap, so the sizes must add up to more than 3',
  );
});

test.each(['kv', 'bank', 'register'] as const)('the list of operations of %s is marked as expected', (app) => {
  expect(plainResult(startApp(app, null).execute('nonsense'))).toMatch(/^not understood; expected one of: /);
});

test('the number of a refused read is named as a request', () => {
  expect(plainIgnoredReason('read 4: "put A 9" is not a read')).toBe(
    'request 4 is marked as read-only, but its command "put A 9" is not a read',
  );
});

test.each([
  ['a saved state has no field at character 3 of 9', 'is damaged at character 3 of 9'],
  ['a saved bank holds 9 where 10 was expected', 'of the bank app is damaged. The accounts add up to 9 instead of 10'],
  [
    'a saved register has 2 fields where one was expected',
    'holds 2 values, but the app of this cluster (register) stores only one value',
  ],
])('an unreadable snapshot is explained: %s', (recorded, shown) => {
  expect(plainIgnoredReason(`a snapshot that cannot be read: ${recorded}`)).toBe(`the received snapshot ${shown}`);
});

test('an invalid list of members is reported without its raw text', () => {
  expect(plainIgnoredReason('a snapshot that cannot be read: this is no membership: 16 2+2 0:0')).toBe(
    'the received snapshot has an invalid list of members',
  );
});

test.each([
  ['ok', null],
  ['no: Ann is not open', 'Ann is not open'],
  ['not done: nobody would be left', 'the cluster would have no members left'],
])('the reason for a failure is taken from the result "%s"', (result, reason) => {
  expect(failureReason(result)).toBe(reason);
});

test('other texts stay as they are', () => {
  for (const result of ['ok', 'not done: node 2 is a member already']) expect(plainResult(result)).toBe(result);
  expect(plainIgnoredReason('the operation is empty')).toBe('the operation is empty');
});

test('an answer of one character is shown in the singular, though its stored text is not', () => {
  expect(plainResult('ok, 1 characters')).toBe('ok, 1 character');
  expect(plainResult('ok, 2 characters')).toBe('ok, 2 characters');
});
