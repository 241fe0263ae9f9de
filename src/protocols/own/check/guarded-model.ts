/** A user's model in the form that the search for linearizability needs, with a limit on the work that it may cause. */
import type { SequentialModel } from '../../../checker/verdict/linearizability-search.js';
import { shortenedText } from '../../../checker/verdict/violations.js';
import { getOrAdd } from '../../../collections/update.js';
import { type EscapedWork, escapedWorkText, watchCall } from '../../../paxos/user-code-watch.js';
import { userErrorText } from '../../../paxos/user-error.js';
import type { UserModel } from '../core/user-model.js';
import { canonicalText, isSilencedPromise, jsonProblem, toJson } from '../core/user-values.js';
import { ModelStates, UncopyablePart } from './model-states.js';

/** The model gave no result. The message is one sentence for its author. */
export class ModelFailure extends Error {}
/** The search has done all the work that it may do. */
export class WorkSpent extends Error {}

/** Yields after each call of the model, so that the time limit of a user's function covers no more than that call. */
export type Stepwise<Result> = Generator<void, Result, void>;

type Outcome = ReturnType<SequentialModel['apply']>;

/** A tried request whose outcome is not known yet costs more, the larger the state is. */
const charactersPerTry = 30;
const keptCharactersMax = 10_000_000;

/** An operation of the search: what is asked, as JSON, and who asks. */
export const operationOf = (client: number, requestJson: string): string => `[${client},${requestJson}]`;

export class GuardedModel implements SequentialModel {
  /** The user's function that is running. It stays set if the function never returns. */
  runningCall: string | null = null;
  /** The work so far, in tried requests. */
  work = 0;
  readonly #states = new ModelStates();
  /** By state and operation, since many orders lead through the same states. */
  readonly #outcomes = new Map<string, Map<string, Outcome>>();
  #keptCharacters = 0;
  #initialState: string | null = null;
  #workMax = Number.POSITIVE_INFINITY;

  constructor(private readonly model: UserModel) {}

  get initialState(): string {
    this.#initialState ??= this.#create();
    return this.#initialState;
  }

  get hasWorkLeft(): boolean {
    return this.work < this.#workMax;
  }

  allowWork(tries: number): void {
    this.#workMax = this.work + tries;
  }

  apply(state: string, operation: string): Outcome {
    if (++this.work > this.#workMax) throw new WorkSpent();
    const known = this.#outcomes.get(state)?.get(operation);
    if (known !== undefined) return known;
    const outcome = this.#execute(state, operation);
    this.work += outcome.state.length / charactersPerTry;
    this.#keptCharacters += outcome.state.length + outcome.result.length;
    if (this.#keptCharacters > keptCharactersMax) {
      this.#outcomes.clear();
      this.#keptCharacters = 0;
    }
    getOrAdd(this.#outcomes, state, () => new Map()).set(operation, outcome);
    return outcome;
  }

  /** Repeats the calls so far. A model that keeps its data outside of `state` would accuse a correct protocol. */
  *assertDeterministic(): Stepwise<void> {
    const advice = 'Keep all of its data in the state, and use no clock or random numbers';
    if (this.#create() !== this.initialState)
      throw new ModelFailure(`your model is not deterministic: create() returned two different states. ${advice}`);
    let charactersLeft = keptCharactersMax / 10;
    for (const [state, outcomes] of this.#outcomes)
      for (const [operation, before] of outcomes) {
        charactersLeft -= state.length;
        if (charactersLeft < 0) return;
        const again = this.#execute(state, operation);
        yield;
        if (again.state === before.state && again.result === before.result) continue;
        const what = `apply() did two different things in one state, ${givenText(operation)}`;
        throw new ModelFailure(`your model is not deterministic: ${what}. ${advice}`);
      }
  }

  #create(): string {
    const state = this.#call('create', null, () => this.model.create());
    if (typeof state === 'object' && state !== null) return this.#write(state);
    throw new ModelFailure(
      `your model's create() function must return an object that apply() can change, such as { value: 0 }, ` +
        `but returned ${typeof state === 'function' ? 'a function' : shortenedText(canonicalText(state))}`,
    );
  }

  #execute(stateText: string, operation: string): Outcome {
    const state = this.#states.read(stateText);
    const [client, request]: [number, unknown] = JSON.parse(operation);
    const answer = this.#call('apply', operation, () => this.model.apply(state, request, client));
    const problem = jsonProblem(answer);
    if (problem !== null)
      throw new ModelFailure(`your model's answer is compared as JSON, but ${problem} (${givenText(operation)})`);
    return { state: this.#write(state), result: canonicalText(JSON.parse(toJson(answer).json)) };
  }

  #call(name: keyof UserModel, operation: string | null, call: () => unknown): unknown {
    const what = `model's ${name}() function`;
    this.runningCall = what;
    const escaped: EscapedWork[] = [];
    let returned: unknown;
    try {
      returned = watchCall(call, (work) => escaped.push(work));
    } catch (error) {
      throw new ModelFailure(userErrorText(what, error, operation === null ? null : givenText(operation)));
    } finally {
      this.runningCall = null;
    }
    if (isSilencedPromise(returned)) throw new ModelFailure(`your ${what} returned a promise; it must not be async`);
    if (escaped[0] !== undefined) throw new ModelFailure(escapedWorkText(what, escaped[0]));
    return returned;
  }

  #write(state: unknown): string {
    try {
      return this.#states.write(state);
    } catch (error) {
      const part = error instanceof UncopyablePart ? error.message : 'a part that is too deep or cannot be read';
      throw new ModelFailure(
        `your model's state has ${part}, which cannot be copied. Keep its data in objects, arrays, Maps and Sets`,
      );
    }
  }
}

const givenText = (operation: string): string =>
  `given ${shortenedText(operation.slice(operation.indexOf(',') + 1, -1))}`;
