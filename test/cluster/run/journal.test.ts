/** Every listener of a journal receives all records, even if it subscribes just before the end. */
import { mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterAll, afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { Journal } from '../../../src/cluster/run/journal.js';
import { sliceMs } from '../../../src/cluster/run/record-merge.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { machineClockMs } from '../../../src/system/machine-clock.js';
import { until } from '../../waiting.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

// `close()` gives a listener a second, which a busy machine may need to read the file.
beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout'] }));
afterEach(() => void vi.useRealTimers());

test('a listener that subscribes just before the end has all records when close() returns', async () => {
  const journal = new Journal(path.join(folder, 'trace'), machineClockMs());
  journal.note('info', 'before');
  const heard: string[] = [];
  journal.subscribe((batch) => {
    heard.push(...batch.records().map(({ kind }) => kind));
  });
  journal.add({ kind: 'end', reason: 'over' });
  await journal.close();
  expect(heard).toEqual(['note', 'end']);
});

test.each([false, true])('a late warning does not follow the end record; with a merge: %s', async (isMerged) => {
  const journal = new Journal(path.join(folder, `late-${isMerged}`), machineClockMs());
  const merge = isMerged ? journal.startMerge() : null;
  journal.add({ kind: 'end', reason: 'over' });
  journal.note('warning', 'a viewer was refused');
  if (merge !== null) await new Promise<void>((resolve) => merge.inTurn(journal.nowMs(), resolve));
  await journal.close();
  const lines = readFileSync(journal.recording.path, 'utf8').trimEnd().split('\n');
  expect(lines.map((line) => JSON.parse(line).kind)).toEqual(['end']);
});

test('a late warning does not follow an end record that still waits for its turn in the merge', async () => {
  const journal = new Journal(path.join(folder, 'late-in-turn'), machineClockMs());
  const merge = journal.startMerge();
  // Each record uses up a slice of the merge, so the next one has to wait.
  let nowMs = performance.now();
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += sliceMs));
  onTestFinished(() => clock.mockRestore());
  journal.note('info', 'uses up the slice');
  journal.add({ kind: 'end', reason: 'over' });
  journal.note('warning', 'a viewer was refused');
  await new Promise<void>((resolve) => merge.inTurn(journal.nowMs(), resolve));
  await journal.close();
  const lines = readFileSync(journal.recording.path, 'utf8').trimEnd().split('\n');
  expect(lines.map((line) => JSON.parse(line).kind)).toEqual(['note', 'end']);
});

test('close() waits for a slow listener as long as it makes progress', async () => {
  const journal = new Journal(path.join(folder, 'slow'), machineClockMs());
  const parts = 5;
  for (let part = 0; part < parts; part++) journal.note('info', 'x'.repeat(300_000)); // Longer than one read.
  let heard = 0;
  journal.subscribe(({ lines }) => {
    heard += lines.length;
    vi.advanceTimersByTime(900); // Each batch takes the listener 900 ms.
  });
  await journal.close();
  expect(heard).toBe(parts);
});

test('close() does not wait for a listener that hangs', async () => {
  const journal = new Journal(path.join(folder, 'stalled'), machineClockMs());
  journal.note('info', 'before');
  let asked = 0;
  let release = (): void => {};
  const hanging = new Promise<void>((resolve) => {
    release = resolve;
  });
  const listener = (): Promise<void> => {
    asked++;
    return hanging;
  };
  const caughtUp = new Promise<void>((resolve) => journal.subscribe(listener, resolve));
  await until(() => asked > 0, { wanted: 'the first batch', seen: () => asked });
  await Promise.all([journal.close(), vi.runAllTimersAsync()]);
  expect(asked).toBe(1);
  // The journal keeps its file open for as long as the listener hangs.
  release();
  await caughtUp;
});

async function subscribeAndHang(name: string, onCaughtUp?: () => void) {
  const journal = new Journal(path.join(folder, name), machineClockMs());
  journal.note('info', 'before');
  const { promise: isAsked, resolve } = Promise.withResolvers<void>();
  const leave = journal.subscribe(() => new Promise(() => resolve()), onCaughtUp);
  await isAsked;
  return { journal, leave };
}

test('a listener that hangs in the past is no longer waited for once it leaves', async () => {
  const onCaughtUp = vi.fn();
  const { journal, leave } = await subscribeAndHang('left', onCaughtUp);
  leave();
  await until(() => onCaughtUp.mock.calls.length > 0, { wanted: 'the end of the past', seen: () => 'a wait' });
  await journal.close();
  expect(onCaughtUp).toHaveBeenCalledOnce();
});

test('a journal that is forgotten with a hanging listener does not crash the process', async () => {
  const crash = vi.fn();
  process.on('uncaughtExceptionMonitor', crash);
  onTestFinished(() => void process.off('uncaughtExceptionMonitor', crash));
  await subscribeAndHang('forgotten').then(({ journal }) => journal.recording.close());
  setFlagsFromString('--expose-gc');
  await runInNewContext('gc')({ execution: 'async', type: 'major' });
  await nextTurn();
  expect(crash).not.toHaveBeenCalled();
});

test('the journal stops writing at the limit that readers of a recording accept', async () => {
  const file = path.join(folder, 'long');
  const journal = new Journal(file, machineClockMs(), { bytes: 1_000, records: 3 });
  for (const text of ['1', '2', '3', '4', '5']) journal.note('info', text);
  await journal.close();
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  expect(lines.map((line) => JSON.parse(line).text)).toEqual(['1', '2', '3']);
});

test('the warning about the limit comes after the record that has reached it, so listeners see no gap', async () => {
  const journal = new Journal(path.join(folder, 'order'), machineClockMs(), { bytes: 1_000, records: 1 });
  const sequences: number[] = [];
  journal.subscribe((batch) => sequences.push(...batch.records().map(({ sequence }) => sequence)));
  await journal.waitForListeners();
  for (const text of ['1', '2', '3']) journal.note('info', text);
  await journal.close();
  expect(sequences).toEqual([0, 1, 2, 3]);
});

test.each([false, true])('a full listener stops the sources until it leaves (passive: %s)', async (isPassive) => {
  const journal = new Journal(path.join(folder, `full-${isPassive}`), machineClockMs());
  const unsubscribe = journal.subscribe(() => new Promise(() => {}), undefined, { isPassive });
  await journal.waitForListeners({ includesPassive: true });
  expect(journal.backpressure.isFull).toBe(false);
  journal.note('info', 'one too many');
  expect(journal.backpressure.isFull).toBe(!isPassive);
  unsubscribe();
  expect(journal.backpressure.isFull).toBe(false);
  await journal.close();
});

test.each(['file', 'symbolic link'])('a kept recording replaces the content of an older %s', async (kind) => {
  const older = path.join(folder, `older ${kind}`);
  const kept = kind === 'file' ? older : `${older} itself`;
  writeFileSync(older, 'older');
  if (kept !== older) symlinkSync(older, kept);
  const journal = new Journal(`${older} trace`, machineClockMs());
  journal.recording.keepAt(kept);
  journal.note('info', 'newer');
  await journal.close();
  expect(JSON.parse(readFileSync(older, 'utf8')).text).toBe('newer');
  expect(statSync(older).nlink).toBe(kind === 'file' ? 2 : 1);
  expect(journal.recording.notice).toBeNull();
});

test('the end of a recording is told on the clock of the screen, in which pauses do not count', async () => {
  const journal = new Journal(path.join(folder, 'paused'), machineClockMs(), { bytes: 1_000, records: 9 });
  journal.add({ kind: 'pause', change: 'resumed', runningMs: 1_000, messageType: null }, 5_000);
  journal.add({ kind: 'note', level: 'info', text: 'fits' }, 6_000);
  journal.note('info', 'é'.repeat(500));
  await journal.close();
  expect(journal.recording.part).toEqual({ records: 2, untilMs: 2_000, reason: expect.stringContaining('1000 bytes') });
});

test('a listener that comes after the limit learns the newest states in the order in which they arose', async () => {
  const journal = new Journal(path.join(folder, 'states'), machineClockMs(), { bytes: 1_000, records: 1 });
  journal.note('info', 'recorded');
  for (const type of ['paused', 'resumed', 'paused'] as const)
    journal.add({ kind: 'process', subject: nodeId(1), subjectIncarnation: 1, event: { type } });
  const events: string[] = [];
  journal.subscribe((batch) => {
    for (const record of batch.records()) if (record.kind === 'process') events.push(record.event.type);
  });
  await journal.close();
  expect(events).toEqual(['resumed', 'paused']);
});
