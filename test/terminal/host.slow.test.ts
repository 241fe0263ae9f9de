/** The dashboard for hosted programs, in a real terminal. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { seededRandom } from '../../src/faults/random.js';
import { processesWith, untilNothingLeft } from '../cli/program.js';
import { until } from '../waiting.js';
import { testSeed } from '../seeds.js';
import { openProgram } from './terminal.js';
import { lacks } from '../needs.js';

const course = fileURLToPath(new URL('../../course', import.meta.url));
const store = fileURLToPath(new URL('../guests/fixtures/kv.mjs', import.meta.url));

test('a hosted program is killed, restarted, sent a request, and ends with the dashboard', async () => {
  const words = ['host', '--bin', store, '--node-count', '3', '--rate', '20'];
  const terminal = openProgram(words, { columns: 100, rows: 40 });
  try {
    await terminal.until(/NODES[\s\S]*┏ n0 [\s\S]*answered \d+ of \d+/);
    terminal.press('1');
    await terminal.until(/n0 .*\d+ of \d+/);
    terminal.press('X');
    await terminal.until(/x n0 +killed/);
    await terminal.untilNot(/no faults/);
    terminal.press('r');
    await terminal.until(/── n0 restarts ──/);
    await terminal.until(/n0 restarts with its saved/); // If this notice came later, it would replace the next one.
    terminal.press('p');
    await terminal.until(/read KEY; write KEY VALUE; cas KEY FROM TO/);
    terminal.press('write film Barbie\r');
    await terminal.until(/Asked: write film Barbie\./);
    terminal.press(':partition n0 | n1 n2\r');
    await terminal.until(/n1 .*side 2 of 2/);
    terminal.press('B');
    await terminal.until(/The program restarts with an empty folder/);
    expect(terminal.screen().join('\n')).not.toMatch(/lying disk|crash point/);
    terminal.press('\u001b');
    await terminal.until(/n1 .*side 2 of 2/);
    terminal.press('-');
    await terminal.until(/external programs use their own timers/);
    terminal.press('q');
    await terminal.until(/End 3 processes and quit\?/);
    terminal.press('y');
    expect(await terminal.exited).toBe(0);
  } finally {
    await terminal.close();
  }
});

test.skipIf(lacks('a private network'))(
  'course programs are shown with their checks, killed, cut off and given a typed value',
  async () => {
    const words = ['host', '--course', course, '--values', '100', '--rate', '10', '--settle', '0.5'];
    const terminal = openProgram(words, { columns: 120, rows: 44 });
    try {
      await terminal.until(/LEARNERS[\s\S]*learned \d+/);
      terminal.press('1');
      await terminal.until(/l1 +up .*\d+ learned/);
      await terminal.until(/same order +OK +\d+ lines identical at l1 and l2/);
      terminal.press(':kill a3\r');
      await terminal.until(/x ?a3 +killed/);
      terminal.press(':restart a3\r');
      await terminal.until(/a3 +up/);
      terminal.press(':cut l2 -> p1\r');
      await terminal.until(/cut/);
      terminal.press('p');
      await terminal.until(/A new client will start and submit this line/);
      terminal.press('by hand\r');
      await terminal.until(/c3 +up .*1 given/);
      await terminal.until(/LEARNED 201 of 201/);
      terminal.press('q');
      await terminal.until(/End \d+ processes and quit\?/);
      terminal.press('y');
      expect(await terminal.exited).toBe(0);
    } finally {
      await terminal.close();
    }
  },
);

test('the error of a program that fails to start stays on the screen', async () => {
  const terminal = openProgram(['host', '--bin', 'false', '--node-count', '1'], { columns: 100, rows: 30 });
  try {
    await terminal.until(/stopped: n0 ended with code 1 before it answered the "init" message/);
  } finally {
    await terminal.close();
  }
});

const misfit = fileURLToPath(new URL('../guests/fixtures/misfit.mjs', import.meta.url));

test.skipIf(lacks('Linux'))(
  'killing the dashboard at any time leaves no hosted program or child process running',
  async () => {
    const random = seededRandom(testSeed(1));
    for (let round = 0; round < 2; round++) {
      const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-killed-'));
      const words = ['host', '--bin', misfit, '-w', 'echo', '--node-count', '3', '--', 'forks'];
      const terminal = openProgram(words, { columns: 80, rows: 24 }, { TMPDIR: folder });
      // There are 12 processes: three programs with two children each, the dashboard and two guards. The dashboard is
      // killed while the others start, or afterwards.
      const there = random.between(3, 12);
      const seen = () => processesWith(`TMPDIR=${folder}`);
      await until(() => seen().length >= there, { wanted: `${there} processes`, seen, everyMs: 1 });
      await terminal.close();
      await untilNothingLeft(folder);
    }
  },
);
