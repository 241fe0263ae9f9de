/**
 * Checks the answers of a user's protocol against its model, in simulations and live runs alike. It reads the clients'
 * steps from the trace, and returns what it finds as a finding, so that a recording needs no model.
 *
 * An operation begins when a client first sends a request, and ends when the client first gets an answer. So retries
 * are one operation, even across a restart of the client. Steps must come in causal order: then a request is known
 * before any answer that depends on it.
 */
import { shortenedText } from '../../../checker/verdict/violations.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { Message } from '../../../paxos/message.js';
import type { ProtocolFinding } from '../../../schema/protocol-finding.js';
import type { StepRecord } from '../../../schema/trace.js';
import { readClientMessage } from '../core/protocol-client.js';
import { modelOf } from '../core/user-model.js';
import type { UserProtocol } from '../core/user-protocol.js';
import { canonicalText, recordableText } from '../core/user-values.js';
import { GuardedModel, ModelFailure, operationOf, type Stepwise, WorkSpent } from './guarded-model.js';
import { placeOf } from './node-copy.js';
import { OrderSearch, type TimedEvent } from './order-search.js';
import { explainWrongAnswer } from './wrong-answer.js';

/** Of many runs, a search shows only the first warning on each topic. */
type Warn = (text: string, topic: string) => void;

export type AnswerJudge = {
  /** The user's function that is running. It stays set if the function never returns. */
  readonly runningCall: string | null;
  /** Judges the step at once, however long that takes. */
  fold(record: StepRecord): ProtocolFinding | null;
  /**
   * Under the watchdog, `add` the step, and call `work` while the judge `isBusy`. Each call runs the model about once,
   * so a long search is never taken for an endless loop of the user's.
   */
  add(record: StepRecord): void;
  readonly isBusy: boolean;
  work(): ProtocolFinding | null;
};

export function createAnswerJudge(protocol: UserProtocol, warn: Warn): AnswerJudge {
  const model = modelOf(protocol);
  return model === null ? compareAnswers(protocol.nodes, warn) : new History(new GuardedModel(model), protocol.nodes);
}

class History implements AnswerJudge {
  readonly #search: OrderSearch;
  readonly #called = new Set<number>();
  readonly #answered = new Set<number>();
  readonly #unread: StepRecord[] = [];
  #judging: Stepwise<ProtocolFinding | null> | null = null;
  #hasFinding = false;

  constructor(
    private readonly model: GuardedModel,
    private readonly nodeCount: number,
  ) {
    this.#search = new OrderSearch(model);
  }

  get runningCall(): string | null {
    return this.model.runningCall;
  }

  get isBusy(): boolean {
    return this.#judging !== null;
  }

  fold(record: StepRecord): ProtocolFinding | null {
    this.add(record);
    let finding: ProtocolFinding | null = null;
    while (this.isBusy) finding = this.work();
    return finding;
  }

  add(record: StepRecord): void {
    if (this.#hasFinding) return;
    if (this.isBusy) this.#unread.push(record);
    else this.#read(record);
  }

  work(): ProtocolFinding | null {
    const next = this.#judging?.next();
    if (next?.done !== true) return null;
    this.#judging = null;
    this.#hasFinding = next.value !== null;
    for (const record of this.#unread.splice(0)) this.add(record);
    return next.value;
  }

  #read(record: StepRecord): void {
    const { node, input, effects } = record;
    if (node < this.nodeCount) {
      // A client that was killed may not have reported its last request.
      if (input.type === 'message' && input.from >= this.nodeCount) this.#noteCall(input.from, input.message, record);
      for (const effect of effects) {
        const sent = answerIn(effect, this.nodeCount);
        if (sent !== null) this.#search.noteSent(sent.id, sent.result);
      }
      return;
    }
    if (input.type === 'message' && effects.some(({ type }) => type === 'respond'))
      this.#noteAnswer(input.message, record);
    for (const effect of effects) if (effect.type === 'send') this.#noteCall(node, effect.message, record);
  }

  #noteCall(client: NodeId, message: Message, record: StepRecord): void {
    const read = clientMessageIn(message);
    if (read?.type !== 'request' || this.#called.has(read.id)) return;
    this.#called.add(read.id);
    const operation = operationOf(client - this.nodeCount, read.json);
    this.#search.add({ type: 'call', id: read.id, operation, client, json: read.json, step: placeOf(record) });
  }

  #noteAnswer(message: Message, record: StepRecord): void {
    const read = clientMessageIn(message);
    if (read === null || this.#answered.has(read.id)) return;
    this.#answered.add(read.id);
    const { id, json } = read;
    const result = canonicalText(JSON.parse(json));
    const answer = { type: 'answer', id, result, client: record.node, json, step: placeOf(record) } as const;
    this.#search.add(answer);
    this.#judging = this.#judge(answer);
  }

  *#judge(answer: TimedEvent): Stepwise<ProtocolFinding | null> {
    try {
      if (yield* this.#search.findOrder()) return null;
      yield* this.model.assertDeterministic();
      return yield* explainWrongAnswer(this.model, yield* this.#historyToWrongAnswer(answer));
    } catch (error) {
      if (error instanceof ModelFailure) return { type: 'answers-unjudged', reason: recordableText(error.message) };
      if (!(error instanceof WorkSpent)) throw error;
      const reason =
        `${this.#called.size} requests could have taken effect in too many orders to try. ` +
        'Use fewer clients, fewer requests between two reads, or a model with a smaller state';
      return { type: 'answers-unjudged', reason };
    }
  }

  /** If the newest answer was reported late, the first that no order explains may be one that came after it. */
  *#historyToWrongAnswer(newest: TimedEvent): Stepwise<readonly TimedEvent[]> {
    const { history } = this.#search;
    const lastAnswerAt = history.findLastIndex(({ type }) => type === 'answer');
    for (let at = history.lastIndexOf(newest); at < lastAnswerAt; at++) {
      if (history[at]?.type !== 'answer') continue;
      const shorter = this.#search.until(at);
      if (!(yield* shorter.findOrder())) return shorter.history;
    }
    return history.slice(0, lastAnswerAt + 1);
  }
}

/** Without a model, we can only tell that two answers to one request differ. A read that is repeated may do that. */
function compareAnswers(nodeCount: number, warn: Warn): AnswerJudge {
  const firstAnswers = new Map<number, string>();
  let hasWarned = false;
  const compare = (effect: Effect): void => {
    const read = answerIn(effect, nodeCount);
    if (read === null) return;
    const answer = read.result;
    const first = firstAnswers.get(read.id) ?? answer;
    firstAnswers.set(read.id, first);
    if (first === answer) return;
    hasWarned = true;
    warn(
      `request ${read.id} got different answers: ${shortenedText(first)}, and then ${shortenedText(answer)}. ` +
        'A retry may have taken effect twice; export a "model" to have the answers checked',
      'different-answers',
    );
  };
  const fold = ({ effects }: StepRecord): null => {
    for (const effect of effects) if (!hasWarned) compare(effect);
    return null;
  };
  return { runningCall: null, isBusy: false, fold, add: fold, work: () => null };
}

function answerIn(effect: Effect, nodeCount: number): { readonly id: number; readonly result: string } | null {
  const read = effect.type === 'send' && (effect.to[0] ?? 0) >= nodeCount ? clientMessageIn(effect.message) : null;
  return read === null ? null : { id: read.id, result: canonicalText(JSON.parse(read.json)) };
}

const clientMessageIn = (message: Message): ReturnType<typeof readClientMessage> =>
  message.type === 'json' ? readClientMessage(message.body) : null;
