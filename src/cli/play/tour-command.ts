/** The command `tour`: a tutorial of small tasks. */
import type { Command } from 'commander';
import { isHeadless } from '../basics/output-mode.js';
import type { Installation } from '../basics/installation.js';
import type { RunOptions } from '../basics/run-options.js';
import { exitWithUsageError } from '../basics/say.js';

const helpText = `
Each step is a small task: deliver messages by hand, step through a simulation,
or break a running cluster. Press ] for the next step, [ for the previous step,
and P for the menu.

Examples:
  paxos-tui tour                 start with the first step
  paxos-tui tour 5               start with the fifth step
  paxos-tui tour endless-duel    open a challenge by its name
`;

export function addTourCommand(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  program
    .command('tour')
    .description('learn Paxos in ten minutes, with small tasks')
    .argument('[step]', 'number or name of the step to start with')
    .addHelpText('after', helpText)
    .action(async (name: string | undefined) => {
      const options = program.opts<RunOptions>();
      if (isHeadless(options)) {
        setExitCode(
          exitWithUsageError(
            'the tour needs an interactive terminal; for an example in plain text, try "paxos-tui play case-1 --print"',
          ),
        );
        return;
      }
      const { showTarget } = await import('../dashboard/dashboard.js');
      setExitCode(await showTarget({ type: 'step', name: name ?? '1' }, options, installation));
    });
}
