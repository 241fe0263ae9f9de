/** The text file of a chat log: its content after lines are appended or repeated, or the file is rewritten. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type ChatFile, openChatFile } from '../../../src/node/storage/chat-file.js';
import { nodeId } from '../../../src/paxos/ballot.js';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'paxos-tui-chat-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const fail = (error: Error): never => {
  throw error;
};
const open = (): ChatFile => openChatFile({ folder: join(folder, 'logs'), node: nodeId(2), fail });
const text = (): string => readFileSync(join(folder, 'logs', 'learner2.txt'), 'utf8');

test('the folder is created, and lines are appended', () => {
  const log = open();
  expect(text()).toBe('');
  log.write(0, ['one', 'zwei ä']);
  log.write(2, []);
  log.write(2, ['three']);
  expect(text()).toBe('one\nzwei ä\nthree\n');
});

test('writing at an earlier line number replaces all lines from there on', () => {
  const log = open();
  log.write(0, ['one', 'zwei ä', 'three', 'four']);
  log.write(2, ['3']);
  log.write(3, ['4']);
  expect(text()).toBe('one\nzwei ä\n3\n4\n');
  log.write(0, ['new']);
  expect(text()).toBe('new\n');
});

test('a restart begins with an empty file', () => {
  open().write(0, ['one', 'two']);
  const log = open();
  expect(text()).toBe('');
  log.write(0, ['one']);
  expect(text()).toBe('one\n');
});

test('a gap in the line numbers throws an internal error with both numbers', () => {
  expect(() => open().write(1, ['two'])).toThrow('line 1 after 0 lines');
});

test('a folder that cannot be created is reported in one sentence', () => {
  writeFileSync(join(folder, 'logs'), 'a file in its place');
  expect(open).toThrow(/^the chat log .*learner2\.txt cannot be written: /);
});
