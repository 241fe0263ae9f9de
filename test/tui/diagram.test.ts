/**
 * The diagram that replaces the log and message panes: its content at each size, and its keys. `export` must print the
 * same diagram.
 */
import { describe, expect, onTestFinished, test } from 'vitest';
import { textDiagramOf } from '../../src/cli/output/export-text.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { RecordFeed, feedOptionsByKind } from '../../src/timeline/feed.js';
import { unicodeGlyphs } from '../../src/tui/terminal/look.js';
import { currentLayout } from '../../src/tui/panes/layout.js';
import { paintLivePanes, updatePanes } from '../../src/tui/panes/live-panes.js';
import { scrollPane } from '../../src/tui/search-and-scroll.js';
import { Store } from '../../src/tui/store.js';
import { stylePattern, widthOf } from '../../src/tui/terminal/width.js';
import { type Run, simulated } from '../recording/diagram/small-run.js';
import { presetNamed, stateAt, insideFrame } from './scene.js';
import { createWorldSession } from './world-session.js';
import { isDiagramShown } from '../../src/tui/state/state.js';

const runs = new Map<string, Run>();
for (const [name, seed] of [
  ['run2', 6],
  ['replicas', 4],
  ['multicast', 1],
] as const) {
  runs.set(name, await simulated(name, seed, 800, { lossRatio: 0.05 }));
}

const runOf = (name: string) => runs.get(name) ?? expect.fail(`no run ${name}`);

/** A dashboard on a recording, without a terminal. */
function open(
  records: readonly TraceRecord[],
  columns: number,
  rows: number,
  kind: 'recorded' | 'live' = 'recorded',
): Store {
  const store: Store = new Store({
    initialState: stateAt(columns, rows),
    now: () => 0,
    runCommand: (command) => {
      if (command.type === 'scroll') scrollPane(store, command.pane, command.scroll);
    },
    paint: () => {},
  });
  const fail = (error: unknown): never => {
    throw error;
  };
  const feed = new RecordFeed(() => {}, fail, feedOptionsByKind.recorded);
  store.showRun(feed, { kind, mayControl: false, ownsProcesses: false, endReason: null });
  feed.addRecords(records);
  feed.finish();
  store.refreshScreen();
  onTestFinished(() => store.close());
  return store;
}

function press(store: Store, ...names: readonly string[]): Store {
  for (const name of names) store.handleKeyPresses([{ type: 'key', name, text: [...name].length === 1 ? name : null }]);
  return store;
}

/** Returns the rows of the live panes, without colours. */
const paneOf = (store: Store): readonly string[] => insideFrame(framedPaneOf(store));

function framedPaneOf(store: Store): readonly string[] {
  const { panes, state, facts } = store;
  updatePanes(panes, state, facts);
  const live = paintLivePanes(panes, state, facts, currentLayout(state, facts), unicodeGlyphs);
  return live.map((row) => row.replace(stylePattern, ''));
}

describe.each(['run2', 'replicas', 'multicast'])('the diagram of %s', (name) => {
  const { run, records } = runOf(name);

  test('the dashboard draws what export prints, whose times are in seconds', { tags: 'slow' }, () => {
    for (const width of [80, 132]) {
      const store = press(open(records, width + 2, 2_000), '5');
      const [, ...rows] = paneOf(store);
      const selection = { fromMs: 0, toMs: Number.POSITIVE_INFINITY, nodes: null };
      const text = textDiagramOf(run, records, selection, { width, level: 'info' });
      expect(
        `${rows
          .map((row) => row.trimEnd().replace(/^0:0/, '   '))
          .join('\n')
          .trimEnd()}\n`,
      ).toBe(text);
      expect(text).toMatch(/ is CHOSEN: /);
    }
  });

  test('every row of the screen is as wide as the screen, at each size and with a row chosen', { tags: 'slow' }, () => {
    for (const [width, height] of [
      [40, 10],
      [80, 24],
      [160, 48],
    ] as const) {
      const store = press(open(records, width, height), '5');
      for (const keys of [[], ['k', 'k'], ['O'], ['w'], ['g'], ['e'], ['enter']]) {
        press(store, ...keys);
        const { livePanes } = currentLayout(store.state, store.facts);
        const rows = framedPaneOf(store);
        expect(rows).toHaveLength(livePanes.rows);
        expect(rows.filter((row) => widthOf(row) !== width)).toEqual([]);
      }
    }
  });
});

describe('keys on the diagram', () => {
  const { records } = runOf('run2');

  test('lead from a row to its event, to the explanation of its decree, and back', () => {
    const store = press(open(records, 120, 40), '5', 'k', 'k', 'k');
    const row = store.facts.selectedRow?.row ?? expect.fail('no row is chosen');
    expect(paneOf(store).join('\n')).toContain(`Event ${row.event} `);
    press(store, 'enter');
    expect(store.facts.viewedEvent?.event).toBe(row.event);
    expect(paneOf(store).join('\n')).not.toContain('Event ');
    press(store, 'E', 'k', 'y');
    expect(store.state.overlay).toMatchObject({ type: 'certificate', decree: 0 });
    press(store, 'esc', '5');
    expect(isDiagramShown(store.state)).toBe(false);
    expect(paneOf(store)[0]).toContain(' 2 Log ');
  });

  test('explain the event at the cursor, and show the outcome of each message', () => {
    const store = press(open(records, 120, 40), '5', '/', ...'reports no earlier vote', 'enter', 'n');
    const text = paneOf(store).join(' ').replaceAll(/ +/g, ' ');
    expect(text).toMatch(/promises p2's ballot 1\.p2\. From now on, a\d must reject all lower ballots/);
    expect(text).toMatch(/promise 1\.p2 to p2 (?:after [\d.]+ ms|\(lost\))/);
  });

  test('pause the diagram when a row is selected, and G follows the run again', () => {
    const store = press(open(records, 80, 24), '5', 'k');
    const before = paneOf(store).slice(2, 8);
    expect(paneOf(store)[0]).toContain('scrolled');
    press(store, 'k', 'j');
    expect(paneOf(store).slice(2, 8)).toEqual(before);
    press(store, 'G');
    expect(store.state.diagram.follow).toBe(true);
    expect(store.facts.selectedRow).toBeNull();
  });

  test.each([
    ['a4', /^.{49}[●◄►▷◁✕]|\ba4\b/],
    ['1.p1 a4', /\b1\.p1\b/],
    ['decree 0', /[●═]/],
    ['rejected', /rejects/],
  ])('filter by %s', { tags: 'slow' }, (words, fits) => {
    const filtered = press(open(records, 260, 400), '5', 'f', ...words, 'enter');
    const rows = (store: Store): readonly string[] => paneOf(store).filter((row) => /^ *\d:\d\d\.\d{3} /.test(row));
    expect(rows(filtered).length).toBeGreaterThan(2);
    expect(rows(filtered).filter((row) => !fits.test(row))).toEqual([]);
    const all = rows(press(filtered, 'esc', 'esc'));
    expect(all.length).toBeGreaterThan(20);
    expect(all.every((row) => fits.test(row))).toBe(false);
  });

  test('report that no row matches a filter, and how to clear it', () => {
    const store = press(open(records, 80, 24), '5', 'f', ...'decree 7', 'enter');
    expect(paneOf(store).join('')).toContain(
      'no row contains "decree 7" (debug lines are hidden); Esc clears the filter',
    );
  });

  test('expand grouped columns as far as they fit, and refuse this without a diagram', () => {
    const heads = (width: number): string => paneOf(press(open(records, width + 2, 24), '5', 'O'))[1] ?? '';
    expect(heads(80)).toMatch(/c\.\. .*l6 +l7 +l8 +l9 +l10/);
    expect(heads(160)).toMatch(/c11 +c12 .*l10/);
  });
});

test('events that arrived too fast to draw are drawn once the run is quiet', () => {
  const { records } = runOf('replicas');
  const shown = paneOf(press(open(records, 120, 400), '5'));
  const store = press(open(records.slice(0, 50), 120, 400, 'live'), '5');
  paneOf(store);
  const feed = new RecordFeed(
    () => {},
    (error) => expect.fail(String(error)),
    feedOptionsByKind.recorded,
  );
  store.showRun(feed, { kind: 'live', mayControl: false, ownsProcesses: false, endReason: null });
  feed.addRecords(records.slice(0, 50));
  feed.flushReorderBuffer();
  paneOf(store);
  feed.addRecords(records.slice(50));
  feed.finish();
  expect(paneOf(store).join('\n')).toContain('events skipped to keep up with the run');
  for (const nowMs of [1_000, 2_000, 3_000]) {
    store.dispatch({ type: 'tick', nowMs });
    paneOf(store);
  }
  expect(paneOf(store).slice(1)).toEqual(shown.slice(1));
});

test('the keys for steps and milestones start from the selected row', () => {
  const { records } = runOf('run2');
  const at = (...keys: readonly string[]) => press(open(records, 120, 36), '5', 'g', ...keys).state.atEvent;
  const { facts } = press(open(records, 120, 36), '5', 'g');
  const selected = facts.selectedRow?.row.event ?? expect.fail('no row');
  expect(at('}')).toBe(facts.events.nextMilestone(selected, 1));
  expect(at('.')).toBe(selected + 1);
  expect(at('j', '}')).toBeLessThan(facts.events.total);
});

test.each([80, 160])('the end of a diagram of %i columns says who waits, for what and for how long', async (width) => {
  const session = createWorldSession(await presetNamed('duel'));
  session.advanceTo(9_000);
  const records: TraceRecord[] = [];
  session.subscribe((batch) => records.push(...batch))();
  const rows = paneOf(press(open(records, width + 2, 24, 'live'), '5'));
  expect(rows.every((row) => widthOf(row) === width)).toBe(true);
  const end = rows.slice(rows.findIndex((row) => row.includes('○')));
  const text = end.map((row) => row.replace(/^[ │○]+/, '').trimEnd()).join(' ');
  expect(end.length).toBe(width === 80 ? 2 : 1);
  expect(text).toMatch(/^(?:(?:[pc]\d|[pc]\d and [pc]\d:) (?:resends in|retries in|backs off) [\d.]+ s(?:; |$|…)?)+/);
});
