/** The Raft example in a real terminal, on real processes and in the simulator: a request, a kill and a restart. */
import { afterAll, beforeAll, describe, test } from 'vitest';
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
    await terminal.until(/5 of 5 up/);
    await terminal.until(/SAFE[\s\S]*(?:│ .*get b[\s\S]*){2}/);
    terminal.press('\r');
    await terminal.until(/Node n0[\s\S]*incarnation +2[\s\S]*slot \d+: get b/);
  });
});
