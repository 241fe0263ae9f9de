/**
 * Defines the script that the shrinker minimises: the description of a cluster, and a list of commands to run on that
 * cluster.
 */
import type { ClusterLayout } from '../../paxos/layout.js';
import type { BugName } from '../../paxos/bugs.js';
import { notationOf, scenarioWordsOf } from '../../protocols/scenarios.js';
import type { Preset } from '../../schema/preset.js';
import { parseCluster } from '../scenario/cluster.js';
import { identityRenaming, type ManualCommand, renameAction, moveOfCommand } from './manual-command.js';
import { allNodes } from '../../paxos/configuration.js';
import type { Machine, MachineOptions } from '../../paxos/machine-options.js';
import { formatMove } from '../scenario/move.js';
import { replayScenario } from '../scenario/replay.js';

export type ShrinkScript = {
  /** The words after `cluster` that describe the nodes, such as "proposers=2". */
  readonly clusterWords: readonly string[];
  /** The bugs that every node has. */
  readonly quirks: readonly BugName[];
  /**
   * Whether the script includes the initial leader election. If false, every node starts out knowing the election's
   * result or, in a replicated log, the initial members.
   */
  readonly hasElection: boolean;
  readonly commands: readonly ManualCommand[];
};

type ScriptCluster = Pick<ShrinkScript, 'clusterWords' | 'quirks'>;

const clusterArguments = ({ clusterWords, quirks }: ScriptCluster): readonly string[] => [
  ...clusterWords,
  ...quirks.map((quirk) => `quirk=${quirk}`),
];

export function presetOfScript(cluster: ScriptCluster): Preset {
  const parsed = parseCluster(clusterArguments(cluster));
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.value.preset;
}

export const layoutOfScript = (cluster: ScriptCluster): ClusterLayout => presetOfScript(cluster).configuration;

export const countNodes = (cluster: ScriptCluster): number => allNodes(layoutOfScript(cluster)).length;

export const allValuesMatch = ({ commands }: Pick<ShrinkScript, 'commands'>, value: RegExp): boolean =>
  commands.every(({ action }) => action.type !== 'propose' || value.test(action.value));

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
  const layout = layoutOfScript(script);
  const names = notationOf(layout);
  const { requestCommand } = scenarioWordsOf(layout);
  const commands = script.commands.map((command) => formatMove(moveOfCommand(command, names, requestCommand)));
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
