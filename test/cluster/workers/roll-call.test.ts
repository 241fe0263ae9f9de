/** When the supervisor calls the roll, and for how long it waits. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { ClusterHold } from '../../../src/cluster/hold.js';
import { Backpressure } from '../../../src/cluster/run/backpressure.js';
import { mergeBounds, RecordMerge } from '../../../src/cluster/run/record-merge.js';
import { RuntimeSettings } from '../../../src/cluster/workers/conditions.js';
import { RollCall } from '../../../src/cluster/workers/roll-call.js';
import { silenceMaxMs, WorkerRecords } from '../../../src/cluster/workers/worker-records.js';
import { notRespondingAfterMs } from '../../../src/views/words/not-responding.js';

beforeEach(() => void vi.useFakeTimers({ now: 1 }));
afterEach(() => void vi.useRealTimers());

/** One worker makes records. The other is silent, and answers only when the test does it. */
function start({ dueCount = (): number => 0, hasWaitingFrames = false, mayBeSilent = false } = {}) {
  const passed: string[] = [];
  const passOn = (_records: unknown, lines: readonly string[]) => passed.push(...lines);
  const rollCall = new RollCall(
    new RecordMerge({ backpressure: new Backpressure(), bounds: mergeBounds, passOn }),
    Date.now,
  );
  const responding: boolean[] = [];
  const options = {
    rollCall,
    dueCount,
    onMissing: () => passed.push('missing'),
    mayBeSilent: () => mayBeSilent,
    onResponding: (isResponding: boolean) => responding.push(isResponding),
  };
  const send = vi.fn();
  const busy = new WorkerRecords(options, () => {});
  const silent = new WorkerRecords(options, send);
  silent.attachLink({ hasWaitingFrames: () => hasWaitingFrames } as never);
  silent.expect();
  let sequence = 0;
  const report = (line: string) => busy.add([{ sequence: sequence++, atMs: Date.now() } as never], [line]);
  return {
    rollCall,
    silent,
    passed,
    responding,
    send,
    report,
    answer: () => silent.handleAnswer(send.mock.lastCall?.[0].atMs),
  };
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

test.each([
  [[0, 1], true],
  [[0], false],
  [[1], false],
])('with %j of its two records, a worker has reported everything: %s', (sequences, isComplete) => {
  const { silent } = start({ dueCount: () => 2 });
  for (const sequence of sequences) silent.add([{ sequence, atMs: Date.now() } as never], ['']);
  expect(silent.isComplete).toBe(isComplete);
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

test.each(['answers', 'hangs', 'answers on a new link'])(
  'a hold outlasts the records of a worker that has not heard of it, until it %s',
  async (end) => {
    const { rollCall, silent, send, answer } = start();
    const runtimeSettings = new RuntimeSettings({} as never, 'full', { add() {}, nowMs: Date.now });
    const supervisor = { workers: () => [] } as never;
    const hold = new ClusterHold({ supervisor, runtimeSettings, rollCall, plannedFaults: () => null });
    void hold.holdUntil(async () => {});
    silent.add([{ sequence: 0, atMs: Date.now() + 1 } as never], ['newer']);
    if (end === 'answers on a new link') {
      send.mockClear();
      silent.attachLink({ hasWaitingFrames: () => false } as never);
    }
    await vi.advanceTimersByTimeAsync(silenceMaxMs / 2);
    expect(runtimeSettings.runningClock.isPaused).toBe(true);
    expect(send).toHaveBeenCalled();
    if (end !== 'hangs') answer();
    await vi.advanceTimersByTimeAsync(end === 'hangs' ? silenceMaxMs : 0);
    expect(runtimeSettings.runningClock.isPaused).toBe(false);
  },
);

test.each([
  [0, 1],
  [500, 0],
])('for an awaited record that is %i ms old, a silent worker gets %i calls at once', (ageMs, calls) => {
  const { rollCall, send } = start();
  vi.advanceTimersByTime(1_000);
  rollCall.hurry(Date.now() - ageMs);
  expect(send).toHaveBeenCalledTimes(calls);
});

describe('a worker that owes an answer', () => {
  test('is not responding after three seconds, is called only once, and leaves no timer running', () => {
    const { responding, send, report } = start();
    report('a');
    vi.advanceTimersByTime(notRespondingAfterMs);
    expect(responding).toEqual([]);
    vi.advanceTimersByTime(300);
    expect([responding, send.mock.calls.length, vi.getTimerCount()]).toEqual([[false], 1, 0]);
  });

  test.each(['answers', 'sends a record', 'connects again'])('responds again when it %s', (sign) => {
    const { silent, responding, report, answer } = start();
    report('a');
    vi.advanceTimersByTime(60_000);
    if (sign === 'answers') answer();
    else if (sign === 'sends a record') silent.add([{ sequence: 0, atMs: Date.now() } as never], ['b']);
    else silent.attachLink({ hasWaitingFrames: () => false } as never);
    expect(responding).toEqual([false, true]);
  });

  test('stays marked, and is not marked twice, if it is only resumed', () => {
    const { silent, responding, report } = start();
    report('a');
    vi.advanceTimersByTime(60_000);
    silent.expect();
    report('b');
    vi.advanceTimersByTime(60_000);
    expect(responding).toEqual([false]);
  });

  test.each(['answers late', 'exits'])('is never marked if it %s', async (end) => {
    const { silent, responding, report, answer } = start();
    report('a');
    vi.advanceTimersByTime(notRespondingAfterMs - 100);
    if (end === 'exits') await silent.close();
    else answer();
    vi.advanceTimersByTime(60_000);
    expect(responding).toEqual([]);
  });

  test('is not marked while it is paused or ending', () => {
    const { responding, report } = start({ mayBeSilent: true });
    report('a');
    vi.advanceTimersByTime(60_000);
    expect(responding).toEqual([]);
  });

  test('is not marked while its answer waits for a busy supervisor', () => {
    const { silent, responding, report } = start();
    const link = { hasWaitingFrames: () => false };
    silent.attachLink(link as never);
    report('a');
    vi.advanceTimersByTime(2 * silenceMaxMs);
    link.hasWaitingFrames = () => true;
    vi.advanceTimersByTime(60_000);
    expect(responding).toEqual([]);
  });

  test.each([100, 2_000])('is not marked for a ctrl-z that comes after %i ms', (afterMs) => {
    const { responding, report } = start();
    report('a');
    vi.advanceTimersByTime(afterMs);
    vi.setSystemTime(Date.now() + 60_000);
    vi.advanceTimersByTime(500);
    expect(responding).toEqual([]);
  });
});
