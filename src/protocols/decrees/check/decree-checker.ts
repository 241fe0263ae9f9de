/**
 * Checks a run of single-decree Paxos. It is separate from the checker of slots for speed: with that checker,
 * single-decree simulations would take four times as long.
 */
import type { TraceRecord } from '../../../schema/trace.js';
import { CausalOrder } from '../../../checker/verdict/causal.js';
import { type Violations, missingReportsText, unreportedNodeText } from '../../../checker/verdict/violations.js';
import { DecreeStepReader } from './step-reader.js';
import type { PropertyName } from '../../../checker/verdict/verdict.js';
import { decreePropertyNames } from './property-sentences.js';

export class DecreeRunChecker {
  readonly checked = decreePropertyNames;
  readonly notChecked: readonly PropertyName[] = [];
  readonly #decreeStepReader: DecreeStepReader;
  readonly #order: CausalOrder;

  constructor(readonly violations: Violations) {
    this.#decreeStepReader = new DecreeStepReader(violations);
    this.#order = new CausalOrder({
      deliver: (record, senderLost) => this.#decreeStepReader.readStep(record, senderLost),
      onGap: (node, incarnation, from, to) =>
        violations.addGap(node, missingReportsText(violations, node, incarnation, from, to)),
      onNotReporting: (node) => violations.addUnknownReason(unreportedNodeText(violations, node)),
      onMissingCause: (waiting) => violations.addMissingCause(waiting),
    });
    violations.setLostCauseLookup(({ node, incarnation, sequence }) =>
      node === null ? null : this.#order.nodeOfLostCause(node, incarnation, sequence),
    );
  }

  get pendingRecords(): number {
    return this.#order.waiting;
  }

  get pendingSinceMs(): number | null {
    return this.#order.waitingSinceMs;
  }

  fold(record: TraceRecord): void {
    this.#order.fold(record);
    if (record.kind === 'end') this.#order.endTrace();
  }

  /** A counter for detecting changes. It changes whenever a reason for an unknown verdict is added or withdrawn. */
  get unknownCount(): number {
    return this.violations.unknownCount + this.#decreeStepReader.unknownCount;
  }

  unknownReasons(): readonly string[] {
    return [...this.violations.unknownReasons, ...this.#decreeStepReader.unknownReasons];
  }
}
