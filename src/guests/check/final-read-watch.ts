/**
 * Tells the clients of a set or a counter whether their final reads must go on. The judge of a run cannot: it may be
 * far behind, and it looks at the final reads only when the run has ended.
 */
import { Violations } from '../../checker/verdict/violations.js';
import { settingsOf } from '../../paxos/layout.js';
import { asHostedSettings, type HostedWorkloadName } from '../../schema/hosted-settings.js';
import type { RunStartRecord, TraceRecord } from '../../schema/trace.js';
import { HostedRunChecker } from './hosted-checker.js';

/** In these workloads, a node may lag behind, but must have all acknowledged data in the end. */
const convergingWorkloads: readonly HostedWorkloadName[] = ['broadcast', 'g-set', 'g-counter', 'pn-counter'];

export class FinalReadWatch {
  /** Null in the other workloads, whose reads are right or wrong at once. */
  #checker: HostedRunChecker | null = null;
  #hasCrashed = false;

  fold(record: TraceRecord): void {
    if (record.kind === 'run') this.#checker = createChecker(record);
    if (record.kind === 'process' && record.event.type === 'exited') this.#hasCrashed ||= !record.event.expected;
    if (record.kind !== 'end') this.#checker?.fold(record);
  }

  get isConverging(): boolean {
    return this.#checker !== null;
  }

  /** Whether a set or a counter has failed already, by a crash or a violation, so that no further read can save it. */
  get hasFailed(): boolean {
    return this.#checker !== null && (this.#hasCrashed || this.#checker.violations.violationCount > 0);
  }

  /** Whether the latest final read of some node would count as lost data, if the run ended now. */
  hasWrongRead(): boolean {
    return this.#checker?.hasWrongFinalRead() === true;
  }
}

function createChecker({ preset: { configuration } }: RunStartRecord): HostedRunChecker | null {
  const settings = asHostedSettings(settingsOf(configuration, 'guests'));
  if (!convergingWorkloads.some((name) => name === settings.workload)) return null;
  const violations = new Violations(configuration);
  const checker = new HostedRunChecker(violations, settings);
  violations.setCheckedProperties(checker.checked);
  return checker;
}
