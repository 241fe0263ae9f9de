/**
 * Loads the configuration file of a cluster whose nodes are started by hand, and checks it together with the options of
 * the node.
 */
import { nodeId, type NodeId, type Slot } from '../paxos/ballot.js';
import type { AppName } from '../paxos/settings/app.js';
import { type LogSettings, defaultLogSettings } from '../paxos/settings/log-settings.js';
import { majorityQuorums } from '../paxos/quorum.js';
import type { Preset } from '../schema/preset.js';
import { formatQuantity } from '../views/words/words.js';
import { parseReplicasConfig } from '../preset/foreign/config-file.js';
import { wrongFileKindReason } from '../preset/foreign/file-kind.js';
import { formatMistakes } from '../preset/shapes/problem.js';
import { readSmallFile } from '../preset/foreign/user-text.js';
import { standalonePreset } from './started-by-people.js';
import { ownCommand } from '../system/own-command.js';

export type StandaloneCluster = {
  readonly logSettings: LogSettings;
  /** The UDP port of each replica, in the order of the replicas' ids. */
  readonly ports: readonly { readonly node: NodeId; readonly port: number }[];
  /** The hosts of the replicas; null if all replicas run on this host. */
  readonly hosts: readonly string[] | null;
};

export type StandaloneClusterOptions = {
  /**
   * The number f of failures to tolerate, if an option sets it. If it is null, f is computed from the number of
   * replicas in the file.
   */
  readonly toleratedFailures: number | null;
  readonly app: AppName;
  readonly skipSlot: number | null;
  /** Whether the file may name other hosts. If not, such a file is refused with a hint that it needs a key. */
  readonly allowsRemoteHosts?: boolean;
};

type StandaloneClusterResult =
  | { readonly ok: true; readonly cluster: StandaloneCluster }
  /** `reason` has one sentence for each mistake in the file, with the location of the mistake. */
  | { readonly ok: false; readonly reason: string };

export async function loadStandaloneCluster(
  file: string,
  { toleratedFailures, app, skipSlot, allowsRemoteHosts = false }: StandaloneClusterOptions,
): Promise<StandaloneClusterResult> {
  const text = readSmallFile(file);
  if (!text.ok) return text;
  const other = wrongFileKindReason('config', file, text.text);
  if (other !== null) return { ok: false, reason: other };
  const read = parseReplicasConfig(text.text, toleratedFailures, allowsRemoteHosts ? null : keyRequiredText);
  if (!read.ok) return { ok: false, reason: formatMistakes(file, read.mistakes) };
  const ports = read.config.ports.map((port, index) => ({ node: nodeId(index), port }));
  const members = ports.map(({ node }) => node);
  const quorums = majorityQuorums(members.length);
  const logSettings = { members, joiners: [], quorums, app, ...defaultLogSettings, skipSlot: skipSlot as Slot | null };
  const { hosts } = read.config;
  return { ok: true, cluster: { logSettings, ports, hosts } };
}

const keyRequiredText =
  `replicas on other hosts need a shared secret key: create one with "${ownCommand} key FILE" and add --key FILE. ` +
  'Or run all replicas on this host: write localhost or 127.0.0.1 in the config file';

/**
 * Returns the preset of a cluster whose nodes are started by hand. Every dashboard of the cluster uses the same preset.
 * The preset lists no clients, since users start and stop clients at any time.
 */
export function standaloneClusterPreset(
  file: string,
  { logSettings, ports }: Pick<StandaloneCluster, 'logSettings' | 'ports'>,
  seed: number,
): Preset {
  return standalonePreset(
    {
      name: file,
      title: `${appTitles[logSettings.app]} on ${formatQuantity(ports.length, 'replica')}, started by hand`,
      teaches: 'you start each replica and each client in its own terminal',
      configuration: { proposers: [], acceptors: [], learners: [], clients: [], log: logSettings },
      ports,
      storage: 'disk',
      seed,
    },
    'answered',
  );
}

const appTitles: { readonly [app in AppName]: string } = {
  chat: 'a chat',
  kv: 'a key-value store',
  bank: 'a bank',
  register: 'a register',
  custom: 'your own state machine',
};
