/** Replays the steps of a whole trace. */
import type { Machine, MachineOptions } from '../../src/paxos/machine-options.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { type ReplayCheckResult, ReplayChecker } from '../../src/sim/retrace.js';

export function retrace(
  records: readonly TraceRecord[],
  createMachine: (options: MachineOptions) => Machine,
): ReplayCheckResult {
  const [run] = records;
  if (run?.kind !== 'run') throw new RangeError('a trace begins with the record of its run');
  const retracer = new ReplayChecker(run.preset, createMachine);
  for (const record of records) retracer.fold(record);
  return retracer.result;
}
