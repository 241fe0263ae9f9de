/** How far a client's request gets under the network's faults. Live runs, simulations and the header all ask here. */
import type { NodeId } from '../../paxos/ballot.js';
import { decisionUnitOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import type { ClientPlan } from '../../schema/preset.js';
import { canReach } from '../rules.js';
import type { FaultSettings, RuleMessageType } from '../settings.js';

export type Network = {
  readonly configuration: ClusterLayout;
  readonly faults: FaultSettings;
  isRunning(node: NodeId): boolean;
  /** Only a real process can run and not respond. */
  isNotResponding?(node: NodeId): boolean;
};

const requestTypes: readonly RuleMessageType[] = ['request', 'client-request', 'submit', 'json:request'];

/**
 * Returns the running clients whose requests get to the most nodes, and of those the ones that can hear the answer.
 * Clients that are not responding count only if no other one runs.
 */
export function bestPlacedClients(network: Network, proposer: NodeId | null): readonly NodeId[] {
  const running = network.configuration.clients.filter(network.isRunning);
  const scores = running.map((client) => {
    if (network.isNotResponding?.(client) === true) return -1;
    const reached = [...nodesReachedBy(network, client, proposer)];
    return 2 * reached.length + Number(reached.some((node) => canReach(network.faults, node, client)));
  });
  const best = scores.reduce((highest, score) => Math.max(highest, score), -1);
  return running.filter((_, index) => scores[index] === best);
}

/** Returns the client that is to send a value. Undefined if it does not run. */
export function senderOf(
  network: Network,
  { client = null, proposer }: { readonly client?: NodeId | null; readonly proposer: NodeId | null },
): NodeId | undefined {
  return client === null ? bestPlacedClients(network, proposer)[0] : [client].find(network.isRunning);
}

/**
 * Where a client should send a typed value of a decree: the first running proposer, in the order in which the client
 * would fail over. Null leaves the choice to the client: if no proposer runs, and in protocols whose clients follow a
 * leader.
 */
export function runningProposerOf(
  { configuration, isRunning }: Network,
  plans: readonly ClientPlan[],
  client: NodeId,
): NodeId | null {
  if (decisionUnitOf(configuration) !== 'decree') return null;
  const { proposers } = configuration;
  const usual = (plans.find(({ node }) => node === client)?.proposerIndex ?? 0) % proposers.length;
  return [...proposers.slice(usual), ...proposers.slice(0, usual)].find(isRunning) ?? null;
}

/** The running proposers, acceptors or replicas that a client's value can get to, directly or through others. */
export function nodesReachedBy(network: Network, client: NodeId, proposer: NodeId | null = null): ReadonlySet<NodeId> {
  const { configuration, faults, isRunning } = network;
  const { proposers, acceptors, log, guests } = configuration;
  const servers =
    proposers.length > 0 ? proposers : (guests?.nodes ?? [...(log?.members ?? []), ...(log?.joiners ?? [])]);
  const isReached = (node: NodeId): boolean =>
    isRunning(node) && requestTypes.every((type) => canReach(faults, client, node, type));
  const reached = new Set((proposer === null ? servers : [proposer]).filter(isReached));
  // Replicas pass a request on to their leader. The proposers of a decree never pass it on to one another.
  const others = [...acceptors, ...(decisionUnitOf(configuration) === 'slot' ? servers : [])].filter(isRunning);
  for (const from of reached)
    if (servers.includes(from)) for (const to of others) if (canReach(faults, from, to)) reached.add(to);
  return reached;
}
