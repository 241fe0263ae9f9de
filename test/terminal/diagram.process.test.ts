/**
 * The diagram in a real terminal, for a running simulation and for its recording. It must match what `export` prints.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { run } from '../cli/program.js';
import { expectRestored, openProgram } from './terminal.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const file = path.join(folder, 'run3.ndjson');

test('5 draws a live run, and keys lead from a row to its event, its explanation and back', async () => {
  const terminal = openProgram(['run3', '--sim', '--seed', '1', '--pace', 'full'], { columns: 80, rows: 24 });
  onTestFinished(() => terminal.close());
  await terminal.until(/\? help/);
  terminal.press('5');
  await terminal.until(/all (?:learners and clients )?know[\s\S]*\[5 Diagram\][\s\S]* is CHOSEN: /);
  expect(terminal.screen().filter((row) => /^│\d:\d\d\.\d{3} .*[►◄]/.test(row)).length).toBeGreaterThan(2);
  terminal.press('/CHOSEN\rn');
  await terminal.until(/ Event \d+ [\s\S]*y why/);
  terminal.press('\r');
  await terminal.until(/event \d+ of \d+/);
  terminal.press('E');
  await terminal.until(/event (\d+) of \1 at \S+ \(s: resume\)/);
  terminal.press('ky');
  await terminal.until(/\[Why /);
  terminal.press('\u001b');
  await terminal.until(/\[5 Diagram\]/);
  terminal.press('5');
  await terminal.until(/\[0 Cluster\]/);
  terminal.press('q');
  expect(await terminal.exited).toBe(0);
  expectRestored(terminal);
});

test('the diagram of a recording matches the output of export', async () => {
  expect((await run('sim', 'run3', '--seed', '1', '--record', file)).code).toBe(0);
  const { stdout } = await run('export', file, '--as', 'text', '--width', '118', '--no-ascii');
  const terminal = openProgram(['replay', file], { columns: 120, rows: 60 });
  onTestFinished(() => terminal.close());
  await terminal.until(/the simulation is over/);
  terminal.press('5');
  const drawn = (): readonly string[] =>
    terminal
      .screen()
      .map((row) => row.slice(1, -1).trimEnd().replace(/^0:0/, '   '))
      .filter((row) => /^(?: {9}| +\d+\.\d{3} )[│●◄◁✕░┊═─]/.test(row));
  const isPrinted = (): boolean => drawn().length > 20 && stdout.includes(drawn().join('\n'));
  await terminal.until(/\[5 Diagram\][\s\S]*the simulation is over/, isPrinted);
  expect(drawn().join('\n')).toMatch(/ is CHOSEN: /);
});
