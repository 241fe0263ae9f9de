/** Simulated runs for tests of diagrams. They are small enough to read, and have the same records on every machine. */
import { createMachine } from '../../../src/protocols/machines.js';
import { withLossRatio } from '../../../src/faults/rules.js';
import { loadPreset } from '../../../src/preset/load.js';
import type { NodeAction } from '../../../src/schema/preset.js';
import type { RunStartRecord, TraceRecord } from '../../../src/schema/trace.js';
import { createWorld, loopbackPace } from '../../../src/sim/world/world.js';

export type Run = { readonly run: RunStartRecord; readonly records: readonly TraceRecord[] };

type Change = { readonly lossRatio?: number; readonly events?: readonly { atMs: number; action: NodeAction }[] };

/** Simulates the preset for `untilMs` of virtual time. */
export async function simulated(name: string, seed: number, untilMs: number, change: Change = {}): Promise<Run> {
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides: [] });
  if (!loaded.ok) throw new Error(loaded.reason);
  const records: TraceRecord[] = [];
  const { preset } = loaded;
  const rules = withLossRatio(preset.rules, null, change.lossRatio ?? 0);
  const world = createWorld({
    preset: { ...preset, rules, events: change.events ?? preset.events },
    seed,
    createMachine,
    pace: loopbackPace,
    onRecord: (record) => records.push(record),
  });
  world.runUntil(() => false, { atMs: untilMs, events: 100_000 });
  const [run] = records;
  if (run?.kind !== 'run') throw new Error('the first record is not the run');
  return { run, records };
}
