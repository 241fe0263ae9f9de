/** Which panes the keys show, and which of them has the focus. */
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { currentLayout } from '../../src/tui/panes/layout.js';
import { shownPaneOf } from '../../src/tui/panes/live-panes.js';
import { reduce } from '../../src/tui/reduce.js';
import { areChartsShown, type State, areColumnsShown } from '../../src/tui/state/state.js';
import { factsOf, feedAt, framedScreenOf, press, stateAt } from './scene.js';

const feed = await feedAt('replicas', 4_000);
const facts = factsOf(feed);
const viewKeys = ['0', '1', '2', '3', '4', '5', '6', 'tab', 'shift-tab', 'esc', 'o'];
const pressed = (state: State, keys: string): State => ({
  ...press(state, facts, ...keys.split(' ')).state,
  notice: null,
});

function panesOf(state: State): readonly string[] {
  const { nodePaneRows, picture, livePanes } = currentLayout(state, facts);
  const upper = picture === null ? 'table' : 'picture';
  const lower = areChartsShown(state) ? 'charts' : shownPaneOf(state, facts);
  if (areColumnsShown(state)) return ['columns'];
  return [...(nodePaneRows > 0 ? [upper] : []), ...(livePanes.rows > 0 ? [lower] : [])];
}

const paintedFocuses = new Map<string, readonly string[]>();

/** The tabs that the screen has in brackets. */
function focusesOf(state: State): readonly string[] {
  const key = JSON.stringify(state);
  const focuses =
    paintedFocuses.get(key) ??
    framedScreenOf(state, feed, facts)
      .map(stripVTControlCharacters)
      .flatMap((row) => (row.startsWith('╭') ? (row.match(/\[.+?\]/g) ?? []) : []));
  paintedFocuses.set(key, focuses);
  return focuses;
}

const lookOf = (state: State): string =>
  [...panesOf(state), ...focusesOf(state), ...(state.eventLog.onlySelectedNode ? ['(one node)'] : [])].join(' ');

describe.each([
  [70, 24],
  [120, 36],
  [160, 60],
])('at %ix%i', (columns, rows) => {
  const start = pressed(stateAt(columns, rows, { selected: nodeId(0) }), '0');

  test('the keys lead to the known screens', { tags: 'slow' }, async () => {
    const beginnings = [...'0123456o', '1 6', '4 0', '4 3', '4 5', '5 tab', '5 o', '6 2', '6 5', '2 o 5'];
    const ways = new Map<string, readonly string[]>();
    for (const keys of beginnings.flatMap((first) => viewKeys.map((key) => `${first} ${key}`))) {
      const look = lookOf(pressed(start, keys));
      ways.set(look, [...(ways.get(look) ?? []), keys]);
    }
    const lines = [...ways].map(([look, keys]) => `${look}: ${keys.join(', ')}\n`);
    await expect(lines.sort().join('')).toMatchFileSnapshot(`golden/views-${columns}x${rows}.txt`);
  });

  test('in every reachable view, digits and Esc work, and the focus is in sight', { tags: 'slow' }, () => {
    const panesByDigit = ['picture', 'table', 'eventLog', 'messages', 'slots', 'diagram', 'charts'];
    const idOf = ({ view, eventLog }: State): string => JSON.stringify([view, eventLog.onlySelectedNode]);
    const reached = new Map([[idOf(start), { state: start, keys: '0' }]]);
    for (const { state, keys } of reached.values()) {
      expect(focusesOf(state), keys).toHaveLength(1);
      for (const [digit, pane] of panesByDigit.entries()) {
        const closes = digit >= 4 && (pane === 'charts' ? areChartsShown(state) : lookOf(state).includes(`[${digit}`));
        expect(panesOf(pressed(state, `${digit}`)).includes(pane), `${keys} ${digit}`).toBe(!closes);
      }
      expect(lookOf(pressed(state, 'esc esc esc esc esc')), keys).toMatch(
        new RegExp(`^${state.view.nodes} (eventLog|slots) .(0 Cluster|1 Table).$`),
      );
      for (const key of [...viewKeys, 'O']) {
        const next = { ...pressed(state, key), selected: start.selected };
        if (!reached.has(idOf(next))) reached.set(idOf(next), { state: next, keys: `${keys} ${key}` });
      }
    }
    expect(reached.size).toBeGreaterThan(100);
  });
});

test.each([
  ['4 5 4', '4'],
  ['1 6 6', '1'],
  ['5 tab 5', '0'],
  ['6 esc', '0'],
  ['2 o 5 0', '0'],
  ['5 o 5', '0'],
])('the keys "%s" show the same as "%s"', (keys, shorter) => {
  const start = stateAt(120, 36, { nodeView: 'picture', selected: nodeId(0) });
  expect(lookOf(pressed(start, keys))).toBe(lookOf(pressed(start, shorter)));
});

test('when the diagram comes to cover the nodes, it takes the focus, and Tab selects a node', () => {
  const tall = pressed(stateAt(160, 60, { selected: nodeId(0) }), '5 tab');
  const { state } = reduce(tall, { type: 'resize', columns: 80, rows: 24 }, facts);
  expect([tall, state].flatMap(focusesOf)).toEqual(['[1 Table]', '[5 Diagram]']);
  expect(pressed(state, 'tab').selected).toBe(1);
});
