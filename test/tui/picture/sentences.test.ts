/** The header explains: each step has its reason, and what matters most keeps its room. */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../../src/paxos/ballot.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { PastView } from '../../../src/tui/panes/past-view.js';
import { factsOf, feedOf, headerRows, headline, stateAt, steppedTo } from '../scene.js';
import { openDashboard } from '../simulated-dashboard.js';
import { recordsOf } from './runs.js';

/** The different second rows of a run that is stepped through, at 80 columns. */
function rowsOf(records: readonly TraceRecord[], width = 79): readonly string[] {
  const feed = feedOf([]);
  const rows = records.map((record) => {
    feed.addRecords([record]);
    feed.flushReorderBuffer();
    return headline(steppedTo(factsOf(feed)), width);
  });
  return [...new Set(rows)];
}

function lastRowOf(...commands: readonly string[]): string | undefined {
  const blocks = ['format 2\ncluster proposers=2 acceptors=3 learners=1 clients=2', ...commands];
  const replay = replayScenario(blocks.map((each) => `${each}\n----\n`).join('\n'), createMachine);
  return replay.ok ? rowsOf(replay.trace).at(-1) : expect.fail(replay.reason);
}

test('each step of a log whose leader dies has its reason, whole at 80 columns', { tags: 'slow' }, async () => {
  const { store, type } = await openDashboard('replicas', 80, true);
  const rows: string[] = [];
  const step = async (count: number): Promise<void> => {
    for (let turn = 0; turn < count; turn++) {
      await type('right');
      rows.push(headline(store.facts, 79));
    }
  };
  await step(17);
  await type(':', ...'kill r0', 'enter');
  await step(16);
  for (const sentence of [
    'r0 knows no leader, and turns c3 away',
    'c3 must ask again: r0 knows no leader',
    'r1 and r2 hear from r0 who the members are',
    'slot 0 · r1 and r2 vote for put A 9 ·',
    'slot 0 · r0 proposes cas A 9 10 in slot 1',
    'r1 and r2 do not lead, and refer c3 to r0',
    'c3 is referred to r0 by r1 and r2',
    'r1 still counts on a leader, and tells r2',
    'r2 hears no leader either, and tells r1',
    'r1 wants to lead, and asks for promises for 2.r1',
    'r1 must propose cas A 9 10: it has a vote in 1.r0',
  ])
    expect(rows).toContainEqual(expect.stringContaining(sentence));
  for (const flaw of [/receives? "/, /…/, /(slot \d+) .*\1/]) expect(rows.filter((row) => flaw.test(row))).toEqual([]);
});

test.each(['replicas', 'multicast'])(
  'under faults, no sentence of %s only names a message',
  { tags: 'slow' },
  async (preset) => {
    const records = await recordsOf(preset, { seed: 3, untilMs: 20_000, requests: 'random' });
    expect(rowsOf(records.slice(0, 900)).filter((row) => /receives? "/.test(row))).toEqual([]);
  },
);

test('no note follows a sentence that is cut', async () => {
  const cut = rowsOf(await recordsOf('replicas', { untilMs: 5_000 }), 50).filter((row) => row.includes('…'));
  expect(cut).not.toEqual([]);
  expect(cut.filter((row) => row.includes('… ·'))).toEqual([]);
});

test('a retry names the ballot that beat the last one', async () => {
  const rows = rowsOf(await recordsOf('duel', { untilMs: 15_000 }));
  const retry = /p\d wants \S+, and tries \d\.p\d: the higher \d\.p\d beat its last ballot$/;
  expect(rows).toContainEqual(expect.stringMatching(retry));
  expect(rows.filter((row) => /first asks for promises for ballot [2-9]/.test(row))).toEqual([]);
});

/** When the proposer of run3 has its promises, and no acceptor has voted. */
const proposedAtMs =
  (await recordsOf('run3', { untilMs: 5_000 })).find(
    (record) => record.kind === 'step' && record.effects.some(({ type }) => type === 'propose'),
  )?.atMs ?? 0;

test('a resend names the timeout', async () => {
  const loss = { type: 'loss', node: null, lossRatio: 0.7 } as const;
  const rows = rowsOf(await recordsOf('run3', { untilMs: 20_000, requests: [[proposedAtMs - 200, loss]] }));
  expect(rows).toContainEqual(expect.stringMatching(/times? out, and sends? "\w+" again/));
});

test('a request is not told as the only one if other clients have asked before', () => {
  const first = 'propose c6 value=tea to=p0';
  expect(lastRowOf(first)).toBe('OPEN  c6 asks p0 for tea');
  expect(lastRowOf(first, 'deliver c6->p0', 'propose c7 value=milk to=p1')).toBe(
    'OPEN  c7 asks p1 for milk; 1 other client asked before',
  );
});

describe('with a partition that leaves two acceptors together, away from the proposer', async () => {
  const groups = [
    [0, 1, 5, 6],
    [2, 3, 4, 7, 8],
  ].map((side) => side.map(nodeId));
  const partition = { type: 'faults', rules: [], groups } as const;
  const feed = feedOf(
    await recordsOf('run3', { untilMs: proposedAtMs + 2_000, requests: [[proposedAtMs - 200, partition]] }),
  );

  test('it is the proposer that reaches no quorum', () => {
    expect(headline(factsOf(feed))).toContain('no quorum: because of the partition, no proposer reaches 2 acceptors');
  });

  test('the count of faults says what it counts', () => {
    expect(headerRows(stateAt(90, 24), factsOf(feed), 2)[0]).toContain('1 network fault (press B)');
  });

  test.each([40, 50, 59])('a header of one row has the state at %i columns', (columns) => {
    expect(headerRows(stateAt(columns, 10), factsOf(feed), 1)[0]).toMatch(/^ +SAFE +· +BLOCKED 4 values /);
  });
});

test('the title is whole or absent, and apart from the count of nodes', async () => {
  const facts = factsOf(feedOf(await recordsOf('replicas', { untilMs: 1_000 })));
  const title = facts.cluster.preset?.title ?? '';
  const middles = Array.from({ length: 30 }, (_, index) => headerRows(stateAt(70 + 3 * index, 24), facts, 2)[0]).map(
    (row) => /run2(.*?) {3,}3 of 3 replicas up/.exec(row ?? '')?.[1],
  );
  expect(new Set(middles)).toEqual(new Set(['', ` · ${title}`]));
});

test('in the past of a paused simulation, the clock is whole at 80 columns', async () => {
  const feed = feedOf(await recordsOf('replicas', { untilMs: 5_000 }));
  const state = stateAt(80, 24, { atEvent: feed.timeline.total - 5 });
  const shown = new PastView(feed).shownState(state, false);
  const cluster = Object.assign(shown.cluster, { isPaused: true });
  const [row] = headerRows(state, factsOf(feed, { ...shown, cluster, kind: 'simulated' }), 2);
  expect(row).toMatch(/event \d+ of \d+ at 0:0\d\.\d{3} \(E: go to the present\)/);
});

test('a long chosen value stands alone and whole, if the sentence beside it would be cut too', async () => {
  const rows = rowsOf(await recordsOf('skip-slot', { untilMs: 22_000 }));
  expect(rows).toContainEqual(expect.stringMatching(/^WAITING 2 requests {2}chosen: message 1 of client \d$/));
  expect(rows.filter((row) => / {2}.*… · .*…/.test(row))).toEqual([]);
});

test('a sentence that loses its end keeps its values whole', async () => {
  const rows = rowsOf(
    await recordsOf('run', { untilMs: 6_000, overrides: ['clients=[{value: grüner Tee mit Milch}]'] }),
    50,
  );
  expect(rows).toContainEqual(expect.stringMatching(/p0 proposes grüner Tee mit Milch:.*…$/));
});
