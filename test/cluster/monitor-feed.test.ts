/** A slow monitor keeps neither the event loop nor more than a bounded number of records. */
import { setImmediate as turn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { MonitorFeed } from '../../src/cluster/monitor-feed.js';

test('a slow monitor works in slices, is full meanwhile, and has the time of what it has judged', async () => {
  let judgedCount = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => judgedCount);
  onTestFinished(() => clock.mockRestore());
  const advance = vi.fn(({ length }: readonly unknown[], _nowMs: number) => {
    judgedCount += length;
  });
  const subscribe = vi.fn().mockReturnValue(() => {});
  const run = { journal: { subscribe, nowMs: () => 1e6 }, merge: { passedUntilMs: 1e6, inTurn() {} } };
  const feed = new MonitorFeed(() => ({ advance }) as never, run as never);
  onTestFinished(() => feed.stop());
  const records = Array.from({ length: 1_000 }, (_, index) => ({ kind: 'sync', atMs: index + 1 }));
  const room = subscribe.mock.calls[0]?.[0]({ records: () => records });
  await turn();
  expect(judgedCount).toBeLessThan(100);
  expect(advance.mock.lastCall?.[1]).toBe(judgedCount);
  await room;
  expect(judgedCount).toBe(1_000);
});
