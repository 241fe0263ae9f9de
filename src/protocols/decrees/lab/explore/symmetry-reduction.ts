/**
 * Symmetry reduction and state fingerprints. Two states count as one if they differ only in the order of the acceptors.
 * To detect this, we sort the acceptors of each state and renumber them throughout the state.
 *
 * An acceptor's sort key has two parts:
 * - The acceptor's state, with the messages to and from it.
 * - What the proposers and learners have recorded about the acceptor, for example that it has promised.
 *
 * Acceptors with equal keys are interchangeable.
 */
import type { NodeId } from '../../../../paxos/ballot.js';
import type { AcceptorSteps } from './node-steps.js';
import {
  createPairMap,
  finishHash,
  mixHashLaneA,
  mixHashLaneB,
  withDoubleLength,
} from '../../../../sim/explore/intern.js';
import type { StateLayout } from './bounds.js';
import type { ProposerLearnerLinks } from './envelopes.js';
import type { NodeStates } from './node-states.js';

export type SymmetryReduction = {
  /** Sorts the acceptors of the state in place. */
  canonicalize(state: Int32Array): void;
  /**
   * Computes the state's 64-bit hash and writes it to `lastFingerprint` as two 32-bit numbers. The second number is
   * never 0, since 0 marks an empty bucket in the table of visited states.
   */
  fingerprint(state: Int32Array): void;
  readonly lastFingerprint: Int32Array;
  /** Returns how many distinct states result from reordering the acceptors of this state. */
  equivalentStateCount(state: Int32Array): number;
};

type Options = {
  readonly layout: StateLayout;
  readonly acceptors: readonly NodeId[];
  readonly nodes: NodeStates;
  readonly acceptorSteps: AcceptorSteps;
  readonly proposerLearnerLinks: ProposerLearnerLinks;
};

export function createSymmetryReduction(options: Options): SymmetryReduction {
  const { layout, acceptors } = options;
  const { proposerLearnerCount, numbersPerState } = layout;
  const count = acceptors.length;
  const keysA = new Int32Array(count);
  const keysB = new Int32Array(count);
  const order = new Int32Array(count);
  const before = new Int32Array(numbersPerState);
  const lastFingerprint = new Int32Array(2);
  const keys = createSortKeys(options);
  const renamed = createAcceptorRenaming(options);
  return {
    lastFingerprint,
    canonicalize(state) {
      for (let place = 0; place < count; place++) keys(state, place, keysA, keysB);
      if (!sortByKeys(order, keysA, keysB)) return;
      for (let part = 0; part < numbersPerState; part++) before[part] = state[part] ?? 0;
      let code = 0;
      for (let place = 0; place < count; place++) {
        const old = order[place] ?? 0;
        state[layout.firstAcceptorIndex + place] = before[layout.firstAcceptorIndex + old] ?? 0;
        code += old << (3 * place);
      }
      for (let seat = 0; seat < proposerLearnerCount; seat++) state[seat] = renamed(before[seat] ?? 0, code, order);
    },
    fingerprint: createFingerprint(options, lastFingerprint),
    equivalentStateCount(state) {
      for (let place = 0; place < count; place++) keys(state, place, keysA, keysB);
      const alike = new Map<string, number>();
      let orbit = 1;
      for (let place = 0; place < count; place++) {
        const key = `${keysA[place]} ${keysB[place]}`;
        const same = (alike.get(key) ?? 0) + 1;
        alike.set(key, same);
        orbit *= (place + 1) / same;
      }
      return Math.round(orbit);
    },
  };
}

/**
 * Returns a function that computes an acceptor's sort key. The key is a hash of the acceptor's state, its incoming and
 * outgoing messages, and what each proposer and learner knows about the acceptor.
 */
function createSortKeys({ layout, acceptors, nodes, acceptorSteps }: Options) {
  const { proposerLearnerCount, firstAcceptorIndex: first } = layout;
  const { table } = acceptorSteps;
  const { items } = nodes.stateTable;
  const count = acceptors.length;
  let known = 0;
  let memberships: Int32Array = new Int32Array(1024 * count);
  const learn = (): void => {
    while (items.length * count > memberships.length) memberships = withDoubleLength(memberships);
    for (; known < items.length; known++) {
      for (const [place, acceptor] of acceptors.entries()) {
        memberships[known * count + place] = nodes.acceptorOccurrenceHash(known, acceptor);
      }
    }
  };
  return (state: Int32Array, place: number, keysA: Int32Array, keysB: Int32Array): void => {
    if (known < items.length) learn();
    const column = state[first + place] ?? 0;
    let a = table.hashLanesA[column] ?? 0;
    let b = table.hashLanesB[column] ?? 0;
    for (let seat = 0; seat < proposerLearnerCount; seat++) {
      const membership = memberships[(state[seat] ?? 0) * count + place] ?? 0;
      a = mixHashLaneA(a, membership);
      b = mixHashLaneB(b, membership);
    }
    keysA[place] = a;
    keysB[place] = b;
  };
}

/** Fills `order` with the acceptors' indexes, sorted by key. Returns true if the sort moved any acceptor. */
function sortByKeys(order: Int32Array, keysA: Int32Array, keysB: Int32Array): boolean {
  let isMoved = false;
  for (let place = 0; place < order.length; place++) {
    const a = keysA[place] ?? 0;
    const b = keysB[place] ?? 0;
    let to = place;
    for (; to > 0; to--) {
      const other = order[to - 1] ?? 0;
      const otherA = keysA[other] ?? 0;
      if (otherA < a || (otherA === a && (keysB[other] ?? 0) <= b)) break;
      order[to] = other;
    }
    order[to] = place;
    if (to !== place) isMoved = true;
  }
  return isMoved;
}

/**
 * Returns a function that renames the acceptors in a node's state according to the permutation `order`. `code` is a
 * number that identifies the permutation, and serves as a cache key.
 */
function createAcceptorRenaming({ acceptors, nodes }: Options) {
  const known = createPairMap();
  return (state: number, code: number, order: Int32Array): number => {
    const found = known.get(state, code);
    if (found >= 0) return found;
    const names = new Map(acceptors.map((acceptor, place) => [acceptors[order[place] ?? 0] ?? acceptor, acceptor]));
    const next = nodes.withAcceptorsRenamed(state, (node) => names.get(node) ?? node);
    known.add(state, code, next);
    return next;
  };
}

function createFingerprint(options: Options, lanes: Int32Array): (state: Int32Array) => void {
  const { numbersPerState, proposerLearnerCount, linksIndex, faultBudgetIndex, firstAcceptorIndex } = options.layout;
  const nodeTable = options.nodes.stateTable;
  const middleTable = options.proposerLearnerLinks.table;
  const columnTable = options.acceptorSteps.table;
  return (state) => {
    let a = 0x6a09e667;
    let b = 0x3c6ef372;
    for (let seat = 0; seat < proposerLearnerCount; seat++) {
      const node = state[seat] ?? 0;
      a = mixHashLaneA(a, nodeTable.hashLanesA[node] ?? 0);
      b = mixHashLaneB(b, nodeTable.hashLanesB[node] ?? 0);
    }
    const between = state[linksIndex] ?? 0;
    a = mixHashLaneA(mixHashLaneA(a, middleTable.hashLanesA[between] ?? 0), state[faultBudgetIndex] ?? 0);
    b = mixHashLaneB(mixHashLaneB(b, middleTable.hashLanesB[between] ?? 0), state[faultBudgetIndex] ?? 0);
    for (let place = firstAcceptorIndex; place < numbersPerState; place++) {
      const column = state[place] ?? 0;
      a = mixHashLaneA(a, columnTable.hashLanesA[column] ?? 0);
      b = mixHashLaneB(b, columnTable.hashLanesB[column] ?? 0);
    }
    lanes[0] = finishHash(a);
    lanes[1] = finishHash(b) || 1;
  };
}
