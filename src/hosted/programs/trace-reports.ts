/**
 * Writes trace records for hosted programs, their clients, and built-in services such as `lin-kv`. Unlike paxos-tui's
 * own nodes, these do not write records themselves.
 */
import type { Journal } from '../../cluster/run/journal.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Effect, Input } from '../../paxos/effect.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import { recordingLine } from '../../schema/released-names.js';
import type { NodeRecord } from '../../schema/trace.js';

/** A program, client or service in the hosted network. */
export type NetworkParticipant = {
  readonly node: NodeId;
  readonly name: string;
  /** Number of starts so far. */
  incarnation: number;
  /** Sequence number for the next record of this incarnation. */
  sequence: number;
};

const recordsPerBatchMax = 500;

export class TraceReporter {
  readonly #journal: Journal;
  readonly #nowMs: () => number;
  #batch: NodeRecord[] = [];
  #isScheduled = false;

  constructor(journal: Journal, nowMs: () => number) {
    this.#journal = journal;
    this.#nowMs = nowMs;
  }

  /**
   * Reports a step (one input and its effects) and returns the step's sequence number. That number is part of the id
   * (`MessageKey`) of each message sent in the step.
   */
  reportStep(
    participant: NetworkParticipant,
    input: Input,
    effects: readonly Effect[],
    cause: MessageKey | null,
  ): number {
    const { sequence } = participant;
    this.#add({ kind: 'step', ...this.#envelope(participant), input, effects, cause });
    return sequence;
  }

  reportMessageFate(
    participant: NetworkParticipant,
    message: MessageKey,
    fate: 'lost' | 'duplicated' | 'delayed' | 'held',
    delayMs: number,
  ): void {
    this.#add({ kind: 'fate', ...this.#envelope(participant), message, fate, delayMs });
  }

  /**
   * Writes the batched records to the journal. To keep the journal in order, call `flush` before writing to the journal
   * directly.
   */
  flush(): void {
    const batch = this.#batch;
    this.#batch = [];
    this.#journal.addAll(batch, batch.map(recordingLine));
  }

  #envelope(participant: NetworkParticipant) {
    return {
      node: participant.node,
      incarnation: participant.incarnation,
      sequence: participant.sequence++,
      atMs: this.#nowMs(),
    };
  }

  #add(record: NodeRecord): void {
    this.#batch.push(record);
    if (this.#batch.length >= recordsPerBatchMax) this.flush();
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.flush();
    });
  }
}
