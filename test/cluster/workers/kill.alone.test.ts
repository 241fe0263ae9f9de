/** What a kill does to the records that are on their way. A worker's process and its link are stand-ins. */
import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Backpressure } from '../../../src/cluster/run/backpressure.js';
import { mergeBounds, RecordMerge } from '../../../src/cluster/run/record-merge.js';
import { RollCall } from '../../../src/cluster/workers/roll-call.js';

const system = vi.hoisted(() => ({ child: {} }));

vi.mock('execa', () => ({ execa: () => system.child }));

async function importOn(isWindows: boolean) {
  vi.resetModules();
  vi.doMock('../../../src/system/platform.js', async (original) => ({
    ...(await original<object>()),
    isWindows,
    canSendSignals: !isWindows,
  }));
  return import('../../../src/cluster/workers/worker-process.js');
}

const onPosix = await importOn(false);
const onWindows = await importOn(true);

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const ignore = (): void => {};

/** The worker has made one record that never arrives. Its socket has a frame for each of the next `unreadMs`. */
function startWorker({ isWindows = false, unreadMs = 0 }) {
  const events: string[] = [];
  const causes: string[] = [];
  const pipe = Object.assign(new EventEmitter(), { write: ignore });
  let closeLink: (isNormal: boolean) => void = ignore;
  const die = (): void => {
    closeLink(false);
    child.emit('close', null, 'SIGKILL');
  };
  const kill = (signal: string): void => {
    events.push(signal);
    if (signal === 'SIGKILL') die();
  };
  const child = Object.assign(new EventEmitter(), { pid: 1, stdio: [null, null, null, pipe], kill });
  system.child = { pid: child.pid, kill, nodeChildProcess: child };
  const { WorkerProcess } = isWindows ? onWindows : onPosix;
  const merge = new RecordMerge({ backpressure: new Backpressure(), bounds: mergeBounds, passOn: ignore });
  const options = { node: 0, incarnation: 1, crashes: [], configuration: { clients: [] } };
  const surroundings = {
    guard: { addProcess: ignore, removeProcess: ignore },
    rollCall: new RollCall(merge, () => 0),
    dueCount: () => 1,
    onMissing: (cause: string) => causes.push(cause),
  };
  const worker = new WorkerProcess('worker.cjs', options as never, surroundings as never);
  let readFromMs = Number.POSITIVE_INFINITY;
  worker.attachLink({
    send: ({ type }) => events.push(type),
    end: ignore,
    passTo: ignore,
    readOn: ignore,
    hasWaitingFrames: () => false,
    readToEnd: async () => (readFromMs = Math.min(readFromMs, Date.now())),
    receivedFrameCount: () => Math.min(unreadMs, Math.max(0, Date.now() - readFromMs)),
    closedNormally: new Promise((resolve) => (closeLink = resolve)),
  });
  return { worker, events, causes, die, block: () => pipe.emit('data', Buffer.from('1\n')) };
}

test('a kill stops the process at once, and ends it when its socket has been read', async () => {
  const { worker, events } = startWorker({ unreadMs: 20 });
  worker.kill();
  expect(events).toEqual(['SIGSTOP']);
  await vi.advanceTimersByTimeAsync(20);
  expect(events).toEqual(['SIGSTOP']);
  await vi.advanceTimersByTimeAsync(10);
  expect(events).toEqual(['SIGSTOP', 'SIGKILL']);
});

test('on Windows, a kill waits until the worker blocks', async () => {
  const { worker, events, block } = startWorker({ isWindows: true });
  worker.kill();
  await vi.advanceTimersByTimeAsync(50);
  expect(events).toEqual(['block']);
  block();
  await vi.advanceTimersByTimeAsync(10);
  expect(events).toEqual(['block', 'SIGKILL']);
});

test('a worker that does not block is killed anyway', async () => {
  const { worker, events } = startWorker({ isWindows: true });
  worker.kill();
  await vi.advanceTimersByTimeAsync(110);
  expect(events).toEqual(['block', 'SIGKILL']);
});

test.each([
  { how: 'a kill that has read the socket', isWindows: false, isOurs: true, cause: 'slow reader' },
  { how: 'a kill that could not wait for that', isWindows: true, isOurs: true, cause: 'broken link' },
  { how: 'a death of its own', isWindows: false, isOurs: false, cause: 'broken link' },
])('a record that is missing after $how is blamed on a $cause', async ({ isWindows, isOurs, cause }) => {
  const { worker, causes, die } = startWorker({ isWindows });
  if (isOurs) worker.kill();
  else die();
  await vi.advanceTimersByTimeAsync(200);
  expect(causes).toEqual([cause]);
});
