/**
 * Holds back the messages of peers until a program has answered `init`. A program that handles each message in a
 * thread of its own could otherwise handle a peer's message before it knows its own name.
 */
import { type HostedEnvelope, inFlightBytesMax } from '../clients/network.js';

/** Messages beyond this number, or beyond `inFlightBytesMax`, are lost, as if the program were still down. */
const heldMessagesMax = 10_000;

export class EarlyMessages {
  /** Null once the program is ready for messages. */
  #held: HostedEnvelope[] | null = [];
  #heldBytes = 0;

  /** Returns false if the message may be delivered at once. */
  hold(envelope: HostedEnvelope): boolean {
    if (this.#held === null) return false;
    const bytes = this.#heldBytes + Buffer.byteLength(envelope.text);
    if (this.#held.length >= heldMessagesMax || bytes > inFlightBytesMax) return true;
    this.#held.push(envelope);
    this.#heldBytes = bytes;
    return true;
  }

  /**
   * Returns the held messages, and holds no more. Call it when the program answers `init`, or sends any other message:
   * the program then knows its name, and may be waiting for a peer or a service before it answers `init`.
   */
  release(): readonly HostedEnvelope[] {
    const held = this.#held ?? [];
    this.#held = null;
    return held;
  }
}
