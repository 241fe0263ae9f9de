/** The records of the runs whose claims are checked. */
import { replayBrokenVersion } from '../../../src/cli/scenarios/broken-version.js';
import type { BugName } from '../../../src/paxos/bugs.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { Preset } from '../../../src/schema/preset.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import type { BrokenVersion } from '../../../src/sim/gallery/gallery.js';
import { runPreset, runWithRandomFaults } from '../../../src/sim/seeds/run-seed.js';
import { exhibitPreset } from '../../sim/gallery/exhibit-preset.js';
import { verdictAlone } from '../../sim/judged.js';
import { installation } from '../guided-run.js';
import { presetNamed } from '../scene.js';

export const storyOf = async (name: BugName) => (await replayBrokenVersion(name, installation)).trace;

/** Enough for several decisions, and for a change of the leader. */
const recordsMax = 1_500;

function recordsOf(run: typeof runPreset, preset: Preset, seed: number): readonly TraceRecord[] {
  const records: TraceRecord[] = [];
  run({ preset, seed, createMachine, onRecord: (record) => void records.push(record) });
  return records.slice(0, recordsMax);
}

/** Three clients want different values. */
export const rivalsOf = async (quirks: readonly BugName[], seed: number) =>
  recordsOf(runPreset, { ...(await presetNamed('run2')), quirks }, seed);

export function troubledRunOf(
  version: BrokenVersion,
  quirks: readonly BugName[],
  seed: number,
): readonly TraceRecord[] {
  const run: typeof runPreset = (options) => runWithRandomFaults(options, verdictAlone);
  return recordsOf(run, exhibitPreset(version, quirks), seed);
}
