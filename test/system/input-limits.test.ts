/** Files and standard input are read only up to their limit. */
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, test } from 'vitest';
import { readLines } from '../../src/system/input-lines.js';
import { fileBytesMax, readUserBytes, readUserFile } from '../../src/system/user-file.js';
import { requireUserModule } from '../../src/system/user-module.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('a file may be exactly as large as its limit', () => {
  const file = path.join(folder, 'full.txt');
  writeFileSync(file, 'x'.repeat(2048));
  expect(readUserFile(file, 2048)).toMatchObject({ ok: true, text: 'x'.repeat(2048) });
  expect(readUserFile(file, 1024)).toMatchObject({
    reason: 'this file is too large (2048 bytes); the limit is 1 KiB',
    beginning: 'x'.repeat(1024),
  });
  expect(readUserBytes('/dev/zero', 1024)).toMatchObject({ reason: 'this file is too large; the limit is 1 KiB' });
});

test('a device or a huge file is not loaded as a module', () => {
  const file = path.join(folder, 'huge.cjs');
  writeFileSync(file, '');
  truncateSync(file, fileBytesMax.module + 1);
  expect(() => requireUserModule(file, () => {})).toThrow('the limit is 64 MiB');
  expect(() => requireUserModule('/dev/null', () => {})).toThrow('is not a file');
});

/** Returns the text of each line, or the kind of its problem in brackets. */
async function linesOf(chunks: Iterable<Buffer>): Promise<string[]> {
  const lines: string[] = [];
  for await (const line of readLines(Readable.from(chunks), 4))
    lines.push(line.kind === 'text' ? line.text : `(${line.kind})`);
  return lines;
}

const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const text = 'abcd\r\nö\r\r漢字漢字\n😀\ufffd';
const linesOfText = ['abcd', 'ö', '', '漢字漢字', '😀\ufffd'];

test.each([
  ['UTF-8', Buffer.from(text), linesOfText],
  ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${text}\r`), linesOfText],
  ['UTF-16 with a byte-order mark', utf16(`\ufeff${text}\r\n`), linesOfText],
  ['big-endian UTF-16 with a byte-order mark', utf16(`\ufeff${text}`).swap16(), linesOfText],
  ['two files with byte-order marks', Buffer.from('\ufeffa\n\ufeffabcd\n'), ['a', 'abcd']],
  ['Windows-1252', latin1('a\ncaf\xe9\nb'), ['a', '(undecodable)', 'b']],
  ['UTF-8 that ends within a character', latin1('a\n\xc3'), ['a', '(undecodable)']],
  ['UTF-16 that ends within a unit', utf16('\ufeffa\nbc').subarray(0, -1), ['a', '(undecodable)']],
  ['UTF-16 with half a pair', utf16('\ufeff\ud83d\nb'), ['(undecodable)', 'b']],
  ['a long line', latin1('a\nabcde\n'), ['a', '(too-long)']],
  ['one byte', latin1('a'), ['a']],
  ['nothing', latin1(''), []],
])('piped input gives the same lines wherever its chunks end: %s', async (_, bytes, lines) => {
  for (let cut = 0; cut <= bytes.length; cut++)
    expect(await linesOf([bytes.subarray(0, cut), bytes.subarray(cut)])).toEqual(lines);
  expect(await linesOf(Array.from(bytes, (byte) => Buffer.of(byte)))).toEqual(lines);
});

test('a line without an end is too long, and ends the input', async () => {
  function* endless() {
    for (;;) yield latin1('abc');
  }
  expect(await linesOf(endless())).toEqual(['(too-long)']);
});
