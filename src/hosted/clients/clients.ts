/**
 * A client that tests the user's programs. It sends one request at a time, to one program. The checker judges the
 * programs only by what these clients observe.
 */
import { stringifyExactJson } from '../../schema/exact-json.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { HostedEnvelope } from './network.js';
import type { NetworkParticipant, TraceReporter } from '../programs/trace-reports.js';
import type { MessageBody } from '../../schema/hosted-settings.js';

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
  readonly timer: NodeJS.Timeout;
  readonly onAnswer: (answer: MessageBody) => void;
  /** The program's total of sent and received messages before this request. */
  readonly messageCountAtSend: number;
  /** Whether the program answered the previous, timed-out request while this request was pending. */
  isOneRequestBehind: boolean;
};

/** Time after which the outcome of a request counts as unknown, even if an answer arrives later. */
const answerTimeoutMs = 5_000;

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

type HostedClientOptions = {
  readonly traceReporter: Pick<TraceReporter, 'reportStep'>;
  readonly send: (hostedEnvelope: HostedEnvelope) => void;
  /**
   * Called when a request times out. `isBehind` means that the program seems to lag by one request: it answered request
   * n only after we sent request n + 1.
   */
  readonly onTimeout: (target: NetworkParticipant, isBehind: boolean) => void;
  /** Returns the number of messages that the program has sent and received. */
  readonly messageCountOf: (target: NetworkParticipant) => number;
};

export class HostedClient {
  readonly participant: NetworkParticipant;
  /** The program that receives the client's requests by default. */
  readonly target: NetworkParticipant;
  readonly #reports: HostedClientOptions['traceReporter'];
  readonly #send: (hostedEnvelope: HostedEnvelope) => void;
  #pending: PendingRequest | null = null;
  /** Requests that wait until the pending request is answered. */
  readonly #queue: QueuedRequest[] = [];
  readonly #onTimeout: HostedClientOptions['onTimeout'];
  readonly #messageCountOf: HostedClientOptions['messageCountOf'];
  /**
   * The id of the last request that timed out, or 0 if the program had other traffic during that request. If the answer
   * to this id arrives during the next request, we suspect that the program is always one answer behind.
   */
  #timedOutMessageId = 0;
  #messages = 0;
  #operations = 0;

  constructor(
    participant: NetworkParticipant,
    target: NetworkParticipant,
    { traceReporter, send, onTimeout, messageCountOf }: HostedClientOptions,
  ) {
    this.#onTimeout = onTimeout;
    this.#messageCountOf = messageCountOf;
    this.participant = participant;
    this.target = target;
    this.#reports = traceReporter;
    this.#send = send;
  }

  get isFree(): boolean {
    return this.#pending === null;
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

  #sendNext(): void {
    const next = this.isFree ? this.#queue.shift() : undefined;
    if (next === undefined) return;
    const { request, isFinal, target, onAnswer } = next;
    const sequence = this.#operations++;
    const messageId = ++this.#messages;
    const operation = JSON.stringify(isFinal ? { ...request, final: true } : request);
    const body = { ...request, msg_id: messageId };
    const text = JSON.stringify(body);
    const { participant } = this;
    this.#pending = {
      sequence,
      messageId,
      target,
      timer: setTimeout(() => this.#handleTimeout(), answerTimeoutMs),
      onAnswer,
      messageCountAtSend: this.#messageCountOf(target),
      isOneRequestBehind: false,
    };
    const step = this.#reports.reportStep(
      participant,
      { type: 'act' },
      [
        { type: 'invoke', session: 0, sequence, operation },
        { type: 'send', to: [target.node], message: { type: 'json', body: text } },
      ],
      null,
    );
    const key = { from: participant.node, incarnation: participant.incarnation, step, part: 0 };
    this.#send({ key, from: participant, src: participant.name, to: target, body, text });
  }

  /**
   * Handles a message to this client. The answer may come from any program, since programs may forward requests. A late
   * or duplicate answer is recorded in the trace, but otherwise ignored.
   */
  handleMessage({ key, from, body, text }: HostedEnvelope): void {
    if (this.#pending !== null && body.in_reply_to === this.#pending.messageId) {
      this.#finishRequest(body, { from: from.node, key, text });
      return;
    }
    if (this.#pending !== null && body.in_reply_to === this.#timedOutMessageId) this.#pending.isOneRequestBehind = true;
    const input = { type: 'message', from: from.node, message: { type: 'json', body: text } } as const;
    this.#reports.reportStep(this.participant, input, [], key);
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

  /** Closes the client. A pending request stays unanswered in the trace. */
  close(): void {
    if (this.#pending !== null) clearTimeout(this.#pending.timer);
    this.#pending = null;
    this.#queue.length = 0;
  }

  #handleTimeout(): void {
    const asked = this.#pending;
    if (asked === null) return;
    // A common bug is that the program prints each answer only when its next input arrives. Such a program stays silent
    // after our request, until another message reaches it. So we suspect the bug only if our request was the last
    // message that the program received or sent (`isAlone`).
    const isAlone = this.#messageCountOf(asked.target) === asked.messageCountAtSend + 1;
    this.#timedOutMessageId = isAlone ? asked.messageId : 0;
    this.#onTimeout(asked.target, asked.isOneRequestBehind);
    this.#finishRequest(timeoutAnswer, null);
  }

  #finishRequest(
    answer: MessageBody,
    reply: { readonly from: NodeId; readonly key: MessageKey; readonly text: string } | null,
  ): void {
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
    else {
      const message = { type: 'json', body: reply.text } as const;
      this.#reports.reportStep(this.participant, { type: 'message', from: reply.from, message }, [respond], reply.key);
    }
    asked.onAnswer(answer);
    this.#sendNext();
  }
}
