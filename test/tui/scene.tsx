/** Fixtures for tests of keys and panels. They show any moment of a simulated run, at any terminal size. */
import { stripVTControlCharacters } from 'node:util';
import { Box, renderToString } from 'ink';
import type { ReactNode } from 'react';
import stringWidth from 'string-width';
import { expect } from 'vitest';
import { loadPreset } from '../../src/preset/load.js';
import type { NodeId } from '../../src/paxos/ballot.js';
import type { Preset, TraceLevel } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import type { RunFacts } from '../../src/tui/state/facts.js';
import { RecordFeed } from '../../src/timeline/feed.js';
import { unicodeGlyphs } from '../../src/tui/terminal/look.js';
import {
  createLivePanes,
  type LivePanes,
  paintLivePanes,
  updatePanes,
  ScreenCanvas,
} from '../../src/tui/panes/live-panes.js';
import { currentLayout } from '../../src/tui/panes/layout.js';
import { paintList } from '../../src/tui/screens/fault-panel.js';
import { Rows } from '../../src/tui/parts/rows.js';
import { paintHelp } from '../../src/tui/help.js';
import { paintPage } from '../../src/tui/parts/page-view.js';
import { currentListPage, type Page, type ScreenCommand, type State, initialState } from '../../src/tui/state/state.js';
import { type Pane, type View, openPane } from '../../src/tui/state/view.js';
import { Footer } from '../../src/tui/footer.js';
import { paintHeader } from '../../src/tui/panes/header.js';
import { headlineText } from './picture/headline-text.js';
import { RunScreen } from '../../src/tui/root.js';
import { PastView } from '../../src/tui/panes/past-view.js';
import { reduce } from '../../src/tui/reduce.js';
import { actionForKey } from '../../src/tui/keys/keymap.js';
import { chosenProposalIn } from '../../src/views/cluster/outcome.js';
import { isLong } from '../seeds.js';
import { createWorldSession } from './world-session.js';

export async function presetNamed(name: string): Promise<Preset> {
  return presetWith(name, []);
}

/** `overrides` are as after --set. */
export async function presetWith(name: string, overrides: readonly string[]): Promise<Preset> {
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides });
  if (!loaded.ok) expect.fail(loaded.reason);
  return loaded.preset;
}

/** Returns a feed that has already processed all the records. */
export function feedOf(records: readonly TraceRecord[]): RecordFeed {
  const feed = new RecordFeed(
    () => {},
    (error) => {
      throw error;
    },
  );
  for (let index = 0; index < records.length; index += 40) feed.addRecords(records.slice(index, index + 40));
  feed.flushReorderBuffer();
  return feed;
}

/** Returns a feed with the run up to virtual time `atMs`. At normal pace, run2 has decided after ten seconds. */
export async function feedAt(
  preset: string,
  atMs: number,
  act: readonly Act[] = [],
  trace?: TraceLevel,
): Promise<RecordFeed> {
  const session = createWorldSession({ ...(await presetNamed(preset)), ...(trace === undefined ? {} : { trace }) });
  for (const { atMs: actAtMs, request } of act) {
    session.advanceTo(actAtMs);
    await session.request(request);
  }
  session.advanceTo(atMs);
  const records: TraceRecord[] = [];
  session.subscribe((batch) => records.push(...batch))();
  return feedOf(records);
}

type Act = {
  readonly atMs: number;
  readonly request: Parameters<ReturnType<typeof createWorldSession>['request']>[0];
};

/** The facts at the feed's newest event. To show a past moment, change `chosenProposal` together with `cluster`. */
export function factsOf(feed: RecordFeed, change: Partial<RunFacts> = {}): RunFacts {
  return {
    cluster: feed.cluster,
    verdict: feed.judge.verdict(),
    slots: feed.slots,
    traffic: feed.traffic,
    heldMessages: feed.messages.heldCopies,
    kind: 'live',
    mayControl: true,
    ownsProcesses: true,
    endReason: null,
    elapsedMs: feed.cluster.lastRecordAtMs,
    pendingRecordCount: 0,
    events: feed.timeline,
    viewedEvent: null,
    pace: feed.cluster.pace,
    clockSpeed: 1,
    clockState: null,
    decisionReasons: null,
    chosenProposal: chosenProposalIn(feed.turns.turningPoints, feed.cluster),
    selectedRow: null,
    selectedSlot: feed.slots.lastSlot,
    expandedLine: null,
    branchComparison: null,
    playState: null,
    ...change,
  };
}

export const presetPlace = (name: string) => ({ type: 'preset', name, isSimulated: false }) as const;

const entries = ['run', 'run2', 'run3', 'duel'].map((name) => ({
  section: 'Run' as const,
  group: '',
  name,
  title: `Title of ${name}`,
  teaches: [`What ${name} teaches.`],
  target: presetPlace(name),
}));

type Scene = Partial<State> & { readonly nodeView?: View['nodes']; readonly pane?: Pane };

/** The state of a run. By default it shows the table, and no pane is open. */
export function stateAt(columns: number, rows: number, { nodeView = 'table', pane, ...change }: Scene = {}): State {
  const state = initialState({ entries, columns, rows, nowMs: 0 });
  const base = { ...state.view, nodes: nodeView };
  const view = pane === undefined ? base : openPane(base, pane);
  return { ...state, screen: 'run', view, openedTarget: presetPlace('run2'), ...change };
}

/** Presses keys by name in order. Returns the new state and the commands that the keys produced. */
export function press(
  state: State,
  facts: RunFacts,
  ...names: readonly string[]
): { state: State; commands: ScreenCommand[] } {
  const commands: ScreenCommand[] = [];
  let now = state;
  for (const name of names) {
    const text = name === 'space' ? ' ' : [...name].length === 1 ? name : null;
    const action = actionForKey({ type: 'key', name, text }, now, facts);
    if (action === null) continue;
    const transition = reduce(now, action, facts);
    now = transition.state;
    commands.push(...transition.commands);
  }
  return { state: now, commands };
}

/** Like `screenOf`, but at the past event `state.atEvent`. */
export const pastScreenOf = (state: State, feed: RecordFeed, facts: RunFacts): readonly string[] =>
  screenOf(state, feed, facts, pastPanesOf(state, feed));

/** Returns only the log and message panes. They need no Ink, so tests can check hundreds of events quickly. */
export function pastPaneRowsOf(state: State, feed: RecordFeed, facts: RunFacts): readonly string[] {
  const panes = pastPanesOf(state, feed);
  updatePanes(panes, state, facts);
  return paintLivePanes(panes, state, facts, currentLayout(state, facts), unicodeGlyphs);
}

function pastPanesOf(state: State, feed: RecordFeed): LivePanes {
  const past = new PastView(feed);
  past.shownState(state, false);
  return past.panes;
}

/** Like `framedScreenOf`, but without the outer sides of the frames. */
export const screenOf: typeof framedScreenOf = (...options) =>
  framedScreenOf(...options).map((row) => row.replace(/^│/, ' ').replace(/ *│$/, ''));

/** Returns what is inside a frame of the screen's width, with its title. */
export const insideFrame = (rows: readonly string[]): readonly string[] =>
  rows.slice(0, -1).map((row) => row.slice(1, -1));

/** Returns all rows of the screen, including the panes' content. */
export function framedScreenOf(
  state: State,
  feed: RecordFeed,
  facts: RunFacts = factsOf(feed),
  panes = createLivePanes(feed.eventLog, feed.messages, { turningPoints: feed.turns }),
): readonly string[] {
  const canvas = new ScreenCanvas();
  updatePanes(panes, state, facts);
  const run = (
    <>
      <RunScreen state={state} facts={facts} canvas={canvas} glyphs={unicodeGlyphs} />
      <Footer state={state} facts={facts} />
    </>
  );
  canvas.setInkFrame(drawn(run, state.columns));
  return canvas.rows({ state, facts, panes });
}

/** Renders a component with Ink, and returns its rows. */
const drawn = (component: ReactNode, columns: number): readonly string[] =>
  renderToString(<Box flexDirection="column">{component}</Box>, { columns }).split('\n');

export const headerRows = (state: State, facts: RunFacts, rows: number): readonly string[] =>
  paintHeader(state, facts, rows, unicodeGlyphs);

/** The second row as plain text, with room for all of it. */
/** The facts of one who has stepped to the newest event. */
export const steppedTo = (facts: RunFacts): RunFacts => ({
  ...facts,
  viewedEvent: { event: facts.events.total, atMs: 0, nodeLabel: '', text: '', hasNoLogLine: false, isPast: false },
});

export const headline = (facts: RunFacts, width = 1_000): string => headlineText(facts, width).trim();

export const footerRows = (state: State, facts: RunFacts): readonly string[] =>
  drawn(<Footer state={state} facts={facts} />, state.columns);

/** The faults panel or the held messages, without the footer. */
export function listRows(state: State, facts: RunFacts): readonly string[] {
  const page = currentListPage(state) ?? expect.fail('no list is open');
  const options = { state, facts, width: state.columns, rows: state.rows - 1, glyphs: unicodeGlyphs };
  return drawn(<Rows rows={paintList(page, options, false)} />, state.columns);
}

export const pageRows = (page: Page, columns: number, rows: number): readonly string[] =>
  drawn(<Rows rows={paintPage(page, { columns, rows }, unicodeGlyphs)} />, columns);

export const helpRows = (offset: number, columns: number, rows: number): readonly string[] =>
  drawn(<Rows rows={paintHelp({ query: '', screen: 'run', offset }, { columns, rows }, unicodeGlyphs)} />, columns);

/**
 * Returns the screens that have too few or too many rows, or a row that is too wide. By default, the key sequences
 * rotate through the terminal sizes. In `test:long`, each sequence is drawn at every size.
 */
export function misfitsOf(feed: RecordFeed, selected: NodeId, keySequences: readonly (readonly string[])[]): unknown[] {
  const facts = factsOf(feed);
  const heights = [10, 13, 18, 24, 48];
  const misfits: unknown[] = [];
  let turn = 0;
  for (let columns = 40; columns <= 200; columns += 13) {
    for (const keys of keySequences) {
      turn++;
      if (!isLong && turn % 2 === 0) continue;
      for (const rows of isLong ? heights : [heights[turn % heights.length] ?? 24]) {
        const nodeView = columns % 2 === 0 ? 'picture' : 'table';
        const screen = framedScreenOf(
          press(stateAt(columns, rows, { selected, nodeView }), facts, ...keys).state,
          feed,
          facts,
        );
        const widest = widestOf(screen);
        if (screen.length !== rows || widest > columns)
          misfits.push({ columns, rows, keys, length: screen.length, widest });
      }
    }
  }
  return misfits;
}

/** Returns the width of the widest row. */
const widestOf = (screen: readonly string[]): number => Math.max(...screen.map(widthOf));

const widths = new Map<string, number>();
/** Matches text in which no character combines with the previous one: letters, box drawing and arrows. */
const separate = /^[\x20-\x7e\u00a0-\u024f\u2010-\u20cf\u2100-\u27bf]*$/;

/** Returns the width of a row. Widths are cached by character, since measuring whole rows made some tests slow. */
export function widthOf(row: string): number {
  const text = stripVTControlCharacters(row);
  if (!separate.test(text)) return stringWidth(text);
  let columns = 0;
  for (const character of text) {
    const width = widths.get(character) ?? stringWidth(character);
    widths.set(character, width);
    columns += width;
  }
  return columns;
}
