/** The time limit that the command `grade` gives to each submission. */
import { Command } from 'commander';
import { expect, test, vi } from 'vitest';
import { addGradeCommand } from '../../../src/guests/commands/grade/grade-command.js';

const gradeSubmissions = vi.hoisted(() => vi.fn());
vi.mock('../../../src/guests/commands/grade/grade.js', () => ({ gradeSubmissions }));

test.each([
  ['ann', 600],
  ['ann -w lin-kv', 600],
  ['ann -w consensus', 3_600],
  ['ann -w consensus --time-limit 90', 90],
])('"grade %s" has a limit of %i s', async (words, timeLimit) => {
  const program = new Command();
  addGradeCommand(program, {} as never, () => {});
  await program.parseAsync(['grade', ...words.split(' ')], { from: 'user' });
  expect(gradeSubmissions.mock.lastCall?.[2]).toMatchObject({ timeLimit });
});
