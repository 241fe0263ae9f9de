/**
 * Compares the dashboard of this checkout with that of another, built one: `dashboard [CHECKOUT [PAIRS [SCENE
 * [LOAD...]]]]`. Each runs real clusters in a pseudo-terminal of 120x36. They take turns, so that a drift in the
 * machine's speed affects both. A SCENE is measured alone:
 * - `slow` is a load in slow motion, `loss` adds 30 % loss, and `charts` switches between the picture and the charts.
 * - `rest` is the CPU of all processes in a run that is idle, and `kill` the time until a card says "killed".
 * - `frames` is the dashboard's CPU at rest, its answer to a kill and a key from there, and the cost of the columns.
 * - `full` runs each LOAD of full-speed.ts once, and `memory` runs it for ten minutes, in this checkout only.
 * With `none` as CHECKOUT, nothing is compared.
 * The other figures are those of the dashboard's process, which also supervises the workers.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { median, percentile, print } from './figures.js';
import { cpuMsOf, familyOf, type MeasuredTerminal, openTerminal } from './measured-terminal.js';
import { compareAtFullSpeed, loads, watchMemory } from './full-speed.js';

const [root = '.', otherPath, pairsText = '3', onlyScene, ...loadNames] = process.argv.slice(2);
const measuredMs = 8_000;
/** Lets the compiler and the garbage collector finish what the start left them. */
const settleMs = 4_000;
const keysPerRun = 100;
const keysAtRest = 20;
const longRunEvents = 200_000;
const aims = {
  cpuRatio: 1,
  lossCpuRatio: 1.1,
  keyMs: 50,
  bytesRatio: 1 / 3,
  filterRatio: 2,
  restCpuRatio: 1.15,
  killMs: 200,
  restingScreenCpuRatio: 0.55,
  columnsCpuRatio: 1.1,
};

type Cost = { readonly percent: number; readonly framesPerSecond: number; readonly kBPerSecond: number };
type Run = { readonly loaded: Cost; readonly frozen: Cost; readonly decided: Cost; readonly keysMs: readonly number[] };

const scenes = [
  ['loaded', 'replicas under load, in slow motion'],
  ['frozen', 'a frozen screen of replicas'],
  ['decided', 'a decided run'],
] as const;

/** `settled` is on the screen once the preset's own requests are answered. */
const restingRuns = [
  { preset: 'run2', settled: / all (?:learners and clients )?know/, victim: 'a3' },
  { preset: 'replicas', settled: /│ delete A +│.*\n.*│ got ok/, victim: 'r2' },
] as const;
/** These never stop sending heartbeats. */
const heartbeatRuns = [
  restingRuns[1],
  { preset: 'multicast', settled: /prints lines? (?:\d+ to )?200:/, victim: 'a3' },
];
const restMs = { settling: 3_000, measured: 7_000 };
const killsPerRun = 5;

const singleScenes = new Map([
  ['loss', compareUnderLoss],
  ['charts', compareCharts],
  ['slow', compareInSlowMotion],
  ['rest', compareAtRest],
  ['kill', compareKills],
  ['frames', compareFrames],
  ['full', () => compareAtFullSpeed(root, other, loadNames)],
  ['memory', () => watchMemory(root, loadNames)],
]);

const other = otherPath === undefined || otherPath === 'none' ? null : resolve(process.env.INIT_CWD ?? '.', otherPath);
const problem = findProblem();
if (problem === null) await (singleScenes.get(onlyScene ?? '') ?? compare)();
else {
  print(problem);
  process.exitCode = 2;
}

function findProblem(): string | null {
  if (!existsSync('/proc/self/schedstat')) return 'this benchmark needs the /proc of Linux';
  if (other !== null && !existsSync(mainOf(other)))
    return `expected a built checkout, but ${mainOf(other)} is missing: run "npm ci" there`;
  if (onlyScene !== undefined && !singleScenes.has(onlyScene))
    return `expected one of ${[...singleScenes.keys()].join(', ')}, or nothing, found "${onlyScene}"`;
  const unknown = loadNames.find((name) => !loads.has(name));
  if (unknown !== undefined) return `expected one of the loads ${[...loads.keys()].join(', ')}, found "${unknown}"`;
  return /^[1-9]\d*$/.test(pairsText) ? null : `expected a number of pairs, such as 3, found "${pairsText}"`;
}

async function measurePairs<Figures>(measureOne: (checkout: string) => Promise<Figures>) {
  const [ours, theirs]: [Figures[], Figures[]] = [[], []];
  for (let pair = 0; pair < Number(pairsText); pair++) {
    if (other !== null && pair % 2 === 1) theirs.push(await measureOne(other));
    ours.push(await measureOne(root));
    if (other !== null && pair % 2 === 0) theirs.push(await measureOne(other));
  }
  const report = (what: string, unit: string, figureOf: (run: Figures) => number, ratioMax: number | null): void => {
    const text = (runs: readonly Figures[]): string => `${median(runs.map(figureOf)).toFixed(1)} ${unit}`;
    if (other === null) return void print(`  ${what}: ${text(ours)}`);
    const ratios = theirs.map((run, pair) => figureOf(ours[pair] ?? run) / figureOf(run));
    const spread = `${percentile(ratios, 0).toFixed(2)} to ${percentile(ratios, 100).toFixed(2)}`;
    const aim = ratioMax === null ? '' : `; aim ${ratioMax.toFixed(2)}: ${verdictOf(median(ratios) <= ratioMax)}`;
    print(`  ${what}: ${text(ours)}, the other ${text(theirs)}; ratio ${median(ratios).toFixed(2)} (${spread})${aim}`);
  };
  return { ours, theirs, report };
}

async function compareUnderLoss(): Promise<void> {
  const { report } = await measurePairs(async (checkout) => {
    const terminal = openTerminal(root, [mainOf(checkout), 'replicas', '--seed', '1'], { cols: 120, rows: 36 });
    await terminal.answerTo('', 'LEADER');
    await terminal.answerTo('L\u001530\r', 'loss 30');
    terminal.press('b');
    const picture = await costOf(terminal);
    await terminal.answerTo('2', '[2 Log]');
    const viewer = await costOf(terminal);
    await terminal.close();
    return { picture, viewer };
  });
  print('replicas under load, in slow motion, with 30 % loss');
  report('CPU with the picture', '% of a core', ({ picture }) => picture.percent, aims.lossCpuRatio);
  report('CPU with the log', '% of a core', ({ viewer }) => viewer.percent, aims.lossCpuRatio);
}

async function compareCharts(): Promise<void> {
  const { ours, report } = await measurePairs(async (checkout) => {
    const terminal = openTerminal(root, [mainOf(checkout), 'replicas', '--seed', '1'], { cols: 120, rows: 36 });
    await terminal.answerTo('', 'LEADER');
    terminal.press('b');
    const before = await costOf(terminal);
    if (checkout === root) await terminal.answerTo('6', 'longest pause');
    const charts = await costOf(terminal);
    terminal.press('0');
    const after = await costOf(terminal);
    await terminal.close();
    return { picture: (before.percent + after.percent) / 2, charts: charts.percent };
  });
  print('replicas under load, in slow motion');
  report('CPU with the picture', '% of a core', ({ picture }) => picture, aims.cpuRatio);
  const [percent, ratio] = [median(ours.map((run) => run.charts)), median(ours.map((run) => run.charts / run.picture))];
  print(
    `  CPU with the charts: ${percent.toFixed(1)} % of a core, ${ratio.toFixed(2)} of the picture's; aim 1: ${verdictOf(ratio <= 1)}`,
  );
}

/** Gets there at full speed, which saves most of the time. */
async function openAtRest(
  checkout: string,
  { preset, settled }: { readonly preset: string; readonly settled: RegExp },
): Promise<MeasuredTerminal> {
  const terminal = openTerminal(root, [mainOf(checkout), preset, '--seed', '1', '--pace', 'full'], {
    cols: 120,
    rows: 36,
  });
  await terminal.answerTo('', settled);
  return terminal;
}

async function compareAtRest(): Promise<void> {
  for (const run of restingRuns) {
    const { ours, report } = await measurePairs(async (checkout) => {
      const terminal = await openAtRest(checkout, run);
      const pids = familyOf(terminal.pid);
      const full = await restingPercentOf(pids);
      await terminal.answerTo(':pace normal\r', 'Pace normal.');
      const normal = await restingPercentOf(pids);
      await terminal.close();
      return { full, normal, processes: pids.length };
    });
    print(`${run.preset} at rest, all ${ours[0]?.processes} processes`);
    report('CPU at the default pace', '% of a core', ({ normal }) => normal, aims.restCpuRatio);
    report('CPU at full speed', '% of a core', ({ full }) => full, aims.restCpuRatio);
  }
}

/** The median second, since each process collects the garbage of its start at some moment of these. */
async function restingPercentOf(pids: readonly number[]): Promise<number> {
  const sample = () => ({ cpuMs: pids.reduce((sum, pid) => sum + cpuMsOf(pid), 0), atMs: performance.now() });
  await sleep(restMs.settling);
  const percents: number[] = [];
  while (percents.length < restMs.measured / 1_000) {
    const before = sample();
    await sleep(1_000);
    const after = sample();
    percents.push((100 * (after.cpuMs - before.cpuMs)) / (after.atMs - before.atMs));
  }
  return median(percents);
}

async function compareKills(): Promise<void> {
  for (const run of restingRuns) {
    const { ours, report } = await measurePairs(async (checkout) => {
      const terminal = await openAtRest(checkout, run);
      await terminal.answerTo(':pace normal\r', 'Pace normal.');
      const killsMs = await killLatenciesMs(terminal, run.victim);
      await terminal.close();
      return killsMs;
    });
    print(`${run.preset} at the default pace, from a kill to the observed state on its card`);
    report('median', 'ms', median, null);
    const worstMs = percentile(ours.flat(), 100);
    print(`  worst: ${worstMs.toFixed(1)} ms; aim ${aims.killMs} ms: ${verdictOf(worstMs <= aims.killMs)}`);
  }
}

async function killLatenciesMs(terminal: MeasuredTerminal, victim: string): Promise<readonly number[]> {
  const killsMs: number[] = [];
  while (killsMs.length < killsPerRun) {
    await sleep(1_000);
    killsMs.push(await terminal.killLatencyMs(victim));
    await terminal.answerTo('', /2 of 3 \w+ up/);
    await terminal.answerTo(`:restart ${victim}\r`, /3 of 3 \w+ up/);
  }
  return killsMs;
}

async function compareFrames(): Promise<void> {
  for (const run of heartbeatRuns) {
    const { report } = await measurePairs(async (checkout) => {
      const terminal = await openAtRest(checkout, run);
      await terminal.answerTo(':pace normal\r', 'Pace normal.');
      const percent = await restingPercentOf([terminal.pid]);
      const keysMs = await terminal.keyLatenciesMs(keysAtRest);
      const killsMs = await killLatenciesMs(terminal, run.victim);
      await terminal.close();
      return { percent, keysMs, killsMs };
    });
    print(`${run.preset} at rest, at the default pace`);
    report('CPU', '% of a core', ({ percent }) => percent, aims.restingScreenCpuRatio);
    report('from a kill to its card', 'ms', ({ killsMs }) => median(killsMs), 1);
    report('from a key to its frame', 'ms', ({ keysMs }) => median(keysMs), 1);
  }
  await reportColumns();
}

/** The log and the columns take turns in one run of this checkout. */
async function reportColumns(): Promise<void> {
  const terminal = await openAtRest(root, restingRuns[1]);
  const percentWith = async (key: string, title: RegExp): Promise<number> => {
    await terminal.answerTo('0', '[0 Cluster]');
    await terminal.answerTo(key, title);
    return (await costOf(terminal, 1_000)).percent;
  };
  const ofLog = () => percentWith('2', /\[2 Log\]/);
  const ofColumns = () => percentWith('O', /\[O Columns/);
  terminal.press('b');
  await sleep(settleMs);
  const pairs: { readonly log: number; readonly columns: number }[] = [];
  while (pairs.length < Number(pairsText)) {
    if (pairs.length % 2 === 0) pairs.push({ log: await ofLog(), columns: await ofColumns() });
    else pairs.push({ columns: await ofColumns(), log: await ofLog() });
  }
  await terminal.close();
  const text = (view: 'log' | 'columns'): string => `${median(pairs.map((pair) => pair[view])).toFixed(1)} % of a core`;
  const ratio = median(pairs.map(({ log, columns }) => columns / log));
  const aim = `aim ${aims.columnsCpuRatio}: ${verdictOf(ratio <= aims.columnsCpuRatio)}`;
  print('replicas under load, at full speed');
  print(`  CPU with the columns: ${text('columns')}, with the log ${text('log')}; ratio ${ratio.toFixed(2)}; ${aim}`);
}

async function compare(): Promise<void> {
  await compareInSlowMotion();
  await compareAtRest();
  await compareKills();
  await reportFilter();
  await compareAtFullSpeed(root, other, []);
  if (other === null) print('For the ratios, name another built checkout: npm run bench -- dashboard CHECKOUT');
}

async function compareInSlowMotion(): Promise<void> {
  const { ours, theirs, report } = await measurePairs(measure);
  for (const [scene, name] of scenes) {
    print(name);
    report('CPU', '% of a core', (run) => run[scene].percent, aims.cpuRatio);
    if (scene !== 'loaded') continue;
    report('output', 'kB a second', (run) => run.loaded.kBPerSecond, aims.bytesRatio);
    report('frames', 'a second', (run) => run.loaded.framesPerSecond, null);
    const keyMs = (runs: readonly Run[]): number =>
      percentile(
        runs.flatMap(({ keysMs }) => keysMs),
        99,
      );
    const theirText = other === null ? '' : `, the other ${keyMs(theirs).toFixed(1)} ms`;
    const aim = `aim ${aims.keyMs} ms: ${verdictOf(keyMs(ours) <= aims.keyMs)}`;
    print(`  from a key to the redraw, p99: ${keyMs(ours).toFixed(1)} ms${theirText}; ${aim}`);
  }
}

/**
 * Compares the keys of a filter, each of which searches the list again, with other keys in one long run under load.
 */
async function reportFilter(): Promise<void> {
  const args = [mainOf(root), 'replicas', '--seed', '1', '--pace', 'full'];
  const terminal = openTerminal(root, args, { cols: 120, rows: 36 });
  await terminal.answerTo('', 'LEADER');
  terminal.press('b');
  for (let events = 0; events < longRunEvents;) {
    await sleep(settleMs);
    await terminal.answerTo('s', '(E: go to');
    events = Number(/event \d+ of (\d+)/.exec(terminal.screen())?.[1] ?? 0);
    terminal.press('E');
  }
  await terminal.answerTo(':pace normal\r', '20x slow motion');
  await sleep(settleMs);
  const otherMs = await terminal.keyLatenciesMs(keysPerRun);
  print(`from a key to the redraw, after ${longRunEvents.toLocaleString('en')} events`);
  for (const [key, list] of [
    ['2', 'log'],
    ['3', 'messages'],
  ] as const) {
    const filterMs: number[] = [];
    while (filterMs.length < keysPerRun) {
      await terminal.answerTo(`${key}f`, 'Filter:');
      filterMs.push(...(await terminal.typingLatenciesMs('filter: ', `k${filterMs.length}|no-such`)));
      await terminal.answerTo('\u001b', '? help');
    }
    for (const share of [50, 99]) {
      const [typed, usual] = [percentile(filterMs, share), percentile(otherMs, share)];
      const aim = `aim ${aims.filterRatio}: ${verdictOf(typed <= aims.filterRatio * usual)}`;
      const ratio = `ratio ${(typed / usual).toFixed(2)}; ${aim}`;
      print(`  filtering the ${list}, p${share}: ${typed.toFixed(1)} ms, other keys ${usual.toFixed(1)} ms; ${ratio}`);
    }
  }
  await terminal.close();
}

async function measure(checkout: string): Promise<Run> {
  const open = (preset: string): MeasuredTerminal =>
    openTerminal(root, [mainOf(checkout), preset, '--seed', '1'], { cols: 120, rows: 36 });
  const replicas = open('replicas');
  await replicas.answerTo('', 'LEADER');
  replicas.press('b'); // Under load, some message is always on its way.
  const loaded = await costOf(replicas);
  const keysMs = await replicas.keyLatenciesMs(keysPerRun);
  replicas.press('b');
  await sleep(settleMs);
  replicas.press('s');
  const frozen = await costOf(replicas);
  await replicas.close();
  const run = open('run');
  await run.answerTo('', 'learners and clients');
  const decided = await costOf(run);
  await run.close();
  return { loaded, frozen, decided, keysMs };
}

async function costOf({ pid, written }: MeasuredTerminal, afterMs = settleMs): Promise<Cost> {
  await sleep(afterMs);
  const before = { ...written, cpuMs: cpuMsOf(pid), atMs: performance.now() };
  await sleep(measuredMs);
  const ms = performance.now() - before.atMs;
  return {
    percent: (100 * (cpuMsOf(pid) - before.cpuMs)) / ms,
    framesPerSecond: (1_000 * (written.frames - before.frames)) / ms,
    kBPerSecond: (written.bytes - before.bytes) / ms,
  };
}

function mainOf(checkout: string): string {
  return join(checkout, 'dist/main.js');
}

function verdictOf(isMet: boolean): string {
  return isMet ? 'met' : 'missed';
}
