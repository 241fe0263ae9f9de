/** The commands that only scenarios of an atomic broadcast have. */
import { groupOf } from '../../../../paxos/settings/groups.js';
import { refuseSecondProcess } from '../../../../sim/scenario/missing-commands.js';
import { hasOtherDisk } from '../../core/configurations.js';
import type { MemberConfiguration } from '../../../../paxos/members.js';
import { requestRejected } from '../../../../schema/session.js';
import type { NodeId } from '../../../../paxos/ballot.js';
import type { TraceRecord } from '../../../../schema/trace.js';
import { nodeOfProcess, submitInput, startSecondProcess } from '../../../../sim/world/nodes.js';
import type { MoveOf } from '../../../../sim/scenario/move.js';
import {
  describeNewRecords,
  type CommandResult,
  type ScenarioCluster,
  type ScenarioState,
  runWithNode,
} from '../../../../sim/scenario/scenario-world.js';
import { toClientInput } from '../../../../faults/grammar/client-requests.js';

/** Submits a value in a broadcast, where a client sends it to all proposers. */
export function submitCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  { client: name, value, filled }: MoveOf<'propose' | 'submit'>,
): CommandResult {
  return runWithNode(cluster, name, (node) => {
    const { configuration } = cluster.preset;
    if (!configuration.clients.includes(nodeOfProcess(node))) return requestRejected(`${name} is not a client`);
    const whole = toClientInput(configuration, value.padEnd(filled ?? 0, '.'));
    const { nodes } = cluster.world;
    submitInput(nodes, node, { type: 'propose', decree: nodes.currentDecree, value: whole, proposer: null });
    return describeNewRecords(scenario, cluster);
  });
}

/** Starts a second process with the id of a running proposer. */
export function startAgainCommand(scenario: ScenarioState, cluster: ScenarioCluster, name: string): CommandResult {
  const { nodes } = cluster.world;
  return runWithNode(cluster, name, (place) => {
    const node = nodeOfProcess(place);
    if (groupOf(node) !== 'proposers') return refuseSecondProcess(cluster, name);
    const twin = startSecondProcess(nodes, node);
    cluster.nodesByName.set(cluster.label(twin), twin);
    return describeNewRecords(scenario, cluster);
  });
}

/**
 * A member is identified by both its node id and its disk id. Returns true if the latest active configuration lists
 * `node`, but with a disk other than `disk`.
 */
export function isMemberReplaced(trace: readonly TraceRecord[], node: NodeId, disk: string): boolean {
  let latest: MemberConfiguration | null = null;
  for (const record of trace) {
    for (const effect of record.kind === 'step' ? record.effects : []) {
      if (effect.type !== 'configured') continue;
      if (latest === null || effect.configuration.number >= latest.number) latest = effect.configuration;
    }
  }
  return latest !== null && hasOtherDisk(latest, node, disk);
}
