/** Follows every message of a trace to its fate, for those who print or draw the trace once. It forgets nothing. */
import type { NodeId } from '../../paxos/ballot.js';
import type { TraceRecord } from '../../schema/trace.js';
import { copiesOf, fateAfter, type FateEvent, fateEventOf, fateOfSent, type MessageFate } from './message-fate.js';
import { messageKeyText, type SentCopy } from './step.js';
import type { MessageKey } from '../../paxos/node-runner.js';

type Followed<Copy> = { readonly copy: Copy; fate: MessageFate };

/** What a record has done to a message, whose fate was `before`. */
export type FateChange<Copy> = { readonly copy: Copy; readonly event: FateEvent; readonly before: MessageFate };

export class SentMessages<Copy extends Pick<SentCopy, 'key' | 'to'>> {
  readonly #all = new Map<string, Followed<Copy>>();
  /** The messages of which a copy is left. */
  readonly #underWay = new Set<Followed<Copy>>();
  readonly #exitedNodes = new Set<NodeId>();

  add(copy: Copy): MessageFate {
    const followed = { copy, fate: fateOfSent(this.#exitedNodes.has(copy.to)) };
    this.#all.set(messageKeyText(copy.key), followed);
    if (copiesOf(followed.fate) > 0) this.#underWay.add(followed);
    return followed.fate;
  }

  /** Returns what the record means for the messages that were added. */
  fold(record: TraceRecord): readonly FateChange<Copy>[] {
    const told = fateEventOf(record);
    if (told !== null) {
      const followed = this.#all.get(messageKeyText(told.key));
      return followed === undefined ? [] : [this.#change(followed, told.event)];
    }
    if (record.kind !== 'process') return [];
    if (record.event.type === 'spawned') this.#exitedNodes.delete(record.subject);
    if (record.event.type !== 'exited') return [];
    this.#exitedNodes.add(record.subject);
    return [...this.#underWay]
      .filter(({ copy }) => copy.to === record.subject)
      .map((followed) => this.#change(followed, 'no receiver'));
  }

  find(key: MessageKey): Copy | undefined {
    return this.#all.get(messageKeyText(key))?.copy;
  }

  /** The messages in the order in which they were added. */
  all(): Iterable<Readonly<Followed<Copy>>> {
    return this.#all.values();
  }

  #change(followed: Followed<Copy>, event: FateEvent): FateChange<Copy> {
    const { copy, fate: before } = followed;
    followed.fate = fateAfter(before, event);
    if (copiesOf(followed.fate) > 0) this.#underWay.add(followed);
    else this.#underWay.delete(followed);
    return { copy, event, before };
  }
}
