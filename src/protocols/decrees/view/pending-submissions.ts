/** Submitted values whose decree is not decided yet. With them, the log can say whether a client's value was chosen. */
import type { Decree, NodeId } from '../../../paxos/ballot.js';
import type { StepRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';

type Submission = { readonly decree: Decree; readonly values: readonly string[]; readonly newest: string };

const submittedValuesMax = 8;

export class PendingSubmissions {
  private readonly open = new Map<NodeId, Submission>();

  fork(): PendingSubmissions {
    return forkInto(new PendingSubmissions(), this);
  }

  /**
   * Updates the pending submissions. Call this after the event log has described the step, since the description needs
   * the submissions as they were before the step.
   */
  fold({ node, input, effects }: StepRecord): void {
    if (input.type === 'boot') this.open.delete(node);
    if (input.type === 'message' && input.message.type === 'decision') {
      if (this.open.get(node)?.decree === input.message.decree) this.open.delete(node);
    }
    for (const effect of effects) {
      if (effect.type !== 'submit') continue;
      const { decree, value } = effect;
      const values = new Set([...this.pendingValues(node, decree), value]);
      this.open.set(node, { decree, values: [...values].slice(-submittedValuesMax), newest: value });
    }
  }

  /** Returns the values that `node` has submitted for this decree: its own, and those that the user has typed. */
  pendingValues(node: NodeId, decree: Decree): readonly string[] {
    const submission = this.open.get(node);
    return submission?.decree === decree ? submission.values : [];
  }

  /** Returns the value that `node` still asks for in this decree, or null. */
  newestValue(node: NodeId, decree: Decree): string | null {
    const submission = this.open.get(node);
    return submission?.decree === decree ? submission.newest : null;
  }
}
