/** Finds the last error message in a hosted program's stderr, skipping stack traces. */
import { expect, test } from 'vitest';
import { createProgramOutput } from '../../../src/guests/programs/program-output.js';

const many = (line: (at: number) => string): readonly string[] => Array.from({ length: 30 }, (_, at) => line(at));

test.each([
  [
    'a custom exception in Ruby',
    ["custom.rb:3:in 'handle': n2 knows no neighbours yet (NoTopology)", "\tfrom custom.rb:4:in '<main>'"],
    "custom.rb:3:in 'handle': n2 knows no neighbours yet (NoTopology)",
  ],
  [
    'a long trace of Java',
    [
      'Exception in thread "main" NoTopology: n2 knows no neighbours yet',
      ...many((at) => `\tat Node.handle(Node.java:${at})`),
      '\t... 12 more',
    ],
    'Exception in thread "main" NoTopology: n2 knows no neighbours yet',
  ],
  [
    'something thrown in Node',
    [
      'node.js:3',
      "  throw new NoTopology('n2 knows no neighbours yet');",
      '  ^',
      '',
      'NoTopology: n2 knows no neighbours yet',
      ...many((at) => `    at handle (node.js:${at}:9)`),
      '',
      'Node.js v20.19.0',
    ],
    'NoTopology: n2 knows no neighbours yet',
  ],
  [
    'a panic of Go with all its goroutines',
    [
      'panic: n2 knows no neighbours yet',
      '',
      ...many((at) => `goroutine ${at} [running]:`).flatMap((head) => [
        head,
        'main.handle(0xc000012345)',
        '\t/tmp/node.go:9 +0x1d',
        'created by main.main',
      ]),
      'exit status 2',
    ],
    'panic: n2 knows no neighbours yet',
  ],
  ['plain lines without a stack trace', ['I begin', 'I have no configuration'], 'I have no configuration'],
])('lastErrorLine() returns the message, not a stack frame: %s', (_name, lines, words) => {
  const inOneGo = createProgramOutput({ print: () => {}, schedule: () => {} });
  inOneGo.addLines(lines);
  expect(inOneGo.lastErrorLine()).toBe(words);
  const lineByLine = createProgramOutput({ print: () => {}, schedule: () => {} });
  for (const line of lines) lineByLine.addLines([line]);
  expect(lineByLine.lastErrorLine()).toBe(words);
});

test('colour codes are removed from the log, and other control codes are left for escaping', () => {
  const printed: string[] = [];
  const output = createProgramOutput({ print: (lines) => printed.push(...lines), schedule: () => {} });
  output.addLines(['\u001b[2m12:00\u001b[0m \u001b[1;38;5;196mERROR\u001b[m no disk\u001b[K', '\u001b[2Jclear']);
  expect(printed).toEqual(['12:00 ERROR no disk', '\u001b[2Jclear']);
  expect(output.lastErrorLine()).toBe('12:00 ERROR no disk');
});
