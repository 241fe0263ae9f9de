/**
 * The command `hunt`. It searches for a schedule (an order of deliveries and faults) that makes the user's program
 * fail, or replays such a schedule.
 */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { hostedWorkloads, type HuntFault, huntFaults } from '../../schema/hosted-settings.js';
import type { Installation } from '../../cli/basics/installation.js';
import { parseSeconds } from '../../cli/basics/option-parsers.js';
import type { RunOptions } from '../../cli/basics/run-options.js';
import { createConsistencyOption, parseNodeCount, workloadsHelpText } from './host-command.js';
import type { HuntCommandOptions } from './hunt.js';
import { reportIgnoredOptions, unlessWorkload } from '../../cli/basics/ignored-options.js';

export const huntNodeCount = 3;

const helpText = `
Your program is started once for each node and exchanges JSON messages, as in
"paxos-tui host". But "paxos-tui hunt" controls every step: which message
arrives next, which is lost, and when a node is killed and restarted. One such
sequence of steps is called a schedule.

If a schedule violates a property, the schedule is shortened, printed, and saved
to a file. Replay that file after each change to your program:

  # Search for a failing schedule in a consensus program:
  paxos-tui hunt --bin ./node -w consensus
  # Replay the saved schedule:
  paxos-tui hunt --bin ./node --replay hunt-1.txt

Use --time-limit to set how long the search may take. Shortening a failing
schedule takes extra time.

Each node runs in its own folder. A killed node keeps its files but loses its
memory. If your program does not save its state in files, use "--faults loss".
Then messages are lost, but no node is killed.

${workloadsHelpText}

Exit codes:
  0  no violation was found
  1  a property is violated, or a node exited by itself
  2  bad usage, or no such program
  3  the program cannot be searched: its nodes do not start or answer, flood
     the network, or remember an earlier run
  4  the verdict is unknown: a check gave up, or a search tested nothing
`;

const generalOptionsText = `
General options that also apply:
  --seed <number>  seed for the search's random choices (default: a new one)
  --json           print the result as JSON
  --record <file>  save the failing run, for "check", "why" and "replay"`;

export function addHuntCommand(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  program
    .command('hunt')
    .description('search for bugs in your program by reordering and losing messages, and by killing nodes')
    .argument('[words...]', 'arguments to pass to your program; put "--" before them')
    .requiredOption('--bin <file>', 'your program: a file, or a command in PATH')
    .addOption(
      new Option('-w, --workload <name>', 'which requests clients send, and which properties are checked (see below)')
        .choices(hostedWorkloads)
        .default('consensus'),
    )
    .option('--node-count <n>', 'number of nodes', parseNodeCount, huntNodeCount)
    .addOption(createConsistencyOption())
    .option('--time-limit <seconds>', 'how long to search for a failing run', parseSeconds, 60)
    .addOption(
      new Option('--faults <names>', 'faults to try: "loss", "kill", "loss,kill" or "none"')
        .argParser(parseFaults)
        .default(huntFaults, huntFaults.join(',')),
    )
    .option('--out <file>', 'save the steps of a failing run to this file (default: hunt-SEED.txt)')
    .option('--replay <file>', 'repeat the steps saved in this file instead of searching')
    .addHelpText('after', generalOptionsText)
    .addHelpText('after', helpText)
    .action(
      async (
        programArguments: readonly string[],
        own: Omit<HuntCommandOptions, 'programArguments'>,
        command: Command,
      ) => {
        const isReplay = own.replay !== undefined;
        const inFile = isReplay && 'with --replay, the line "cluster" of the file sets it';
        const noSearch = isReplay && 'it applies to a search, and --replay only repeats the steps of the file';
        reportIgnoredOptions(command, {
          workload: inFile,
          nodeCount: inFile,
          timeLimit: noSearch,
          faults: noSearch,
          out: noSearch,
          seed: noSearch,
          consistencyModels: !isReplay && unlessWorkload(own.workload, 'txn-*'),
        });
        const { runHuntCommand } = await import('./hunt.js');
        setExitCode(await runHuntCommand({ ...own, programArguments }, program.opts<RunOptions>(), installation));
      },
    );
}

function parseFaults(text: string): readonly HuntFault[] {
  if (text === 'none') return [];
  const names = text.split(',').map((name) => name.trim());
  const known = names.flatMap((name) => huntFaults.find((each) => each === name) ?? []);
  if (known.length === names.length) return known;
  throw new InvalidArgumentError('expected "loss", "kill", "loss,kill" or "none"');
}
