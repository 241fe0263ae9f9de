/** The clock that a user's nodes read. */
import { expect, test } from 'vitest';
import { scaledMsAt, startScaledClock, withPace } from '../../src/faults/scaled-clock.js';

test('it passes as slowly as the timers, and does not jump when the pace changes', () => {
  const slow = startScaledClock('normal');
  const fast = withPace(slow, 'fast', 2_000);
  expect([scaledMsAt(slow, 2_000), scaledMsAt(fast, 2_000), scaledMsAt(fast, 2_400)]).toEqual([100, 100, 200]);
});
