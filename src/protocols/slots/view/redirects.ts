/** What the replicas have replied to one client. No effect says whether the replica that a client leaves was silent. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { StepRecord } from '../../../schema/trace.js';
import { hasEffect } from '../../../views/trace/step.js';

export class Redirects {
  /** Whom each replica has named since the client last resent a request or got a result. */
  constructor(private readonly leaders = new Map<NodeId, NodeId | null>()) {}

  fork(): Redirects {
    return new Redirects(new Map(this.leaders));
  }

  /** Takes each step of the client, after the step is described. */
  fold(record: StepRecord): void {
    const { input } = record;
    if (input.type === 'message' && input.message.type === 'redirect') {
      const { leader } = input.message;
      this.leaders.set(input.from, leader);
      // The client asks the named replica anew.
      if (leader !== null) this.leaders.delete(leader);
    } else if (this.leaders.size > 0) {
      const isResend = input.type === 'timer' && input.timer.type === 'operation-retry' && hasEffect(record, 'send');
      if (isResend || input.type === 'boot' || hasEffect(record, 'respond')) this.leaders.clear();
    }
  }

  /** Null if the replica knows no leader, and undefined if it was silent. */
  leaderNamedBy(replica: NodeId): NodeId | null | undefined {
    return this.leaders.get(replica);
  }
}
