/** Waits for the screen change nothing that is shown or judged, and the feed keeps its bounds. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import { parseTraceRecord } from '../../src/schema/parse/trace-parser.js';
import { recordingLine } from '../../src/schema/released-names.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { type FeedOptions, feedOptionsByKind, pendingRecordsMax, RecordFeed } from '../../src/timeline/feed.js';
import { shortListLength } from '../../src/timeline/past.js';
import { heldRecordsMax, ReorderBuffer } from '../../src/timeline/reorder-buffer.js';
import { holdingListener } from '../../src/timeline/screen-hold.js';
import { paintCharts } from '../../src/tui/panes/chart-pane.js';
import { clockText } from '../../src/tui/state/clock.js';
import { RunningTime } from '../../src/views/trace/running-time.js';
import { recordsOf } from '../tui/picture/runs.js';
import { factsOf, headerRows, stateAt } from '../tui/scene.js';
import { createPack } from '../../src/system/packed-data.js';
import { ListWindow } from '../../src/tui/state/list-window.js';
import { createSlotsView, valueCharactersMax } from '../../src/views/trace/slots.js';

const header = { node: null, incarnation: 1, sequence: 0 } as const;
const holdMs = 7_000;
const note = (atMs: number): TraceRecord => ({ ...header, kind: 'note', atMs, level: 'info', text: `${atMs}` });
const notes = (count: number) => Array.from({ length: count }, (_, index) => note(index));

function hold(atMs: number, runningMs: number, kind: 'hold' | 'pause' = 'hold'): readonly TraceRecord[] {
  const common = { ...header, kind, runningMs, messageType: null } as const;
  return [
    { ...common, change: 'paused', atMs },
    { ...common, change: 'resumed', atMs: atMs + holdMs },
  ];
}

function withHolds(records: readonly TraceRecord[], count: number, kind?: 'pause'): readonly TraceRecord[] {
  const held: TraceRecord[] = [];
  let done = 0;
  for (const [index, record] of records.entries()) {
    for (; done < (count * index) / (records.length - 1); done++)
      held.push(...hold(record.atMs + done * holdMs, record.atMs, kind));
    held.push({ ...record, atMs: record.atMs + done * holdMs });
  }
  return held;
}

function feedWith(options: FeedOptions, records: readonly TraceRecord[] = []): RecordFeed {
  const feed = new RecordFeed(() => {}, expect.unreachable as () => void, options);
  onTestFinished(() => feed.close());
  void feed.addRecords(records);
  feed.flushReorderBuffer();
  return feed;
}

function shown(records: readonly TraceRecord[]) {
  const feed = feedWith(feedOptionsByKind.recorded, records);
  const facts = factsOf(feed);
  const { steps, total, timeMarks } = feed.timeline;
  let stepCount = 0;
  for (let event = 0; event < total; event = steps.endAfter(event)) stepCount++;
  return {
    header: headerRows(stateAt(120, 36), facts, 2),
    charts: paintCharts(facts, 120, 30, false),
    lines: feed.eventLog.lines.map(({ atMs, text }) => `${clockText(facts, atMs)} ${text}`),
    marks: [...timeMarks.marks].map(({ kind, atMs }) => `${kind} ${Math.round(atMs)}`),
    stepCount,
    verdict: feed.judge.finish({ kind: 'over', reason: 'the end' }).verdict,
  };
}

test.each(['run3', 'replicas', 'multicast'])('50,000 holds change nothing in %s', { tags: 'slow' }, async (name) => {
  const records = await recordsOf(name, { untilMs: 20_000 });
  expect(shown(withHolds(records, 50_000))).toEqual(shown(records));
  expect(shown(withHolds(records, 1, 'pause')).lines).not.toEqual(shown(records).lines);
});

test('a hold is stored as a pause with a mark, and is read as a hold', () => {
  for (const record of hold(10, 10)) {
    const stored = JSON.parse(recordingLine(record));
    expect(stored).toEqual({ ...record, kind: 'pause', isHold: true });
    expect(parseTraceRecord(stored)).toEqual({ ok: true, record });
  }
});

test('forks of the running time do not see the later holds of each other', () => {
  const time = new RunningTime();
  for (const record of hold(10, 10)) time.fold(record);
  const fork = time.fork();
  for (const record of hold(holdMs + 20, 20)) time.fold(record);
  expect([time.msAt(holdMs + 50), fork.msAt(holdMs + 50)]).toEqual([20, 50]);
  for (const record of hold(holdMs + 30, 30)) fork.fold(record);
  expect([time.msAt(holdMs + 50), fork.msAt(holdMs + 50)]).toEqual([20, 30]);
});

/** Each record takes a millisecond of a virtual clock. */
function slowFeed(): RecordFeed {
  const feed = feedWith(feedOptionsByKind.live);
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => feed.timeline.total);
  onTestFinished(() => clock.mockRestore());
  return feed;
}

test('all batches of a turn share one deadline, and what waits is counted exactly', async () => {
  const feed = slowFeed();
  const records = [...notes(2_999), { ...header, kind: 'end', atMs: 3_000, reason: 'the end' } as const];
  for (let from = 0; from < records.length; from += 7) void feed.addRecords(records.slice(from, from + 7));
  expect(feed.timeline.total).toBeLessThan(200);
  expect(feed.pendingRecordCount).toBeGreaterThan(2_500);
  await feed.catchUp();
  expect([feed.timeline.total, feed.pendingRecordCount]).toEqual([3_000, 0]);
});

test('a feed that catches up sorts what waits in its queue too, and leaves nothing in the reorder buffer', async () => {
  const feed = slowFeed();
  void feed.addRecords(notes(1_000).map(({ atMs }) => note(atMs % 2 === 0 ? atMs : atMs + 100)));
  await feed.catchUp();
  const times = feed.eventLog.lines.map(({ atMs }) => atMs);
  expect(times).toHaveLength(1_000);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
});

test('a full feed asks its session to wait', async () => {
  const feed = slowFeed();
  await (feed.addRecords(notes(pendingRecordsMax + 500)) ?? expect.fail('it has not asked'));
  expect(feed.pendingRecordCount).toBeLessThanOrEqual(pendingRecordsMax / 2);
});

test.each([
  { what: 'a few fresh records', count: 10, lateMs: 50, holdCount: 0 },
  { what: 'a backlog in the feed', count: 3_000, lateMs: 50, holdCount: 1 },
  { what: 'a backlog in the sockets', count: 10, lateMs: 1_000, holdCount: 1 },
])('with $what, the cluster is held $holdCount times', ({ count, lateMs, holdCount }) => {
  const holdUntil = vi.fn(async () => {});
  const listener = holdingListener({ holdUntil, nowMs: () => count + lateMs }, slowFeed());
  const sync = { ...header, node: nodeId(0), kind: 'sync', atMs: count, records: 1, bytes: 1, durationUs: 1 } as const;
  for (const batch of [notes(count), [sync], [sync]]) listener(batch);
  expect(holdUntil).toHaveBeenCalledTimes(holdCount);
});

test('a full reorder buffer releases its older half', () => {
  const reorder = new ReorderBuffer();
  const released = [note(1e9), ...notes(heldRecordsMax - 1)].flatMap((record) => {
    reorder.add(record);
    return reorder.takeReady(false).map(({ atMs }) => atMs);
  });
  expect(released).toEqual([...Array(heldRecordsMax / 2).keys()]);
});

test('a checkpoint with short lists counts the older lines as dropped, and a search finds them', () => {
  const options = { ...feedOptionsByKind.simulated, checkpointSpacing: 1_000, hasShortLists: () => true };
  const { timeline, eventLog } = feedWith(options, notes(1_500));
  const past = timeline.momentAt(1_001).eventLog;
  expect(past.dropped).toBe(1_000 - shortListLength);
  expect(past.lines).toEqual(eventLog.lines.slice(past.dropped, 1_001));
  expect([...timeline.linesBetween(0, 1_500)].flat()).toEqual(eventLog.lines);
});

test.each([
  { textLength: 10, discarded: 0 },
  { textLength: 1_000, discarded: 2_000 },
])('with records of $textLength bytes, the size of the past drops $discarded', ({ textLength, discarded }) => {
  const options = { ...feedOptionsByKind.live, checkpointSpacing: 1_000, packedBytesMax: 1e6, pack: createPack() };
  const records = notes(4_000).map((record) => ({ ...record, text: 'x'.repeat(textLength) }));
  expect(feedWith(options, records).timeline.discarded).toBe(discarded);
});

test('in a busy run, a step back replays only the newest events', () => {
  const { timeline, eventLog } = feedWith({ ...feedOptionsByKind.live, hasShortLists: () => true }, notes(6_500));
  expect([6_499, 5_999, 3_999].map((event) => timeline.checkpointEventBefore(event))).toEqual([6_000, 4_000, 0]);
  expect(timeline.momentAt(6_499).eventLog.lines.at(-1)).toEqual(eventLog.lines.at(-2));
});

test('large batches shorten the list of slots', () => {
  const slots = createSlotsView(4_000);
  const node = nodeId(0);
  const proposal = { ballot: { round: 1, node }, value: 'x'.repeat(valueCharactersMax / 100) };
  for (let slot = 0; slot <= 100; slot++) {
    expect(slots.droppedSlots).toBe(0);
    const decree = decreeNumber(slot);
    const effects = [{ type: 'propose', decree, proposal, adoptedFrom: null }] as const;
    slots.fold({
      ...header,
      node,
      kind: 'step',
      atMs: slot,
      input: { type: 'open-decree', decree },
      effects,
      cause: null,
    });
  }
  expect([slots.droppedSlots, slots.firstSlot, slots.lastSlot]).toEqual([25, 25, 100]);
});

test('a pane keeps at most 1,000 matches that its list has dropped', () => {
  const window = new ListWindow();
  const counts = [0, 1, 2, 3].map((part) => {
    const items = Array.from({ length: 5_000 }, (_, index) => ({ id: part * 5_000 + index }));
    window.update(items, 'every tenth', ({ id }) => id % 10 === 0);
    return window.matchingItems().length;
  });
  expect(counts).toEqual([500, 1_000, 1_500, 500]);
});
