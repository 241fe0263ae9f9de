/** A backlog in the merge must leave the event loop free for requests. schedules.alone.test.ts checks the order. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Backpressure } from '../../../src/cluster/run/backpressure.js';
import { mergeBounds, RecordMerge } from '../../../src/cluster/run/record-merge.js';

test('a slow listener gets one long record in a turn, however often the merge is advanced', async () => {
  let passedCount = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => 10 * passedCount);
  onTestFinished(() => clock.mockRestore());
  const passOn = ({ length }: readonly unknown[]): void => {
    passedCount += length;
  };
  const merge = new RecordMerge({ backpressure: new Backpressure(), bounds: mergeBounds, passOn });
  const source = merge.addSource(() => {});
  for (const atMs of [1, 2, 3]) source.addRecord({ atMs } as never, 'x'.repeat(50_000));
  for (const expected of [1, 2, 3]) {
    merge.advance();
    merge.advance();
    expect(passedCount).toBe(expected);
    await nextTurn();
  }
});
