/** A dashboard over a simulation whose wall clock the test moves. */
import { setImmediate as turn } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { createMachine } from '../../src/protocols/machines.js';
import type { Session } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createSimulatedSession } from '../../src/sim/simulated-session.js';
import type { OpenTargetResult } from '../../src/tui/commands/content.js';
import type { RunSaver } from '../../src/tui/run-saver.js';
import { CommandRunner } from '../../src/tui/runner.js';
import type { HomeTarget } from '../../src/tui/state/menu.js';
import { initialState } from '../../src/tui/state/state.js';
import { Store } from '../../src/tui/store.js';
import type { Screen } from '../../src/tui/terminal/screen.js';
import { createHandClock } from '../sim/hand-clock.js';
import { headerRows, presetPlace, presetWith } from './scene.js';
import { brokenVersionPage } from '../../src/cli/scenarios/broken-version-page.js';
import { installation } from './guided-run.js';
import { copyText } from '../../src/system/clipboard-program.js';
import { saveInFolder } from '../../src/system/save-place.js';

const onError = (error: unknown): never => {
  throw error;
};

/** `disguise` can make the simulation look like another kind of session. */
export async function openDashboard(
  name: string,
  seed = 1,
  isPaused = false,
  disguise = (each: Session) => each,
  overrides: readonly string[] = [],
) {
  const wallClock = createHandClock();
  const preset = await presetWith(name, overrides);
  const session = disguise(
    createSimulatedSession({ preset, seed, createMachine, wallClock, isRunning: true, isPaused }),
  );
  const records: TraceRecord[] = [];
  session.subscribe((batch) => void records.push(...batch));
  const start = async () => ({ ok: true, session, onViolation: () => {} }) as const;
  return { records, ...(await openDashboardOn(name, async () => ({ ok: true, start }), wallClock)) };
}

export const createRunner = (
  openTarget: (to: HomeTarget) => Promise<OpenTargetResult> = () => new Promise(() => {}),
  runSaver: RunSaver = async () => ({ isSaved: true, text: '' }),
) =>
  new CommandRunner({
    // Few commands use the screen. A random user copies by typing a "c" after a refused prompt.
    screen: { copyToClipboard(_text) {}, setMouse(_isOn) {} } as Screen,
    savePlace: saveInFolder('.'),
    copyText,
    openTarget,
    loadHomeEntries: async () => [],
    loadBugPage: (bug) => brokenVersionPage(bug, installation),
    runSaver,
    onError,
    onExit: () => {},
  });

export async function openDashboardOn(
  name: string,
  openTarget: (to: HomeTarget) => Promise<OpenTargetResult>,
  wallClock = createHandClock(),
  runSaver?: RunSaver,
) {
  const runner = createRunner(openTarget, runSaver);
  const initial = initialState({ entries: [], columns: 80, rows: 24, nowMs: 0 });
  const { runCommand } = runner;
  const store = new Store({ initialState: initial, now: wallClock.nowMs, runCommand, paint: () => {}, onError });
  onTestFinished(() => store.close());
  runner.start(store, { to: presetPlace(name) });
  const settle = async (): Promise<void> => {
    do {
      await turn();
      store.refreshScreen();
    } while (!['run', 'play'].includes(store.state.screen) || store.facts.pendingRecordCount > 0);
  };
  await settle();
  return {
    store,
    runner,
    header: () => headerRows(store.state, store.facts, 2).join('\n'),
    async pass(ms: number) {
      wallClock.pass(ms);
      await settle();
    },
    async type(...names: readonly string[]) {
      // The store ticks in real time. Without this, a notice is as old as the last tick, and the next one may end it.
      store.dispatch({ type: 'tick', nowMs: wallClock.nowMs() });
      for (const name of names) {
        store.handleKeyPresses([{ type: 'key', name, text: name.length === 1 ? name : null }]);
        await settle();
      }
    },
  };
}
