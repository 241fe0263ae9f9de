/**
 * Checks that the dashboard's memory does not grow. The dashboard is fed an hour's worth of records as fast as it can
 * draw them: `dashboard-hour [replicas [charts]]`. They come from run2, which decides one decree after another, or from
 * replicas under the load of the key b. With `charts`, the charts are open. Another thread, with its own
 * heap, produces the records.
 */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import { decreeNumber } from '../src/paxos/ballot.js';
import { createMachine } from '../src/protocols/machines.js';
import { loadPreset } from '../src/preset/load.js';
import type { RecordListener, Session } from '../src/schema/session.js';
import type { TraceRecord } from '../src/schema/trace.js';
import { submitInput } from '../src/sim/world/nodes.js';
import { createWorld, loopbackPace, simulatedPace } from '../src/sim/world/world.js';
import { showDashboard } from '../src/tui/dashboard.js';
import { defaultLoad } from '../src/faults/grammar/load-command.js';
import { print } from './figures.js';
import { copyText } from '../src/system/clipboard-program.js';
import { saveInFolder } from '../src/system/save-place.js';
import { createLivePacking } from '../src/tui/live-packing.js';

const [root = '.', presetName = 'run2', view = 'picture', place] = process.argv.slice(2);
const hourMs = 3_600_000;
/** While records arrive, the dashboard redraws its screen at this interval. New decrees open at the same interval. */
const frameMs = 300;
const loadFromMs = 50 * frameMs;
const measurementCount = 6;
/** The number of records between two checkpoints of a live run. Memory is always measured just after one. */
const checkpointSpacing = 8_000;
/** Limit for the growth in the second half of the hour. In the first half, the lists of the dashboard fill up. */
const growthMaxMegabytes = 5;
/** An unbound key. The dashboard redraws its screen after every key. */
const drawKey = '~';

if (!isMainThread) await sendRecords();
else if (place === 'inside') await drawInside();
else if (!['picture', 'charts'].includes(view)) {
  print(`expected "charts" or nothing, found "${view}"`);
  process.exitCode = 2;
} else if (['run2', 'replicas'].includes(presetName)) await measure();
else {
  print(`expected run2 or replicas, found "${presetName}"`);
  process.exitCode = 2;
}

/** Starts the dashboard in a pseudo-terminal, and prints the measurements that it reports. */
async function measure(): Promise<void> {
  const pty: typeof import('@lydell/node-pty') = createRequire(join(root, 'package.json'))('@lydell/node-pty');
  const child = pty.spawn(process.execPath, [process.argv[1] ?? '', root, presetName, view, 'inside'], {
    cols: 120,
    rows: 40,
  });
  let output = '';
  let hasShownCharts = false;
  child.onData((data) => {
    hasShownCharts ||= data.includes('longest pause');
    output = (output + data).slice(-10_000);
  });
  await new Promise<void>((resolve) => child.onExit(() => resolve()));
  if (view === 'charts' && !hasShownCharts) throw new Error('the charts did not open');
  const [, line] = /HEAP (\[.*\])/.exec(output) ?? [];
  if (line === undefined) throw new Error(`the dashboard reported no measurements: ${output}`);
  const megabytes: readonly number[] = JSON.parse(line);
  print(`memory of the dashboard over an hour: ${megabytes.map((each) => each.toFixed(1)).join(', ')} MB`);
  const growth = (megabytes.at(-1) ?? Number.NaN) - (megabytes[2] ?? Number.NaN);
  print(
    `  aim: growth below ${growthMaxMegabytes} MB in its second half: ${growth < growthMaxMegabytes ? 'met' : 'missed'}`,
  );
}

async function drawInside(): Promise<void> {
  const megabytes: number[] = [];
  const session: Session = {
    kind: 'live',
    mayControl: true,
    subscribe(listener) {
      void drawHour(listener, megabytes);
      return () => {};
    },
    request: async () => ({ ok: false, reason: 'this run is played, not controlled' }),
    ended: new Promise(() => {}),
    close: async () => {},
  };
  await showDashboard({
    homeEntries: [],
    loadHomeEntries: async () => [],
    loadBugPage: async (title) => ({ title, rows: [] }),
    runSaver: async () => ({ isSaved: false, text: 'nothing is kept here' }),
    initialContent: { session },
    openTarget: async () => ({ ok: false, reason: 'there is nothing to open here' }),
    asciiBorders: false,
    hasColours: true,
    savePlace: saveInFolder('.'),
    copyText,
    createLivePacking,
  });
  print(`HEAP ${JSON.stringify(megabytes)}`);
  process.exit(0);
}

async function drawHour(listener: RecordListener, megabytes: number[]): Promise<void> {
  const worker = new Worker(process.argv[1] ?? '', { argv: [root, presetName] });
  const startMs = performance.now();
  let recordCount = 0;
  for (let atMs = frameMs; megabytes.length < measurementCount; atMs += frameMs) {
    // The dashboard packs old records only while they come slowly (live-packing.ts), so it must see the hour's time.
    performance.now = () => startMs + atMs;
    worker.postMessage(atMs);
    const [records = []]: readonly TraceRecord[][] = await once(worker, 'message');
    await listener(records);
    await setImmediate();
    process.stdin.emit('data', view === 'charts' && atMs === loadFromMs ? '6' : drawKey);
    await setImmediate();
    const passesCheckpoint = recordCount % checkpointSpacing > (recordCount + records.length) % checkpointSpacing;
    recordCount += records.length;
    if (passesCheckpoint && atMs >= ((megabytes.length + 1) * hourMs) / measurementCount)
      megabytes.push(usedHeapMegabytes());
  }
  process.stdin.emit('data', 'q');
}

function usedHeapMegabytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  // The packed records and checkpoints lie outside the heap.
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return (heapUsed + arrayBuffers) / 1_000_000;
}

/** In the other thread: runs the cluster until the requested time, and sends the new records. */
async function sendRecords(): Promise<void> {
  const loaded = await loadPreset(presetName, { presetsFolder: join(root, 'presets'), overrides: [] });
  if (!loaded.ok) throw new Error(loaded.reason);
  let records: TraceRecord[] = [];
  const { preset } = loaded;
  const onRecord = (record: TraceRecord): unknown => records.push(record);
  const hasLoad = presetName === 'replicas';
  const pace = hasLoad ? simulatedPace(preset.pace) : loopbackPace;
  const world = createWorld({ preset, seed: 1, pace, createMachine, onRecord });
  parentPort?.on('message', (atMs: number) => {
    world.runUntil(() => false, { atMs, events: Number.MAX_SAFE_INTEGER });
    if (!hasLoad) world.openDecree(decreeNumber(atMs / frameMs));
    else if (atMs === loadFromMs)
      for (const client of preset.configuration.clients)
        submitInput(world.nodes, client, { type: 'load', workload: defaultLoad });
    parentPort?.postMessage(records);
    records = [];
  });
}
