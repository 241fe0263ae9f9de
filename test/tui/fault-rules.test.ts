/** Network faults are converted to rules and back. Removing one fault leaves the others in place. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { noFault } from '../../src/faults/settings.js';
import { allLinks, faultsFromRules, withFault, withoutFault } from '../../src/faults/grammar/fault.js';
import { linkFault } from './fault-arbitraries.js';
import type { LinkFault } from '../../src/faults/link-fault.js';

const [p0, a3, a4] = [nodeId(0), nodeId(3), nodeId(4)];

test('converting a fault to rules and back returns the same fault', async () => {
  await fc.assert(
    fc.property(linkFault, (fault) => {
      expect(faultsFromRules(withFault([], fault))).toEqual([fault]);
    }),
  );
});

test('removing a fault leaves a fault of another kind unchanged', async () => {
  await fc.assert(
    fc.property(linkFault, linkFault, (one, other) => {
      fc.pre(one.effect.kind !== other.effect.kind);
      const both = withFault(withFault([], one), other);
      expect(faultsFromRules(withoutFault(both, other))).toEqual([one]);
      expect(faultsFromRules(withoutFault(both, one))).toEqual([other]);
    }),
  );
});

test('a fault replaces one of the same kind on the same links, and a ratio of 0 removes it', () => {
  const loss = (ratio: number): LinkFault => ({
    type: 'links',
    effect: { kind: 'loss', ratio },
    affectedLinks: { type: 'links', from: [p0], to: [a3, a4] },
    types: null,
  });
  const rules = withFault(withFault([], loss(0.2)), loss(0.3));
  expect(faultsFromRules(rules)).toEqual([loss(0.3)]);
  expect(withFault(rules, loss(0))).toEqual([]);
  expect(withoutFault(rules, loss(0.2))).toEqual(rules);
});

test('removing one effect from a rule with two effects keeps the other', () => {
  const rule = { ...noFault, lossRatio: 0.2, delayMinMs: 10, delayMaxMs: 20 };
  const [loss, delay] = faultsFromRules([rule]);
  expect(loss).toEqual({ type: 'links', effect: { kind: 'loss', ratio: 0.2 }, affectedLinks: allLinks, types: null });
  expect(loss === undefined ? [] : withoutFault([rule], loss)).toEqual([{ ...rule, lossRatio: 0 }]);
  expect(delay === undefined ? [] : withoutFault([rule], delay)).toEqual([{ ...noFault, lossRatio: 0.2 }]);
});

describe('rules are merged into one fault', () => {
  const cut = { ...noFault, lossRatio: 1 };
  test('if they cover both directions of one node', () => {
    const rules = [
      { ...cut, from: a4 },
      { ...cut, to: a4 },
    ];
    expect(faultsFromRules(rules).map(({ affectedLinks }) => affectedLinks)).toEqual([{ type: 'around', nodes: [a4] }]);
  });

  test('only if there is a rule for every link of that fault', () => {
    const rules = [
      { ...cut, from: p0, to: a3 },
      { ...cut, from: a3, to: p0 },
      { ...cut, from: p0, to: a4 },
    ];
    expect(faultsFromRules(rules).map(({ affectedLinks }) => affectedLinks)).toEqual([
      { type: 'links', from: [p0], to: [a3, a4] },
      { type: 'links', from: [a3], to: [p0] },
    ]);
  });
});
