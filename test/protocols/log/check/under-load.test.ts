/** The checker's work for each answer is bounded. It is counted in operations that the checker executes. */
import { afterEach, expect, test, vi } from 'vitest';
import { Clocks } from '../../../../src/checker/verdict/clocks.js';
import { Violations } from '../../../../src/checker/verdict/violations.js';
import { KeyHistories } from '../../../../src/protocols/log/check/key-histories.js';
import { kv } from '../../../../src/protocols/log/core/apps/kv.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { hasEffect } from '../../../../src/views/trace/step.js';
import { loadedPreset, simulateAnswers } from '../../../checker/loaded-run.js';
import { small } from '../../../checker/trace-script.js';
import { createJudge } from '../../../../src/checker/judge.js';
import { c3 } from './log-script.js';

afterEach(() => vi.restoreAllMocks());

test.each([
  { outstanding: 16, notes: 0 },
  { outstanding: 100, notes: 1 },
  { outstanding: 1_000, notes: 1 },
])('$outstanding requests in flight hold, with $notes notes', { tags: 'slow' }, async ({ outstanding, notes }) => {
  const answers = 4_000;
  const records: TraceRecord[] = [];
  simulateAnswers(await loadedPreset({ outstanding }), (record) => records.push(record))(answers);
  const executed = vi.spyOn(kv as Required<typeof kv>, 'executeSlice');
  const judge = createJudge();
  for (const record of records) judge.fold(record);
  const { state, limits = [] } = judge.finish({ kind: 'over', reason: 'enough' }).verdict;
  expect({ state, notes: limits.length }).toEqual({ state: 'holds', notes });
  expect(executed.mock.calls.length / answers).toBeGreaterThan(0.5);
  expect(executed.mock.calls.length / answers).toBeLessThan(8);
});

test('reads whose replica left no record do not each execute the log again', { tags: 'slow' }, async () => {
  const answers = 8_000;
  const records: TraceRecord[] = [];
  simulateAnswers(await loadedPreset({ outstanding: 100 }), (record) => records.push(record))(answers);
  const isOnlyServing = (record: TraceRecord): boolean =>
    record.kind === 'step' && hasEffect(record, 'read-served') && !hasEffect(record, 'applied');
  const kept = records.filter((record, at) => at < records.length / 2 || !isOnlyServing(record));
  const executed = vi.spyOn(kv as Required<typeof kv>, 'executeSlice');
  const judge = createJudge();
  for (const record of kept) judge.fold(record);
  expect(judge.finish({ kind: 'over', reason: 'enough' }).verdict.state).toBe('unknown');
  expect(executed.mock.calls.length / answers).toBeLessThan(40);
});

/** Each key gets so many overlapping writes, and then a read of a value that nobody wrote. */
function judgeWrongReads(writesByKey: Record<string, number>): Violations {
  const violations = new Violations(small);
  const histories = new KeyHistories(violations, new Clocks(), 'kv', () => true);
  let atMs = 0;
  const next = () => ({ node: c3, incarnation: 1, sequence: atMs, atMs: atMs++ });
  for (const [session, [key, writes]] of Object.entries(writesByKey).entries()) {
    for (let at = 0; at < writes; at++) histories.recordCall(c3, session, at, `put ${key} ${at}`, next());
    for (let at = 0; at < writes; at++) histories.recordAnswer(c3, session, at, 'ok', next());
    histories.recordCall(c3, session, writes, `get ${key}`, next());
    histories.recordAnswer(c3, session, writes, 'wrong', next());
  }
  histories.endTrace();
  return violations;
}

test('a key with nine overlapping writes is searched', () => {
  expect(judgeWrongReads({ a: 9 })).toMatchObject({ violationCount: 1, limits: [] });
});

test('crowded keys share one note, and a quiet key beside them is still searched', () => {
  expect(judgeWrongReads({ a: 30, b: 30, quiet: 5 })).toMatchObject({
    violations: [{ text: expect.stringContaining('"quiet"') }],
    unknownCount: 0,
    limits: [expect.stringContaining('"a": too many operations overlap')],
  });
});
