/** Evaluates the user's invariants on the nodes of a state. Many states have the same nodes, so results are kept. */
import type { NodeId } from '../../../../paxos/ballot.js';
import { hashVector } from '../../../../sim/explore/intern.js';
import { createRecentFilter } from '../../../../sim/explore/search.js';
import { UserChecks } from '../../core/user-checks.js';
import type { UserNode, UserProtocol } from '../../core/user-protocol.js';
import type { Local, NodeGraph } from './node-graph.js';

/** A node that is down stays as its last step left it. */
export type ShownLocal = { readonly local: Local; readonly isDown: boolean };

/** The cost of evaluating the invariants, in steps of the search. */
const workPerCheck = 20;

export class InvariantCheck {
  /** The caller puts the nodes here, by id. */
  readonly nodes: ShownLocal[] = [];
  readonly checks: UserChecks;
  readonly #ids: Int32Array;
  readonly #hash = new Int32Array(2);
  readonly #isRecent = createRecentFilter(18);
  /** Half of the hash of each set of nodes that has broken an invariant. */
  readonly #suspects = new Set<number>();

  constructor(
    protocol: UserProtocol,
    private readonly graph: NodeGraph,
  ) {
    this.#ids = new Int32Array(protocol.nodes);
    const source = {
      machineOf: (node: NodeId) => graph.machineOf((this.nodes[node] as ShownLocal).local),
      statusOf: (node: NodeId) => (this.nodes[node]?.isDown ? ('down' as const) : ('running' as const)),
    };
    this.checks = new UserChecks(protocol, source, (text) => graph.warnings.add(text), graph.watch.lacksReturn);
  }

  /** Returns the first invariant that is broken, or why one gave no result. Null if all hold. */
  finding(): string | null {
    const { nodes, graph } = this;
    for (let id = 0; id < nodes.length; id++) {
      const { local, isDown } = nodes[id] as ShownLocal;
      this.#ids[id] = isDown ? ~local.id : local.id;
    }
    hashVector(this.#ids, this.#hash);
    const a = this.#hash[0] ?? 0;
    if (this.#isRecent(a, this.#hash[1] ?? 0) && (this.#suspects.size === 0 || !this.#suspects.has(a))) return null;
    const running: UserNode[] = [];
    for (const { local, isDown } of nodes) if (!isDown) running.push(graph.machineOf(local).node as UserNode);
    graph.work += workPerCheck;
    graph.forgetReading();
    const { broken, failure } = this.checks.brokenInvariants(running);
    graph.noteReading(invariantWord);
    const finding = broken[0]?.invariant ?? failure;
    if (finding !== null) this.#suspects.add(a);
    return finding;
  }
}

const invariantWord = (): string => 'invariant';
