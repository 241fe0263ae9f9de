/** The sentences about a program that cannot be started, or does not answer `init`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { initFailureOf, nothingPrinted } from '../../../src/guests/programs/init.js';
import { startCommandOf } from '../../../src/guests/programs/program-file.js';
import type { Program, ProgramExit } from '../../../src/guests/programs/program.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

function script(name: string, text: string, mode: number): string {
  const file = path.join(folder, name);
  writeFileSync(file, text, { mode });
  return file;
}

const silentProgram = {
  startFailure: null,
  output: { lastErrorLine: () => '' },
  unfinishedLine: { text: () => '' },
  bufferedOutputHint: () => '',
} as unknown as Program;

const reasonOf = (command: string, incarnation: number, outcome: ProgramExit | 'late'): string =>
  initFailureOf({ bin: command, command }, { ...nothingPrinted, name: 'n0', incarnation }, silentProgram, outcome)
    .reason;

test('silence is blamed on a buffer only at the first start', () => {
  expect(reasonOf('python3', 1, 'late')).toContain('stuck in a buffer');
  expect(reasonOf('python3', 2, 'late')).toBe(
    'n0 did not answer the "init" message within 10 s. It answered at its first start, but printed nothing now. ' +
      'Check how it recovers from its files',
  );
});

test('a byte-order mark before #! is named, and not taken for a missing line or permission', () => {
  const text = '\ufeff#!/bin/sh\n';
  const exit = { code: 2, signal: null };
  const executable = script('marked', text, 0o755);
  expect(startCommandOf(executable)).toMatchObject({ command: executable });
  expect(reasonOf(executable, 1, exit)).toMatch(/byte-order mark, which hides its #! line: .* without a BOM$/);
  expect(startCommandOf(script('unpacked', text, 0o644))).toMatch(/unpacked: the file begins with a byte-order mark/);
  expect(reasonOf(script('bare', '\ufeffimport sys\n', 0o755), 1, exit)).toContain('add a first line');
});

test('Windows line endings are named before a missing permission, which is harmless without them', () => {
  expect(startCommandOf(script('windows', '#!/bin/sh\r\n', 0o644))).toContain('Windows line endings');
});
