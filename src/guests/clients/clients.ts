/**
 * A client that tests the user's programs. It sends one request at a time, to one program. The checker judges the
 * programs only by what these clients observe.
 */
import { stringifyExactJson } from '../../schema/exact-json.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { HostedEnvelope } from './network.js';
import {
  messageInput,
  messageKeyOf,
  type NetworkParticipant,
  sendEffect,
  type TraceReporter,
} from '../programs/trace-reports.js';
import type { MessageBody } from '../../schema/hosted-settings.js';
import { firstDecree } from '../../schema/preset.js';
import { typedRequestId } from '../../schema/session.js';
import type { Input } from '../../paxos/effect.js';

type QueuedRequest = {
  readonly request: MessageBody;
  readonly isFinal: boolean;
  readonly target: NetworkParticipant;
  readonly onAnswer: (answer: MessageBody) => void;
};

type PendingRequest = {
  readonly sequence: number;
  readonly messageId: number;
  readonly target: NetworkParticipant;
  timer: NodeJS.Timeout | undefined;
  readonly onAnswer: (answer: MessageBody) => void;
  /** How many messages the target program had sent and received when we sent this request. */
  readonly messageCountAtSend: number;
  /** Set if the program seems one request behind: we are waiting for answer 8, say, and answer 7 arrives. */
  isOneRequestBehind: boolean;
};

/** Time after which the outcome of a request counts as unknown, even if an answer arrives later. */
export const answerTimeoutMs = 5_000;

// The answers that a client records if the program gave none.
const timeoutAnswer: MessageBody = { type: 'error', code: 0, text: `no answer within ${answerTimeoutMs / 1_000} s` };
const programExitedAnswer: MessageBody = { type: 'error', code: 13, text: 'the program ended before it answered' };
const notRunningAnswer: MessageBody = {
  type: 'error',
  code: 1,
  text: 'the program is not running, or has not answered the "init" message yet',
};

/** Whether this is an error that the client generated itself because the program did not answer. */
export const isSyntheticAnswer = (answer: MessageBody): boolean =>
  [timeoutAnswer, programExitedAnswer, notRunningAnswer].includes(answer);

type TimeoutOptions = {
  /**
   * Called when a request times out. `isBehind` is true if the program seems to be one request behind. For example,
   * request 8 has timed out, but the answer to request 7 arrived while we waited.
   */
  readonly onTimeout: (target: NetworkParticipant, isBehind: boolean) => void;
  /** Returns the number of messages that the program has sent and received. */
  readonly messageCountOf: (target: NetworkParticipant) => number;
  /** Returns for how long the programs' output was not read, in all. That time does not count. */
  readonly unreadMs: () => number;
};

type HostedClientOptions = {
  readonly traceReporter: Pick<TraceReporter, 'reportStep'>;
  readonly send: (hostedEnvelope: HostedEnvelope) => void;
  /** Null if requests never time out, as in `hunt`, whose schedules have no clock. */
  readonly timeouts: TimeoutOptions | null;
};

/** Tells the trace that a user has typed `value`, as for the clients of every other protocol. */
export const typedInput = (value: string): Input => ({
  type: 'propose',
  decree: firstDecree,
  value,
  proposer: null,
  requestId: typedRequestId,
});

export class HostedClient {
  readonly participant: NetworkParticipant;
  /** The program that receives the client's requests by default. */
  readonly target: NetworkParticipant;
  readonly #reports: HostedClientOptions['traceReporter'];
  readonly #send: (hostedEnvelope: HostedEnvelope) => void;
  #pending: PendingRequest | null = null;
  /** Requests that wait until the pending request is answered. */
  readonly #queue: QueuedRequest[] = [];
  readonly #timeouts: TimeoutOptions | null;
  /**
   * Helps to detect a common bug: a program prints its answer to request 7 only when request 8 arrives. Request 7 then
   * times out, and we keep its id here to recognise the late answer. The value 0 means that we do not suspect the bug.
   */
  #timedOutMessageId = 0;
  #messages = 0;
  #operations = 0;

  constructor(
    participant: NetworkParticipant,
    target: NetworkParticipant,
    { traceReporter, send, timeouts }: HostedClientOptions,
  ) {
    this.#timeouts = timeouts;
    this.participant = participant;
    this.target = target;
    this.#reports = traceReporter;
    this.#send = send;
  }

  get isFree(): boolean {
    return this.#pending === null;
  }

  /** The program that the pending request was sent to; null if the client is free. */
  get pendingTarget(): NetworkParticipant | null {
    return this.#pending?.target ?? null;
  }

  get hasQueuedRequest(): boolean {
    return this.#queue.length > 0;
  }

  /**
   * Sends a request as soon as all earlier ones are answered. Resolves with the body of the answer. If the program does
   * not answer, resolves with an error body that the client makes itself.
   */
  sendRequest(request: MessageBody, isFinal = false, target = this.target): Promise<MessageBody> {
    return new Promise((onAnswer) => {
      this.#queue.push({ request, isFinal, target, onAnswer });
      this.#sendNext();
    });
  }

  /** Records that a user waits for this request from now on, though it may have to wait its turn. */
  reportTyped(request: MessageBody): void {
    this.#reports.reportStep(this.participant, typedInput(stringifyExactJson(request) ?? ''), [], null);
  }

  #sendNext(): void {
    const next = this.isFree ? this.#queue.shift() : undefined;
    if (next === undefined) return;
    const { request, isFinal, target, onAnswer } = next;
    const sequence = this.#operations++;
    const messageId = ++this.#messages;
    const operation = stringifyExactJson(isFinal ? { ...request, final: true } : request) ?? '';
    const body = { ...request, msg_id: messageId };
    const text = stringifyExactJson(body) ?? '';
    const { participant } = this;
    const timeouts = this.#timeouts;
    this.#pending = {
      sequence,
      messageId,
      target,
      timer: timeouts === null ? undefined : this.#startTimer(timeouts, answerTimeoutMs),
      onAnswer,
      messageCountAtSend: timeouts?.messageCountOf(target) ?? 0,
      isOneRequestBehind: false,
    };
    const step = this.#reports.reportStep(
      participant,
      { type: 'act' },
      [{ type: 'invoke', session: 0, sequence, operation }, sendEffect(target, text)],
      null,
    );
    const key = messageKeyOf(participant, step, 0);
    this.#send({ key, from: participant, src: participant.name, to: target, body, text });
  }

  /**
   * Handles a message to this client. The answer may come from any program, since programs may forward requests. A late
   * or duplicate answer is recorded in the trace, but otherwise ignored.
   */
  handleMessage(envelope: HostedEnvelope): void {
    const { key, from, body, text } = envelope;
    if (this.#pending !== null && body.in_reply_to === this.#pending.messageId) {
      this.#finishRequest(body, envelope);
      return;
    }
    if (this.#pending !== null && body.in_reply_to === this.#timedOutMessageId) this.#pending.isOneRequestBehind = true;
    this.#reports.reportStep(this.participant, messageInput(from, text), [], key);
  }

  /**
   * Fails the pending request if it was sent to the program that exited. The outcome is unknown, since the program may
   * have processed the request first.
   */
  handleProgramExit(node: NodeId): void {
    if (node === this.#pending?.target.node) this.#finishRequest(programExitedAnswer, null);
  }

  /**
   * Fails the request, if it is still pending, because the target program is not running.
   *
   * The network may have duplicated the request, and one copy may have reached the program earlier (`wasDelivered`). In
   * that case the request may have taken effect.
   */
  handleUndeliverable(request: MessageBody, wasDelivered: boolean): void {
    if (this.#pending !== null && request.msg_id === this.#pending.messageId)
      this.#finishRequest(wasDelivered ? programExitedAnswer : notRunningAnswer, null);
  }

  /** Stops waiting for the answer to the pending request, whose outcome is then unknown. */
  giveUp(): void {
    this.#finishRequest(timeoutAnswer, null);
  }

  /** Closes the client. A pending request stays unanswered in the trace. */
  close(): void {
    if (this.#pending !== null) clearTimeout(this.#pending.timer);
    this.#pending = null;
    this.#queue.length = 0;
  }

  #startTimer(timeouts: TimeoutOptions, ms: number): NodeJS.Timeout {
    const unreadBeforeMs = timeouts.unreadMs();
    return setTimeout(() => {
      const owedMs = Math.min(ms, timeouts.unreadMs() - unreadBeforeMs);
      if (owedMs <= 0) this.#handleTimeout(timeouts);
      else if (this.#pending !== null) this.#pending.timer = this.#startTimer(timeouts, owedMs);
    }, ms);
  }

  #handleTimeout({ onTimeout, messageCountOf }: TimeoutOptions): void {
    const asked = this.#pending;
    if (asked === null) return;
    // Some buggy programs print an answer only when their next input arrives. We suspect this bug if the program has
    // received our request, and has sent or received nothing else.
    const isAlone = messageCountOf(asked.target) === asked.messageCountAtSend + 1;
    this.#timedOutMessageId = isAlone ? asked.messageId : 0;
    onTimeout(asked.target, asked.isOneRequestBehind);
    this.giveUp();
  }

  #finishRequest(answer: MessageBody, reply: HostedEnvelope | null): void {
    const asked = this.#pending;
    if (asked === null) return;
    this.#pending = null;
    clearTimeout(asked.timer);
    const { in_reply_to: _, msg_id: __, ...told } = answer;
    const respond = {
      type: 'respond',
      session: 0,
      sequence: asked.sequence,
      result: stringifyExactJson(told) ?? '',
    } as const;
    if (reply === null) this.#reports.reportStep(this.participant, { type: 'act' }, [respond], null);
    else this.#reports.reportStep(this.participant, messageInput(reply.from, reply.text), [respond], reply.key);
    asked.onAnswer(answer);
    this.#sendNext();
  }
}
