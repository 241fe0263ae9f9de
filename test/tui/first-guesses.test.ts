/** A wrong first guess gets a line that works when it is typed, and no hint offers what the session refuses. */
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { workingOperation } from '../../src/protocols/log/view/working-operation.js';
import type { Session } from '../../src/schema/session.js';
import { paintHelp } from '../../src/tui/help.js';
import { logWordHelp } from '../../src/tui/help-words.js';
import { offeredCommands } from '../../src/tui/keys/command-line.js';
import { glossary } from '../../src/views/words/glossary.js';
import { unicodeGlyphs } from '../../src/tui/terminal/look.js';
import { availableBindings } from '../../src/tui/keys/keymap.js';
import { footerRows, press, screenOf, stateAt, factsOf, feedOf } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';

async function openReplicas(disguise?: (session: Session) => Session) {
  const run = await openDashboard('replicas', 1, false, disguise, ['pace=full', 'rules=[{duplicate: 1%}]']);
  await run.pass(100);
  return run;
}

test.each([
  ['kv', 'x = two words', 'put x "two words"'],
  ['kv', 'set y="a b"', 'put y "a b"'],
  ['kv', 'set y a=b', 'put y a=b'],
  ['kv', 'GET y', 'get y'],
  ['kv', 'apend y 1', 'append y 1'],
  ['kv', 'set y "open', 'put x 7'],
  ['kv', `set y ${'ü'.repeat(100)}`, 'put x 7'],
  ['register', 'set 5', 'write 5'],
  ['register', 'hello', 'write 7'],
  ['bank', 'create amy', 'open amy'],
  ['bank', 'depost amy 5', 'deposit amy 5'],
  ['bank', 'depost amy five', 'open zoe'],
] as const)('%s offers an operation for %s', (app, typed, offer) => {
  expect(workingOperation(typed, app)).toBe(offer);
});

test('the offered line is shown whole at 80x24, and is accepted', async () => {
  const { state, facts } = (await openReplicas()).store;
  for (const [key, typed, offer] of [
    ['p', 'set y 8', 'put y 8'],
    ['p', 'x=5', 'put x 5'],
    ['p', 'put x=5', 'put x 5'],
    ['p', 'hello', 'put x 7'],
    ['p', '語'.repeat(300), 'put x 7'],
    ['p', 'set 名前 "héllo wörld"', 'put 名前 "héllo wörld"'],
    [':', 'set y 8', 'put y 8'],
    [':', 'propose set y 8', 'put y 8'],
    [':', 'columns leader c3', 'columns r0 c3'],
    [':', 'heal r0', 'heal all'],
  ] as const) {
    const refused = press(state, facts, key, ...typed, 'enter').state;
    expect(footerRows(refused, facts).join(' ').replace(/ +/g, ' ')).toContain(`Try: ${offer}`);
    expect(press(refused, facts, 'ctrl-u', ...offer, 'enter').state.overlay).toBeNull();
  }
});

test('each example of "members" that the prompt or the help offers is done in the preset replicas', async () => {
  const { store } = await openReplicas();
  const refusals = [':members', 'p'].map((keys) =>
    footerRows(press({ ...store.state, columns: 400 }, store.facts, ...keys, 'enter').state, store.facts).join(' '),
  );
  const texts = [
    ...refusals,
    ...[...logWordHelp, ...glossary].map(({ text }) => text),
    ...offeredCommands.map(({ note }) => note),
  ];
  const examples = new Set(texts.join(' ').match(/(?<=")members \w+ [^"]+/g));
  expect(examples.size).toBeGreaterThan(3);
  for (const example of examples) {
    const run = await openReplicas();
    await run.type(':', ...example, 'enter');
    await run.pass(3_000);
    expect(run.store.facts.cluster.logView?.configurations.length, example).toBe(2);
  }
});

test('a search of the help that finds nothing leads to the answers', () => {
  const help = (screen: 'run' | 'home') =>
    stripVTControlCharacters(
      paintHelp({ query: '"scout"', offset: 0, screen }, { columns: 80, rows: 23 }, unicodeGlyphs).join('\n'),
    );
  expect(help('run')).toMatch(/ ask scout *$/m);
  expect(help('home')).toMatch(/press Esc and \/,.* scout/s);
  const home = stateAt(80, 24, { screen: 'home' });
  expect(press(home, factsOf(feedOf([])), ...'?scout', 'esc', ...'/scout').state.home.filter).toBe('scout');
});

describe('with nodes that were started by hand', () => {
  function byHand(session: Session): Session {
    const subscribe = session.subscribe.bind(session);
    session.subscribe = (listener, options) =>
      subscribe(
        (records) => listener(records.map((each) => (each.kind === 'run' ? { ...each, byHand: true } : each))),
        options,
      );
    return session;
  }

  test('the only key offered for a process kills a replica', async () => {
    const { store, type } = await openReplicas(byHand);
    const offered = (node: number) =>
      availableBindings({ ...store.state, selected: nodeId(node) }, store.facts)
        .map(({ keys: [key = ''] }) => key)
        .filter((key) => [...'XrRzZu'].includes(key));
    expect([offered(0), offered(3)]).toEqual([['X'], []]);
    await type(':', ...'kill r0', 'enter');
    expect(offered(0)).toEqual(['u']);
    expect(footerRows({ ...store.state, columns: 160, notice: null }, store.facts).join()).not.toContain('restart');
    await type('u');
    expect(store.state.notice?.text).toMatch(/^Cannot undo .*Start it again in its own terminal\.$/);
  });

  test('the faults panel and the prompt offer only faults of the network', async () => {
    const { store, records } = await openReplicas(byHand);
    const opened = (key: string) => press(stateAt(100, 48), store.facts, key).state;
    const panel = screenOf(opened('B'), feedOf(records), store.facts).join('\n');
    expect(panel).toContain('partition');
    expect(panel).not.toMatch(/crash|wiped disk|slow disk/);
    expect(footerRows(opened(':'), store.facts).join()).toMatch(/Try "cut \w+" or/);
  });
});
