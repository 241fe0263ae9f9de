/** Finds out whether a run came to the slot of the setting `skip-slot`. Only the first leader skips it. */
import { type Ballot, compareBallots } from '../../paxos/ballot.js';
import type { TraceRecord } from '../../schema/trace.js';

export class SkippedSlot {
  /** Null without the setting, if the trace cannot tell, and for slot 0, at which every first leader begins. */
  #slot: number | null = null;
  /** The ballots that may have proposed a new value in slot 0. No other one can be a first leader's. */
  readonly #firstBallots: Ballot[] = [];
  #isReached = false;

  fold(record: TraceRecord): void {
    if (record.kind === 'run' && record.preset.trace !== 'counters') {
      const slot = record.preset.configuration.log?.skipSlot ?? null;
      this.#slot = slot === 0 ? null : slot;
    }
    if (this.#slot === null || this.#isReached) return;
    if (record.kind === 'step') {
      for (const effect of record.effects)
        if (effect.type === 'propose' && effect.adoptedFrom === null)
          this.#foldProposals(effect.proposal.ballot, effect.decree, 1);
    } else if (record.kind === 'facts') {
      for (const fact of record.facts)
        if (fact.type === 'proposed') this.#foldProposals(fact.ballot, fact.first, fact.digests.length);
    }
  }

  /** The setting as an idle fault, if it is one. Undefined if there was nothing to watch. */
  list() {
    if (this.#slot === null) return undefined;
    return this.#isReached ? [] : [{ fault: `"skip-slot: ${this.#slot}"`, cause: 'not reached', hint: '' } as const];
  }

  #foldProposals(ballot: Ballot, first: number, count: number): void {
    if (first === 0) this.#firstBallots.push(ballot);
    if (this.#slot !== null && first + count > this.#slot)
      this.#isReached ||= this.#firstBallots.some((each) => compareBallots(each, ballot) === 0);
  }
}
