/**
 * The real-time order of operations. Operations of one client are ordered by their step numbers, and those of different
 * clients by a common clock.
 */
import { describe, expect, test } from 'vitest';
import { type NodeClock, Clocks } from '../../../../src/checker/verdict/clocks.js';
import { Violations, evidence } from '../../../../src/checker/verdict/violations.js';
import {
  OperationTimeline,
  type OrderedOperation,
  RealTimeOrder,
} from '../../../../src/protocols/log/check/real-time.js';
import { propertyFindings } from '../../../../src/checker/property-findings.js';
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { smallPresetOf } from '../../../../src/protocols/log/lab/schedule/small-copy.js';
import { createWorld, loopbackPace } from '../../../../src/sim/world/world.js';
import { presetNamed } from '../../../sim/judged.js';
import { presetOf, small } from '../../../checker/trace-script.js';
import { verdictOf } from '../../../checker/verdict-of.js';

const [ann, bob] = [nodeId(8), nodeId(9)];

/** An operation: its client, its [call, answer] step numbers and times, and its position in the log. */
type Told = readonly [client: NodeId, steps: readonly [number, number], ms: readonly [number, number], place: number];

/** Checks the operations. `clockOf` returns each client's clock; by default all share a monotonic clock. */
function judged(told: readonly Told[], clockOf: (client: NodeId | null) => NodeClock = () => steady) {
  const violations = new Violations(presetOf(small).configuration);
  const clocks = Object.assign(new Clocks(), { clockOf });
  const realTime = new RealTimeOrder(violations, clocks);
  for (const [client, steps, ms, logPosition] of told) {
    const at = (end: 0 | 1) => ({ node: client, incarnation: 1, sequence: steps[end], atMs: ms[end] });
    realTime.addOperation({
      client,
      operation: `of place ${logPosition}`,
      logPosition,
      callOrigin: at(0),
      answerOrigin: at(1),
    });
  }
  return { violations: violations.violations.map(({ text }) => text), doubts: [...realTime.unknownReasons] };
}

const steady: NodeClock = { name: 'virtual', isMonotonic: true };
const wall: NodeClock = { name: 'wall', isMonotonic: false };
const nothing = { violations: [], doubts: [] };

/**
 * Returns two operations, A and B, listed once as [A, B] and once as [B, A]. B begins no earlier than A ends, but has a
 * lower position in the log.
 */
const inTurn = (other: NodeId, ms: readonly [number, number]): readonly (readonly Told[])[] => {
  const pair: readonly Told[] = [
    [ann, [3, 5], [10, 20], 7],
    [other, [5, 6], ms, 4],
  ];
  return [pair, pair.toReversed()];
};

describe('an operation that began after another ended, but is earlier in the log, is a violation', () => {
  test.each(inTurn(ann, [20, 30]))('for one client within one millisecond: %#', (...told) => {
    expect(judged(told)).toMatchObject({
      violations: [expect.stringContaining('took effect in the opposite order')],
      doubts: [],
    });
  });

  test.each(inTurn(ann, [5, 6]))('for one client whose clock was set back: %#', (...told) => {
    expect(judged(told, () => wall).violations).toHaveLength(1);
  });

  test.each(inTurn(bob, [21, 30]))('for two clients with the same clock: %#', (...told) => {
    expect(judged(told).violations).toHaveLength(1);
  });
});

/** Sequential operations have rising log positions. A final one goes last (correct), or before the last two (wrong). */
test('an operation that is too early in the log is found even after thousands of operations', { tags: 'slow' }, () => {
  for (const count of [100, 4_097, 6_000, 10_000]) {
    const row = Array.from({ length: count }, (_, index): Told => {
      const at = index * 2;
      return [ann, [at, at + 1], [at, at + 1], at + 1];
    });
    const end = count * 2;
    const next = (place: number): Told => [bob, [0, 1], [end, end + 1], place];
    expect(judged([...row, next(end + 1)]), `${count} operations`).toEqual(nothing);
    expect(judged([...row, next(end - 4)]).violations, `${count} operations`).toHaveLength(1);
  }
});

describe('operations of two clients are no violation', () => {
  test.each(inTurn(bob, [20, 30]))('if one began at the moment when the other ended: %#', (...told) => {
    expect(judged(told)).toEqual(nothing);
  });

  test.each(inTurn(bob, [21, 30]))('if their clock may have been changed; the verdict is unknown: %#', (...told) => {
    const { violations, doubts } = judged(told, () => wall);
    expect({ violations, doubts: doubts.length }).toEqual({ violations: [], doubts: 1 });
    expect(doubts[0]).toMatch(
      /^a possible violation depends on the system clock, which may have been adjusted during the run\. /,
    );
  });

  test.each(inTurn(bob, [21, 30]))('if they have different clocks; the verdict is unknown: %#', (...told) => {
    const { violations, doubts } = judged(told, (client) => (client === ann ? steady : { ...steady, name: 'other' }));
    expect({ violations, doubts: doubts.length }).toEqual({ violations: [], doubts: 1 });
    expect(doubts[0]).toMatch(/^the clients use different clocks, /);
  });
});

test('log positions that agree with real time are not unknown, even with a wall clock', () => {
  const told: readonly Told[] = [
    [ann, [3, 5], [10, 20], 3],
    [bob, [1, 2], [21, 30], 5],
  ];
  expect(judged(told, () => wall)).toEqual(nothing);
});

test('a call that its client did not report may have begun at any earlier time', () => {
  const violations = new Violations(presetOf(small).configuration);
  const realTime = new RealTimeOrder(violations, new Clocks());
  const at = (node: NodeId, sequence: number) => ({ node, incarnation: 1, sequence, atMs: sequence });
  realTime.addOperation({
    client: ann,
    operation: 'one',
    logPosition: 7,
    callOrigin: at(ann, 1),
    answerOrigin: at(ann, 2),
  });
  realTime.addOperation({
    client: ann,
    operation: 'other',
    logPosition: 5,
    callOrigin: at(bob, 3),
    answerOrigin: at(ann, 4),
  });
  expect(violations.violations).toEqual([]);
});

test('a chat client whose timestamps are a minute late is reported as a violation of linearizability', async () => {
  const preset = smallPresetOf(await presetNamed('multiple-clients-multiple-requests'));
  const records: TraceRecord[] = [];
  const world = createWorld({
    preset,
    seed: 1,
    createMachine,
    pace: loopbackPace,
    onRecord: (each) => records.push(each),
  });
  world.runUntil(() => false, { atMs: 5_000, events: 100_000 });
  const late = preset.configuration.clients[0];
  const told = records.map((each) => (each.node === late ? { ...each, atMs: each.atMs + 60_000 } : each));
  const verdict = verdictOf(told);
  const violated = propertyFindings(verdict, 'log').filter(({ state }) => state === 'violated');
  expect(violated.map(({ property }) => property)).toEqual(['linearizability']);
  expect(violated.flatMap(({ violations }) => violations)).toEqual(verdict.violations);
});

test('violations of properties that are not checked are ignored', () => {
  const violations = new Violations(presetOf(small).configuration);
  const told = evidence({ node: ann, incarnation: 1, sequence: 0, atMs: 0 }, 'told');
  violations.setCheckedProperties(['agreement']);
  violations.addViolation('linearizability', 'not asked', told, told);
  violations.addViolation('agreement', 'asked', told, told);
  expect(violations).toMatchObject({ violationCount: 1, violations: [{ property: 'agreement' }] });
});

test('an operation that is reported very late does not erase what is known of dropped operations', () => {
  const timeline = new OperationTimeline();
  const add = (to: number, logPosition: number) =>
    timeline.addOperation(Number.NEGATIVE_INFINITY, to, { logPosition } as OrderedOperation, () => {});
  add(10, 99);
  for (let to = 11; to < 5_000; to++) add(to, 1);
  add(5, 1);
  expect(timeline.highestOperationBefore(5_000)?.logPosition).toBe(99);
  expect(timeline.highestOperationBefore(6)?.logPosition).toBe(1);
});

test('the highest of the dropped operations is remembered, even if it was not the first', () => {
  const timeline = new OperationTimeline();
  const add = (to: number, logPosition: number) =>
    timeline.addOperation(Number.NEGATIVE_INFINITY, to, { logPosition } as OrderedOperation, () => {});
  add(9, 1);
  add(10, 99);
  for (let to = 11; to < 5_000; to++) add(to, 1);
  add(5, 1);
  expect(timeline.highestOperationBefore(5_000)?.logPosition).toBe(99);
});

test('an operation that may contradict forgotten ones is unknown', { tags: 'slow' }, () => {
  const row = Array.from({ length: 7_000 }, (_, at): Told => [ann, [at, at + 1], [at, at + 0.5], at]);
  const late = (place: number): Told => [bob, [0, 1], [100, 8_000], place];
  expect(judged([...row, late(50)])).toEqual({ violations: [], doubts: [expect.stringContaining('forgotten')] });
  expect(judged([...row, late(6_000)])).toEqual(nothing);
});
