/**
 * Prints a simulated run: a line for each message when it arrives, is lost or finds its receiver down, and a line for
 * each effect of a step. Times are integers, so the same seed prints the same bytes on every machine.
 */
import { pushAll } from '../../collections/long-lists.js';
import { formatBallot, type NodeId } from '../../paxos/ballot.js';
import type { Effect } from '../../paxos/effect.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { Message } from '../../paxos/message.js';
import { labOf } from '../../protocols/labs.js';
import { notationOf } from '../../protocols/scenarios.js';
import type { Lab } from '../../sim/lab.js';
import { secondsOf, type TrafficWords } from '../../sim/traffic-words.js';
import { describeEffect } from '../../sim/scenario/notation/notation.js';
import type { ClusterNotation } from '../../sim/scenario/notation/terms.js';
import type {
  DeliveryFaultRecord,
  RefusedDatagramRecord,
  StepRecord,
  SupervisorRecord,
  TraceRecord,
} from '../../schema/trace.js';
import { SlotSkips, skipText } from '../../views/plan/skipped-slot.js';
import { createEventLog } from '../../views/sentences/event-log.js';
import { unsentSentences } from '../../views/sentences/unsent-sentences.js';
import { printable } from '../../views/words/printable.js';
import {
  datagramRefusalWords,
  ignoredReasonWords,
  isHeartbeat,
  messageWords,
} from '../../views/words/message-words.js';
import { SentMessages } from '../../views/trace/sent-messages.js';
import { messageKeyText, type SentCopy, sentCopiesOf } from '../../views/trace/step.js';
import { storedAsText } from '../../paxos/encoding/value-bytes.js';
import { wordingOf } from '../../paxos/configuration.js';

export type TrafficFormatter = { formatRecord(record: TraceRecord): readonly string[] };

/** Effects that are not printed. A message is printed when it arrives, not when it is sent. */
const unprintedEffects: readonly Effect['type'][] = [
  'send',
  'persist',
  'set-timer',
  'timer-named',
  'timer-cancelled',
  'read',
  'warning',
];
const routeColumnWidth = 11;
const supervisorLinesMax = 100;

export function createTrafficFormatter(ownWords: TrafficWords | null = null): TrafficFormatter {
  return new TextTrafficFormatter(ownWords);
}

class TextTrafficFormatter implements TrafficFormatter {
  readonly #supervisor = createEventLog(supervisorLinesMax);
  #nextId = 0;
  #names: ClusterNotation = { notation: null, label: (node) => `n${node}`, ballotText: formatBallot };
  #textOf = storedAsText;
  #lab: Lab | null = null;
  #skips: SlotSkips | null = null;
  readonly #sent = new SentMessages<SentCopy>();
  /** Suffixes such as ", late by 30 ms" for messages in flight. We print the suffix when the message arrives. */
  readonly #notes = new Map<string, string>();

  constructor(private readonly ownWords: TrafficWords | null) {}

  formatRecord(record: TraceRecord): readonly string[] {
    if (record.kind === 'run') {
      const { configuration } = record.preset;
      this.#names = notationOf(configuration);
      this.#textOf = wordingOf(configuration).textOf;
      this.#lab = labOf(configuration);
      this.#skips = SlotSkips.of(configuration);
    }
    const changes = this.#sent.fold(record);
    if (record.node === null) {
      const stranded = changes.flatMap(({ copy }) => this.#noReceiverLines(record, copy));
      return isPrinted(record) ? [...this.#supervisorLines(record), ...stranded] : [];
    }
    switch (record.kind) {
      case 'step':
        return this.#stepLines(record);
      case 'fate':
        return this.#fateLines(record);
      case 'refused':
        return this.#refusedLines(record);
      default:
        return [];
    }
  }

  #supervisorLines(record: TraceRecord): readonly string[] {
    this.#supervisor.fold(record);
    const fresh = this.#supervisor.lines.filter(({ id }) => id >= this.#nextId);
    this.#nextId += fresh.length;
    if (record.kind === 'process') {
      const own = this.ownWords?.ofProcess(record) ?? null;
      if (own !== null) return own.map((text) => this.#line(record, this.#names.label(record.subject), text));
    }
    // This log lacks the clients' records. The plan's warnings follow the verdict instead.
    return fresh
      .filter(({ id }) => id !== this.#supervisor.planWarning?.id)
      .map(({ label, text }) => this.#line(record, label, text));
  }

  #stepLines(record: StepRecord): readonly string[] {
    const { node, input, cause, effects } = record;
    const own = this.ownWords?.ofStep(record);
    const skipped = this.#skips?.fold(record) ? this.#skips.slot : null;
    const lines = effects.flatMap((effect, place) => {
      const isUnprinted = unprintedEffects.includes(effect.type);
      const text = own?.effects[place] ?? (isUnprinted ? null : this.#effectText(node, effect));
      const followsSkip = skipped !== null && effect.type === 'propose' && effect.decree === skipped + 1;
      const texts = followsSkip ? [skipText(skipped), text] : [text];
      return texts.flatMap((each) => (each === null ? [] : this.#line(record, this.#names.label(node), each)));
    });
    if (own !== undefined && own.cause !== null) lines.unshift(this.#line(record, this.#names.label(node), own.cause));
    for (const copy of sentCopiesOf(record))
      if (this.#sent.add(copy).end === 'no receiver') pushAll(lines, this.#noReceiverLines(record, copy));
    if (record.cutOff !== undefined) pushAll(lines, this.#unsentLines(record));
    if (input.type !== 'message' || cause === null || isHeartbeat(input.message)) return lines;
    const place = `${messageKeyText(cause)} ${node}`;
    const note = own?.arrival ?? this.#notes.get(place) ?? '';
    this.#notes.delete(place); // A duplicate of the message must not repeat the note (", late by 30 ms").
    return [this.#line(record, this.#route(cause, node), `${this.#describe(input.message)}${note}`), ...lines];
  }

  #unsentLines(record: StepRecord): readonly string[] {
    const { label, ballotText } = this.#names;
    const sentences = unsentSentences(record, { label, ballotText, textOf: this.#textOf });
    return sentences.map(({ text }) => this.#line(record, label(record.node), text));
  }

  #noReceiverLines(record: TraceRecord, { key, to, message }: SentCopy): readonly string[] {
    if (isHeartbeat(message) || key.from === to || this.ownWords?.showsOnlyArrivals === true) return [];
    return [
      this.#line(record, this.#route(key, to), `${this.#describe(message)}, but ${this.#names.label(to)} is down`),
    ];
  }

  /** The notation of scenarios has reasons and results as they were recorded. Here they are put in plain words. */
  #effectText(node: NodeId, effect: Effect): string {
    if (effect.type === 'ignored')
      return `refuses ${this.#names.label(effect.from)}: ${ignoredReasonWords(effect.reason, this.#names.ballotText)}`;
    const own = this.#lab?.effectWords?.(effect, this.#names.label, this.#names.ballotText) ?? null;
    if (own !== null) return own;
    return this.#textOf(describeEffect(node, effect, this.#names));
  }

  #fateLines(record: DeliveryFaultRecord): readonly string[] {
    const { node, message, fate, delayMs } = record;
    if (fate === 'lost' || fate === 'held') {
      return [this.#line(record, this.#route(message, node), `${this.#messageText(message)}, ${fate}`)];
    }
    const note = fate === 'delayed' ? `, late by ${delayMs} ms` : ', duplicated by the network';
    this.#notes.set(`${messageKeyText(message)} ${node}`, note);
    return [];
  }

  #refusedLines(record: RefusedDatagramRecord): readonly string[] {
    const { node, message } = record;
    const reason = datagramRefusalWords(record);
    if (message === null) return [this.#line(record, this.#names.label(node), `refuses a datagram: ${reason}`)];
    return [this.#line(record, this.#route(message, node), `${this.#messageText(message)}, refused: ${reason}`)];
  }

  #describe(message: Message): string {
    return this.#textOf(describeMessage(message, this.#names));
  }

  #messageText(key: MessageKey): string {
    const sent = this.#sent.find(key);
    return sent === undefined ? 'a message' : this.#describe(sent.message);
  }

  #route({ from }: MessageKey, to: NodeId): string {
    return `${this.#names.label(from).padStart(3)} -> ${this.#names.label(to)}`;
  }

  #line({ atMs }: TraceRecord, who: string, text: string): string {
    return `${secondsOf(atMs).padStart(8)}  ${who.padStart(routeColumnWidth)}  ${printable(text)}`;
  }
}

/**
 * Whether to print the record. A node's restarts are printed, but not its first start. `spawned` is never printed,
 * since a simulated node has no real process id to show.
 */
function isPrinted(record: SupervisorRecord): boolean {
  if (record.kind !== 'process') return record.kind !== 'end';
  const { event, subjectIncarnation } = record;
  return event.type !== 'spawned' && !(event.type === 'ready' && subjectIncarnation === 1);
}

/**
 * Uses the dashboard's words for a protocol without a notation, and for election messages. Scenarios have a shorter
 * form of those, which users can type.
 */
const describeMessage = (message: Message, { notation, ballotText }: ClusterNotation): string =>
  ('election' in message ? null : notation?.message(message, ballotText)) ??
  messageWords(message, { ballotText, textOf: storedAsText });
