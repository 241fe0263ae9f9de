/** paxos-tui replica: a hand-started replica of a log. */
import path from 'node:path';
import { pushAll } from '../../collections/long-lists.js';
import { noFault } from '../../faults/settings.js';
import {
  loadClusterWithKey,
  type LoadedCluster,
  recordRunningApp,
  standaloneLayout,
  type StandaloneNode,
  startStandaloneNode,
} from '../standalone.js';
import { WorkerFailure } from '../../node/process/exit-codes.js';
import { exitProcess } from '../../cli/basics/fatal-error.js';
import { nodeId } from '../../paxos/ballot.js';
import { unreachable } from '../../paxos/effect.js';
import { createMachine } from '../../protocols/machines.js';
import type { AppName } from '../../paxos/settings/app.js';
import type { DatagramRefusalReason } from '../../schema/trace.js';
import { refusedDatagramText } from './client-words.js';
import { exitCodes } from '../../cli/basics/exit-codes.js';
import { reportInterruption, watchForInterruption } from '../../cli/basics/interruption.js';
import { exitWithUsageError, printNotice } from '../../cli/basics/say.js';
import { shellQuoted } from '../../views/words/words.js';
import { createReplicaOutput, historyLineLegend, rejoinAdvice } from '../../protocols/log/view/replica-output.js';
import { ownCommand } from '../../system/own-command.js';
import { drawSeed } from '../../system/seed.js';

/** Options from the command line; undefined if not given. */
export type ReplicaOptions = {
  readonly id?: number | undefined;
  readonly config?: string | undefined;
  /** The key file, if the replicas run on several hosts. */
  readonly key?: string | undefined;
  readonly f?: number | undefined;
  readonly logDir?: string | undefined;
  readonly loss?: number | undefined;
  readonly skipSlot?: number | undefined;
  readonly app?: AppName | undefined;
  /** The folder for the replica's disk, or `memory` for storage in memory. */
  readonly storage?: string | undefined;
  readonly seed?: string | undefined;
};

/** Runs the replica until it is stopped. Resolves to the exit code. */
export async function runReplica(options: ReplicaOptions): Promise<number> {
  const { id, config, f: toleratedFailures = null, app = 'chat', skipSlot = null } = options;
  if (id === undefined)
    return exitWithUsageError('missing --id: say which replica to run; --id 0 is the first replica in the config file');
  if (config === undefined)
    return exitWithUsageError('missing --config: give the file that lists the replicas, such as config.txt');
  const loaded = await loadClusterWithKey(config, { toleratedFailures, app, skipSlot }, options.key);
  if (!loaded.ok) return exitWithUsageError(loaded.reason);
  const last = loaded.cluster.ports.length - 1;
  if (id > last) return exitWithUsageError(`--id ${id}: ${config} lists only replicas 0 to ${last}`);
  const interruption = watchForInterruption();
  const folders = resolveFolders(options, id);
  const printer = createDelayedPrinter();
  const start = { ...options, ...folders, id, clientCommand: clientCommandOf(options) };
  let node: StandaloneNode;
  try {
    node = await startReplica(loaded.cluster, start, printer.print);
  } catch (error) {
    if (!(error instanceof WorkerFailure)) throw error;
    return exitWithUsageError(startFailureText(error, start));
  }
  const where =
    folders.diskFolder === null ? 'only in memory, and is lost when the replica exits' : `in ${folders.diskFolder}`;
  const opening = `replica ${id} (one of ${last + 1}) listens on ${node.listenAddress}; its data is ${where}`;
  printer.startPrinting([opening, historyLineLegend]);
  const forgetLocalApp = recordRunningApp(
    { ports: loaded.cluster.ports, hosts: loaded.cluster.multiHostSettings?.hosts },
    app,
  );
  const signal = await interruption.firstSignal;
  forgetLocalApp();
  await node.close();
  if (signal === 'SIGPIPE') return reportInterruption(signal);
  printNotice(`replica ${id} ended by ${signal}`);
  return exitCodes.success;
}

/** The command that starts a client of this replica's cluster. */
function clientCommandOf({ config, key, f, app }: ReplicaOptions): string {
  const given = Object.entries({ config, key, f, app }).filter(([, value]) => value !== undefined);
  return `${ownCommand} client ${shellQuoted(given.flatMap(([name, value]) => [`--${name}`, String(value)]))}`;
}

type ReplicaFolders = { readonly diskFolder: string | null; readonly logFolder: string };

/** Returns the folders for a replica's disk and chat log. By default, the disk is in `disks`, beside the log folder. */
function resolveFolders({ logDir = 'logs', storage }: ReplicaOptions, id: number): ReplicaFolders {
  const logFolder = path.resolve(logDir);
  if (storage === 'memory') return { diskFolder: null, logFolder };
  const beside = path.join(path.dirname(logFolder), 'disks', `replica${id}`);
  return { diskFolder: storage === undefined ? beside : path.resolve(storage), logFolder };
}

const configurationMismatches: ReadonlySet<DatagramRefusalReason> = new Set([
  'other version',
  'other cluster',
  'other configuration',
  'other key',
]);

type ReplicaStart = ReplicaOptions & ReplicaFolders & { readonly id: number; readonly clientCommand: string };

function startReplica(
  { logSettings, ports, multiHostSettings }: LoadedCluster,
  { id, loss = 0, seed, diskFolder, logFolder, clientCommand }: ReplicaStart,
  print: (lines: readonly string[]) => void,
): Promise<StandaloneNode> {
  const node = nodeId(id);
  const lines = createReplicaOutput(node, clientCommand);
  const reportedReasons = new Set<DatagramRefusalReason>();
  return startStandaloneNode({
    node,
    logSettings,
    ports,
    multiHostSettings,
    machine: createMachine({ configuration: standaloneLayout(logSettings), self: node, client: null }),
    diskFolder,
    logFolder: logSettings.app === 'chat' ? logFolder : null,
    seed: seed === undefined ? drawSeed() : Number(seed),
    rules: loss === 0 ? [] : [{ ...noFault, lossRatio: loss }],
    report(record) {
      if (record.kind === 'step') print(lines.formatStep(record.input, record.effects));
      // Replicas that were started with different options refuse each other's datagrams. Print why, or they would hang
      // silently. Each reason is printed only once.
      if (
        record.kind !== 'refused' ||
        !configurationMismatches.has(record.reason) ||
        reportedReasons.has(record.reason)
      )
        return;
      reportedReasons.add(record.reason);
      print([refusedDatagramText(record)]);
    },
    note: printNotice,
    onWatchedChange: (isWatched) => print([isWatched ? 'a dashboard is watching' : 'the dashboard has disconnected']),
    fail(failure) {
      printNotice(failure.message);
      exitProcess(exitCodes.fatalError);
    },
  });
}

/**
 * Creates a printer that buffers its lines until `startPrinting`, so that the line with the replica's address comes
 * first.
 */
function createDelayedPrinter() {
  let early: string[] | null = [];
  const write = (lines: readonly string[]): void => {
    if (lines.length > 0) process.stdout.write(`${lines.join('\n')}\n`);
  };
  return {
    print(lines: readonly string[]): void {
      if (early === null) write(lines);
      else pushAll(early, lines);
    },
    startPrinting(first: readonly string[]): void {
      write([...first, ...(early ?? [])]);
      early = null;
    },
  };
}

/** Explains why a replica could not start, and what to do. */
function startFailureText(
  { message, diskRefusal }: WorkerFailure,
  { diskFolder, id, clientCommand }: ReplicaStart,
): string {
  const elsewhere = 'choose another folder with --storage';
  switch (diskRefusal) {
    case 'damaged': {
      const log = path.join(diskFolder ?? '', 'paxos.log');
      const move = shellQuoted(['mv', log, `${log}.damaged`]);
      return (
        `${message}\n` +
        'The replica cannot start from this file, because the file may have lost some promises. To recover:\n' +
        `1. Move the file away: ${move}\n` +
        '2. Start the replica again. It will have a new, empty disk\n' +
        `3. ${rejoinAdvice(id, clientCommand)}`
      );
    }
    case 'other version':
      return `${message}; use the version of paxos-tui that wrote this data, or a later version`;
    case 'other cluster':
      return `${message}. The file was written with a different config file or app; ${elsewhere}`;
    case 'other node':
      return `${message}, but you are starting node ${id} (--id ${id}); ${elsewhere}`;
    case 'no disk':
      return `${message}; ${elsewhere}`;
    case null:
      return message;
    default:
      return unreachable(diskRefusal);
  }
}
