/** While a run goes on, the second row changes only at a turn of events. */
import { expect, test } from 'vitest';
import { nodeId } from '../../../src/paxos/ballot.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { repeatTest } from '../../repeats.js';
import { factsOf, feedOf, headline } from '../scene.js';
import { testSeeds } from '../../seeds.js';
import { load, momentOf, recordsOf } from './runs.js';

/** The rows that one sees from `fromMs` on, without repeats. */
function watchedRows(records: readonly TraceRecord[], fromMs = 0): readonly string[] {
  const feed = feedOf([]);
  const rows = records.flatMap((record) => {
    feed.addRecords([record]);
    feed.flushReorderBuffer();
    return record.atMs < fromMs ? [] : [headline(factsOf(feed), 79)];
  });
  return rows.filter((row, index) => row !== rows[index - 1]);
}

test('a single decree is told from ballot to result', async () => {
  const rows = watchedRows(await recordsOf('run3', { untilMs: 20_000 }));
  expect(rows.slice(rows.findIndex((row) => row.includes('wants')))).toEqual([
    'OPEN  p0 wants 55, and first asks for promises for ballot 1.p0',
    'OPEN  p0 proposes 55: no promise has reported a vote',
    'CHOSEN 55  it can never change, but nobody knows yet',
    'DECIDED 55  chosen in ballot 1.p0',
    'DECIDED 55  chosen in ballot 1.p0 · all learners and clients know',
  ]);
});

repeatTest(testSeeds(6))('a duel comes to rest at its result, seed %i', async (seed) => {
  const row = headline(factsOf(feedOf(await recordsOf('run2', { seed, untilMs: 40_000 }))));
  expect(row).toMatch(/^DECIDED \d+ {2}chosen in ballot \d+\.p\d · all learners and clients know$/);
});

test('a log changes the row twice for each write', async () => {
  const rows = watchedRows(await recordsOf('replicas', { untilMs: 50_000 }));
  // The first write waits for the election, and so long that the badge says so.
  const words = rows.slice(rows.findIndex((row) => row.startsWith('DECIDED')) + 1).map((row) => row.split(' ')[0]);
  expect(words).toEqual(Array.from({ length: 3 }, () => ['CHOSEN', 'DECIDED']).flat());
});

test('under load, only the fault changes the row, and it stays', async () => {
  const requests = [[25_000, load] as const, [28_000, { type: 'kill', node: nodeId(1) }] as const];
  expect(watchedRows(await recordsOf('replicas', { untilMs: 31_000, requests }), 26_000)).toEqual([
    'DECIDED  under load · r0 leads',
    'DECIDED  under load · r1 goes down · r0 leads',
  ]);
});

test('a step that is no turn has its own sentence in the past', async () => {
  const records = await recordsOf('run3', { untilMs: 20_000 });
  const event =
    1 +
    records.findIndex(
      (each) => each.kind === 'step' && each.input.type === 'message' && each.input.message.type === 'prepare',
    );
  expect(headline(momentOf(feedOf(records), event).facts)).toMatch(/^OPEN {2}a\d promises 1\.p0/);
  expect(watchedRows(records.slice(0, event)).at(-1)).toMatch(/^OPEN {2}p0 wants 55/);
});

test('an election that goes on after the start is no news', { tags: 'slow' }, async () => {
  const overrides = ['nodes.proposers=5', 'nodes.acceptors=9', 'nodes.learners=5', 'loss=30%'];
  const records = await recordsOf('run3', { untilMs: 200_000, overrides });
  const rows = watchedRows(records);
  expect(rows.join('\n')).toMatch(/^OPEN.* elect.*^DECIDED/ms);
  expect(rows.filter((row) => row.startsWith('DECIDED') && /elect|hands out/.test(row))).toEqual([]);
});
