/**
 * Two commands for the university course's assignment. `course` runs one role, such as an acceptor, in this terminal.
 * `course-kit` writes our own solution to a folder.
 */
import type { Command } from 'commander';
import { courseHelp } from './course-options.js';
import type { Installation } from '../../../cli/basics/installation.js';
import type { RunOptions } from '../../../cli/basics/run-options.js';

const kitHelpText = `
Writes a Paxos program to the given folder, with a start script for each role:
acceptor.sh, proposer.sh, learner.sh (also named learn.sh) and client.sh.
Run a script as ./ROLE.sh ID CONFIG.

You can copy the folder to any machine with Node.js. If you run course-kit again
on the same folder, it overwrites these files.

Examples:
  # Write the program to the folder "paxos":
  paxos-tui course-kit paxos
  # Then start acceptor 1:
  (cd paxos && ./acceptor.sh 1 /path/to/paxos.conf)
`;

export function addCourseCommands(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  program
    .command('course')
    .description('run one process of the atomic broadcast project: a client, proposer, acceptor or learner')
    .argument('[arguments...]', 'ROLE ID CONFIG, such as "acceptor 1 paxos.conf", followed by any options')
    .allowUnknownOption()
    .addHelpText('after', `\n${courseHelp(null).replace(/^usage: /, 'Arguments in detail:\n  ')}`)
    .action(async (words: readonly string[]) => {
      const { runCourseRole } = await import('./course.js');
      setExitCode(await runCourseRole([...words, ...globalOptionArguments(program)], process.env));
    });
  program
    .command('course-kit')
    .description('create a folder with a ready-made solution of a university assignment (Paxos over IP multicast)')
    .argument('<folder>', 'an empty or new folder')
    .addHelpText('after', kitHelpText)
    .action(async (folder: string) => {
      const { writeCourseKit } = await import('./course-kit.js');
      setExitCode(await writeCourseKit(folder, installation));
    });
}

/** Returns the global options that `course` passes on to its node, as arguments: ['--seed', '7']. */
function globalOptionArguments(program: Command): readonly string[] {
  const { logLevel, seed } = program.opts<RunOptions>();
  const level = program.getOptionValueSource('logLevel') === 'cli' ? ['--log-level', logLevel] : [];
  return [...level, ...(seed === undefined ? [] : ['--seed', seed])];
}
