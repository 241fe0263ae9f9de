/**
 * Search, filter and export of the log cover the whole run, although only its latest lines and messages are in memory.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { FaultRule } from '../../src/faults/settings.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createWorld, loopbackPace } from '../../src/sim/world/world.js';
import { decreeNumber } from '../../src/paxos/ballot.js';
import { createEventLog } from '../../src/views/sentences/event-log.js';
import { MergedLines } from '../../src/views/sentences/repeats.js';
import { createMessagesView, type MessageView } from '../../src/views/trace/messages.js';
import { isRoutineMessage } from '../../src/views/words/message-words.js';
import { RecordFeed, feedOptionsByKind } from '../../src/timeline/feed.js';
import { saveEventLog } from '../../src/tui/run-saver.js';
import { plainLogLineText } from '../../src/tui/panes/log-line.js';
import { updateLogAndMessages } from '../../src/tui/panes/live-panes.js';
import { messageHasWords } from '../../src/tui/panes/message-pane.js';
import { scrollPane, searchWholeRun } from '../../src/tui/search-and-scroll.js';
import { Store } from '../../src/tui/store.js';
import type { KeyPress } from '../../src/tui/terminal/keys.js';
import { presetNamed, screenOf, stateAt } from './scene.js';
import { saveInFolder } from '../../src/system/save-place.js';

const logLinesMax = 100;
const messagesMax = 200;
const records: TraceRecord[] = [];
const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-whole-log-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Faults that make messages arrive or get lost in a different order than they were sent. */
const troubles: FaultRule = {
  from: null,
  to: null,
  types: null,
  lossRatio: 0.05,
  duplicateRatio: 0.05,
  delayMinMs: 0,
  delayMaxMs: 20,
  reorderRatio: 0.2,
  burst: null,
  isHeld: false,
};

beforeAll(async () => {
  const onRecord = (record: TraceRecord): void => void records.push(record);
  const preset = { ...(await presetNamed('duel')), rules: [troubles] };
  const world = createWorld({ preset, seed: 3, pace: loopbackPace, createMachine, onRecord });
  for (let decree = 1; decree <= 30; decree++) {
    world.runUntil(() => false, { atMs: decree * 300, events: Number.MAX_SAFE_INTEGER });
    world.openDecree(decreeNumber(decree));
  }
});

/** Returns all log lines of the run, without a memory limit. */
function allLines() {
  const chronicle = createEventLog(Number.POSITIVE_INFINITY);
  for (const record of records) chronicle.fold(record);
  return chronicle.lines;
}

/** The lines of the log up to an event, at its default level. */
function linesUntil(last: number) {
  const merged = new MergedLines();
  for (const line of allLines())
    if (line.event <= last && (line.level !== 'debug' || line.isOwnWork || line.isLoss || line.isResend))
      merged.add(line);
  return merged.items;
}

/** Returns all messages of the run except routine ones, each with its final outcome. */
function allMessages() {
  const view = createMessagesView(Number.POSITIVE_INFINITY);
  for (const record of records) view.fold(record);
  return view.messages.filter(({ message }) => !isRoutineMessage(message));
}

function open() {
  const feed = new RecordFeed(
    () => {},
    (error) => {
      throw error;
    },
    { ...feedOptionsByKind.recorded, isTimeOrdered: true, checkpointSpacing: 200, logLinesMax, messagesMax },
  );
  feed.addRecords(records);
  feed.finish();
  let work = Promise.resolve();
  let tell = (): void => {};
  const store: Store = new Store({
    initialState: stateAt(120, 40, { pane: 'eventLog' }),
    now: () => 0,
    runCommand: (command) => {
      if (command.type !== 'scroll' || scrollPane(store, command.pane, command.scroll)) return;
      if (command.scroll.by === 'match')
        work = searchWholeRun(store, feed.timeline, command.pane, command.scroll.direction);
    },
    paint: () => tell(),
    onError: (error) => {
      throw error;
    },
  });
  onTestFinished(() => store.close());
  store.showRun(feed, { kind: 'recorded', mayControl: false, ownsProcesses: false, endReason: null });
  const press = async (...names: readonly string[]): Promise<void> => {
    const keys = names.map((name): KeyPress => ({ type: 'key', name, text: name.length === 1 ? name : null }));
    store.handleKeyPresses(keys);
    await work;
  };
  /** Calls the listener on every draw, with or without React. */
  const onDraw = (listener: () => void): void => {
    tell = listener;
    store.subscribe(listener);
  };
  return { store, feed, press, onDraw };
}

test('a search goes back past the lines in memory to the first match, and wraps around', {
  tags: 'slow',
}, async () => {
  const { store, feed, press } = open();
  expect(feed.eventLog.dropped).toBeGreaterThan(500);
  const expected = allLines().filter(({ text, level }) => level !== 'debug' && text.includes('pre-empted'));
  expect(expected.length).toBeGreaterThan(10);
  await press('/', ...'pre-empted', 'enter');
  const found = [store.panes.eventLog.chosen?.id];
  while (found.length < expected.length) {
    await press('n');
    found.push(store.panes.eventLog.chosen?.id);
  }
  expect(found).toEqual(expected.map(({ id }) => id).reverse());
  expect(store.state.notice?.text).toContain(`"pre-empted": match 1 of ${expected.length}.`);
  await press('N');
  expect(store.panes.eventLog.chosen?.id).toBe(expected[1]?.id);
  await press('n', 'n');
  expect(store.panes.eventLog.chosen?.id).toBe(expected.at(-1)?.id);
  expect(store.state.notice?.text).toContain('The search went on from the end.');
});

test('a filter shows the matching lines of the whole run', { tags: 'slow' }, async () => {
  const { store, press, onDraw } = open();
  const expected = allLines().filter(({ text, level }) => level !== 'debug' && text.includes('pre-empted'));
  const isWhole = new Promise<void>((resolve) => {
    onDraw(() => {
      if (store.panes.olderLines?.progress === null) resolve();
    });
  });
  await press('f', ...'pre-empted', 'enter');
  await isWhole;
  updateLogAndMessages(store.panes, store.state, store.facts);
  expect(store.panes.eventLog.matchingItems().map(({ id }) => id)).toEqual(expected.map(({ id }) => id));
});

describe.each([
  ['what became of them', 'duplicated', (message: MessageView) => message.state === 'duplicated'],
  [
    'what they say',
    'prepare 2.',
    ({ message }: MessageView) => message.type === 'prepare' && message.ballot.round === 2,
  ],
] as const)('messages by %s', (_, words, isWanted) => {
  const isOlder = ({ id }: MessageView): boolean => id < allMessages().length - 2 * messagesMax;

  test('a search finds every match in the whole run, backward and forward', { tags: 'slow' }, async () => {
    const { store, feed, press } = open();
    expect(feed.messages.dropped).toBeGreaterThan(500);
    const expected = allMessages().filter(isWanted);
    expect(expected.filter(isOlder).length).toBeGreaterThan(5);
    await press('3', '/', ...words, 'enter');
    const all = async (key: string) => {
      const found: (number | undefined)[] = [];
      const seen = store.panes.messages.chosen;
      if (key === 'n') found.push(seen?.id);
      for (let count = 0; count < expected.length + 1; count++) {
        await press(key);
        if (store.state.notice?.tone === 'warning') break;
        const { chosen } = store.panes.messages;
        found.push(chosen?.id);
        // As of the event now on the screen, the message still matches the search words.
        expect(chosen !== null && messageHasWords(chosen, words, store.facts)).toBe(true);
      }
      return found;
    };
    expect(await all('n')).toEqual(expected.map(({ id }) => id).reverse());
    expect(store.state.notice?.text).toBe(
      `"${words}" was not found above at the log level info. The search went all the way back to the first event.`,
    );
    expect(await all('N')).toEqual(expected.slice(1).map(({ id }) => id));
  });

  test('a filter shows the matching messages of the whole run', { tags: 'slow' }, async () => {
    const { store, press, onDraw } = open();
    const isWhole = new Promise<void>((resolve) => {
      onDraw(() => {
        if (store.panes.olderMessages?.progress === null) resolve();
      });
    });
    await press('3', 'f', ...words, 'enter');
    await isWhole;
    updateLogAndMessages(store.panes, store.state, store.facts);
    const shown = store.panes.messages
      .matchingItems()
      .map(({ id, state, stateDetail }) => ({ id, state, note: stateDetail }));
    const expected = allMessages().filter(isWanted);
    expect(shown).toEqual(expected.map(({ id, state, stateDetail }) => ({ id, state, note: stateDetail })));
  });
});

test('a search in the past finds a message by what happened to it later, and shows it there', async () => {
  const { store, press } = open();
  const found = allMessages().filter(({ state }) => state === 'duplicated');
  const at = found.findIndex(({ stateEvent }, index) => stateEvent < (found[index - 1]?.stateEvent ?? 0));
  const [before, first] = found.slice(at - 1);
  if (at < 1 || first === undefined) return expect.fail('each was told in the order of their sending');
  store.dispatch({ type: 'view', atEvent: first.stateEvent });
  await press('3', '/', ...'duplicated', 'enter');
  expect(store.panes.messages.chosen?.id).toBe(first.id);
  await press('n');
  expect(store.panes.messages.chosen?.id).toBe(before?.id);
  expect(store.state.atEvent).toBe(before?.stateEvent);
});

test('a filter that was set at a past event also covers later events', { tags: 'slow' }, async () => {
  const { store, press, onDraw } = open();
  const isWhole = (): Promise<void> =>
    new Promise<void>((resolve) => {
      onDraw(() => {
        if (store.panes.olderLines?.progress === null && store.panes.olderMessages?.progress === null) resolve();
      });
    });
  store.dispatch({ type: 'view', atEvent: 2_000 });
  const then = isWhole();
  await press('2', 'f', ...'pre-empted', 'enter', '3', 'f', ...'lost', 'enter');
  await then;
  const now = isWhole();
  await press('E');
  await now;
  updateLogAndMessages(store.panes, store.state, store.facts);
  const lines = allLines().filter(({ text, level }) => level !== 'debug' && text.includes('pre-empted'));
  expect(store.panes.eventLog.matchingItems().map(({ id }) => id)).toEqual(lines.map(({ id }) => id));
  const messages = allMessages().filter(({ state }) => state === 'lost');
  expect(store.panes.messages.matchingItems().map(({ id }) => id)).toEqual(messages.map(({ id }) => id));
});

test('the log is saved whole, up to the event on the screen', async () => {
  const { store, feed } = open();
  for (const atEvent of [null, 1_500]) {
    store.dispatch({ type: 'view', atEvent });
    const { isSaved, text } = await saveEventLog(store, feed.timeline, saveInFolder(folder));
    expect(isSaved).toBe(true);
    const [, count = '', path = ''] = /^Saved ([\d,]+) lines to (.*)\.$/.exec(text) ?? [];
    const expected = linesUntil(atEvent ?? records.length);
    expect(readFileSync(path, 'utf8').trimEnd().split('\n')).toEqual(
      expected.map((line) => plainLogLineText(line, store.facts)),
    );
    expect(Number(count.replaceAll(',', ''))).toBe(expected.length);
  }
});

test('Esc stops saving the log, and the notice says how many lines were written', async () => {
  const { store, feed } = open();
  const saving = saveEventLog(store, feed.timeline, saveInFolder(folder));
  expect(store.state.backgroundSearch?.text).toMatch(/^Saving the event log/);
  expect(screenOf(store.state, feed).at(-1)).toMatch(/ 0 %\. Esc cancels\./);
  store.handleKeyPresses([{ type: 'key', name: 'esc', text: null }]);
  const { isSaved, text } = await saving;
  expect(isSaved).toBe(false);
  // The number of lines written before Esc takes effect depends on the machine's speed.
  const [, count = '', path = ''] = /^Saved only ([\d,]+) lines? to (.*)\.$/.exec(text) ?? [];
  const written = readFileSync(path, 'utf8').split('\n').slice(0, -1);
  expect(Number(count.replaceAll(',', ''))).toBe(written.length);
  expect(
    linesUntil(records.length)
      .map((line) => plainLogLineText(line, store.facts))
      .slice(0, written.length),
  ).toEqual(written);
});
