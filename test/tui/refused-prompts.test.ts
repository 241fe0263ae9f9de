/** Text that is meant for a prompt never acts as keys, even if the prompt cannot be used. */
import { beforeAll, describe, expect, test } from 'vitest';
import { defaultOptions } from '../../src/cli/basics/run-options.js';
import { createTargetOpener } from '../../src/cli/dashboard/dashboard-targets.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { reduce } from '../../src/tui/reduce.js';
import type { RunFacts } from '../../src/tui/state/facts.js';
import type { HomeTarget } from '../../src/tui/state/menu.js';
import type { Action, State } from '../../src/tui/state/state.js';
import { installation } from './guided-run.js';
import { factsOf, feedAt, feedOf, footerRows, presetPlace, press, stateAt } from './scene.js';
import { openDashboard, openDashboardOn } from './simulated-dashboard.js';

let facts: RunFacts;
const run = stateAt(80, 24, { selected: nodeId(3) });
const footer = (state: State, known: RunFacts): string => footerRows(state, known).join(' ').replace(/\s+/g, ' ');

beforeAll(async () => {
  facts = factsOf(await feedAt('run2', 12_000));
});

function expectRefusal(from: State, known: RunFacts, key: string, reason: string): void {
  const typed = press(from, known, key, 'ctrl-u', ...'put X 1');
  expect(typed.commands).toEqual([]);
  expect(typed.state).toMatchObject({ atEvent: from.atEvent, overlay: { type: 'input', text: 'put X 1' } });
  expect(footer(typed.state, known)).toContain(reason);
  const { state, commands } = press(typed.state, known, 'enter');
  expect(commands).toEqual([]);
  expect(state).toMatchObject({ overlay: null, notice: { text: expect.stringContaining(reason) } });
}

describe.each(['p', 'l', 'L'])('the prompt of %s opens, shows the reason, and refuses', (key) => {
  test.each<[string, Partial<State>, Partial<RunFacts>, string]>([
    ['in a recording', {}, { kind: 'recorded' }, 'This is a recording'],
    [
      'in the past of a recording, which it does not leave',
      { atEvent: 5 },
      { kind: 'recorded' },
      'This is a recording',
    ],
    ['with the view token', {}, { mayControl: false }, 'can watch this run but not change it'],
    ['after the run', {}, { endReason: 'closed' }, 'The run is over.'],
  ])('%s', (_name, state, change, reason) => expectRefusal({ ...run, ...state }, { ...facts, ...change }, key, reason));

  test('while the run starts', () => {
    expectRefusal({ ...run, screen: 'opening', selected: null }, factsOf(feedOf([])), key, 'still starting');
  });
});

test('p asks the user to start a client if the nodes are started manually', () => {
  const cluster = { ...facts.cluster, nodes: new Map(), isManuallyStarted: true };
  expectRefusal(run, { ...facts, cluster }, 'p', 'no client has started yet. Start a client in another terminal.');
});

test.each<[string, Partial<RunFacts>, string]>([
  ['now', {}, 'This is the newest event already.'],
  ['run', { clockState: 'running' }, 'The clock is running already.'],
  ['stop clock', { clockState: 'stopped' }, 'The clock is stopped already.'],
])('":%s" closes its prompt if that is so already', (command, change, text) => {
  const pressed = press(run, { ...facts, ...change }, ':', ...command, 'enter');
  expect(pressed).toMatchObject({ commands: [], state: { overlay: null, notice: { text } } });
});

test.each(['l', 'L'])('%s names a decimal comma', (key) => {
  expect(footer(press(run, facts, key, ...'12,5', 'enter').state, facts)).toContain('Write it without a comma');
});

test('l is refused without a selected node', () => {
  expectRefusal({ ...run, selected: null }, facts, 'l', 'No node is selected.');
});

test('a prompt that was opened while the run started stays open, and works once it has started', () => {
  const early = press({ ...run, screen: 'opening' }, facts, 'L', '2').state;
  const { state } = reduce(early, { type: 'opened' }, facts);
  expect(footer(state, facts)).not.toContain('still starting');
  expect(press(state, facts, '0', 'enter').commands).toMatchObject([{ type: 'request' }]);
});

test('a value that was refused can be recalled once a client runs again', async () => {
  const { store, type, pass, records } = await openDashboard('run3');
  await pass(10_000);
  await type(':', ...'kill clients', 'enter');
  const kills = () => records.filter((each) => each.kind === 'process' && each.event.type === 'exited').length;
  await pass(1_000);
  const before = kills();
  await type('p', ...'put X 1', 'enter');
  expect(store.state.notice?.text).toContain('no client is running');
  await pass(1_000);
  expect(kills()).toBe(before);
  await type(':', ...'restart c5', 'enter');
  await pass(5_000);
  await type('p', 'up', 'enter');
  await pass(5_000);
  expect(store.facts.cluster.typedValue?.value).toBe('put X 1');
});

describe.each([
  ['p', 'propose'],
  ['l', 'node-loss'],
  ['L', 'all-loss'],
])('%s opens its prompt', (key, purpose) => {
  test.each([
    ["on a node's page", 'enter'],
    ['on the page that explains a decision', 'y'],
    ['in the faults panel', 'B'],
    ['among the held messages', 'h'],
  ])('%s', (_name, pageKey) => {
    const onPage = press(run, facts, pageKey).state;
    expect(onPage.overlay).not.toBeNull();
    const { state, commands } = press(onPage, facts, key, ...'get X');
    expect(commands).toEqual([]);
    expect(state.overlay).toMatchObject({ type: 'input', purpose, text: 'get X' });
  });
});

const closing = { type: 'closing', stage: 'stopping' } as const;
const opening = { type: 'opening', to: presetPlace('run2') } as const;

test.each<[string, readonly Action[]]>([
  ['its run ends and the next one opens', [closing, opening, { type: 'opened' }]],
  ['its run ends and the playground opens', [closing, opening, { type: 'play-opened' }]],
  ['the next run fails to open', [closing, opening, { type: 'left' }]],
  ['another branch opens', [{ type: 'branched', text: '', undoableChanges: [] }]],
])('a prompt stays open while %s', (_name, actions) => {
  let { state } = press(run, facts, 'p', ...'put');
  for (const action of actions) state = reduce(state, action, facts).state;
  expect(press(state, facts, ...' X')).toMatchObject({ commands: [], state: { overlay: { text: 'put X' } } });
  expect(footer(state, facts)).toContain('put');
});

test('a prompt that outlives its run does not lead back to a page of that run', () => {
  let { state } = press(run, facts, 'B', 'p');
  for (const action of [closing, { type: 'left' }] as const) state = reduce(state, action, facts).state;
  expect(press(state, facts, 'esc').state).toMatchObject({ screen: 'home', overlay: null });
});

test("the home screen's search opens nothing once another screen has opened", () => {
  const typed = press({ ...run, screen: 'home' }, facts, '/', ...'run').state;
  const { state, commands } = press(reduce(typed, { type: 'play-opened' }, facts).state, facts, 'enter');
  expect(commands).toEqual([]);
  expect(footer(state, facts)).toContain('This search is of the home screen');
});

const openTarget = (to: HomeTarget) =>
  openDashboardOn('', () => createTargetOpener(null, { ...defaultOptions, seed: '7' }, installation).open(to));

test.each(['l', 'L'])('%s in the playground says how to lose a message there', async (key) => {
  const { store, type } = await openTarget({ type: 'play', scenario: null });
  await type('p', 'enter', key);
  expect(footer(store.state, store.facts)).toMatch(/^ ?Loss /);
  await type('esc');
  expectRefusal(store.state, store.facts, key, 'To lose a message, select it and press x.');
  const inFlight = () => store.facts.playState?.messages.length ?? 0;
  const before = inFlight();
  await type('down', 'x');
  expect(inFlight()).toBe(before - 1);
});

test.each([
  ['', 'Oppenheimer'],
  ['Alien', 'Alien'],
])('p and %j in the playground propose %s', async (text, value) => {
  const { store, type } = await openTarget({ type: 'play', scenario: null });
  await type('p');
  expect(footer(store.state, store.facts)).toContain('Enter proposes Oppenheimer.');
  await type(...text, 'enter');
  expect(JSON.stringify(store.facts.playState?.playedCommands.at(-1))).toContain(`value=${value}"`);
});

test.each<[string, HomeTarget, readonly string[]]>([
  ['a run', { type: 'preset', name: 'run3', isSimulated: true }, ['Q']],
  ['the playground', { type: 'play', scenario: null }, ['p', 'enter', 'Q']],
  ['a practice', { type: 'step', name: 'practice' }, []],
])('no text answers a question of %s', async (_name, to, keys) => {
  const { store, type } = await openTarget(to);
  await type(...keys);
  for (let step = 0; step < 30 && store.state.quiz?.question == null; step++) await type('right');
  const { quiz } = store.state;
  expect(quiz?.question).toBeTruthy();
  for (const key of ['p', 'l', 'L']) expectRefusal(store.state, store.facts, key, 'end the questions first');
  await type('p', ...'put X 1', 'esc');
  expect(store.state).toMatchObject({ overlay: null, quiz });
});
