/** Moments at which a picture is easily misread, and the words that prevent it. */
import { expect, test } from 'vitest';
import { nodeId } from '../../../src/paxos/ballot.js';
import { pictureOf } from '../../../src/protocols/pictures.js';
import { arrange } from '../../../src/tui/picture/arrange.js';
import { type Card, span } from '../../../src/tui/picture/model.js';
import { networkOf } from '../../../src/tui/picture/network.js';
import { paintPicture } from '../../../src/tui/picture/paint.js';
import type { RunFacts } from '../../../src/tui/state/facts.js';
import { stylePattern } from '../../../src/tui/terminal/width.js';
import { factsOf, feedOf } from '../scene.js';
import { paintedOf, textOf } from './painted.js';
import { momentOf, recordsOf } from './runs.js';

type Plan = Parameters<typeof recordsOf>[1];

/** The facts at some moments of a run, up to its end. */
async function momentsOf(preset: string, plan: Plan) {
  const feed = feedOf(await recordsOf(preset, plan));
  const { total } = feed.timeline;
  return Array.from({ length: 12 }, (_, index) => momentOf(feed, Math.ceil((total * (index + 1)) / 12)).facts);
}

const partition = (...groups: readonly (readonly number[])[]): Plan => ({
  untilMs: 1_000,
  requests: [[900, { type: 'faults', rules: [], groups: groups.map((group) => group.map(nodeId)) }]],
});

test.each([
  ['like messages share one label', 78, /◀ ?accepted(?: \d+)? ×3/],
  ["a learner's meter names its ballot", 118, /votes +(?:[●○] ){3}in 1\.p0/],
])('while the votes of run3 travel, %s', { tags: 'slow' }, async (_, width, pattern) => {
  const records = await recordsOf('run3', { untilMs: 9_000 });
  const feed = feedOf(records);
  const pictures = records
    .filter((each) => each.kind === 'step' && each.input.type === 'message' && 'proposal' in each.input.message)
    .map(({ atMs }) => textOf(paintedOf(momentOf(feed, feed.timeline.eventAtTime(atMs)).facts, width, 14)));
  expect(pictures.join('\n')).toMatch(pattern);
});

test.each<[string, string, Plan, number, RegExp]>([
  ['a wall tells of voters without a proposer', 'run3', partition([0, 1], [2, 3]), 118, /2 of 3 voters, no proposer/],
  ['a wall tells of a quorum with a proposer', 'run3', partition([1], [0, 2, 3]), 118, /2 of 3 voters, quorum/],
  ['a single executed slot is named', 'replicas', { untilMs: 8_000 }, 118, /executed slot 0/],
])('%s', { tags: 'slow' }, async (_, preset, plan, width, pattern) => {
  const pictures = (await momentsOf(preset, plan)).map((facts) => paintedOf(facts, width, width < 100 ? 14 : 24));
  expect(pictures.map(textOf).join('\n')).toMatch(pattern);
});

test('the corner names the decided slots, and does not count them', async () => {
  const corners = (await momentsOf('replicas', { untilMs: 12_000 })).map((facts) => pictureOf(facts).cornerText);
  expect([...new Set(corners)].slice(0, 3)).toEqual(['no slot decided', 'slot 0 decided', 'slots 0..1 decided']);
});

test.each([
  ['232', 'wants', / c11 232 /],
  ['milk', 'wants', / c11 milk c12 /],
  ['232', 'has decided', / c11 ✓232 c12 /],
  ['milk', 'has decided', / c11✓milk c12/],
])('at 80x24, a client of run2 shows the %s that it %s', async (value, state, pattern) => {
  const facts = factsOf(feedOf(await recordsOf('run2', { untilMs: 100 })));
  const brief = { ...span(value), isValue: true, ...(state === 'wants' ? {} : { decides: 'decree 0' }) };
  const summary = { type: 'text', label: 'decided', spans: [brief] } as const;
  expect(withCards(facts, 'CLIENTS', { brief, summary }, 14)).toMatch(pattern);
});

test.each([
  [4, /r0 LEADER/],
  [14, /r0 .*LEADER[\s\S]*will crash/],
])('in %d rows, a leader with a fault is still the leader', async (height, pattern) => {
  const facts = factsOf(feedOf(await recordsOf('replicas', { untilMs: 8_000 })));
  expect(withCards(facts, 'REPLICAS', { trouble: span('will crash', 'warn') }, height)).toMatch(pattern);
});

/** The picture at 80 columns, with a change to each card of one group. */
function withCards(facts: RunFacts, title: string, change: Partial<Card>, height: number): string {
  const plain = pictureOf(facts);
  const groups = plain.groups.map((group) =>
    group.title === title ? { ...group, cards: group.cards.map((card) => ({ ...card, ...change })) } : group,
  );
  const picture = { ...plain, groups };
  const arrangement = arrange(picture, 78, height) ?? expect.fail('it does not fit');
  const grid = paintPicture(picture, arrangement, networkOf(facts), { node: null, message: null });
  return grid.rows().join('\n').replace(stylePattern, '');
}
