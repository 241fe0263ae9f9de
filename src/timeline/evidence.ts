/** Finds the decree and the quorum replies that are involved in a violation. */
import { subject, type Violation } from '../checker/verdict/verdict.js';
import { type Decree, decreeNumber, isSameBallot } from '../paxos/ballot.js';
import type { Message } from '../paxos/message.js';
import type { StepRecord } from '../schema/trace.js';
import { ballotsInMessage } from '../views/diagram/row-text.js';
import { decreeRangeOf } from '../views/trace/messages.js';

/** Returns the first slot or decree that the violation's evidence names, or null. */
export function reportedDecreeOf({ evidence }: Violation): Decree | null {
  const [slot] = evidence.flatMap((each) => each[subject]?.slot ?? []);
  return slot === undefined ? null : decreeNumber(slot);
}

/** Returns the decree of the message that a step received, or null if the message covers no decree or several. */
export function onlyDecreeOf({ input }: StepRecord): Decree | null {
  const range = input.type === 'message' ? decreeRangeOf(input.message) : null;
  return range?.count === 1 ? decreeNumber(range.first) : null;
}

const promiseTypes: readonly Message['type'][] = ['promise', 'slot-promise'];
const voteTypes: readonly Message['type'][] = ['accepted', 'slot-accepted', 'broadcast-accepted'];

/**
 * Whether this step proposes a value in response to a client's request. We use this test to leave the client's step out
 * of a violation's evidence. A request cannot make a proposal unsafe.
 */
export const isProposalOnRequest = ({ input, effects }: StepRecord): boolean =>
  input.type === 'message' &&
  (input.message.type === 'submit' || input.message.type === 'client-request') &&
  effects.some(({ type }) => type === 'propose');

/**
 * Returns a predicate that finds the other steps of a quorum:
 * - If `step` votes, the predicate matches all steps that vote in the same ballot.
 * - If `step` proposes a value, the predicate matches all steps that send a promise for the same ballot.
 *
 * Returns null if `step` neither votes nor proposes.
 */
export function quorumReplyTest(step: StepRecord, decree: Decree): ((record: StepRecord) => boolean) | null {
  const ballotsSent = ({ effects }: StepRecord, types: readonly Message['type'][]) =>
    effects.flatMap((effect) => {
      if (effect.type !== 'send' || !types.includes(effect.message.type)) return [];
      const { first, count } = decreeRangeOf(effect.message) ?? { first: decree, count: 1 };
      return first <= decree && decree < first + count ? ballotsInMessage(effect.message) : [];
    });
  const [voted] = ballotsSent(step, voteTypes);
  const ballot = voted ?? step.effects.find((effect) => effect.type === 'propose')?.proposal.ballot;
  if (ballot === undefined) return null;
  const types = voted === undefined ? promiseTypes : voteTypes;
  return (record) => ballotsSent(record, types).some((each) => isSameBallot(each, ballot));
}
