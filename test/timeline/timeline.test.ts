/** Going back in a run. The state at any event must equal the state recomputed from the start. */
import * as fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runWithRandomFaults } from '../../src/sim/seeds/run-seed.js';
import { createPack } from '../../src/system/packed-data.js';
import { MemoryRecords, type Pack } from '../../src/timeline/past.js';
import { nextLineId, type PastMoment, Timeline } from '../../src/timeline/timeline.js';
import { createEventLog } from '../../src/views/sentences/event-log.js';
import { TurningPointFold } from '../../src/views/trace/turning-points.js';
import { createSlotsView } from '../../src/views/trace/slots.js';
import { createTrafficView } from '../../src/views/trace/traffic.js';
import { createMessagesView } from '../../src/views/trace/messages.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { presetNamed } from '../tui/scene.js';
import { verdictAlone } from '../sim/judged.js';

/** Small, so that the views also drop old lines and messages. */
const linesMax = 200;
const folds = () => ({
  eventLog: createEventLog(linesMax),
  messages: createMessagesView(linesMax),
  turns: new TurningPointFold(linesMax),
  slots: createSlotsView(linesMax),
  traffic: createTrafficView(),
  judge: createJudge(),
});

function timelineOf(
  records: readonly TraceRecord[],
  checkpointSpacing: number,
  recordsMax = Number.POSITIVE_INFINITY,
  pack: Pack | null = null,
): Timeline {
  const all = folds();
  const { eventLog, messages, judge } = all;
  const timeline = new Timeline(all, { recordsMax, checkpointSpacing, pack });
  for (const record of records) {
    const lineFrom = nextLineId(eventLog);
    judge.fold(record);
    messages.fold(record);
    eventLog.fold(record);
    timeline.add(record, lineFrom);
  }
  return timeline;
}

/** Computes the state after `event` by replaying from the first record, without checkpoints. */
function freshAt(records: readonly TraceRecord[], event: number) {
  const { eventLog, messages, judge } = folds();
  const cluster = createClusterView();
  for (const record of records.slice(0, event)) {
    cluster.fold(record);
    judge.fold(record);
    messages.fold(record);
    eventLog.fold(record);
  }
  return { cluster, verdict: judge.verdict(), eventLog, messages };
}

const plain = ({
  cluster,
  verdict,
  eventLog,
  messages,
}: Pick<PastMoment, 'cluster' | 'verdict' | 'eventLog' | 'messages'>) => ({
  cluster: {
    ...cluster,
    nodes: [...cluster.nodes.values()],
    upNodesCount: cluster.upNodesCount,
    decidedNodesCount: cluster.decidedNodesCount,
  },
  verdict,
  lines: [...eventLog.lines],
  droppedLines: eventLog.dropped,
  messages: [...messages.messages],
  droppedMessages: messages.dropped,
});

let presets: readonly Preset[];
let troubled: readonly TraceRecord[];

/** Returns the trace of a run with random faults. Odd seeds have records out of order, as real workers report them. */
function swarm(seed: number): readonly TraceRecord[] {
  const preset = presets[seed % presets.length] ?? expect.fail('no preset');
  const records: TraceRecord[] = [];
  runWithRandomFaults({ preset, seed, createMachine, onRecord: (record) => records.push(record) }, verdictAlone);
  return seed % 2 === 0
    ? records
    : records.map((_, index) => records[inBatches(index, records.length)] ?? expect.fail());
}

/** Maps an index so that adjacent batches of eight records are swapped. */
function inBatches(index: number, length: number): number {
  const other = Math.floor(index / 8) % 2 === 0 ? index + 8 : index - 8;
  const isWhole = index - (index % 16) + 16 <= length;
  return index < 16 || !isWhole ? index : other;
}

beforeAll(async () => {
  const [run2, run3, duel] = await Promise.all(['run2', 'run3', 'duel'].map(presetNamed));
  if (run2 === undefined || run3 === undefined || duel === undefined) expect.fail('a preset is missing');
  const silent = run3.clients.map((client) => ({ ...client, value: null }));
  presets = [run2, { ...run3, clients: silent }, duel];
  troubled = swarm(8);
});

describe('the state after an event', () => {
  test('equals a fresh computation, in any order of jumps', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 10_000 }),
        fc.integer({ min: 1, max: 300 }),
        fc.array(fc.nat(), { minLength: 1, maxLength: 4 }),
        (seed, spacing, places) => {
          const records = swarm(seed);
          const timeline = timelineOf(records, spacing);
          for (const place of places) {
            const event = place % (records.length + 1);
            expect(plain(timeline.momentAt(event))).toEqual(plain(freshAt(records, event)));
          }
        },
      ),
      { numRuns: 6 },
    );
  });

  test('has a violation from the violating event on, and not before', { tags: 'slow' }, () => {
    const broken = troubled.map(breakDecision);
    const timeline = timelineOf(broken, 50);
    const judge = createJudge();
    const first =
      broken.findIndex((record) => {
        judge.fold(record);
        return judge.verdict().state === 'violated';
      }) + 1;
    expect(first).toBeGreaterThan(1);
    expect(timeline.momentAt(first - 1).verdict.state).toBe('holds');
    expect(timeline.momentAt(first).verdict.state).toBe('violated');
    expect(timeline.nextMilestone(first - 1, 1)).toBe(first);
    expect(plain(timeline.momentAt(first + 300))).toEqual(plain(freshAt(broken, first + 300)));
  });

  test('is correct when stepping forward and back', { tags: 'slow' }, () => {
    const timeline = timelineOf(troubled, 1_000);
    for (const event of [1_500, 1_501, 1_502, 1_503, 1_502, 1_501, 1_400, 1_399, 0, 1]) {
      expect(plain(timeline.momentAt(event))).toEqual(plain(freshAt(troubled, event)));
    }
  });

  test('marks the first log line that the event added', { tags: 'slow' }, () => {
    const timeline = timelineOf(troubled, 300);
    for (let event = 1; event < 400; event += 7) {
      const { firstLineId } = timeline.momentAt(event);
      expect(firstLineId).toBe(nextLineId(freshAt(troubled, event - 1).eventLog));
    }
  });

  test('is computed without changing the live views', () => {
    const all = folds();
    const { eventLog, messages, judge } = all;
    const timeline = new Timeline(all, { recordsMax: Number.POSITIVE_INFINITY, checkpointSpacing: 64 });
    for (const record of troubled) {
      const lineFrom = nextLineId(eventLog);
      judge.fold(record);
      messages.fold(record);
      eventLog.fold(record);
      timeline.add(record, lineFrom);
      if (timeline.total % 97 === 0) timeline.momentAt(timeline.total >> 1);
    }
    const seen = { cluster: judge.blockedReason.view, verdict: judge.verdict(), eventLog, messages };
    expect(plain(seen)).toEqual(plain(freshAt(troubled, troubled.length)));
  });
});

describe('memory limits', () => {
  const pack = createPack(1_000);

  test.each([
    ['plain', null],
    ['packed', pack],
  ])(
    'a bounded, %s timeline drops its oldest events, and is exact for the remaining ones',
    { tags: 'slow' },
    (_, packing) => {
      const timeline = timelineOf(troubled, 100, 500, packing);
      expect(timeline.total).toBe(troubled.length);
      expect(timeline.first).toBeGreaterThan(troubled.length - 700);
      for (const event of [timeline.first, timeline.first + 1, timeline.first + 333, timeline.total]) {
        expect(plain(timeline.momentAt(event))).toEqual(plain(freshAt(troubled, event)));
      }
      expect(timeline.momentAt(3).event).toBe(timeline.first);
      expect(timeline.nextMilestone(0, 1)).toBeGreaterThan(timeline.first);
    },
  );

  test('packed records answer like a plain list, wherever the oldest are dropped', async () => {
    const records = swarm(9).slice(0, 300);
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 20 }), fc.nat(records.length - 1), fc.nat(), (pageEvents, dropped, at) => {
        const kept = new MemoryRecords(pack, pageEvents);
        for (const record of records) kept.add(record);
        kept.discardUpTo(dropped, [1]);
        const expected = records.map((record, index) => (index < dropped ? null : record));
        expect(records.map((_, index) => kept.recordAt(index + 1))).toEqual(expected);
        expect(kept.recordAt(records.length + 1)).toBeNull();
        expect(kept.singleRecordAt(1)).toEqual(records[0]);
        const atMs = records[at % records.length]?.atMs ?? 0;
        const later = expected.findIndex((record) => record !== null && record.atMs > atMs);
        expect(kept.firstEventAfter(atMs)).toBe(later === -1 ? null : later + 1);
      }),
      { numRuns: 8 },
    );
  });

  test('only the newest records and a few that were read stay in the heap', () => {
    const kept = new MemoryRecords(pack, 10);
    const records = troubled.slice(0, 400);
    for (const record of records) kept.add(record);
    const first = kept.recordAt(1);
    expect(kept.recordAt(1)).toBe(first);
    expect(records.filter((record, index) => kept.recordAt(index + 1) === record)).toEqual(records.slice(-80));
    expect(kept.recordAt(1)).not.toBe(first);
  });

  test('the state stays correct when excess checkpoints are thinned out', { tags: 'slow' }, () => {
    const timeline = timelineOf(troubled, 1);
    for (const event of [5, 1_000, troubled.length - 1]) {
      expect(plain(timeline.momentAt(event))).toEqual(plain(freshAt(troubled, event)));
    }
  });
});

describe('navigation in a run', () => {
  test('nextMilestone visits the same events forward and backward', () => {
    const timeline = timelineOf(troubled, 500);
    const forth: number[] = [];
    for (let at = timeline.nextMilestone(0, 1); at !== null; at = timeline.nextMilestone(at, 1)) forth.push(at);
    const back: number[] = [];
    for (let at = timeline.nextMilestone(timeline.total + 1, -1); at !== null; at = timeline.nextMilestone(at, -1))
      back.push(at);
    expect(forth.length).toBeGreaterThan(20);
    expect(back.reverse()).toEqual(forth);
  });

  test('eventAtTime returns the last event at or before the time', () => {
    const timeline = timelineOf(troubled, 500);
    const event = timeline.eventAtTime(400);
    expect(troubled[event - 1]?.atMs).toBeLessThanOrEqual(400);
    expect(troubled[event]?.atMs).toBeGreaterThan(400);
    expect(timeline.eventAtTime(1e9)).toBe(timeline.total);
  });
});

/** Changes the decided value in all records from index 200 on, to cause a violation. */
function breakDecision(record: TraceRecord, index: number): TraceRecord {
  if (record.kind !== 'step' || index < 200) return record;
  const effects = record.effects.map((effect) =>
    effect.type === 'decide' ? { ...effect, proposal: { ...effect.proposal, value: 'another' } } : effect,
  );
  return { ...record, effects };
}
