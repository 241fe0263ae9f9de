/** A run outlives the folder in which it was started. What cannot work then says why, and ends nothing. */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openInShell, type Terminal } from './terminal.js';

/** Runs the command in a new folder that has copies of these files. */
function openInLab(command: string, files: readonly string[] = []) {
  const parent = realpathSync(mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-')));
  const lab = path.join(parent, 'lab');
  const renamed = path.join(parent, 'renamed');
  mkdirSync(lab);
  for (const file of files) cpSync(file, path.join(lab, path.basename(file)), { recursive: true });
  const terminal = openInShell(`cd ${lab}; ${command}`, { columns: 200, rows: 30 });
  onTestFinished(async () => {
    await terminal.close();
    rmSync(parent, { recursive: true });
  });
  const rename = (): void => renameSync(lab, renamed);
  return { terminal, renamed, rename, remove: () => rmSync(lab, { recursive: true }) };
}

async function press(terminal: Terminal, keys: string, answer: RegExp): Promise<void> {
  terminal.press(keys);
  await terminal.until(answer);
}

async function killAndRestart(terminal: Terminal, answer: RegExp): Promise<void> {
  await press(terminal, 'X', /is killed/);
  await press(terminal, 'r', answer);
}

async function startAgain(terminal: Terminal, answer: RegExp): Promise<void> {
  await press(terminal, 'S', /again\?/);
  await press(terminal, 'y', answer);
}

test('after a rename, a node restarts, a file is saved under the new name, and the run starts again', async () => {
  const { terminal, renamed, rename } = openInLab('exec PAXOS_TUI ./run.yaml --pace full', ['presets/run.yaml']);
  await terminal.until(/DECIDED 210/);
  rename();
  await killAndRestart(terminal, /p0 finds on its disk/);
  await press(terminal, ':record kept.ndjson\r', /Saved .*renamed.kept\.ndjson/);
  expect(readdirSync(renamed)).toContain('kept.ndjson');
  await startAgain(terminal, /^(?![\s\S]*is killed)[\s\S]*DECIDED 210/);
});

test('after a deletion, a node restarts, and what needs the folder says that it is gone', async () => {
  const { terminal, remove } = openInLab('exec PAXOS_TUI ./run.yaml --pace full', ['presets/run.yaml']);
  await terminal.until(/DECIDED 210/);
  remove();
  await killAndRestart(terminal, /p0 finds on its disk/);
  await press(terminal, ':record kept.ndjson\r', /kept\.ndjson was not saved: the working folder has been deleted/);
  await startAgain(terminal, /run\.yaml: there is no such file, since the working folder has been deleted/);
  await terminal.until(/1 of 1 acceptor up/);
});

test("a node whose code has moved is not restarted, and S finds the user's file", { tags: 'slow' }, async () => {
  const { terminal, rename } = openInLab('exec PAXOS_TUI raft.mjs', ['examples/raft.mjs']);
  await terminal.until(/3 of 3 nodes up/);
  rename();
  await killAndRestart(terminal, /n0 cannot be restarted: .*lab.raft\.mjs has been moved or deleted/);
  await startAgain(terminal, /^(?![\s\S]*is killed)[\s\S]*3 of 3 nodes up/);
});

test('a program inside the renamed folder restarts its nodes, and keeps its run', { tags: 'slow' }, async () => {
  const command = `exec ${process.execPath} dist/main.js run --pace full`;
  const { terminal, rename } = openInLab(command, ['dist', 'presets', 'package.json']);
  await terminal.until(/DECIDED 210/);
  rename();
  await killAndRestart(terminal, /p0 finds on its disk/);
  await startAgain(terminal, /paxos-tui's own folder has been moved or deleted/);
  await terminal.until(/1 of 1 acceptor up/);
});

test.each(['run', 'run --headless'])('"%s" in a deleted folder says so', async (words) => {
  const { terminal } = openInLab(`rmdir ../lab; PAXOS_TUI ${words}; echo code $?; read _`);
  await terminal.until(/the working folder has been deleted; change to another one with cd\ncode 2/);
});
