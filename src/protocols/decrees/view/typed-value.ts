/** Follows a value that was typed into the dashboard through its decree: who decides what, and why. */
import type { Decree, NodeId, Proposal } from '../../../paxos/ballot.js';
import type { Effect, Input } from '../../../paxos/effect.js';
import { typedRequestId } from '../../../schema/session.js';
import type { StepRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';
import type { LostReason, TypedValue } from '../../../views/trace/typed-request.js';

type ProposeEffect = Extract<Effect, { type: 'propose' }>;

const unsent = { proposer: null, holders: [], isForgotten: false };

export class TypedValueFold {
  /** The newest typed value of the current decree. */
  private typed: TypedValue | null = null;
  /** The newest other value that was typed before it. */
  private rival: TypedValue | null = null;
  /** What each proposer has last proposed in the current decree. */
  private proposals = new Map<NodeId, ProposeEffect>();

  fork(): TypedValueFold {
    return forkInto(new TypedValueFold(), this);
  }

  openDecree(): void {
    this.proposals.clear();
    this.typed = null;
    this.rival = null;
  }

  /** @param decided The decision of the current decree that was known before this step. */
  foldStep({ node, input, effects }: StepRecord, decree: Decree, decided: Proposal | null): TypedValue | null {
    if (input.type === 'propose' && input.requestId === typedRequestId && input.decree === decree) {
      const outcome = decided === null ? null : { winner: decided, lostReason: lateReason(decided, input.value) };
      if (this.typed?.value !== input.value) this.rival = this.typed;
      this.typed = { decree, client: node, value: input.value, ...unsent, outcome };
    }
    // A restarted client is told its value again. That is not a new proposal. And the value that opens a decree may be
    // reported after the one that was typed next.
    if (input.type === 'plan-value' && input.value !== null && input.decree === decree) {
      const first = { decree, client: node, value: input.value, ...unsent, outcome: null };
      if (this.typed === null) this.typed = first;
      else if (this.typed.value !== input.value) this.rival ??= first;
    }
    const ofDecree = effects.filter((effect) => 'decree' in effect && effect.decree === decree);
    for (const effect of ofDecree) if (effect.type === 'propose') this.proposals.set(node, effect);
    const afterStep = (before: TypedValue): TypedValue =>
      ofDecree.reduce((typed, effect) => this.#afterEffect(typed, node, effect), afterInput(before, node, input));
    this.typed &&= afterStep(this.typed);
    this.rival &&= afterStep(this.rival);
    return this.typed === null || this.rival === null ? this.typed : { ...this.typed, rival: this.rival };
  }

  #afterEffect(typed: TypedValue, node: NodeId, effect: Effect): TypedValue {
    if (typed.outcome !== null) return typed;
    if (effect.type === 'submit' && node === typed.client) return { ...typed, proposer: effect.proposer };
    if (effect.type === 'failover' && node === typed.client) return { ...typed, proposer: effect.to };
    if (effect.type !== 'chosen' && effect.type !== 'decide') return typed;
    const winner = effect.proposal;
    return { ...typed, outcome: { winner, lostReason: this.#lostReason(typed, winner) } };
  }

  #lostReason({ value, proposer, holders }: TypedValue, winner: Proposal): LostReason | null {
    if (winner.value === value) return null;
    const own = proposer === null ? undefined : this.proposals.get(proposer);
    if (proposer === null || !holders.includes(proposer) || own?.proposal.value !== winner.value)
      return { kind: 'outrun' };
    const from = own.adoptedFrom;
    return from === null ? { kind: 'kept-first', proposer } : { kind: 'adopted', proposer, from };
  }
}

function afterInput(typed: TypedValue, node: NodeId, input: Input): TypedValue {
  if (typed.outcome !== null) return typed;
  const isOurs = ({ decree, value }: { readonly decree: Decree; readonly value: string | null }): boolean =>
    decree === typed.decree && value === typed.value;
  const others = (): readonly NodeId[] => typed.holders.filter((holder) => holder !== node);
  if (input.type === 'boot')
    return { ...typed, holders: others(), isForgotten: typed.isForgotten || node === typed.client };
  if (input.type === 'plan-value' && isOurs(input)) return { ...typed, isForgotten: false };
  const isReceived = input.type === 'message' && input.message.type === 'request' && isOurs(input.message);
  return isReceived ? { ...typed, holders: [...others(), node] } : typed;
}

const lateReason = (decided: Proposal, value: string): LostReason | null =>
  decided.value === value ? null : { kind: 'late' };
