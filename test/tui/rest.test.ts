/** A record that gets no frame must not change what the screen would show. */
// @module-tag slow
import { stripVTControlCharacters } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { paces } from '../../src/faults/pace.js';
import { type Random, seededRandom } from '../../src/faults/random.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createWorld } from '../../src/sim/world/world.js';
import { feedOptionsByKind, RecordFeed } from '../../src/timeline/feed.js';
import { isRoutine } from '../../src/timeline/routine.js';
import { tableOrder } from '../../src/views/cluster/node-cells.js';
import { createLivePanes } from '../../src/tui/panes/live-panes.js';
import { Store } from '../../src/tui/store.js';
import { testSeed } from '../seeds.js';
import { factsOf, feedOf, framedScreenOf, presetWith, press, stateAt } from './scene.js';

async function recordsOf(name: string, seconds: number, overrides: readonly string[] = []) {
  const preset = await presetWith(name, overrides);
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  const world = createWorld({ preset, seed: 1, pace: paces.normal, createMachine, onRecord });
  world.runUntil(() => false, { atMs: seconds * 1_000, events: 100_000 });
  return records;
}

function isNewsIn(feed: RecordFeed, record: TraceRecord): boolean {
  feed.addRecords([record]);
  feed.flushReorderBuffer();
  return feed.takeNews();
}

/** Frames are dear, so routine records that follow each other share them. The seed says where else a series ends. */
function inSeries(records: readonly TraceRecord[], random: Random) {
  const feed = feedOf([]);
  const all: { readonly isNews: boolean; readonly series: TraceRecord[]; atMs: number }[] = [];
  for (const record of records) {
    const isNews = isNewsIn(feed, record);
    const last = all.at(-1);
    if (last?.isNews === isNews && random.between(1, 20) > 1) {
      last.series.push(record);
      last.atMs = record.atMs;
    } else all.push({ isNews, series: [record], atMs: record.atMs });
  }
  return all;
}

/** Its scale follows the clock. */
const isTimeline = (row: string): boolean => stripVTControlCharacters(row).startsWith('╰─ 0:00');

const viewKeys = [['0'], ['1'], ['2'], ['2', 'o'], ['3'], ['4'], ['5'], ['6'], ['O']];

test.for([
  { name: 'replicas', seconds: 34, overrides: ['faults=[{at: 600ms, kill: leader}]'] },
  { name: 'replicas', seconds: 20, overrides: ['faults=[{at: 400ms, pause: r0}, {at: 700ms, resume: r0}]'] },
  { name: 'multicast', seconds: 24, overrides: ['values=2', 'faults=[{at: 600ms, pause: leader}]'] },
  { name: 'run2', seconds: 16, overrides: ['faults=[{at: 100ms, kill: a3}]'] },
])(
  'no routine record in $seconds s of $name changes any view',
  { timeout: 300_000 },
  async ({ name, seconds, overrides }) => {
    const records = await recordsOf(name, seconds, overrides);
    const whole = feedOf(records);
    const selected = tableOrder(whole.cluster.nodes.values())[1]?.node ?? null;
    const feed = feedOf([]);
    const views = viewKeys.map((keys) => ({
      keys,
      state: press(stateAt(120, 36, { selected }), factsOf(whole), '0', ...keys).state,
      panes: createLivePanes(feed.eventLog, feed.messages, { turningPoints: feed.turns }),
    }));
    const framesAt = (elapsedMs: number) =>
      views.map(({ state, panes }) => framedScreenOf(state, feed, factsOf(feed, { elapsedMs }), panes));
    const changes: string[] = [];
    let routineCount = 0;
    for (const { isNews, series, atMs } of inSeries(records, seededRandom(testSeed()))) {
      const { widthMs } = feed.traffic.series.buckets;
      const before = isNews ? null : framesAt(atMs);
      for (const record of series) isNewsIn(feed, record);
      if (before === null) continue;
      routineCount += series.length;
      // The axis of the charts is a clock too. It is rescaled whenever the run has doubled its length.
      const rescaledView =
        feed.traffic.series.buckets.widthMs === widthMs ? -1 : views.findIndex(({ keys }) => keys[0] === '6');
      for (const [view, rows] of framesAt(atMs).entries())
        for (const [y, row] of rows.entries()) {
          const old = before[view]?.[y] ?? '';
          if (old === row || isTimeline(row) || view === rescaledView) continue;
          changes.push(stripVTControlCharacters(`${views[view]?.keys} at ${atMs} ms:\n${old}\n${row}`));
        }
    }
    expect(changes.slice(0, 12)).toEqual([]);
    expect(routineCount).toBeGreaterThan(10);
  },
);

test('a heartbeat is news if the demo ends with it', async () => {
  const feed = feedOf([]);
  // The end waits for the plan's last entry to settle, and by then only heartbeats are left.
  const records = await recordsOf('replicas', 70, ['faults=[{at: 3s, kill: c3}]']);
  const newsSinceEnd = records.flatMap((record) => {
    const isNews = isNewsIn(feed, record);
    return feed.narration?.ending == null ? [] : [{ isNews, isRoutine: isRoutine(record, feed.cluster) }];
  });
  expect(newsSinceEnd[0]).toEqual({ isNews: true, isRoutine: true });
});

/** Shows a run whose work is done, and counts the frames while its last ten seconds arrive. */
async function frameCountAtRest(name: string, keys: readonly string[]): Promise<number> {
  const records = await recordsOf(name, 70, name === 'multicast' ? ['values=2'] : []);
  const restFromMs = 60_000;
  vi.useFakeTimers({ now: restFromMs });
  let frameCount = 0;
  const draw = (): void => void frameCount++;
  const store = new Store({ initialState: stateAt(120, 36), now: () => Date.now(), runCommand: () => {}, paint: draw });
  onTestFinished(() => {
    store.close();
    vi.useRealTimers();
  });
  const feed = new RecordFeed(
    store.onRecordsFolded,
    (error) => expect.fail(String(error)),
    feedOptionsByKind.simulated,
  );
  feed.addRecords(records.filter(({ atMs }) => atMs < restFromMs));
  store.showRun(feed, { kind: 'live', mayControl: true, ownsProcesses: true, endReason: null });
  store.onRecordsFolded();
  store.handleKeyPresses(keys.map((key) => ({ type: 'key', name: key, text: key })));
  store.subscribe(draw);
  for (const record of records.filter(({ atMs }) => atMs >= restFromMs)) {
    vi.advanceTimersByTime(Math.max(0, Math.floor(record.atMs) - Date.now()));
    feed.addRecords([record]);
  }
  vi.advanceTimersByTime(70_000 - Date.now());
  return frameCount;
}

test.for(['replicas', 'multicast'])('%s at rest is drawn once a second', async (name) => {
  expect(await frameCountAtRest(name, ['0'])).toBe(10);
});

test('at the level debug, heartbeats are drawn as they come', async () => {
  expect(await frameCountAtRest('replicas', ['2', 'e'])).toBeGreaterThan(20);
});
