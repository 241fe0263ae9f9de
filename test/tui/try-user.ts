/** A user at the dashboard of a simulated preset, who reads the row of things to try and does what it says. */
import { stripVTControlCharacters } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { presetsWithTries } from '../../src/cli/basics/main-presets.js';
import { createMachine } from '../../src/protocols/machines.js';
import { recordedSession } from '../../src/recording/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createSimulatedSession } from '../../src/sim/simulated-session.js';
import { feedOptionsByKind, RecordFeed } from '../../src/timeline/feed.js';
import { nodeOf } from '../../src/tui/state/facts.js';
import { selectedMessage } from '../../src/tui/state/selected-message.js';
import { initialState } from '../../src/tui/state/state.js';
import { tryLineOf } from '../../src/tui/state/tries.js';
import { Store } from '../../src/tui/store.js';
import { createHandClock } from '../sim/hand-clock.js';
import { createRunner } from './simulated-dashboard.js';
import { footerRows, headerRows, presetPlace, presetWith } from './scene.js';

const entries = presetsWithTries.map((preset) => ({
  ...{ section: 'Run' as const, group: '', title: '', teaches: [], target: presetPlace(preset.name) },
  ...preset,
}));

export type User = Awaited<ReturnType<typeof openRun>>;

/**
 * Unless `isEarly`, the user first watches the preset's own values. A preset with planned faults has a line for that.
 * The run passes for a live one, and only requests are performed. With `isWhole`, the program's runner performs all
 * commands, and the run is known as a simulation.
 */
export async function openRun(
  name: string,
  { seed = 1, mayControl = true, set = [] as string[], isEarly = false, isWhole = false, columns = 80, rows = 24 } = {},
) {
  const preset = { ...(await presetWith(name, set)), seed };
  const notices: string[] = [];
  const runner = createRunner();
  const store = new Store({
    initialState: initialState({ entries, columns, rows, nowMs: 0 }),
    now: () => 0,
    runCommand: (command) => {
      if (isWhole) return runner.runCommand(command);
      if (command.type === 'request') session.request(command.request);
      if (command.type === 'requests') for (const request of command.requests) session.request(request);
      if (command.type === 'request') notices.push(command.doneText);
    },
    paint: () => {},
  });
  onTestFinished(() => store.close());
  const onError = (error: unknown) => expect.fail(String(error));
  const feed = new RecordFeed(store.onRecordsFolded, onError, feedOptionsByKind.simulated);
  const wallClock = createHandClock();
  const session = createSimulatedSession({ preset, seed, createMachine, wallClock, isRunning: true });
  if (isWhole) runner.start(store, { session });
  else {
    store.showRun(feed, { kind: 'live', mayControl, ownsProcesses: true, endReason: null });
    session.subscribe((records) => void feed.addRecords(records));
    store.dispatch({ type: 'opened' });
  }

  const hit = (name: string): void =>
    store.handleKeyPresses([{ type: 'key', name, text: [...name].length === 1 ? name : null }]);
  /** Presses Down, and then Up, until the selection is the wanted one. */
  const moveTo = (what: string, isThere: () => boolean): void => {
    for (const key of ['down', 'up']) for (let presses = 0; presses < 400 && !isThere(); presses++) hit(key);
    expect(isThere(), `${what} can be selected`).toBe(true);
  };
  const user = {
    store,
    /** What the requests would say when they are done. */
    notices,
    get cluster() {
      return store.facts.cluster;
    },
    footer: () => footerRows(store.state, store.facts).map((row) => stripVTControlCharacters(row)),
    secondRow: () => stripVTControlCharacters(headerRows(store.state, store.facts, 2)[1] ?? ''),
    /** The row, once its tick has passed. */
    row(): string {
      const { label, text } = tryLineOf(store.state.tries ?? expect.fail('no line'), {
        ...store.state,
        nowMs: Infinity,
      });
      return `${label} ${text}`;
    },
    async wait(ms = 40_000): Promise<void> {
      wallClock.pass(ms);
      do {
        await new Promise(setImmediate);
        store.refreshScreen();
      } while (store.facts.pendingRecordCount > 0);
    },
    /** Goes on with a replay of the run so far. Needs `isWhole`. */
    async replay(): Promise<void> {
      const records: TraceRecord[] = [];
      await session.close();
      session.subscribe((batch) => void records.push(...batch));
      store.dispatch({ type: 'left' });
      runner.start(store, { session: recordedSession(records) });
      await user.wait(0);
    },
    async press(...names: readonly string[]): Promise<void> {
      for (const name of names) {
        hit(name);
        await user.wait(0);
      }
    },
    async type(key: string, text: string): Promise<void> {
      for (const name of [key, ...text]) hit(name);
      await user.press('enter');
      expect(store.state.overlay, `the prompt takes ${text}`).toBeNull();
    },
    async pressAt(label: string, key: string): Promise<void> {
      const isSelected = () => nodeOf(store.facts, store.state.selected)?.label === label;
      moveTo(label, () => isSelected() && selectedMessage(store.state, store.facts) === null);
      await user.press(key);
    },
    async pressAtAccept(receiver: string, key: string): Promise<void> {
      moveTo(`the accept for ${receiver}`, () => {
        const { to = null, message } = selectedMessage(store.state, store.facts) ?? {};
        const isAccept =
          message?.type === 'slot-accept' ||
          (message?.type === 'accept' && message.decree === store.facts.cluster.decree);
        return isAccept && nodeOf(store.facts, to)?.label === receiver;
      });
      await user.press(key);
    },
    leader: (): string => nodeOf(store.facts, store.facts.cluster.leader)?.label ?? expect.fail('no leader'),
  };
  await user.wait(isEarly || preset.events.length > 0 ? 0 : undefined);
  return user;
}

type Deed = (user: User, ...words: string[]) => Promise<void>;

const eachAccept =
  (key: string): Deed =>
  async (user, receivers = '') => {
    for (const receiver of receivers.split(' and ')) await user.pressAtAccept(receiver, key);
  };

/** The phrases that a row may use, and what a reader does for each. */
const phrases: readonly (readonly [RegExp, Deed])[] = [
  [/select the LEADER, (?:and )?kill it \(X\)|kill the LEADER \(X\)/gi, (user) => user.pressAt(user.leader(), 'X')],
  [/select (\w\d+), kill it \(X\)|kill (\w\d+) \(X\)/gi, (user, label = '') => user.pressAt(label, 'X')],
  [/(?:select and kill \(X\)|and then) the \w+ (\w\d+)/gi, (user, label = '') => user.pressAt(label, 'X')],
  [/select (\w\d+), (?:and )?restart it \(r\)|restart (\w\d+) \(r\)/gi, (user, label = '') => user.pressAt(label, 'r')],
  [/restart \(r\)/gi, (user) => user.press('r')],
  [/resume (\w\d+) \(z\)/gi, (user, label = '') => user.pressAt(label, 'z')],
  [/(?:pause|go on|faults|decree|load|this|present) \(([ZHdbJE])\)/gi, (user, key = '') => user.press(key)],
  [/\(L (\d+)\)/g, (user, percent = '') => user.type('L', percent)],
  [/type ":([^"]+)"/gi, (user, command = '') => user.type(':', command)],
  [/propose (?:a value )?\(p\)/gi, (user) => user.type('p', `v${user.cluster.requests.asked}`)],
  [/propose (tea|milk) \(p\)/gi, (user, value = '') => user.type('p', value)],
  [/propose ["']((?:put|get) .*?)["'](?= \(p\)|: |\.$)/gi, (user, operation = '') => user.type('p', operation)],
  [/when it is answered/gi, (user) => user.wait()],
  [/deliver the accept (?:for|to) (\w+)/gi, eachAccept('enter')],
  [/drop the accepts? (?:for|to) (\w+(?: and \w+)?)/gi, eachAccept('backspace')],
  [/step \(Right\)(?! until| to)/gi, (user) => user.press('right')],
  [
    /step \(Right\) (?:until|to)/gi,
    async (user) => {
      const row = user.row();
      for (let presses = 0; presses < 40 && user.row() === row; presses++) await user.press('right');
    },
  ],
];

/** The deeds that a row names, in its order. Each has the words by which it was found. */
export function deedsOf(row: string): readonly { readonly words: string; run(user: User): Promise<void> }[] {
  const found = phrases.flatMap(([pattern, deed]) =>
    [...row.matchAll(pattern)].map((match) => ({
      index: match.index,
      words: match[0],
      run: (user: User) => deed(user, ...match.slice(1).filter((group) => group !== undefined)),
    })),
  );
  return found.sort((one, other) => one.index - other.index);
}

/** Does all that the row says, and gives the cluster time. */
export async function obey(user: User): Promise<void> {
  for (const deed of deedsOf(user.row())) await deed.run(user);
  await user.wait();
}

/** Obeys until the end, and returns the rows. */
export async function obeyAll(user: User): Promise<readonly string[]> {
  const rows: string[] = [];
  while (!user.row().startsWith('✓ Done')) {
    expect(rows.push(user.row()), rows.join('\n')).toBeLessThan(40);
    await obey(user);
  }
  return rows;
}
