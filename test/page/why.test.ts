/** What `y` explains on an exported page. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { certificateLines } from '../../src/checker/certificate/certificate-sentences.js';
import { reasonsAt, runStoryOf } from '../../src/page/run-story.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { rowSentence } from '../../src/views/diagram/row-text.js';
import { presetWith } from '../tui/scene.js';
import { testSeeds } from '../seeds.js';
import { simulatedRecords } from './simulated-records.js';

describe.each(['replicas', 'multicast'])('%s', (name) => {
  test.each(testSeeds([4]))('at a CHOSEN row, it is that slot, though nobody knows (seed %i)', async (seed) => {
    const story = runStoryOf(await simulatedRecords(name, seed));
    const chosen = story.rows.flatMap(({ turningPoint: turn }, row) =>
      turn?.type === 'chosen' && turn.count === 1 ? { row, ...turn } : [],
    );
    expect(chosen.length).toBeGreaterThan(2);
    for (const { row, decree, proposal } of chosen)
      expect(reasonsAt(story, row)).toMatchObject({ decree, certificates: [{ proposal }] });
  });

  test('no later row denies a quorum, unless it names another slot', async () => {
    const story = runStoryOf(await simulatedRecords(name, 4));
    let chosenBelow = 0;
    for (const [row, { turningPoint: turn }] of story.rows.entries()) {
      if (turn?.type === 'chosen') chosenBelow = Math.max(chosenBelow, turn.decree + turn.count);
      const reasons = reasonsAt(story, row);
      if (reasons?.certificates.length === 0) expect(reasons.decree).toBeGreaterThanOrEqual(chosenBelow);
    }
  });
});

test('with several decrees, it is the decree that the row names', async () => {
  const opens = '[{at: 2s, do: next decree tea}, {at: 2s, do: next decree milk}]';
  const preset = await presetWith('run3', [`faults=${opens}`]);
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord) => records.push(record);
  runPreset({ preset, seed: 1, createMachine, onRecord });
  const story = runStoryOf(records);
  const named = story.rows.flatMap((each, row) => {
    const [, decree] = /\(decree (\d+)\)/.exec(rowSentence(each, story.diagramNames)) ?? [];
    return decree === undefined ? [] : { row, decree: Number(decree) };
  });
  expect(new Set(named.map(({ decree }) => decree)).size).toBeGreaterThan(1);
  expect(named.map(({ row }) => ({ row, decree: reasonsAt(story, row)?.decree }))).toEqual(named);
});

test('a row that is about several slots, or none, has no explanation', async () => {
  const story = runStoryOf(await simulatedRecords('multicast', 11));
  const several = story.rows.findIndex(({ messages }) =>
    messages.some(({ message }) => message.type === 'broadcast-accepted' && message.digests.length > 1),
  );
  expect(several).toBeGreaterThan(0);
  expect([reasonsAt(story, several), reasonsAt(story, 0)]).toEqual([null, null]);
});

test('without a row, it is the newest chosen slot, though nobody knows', async () => {
  const records = await simulatedRecords('multicast', 4);
  const row = runStoryOf(records).rows.findLast(({ turningPoint }) => turningPoint?.type === 'chosen');
  const turn = row?.turningPoint?.type === 'chosen' ? row.turningPoint : expect.fail('nothing is chosen');
  const { decree, certificates } =
    reasonsAt(runStoryOf(records.slice(0, row?.event)), null) ?? expect.fail('no reasons');
  expect([decree, certificates[0]?.knowers]).toEqual([turn.decree + turn.count - 1, []]);
});

test('a vote that may still come is "not yet" cast', async () => {
  const story = runStoryOf(await simulatedRecords('multicast', 4));
  const row = story.rows.findIndex(({ turningPoint }) => turningPoint?.type === 'chosen');
  const [certificate = expect.fail('no certificate')] = reasonsAt(story, row)?.certificates ?? [];
  const { configuration } = story.feed.cluster.preset ?? expect.fail('no preset');
  const text = certificateLines(certificate, configuration).join('\n');
  expect(text).toMatch(/a\d has not yet accepted the value/);
  expect(text).not.toContain('did not accept');
});
