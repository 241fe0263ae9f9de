/** The cursors in the log and message panes, and keys that act only on the focused pane. */
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { RecordFeed } from '../../src/timeline/feed.js';
import { unicodeGlyphs } from '../../src/tui/terminal/look.js';
import { currentLayout } from '../../src/tui/panes/layout.js';
import { paintLivePanes, updatePanes } from '../../src/tui/panes/live-panes.js';
import { currentPage, plainPageText } from '../../src/tui/screens/page.js';
import { scrollPane, searchWholeRun } from '../../src/tui/search-and-scroll.js';
import { initialState } from '../../src/tui/state/state.js';
import { Store } from '../../src/tui/store.js';
import { repeatTest } from '../repeats.js';
import { batch, LogScript, r0 } from '../views/log-script.js';
import { feedAt, feedOf } from './scene.js';

let feed: RecordFeed;
beforeAll(async () => {
  feed = await feedAt('run2', 12_000);
});

function open(columns: number, rows: number, shown = feed): Store {
  const store: Store = new Store({
    initialState: initialState({ entries: [], columns, rows, nowMs: 0 }),
    now: () => 0,
    runCommand: (command) => {
      if (
        command.type === 'scroll' &&
        !scrollPane(store, command.pane, command.scroll) &&
        command.scroll.by === 'match'
      )
        void searchWholeRun(store, shown.timeline, command.pane, command.scroll.direction);
    },
    paint: () => {},
  });
  store.showRun(shown, { kind: 'live', mayControl: true, ownsProcesses: false, endReason: null });
  store.dispatch({ type: 'opened' });
  onTestFinished(() => store.close());
  return store;
}

function press(store: Store, ...names: readonly string[]): Store {
  for (const name of names) store.handleKeyPresses([{ type: 'key', name, text: [...name].length === 1 ? name : null }]);
  return store;
}

function rowsOf(store: Store): readonly string[] {
  const { panes, state, facts } = store;
  updatePanes(panes, state, facts);
  return paintLivePanes(panes, state, facts, currentLayout(state, facts), unicodeGlyphs);
}

/** Returns true if the selected log line is visible, or if there is no selection and the log follows the run. */
function isInSight(store: Store): boolean {
  const { chosen } = store.panes.eventLog;
  if (chosen === null) return store.state.eventLog.follow;
  const start = `${(chosen.atMs / 1_000).toFixed(3)} ${chosen.label} `;
  return rowsOf(store).some((row) => row.includes(start) && row.includes(chosen.text.slice(0, 12)));
}

const pageText = ({ state, facts }: Store): string => {
  const page = currentPage(state, facts);
  return page === null ? '' : plainPageText(page);
};

describe('Enter', () => {
  test('opens a log line in full, and a second Enter goes to its event', () => {
    const store = press(open(80, 24), '2', '/', ...'is decided', 'enter', 'enter');
    const { expandedLine } = store.facts;
    if (expandedLine?.type !== 'eventLog') return expect.fail('no line is open');
    expect(expandedLine.line.text).toMatch(/is decided/);
    expect(pageText(store)).toContain(expandedLine.line.text);
    expect(press(store, 'enter').state).toMatchObject({ atEvent: expandedLine.event, overlay: null });
  });

  test('lists the commands of a batch that a filter has found', () => {
    const store = press(open(80, 24, feedOf(LogScript.whole().records)), '2', 'f', ...'append y 3', 'enter', 'enter');
    expect(pageText(store)).toMatch(/4 commands.*\n1 of 4 +put y 2\n2 of 4 +get x\n3 of 4 +append y 3\n4 of 4/);
  });

  test('opens a message in full with its outcome, and Up goes to the previous message', () => {
    const store = press(open(120, 36), '3', 'f', ...'promise', 'enter', 'enter');
    expect(pageText(store)).toMatch(
      /from, to +a\d to p\d\nmessage +promise \d\.p\d.*\noutcome +delivered after [\d.]+ ms/,
    );
    const before = store.facts.expandedLine?.event ?? 0;
    press(store, 'up');
    expect(store.facts.expandedLine?.event).toBeLessThan(before);
    expect(press(store, 'esc').state).toMatchObject({ atEvent: null, overlay: null });
  });
});

test('log messages have the names from the papers, and the filter also accepts recorded names', async () => {
  const store = press(open(120, 36, await feedAt('replicas', 20_000)), '3', 'f', ...'p2a', 'enter', 'enter');
  expect(rowsOf(store).join('\n')).toMatch(/r0→ r1 +accept +1\.r0 .*\n.* slot \d/);
  expect(pageText(store)).toMatch(/^message +accept 1\.r0 slot \d.*; "p2a" in recordings$/m);
});

describe('keys that act only on the focused pane', () => {
  test('f sets the filter of that pane, and Esc clears it', () => {
    const store = press(open(160, 48), '3', 'f', ...'rejected', 'enter', '2', 'f', ...'a4 ', 'enter');
    expect(store.state).toMatchObject({ eventLog: { filter: 'a4' }, messages: { filter: 'rejected' } });
    updatePanes(store.panes, store.state, store.facts);
    const { messages, eventLog } = store.panes;
    expect(new Set(messages.matchingItems().map(({ message }) => message.type))).toEqual(new Set(['rejected']));
    expect(eventLog.matchingItems().length).toBeGreaterThan(0);
    // The first Esc clears only the focused pane's filter.
    expect(press(store, 'esc').state).toMatchObject({ eventLog: { filter: '' }, messages: { filter: 'rejected' } });
  });

  test('/ and n search that pane, and w toggles its wrapping', () => {
    const store = press(open(160, 48), '3', '/', ...'promise', 'enter');
    const first = store.panes.messages.chosen;
    press(store, 'n');
    const next = store.panes.messages.chosen;
    expect([first, next].map((each) => each?.message.type)).toEqual(['promise', 'promise']);
    expect(next?.id).toBeLessThan(first?.id ?? 0);
    expect(store.panes.eventLog.chosen).toBeNull();
    expect(press(store, 'w').state).toMatchObject({ eventLog: { wrap: true }, messages: { wrap: false } });
  });
});

repeatTest([
  [80, 24],
  [120, 36],
  [160, 48],
])('the cursor of a wrapped log is always visible at %i x %i', (columns, rows) => {
  const store = press(open(columns, rows), '2');
  for (const key of ['k', 'k', 'page-up', 'k', 'page-down', 'g', 'j', 'j', 'j', 'page-down']) {
    press(store, key);
    expect({ key, isInSight: isInSight(store) }).toEqual({ key, isInSight: true });
  }
});

test.each([['2'], ['3'], ['2', 'shift-tab']])(
  'after %s, the page keys skip no wrapped line',
  { tags: 'slow' },
  (...keys) => {
    const store = press(open(80, 24), ...keys);
    const window = keys[0] === '2' ? store.panes.eventLog : store.panes.messages;
    const shownIds = () => {
      rowsOf(store);
      return window.paintedItems.map(({ id }) => id);
    };
    shownIds();
    press(store, 'F');
    const all = window.matchingItems().map(({ id }) => id);
    for (const key of ['page-up', 'page-down']) {
      const seen = new Set(shownIds());
      for (let turn = 0; turn < all.length / 3; turn++) {
        press(store, key);
        for (const id of shownIds()) seen.add(id);
      }
      expect(seen, key).toEqual(new Set(all));
    }
  },
);

describe('the mouse', () => {
  const mouse = (store: Store, mouseAction: 'click' | 'wheel-up' | 'wheel-down', row: number, column = 5): Store => {
    store.handleKeyPresses([{ type: 'mouse', mouseAction, row, column }]);
    return store;
  };
  /** Returns the screen row and column of the first match of `text` in the panes. */
  const placeOf = (store: Store, text: RegExp): { readonly row: number; readonly column: number } => {
    const { state, facts } = store;
    const layout = currentLayout(state, facts);
    const above = layout.headerRows + layout.nodePaneRows;
    const rows = rowsOf(store);
    const row = rows.findIndex((each) => text.test(each));
    expect(row).toBeGreaterThan(0);
    return { row: above + row, column: rows[row]?.search(text) ?? 0 };
  };

  test('is ignored until M is pressed, so that the terminal can select text', () => {
    const store = open(120, 36);
    const before = store.state;
    expect(mouse(mouse(store, 'click', 8), 'wheel-up', 30).state).toEqual(before);
  });

  test.each([
    [80, 24],
    [120, 36],
    [160, 48],
  ])('selects the clicked item, and a second click opens it, at %i x %i', (columns, rows) => {
    const store = press(open(columns, rows), 'M', '1', '2', 'F');
    const pointed = /\d\.\d{3} [aplc]\d+ +\S+ \S+ [^\s…]+/;
    const place = placeOf(store, pointed);
    const [words = ''] = rowsOf(store).flatMap((row) => pointed.exec(row)?.[0] ?? []);
    mouse(store, 'click', place.row, place.column);
    expect(store.panes.eventLog.chosen?.text).toContain(words.split(/ +/).slice(2).join(' '));
    mouse(store, 'click', place.row, place.column);
    expect(store.state.overlay).toMatchObject({ type: 'line', pane: 'eventLog' });
    press(store, 'esc', '1');
    const { headerRows } = currentLayout(store.state, store.facts);
    mouse(store, 'click', headerRows + 3);
    expect(store.state).toMatchObject({ view: { focus: 'nodes' }, selected: 1, overlay: null });
    expect(mouse(store, 'click', headerRows + 3).state.overlay).toEqual({ type: 'node' });
  });

  test('does not move a clicked diagram row, although its explanation opens below', () => {
    const store = press(open(120, 36), '5', 'M');
    const before = rowsOf(store);
    const { row } = placeOf(store, /prepares/);
    mouse(store, 'click', row);
    const above = currentLayout(store.state, store.facts).headerRows;
    expect(rowsOf(store)[row - above]).toBe(before[row - above]);
    const event = store.facts.selectedRow?.row.event;
    mouse(store, 'click', row);
    expect(store.state.atEvent).toBe(event);
  });

  test('chooses a slot in the list of slots, and opens it', async () => {
    const store = press(open(120, 36, await feedAt('replicas', 12_000)), 'M', '4', '1');
    const { selected } = store.state;
    const { row } = placeOf(store, /^│ +0 1\.r0 /);
    mouse(store, 'click', row);
    expect(store.facts.selectedSlot).toBe(0);
    expect(store.state).toMatchObject({ selected, view: { focus: 'pane', stack: ['slots'] }, overlay: null });
    mouse(store, 'click', placeOf(store, /› +0 1\.r0 /).row, 60);
    expect(store.state.overlay).toMatchObject({ type: 'slot', slot: 0 });
  });

  test('scrolls the pane under the pointer, without selecting a line', () => {
    const store = press(open(160, 36), 'M');
    const { row } = placeOf(store, /\d\.\d{3} [aplc]\d+ /);
    mouse(press(store, '3'), 'wheel-up', row, 110);
    expect([store.state.messages.follow, store.state.eventLog.follow]).toEqual([false, true]);
    mouse(press(store, '0'), 'wheel-up', row, 10);
    expect([store.state.eventLog.follow, store.panes.eventLog.chosen]).toEqual([false, null]);
  });
});

describe('the list of slots', () => {
  const script = new LogScript();
  script.leads('1.0', 0);
  const decide = (begin: number, end: number): void => {
    for (let slot = begin; slot < end; slot++) script.votes(r0, '1.0', slot, batch(slot + 1, `put k${slot} 1`));
  };

  test('follows the newest slot, pauses while a slot is selected, and follows again on G', () => {
    decide(0, 60);
    const shown = feedOf(script.records);
    const store = press(open(80, 24, shown), '4', 'k', 'k');
    const slotRows = (): readonly string[] => rowsOf(store).filter((row) => /put k\d+/.test(row));
    const before = slotRows();
    expect(before.join('\n')).toMatch(/› +57 /);
    const known = script.records.length;
    decide(60, 90);
    shown.addRecords(script.records.slice(known));
    shown.flushReorderBuffer();
    store.refreshScreen();
    expect(slotRows()).toEqual(before);
    expect(rowsOf(store).join('\n')).toContain('scrolled, 30 newer');
    expect(rowsOf(press(store, 'G')).join('\n')).toMatch(/› +89 /);
    expect(rowsOf(press(store, 'g')).join('\n')).toMatch(/› +0 /);
    press(store, '/', 'k', '1', '7', 'enter', 'N');
    expect(store.facts.selectedSlot).toBe(17);
    press(store, ':', ...'slot 42', 'enter');
    expect(store.facts.selectedSlot).toBe(42);
  });
});
