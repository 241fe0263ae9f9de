/**
 * The colours of nodes, chosen to be readable on both white and black backgrounds. With 256 colours, the contrast ratio
 * is at least 3.4. With only the basic colours, it is as high as those allow.
 */
import type { NodeId } from '../../paxos/ballot.js';

const colours256 = [31, 130, 28, 134, 63, 168, 30, 100, 64, 97] as const;

/** Returns the colour of a node. A node has the same colour everywhere. Neighbouring nodes have different colours. */
const nodeColour = (node: NodeId): number => colours256[node % colours256.length] ?? colours256[0];

const colours16 = [36, 35, 32, 34] as const;

/** Returns the parameters of an SGR escape sequence, for a terminal with 256 colours or only basic colours. */
export const nodeColourSequence = (node: NodeId, has256: boolean): string =>
  has256 ? `38;5;${nodeColour(node)}` : String(colours16[node % colours16.length]);
