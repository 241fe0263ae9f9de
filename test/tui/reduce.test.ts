/** The reducer: keys become actions, and actions become new states and requests. */
import { beforeAll, describe, expect, test } from 'vitest';
import { subject } from '../../src/checker/verdict/verdict.js';
import { nodeId } from '../../src/paxos/ballot.js';
import type { RunFacts } from '../../src/tui/state/facts.js';
import { reduce } from '../../src/tui/reduce.js';
import { actionForKey } from '../../src/tui/keys/keymap.js';
import { footerRowsFor } from '../../src/tui/panes/layout.js';
import { currentPage } from '../../src/tui/screens/page.js';
import { type State, isDiagramShown, withPane } from '../../src/tui/state/state.js';
import { factsOf, feedAt, presetPlace, press, stateAt, footerRows, pageRows } from './scene.js';

let facts: RunFacts;
const a3 = nodeId(3);
const run = stateAt(80, 24, { selected: a3 });

beforeAll(async () => {
  facts = factsOf(await feedAt('run2', 12_000));
});

const requests = (names: readonly string[], from = run, known = facts) =>
  press(from, known, ...names).commands.map((command) => (command.type === 'request' ? command.request : command.type));

describe('the selection', () => {
  test('moves by line, by page and to the ends, and stops there', () => {
    expect(press(run, facts, 'j', 'down', 'k').state.selected).toBe(4);
    expect(press(run, facts, 'G', 'j').state.selected).toBe(18);
    expect(press(run, facts, 'g', 'k').state.selected).toBe(0);
    expect(press(run, facts, 'page-down').state.selected).toBe(8);
  });
});

describe('opening a run', () => {
  const hiding = (): State =>
    press(run, facts, 'o', '2', 'f', ...'decided', 'enter', '3', 'f', ...'promise', 'enter').state;

  test('clears the filters and the selected node of the previous run', () => {
    const { state } = reduce(hiding(), { type: 'opening', to: presetPlace('duel') }, facts);
    expect(state).toMatchObject({
      selected: null,
      eventLog: { filter: '', onlySelectedNode: false },
      messages: { filter: '' },
    });
  });

  test('keeps the filters and the selected node if it is the same run again', () => {
    const { state } = reduce(hiding(), { type: 'opening', to: presetPlace('run2') }, facts);
    const eventLog = { filter: 'decided', onlySelectedNode: true };
    expect(state).toMatchObject({ selected: a3, eventLog, messages: { filter: 'promise' } });
  });
});

test('the state of a run is reset when another run opens, or the user leaves or branches', () => {
  const used: State = {
    ...run,
    ...{
      atEvent: 5,
      playbackSpeed: 2,
      overlay: { type: 'node' },
      slots: { follow: false },
    },
    backgroundSearch: { id: 1, text: 'Looking', progress: 0.5 },
    undoableChanges: [{ type: 'pause', text: 'the pause', undoneText: 'Undone.', node: a3 }],
    pending: {
      entries: [{ request: { type: 'kill', node: a3 }, node: a3, topic: 'process', expiresAtMs: 9 }],
      checkedEvents: facts.events.total,
    },
  };
  const fresh = { ...run, selected: null, slots: { follow: true } };
  const duel = presetPlace('duel');
  const opening = reduce(used, { type: 'opening', to: duel }, facts).state;
  expect(opening).toEqual({ ...fresh, screen: 'opening', openedTarget: duel });
  expect(reduce(used, { type: 'left' }, facts).state).toEqual({ ...fresh, screen: 'home', openedTarget: null });
  // Reopening the same run keeps only the selected node.
  const again = reduce(used, { type: 'opening', to: presetPlace('run2') }, facts).state;
  expect(again).toEqual({ ...fresh, screen: 'opening', selected: a3 });
  const other = reduce(used, { type: 'branched', text: 'It resumes.', undoableChanges: [] }, facts).state;
  expect(other).toMatchObject({
    atEvent: null,
    playbackSpeed: null,
    overlay: null,
    backgroundSearch: null,
    undoableChanges: [],
    pending: null,
  });
});

test('y on the page of a violation explains the violated decree, not the current one', () => {
  const seen = { node: null, incarnation: 0, sequence: 0, atMs: 0, text: 'x was chosen', [subject]: { slot: 3 } };
  const violations = [{ property: 'agreement', text: 'two values in decree 3', evidence: [seen, seen] }] as const;
  const violated = { ...facts, verdict: { ...facts.verdict, violations, violationCount: 1 } };
  const { state } = press({ ...run, overlay: { type: 'violation', index: 0 } }, violated, 'y');
  expect(state.overlay).toMatchObject({ type: 'certificate', decree: 3 });
  expect(press(run, facts, 'y').state.overlay).toEqual({ type: 'certificate', decree: 0, offset: 0 });
});

describe('a page that is longer than the screen', () => {
  const titleOf = (state: State): string => {
    const page = currentPage(state, facts);
    return page === null ? '' : (pageRows(page, state.columns, state.rows - 1)[0] ?? '');
  };

  test.each(['i', 'enter'])('that %s opens scrolls by whole pages, and shows the position', (key) => {
    const { state } = press(stateAt(60, 12, { selected: a3 }), facts, key);
    expect(titleOf(state)).toMatch(/ 1 to 9 of \d+, PgUp PgDn /);
    const further = press(state, facts, 'page-down').state;
    expect(titleOf(further)).toMatch(/ (?:[2-9]|10) to \d+ of \d+, PgUp PgDn /);
    expect(further.selected).toBe(a3);
    expect(titleOf(press(further, facts, 'page-up').state)).toBe(titleOf(state));
  });

  test('begins at its top for the next node', () => {
    const { state } = press(stateAt(60, 12, { selected: a3 }), facts, 'enter', 'page-down', 'down');
    expect(state).toMatchObject({ selected: 4, overlay: { type: 'node' } });
    expect(titleOf(state)).toMatch(/ 1 to 9 of /);
  });
});

describe('keys on a node', () => {
  test('kill at once, stop, pause and restart become requests about the selected node', () => {
    expect(requests(['X'])).toEqual([{ type: 'kill', node: a3 }]);
    expect(requests(['x'])).toEqual([{ type: 'stop', node: a3 }]);
    expect(requests(['z'])).toEqual([{ type: 'pause', node: a3 }]);
    expect(requests(['space'])).toEqual([{ type: 'pause', node: a3 }]);
  });

  test('a dead node is restarted, and a running one is not', async () => {
    const feed = await feedAt('run2', 13_000, [{ atMs: 12_000, request: { type: 'kill', node: a3 } }]);
    expect(requests(['r'], run, factsOf(feed))).toEqual([{ type: 'restart', node: a3, wipe: false }]);
    expect(requests(['r'])).toEqual([]);
    expect(press(run, facts, 'r').state.notice?.text).toBe(
      'a3 is still running. To restart it, first press x to stop it or X to kill it.',
    );
  });

  test('z resumes a paused node', async () => {
    const feed = await feedAt('run2', 13_000, [{ atMs: 12_000, request: { type: 'pause', node: a3 } }]);
    expect(requests(['z'], run, factsOf(feed))).toEqual([{ type: 'resume', node: a3 }]);
    expect(footerRows(run, factsOf(feed)).join('')).toContain(' resume ');
    expect(footerRows({ ...run, columns: 200 }, facts).join('')).toContain(' pause ');
  });

  test('a wipe asks first, and only y is a yes', async () => {
    const dead = factsOf(await feedAt('run2', 13_000, [{ atMs: 12_000, request: { type: 'kill', node: a3 } }]));
    expect(requests(['R'], run, dead)).toEqual([]);
    expect(requests(['R', 'enter'], run, dead)).toEqual([]);
    expect(requests(['R', 'j', 'y'], run, dead)).toEqual([]);
    expect(requests(['R', 'y'], run, dead)).toEqual([{ type: 'restart', node: a3, wipe: true }]);
  });

  test('killing everything asks first', () => {
    expect(requests(['K'])).toEqual([]);
    expect(requests(['K', 'n'])).toEqual([]);
    expect(press(run, facts, 'K', 'y').commands).toMatchObject([{ requests: { length: 19 } }]);
  });
});

describe('the input line', () => {
  test('loss for a node and for all takes 20% and 0.2 and refuses 200', () => {
    expect(requests(['l', '2', '0', '%', 'enter'])).toEqual([{ type: 'loss', node: a3, lossRatio: 0.2 }]);
    expect(requests(['L', '0', '.', '2', 'enter'])).toEqual([{ type: 'loss', node: null, lossRatio: 0.2 }]);
    const { state, commands } = press(run, facts, 'l', '2', '0', '0', 'enter');
    expect(commands).toEqual([]);
    expect(state.overlay).toMatchObject({ type: 'input', text: '200', problem: expect.stringContaining('20%') });
  });

  test('a proposal is a value with an optional proposer', () => {
    const proposal = (proposer: number | null) => ({ type: 'next-decree', only: { value: '99', proposer } });
    expect(requests(['p', '9', '9', 'enter'])).toEqual([proposal(null)]);
    expect(requests(['p', '9', '9', 'space', 'p', '1', 'enter'])).toEqual([proposal(1)]);
    expect(requests(['p', '9', '9', 'space', 'p', '7', 'enter'])).toEqual([]);
    expect(requests(['p', 'enter'])).toEqual([]);
    expect(press(run, facts, 'p', 'p', '0', 'enter').state.overlay).toMatchObject({
      problem: 'The value is missing. Type the value first, then the proposer, as in "99 p0".',
    });
  });

  test('the notice says so if a proposal comes after the decision', () => {
    const noticeIn = (known: RunFacts) => press(run, known, 'p', 'tab', '9', '9', 'enter').commands[0];
    const winner = facts.cluster.chosenProposal?.value;
    expect(noticeIn(facts)).toMatchObject({
      doneText: `Proposed "99", but "${winner}" is already chosen. To have your value decided, press p.`,
    });
    const undecided = { ...facts, chosenProposal: null, cluster: { ...facts.cluster, chosenProposal: null } };
    expect(noticeIn(undecided)).toMatchObject({ doneText: 'Proposed "99".' });
  });

  test('keys that are typed there do nothing else', () => {
    const { state, commands } = press(run, facts, 'p', 'X', 'q', 'K', '?');
    expect(commands).toEqual([]);
    expect(state.overlay).toMatchObject({ type: 'input', text: 'XqK?' });
  });

  test('is edited by whole characters', () => {
    const { state } = press(run, facts, 'f', 'é', '😀', 'x', 'left', 'backspace', 'home', '1');
    expect(state.overlay).toMatchObject({ text: '1éx', cursor: 1 });
  });

  test('a paste is inserted without control characters, and is refused outside the input line', () => {
    const paste = { type: 'paste', text: 'a\u001b[2Jb\n' } as const;
    const typing = press(run, facts, 'f').state;
    const action = actionForKey(paste, typing, facts);
    expect(action === null ? null : reduce(typing, action, facts).state.overlay).toMatchObject({ text: 'ab ' });
    expect(actionForKey(paste, run, facts)).toMatchObject({ type: 'say' });
  });

  test('a full line takes no more characters, and says so until it is edited', () => {
    const pasted = (text: string): State => {
      const typing = press(run, facts, 'f').state;
      return reduce(typing, actionForKey({ type: 'paste', text }, typing, facts) ?? expect.fail(), facts).state;
    };
    const full = '😀'.repeat(1_000);
    const refusal = { text: full, problem: expect.stringContaining('1000 characters') };
    expect(pasted(full).overlay).toMatchObject({ text: full, problem: null });
    expect(pasted(`${full}x`).overlay).toMatchObject(refusal);
    expect(press(pasted(full), facts, 'home', 'x').state.overlay).toMatchObject(refusal);
    const edited = press(pasted(`${full}x`), facts, 'backspace', 'y').state;
    expect(edited.overlay).toMatchObject({ text: `${'😀'.repeat(999)}y`, problem: null });
  });

  test('a filter stays until Esc', () => {
    const filtered = press(run, facts, 'f', 'a', '4', 'enter').state;
    expect(filtered.eventLog.filter).toBe('a4');
    expect(press(filtered, facts, 'esc').state.eventLog.filter).toBe('');
    expect(press(press(run, facts, 'e').state, facts, 'esc').state.eventLog.level).toBe('info');
  });
});

describe('the command line', () => {
  const typed = (text: string) => requests([':', ...[...text].map((key) => (key === ' ' ? 'space' : key)), 'enter']);

  test('has commands for the actions of the keys', () => {
    expect(typed('kill a4')).toEqual([{ type: 'kill', node: 4 }]);
    expect(typed('restart a4 wiped')).toEqual([{ type: 'restart', node: 4, wipe: true }]);
    expect(typed('loss 20%')).toEqual([{ type: 'loss', node: null, lossRatio: 0.2 }]);
    expect(typed('loss l7 0.5')).toEqual([{ type: 'loss', node: 7, lossRatio: 0.5 }]);
    expect(typed('pace full')).toEqual([{ type: 'pace', pace: 'full' }]);
    expect(typed('propose 99 p1')).toEqual([
      { type: 'propose', value: '99', proposer: 1, client: 11, requestId: 'typed' },
    ]);
    expect(typed('next decree')).toEqual([{ type: 'next-decree' }]);
    expect(typed('wipe a4')).toEqual([{ type: 'restart', node: 4, wipe: true }]);
    expect(typed('save')).toEqual(['save']);
    expect(typed('copy')).toEqual(['copy']);
  });

  const typedState = (text: string) =>
    press(run, facts, ':', ...[...text].map((key) => (key === ' ' ? 'space' : key)), 'enter').state;

  test('recalls earlier input, with a separate history for each kind of prompt', () => {
    const typedBefore = press(
      run,
      facts,
      ':',
      ...'level info',
      'enter',
      ':',
      ...'level error',
      'enter',
      'f',
      'a',
      'enter',
    ).state;
    const textAfter = (...keys: readonly string[]): unknown => press(typedBefore, facts, ...keys).state.overlay;
    expect(textAfter(':', 'up')).toMatchObject({ text: 'level error' });
    expect(textAfter(':', 'up', 'up', 'up')).toMatchObject({ text: 'level info' });
    expect(textAfter(':', 'up', 'up', 'down')).toMatchObject({ text: 'level error' });
    expect(textAfter(':', 'up', 'down')).toMatchObject({ text: '' });
    expect(textAfter('f', 'up', 'up')).toMatchObject({ text: 'a' });
  });

  test('opens the same pages and asks the same questions as the keys', () => {
    expect(typedState('help').overlay?.type).toBe('help');
    expect(typedState('q').overlay).toMatchObject({ text: 'End 19 processes and quit?' });
    expect(typedState('quit').overlay).toMatchObject({ text: 'End 19 processes and quit?' });
    expect(typedState('again').overlay).toMatchObject({ text: 'End 19 processes and start run2 again?' });
    expect(typedState('presets').overlay).toMatchObject({ text: 'End 19 processes and go to the home screen?' });
    expect(typedState('search l7').eventLog.search).toBe('l7');
    expect(typedState('filter a4').eventLog.filter).toBe('a4');
    expect(typedState('level error').eventLog.level).toBe('error');
  });

  test('points to the help after an unknown command, and the footer grows to fit', () => {
    const state = typedState('xyzzy');
    const footer = footerRows(state, facts);
    expect(footer.join('\n')).toMatch(/"xyzzy" is not a command; "help" lists them all\./);
    expect(footer.length).toBe(footerRowsFor(state));
  });

  test.each(['kill', 'kill a9', 'kill a4 hard', 'pace fast now', 'loss 200', 'dance'])('refuses "%s"', (text) => {
    expect(typed(text)).toEqual([]);
  });
});

describe('leaving', () => {
  test('asks when processes would die, and the default is No', () => {
    const asked = press(run, facts, 'q');
    expect(asked.commands).toEqual([]);
    expect(asked.state.overlay).toMatchObject({ type: 'question', text: 'End 19 processes and quit?' });
    expect(press(asked.state, facts, 'enter').commands).toEqual([]);
    expect(press(asked.state, facts, 'y').commands).toEqual([{ type: 'quit', code: 0 }]);
  });

  test('does not ask if the dashboard owns no processes', () => {
    expect(press(run, { ...facts, ownsProcesses: false }, 'q').commands).toEqual([{ type: 'quit', code: 0 }]);
  });

  test('a second ctrl-c needs no answer', () => {
    expect(press(run, facts, 'ctrl-c').commands).toEqual([]);
    expect(press(run, facts, 'ctrl-c', 'ctrl-c').commands).toEqual([{ type: 'quit', code: 130 }]);
    expect(press(run, facts, 'X', 'K', 'ctrl-c').commands.map(({ type }) => type)).toEqual(['request']);
  });

  test('Esc closes the innermost thing and never quits', () => {
    expect(press(run, facts, 'q', 'esc').state.overlay).toBeNull();
    expect(press(run, facts, '?', 'esc').state.overlay).toBeNull();
    expect(press(run, facts, 'esc', 'esc', 'esc').commands).toEqual([]);
    expect(press(run, facts, 'esc').state.notice?.text).toBe('Press P to go to the home screen.');
  });

  test('Esc closes pages and clears filters, but only P leaves a recording', () => {
    const recorded = { ...facts, kind: 'recorded', ownsProcesses: false } as const;
    expect(press(run, recorded, '?', 'esc').commands).toEqual([]);
    expect(press(run, recorded, '?', 'esc', 'esc').commands).toEqual([]);
    expect(press(run, recorded, 'P').commands).toEqual([{ type: 'leave' }]);
    expect(press(run, recorded, 'e', 'esc').commands).toEqual([]);
    // The first Esc returns from a selected row to the newest one. The second closes the diagram.
    const drawn = press(run, recorded, '5').state;
    const onRow = { ...drawn, diagram: { ...drawn.diagram, follow: false } };
    const steps = [onRow, press(onRow, recorded, 'esc').state, press(onRow, recorded, 'esc', 'esc').state];
    expect(steps.map((state) => [isDiagramShown(state), state.diagram.follow])).toEqual([
      [true, false],
      [true, true],
      [false, true],
    ]);
    expect(press(onRow, recorded, 'esc', 'esc', 'esc').commands).toEqual([]);
  });

  test('Esc never leaves a recording, but returns to its end', () => {
    const recorded = { ...facts, kind: 'recorded', ownsProcesses: false } as const;
    const events = Object.assign(Object.create(facts.events) as typeof facts.events, {});
    Object.defineProperty(events, 'total', { value: 1_000_000 });
    expect(press(run, { ...recorded, events }, 'esc')).toMatchObject({
      commands: [],
      state: { notice: { text: 'Press P to go to the home screen.' } },
    });
    expect(press({ ...run, atEvent: 5 }, recorded, 'esc')).toMatchObject({
      commands: [],
      state: { atEvent: null },
    });
  });

  test(': opens the same targets as the shell command, and asks first if processes run', () => {
    const typed = (text: string) => [':', ...[...text].map((key) => (key === ' ' ? 'space' : key)), 'enter'];
    const question = press(run, facts, ...typed('play case-1'));
    expect(question.state.overlay).toMatchObject({ text: 'End 19 processes and start case-1?' });
    for (const [words, to] of [
      ['duel', presetPlace('duel')],
      ['sim duel', { ...presetPlace('duel'), isSimulated: true }],
      ['play', { type: 'play', scenario: null }],
      ['gallery forgets-promise', { type: 'exhibit', name: 'forgets-promise' }],
      ['replay a b.ndjson', { type: 'recording', file: 'a b.ndjson' }],
    ] as const) {
      expect(press(run, { ...facts, ownsProcesses: false }, ...typed(words)).commands).toEqual([{ type: 'open', to }]);
    }
  });

  test('the next preset and a new start ask while processes run', () => {
    expect(press(run, facts, ']', 'y').commands).toEqual([{ type: 'open', to: presetPlace('run3') }]);
    expect(press(run, facts, 'S', 'y').commands).toEqual([{ type: 'open', to: presetPlace('run2') }]);
    expect(press(run, facts, ']').commands).toEqual([]);
  });
});

describe('a run that cannot be controlled', () => {
  const controls = ['X', 'x', 'z', 'r', 'R', 'd', '+', '-', 'K', 'u'];

  test.each(controls)('%s on a recording says why it does nothing', (key) => {
    const { state, commands } = press(run, { ...facts, kind: 'recorded' }, key);
    expect(commands).toEqual([]);
    expect(state.overlay).toBeNull();
    expect(state.notice?.text).toContain('recording');
  });

  test.each(controls)('%s with the view token says why it does nothing', (key) => {
    const { state, commands } = press(run, { ...facts, mayControl: false }, key);
    expect(commands).toEqual([]);
    expect(state.notice?.text).toContain('can watch this run but not change it');
  });
});

describe('the home screen', () => {
  const list = stateAt(80, 24, { screen: 'home', openedTarget: null });

  test('Enter opens the selected entry, and s opens it as a simulation', () => {
    const simulated = { ...presetPlace('run2'), isSimulated: true };
    expect(press(list, facts, 'j', 's').commands).toEqual([{ type: 'open', to: simulated }]);
    expect(press(list, facts, 'j', 'j', 'enter').commands).toEqual([{ type: 'open', to: presetPlace('run3') }]);
  });

  test('the Enter that ends a search opens the match once, even if it is pressed twice', () => {
    const { state } = press(list, facts, '/', 'd', 'u', 'e');
    const open = { type: 'open', to: presetPlace('duel') };
    expect(press(state, facts, 'enter').commands).toEqual([open]);
    const { state: opening, commands } = press(state, facts, 'enter', 'enter');
    expect(commands).toEqual([open]);
    expect(opening.home.filter).toBe('');
  });

  test('Up and Down select a match; Tab keeps the matches, and s simulates the selected one', () => {
    const found = press(list, facts, '/', 'r', 'u', 'n', 'down').state;
    expect(press(found, facts, 'enter').commands).toEqual([{ type: 'open', to: presetPlace('run2') }]);
    expect(press(found, facts, 'up', 'enter').commands).toEqual([{ type: 'open', to: presetPlace('run') }]);
    const kept = press(found, facts, 'tab');
    expect([kept.commands, kept.state.home.filter]).toEqual([[], 'run']);
    expect(press(kept.state, facts, 's').commands).toMatchObject([{ to: { name: 'run2', isSimulated: true } }]);
  });

  test('a search without a match shows an error, and an empty search opens nothing', () => {
    const none = press(list, facts, '/', 'x', 'y', 'enter');
    expect(none.commands).toEqual([]);
    expect(none.state.overlay).toMatchObject({ problem: expect.stringMatching(/^No entry matches/) });
    expect(press(list, facts, '/', 'enter')).toMatchObject({ commands: [], state: { overlay: null } });
  });

  test.each([
    ['run2 --sim --seed 6', { name: 'run2', isSimulated: true, set: ['seed=6'] }],
    ['sim duel --set loss=20% --pace full', { name: 'duel', isSimulated: true, set: ['loss=20%', 'pace=full'] }],
    ['start run3', { name: 'run3', isSimulated: false }],
    ['./mine.yaml', { name: './mine.yaml', isSimulated: false }],
  ])('parses ":%s" like the arguments in a shell', (text, to) => {
    expect(press(list, { ...facts, ownsProcesses: false }, ':', ...[...text], 'enter').commands).toEqual([
      { type: 'open', to: { type: 'preset', ...to } },
    ]);
  });

  test.each(['sim run2 --seeds 1..9', 'run2 --seed x', 'run2 --pace quick', 'run2 --set loss'])(
    'refuses ":%s" with examples of valid options',
    (text) => {
      const { state, commands } = press(list, facts, ':', ...[...text], 'enter');
      expect(commands).toEqual([]);
      expect(state.overlay).toMatchObject({
        problem: expect.stringMatching(/^The option "--.* is not understood\. Options look like this: "--sim"/),
      });
    },
  );
});

describe('other transitions', () => {
  test('a notice disappears when it expires', () => {
    const said = reduce(run, { type: 'say', text: 'Said.', tone: 'info' }, facts).state;
    const untilMs = said.notice?.expiresAtMs ?? expect.fail('nothing is said');
    expect(reduce(said, { type: 'tick', nowMs: untilMs - 1 }, facts).state.notice?.text).toBe('Said.');
    expect(reduce(said, { type: 'tick', nowMs: untilMs }, facts).state.notice).toBeNull();
  });

  test('playback starts at the shown event, and its speed is limited to between 1/16 and 64', () => {
    const playing = press({ ...run, atEvent: 50 }, facts, 'm').state;
    expect(playing).toMatchObject({ atEvent: 50, playbackSpeed: 1 });
    expect(press(playing, facts, ...'++++++++').state.playbackSpeed).toBe(64);
    expect(press(playing, facts, ...'------').state.playbackSpeed).toBe(1 / 16);
  });

  test('the latest hundred changes can be undone', () => {
    const undoableChange = { type: 'pause', text: 'the pause', undoneText: 'Undone.', node: a3 } as const;
    let state = run;
    for (let count = 0; count < 120; count++)
      state = reduce(state, { type: 'taken', text: '', undoableChange }, facts).state;
    expect(state.undoableChanges.length).toBe(100);
  });

  test('P is ignored while the processes shut down', () => {
    const closing: State = { ...run, screen: 'closing' };
    expect(press(closing, facts, 'P')).toMatchObject({ state: { overlay: null }, commands: [] });
  });

  test('a tour step with unsaved moves restarts without a question, but asks before leaving', () => {
    const step = { type: 'step', name: 'ballot' } as const;
    const table = { isUnsaved: true } as RunFacts['playState'];
    const played = { ...facts, ownsProcesses: false, playState: table };
    const state: State = { ...run, screen: 'play', openedTarget: step };
    expect(press(state, played, 'S').commands).toEqual([{ type: 'open', to: step }]);
    expect(press(state, played, 'P').state.overlay?.type).toBe('question');
  });

  test('f on the diagram sets the filter of the log, whichever pane had the focus', () => {
    const drawn: State = withPane(withPane(run, 'messages'), 'diagram');
    const { state } = press(drawn, facts, 'f', 'a', 'enter');
    expect([state.eventLog.filter, state.messages.filter]).toEqual(['a', '']);
  });
});
