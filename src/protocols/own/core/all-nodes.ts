/** The second argument of invariants and of the goal: every node by its id, with its disk. */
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
  Object.freeze(Array.from({ length: protocol.nodes }, (_, id) => new LookedUpNode(nodeId(id), protocol, source)));

export type SeenNode = {
  readonly id: number;
  readonly status: NodeStatus;
  /** A node that is down is as its last step left it. One that has never started is as `create` returns it. */
  readonly node: UserNode;
  readonly disk: unknown;
};

/**
 * Its getters are own fields, so that a copy with `...` has them. All instances share these functions: getters that are
 * made for each run lie among the old objects, and keep the whole run from the quick garbage collection.
 */
class LookedUpNode implements SeenNode {
  declare readonly status: NodeStatus;
  declare readonly node: UserNode;
  declare readonly disk: unknown;
  readonly #protocol: UserProtocol;
  readonly #source: NodeSource;
  #unstarted: UserNode | null = null;

  constructor(
    readonly id: NodeId,
    protocol: UserProtocol,
    source: NodeSource,
  ) {
    this.#protocol = protocol;
    this.#source = source;
    Object.defineProperties(this, LookedUpNode.#getters);
  }

  static readonly #getters: PropertyDescriptorMap = {
    status: {
      enumerable: true,
      get(this: LookedUpNode): NodeStatus {
        return this.#source.statusOf(this.id);
      },
    },
    node: {
      enumerable: true,
      get(this: LookedUpNode): UserNode {
        const node = this.#source.machineOf(this.id)?.node ?? null;
        if (node !== null) return node;
        const ids = [...Array(this.#protocol.nodes).keys()];
        this.#unstarted ??= this.#protocol.create(this.id, ids, undefined, stillHost);
        return this.#unstarted;
      },
    },
    disk: {
      enumerable: true,
      get(this: LookedUpNode): unknown {
        return this.#source.machineOf(this.id)?.savedData.value;
      },
    },
  };
}

const stillHost = { now: () => 0, random: () => 0 };
