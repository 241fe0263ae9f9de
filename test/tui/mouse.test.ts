/** Clicks on what the screen shows: each test finds a text on the painted screen, and clicks it. */
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { parseRequest, suggestedRequests } from '../../src/guests/view/hosted-requests.js';
import { appNames } from '../../src/paxos/settings/app.js';
import { protocolScreenOf } from '../../src/protocols/screens.js';
import { logViewOf } from '../../src/views/cluster/node-cells.js';
import { ask } from '../../src/tui/keys/key-row.js';
import { handleMouse } from '../../src/tui/keys/mouse.js';
import { pageFrameOf } from '../../src/tui/panes/layout.js';
import { withOverlay } from '../../src/tui/parts/overlay.js';
import { reduce } from '../../src/tui/reduce.js';
import { currentListPage, type State, type Transition, transitionTo } from '../../src/tui/state/state.js';
import { repeatDescribe } from '../repeats.js';
import { factsOf, feedAt, footerRows, widthOf, framedScreenOf, listRows, press, stateAt } from './scene.js';

const feed = await feedAt('run3', 20_000, [{ atMs: 12_000, request: { type: 'kill', node: nodeId(3) } }]);
const facts = factsOf(feed);

function click(state: State, text: string | RegExp, run = feed): Transition {
  const facts = factsOf(run);
  const isListAlone = currentListPage(state) !== null && pageFrameOf(state) === null;
  const shown = isListAlone ? listRows(state, facts) : framedScreenOf(state, run, facts);
  const screen = [...Array<string>(state.tourRows).fill(''), ...shown];
  const columns = screen.map((row) => stripVTControlCharacters(row).search(text));
  const row = columns.findIndex((column) => column >= 0);
  const mouse = {
    type: 'mouse',
    mouseAction: 'click',
    row,
    column: columns[row] ?? expect.fail(`no ${text}`),
  } as const;
  return handleMouse(mouse, state, facts, screen).actions.reduce(
    (before, action) => reduce(before.state, action, facts),
    transitionTo(state),
  );
}

describe.each([0, 4])('below %i rows of a tour', (tourRows) => {
  const state = stateAt(120, 36, { isMouseEnabled: true, selected: nodeId(1), nodeView: 'picture', tourRows });

  test('a tab opens its view', () => {
    expect(click(state, 'Table').state.view.nodes).toBe('table');
    expect(click(state, '5 Diagram').state.view.stack).toEqual(['diagram']);
    expect(click(state, '3 Messages').state.view.stack).toEqual(['messages']);
    expect(click(state, /(?<=Charts ──)─/).state).toEqual(state);
  });

  test('a hint of the footer presses its key', () => {
    expect(click(state, 'kill a1').commands).toMatchObject([{ request: { type: 'kill', node: 1 } }]);
    expect(click(state, 'p propose').state.overlay).toMatchObject({ purpose: 'propose' });
    expect(click(state, /p$/).state.overlay?.type).toBe('help');
    expect(click(state, / {2}X kill/)).toEqual(transitionTo(state));
    expect(click({ ...state, isMouseEnabled: false }, 'kill a1').commands).toEqual([]);
  });

  test('a row of the table selects its node', () => {
    expect(click({ ...state, view: { ...state.view, nodes: 'table' } }, /a2 +acceptor/).state.selected).toBe(2);
  });

  test('a mark on the line of time goes to its event, and the end of the line to the present', () => {
    const { atEvent } = click(state, /✕(?=━)/).state;
    expect(feed.timeline.momentAt(atEvent ?? 0).record).toMatchObject({ subject: 3, event: { type: 'exited' } });
    expect(feed.timeline.timeOf(click(state, /━(?=━✕)/).state.atEvent ?? 0)).toBeLessThan(12_000);
    expect(click({ ...state, atEvent }, 'now ─╯').state.atEvent).toBeNull();
  });

  test('a click beside a framed page closes it, and one inside does not', () => {
    const help = press(state, facts, '?').state;
    expect(click(help, 'SAFE').state.overlay).toBeNull();
    expect(click(help, 'type to search').state.overlay?.type).toBe('help');
  });
});

describe.each([
  [80, 24],
  [120, 36],
])('the list of faults at %ix%i', (columns, rows) => {
  const list = press(stateAt(columns, rows, { isMouseEnabled: true, selected: nodeId(1) }), facts, 'B').state;

  test('a click selects a row', () => {
    expect(click(list, 'duplication').state.overlay).toMatchObject({ type: 'faults', key: 'duplication' });
  });

  test('a second click opens it', () => {
    const { overlay } = click(click(list, 'duplication').state, 'duplication').state;
    expect(overlay).toMatchObject({ type: 'input', text: expect.stringMatching(/^duplicate /) });
  });

  test('a click on a heading does nothing', () => {
    expect(click(list, 'Faults to add')).toEqual(transitionTo(list));
  });

  test('a list that is scrolled selects the row that is seen', () => {
    const short = press({ ...list, rows: 12 }, facts, 'end').state;
    expect(click(short, 'wiped disk').state.overlay).toMatchObject({ key: 'wiped disk' });
  });
});

repeatDescribe([40, 80, 160])('the choices of a prompt at %i columns', (columns) => {
  const state = stateAt(columns, 24, { isMouseEnabled: true, selected: nodeId(1) });
  const typing = (...keys: readonly string[]): Transition => press(state, facts, ...keys);

  test.each([
    ['l', /30%]/, ['enter']],
    ['L', /30%]/, ['enter']],
    ['p', /tea]/, [...'tea', 'enter']],
    ['K', /yes]/, ['y']],
  ])('after %s, %s does what the keys do', (key, choice, keys) => {
    const { commands } = click(typing(key).state, choice);
    expect(commands).not.toEqual([]);
    expect(commands).toEqual(typing(key, ...keys).commands);
  });

  test.each([...'lpK:f'])('after %s, only "cancel" itself closes the prompt', (key) => {
    const asked = typing(key).state;
    expect(click(asked, /\[cancel/)).toMatchObject({ state: { overlay: null }, commands: [] });
    expect(click(asked, / \[cancel/)).toEqual(transitionTo(asked));
    expect(footerRows({ ...asked, isMouseEnabled: false }, facts).join()).not.toContain('[cancel]');
  });

  test('a long text leaves room for "ok", which submits all of it', () => {
    const text = '한é'.repeat(90);
    const typed = typing('f', ...text).state;
    const [row = ''] = footerRows(typed, facts);
    expect(widthOf(row)).toBeLessThanOrEqual(columns);
    expect(row).toMatch(/é +\[ok] +\[cancel]$/);
    expect(click(typing('f', ...'é'.repeat(200)).state, /ok]/).state.eventLog.filter).toHaveLength(200);
  });
});

describe('the suggested inputs', { tags: 'slow' }, () => {
  const state = stateAt(80, 24, { isMouseEnabled: true });

  test.each([
    { name: 'run3', app: null },
    { name: 'multicast', app: null },
    ...appNames.map((app) => ({ name: 'replicas', app })),
  ])('are valid in $name with the app $app', async ({ name, app }) => {
    const facts = factsOf(await feedAt(name, 3_000));
    if (app !== null) Object.assign(logViewOf(facts).settings, { app });
    const screen = protocolScreenOf(facts);
    const texts = screen.suggestedInputs(facts);
    expect(texts).not.toEqual([]);
    expect(texts.includes('get B')).toBe(app === 'kv');
    expect(texts.filter((text) => !screen.parseProposalInput(text, state, facts).ok)).toEqual([]);
  });

  test.each(Object.entries(suggestedRequests))('are valid in the workload %s', (workload, texts) => {
    expect(texts.filter((text) => !parseRequest(workload as keyof typeof suggestedRequests, text).ok)).toEqual([]);
  });

  test('a long one is shown cut, and submitted whole', () => {
    const value = `é${'x'.repeat(200)}`;
    const asked = ask('propose', () => [value])(state, facts).state;
    expect(click(asked, /\[éx+…]/).commands).toMatchObject([{ request: { only: { value } } }]);
  });
});

describe('without a keyboard at 80x24, with a dead node', () => {
  const state = stateAt(80, 24, { isMouseEnabled: true, selected: nodeId(3), nodeView: 'picture' });

  test.each(['1 Table', '2 Log', '3 Messages', '5 Diagram', '6 Charts'])('%s has a way back, and one home', (tab) => {
    const opened = click(state, tab).state;
    expect(click(opened, /0 (picture|Cluster)/).state).toMatchObject({
      view: { nodes: 'picture', stack: [] },
    });
    expect(click(opened, 'P home')).toEqual(press(opened, facts, 'P'));
  });

  test('the faults can be opened', () => {
    expect(click(state, 'B faults').state.overlay?.type).toBe('faults');
  });

  test('the cluster can be paused', () => {
    expect(click(state, 'Z pause').commands).toMatchObject([{ request: { type: 'pause-cluster' } }]);
  });

  test('a click removes a notice', () => {
    expect(click(press(state, facts, 'X').state, 'is not running').state.notice).toBeNull();
  });

  test('each key of a hint with several is its own', () => {
    const help = press(state, facts, '?', 'page-down').state;
    expect(click(help, /PgUp(?= PgDn scroll)/).state.overlay).toMatchObject({ offset: 0 });
    expect(click(help, /PgDn scroll/)).toEqual(press(help, facts, 'page-down'));
  });
});

test('a page over a row keeps the styles beside it, and blanks half of a wide character', () => {
  const [row = ''] = withOverlay(['a\u001b[31m한b한c\u001b[39m'], { rows: ['###'], top: 0, left: 2, width: 3 });
  expect(stripVTControlCharacters(row)).toBe('a ### c');
  expect(row).toContain('\u001b[0m###\u001b[31m c');
});

test.each([60, 160])('a hint of the header presses its key at %i columns', async (columns) => {
  const lossy = await feedAt('run3', 3_000, [{ atMs: 1_000, request: { type: 'loss', node: null, lossRatio: 0.1 } }]);
  const state = stateAt(columns, 24, { isMouseEnabled: true });
  expect(click(state, /(?<=B)\)/, lossy).state.overlay?.type).toBe('faults');
  expect(click(state, /(?<=B\)) /, lossy).state).toEqual(state);
  expect(click(state, 'SAFE', lossy).state).toEqual(state);
});
