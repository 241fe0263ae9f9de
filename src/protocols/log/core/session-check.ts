/**
 * The session check. Session ids have 32 bits, and replicas keep them forever, so a client may draw one that is taken.
 * Its commands would then look like repetitions, and get the earlier client's results.
 *
 * So a client that was started by hand first asks the leader about its id, and draws another if it is taken. A
 * supervisor needs no check: it gives each of its clients a different id.
 *
 * The question is a `read` with the sequence number 0, which no operation has. The leader treats it as linearizable,
 * so it sees every session that had executed a command when the question arrived.
 */
import { digestOfText } from '../../../paxos/encoding/digest.js';
import type { AppName } from '../../../paxos/settings/app.js';

export const sessionCheckSequence = 0;

/** The operation that each app's check carries. No leader executes it, but datagrams and recordings have these texts. */
export const sessionCheckReads: { readonly [Name in AppName]: string } = {
  kv: 'get session-check',
  chat: 'history 1',
  bank: 'total',
  register: 'read',
  custom: 'session-check',
};

/** Returns the leader's answer to a check. The text is part of the wire format. */
export const sessionCheckResult = (session: number, isTaken: boolean): string =>
  `session ${session} is ${isTaken ? 'taken' : 'free'}`;

/** Draws the next id. The random disk id sets this client apart from others that began with the same session id. */
export const nextSessionId = (taken: number, disk: string): number => digestOfText(`${disk}.${taken}`) >>> 0;
