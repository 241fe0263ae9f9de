/**
 * The lines and messages of the events that the diagram shows without debug lines. In an idle cluster, heartbeats push
 * them out of the log and the list of messages, but not out of these lists.
 */
import { pushAll } from '../../collections/long-lists.js';
import type { EventLogLine } from '../sentences/sentence.js';
import type { MessageView } from '../trace/messages.js';
import { firstListedEvent, isShownAtLevel, ListReader, type RowSources } from './rows.js';

export class ShownEvents {
  readonly lines: EventLogLine[] = [];
  readonly messages: MessageView[] = [];
  /** The lists are complete from this event on; 0 if they have lost nothing. */
  firstEvent = 0;
  #lastEvent = 0;

  constructor(
    private readonly linesMax: number,
    private readonly messagesMax: number,
  ) {}

  /** Reads what the two lists have gained since the last call. */
  read({ log, messages }: Pick<RowSources, 'log' | 'messages'>): void {
    const since = firstListedEvent({ log, messages });
    if (since > this.#lastEvent + 1) this.firstEvent = since;
    const told = new ListReader(log.lines, this.#lastEvent + 1);
    const sent = new ListReader(messages.messages, this.#lastEvent + 1);
    while (Math.min(told.nextEvent, sent.nextEvent) !== Number.POSITIVE_INFINITY) {
      this.#lastEvent = Math.min(told.nextEvent, sent.nextEvent);
      const row = {
        lines: told.takeEvent(this.#lastEvent),
        messages: sent.takeEvent(this.#lastEvent),
        turningPoint: null,
      };
      if (!isShownAtLevel(row, 'info')) continue;
      pushAll(this.lines, row.lines);
      pushAll(this.messages, row.messages);
    }
    this.#trim(this.lines, this.linesMax);
    this.#trim(this.messages, this.messagesMax);
  }

  #trim(items: { readonly event: number }[], itemsMax: number): void {
    if (items.length <= itemsMax * 1.25) return;
    const dropped = items.splice(0, items.length - itemsMax);
    this.firstEvent = Math.max(this.firstEvent, (dropped.at(-1)?.event ?? 0) + 1);
  }
}
