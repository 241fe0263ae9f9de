/** Reads the nodes of the built-in presets, for the previews of the home screen. */
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf, selectByPaxosProtocol } from '../../paxos/configuration.js';
import { loadPreset, type PresetsLocation } from '../../preset/load.js';
import type { Preset } from '../../schema/preset.js';
import type { ClusterSketch } from '../../tui/state/menu.js';

export type PresetSketches = ReadonlyMap<string, ClusterSketch>;

/** An invalid preset gets no sketch. Its mistake is shown when the user starts it. */
export async function sketchPresets(
  presets: readonly { readonly name: string }[],
  location: PresetsLocation,
): Promise<PresetSketches> {
  const sketches = new Map<string, ClusterSketch>();
  for (const { name } of presets) {
    const loaded = await loadPreset(name, { ...location, overrides: [] });
    if (loaded.ok) sketches.set(name, sketchOf(loaded.preset));
  }
  return sketches;
}

function sketchOf({ configuration }: Preset): ClusterSketch {
  const { clients, proposers, acceptors, learners } = configuration;
  const byRole = { client: clients, proposer: proposers, acceptor: acceptors, learner: learners };
  const nodesByRole = selectByPaxosProtocol<Record<string, readonly NodeId[]>>(configuration, {
    decrees: () => byRole,
    log: () => ({ client: clients, replica: [...new Set([...proposers, ...acceptors, ...learners])] }),
    broadcast: () => byRole,
  });
  return Object.entries(nodesByRole)
    .filter(([, nodes]) => nodes.length > 0)
    .map(([role, nodes]) => ({ role, labels: nodes.map((node) => labelOf(configuration, node)) }));
}
