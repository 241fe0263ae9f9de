/** Says which lines of the log happened at about the same time, and independently, so that they may share a row. */
import { getOrAdd } from '../../collections/update.js';
import { type PaceName, paces } from '../../faults/pace.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { TraceRecord } from '../../schema/trace.js';

type Step = { readonly sequence: number; readonly atMs: number };

/** Less than any message is delayed, even in a ring election. */
const spanMsOf = (pace: PaceName): number => paces[pace].baseDelayMinMs / 5;
const spanMaxMs = spanMsOf('slow');

/** Time alone does not tell: a loss is recorded at once, and the user can deliver a message early. */
export class Simultaneity {
  constructor(
    /** Each node's steps within `spanMaxMs` of its newest, the oldest first. */
    private readonly recentSteps = new Map<NodeId, Step[]>(),
    /** For each node, when the newest of those steps happened that it has heard of. */
    private readonly heardOfMs = new Map<NodeId, number>(),
  ) {}

  fork(): Simultaneity {
    const steps = new Map([...this.recentSteps].map(([node, own]) => [node, [...own]]));
    return new Simultaneity(steps, new Map(this.heardOfMs));
  }

  /** Takes every record, and returns the `besideAfterMs` of its lines. */
  fold(record: TraceRecord, pace: PaceName): number | undefined {
    if (pace === 'full') return undefined;
    const { atMs, sequence } = record;
    const sinceMs = atMs - spanMsOf(pace);
    if (record.kind === 'fate') return Math.max(sinceMs, this.#sentAtMs(record.message));
    if (record.kind !== 'step') return sinceMs;
    const { node, cause } = record;
    const causeMs = cause === null || cause.from === node ? -Infinity : this.#sentAtMs(cause);
    const heardOfMs = Math.max(causeMs, this.heardOfMs.get(node) ?? -Infinity);
    this.heardOfMs.set(node, heardOfMs);
    const steps = getOrAdd(this.recentSteps, node, () => []);
    // A restarted node numbers its steps anew.
    while (steps[0] !== undefined && (steps[0].atMs < atMs - spanMaxMs || steps[0].sequence >= sequence)) steps.shift();
    steps.push({ sequence, atMs });
    return Math.max(sinceMs, heardOfMs);
  }

  #sentAtMs({ from, step }: MessageKey): number {
    const found = this.recentSteps.get(from)?.find(({ sequence }) => sequence >= step);
    return found?.sequence === step ? found.atMs : -Infinity;
  }
}
