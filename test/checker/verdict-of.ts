/** The verdict of the checker for records in a given order. */
import { createJudge } from '../../src/checker/judge.js';
import type { Verdict } from '../../src/checker/verdict/verdict.js';
import type { TraceRecord } from '../../src/schema/trace.js';

export function verdictOf(records: readonly TraceRecord[]): Verdict {
  const judge = createJudge();
  for (const record of records) judge.fold(record);
  return judge.verdict();
}
