/** The last lines of a headless run. */
import { afterEach, expect, test, vi } from 'vitest';
import { noReasonFoundText, undecidedReason } from '../../src/checker/expectation.js';
import { createJudge } from '../../src/checker/judge.js';
import type { Verdict } from '../../src/checker/verdict/verdict.js';
import type { RunOptions } from '../../src/cli/basics/run-options.js';
import { printResult } from '../../src/cli/output/verdict-lines.js';

afterEach(() => vi.restoreAllMocks());

test.each([
  ['holds', noReasonFoundText, true],
  ['violated', noReasonFoundText, false],
  ['violated', 'a2 is down', true],
  ['holds', 'the run warned', true],
  ['violated', 'the run warned', false],
] as const)('with the verdict "%s", the reason "%s" is printed: %s', (state, stuck, isPrinted) => {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const warnings = stuck === 'the run warned' ? { warnings: stuck } : {};
  const expectation = { state: 'failed', text: 'nothing was decided', ...warnings } as const;
  const reason = undecidedReason(null, expectation, stuck === 'a2 is down' ? stuck : null);
  printResult({ ...createJudge().verdict(), state }, { expectation, ...reason }, '1', {} as RunOptions);
  expect(String(write.mock.calls[0]?.[0]).includes(`why: ${stuck}`)).toBe(isPrinted);
});

test.each([
  [['progress'], 'progress is VIOLATED: the cluster got stuck. No safety violation was found'],
  [['agreement'], 'safety is VIOLATED: 1 violation'],
  [['progress', 'agreement'], 'safety is VIOLATED: 2 violations'],
] as const)('violations of %j are summed up as "%s"', (properties, summary) => {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const evidence = { node: null, incarnation: 1, sequence: 1, atMs: 0, text: 'a step' };
  const violations = properties.map((property) => ({
    property,
    text: 'what happened',
    evidence: [evidence, evidence] as const,
  }));
  const verdict = { ...createJudge().verdict(), state: 'violated', violations, violationCount: violations.length };
  const expectation = { state: 'failed', text: 'nothing was decided' } as const;
  printResult(verdict as Verdict, { expectation, stuck: null }, '1', {} as RunOptions);
  expect(String(write.mock.calls[0]?.[0]).split('\n')).toContain(summary);
});
