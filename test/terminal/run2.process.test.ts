/** `run2` in a real terminal, from the home screen back to the shell. `test:long` adds a large terminal. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isLong } from '../seeds.js';
import type { Terminal } from './terminal.js';
import { expectRestored, openProgram } from './terminal.js';

const up = '\u001b[A';
const sizes = [
  { columns: 80, rows: 24 },
  { columns: 160, rows: 48 },
].slice(0, isLong ? 2 : 1);

let terminal: Terminal;

describe.each(sizes)('run2 at $columns x $rows', (size) => {
  beforeAll(async () => {
    terminal = openProgram([], size);
    await terminal.until(/quit .*help/);
  });
  afterAll(() => terminal.close());

  describe('starts', startsAndDecides);
  describe('handles keys', obeysKeys);
  describe('resizes and quits', () => fitsAndEnds(size));
});

function startsAndDecides(): void {
  test('the home screen lists the presets, each with a description', async () => {
    await terminal.until(/\[Run\][\s\S]*Enter open/);
    const text = terminal.screen().join('\n');
    for (const name of ['run', 'run2', 'run3', 'multicast', 'replicas']) {
      expect(text).toMatch(new RegExp(` ${name} +\\S`));
    }
  });

  test('Enter starts the selected preset, and every node comes up', async () => {
    terminal.press('/run2\r\r');
    await terminal.until(/3 of 3 acceptors up/);
    for (const label of ['p0', 'a3', 'l10', 'c18']) expect(terminal.screen().join('\n')).toContain(label);
    await terminal.until(/\[0 Cluster\][\s\S]*ACCEPTORS/);
    terminal.press('1');
  });

  test('+ makes the pace faster during the election', async () => {
    terminal.press('+');
    await terminal.until(/4x slow motion/);
  });

  test('the cluster elects a leader and decides, and all learners and clients learn the value', async () => {
    await terminal.until(/E l10/);
    await terminal.until(/DECIDED \d+ .* all (?:learners and clients )?know/);
    await terminal.until(/ SAFE /);
  });

  test('three keys typed fast move the selection by three', async () => {
    terminal.press('jjj');
    await terminal.until(/^› *a3/m);
    terminal.press(`j${up}`);
    await terminal.until(/^› *a3/m);
  });
}

function obeysKeys(): void {
  test('X kills the selected acceptor, and the screen shows it as killed', async () => {
    terminal.press('X');
    await terminal.until(/^›x a3 +acceptor\?? +killed/m);
    await terminal.until(/2 of 3 acceptors up/);
  });

  test('r restarts the acceptor from its disk', async () => {
    terminal.press('r');
    await terminal.until(/^› {2}a3 +acceptor\?? +up/m);
    await terminal.until(/3 of 3 acceptors up/);
  });

  test('z pauses the acceptor, and a second z resumes it', async () => {
    terminal.press('z');
    await terminal.until(/^›z a3 +acceptor\?? +paused/m);
    terminal.press('z');
    await terminal.until(/^› {2}a3 +acceptor\?? +up/m);
  });

  test('loss is set for the node and for all links', async () => {
    terminal.press('l20%\r');
    await terminal.until(/^› {2}a3 .*loss 20%/m);
    terminal.press('L0.1\r');
    await terminal.until(/loss 10 %.* \((?:press )?B\)/);
    terminal.press('L30\r');
    await terminal.until(/loss 30 %.* \((?:press )?B\)/);
    terminal.press('L200\r');
    await terminal.until(/A loss must be from 0 to 100/);
    terminal.press('\u001b');
    await terminal.untilNot(/Loss on all links:/);
    terminal.press('L0\r');
    await terminal.untilNot(/loss \d+ %.* \((?:press )?B\)/);
  });

  test('the next decree is undecided until a value is proposed and decided', async () => {
    terminal.press('d');
    await terminal.until(/decree 1/);
    terminal.press('p99 p1\r');
    await terminal.until(/DECIDED 99|99 is not chosen: /);
  });

  test('the help lists the keys, and typing filters it', async () => {
    terminal.press('?');
    await terminal.until(/\[Help\]/);
    terminal.press('empty disk');
    await terminal.untilNot(/search the event log/);
    await terminal.until(/R +restart the selected node with an empty disk/);
    terminal.press('\u001b');
    await terminal.untilNot(/\[Help\]/);
  });
}

function fitsAndEnds({ columns, rows }: { readonly columns: number; readonly rows: number }): void {
  test('the screen is drawn correctly after each resize', async () => {
    terminal.resize(100, 30);
    await terminal.until(/^ +SAFE +run2 [\s\S]*Messages[\s\S]*\n.* help$/);
    terminal.resize(30, 8);
    await terminal.until(/^Too small: 30x8, needs 40x10\.\s*$/);
    terminal.resize(columns, rows);
    await terminal.until(/^ +SAFE +run2 [\s\S]*\n› {2}a3 [\s\S]*\n.* help$/);
    expect(terminal.screen().filter((row) => /^ +SAFE +run2 /.test(row)).length).toBe(1);
  });

  test('q asks for confirmation, the default is No, and y quits and restores the terminal', async () => {
    terminal.press('q');
    await terminal.until(/y\/N +End 19 processes and quit\?/);
    terminal.press('\r');
    await terminal.untilNot(/End 19 processes/);
    terminal.press('q');
    await terminal.until(/End 19 processes and quit\?/);
    terminal.press('y');
    expect(await terminal.exited).toBe(0);
    expectRestored(terminal);
  });
}
