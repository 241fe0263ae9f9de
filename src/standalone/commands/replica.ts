/** paxos-tui replica: a hand-started replica of a log. */
import { randomInt } from 'node:crypto';
import path from 'node:path';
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
import { type Ballot, compareBallots, nodeId, type NodeId, type Slot } from '../../paxos/ballot.js';
import { type Effect, type Input, unreachable } from '../../paxos/effect.js';
import { createMachine } from '../../protocols/machines.js';
import type { AppName } from '../../paxos/settings/app.js';
import type { DatagramRefusalReason } from '../../schema/trace.js';
import { refusedDatagramText } from './client-words.js';
import { exitCodes } from '../../cli/basics/exit-codes.js';
import { reportInterruption, watchForInterruption } from '../../cli/basics/interruption.js';
import { exitWithUsageError, printNotice } from '../../cli/basics/say.js';
import {
  shellQuoted,
  memberChangeBlockedText,
  memberChangeIncompleteText,
  formatList,
} from '../../views/words/words.js';
import { noOp } from '../../paxos/encoding/command.js';
import { formatLogBallot, type MemberConfiguration, nodeOfMemberId } from '../../paxos/members.js';
import { differentLogReason } from '../../protocols/log/core/membership/bootstrap.js';
import { batchWords, shortOperation } from '../../views/words/log-words.js';
import { isPrepareInput } from '../../protocols/slots/view/log-sentences.js';
import { printable } from '../../views/words/printable.js';
import { plainIgnoredReason } from '../../views/words/recorded-words.js';
import { memberOf } from '../../protocols/log/core/membership/membership.js';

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
  let node: StandaloneNode;
  try {
    node = await startReplica(loaded.cluster, { ...options, id, ...folders }, printer.print);
  } catch (error) {
    if (!(error instanceof WorkerFailure)) throw error;
    return exitWithUsageError(startFailureText(error, folders, id));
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

function startReplica(
  { logSettings, ports, multiHostSettings }: LoadedCluster,
  { id, loss = 0, seed, diskFolder, logFolder }: ReplicaOptions & ReplicaFolders & { readonly id: number },
  print: (lines: readonly string[]) => void,
): Promise<StandaloneNode> {
  const node = nodeId(id);
  const lines = createReplicaOutput(node);
  const reportedReasons = new Set<DatagramRefusalReason>();
  return startStandaloneNode({
    node,
    logSettings,
    ports,
    multiHostSettings,
    machine: createMachine({ configuration: standaloneLayout(logSettings), self: node, client: null }),
    diskFolder,
    logFolder: logSettings.app === 'chat' ? logFolder : null,
    seed: seed === undefined ? randomInt(2 ** 32) : Number(seed),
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
      else early.push(...lines);
    },
    startPrinting(first: readonly string[]): void {
      write([...first, ...(early ?? [])]);
      early = null;
    },
  };
}

/** Explains how a member with a new disk becomes a voter again. */
const rejoinAdvice = (id: number): string =>
  `To vote again, replica ${id} must rejoin as a new member. ` +
  `Start "paxos-tui client" and type "members remove ${id} add ${id}"`;

/** Explains why a replica could not start, and what to do. */
function startFailureText({ message, diskRefusal }: WorkerFailure, { diskFolder }: ReplicaFolders, id: number): string {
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
        `3. ${rejoinAdvice(id)}`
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

// The output of a replica in its terminal: which nodes it waits for, who leads, what it executed, and the hash of its
// history.

export type ReplicaOutput = {
  /** Returns the lines for one step; most steps have none. */
  formatStep(input: Input, effects: readonly Effect[]): string[];
};

/**
 * A replica prints a hash of its executed commands after slots 1, 3, 5 and so on. The hashes show the user that the
 * replicas agree. No hash is printed after a slot that holds a no-op.
 */
const slotsPerHistoryHash = 2;

/**
 * While the cluster is forming, a peer sends us `join`, and we send back `bootstrap-probe`. The peer should answer the
 * probe, but version 0.1.0 does not. After this many unanswered probes, we warn that the peer may run an old version.
 */
const unansweredJoinsMax = 5;

export function createReplicaOutput(self: NodeId): ReplicaOutput {
  /** Values of decided slots that cannot be executed yet, since a lower slot is missing. */
  const decided = new Map<Slot, string>();
  let waitedFor = '';
  const unanswered = new Map<NodeId, number>();
  /**
   * Returns a warning if another replica seems to run version 0.1.0. That version never answers a `bootstrap-probe`, so
   * the cluster cannot form.
   */
  const oldVersionLines = (input: Input, effects: readonly Effect[]): string[] => {
    if (input.type !== 'message') return [];
    const { from, message } = input;
    if (message.type === 'bootstrap-empty') unanswered.delete(from);
    const isAsked = effects.some((effect) => effect.type === 'send' && effect.message.type === 'bootstrap-probe');
    if (message.type !== 'join' || !isAsked) return [];
    const count = (unanswered.get(from) ?? 0) + 1;
    unanswered.set(from, count);
    if (count !== unansweredJoinsMax) return [];
    return [
      `replica ${from} does not answer, perhaps because it runs an older version of paxos-tui. ` +
        'Start all replicas with the same version',
    ];
  };
  /** The ballot of another replica that is trying to become leader. Null if we know of no such election. */
  let candidate: Ballot | null = null;
  /** This replica's disk id; null until it has started. */
  let disk: string | null = null;
  const formatEffect = (effect: Effect, input: Input): string[] => {
    switch (effect.type) {
      case 'blocked': {
        const words = replicaNames(effect.nodes);
        const isNews = words !== waitedFor && effect.nodes.length > 0;
        waitedFor = words;
        if (!isNews) return [];
        const { leaving, change } = effect;
        if (change !== undefined) {
          return [memberChangeBlockedText(shortOperation(change), effect.nodes.map(replicaName))];
        }
        return leaving === undefined
          ? [`waiting for ${words}`]
          : [memberChangeIncompleteText(leaving.map(replicaName), effect.nodes.map(replicaName))];
      }
      case 'ignored':
        if (effect.reason === differentLogReason) {
          return [
            `replica ${effect.from} cannot join, ` +
              'because its data comes from a different run of this cluster. ' +
              `Stop replica ${effect.from}, empty its data folder and start it again`,
          ];
        }
        return effect.from === self ? [plainIgnoredReason(effect.reason)] : [];
      case 'configured':
        waitedFor = '';
        return [membersLine(effect.configuration, input.type === 'boot' || !isVotingMember(effect.configuration))];
      case 'scout':
        return [`this replica tries to become the leader, with ballot ${formatLogBallot(effect.ballot)}`];
      case 'adopted':
        return [
          `this replica now leads with ballot ${formatLogBallot(effect.ballot)}, starting at slot ${effect.from}`,
        ];
      case 'leader-changed': {
        if (effect.ballot === null) return ['this replica has lost contact with the leader'];
        const leader = nodeOfMemberId(effect.ballot.node);
        if (leader === self) return [];
        candidate = isPrepareInput(input) ? effect.ballot : null;
        return [candidate === null ? leaderLine(effect.ballot) : candidateLine(candidate)];
      }
      case 'decide':
        decided.set(effect.decree, effect.proposal.value);
        return [];
      case 'applied':
        return appliedLines(effect);
      case 'snapshot':
        return effect.installed
          ? [`copied another replica's state (a snapshot of all slots below ${effect.decree})`]
          : [];
      default:
        return [];
    }
  };
  /**
   * Announces that the candidate has become leader. We learn this from its first heartbeat or accept message, since
   * only a leader sends those.
   */
  const newLeaderLines = (input: Input): string[] => {
    if (candidate === null || input.type !== 'message') return [];
    const { message } = input;
    if (message.type !== 'heartbeat' && message.type !== 'slot-accept') return [];
    if (compareBallots(message.ballot, candidate) !== 0) return [];
    candidate = null;
    return [leaderLine(message.ballot)];
  };
  const isVotingMember = (configuration: MemberConfiguration): boolean =>
    disk === null || memberOf(configuration, self, disk) !== null;
  const appliedLines = ({ decree: slot, history }: Effect & { type: 'applied' }): string[] => {
    const batch = decided.get(slot);
    decided.delete(slot);
    if (batch === noOp) return [noOpLine(slot, slot)];
    const lines = batch === undefined ? [] : [`slot ${slot}: "${printable(batchWords(batch))}"`];
    return (slot + 1) % slotsPerHistoryHash === 0 ? [...lines, historyLine(slot, history)] : lines;
  };
  return {
    formatStep(input, effects) {
      const isStart = input.type === 'boot';
      if (isStart) disk = input.disk ?? null;
      const told = mergeNoOpLines(effects.flatMap((effect) => formatEffect(effect, input)));
      const lines = [
        ...newLeaderLines(input),
        ...told,
        ...nonVoterLines(effects, self, disk),
        ...oldVersionLines(input, effects),
      ];
      return isStart ? summarizeRecovery(effects, lines) : lines;
    },
  };
}

/**
 * Returns the line that lists the members.
 *
 * `isTold` means that this replica has the list only second-hand: from its disk, or as a non-voter. The replica then
 * cannot know who is running, so the line omits "all members are running".
 */
function membersLine({ number, from, members }: MemberConfiguration, isTold: boolean): string {
  const keep = `${replicaNames(members.map(({ node }) => node))} ${members.length === 1 ? 'stores' : 'store'} the log`;
  if (number > 0) return `from slot ${from} on, ${keep}`;
  return isTold ? keep : `all members are running: ${keep}`;
}

/** Explains why this replica does not vote: it is not a member, or it has a new disk and may have lost promises. */
function nonVoterLines(effects: readonly Effect[], self: NodeId, disk: string | null): string[] {
  const last = effects.findLast((effect) => effect.type === 'configured');
  if (last === undefined || disk === null || memberOf(last.configuration, self, disk) !== null) return [];
  const isKnown = last.configuration.members.some(({ node }) => node === self);
  const advice = isKnown ? rejoinAdvice(self) : `To add it, start "paxos-tui client" and type "members add ${self}"`;
  const why = isKnown
    ? 'it has a new disk and may have forgotten earlier promises'
    : 'it is not a member of the cluster';
  return [`this replica learns decisions but cannot vote, because ${why}. ${advice}`];
}

/**
 * Shortens the output after a restart. A restarted replica re-executes the commands that it reads from disk, which
 * would print a line for each. This function replaces those lines with a summary.
 */
function summarizeRecovery(effects: readonly Effect[], lines: readonly string[]): string[] {
  const last = effects.findLast((effect) => effect.type === 'applied' || effect.type === 'snapshot');
  if (last === undefined) return [...lines];
  const rest = lines.filter((line) => !/^(?:slots? |EXECUTION |copied )/.test(line));
  const end = last.type === 'applied' ? last.decree : ((last.decree - 1) as Slot);
  return [`recovered the log from disk, up to slot ${end}`, historyLine(end, last.history), ...rest];
}

const leaderLine = (ballot: Ballot): string =>
  `the leader is replica ${nodeOfMemberId(ballot.node)}, with ballot ${formatLogBallot(ballot)}`;
const candidateLine = (ballot: Ballot): string =>
  `this replica promises ballot ${formatLogBallot(ballot)} to replica ${nodeOfMemberId(ballot.node)}, ` +
  'which is trying to become the leader';

const noOpLine = (first: number, last: number): string =>
  first === last ? `slot ${first}: no-op` : `slots ${first} to ${last}: no-op`;

/**
 * Merges consecutive no-op lines into one, such as "slots 4 to 9: no-op". A membership change can cause many no-ops.
 */
function mergeNoOpLines(lines: readonly string[]): string[] {
  const rows: string[] = [];
  let first: number | null = null;
  for (const line of lines) {
    const slot = /^slot (\d+): no-op$/.exec(line)?.[1];
    if (slot !== undefined && first !== null) rows.pop();
    first = slot === undefined ? null : (first ?? Number(slot));
    rows.push(first === null ? line : noOpLine(first, Number(slot)));
  }
  return rows;
}

/**
 * Explains the lines that `historyLine` prints. Their format comes from "message log", a third-party chat service (see
 * docs/your-files.md).
 */
const historyLineLegend =
  "the lines below show this replica's progress. SEQ NUM is the number of executed slots, and HASH is a checksum " +
  'of their commands. Replicas with the same SEQ NUM should have the same HASH.';

const historyLine = (slot: Slot, history: number): string =>
  `EXECUTION HISTORY SEQ NUM ${slot + 1} HASH ${history.toString(16).padStart(8, '0')}`;

const replicaName = (node: NodeId): string => `replica ${node}`;

const replicaNames = (nodes: readonly NodeId[]): string =>
  `${nodes.length === 1 ? 'replica' : 'replicas'} ${formatList(nodes.toSorted((a, b) => a - b).map(String))}`;
