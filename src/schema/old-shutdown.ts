/**
 * Earlier releases did not record that a run shuts down. This is the one place that guesses it, so that all readers can
 * rely on `isShutdown`. The guess: the shutdown is an unbroken row of endings that leaves no process running, and after
 * which none starts. A supervisor's shutdown kills only the workers that cannot be asked to stop.
 */
import type { NodeId } from '../paxos/ballot.js';
import { isSavedEnd, type ProcessRecord, type TraceRecord } from './trace.js';

export class OldShutdown {
  #isSimulated = true;
  #hasSupervisor = false;
  /** The running processes, and whether each can be asked to stop. */
  readonly #running = new Map<NodeId, boolean>();
  /** A row of endings and, if it has left no process running, the records since. */
  #held: TraceRecord[] = [];

  /** Takes the next record, and returns those that are settled by now, in their order. */
  add(record: TraceRecord): readonly TraceRecord[] {
    if (record.kind === 'run') {
      this.#hasSupervisor = record.url !== null;
      this.#isSimulated = record.url === null && record.clock === undefined;
    }
    if (this.#isSimulated) return [record];
    const isCandidate = record.kind === 'process' && this.#foldProcess(record);
    if (this.#held.length === 0 && !isCandidate) return [record];
    this.#held.push(record);
    if (isSavedEnd(record) || (!isCandidate && this.#running.size > 0)) return this.#held.splice(0);
    return record.kind === 'end' ? this.finish() : [];
  }

  /** Returns the records that are left when no more come. */
  finish(): readonly TraceRecord[] {
    const held = this.#held.splice(0);
    return this.#running.size > 0 ? held : held.map(asShutdown);
  }

  /** Returns whether the record is an ending that may belong to an unrecorded shutdown. */
  #foldProcess({ subject, event }: ProcessRecord): boolean {
    const canStop = this.#running.get(subject);
    if (event.type === 'spawned' || event.type === 'paused') this.#running.set(subject, false);
    else if (canStop !== undefined && (event.type === 'ready' || event.type === 'resumed'))
      this.#running.set(subject, true);
    else if (event.type === 'ending' || event.type === 'exited') this.#running.delete(subject);
    if (event.type !== 'ending' || event.isShutdown !== undefined) return false;
    return event.how === 'stop' || canStop !== true || !this.#hasSupervisor;
  }
}

const asShutdown = (record: TraceRecord): TraceRecord =>
  record.kind === 'process' && record.event.type === 'ending'
    ? { ...record, event: { ...record.event, isShutdown: true } }
    : record;
