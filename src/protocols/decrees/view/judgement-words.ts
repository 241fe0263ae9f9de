/** Words for a judgement that the log and the second row share. */
import type { NodeId } from '../../../paxos/ballot.js';

/** As in "with 1 of the 2 votes that it needs". */
export function shortfallText(held: readonly NodeId[], needed: number, noun: 'vote' | 'promise'): string {
  if (needed === 1) return `without the ${noun} that it needs`;
  return `with ${held.length === 0 ? 'none' : held.length} of the ${needed} ${noun}s that it needs`;
}
