/** Quorum sizes. Every phase-1 quorum must intersect every phase-2 quorum. Otherwise two values could be chosen. */
import type { Bugs } from './bugs.js';

/** The numbers of acceptors that must promise (phase 1) and accept (phase 2). */
export type QuorumSizes = { readonly phase1: number; readonly phase2: number };

/** Returns the quorum sizes that nodes with these bugs use. */
export function quorumsWithBugs({ phase1, phase2 }: QuorumSizes, acceptors: number, bugs: Bugs): QuorumSizes {
  if (bugs.has('half-is-a-quorum')) return { phase1: Math.ceil(acceptors / 2), phase2: Math.ceil(acceptors / 2) };
  if (bugs.has('small-phase-1-quorum')) return { phase1: Math.max(1, phase1 - 1), phase2 };
  if (bugs.has('small-phase-2-quorum')) return { phase1, phase2: Math.max(1, phase2 - 1) };
  return { phase1, phase2 };
}

/** Whether every phase-1 quorum intersects every phase-2 quorum. */
export const quorumsIntersect = ({ phase1, phase2 }: QuorumSizes, acceptors: number): boolean =>
  phase1 + phase2 > acceptors;

/** Returns majorities for both phases. Throws a RangeError for less than one acceptor. */
export function majorityQuorums(acceptors: number): QuorumSizes {
  if (!Number.isInteger(acceptors) || acceptors < 1)
    throw new RangeError(`the number of acceptors must be a whole number of at least 1, but is ${acceptors}`);
  const size = Math.floor(acceptors / 2) + 1;
  return { phase1: size, phase2: size };
}
