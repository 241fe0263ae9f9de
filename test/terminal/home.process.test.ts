/** The home screen in a real terminal: every kind of entry is opened and left. `test:long` uses three sizes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { run } from '../cli/program.js';
import { isLong } from '../seeds.js';
import { expectRestored, openInShell, openProgram, type Terminal } from './terminal.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-home-'));
const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 36 },
  { columns: 160, rows: 48 },
].slice(0, isLong ? 3 : 1);
let terminal: Terminal;

beforeAll(async () => {
  const file = path.join(folder, 'kept.ndjson');
  expect((await run('sim', 'run3', '--seed', '1', '--record', file)).code).toBe(0);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Opens an entry by searching for words that match only this entry. */
function open(words: string): void {
  terminal.press(`/\u0015${words}\r`);
}

async function isHome(): Promise<void> {
  await terminal.until(/ paxos-tui {2}[\s\S]*Enter open/);
}

describe.each(sizes)('at $columns x $rows', (size) => {
  beforeAll(async () => {
    terminal = openInShell(`cd ${folder} && PAXOS_TUI; echo "left with $?"; read _`, size);
    await terminal.until(/\[Run\][\s\S]*› run3 +four clients/);
    terminal.press('b');
    await terminal.until(/\[Break\][\s\S]*Broken single-decree Paxos +\d+/);
  });
  afterAll(() => terminal.close());

  test('a case opens in the playground, and P returns to the home screen', async () => {
    open('Case 2: a promise reports a value');
    await terminal.until(/play case-2[\s\S]*next › Amy submits/);
    terminal.press('P');
    await isHome();
  });

  test('t starts the tour, and a lists the questions', async () => {
    terminal.press('t');
    await terminal.until(/Tour 1/);
    terminal.press('P');
    await isHome();
    terminal.press('a');
    await terminal.until(/\[Ask\][\s\S]*› +What is Paxos for/);
  });

  test('s runs a preset as a simulation', async () => {
    terminal.press('/run3\t');
    await terminal.until(/› run3[\s\S]*s simulate/);
    terminal.press('s');
    await terminal.until(/run3 · simulation\b/);
    terminal.press('P');
    await terminal.until(/y\/N +End this simulation/);
    terminal.press('y');
    await isHome();
  });

  test('a broken version opens with its bug, ends with its violation, and P returns to the home screen', async () => {
    open('forgets-promise');
    await terminal.until(/Bug: an acceptor/);
    terminal.press('E');
    await terminal.until(/VIOLATED agreement/);
    terminal.press('P');
    await isHome();
  });

  test('a scenario of friends opens in the playground, and a log scenario as a recording', async () => {
    open('duels-end-by-backing-off');
    await terminal.until(/SAFE .* play duels-end-by-backing-off/);
    terminal.press('P');
    await isHome();
    open('a-new-leader-fills-holes-with-no-ops');
    await terminal.until(/a-new-leader-fills-holes-with-no-ops · (?:replay · )? event \d+ of/);
    terminal.press('P');
    await isHome();
  });

  test('a recording of this folder is opened', async () => {
    terminal.press('/kept.ndjson');
    await terminal.until(/› run3, today.* Recordings/);
    terminal.press('\r');
    await terminal.until(/kept\.ndjson · replay/);
    terminal.press('P');
    await isHome();
  });

  test('an unknown name shows a one-sentence error on the home screen', async () => {
    terminal.press(':gallery forgets-promises\r');
    await terminal.until(/there is no broken version named "forgets-promises"; did you mean\s+forgets-promise\?/);
    terminal.press('q');
    await terminal.until(/left with 0/);
    expectRestored(terminal);
  });
});

test('attach finds a running cluster, which survives the detach, and is listed until it ends', async () => {
  const env = { TMPDIR: folder };
  const size = { columns: 100, rows: 30 };
  const first = openProgram(['run', '--pace', 'full'], size, env);
  try {
    await first.until(/DECIDED 210/);
    terminal = openProgram(['attach'], size, env);
    await terminal.until(/DECIDED 210/);
    terminal.press('P');
    await terminal.until(/Running now +run /);
    await first.until(/1 of 1 acceptor up/);
    await first.close();
    await terminal.untilNot(/Running now/);
    terminal.press('q');
    expect(await terminal.exited).toBe(0);
  } finally {
    await terminal.close();
    await first.close();
  }
});
