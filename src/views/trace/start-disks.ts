/** The disk on which each node runs, as far as the records of its starts show. */
import type { NodeId } from '../../paxos/ballot.js';
import type { ProtocolEventsRecord, StepRecord } from '../../schema/trace.js';
import { forkInto } from './fork.js';

type Start = { readonly incarnation: number; readonly disk: string | undefined };

/** A node that is started twice has an older process that still runs. */
const startsMax = 8;

export class StartDisks {
  private readonly starts = new Map<NodeId, readonly Start[]>();

  fork(): StartDisks {
    return forkInto(new StartDisks(), this);
  }

  fold(record: StepRecord | ProtocolEventsRecord): void {
    const { node, incarnation } = record;
    const start = record.kind === 'step' ? record.input : record.facts.find(({ type }) => type === 'booted');
    if (start?.type !== 'boot' && start?.type !== 'booted') return;
    this.starts.set(node, [...(this.starts.get(node) ?? []), { incarnation, disk: start.disk }].slice(-startsMax));
  }

  /** Undefined if the start of this step's process is missing: an earlier process may have had another disk. */
  diskAt({ node, incarnation }: StepRecord | ProtocolEventsRecord): string | undefined {
    return this.starts.get(node)?.findLast((start) => start.incarnation === incarnation)?.disk;
  }
}
