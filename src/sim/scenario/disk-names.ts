/** The disks of a scenario have numbers: "a2#3" is the third disk of a2. */
import type { NodeId } from '../../paxos/ballot.js';
import { hexId } from '../world/disk.js';

/** The fixed seed of all scenarios. Disk ids derive from the seed, so they are the same in every replay. */
export const scenarioSeed = 0;

/** Returns the hexadecimal id of a node's n-th disk. The first disk has n = 1. */
export const nthDiskId = (node: NodeId, nth: number): string => hexId(scenarioSeed, node + 1, nth - 1);

/**
 * Parses a node with a disk number: "a2#3" means a2 with its third disk. A scenario may name a disk that the node never
 * had, to forge a stray message from another cluster.
 */
export function parseNodeWithDisk(
  text: string,
  nodes: ReadonlyMap<string, NodeId>,
): { readonly node: NodeId; readonly disk: string } | null {
  const [, name = '', nth = '1'] = /^([^#]+)(?:#([1-9]))?$/.exec(text) ?? [];
  const node = nodes.get(name);
  return node === undefined ? null : { node, disk: nthDiskId(node, Number(nth)) };
}
