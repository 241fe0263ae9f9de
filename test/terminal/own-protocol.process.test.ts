/** A protocol file in a real terminal: on real processes, in the simulator, by hand, and along recorded steps. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { lockText } from '../protocols/own/lock.js';
import { openProgram, type Terminal } from './terminal.js';

describe.each([[[]], [['--sim']]])('examples/raft.mjs %j', (words) => {
  let terminal: Terminal;
  beforeAll(() => {
    terminal = openProgram(['examples/raft.mjs', '--pace', 'fast', ...words], { columns: 120, rows: 40 });
  });
  afterAll(() => terminal.close());

  test('the cards show the state of each node, and the cells its decisions', async () => {
    await terminal.until(/SAFE[\s\S]* LEADER /);
    await terminal.until(/term \d+ +votedFor \d/);
    await terminal.until(/(?:put a \d .*get a[\s\S]*){3}/);
  });

  test('with a node killed, a typed request is followed to its answer', async () => {
    terminal.press('X');
    await terminal.until(/n0 ━+ killed/);
    terminal.press('p');
    await terminal.until(/^ Ask:/m);
    terminal.press('get b\r');
    await terminal.until(/"get b" is answered: "nothing"/);
  });

  test('the node restarts from what it saved, and catches up', async () => {
    terminal.press('r');
    await terminal.until(/3 of 3 nodes up/);
    await terminal.until(/SAFE[\s\S]*(?:│ .*get b[\s\S]*){2}/);
    terminal.press('\r');
    await terminal.until(/Node n0[\s\S]*incarnation +2[\s\S]*slot \d+: get b/);
  });
});

const [right, down] = ['\x1b[C', '\x1b[B'];

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true, maxRetries: 5 }));

function open(...words: readonly string[]): Terminal {
  // The dashboard saves a run with a violation in the temporary folder.
  const terminal = openProgram(words, { columns: 80, rows: 24 }, { TMPDIR: folder });
  onTestFinished(() => terminal.close());
  return terminal;
}

test('play opens a protocol file in a pause', async () => {
  const terminal = open('play', 'examples/raft.mjs');
  await terminal.until(/PAUSED[\s\S]*asks "put a 1"/);
  terminal.press(right);
  await terminal.untilNot(/asks "put a 1"/);
});

test('the steps of a failure lead to it, can be left, and are taken again with the mended file', async () => {
  const [file, recording] = [join(folder, 'lock.mjs'), join(folder, 'lock.ndjson')];
  writeFileSync(file, lockText('wrong'));
  expect(await open('sim', file, '--seed', '1', '--shrink', '--record', recording).exited).toBe(1);

  const terminal = open(file, '--steps', recording);
  await terminal.until(/step 0 of 6/);
  terminal.press(right.repeat(6));
  await terminal.until(/VIOLATED[\s\S]*culprit ╯[\s\S]*step 6 of 6/);
  terminal.press(`${down}X`);
  await terminal.until(/n0 is killed\. You have left the steps/);
  writeFileSync(file, lockText('mended'));
  terminal.press('Sy');
  await terminal.until(/no failure is left \(lock\.ndjson\) ─+ step 0 of 6/);
  terminal.press('E');
  await terminal.until(/All 6 steps were replayed, and the violation is gone/);
  terminal.press('q');
  expect(await terminal.exited).toBe(0);
});
