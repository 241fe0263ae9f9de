/** The preset of a cluster whose nodes are started by hand. The preset plans no operations, since users type them. */
import type { Preset } from '../schema/preset.js';

/** Time limit of the run. It is practically unlimited, since users may take any time. */
const runTimeLimitMs = 24 * 3_600_000;

export const standalonePreset = (
  known: Pick<Preset, 'name' | 'title' | 'teaches' | 'configuration' | 'ports' | 'storage' | 'seed'>,
  outcome: Preset['expect']['outcome'],
): Preset => ({
  ...known,
  clients: [],
  pace: 'full',
  rules: [],
  groups: [],
  crashes: [],
  events: [],
  expect: { outcome, withinMs: runTimeLimitMs },
});
