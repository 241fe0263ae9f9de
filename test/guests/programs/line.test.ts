/** Distinguishes messages from other lines that a hosted program prints. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseProgramLine } from '../../../src/guests/programs/line.js';

const isKnown = (name: string): boolean => name === 'n0';
const message = '{"src":"n0","dest":"c1","body":{"type":"read_ok","value":1.0}}';

test('the text of a body is kept verbatim if the body is the last field', () => {
  const body = '{"type":"read_ok","value":1.0}';
  expect(parseProgramLine(message, isKnown)).toMatchObject({ ok: true, src: 'n0', dest: 'c1', text: body });
  const first = `{"body":${body},"src":"n0","dest":"c1"}`;
  // If other fields follow the body, it is serialised again.
  expect(parseProgramLine(first, isKnown)).toMatchObject({ ok: true, text: '{"type":"read_ok","value":1}' });
  const nested = '{"src":"n0","dest":"c1","body":{"type":"x","body":{"body":2}}}';
  expect(parseProgramLine(nested, isKnown)).toMatchObject({ ok: true, text: '{"type":"x","body":{"body":2}}' });
});

test.each([
  ['hello', 'not JSON'],
  ['[1]', 'not a JSON object'],
  [message + message, 'two messages in one line, perhaps because two threads printed at the same time'],
  [`{"a":"}{\\""}}{"b`, 'not JSON'],
  ['{"src":"n0","body":{}}', 'no "dest"'],
  ['{"src":"n0","dest":"c1","body":"x"}', 'the field "body" is not a JSON object'],
  ['{"dest":"c1","body":{}}', 'no "src"'],
  ['{"src":"n7","dest":"c1","body":{}}', 'the field "src" is "n7", but no node or client has that name'],
])('%s is not a message: %s', (text, problem) => {
  expect(parseProgramLine(text, isKnown)).toEqual({ ok: false, problem });
});

test.each([
  [1_000, { ok: true }],
  [1_001, { ok: false, problem: 'nested more than 1,000 deep' }],
])('a line that is nested %i deep', (depth, parsed) => {
  const list = `${'['.repeat(depth - 2)}${']'.repeat(depth - 2)}`;
  const line = `{"body":{"text":"\\"${'['.repeat(2_000)}","list":${list}},"src":"n0","dest":"c1"}`;
  expect(parseProgramLine(line, isKnown)).toMatchObject(parsed);
});

test('no JSON is taken for other text', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.constantFrom('', ' ', '\t'), (value, space) => {
      const line = `${space}${JSON.stringify(value, null, space).replaceAll('\n', ' ')}${space}`;
      expect(parseProgramLine(line, isKnown)).not.toMatchObject({ problem: 'not JSON' });
    }),
  );
});
