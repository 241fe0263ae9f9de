/** How much time a worker gets after it is asked to stop or to pause. */
import { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Backpressure } from '../../../src/cluster/run/backpressure.js';
import { mergeBounds, RecordMerge } from '../../../src/cluster/run/record-merge.js';
import { RollCall } from '../../../src/cluster/workers/roll-call.js';
import { WorkerProcess } from '../../../src/cluster/workers/worker-process.js';

const ignore = (): void => {};

function startIdleWorker(changes = {}, onWarning = ignore) {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
  const file = path.join(folder, 'idle.mjs');
  writeFileSync(file, 'setTimeout(() => {}, 60_000);');
  const options = { node: 0, incarnation: 1, crashes: [], configuration: { clients: [] }, ...changes } as never;
  const merge = new RecordMerge({ backpressure: new Backpressure(), bounds: mergeBounds, passOn: ignore });
  const guard = { addProcess: ignore, removeProcess: ignore };
  const worker = new WorkerProcess(file, options, {
    guard,
    onWarning,
    rollCall: new RollCall(merge, () => 0),
    dueCount: () => 0,
  } as never);
  onTestFinished(async () => {
    vi.useRealTimers();
    worker.kill();
    await worker.exited;
    rmSync(folder, { recursive: true });
  });
  return worker;
}

test.each([
  { sending: 0, ended: 1 },
  { sending: 3, ended: 4 },
  { sending: 100, ended: 10 },
])('a worker that sends for $sending periods of grace is ended after $ended', ({ sending, ended }) => {
  const worker = startIdleWorker();
  let periods = 0;
  worker.attachLink({
    send: ignore,
    end: ignore,
    passTo: ignore,
    readOn: ignore,
    hasWaitingFrames: () => false,
    readToEnd: async () => {},
    receivedFrameCount: () => Math.min(periods, sending),
    closedNormally: Promise.resolve(true),
  });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const endedAfter: number[] = [];
  worker.afterGrace(1_000, () => endedAfter.push(periods));
  while (++periods < 20) vi.advanceTimersByTime(1_000);
  expect(endedAfter).toEqual([ended]);
});

test.each([
  ['our own code gets SIGSTOP', {}, ['SIGSTOP', 'paused']],
  ["a user's code is not called paused, and the request ends with a warning", { protocolFile: {} }, ['warning']],
])('if a worker has not blocked in time, %s', async (_name, changes, expected) => {
  const kill = vi.spyOn(ChildProcess.prototype, 'kill');
  onTestFinished(() => kill.mockRestore());
  const events: string[] = [];
  await startIdleWorker(changes, () => events.push('warning')).pause(() => events.push('paused'));
  expect([...kill.mock.calls.flat(), ...events]).toEqual(expected);
});
