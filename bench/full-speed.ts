/** The scenes of `dashboard` in which real processes run at full speed, faster than the screen can follow. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { linkSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { percentile, print } from './figures.js';
import { cpuMsOf, type MeasuredTerminal, openTerminal, residentMBOf } from './measured-terminal.js';
import { readLoad } from './recorded-load.js';

type Load = {
  readonly args: readonly string[];
  /** The load begins when the screen shows this text. */
  readonly readyText: string;
  /** The requests that each client keeps in flight; absent if the run brings its own load. */
  readonly outstanding?: number;
  readonly victim: string;
  readonly busyProcesses?: number;
  /** Set if the load ends within seconds, so that all is measured at once. */
  readonly isShort?: true;
};

const replicas = { args: ['replicas'], readyText: 'slot 3', outstanding: 16, victim: 'r2' };

export const loads = new Map<string, Load>([
  ['b', replicas],
  ['f=3', { ...replicas, args: ['replicas', '--set', 'f=3'] }],
  ['load-1000', { ...replicas, outstanding: 1_000 }],
  ['multicast-10k', { args: ['multicast-10k'], readyText: 'LEADER', victim: 'a3', isShort: true }],
  ['ping-pong', { args: ['bench/ping-pong.mjs'], readyText: 'receives ping', victim: 'n1' }],
  ['busy', { ...replicas, busyProcesses: 4 }],
]);

const warmUpMs = 8_000;
const measuredMs = 15_000;
/** A dashboard that takes longer to answer is ended, and its remaining figures are missing. */
const patienceMs = 15_000;

const figureNames = {
  ageMs: 'age of the newest checked record, worst (ms; aim: ratio 1)',
  usualKeyMs: 'from a key to its frame, p50 (ms; aim: ratio 1)',
  keyMs: 'from a key to its frame, p99 (ms; aim: ratio 1)',
  killMs: 'from a kill to the observed state on its card (ms; aim 1,000)',
  quitMs: 'from quitting to the shell (ms; aim: ratio 1)',
  cpuUs: 'CPU for each record (µs; aim: ratio 0.75 under b)',
  peakMB: 'resident memory of the dashboard, peak (MB; aim: ratio 1)',
};
const answerNames = {
  perSecond: 'answers in a second of running time (aim: ratio 0.8 to 1.2)',
  medianWaitMs: 'median wait (ms; aim: ratio 0.8 to 1.2)',
  perRealSecond: 'answers in a real second',
};

type Figures = { [Name in keyof typeof figureNames | keyof typeof answerNames]?: number };
type Setup = { readonly root: string; readonly checkout: string; readonly load: Load };
/** The number of the newest event that the screen had at this date. */
type Sample = { readonly date: number; readonly event: number };

export async function compareAtFullSpeed(root: string, other: string | null, names: readonly string[]): Promise<void> {
  for (const [name, load] of loads) {
    if (names.length > 0 && !names.includes(name)) continue;
    const busy = Array.from({ length: load.busyProcesses ?? 0 }, () => spawn(process.execPath, ['-e', 'for (;;);']));
    try {
      print(
        `${name}, at full speed${busy.length > 0 ? `, beside ${busy.length} busy processes (aims in ms double)` : ''}`,
      );
      const setup = { root, checkout: root, load };
      const ours = await withRecording((path) => measure(setup, path));
      if (load.outstanding !== undefined)
        report(answerNames, ours, { headless: await withRecording((path) => measureHeadless(setup, path)) });
      const theirs =
        other === null ? null : await withRecording((path) => measure({ root, checkout: other, load }, path));
      report(figureNames, ours, theirs === null ? {} : { 'the other': theirs });
    } finally {
      for (const each of busy) each.kill();
    }
  }
}

export async function watchMemory(root: string, names: readonly string[]): Promise<void> {
  for (const [name, load] of loads) {
    if (!(names.length > 0 ? names : ['b', 'load-1000']).includes(name)) continue;
    const terminal = await startLoad({ root, checkout: root, load });
    const leaderText = (): string => /(\S+) [━─]+ LEADER/.exec(terminal.screen())?.[1] ?? 'none';
    print(`${name}, at full speed; the leader's ballot is ${leaderText()}`);
    for (let minute = 1; minute <= 10; minute++) {
      let peakMB = 0;
      for (let second = 0; second < 60; second++) {
        await sleep(1_000);
        peakMB = Math.max(peakMB, residentMBOf(terminal.pid, 'VmRSS'));
      }
      const firstRow = terminal.screen().split('\n')[0]?.replace(/ +/g, ' ');
      print(`  minute ${minute}: at most ${peakMB.toFixed(0)} MB; ballot ${leaderText()};${firstRow}`);
    }
    print('  aims: below 600 MB, minute ten within 10 % of minute five, one ballot, SAFE');
    await terminal.close();
  }
}

function report(names: Record<string, string>, ours: Figures, peers: Record<string, Figures>): void {
  const text = (figure: number | undefined): string => figure?.toFixed(0) ?? `no answer in ${patienceMs / 1_000} s`;
  for (const name of Object.keys(names) as (keyof Figures)[]) {
    const comparisons = Object.entries(peers).map(([peer, figures]) => {
      const ratio = Number(ours[name]) / Number(figures[name]);
      return `, ${peer} ${text(figures[name])}${Number.isNaN(ratio) ? '' : `; ratio ${ratio.toFixed(2)}`}`;
    });
    print(`  ${names[name]}: ${text(ours[name])}${comparisons.join('')}`);
  }
}

async function withRecording(run: (path: string) => Promise<Figures>): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-full-'));
  try {
    return await run(join(folder, 'run.ndjson'));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function startLoad({ root, checkout, load }: Setup): Promise<MeasuredTerminal> {
  const args = [join(checkout, 'dist/main.js'), ...load.args, '--seed', '1', '--pace', 'full'];
  const terminal = openTerminal(root, args, { cols: 120, rows: 36 });
  await terminal.answerTo('', load.readyText);
  if (load.outstanding !== undefined) await terminal.answerTo(`:load ${load.outstanding}\r`, 'Load started');
  return terminal;
}

async function measure(setup: Setup, path: string): Promise<Figures> {
  const { victim, isShort } = setup.load;
  const terminal = await startLoad(setup);
  linkRecording(terminal.pid, path);
  const figures: Figures = {};
  const samples: Sample[] = [];
  const takeSample = async (): Promise<number> => {
    await terminal.answerTo('s', '(E: go to', patienceMs);
    const event = Number(/event (\d+) of/.exec(terminal.screen())?.[1]);
    samples.push({ date: Date.now(), event });
    await terminal.answerTo('E', ' up · ', patienceMs);
    return event;
  };
  try {
    await sleep(isShort ? 0 : warmUpMs);
    const firstEvent = await takeSample();
    const cpuBeforeMs = cpuMsOf(terminal.pid);
    await sleep(isShort ? 1_000 : measuredMs);
    const cpuMs = cpuMsOf(terminal.pid) - cpuBeforeMs;
    figures.cpuUs = (1_000 * cpuMs) / ((await takeSample()) - firstEvent);
    const keysMs: number[] = [];
    const keysUntil = Date.now() + 2 * patienceMs;
    while (keysMs.length < (isShort ? 10 : 100) && Date.now() < keysUntil) {
      keysMs.push(...(await terminal.keyLatenciesMs(10, patienceMs)));
      figures.usualKeyMs = percentile(keysMs, 50);
      figures.keyMs = percentile(keysMs, 99);
      await takeSample();
    }
    figures.killMs = await terminal.killLatencyMs(victim, patienceMs);
    figures.peakMB = residentMBOf(terminal.pid, 'VmHWM');
    const quitAtMs = performance.now();
    terminal.press('qy');
    const left = await Promise.race([terminal.finalScreen(), sleep(patienceMs, null, { ref: false })]);
    if (left !== null) figures.quitMs = performance.now() - quitAtMs;
  } catch (error) {
    // Another checkout may freeze, and the report says so.
    if (setup.checkout === setup.root) throw error;
  } finally {
    await terminal.close('SIGKILL');
  }
  const [first, second] = samples;
  if (first === undefined) return figures;
  const recorded = await readLoad(path);
  figures.ageMs = Math.max(...samples.map(({ date, event }) => date - recorded.dateOfEvent(event)));
  if (second === undefined || setup.load.outstanding === undefined) return figures;
  return { ...figures, ...recorded.answersBetween(first.date, second.date) };
}

/** With a second name, the recording outlives a dashboard that has to be killed. */
function linkRecording(pid: number, path: string): void {
  const files = readdirSync(`/proc/${pid}/fd`).map((each) => readlinkSync(`/proc/${pid}/fd/${each}`));
  linkSync(files.find((file) => file.endsWith('trace.ndjson')) ?? '', path);
}

async function measureHeadless({ root, load }: Setup, path: string): Promise<Figures> {
  const workload = `{operations: 1000000, outstanding: ${load.outstanding}, bytes: 64, reads: 20%}`;
  const clients = `clients=[{count: 2, load: ${workload}}]`;
  const args = [...load.args, '--headless', '--set', clients, '--set', 'expect.within=10m', '--record', path];
  // Linux shares the cores among sessions, and a dashboard has one of its own too.
  const child = spawn(process.execPath, [join(root, 'dist/main.js'), ...args], { stdio: 'ignore', detached: true });
  const exited = once(child, 'exit');
  await sleep(warmUpMs);
  const from = Date.now();
  await sleep(measuredMs);
  const to = Date.now();
  await sleep(1_000);
  child.kill('SIGINT');
  await exited;
  return (await readLoad(path)).answersBetween(from, to);
}
