/**
 * Writes trace records for hosted programs, their clients, and built-in services such as `lin-kv`. Unlike paxos-tui's
 * own nodes, these do not write records themselves.
 */
import { shortenedText } from '../../checker/verdict/violations.js';
import type { Journal } from '../../cluster/run/journal.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Effect, Input } from '../../paxos/effect.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import { stringifyExactJson } from '../../schema/exact-json.js';
import { recordingLine } from '../../schema/released-names.js';
import type { NodeRecord, ProcessEvent, TraceRecord } from '../../schema/trace.js';
import { formatThousands } from '../../views/words/words.js';
import { parseBody } from '../check/operation.js';

/** A program, client or service in the hosted network. */
export type NetworkParticipant = {
  readonly node: NodeId;
  readonly name: string;
  /** Number of starts so far. */
  incarnation: number;
  /** Sequence number for the next record of this incarnation. */
  sequence: number;
};

export const sendEffect = (to: NetworkParticipant, bodyText: string): Effect => ({
  type: 'send',
  to: [to.node],
  message: { type: 'json', body: recordedBody(bodyText) },
});

export const messageInput = (from: NetworkParticipant, bodyText: string): Input => ({
  type: 'message',
  from: from.node,
  message: { type: 'json', body: recordedBody(bodyText) },
});

/** Reports a line on standard output that is no message. */
export const strayEffect = (text: string): Effect => ({ type: 'print', text, isStray: true });

/** The screens keep thousands of messages, and a schedule keeps all of its own. So the trace shortens longer ones. */
export const recordedBodyLengthMax = 16_000;
const recordedFieldsMax = 30;
/** The checker and the screens find a message by these fields, wherever they stand. */
const neededFields: ReadonlySet<string> = new Set(['type', 'msg_id', 'in_reply_to']);

/** Shortens each long field of a long body, and says so in a further field. The result is still a JSON object. */
function recordedBody(text: string): string {
  if (text.length <= recordedBodyLengthMax) return text;
  const fields = Object.entries(parseBody(text))
    .filter(([name], place) => place < recordedFieldsMax || neededFields.has(name))
    .map(([name, value]) => {
      const whole = typeof value === 'string' ? value : (stringifyExactJson(value) ?? '');
      const short = shortenedText(whole);
      return [shortenedText(name), short === whole ? value : short];
    });
  const note = `${formatThousands(text.length)} characters`;
  return stringifyExactJson({ ...Object.fromEntries(fields), 'shortened from': note }) ?? '{}';
}

/** What the objects for one message or line take beside its text, roughly. */
const effectBytes = 600;

/** Estimates the memory that a record takes. A message counts where it is sent. */
export function memoryBytesOf(record: TraceRecord): number {
  if (record.kind !== 'step') return 0;
  return record.effects.reduce((sum, effect) => sum + effectBytes + textOf(effect).length, 0);
}

function textOf(effect: Effect): string {
  if (effect.type === 'send' && effect.message.type === 'json') return effect.message.body;
  if (effect.type === 'respond') return effect.result;
  return effect.type === 'print' ? effect.text : '';
}

/** Returns the id of a message. `part` is 0 for the first message sent in a step, 1 for the second, and so on. */
export const messageKeyOf = ({ node, incarnation }: NetworkParticipant, step: number, part: number): MessageKey => ({
  from: node,
  incarnation,
  step,
  part,
});

/** The disk id in this event is a placeholder, since we cannot identify a hosted program's disk. */
export const readyEvent = (port = 0): ProcessEvent => ({ type: 'ready', port, disk: '0'.repeat(16), canVote: true });

export class TraceReporter {
  readonly #add: (record: NodeRecord) => void;
  readonly #nowMs: () => number;
  #lineCount = 0;

  constructor(add: (record: NodeRecord) => void, nowMs: () => number) {
    this.#add = add;
    this.#nowMs = nowMs;
  }

  /** Returns the `id` for the next line that a program of this run receives. */
  nextLineId(): number {
    return this.#lineCount++;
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

  #envelope(participant: NetworkParticipant) {
    return {
      node: participant.node,
      incarnation: participant.incarnation,
      sequence: participant.sequence++,
      atMs: this.#nowMs(),
    };
  }
}

const recordsPerBatchMax = 500;

/** Collects the records of one event loop iteration, and writes them to the journal together. */
export class JournalBuffer {
  readonly #journal: Journal;
  #batch: NodeRecord[] = [];
  #isScheduled = false;

  constructor(journal: Journal) {
    this.#journal = journal;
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

  add(record: NodeRecord): void {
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
