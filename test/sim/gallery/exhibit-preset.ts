/** For each bug, a small cluster in which random schedules soon reveal it. */
import { nodeId } from '../../../src/paxos/ballot.js';
import { type BroadcastBugName, broadcastBugNames, isLogBug, type BugName } from '../../../src/paxos/bugs.js';
import { singleDecreeBugSetupOf } from '../../../src/protocols/decrees/lab/bug-setups.js';
import { layoutWithSeparateRoles } from '../../../src/protocols/decrees/lab/scenario/cluster.js';
import { logBugSetupOf } from '../../../src/protocols/log/lab/bug-setups.js';
import type { Preset } from '../../../src/schema/preset.js';
import type { BrokenVersion } from '../../../src/sim/gallery/gallery.js';
import { clusterPreset } from '../../../src/sim/scenario/cluster.js';
import { broadcastSwarmPreset } from '../../protocols/broadcast/lab/broadcast-swarms.js';
import { logSwarmPreset } from '../../protocols/log/lab/log-swarm-preset.js';

export const isBroadcastBug = (name: BugName): name is BroadcastBugName =>
  broadcastBugNames.some((known) => known === name);

/** Returns the cluster in which random schedules reveal this bug. With empty `quirks`, its nodes have no bug. */
export function exhibitPreset({ name }: BrokenVersion, quirks: readonly BugName[]): Preset {
  if (isBroadcastBug(name)) return broadcastSwarmPreset(quirks);
  if (isLogBug(name)) return logSwarmPreset(logBugSetupOf(name), quirks);
  const { proposers, acceptors, learners, clients, hasMultiRoleNode, hasIdleClients } = singleDecreeBugSetupOf(name);
  const apart = layoutWithSeparateRoles({ proposers, acceptors, learners, clients });
  const first = [nodeId(0)];
  const shared = { proposers: first, acceptors: first.concat(nodeId(1), nodeId(2)), learners: first, clients: first };
  const preset = clusterPreset(hasMultiRoleNode ? shared : apart, 'disk', [], quirks);
  const firstAsked = Math.max(0, proposers - clients);
  const plans = preset.clients.map((plan, index) => ({
    ...plan,
    value: hasIdleClients ? null : `v${plan.node}`,
    proposerIndex: firstAsked + index,
  }));
  return { ...preset, clients: plans };
}
