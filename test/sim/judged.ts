/** Runs random schedules and returns their verdict. Every record goes through the same checker as in a live cluster. */
import { join } from 'node:path';
import type { Machine, MachineOptions } from '../../src/paxos/machine-options.js';
import { createJudge } from '../../src/checker/judge.js';
import type { Verdict } from '../../src/checker/verdict/verdict.js';
import { loadPreset } from '../../src/preset/load.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import type { ScheduleOutcome } from '../../src/sim/schedules/rounds.js';
import { runSingleDecreeSchedule } from '../../src/protocols/decrees/lab/schedule.js';

/** Options that skip the trace hash, which is slow to compute. */
export const verdictAlone = { isHashed: false };

export const presetsFolder = join(import.meta.dirname, '../../presets');

export const presetNamed = (name: string): Promise<Preset> => presetChanged(name, []);

/** Loads a preset with overrides in the syntax of `--set`. */
export async function presetChanged(name: string, overrides: readonly string[]): Promise<Preset> {
  const loaded = await loadPreset(name, { presetsFolder, overrides });
  if (!loaded.ok) throw new Error(loaded.reason);
  return loaded.preset;
}

export type Judged = { readonly outcome: ScheduleOutcome; readonly verdict: Verdict };

export function judgeSchedule(
  preset: Preset,
  seed: number,
  createMachine: (options: MachineOptions) => Machine,
  onRecord: (record: TraceRecord) => void,
): Judged {
  const judge = createJudge();
  const outcome = runSingleDecreeSchedule({
    preset,
    seed,
    createMachine,
    onRecord: (record) => {
      judge.fold(record);
      onRecord(record);
    },
  });
  return { outcome, verdict: judge.verdict() };
}
