/** The output of the course's learner program: appending to the `--out` file, and writing to stdout. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import {
  createLearnedValueWriter,
  createStreamOutput,
  openLearnedValuesFile,
} from '../../../src/standalone/commands/course/learned-output.js';

let folder: string;
let file: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
  file = path.join(folder, 'learn1');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Opens the existing file as a learner does, and writes these values. Returns the reason of a refusal, or null. */
async function learn(...batches: readonly string[]): Promise<string | null> {
  let refusal: string | null = null;
  const opened = openLearnedValuesFile(file, (reason) => {
    refusal = reason.replace(folder, '');
  });
  if (!opened.ok) return opened.reason.replace(folder, '');
  for (const batch of batches) opened.output.write(Buffer.from(batch, 'latin1'));
  await opened.output.close();
  return refusal;
}
const held = (): string => readFileSync(file, 'latin1');

describe('a learner with --out continues at the end of the file', () => {
  test.each([
    ['that does not exist', null],
    ['that is empty', ''],
    ['with some of the values', '1\n22\n'],
    ['with one value and half of the next', '1\n2'],
    ['that was cut off in the first value', '1'],
    ['with all of the values', '1\n22\n\xff\r\n4\n'],
  ])('a file %s', async (_, before) => {
    if (before !== null) writeFileSync(file, before, 'latin1');
    expect(await learn('1\n', '22\n\xff\r\n', '4\n')).toBeNull();
    expect(held()).toBe('1\n22\n\xff\r\n4\n');
  });

  test('the file keeps its lines while the learner is still behind', async () => {
    writeFileSync(file, '1\n2\n3\n');
    expect(await learn('1\n')).toBeNull();
    expect(held()).toBe('1\n2\n3\n');
  });

  test('the file is not changed before the first value is learned', async () => {
    writeFileSync(file, 'my thesis');
    expect(await learn()).toBeNull();
    expect(held()).toBe('my thesis');
  });

  test('a file that was cut off is completed to 100,000 lines', async () => {
    const lines = Array.from({ length: 100_000 }, (_, index) => `${index}\n`);
    writeFileSync(file, `${lines.slice(0, 70_000).join('')}700`);
    expect(await learn(lines.slice(0, 40_000).join(''), lines.slice(40_000).join(''))).toBeNull();
    expect(held()).toBe(lines.join(''));
  });
});

describe('a file that this run did not write is left as it is', () => {
  test.each([
    ['another value', '1\n3\n', ['1\n2\n'], 'line 2 of /learn1 is "3", but this learner learned "2"'],
    [
      'another value, learned later',
      '1\n2\n3\n',
      ['1\n', '2\n4\n'],
      'line 3 of /learn1 is "3", but this learner learned "4"',
    ],
    ['a longer value', '1\n22\n', ['1\n2\n3\n'], 'line 2 of /learn1 is "22", but this learner learned "2"'],
    [
      'a text without a newline',
      'my thesis',
      ['1\n2\n'],
      'line 1 of /learn1 is "my thesis", but this learner learned "1"',
    ],
    [
      'an incomplete last line that is not the start of the next value',
      '1\n2\nnotes',
      ['1\n2\n', '3\n'],
      'line 3 of /learn1 is "notes", but this learner learned "3"',
    ],
    [
      'an incomplete last line that is longer than the next value',
      '1\n20',
      ['1\n', '2\n'],
      'line 2 of /learn1 is "20", but this learner learned "2"',
    ],
  ])('%s', async (_, before, learned, place) => {
    writeFileSync(file, before);
    expect(await learn(...learned)).toBe(
      `${place}. The file is probably from an earlier run; choose a new file with --out`,
    );
    expect(held()).toBe(before);
  });
});

test('--out refuses a file in a missing folder, and a path that is a folder', async () => {
  file = path.join(folder, 'nowhere', 'learn1');
  expect(await learn()).toBe('--out /nowhere/learn1: the folder does not exist');
  file = folder;
  expect(await learn()).toBe('--out : expected a file, found a folder');
});

describe('standard output', () => {
  test('has one line per value, with its bytes unchanged', () => {
    const written: Buffer[] = [];
    const hear = createLearnedValueWriter({ write: (bytes) => written.push(bytes) });
    hear([{ type: 'chat-log', from: 0, lines: ['1', '\u00ff\r'] }]);
    hear([{ type: 'chat-log', from: 2, lines: [] }]);
    hear([{ type: 'chat-log', from: 2, lines: [''] }]);
    expect(Buffer.concat(written).toString('latin1')).toBe('1\n\u00ff\r\n\n');
  });

  test('is buffered while nobody reads it, and then arrives complete and in order', async () => {
    const stream = new PassThrough({ highWaterMark: 1 });
    const output = createStreamOutput(stream);
    const lines = Array.from({ length: 9 }, (_, index) => `${index}${'x'.repeat(1024 * 1024)}\n`);
    for (const line of lines) {
      output.write(Buffer.from(line));
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(output.needsDrain).toBe(true);
    const read: Buffer[] = [];
    stream.on('data', (bytes: Buffer) => read.push(bytes));
    await output.close();
    expect(output.needsDrain).toBe(false);
    expect(Buffer.concat(read).toString() === lines.join('')).toBe(true);
  });

  test('does not block close() if it is never read', async () => {
    const output = createStreamOutput(new PassThrough({ highWaterMark: 1 }));
    output.write(Buffer.from('1\n'));
    output.write(Buffer.from('2\n'));
    await output.close();
  });
});
