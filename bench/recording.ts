/**
 * Measures `check` on a long recording: megabytes per second of CPU time, peak memory, and the time until its first
 * output in a terminal. The baseline is a bare process that reads the same lines and parses their JSON. Then measures
 * the dashboard: the time until it shows the run, and the cost of reading all of it. The recording is a simulation of
 * thirty clients and three replicas. The argument is its size in MB: `-- recording 1000` writes 1 GB.
 * Last, compares the cost of an answer with few and with many requests in flight.
 */
import { formatThousands } from '../src/views/words/words.js';
import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodes } from '../src/cli/basics/exit-codes.js';
import { createMachine } from '../src/protocols/machines.js';
import { loadPreset } from '../src/preset/load.js';
import type { Preset } from '../src/schema/preset.js';
import { recordingLine } from '../src/schema/released-names.js';
import { createWorld, loopbackPace } from '../src/sim/world/world.js';
import { defaultLoad } from '../src/faults/grammar/load-command.js';
import { median, print } from './figures.js';
import { openTerminal } from './measured-terminal.js';

const root = process.argv[2] ?? '.';
const megabytes = Number(process.argv[3] ?? 100);
const rounds = megabytes > 300 ? 1 : 5;
const aim = { megabytesASecond: 15, memory: 300, firstWordMs: 1_000, crowdedRatio: 3 };
/** Messages per client: just enough to fill the recording. More would bloat its first line, which lists them all. */
const times = megabytes * 10 + 100;

async function presetNamed(name: string): Promise<Preset> {
  const loaded = await loadPreset(name, { presetsFolder: join(root, 'presets'), overrides: [] });
  if (!loaded.ok) throw new Error(loaded.reason);
  return loaded.preset;
}

async function presetOfMany(): Promise<Preset> {
  const preset = await presetNamed('stress');
  const lanes = (client: number): string[][] => [
    Array.from({ length: times }, (_, number) => `message ${number} of client ${client}`),
  ];
  const clients = preset.clients.map((each) => ({
    ...each,
    workload: { type: 'lanes', lanes: lanes(each.node), pauseMinMs: 0, pauseMaxMs: 200 } as const,
  }));
  return { ...preset, clients };
}

type Written = { readonly bytes: number; readonly answers: number };

/** Writes a recording. Returns its size, and a whole second in its middle. */
function record(
  file: string,
  preset: Preset,
  isEnough: (written: Written) => boolean,
): Written & { readonly middleSecond: number } {
  const output = openSync(file, 'w');
  let [bytes, answers, lastMs, lines] = [0, 0, 0, [] as string[]];
  const flush = (): void => {
    bytes += writeSync(output, lines.join(''));
    lines = [];
  };
  const world = createWorld({
    preset,
    seed: 1,
    createMachine,
    pace: loopbackPace,
    onRecord: (told) => {
      lastMs = told.atMs;
      if (told.kind === 'step') answers += told.effects.filter(({ type }) => type === 'respond').length;
      lines.push(`${recordingLine(told)}\n`);
      if (lines.length === 1_000) flush();
    },
  });
  while (!isEnough({ bytes, answers })) if (!world.advance()) throw new Error('the clients ran out of messages');
  flush();
  closeSync(output);
  return { bytes, answers, middleSecond: Math.floor(lastMs / 2_000) };
}

type Usage = { readonly seconds: number; readonly memory: number };

const tells = ['--require', join(root, 'bench', 'usage.cjs')];

function usageOf(args: readonly string[]): Usage {
  const { stderr, status } = spawnSync(process.execPath, [...tells, ...args], { stdio: ['ignore', 'ignore', 'pipe'] });
  // A refused recording is handled quickly, and would look like a very good result.
  if (status === exitCodes.badInput) throw new Error(`the recording was refused: ${stderr}`);
  return usageIn(stderr.toString());
}

function usageIn(output: string): Usage {
  const [, seconds, memory] = /usage ([\d.]+) s (\d+) MB\s*$/.exec(output) ?? [];
  if (seconds === undefined) throw new Error(`the process did not report its usage: ${output.slice(-500)}`);
  return { seconds: Number(seconds), memory: Number(memory) };
}

const bareProgram = `
  const input = require('node:fs').createReadStream(process.argv[1]);
  const lines = require('node:readline').createInterface({ input });
  lines.on('line', (line) => { JSON.parse(line); });`;

/** Runs Node in a terminal. Returns the ms until its output contains `mark`, or until it exits if `mark` is null. */
function timeInTerminal(args: readonly string[], mark: string | null): Promise<number> {
  const pty: typeof import('@lydell/node-pty') = createRequire(join(root, 'package.json'))('@lydell/node-pty');
  return new Promise((resolve) => {
    const startedAt = performance.now();
    const child = pty.spawn(process.execPath, [...args], { cols: 120, rows: 36 });
    let shownAt: number | null = null;
    child.onData((data) => {
      if (mark === null || shownAt !== null || !data.includes(mark)) return;
      shownAt = performance.now();
      child.kill();
    });
    child.onExit(() => resolve((shownAt ?? performance.now()) - startedAt));
  });
}

const readingMaxMs = 3_600_000;

/** Replays the whole file in the dashboard, jumps to this second, and quits. */
async function replayed(
  file: string,
  second: number,
): Promise<Usage & { readonly shownMs: number; readonly jumpMs: number }> {
  const startedAt = performance.now();
  const args = [...tells, join(root, 'dist', 'main.js'), 'replay', file];
  const terminal = openTerminal(root, args, { cols: 120, rows: 36 });
  await terminal.answerTo('', 'Thirty clients');
  const shownMs = performance.now() - startedAt;
  await terminal.answerTo('', 'the recording is cut short', readingMaxMs);
  const jumpMs = await terminal.answerTo(`:time ${second}s\r`, 'E: go to');
  terminal.press('q');
  return { ...usageIn(await terminal.finalScreen()), shownMs, jumpMs };
}

/** Returns the microseconds of CPU that `check` needs for one answer of `replicas` under `:load OUTSTANDING`. */
async function costOfAnswer(file: string, outstanding: number): Promise<number> {
  const preset = await presetNamed('replicas');
  const clients = preset.clients.map((each) => ({ ...each, workload: { ...defaultLoad, outstanding } }));
  const { answers } = record(file, { ...preset, clients }, (written) => written.answers >= 20_000);
  const seconds = Array.from({ length: 3 }, () => usageOf([join(root, 'dist', 'main.js'), 'check', file]).seconds);
  return (median(seconds) * 1e6) / answers;
}

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-bench-'));
try {
  const file = join(folder, 'long.ndjson');
  const { bytes, middleSecond } = record(file, await presetOfMany(), (written) => written.bytes >= megabytes * 1e6);
  const [ours, bare]: [Usage[], Usage[]] = [[], []];
  const [words, starts]: [number[], number[]] = [[], []];
  for (let round = 0; round < rounds; round++) {
    ours.push(usageOf([join(root, 'dist', 'main.js'), 'check', file]));
    bare.push(usageOf(['-e', bareProgram, file]));
    words.push(await timeInTerminal([join(root, 'dist', 'main.js'), 'check', file], 'MB read'));
    starts.push(await timeInTerminal(['-e', '0'], null));
  }
  const rateOf = (usages: readonly Usage[]): number => bytes / 1e6 / median(usages.map(({ seconds }) => seconds));
  const memoryOf = (usages: readonly Usage[]): number => median(usages.map(({ memory }) => memory));
  const told = (usages: readonly Usage[]): string =>
    `${rateOf(usages).toFixed(1)} MB a second of processor time, ${memoryOf(usages)} MB of memory`;
  print(
    `check of ${formatThousands(Math.round(bytes / 1e6))} MB: ${told(ours)} (aims ` +
      `${aim.megabytesASecond} and ${aim.memory})`,
  );
  const window = ['export', file, '--as', 'text', '--from', `${middleSecond}s`, '--to', `${middleSecond}.1s`];
  const [replay, drawn] = [['replay', file, '--headless'], window].map((words) =>
    usageOf([join(root, 'dist', 'main.js'), ...words]),
  );
  print(`memory of replay --headless ${replay?.memory} MB, of a window by export ${drawn?.memory} MB`);
  const { seconds, memory, shownMs, jumpMs } = await replayed(file, middleSecond);
  print(
    `replay in the dashboard: the run is on the screen after ${shownMs.toFixed(0)} ms (aim ${aim.firstWordMs}); ` +
      `${memory} MB of memory at most (aim ${aim.memory}), ${(bytes / 1e6 / seconds).toFixed(1)} MB a second of ` +
      `processor time; a jump takes ${jumpMs.toFixed(0)} ms`,
  );
  print(`reading and parsing the same lines alone: ${told(bare)}; ratio ${(rateOf(bare) / rateOf(ours)).toFixed(1)}`);
  print(
    `first output on a terminal after ${median(words).toFixed(0)} ms (aim ${aim.firstWordMs}); a bare start of Node ` +
      `${median(starts).toFixed(0)} ms; ratio ${(median(words) / median(starts)).toFixed(1)}; medians of ${rounds}`,
  );
  const [few, many] = [await costOfAnswer(file, 16), await costOfAnswer(file, 1_000)];
  print(
    `check of one answer: ${many.toFixed(0)} µs of processor time with 1,000 requests in flight from each client, ` +
      `${few.toFixed(0)} µs with 16; ratio ${(many / few).toFixed(2)} (aim ${aim.crowdedRatio})`,
  );
} finally {
  rmSync(folder, { recursive: true });
}
