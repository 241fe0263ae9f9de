/**
 * A monitor reads the trace while it is written, in the process that started the run, and adds what only a user's code
 * can find. Live clusters and simulated sessions take one; the checker then needs nothing but the trace.
 */
import type { ProtocolFinding } from './protocol-finding.js';
import type { TraceRecord } from './trace.js';

export type RunMonitor = {
  /** Takes the next records, roughly in the order of their times. No record before `nowMs` is expected any more. */
  advance(records: readonly TraceRecord[], nowMs: number): void;
  /** When `advance` is due even if no record comes, on the clock of the records; null if there is no such time. */
  readonly dueAtMs: number | null;
  /** Whether work is undone, and has moved forward too recently to be given up. */
  readonly hasTimeLeft: boolean;
  /** Judges what is left. Call it before the last record of the run is written. */
  finish(): void;
};

export type MonitorOutput = {
  report(finding: ProtocolFinding): void;
  warn(text: string): void;
  /** A line that the user's code has printed outside of a node's step. */
  print?(line: string): void;
  /** Ends the run, whose verdict then cannot be 'holds'. `reason` is one sentence. */
  cutOff(reason: string): void;
};

export type CreateRunMonitor = (output: MonitorOutput) => RunMonitor;
