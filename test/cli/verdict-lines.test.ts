/** The last lines of a headless run. */
import { afterEach, expect, test, vi } from 'vitest';
import { noReasonFoundText } from '../../src/checker/expectation.js';
import { createJudge } from '../../src/checker/judge.js';
import type { RunOptions } from '../../src/cli/basics/run-options.js';
import { printResult } from '../../src/cli/output/verdict-lines.js';

afterEach(() => vi.restoreAllMocks());

test.each([
  ['holds', noReasonFoundText, true],
  ['violated', noReasonFoundText, false],
  ['violated', 'a2 is down', true],
] as const)('with the verdict "%s", the reason "%s" is printed: %s', (state, stuck, isPrinted) => {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const expectation = { state: 'failed', text: 'nothing was decided' } as const;
  printResult({ ...createJudge().verdict(), state }, { expectation, stuck }, '1', {} as RunOptions);
  expect(String(write.mock.calls[0]?.[0]).includes(`why: ${stuck}`)).toBe(isPrinted);
});
