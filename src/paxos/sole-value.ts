/** A decree that is opened for one value of the user. The values that the preset gives to the clients stay out of it. */
import type { Decree, NodeId } from './ballot.js';
import type { PlanValueInput } from './effect.js';

export type SoleValue = {
  readonly decree: Decree;
  /** The client that submits the value. It submits it again after a restart, as it would the value of its preset. */
  readonly client: NodeId;
  readonly value: string;
  readonly proposer: NodeId | null;
};

/**
 * Returns the input that a node must get before it opens the decree, also after a restart. Null if the decree has no
 * sole value, or if the node is not a client.
 */
export function planValueInput(
  sole: SoleValue | null,
  node: NodeId,
  clients: readonly NodeId[],
): PlanValueInput | null {
  if (sole === null || !clients.includes(node)) return null;
  const { decree, client, value, proposer } = sole;
  return { type: 'plan-value', decree, ...(node === client ? { value, proposer } : { value: null, proposer: null }) };
}
