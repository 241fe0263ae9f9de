/** The event log of a user's protocol. A step that changes a node's state says what set it off, and what changed. */
import type { NodeId } from '../../../paxos/ballot.js';
import { brokenInvariantPrefix, type Effect } from '../../../paxos/effect.js';
import type { FindingRecord, StepRecord, TraceRecord } from '../../../schema/trace.js';
import { plainEffectSentence } from '../../../views/sentences/plain-sentences.js';
import { debug, info, type Naming, type Narrator, type Sentence, warning } from '../../../views/sentences/sentence.js';
import { forkInto } from '../../../views/trace/fork.js';
import { hostedMessageParts, hostedMessageWords } from '../../../views/words/json-words.js';
import { findingText } from './own-protocol-words.js';
import { changedFields, fieldsText, stateFields } from './state-fields.js';

export class OwnNarrator implements Narrator {
  /** Each node's state as JSON, and the names of its timers that have not fired, by their numbers. */
  private readonly states = new Map<NodeId, string>();
  private readonly timerNames = new Map<NodeId, Map<number, string>>();

  fork(): OwnNarrator {
    return forkInto(new OwnNarrator(), this);
  }

  describe(record: TraceRecord, naming: Naming): readonly Sentence[] | null {
    if (record.kind === 'finding') return findingSentences(record);
    if (record.kind === 'process' && record.event.type === 'ready' && !record.event.canVote)
      return [warning('is ready, with an empty disk: it has forgotten all that it had saved')];
    if (record.kind !== 'step') return null;
    const sentences = record.effects.flatMap((effect) => effectSentence(effect, naming) ?? []);
    return [...this.#causeSentences(record, naming), ...sentences];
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
    const changed = changedFields(stateFields(state.text), stateFields(this.states.get(node) ?? '{}'));
    this.states.set(node, state.text);
    return [info(`${cause ?? 'wakes on a timer'}: ${fieldsText(changed)}`)];
  }

  /** Returns null for a timer that is cancelled, or whose name the recording lacks. */
  #causeText({ node, input }: StepRecord, { label }: Naming, isShort: boolean): string | null {
    if (input.type === 'boot') return input.recovered.length > 0 ? 'starts from its disk' : 'starts';
    if (input.type === 'message' && input.message.type === 'json') {
      const { body } = input.message;
      const what = isShort ? hostedMessageParts(body).type || 'a message' : hostedMessageWords(body);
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

function findingSentences({ finding, atMs }: FindingRecord): readonly Sentence[] {
  const text = findingText(finding, atMs);
  if (text === null) return [];
  return [(finding.type === 'goal-reached' || finding.type === 'goal-lost' ? info : warning)(text)];
}

function effectSentence(effect: Effect, naming: Naming): Sentence | null {
  if (effect.type === 'print' && effect.isStray)
    return warning(`breaks a rule: ${effect.text.slice(brokenInvariantPrefix.length)}`);
  if (effect.type === 'invoke') return info(`asks "${effect.operation}"`);
  if (effect.type === 'respond') return info(`gets the answer "${effect.result}"`);
  return plainEffectSentence(effect, naming);
}
