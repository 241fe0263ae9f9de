/** What the painted cards say, and that they waste no room. */
import { expect, test } from 'vitest';
import { nodeId } from '../../../src/paxos/ballot.js';
import { factsOf, feedOf, screenOf, stateAt } from '../scene.js';
import { paintedOf, textOf } from './painted.js';
import { load, momentOf, recordsOf } from './runs.js';
import { checkCaptions } from '../../../src/tui/picture/output-cards.js';
import { openDashboard } from '../simulated-dashboard.js';

const pictureAfter = async (...run: Parameters<typeof recordsOf>): Promise<string> =>
  textOf(paintedOf(factsOf(feedOf(await recordsOf(...run))), 118, 26));

test.each(['run', 'run2', 'run3', 'multicast', 'replicas'])(
  'no card of %s has an empty row',
  { tags: 'slow' },
  async (preset) => {
    const requests = preset === 'replicas' ? ([[8_000, load]] as const) : [];
    const feed = feedOf(await recordsOf(preset, { untilMs: 11_000, requests }));
    for (const share of [0.05, 0.3, 0.6, 1]) {
      const { facts } = momentOf(feed, Math.ceil(share * feed.timeline.total));
      const { rows, arrangement } = paintedOf(facts, 118, 60) ?? expect.fail('it does not fit');
      for (const { x, y, width, height } of arrangement.cards.values())
        for (const row of rows.slice(y, y + height)) expect(row.slice(x, x + width)).not.toMatch(/^│ +│$/);
    }
  },
);

test('a proposer of a broadcast names its newest slot, and never follows itself', { tags: 'slow' }, async () => {
  const facts = factsOf(feedOf(await recordsOf('multicast', { untilMs: 25_000 })));
  expect(textOf(paintedOf(facts, 118, 26))).toMatch(/LEADER.*\n.*\n│ decided +slot 19 /);
  const node = facts.cluster.leader ?? expect.fail('nobody leads');
  const text = await pictureAfter('multicast', { untilMs: 25_100, requests: [[25_000, { type: 'kill', node }]] });
  expect(text).toMatch(/╭ (p\d) .*killed.*\n│ had ballot 1\.\1 /);
});

test.each([
  ['put E 5', 'put F 6', 'put G 7', 'put H 8'],
  ['put colour red', 'put drink tea', 'put 色 みどり', 'append drink s'],
])('older slots make room for the whole values %s and %s', { tags: 'slow' }, async (...values) => {
  const requests = values.map(
    (value, index) => [15_000 + 3_000 * index, { type: 'propose', value, proposer: null, client: null }] as const,
  );
  const feed = feedOf(await recordsOf('replicas', { untilMs: 28_000, requests }));
  for (let atMs = 15_000; atMs < 28_000; atMs += 700) {
    const { facts } = momentOf(feed, feed.timeline.eventAtTime(atMs));
    const { rows, arrangement } = paintedOf(facts, 118, 21) ?? expect.fail('it does not fit');
    expect(rows.map((row) => row.slice(arrangement.log?.x)).join('\n')).not.toContain('…');
  }
});

test('only a busy cluster shows its rate', async () => {
  expect(await pictureAfter('replicas', { untilMs: 1_000 })).not.toContain('answers/s');
  expect(await pictureAfter('replicas', { untilMs: 10_000 })).toContain('answers/s');
  expect(await pictureAfter('replicas', { untilMs: 25_000 })).not.toContain('answers/s');
});

test('the screen says "no quorum" once', async () => {
  const requests = [1, 2].map((id) => [1_000, { type: 'kill', node: nodeId(id) }] as const);
  const feed = feedOf(await recordsOf('run3', { untilMs: 5_000, requests }));
  expect(
    screenOf(stateAt(120, 36, { nodeView: 'picture' }), feed)
      .join()
      .match(/no quorum/g),
  ).toHaveLength(1);
});

test('under load, the table has the size of a batch, and no generated answers', async () => {
  const feed = feedOf(await recordsOf('replicas', { untilMs: 19_000, requests: [[15_000, load]] }));
  const text = screenOf(stateAt(120, 36), feed).join('\n');
  expect(text).toMatch(/r0 +leader .* \d+: \d+ comm/);
  expect(text).toMatch(/c3 .* requests done, 16 pending$/m);
});

test('a broadcast says "all learned: not yet" until its learners have all values', async () => {
  const { store, pass } = await openDashboard('multicast');
  const caption = (): string => (checkCaptions(store.facts)[0] ?? []).map(({ text }) => text).join('');
  expect(caption()).toContain('all learned: not yet');
  await pass(120_000);
  expect(caption()).toContain('✓ all learned');
});

test('a broadcast with a dead learner speaks only of the running ones', async () => {
  const overrides = ['values=2', 'faults=[{at: 0s, kill: l2}]'];
  const [caption = []] = checkCaptions(factsOf(feedOf(await recordsOf('multicast', { untilMs: 60_000, overrides }))));
  expect(caption.map(({ text }) => text).join('')).toMatch(/✓ running learners have all +$/);
});

test('a meter says how many answers are missing', async () => {
  const requests = [1, 2].map((node) => [1_500, { type: 'kill', node: nodeId(node) }] as const);
  const facts = factsOf(feedOf(await recordsOf('run3', { untilMs: 3_000, requests })));
  expect(textOf(paintedOf(facts, 158, 40))).toContain('○ ○ ● needs 1 more');
  expect(textOf(paintedOf(facts, 98, 40))).toContain('○ ○ ● 1 to go');
});

test('before the startup election, a card has only its name in its edge', async () => {
  const records = await recordsOf('adopt', { untilMs: 0 });
  const facts = factsOf(feedOf(records.filter(({ kind }) => kind !== 'step')));
  expect(textOf(paintedOf(facts, 78, 14))).toMatch(/╭ a3 ─+╮/);
});
