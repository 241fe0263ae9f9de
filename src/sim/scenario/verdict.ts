/** Returns the checker's verdict on a scenario so far: one line, or one line for each violated property. */
import { createEndRecord } from '../../schema/trace.js';
import { createJudge } from '../../checker/judge.js';
import type { Verdict } from '../../checker/verdict/verdict.js';
import { BlockedReason } from '../../checker/blocked/blocked-reason.js';
import type { RunEndRecord, TraceRecord } from '../../schema/trace.js';

export function verdictLines(trace: readonly TraceRecord[]): readonly string[] {
  const { violations, violationCount, unknown, checked } = judgeEndedTrace(trace);
  const sentences = checked.flatMap((name) => {
    const first = violations.find(({ property }) => property === name);
    return first === undefined ? [] : [`${name} is violated: ${first.text}`];
  });
  const unseen = violationCount - violations.length;
  const more = unseen > 0 ? [`and ${unseen} more violations`] : [];
  const gaps = unknown.slice(0, 1).map((reason) => `the check is incomplete, because ${reason}`);
  const lines = [...sentences, ...more, ...gaps];
  return lines.length === 0 ? ['all properties hold so far'] : lines;
}

/** Returns the reason why nothing is decided, in the words of the dashboard. */
export function blockedReasonIn(trace: readonly TraceRecord[]): string {
  const obstacles = new BlockedReason();
  for (const record of trace) obstacles.fold(record);
  return obstacles.reasonText() ?? 'nothing prevents the cluster from deciding';
}

/** Checks the trace as a finished run. Without the end record, the checker might wait for more records. */
export function judgeEndedTrace(trace: readonly TraceRecord[]): Verdict {
  const judge = createJudge();
  for (const record of trace) judge.fold(record);
  judge.fold(endRecordOf(trace));
  return judge.verdict();
}

/** Creates an end record for a trace that has none. */
export function endRecordOf(trace: readonly TraceRecord[]): RunEndRecord {
  const last = trace.at(-1)?.atMs ?? 0;
  const sequence = trace.filter(({ node }) => node === null).length;
  return createEndRecord('the scenario is over', sequence, last);
}
