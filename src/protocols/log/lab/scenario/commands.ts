/** The commands that only scenarios of a replicated log have. */
import { logSettingsOf } from '../../../../paxos/layout.js';
import { replicasOf } from '../../../../paxos/settings/log-settings.js';
import { refuseCollision } from '../../../../sim/scenario/missing-commands.js';
import { LogProgress } from '../schedule/progress.js';
import {
  type CommandResult,
  type ScenarioCluster,
  type ScenarioState,
  runWithNode,
} from '../../../../sim/scenario/scenario-world.js';
import { restartAndDescribe } from '../../../../sim/scenario/node-commands.js';
import { hashTerm } from '../../../../sim/scenario/notation/terms.js';

/** Restarts a client, which happens to draw the session id of its previous start. */
export function collideCommand(scenario: ScenarioState, cluster: ScenarioCluster, name: string): CommandResult {
  const { preset, world } = cluster;
  return runWithNode(cluster, name, (node) => {
    if (!preset.configuration.clients.includes(node) || world.nodes.options.isStandalone !== true)
      return refuseCollision(cluster, name);
    world.nodesRepeatingSession.add(node);
    return restartAndDescribe(scenario, cluster, node, true);
  });
}

export function appliedSlotLines(cluster: ScenarioCluster): readonly string[] {
  const { preset, trace, label } = cluster;
  const progress = new LogProgress(preset.clients);
  for (const record of trace) progress.fold(record);
  return replicasOf(logSettingsOf(preset.configuration)).map((node) => {
    const { slot, historyHash } = progress.appliedStateOf(node);
    const told = historyHash === null ? '' : ` (hash of these commands: ${hashTerm(historyHash)})`;
    return `${label(node)} has applied the commands in all slots below ${slot}${told}`;
  });
}
