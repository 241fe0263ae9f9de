/**
 * Measures what the picture costs the built program, in a pseudo-terminal of 120x36: while messages move, on a frozen
 * screen, and after a decision. The figures are those of the dashboard's process, which also supervises the workers.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { print } from './figures.js';

const measuredMs = 8_000;
/** Lets the compiler and the garbage collector finish what the start left them. */
const settleMs = 4_000;
const frameEnd = '\u001b[?2026l';

export async function measurePicture(root: string): Promise<void> {
  if (!existsSync('/proc/self/schedstat')) {
    print('the picture is not measured: that needs the /proc of Linux');
    return;
  }
  const replicas = open(root, 'replicas');
  await replicas.shows('LEADER');
  replicas.press('b'); // Under load, some message is always on its way.
  await sleep(settleMs);
  const moving = await replicas.measure();
  report('messages move', moving, 15);
  print(`  aim: 15 frames a second: ${moving.framesPerSecond >= 15 ? 'met' : 'missed'}`);
  replicas.press('b');
  await sleep(settleMs);
  replicas.press('s');
  await sleep(settleMs);
  report('a frozen screen of replicas', await replicas.measure(), 2);
  await replicas.close();
  const run = open(root, 'run');
  await run.shows('known to all');
  await sleep(settleMs);
  report('a decided run', await run.measure(), 2);
  await run.close();
}

type Cost = { readonly percent: number; readonly framesPerSecond: number };

function report(name: string, { percent, framesPerSecond }: Cost, aimPercent: number): void {
  print(`${name}: ${framesPerSecond.toFixed(1)} frames a second, ${percent.toFixed(1)} % of a core`);
  print(`  aim: below ${aimPercent} %: ${percent < aimPercent ? 'met' : 'missed'}`);
}

function open(root: string, preset: string) {
  const pty: typeof import('@lydell/node-pty') = createRequire(join(root, 'package.json'))('@lydell/node-pty');
  const child = pty.spawn(process.execPath, [join(root, 'dist/main.js'), preset], { cols: 120, rows: 36 });
  const exited = new Promise<void>((resolve) => child.onExit(() => resolve()));
  let output = '';
  child.onData((data) => {
    output += data;
  });
  return {
    press: (keys: string): void => child.write(keys),
    async shows(text: string): Promise<void> {
      for (let waitedMs = 0; !output.includes(text); waitedMs += 100) {
        if (waitedMs > 60_000) throw new Error(`the screen of ${preset} never showed "${text}"`);
        await sleep(100);
      }
    },
    async measure(): Promise<Cost> {
      output = '';
      const before = cpuMsOf(child.pid);
      await sleep(measuredMs);
      const percent = (100 * (cpuMsOf(child.pid) - before)) / measuredMs;
      return { percent, framesPerSecond: (1_000 * (output.split(frameEnd).length - 1)) / measuredMs };
    },
    close(): Promise<void> {
      child.kill('SIGTERM');
      return exited;
    },
  };
}

/** The processor time of all threads of a process. */
const cpuMsOf = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`)
    .map((task) => Number.parseInt(readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'utf8'), 10) / 1e6)
    .reduce((sum, ms) => sum + ms, 0);
