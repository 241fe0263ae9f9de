/** What the time limit of a submission does to a test that uses the time that is left. */
import { expect, test, vi } from 'vitest';
import type { Attempt, SubmissionKind } from '../../../src/guests/commands/grade/attempt.js';
import { gradeSubmissions } from '../../../src/guests/commands/grade/grade.js';

vi.mock('../../../src/guests/hosted.js', () => ({ measureOtherLoad: async () => ({ busyMs: 0, passedMs: 1_000 }) }));
vi.mock('../../../src/cli/basics/interruption.js', () => ({
  reportInterruption: () => 130,
  watchForInterruption: () => ({ firstSignal: new Promise(() => {}), receivedSignal: () => null }),
}));

const passed: Attempt = { state: 'passed', cause: null, reason: '', remarks: [], recording: null };
const late: Attempt = { ...passed, state: 'failed', cause: 'late', reason: 'n0 is late' };

test('a search that the time limit cuts short does not make up for the failure before it', async () => {
  const busyTime = { busyMs: 9_000, passedMs: 12_000 };
  let runCount = 0;
  const kind: SubmissionKind = {
    tests: [{ name: 'hunt', about: '', usesTimeLeft: true }],
    seed: 1,
    notes: [],
    prepareSubmission: () => ({
      ok: true,
      isConclusiveCause: (_, cause) => cause !== 'late',
      startTest: async () => ({ attempt: ++runCount === 1 ? late : passed, busyTime }),
    }),
  };
  // The time limit passes during the second run.
  vi.spyOn(performance, 'now').mockImplementation(() => (runCount < 2 ? 0 : 700_000));
  let report = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    report += text;
    return true;
  });
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const code = await gradeSubmissions(['ann'], kind, { timeLimit: 600 }).finally(() => vi.restoreAllMocks());
  expect([runCount, code]).toEqual([2, 4]);
  expect(report).toContain('test "hunt": n0 is late; no time was left to try again');
});
