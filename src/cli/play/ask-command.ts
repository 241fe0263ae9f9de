/** The command `ask`: looks up questions about Paxos by keyword, and shows their answers. */
import type { Command } from 'commander';
import type { Installation } from '../basics/installation.js';
import { isHeadless } from '../basics/output-mode.js';
import type { RunOptions } from '../basics/run-options.js';
import { exitWithUsageError } from '../basics/say.js';
import { ownCommand } from '../../system/own-command.js';
import { formatThousands } from '../../views/words/words.js';

/** In characters: about three printed pages. */
export const questionLengthMax = 10_000;

const helpText = `
Each question comes with an answer and an example run. The run shows one or more
rules of Paxos at work. To see what goes wrong when a rule is broken, add
--without-rule.

Examples:
  paxos-tui ask                        list all questions
  paxos-tui ask partition              search for the word "partition"
  paxos-tui ask 45                     show question 45 and its example run
  paxos-tui ask 45 --without-rule      show the same run, with one rule of
                                       Paxos broken
  paxos-tui ask 45 --without-rule 3    show what goes wrong without the third
                                       rule (some questions cover several rules)

With --headless, the three closest answers are printed as plain text, followed
by the titles of the next few. A question may have up to ${formatThousands(questionLengthMax)} characters.
`;

export function addAskCommand(program: Command, installation: Installation, setExitCode: (code: number) => void): void {
  program
    .command('ask')
    .description('ask a question about Paxos in your own words')
    .argument('[question...]', 'your question, a few keywords, or the number of a question')
    .option(
      '--without-rule [number]',
      'show what goes wrong if the nodes break a rule of Paxos. Give a number to pick the rule (default: 1)',
    )
    .addHelpText('after', helpText)
    .action(async (words: readonly string[], { withoutRule }: { readonly withoutRule?: true | string }) => {
      const typed = words.join(' ');
      const options = program.opts<RunOptions>();
      const number = /^\d+$/.test(typed) ? Number(typed) : null;
      const rule = withoutRule === undefined ? 0 : withoutRule === true ? 1 : Number(withoutRule);
      const { length } = [...typed];
      if (length > questionLengthMax) {
        setExitCode(
          exitWithUsageError(
            `ask: expected a question of at most ${formatThousands(questionLengthMax)} characters, ` +
              `found ${formatThousands(length)}; ask one thing at a time`,
          ),
        );
      } else if (withoutRule !== undefined && (number === null || !Number.isInteger(rule) || rule < 1)) {
        setExitCode(
          exitWithUsageError(
            number === null
              ? `--without-rule needs the number of a question, as in "${ownCommand} ask 45 --without-rule"`
              : `--without-rule ${withoutRule}: expected the number of a rule, such as 1`,
          ),
        );
      } else if (isHeadless(options)) {
        const { printAnswers } = await import('./ask.js');
        setExitCode(await printAnswers(typed, options, installation));
      } else {
        const { showQuestions, showTarget } = await import('../dashboard/dashboard.js');
        const to = { type: 'question', number: number ?? 1, withoutRule: rule } as const;
        const search = typed === '' ? 'questions' : typed;
        setExitCode(
          await (number === null
            ? showQuestions(search, options, installation)
            : showTarget(to, options, installation)),
        );
      }
    });
}
