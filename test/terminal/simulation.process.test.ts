/**
 * A simulation in a real terminal: stop, step, go back, explain, return, cause a fault, start again, and quit. Then its
 * recording is viewed.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Terminal } from './terminal.js';
import { expectRestored, openProgram } from './terminal.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-simulation-'));
const file = path.join(folder, 'trace.ndjson');
const size = { columns: 100, rows: 30 };

let terminal: Terminal;

/** Parses "event N of M" from the screen. */
function place(): { readonly event: number; readonly total: number } {
  const [, event, total] = /event (\d+) of (\d+)/.exec(terminal.screen().join('\n')) ?? [];
  return { event: Number(event), total: Number(total) };
}

/** Asserts a clean exit. The process may exit before the emulator has processed its last output. */
async function expectLeft(): Promise<void> {
  expect(await terminal.exited).toBe(0);
  await terminal.until(/^/, () => terminal.emulator.buffer.active.type === 'normal');
  expectRestored(terminal);
}

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('run2 --sim --seed 6', () => {
  beforeAll(async () => {
    terminal = openProgram(['run2', '--sim', '--seed', '6', '--pace', 'full', '--record', file], size);
    await terminal.until(/DECIDED \d+ .* all (?:learners and clients )?know/);
  });
  afterAll(() => terminal.close());

  test('the header shows "simulation", the seed and the virtual time', () => {
    expect(terminal.screen()[0]).toMatch(/run2 · simulation, seed 6 .*3 of 3 acceptors up .*\d:\d\d\.\d{3}/);
  });

  test('s stops its clock', async () => {
    terminal.press('s');
    await terminal.until(/event (\d+) of \1 at \d:\d\d\.\d{3} \(s: resume\)/);
  });

  test('keys go back to past events, X is refused there, and E returns to the newest event', async () => {
    terminal.press('{');
    await terminal.until(/event \d+ of \d+ at .* \(E: go to the present\)/, () => place().event < place().total);
    terminal.press(':event 60\r');
    await terminal.until(/event 60 of \d+/);
    await terminal.until(/ OPEN /);
    terminal.press(',,,');
    await terminal.until(/event 57 of/);
    terminal.press('.');
    await terminal.until(/event 58 of/);
    terminal.press('X');
    await terminal.until(/You are viewing the past \(event 58\), which cannot be changed\. Press A to rerun/);
    terminal.press('E');
    await terminal.until(/event (\d+) of \1 at \S+ \(s: resume\)/);
    await terminal.until(/DECIDED \d+ .* all (?:learners and clients )?know/);
  });

  test('y shows the certificate of the selected node', async () => {
    terminal.press('y');
    await terminal.until(
      /Why \d+ was chosen in decree 0, as of event \d+[\s\S]*was chosen in decree 0 \(one instance of Paxos\) at \d/,
    );
    terminal.press('\u001b');
    await terminal.untilNot(/Why \d+ was chosen/);
  });

  test('. advances the simulation by one event', async () => {
    terminal.press('d');
    await terminal.until(/decree 1/);
    const { total } = place();
    terminal.press('.');
    await terminal.until(new RegExp(`event ${total + 1} of `));
    terminal.press('..');
    await terminal.until(new RegExp(`event ${total + 3} of `));
    terminal.press('E');
    await terminal.until(/\(s: resume\)/);
  });

  test('X kills a node while the clock is stopped, and s resumes from there', async () => {
    terminal.press('X');
    await terminal.until(/┏ p0 (?:\d+\.p0 )?━+ killed ┓/);
    terminal.press('s');
    await terminal.untilNot(/\(s: resume\)/);
    await terminal.until(/3 of 3 acceptors up · p0 down/);
  });

  test('A branches at a past event, and V compares the branches and switches between them', async () => {
    terminal.press(':event 60\r');
    await terminal.until(/event 60 of \d+/);
    terminal.press('A');
    await terminal.until(/event (6\d) of \1 at \S+ \(s: resume\)/);
    terminal.press('X');
    await terminal.until(/p0 (?:\d+\.p0 )?\S+ killed/);
    terminal.press('s');
    await terminal.until(/· branch [\s\S]*DECIDED \d+/);
    terminal.press('V');
    await terminal.until(
      /split at event 6\d [\s\S]*Original run \(press V to switch\) +│ Branch \(shown\)[\s\S]*p0 is killed \(SIGKILL\)/,
    );
    terminal.press('V');
    await terminal.until(/event (\d{3,}) of \1 at \S+ \(s: resume\)[\s\S]*Switched to the original run/);
  });

  test('S starts it again from the same seed, after a question', async () => {
    terminal.press('S');
    await terminal.until(/y\/N +End this simulation/);
    terminal.press('y');
    await terminal.until(/simulation, seed 6 .*3 of 3 acceptors up/);
    await terminal.until(/DECIDED \d+ .* all (?:learners and clients )?know/);
  });

  test('q quits at once and restores the terminal', async () => {
    terminal.press('q');
    await expectLeft();
  });
});

describe('its recording', () => {
  beforeAll(async () => {
    terminal = openProgram(['replay', file], size);
    await terminal.until(/the run was ended/); // Going back needs the whole recording, so wait until it is read.
  });
  afterAll(() => terminal.close());

  test('is navigated with the same keys', async () => {
    terminal.press('<');
    await terminal.until(/event \d+ of \d+.* \(E: go to the end\)/);
    terminal.press(':event 1\r');
    await terminal.until(/event 1 of \d+ \(E: go to the end\)/);
    terminal.press('}');
    await terminal.until(/event \d{2,} of/);
    terminal.press('E');
    await terminal.untilNot(/E: go to/);
    terminal.press('q');
    await expectLeft();
  });
});

test('a click may arrive together with a key that changes the layout', async ({ onTestFinished }) => {
  terminal = openProgram(['run2', '--sim', '--pace', 'full'], { columns: 70, rows: 24 });
  onTestFinished(() => terminal.close());
  await terminal.until(/DECIDED/);
  terminal.press('M2');
  await terminal.until(/╮╭─\[2 Log/);
  // On this narrow screen, the messages leave no room for the list of nodes.
  terminal.press('3\u001b[<0;5;5M');
  await Promise.race([terminal.until(/\[3 Messages/), terminal.exited]);
  expect(terminal.screen().join('\n')).toContain('[3 Messages');
});

test("Ink's mode for screen readers does not take the table apart", async ({ onTestFinished }) => {
  terminal = openProgram(['run3', '--sim', '--pace', 'full'], size, { INK_SCREEN_READER: 'true' });
  onTestFinished(() => terminal.close());
  await terminal.until(/DECIDED/);
  terminal.press('1p');
  await terminal.until(/Propose/);
  expect(terminal.screen().join('\n')).toMatch(/a1 +acceptor +up/);
});
