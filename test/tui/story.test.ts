/** Lectures, broken versions and the evidence open on the picture, with their text under it. */
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { openBrokenVersion, openLecture } from '../../src/cli/scenarios/open-playground.js';
import { bugNames } from '../../src/paxos/bugs.js';
import { createMachine } from '../../src/protocols/machines.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { endRecordOf } from '../../src/sim/scenario/verdict.js';
import type { OpenTargetResult } from '../../src/tui/commands/content.js';
import { openAtViolation } from '../../src/tui/state/guide.js';
import { initialState, transitionTo } from '../../src/tui/state/state.js';
import { isLong } from '../seeds.js';
import { installation, showGuided, showRecords } from './guided-run.js';
import { factsOf, feedOf, press, presetPlace, widthOf } from './scene.js';

async function guided(opening: Promise<OpenTargetResult>, columns = 80, rows = 24) {
  const shown = await showGuided(await opening, columns, rows);
  onTestFinished(() => shown.store.close());
  return { ...shown, text: (): string => shown.screen().join('\n') };
}

const someBugs = ['forgets-accepted', 'applies-over-holes', 'founds-alone', 'counts-votes-without-digest'] as const;

test.each(isLong ? bugNames : someBugs)(
  '%s opens on the picture, and ends with the rule that it broke',
  { tags: 'slow' },
  async (bug) => {
    const { screen, text, press } = await guided(openBrokenVersion(bug, installation));
    expect(screen()[2]).toContain('[0 Cluster]');
    expect(text()).toMatch(/Broken Paxos ─+ 1 of /);
    expect(text()).not.toContain('Broken rule');
    press('E');
    expect(text().match(/✕ Broken rule: [^…\n]*$/gm)).toHaveLength(1);
    expect(text()).toMatch(/^│ ! /m);
  },
);

test("the broken rule does not blame a proposer for an acceptor's false report", async () => {
  const { text, press } = await guided(openBrokenVersion('promise-omits-accepted', installation));
  for (let step = 1; step < 13; step++) press('right');
  expect(text()).toContain('✕ Broken rule: a quorum must report its votes; the highest must be adopted');
});

test('skips-prepare shows no promise, and marks both values', async () => {
  const { text, press } = await guided(openBrokenVersion('skips-prepare', installation), 160, 60);
  press('E');
  expect(text()).not.toMatch(/promises [○ ]*●/);
  expect(
    text()
      .match(/decided +.!/g)
      ?.map((each) => each.at(-2)),
  ).toEqual(['x', 'y']);
  expect(text()).not.toMatch(/│ (?:decided|voted) +[xy](?!!)/);
});

test("a card's meter does not add up the votes for two values in one ballot", async () => {
  const { text, press } = await guided(openBrokenVersion('reuses-ballot', installation), 160, 60);
  press('E');
  // a2 has voted for x in p0's ballot, and a3 and a4 for y.
  expect(text()).toMatch(/votes +○ ● ●/);
  expect(text()).not.toMatch(/votes +● ● ●/);
});

test('the messages for a node that has restarted stand on its wire if they will arrive', async () => {
  const { text } = await guided(openLecture('disk', 2, installation), 160, 48);
  const [picture = ''] = text().split('A disk that forgets ─');
  expect(picture.match(/p0\S* accept x/g)).toHaveLength(3);
});

test.each([
  [40, 10],
  [60, 17],
  [80, 24],
  [120, 36],
  [160, 48],
])('a lecture fills %ix%i in each view', { tags: 'slow' }, async (columns, rows) => {
  const { screen, press } = await guided(openLecture('leader', 0, installation), columns, rows);
  for (const key of ['space', '5', 'space', '5', '1', '2', '3', '4', '0', 'f', 'esc', 'P', 'page-down', 'esc']) {
    press(key);
    expect(screen(), key).toHaveLength(rows);
    expect(Math.max(...screen().map(widthOf)), key).toBeLessThanOrEqual(columns);
  }
});

test('the diagram is a key away, and under the picture where there is room', async () => {
  const small = await guided(openLecture('duel', 1, installation));
  small.press('5');
  expect(small.text()).toMatch(/\[5 Diagram\].*Phase 1: p0 takes/s);
  small.press('5');
  expect(small.text()).toMatch(/\[0 Cluster\].*Phase 1: p0 takes/s);
  const tall = await guided(openLecture('duel', 1, installation), 160, 48);
  expect(tall.text()).toMatch(/\[0 Cluster\].*Phase 1: p0 takes.*5 Diagram.*has a quorum of promises/s);
});

test('PgDn shows the rest of a text that is longer than its frame', async () => {
  const { text, press } = await guided(openLecture('duel', 0, installation), 60, 17);
  expect(text()).toContain('PgDn for more');
  press('page-down');
  expect(text()).toMatch(/ 1 of \d+ · PgUp.*acceptors\?/s);
  press('page-down');
  expect(text()).toMatch(/─ 2 of \d/);
});

test.each([
  ['turns the steps on the picture', '0', [2, 3, 2]],
  ['turns the steps on the diagram', '5', [2, 3, 2]],
  ['scrolls the log', '2', [1, 1, 1]],
  ['scrolls a page', 'i', [1, 1, 1]],
])("a presenter's remote %s", async (_, view, expected) => {
  const { store, press } = await guided(openLecture('duel', 1, installation));
  press(view);
  const steps = ['page-down', 'page-down', 'page-up'].map((key) => {
    press(key);
    return store.state.guide?.index;
  });
  expect(steps).toEqual(expected);
});

test('a short recording opens at its violation, and its diagram leaves out no step', () => {
  const replay = replayScenario(readFileSync('gallery/proposes-own-value.txt', 'utf8'), createMachine);
  if (!replay.ok) expect.fail(replay.reason);
  const { store, screen, press } = showRecords([...replay.trace, endRecordOf(replay.trace)], 160, 120);
  onTestFinished(() => store.close());
  store.dispatch({ type: 'key', effect: (state, facts) => transitionTo(openAtViolation(state, facts)) });
  expect(screen().join('\n')).toMatch(/\[0 Cluster\].*Broken rule.*submits x.*!! .*submits y.*!! /s);
  press(',');
  expect(screen().join('\n')).not.toContain('Broken rule');
});

const asked = ['How many crashes?', 'What is a ballot?'].map((title, index) => ({
  ...{ section: 'Questions' as const, group: '', name: '', title, teaches: [] },
  target: presetPlace(`run${index}`),
}));
const opened = initialState({
  entries: asked,
  filter: 'questions',
  asksQuestion: true,
  columns: 80,
  rows: 24,
  nowMs: 0,
});
const asking = { ...opened, home: { ...opened.home, isLoaded: true } };

test.each([
  [[...'what', 'enter'], 'run1'],
  [[...'the', 'space', ...'ballot', 'enter'], 'run1'],
  [['/', ...'ballot', 'enter'], 'run1'],
  [['enter'], 'run0'],
  [['x', 'backspace', 'down', 'enter'], 'run1'],
  [['end', 'enter'], 'run1'],
  [['esc', ...'what', 'space', ...'ballot', 'enter'], 'run1'],
])('after ask, %j opens an answer', (keys, name) => {
  expect(press(asking, factsOf(feedOf([])), ...keys).commands).toEqual([{ type: 'open', to: presetPlace(name) }]);
});

test('after ask, "?" still opens the help', () => {
  expect(press(asking, factsOf(feedOf([])), '?').state.overlay?.type).toBe('help');
});
