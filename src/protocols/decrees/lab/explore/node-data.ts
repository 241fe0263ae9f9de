/**
 * Helpers for the state of a proposer, acceptor or learner. They copy the state, rename the acceptors in it for
 * symmetry reduction, and compute a key for comparing states.
 */
import type { NodeId } from '../../../../paxos/ballot.js';
import { canonicalKeyOf, copyData, type NodeRenaming } from '../../../../sim/explore/plain-data.js';
import type { SingleDecreeNode } from '../../core/machine.js';

/**
 * Deep-copies the node's proposer, acceptor and learner. The other fields are set at startup and never change during
 * the search, so the copy shares them with the original.
 */
export function copyNode(node: SingleDecreeNode, rename: NodeRenaming | null): SingleDecreeNode {
  return {
    ...node,
    proposer: copyData(node.proposer, rename),
    acceptor: copyData(node.acceptor, rename),
    learner: copyData(node.learner, rename),
  };
}

/** The part of a node that can be sent to another thread: the data of its roles, without functions. */
export type SerializableNode = Pick<SingleDecreeNode, 'canVote' | 'proposer' | 'acceptor' | 'learner'>;

export function serializableNodeOf({ canVote, proposer, acceptor, learner }: SingleDecreeNode): SerializableNode {
  return {
    canVote,
    proposer: dataFieldsOf(proposer),
    acceptor: dataFieldsOf(acceptor),
    learner: dataFieldsOf(learner),
  };
}

/**
 * Rebuilds a node object from the data that another thread sent. Functions cannot be sent between threads. We take the
 * functions from `fresh`, a new node with the same id.
 */
export function restoreSerializableNode(portable: SerializableNode, fresh: SingleDecreeNode): SingleDecreeNode {
  const { canVote, proposer, acceptor, learner } = portable;
  return {
    ...fresh,
    canVote,
    proposer: proposer === null ? null : { ...fresh.proposer, ...proposer },
    acceptor: acceptor === null ? null : { ...fresh.acceptor, ...acceptor },
    learner: learner === null ? null : { ...fresh.learner, ...learner },
  };
}

function dataFieldsOf<Role extends object>(role: Role | null): Role | null {
  if (role === null) return null;
  const fields = Object.entries(role).filter(([, value]) => typeof value !== 'function');
  return Object.fromEntries(fields) as Role;
}

/**
 * Returns a string for comparing node states. It covers the proposer, acceptor and learner, except for the fields in
 * `ignoredCounters`.
 */
export function keyOfNode({ proposer, acceptor, learner, canVote }: SingleDecreeNode): string {
  return `${canVote ? '' : 'silent '}${canonicalKeyOf(proposer)}${canonicalKeyOf(acceptor)}${canonicalKeyOf(learner)}`;
}

/**
 * A node keeps sets of acceptors, such as the acceptors that have promised. Returns a string with one digit per set: 1
 * if the set contains `acceptor`, and 0 if not.
 */
export function acceptorOccurrencesOf({ proposer, learner }: SingleDecreeNode, acceptor: NodeId): string {
  return `${acceptorOccurrencesIn(proposer, acceptor)}/${acceptorOccurrencesIn(learner, acceptor)}`;
}

function acceptorOccurrencesIn(value: unknown, acceptor: NodeId): string {
  if (value instanceof Set) return value.has(acceptor) ? '1' : '0';
  if (value instanceof Map) {
    const entries = [...value].map(
      ([name, each]) => [canonicalKeyOf(name), acceptorOccurrencesIn(each, acceptor)] as const,
    );
    return entries
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, bits]) => bits)
      .join('');
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return '';
  return Object.values(value)
    .map((each) => acceptorOccurrencesIn(each, acceptor))
    .join('');
}
