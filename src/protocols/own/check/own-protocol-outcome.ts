/** Tells from the trace whether a user's own protocol did its work: decided, answered, and reached its goal. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { ProtocolFinding } from '../../../schema/protocol-finding.js';
import { cutOffReasonOf, type TraceRecord } from '../../../schema/trace.js';
import { formatQuantity } from '../../../views/words/words.js';
import type { ExpectationState } from '../../../checker/verdict/verdict.js';

/** What became of the answers of a run. 'unjudged': the model failed, or the search was too large. */
export type AnswerCheck = 'no-answers' | 'no-model' | 'checked' | 'unjudged';

export class OwnProtocolOutcome {
  readonly #decidedNodes = new Set<NodeId>();
  #nodeCount = 0;
  /** The ids of the file's requests that are answered. A restarted client repeats them. */
  readonly #answeredIds = new Set<number>();
  #hasAnswer = false;
  #answerCheck: Exclude<AnswerCheck, 'no-answers'> = 'no-model';
  #checks: ProtocolFinding & { type: 'checks' } = { type: 'checks', invariants: [], hasGoal: false, requests: 0 };
  #ineffectiveCount = 0;
  #isGoalReached = false;
  #isCutOff = false;
  /** The requests that the run's timed entries add to those of the file. */
  #plannedCount = 0;
  #plannedAnswerCount = 0;

  fold(record: TraceRecord): void {
    if (record.kind === 'run') this.#nodeCount = record.preset.configuration.guests?.nodes.length ?? 0;
    if (record.kind === 'run')
      this.#plannedCount = record.preset.events.filter(({ action }) => action.type === 'propose').length;
    if (record.kind === 'finding') {
      const { finding } = record;
      if (finding.type === 'checks') this.#checks = finding;
      else if (finding.type === 'invariant-ineffective') this.#ineffectiveCount++;
      else if (finding.type === 'goal-reached') this.#isGoalReached = true;
      else if (finding.type === 'goal-lost') this.#isGoalReached = false;
      else if (finding.type === 'model') this.#answerCheck = 'checked';
      else if (finding.type === 'answers-unjudged') this.#answerCheck = 'unjudged';
    }
    if (record.kind === 'end') this.#isCutOff = cutOffReasonOf(record) !== null;
    if (record.kind !== 'step') return;
    for (const effect of record.effects) {
      if (effect.type === 'decide') this.#decidedNodes.add(record.node);
      if (effect.type !== 'respond') continue;
      this.#hasAnswer = true;
      if (effect.sequence < this.#checks.requests) this.#answeredIds.add(effect.sequence);
      else if (this.awaitsPlannedAnswer) this.#plannedAnswerCount++;
    }
  }

  fork(): OwnProtocolOutcome {
    const fork = new OwnProtocolOutcome();
    for (const node of this.#decidedNodes) fork.#decidedNodes.add(node);
    fork.#nodeCount = this.#nodeCount;
    for (const id of this.#answeredIds) fork.#answeredIds.add(id);
    fork.#hasAnswer = this.#hasAnswer;
    fork.#answerCheck = this.#answerCheck;
    fork.#checks = this.#checks;
    fork.#ineffectiveCount = this.#ineffectiveCount;
    fork.#isGoalReached = this.#isGoalReached;
    fork.#isCutOff = this.#isCutOff;
    fork.#plannedCount = this.#plannedCount;
    fork.#plannedAnswerCount = this.#plannedAnswerCount;
    return fork;
  }

  get hasGoal(): boolean {
    return this.#checks.hasGoal;
  }

  get hasRequests(): boolean {
    return this.#checks.requests > 0;
  }

  get hasInvariants(): boolean {
    return this.#checks.invariants.length > 0;
  }

  get answeredCount(): number {
    return this.#answeredIds.size;
  }

  get hasOpenRequest(): boolean {
    return this.#answeredIds.size < this.#checks.requests;
  }

  get awaitsPlannedAnswer(): boolean {
    return this.#plannedAnswerCount < this.#plannedCount;
  }

  get hasDecision(): boolean {
    return this.#decidedNodes.size > 0;
  }

  get hasModel(): boolean {
    return this.#answerCheck !== 'no-model';
  }

  get answerCheck(): AnswerCheck {
    return this.#hasAnswer ? this.#answerCheck : 'no-answers';
  }

  /** Without a decision, an effective invariant or an answer that a model checks, no run could violate safety. */
  get isAnythingChecked(): boolean {
    return (
      this.hasDecision || this.#checks.invariants.length > this.#ineffectiveCount || this.answerCheck === 'checked'
    );
  }

  get isGoalOpen(): boolean {
    return this.#checks.hasGoal && !this.#isGoalReached;
  }

  /** A protocol with a goal or with requests is measured by these. In any other, every node has to decide. */
  get isWorkDone(): boolean {
    const { hasGoal, requests } = this.#checks;
    if (hasGoal || requests + this.#plannedCount > 0) return !this.isGoalOpen && this.#answeredIds.size >= requests;
    return this.#decidedNodes.size === this.#nodeCount;
  }

  /** The outcome stays open if the run was cut off too early, or if it has nothing to show. */
  state(): ExpectationState {
    const { hasGoal } = this.#checks;
    const requests = this.#checks.requests + this.#plannedCount;
    const answered = this.#answeredIds.size + this.#plannedAnswerCount;
    const decided = `${this.#decidedNodes.size} of ${this.#nodeCount} nodes decided`;
    const parts = [
      ...(hasGoal ? [`the goal was ${this.#isGoalReached ? '' : 'not '}reached`] : []),
      ...(requests > 0 ? [`${answered} of ${formatQuantity(requests, 'request')} answered`] : []),
      ...(this.hasDecision ? [decided] : []),
    ];
    const text = parts.join(', ') || 'no node decided anything';
    if (this.isWorkDone && !this.awaitsPlannedAnswer) return { state: 'held', text };
    if (this.#isCutOff) return { state: 'open', text };
    if (parts.length > 0) return { state: 'failed', text };
    // A protocol need not decide, if its invariants say what it is for.
    return { state: this.isAnythingChecked ? 'held' : 'open', text };
  }
}
