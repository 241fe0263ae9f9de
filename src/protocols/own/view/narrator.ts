/** The event log of a user's protocol. A step that changes a node's state says what set it off, and what changed. */
import type { NodeId } from '../../../paxos/ballot.js';
import { brokenInvariantPrefix, type Effect } from '../../../paxos/effect.js';
import type { FindingRecord, StepRecord, TraceRecord } from '../../../schema/trace.js';
import { plainEffectSentence } from '../../../views/sentences/plain-sentences.js';
import { keepNewest } from '../../../collections/update.js';
import { restartSentence } from '../../../views/sentences/process-sentences.js';
import { named } from '../../../views/sentences/value-phrases.js';
import { phrase } from '../../../views/words/phrase.js';
import { formatNodes } from '../../../views/words/words.js';
import { readClientMessage } from '../core/protocol-client.js';
import {
  type LogPhrase,
  ownWork,
  debug,
  info,
  type Naming,
  type Narrator,
  type Sentence,
  warning,
} from '../../../views/sentences/sentence.js';
import type { Message } from '../../../paxos/message.js';
import { findSentMessage } from '../../../views/trace/step.js';
import { forkInto } from '../../../views/trace/fork.js';
import { hostedMessageParts } from '../../../views/words/json-words.js';
import { findingText } from './own-protocol-words.js';
import { changesText, messageNoun, messageText, structureText } from './state-fields.js';

/** A client waits for one answer at a time, so only its newest requests are still answered. */
const requestsMax = 200;

export class OwnNarrator implements Narrator {
  /** Each node's state as JSON, and the names of its timers that have not fired, by their numbers. */
  private readonly states = new Map<NodeId, string>();
  private readonly timerNames = new Map<NodeId, Map<number, string>>();
  /** The newest requests by their ids, and the answers that the log has told. */
  private readonly requests = new Map<number, string>();
  private readonly answers = new Set<string>();

  constructor(private readonly clients: readonly NodeId[]) {}

  fork(): OwnNarrator {
    return forkInto(new OwnNarrator(this.clients), this);
  }

  describe(record: TraceRecord, naming: Naming): readonly Sentence[] | null {
    if (record.kind === 'finding') return findingSentences(record);
    if (record.kind === 'process' && record.event.type === 'ready' && !record.event.canVote)
      return [warning('is ready, with an empty disk: it has forgotten all that it had saved')];
    if (record.kind !== 'step') return null;
    const { input, effects } = record;
    const sentences = effects.flatMap(
      (effect) => this.#requestSentence(effect, record, naming) ?? effectSentence(effect, naming) ?? [],
    );
    const restart = input.type === 'boot' && input.incarnation > 1 ? [restartSentence(input.incarnation)] : [];
    return [...restart, ...this.#causeSentences(record, naming), ...sentences];
  }

  messagePhrase(message: Message): LogPhrase | null {
    if (message.type !== 'json') return null;
    const wrapped = readClientMessage(message.body);
    if (wrapped === null) return [messageNoun(message.body)];
    if (wrapped.type === 'answer') return phrase`answer (for ${this.#request(wrapped.id)})`;
    return phrase`request ${named(valueText(wrapped.json), 'requested')}`;
  }

  /** Returns null for an effect that is no request and no answer, and for an answer that is sent again. */
  #requestSentence(effect: Effect, { node, input, effects }: StepRecord, { label }: Naming): Sentence | null {
    if (effect.type === 'invoke') {
      const sent = findSentMessage({ effects }, 'json');
      const request = sent === null ? null : clientMessageIn(sent);
      const text = request === null ? effect.operation : valueText(request.json);
      if (request !== null) this.requests.set(request.id, text);
      keepNewest(this.requests, requestsMax);
      return info(phrase`asks ${named(text, 'requested')}`);
    }
    if (effect.type === 'respond') {
      const answer = input.type === 'message' ? clientMessageIn(input.message) : null;
      if (answer === null) return info(phrase`gets the answer ${named(effect.result, 'decided')}`);
      return info(phrase`gets the answer ${named(valueText(answer.json), 'decided')} to ${this.#request(answer.id)}`);
    }
    if (effect.type !== 'send' || !effect.to.some((each) => this.clients.includes(each))) return null;
    const answer = clientMessageIn(effect.message);
    if (answer?.type !== 'answer') return null;
    const key = `${node} ${answer.id} ${answer.json}`;
    if (this.answers.has(key)) return null;
    keepNewest(this.answers.add(key), requestsMax);
    const client = formatNodes(effect.to, label);
    const value = named(valueText(answer.json), 'decided');
    return ownWork(phrase`answers ${this.#request(answer.id)} from ${client}: ${value}`);
  }

  #request(id: number): LogPhrase {
    const request = this.requests.get(id);
    return request === undefined ? [`request ${id}`] : named(request, 'requested');
  }

  #causeSentences(record: StepRecord, naming: Naming): readonly Sentence[] {
    const { node, input, effects } = record;
    if (input.type === 'boot') {
      this.states.delete(node);
      this.timerNames.set(node, new Map());
    }
    const state = effects.find((effect) => effect.type === 'state');
    const cause = this.#causeText(record, naming, state !== undefined);
    this.#foldTimers(record);
    if (state === undefined) return cause === null ? [] : [debug(cause)];
    const changed = changesText(state.text, this.states.get(node) ?? '{}');
    this.states.set(node, state.text);
    return [info(`${cause ?? 'wakes on a timer'}: ${changed}`)];
  }

  /** Returns null for a timer that is cancelled, or whose name the recording lacks. */
  #causeText({ node, input }: StepRecord, { label }: Naming, isShort: boolean): string | null {
    if (input.type === 'boot') return input.recovered.length > 0 ? 'starts from its disk' : 'starts';
    if (input.type === 'message' && input.message.type === 'json') {
      const { body } = input.message;
      const what = isShort ? hostedMessageParts(body).type || 'a message' : messageText(body);
      return `receives ${what} from ${label(input.from)}`;
    }
    if (input.type !== 'timer' || input.timer.type !== 'lane-due') return null;
    const name = this.timerNames.get(node)?.get(input.timer.lane);
    return name === undefined ? null : `wakes on timer "${name}"`;
  }

  #foldTimers({ node, input, effects }: StepRecord): void {
    const names = this.timerNames.get(node);
    if (names === undefined) return;
    if (input.type === 'timer' && input.timer.type === 'lane-due') names.delete(input.timer.lane);
    for (const effect of effects) {
      if (effect.type === 'timer-named') names.set(effect.lane, effect.name);
      if (effect.type === 'timer-cancelled')
        for (const [lane, name] of names) if (name === effect.name) names.delete(lane);
    }
  }
}

/** Only a string has quotes, so that 7 and "7" stay apart. */
function valueText(json: string): string {
  if (!json.startsWith('"')) return structureText(json) ?? json;
  const text: string = JSON.parse(json);
  return text.includes('"') ? `'${text}'` : `"${text}"`;
}

const clientMessageIn = (message: Message): ReturnType<typeof readClientMessage> =>
  message.type === 'json' ? readClientMessage(message.body) : null;

function findingSentences({ finding, atMs }: FindingRecord): readonly Sentence[] {
  const text = findingText(finding, atMs);
  if (text === null) return [];
  return [(finding.type === 'goal-reached' || finding.type === 'goal-lost' ? info : warning)(text)];
}

function effectSentence(effect: Effect, naming: Naming): Sentence | null {
  if (effect.type === 'print' && effect.isStray)
    return warning(`breaks a rule: ${effect.text.slice(brokenInvariantPrefix.length)}`);
  if (effect.type !== 'decide') return plainEffectSentence(effect, naming);
  const { value } = effect.proposal;
  return plainEffectSentence(
    { ...effect, proposal: { ...effect.proposal, value: structureText(value) ?? value } },
    naming,
  );
}
