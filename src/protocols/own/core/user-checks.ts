/** Evaluates the invariants and the goal of a user's protocol on its nodes. */
import type { Effect } from '../../../paxos/effect.js';
import { userErrorText } from '../../../paxos/user-error.js';
import { brokenRule } from './protocol-machine.js';
import { goalOf, type NodesCheck, type UserNode, type UserProtocol } from './user-protocol.js';
import { isSilencedPromise, recordableText } from './user-values.js';

/** `failure` says why a check gave no result; it is null if there is one. */
type Evaluation = { readonly result: unknown; readonly failure: string | null };

export class UserChecks {
  readonly invariantNames: readonly string[];
  readonly hasGoal: boolean;
  /** The check that is running, such as `invariant "one leader"`. It stays set if the check never returns. */
  runningCheck: string | null = null;
  /** The invariants whose code shows no way to report a violation, such as `(nodes) => { nodes.length > 0 }`. */
  readonly #mute: ReadonlySet<NodesCheck>;

  constructor(
    private readonly protocol: UserProtocol,
    private readonly warn: (text: string) => void,
  ) {
    this.invariantNames = Object.keys(protocol.invariants ?? {});
    this.hasGoal = goalOf(protocol) !== null;
    this.#mute = new Set(Object.values(protocol.invariants ?? {}).filter((check) => isMute(String(check))));
  }

  /** Returns an effect for each violated invariant. */
  evaluateInvariants(nodes: readonly UserNode[]): { readonly broken: Effect[]; readonly failure: string | null } {
    const { broken, failure } = this.brokenInvariants(nodes);
    return { broken: broken.map(brokenRule), failure };
  }

  /** Returns the names of the violated invariants. One that returns `undefined` holds. */
  brokenInvariants(nodes: readonly UserNode[]): { readonly broken: string[]; readonly failure: string | null } {
    const broken: string[] = [];
    for (const [sentence, holds] of Object.entries(this.protocol.invariants ?? {})) {
      const name = `invariant "${sentence}"`;
      const { result, failure } = this.#evaluate(name, holds, nodes);
      if (failure !== null) return { broken, failure };
      if (typeof result === 'string')
        this.warn(`your ${name} returned a text, which counts as "holds"; return false to report a violation`);
      else if (result === undefined && this.#mute.has(holds))
        this.warn(`your ${name} returned nothing, which counts as "holds"; it seems to lack a "return"`);
      else if (result !== undefined && !result) broken.push(sentence);
    }
    return { broken, failure: null };
  }

  evaluateGoal(nodes: readonly UserNode[]): { readonly isReached: boolean; readonly failure: string | null } {
    const { result, failure } = this.#evaluate('goal() function', goalOf(this.protocol) ?? (() => true), nodes);
    return { isReached: Boolean(result), failure };
  }

  #evaluate(name: string, check: NodesCheck, nodes: readonly UserNode[]): Evaluation {
    this.runningCheck = name;
    let evaluation: Evaluation;
    try {
      const result = check(nodes);
      const failure = isSilencedPromise(result) ? `your ${name} returned a promise; it must not be async` : null;
      evaluation = { result, failure };
    } catch (error) {
      evaluation = { result: null, failure: recordableText(userErrorText(name, error, null)) };
    }
    this.runningCheck = null;
    return evaluation;
  }
}

const isMute = (code: string): boolean =>
  code.endsWith('}') && !/\b(?:return|throw|assert|expect|native code)/.test(code);
