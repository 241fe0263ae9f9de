/** The handling of the open run when the user opens another one. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { HomeTarget } from '../../src/tui/state/menu.js';
import type { OpenRunResult, OpenTargetResult } from '../../src/tui/commands/content.js';
import { installationAt } from '../../src/cli/on-computer.js';
import { openLecture } from '../../src/cli/scenarios/open-playground.js';
import { CommandRunner } from '../../src/tui/runner.js';
import { ownedProcessCount } from '../../src/tui/state/facts.js';
import { initialState } from '../../src/tui/state/state.js';
import { Store } from '../../src/tui/store.js';
import type { Screen } from '../../src/tui/terminal/screen.js';
import { presetNamed, presetPlace } from './scene.js';
import { createWorldSession } from './world-session.js';
import { within } from '../waiting.js';
import { copyText } from '../../src/system/clipboard-program.js';
import { saveInFolder } from '../../src/system/save-place.js';

const onError = (error: unknown): never => {
  throw error;
};
let deeds: string[];
/** Called while a session closes. */
let onClose: () => void;
let exited: Promise<number>;
let store: Store;

const installation = installationAt(new URL('../../src/main.tsx', import.meta.url).href);

beforeEach(async () => {
  deeds = [];
  onClose = () => {};
  const preset = await presetNamed('duel');
  const openTarget = async (to: HomeTarget): Promise<OpenTargetResult> => {
    if (to.type === 'lecture') return openLecture(to.file, to.step, installation);
    const name = to.type === 'preset' ? to.name : to.type;
    if (name !== 'duel' && name !== 'run2') return { ok: false, reason: `there is no ${name}` };
    deeds.push(`found ${name}`);
    const start = async (): Promise<OpenRunResult> => {
      deeds.push(`started ${name}`);
      const close = async (): Promise<void> => {
        deeds.push(`ended ${name}`);
        onClose();
      };
      const session = { ...createWorldSession(preset), close };
      return { ok: true, session, onViolation: () => {}, warning: name === 'run2' ? 'unfit' : null };
    };
    return { ok: true, start };
  };
  let onExit = (_code: number): void => {};
  exited = new Promise((resolve) => {
    onExit = resolve;
  });
  const runner = new CommandRunner({
    screen: {} as Screen, // Only copy, suspend and redraw use the screen.
    savePlace: saveInFolder('.'),
    copyText,
    openTarget,
    loadHomeEntries: async () => [],
    loadBugPage: async (title) => ({ title, rows: [] }),
    runSaver: async ({ what }) => ({ isSaved: true, text: what }),
    onError,
    onExit,
  });
  const initial = initialState({ entries: [], columns: 120, rows: 40, nowMs: 0 });
  store = new Store({ initialState: initial, now: () => 0, runCommand: runner.runCommand, paint: () => {}, onError });
  runner.start(store, { to: presetPlace('duel') });
  // The screen opens before the feed has taken the records, and only a run with processes asks before it ends.
  await until(() => store.state.screen === 'run' && ownedProcessCount(store.facts) > 0);
});
afterEach(() => store.close());

/** Resolves once the condition holds. It is checked after each change of the store. */
const until = (isThere: () => boolean): Promise<void> =>
  within(
    new Promise<void>((resolve) => {
      const settle = (): void => void (isThere() && resolve());
      store.subscribe(settle);
      settle();
    }),
    { wanted: String(isThere), seen: () => [store.state.screen, store.state.notice] },
  );

function press(...names: readonly string[]): void {
  store.handleKeyPresses(names.map((name) => ({ type: 'key', name, text: [...name].length === 1 ? name : null })));
}

test('a warning about a preset is shown when its run opens', async () => {
  expect(store.state.notice).toBeNull();
  press(...':start run2', 'enter', 'y');
  await until(() => store.state.screen === 'run' && deeds.includes('started run2'));
  await until(() => store.state.notice?.text === 'unfit');
  expect(store.state.notice?.tone).toBe('error');
});

test.each([
  ['0', 'svg'],
  ['6', 'chart'],
])('after the key %s, ":export svg" saves the format %s', async (key, format) => {
  press(key, ...':export svg', 'enter');
  await until(() => store.state.notice?.text === format);
});

test.each([
  ['replay typo.trace', 'there is no recording'],
  ['run4.yaml', 'there is no run4.yaml'],
  ['attach 127.0.0.1:1', 'there is no cluster'],
])(':%s keeps the current run if the target cannot be opened', async (typed, reason) => {
  press(':', ...typed, 'enter', 'y');
  await until(() => store.state.notice !== null);
  expect(store.state).toMatchObject({ screen: 'run', openedTarget: presetPlace('duel'), notice: { text: reason } });
  expect(store.facts.cluster.nodes.size).toBeGreaterThan(0);
  expect(deeds).toEqual(['found duel', 'started duel']);
});

test.each(['start run4 --set acceptors=5', 'replay typo.trace'])(
  ':%s returns to the prompt with its mistake, without waiting for an answer',
  async (typed) => {
    store.handleKeyPresses([
      { type: 'key', name: ':', text: ':' },
      { type: 'paste', text: typed },
    ]);
    press('enter');
    await until(() => store.state.overlay?.type === 'input');
    expect(store.state.overlay).toMatchObject({ text: typed, problem: expect.stringContaining('there is no') });
    expect(deeds).toEqual(['found duel', 'started duel']);
  },
);

test('the question stays if the typed run can be opened, and nothing starts before the answer', async () => {
  press(':', ...'start run2', 'enter');
  await new Promise(setImmediate);
  expect([store.state.overlay?.type, deeds.slice(2)]).toEqual(['question', ['found run2']]);
});

test('the new run is looked up first, then the open run ends, and then the new run starts', async () => {
  press(':', ...'start run2', 'enter', 'y');
  await until(() => deeds.includes('started run2') && store.state.screen === 'run');
  expect(deeds.slice(2)).toEqual(['found run2', 'ended duel', 'started run2']);
});

test('a lecture loses no key while its next run opens', async () => {
  const to = { type: 'lecture', file: 'disk', step: 0 } as const;
  store.dispatch({ type: 'key', effect: (state) => ({ state, commands: [{ type: 'open', to }] }) });
  await until(() => store.state.guide !== null);
  press(...Array.from({ length: 7 }, () => 'space'), 'backspace');
  await until(() => store.state.guide?.steps[0]?.target !== undefined);
  expect(store.state.guide?.index).toBe(6);
});

test('nothing starts if the user quits while the open run ends', async () => {
  onClose = () => press('ctrl-c');
  press(':', ...'start run2', 'enter', 'y');
  expect(await exited).toBe(130);
  expect(deeds.slice(2)).toEqual(['found run2', 'ended duel']);
});
