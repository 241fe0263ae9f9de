/** Which messages a step's words name, if they are not the message's own words. */
import { expect, test } from 'vitest';
import type { InFlight } from '../../../src/guests/hunt/cluster-state.js';
import { hasNamedFields } from '../../../src/guests/hunt/named-fields.js';
import { hostedMessageParts, hostedMessageWords } from '../../../src/views/words/json-words.js';

function isNamed(body: object, words: string): boolean {
  const text = JSON.stringify(body);
  const { type } = hostedMessageParts(text);
  return hasNamedFields({ type, words: hostedMessageWords(text), envelope: { text } } as InFlight, words);
}

const accept = { type: 'accept', ballot: 10, value: 2, vote: { at: [1, 'n0'], value: 3 }, note: 'a", value 9' };

test.each([
  ['accept value 2, ballot 10', true],
  ['accept value 2,ballot 10', true],
  ['accept ballot 10', true],
  ['accept', true],
  ['accept vote {"value":3,"at":[1,"n0"]}, value 2', true],
  ['accept note "a\\", value 9", ballot 10', true],
  ['accept value 2, ballot 1', false],
  ['accept value "2"', false],
  ['accept value 3', false],
  ['accept value 9', false],
  ['accept value 2, round 10', false],
  ['accept value two', false],
  ['accepted value 2', false],
  ['', false],
])('"%s" names an accept: %s', (words, expected) => {
  expect(isNamed(accept, words)).toBe(expected);
});

test.each([
  ['a field that is called like the type', { type: 'vote', vote: 1 }, { type: 'vote', vote: 2 }],
  ['no type', { value: 1 }, { value: 2 }],
  ['words that are cut', { type: 'log', log: 'x'.repeat(400) }, { type: 'log', log: 'y'.repeat(400) }],
])('a message with %s is found in another order', (_, fields, otherFields) => {
  const words = hostedMessageWords(JSON.stringify({ ballot: 10, ...fields }));
  const bodies = [
    { ...fields, ballot: 10 },
    { ...fields, ballot: 11 },
    { ...otherFields, ballot: 10 },
  ];
  expect(bodies.map((body) => isNamed(body, words))).toEqual([true, false, false]);
});
