/**
 * Helpers that copy the state of a node, and compute a key for comparing states.
 *
 * The helpers traverse any plain data, so they handle a new field automatically. To exclude a field from comparisons,
 * add it to `ignoredCounters`.
 */
import type { NodeId } from '../../paxos/ballot.js';

/**
 * Maps an acceptor's old id to its new id, for symmetry reduction.
 *
 * The renaming code cannot tell ids from other numbers. It renames every number in a `Set`, and nothing else. Proposers
 * and learners must therefore keep all acceptor ids in sets, and keep other numbers out of sets.
 */
export type NodeRenaming = (node: NodeId) => NodeId;

/** Back-off counters, which are ignored when states are compared. The model checker has no notion of time. */
const ignoredCounters = new Set(['preemptionCount']);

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

export function copyData<Value>(value: Value, rename: NodeRenaming | null): Value {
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
