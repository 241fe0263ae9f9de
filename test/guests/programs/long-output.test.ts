/**
 * What is kept of long output. The lines of megabytes would take hours, or overflow the stack, in a pattern whose work
 * grows faster than the line.
 */
import { expect, test } from 'vitest';
import { fileFormatDifferences, outputMistakeAdvice } from '../../../src/guests/check/course/misprints.js';
import type { HostedEnvelope } from '../../../src/guests/clients/network.js';
import { parseProgramLine } from '../../../src/guests/programs/line.js';
import { createProgramOutput } from '../../../src/guests/programs/program-output.js';
import { messageInput, sendEffect } from '../../../src/guests/programs/trace-reports.js';
import { EarlyMessages } from '../../../src/guests/session/early-messages.js';
import { nodeId } from '../../../src/paxos/ballot.js';

const long = (part: string): string => part.repeat(2e6 / part.length);

test.each([
  ['one word', `${long('x')} y z`],
  ['spaces', `${long(' ')}x y`],
  ['dots and brackets', `${long('a.')}${long('(')}`],
  ['an open string', `{"a":1234567890123456,"${long('\\"')}`],
  ['digits', `{"a":${long('1')}.`],
  ['colour codes', long('\u001b[1')],
  ['colons', ` ${long('a:1')}x`],
])('a long line of %s is no message, no value, and is cut in the log', { tags: 'slow' }, (_, line) => {
  expect(parseProgramLine(line, () => true)).toEqual({ ok: false, problem: 'not JSON' });
  expect(outputMistakeAdvice(line, () => false)).toBeNull();
  const lengths: number[] = [];
  const print = (lines: readonly string[]) => lengths.push(...lines.map(({ length }) => length));
  createProgramOutput({ print, schedule: () => {} }).addLines([line]);
  expect(lengths).toEqual([2_003]);
});

test('a value of 20 million spaces is named as one', { tags: 'slow' }, () => {
  const files = [' '.repeat(2e7), '1'].map((value, place) => ({ name: `learn${place}`, values: [value] }));
  expect(fileFormatDifferences(files as never)[0]).toContain('learn0 has a line of only spaces');
});

const node = { node: nodeId(0), name: 'n0', incarnation: 1, sequence: 0 };
const recordedBodies = (body: object): readonly string[] =>
  [sendEffect(node, JSON.stringify(body)), messageInput(node, JSON.stringify(body))].map(
    (each) => (each as { message: { body: string } }).message.body,
  );

test('the trace has the whole of a message of 15 kB', () => {
  const body = { type: 'append', log: 'x'.repeat(15_000) };
  expect(recordedBodies(body).map((text) => JSON.parse(text))).toEqual([body, body]);
});

test.each([
  ['a string', { log: 'x'.repeat(20_000) }],
  ['a list', { log: Array(20_000).fill(1) }],
  ['a name', { ['x'.repeat(20_000)]: 1 }],
  ['many fields', Object.fromEntries(Array.from({ length: 5_000 }, (_, place) => [`key${place}`, place]))],
])('the trace shortens a message that is long by %s, and says so', (_, fields) => {
  for (const text of recordedBodies({ term: [3], ...fields, type: 'append', in_reply_to: 7 })) {
    expect(text.length).toBeLessThan(1_000);
    const note = expect.stringMatching(/^[\d,]+ characters$/);
    expect(JSON.parse(text)).toMatchObject({ type: 'append', term: [3], in_reply_to: 7, 'shortened from': note });
  }
});

test('at most 64 MiB wait for the answer to init', () => {
  const early = new EarlyMessages();
  const envelope = { text: 'x'.repeat(2 ** 20) } as HostedEnvelope;
  for (let count = 0; count < 70; count++) early.hold(envelope);
  expect(early.release().length).toBe(64);
});
