/** The cluster waits for workers that make progress while they start, but not for others. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { processorTicks, waitForBusyWorkers } from '../../../src/cluster/workers/worker-wait.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Waits for one slow worker. `works(second)` returns its processor ticks so far, or null if they are unknown. */
function waited(works: (second: number) => number | null): { readonly busy: number; readonly over: number | null } {
  const seen = { busy: 0, over: null as number | null };
  const beganMs = Date.now();
  const stop = waitForBusyWorkers({
    startingWorkerPids: () => [1],
    onBusy: () => void seen.busy++,
    onTimeout: (ms) => {
      seen.over = ms / 1000;
    },
    processorTicksOf: () => works((Date.now() - beganMs) / 1000),
  });
  vi.advanceTimersByTime(120_000);
  stop();
  return seen;
}

/** Returns the `processorTicks` of a starved process, which waits for the processor forever. /proc is faked. */
function starved(second: number): number | null {
  return processorTicks(1, (path) =>
    path.endsWith('/schedstat') ? `1000 ${second * 1e9} 10\n` : `1 (node) R ${'0 '.repeat(10)}7 3 0\n`,
  );
}

test.each<[string, (second: number) => number | null, ReturnType<typeof waited>]>([
  ['a worker that is idle from the start times out after 15 s', () => 0, { busy: 0, over: 15 }],
  [
    'a worker that is almost idle after its start times out after 15 s',
    (second) => 300 + second / 5,
    { busy: 0, over: 15 },
  ],
  ['a worker that works for 40 s times out after 45 s', (second) => Math.min(second, 40) * 10, { busy: 1, over: 45 }],
  ['a worker that keeps working never times out', (second) => second * 10, { busy: 1, over: null }],
  [
    'a worker starved of CPU for 40 s times out after 45 s',
    (second) => starved(Math.min(second, 40)),
    { busy: 1, over: 45 },
  ],
  ['a worker with unknown processor time times out after 60 s', () => null, { busy: 1, over: 60 }],
])('%s', (_, works, expected) => {
  expect(waited(works)).toEqual(expected);
});
