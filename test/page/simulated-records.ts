/** The records of a headless simulation, as `sim PRESET --record` writes them. */
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { presetNamed } from '../tui/scene.js';

export async function simulatedRecords(name: string, seed = 1): Promise<readonly TraceRecord[]> {
  const records: TraceRecord[] = [];
  runPreset({ preset: await presetNamed(name), seed, createMachine, onRecord: (record) => records.push(record) });
  return records;
}
