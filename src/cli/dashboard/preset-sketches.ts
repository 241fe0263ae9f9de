/** What the home screen needs of the built-in presets: their nodes and settings, and a way to simulate them. */
import { labelOf, allNodes, rolesOf, singleDecreeQuorums } from '../../paxos/configuration.js';
import type { ClusterLayout, Role } from '../../paxos/layout.js';
import { loadPreset, type PresetsLocation } from '../../preset/load.js';
import { isScripted, type Preset } from '../../schema/preset.js';
import type { ClusterSketch, HomeEntry } from '../../tui/state/menu.js';
import type { PresetSetup } from '../../tui/state/start-panel.js';
import { getOrAdd } from '../../collections/update.js';
import { percentOf } from '../../views/words/percent.js';

export type PresetSketches = ReadonlyMap<string, Pick<HomeEntry, 'sketch' | 'setup' | 'simulate'>>;

/** An invalid preset gets no sketch. Its mistake is shown when the user starts it. */
export async function sketchPresets(
  presets: readonly { readonly name: string }[],
  location: PresetsLocation,
): Promise<PresetSketches> {
  const sketches = new Map<string, Pick<HomeEntry, 'sketch' | 'setup' | 'simulate'>>();
  for (const { name } of presets) {
    const loaded = await loadPreset(name, { ...location, overrides: [] });
    if (!loaded.ok) continue;
    const { preset } = loaded;
    const simulate = async () => (await import('./simulation.js')).startSimulation({ preset }, {}).session;
    sketches.set(name, { sketch: sketchOf(preset), setup: setupOf(preset), simulate });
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

/** More nodes than these teach nothing new, and each is a process. `--set` allows more. */
const votersMax = 9;
const othersMax = 5;

function setupOf(preset: Preset): PresetSetup {
  const lossRatio = preset.rules.find((rule) => rule.lossRatio > 0)?.lossRatio ?? 0;
  const { configuration, pace } = preset;
  const lacksAcceptors = configuration.acceptors.length < (configuration.multicast?.acceptorsMax ?? 0);
  return {
    sizes: sizesOf(configuration),
    lossPercent: percentOf(lossRatio),
    pace,
    isScripted: isScripted(preset) || lacksAcceptors,
  };
}

function sizesOf(layout: ClusterLayout): PresetSetup['sizes'] {
  const { proposers, acceptors, learners, log, multicast } = layout;
  const quorum = (log?.quorums ?? singleDecreeQuorums(layout)).phase2;
  if (log !== undefined && multicast === undefined)
    return [{ role: 'replicas', count: log.members.length, min: 1, max: votersMax, quorum }];
  // A broadcast counts its quorum among at least three acceptors, even if fewer run.
  const acceptorsMin = multicast === undefined ? 1 : quorum;
  return [
    { role: 'proposers', count: proposers.length, min: 1, max: othersMax },
    { role: 'acceptors', count: acceptors.length, min: acceptorsMin, max: votersMax, quorum },
    { role: 'learners', count: learners.length, min: 1, max: othersMax },
  ];
}
