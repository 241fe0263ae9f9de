/**
 * The culprits of a broken invariant: the node that took the step, and those that the violation needs besides. One
 * after the other, each other node is left out as if it had never started, and stays out if the invariant still fails.
 */
import { type NodeId, nodeId } from '../../../paxos/ballot.js';
import { allNodesOf, type NodeSource, type SeenNode } from './all-nodes.js';
import type { UserNode, UserProtocol } from './user-protocol.js';

/** The finding that the trace gets. */
export type Culprits = {
  readonly type: 'culprits';
  readonly invariant: string;
  readonly others: readonly NodeId[];
  readonly misplaced?: { readonly node: NodeId; readonly position: number };
};

/** Whether the invariant fails on these arguments. One that throws an error of its own does not. */
type Fails = (nodes: readonly UserNode[], all: readonly SeenNode[]) => boolean;

export function otherCulpritsOf(protocol: UserProtocol, source: NodeSource, stepped: NodeId, fails: Fails): NodeId[] {
  const leftOut = new Set<number>();
  const all = allNodesOf(protocol, {
    machineOf: (node) => (leftOut.has(node) ? undefined : source.machineOf(node)),
    statusOf: (node) => (leftOut.has(node) ? 'down' : source.statusOf(node)),
  });
  const started = all.map(({ id }) => nodeId(id)).filter((id) => (source.machineOf(id)?.node ?? null) !== null);
  const culprits: NodeId[] = [];
  for (const other of started.filter((id) => id !== stepped)) {
    leftOut.add(other);
    const running = started.flatMap((id) => (all[id]?.status === 'running' ? [all[id].node] : []));
    if (fails(running, all)) continue;
    leftOut.delete(other);
    culprits.push(other);
  }
  return culprits;
}
