/**
 * The saved parts of a run can be used again: the recording, the figure, the scenario, and the preset with the user's
 * faults.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { createRunSaver } from '../../src/cli/dashboard/run-saver.js';
import { createMachine } from '../../src/protocols/machines.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { loadPreset } from '../../src/preset/load.js';
import { readRecording } from '../../src/recording/read.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import type { Installation } from '../../src/cli/basics/installation.js';
import type { SaveRequest } from '../../src/tui/state/state.js';
import { feedAt, presetPlace, press, stateAt, factsOf } from './scene.js';
import { saveInFolder } from '../../src/system/save-place.js';
import { recordedSession } from '../../src/recording/session.js';
import { readFirstRecords, savedRecordsPerTurn } from '../../src/tui/run-saver.js';
import type { RecordListener } from '../../src/schema/session.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-keep-'));
afterAll(() => rmSync(folder, { recursive: true }));

const installation = { presetsFolder: 'presets', savePlace: saveInFolder('.') } as Installation;
const kill = { type: 'kill', node: nodeId(1) } as const;
const feed = await feedAt('run3', 20_000, [{ atMs: 15_000, request: kill }]);
const records: readonly TraceRecord[] = [...feed.timeline.recordsUntil(feed.timeline.total)];
const run = {
  records,
  readAllRecords: async (take: (records: readonly TraceRecord[]) => unknown) => void take(records),
  userRequests: [
    { atMs: 15_000, request: kill },
    { atMs: 15_500, request: { type: 'next-decree' } as const },
  ],
  openedTarget: presetPlace('run3'),
  diagramPart: { extent: 'visible', fromMs: 10_000, toMs: 20_000 } as const,
  charts: { series: feed.traffic.series, atMs: 20_000 },
};

const keep = (what: SaveRequest['what'], file: string, changed: Partial<typeof run> = {}) =>
  createRunSaver(installation)({ what, file: join(folder, file) }, { ...run, ...changed });
const textOf = (file: string): string => readFileSync(join(folder, file), 'utf8');

describe('the run saver saves', () => {
  test('the whole recording, and never overwrites a file', async () => {
    expect(await keep('recording', 'a.ndjson')).toMatchObject({ isSaved: true });
    const read = await readRecording(join(folder, 'a.ndjson'));
    expect(read.ok && read.records).toEqual([...records, expect.objectContaining({ kind: 'end' })]);
    expect(await keep('recording', 'a.ndjson')).toMatchObject({
      isSaved: false,
      text: expect.stringContaining('already'),
    });
  });

  test.each([
    ['svg', /^<svg[\s\S]*<\/svg>\s*$/],
    ['chart', /^<svg[\s\S]*>✕ a1 killed<[\s\S]*<\/svg>\s*$/],
    ['csv', /^from \(s\),change,[\s\S]*\n[\d.]+,a1 killed,0,/],
    ['mermaid', /^(?:%%[\s\S]*)?sequenceDiagram/m],
    ['text', /p0[\s\S]*a1 is killed/],
  ] as const)('a figure as %s', async (format, what) => {
    expect(await keep(format, `figure.${format}`)).toMatchObject({ isSaved: true });
    expect(textOf(`figure.${format}`)).toMatch(what);
  });

  test('the run as a scenario that replays, including the crash', async () => {
    expect(await keep('scenario', 's.txt')).toMatchObject({ isSaved: true });
    const text = textOf('s.txt');
    expect(text).toContain('\ncrash a1\n');
    expect(replayScenario(text, createMachine)).toMatchObject({ ok: true, text });
  });

  test("the user's faults and requests as a preset that loads", async () => {
    expect(await keep('preset', 'p.yaml')).toMatchObject({
      isSaved: true,
      text: 'Saved 2 actions. Run the file with:',
      shellCommand: expect.stringMatching(/^paxos-tui \S+p\.yaml$/),
    });
    const loaded = await loadPreset(join(folder, 'p.yaml'), { presetsFolder: 'presets', overrides: [] });
    expect(loaded.ok && loaded.preset.events).toMatchObject([
      { atMs: 751, action: kill },
      { atMs: 777, action: { type: 'next-decree' } },
    ]);
  });

  test('a preset whose fault occurs at the same event, even if the node restarted later', async () => {
    const atMs = 3_000;
    const restart = { type: 'restart', node: nodeId(1), wipe: false } as const;
    const tried = await feedAt('run3', 9_000, [
      { atMs, request: kill },
      { atMs: 6_000, request: restart },
    ]);
    const done = [{ atMs, request: kill }];
    const before = [...tried.timeline.recordsUntil(tried.timeline.total)];
    expect(await keep('preset', 'moment.yaml', { records: before, userRequests: done })).toMatchObject({
      isSaved: true,
    });
    const loaded = await loadPreset(join(folder, 'moment.yaml'), { presetsFolder: 'presets', overrides: [] });
    if (!loaded.ok) return expect.fail(loaded.reason);
    const again: TraceRecord[] = [];
    runPreset({ preset: loaded.preset, seed: 7, createMachine, onRecord: (record) => void again.push(record) });
    const untilKilled = (all: readonly TraceRecord[]): readonly TraceRecord[] =>
      all.slice(
        1,
        all.findIndex((record) => record.kind === 'process' && record.event.type === 'ending'),
      );
    expect(untilKilled(again).length).toBeGreaterThan(20);
    expect(untilKilled(again)).toEqual(untilKilled(before));
  });

  test('a preset with the settings that were overridden for this run', async () => {
    const withLoss = createRunSaver(installation, () => ['loss=20%']);
    expect(await withLoss({ what: 'preset', file: join(folder, 'loss.yaml') }, run)).toMatchObject({ isSaved: true });
    expect(textOf('loss.yaml')).toMatch(/^loss: 20%$/m);
    expect(textOf('loss.yaml')).toContain('# ');
  });
});

describe('the run saver refuses', () => {
  test.each([
    ['preset', { userRequests: [] }, /nothing to save yet\. Propose a value, kill a node or cut a link/],
    ['recording', { records: [] }, /nothing to save yet/],
  ] as const)('a %s that would be empty', async (what, changed, reason) => {
    const { isSaved, text } = await keep(what, 'nothing', changed as Partial<typeof run>);
    expect([isSaved, text]).toEqual([false, expect.stringMatching(reason)]);
    expect(existsSync(join(folder, 'nothing'))).toBe(false);
  });
});

test(':export and W request a save, and m starts and pauses playback', () => {
  const facts = factsOf(feed);
  const typed = (text: string) => [':', ...[...text].map((key) => (key === ' ' ? 'space' : key)), 'enter'];
  const state = stateAt(80, 24);
  expect(press(state, facts, ...typed('export svg a b.svg')).commands).toEqual([
    { type: 'keep', saveRequest: { what: 'svg', file: 'a b.svg' } },
  ]);
  expect(press(state, facts, ...typed('export png')).commands).toEqual([]);
  expect(press(state, facts, 'W').commands).toEqual([{ type: 'keep', saveRequest: { what: 'recording', file: null } }]);
  const playing = press(state, { ...facts, kind: 'recorded' }, 'm');
  expect(playing).toMatchObject({ state: { atEvent: 1, playbackSpeed: 1 }, commands: [{ type: 'playback' }] });
  expect(press(playing.state, { ...facts, kind: 'recorded' }, '+', '+').state.playbackSpeed).toBe(4);
  expect(press(playing.state, { ...facts, kind: 'recorded' }, 'm').state).toMatchObject({
    atEvent: 1,
    playbackSpeed: null,
  });
  expect(press(playing.state, { ...facts, kind: 'recorded' }, '.').state).toMatchObject({ playbackSpeed: null });
});

test('a past that comes in one batch is saved over several turns of the event loop', async () => {
  const past = Array.from({ length: 3 * savedRecordsPerTurn }, () => records[1] as TraceRecord);
  const subscribe = (listener: RecordListener) => {
    listener(past);
    return () => {};
  };
  const seen: (number | 'turn')[] = [];
  await readFirstRecords({ ...recordedSession([]), subscribe }, 2 * savedRecordsPerTurn + 1, ({ length }) => {
    seen.push(length);
    setImmediate(() => seen.push('turn'));
  });
  expect(seen).toEqual([savedRecordsPerTurn, 'turn', savedRecordsPerTurn, 'turn', 1]);
});
