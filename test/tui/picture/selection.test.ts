/** A waiting message is selected like a card, and then takes the keys of the list of held messages. */
import { expect, test } from 'vitest';
import { noFault } from '../../../src/faults/settings.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { handleMouse } from '../../../src/tui/keys/mouse.js';
import { reduce } from '../../../src/tui/reduce.js';
import { currentPage, plainPageText } from '../../../src/tui/screens/page.js';
import { nodeOf } from '../../../src/tui/state/facts.js';
import { selectionOf, waitingMessages } from '../../../src/tui/state/selected-message.js';
import type { State } from '../../../src/tui/state/state.js';
import { factsOf, feedOf, framedScreenOf, press, stateAt } from '../scene.js';
import { recordsOf } from './runs.js';

const hold = { type: 'faults', rules: [{ ...noFault, types: ['prepare'], isHeld: true }], groups: [] } as const;
const feed = feedOf(await recordsOf('run3', { untilMs: 1_900, requests: [[100, hold]] }));
const facts = factsOf(feed);
const start = stateAt(100, 30, { nodeView: 'picture', selected: nodeId(0), isMouseEnabled: true });
const selectedText = (state: State) => selectionOf(state, facts).message?.text ?? `node ${state.selected}`;

const apart = { type: 'partition', groups: [[nodeId(2)], [nodeId(0), nodeId(1)]] } as const;

test.each([
  ['multicast', 'picture', [], 'c1 c2 p1 p2 a1 a2 a3 l1 l2'],
  ['multicast', 'table', [], 'p1 p2 a1 a2 a3 c1 c2 l1 l2'],
  ['replicas', 'picture', [[100, apart]], 'c3 c4 r2 r0 r1'],
] as const)(
  'Down goes through %s in the order of the %s',
  { tags: 'slow' },
  async (preset, nodeView, requests, order) => {
    const shown = factsOf(feedOf(await recordsOf(preset, { untilMs: 1_000, requests })));
    const labelAfter = (...keys: readonly string[]) =>
      nodeOf(shown, press(stateAt(120, 36, { nodeView }), shown, ...keys).state.selected)?.label;
    const labels = order.split(' ');
    expect(labels.map((_, count) => labelAfter('home', ...Array<string>(count).fill('down')))).toEqual(labels);
    expect(labelAfter('end', 'up')).toBe(labels.at(-2));
  },
);

test('Down goes from a node through its waiting messages to the next node, and Up goes back', () => {
  const after = (...keys: readonly string[]) => selectedText(press(start, facts, ...keys).state);
  expect([1, 2, 3, 4].map((count) => after(...Array<string>(count).fill('down')))).toEqual([
    'p0 to a1: prepare 1.p0',
    'p0 to a2: prepare 1.p0',
    'p0 to a3: prepare 1.p0',
    'node 1',
  ]);
  expect(after('down', 'down', 'down', 'down', 'up')).toBe('p0 to a3: prepare 1.p0');
  expect(after('down', 'esc')).toBe('node 0');
});

test.each([
  ['enter', 'deliver', 'p0 to a3: prepare 1.p0'],
  ['backspace', 'drop', 'p0 to a3: prepare 1.p0'],
  ['delete', 'drop', 'p0 to a3: prepare 1.p0'],
  ['x', 'drop', 'p0 to a3: prepare 1.p0'],
  ['*', 'duplicate', 'p0 to a2: prepare 1.p0'],
])('%s asks to %s the selected message, and then selects %s', (key, how, next) => {
  const { state, commands } = press(start, facts, 'down', 'down', key);
  const message = waitingMessages(facts)[1]?.key;
  expect(commands).toMatchObject([{ request: { type: 'held', node: 2, message, how } }]);
  expect(selectedText(state)).toBe(next);
});

test('keys that are faster than the trace reach each message once, and then leave the sender selected', () => {
  const { state, commands } = press(start, facts, 'down', 'down', 'enter', 'backspace', 'backspace');
  expect(commands).toMatchObject([2, 3, 1].map((node) => ({ request: { type: 'held', node } })));
  expect(selectedText(state)).toBe('node 0');
});

test('the footer offers the keys of the message in place of those that they hide', () => {
  const footer = framedScreenOf(press(start, facts, 'down').state, feed, facts).at(-1);
  expect(footer).toContain('Enter deliver  ⌫ drop');
  expect(footer).not.toContain('details');
});

test('while a node is selected, the same keys keep their meaning', () => {
  expect(press(start, facts, 'x').commands).toMatchObject([{ request: { type: 'stop', node: 0 } }]);
  expect(press(start, facts, 'enter').state.overlay).toEqual({ type: 'node' });
  expect(press(start, facts, '2').state.view.stack).toEqual(['eventLog']);
});

test('a message that only travels cannot be selected', async () => {
  const travelling = factsOf(feedOf(await recordsOf('run3', { untilMs: 1_500 })));
  expect(press(start, travelling, 'down').state).toMatchObject({ selected: 1, selectedMessageKey: null });
});

test('a watcher can read a message, but not drop it', () => {
  const watched = { ...facts, mayControl: false };
  expect(press(start, watched, 'down', 'backspace').commands).toEqual([]);
  const page = currentPage(press(start, watched, 'down', 'i').state, watched) ?? expect.fail('no page');
  expect(plainPageText(page)).toMatch(/from, to +p0 to a1\n.*\nmessage +prepare 1\.p0/);
});

test('a click on a label selects its message, and a second one opens it', () => {
  const rows = framedScreenOf(start, feed, facts);
  const row = rows.findLastIndex((text) => text.includes('p0 prepare 1.p0 held'));
  const click = (state: State): State =>
    handleMouse(
      { type: 'mouse', mouseAction: 'click', row, column: rows[row]?.indexOf('held') ?? 0 },
      state,
      facts,
    ).actions.reduce((now, action) => reduce(now, action, facts).state, state);
  expect(selectedText(click(start))).toBe('p0 to a3: prepare 1.p0');
  expect(click(click(start)).overlay?.type).toBe('page');
});
