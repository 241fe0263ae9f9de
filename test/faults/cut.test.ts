/** Links that are cut in one direction, and messages that a rule holds back. */
import { describe, expect, test } from 'vitest';
import { isCutRule, isHeldByRule, withLinkCut } from '../../src/faults/rules.js';
import { type FaultRule, noFault } from '../../src/faults/settings.js';
import { nodeId } from '../../src/paxos/ballot.js';

const [p0, a2, a3] = [nodeId(0), nodeId(2), nodeId(3)];
const cut = (from = p0, to = a2): FaultRule => ({ ...noFault, from, to, lossRatio: 1 });

describe('a cut link', () => {
  test('is cut in one direction, and repeating the request adds no rule', () => {
    const once = withLinkCut([], { from: p0, to: a2, isCut: true });
    expect(once).toEqual([cut()]);
    expect(withLinkCut(once, { from: p0, to: a2, isCut: true })).toEqual([cut()]);
    expect(withLinkCut(once, { from: a2, to: p0, isCut: true })).toEqual([cut(), cut(a2, p0)]);
  });

  test('is restored without removing rules for other links, partial loss or single types', () => {
    const others = [cut(p0, a3), cut(a3, a2), { ...cut(), lossRatio: 0.9 }, { ...cut(), types: ['accept' as const] }];
    expect(withLinkCut([cut(), ...others], { from: p0, to: a2, isCut: false })).toEqual(others);
  });

  test.each<[string, Partial<FaultRule>, boolean]>([
    ['one link, all messages', {}, true],
    ['from anybody', { from: null }, false],
    ['to anybody', { to: null }, false],
    ['one type alone', { types: ['accept'] }, false],
    ['nearly all messages', { lossRatio: 0.99 }, false],
  ])('isCutRule() for a rule that drops: %s', (_name, change, is) => {
    expect(isCutRule({ ...cut(), ...change })).toBe(is);
  });
});

test('a message is held back if any matching rule holds it', () => {
  const message = { key: { from: p0, incarnation: 1, step: 1, part: 0 }, to: a2, type: 'accept' } as const;
  const isHeld = (...rules: readonly Partial<FaultRule>[]): boolean =>
    isHeldByRule({ seed: 1, rules: rules.map((rule) => ({ ...noFault, ...rule })), groups: [] }, message);
  expect(isHeld({ isHeld: true }, {})).toBe(true);
  expect(isHeld({}, { isHeld: true, from: p0, to: a2, types: ['accept'] })).toBe(true);
  expect(isHeld({ isHeld: true, to: a3 }, { isHeld: true, from: a3 }, { isHeld: true, types: ['prepare'] })).toBe(
    false,
  );
});
