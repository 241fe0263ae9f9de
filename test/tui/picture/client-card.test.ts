import { expect, test } from 'vitest';
import { noFault } from '../../../src/faults/settings.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { pictureOf } from '../../../src/protocols/pictures.js';
import { factsOf, feedOf } from '../scene.js';
import { paintedOf, textOf } from './painted.js';
import { recordsOf } from './runs.js';

test("a client's card pairs its last request with its own answer, not with a later one", async () => {
  const client = nodeId(4);
  const propose = (value: string) => ({ type: 'propose', value, proposer: null, client }) as const;
  const requests = [
    [20_000, { type: 'faults', rules: [{ ...noFault, types: ['client-request'], lossRatio: 1 }], groups: [] }],
    [20_001, propose('put B 1')],
    [21_000, { type: 'faults', rules: [], groups: [] }],
    [21_001, propose('get C')],
  ] as const;
  const records = await recordsOf('replicas', { untilMs: 40_000, requests });
  const answers = records
    .flatMap((record) => (record.kind === 'step' && record.node === client ? record.effects : []))
    .filter((effect) => effect.type === 'respond');
  expect(answers.map(({ sequence }) => sequence)).toEqual([2, 1]);
  const cards = pictureOf(factsOf(feedOf(records))).groups.flatMap((group) => group.cards);
  expect(cards.find(({ node }) => node === client)?.brief.text).toBe('(none)');
});

test("a bank's refusal is whole, and hidden accounts do not read as a sum", async () => {
  const lanes = '[[open alice, open bob, deposit alice 70, deposit bob 30, transfer alice bob 99]]';
  const overrides = [`clients=[{lanes: ${lanes}}]`, 'faults=[]', 'loss=0'];
  const facts = factsOf(feedOf(await recordsOf('bank', { untilMs: 20_000, overrides })));
  expect(textOf(paintedOf(facts, 158, 22))).toContain('got no: alice has only 70');
  const text = textOf(paintedOf(facts, 78, 22));
  expect(text).toMatch(/│ got no: alice.*│.*\n╰ .*only 70 ─*╯/);
  expect(text).toContain('alice=70 bob=30, …');
  expect(textOf(paintedOf(facts, 84, 22))).toMatch(/bob=30, 1 more/);
});

test.each([
  ['skip-slot', 1_000, /│ message 1 of cli…0 │.*\n╰ waits ─+╯/],
  ['skip-slot', 40_000, /│ message 4 of cli…0 │.*\n╰ → message \d ─+╯/],
  ['multiple-clients-multiple-requests', 20_000, / c5 message \d+ /],
])('in %s after %i ms, a small card has at most one long value in a row', async (preset, untilMs, card) => {
  const facts = factsOf(feedOf(await recordsOf(preset, { untilMs })));
  expect(textOf(paintedOf(facts, 78, 14))).toMatch(card);
});
