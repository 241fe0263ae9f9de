/**
 * Injects faults by hand in a real terminal: holds the promises of a live cluster, releases them one by one, and
 * repairs the network.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Terminal } from './terminal.js';
import { expectRestored, openProgram } from './terminal.js';

let terminal: Terminal;

/** Types a command. Waits for the prompt first, since keys sent together could arrive before the screen has changed. */
async function command(text: string): Promise<void> {
  terminal.press(':');
  await terminal.until(/^ : *$/m);
  terminal.press(`${text}\r`);
}

describe('run3 at 80 x 24', () => {
  beforeAll(async () => {
    terminal = openProgram(['run3', '--set', 'pace=fast'], { columns: 80, rows: 24 });
    await terminal.until(/DECIDED \d+ .* all (?:learners and clients )?know/);
  });
  afterAll(() => terminal.close());

  test('the panel adds a fault of the chosen kind, with an example about the selected node', async () => {
    terminal.press('j');
    await terminal.until(/┏ a1 /);
    terminal.press('B');
    await terminal.until(/No fault is in force[\s\S]*Faults to add/);
    terminal.press('jjjjj\r');
    await terminal.until(/^ Add: cut p0 -> a1/m);
    terminal.press('\r');
    await terminal.untilNot(/Faults to add/);
    terminal.press('B');
    await terminal.until(/In force now\n.*cut from p0 to a1 +cut p0 -> a1/);
    terminal.press('gx');
    await terminal.until(/No fault is in force/);
  });

  test('promises are held: the next decree stays open, and the messages wait in a list', async () => {
    // Uses the arrow that the screen shows, to check that the command parser still matches it after bundling.
    await command('hold promise acceptors → p0');
    await terminal.until(/promise messages from \S+ to p0 are held/);
    terminal.press('\u001b');
    await terminal.until(/1 (?:network )?fault \((?:press )?B\)/);
    terminal.press('d');
    await terminal.until(/decree 1/);
    await terminal.until(/1 (?:network )?fault \((?:press )?B\) · \d+ held \(h\)[\s\S]* BLOCKED \d+ /);
    terminal.press('h');
    await terminal.until(/\[Held messages\][\s\S]*\n › a\d +→ p0 +promise \d+\.p0 /);
  });

  test('delivering one held promise does not make a quorum', async () => {
    terminal.press('\r');
    await terminal.until(/^ Released: promise \d+\.p0 from a\d to p0\. *$/m);
    terminal.press('\u001b');
    await terminal.until(
      /1 (?:network )?fault \((?:press )?B\) [\s\S]*decree 1 [\s\S]*phase 1 [\s\S]*promises (?:● ○ ○|○ ● ○|○ ○ ●)/,
    );
  });

  test('once the network is healed, a decision follows', async () => {
    await command('heal');
    await terminal.until(/All network faults have ended\./);
    await command('release all');
    await terminal.until(/decree 1 [\s\S]*DECIDED \d+ .* all (?:learners and clients )?know/);
    // `release all` misses messages that were held just after it took its list. Their resends get through.
    await terminal.untilNot(/fault \((?:press )?B\)/);
  });

  test('u undoes the healing, and then the hold', async () => {
    terminal.press('u');
    await terminal.until(/Undone: "hold promise \S+ -> p0" is in force again\./);
    await terminal.until(/1 (?:network )?fault \((?:press )?B\)/);
    terminal.press('u');
    await terminal.until(/Undone: "hold promise \S+ -> p0" has ended\./);
    await terminal.untilNot(/1 (?:network )?fault \((?:press )?B\)/);
  });

  test('q quits and restores the terminal', async () => {
    terminal.press('qy');
    expect(await terminal.exited).toBe(0);
    expectRestored(terminal);
  });
});
