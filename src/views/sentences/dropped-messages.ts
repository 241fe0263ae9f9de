/**
 * Finds the lost messages that deserve a line in the ordinary log: those that the user could see waiting, in a pause or
 * held by a rule. All other losses are too many, and appear only at the level `debug`.
 */
import { keepNewest } from '../../collections/update.js';
import { heldMessagesMax } from '../../faults/held-messages.js';
import type { Message } from '../../paxos/message.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import { hasEffect, messageKeyText, sentCopiesOf } from '../trace/step.js';
import { isRoutineMessage } from '../words/message-words.js';

/** `message` is null if it was sent too long ago. */
type DroppedMessage = { readonly key: MessageKey; readonly message: Message | null };

/** The record of a loss lacks the message, so it is looked up in this many steps. */
const sendingStepsMax = 200;

export class DroppedMessages {
  #isPaused = false;
  #sendingSteps: StepRecord[] = [];
  #held = new Map<string, Message | null>();

  fork(): DroppedMessages {
    const fork = new DroppedMessages();
    fork.#isPaused = this.#isPaused;
    fork.#sendingSteps = [...this.#sendingSteps];
    fork.#held = new Map(this.#held);
    return fork;
  }

  /** Takes the next record. Returns the message if the record reports such a loss. */
  fold(record: TraceRecord): DroppedMessage | null {
    if (record.kind === 'pause') this.#isPaused = record.change !== 'resumed';
    if (record.kind === 'step' && hasEffect(record, 'send') && this.#sendingSteps.push(record) > 1.25 * sendingStepsMax)
      this.#sendingSteps = this.#sendingSteps.slice(-sendingStepsMax);
    if (record.kind !== 'fate') return null;
    const key = record.message;
    if (record.fate === 'held') {
      this.#held.set(messageKeyText(key), this.#held.get(messageKeyText(key)) ?? this.#sentMessage(key));
      keepNewest(this.#held, heldMessagesMax);
    }
    if (record.fate !== 'lost') return null;
    const held = this.#held.get(messageKeyText(key));
    if (held !== undefined) return { key, message: held };
    if (!this.#isPaused) return null;
    const message = this.#sentMessage(key);
    return message !== null && isRoutineMessage(message) ? null : { key, message };
  }

  #sentMessage({ from, incarnation, step, part }: MessageKey): Message | null {
    const sending = this.#sendingSteps.findLast(
      (each) => each.node === from && each.incarnation === incarnation && each.sequence === step,
    );
    return sending === undefined ? null : (sentCopiesOf(sending)[part]?.message ?? null);
  }
}
