/** When the supervisor calls the roll, and for how long it waits. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Backpressure } from '../../../src/cluster/run/backpressure.js';
import { mergeBounds, RecordMerge } from '../../../src/cluster/run/record-merge.js';
import { RollCall } from '../../../src/cluster/workers/roll-call.js';
import { silenceMaxMs, WorkerRecords } from '../../../src/cluster/workers/worker-records.js';

beforeEach(() => void vi.useFakeTimers({ now: 1 }));
afterEach(() => void vi.useRealTimers());

/** One worker makes records. The other is silent, and answers only when the test does it. */
function start({ dueCount = (): number => 0, hasWaitingFrames = false } = {}) {
  const passed: string[] = [];
  const passOn = (_records: unknown, lines: readonly string[]) => passed.push(...lines);
  const rollCall = new RollCall(
    new RecordMerge({ backpressure: new Backpressure(), bounds: mergeBounds, passOn }),
    Date.now,
  );
  const options = { rollCall, dueCount, onMissing: () => passed.push('missing') };
  const send = vi.fn();
  const busy = new WorkerRecords(options, () => {});
  const silent = new WorkerRecords(options, send);
  silent.attachLink({ hasWaitingFrames: () => hasWaitingFrames } as never);
  silent.expect();
  let sequence = 0;
  const report = (line: string) => busy.add([{ sequence: sequence++, atMs: Date.now() } as never], [line]);
  return { passed, send, report, answer: () => silent.handleAnswer(send.mock.lastCall?.[0].atMs) };
}

test('a record waits for one answer, and a cluster at rest is not called', () => {
  const { passed, send, report, answer } = start();
  report('a');
  vi.advanceTimersByTime(500);
  expect(passed).toEqual([]);
  answer();
  expect(passed).toEqual(['a']);
  vi.advanceTimersByTime(60_000);
  expect([send.mock.calls.length, vi.getTimerCount()]).toEqual([1, 0]);
});

test.each([
  [true, 0],
  [false, 1],
])('a sending worker is called only if nothing arrives (frames wait: %s)', (hasWaitingFrames, calls) => {
  const { send, report } = start({ dueCount: () => 1, hasWaitingFrames });
  report('a');
  vi.advanceTimersByTime(10);
  expect(send).not.toHaveBeenCalled();
  vi.advanceTimersByTime(500);
  expect(send).toHaveBeenCalledTimes(calls);
});

test('a worker that hangs is waited for once, and again after it has answered', () => {
  const { passed, report, answer } = start();
  report('a');
  vi.advanceTimersByTime(silenceMaxMs + 100);
  report('b');
  answer();
  report('c');
  expect(passed).toEqual(['a', 'b']);
});

test.each([
  ['whose frames wait in the inbox is not left behind', { hasWaitingFrames: true }, []],
  ['that hangs with overdue records leaves a note before all that is newer', { dueCount: () => 1 }, ['missing', 'a']],
  ['that wakes up just as it is left behind misses nothing', { dueCount: () => +(Date.now() > silenceMaxMs) }, ['a']],
])('a worker %s', (_name, worker, expected) => {
  const { passed, report } = start(worker);
  report('a');
  vi.advanceTimersByTime(60_000);
  expect(passed).toEqual(expected);
});
