/** Copying inside tmux. A test program takes the place of tmux and records its input. */
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openProgram } from './terminal.js';

test('c copies the page to the tmux buffer when the dashboard runs inside tmux', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-copy-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // The fake behaves like an old tmux release, which rejects the option -w.
  writeFileSync(path.join(folder, 'tmux'), `#!/bin/sh\n[ "$*" = "load-buffer -" ] && cat > ${folder}/buffer\n`);
  chmodSync(path.join(folder, 'tmux'), 0o755);
  const env = { TMUX: `${folder}/socket,1,0`, PATH: `${folder}:${process.env.PATH}` };
  const terminal = openProgram(['duel', '--sim'], { columns: 100, rows: 30 }, env);
  onTestFinished(() => terminal.close());
  await terminal.until(/duel · simulation/);
  terminal.press('ic');
  await terminal.until(/Copied this page to tmux/);
  expect(readFileSync(path.join(folder, 'buffer'), 'utf8')).toContain('seed');
  expect(terminal.written()).not.toContain('\u001b]52;');
});
