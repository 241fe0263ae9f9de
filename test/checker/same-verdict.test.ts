/** Every way to run and to judge gives the verdict that `check` gives on the recording. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import type { Verdict } from '../../src/checker/verdict/verdict.js';
import type { RunOptions } from '../../src/cli/basics/run-options.js';
import type { CheckReport } from '../../src/cli/output/check-report.js';
import { exitCodeOf } from '../../src/cli/output/verdict-lines.js';
import { watchSession } from '../../src/cli/output/watch.js';
import { checkRecording } from '../../src/cli/recordings/check.js';
import { simulate } from '../../src/library.js';
import { runStoryOf } from '../../src/page/run-story.js';
import { type BugName, isLogBug } from '../../src/paxos/bugs.js';
import { createMachine } from '../../src/protocols/machines.js';
import { recordedSession } from '../../src/recording/session.js';
import type { Preset } from '../../src/schema/preset.js';
import { recordingLine } from '../../src/schema/released-names.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { allBrokenVersions, withBugs } from '../../src/sim/gallery/broken-versions.js';
import { type RunMode, runPreset, seedRunners } from '../../src/sim/seeds/run-seed.js';
import { runSeed } from '../../src/sim/seeds/seeds.js';
import { feedOptionsByKind, RecordFeed } from '../../src/timeline/feed.js';
import { presetChanged, presetNamed } from '../sim/judged.js';
import { isLong, testSeeds } from '../seeds.js';
import { isBroadcastBug } from '../sim/gallery/exhibit-preset.js';

const folder = mkdtempSync(join(tmpdir(), 'same-verdict-'));
const file = join(folder, 'run.ndjson');
afterAll(() => rmSync(folder, { recursive: true }));

const options = { json: true, set: [], logLevel: 'info' } as unknown as RunOptions;
const exitCodeByState = { holds: 0, violated: 1, unknown: 4 };

type Summary = { readonly state: Verdict['state']; readonly violated: readonly string[] };

const summaryOf = ({ state, violations }: Verdict): Summary => ({
  state,
  violated: [...new Set(violations.map(({ property }) => property))].sort(),
});

async function checkFile(): Promise<Summary> {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  // On a busy machine, the reading takes long enough to show its progress.
  const progress = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  try {
    const code = await checkRecording(file, options);
    const { state, properties, trace, cutShort }: CheckReport = JSON.parse(String(write.mock.calls.at(-1)?.[0]));
    expect(code).toBe(trace === 'counters' && !cutShort ? 0 : exitCodeByState[state]);
    return { state, violated: properties.flatMap((each) => (each.state === 'violated' ? each.property : [])).sort() };
  } finally {
    write.mockRestore();
    progress.mockRestore();
  }
}

/** Expects that `check`, the log without a dashboard, the dashboard and the page all come to `wanted`. */
async function expectEverywhere(records: readonly TraceRecord[], wanted: Summary): Promise<void> {
  writeFileSync(file, records.map((record) => `${recordingLine(record)}\n`).join(''));
  const session = recordedSession(records);
  const quiet = { isCutShort: false, isSilent: true };
  const feed = new RecordFeed(() => {}, expect.unreachable as () => void, feedOptionsByKind.recorded);
  const delivered: TraceRecord[] = [];
  session.subscribe((batch) => void delivered.push(...batch));
  void feed.addRecords(delivered);
  expect({
    check: await checkFile(),
    headless: summaryOf(watchSession(session, options, quiet, () => {}).finish()),
    dashboard: summaryOf(feed.finish()),
    page: summaryOf(runStoryOf(delivered).verdict),
  }).toEqual({ check: wanted, headless: wanted, dashboard: wanted, page: wanted });
}

async function judgeEveryWay(preset: Preset, mode: RunMode, seed: number): Promise<Summary> {
  const records: TraceRecord[] = [];
  const run = { preset, seed, createMachine };
  const summary = summaryOf(seedRunners[mode]({ ...run, onRecord: (record) => records.push(record) }).verdict);
  await expectEverywhere(records, summary);
  if (mode === 'plain') return summary;
  const [failure] = runSeed(run, 'none', mode).failures;
  expect(failure === undefined ? { state: 'holds', violated: [] } : summaryOf(failure.trial.verdict)).toEqual(summary);
  return summary;
}

const presetNameOf = (bug: BugName): string =>
  isBroadcastBug(bug) ? 'multicast' : isLogBug(bug) ? 'replicas' : 'duel';

test.each<readonly [BugName, RunMode, seed: number]>([
  ['skips-prepare', 'plain', 1],
  ['skips-prepare', 'swarm', 1],
  ['remembers-last-sequence', 'strokes', 3],
  ['reuses-round-of-unseated', 'strokes', 3],
])('%s, %s, seed %i is violated', { tags: 'slow' }, async (bug, mode, seed) => {
  const preset = withBugs(await presetNamed(presetNameOf(bug)), [bug]);
  let state = 'holds';
  for (let tried = seed; tried < seed + 30 && state !== 'violated'; tried++)
    ({ state } = await judgeEveryWay(preset, mode, tried));
  expect(state).toBe('violated');
});

test('a walk of correct code that founds a second cluster holds', { tags: 'slow' }, async () => {
  const preset = await presetNamed('multicast');
  const walk = (seed: number) => seedRunners.strokes({ preset, seed, createMachine, onRecord: () => {} });
  let seed = 1;
  while (seed < 100 && walk(seed).verdict.limits === undefined) seed++;
  expect(seed).toBeLessThan(100);
  expect((await judgeEveryWay(preset, 'strokes', seed)).state).toBe('holds');
});

test('a simulation that reaches its limit of events is unknown', async () => {
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  const preset = await presetNamed('replicas');
  const { verdict, outcome } = runPreset({ preset, seed: 1, createMachine, onRecord, eventsMax: 40 });
  expect(exitCodeOf(verdict, { expectation: outcome, stuck: null })).toBe(4);
  await expectEverywhere(records, { state: 'unknown', violated: [] });
});

test('a recording without its end, or without any step, is unknown', { tags: 'slow' }, async () => {
  const records: TraceRecord[] = [];
  runPreset({ preset: await presetNamed('duel'), seed: 1, createMachine, onRecord: (record) => records.push(record) });
  await expectEverywhere(records.slice(0, -1), { state: 'unknown', violated: [] });
  const ofSupervisor = records.filter(({ node }) => node === null);
  await expectEverywhere(ofSupervisor, { state: 'unknown', violated: [] });
});

test('a run that records only statistics is unknown, but exits 0 unless it is cut off', async () => {
  const preset = await presetChanged('replicas', ['trace=counters']);
  expect((await judgeEveryWay(preset, 'plain', 1)).state).toBe('unknown');
  const exitCodeAfter = (eventsMax: number): number => {
    const { verdict, outcome } = runPreset({ preset, seed: 1, createMachine, onRecord: () => {}, eventsMax });
    return exitCodeOf(verdict, { expectation: { ...outcome, state: 'held' }, stuck: null });
  };
  expect([10_000, 40].map(exitCodeAfter)).toEqual([0, 4]);
});

test.each([
  [{ preset: 'duel' }, true],
  [{ preset: { nodes: { replicas: 3 }, trace: 'counters' } }, false],
])('the library agrees on %j', async (wanted, holds) => {
  const run = simulate(wanted);
  run.save(file);
  expect([run.verdict.holds, (await checkFile()).state === 'holds']).toEqual([holds, holds]);
});

test.each(isLong ? allBrokenVersions.map(({ name }) => name) : [])('%s, in every mode', async (bug) => {
  const name = presetNameOf(bug);
  const preset = withBugs(await presetNamed(name), [bug]);
  for (const mode of name === 'duel' ? (['plain', 'swarm'] as const) : (['plain', 'swarm', 'strokes'] as const))
    for (const seed of testSeeds(5)) await judgeEveryWay(preset, mode, seed);
});
