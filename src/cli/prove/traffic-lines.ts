/**
 * Prints a simulated run: a line for each message when it arrives or is lost, and a line for each effect of a step.
 * Times are integers, so the same seed prints the same bytes on every machine.
 */
import { type BallotFormatter, formatBallot, type NodeId } from '../../paxos/ballot.js';
import { ballotFormatterOf, labelOf, type Protocol, protocolOf } from '../../paxos/configuration.js';
import type { Effect } from '../../paxos/effect.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { Message } from '../../paxos/message.js';
import { labOf } from '../../protocols/labs.js';
import type { Lab } from '../../sim/lab.js';
import { describeEffect, formatMessage } from '../../sim/scenario/notation/notation.js';
import type { NodeLabel } from '../../sim/scenario/notation/terms.js';
import type {
  DeliveryFaultRecord,
  RefusedDatagramRecord,
  StepRecord,
  SupervisorRecord,
  TraceRecord,
} from '../../schema/trace.js';
import { createEventLog } from '../../views/sentences/event-log.js';
import { stateWords } from '../../protocols/own/view/own-protocol-words.js';
import { printable } from '../../views/words/printable.js';
import {
  datagramRefusalWords,
  ignoredReasonWords,
  isHeartbeat,
  messageWords,
} from '../../views/words/message-words.js';
import { messageKeyText, sentCopiesOf } from '../../views/trace/step.js';
import { decisionWords } from '../../views/words/words.js';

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

export function createTrafficFormatter(): TrafficFormatter {
  return new TextTrafficFormatter();
}

class TextTrafficFormatter implements TrafficFormatter {
  readonly #supervisor = createEventLog(supervisorLinesMax);
  #nextId = 0;
  #label: NodeLabel = (node) => `n${node}`;
  #protocol: Protocol = 'decrees';
  #lab: Lab | null = null;
  #ballotText: BallotFormatter = formatBallot;
  /** The text of each sent message, by its key. */
  readonly #sent = new Map<string, string>();
  /** Suffixes such as ", late by 30 ms" for messages in flight. We print the suffix when the message arrives. */
  readonly #notes = new Map<string, string>();
  /** The latest state of each node of a user's own protocol. We print only the fields that change. */
  readonly #states = new Map<NodeId, string>();

  formatRecord(record: TraceRecord): readonly string[] {
    if (record.kind === 'run') {
      const { configuration } = record.preset;
      this.#label = (node) => labelOf(configuration, node);
      this.#protocol = protocolOf(configuration);
      this.#lab = labOf(configuration);
      this.#ballotText = ballotFormatterOf(configuration);
    }
    if (record.node === null) return isPrinted(record) ? this.#supervisorLines(record) : [];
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
    return fresh.map(({ label, text }) => this.#line(record, label, text));
  }

  #stepLines(record: StepRecord): readonly string[] {
    const { node, input, cause, effects } = record;
    for (const { key, message } of sentCopiesOf(record))
      this.#sent.set(messageKeyText(key), describeMessage(message, this.#ballotText));
    const outcomes = effects.filter(({ type }) => !unprintedEffects.includes(type));
    if (input.type === 'boot') this.#states.delete(node);
    const lines = outcomes.map((effect) => this.#line(record, this.#label(node), this.#effectText(node, effect)));
    if (input.type !== 'message' || cause === null || isHeartbeat(input.message)) return lines;
    const place = `${messageKeyText(cause)} ${node}`;
    const note = this.#notes.get(place) ?? '';
    this.#notes.delete(place); // A duplicate of the message must not repeat the note (", late by 30 ms").
    return [
      this.#line(record, this.#route(cause, node), `${describeMessage(input.message, this.#ballotText)}${note}`),
      ...lines,
    ];
  }

  /** The notation of scenarios has reasons and results as they were recorded. Here they are put in plain words. */
  #effectText(node: NodeId, effect: Effect): string {
    const ofOwnProtocol = this.#protocol === 'guests' ? this.#ownProtocolText(node, effect) : null;
    if (ofOwnProtocol !== null) return ofOwnProtocol;
    if (effect.type === 'ignored')
      return `refuses ${this.#label(effect.from)}: ${ignoredReasonWords(effect.reason, this.#ballotText)}`;
    const own = this.#lab?.effectWords?.(effect, this.#label, this.#ballotText) ?? null;
    if (own !== null) return own;
    return describeEffect(node, effect, this.#label, this.#ballotText, this.#protocol);
  }

  #ownProtocolText(node: NodeId, effect: Effect): string | null {
    if (effect.type === 'decide') return decisionWords(effect);
    if (effect.type === 'invoke') return `asks ${effect.operation}`;
    if (effect.type === 'respond') return `gets the answer ${effect.result}`;
    if (effect.type !== 'state') return null;
    const changes = stateWords(effect.text, this.#states.get(node));
    this.#states.set(node, effect.text);
    return `state: ${changes}`;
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
    if (message === null) return [this.#line(record, this.#label(node), `refuses a datagram: ${reason}`)];
    return [this.#line(record, this.#route(message, node), `${this.#messageText(message)}, refused: ${reason}`)];
  }

  #messageText(key: MessageKey): string {
    return this.#sent.get(messageKeyText(key)) ?? 'a message';
  }

  #route({ from }: MessageKey, to: NodeId): string {
    return `${this.#label(from).padStart(3)} -> ${this.#label(to)}`;
  }

  #line({ atMs }: TraceRecord, who: string, text: string): string {
    const seconds = `${Math.trunc(atMs / 1000)}.${String(Math.trunc(atMs) % 1000).padStart(3, '0')}`;
    return `${seconds.padStart(8)}  ${who.padStart(routeColumnWidth)}  ${printable(text)}`;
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

/** Uses the dashboard's words for election messages. Scenarios have a shorter form, which users can type. */
const describeMessage = (message: Message, ballotText: BallotFormatter): string =>
  'election' in message || message.type === 'json'
    ? messageWords(message, ballotText)
    : formatMessage(message, ballotText);
