/**
 * Measures the dashboard at 10,000 trace records per second, in a pseudo-terminal of 120x40: its CPU use with the
 * picture and with the diagram, and the latency of a key press. The records are generated beforehand from run2, which
 * decides one decree after another.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { decreeNumber } from '../src/paxos/ballot.js';
import { createMachine } from '../src/protocols/machines.js';
import { loadPreset } from '../src/preset/load.js';
import type { Session } from '../src/schema/session.js';
import type { TraceRecord } from '../src/schema/trace.js';
import { createWorld, loopbackPace } from '../src/sim/world/world.js';
import { showDashboard } from '../src/tui/dashboard.js';
import { RecordFeed } from '../src/timeline/feed.js';
import { percentile, print } from './figures.js';
import { openTerminal } from './measured-terminal.js';
import { copyText } from '../src/system/clipboard-program.js';
import { saveInFolder } from '../src/system/save-place.js';
import { createLivePacking } from '../src/tui/live-packing.js';

const root = process.argv[2] ?? '.';
const recordsPerSecond = 10_000;
const batchMs = 50;
/** The program first warms up. Then its CPU time is measured, and then the latency of keys. */
const warmUpSeconds = 2;
/**
 * The views to show, in order. The first entry is only a warm-up. The log view is measured both before and after the
 * diagram, so that a drift in the machine's speed affects both views equally.
 */
const turns = [
  { view: 'diagram', seconds: 2, counts: false },
  { view: 'log', seconds: 5, counts: true },
  { view: 'diagram', seconds: 10, counts: true },
  { view: 'log', seconds: 5, counts: true },
] as const;
const keyCount = 100;
const keySeconds = 15;
const seconds = turns.reduce((sum, turn) => sum + turn.seconds, warmUpSeconds + keySeconds);
const keyAimMs = 50;

type View = 'log' | 'diagram';
const views = { log: ['0', '[0 Cluster]'], diagram: ['5', '[5 Diagram]'] } as const;
type Figures = {
  readonly logPercent: number;
  readonly diagramPercent: number;
  readonly foldPercent: number;
};

if (process.argv[3] === 'inside') await drawInside();
else await measure();

/** Runs in the parent process: opens the terminal, presses keys, and waits until their effect is drawn. */
async function measure(): Promise<void> {
  const terminal = openTerminal(root, [process.argv[1] ?? '', root, 'inside'], { cols: 120, rows: 40 });
  await terminal.answerTo('', 'decree ');
  await sleep(warmUpSeconds * 1_000);
  for (const turn of turns) {
    const [key, title] = views[turn.view];
    await terminal.answerTo(key, title);
    await sleep(turn.seconds * 1_000);
  }
  const waits = await terminal.keyLatenciesMs(keyCount);
  await terminal.answerTo('q', '{"logPercent"');
  const line = /\{"logPercent".*\}/.exec(terminal.screen());
  if (line === null) throw new Error('the dashboard reported no measurements');
  const figures: Figures = JSON.parse(line[0]);
  const { logPercent, diagramPercent, foldPercent } = figures;
  print(`picture and log at ${recordsPerSecond} records a second, 120x40: ${logPercent.toFixed(1)} % of a core`);
  print(`  processing and checking the records, without drawing: ${foldPercent.toFixed(1)} %`);
  const ratio = diagramPercent / logPercent;
  print(`with the diagram: ${diagramPercent.toFixed(1)} %, ${ratio.toFixed(2)} times that`);
  const [half, most] = [percentile(waits, 50), percentile(waits, 99)];
  print(`from a key to the redraw: p50 ${half.toFixed(1)} ms, p99 ${most.toFixed(1)} ms`);
  print(`  aim: p99 within ${keyAimMs} ms: ${most <= keyAimMs ? 'met' : 'missed'}`);
}

/** Runs in the terminal: feeds the records to a dashboard in real time, and measures its own CPU time. */
async function drawInside(): Promise<void> {
  const records = await makeRecords((seconds + 6) * recordsPerSecond);
  const foldPercent = costOfFolds(records);
  const player = createPlayer(records);
  const percentOf = measureByTurns();
  await showDashboard({
    homeEntries: [],
    loadHomeEntries: async () => [],
    loadBugPage: async (title) => ({ title, rows: [] }),
    runSaver: async () => ({ isSaved: false, text: 'nothing is kept here' }),
    initialContent: { session: player },
    openTarget: async () => ({ ok: false, reason: 'there is nothing to open here' }),
    asciiBorders: false,
    hasColours: true,
    savePlace: saveInFolder('.'),
    copyText,
    createLivePacking,
  });
  const figures: Figures = {
    logPercent: percentOf('log'),
    diagramPercent: percentOf('diagram'),
    foldPercent,
  };
  print(JSON.stringify(figures, (_, value) => (typeof value === 'number' ? Number(value.toFixed(2)) : value)));
  process.exit(0);
}

/** Measures the CPU use of each view, from one press of a key that switches views to the next. */
function measureByTurns(): (view: View) => number {
  const used = { log: { cpuUs: 0, ms: 0 }, diagram: { cpuUs: 0, ms: 0 } };
  let next = 0;
  let before = { cpu: process.cpuUsage(), atMs: performance.now() };
  process.stdin.on('data', (data: Buffer | string) => {
    if (!/^[015]$/.test(data.toString())) return;
    const { user, system } = process.cpuUsage(before.cpu);
    const turn = turns[next++ - 1];
    if (turn?.counts === true) {
      used[turn.view].cpuUs += user + system;
      used[turn.view].ms += performance.now() - before.atMs;
    }
    before = { cpu: process.cpuUsage(), atMs: performance.now() };
  });
  return (view) => used[view].cpuUs / 10 / used[view].ms;
}

async function makeRecords(wanted: number): Promise<readonly TraceRecord[]> {
  const loaded = await loadPreset('run2', { presetsFolder: join(root, 'presets'), overrides: [] });
  if (!loaded.ok) throw new Error(loaded.reason);
  const records: TraceRecord[] = [];
  const world = createWorld({
    preset: loaded.preset,
    seed: 1,
    pace: loopbackPace,
    createMachine,
    onRecord: (record) => records.push(record),
  });
  for (let decree = 1; records.length < wanted; decree++) {
    world.runUntil(() => false, { atMs: decree * 500, events: Number.MAX_SAFE_INTEGER });
    world.openDecree(decreeNumber(decree));
  }
  return records;
}

/** Returns the CPU cost, in percent of a core, of processing the same stream of records without drawing anything. */
function costOfFolds(records: readonly TraceRecord[]): number {
  const feed = new RecordFeed(
    () => {},
    (error) => {
      throw error;
    },
  );
  const before = process.cpuUsage();
  const sample = records.slice(0, 5 * recordsPerSecond);
  for (let index = 0; index < sample.length; index += 50) {
    feed.addRecords(sample.slice(index, index + 50));
    if (index % 5_000 === 0) feed.judge.verdict();
  }
  const used = process.cpuUsage(before);
  return ((used.user + used.system) / 10_000) * (recordsPerSecond / sample.length);
}

function createPlayer(records: readonly TraceRecord[]): Session {
  return {
    kind: 'live',
    mayControl: true,
    subscribe(listener) {
      let next = 0;
      const startedAt = performance.now();
      const timer = setInterval(() => {
        const due = Math.floor(((performance.now() - startedAt) / 1_000) * recordsPerSecond);
        listener(records.slice(next, due));
        next = due;
      }, batchMs);
      return () => clearInterval(timer);
    },
    request: async () => ({ ok: false, reason: 'this run is played, not controlled' }),
    ended: new Promise(() => {}),
    close: async () => {},
  };
}
