/**
 * What has become of the messages that one start of a sender has sent to one receiver. The records of the two may come
 * in any order, but each one's come in their own.
 */
import { keepNewest } from '../../../collections/update.js';
import type { MessageKey } from '../../../paxos/node-runner.js';

/** A step sends fewer copies than this. */
const partsLimit = 2 ** 23;
const placeOf = ({ step, part }: Pick<MessageKey, 'step' | 'part'>): number => step * partsLimit + part;

/** Lost messages never arrive. Beyond so many, the older half is forgotten. */
export const unarrivedMax = 10_000;

export class LinkHistory {
  /** When the message arrived that was sent last of all that have. */
  newestAtMs = 0;
  #newest = -1;
  #newestSent = -1;
  /** The messages that have not arrived, in their order, each with the time since which the trace is silent about it. */
  readonly #unarrived = new Map<number, number>();
  /** An earlier message is never taken for a copy, since it may be one that we forgot. */
  #firstRemembered = 0;
  readonly #arrivedBeforeSent = new Set<number>();
  /** Earlier messages may have been lost while the receiver was down. */
  #firstOwed = 0;
  #receiverIncarnation: number;

  constructor(isReceiverLate: boolean) {
    this.#receiverIncarnation = isReceiverLate ? 0 : 1;
  }

  noteSent(key: Pick<MessageKey, 'step' | 'part'>, atMs: number): void {
    this.#newestSent = placeOf(key);
    if (!this.#arrivedBeforeSent.delete(this.#newestSent)) this.#unarrived.set(this.#newestSent, atMs);
    if (this.#unarrived.size <= unarrivedMax) return;
    keepNewest(this.#unarrived, unarrivedMax / 2);
    this.#firstRemembered = this.#unarrived.keys().next().value ?? 0;
  }

  /** The message has reached the receiver's process, where a fault keeps it waiting. */
  noteWaiting(key: MessageKey): void {
    if (this.#unarrived.has(placeOf(key))) this.#unarrived.set(placeOf(key), Number.POSITIVE_INFINITY);
  }

  noteArrival(key: MessageKey, incarnation: number, atMs: number): { isCopy: boolean; isOvertaken: boolean } {
    const place = placeOf(key);
    const isCopy = place > this.#newestSent ? this.#arrivedBeforeSent.has(place) : !this.#unarrived.delete(place);
    if (place > this.#newestSent) this.#arrivedBeforeSent.add(place);
    if (incarnation !== this.#receiverIncarnation) {
      this.#receiverIncarnation = incarnation;
      this.#firstOwed = place;
    }
    const isOvertaken = place < this.#newest;
    if (place > this.#newest) {
      this.#newest = place;
      this.newestAtMs = atMs;
    }
    return { isCopy: isCopy && place >= this.#firstRemembered, isOvertaken };
  }

  /** Whether a message has arrived before an earlier one. Only for ordered links: it forgets what a crash has lost. */
  hasGap(): boolean {
    for (const place of this.#unarrived.keys()) {
      if (place >= this.#firstOwed) return place < this.#newest;
      this.#unarrived.delete(place);
    }
    return false;
  }

  /** When the first message was sent of which the trace shows nothing more; infinite if there is none. */
  firstVanishedMs(): number {
    return [...this.#unarrived.values()].find(Number.isFinite) ?? Number.POSITIVE_INFINITY;
  }
}
