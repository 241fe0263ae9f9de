/**
 * The datagram that shows in a worker's socket where the fault rules changed (node/network/rules-at-arrival.ts). Only a
 * supervisor sends it, to its own workers, so it is no released format.
 */
import type { NodeId } from '../../paxos/ballot.js';

/** `node` is needed since a whole multicast group gets the mark. `serial` grows from one mark to the next. */
export type RuleMark = { readonly node: NodeId; readonly serial: number };

/** No message begins with a zero. */
export const encodeRuleMark = (cluster: string, { node, serial }: RuleMark): Uint8Array =>
  new TextEncoder().encode(`\0${cluster} ${node} ${serial}`);

export function decodeRuleMark(cluster: string, bytes: Uint8Array): RuleMark | null {
  if (bytes[0] !== 0) return null;
  const fields = /^(\w+) (\d+) (\d+)$/.exec(new TextDecoder().decode(bytes.subarray(1)));
  return fields?.[1] === cluster ? { node: Number(fields[2]) as NodeId, serial: Number(fields[3]) } : null;
}
