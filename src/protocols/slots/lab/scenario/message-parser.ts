/** Parses a message of a replicated log that a scenario forges. One with a client command cannot be forged. */
import { type Ballot, nodeId, type Slot } from '../../../../paxos/ballot.js';
import type { Message } from '../../../../paxos/message.js';
import { noOp } from '../../../../paxos/encoding/command.js';

export const logMessageSyntaxes = [
  'prepare <ballot> from slot <number>',
  'accept <ballot> slot <number>: no-op',
  'accepted <ballot> slot <number>',
  'rejected <ballot> promised <ballot>',
  'heartbeat <ballot> decided below <slot>',
  'decisions <ballot> slot <number>: no-op',
  'catch-up from slot <number>',
  'join',
] as const;

/**
 * The nonce in a forged heartbeat. No real heartbeat has this nonce, so a leader does not count the replies to a forged
 * one.
 */
const unusedNonce = 0;

/** Parses a message of a replicated log. Returns null if the text matches none of `logMessageSyntaxes`. */
export function parseLogMessage(words: string): Message | null {
  if (words === 'join') return { type: 'join' };
  const [, asked] = /^catch-up from slot (\d+)$/.exec(words) ?? [];
  if (asked !== undefined) return { type: 'catch-up', from: parseSlot(asked) };
  const [, type, round, seat, rest = ''] = /^([a-z0-9]+) (\d+)\.(\d+) (.+)$/.exec(words) ?? [];
  if (round === undefined || seat === undefined) return null;
  const ballot: Ballot = { round: Number(round), node: nodeId(Number(seat)) };
  const [, filled] = /^slot (\d+): no-op$/.exec(rest) ?? [];
  if (type === 'accept' && filled !== undefined) {
    return { type: 'slot-accept', ballot, first: parseSlot(filled), decided: parseSlot('0'), values: [noOp] };
  }
  if (type === 'decisions' && filled !== undefined) {
    const first = parseSlot(filled);
    return { type, first, proposals: [{ ballot, value: noOp }], endSlot: (first + 1) as Slot };
  }
  const [, slot] = /^(?:from slot|slot|decided below|decided to) (\d+)$/.exec(rest) ?? [];
  const [, above, by] = /^promised (\d+)\.(\d+)$/.exec(rest) ?? [];
  if (type === 'rejected' && above !== undefined) {
    const promised: Ballot = { round: Number(above), node: nodeId(Number(by)) };
    return { type: 'slot-rejected', ballot, promised, slot: parseSlot('0') };
  }
  if (slot === undefined) return null;
  if (type === 'prepare' && rest.startsWith('from')) return { type: 'slot-prepare', ballot, from: parseSlot(slot) };
  if (type === 'accepted' && rest.startsWith('slot'))
    return { type: 'slot-accepted', ballot, first: parseSlot(slot), count: 1 };
  if (type !== 'heartbeat' || !rest.startsWith('decided')) return null;
  return { type, ballot, nonce: unusedNonce, decided: parseSlot(slot) };
}

const parseSlot = (text: string): Slot => Number(text) as Slot;
