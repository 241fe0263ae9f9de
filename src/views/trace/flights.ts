/**
 * The messages that are on their way. Unlike the list of messages, this view takes records as they arrive, in any order
 * between nodes, so that a message reaches a card at the moment at which the card changes.
 */
import type { Pace } from '../../faults/pace.js';
import type { NodeId } from '../../paxos/ballot.js';
import { isElectionMessage, type Message } from '../../paxos/message.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import { keepNewest } from '../../collections/update.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import { forkInto } from './fork.js';
import { messageKeyText } from './step.js';
import { isRoutineMessage } from '../words/message-words.js';

/** The copy of a message for one receiver, which has not arrived. Heartbeats and acknowledgements are left out. */
export type Flight = {
  readonly key: MessageKey;
  readonly to: NodeId;
  readonly message: Message;
  readonly hasManyReceivers: boolean;
  readonly sentAtMs: number;
  /** The expected time on the way: the delay in the message's `fate` record, or else that of the pace. */
  readonly durationMs: number;
  /** 'lost' includes a message that was refused, or whose receiver is down. */
  readonly state: 'flying' | 'held' | 'lost';
  /** When the message got its state. */
  readonly sinceMs: number;
};

type FlightChange = Partial<Pick<Flight, 'durationMs' | 'state' | 'sinceMs'>> | 'arrived';

/** Far more than a screen can show. Beyond it, the oldest are forgotten. */
const flightsMax = 1_000;
/** A lost message is of interest only for a moment. */
const lostFlightsMax = 100;

export class FlightsFold {
  readonly flights = new Map<string, Flight>();
  /** What happened to messages whose sending has not been reported yet. */
  private readonly earlyChanges = new Map<string, FlightChange>();
  private readonly lostKeys: string[] = [];
  private readonly exitedNodes = new Set<NodeId>();

  fork(): FlightsFold {
    return forkInto(new FlightsFold(), this);
  }

  fold(record: TraceRecord, pace: Pace): void {
    const { atMs: sinceMs } = record;
    if (record.kind === 'step') this.#foldStep(record, pace);
    else if (record.kind === 'fate') {
      const { fate, message, delayMs } = record;
      this.#change(message, fate === 'lost' || fate === 'held' ? { state: fate, sinceMs } : { durationMs: delayMs });
    } else if (record.kind === 'refused' && record.message !== null) {
      this.#change(record.message, { state: 'lost', sinceMs });
    } else if (record.kind === 'process') {
      const { subject, event } = record;
      if (event.type === 'spawned') this.exitedNodes.delete(subject);
      if (event.type !== 'exited') return;
      this.exitedNodes.add(subject);
      for (const { key, to, state } of this.flights.values())
        if (to === subject && state !== 'lost') this.#change(key, { state: 'lost', sinceMs });
    }
  }

  #foldStep({ node, incarnation, sequence, input, cause, effects, atMs }: StepRecord, pace: Pace): void {
    if (input.type === 'message' && cause !== null && cause.from !== node && !isRoutineMessage(input.message))
      this.#change(cause, 'arrived');
    let parts = 0;
    for (const effect of effects) {
      if (effect.type === 'started') this.#forgetTokensOf(node);
      if (effect.type !== 'send') continue;
      const { message } = effect;
      const firstPart = parts;
      parts += effect.to.length;
      if (isRoutineMessage(message)) continue;
      const ratio = isElectionMessage(message.type) ? (pace.electionDelayRatio ?? 1) : 1;
      const durationMs = (ratio * (pace.baseDelayMinMs + pace.baseDelayMaxMs)) / 2;
      const hasManyReceivers = effect.to.length > 1;
      for (const [index, to] of effect.to.entries()) {
        if (to === node) continue;
        const key = { from: node, incarnation, step: sequence, part: firstPart + index };
        const state = this.exitedNodes.has(to) ? 'lost' : 'flying';
        this.#send({ key, to, message, hasManyReceivers, sentAtMs: atMs, durationMs, state, sinceMs: atMs });
      }
    }
  }

  /** A scenario skips the ring election, so its tokens never arrive. After any election, they have no meaning. */
  #forgetTokensOf(node: NodeId): void {
    for (const [text, { key, message }] of this.flights)
      if (key.from === node && message.type === 'token') this.flights.delete(text);
  }

  #send(flight: Flight): void {
    const text = messageKeyText(flight.key);
    const early = this.earlyChanges.get(text);
    if (early !== undefined) this.earlyChanges.delete(text);
    if (early !== 'arrived') this.#keep(text, early === undefined ? flight : { ...flight, ...early });
  }

  #change(key: MessageKey, change: FlightChange): void {
    const text = messageKeyText(key);
    const flight = this.flights.get(text);
    if (flight === undefined) {
      if (this.earlyChanges.get(text) !== 'arrived') this.earlyChanges.set(text, change);
      keepNewest(this.earlyChanges, flightsMax);
    } else if (change === 'arrived') this.flights.delete(text);
    else this.#keep(text, { ...flight, ...change });
  }

  #keep(text: string, flight: Flight): void {
    this.flights.set(text, flight);
    keepNewest(this.flights, flightsMax);
    if (flight.state !== 'lost') return;
    this.lostKeys.push(text);
    if (this.lostKeys.length > lostFlightsMax) this.flights.delete(this.lostKeys.shift() ?? '');
  }
}
