/** Burst loss: links with a good and a bad state, as in the Gilbert-Elliott model. */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { createBurstLossTracker, drawDeliveryDelays, type BurstLossTracker } from '../../src/faults/fate.js';
import { paces } from '../../src/faults/pace.js';
import { type BurstLoss, type FaultRule, type FaultSettings, noFault } from '../../src/faults/settings.js';

const draws = 100_000;
const bursty = (burst: Partial<BurstLoss>): FaultRule => ({
  ...noFault,
  burst: { enterRatio: 0.05, leaveRatio: 0.25, lossRatio: 1, ...burst },
});
const settingsOf = (rules: readonly FaultRule[], seed = 42): FaultSettings => ({ seed, rules, groups: [] });
const copy = (step: number, from = 0, to = 1) => ({
  key: { from: nodeId(from), incarnation: 1, step, part: 0 },
  to: nodeId(to),
  type: 'accept' as const,
});
const isLost = (links: BurstLossTracker, settings: FaultSettings, step: number, from = 0, to = 1): boolean => {
  const message = copy(step, from, to);
  return drawDeliveryDelays(settings, paces.full, message, links.updateLinkBursts(settings, message)).length === 0;
};

/** Returns for each of `count` messages on one link whether it is lost. */
function losses(settings: FaultSettings, links = createBurstLossTracker(), count = draws): boolean[] {
  return Array.from({ length: count }, (_, step) => isLost(links, settings, step));
}

function statistics(lost: readonly boolean[]): { readonly lost: number; readonly bursts: number } {
  const bursts = lost.filter((each, place) => each && lost[place - 1] !== true).length;
  return { lost: lost.filter(Boolean).length, bursts };
}

describe('bursts', () => {
  test('with a 5 % chance to begin and 25 % to end, a sixth is lost, four in a row on average', () => {
    const { lost, bursts } = statistics(losses(settingsOf([bursty({})])));
    expect(lost).toBeGreaterThan(15_900); // 100,000 * 5 / 30 = 16,667
    expect(lost).toBeLessThan(17_400);
    expect(bursts).toBeGreaterThan(3_950); // 16,667 / 4 = 4,167
    expect(bursts).toBeLessThan(4_400);
  });

  test('independent loss at the same rate gives far more and shorter runs of losses', () => {
    const alone = statistics(losses(settingsOf([{ ...noFault, lossRatio: 1 / 6 }])));
    expect(alone.lost).toBeGreaterThan(15_900);
    expect(alone.bursts).toBeGreaterThan(13_000);
  });

  test("a link uses the burst's loss ratio in the bad state, and the rule's in the good state", () => {
    const settings = settingsOf([{ ...bursty({ lossRatio: 0.5 }), lossRatio: 0.1 }]);
    const { lost } = statistics(losses(settings));
    expect(lost).toBeGreaterThan(16_000); // 100,000 * (0.5 / 6 + 0.1 * 5 / 6) = 16,667
    expect(lost).toBeLessThan(17_300);
  });

  test.each([
    ['never begins', { enterRatio: 0 }, 0],
    ['begins at once and never ends', { enterRatio: 1, leaveRatio: 0 }, 1000],
    ['loses nothing', { lossRatio: 0 }, 0],
  ])('a burst that %s', (_name, burst, lost) => {
    expect(statistics(losses(settingsOf([bursty(burst)]), createBurstLossTracker(), 1000)).lost).toBe(lost);
  });

  test('the same seed loses the same messages, and another seed loses others', () => {
    const first = losses(settingsOf([bursty({})]), createBurstLossTracker(), 5000);
    expect(losses(settingsOf([bursty({})]), createBurstLossTracker(), 5000)).toEqual(first);
    expect(losses(settingsOf([bursty({})], 43), createBurstLossTracker(), 5000)).not.toEqual(first);
  });

  test('the losses of a link do not depend on the traffic on other links', () => {
    const settings = settingsOf([bursty({})]);
    const alone = losses(settings, createBurstLossTracker(), 2000);
    const links = createBurstLossTracker();
    const among = alone.map((_, step) => {
      isLost(links, settings, step, 0, 2);
      isLost(links, settings, step, 1, 0);
      return isLost(links, settings, step);
    });
    expect(among).toEqual(alone);
  });

  test('each rule has its own Markov chain, and only matching messages advance it', () => {
    const settings = settingsOf([{ ...bursty({}), to: nodeId(9) }, bursty({ enterRatio: 1, leaveRatio: 0 })]);
    const links = createBurstLossTracker();
    expect([...links.updateLinkBursts(settings, copy(0))]).toEqual([1]);
    const other = settingsOf([{ ...bursty({ enterRatio: 1, leaveRatio: 1 }), types: ['prepare'] }]);
    for (let step = 0; step < 4; step++) expect(links.updateLinkBursts(other, copy(step)).size).toBe(0);
    const matching = settingsOf([bursty({ enterRatio: 1, leaveRatio: 1 })]);
    expect(Array.from({ length: 4 }, (_, step) => links.updateLinkBursts(matching, copy(step)).size)).toEqual([
      1, 0, 1, 0,
    ]);
  });

  test('a link can be in the bad state for one rule and in the good state for another', () => {
    const settings = settingsOf([bursty({ enterRatio: 1, leaveRatio: 0 }), bursty({ enterRatio: 0, leaveRatio: 0 })]);
    const links = createBurstLossTracker();
    for (let step = 0; step < 3; step++) expect([...links.updateLinkBursts(settings, copy(step))]).toEqual([0]);
  });

  test('only rules for which a link is in the bad state apply their burst loss ratio', () => {
    const [deadly, mild] = [bursty({ lossRatio: 1 }), bursty({ lossRatio: 0 })];
    const isLostIf = (bad: readonly number[]): boolean =>
      drawDeliveryDelays(settingsOf([deadly, mild]), paces.full, copy(0), new Set(bad)).length === 0;
    expect([isLostIf([1]), isLostIf([0]), isLostIf([])]).toEqual([false, true, false]);
  });

  test('new settings reset every link to the good state', () => {
    const links = createBurstLossTracker();
    const forEver = bursty({ enterRatio: 1, leaveRatio: 0 });
    expect(links.updateLinkBursts(settingsOf([forEver]), copy(0)).size).toBe(1);
    const neverAgain = settingsOf([bursty({ enterRatio: 0, leaveRatio: 0 })]);
    expect(links.updateLinkBursts(neverAgain, copy(1)).size).toBe(0);
  });
});
