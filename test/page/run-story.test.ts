/** The page of a run tells the same events as `export --as text`, and the same verdict as `check`. */
import path from 'node:path';
import { expect, test } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import { textDiagramOf } from '../../src/cli/output/export-text.js';
import { nextViolationRow, openingRowOf, runStoryOf, subtitleOf } from '../../src/page/run-story.js';
import { createMachine } from '../../src/protocols/machines.js';
import { readRecording } from '../../src/recording/read.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { withBugs } from '../../src/sim/gallery/broken-versions.js';
import { runPreset, runWithRandomFaults } from '../../src/sim/seeds/run-seed.js';
import { shortRowSentence } from '../../src/views/diagram/row-text.js';
import { formatSeconds } from '../../src/views/words/words.js';
import { repeatTest } from '../repeats.js';
import { presetNamed } from '../tui/scene.js';
import { simulatedRecords } from './simulated-records.js';

async function recordsOfFile(file: string): Promise<readonly TraceRecord[]> {
  const read = await readRecording(path.join(import.meta.dirname, file));
  if (!read.ok) throw new Error(read.reason);
  return read.records;
}

async function violatedRecords(): Promise<readonly TraceRecord[]> {
  const records: TraceRecord[] = [];
  const preset = { ...(await presetNamed('run2')), quirks: ['skips-prepare'] as const };
  runWithRandomFaults({ preset, seed: 1, createMachine, onRecord: (record) => records.push(record) });
  expect(runStoryOf(records).verdict.state).toBe('violated');
  return records;
}

test.each([
  ['a live run', () => recordsOfFile('recordings/live-run.ndjson')],
  ['hosted programs', () => recordsOfFile('recordings/host-echo.ndjson')],
  ['a log recorded by the first release', () => recordsOfFile('../recording/released/log.ndjson')],
  ['a simulated decree', () => simulatedRecords('run2')],
  ['a simulated log', () => simulatedRecords('replicas')],
  ['a simulated broadcast', () => simulatedRecords('multicast')],
  ['a violated run', violatedRecords],
])('%s has the rows of the text diagram, and the verdict of check', { tags: 'slow' }, async (_, recordsOf) => {
  const records = await recordsOf();
  const [run] = records;
  if (run?.kind !== 'run') throw new Error('the recording does not begin with its run');
  const { rows, diagramNames, verdict } = runStoryOf(records);

  const selection = { fromMs: 0, toMs: Number.POSITIVE_INFINITY, nodes: null };
  const text = textDiagramOf(run, records, selection, { width: 9_999, level: 'info' });
  const lines = text.trimEnd().split('\n').slice(1);
  expect(rows.length).toBeGreaterThan(0);
  // The text also merges rows that have others between them.
  let told = 0;
  for (const row of rows) {
    const sentence = shortRowSentence(row, diagramNames);
    const line = lines[told] ?? '';
    if (line.trim().startsWith(`${formatSeconds(row.atMs)} `) && line.includes(sentence)) told++;
    else expect(lines.slice(0, told)).toContainEqual(expect.stringContaining(sentence));
  }
  expect(told).toBe(lines.length);

  const judge = createJudge(false);
  for (const record of records) judge.fold(record);
  const { state, violations, checked } = judge.verdict();
  expect(verdict).toMatchObject({ state, violations, checked });
});

test('the state at a row contains its events, and none of a later row', async () => {
  const { rows, rowEvents } = runStoryOf(await simulatedRecords('run2'));
  expect(rows.some(({ mergedEvents }) => mergedEvents.length > 0)).toBe(true);
  expect(rowEvents).toEqual(rows.map(({ event, mergedEvents }) => mergedEvents.at(-1) ?? event));
  expect(rows.slice(1).filter(({ event }, before) => event < (rowEvents[before] ?? 0))).toEqual([]);
});

test('the arrows go through the rows by steps, the same both ways', async () => {
  const { rows, stepRow } = runStoryOf(await simulatedRecords('run3'));
  const stops = [0];
  for (let row = 0; stepRow(row, 1) > row; stops.push(row)) row = stepRow(row, 1);
  expect(stops.at(-1)).toBe(rows.length - 1);
  expect(stops.length).toBeLessThan(rows.length / 2);
  expect(stops.slice(1).map((row) => stepRow(row, -1))).toEqual(stops.slice(0, -1));
});

repeatTest([
  ['run2', 'prepare'],
  ['run3', 'prepare'],
  ['replicas', 'slot-prepare'],
])('the page of %s opens at its first %s', async (preset, type) => {
  const story = runStoryOf(await simulatedRecords(preset));
  expect(openingRowOf(story)).toBe(story.arrows.find(({ view }) => view.message.type === type)?.sentRow);
});

// The diagram would merge the crashes of `minority`, and leave out the exit of a killed node in `adopt`.
test.each(['adopt', 'minority'])('each caption of %s has the row of its own event, where a step ends', async (name) => {
  const { captions, rowEvents, feed, stepRow } = runStoryOf(await simulatedRecords(name));
  expect(captions).toHaveLength(4);
  expect(captions.map(({ row }) => rowEvents[row])).toEqual(feed.narration?.remarks.slice(1).map(({ event }) => event));
  for (const { row } of captions) expect(stepRow(row - 1, 1)).toBe(row);
});

test('a part of a run has only its own captions', async () => {
  const records = await simulatedRecords('adopt');
  const [, , second, third] = runStoryOf(records).feed.narration?.remarks ?? [];
  const story = runStoryOf(records, { fromMs: second?.atMs, changedAtEvent: third?.event });
  expect(story.captions.map(({ number }) => number)).toEqual([2, 3]);
  expect(openingRowOf(story)).toBe(story.captions[0]?.row);
});

function storyOf(preset: Preset) {
  const records: TraceRecord[] = [];
  runPreset({ preset, seed: 11, createMachine, onRecord: (record) => records.push(record) });
  return runStoryOf(records);
}

test('v goes to a violation of agreement first, and with a hidden future only to what has happened', async () => {
  const story = storyOf(withBugs(await presetNamed('run2'), ['skips-prepare']));
  const rowsOf = (name: string): readonly number[] =>
    story.verdict.violations.filter(({ property }) => property === name).map(story.rowOfViolation);
  const [unsafe = -1] = rowsOf('safe-at');
  const [first = -1, second] = rowsOf('agreement');
  expect(unsafe).toBeLessThan(first);
  expect(nextViolationRow(story, 0)).toBe(first);
  expect(nextViolationRow(story, first)).toBe(second);
  expect(nextViolationRow(story, story.rows.length - 1)).toBe(first);
  expect(nextViolationRow(story, unsafe, { hidesFuture: true })).toBe(unsafe);
  expect(nextViolationRow(story, 0, { hidesFuture: true })).toBeNull();
});

test('a violated run has a subtitle only if its preset was written for it', async () => {
  const preset = await presetNamed('run2');
  expect(subtitleOf(storyOf(preset))).toBe(preset.teaches);
  expect(subtitleOf(storyOf(withBugs(preset, ['skips-prepare'])))).toBe('');
  const written = storyOf({ ...preset, quirks: ['skips-prepare'], teaches: 'Two values can win.' });
  expect([written.verdict.state, subtitleOf(written)]).toEqual(['violated', 'Two values can win.']);
});
