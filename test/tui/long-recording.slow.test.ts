/** A recording that stays in its file gives the same results as one in memory, at every event and for every query. */
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { recordingLine } from '../../src/schema/released-names.js';
import { decreeNumber } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import { openRecording } from '../../src/recording/open.js';
import type { Session } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createWorld, loopbackPace } from '../../src/sim/world/world.js';
import { RecordFeed, feedOptionsByKind, storedRecordsOptions } from '../../src/timeline/feed.js';
import { searchMoment } from '../../src/timeline/moment-search.js';
import { findMoment } from '../../src/views/diagram/moments.js';
import { whyDecided } from '../../src/timeline/why-decided.js';
import { factsOf, pastScreenOf, presetNamed, stateAt } from './scene.js';
import { withPane, withoutPane } from '../../src/tui/state/state.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-long-'));
const opened: Session[] = [];
afterAll(async () => {
  await Promise.all(opened.map((session) => session.close()));
  rmSync(folder, { recursive: true });
});

/** Small, to force many rereads from the file and many evictions and reloads of rows. */
const checkpointSpacing = 300;
const decreeIndexSpacing = 200;

async function feedOf(file: string, inMemoryMax: number): Promise<RecordFeed> {
  const recording = await openRecording(file, { inMemoryMax });
  if (!recording.ok) throw new Error(recording.reason);
  const { session } = recording;
  opened.push(session);
  const options =
    session.storedRecords === undefined ? feedOptionsByKind.recorded : storedRecordsOptions(session.storedRecords);
  expect(session.storedRecords === undefined).toBe(inMemoryMax > 0);
  return new Promise((resolve, reject) => {
    const feed = new RecordFeed(() => {}, reject, { ...options, checkpointSpacing, decreeIndexSpacing });
    session.subscribe((records) => {
      const wait = feed.addRecords(records);
      if (records.at(-1)?.kind !== 'end') return wait;
      feed.finish();
      resolve(feed);
      return undefined;
    });
  });
}

/** Records a run to a file. The records of node 1 arrive late, as those of real processes do. */
async function recordedRun(preset: string, untilMs: number): Promise<string> {
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  const world = createWorld({
    preset: await presetNamed(preset),
    seed: 3,
    pace: loopbackPace,
    createMachine,
    onRecord,
  });
  for (let atMs = 0; atMs < untilMs; atMs += untilMs / 20) {
    world.runUntil(() => false, { atMs, events: Number.MAX_SAFE_INTEGER });
    if (preset !== 'bank') world.openDecree(decreeNumber(world.nodes.currentDecree + 1));
  }
  const places = records.map((record, index) => ({ record, place: index + (record.node === 1 ? 30 : 0) }));
  const lines = places.sort((a, b) => a.place - b.place).map(({ record }) => `${recordingLine(record)}\n`);
  const file = join(folder, `${preset}.ndjson`);
  writeFileSync(file, lines.join(''));
  return file;
}

const presets = ['duel', 'bank'] as const;
const feeds = new Map<string, { readonly held: RecordFeed; readonly shelved: RecordFeed }>();

beforeAll(async () => {
  for (const preset of presets) {
    const file = await recordedRun(preset, preset === 'bank' ? 7_000 : 6_000);
    feeds.set(preset, { held: await feedOf(file, Number.POSITIVE_INFINITY), shelved: await feedOf(file, 0) });
  }
});

describe.each(presets)('a recording of %s, in its file and in memory', (preset) => {
  const both = () => feeds.get(preset) ?? expect.fail('it was not folded');

  test('after any event the whole screen is the same, with the log or the diagram', async () => {
    const { held, shelved } = both();
    const { total } = held.timeline;
    expect(total).toBeGreaterThan(2_000);
    expect(shelved.timeline.total).toBe(total);
    const jumps = fc.array(fc.tuple(fc.integer({ min: 0, max: total }), fc.boolean()), { minLength: 1, maxLength: 5 });
    await fc.assert(
      fc.property(jumps, (places) => {
        for (const [atEvent, isDiagram] of places) {
          const state = stateAt(120, 40, { atEvent });
          const shown = isDiagram ? withPane(state, 'diagram') : withoutPane(state, 'diagram');
          const rowsOf = (feed: RecordFeed) => {
            const { eventLog, ...moment } = feed.timeline.momentAt(atEvent);
            const { cluster, verdict, slots, traffic } = moment;
            const screen = pastScreenOf(shown, feed, factsOf(feed, { cluster, verdict, slots, traffic }));
            return { screen, lines: eventLog.lines, dropped: eventLog.dropped, record: moment.record };
          };
          expect(rowsOf(shelved)).toEqual(rowsOf(held));
        }
      }),
      { numRuns: 5 },
    );
  });

  test('milestones, times and records are the same', async () => {
    const { held, shelved } = both();
    const { total } = held.timeline;
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: total }), fc.double({ min: 0, max: 7_000, noNaN: true }), (event, atMs) => {
        for (const direction of [1, -1] as const) {
          expect(shelved.timeline.nextMilestone(event, direction)).toBe(held.timeline.nextMilestone(event, direction));
        }
        expect(shelved.timeline.eventAtTime(atMs)).toBe(held.timeline.eventAtTime(atMs));
        expect(shelved.timeline.timeOf(event)).toBe(held.timeline.timeOf(event));
      }),
    );
    expect([...shelved.timeline.recordsUntil(total)]).toEqual([...held.timeline.recordsUntil(total)]);
  });

  test('slots and ballots are found without reading the whole run', () => {
    const { held, shelved } = both();
    const { total } = held.timeline;
    const records = [...held.timeline.recordsUntil(total)];
    const found = (moment: string) => searchMoment(shelved.timeline, moment, 0, 1_000).next().value;
    for (const moment of preset === 'bank' ? ['slot 0', 'slot 3', 'slot 11'] : []) {
      expect(findMoment(records, moment)).toBeGreaterThan(1);
      expect(found(moment)).toBe(findMoment(records, moment));
    }
    const ballot = preset === 'bank' ? '1.r0' : '1.p1';
    const event = found(ballot);
    expect(event).toBeGreaterThan(1);
    expect(findMoment(records, ballot, { after: (event ?? 0) - 1 })).toBe(event);
    expect(found('slot 99999')).toBeNull();
    expect(found('qwertz')).toBeNull();
  });

  test('a decision has the same explanation from a part of the run as from all of it', () => {
    const { held, shelved } = both();
    const { total } = held.timeline;
    const last = whyDecided(held.timeline, total, null).decree;
    expect(last).toBeGreaterThan(5);
    const found = { whole: 0, part: 0 };
    for (const decree of [null, ...Array.from({ length: last + 1 }, (_, each) => decreeNumber(each))]) {
      const whole = whyDecided(held.timeline, total, decree);
      const part = whyDecided(shelved.timeline, total, decree, 1_000);
      found[part.missingRecordsReason === null ? 'whole' : 'part']++;
      if (part.missingRecordsReason === null) expect(part).toEqual(whole);
      else expect(part.certificates[0]?.proposal).toEqual(whole.certificates[0]?.proposal);
    }
    expect(found.whole).toBeGreaterThan(last / 4);
  });
});

test('a file that is truncated while it is open causes a clear error', async () => {
  const file = await recordedRun('run2', 2_000);
  const feed = await feedOf(file, 0);
  truncateSync(file, 5_000);
  expect(() => feed.timeline.momentAt(feed.timeline.total - 5)).toThrow(
    /run2\.ndjson was changed while paxos-tui was reading it/,
  );
});
