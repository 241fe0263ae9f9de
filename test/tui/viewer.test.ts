/** The log, the messages and the slots at full height, beside the list of nodes. */
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { RecordFeed } from '../../src/timeline/feed.js';
import { handleMouse } from '../../src/tui/keys/mouse.js';
import { currentLayout } from '../../src/tui/panes/layout.js';
import { reduce } from '../../src/tui/reduce.js';
import { type State, viewerOf, withFooterNotice } from '../../src/tui/state/state.js';
import { factsOf, feedAt, framedScreenOf, helpRows, misfitsOf, press, stateAt } from './scene.js';

const replicas = await feedAt('replicas', 30_000, [{ atMs: 12_000, request: { type: 'kill', node: nodeId(0) } }]);
const facts = factsOf(replicas);
const onPicture = (columns = 80, rows = 24) => stateAt(columns, rows, { nodeView: 'picture', selected: nodeId(0) });
const pressed = (...keys: string[]) => press(onPicture(), facts, ...keys).state;

function partsOf(state: State, feed: RecordFeed = replicas) {
  const screen = framedScreenOf(state, feed).map((row) => stripVTControlCharacters(row));
  const rows = screen.filter((row) => row.includes('││')).map((row) => row.slice(1, -1).split('││'));
  const column = (index: number) => rows.map((row) => row[index]?.trim()).join('\n');
  return { title: screen[2], nodes: column(0), list: column(1), rowCount: rows.length, footer: screen.at(-1) };
}

test.each([['2'], ['3'], ['4'], ['o'], ['tab'], ['2', 'f']])('after %s, the list has 17 rows at 80x24', (...keys) => {
  expect(partsOf(withFooterNotice(pressed(...keys), 'r0 is killed.', 'info')).rowCount).toBeGreaterThanOrEqual(17);
});

test.each(['run', 'run2', 'run3', 'multicast', 'replicas'])(
  '%s has 7 rows of log from 120x36 on',
  { tags: 'slow' },
  async (name) => {
    const ofPreset = factsOf(await feedAt(name, 8_000));
    for (const columns of [120, 150, 200, 300])
      for (const rows of [36, 37, 40, 48, 50, 60, 80]) {
        // This notice takes as much room as the line that says what to try, and a notice above the keys.
        const state = withFooterNotice(onPicture(columns, rows), 'x'.repeat(columns + 1), 'info');
        const { picture, livePanes, smallDiagramRows } = currentLayout(state, ofPreset);
        expect([picture !== null, livePanes.rows - 2 >= 7, smallDiagramRows], `${columns}x${rows}`).toEqual([
          true,
          true,
          0,
        ]);
      }
  },
);

test('the viewer fits every screen', () => {
  expect(misfitsOf(replicas, nodeId(1), [['o'], ['3', 'o'], ['2', 'f', 'p']])).toEqual([]);
});

describe('the list of nodes', () => {
  test('has the role, the state and the decided value of each', () => {
    const { nodes } = partsOf(pressed('2'));
    expect(nodes).toMatch(/›r0 replica {2}killed\n✓ \w+ [A-Z]/);
    expect(nodes).toMatch(/r\d LEADER {3}up\n✓ \w+ [A-Z]/);
    expect(nodes).toMatch(/r\d follower up\n✓ \w+ [A-Z]/);
  });

  test('cuts the word for a fault only if a vote needs the room', async () => {
    const feed = await feedAt('run3', 6_000, [
      { atMs: 5_000, request: { type: 'slow-disk', node: nodeId(1), delayMs: 500 } },
    ]);
    const listAt = (columns: number) => partsOf(press(onPicture(columns), factsOf(feed), '2').state, feed).nodes;
    expect(listAt(80)).toMatch(/a1 acceptor ! slow…\nvoted \d+ in 1\.p0/);
    expect(listAt(160)).toMatch(/a1 acceptor +slow disk voted \d+ in 1\.p0/);
  });

  test('scrolls to the selected node', async () => {
    const feed = await feedAt('run2', 15_000);
    const { title, nodes } = partsOf(press(onPicture(), factsOf(feed), 'o', ...Array(18).fill('down')).state, feed);
    expect(title).toMatch(/11-19\/19.*Log of c18/);
    expect(nodes).toContain(`›c18 client   up\n✓ ${feed.cluster.chosenProposal?.value}`);
  });

  test('takes a click, and so do the tabs beside it', () => {
    const state = pressed('M', 'o');
    const screen = framedScreenOf(state, replicas);
    const clicked = (row: number, column: number) =>
      handleMouse({ type: 'mouse', mouseAction: 'click', row, column }, state, facts, screen).actions.reduce(
        (now, action) => reduce(now, action, facts).state,
        state,
      );
    expect(partsOf(clicked(8, 5)).title).toContain('Log of r2');
    expect(viewerOf(clicked(2, partsOf(state).title?.indexOf('Messages') ?? 0))).toBe('messages');
  });
});

test.each([
  ['o', /\[Nodes\].* 2 Log of r0 /],
  ['o down', /\[Nodes\].* 2 Log of r1 /],
  ['o down o', /\[Nodes\].* 2 Log {2}3/],
  ['o tab', / Nodes .*\[2 Log of r0\]/],
  ['2 shift-tab', /\[Nodes\]/],
  ['tab tab', /\[3 Messages\]/],
  ['3 o down', /\[Nodes\].*only r1/],
  ['2 f p u t enter F', /filter: put .*scrolled/],
  ['4 o', /Log of r0/],
  ['o 0', /\[0 Cluster\]/],
  ['o 0 down o', /Log of r1/],
  ['2 1', /\[1 Table\]/],
  ['2 esc', /\[0 Cluster\]/],
  ['5 5', /\[0 Cluster\]/],
  ['3 5 5', /\[3 Messages\]/],
])('the keys "%s" lead to the title %s', (keys, title) => {
  expect(partsOf(pressed(...keys.split(' '))).title).toMatch(title);
});

test.each([
  ['r', { type: 'restart', node: 0 }],
  ['down X', { type: 'kill', node: 1 }],
  ['down tab l 3 0 enter', { type: 'loss', node: 1, lossRatio: 0.3 }],
  ['p g e t space A enter', { type: 'propose', value: 'get A' }],
])('"%s" acts from the viewer, which stays open', (keys, request) => {
  const { state, commands } = press(pressed('o'), facts, ...keys.split(' '));
  expect([viewerOf(state), commands]).toMatchObject(['eventLog', [{ request }]]);
});

test('a filter applies while it is typed, and Esc brings back the one before', () => {
  const kept = ['2', 'f', ...'killed', 'enter'];
  expect(partsOf(pressed('2', 'f', ...'killed')).list.trim()).toMatch(/^[^\n]*is killed[^\n]*$/);
  expect(partsOf(pressed(...kept, 'f', ...'executes')).list).not.toContain('killed');
  expect(partsOf(pressed(...kept, 'f', ...'executes', 'esc'))).toEqual(partsOf(pressed(...kept)));
});

test.each(['steps', 'decisions', 'counters'] as const)(
  'at the trace level %s, the log says if lines lack',
  async (trace) => {
    const { list } = partsOf(pressed('o'), await feedAt('replicas', 3_000, [], trace));
    expect(list.includes('trace=steps')).toBe(trace !== 'steps');
  },
);

test("the footer and the first page of the help have the log's keys", () => {
  expect(partsOf(pressed()).footer).toContain('2 log');
  expect(partsOf(pressed('o', 'down')).footer).toMatch(/↑↓ node {2}o all nodes {2}f filter {2}X kill r1 .*0 picture/);
  expect(helpRows(0, 80, 23).join('\n')).toMatch(/2 o .*log.*\n.*f \/ .*filter/);
});
