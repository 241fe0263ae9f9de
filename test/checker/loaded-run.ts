/** Simulates a cluster whose clients never stop. */
import { fileURLToPath } from 'node:url';
import { loadPreset } from '../../src/preset/load.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createWorld, loopbackPace } from '../../src/sim/world/world.js';
import { defaultLoad } from '../../src/faults/grammar/load-command.js';

const presetsFolder = fileURLToPath(new URL('../../presets', import.meta.url));

export async function loadedPreset(load: Partial<typeof defaultLoad>): Promise<Preset> {
  const loaded = await loadPreset('replicas', { presetsFolder, overrides: [] });
  if (!loaded.ok) throw new Error(loaded.reason);
  const clients = loaded.preset.clients.map((each) => ({ ...each, workload: { ...defaultLoad, ...load } }));
  return { ...loaded.preset, clients };
}

/** Returns a function that runs the cluster until the clients have so many answers in all. */
export function simulateAnswers(preset: Preset, fold: (record: TraceRecord) => void): (total: number) => void {
  let answers = 0;
  const onRecord = (record: TraceRecord): void => {
    if (record.kind === 'step') answers += record.effects.filter(({ type }) => type === 'respond').length;
    fold(record);
  };
  const world = createWorld({ preset, seed: 1, createMachine, pace: loopbackPace, onRecord });
  return (total) => {
    while (answers < total) if (!world.advance()) throw new Error(`the run ended after ${answers} answers`);
  };
}
