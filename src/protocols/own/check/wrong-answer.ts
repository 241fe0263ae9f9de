/**
 * Finds the few operations that show why an answer is wrong.
 *
 * Leaving out a write would make a correct read look wrong. So an operation is left out only if that changes nothing
 * about the wrong answer: all earlier answers still fit, and the model allows the same answers in its place. If an
 * earlier state would have given the wrong answer, as with a stale read, what led to that state stays too.
 */
import {
  type HistoryEvent,
  LinearizabilitySearch,
  type SequentialModel,
} from '../../../checker/verdict/linearizability-search.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { ProtocolFinding, ShownOperation, StepPlace } from '../../../schema/protocol-finding.js';
import { recordableText } from '../core/user-values.js';
import { type GuardedModel, ModelFailure, WorkSpent } from './guarded-model.js';

/** `json` is the request or the answer. */
export type TimedEvent = HistoryEvent & { readonly client: NodeId; readonly json: string; readonly step: StepPlace };

/** The answers that the last operation could get. `wasOnceRight`: some state on the way gives its wrong answer. */
type Alternatives = { readonly allowed: readonly string[]; readonly wasOnceRight: boolean };

const triesMax = 300_000;
/** A counter needs all of its increments, but the latest ones tell the story. */
const operationsShownMax = 8;
const allowedShownMax = 5;

/** The last event of `history` is the first answer that no order explains. */
export function explainWrongAnswer(model: GuardedModel, history: readonly TimedEvent[]): ProtocolFinding {
  model.allowWork(triesMax);
  const whole = alternativesIn(model, history);
  const wrongId = history.at(-1)?.id;
  let kept = history;
  for (let before = Number.POSITIVE_INFINITY; whole !== null && kept.length < before && model.hasWorkLeft; ) {
    before = kept.length;
    const others = kept.filter(({ type, id }) => type === 'call' && id !== wrongId).map(({ id }) => id);
    for (const ids of groupsOf(others)) {
      if (!model.hasWorkLeft) break;
      const fewer = kept.filter(({ id }) => !ids.has(id));
      if (fewer.length < kept.length && isAlike(alternativesIn(model, fewer), whole)) kept = fewer;
    }
  }
  const operations = operationsIn(kept, wrongId);
  const { allowed = [] } = whole ?? {};
  return {
    type: 'answer-wrong',
    operations: operations.slice(-operationsShownMax),
    earlierCount: Math.max(0, operations.length - operationsShownMax),
    allowed: allowed.slice(0, allowedShownMax).map(recordableText),
    allowedCount: allowed.length,
  };
}

const isAlike = (one: Alternatives | null, other: Alternatives): boolean =>
  JSON.stringify(one) === JSON.stringify(other);

/** So few operations are tried in all pairs, since some can go only together, such as a lock and its release. */
const pairedOperationsMax = 30;

/** Yields ever smaller runs of neighbours, and then pairs. */
function* groupsOf(ids: readonly number[]): Generator<ReadonlySet<number>> {
  for (let size = ids.length; size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let end = ids.length; end > 0; end -= size) yield new Set(ids.slice(Math.max(0, end - size), end));
  if (ids.length > pairedOperationsMax) return;
  for (const [at, one] of ids.entries()) for (const other of ids.slice(at + 1)) yield new Set([one, other]);
}

/** Returns null if the model cannot tell. */
function alternativesIn(model: GuardedModel, history: readonly TimedEvent[]): Alternatives | null {
  const last = history.at(-1);
  const call = history.find(({ id }) => id === last?.id);
  if (last?.type !== 'answer' || call?.type !== 'call') return null;
  const states = new Set([model.initialState]);
  // The last operation, named '', accepts any answer, and writes it on the first line of the state.
  const noting: SequentialModel = {
    initialState: `\n${model.initialState}`,
    apply(noted, operation) {
      const end = noted.indexOf('\n');
      const { state, result } = model.apply(noted.slice(end + 1), operation || call.operation);
      states.add(state);
      return operation === ''
        ? { state: `${result}\n${state}`, result: '' }
        : { state: `${noted.slice(0, end)}\n${state}`, result };
    },
  };
  const search = new LinearizabilitySearch(noting, Number.POSITIVE_INFINITY);
  const isAllowed = orNull(() => {
    for (const event of history)
      search.addEvent(event === call ? { ...call, operation: '' } : event === last ? { ...last, result: '' } : event);
    return search.finding === 'linearizable';
  });
  if (isAllowed !== true) return null;
  return {
    allowed: [...new Set(search.states.map((noted) => noted.slice(0, noted.indexOf('\n'))))].sort(),
    wasOnceRight: [...states].some((state) => orNull(() => model.apply(state, call.operation).result) === last.result),
  };
}

/** A model may throw in a history that never happened. That only means that this history is of no use. */
function orNull<Result>(find: () => Result): Result | null {
  try {
    return find();
  } catch (error) {
    if (error instanceof ModelFailure || error instanceof WorkSpent) return null;
    throw error;
  }
}

/** In the order of the calls, but with the wrong one last. */
function operationsIn(history: readonly TimedEvent[], wrongId: number | undefined): readonly ShownOperation[] {
  const answers = new Map(history.flatMap((event) => (event.type === 'answer' ? [[event.id, event] as const] : [])));
  return history
    .filter(({ type }) => type === 'call')
    .toSorted((a, b) => Number(a.id === wrongId) - Number(b.id === wrongId))
    .map(({ id, json, step, client }) => {
      const answer = answers.get(id);
      return {
        client,
        request: recordableText(json),
        asked: step,
        answer: answer === undefined ? null : { text: recordableText(answer.result), step: answer.step },
      };
    });
}
