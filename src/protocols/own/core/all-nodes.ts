/** The second argument of invariants and of the goal, in format 2: every node by its id, with its disk. */
import { nodeId, type NodeId } from '../../../paxos/ballot.js';
import type { ProtocolMachine } from './protocol-machine.js';
import type { UserNode, UserProtocol } from './user-protocol.js';

type NodeStatus = 'running' | 'paused' | 'down';

/** The nodes themselves in a simulation, and their copies in a live run. */
export type NodeSource = {
  /** The machine of the node's latest start; undefined before the first. */
  machineOf(node: NodeId): ProtocolMachine | undefined;
  statusOf(node: NodeId): NodeStatus;
};

/** The list is made once, and each entry looks its node up when it is read. */
export const allNodesOf = (protocol: UserProtocol, source: NodeSource): readonly SeenNode[] =>
  Object.freeze(Array.from({ length: protocol.nodes }, (_, id) => seenNode(protocol, source, nodeId(id))));

export type SeenNode = {
  readonly id: number;
  readonly status: NodeStatus;
  /** A node that is down is as its last step left it. One that has never started is as `create` returns it. */
  readonly node: UserNode;
  readonly disk: unknown;
};

function seenNode(protocol: UserProtocol, source: NodeSource, id: NodeId): SeenNode {
  let unstarted: UserNode | null = null;
  return {
    id,
    get status() {
      return source.statusOf(id);
    },
    get node() {
      const node = source.machineOf(id)?.node ?? null;
      if (node !== null) return node;
      unstarted ??= protocol.create(id, [...Array(protocol.nodes).keys()], undefined, stillHost);
      return unstarted;
    },
    get disk() {
      return source.machineOf(id)?.savedData.value;
    },
  };
}

const stillHost = { now: () => 0, random: () => 0 };
