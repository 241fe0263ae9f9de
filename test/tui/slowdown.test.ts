/** The first row says by how much a cluster is slowed for its screen. */
import { expect, test } from 'vitest';
import { Slowdown } from '../../src/tui/slowdown.js';
import { recordsOf } from './picture/runs.js';
import { factsOf, feedOf, headerRows, stateAt } from './scene.js';

test.each([
  ['a few holds are not worth saying', [1, 1.2, 1.1], [1, 1, 1]],
  ['the figure does not follow every swing', [2.1, 1.6, 2.5, 1.7], [2, 2, 2, 2]],
  ['nor does it flip between two neighbours', [3.8, 4, 3.7, 4.2, 6.9, 7.2], [4, 4, 4, 4, 7, 7]],
  ['it follows the load, and ends with it', [1.5, 9, 1], [1.5, 10, 1]],
])('%s', (_, measured, shown) => {
  const slowdown = new Slowdown();
  let runningMs = 0;
  slowdown.note(0, 0);
  const factors = measured.map((factor, index) => {
    runningMs += 4_000 / factor;
    slowdown.note(4_000 * (index + 1), runningMs);
    return slowdown.factor;
  });
  expect(factors).toEqual(shown);
});

test('a suspended program was not slow', () => {
  const slowdown = new Slowdown();
  slowdown.note(0, 0);
  slowdown.note(60_000, 100);
  expect(slowdown.factor).toBe(1);
});

test('the words take the place of the pace, in 80 columns', async () => {
  const facts = { ...factsOf(feedOf(await recordsOf('replicas', { untilMs: 20_000 }))), pace: 'full' } as const;
  expect(headerRows(stateAt(80, 24), { ...facts, slowdownFactor: 1.5 }, 2)[0]).toContain('slowed 1.5x for the screen');
  expect(headerRows(stateAt(80, 24), facts, 2)[0]).toContain('full speed');
});

test('a viewer of such a cluster does not count the backlog of each hold', async () => {
  const run = factsOf(feedOf(await recordsOf('replicas', { untilMs: 20_000 })));
  const facts = { ...run, ownsProcesses: false, pendingRecordCount: 3_000 };
  expect(headerRows(stateAt(80, 24), { ...facts, slowdownFactor: 2 }, 2)[0]).not.toContain('loading');
  expect(headerRows(stateAt(80, 24), facts, 2)[0]).toContain('loading');
});

test('the first row says when the viewed moment has been dropped', async () => {
  const feed = feedOf(await recordsOf('replicas', { untilMs: 20_000 }));
  const viewedEvent = { event: 5, atMs: 1, nodeLabel: '', text: '', hasNoLogLine: true, isPast: true };
  const firstRow = () => headerRows(stateAt(80, 24), { ...factsOf(feed), viewedEvent }, 2)[0];
  expect(firstRow()).toContain('event 5 of');
  feed.timeline.discarded = 6;
  expect(firstRow()).toContain('event 5 is no longer kept');
});
