/** What the home screen's previews need of the built-in presets: their nodes, and a way to simulate them. */
import { labelOf, allNodes, rolesOf } from '../../paxos/configuration.js';
import type { Role } from '../../paxos/layout.js';
import { loadPreset, type PresetsLocation } from '../../preset/load.js';
import type { Preset } from '../../schema/preset.js';
import type { ClusterSketch, HomeEntry } from '../../tui/state/menu.js';
import { getOrAdd } from '../../collections/update.js';

export type PresetSketches = ReadonlyMap<string, Pick<HomeEntry, 'sketch' | 'simulate'>>;

/** An invalid preset gets no sketch. Its mistake is shown when the user starts it. */
export async function sketchPresets(
  presets: readonly { readonly name: string }[],
  location: PresetsLocation,
): Promise<PresetSketches> {
  const sketches = new Map<string, Pick<HomeEntry, 'sketch' | 'simulate'>>();
  for (const { name } of presets) {
    const loaded = await loadPreset(name, { ...location, overrides: [] });
    if (!loaded.ok) continue;
    const { preset } = loaded;
    const simulate = async () => (await import('./simulation.js')).startSimulation({ preset }, {}).session;
    sketches.set(name, { sketch: sketchOf(preset), simulate });
  }
  return sketches;
}

function sketchOf({ configuration }: Preset): ClusterSketch {
  const labelsByRole = new Map<Role, string[]>([['client', []]]);
  for (const node of allNodes(configuration))
    for (const role of rolesOf(configuration, node))
      getOrAdd(labelsByRole, role, () => []).push(labelOf(configuration, node));
  return [...labelsByRole].filter(([, labels]) => labels.length > 0).map(([role, labels]) => ({ role, labels }));
}
