/** Which attempt decides the result of a graded test, on idle machines and on busy ones. */
import { expect, test } from 'vitest';
import type { Attempt } from '../../../src/guests/commands/grade/attempt.js';
import { runWithRetries } from '../../../src/guests/commands/grade/grade.js';

type Told = 'passed' | 'late' | 'crash' | 'wrong';

const attemptOf = (told: Told): Attempt => ({
  state: told === 'late' || told === 'crash' ? 'failed' : told,
  cause: told === 'passed' ? null : told === 'wrong' ? 'needs-quorum' : told,
  reason: told === 'passed' ? '' : 'l1 has 3 of 200 values',
  remarks: [],
  recording: null,
});

/**
 * Grades a fake program on one test with two attempts. An attempt may be run more than once. Returns the final result,
 * and the attempt number of each run.
 * - `busy` and `calm`: the program's result on a busy machine and on an idle one.
 * - `load`: one character per run, `#` for busy and `.` for idle.
 * - `calms`: whether waiting for an idle machine succeeds.
 */
async function graded(
  { busy, calm }: { readonly busy: Told; readonly calm: Told },
  load: string,
  calms: boolean,
): Promise<string> {
  const counts: number[] = [];
  const counted = await runWithRetries({
    async runAttempt(count) {
      if (count > 1) return null;
      const isBusy = load[counts.length] === '#';
      counts.push(count);
      return { attempt: attemptOf(isBusy ? busy : calm), busyTime: { busyMs: isBusy ? 9_000 : 0, passedMs: 12_000 } };
    },
    isConclusiveCause: (cause) => cause === 'needs-quorum',
    waitForIdle: async () => calms,
  });
  return `${counted?.state} after ${counts.join(' ')}`;
}

const right = { busy: 'late', calm: 'passed' } as const;
const slow = { busy: 'late', calm: 'late' } as const;

test.each([
  ['a correct program passes on an idle machine', right, '..', true, 'passed after 0'],
  ['a correct program is retried when the machine is idle', right, '#.', true, 'passed after 0 0'],
  ['a correct program is retried again if the machine gets busy again', right, '###.', true, 'passed after 0 0 0 0'],
  ['a correct program does not fail if the machine stays busy', right, '####', false, 'too busy after 0'],
  [
    'a correct program does not fail if the machine gets busy in every retry',
    right,
    '#####',
    true,
    'too busy after 0 0 0 0',
  ],
  ['a program that is too slow on an idle machine fails', slow, '..', true, 'failed after 0 1'],
  ['a slow program fails even if the machine was busy in its first run', slow, '#..', true, 'failed after 0 0 1'],
  ['a safety violation counts even on a busy machine', { busy: 'wrong', calm: 'wrong' }, '#', false, 'wrong after 0'],
  ['a busy machine does not excuse a crash', { busy: 'crash', calm: 'crash' }, '##', false, 'failed after 0 1'],
  ['a pass on a busy machine counts', { busy: 'passed', calm: 'late' }, '#', true, 'passed after 0'],
] as const)('%s', async (_name, program, load, calms, expected) => {
  expect(await graded(program, load, calms)).toBe(expected);
});
