/**
 * The playground in a real terminal: an example scenario is played to its end, undone, continued freely and saved, and
 * the terminal is restored.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { createMachine } from '../../src/protocols/machines.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { expectRestored, openInShell, openProgram, type Terminal } from './terminal.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
const open: Terminal[] = [];
afterAll(async () => {
  for (const terminal of open) await terminal.close();
  rmSync(folder, { recursive: true });
});

function opened(terminal: Terminal): Terminal {
  open.push(terminal);
  return terminal;
}

describe.each([
  { columns: 80, rows: 24 },
  { columns: 160, rows: 48 },
])('case-1 at $columns x $rows', (size) => {
  const terminal = opened(openInShell(`cd ${folder} && PAXOS_TUI play case-1; echo "left with $?"; read _`, size));
  const name = `played-${size.columns}.txt`;
  const header = () => terminal.screen().slice(0, 2).join();

  test('is played step by step to the end', async () => {
    await terminal.until(/next › Amy submits "Oppenheimer"/);
    terminal.press('\r');
    await terminal.until(/Amy picks ballot 1\.Amy/);
    terminal.press(' '.repeat(10));
    await terminal.until(/CHOSEN forever/);
    await terminal.until(/CHOSEN Oppenheimer .* nobody knows/);
    terminal.press(' '.repeat(19));
    await terminal.until(/The scenario ends here/, () => /all (?:learners and clients )?know/.test(header()));
  });

  test('is undone by several steps, and then continued freely', async () => {
    terminal.press('uuuuuuuu');
    await terminal.until(/next › Eva receives "promise" from Cal/);
    terminal.press('\t\tGx');
    await terminal.until(/Eva crashes/);
    terminal.press('r');
    await terminal.until(/Eva restarts\. The disk still holds the promise for ballot 1\.Eva/);
    terminal.resize(100, 30);
    await terminal.until(/^ +SAFE +· play case-1\b[\s\S]* help$/);
    terminal.resize(size.columns, size.rows);
    terminal.press('p');
    await terminal.until(/Enter proposes Barbie/);
    terminal.press('\r');
    await terminal.until(/Eva picks ballot 2\.Eva/);
  });

  test('is saved as a scenario that replays, and never overwrites a file', async () => {
    terminal.press(`\u0013\u0015${name}\r`);
    await terminal.until(new RegExp(`Saved \\d+ commands to [\\s\\S]*${name}`));
    terminal.press(`\u0013\u0015${name}\r`);
    await terminal.until(/the\s+file\s+already\s+exists/);
    const text = readFileSync(path.join(folder, name), 'utf8');
    expect(text).toContain('propose Eva value=Barbie\n----\n');
    expect(replayScenario(text, createMachine)).toMatchObject({ ok: true, text });
  });

  test('quits without a question once it is saved, and restores the terminal', async () => {
    terminal.press('q');
    await terminal.until(/left with 0/);
    expectRestored(terminal);
  });
});

test('ctrl-c quits at once, even with unsaved moves and an open question', async () => {
  const terminal = opened(openProgram(['play', '--names', 'Ann,Bob,Cleo'], { columns: 80, rows: 24 }));
  await terminal.until(/Ann, Bob and Cleo are the acceptors/);
  terminal.press('p');
  await terminal.until(/Ann proposes:/);
  terminal.press('\r');
  await terminal.until(/Ann picks ballot 1\.Ann/);
  terminal.press('q');
  await terminal.until(/Quit without saving your moves\?/);
  terminal.press('\u0003');
  expect(await terminal.exited).toBe(130);
  expectRestored(terminal);
});
