/**
 * Checks the answers of a user's protocol against its model, in simulations and live runs alike. It reads the clients'
 * steps from the trace, and returns what it finds as a finding, so that a recording needs no model.
 *
 * An operation begins when a client first sends a request, and ends when the client first gets an answer. So retries
 * are one operation, even across a restart of the client. Steps must come in causal order: then a request is known
 * before any answer that depends on it.
 */
import { LinearizabilitySearch } from '../../../checker/verdict/linearizability-search.js';
import { shortenedText } from '../../../checker/verdict/violations.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Message } from '../../../paxos/message.js';
import type { ProtocolFinding } from '../../../schema/protocol-finding.js';
import type { StepRecord } from '../../../schema/trace.js';
import { readClientMessage } from '../core/protocol-client.js';
import { modelOf } from '../core/user-model.js';
import type { UserProtocol } from '../core/user-protocol.js';
import { canonicalText, recordableText } from '../core/user-values.js';
import { GuardedModel, ModelFailure, operationOf, WorkSpent } from './guarded-model.js';
import { placeOf } from './node-copy.js';
import { explainWrongAnswer, type TimedEvent } from './wrong-answer.js';

/** Keeps the search for one answer well below the time limit of a step. */
const triesPerAnswerMax = 100_000;

/** Of many runs, a search shows only the first warning on each topic. */
type Warn = (text: string, topic: string) => void;

export type AnswerJudge = {
  /** The user's function that is running. It stays set if the function never returns. */
  readonly runningCall: string | null;
  fold(record: StepRecord): ProtocolFinding | null;
};

export function createAnswerJudge(protocol: UserProtocol, warn: Warn): AnswerJudge {
  const model = modelOf(protocol);
  return model === null ? compareAnswers(protocol.nodes, warn) : new History(new GuardedModel(model), protocol.nodes);
}

class History implements AnswerJudge {
  /** In the order of time. */
  readonly #events: TimedEvent[] = [];
  readonly #called = new Set<number>();
  readonly #answered = new Set<number>();
  #search: LinearizabilitySearch | null = null;
  #searchedCount = 0;
  #hasFinding = false;

  constructor(
    private readonly model: GuardedModel,
    private readonly nodeCount: number,
  ) {}

  get runningCall(): string | null {
    return this.model.runningCall;
  }

  fold(record: StepRecord): ProtocolFinding | null {
    if (this.#hasFinding) return null;
    const { node, input, effects } = record;
    if (node < this.nodeCount) {
      // A client that was killed may not have reported its last request.
      if (input.type === 'message' && input.from >= this.nodeCount) this.#noteCall(input.from, input.message, record);
      return null;
    }
    const isAnswered = input.type === 'message' && effects.some(({ type }) => type === 'respond');
    if (isAnswered) this.#noteAnswer(input.message, record);
    for (const effect of effects) if (effect.type === 'send') this.#noteCall(node, effect.message, record);
    const finding = isAnswered ? this.#judge() : null;
    this.#hasFinding = finding !== null;
    return finding;
  }

  #noteCall(client: NodeId, message: Message, record: StepRecord): void {
    const read = clientMessageIn(message);
    if (read?.type !== 'request' || this.#called.has(read.id)) return;
    this.#called.add(read.id);
    const operation = operationOf(client - this.nodeCount, read.json);
    this.#insert({ type: 'call', id: read.id, operation, client, json: read.json, step: placeOf(record) });
  }

  #noteAnswer(message: Message, record: StepRecord): void {
    const read = clientMessageIn(message);
    if (read === null || this.#answered.has(read.id)) return;
    this.#answered.add(read.id);
    const { id, json } = read;
    const result = canonicalText(JSON.parse(json));
    this.#insert({ type: 'answer', id, result, client: record.node, json, step: placeOf(record) });
  }

  /** Each process reports by itself, so an event may come after later ones. The search then begins anew. */
  #insert(event: TimedEvent): void {
    const place = this.#events.findLastIndex(({ step }) => step.atMs <= event.step.atMs) + 1;
    this.#events.splice(place, 0, event);
    if (place < this.#searchedCount) [this.#search, this.#searchedCount] = [null, 0];
  }

  #judge(): ProtocolFinding | null {
    try {
      // The budget of the search is renewed only when no request is open, which never happens among busy clients.
      this.#search ??= new LinearizabilitySearch(this.model, Number.POSITIVE_INFINITY);
      for (const event of this.#events.slice(this.#searchedCount)) {
        this.#searchedCount++;
        this.model.allowWork(triesPerAnswerMax);
        this.#search.addEvent(event);
        if (this.#search.finding === 'linearizable') continue;
        this.model.assertDeterministic();
        return explainWrongAnswer(this.model, this.#events.slice(0, this.#searchedCount));
      }
      return null;
    } catch (error) {
      if (error instanceof ModelFailure) return { type: 'answers-unjudged', reason: recordableText(error.message) };
      if (!(error instanceof WorkSpent)) throw error;
      const reason =
        `${this.#called.size} requests could have taken effect in too many orders to try. ` +
        'Use fewer clients, fewer requests between two reads, or a model with a smaller state';
      return { type: 'answers-unjudged', reason };
    }
  }
}

/** Without a model, we can only tell that two answers to one request differ. A read that is repeated may do that. */
function compareAnswers(nodeCount: number, warn: Warn): AnswerJudge {
  const firstAnswers = new Map<number, string>();
  let hasWarned = false;
  const compare = (message: Message): void => {
    const read = clientMessageIn(message);
    if (read === null) return;
    const answer = canonicalText(JSON.parse(read.json));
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
  return {
    runningCall: null,
    fold({ effects }) {
      for (const effect of effects)
        if (!hasWarned && effect.type === 'send' && (effect.to[0] ?? 0) >= nodeCount) compare(effect.message);
      return null;
    },
  };
}

const clientMessageIn = (message: Message): ReturnType<typeof readClientMessage> =>
  message.type === 'json' ? readClientMessage(message.body) : null;
