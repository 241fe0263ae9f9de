/** Counts the distinct values of each field of each node, to tell the user where the states come from. */
import { getOrAdd } from '../../../../collections/update.js';
import type { NodeId } from '../../../../paxos/ballot.js';
import { hashOfText } from '../../../../sim/explore/intern.js';

export type FieldCount = { readonly field: string; readonly node: NodeId; readonly values: number };

export class FieldValues {
  readonly #hashes = new Map<string, Map<NodeId, Set<number>>>();

  add(node: NodeId, field: string, text: string): void {
    const [a, b] = hashOfText(text);
    const byNode = getOrAdd(this.#hashes, field, () => new Map<NodeId, Set<number>>());
    getOrAdd(byNode, node, () => new Set()).add(a * 2 ** 20 + (b >>> 12));
  }

  /** The fields that have changed, each in the node where it has the most values. The largest comes first. */
  ranked(): readonly FieldCount[] {
    const byValues = (a: FieldCount, b: FieldCount): number => b.values - a.values;
    return [...this.#hashes]
      .map(([field, byNode]) => [...byNode].map(([node, { size }]) => ({ field, node, values: size })))
      .flatMap((counts) => counts.sort(byValues).slice(0, 1))
      .filter(({ values }) => values > 1)
      .sort(byValues);
  }
}
