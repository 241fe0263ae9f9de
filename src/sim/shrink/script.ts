/**
 * Defines the script that the shrinker minimises: the description of a cluster, and a list of commands to run on that
 * cluster. Also formats the description as the arguments of a scenario's `cluster` command.
 */
import type { NodeId } from '../../paxos/ballot.js';
import type { LogSettings } from '../../paxos/settings/log-settings.js';
import type { BugName } from '../../paxos/bugs.js';
import { majorityQuorums } from '../../paxos/quorum.js';
import type { Preset } from '../../schema/preset.js';
import { parseCluster } from '../scenario/cluster.js';
import { identityRenaming, type ManualCommand, renameAction, moveOfCommand } from './manual-command.js';
import { ballotFormatterOf, labelOf, type PaxosProtocol } from '../../paxos/configuration.js';
import type { Machine, MachineOptions } from '../../paxos/machine-options.js';
import { formatMove } from '../scenario/move.js';
import { replayScenario } from '../scenario/replay.js';

export type RoleCounts = {
  readonly proposers: number;
  readonly acceptors: number;
  readonly learners: number;
  readonly clients: number;
};

export type LogClusterSpec = Omit<LogSettings, 'members' | 'joiners'> & {
  readonly replicas: number;
  readonly joiners: number;
};

type BroadcastClusterSpec = {
  /** How many more acceptors may join before the cluster reaches `acceptors-max`. */
  readonly spareAcceptors: number;
  readonly window: number;
  readonly batchMax: number;
};

export type ShrinkScript = {
  /** Number of nodes by role. For a replicated log, only the number of clients is used. */
  readonly counts: RoleCounts;
  /** The settings of the replicated log; null for other protocols. */
  readonly log: LogClusterSpec | null;
  /** The settings of the atomic broadcast; absent for other protocols. */
  readonly broadcast?: BroadcastClusterSpec;
  /** The bugs that every node has. */
  readonly quirks: readonly BugName[];
  /**
   * Whether the script includes the initial leader election. If false, every node starts out knowing the election's
   * result or, in a replicated log, the initial members.
   */
  readonly hasElection: boolean;
  readonly commands: readonly ManualCommand[];
};

type ScriptCluster = Pick<ShrinkScript, 'counts' | 'quirks' | 'log' | 'broadcast'>;

type ClusterSpecs = { readonly decrees: null; readonly log: LogClusterSpec; readonly broadcast: BroadcastClusterSpec };

/** Calls the function in `entries` that matches the script's protocol. */
export function byScriptProtocol<Result>(
  { log, broadcast }: Pick<ShrinkScript, 'log' | 'broadcast'>,
  entries: { readonly [Name in PaxosProtocol]: (spec: ClusterSpecs[Name]) => Result },
): Result {
  if (broadcast !== undefined) return entries.broadcast(broadcast);
  return log === null ? entries.decrees(log) : entries.log(log);
}

export function logClusterSpecOf({ members, joiners, ...rest }: LogSettings): LogClusterSpec {
  return { ...rest, replicas: members.length, joiners: joiners.length };
}

/** Example: "proposers=2 acceptors=3 learners=1 clients=1". */
export function clusterArguments(cluster: ScriptCluster): readonly string[] {
  const { counts, quirks } = cluster;
  const seats = Object.entries(counts).map(([role, count]) => `${role}=${count}`);
  const words = byScriptProtocol(cluster, {
    decrees: () => seats,
    log: (log) => logClusterArguments(log, counts.clients),
    broadcast: ({ spareAcceptors, window, batchMax }) => {
      const max = spareAcceptors === 0 ? [] : [`acceptors-max=${counts.acceptors + spareAcceptors}`];
      return ['broadcast', ...seats, ...max, `window=${window}`, `batch=${batchMax}`];
    },
  });
  return [...words, ...quirks.map((quirk) => `quirk=${quirk}`)];
}

function logClusterArguments(log: LogClusterSpec, clients: number): readonly string[] {
  const { replicas, joiners, app, window, batchMax, snapshotEvery, quorums, skipSlot } = log;
  const usual = majorityQuorums(replicas);
  const isUsual = usual.phase1 === quorums.phase1 && usual.phase2 === quorums.phase2;
  return [
    `replicas=${replicas}`,
    ...(joiners === 0 ? [] : [`joiners=${joiners}`]),
    `clients=${clients}`,
    `app=${app}`,
    `window=${window}`,
    `batch=${batchMax}`,
    `snapshot-every=${snapshotEvery}`,
    ...(isUsual ? [] : [`quorums=${quorums.phase1}+${quorums.phase2}`]),
    ...(skipSlot === null ? [] : [`skip-slot=${skipSlot}`]),
  ];
}

export function presetOfScript(cluster: ScriptCluster): Preset {
  const parsed = parseCluster(clusterArguments(cluster));
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.preset;
}

export function countNodes({ counts, log }: Pick<ShrinkScript, 'counts' | 'log'>): number {
  const { replicas, joiners } = log ?? { replicas: 0, joiners: 0 };
  return replicas + joiners + counts.proposers + counts.acceptors + counts.learners + counts.clients;
}

/** Returns the node ids by role, for all protocols except the replicated log. */
export function nodeIdsByRole({ counts, broadcast }: Pick<ShrinkScript, 'counts' | 'broadcast'>): {
  readonly [role in keyof RoleCounts]: readonly NodeId[];
} {
  const shape = broadcast === undefined ? {} : { broadcast };
  return presetOfScript({ counts, quirks: [], log: null, ...shape }).configuration;
}

// Replaces values by short names. The violation depends only on which values are equal.

const plainValues = ['x', 'y', 'z', 'v', 'w', 'u'];

export function withPlainValues(script: ShrinkScript): ShrinkScript {
  const plain = new Map<string, string>();
  for (const { action } of script.commands) {
    if (action.type === 'propose' && !plain.has(action.value)) {
      plain.set(action.value, plainValues[plain.size] ?? `v${plain.size + 1}`);
    }
  }
  const value = (own: string): string => plain.get(own) ?? own;
  const commands = script.commands.map((command) => ({
    ...command,
    action: renameAction(command.action, { ...identityRenaming, value }),
  }));
  return { ...script, commands };
}

// The code below writes a script as a scenario file.

const commentColumnsMax = 96;

/** Formats the script as a scenario. `about` contains the sentences of the comment at the top. */
export function scenarioText(
  script: ShrinkScript,
  about: readonly string[],
  createMachine: (options: MachineOptions) => Machine,
): string {
  const { configuration } = presetOfScript(script);
  const label = (node: NodeId): string => labelOf(configuration, node);
  const isBroadcast = script.broadcast !== undefined;
  const ballotText = ballotFormatterOf(configuration);
  const commands = script.commands.map((command) => formatMove(moveOfCommand(command, label, ballotText, isBroadcast)));
  const lines = [
    ...about.flatMap(commentLines),
    `cluster ${clusterArguments(script).join(' ')}`,
    ...(script.hasElection ? ['election'] : []),
    ...commands,
    'verdict',
  ];
  const replay = replayScenario(lines.join('\n'), createMachine);
  if (!replay.ok) throw new Error(`the shortened scenario fails in line ${replay.line}: ${replay.reason}`);
  return replay.text;
}

function commentLines(sentence: string): readonly string[] {
  const lines: string[] = [];
  let line = '#';
  for (const word of sentence.split(/\s+/)) {
    if (line.length + 1 + word.length > commentColumnsMax) {
      lines.push(line);
      line = '#';
    }
    line += ` ${word}`;
  }
  return [...lines, line];
}
