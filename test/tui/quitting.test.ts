/** Quitting stops the workers, judges what is left, and only then removes the folder. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { RecordListener, Session } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import type { RunnerOptions } from '../../src/tui/commands/context.js';
import { CommandRunner } from '../../src/tui/runner.js';
import { initialState } from '../../src/tui/state/state.js';
import { Store } from '../../src/tui/store.js';
import { recordsOf } from './picture/runs.js';

const correct = await recordsOf('run3', { untilMs: 20_000 });
const broken = correct.map((record): TraceRecord => {
  if (record.kind !== 'step') return record;
  const effects = record.effects.map((effect) =>
    effect.type === 'decide' ? { ...effect, proposal: { ...effect.proposal, value: `of ${record.node}` } } : effect,
  );
  return { ...record, effects };
});

const quit = { type: 'quit', code: 0 } as const;
const save = { type: 'keep', saveRequest: { what: 'recording', file: null } } as const;
const failure = { isSaved: false, text: 'the disk is full' };

/** The records `last` come only while the workers stop. */
function open(first: readonly TraceRecord[], last: readonly TraceRecord[], { showsEvidence = false } = {}) {
  const deeds: string[] = [];
  let listener: RecordListener = () => {};
  const session: Session = {
    kind: 'live',
    mayControl: true,
    ended: new Promise(() => {}),
    request: async () => ({ ok: true }),
    subscribe(given) {
      listener = given;
      return () => {};
    },
    async stop() {
      deeds.push('stop');
      listener(last);
    },
    holdUntil(work) {
      deeds.push('hold');
      return work();
    },
    close: async () => void deeds.push('close'),
  };
  const onExit = vi.fn();
  const runSaver = vi.fn();
  const options = { onExit, runSaver, loadHomeEntries: async () => [], onError: expect.unreachable };
  const runner = new CommandRunner(options as unknown as RunnerOptions);
  const state = initialState({ entries: [], columns: 80, rows: 24, nowMs: 0 });
  const store = new Store({ initialState: state, now: () => 0, runCommand: runner.runCommand, paint: () => {} });
  // With a clock that stands still, the feed takes all records at once.
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => {
    clock.mockRestore();
    store.close();
  });
  runner.start(store, { session, isOwned: true, showsEvidence, onViolation: () => void deeds.push('keep') });
  listener(first);
  return { runner, store, deeds, onExit, runSaver, clock };
}

test.each([
  ['a violation in the last records keeps the recording', broken, ['stop', 'keep', 'close']],
  ['a correct run keeps none', correct, ['stop', 'close']],
])('%s', async (_, last, expected) => {
  const { runner, deeds, onExit } = open([], last);
  runner.runCommand(quit);
  await runner.shutDown();
  expect(deeds).toEqual(expected);
  expect(onExit.mock.calls).toEqual([[0, null]]);
});

test('a violation in records that still wait to be checked keeps the recording', async () => {
  const { runner, deeds, clock } = open([], broken);
  // Time flies, so the feed never gets far in one turn.
  let nowMs = 0;
  clock.mockImplementation(() => (nowMs += 100));
  runner.runCommand(quit);
  await runner.shutDown();
  expect(deeds).toEqual(['stop', 'keep', 'close']);
});

test('ctrl-z suspends the program only while the cluster is held', async () => {
  const { runner, deeds } = open(correct, []);
  const emit = vi.spyOn(process, 'emit').mockImplementation((name) => deeds.push(String(name)) as never);
  runner.runCommand({ type: 'suspend' });
  emit.mockRestore();
  expect(deeds).toEqual(['hold', 'SIGTSTP']);
  await runner.shutDown();
});

test.each([
  ['keeps the recording of a known violation', broken, [], ['stop', 'keep', 'close']],
  ['leaves the last records unchecked', [], broken, ['stop', 'close']],
])('ctrl-c gives the terminal back at once, and %s', async (_, first, last, expected) => {
  const { runner, store, deeds, onExit } = open(first, last);
  runner.runCommand(quit);
  store.handleKeyPresses([{ type: 'key', name: 'ctrl-c', text: null }]);
  expect(onExit.mock.calls).toEqual([[130, "interrupted: the run's last events were not checked"]]);
  await runner.shutDown();
  expect(deeds).toEqual(expected);
});

test.each([
  ['on the screen', [], 'the disk is full', []],
  ['on the home screen, if the run is closing', [{ type: 'leave' } as const], 'the disk is full', []],
  ['in the shell, if the program is quitting', [quit], undefined, ['the disk is full']],
])('the outcome of a save is told %s', async (_, commands, notice, printed) => {
  const { runner, store, runSaver } = open(correct, []);
  runSaver.mockImplementation(async () => failure);
  for (const command of [save, ...commands]) runner.runCommand(command);
  await new Promise((resolve) => setImmediate(resolve));
  const said: string[] = [];
  await runner.reportSaves((text) => said.push(text));
  expect([store.state.notice?.text, said]).toEqual([notice, printed]);
  await runner.shutDown();
});

test('a save that outlasts the screen is waited for', async () => {
  const { runner, runSaver } = open(correct, []);
  let finish = (_: typeof failure): void => {};
  runSaver.mockReturnValue(new Promise((resolve) => (finish = resolve)));
  for (const command of [save, quit]) runner.runCommand(command);
  await runner.shutDown();
  const said: string[] = [];
  const reported = runner.reportSaves((text) => said.push(text));
  finish(failure);
  await reported;
  expect(said).toEqual([expect.stringContaining('still saving'), failure.text]);
});

test('the wait for the evidence of a run ends with that run', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const { runner, store } = open(broken, [], { showsEvidence: true });
  store.close();
  vi.advanceTimersByTime(1_000);
  expect(vi.getTimerCount()).toBe(1);
  await runner.shutDown();
  vi.advanceTimersByTime(1_000);
  expect(vi.getTimerCount()).toBe(0);
});

test('the evidence of a recording waits until a prompt is closed', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const end = { ...broken.at(-1), kind: 'end', node: null, reason: 'the end' } as TraceRecord;
  const { store } = open([...broken, end], [], { showsEvidence: true });
  store.handleKeyPresses([{ type: 'key', name: 'p', text: 'p' }]);
  vi.advanceTimersByTime(1_000);
  expect(store.state).toMatchObject({ overlay: { type: 'input' }, evidence: null });
  store.handleKeyPresses([{ type: 'key', name: 'esc', text: null }]);
  vi.advanceTimersByTime(1_000);
  expect(store.state.evidence).not.toBeNull();
});
