/**
 * Finds links on which messages are sent and never arrive, although no fault reports their loss. A firewall does that,
 * and so does a process that somebody else has stopped, a disk that never syncs, or a scenario that delivers nothing.
 */
import type { TraceRecord } from '../../schema/trace.js';
import { forkInto } from '../../views/trace/fork.js';
import { fateEventOf } from '../../views/trace/message-fate.js';
import type { Link } from '../verdict/progress.js';
import { linkKey } from './link-conditions.js';

/** Fewer messages may still be on their way. */
const missingMessagesMin = 3;

export class Arrivals {
  private sent = new Map<number, Link & { readonly count: number }>();
  private heard = new Set<number>();

  fork(): Arrivals {
    return forkInto(new Arrivals(), this);
  }

  fold(record: TraceRecord): void {
    const fate = fateEventOf(record);
    if (fate !== null && record.node !== null) this.heard.add(linkKey(fate.key.from, record.node));
    if (record.kind !== 'step') return;
    const from = record.node;
    for (const effect of record.effects) {
      for (const to of effect.type === 'send' ? effect.to : []) {
        const key = linkKey(from, to);
        if (to !== from) this.sent.set(key, { from, to, count: (this.sent.get(key)?.count ?? 0) + 1 });
      }
    }
  }

  silentLinks(): readonly Link[] {
    return [...this.sent].flatMap(([key, link]) =>
      link.count >= missingMessagesMin && !this.heard.has(key) ? link : [],
    );
  }
}
