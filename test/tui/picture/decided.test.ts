/** Nothing in the picture contradicts what it shows as decided. */
// @module-tag slow
import { expect, test } from 'vitest';
import { noFault } from '../../../src/faults/settings.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { pictureOf } from '../../../src/protocols/pictures.js';
import { factsOf, feedOf } from '../scene.js';
import { paintedOf, textOf } from './painted.js';
import { load, recordsOf } from './runs.js';

test.each([
  ['learner', 4, 'won'],
  ['proposer', 0, 'done'],
])('a %s that was told the decision needs no votes', async (_, id, standing) => {
  const rules = [{ ...noFault, to: nodeId(id), types: ['accepted'] as const, lossRatio: 1 }];
  const records = await recordsOf('run3', { untilMs: 90_000, requests: [[0, { type: 'faults', rules, groups: [] }]] });
  const facts = factsOf(feedOf(records));
  const chosen = facts.chosenProposal ?? expect.fail('no value is chosen');
  expect(facts.cluster.nodes.get(nodeId(id))?.decidedProposal).toEqual(chosen);
  const text = textOf(paintedOf(facts, 160, 40));
  expect(text).not.toMatch(/needs|to go/);
  expect(text).toContain(` ${standing} `);
});

test('the range of decided slots ends before a hole', async () => {
  const requests = [
    [15_000, load],
    [15_000, { type: 'loss', node: null, lossRatio: 0.2 }],
  ] as const;
  const feed = feedOf([]);
  const decided = new Set<number>();
  let holeCount = 0;
  for (const record of await recordsOf('replicas', { untilMs: 60_000, requests })) {
    feed.addRecords([record]);
    feed.flushReorderBuffer();
    const slots = record.kind === 'step' ? record.effects.filter((effect) => effect.type === 'decide') : [];
    for (const { decree } of slots) decided.add(decree);
    let end = 0;
    while (decided.has(end)) end++;
    if (slots.length === 0 || end < 2) continue;
    holeCount += Number(decided.size > end);
    expect(pictureOf(factsOf(feed)).cornerText).toBe(`slots 0..${end - 1} decided`);
  }
  expect(holeCount).toBeGreaterThan(0);
});
