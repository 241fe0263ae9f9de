/** The session id that a supervised node gets at its start. */
import type { NodeId } from '../../paxos/ballot.js';
import { digestOfText } from '../../paxos/encoding/digest.js';

/** More than the number of node ids of any protocol. */
const idsPerIncarnation = 1_024;

/**
 * Returns an id that no other start of any node has in this run, so that two clients never share a session. Multiplying
 * by an odd number keeps 32-bit numbers distinct, and spreads them: nodes also count their nonces up from this id.
 */
export const supervisedSessionId = (run: string, node: NodeId, incarnation: number): number =>
  Math.imul(digestOfText(run) + incarnation * idsPerIncarnation + node, 0x9e3779b1) >>> 0;
