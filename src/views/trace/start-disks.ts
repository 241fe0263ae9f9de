/** The disk on which each node runs, as far as the records of its starts show. */
import type { NodeId } from '../../paxos/ballot.js';
import type { ProtocolEventsRecord, StepRecord } from '../../schema/trace.js';
import { forkInto } from './fork.js';

export class StartDisks {
  private readonly starts = new Map<NodeId, { readonly incarnation: number; readonly disk: string | undefined }>();

  fork(): StartDisks {
    return forkInto(new StartDisks(), this);
  }

  fold(record: StepRecord | ProtocolEventsRecord): void {
    const { node, incarnation } = record;
    const start = record.kind === 'step' ? record.input : record.facts.find(({ type }) => type === 'booted');
    if (start?.type === 'boot' || start?.type === 'booted') this.starts.set(node, { incarnation, disk: start.disk });
  }

  /** Undefined if the start of this step's process is missing: an earlier process may have had another disk. */
  diskAt({ node, incarnation }: StepRecord | ProtocolEventsRecord): string | undefined {
    const start = this.starts.get(node);
    return start?.incarnation === incarnation ? start.disk : undefined;
  }
}
