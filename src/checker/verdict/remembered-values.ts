/** Small tools for the ballots and values that checkers remember. */
import { type Ballot, compareBallots } from '../../paxos/ballot.js';
import type { EvidenceRecord } from './violations.js';

/** A ballot or proposal, and the record that shows it. */
export type ValueWithEvidence<Thing> = { readonly value: Thing; readonly origin: EvidenceRecord };

export function higherPromise(
  a: ValueWithEvidence<Ballot> | null,
  b: ValueWithEvidence<Ballot> | null,
): ValueWithEvidence<Ballot> | null {
  if (a === null || b === null) return a ?? b;
  return compareBallots(a.value, b.value) >= 0 ? a : b;
}

/** `compactValue` shortens values that are longer than this. */
const compactValueLength = 64;

/**
 * Shortens a long value to a prefix, its length and its hash. The result can still be used to compare values, barring a
 * hash collision.
 */
export function compactValue(value: string): string {
  if (value.length <= compactValueLength) return value;
  let hash = 0x811c9dc5;
  for (let index = 0; index < value.length; index++) hash = Math.imul(hash ^ value.charCodeAt(index), 0x01000193);
  return `${value.slice(0, compactValueLength)}... (${value.length} characters, ${(hash >>> 0).toString(16)})`;
}

/**
 * Converts a ballot to one number. Different ballots give different numbers, since ids are below 2^21 and rounds below
 * 2^32.
 */
export const ballotKey = (ballot: Ballot): number => ballot.round * 0x20_0000 + ballot.node;
