/**
 * The session check. Session ids have 32 bits, and replicas keep them forever, so a client may draw one that is taken.
 * Its commands would then look like repetitions, and get the earlier client's results.
 *
 * So a client that was started by hand first asks the leader about its id, and draws another if it is taken. A
 * supervisor needs no check: it gives each of its clients a different id.
 *
 * The question is a `read` with the sequence number 0, which no operation has. The leader treats it as linearizable,
 * so it sees every session that had executed a command when the question arrived. Its operation is a real read of the
 * app. A leader of a release without the check simply answers that read, and the client goes on unchecked.
 */
import { digestOfText } from '../../../paxos/encoding/digest.js';
import type { AppName } from '../../../paxos/settings/app.js';

export const sessionCheckSequence = 0;

/** A cheap read of each app. A user's state machine has no reads, so an older leader never answers its check. */
export const sessionCheckReads: { readonly [Name in AppName]: string | null } = {
  kv: 'get session-check',
  chat: 'history 1',
  bank: 'total',
  register: 'read',
  custom: null,
};

/**
 * Returns the leader's answer to a check. The text is part of the wire format. It names the id, so that a stored value
 * in an older leader's answer cannot make a client draw again and again.
 */
export const sessionCheckResult = (session: number, isTaken: boolean): string =>
  `session ${session} is ${isTaken ? 'taken' : 'free'}`;

/** Draws the next id. The random disk id sets this client apart from others that began with the same session id. */
export const nextSessionId = (taken: number, disk: string): number => digestOfText(`${disk}.${taken}`) >>> 0;
