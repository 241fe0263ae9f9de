/** The fate of a message: whether fault rules and partitions lose, duplicate, delay or reorder it. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { MessageType } from '../../src/paxos/message.js';
import { drawDeliveryDelays, deliveryFaultOf } from '../../src/faults/fate.js';
import { type Pace, paces } from '../../src/faults/pace.js';
import { type FaultRule, noFault } from '../../src/faults/settings.js';

const draws = 100_000;

/** The n-th message of node 0 to a receiver. */
const copy = (step: number, to: number, type: MessageType = 'prepare') => ({
  key: { from: nodeId(0), incarnation: 1, step, part: 0 },
  to: nodeId(to),
  type,
});

const fateUnder = (rules: readonly FaultRule[], step: number, to = 1, pace = paces.full): readonly number[] =>
  drawDeliveryDelays({ seed: 42, rules, groups: [] }, pace, copy(step, to));

/** How many of the first 100,000 messages meet the condition, as an integer. */
function countFates(rules: readonly FaultRule[], isHit: (delaysMs: readonly number[]) => boolean): number {
  let hits = 0;
  for (let step = 0; step < draws; step++) if (isHit(fateUnder(rules, step))) hits++;
  return hits;
}

const isLost = (delaysMs: readonly number[]): boolean => delaysMs.length === 0;
const isDuplicated = (delaysMs: readonly number[]): boolean => delaysMs.length === 2;

describe('fate', () => {
  test('the same seed, message and receiver always have the same fate', async () => {
    const node = fc.nat(20).map(nodeId);
    const ratio = fc.integer({ min: 0, max: 100 }).map((percent) => percent / 100);
    const rule = fc.record({ lossRatio: ratio, duplicateRatio: ratio, delayMaxMs: fc.nat(100) });
    const rules = fc.array(
      rule.map((some): FaultRule => ({ ...noFault, ...some })),
      { maxLength: 3 },
    );
    await fc.assert(
      fc.property(fc.nat(), rules, node, node, fc.nat(), (seed, some, from, to, step) => {
        const message = { key: { from, incarnation: 1, step, part: 0 }, to, type: 'accept' } as const;
        expect(drawDeliveryDelays({ seed, rules: some, groups: [] }, paces.slow, message)).toEqual(
          drawDeliveryDelays({ seed, rules: some, groups: [] }, paces.slow, message),
        );
      }),
    );
  });

  test('without rules everything arrives once and at once', () => {
    expect(countFates([], (delaysMs) => delaysMs.length === 1 && delaysMs[0] === 0)).toBe(draws);
  });

  test('a loss of 20 % loses 19 to 21 % of 100,000, a loss of 100 % all, a loss of 0 none', { tags: 'slow' }, () => {
    const lost = countFates([{ ...noFault, lossRatio: 0.2 }], isLost);
    expect(lost).toBeGreaterThan(19_000);
    expect(lost).toBeLessThan(21_000);
    expect(countFates([{ ...noFault, lossRatio: 1 }], isLost)).toBe(draws);
    expect(countFates([{ ...noFault, lossRatio: 0 }], isLost)).toBe(0);
  });

  test('a duplication of 50 % doubles 49 to 51 %', () => {
    const doubled = countFates([{ ...noFault, duplicateRatio: 0.5 }], isDuplicated);
    expect(doubled).toBeGreaterThan(49_000);
    expect(doubled).toBeLessThan(51_000);
  });

  test('two rules that match are independent chances: 50 % and 50 % lose three in four', () => {
    const half: FaultRule = { ...noFault, lossRatio: 0.5 };
    const lost = countFates([half, half], isLost);
    expect(lost).toBeGreaterThan(74_000);
    expect(lost).toBeLessThan(76_000);
  });

  test('the effects of all matching rules combine, in any order of the rules', () => {
    const twice: FaultRule = { ...noFault, duplicateRatio: 1 };
    const late: FaultRule = { ...noFault, delayMinMs: 10, delayMaxMs: 10 };
    const lossy: FaultRule = { ...noFault, lossRatio: 1 };
    const overtaken: FaultRule = { ...noFault, reorderRatio: 1 };
    const [lagMs = 0] = fateUnder([overtaken], 1);
    const orders = (rules: readonly FaultRule[]) => [rules, rules.toReversed()];
    for (const rules of orders([twice, noFault, late])) expect(fateUnder(rules, 1)).toEqual([10, 10]);
    for (const rules of orders([late, twice, late])) expect(fateUnder(rules, 1)).toEqual([20, 20]);
    for (const rules of orders([noFault, lossy, twice])) expect(fateUnder(rules, 1)).toEqual([]);
    expect(lagMs).toBeGreaterThan(0);
    expect(fateUnder([overtaken, noFault, late], 1)).toEqual([lagMs + 10]);
    const [laterLagMs = 0] = fateUnder([noFault, overtaken], 1);
    expect(fateUnder([late, overtaken], 1)).toEqual([10 + laterLagMs]);
  });

  test('the fate of a message is drawn independently for each receiver', () => {
    const rules = [{ ...noFault, lossRatio: 0.5 }];
    let same = 0;
    for (let step = 0; step < draws; step++) {
      if (isLost(fateUnder(rules, step, 1)) === isLost(fateUnder(rules, step, 2))) same++;
    }
    expect(same).toBeGreaterThan(49_000);
    expect(same).toBeLessThan(51_000);
  });

  test('the draws of one rule do not depend on whether another rule matches', () => {
    const elsewhere: FaultRule = { ...noFault, from: nodeId(9), lossRatio: 1, delayMaxMs: 50 };
    const loss: FaultRule = { ...noFault, lossRatio: 0.3 };
    const matching: FaultRule = { ...elsewhere, from: null, lossRatio: 0 };
    for (let step = 0; step < 1000; step++) {
      expect(isLost(fateUnder([elsewhere, loss], step))).toBe(isLost(fateUnder([matching, loss], step)));
    }
  });

  test.each<[string, Partial<FaultRule>, boolean]>([
    ['the sender', { from: nodeId(0) }, true],
    ['another sender', { from: nodeId(1) }, false],
    ['the receiver', { to: nodeId(1) }, true],
    ['another receiver', { to: nodeId(0) }, false],
    ['the type', { types: ['accept', 'prepare'] }, true],
    ['other types', { types: ['accept'] }, false],
  ])('a rule for %s applies: %s', (_name, link, applies) => {
    expect(isLost(fateUnder([{ ...noFault, ...link, lossRatio: 1 }], 1))).toBe(applies);
  });

  test('delays stay in their range, add up, scale with the pace, and add to its base delay', () => {
    const rule: FaultRule = { ...noFault, delayMinMs: 10, delayMaxMs: 20 };
    const { baseDelayMinMs, baseDelayMaxMs, timeScale } = paces.normal;
    const full = new Set<number>();
    for (let step = 0; step < 5000; step++) {
      const [fullMs = 0] = fateUnder([rule, rule], step);
      full.add(fullMs);
      const [normalMs = 0] = fateUnder([rule], step, 1, paces.normal);
      expect(normalMs).toBeGreaterThanOrEqual(10 * timeScale + baseDelayMinMs);
      expect(normalMs).toBeLessThanOrEqual(20 * timeScale + baseDelayMaxMs);
    }
    expect([Math.min(...full), Math.max(...full)]).toEqual([20, 40]);
  });

  test('each copy of a duplicated message gets its own delay', () => {
    const rules = [{ ...noFault, duplicateRatio: 1, delayMaxMs: 1000 }];
    const apart = Array.from({ length: 100 }, (_, step) => fateUnder(rules, step)).filter(([a, b]) => a !== b);
    expect(apart.length).toBeGreaterThan(90);
  });
});

describe('reordering', () => {
  const rule: FaultRule = { ...noFault, reorderRatio: 0.1 };

  test('of 10 % delays 9.5 to 10.5 % of the messages, and no others', () => {
    const late = countFates([rule], ([delayMs = 0]) => delayMs > 0);
    expect(late).toBeGreaterThan(9_500);
    expect(late).toBeLessThan(10_500);
  });

  test.each(['slow', 'fast', 'full'] as const)(
    'delays a message by more than a round trip at the pace %s, but within a bound',
    (name) => {
      const pace = paces[name];
      const delaysMs = Array.from(
        { length: 500 },
        (_, step) => fateUnder([{ ...rule, reorderRatio: 1 }], step, 1, pace)[0],
      );
      const roundTripMs = 2 * pace.baseDelayMaxMs + 20 * pace.timeScale;
      expect(Math.min(...delaysMs.map(Number))).toBeGreaterThan(roundTripMs);
      expect(Math.max(...delaysMs.map(Number))).toBeLessThan(5 * pace.baseDelayMaxMs + 60 * pace.timeScale + 1);
    },
  );

  test('delays one copy of a duplicated message, so that the other copy overtakes it', () => {
    const [first = 0, second = 0] = fateUnder([{ ...rule, reorderRatio: 1, duplicateRatio: 1 }], 1);
    expect(first).toBeGreaterThan(second);
  });

  test('does not change the draws of rules that do not use it', () => {
    const before: FaultRule[] = [{ ...noFault, lossRatio: 0.3, duplicateRatio: 0.2, delayMaxMs: 50 }];
    const fates = Array.from({ length: 12 }, (_, step) => fateUnder(before, step).join(' ') || '-');
    expect(fates.join(', ')).toBe('29 9, 39, 10, -, -, -, -, -, 5, 38 8, -, -');
    const elsewhere: FaultRule = { ...noFault, from: nodeId(9), reorderRatio: 1 };
    const plain: FaultRule = { ...noFault, from: nodeId(9) };
    for (let step = 0; step < 100; step++) {
      expect(fateUnder([elsewhere, ...before], step)).toEqual(fateUnder([plain, ...before], step));
    }
  });
});

describe('a partition', () => {
  const groups = [
    [0, 3],
    [1, 4, 5],
  ].map((group) => group.map(nodeId));
  const passes = (from: number, to: number): boolean => {
    const message = {
      key: { from: nodeId(from), incarnation: 1, step: 0, part: 0 },
      to: nodeId(to),
      type: 'accept',
    } as const;
    return drawDeliveryDelays({ seed: 1, rules: [], groups }, paces.full, message).length > 0;
  };

  test.each([
    ['delivers within a group', 0, 3, true],
    ['delivers within the other group', 5, 4, true],
    ['drops from one group to the other', 0, 4, false],
    ['drops in the opposite direction too', 4, 0, false],
    ['delivers from a node that is in no group', 2, 0, true],
    ['delivers to a node that is in no group', 4, 2, true],
  ])('%s', (_name, from, to, does) => {
    expect(passes(from, to)).toBe(does);
  });

  test('does not change the fate of messages within a group', () => {
    const rules = [{ ...noFault, lossRatio: 0.5, delayMaxMs: 9 }];
    for (let step = 0; step < 100; step++) {
      const message = copy(step, 3);
      expect(drawDeliveryDelays({ seed: 42, rules, groups }, paces.full, message)).toEqual(
        drawDeliveryDelays({ seed: 42, rules, groups: [] }, paces.full, message),
      );
    }
  });
});

describe('deliveryFaultOf() classifies a delivery', () => {
  const pace: Pace = { baseDelayMinMs: 5, baseDelayMaxMs: 10, timeScale: 1 };

  test.each([
    ['nothing arrives: lost', [], { fate: 'lost', delayMs: 0 }],
    ['a delay within the base delay of the pace: plain delivery', [10], null],
    ['a longer delay: delayed', [11], { fate: 'delayed', delayMs: 11 }],
    ['two copies: duplicated, with the delay of the first', [7, 30], { fate: 'duplicated', delayMs: 7 }],
  ] as const)('%s', (_name, delaysMs, name) => {
    expect(deliveryFaultOf(delaysMs, pace)).toEqual(name);
  });
});
