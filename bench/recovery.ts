/**
 * Measures how long a user waits, at the default pace, for a new leader, for the answer to a value that was proposed
 * right after the kill, and for a restarted node. Each figure stands beside its limit, and beside the same seeds
 * without fast-forward. `npm run bench -- recovery [RUNS]` sets the number of live runs of each preset.
 */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { startCluster } from '../src/cluster/live-session.js';
import { createMachine } from '../src/protocols/machines.js';
import { loadPreset } from '../src/preset/load.js';
import type { Preset } from '../src/schema/preset.js';
import { createSimulatedSession, type WallClock } from '../src/sim/simulated-session.js';
import { median, print } from './figures.js';
import { measureRecovery, type Recovery } from './recovery-trials.js';

const [, , root = '.', liveRuns = '5'] = process.argv;
const simulatedRuns = 41;
const limitsMs = { leader: 6_000, answer: 10_000, restart: 3_000 } as const;
const patienceMs = 600_000;

async function presetOf(name: string, seed: number): Promise<Preset> {
  const loaded = await loadPreset(name, { presetsFolder: join(root, 'presets'), overrides: [], seed });
  if (!loaded.ok) throw new Error(loaded.reason);
  return loaded.preset;
}

/** Simulates on a wall clock that is turned by hand. Virtual time is what the user would wait without fast-forward. */
function simulated(preset: Preset, clock: 'wall' | 'virtual'): Promise<Recovery> {
  let [wallMs, virtualMs] = [0, 0];
  let alarm: { readonly atMs: number; readonly call: () => void } | null = null;
  const wallClock: WallClock = {
    nowMs: () => wallMs,
    after(ms, call) {
      alarm = { atMs: wallMs + ms, call };
      return () => {
        alarm = null;
      };
    },
  };
  const session = createSimulatedSession({ preset, seed: preset.seed, createMachine, wallClock, isRunning: true });
  const until = async (isDone: () => boolean): Promise<void> => {
    while (!isDone()) {
      if (wallMs > patienceMs) throw new Error(`${preset.name}, seed ${preset.seed}: no recovery`);
      const due = alarm !== null && alarm.atMs <= wallMs + 10 ? alarm : null;
      const passedMs = due === null ? 10 : due.atMs - wallMs;
      wallMs += passedMs;
      virtualMs += passedMs * session.clock.speed;
      if (due !== null) alarm = null;
      due?.call();
    }
  };
  return measureRecovery({ session, until, nowMs: () => (clock === 'wall' ? wallMs : virtualMs) });
}

async function live(preset: Preset): Promise<Recovery> {
  const start = await startCluster(preset, {
    workerPath: join(root, 'dist', 'worker.cjs'),
    guardPath: join(root, 'dist', 'guard.sh'),
    programVersion: 'bench',
    pace: preset.pace,
    skipsSilence: true,
  });
  if (!start.ok) throw new Error(start.reason);
  const { cluster } = start;
  const until = async (isDone: () => boolean): Promise<void> => {
    for (; !isDone(); await delay(10))
      if (cluster.nowMs() > patienceMs) throw new Error(`${preset.name}, seed ${preset.seed}: no recovery`);
  };
  return measureRecovery({ session: cluster, until, nowMs: () => cluster.nowMs() }).finally(() => cluster.close());
}

async function trials(name: string, count: number, run: (preset: Preset) => Promise<Recovery>): Promise<Recovery[]> {
  const results: Recovery[] = [];
  for (let seed = 1; seed <= count; seed++) results.push(await run(await presetOf(name, seed)));
  return results;
}

const names = ['replicas', 'multicast', 'run', 'run2', 'run3'];
print(`Median seconds of ${liveRuns} live and ${simulatedRuns} simulated runs`);
print(`${''.padEnd(18)}${['limit', 'live', 'simulated', 'unskipped'].map((head) => head.padStart(11)).join('')}`);
for (const name of names) {
  const columns = [
    await trials(name, Number(liveRuns), live),
    await trials(name, simulatedRuns, (preset) => simulated(preset, 'wall')),
    await trials(name, simulatedRuns, (preset) => simulated(preset, 'virtual')),
  ];
  for (const figure of ['leader', 'answer', 'restart'] as const) {
    const samples = columns.map((results) => results.flatMap((result) => result[figure] ?? []));
    if (samples.every(({ length }) => length === 0)) continue;
    const cells = [[limitsMs[figure]], ...samples].map((each) =>
      (each.length === 0 ? '-' : (median(each) / 1_000).toFixed(1)).padStart(11),
    );
    print(`${`${name} ${figure}`.padEnd(18)}${cells.join('')}`);
  }
}
