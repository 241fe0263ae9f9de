/**
 * Queues, sets and counters of a broadcast node that must be empty once all values are learned and no messages are in
 * flight.
 */
import type { BroadcastNode } from '../../../../src/protocols/broadcast/core/machine.js';

/** Returns the names and sizes of all queues, sets and counters that are not empty. */
export function leftoversOf(node: BroadcastNode): Readonly<Record<string, number>> {
  return Object.fromEntries(Object.entries(sizesOf(node)).filter(([, size]) => size !== 0));
}

function sizesOf({ role, state }: BroadcastNode): Readonly<Record<string, number>> {
  switch (role) {
    case 'client': {
      const { waitingValues, waitingHead, inFlight, isResendTimerSet, isBatchTimerSet } = state;
      return {
        waiting: waitingValues.length,
        head: waitingHead,
        onTheWay: inFlight.length,
        timers: Number(isResendTimerSet) + Number(isBatchTimerSet),
      };
    }
    case 'proposer': {
      const { leadership, proposedConfiguration } = state;
      const asking = proposedConfiguration === null ? 0 : 1;
      if (leadership === null) return { asking };
      if (leadership.type === 'candidacy') return { asking, candidacy: 1 };
      const { inFlight, decidedAbove, proposalsToAdopt, queue, nextSlot, decidedBelow, sessions } = leadership;
      const { texts, textsHead, valueCount, characterCount } = queue;
      const open = [...sessions.values()].filter(
        ({ receivedRanges, decidedRanges: done }) => String(receivedRanges) !== String(done),
      ).length;
      return {
        ...{ asking, inFlight: inFlight.size, decidedAbove: decidedAbove.size, reported: proposalsToAdopt.size, open },
        ...{
          undecided: nextSlot - decidedBelow,
          waiting: texts.length,
          head: textsHead,
          values: valueCount,
          units: characterCount,
        },
      };
    }
    case 'acceptor': {
      const { promiseParts, endSlot, decidedBelow, persistedDecidedBelow } = state;
      return {
        report: promiseParts.length,
        undecided: endSlot - decidedBelow,
        unwritten: decidedBelow - persistedDecidedBelow,
      };
    }
    case 'learner': {
      const { slots, appliedBelow, decidedElsewhereBelow, requestedSlots } = state;
      return { slots: slots.size, untold: decidedElsewhereBelow - appliedBelow, asked: requestedSlots.size };
    }
  }
}
