/** The tour in a real terminal, from the first step to the last. Each task is solved with the keys that it names. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { logTourSteps, tourSteps } from '../../src/tui/state/tour-steps.js';
import { expectRestored, openProgram, type Terminal } from './terminal.js';

/** The keys for each step. A pattern makes the test wait for that text before it presses the next keys. */
const keys: { readonly [step: string]: readonly (string | RegExp)[] } = {
  ballot: ['p', /Amy proposes:/, '\r'],
  promise: ['\r\r\r\r\r'],
  chosen: ['\r\r\r'],
  learn: ['\r\r\r\r\r'],
  adopt: ['jjp', /Enter proposes Casablanca/, '\r\r\r\r\r\r'],
  highest: ['jjp', /Cal proposes:/, '\r\r\r', /› Cal to Cal: prepare/, '\u007f\r\r'],
  'without-phase-1': ['jjp', /Cal proposes:/, '\r', /› Cal to Amy: accept/, '\r\r'],
  restart: ['X', /Amy crashes/, 'r'],
  'lost-disk': ['jX', /Ben crashes/, 'R'],
  duel: ['jjjj\r', /Ben promises Cal's ballot 1\.Cal/, 'g\r'],
  'one-dies': [/Z go/, 'jjjj', /X kill a1/, 'X', /a1 (?:\S+ )?killed/, 'Z'],
  'two-die': [/Z go/, 'jjjjX', /a1 (?:\S+ )?killed/, 'jX', /a2 (?:\S+ )?killed/, 'Z'],
  'no-op': [/Z go/, 'Z', /r[12] (?:\S+ )*LEADER/, '4', /││ +0 .*no-op/, 'g'],
  'new-leader': [/Z go/, 'X', /r0 (?:\S+ )*killed/, 'Z'],
  'new-seat': [
    /Z go/,
    'Z',
    /Z pause/,
    'jjX',
    /r2 (?:\S+ )?killed/,
    'R',
    /wiped\?/,
    'y',
    /r2 \S+ non-voter/,
    ':members remove r2 add r2\r',
  ],
  'one-order': [/Z go/, 'p', /Submit:/, 'hello\rZ'],
};

let terminal: Terminal;

describe.each([
  { columns: 80, rows: 24, title: 'Tour', of: tourSteps, steps: tourSteps },
  { columns: 120, rows: 36, title: 'Log', of: logTourSteps, steps: logTourSteps },
])('$title at $columns x $rows', ({ columns, rows, title, of, steps }) => {
  beforeAll(() => {
    terminal = openProgram(title === 'Tour' ? ['tour'] : ['tour', 'new-leader'], { columns, rows });
  });
  afterAll(() => terminal.close());

  test.each(steps.map(({ name, setup }, place) => [place + 1, name, setup.type] as const))(
    'step %i, %s',
    async (place, name, type) => {
      const isThere = type === 'play' ? '1 Friends' : 'node +role|up|PAUSED';
      await terminal.until(new RegExp(`^ ${title} ${place} of ${of.length}  [\\s\\S]*(?:${isThere})`));
      for (const press of keys[name] ?? []) {
        if (typeof press === 'string') terminal.press(press);
        else await terminal.until(press);
      }
      await terminal.until(new RegExp(`^ ${title} ${place} of ${of.length}: done, press \\] for the next task`));
      terminal.press(']');
    },
  );

  test('P returns to the home screen without asking about unsaved moves', async () => {
    await terminal.until(/^ \w+ \d+ of \d+ {2}[\s\S]*(?:1 Friends|r\d (?:\S+ )*LEADER)/);
    terminal.press('P');
    await terminal.until(/Enter open/);
    expect(terminal.screen()[0]).toMatch(/^ paxos-tui {2}/);
    terminal.press('q');
    expect(await terminal.exited).toBe(0);
    expectRestored(terminal);
  });
});

test('the challenge find-the-rule reports whether an answer is right', async () => {
  terminal = openProgram(['tour', 'find-the-rule'], { columns: 120, rows: 36 });
  await terminal.until(/^ Challenge 2 of 3 [\s\S]*1 Friends/);
  // One of the three answers is right, and it varies from run to run.
  const said: string[] = [];
  for (const answer of ['1', '2', '3']) {
    terminal.press(`:answer ${answer}\r`);
    await terminal.until(
      new RegExp(`answer "${answer}" is wrong\\. Keep playing, then try again|The answer is bug ${answer}`),
    );
    if (!terminal.screen().join('\n').includes(`answer "${answer}" is wrong`)) break;
    said.push(answer);
  }
  expect(said.length).toBeLessThan(3);
  expect(terminal.screen()[0]).toMatch(/^ Challenge 2 of 3: done/);
  await terminal.close();
});
