/** Two values that are typed into one open decree: who gets them, and what the screen says. */
import { expect, test } from 'vitest';
import { timedFaultsOf } from '../../src/preset/write-faults.js';
import { findMoment } from '../../src/views/diagram/moments.js';
import { paintLogLine } from '../../src/tui/panes/log-line.js';
import { nodesOf } from '../../src/tui/state/facts.js';
import type { ScreenCommand } from '../../src/tui/state/state.js';
import { feedOf, footerRows, presetNamed, press } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';

async function openRun(preset: string, ...overrides: string[]) {
  const dashboard = await openDashboard(preset, 1, false, undefined, ['pace=full', ...overrides]);
  const { store, type, pass, records } = dashboard;
  await pass(1_000);
  const enter = async (key: string, text: string) => {
    await type(key, ...text, 'enter');
    await pass(200);
  };
  return {
    ...dashboard,
    command: (line: string) => enter(':', line),
    propose: (value: string) => enter('p', value),
    hint: (...keys: string[]) => footerRows(press(store.state, store.facts, ...keys).state, store.facts).join(' '),
    wishes: () =>
      nodesOf(store.facts).flatMap(({ label, submittedValue: value }) => (value ? `${label} ${value}` : [])),
    log: () => Array.from(feedOf(records).eventLog.lines, ({ label, text }) => `${label} ${text}`).join('\n'),
    eventOf: (words: string) => findMoment(records, words),
  };
}

const requestsIn = (commands: readonly ScreenCommand[]) =>
  commands.flatMap((command) => (command.type === 'request' ? command.request : []));

test('a second value goes to a free client, and the second row names both', async () => {
  const run = await openRun('run3');
  await run.command('kill p0');
  await run.propose('tea');
  expect(run.header()).toContain('BLOCKED tea ');
  expect(run.hint('p')).toContain('It competes with');
  await run.propose('milk');
  expect(run.wishes()).toEqual(['c5 tea', 'c6 milk']);
  expect(run.header()).toContain('BLOCKED tea or milk ');
  await run.propose('水');
  expect(run.header()).toContain('BLOCKED 3 values ');
  expect(run.log()).not.toContain('replaces');
});

test('values that are typed faster than the picture follows go to different clients', async () => {
  const { store } = await openRun('run3');
  const keys = ['tea', 'milk', 'rum'].flatMap((value) => ['p', ...value, 'enter']);
  let { state } = store;
  const requests = keys.flatMap((key) => {
    const next = press(state, store.facts, key);
    state = next.state;
    return requestsIn(next.commands);
  });
  expect(requests).toMatchObject([{ type: 'next-decree' }, { client: 6 }, { client: 7 }]);
});

test.each(['kill c6', 'pause c6', 'cut c6 -> p0', 'cut p0 a1 a2 a3 -> c6'])(
  'after "%s", the next free client gets the value',
  async (fault) => {
    const run = await openRun('run3');
    for (const line of ['kill a1 a2', fault]) await run.command(line);
    await run.propose('tea');
    await run.propose('milk');
    expect(run.wishes()).toEqual(['c5 tea', 'c7 milk']);
  },
);

test('a replacement is announced by both prompts and told by the log, and the old value stays a rival', async () => {
  const run = await openRun('run');
  await run.command('kill a1');
  await run.propose('tea');
  for (const keys of [['p'], [':', ...'propose', 'space', 'm']])
    expect(run.hint(...keys)).toContain('Your value replaces "tea" at c3: no free client can take it.');
  await run.propose('milk');
  expect(run.log()).toContain('c3 replaces "tea" with "milk": it asks for one value at a time (decree 1)');
  expect(run.header()).toContain('BLOCKED tea or milk ');
  await run.command('restart a1');
  await run.pass(5_000);
  expect(run.header()).toContain('DECIDED tea  "milk" is not chosen');
});

test.each([
  ['tea', 'milk'],
  ['milk', 'tea'],
])('of two typed rivals, the second row names %s if %s wins', async (loser, winner) => {
  const run = await openRun('run2');
  const proposerOf = { tea: 'p0', milk: 'p1' };
  await run.command('kill p2');
  await run.command('pause p0 p1');
  for (const [value, proposer] of Object.entries(proposerOf)) await run.propose(`${value} ${proposer}`);
  await run.command(`resume ${winner === 'tea' ? 'p0' : 'p1'}`);
  await run.pass(5_000);
  expect(run.header()).toContain(`DECIDED ${winner}  "${loser}" is not chosen`);
});

test('a value that was typed twice is not its own rival', async () => {
  const run = await openRun('run3');
  await run.command('kill p0');
  for (const value of ['tea', 'tea']) await run.propose(value);
  await run.command('restart p0');
  await run.pass(5_000);
  expect(run.header()).toMatch(/DECIDED tea (?!.*not chosen)/);
});

test("where all clients have a value, a preset's value is replaced before a typed one", async () => {
  const run = await openRun('run3');
  await run.command('kill p0');
  await run.type('d');
  await run.propose('tea');
  expect(run.hint('p')).toContain('replaces 56 at c6');
  await run.propose('milk');
  expect(run.wishes()).toEqual(['c5 tea', 'c6 milk', 'c7 57', 'c8 230']);
});

test('the prompt promises no rival where there is none, and no replacement before a client has asked', async () => {
  const idle = await openRun('run', 'clients=[{value: null}]');
  expect(idle.hint('p')).toMatch(/Type a value, such as 99\. *$/);
  const late = await openRun('run', 'clients=[{value: 7, after: 1m}]');
  expect(late.hint('p')).toContain('c3 asks for your value first, and then for its own, 7.');
});

test('a saved preset names the client that the screen chose', async () => {
  const run = await openRun('run3');
  await run.command('kill p0');
  await run.propose('tea');
  const { store } = run;
  const requests = requestsIn(press(store.state, store.facts, 'p', ...'milk', 'enter').commands);
  const deeds = requests.map((request) => ({ atMs: 5, request }));
  expect(timedFaultsOf(deeds, await presetNamed('run3'))).toEqual([{ at: '5ms', do: 'propose milk', client: 'c6' }]);
});

test('a value that a quorum has chosen closes its decree, even while no node knows it', async () => {
  const run = await openRun('run3');
  await run.command('loss 100% all -> all of accepted');
  await run.propose('tea');
  expect(run.header()).toContain('tea');
  expect(run.store.facts.cluster.chosenProposal).toBeNull();
  expect(run.hint('p')).toContain('Propose for decree 2:');
});

test.each(['two words', 'grüße'])('the log quotes %s, and a search finds its line', async (value) => {
  const run = await openRun('run');
  await run.propose(value);
  expect(run.log()).toContain(`c3 submits "${value}" to p0 (decree 1)`);
  expect(run.eventOf(`submits "${value}" to p0`)).not.toBeNull();
});

test("at any width, a line's decree is not wrapped apart from its number", async () => {
  const run = await openRun('run');
  await run.propose('two words');
  const { facts } = run.store;
  const line = [...feedOf(run.records).eventLog.lines].findLast(
    ({ note, level }) => note !== undefined && level === 'info',
  );
  if (line === undefined) throw new Error('no line names its decree');
  for (let width = 20; width < 100; width++) {
    const style = { facts, width, onlyNode: null, labelWidth: 2, showTimes: false, wrap: true, pattern: null };
    expect(paintLogLine(line, style, 20, false).at(-1)).toContain('(decree 1)');
  }
});
