/**
 * Helpers for the state of a proposer, acceptor or learner. They copy the state, rename the acceptors in it for
 * symmetry reduction, and compute a key for comparing states.
 *
 * The helpers traverse any plain data, so they handle a new field automatically. To exclude a field from comparisons,
 * add it to `ignoredCounters`.
 */
import type { NodeId } from '../../paxos/ballot.js';
import type { SingleDecreeNode } from '../../protocols/decrees/core/machine.js';

/**
 * Maps an acceptor's old id to its new id, for symmetry reduction.
 *
 * The renaming code cannot tell ids from other numbers. It renames every number in a `Set`, and nothing else. Proposers
 * and learners must therefore keep all acceptor ids in sets, and keep other numbers out of sets.
 */
export type NodeRenaming = (node: NodeId) => NodeId;

/** Back-off counters, which are ignored when states are compared. The model checker has no notion of time. */
const ignoredCounters = new Set(['preemptionCount']);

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

export function canonicalKeyOf(value: unknown, leftOut: ReadonlySet<string> = ignoredCounters): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Map) {
    const entries = Array.from(
      value,
      ([name, each]) => `${canonicalKeyOf(name, leftOut)}:${canonicalKeyOf(each, leftOut)}`,
    );
    return `(${entries.sort().join(',')})`;
  }
  if (value instanceof Set) return `{${Array.from(value, String).sort().join(',')}}`;
  if (Array.isArray(value)) return `[${value.map((each) => canonicalKeyOf(each, leftOut)).join(',')}]`;
  let fields = '';
  // This code runs for every step, and `for...in` makes it twice as fast as `Object.keys` would.
  for (const name in value) {
    const each: unknown = value[name as keyof typeof value];
    if (typeof each === 'function' || leftOut.has(name)) continue;
    fields += `${fields === '' ? '' : ','}${name}:${canonicalKeyOf(each, leftOut)}`;
  }
  return `<${fields}>`;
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

function copyData<Value>(value: Value, rename: NodeRenaming | null): Value {
  return copyUnknown(value, rename) as Value;
}

function copyUnknown(value: unknown, rename: NodeRenaming | null): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Map) return new Map([...value].map(([name, each]) => [name, copyUnknown(each, rename)]));
  if (value instanceof Set) {
    const members: unknown[] = [...value];
    return new Set(
      rename === null ? members : members.map((id) => (typeof id === 'number' ? rename(id as NodeId) : id)),
    );
  }
  if (Array.isArray(value)) return value.map((each) => copyUnknown(each, rename));
  const copy: { [name: string]: unknown } = { ...value };
  for (const name in copy) {
    const each = copy[name];
    if (typeof each === 'object' && each !== null) copy[name] = copyUnknown(each, rename);
  }
  return copy;
}
