/** Files and standard input are read only up to their limit. */
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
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

async function linesOf(chunks: Iterable<string>): Promise<string[]> {
  async function* bytes() {
    for (const chunk of chunks) yield Buffer.from(chunk, 'latin1');
  }
  const lines: string[] = [];
  for await (const line of readLines(bytes(), 4)) lines.push(line);
  return lines;
}

test('lines lose their byte-order mark and their endings, wherever the chunks end', async () => {
  expect(await linesOf(['\xef\xbb', '\xbfabcd\r', '\n\xc3', '\xb6\rc'])).toEqual(['abcd', 'ö', 'c']);
});

test('a line without an end is cut, and ends the input', async () => {
  function* endless() {
    for (;;) yield 'abc';
  }
  expect(await linesOf(endless())).toEqual(['abcabc']);
});
