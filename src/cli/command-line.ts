/**
 * The command line: every command, its options and its help. The code of a command is loaded when it runs, so the start
 * is fast.
 */
import type { Command } from 'commander';
import { addAttachCommand } from './attach-command.js';
import { addClientCommand } from '../standalone/commands/client-command.js';
import { addCourseCommands } from '../standalone/commands/course/course-command.js';
import { exitCodes } from './basics/exit-codes.js';
import { reportDashedOptions } from './basics/ignored-options.js';
import { addExploreCommand, addScenarioCommand, addSimCommand } from './prove/proving-commands.js';
import { addGradeCommand } from '../guests/commands/grade/grade-command.js';
import { addCompletionCommand, completionRequest } from './help/completion-command.js';
import { addHelpCommand } from './help/help-command.js';
import { addHostCommand } from '../guests/commands/host-command.js';
import { addHuntCommand } from '../guests/commands/hunt-command.js';
import { addNodeCommand } from '../guests/commands/hosted-node-command.js';
import type { Installation } from './basics/installation.js';
import { addRecordingCommands } from './recordings/recording-commands.js';
import { addHostsCommands, addReplicaCommand } from '../standalone/commands/replica-command.js';
import type { RunOptions } from './basics/run-options.js';
import { PrintedLines } from '../paxos/printed-lines.js';
import { appNames } from '../paxos/settings/app.js';
import { errorMessageOf } from '../paxos/user-error.js';
import { posixProblem } from '../system/platform.js';
import { printable } from '../views/words/printable.js';
import { addLessonCommands, createProgram, parseAndRun, usageError } from './parser.js';

/** These commands start or write shell scripts, and signal whole groups of processes. */
const posixCommands = ['host', 'hunt', 'grade', 'course', 'course-kit'];

/** These commands take any number of arguments, so they do not refuse a word that was meant as an option. */
const anyArgumentCommands = ['host', 'hunt', 'grade'];

/** Runs the command line. Resolves to the exit code. */
export async function runCommandLine(words: readonly string[], installation: Installation): Promise<number> {
  let code: number = exitCodes.success;
  const setExitCode = (exit: number): void => {
    code = exit;
  };
  const program = defineCommands(installation, setExitCode);

  // The words to complete may be anything, such as half an option. So they must not go through the parser.
  if (words[0] === completionRequest) {
    const { printCompletions } = await import('./help/completion.js');
    return printCompletions(program, words.slice(1), installation);
  }
  // This comes before the command's own parser, so that nobody corrects options of a command that cannot run.
  program.hook('preSubcommand', (_, command) => {
    const isPosix = posixCommands.includes(command.name()) && !words.includes('--help') && !words.includes('-h');
    const problem = isPosix ? posixProblem(`the command "${command.name()}"`) : null;
    if (problem !== null) throw usageError(problem);
    if (anyArgumentCommands.includes(command.name())) reportDashedOptions(program, command, words);
  });
  return (await parseAndRun(program, words, installation)) ?? code;
}

/** Returns the parser of the command line, with every command and its action. */
export function defineCommands(installation: Installation, setExitCode: (code: number) => void): Command {
  const program = createProgram(installation.version);
  program.hook('preAction', loadAppOption);
  addLessonCommands(program, installation, setExitCode);
  addScenarioCommand(program, installation, setExitCode);

  program.commandsGroup('Run a cluster:');
  program
    .command('presets')
    .description('list the presets, and say what each teaches')
    .action(async () => {
      const { printPresets } = await import('./run/presets.js');
      setExitCode(await printPresets(installation, program.opts<RunOptions>().json === true));
    });
  addAttachCommand(program, installation, setExitCode);

  program.commandsGroup('Work with recordings:');
  addRecordingCommands(program, installation, setExitCode);

  program.commandsGroup('Test the protocol:');
  addSimCommand(program, installation, setExitCode);
  addExploreCommand(program, installation, setExitCode);

  program.commandsGroup('Start nodes yourself:');
  addReplicaCommand(program, setExitCode);
  addClientCommand(program, installation, setExitCode);
  addHostsCommands(program, installation, setExitCode);

  program.commandsGroup('Test your own implementation:');
  addHostCommand(program, installation, setExitCode);
  addHuntCommand(program, installation, setExitCode);
  addGradeCommand(program, installation, setExitCode);
  addNodeCommand(program, setExitCode);
  addCourseCommands(program, installation, setExitCode);

  program.commandsGroup('Help:');
  addHelpCommand(program, setExitCode);
  addCompletionCommand(program);
  return program;
}

/** Loads the file that --app names, so that this process and its workers can run it as the app `custom`. */
async function loadAppOption(program: Command): Promise<void> {
  const { app } = program.opts<{ readonly app?: string }>();
  if (app === undefined || appNames.some((name) => name === app)) return;
  const { installAppModule } = await import('../system/user-app.js');
  const { importUserModule } = await import('../system/user-module.js');
  const printed = new PrintedLines();
  try {
    installAppModule(await importUserModule(app, printed.add), app);
  } catch (error) {
    throw usageError(`--app ${app}: ${errorMessageOf(error)}`);
  } finally {
    for (const line of printed.take()) process.stderr.write(`${app}: ${printable(line)}\n`);
  }
  program.setOptionValueWithSource('app', 'custom', 'cli');
}
