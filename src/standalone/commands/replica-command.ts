/** The command that starts one replica in this terminal: `replica`. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { HostsOptions } from './hosts.js';
import type { Installation } from '../../cli/basics/installation.js';
import type { ReplicaOptions } from './replica.js';
import type { RunOptions } from '../../cli/basics/run-options.js';

const helpText = `
Starting a cluster:
  1. Write a config file with one line per replica, such as "localhost 10000".
     The first line is replica 0.
  2. Start each replica in its own terminal, with the same config file:
       paxos-tui replica --id 0 --config config.txt
  3. Start a client:
       paxos-tui client --config config.txt

Choosing an app:
  --app <app>  the app to run (default: chat), or a file with your own state
               machine. All replicas must run the same app.
  In the chat, clients send messages, and the replicas agree on their order.

Files that replica 0 writes:
  logs/learner0.txt  the chat messages
  disks/replica0/    its "disk": a folder with its promises and votes

Choosing other folders:
  --log-dir out/logs  saves the chat messages in out/logs/, and the promises
                      and votes in out/disks/
  --storage my-disk   saves the promises and votes in my-disk/

Restarting a replica:
  Run the same command again. The replica reads its promises from its disk.

Using several hosts:
  In the config file, use addresses that all hosts can reach. Create a key file
  with "paxos-tui key cluster.key", and give it to all replicas and clients.

Examples:
  paxos-tui replica --id 1 --config config.txt --loss 5%
  paxos-tui replica --id 2 --config config.txt --app kv --storage disks/2
  paxos-tui replica --id 0 --config peers.txt --key cluster.key

Exit codes:
  0   stopped by ctrl-c or a signal
  2   bad usage or input, including a busy port or an unusable disk
  70  the disk failed, or an internal error occurred
`;

/** Adds the command. `setExitCode` is called when the command has ended. */
export function addReplicaCommand(program: Command, setExitCode: (code: number) => void): void {
  program
    .command('replica')
    .description('run one replica (a server that keeps a copy of the log) in this terminal')
    .option('--id <n>', 'which replica to run: its line in the config file, counting from 0', parseCount)
    .option('--config <file>', 'file that lists the replicas, one per line, such as "localhost 10000"')
    .option('--key <file>', 'file with the secret key; needed if the replicas run on several hosts')
    .option(
      '--f <n>',
      'f, the number of replicas that may fail. The config file must list exactly 2f+1 replicas',
      parseCount,
    )
    .option('--log-dir <folder>', 'folder in which the chat app saves its messages (default: logs)')
    .option('--loss <ratio>', 'fraction of received messages to drop, such as 5%', parseRatio)
    .option(
      '--skip-slot <n>',
      'for testing: the initial leader skips slot <n>, which leaves a gap in the log',
      parseCount,
    )
    .option(
      '--storage <folder>',
      'folder where the replica saves its promises and votes, or "memory" for no disk (default: disks/replicaN)',
    )
    .addOption(new Option('--replica_id <n>').argParser(parseCount).hideHelp())
    .addOption(new Option('--config_path <file>').hideHelp())
    .addOption(new Option('--log_dir <folder>').hideHelp())
    .addOption(new Option('--skip_slot <n>').argParser(minusOneAsUndefined(parseCount)).hideHelp())
    .addOption(new Option('--msg_loss <percent>').argParser(minusOneAsUndefined(parsePercent)).hideHelp())
    .addHelpText('after', helpText)
    .action(async (own: ReplicaCommandOptions) => {
      const { runReplica } = await import('./replica.js');
      const { seed, app } = program.opts<RunOptions>();
      setExitCode(await runReplica({ ...translateManualReplicaOptions(own), seed, app }));
    });
}

/**
 * Adds two commands for a cluster on several hosts. `key` creates the secret key of the cluster, and `hosts` prints the
 * input for a deployment tool.
 */
export function addHostsCommands(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  program
    .command('key')
    .description('create the secret key that a cluster on several hosts needs')
    .argument('<file>', 'path of the new file')
    .action(async (file: string) => {
      const { createKeyFile } = await import('./key.js');
      setExitCode(createKeyFile(file));
    });
  program
    .command('hosts')
    .description('print an ssh script, Docker Compose file or Kubernetes file that starts all replicas')
    .argument('<file>', 'a list of the replicas, one per line, such as "lab-1 10000"')
    .addOption(
      new Option('--print <tool>', 'what to print: an ssh script, a Docker Compose file or a Kubernetes file')
        .choices(['ssh', 'compose', 'kubernetes'])
        .makeOptionMandatory(),
    )
    .option('--key <file>', 'file with the secret key, as created by "paxos-tui key"')
    .addHelpText('after', '\nChoosing an app:\n  --app <app>  the app that the replicas run (default: chat)')
    .action(async (file: string, options: Omit<HostsOptions, 'app'>) => {
      const { printDeployment } = await import('./hosts.js');
      const { app = 'chat' } = program.opts<RunOptions>();
      setExitCode(await printDeployment(file, { ...options, app }, installation));
    });
}

type ReplicaCommandOptions = Omit<ReplicaOptions, 'seed'> & {
  readonly replica_id?: number;
  readonly config_path?: string;
  readonly log_dir?: string;
  readonly skip_slot?: number | undefined;
  readonly msg_loss?: number | undefined;
};

/**
 * Translates option names such as --replica_id, which we accept for compatibility with the Python script
 * `manual_replica.py` (see docs/cluster-files.md).
 */
function translateManualReplicaOptions(own: ReplicaCommandOptions): Omit<ReplicaOptions, 'seed'> {
  const { replica_id: id, config_path: config, log_dir: logDir, skip_slot: skipSlot, msg_loss: loss, ...named } = own;
  return { id, config, logDir, skipSlot, loss, ...named };
}

function parseCount(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('expected a whole number, 0 or greater');
}

function parseRatio(text: string): number {
  const percent = /^(\d{1,3}(?:\.\d+)?)%$/.exec(text)?.[1];
  const ratio = percent === undefined ? Number(/^[01](?:\.\d+)?$/.exec(text)?.[0]) : Number(percent) / 100;
  if (ratio >= 0 && ratio <= 1) return ratio;
  throw new InvalidArgumentError('expected a ratio such as 5% or 0.05');
}

/**
 * Converts -1 to undefined. We accept the options of the Python script `manual_replica.py`, where -1 means "not set".
 */
export const minusOneAsUndefined =
  (parse: (text: string) => number) =>
  (text: string): number | undefined =>
    text === '-1' ? undefined : parse(text);

export function parsePercent(text: string): number {
  const percent = /^\d{1,3}(?:\.\d+)?$/.test(text) ? Number(text) : Number.NaN;
  if (percent <= 100) return percent / 100;
  throw new InvalidArgumentError('expected a percentage from 0 to 100');
}
