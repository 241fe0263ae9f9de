/** Time limits for hosted programs that have not answered yet. */
import { expect, test, vi } from 'vitest';
import { waitForStart } from '../../src/guests/programs/hosted-run.js';

/** Waits for a simulated program. Returns the result, the seconds waited, and the number of `onSlow` calls. */
async function start(program: { answersAfterS?: number; ticksASecond: number | null }, isMachineFull = true) {
  const { answersAfterS = Number.POSITIVE_INFINITY, ticksASecond } = program;
  let seconds = 0;
  const onSlow = vi.fn();
  const answer = await waitForStart(10_000, {
    async waitForAnswer(ms) {
      seconds += ms / 1_000;
      return seconds >= answersAfterS ? 'init_ok' : 'late';
    },
    processorTicks: () => (ticksASecond === null ? null : seconds * ticksASecond),
    isMachineFull: () => isMachineFull,
    onSlow,
  });
  return { answer, seconds, told: onSlow.mock.calls.length };
}

test('a program that is still starting on a busy machine is waited for, with one notice', async () => {
  expect(await start({ answersAfterS: 30, ticksASecond: 80 })).toEqual({ answer: 'init_ok', seconds: 30, told: 1 });
});

test.each([
  ['is idle', { ticksASecond: 1 }, true, 11],
  ['has unknown processor time', { ticksASecond: null }, true, 11],
  ['is slow although the machine has idle time', { ticksASecond: 100 }, false, 10],
  ['works for ever', { ticksASecond: 100 }, true, 70],
])('a program that %s times out', async (_what, program, isMachineFull, seconds) => {
  expect(await start(program, isMachineFull)).toMatchObject({ answer: 'late', seconds });
});
