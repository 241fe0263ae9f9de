/** Lets a simulation stand for a cluster that the dashboard has started, whose records come in the order of time. */
import type { TraceRecord } from '../../src/schema/trace.js';

export const asMerged = (records: readonly TraceRecord[]): readonly TraceRecord[] =>
  records.map((record) => (record.kind === 'run' ? { ...record, isTimeOrdered: true } : record));
