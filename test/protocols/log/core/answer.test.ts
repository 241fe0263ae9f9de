/** The text formats of answers, commands and saved fields: round trips and invalid input. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { commandsOf, formatCommand, formatAnswer, answersOf } from '../../../../src/paxos/encoding/command.js';
import { formatField, parseFields } from '../../../../src/paxos/encoding/base-36.js';

test('an answer is formatted as sequence number, length and result', () => {
  const text = formatAnswer(36, 'ok') + formatAnswer(7, 'it is "3:4:x"');
  expect(text).toBe('10:2:ok7:d:it is "3:4:x"');
  expect(answersOf(text)).toEqual([
    { sequence: 36, result: 'ok' },
    { sequence: 7, result: 'it is "3:4:x"' },
  ]);
});

const text = fc.string({ unit: fc.constantFrom('0', 'a', ':', '.', ' ', 'é', '\ud83d') });
const number = fc.integer({ min: 1, max: 0xffff_ffff });

test('answers, commands and saved fields survive a round trip', async () => {
  const answers = fc.array(fc.record({ sequence: number, result: text }));
  await fc.assert(
    fc.property(answers, (some) => {
      expect(answersOf(some.map(({ sequence, result }) => formatAnswer(sequence, result)).join(''))).toEqual(some);
    }),
  );
  const command = fc
    .record({ session: number, sequence: number, acknowledgedUpTo: number, operation: text })
    .filter(({ sequence, acknowledgedUpTo }) => acknowledgedUpTo < sequence);
  await fc.assert(
    fc.property(fc.array(command), (some) => {
      expect(commandsOf(some.map(formatCommand).join(''))).toEqual(some);
    }),
  );
  await fc.assert(
    fc.property(fc.array(text), (fields) => {
      expect(parseFields(fields.map(formatField).join(''))).toEqual(fields);
    }),
  );
});

const garbage = fc.string({ unit: fc.constantFrom('0', '1', 'z', ':', '.', '-', '+', ' ', 'A', 'é') });

test('answersOf() never throws, and the answers that it parses survive a round trip', async () => {
  await fc.assert(
    fc.property(garbage, (text) => {
      const answers = answersOf(text);
      if (answers === null) return;
      const written = answers.map(({ sequence, result }) => formatAnswer(sequence, result)).join('');
      expect(answersOf(written)).toEqual(answers);
    }),
    { numRuns: 1000 },
  );
});

test.each([
  ['a missing colon after the length', '1:2'],
  ['a truncated result', '1:3:ok'],
  ['a missing sequence number', ':2:ok'],
  ['a number with a sign', '-1:2:ok'],
  ['a number of nine digits', '000000001:2:ok'],
  ['a length that is not a number', '1:!:ok'],
])('answersOf() returns null for %s', (_what, text) => {
  expect(answersOf(text)).toBeNull();
});
