/** How far a run has come with the requests that its preset plans. Until they are done, its outcome is open. */
import { getOrAdd } from '../collections/update.js';
import type { Decree, NodeId } from '../paxos/ballot.js';
import { labelOf } from '../paxos/configuration.js';
import { isProposal, planEndMsOf, unsentRequestText } from '../schema/planned-requests.js';
import { plannedRequestCount, type Preset } from '../schema/preset.js';
import { takesTypedRequest, typedRequestId } from '../schema/session.js';
import type { StepRecord, TraceRecord } from '../schema/trace.js';
import { unmetExpectation } from './verdict/time-limit.js';
import type { ExpectationState } from './verdict/verdict.js';

type ClientWork = {
  /** The outcome `decided` itself looks only at the newest decree. */
  readonly awaitedDecrees: Set<Decree>;
  /** A broadcast's client collects values for a moment, and the outcome `learned` knows only those that it has sent. */
  typed: number;
  invoked: number;
};

export class PlanProgress {
  readonly #endMs: number;
  #isOver = false;
  /** Proposals that were sent, but that no client has reported yet. The trace goes on without a process that hangs. */
  #untakenCount = 0;
  #unsentText: string | null = null;
  readonly #clients = new Map<NodeId, ClientWork>();

  constructor(private readonly preset: Preset) {
    this.#endMs = planEndMsOf(preset);
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'note') {
      this.#isOver ||= record.isPlanOver === true;
      this.#unsentText ??= unsentRequestText(record, this.preset);
      const event = this.preset.events[record.plannedEvent ?? -1];
      if (event !== undefined && isProposal(event.action) && record.skipped === undefined) this.#untakenCount++;
    } else if (record.kind === 'step') this.#foldStep(record);
    else if (record.kind === 'counts') {
      const work = this.#workOf(record.node);
      this.#noteTaken(work, (record.typed ?? 0) - work.typed);
      work.invoked = record.invoked;
    } else if (record.kind === 'process' && record.event.type === 'exited') {
      this.#clients.delete(record.subject);
      // They may have died with this client.
      if (this.preset.configuration.clients.includes(record.subject)) this.#untakenCount = 0;
    }
  }

  /** `judge` gives the outcome without the plan, for a time that counts from the plan's last entry. */
  state(elapsedMs: number, judge: (elapsedMs: number) => ExpectationState): ExpectationState {
    const sinceEndMs = Math.max(0, elapsedMs - this.#endMs);
    if (!this.#isOver) return { state: 'open', text: `the preset has planned entries until ${this.#endMs / 1000} s` };
    const state = judge(sinceEndMs);
    if (this.#unsentText !== null && state.state !== 'open')
      return { state: 'failed', text: this.#unsentText, why: null };
    const left = state.state === 'held' ? this.#leftWorkText() : null;
    return left === null ? state : unmetExpectation(left, sinceEndMs, this.preset.expect.withinMs);
  }

  #leftWorkText(): string | null {
    const { configuration, clients, expect } = this.preset;
    for (const plan of clients) {
      const { awaitedDecrees, typed, invoked } = this.#workOf(plan.node);
      const label = labelOf(configuration, plan.node);
      const [decree] = awaitedDecrees;
      if (expect.outcome === 'decided' && decree !== undefined)
        return `${label} has no answer for its value in decree ${decree}`;
      if (expect.outcome === 'learned' && typed > 0 && invoked < typed + plannedRequestCount(plan))
        return `${label} has not submitted all of its values`;
    }
    return this.#untakenCount > 0 ? 'a client has not taken its planned request' : null;
  }

  #noteTaken(work: ClientWork, count: number): void {
    work.typed += count;
    this.#untakenCount = Math.max(0, this.#untakenCount - count);
  }

  #workOf(node: NodeId): ClientWork {
    return getOrAdd(this.#clients, node, () => ({ awaitedDecrees: new Set(), typed: 0, invoked: 0 }));
  }

  #foldStep(step: StepRecord): void {
    const { node, input, effects } = step;
    const work = this.#workOf(node);
    if (takesTypedRequest(step)) this.#noteTaken(work, 1);
    else if (input.type === 'propose' && input.requestId === typedRequestId)
      this.#unsentText ??= `${labelOf(this.preset.configuration, node)} has refused to send a request`;
    if (input.type === 'message' && input.message.type === 'decision') work.awaitedDecrees.delete(input.message.decree);
    for (const effect of effects) {
      if (effect.type === 'invoke') work.invoked++;
      else if (effect.type === 'submit') work.awaitedDecrees.add(effect.decree);
      else if (effect.type === 'decide') work.awaitedDecrees.delete(effect.decree);
    }
  }
}
