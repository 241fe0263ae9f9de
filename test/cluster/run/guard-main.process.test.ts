/** The guard for Windows needs only Node.js, so it is tested here too. scripts/try-program.mjs tries how it is started. */
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';

const guardPath = fileURLToPath(new URL('../../../dist/guard.cjs', import.meta.url));

test.each([
  { name: 'run-1', last: '', isRemoved: true, isRestored: true },
  { name: 'run-1', last: 'leave', isRemoved: true, isRestored: false },
  { name: 'run-1', last: 'done', isRemoved: false, isRestored: false },
  { name: 'by-hand', last: '', isRemoved: false, isRestored: true },
  { name: '../run-1', last: '', isRemoved: false, isRestored: true },
  { name: 'run-1/run-2', last: '', isRemoved: false, isRestored: true },
])('the folder $name, and then the line $last', async ({ name, last, isRemoved, isRestored }) => {
  const temporary = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(temporary, { recursive: true }));
  const runtimeFolder = join(temporary, 'with space');
  const folder = `${runtimeFolder}/${name}`;
  mkdirSync(folder, { recursive: true });
  const input = `folder ${folder}\n${last}\n`;
  const { stdout } = await execa(process.execPath, [guardPath, runtimeFolder, 'terminal'], { input });
  expect({ isRemoved: !existsSync(folder), isRestored: stdout.endsWith('\u001b[9999;1H\n\u001b[?1049l') }).toEqual({
    isRemoved,
    isRestored,
  });
});
