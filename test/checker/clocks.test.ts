/** Which clock each process uses, according to its records. If a recording names no clock, all processes share one. */
import { describe, expect, test } from 'vitest';
import { Clocks } from '../../src/checker/verdict/clocks.js';
import type { Message } from '../../src/paxos/message.js';
import type { StepRecord, TraceRecord } from '../../src/schema/trace.js';
import { a2, a3, a4, p0, prepare, TraceScript } from './trace-script.js';

const [run] = new TraceScript().records as [TraceRecord & { kind: 'run' }];
const url = 'ws://127.0.0.1:4711/?view=x';
const at = { node: p0, incarnation: 1, atMs: 0 };

function clocksOf(change: Partial<typeof run>): Clocks {
  const clocks = new Clocks();
  clocks.fold({ ...run, ...change });
  return clocks;
}

test('workers share the monotonic clock that the run record names', () => {
  const clocks = clocksOf({ url, clock: 'c' });
  expect(clocks.clockOf(p0, 1)).toEqual({ name: 'c', isMonotonic: true });
  expect(clocks.msBetween(at, { ...at, node: a2, atMs: 5 })).toBe(5);
});

test('a connected node has the clock that it reported; without one, its times cannot be compared', () => {
  const clocks = clocksOf({ url, clock: 'c', byHand: true });
  const found = { type: 'reporting', port: 1, disk: '00000000000000aa' } as const;
  for (const record of new TraceScript()
    .process(a2, { ...found, clock: 'c' })
    .process(a3, found)
    .records.slice(1)) {
    clocks.fold(record);
  }
  expect(clocks.clockOf(a2, 1)).toEqual({ name: 'c', isMonotonic: true });
  expect(clocks.clockOf(a3, 1)).toMatchObject({ isMonotonic: false });
  // Neither a3 nor a4 names its clock, so they may be on different hosts.
  for (const record of new TraceScript().process(a4, found).records.slice(1)) clocks.fold(record);
  expect(clocks.clockOf(a4, 1).name).not.toBe(clocks.clockOf(a3, 1).name);
  expect(clocks.msBetween({ ...at, node: a2 }, { ...at, node: a3 })).toBe(null);
});

describe('the clock of a recording that names no clock', () => {
  const step = (node: typeof p0, sequence: number, atMs: number, cause: StepRecord['cause']): StepRecord => {
    const message: Message = prepare('1.0');
    return {
      kind: 'step',
      node,
      incarnation: 1,
      sequence,
      atMs,
      input: { type: 'message', from: p0, message },
      effects: [],
      cause,
    };
  };
  const key = { from: p0, incarnation: 1, step: 4, part: 0 };

  test.each([
    ['counts as monotonic while no message arrives before it was sent', 10, true],
    ['does not count as monotonic after a message arrived before it was sent', 9.999, false],
  ])('%s', (_, arrivedAtMs, isSteady) => {
    const clocks = clocksOf({ url });
    for (const each of [step(p0, 4, 10, null), step(a2, 0, arrivedAtMs, key)]) clocks.recordStep(each);
    expect(clocks.clockOf(p0, 1)).toEqual({ name: 'wall', isMonotonic: isSteady });
  });
});
