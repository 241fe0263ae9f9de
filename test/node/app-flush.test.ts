/** When a node that runs a user's app sends its records out of turn. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { AppFlush } from '../../src/node/app-flush.js';
import type { NodeRecord } from '../../src/schema/trace.js';

const send = { kind: 'step', effects: [{ type: 'send' }] } as unknown as NodeRecord;

test.each([
  ['send send call call send', [2]],
  ['call wait call send send', [3]],
  ['send wait send', []],
])('records are flushed before a call, and after a long one (%s)', (events, expected) => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const done: string[] = [];
  const flushedAt: number[] = [];
  const appFlush = new AppFlush(() => flushedAt.push(done.length));
  for (const event of events.split(' ')) {
    if (event === 'send') appFlush.afterReport(send);
    else if (event === 'call') appFlush.beforeCall();
    else nowMs += 1_000;
    done.push(event);
  }
  expect(flushedAt).toEqual(expected);
});
