/**
 * Chooses the client for a typed value. A client asks for one value at a time, so two values compete only at two
 * clients. The screen chooses, since a session cannot tell a typed value from a planned one.
 */
import { bestPlacedClients } from '../../../faults/grammar/client-reach.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { nodesOf, type RunFacts } from '../../../tui/state/facts.js';
import { expectedNetworkFaults, expectedNode, pendingWork } from '../../../tui/state/pending-requests.js';
import type { State } from '../../../tui/state/state.js';
import { isNotResponding } from '../../../views/trace/node-view.js';
import { presetValueOf, requestedValueOf } from '../view/cells.js';

/** A value that a client wants decided. Before the startup election ends, it has not submitted that value yet. */
type Wish = { readonly value: string; readonly isSubmitted: boolean };

/** What each undecided client wants in the newest decree, once the pending requests have arrived. */
export function expectedWishes(state: State, facts: RunFacts): ReadonlyMap<NodeId, Wish> {
  const wishes = new Map<NodeId, Wish>();
  for (const node of nodesOf(facts)) {
    const value = requestedValueOf(node);
    if (value !== null && node.decidedProposal === null)
      wishes.set(node.node, { value, isSubmitted: node.submittedValue !== null });
  }
  const submit = (client: NodeId | null | undefined, value: string | null): void => {
    if (client != null && value !== null) wishes.set(client, { value, isSubmitted: true });
  };
  for (const request of pendingWork(state, facts)) {
    if (request.type === 'propose') submit(request.client, request.value);
    if (request.type !== 'next-decree') continue;
    wishes.clear();
    const { only } = request;
    if (only !== undefined) submit(candidatesFor(only.proposer, state, facts)[0], only.value);
    else for (const { node, value } of facts.cluster.preset?.clients ?? []) submit(node, value);
  }
  return wishes;
}

/**
 * Among the best placed clients, returns one without a value, or else one that has only its preset's value, or else the
 * first. Null if no client runs.
 */
export function clientFor(proposer: NodeId | null, state: State, facts: RunFacts): NodeId | null {
  const { preset } = facts.cluster;
  const wishes = expectedWishes(state, facts);
  const candidates = candidatesFor(proposer, state, facts);
  const isFree = (client: NodeId): boolean => !wishes.has(client);
  const hasPresetValue = (client: NodeId): boolean =>
    preset !== null && wishes.get(client)?.value === presetValueOf(preset, client);
  return candidates.find(isFree) ?? candidates.find(hasPresetValue) ?? candidates[0] ?? null;
}

function candidatesFor(proposer: NodeId | null, state: State, facts: RunFacts): readonly NodeId[] {
  const { preset } = facts.cluster;
  if (preset === null) return [];
  const faults = { seed: preset.seed, ...expectedNetworkFaults(state, facts) };
  const isRunning = (node: NodeId): boolean => expectedNode(state, facts, node)?.processState === 'up';
  const isSilent = (id: NodeId): boolean => {
    const node = expectedNode(state, facts, id);
    return node !== null && isNotResponding(node);
  };
  const network = { configuration: preset.configuration, faults, isRunning, isNotResponding: isSilent };
  return bestPlacedClients(network, proposer);
}
