/**
 * What became of the setting `skip-slot`. No record tells of a skip, so it is inferred from the proposals. Only a first
 * leader skips the slot, that is, one that has found an empty log.
 */
import { type Ballot, isSameBallot, type NodeId } from '../../paxos/ballot.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import type { TraceRecord } from '../../schema/trace.js';

/** Finds out whether a run came to the slot. */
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
    for (const move of movesOf(record)) {
      if (move.type !== 'proposes' || move.isAdopted) continue;
      if (move.first === 0) this.#firstBallots.push(move.ballot);
      if (move.end > this.#slot) this.#isReached ||= this.#firstBallots.some((each) => isSameBallot(each, move.ballot));
    }
  }

  /** The setting as an idle fault, if it is one. Undefined if there was nothing to watch. */
  list() {
    if (this.#slot === null) return undefined;
    return this.#isReached ? [] : [{ fault: `"skip-slot: ${this.#slot}"`, cause: 'not reached', hint: '' } as const];
  }
}

export const skipText = (slot: number): string =>
  `skips slot ${slot} on purpose ("skip-slot"), which leaves a hole in the log`;

/**
 * Finds the record in which a leader passes over the slot. A leader proposes in every slot in turn, except in those
 * that it has executed. So any other gap in its proposals is the skip.
 */
export class SlotSkips {
  /** Each node's latest ballot as a leader, and whether the slot is still ahead of it. */
  #leaders = new Map<NodeId, { readonly ballot: Ballot; readonly isAhead: boolean }>();

  private constructor(readonly slot: number) {}

  /** Null without the setting. */
  static of({ log }: ClusterLayout): SlotSkips | null {
    return log === undefined || log.skipSlot === null ? null : new SlotSkips(log.skipSlot);
  }

  /** Returns whether the record's node skips the slot in it. */
  fold(record: TraceRecord): boolean {
    const { node } = record;
    if (node === null) return false;
    let skips = false;
    for (const move of movesOf(record)) {
      const leader = this.#leaders.get(node);
      if (move.type === 'leads') {
        // A leader that resumes its old ballot goes on where it was.
        const isNew = leader === undefined || !isSameBallot(leader.ballot, move.ballot);
        if (isNew) this.#leaders.set(node, { ballot: move.ballot, isAhead: move.from === 0 });
      } else if (leader?.isAhead === true && move.end > this.slot) {
        this.#leaders.set(node, { ballot: leader.ballot, isAhead: false });
        skips = move.type === 'proposes' && move.first === this.slot + 1;
      }
    }
    return skips;
  }

  fork(): SlotSkips {
    const fork = new SlotSkips(this.slot);
    fork.#leaders = new Map(this.#leaders);
    return fork;
  }
}

/** How a node moves through the log. `end` is the first slot after those that it proposes in, or has executed. */
type Move =
  | { readonly type: 'leads'; readonly ballot: Ballot; readonly from: number }
  | { readonly type: 'executes'; readonly end: number }
  | {
      readonly type: 'proposes';
      readonly ballot: Ballot;
      readonly first: number;
      readonly end: number;
      /** Whether the value is known to come from an earlier ballot. */
      readonly isAdopted: boolean;
    };

function* movesOf(record: TraceRecord): Iterable<Move> {
  if (record.kind === 'step') {
    for (const effect of record.effects) {
      // A node that reports its state to a late dashboard names its ballot too, but not its earlier proposals.
      if (effect.type === 'adopted' && record.input.type === 'message')
        yield { type: 'leads', ballot: effect.ballot, from: effect.from };
      if (effect.type === 'applied') yield { type: 'executes', end: effect.decree + 1 };
      if (effect.type === 'snapshot') yield { type: 'executes', end: effect.decree };
      if (effect.type === 'propose') {
        const { proposal, decree, adoptedFrom } = effect;
        const isAdopted = adoptedFrom !== null;
        yield { type: 'proposes', ballot: proposal.ballot, first: decree, end: decree + 1, isAdopted };
      }
    }
  } else if (record.kind === 'facts') {
    for (const fact of record.facts) {
      if (fact.type === 'adopted') yield { type: 'leads', ballot: fact.ballot, from: fact.from };
      if (fact.type === 'applied') yield { type: 'executes', end: fact.slot + 1 };
      if (fact.type === 'snapshot') yield { type: 'executes', end: fact.slot };
      if (fact.type === 'proposed') {
        const { ballot, first, digests } = fact;
        yield { type: 'proposes', ballot, first, end: first + digests.length, isAdopted: false };
      }
    }
  }
}
