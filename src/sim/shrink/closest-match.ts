/**
 * Finds the message or timer that a command of a script means. The script was recorded in an earlier run, so those of
 * a replay may differ slightly.
 */
import { isSameBallot } from '../../paxos/ballot.js';
import type { Datagram } from '../world/process.js';
import type { PendingTimer } from '../world/manual-world.js';
import { formatMessage, formatTimer, type MessageNotation } from '../scenario/notation/notation.js';
import { proposerBallotOf, type ManualAction } from './manual-command.js';
import type { Timer } from '../../paxos/effect.js';
import { isSlotMessage } from '../../schema/wire/messages.js';

export type DeliveryAction = Extract<ManualAction, { type: 'deliver' | 'duplicate' }>;

/**
 * Returns the message in flight that a script command refers to. An exact match is preferred. Otherwise a message with
 * the same type and ballot will do, since this replay may have chosen other values than the original run.
 * `hasSameSender` tells whether a message was sent by the same command as in the earlier run.
 */
export function matchingDatagram(
  inFlight: readonly Datagram[],
  { from, to, message }: DeliveryAction,
  names: MessageNotation,
  hasSameSender: (datagram: Datagram) => boolean,
): Datagram | null {
  const ballot = proposerBallotOf(message);
  const candidates = inFlight.filter(
    (datagram) =>
      datagram.from === from &&
      datagram.to === to &&
      isSameKind(datagram.message, message) &&
      isSameBallot(proposerBallotOf(datagram.message), ballot),
  );
  if (candidates.length < 2) return candidates[0] ?? null;
  const words = formatMessage(message, names);
  const isAlike = (datagram: Datagram): boolean => formatMessage(datagram.message, names) === words;
  if (!isSlotMessage(message)) return candidates.find(isAlike) ?? candidates[0] ?? null;
  // In a replicated log or an atomic broadcast, nodes resend their requests, and ignore replies to earlier attempts. So
  // it matters which one arrives. If the command that sent it is gone, pick the newest.
  const same = candidates.filter(hasSameSender);
  const closest = same.length > 0 ? same : candidates;
  return closest.findLast(isAlike) ?? closest.at(-1) ?? null;
}

/**
 * Fuzzy match: returns the latest message of the same kind to the same receiver, whatever its ballot. Prefers a message
 * from the same sender.
 */
export function similarDatagram(inFlight: readonly Datagram[], { from, to, message }: DeliveryAction): Datagram | null {
  const candidates = inFlight.filter((datagram) => datagram.to === to && isSameKind(datagram.message, message));
  return candidates.findLast((datagram) => datagram.from === from) ?? candidates.at(-1) ?? null;
}

/** Whether two messages have the same type and concern the same decree, first slot and part number. */
const isSameKind = (one: MessageFields, other: MessageFields): boolean =>
  ['type', 'decree', 'first', 'part'].every((field) => one[field] === other[field]);

type MessageFields = { readonly [field: string]: unknown };

/** Returns the most recently set timer that matches `wanted`. Earlier matches are obsolete. */
export function matchingTimer(
  own: readonly PendingTimer[],
  wanted: Timer,
  isLoose: boolean,
  names: MessageNotation,
): PendingTimer | null {
  const wish = formatTimer(wanted, names);
  const exact = own.findLast(({ timer }) => formatTimer(timer, names) === wish);
  const similar = isLoose ? own.findLast(({ timer }) => timer.type === wanted.type) : undefined;
  return exact ?? similar ?? null;
}
