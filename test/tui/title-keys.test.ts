/** A digit that the title of a pane offers opens that pane, whatever is selected or open. */
// @module-tag slow
import { stripVTControlCharacters } from 'node:util';
import { renderToString } from 'ink';
import { createElement } from 'react';
import { expect, test } from 'vitest';
import { openBrokenVersion, openQuestion } from '../../src/cli/scenarios/open-playground.js';
import { ScreenCanvas, updatePanes } from '../../src/tui/panes/live-panes.js';
import { Dashboard } from '../../src/tui/root.js';
import { selectedMessage } from '../../src/tui/state/selected-message.js';
import type { State } from '../../src/tui/state/state.js';
import { type Pane, topPane } from '../../src/tui/state/view.js';
import type { Store } from '../../src/tui/store.js';
import { unicodeGlyphs } from '../../src/tui/terminal/look.js';
import { installation } from './guided-run.js';
import { press } from './scene.js';
import { openDashboard, openDashboardOn } from './simulated-dashboard.js';

const sizes = [
  { columns: 80, rows: 14 },
  { columns: 80, rows: 24 },
  { columns: 160, rows: 48 },
];

/** The upper edges of all frames on the screen. */
function titlesOf(state: State, { facts, panes }: Store): string {
  const canvas = new ScreenCanvas();
  updatePanes(panes, state, facts);
  const screen = createElement(Dashboard, { state, facts, panes, canvas, glyphs: unicodeGlyphs });
  canvas.setInkFrame(renderToString(screen, { columns: state.columns }).split('\n'));
  const rows = canvas.rows({ state, facts, panes }).map(stripVTControlCharacters);
  return rows.flatMap((row) => row.match(/╭─[^─]*/g) ?? []).join('\n');
}

/** These keys close their pane if it is open. */
const toggledPanes: { readonly [digit: string]: Pane } = { 4: 'slots', 5: 'diagram', 6: 'charts' };

/** Returns the tabs whose digit sends a request, or leaves its pane closed. A dialog or a prompt may keep the digit. */
function wrongDigits(store: Store): readonly string[] {
  return sizes.flatMap((size) => {
    const before = { ...store.state, ...size };
    return [...titlesOf(before, store).matchAll(/ (\d) [A-Z]\w+ /g)].flatMap(([tab, digit = '']) => {
      const { state, commands } = press(before, store.facts, digit);
      const pane = toggledPanes[digit];
      const works =
        pane === undefined
          ? titlesOf(state, store).includes(`[${digit} `)
          : (topPane(state.view) === pane) !== (topPane(before.view) === pane);
      return commands.length === 0 && (works || before.overlay !== null) ? [] : `${tab}at ${size.columns}x${size.rows}`;
    });
  });
}

type Opened = Awaited<ReturnType<typeof openDashboardOn>>;

/** Each way begins where the one before has ended, and is checked after each of its keys. */
async function walk({ store, type }: Opened, ...ways: readonly string[]): Promise<void> {
  const keys = ways.flatMap((way) => way.split(' '));
  for (const [index, key] of keys.entries()) {
    await type(key);
    expect(wrongDigits(store), keys.slice(0, index + 1).join(' ')).toEqual([]);
  }
}

const pages = 'enter esc i esc y esc B esc h esc';
const panes = '1 2 o O 3 enter esc 4 5 up 6 0';

test.each(['run3', 'replicas', 'multicast'])('in the preset %s', async (name) => {
  const run = await openDashboard(name);
  await run.pass(20_000);
  await walk(run, pages, panes, 'left down E');
});

test('while a message is selected, and in the list of held messages', async () => {
  const run = await openDashboard('run3');
  await run.pass(20_000);
  await run.type(...':hold', 'enter', ...'ptea', 'enter');
  await run.pass(1_000);
  await walk(run, 'home down');
  expect(selectedMessage(run.store.state, run.store.facts)).not.toBeNull();
  await walk(run, 'i esc Z h down esc');
});

test('in the playground', async () => {
  const target = { type: 'question', number: 2, withoutRule: 0 } as const;
  const run = await openDashboardOn('run', () => openQuestion(target, installation));
  expect(run.store.state.screen).toBe('play');
  await walk(run, 'right right down tab tab 5 up 0 1 y esc');
});

test('in a guided run and its evidence', async () => {
  const run = await openDashboardOn('run', () => openBrokenVersion('applies-over-holes', installation));
  await walk(run, 'right down', panes, 'E v esc');
});
