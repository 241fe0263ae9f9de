/** The standing keys of the footer, the first screen of the help, and the caret of a field. */
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { caretOf } from '../../src/tui/footer.js';
import { firstKeys } from '../../src/tui/help-overview.js';
import { bindingsInScopes } from '../../src/tui/keys/keymap.js';
import { footerRowsFor } from '../../src/tui/panes/layout.js';
import { reduce } from '../../src/tui/reduce.js';
import type { RunFacts } from '../../src/tui/state/facts.js';
import { type State, withFooterNotice } from '../../src/tui/state/state.js';
import { TraceScript } from '../checker/trace-script.js';
import { factsOf, feedAt, feedOf, footerRows, helpRows, press, stateAt, widthOf } from './scene.js';

const standing = ' p propose  X kill  r restart  l loss';
const rowsOf = (state: State, facts: RunFacts) => footerRows(state, facts).map((row) => stripVTControlCharacters(row));
const facts = factsOf(await feedAt('run', 15_000));

describe('propose, kill, restart and loss', () => {
  test.each(['run', 'run2', 'run3', 'replicas', 'multicast'])(
    'begin the footer of %s from 60 columns on',
    { tags: 'slow' },
    async (preset) => {
      for (const atMs of [1_000, 10_000]) {
        const feed = await feedAt(preset, atMs);
        const [selected = null] = feed.cluster.nodes.keys();
        for (const columns of [60, 90, 120])
          for (const kind of ['live', 'simulated'] as const) {
            const [row = '', ...others] = rowsOf(stateAt(columns, 24, { selected }), factsOf(feed, { kind }));
            const named = standing.replace(
              'kill',
              `kill ${selected === null ? '' : feed.cluster.nodes.get(selected)?.label}`,
            );
            expect([row.slice(0, named.length), others]).toEqual([named, []]);
            expect(row).toMatch(/\? help$/);
            expect(widthOf(row)).toBeLessThanOrEqual(columns);
          }
      }
    },
  );

  test.each([1, 47, 48, 100])('stay in their place during a notice of %i characters', (length) => {
    const state = withFooterNotice(stateAt(90, 24), 'x'.repeat(length), 'info');
    const rows = rowsOf(state, facts);
    expect(rows).toHaveLength(footerRowsFor(state));
    expect(rows.at(-1)?.slice(0, standing.length)).toBe(standing);
    expect(rows.join('').match(/x(?!t)/g)).toHaveLength(length);
  });

  test('name the selected node at the key that can act on it', async () => {
    const selected = nodeId(1);
    const feed = await feedAt('run3', 9_000, [{ atMs: 8_000, request: { type: 'kill', node: selected } }]);
    expect(rowsOf(stateAt(80, 24, { selected }), facts)[0]).toMatch(/X kill a1 {2}l loss {2}↑↓ select/);
    expect(rowsOf(stateAt(80, 24, { selected }), factsOf(feed))[0]).toContain('p propose  r restart a1  l loss');
    expect(rowsOf(stateAt(80, 24, { selected, isAscii: true }), facts)[0]).toMatch(/^[ -~]*j k select[ -~]*$/);
  });

  test('are not offered in a recording', () => {
    expect(rowsOf(stateAt(80, 24), { ...facts, kind: 'recorded', mayControl: false })[0]).not.toContain('propose');
  });
});

describe('the first screen of the help', () => {
  test('fits 80x24 without scrolling, and the whole list follows it', () => {
    const text = helpRows(0, 80, 23).join('\n');
    expect(text).toContain('propose a value');
    expect(text).toContain('PgDn lists them all.');
    expect(text).not.toMatch(/1 to \d+ of|…/);
    expect(helpRows(18, 80, 23)[0]).toMatch(/19 to \d+ of \d{3}/);
  });

  test.each(['run', 'home'] as const)('of the %s screen names only keys that work there', (screen) => {
    const bound = bindingsInScopes([screen]).flatMap(({ keys }) => keys);
    expect(firstKeys[screen].flatMap(([keys]) => keys.split(' ')).filter((key) => !bound.includes(key))).toEqual([]);
  });
});

test('the caret stands after the text before it, counted in columns', () => {
  const { state } = press(stateAt(80, 24), facts, 'p', '한', 'a', 'left');
  expect(caretOf(state, facts)).toEqual({ row: 21, column: ' Propose for decree 1: '.length + 2 });
  expect(caretOf(stateAt(80, 24), facts)).toBeNull();
});

test.each([
  ['L', '30', null, 0.3],
  ['L', '1%', null, 0.01],
  ['L', '100%', null, 1],
  [':', 'loss 1', null, 1],
  ['L', '0.5', null, 0.5],
  [':', 'loss 30', null, 0.3],
  [':', 'loss a1 30', 1, 0.3],
  [':', 'loss 1 3', 3, 1],
])('a loss typed as %s %s', (key, text, node, lossRatio) => {
  const keys = [...text].map((each) => (each === ' ' ? 'space' : each));
  const { commands } = press(stateAt(80, 24, { selected: nodeId(0) }), facts, key, ...keys, 'enter');
  expect(commands).toMatchObject([{ request: { type: 'loss', node, lossRatio } }]);
});

test.each(['l', 'L'])('the prompt of %s refuses a bare 1, and offers both meanings', (key) => {
  const { state, commands } = press(stateAt(80, 24, { selected: nodeId(0) }), facts, key, '1', 'enter');
  expect([state.overlay, commands]).toMatchObject([{ text: '1', problem: expect.stringMatching(/ 1% or 100%/) }, []]);
});

test.each(['[', ']', 'S', 'P'])('%s asks before it throws a simulation away', (key) => {
  const { state, commands } = press(stateAt(80, 24), { ...facts, kind: 'simulated', ownsProcesses: false }, key);
  expect([state.overlay?.type, commands]).toEqual(['question', []]);
});

describe('at 80x24, the footer ends with the key that quits', () => {
  test.each(['run2', 'run3', 'replicas', 'multicast'])(
    'in %s, running and paused',
    { tags: 'slow' },
    async (preset) => {
      const feed = await feedAt(preset, 12_000);
      for (const isPaused of [false, true]) {
        const cluster = Object.create(feed.cluster, { isPaused: { value: isPaused } });
        const [row] = rowsOf(stateAt(80, 24, { selected: nodeId(1) }), factsOf(feed, { cluster }));
        expect(row).toMatch(/q quit {2}\? help$/);
      }
    },
  );
});

test.each(['run3', 'replicas'])('at 80 columns, a fault in %s puts "heal all" beside "help"', async (preset) => {
  const feed = await feedAt(preset, 9_000, [{ atMs: 8_000, request: { type: 'kill', node: nodeId(1) } }]);
  for (const isPaused of [false, true])
    for (const selected of [nodeId(1), nodeId(2)])
      for (const keys of [[], ['2']]) {
        const known = factsOf(feed, { cluster: Object.create(feed.cluster, { isPaused: { value: isPaused } }) });
        const [row] = rowsOf(press(stateAt(80, 24, { selected }), known, ...keys).state, known);
        expect(row).toMatch(isPaused ? /H heal all.*→ step {2}Z go.*\? help$/ : /H heal all.*\? help$/);
      }
});

test('under load, the footer offers to stop it', async () => {
  const workload = { type: 'load', operations: null, outstanding: 1, bytes: 8, readsPercent: 0 } as const;
  const feed = await feedAt('replicas', 5_000);
  expect(rowsOf(stateAt(160, 48), factsOf(feed))[0]).toContain('b add load');
  const header = { node: nodeId(3), incarnation: 1, sequence: 1_000, atMs: 5_000 };
  feed.cluster.fold({ ...header, kind: 'step', input: { type: 'load', workload }, cause: null, effects: [] });
  expect(rowsOf(stateAt(160, 48), factsOf(feed))[0]).toContain('b stop load');
});

describe('a key that comes too early says so', () => {
  test.each(['b', 'd'])('%s before the first record', (key) => {
    expect(press(stateAt(80, 24), factsOf(feedOf([])), key).state.notice?.text).toMatch(/^The run is still starting/);
  });

  test('p while the clients start', () => {
    const [run] = new TraceScript().records;
    const { notice } = press(stateAt(80, 24), factsOf(feedOf(run === undefined ? [] : [run])), 'p', 'enter').state;
    expect(notice?.text).toMatch(/one is starting\. Try again/);
  });
});

test('the words about a run that is still starting go when it has started', () => {
  const early = press(stateAt(80, 24), factsOf(feedOf([])), 'b').state;
  expect(reduce(early, { type: 'nodes-known', firstNode: nodeId(0) }, facts).state.notice).toBeNull();
});
