/** The command `tour`: a tutorial of small tasks. */
import type { Command } from 'commander';
import { isHeadless } from '../basics/output-mode.js';
import type { Installation } from '../basics/installation.js';
import type { RunOptions } from '../basics/run-options.js';
import { exitWithUsageError } from '../basics/say.js';
import { ownCommand } from '../../system/own-command.js';

const helpText = `
The tour is a series of small tasks: deliver messages by hand, follow a
simulation, or break a running cluster. Press ] for the next task, [ for the
previous task, and P for the home screen.

Examples:
  paxos-tui tour                 start with the first task
  paxos-tui tour 5               start with the fifth task
  paxos-tui tour endless-duel    start with the task named endless-duel
  paxos-tui tour practice        answer twelve questions as a node; with
                                 --seed 7, everybody gets the same ones
`;

export function addTourCommand(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  program
    .command('tour')
    .description('learn Paxos in ten minutes, with small tasks')
    .argument('[task]', 'number or name of the task to start with, or "practice"')
    .addHelpText('after', helpText)
    .action(async (name: string | undefined) => {
      const options = program.opts<RunOptions>();
      if (isHeadless(options)) {
        setExitCode(
          exitWithUsageError(
            'the tour needs an interactive terminal; ' +
              `for an example in plain text, try "${ownCommand} play case-1 --print"`,
          ),
        );
        return;
      }
      const { showTarget } = await import('../dashboard/dashboard.js');
      setExitCode(await showTarget({ type: 'step', name: name ?? '1' }, options, installation));
    });
}
