/**
 * The real-time order of operations. The order of some is known from the numbers of their steps, and that of others
 * from a common clock.
 */
import { describe, expect, test } from 'vitest';
import { type NodeClock, Clocks } from '../../../src/checker/clocks.js';
import { Violations, evidence } from '../../../src/checker/violations.js';
import { RealTimeOrder } from '../../../src/checker/log/real-time.js';
import { propertyFindings } from '../../../src/cli/recordings/check-report.js';
import { type NodeId, nodeId } from '../../../src/paxos/ballot.js';
import { createMachine } from '../../../src/paxos/machine.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { smallPresetOf } from '../../../src/sim/log/small-copy.js';
import { createWorld, loopbackPace } from '../../../src/sim/world.js';
import { presetNamed } from '../../sim/judged.js';
import { presetOf, small } from '../trace-script.js';
import { verdictOf } from '../verdict-of.js';

const [ann, bob] = [nodeId(8), nodeId(9)];

/** Client, steps and milliseconds from call to answer, and the place. */
type Told = readonly [client: NodeId, steps: readonly [number, number], ms: readonly [number, number], place: number];

/** Clocks by client; else all have a steady one. */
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

/** The second began when, or after, the first had ended, and stands before it; told in either order. */
const inTurn = (other: NodeId, ms: readonly [number, number]): readonly (readonly Told[])[] => {
  const pair: readonly Told[] = [
    [ann, [3, 5], [10, 20], 7],
    [other, [5, 6], ms, 4],
  ];
  return [pair, pair.toReversed()];
};

describe('what began after another had ended and stands before it is wrong', () => {
  test.each(inTurn(ann, [20, 30]))('of one client within one millisecond: %#', (...told) => {
    expect(judged(told)).toMatchObject({ violations: [expect.stringContaining('took effect first')], doubts: [] });
  });

  test.each(inTurn(ann, [5, 6]))('of one client whose clock was set back: %#', (...told) => {
    expect(judged(told, () => wall).violations).toHaveLength(1);
  });

  test.each(inTurn(bob, [21, 30]))('of two clients of one clock: %#', (...told) => {
    expect(judged(told).violations).toHaveLength(1);
  });
});

/** One after the other, at places that rise; then one stands before `earlier` of them. */
test('however many operations there were, the one that stands before an earlier one is found', () => {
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

describe('of two clients nothing is accused', () => {
  test.each(inTurn(bob, [20, 30]))('that happened at one moment: %#', (...told) => {
    expect(judged(told)).toEqual(nothing);
  });

  test.each(inTurn(bob, [21, 30]))('by a clock that may have been set: it is unknown: %#', (...told) => {
    const { violations, doubts } = judged(told, () => wall);
    expect({ violations, doubts: doubts.length }).toEqual({ violations: [], doubts: 1 });
    expect(doubts[0]).toMatch(/; this may be a false alarm, .* the system clock, which may have been changed$/);
  });

  test.each(inTurn(bob, [21, 30]))('by two clocks: their order is unknown whatever it looks like: %#', (...told) => {
    const { violations, doubts } = judged(told, (client) => (client === ann ? steady : { ...steady, name: 'other' }));
    expect({ violations, doubts: doubts.length }).toEqual({ violations: [], doubts: 1 });
    expect(doubts[0]).toMatch(/ the clocks of their clients cannot be compared$/);
  });
});

test('a place in order leaves no doubt, by whatever one clock', () => {
  const told: readonly Told[] = [
    [ann, [3, 5], [10, 20], 3],
    [bob, [1, 2], [21, 30], 5],
  ];
  expect(judged(told, () => wall)).toEqual(nothing);
});

test('a call that its client did not tell of began at some time before', () => {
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

test('a client of a chat that acts in another minute than it says is reported by what it violates', async () => {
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
  const violated = propertyFindings(verdict).filter(({ state }) => state === 'violated');
  expect(violated.map(({ property }) => property)).toEqual(['linearizability']);
  expect(violated.flatMap(({ violations }) => violations)).toEqual(verdict.violations);
});

test('what is not checked cannot be violated', () => {
  const violations = new Violations(presetOf(small).configuration);
  const told = evidence({ node: ann, incarnation: 1, sequence: 0, atMs: 0 }, 'told');
  violations.setCheckedProperties(['agreement']);
  violations.addViolation('linearizability', 'not asked', told, told);
  violations.addViolation('agreement', 'asked', told, told);
  expect(violations).toMatchObject({ violationCount: 1, violations: [{ property: 'agreement' }] });
});
