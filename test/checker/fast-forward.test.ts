/** The checker measures a live run on the clock that drives its timers. */
import { expect, test } from 'vitest';
import { ProgressClock } from '../../src/checker/progress/progress-clock.js';
import { parseTraceRecord } from '../../src/schema/parse/trace-parser.js';
import type { TraceRecord } from '../../src/schema/trace.js';

const clock = (atMs: number, speed: number): TraceRecord => ({
  ...{ kind: 'clock', node: null, incarnation: 1, sequence: 0 },
  ...{ atMs, speed },
});

test('a second of fast-forward counts as eight seconds of waiting', () => {
  const time = new ProgressClock(Number.POSITIVE_INFINITY);
  const timesMs = [clock(1_000, 8), clock(2_000, 1), clock(3_000, 8)].map((record) => {
    time.fold(record);
    return time.nowMs;
  });
  expect(timesMs).toEqual([1_000, 9_000, 10_000]);
});

test('a recording may speed up the clock, but not stop it', () => {
  expect([8, 1, 0].map((speed) => parseTraceRecord(clock(0, speed)).ok)).toEqual([true, true, false]);
});
