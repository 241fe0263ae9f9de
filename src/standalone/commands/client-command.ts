/** The command `client`, which sends requests to hand-started replicas. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { ClientOptions } from './standalone-client.js';
import type { Installation } from '../../cli/basics/installation.js';
import { parseSeconds, wholeNumberParser } from '../../cli/basics/option-parsers.js';
import { parsePercent, minusOneAsUndefined } from './replica-command.js';
import type { RunOptions } from '../../cli/basics/run-options.js';

const helpText = `
The config file has one "host port" line per replica. Start the replicas with
"paxos-tui replica" and the same file. The client sends what you type to the
leader, and resends it if no answer comes. Even a resent operation is executed
only once.
Keys: Tab completes a word, Up recalls earlier lines, and ctrl-d quits.

If you pipe in the input, each line is one operation. The client waits for each
answer before it sends the next operation, and prints one result per line.

General options that also apply:
  --app <app>  which app the replicas run, such as kv (default: chat). If a
               replica runs on this host, the app is detected automatically.

Examples:
  # Type requests by hand:
  paxos-tui client --config config.txt
  # Send one request and print the answer:
  echo 'get A' | paxos-tui client --config config.txt
  # Use a key-value store whose replicas run on other hosts:
  paxos-tui client --config peers.txt --key cluster.key --app kv

Exit codes:
  0    you quit with ctrl-d, or all operations were answered, even if with
       "no" or "not understood"
  1    no answer within --timeout
  2    bad usage, or a piped line is not text or exceeds a limit; later lines
       are not sent
  130  you quit with ctrl-c
`;

/**
 * Options accepted for compatibility with `manual_client.py`, the client of a separate Python chat service
 * (docs/cluster-files.md).
 */
type ManualClientOptions = ClientOptions & {
  readonly client_id?: number | undefined;
  readonly config_path?: string | undefined;
  readonly msg_loss?: number | undefined;
};

/** Adds the command. `setExitCode` is called when the command has ended. */
export function addClientCommand(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  program
    .command('client')
    .description('send requests (typed or piped in) to replicas that were started by hand')
    .option('--config <file>', 'file that lists the replicas, one per line, such as "localhost 10000"')
    .option('--key <file>', 'file with the secret key; needed if the replicas run on several hosts')
    .option(
      '--f <number>',
      'f, the number of replicas that may fail. The config file must list exactly 2f+1 replicas',
      wholeNumberParser(0, 999_999),
    )
    .option(
      '--id <number>',
      'in a chat: a number that identifies you. With --id 3, your messages begin with "client 3: "',
      wholeNumberParser(0, 999_999),
    )
    .option('--name <name>', 'in a chat: your messages begin with this name (default: your login name)', parseChatName)
    .option(
      '--timeout <seconds>',
      'how long to wait for an answer (default: 60 s for piped input; no limit when you type)',
      parseSeconds,
    )
    .addOption(new Option('--client_id <number>').argParser(wholeNumberParser(0, 999_999)).hideHelp())
    .addOption(new Option('--config_path <file>').hideHelp())
    .addOption(new Option('--ip <address>').argParser(parseAddress).hideHelp())
    .addOption(new Option('--port <number>').argParser(wholeNumberParser(0, 65_535)).hideHelp())
    .addOption(new Option('--msg_loss <percent>').argParser(minusOneAsUndefined(parsePercent)).hideHelp())
    .addOption(new Option('--skip_slot <n>').argParser(minusOneAsUndefined(wholeNumberParser(0, 999_999))).hideHelp())
    .addHelpText('after', helpText)
    .action(async ({ client_id: manualId, config_path: manualConfig, msg_loss: loss, ...own }: ManualClientOptions) => {
      const { runClient } = await import('./client.js');
      const named = { id: own.id ?? manualId, config: own.config ?? manualConfig, loss };
      setExitCode(await runClient({ ...program.opts<RunOptions>(), ...own, ...named }, installation));
    });
}

/** Parses the address that the client itself uses. */
function parseAddress(text: string): string {
  if (text === 'localhost' || text === '127.0.0.1') return text;
  throw new InvalidArgumentError('expected localhost or 127.0.0.1, since all processes run on this host');
}

function parseChatName(text: string): string {
  const name = text.trim();
  if (name.length >= 1 && name.length <= 30 && !/[\p{Cc}:]/u.test(name)) return name;
  throw new InvalidArgumentError('expected a name of at most 30 characters, without a colon');
}
