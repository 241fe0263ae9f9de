/**
 * Checks the timestamps in the records of several processes. If the processes share a clock, no message arrives before
 * it was sent.
 */
import { vi } from 'vitest';
import type { TraceRecord } from '../../src/schema/trace.js';

/** Counts the received messages, and describes each message that was recorded as received before it was sent. */
export function readArrivals(records: readonly TraceRecord[]): { readonly count: number; readonly early: string[] } {
  const sentAtMs = new Map<string, number>();
  for (const record of records) {
    if (record.kind === 'step') sentAtMs.set([record.node, record.incarnation, record.sequence].join('.'), record.atMs);
  }
  const early: string[] = [];
  let count = 0;
  for (const record of records) {
    if (record.kind !== 'step' || record.cause === null) continue;
    const { from, incarnation, step } = record.cause;
    const sent = sentAtMs.get([from, incarnation, step].join('.'));
    if (sent === undefined) continue;
    count++;
    if (record.atMs < sent) early.push(`what ${from} sent at ${sent} reached ${record.node} at ${record.atMs}`);
  }
  return { count, early };
}

/** Makes the wall clock of this process jump between any two calls of `Date.now`, until the mocks are restored. */
export function setWallClockAllTheTime(): void {
  const now = Date.now;
  let questions = 0;
  vi.spyOn(Date, 'now').mockImplementation(() => now() + (questions++ % 2 === 0 ? 900 : -900));
}
