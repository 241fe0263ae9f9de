/** What all protocols need to take nodes out of a script. */
import { type Ballot, nodeId, type NodeId } from '../../paxos/ballot.js';
import { identityRenaming, type ManualCommand, nodesOf, renameAction } from './manual-command.js';

/** Minimum number of voters. With one or two voters, a majority is all of them, so the scenario would teach nothing. */
const votersMin = 3;

/**
 * Renames the nodes in all commands, including the owner of each ballot. `holderOf` returns the node behind the id in a
 * ballot, where the two can differ.
 */
export function withRenamedNodes(
  commands: readonly ManualCommand[],
  node: (node: NodeId) => NodeId,
  holderOf: (owner: NodeId) => NodeId = (owner) => owner,
): readonly ManualCommand[] {
  const ballot = ({ round, node: owner }: Ballot): Ballot => {
    const holder = holderOf(owner);
    return { round, node: nodeId(node(holder) + owner - holder) };
  };
  return commands.map((command) => ({
    ...command,
    action: renameAction(command.action, { ...identityRenaming, node, ballot }),
    openedBallot: command.openedBallot === null ? null : ballot(command.openedBallot),
  }));
}

/** Gives the nodes their new ids, and drops the commands of nodes that have none. */
export function withNewIds(
  commands: readonly ManualCommand[],
  newIds: ReadonlyMap<NodeId, NodeId>,
  holderOf?: (owner: NodeId) => NodeId,
): readonly ManualCommand[] {
  const kept = commands.filter(({ action }) => nodesOf(action).every((node) => newIds.has(node)));
  return withRenamedNodes(kept, (node) => newIds.get(node) ?? node, holderOf);
}

export const withoutNodes = (nodes: readonly NodeId[], gone: readonly NodeId[]): readonly NodeId[] =>
  nodes.filter((node) => !gone.includes(node));

/**
 * Returns the sets of voters to try removing. We remove pairs, since a pair always lowers the majority by one: 5 voters
 * need 3 votes, and 3 voters need 2. With just one voter more than `votersMin`, we remove single voters.
 */
export function removableVoters(nodes: readonly NodeId[]): readonly (readonly NodeId[])[] {
  if (nodes.length <= votersMin) return [];
  return nodes.length === votersMin + 1 ? nodes.map((one) => [one]) : pairsOf(nodes);
}

export function pairsOf(ids: readonly NodeId[]): readonly (readonly [NodeId, NodeId])[] {
  return ids.flatMap((one, place) => ids.slice(place + 1).map((other) => [one, other] as const));
}
