/** Explains the events of a run, if its protocol has explanations. */
import type { EventLogLine } from './sentence.js';
import type { ProtocolView } from '../protocol-view.js';
import type { TraceRecord } from '../../schema/trace.js';
import { protocolViewOf } from '../../protocols/views.js';

/**
 * Explains the last of these records. The result is empty if there is nothing to explain, or if the run's first records
 * were dropped.
 */
export function explainLastRecord(recordsSoFar: Iterable<TraceRecord>): readonly string[] {
  const records: TraceRecord[] = [];
  for (const record of recordsSoFar) {
    // The first record names the protocol. If that has no explanations, the other records need not be read.
    if (records.length === 0 && explanationsOf(record) === undefined) return [];
    records.push(record);
  }
  return explanationsOf(records[0])?.ofLastRecord(records) ?? [];
}

/** Returns an event log of explanations. The first record must be the start of a run. */
export const explanationLines = (records: readonly TraceRecord[]): readonly EventLogLine[] =>
  explanationsOf(records[0])?.lines(records) ?? [];

const explanationsOf = (first: TraceRecord | undefined): ProtocolView['explanations'] =>
  first?.kind === 'run' ? protocolViewOf(first.preset.configuration).explanations : undefined;
