/**
 * The way out of a blocked cluster, for the Try row. It is apart from tries.ts, which is loaded before the colours are
 * chosen, and so must not import the picture.
 */
import { headlineOf, isStandstill } from '../picture/headline.js';
import type { RunFacts } from './facts.js';
import { isAnyFaultInForce } from './faults-in-force.js';
import { endFaults, type FirstStep } from './tries.js';

/** Null unless the second row says BLOCKED or NO QUORUM of the present. */
export function unblockingStepOf(facts: RunFacts): FirstStep {
  if (facts.viewedEvent?.isPast === true || !isStandstill(headlineOf(facts).state)) return null;
  return isAnyFaultInForce(facts) ? endFaults : 'skip this (J)';
}
