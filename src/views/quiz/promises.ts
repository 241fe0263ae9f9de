/** What an acceptor has promised, as its disk writes tell. */
import { type Ballot, compareBallots, higherBallot } from '../../paxos/ballot.js';
import type { StepEvent } from '../trace/step-events.js';

export class Promises {
  /** A vote counts as a promise, too. */
  highest: Ballot | null = null;
  #prepared: Ballot | null = null;

  fold(event: StepEvent): void {
    if (event.type === 'promised') this.#prepared = higherBallot(this.#prepared, event.ballot);
    if (event.type === 'promised' || event.type === 'accepted') this.highest = higherBallot(this.highest, event.ballot);
  }

  /**
   * Our acceptors also refuse a ballot that is only below their vote. Paxos Made Simple (P1a) would let them take it,
   * so such a refusal makes no fair question.
   */
  hasPreparedAbove(ballot: Ballot): boolean {
    return this.#prepared !== null && compareBallots(this.#prepared, ballot) > 0;
  }
}
