/**
 * Finds the few operations that show why an answer is wrong.
 *
 * Leaving out a write would make a correct read look wrong. So an operation is left out only if that changes nothing
 * about the wrong answer: all earlier answers still fit, and the model allows the same answers in its place. If an
 * earlier state would have given the wrong answer, as with a stale read, what led to that state stays too.
 */
import type { SequentialModel } from '../../../checker/verdict/linearizability-search.js';
import type { ProtocolFinding, ShownOperation } from '../../../schema/protocol-finding.js';
import { recordableText } from '../core/user-values.js';
import { type GuardedModel, ModelFailure, type Stepwise, WorkSpent } from './guarded-model.js';
import { OrderSearch, type TimedEvent } from './order-search.js';

/** The answers that the last operation could get. `wasOnceRight`: some state on the way gives its wrong answer. */
type Alternatives = { readonly allowed: readonly string[]; readonly wasOnceRight: boolean };

const triesMax = 300_000;
/** For leaving out operations. A failure is explained anew in each of the many short runs that shrink it. */
const triesPerEventMax = 1_000;
/** A counter needs all of its increments, but the latest ones tell the story. */
const operationsShownMax = 8;
const allowedShownMax = 5;

/** The last event of `history` is the first answer that no order explains. */
export function* explainWrongAnswer(model: GuardedModel, history: readonly TimedEvent[]): Stepwise<ProtocolFinding> {
  model.allowWork(triesMax);
  const whole = yield* alternativesIn(model, history);
  model.allowWork(Math.min(triesMax, triesPerEventMax * history.length));
  const wrongId = history.at(-1)?.id;
  let kept = history;
  for (let before = Number.POSITIVE_INFINITY; whole !== null && kept.length < before && model.hasWorkLeft;) {
    before = kept.length;
    const others = kept.filter(({ type, id }) => type === 'call' && id !== wrongId).map(({ id }) => id);
    for (const ids of groupsOf(others)) {
      if (!model.hasWorkLeft) break;
      const fewer = kept.filter(({ id }) => !ids.has(id));
      if (fewer.length < kept.length && isAlike(yield* alternativesIn(model, fewer), whole)) kept = fewer;
    }
  }
  const operations = operationsIn(kept, wrongId);
  const { allowed = [] } = whole ?? {};
  return {
    type: 'answer-wrong',
    operations: latestOf(operations),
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
function* alternativesIn(model: GuardedModel, history: readonly TimedEvent[]): Stepwise<Alternatives | null> {
  const last = history.at(-1);
  const call = history.find(({ id }) => id === last?.id);
  if (last?.type !== 'answer' || call?.type !== 'call') return null;
  const states = new Set([model.initialState]);
  // The last operation, named '', accepts any answer, and writes it on the first line of the state.
  const noting: SequentialModel & { readonly work: number } = {
    get work() {
      return model.work;
    },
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
  const search = new OrderSearch(noting);
  for (const event of history)
    search.add(
      event === call ? { ...call, operation: '', json: '' } : event === last ? { ...last, result: '' } : event,
    );
  const allowed = new Set<string>();
  const noteAndGoOn = (noted: string): boolean => {
    allowed.add(noted.slice(0, noted.indexOf('\n')));
    return false;
  };
  try {
    yield* search.findOrder(noteAndGoOn);
  } catch (error) {
    if (isOfNoUse(error)) return null;
    throw error;
  }
  if (allowed.size === 0) return null;
  return {
    allowed: [...allowed].sort(inNaturalOrder),
    wasOnceRight: yield* isGivenIn(states, model, call.operation, last.result),
  };
}

/** Numbers by their size, so that the few that are shown begin with the smallest. */
const inNaturalOrder = (a: string, b: string): number => Number(a) - Number(b) || (a < b ? -1 : 1);

function* isGivenIn(
  states: Iterable<string>,
  model: GuardedModel,
  operation: string,
  result: string,
): Stepwise<boolean> {
  for (const state of states) {
    try {
      if (model.apply(state, operation).result === result) return true;
    } catch (error) {
      if (!isOfNoUse(error)) throw error;
    }
    yield;
  }
  return false;
}

/** A model may throw in a history that never happened. That only means that this history is of no use. */
const isOfNoUse = (error: unknown): boolean => error instanceof ModelFailure || error instanceof WorkSpent;

/** Answers say more than requests that are still open, of which many clients have many. */
function latestOf(operations: readonly ShownOperation[]): readonly ShownOperation[] {
  const open = operations.filter(({ answer }) => answer === null);
  const answered = operations.filter(({ answer }) => answer !== null);
  answered.sort((a, b) => (a.answer?.step.atMs ?? 0) - (b.answer?.step.atMs ?? 0));
  const shown = new Set([...open, ...answered].slice(-operationsShownMax));
  return operations.filter((each) => shown.has(each));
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
