/**
 * Loads the paxos.conf of an atomic broadcast whose nodes are started by hand, and combines it with the options of the
 * node.
 */
import { type GroupName, type MulticastSettings, nodeInGroup } from '../paxos/settings/groups.js';
import type { NodeId } from '../paxos/ballot.js';
import type { ClusterLayout } from '../paxos/layout.js';
import type { LogSettings } from '../paxos/settings/log-settings.js';
import { majorityQuorums } from '../paxos/quorum.js';
import type { Preset } from '../schema/preset.js';
import { formatQuantity } from '../views/words/words.js';
import { wrongFileKindReason } from '../preset/foreign/file-kind.js';
import { readPaxosConf } from '../preset/foreign/paxos-conf.js';
import { fileAndLine, formatMistakes } from '../preset/shapes/problem.js';
import { readSmallFile } from '../preset/foreign/user-text.js';
import { standalonePreset } from './started-by-people.js';

export type MulticastOptions = {
  /** Maximum number of acceptors. The file does not contain this number. */
  readonly acceptorsMax: number;
  /**
   * The network interface, if an option sets it. Null means the interface in the file, or loopback if the file names
   * none.
   */
  readonly interface: string | null;
  /**
   * The multicast time to live (TTL), if an option sets it. If null, the TTL is 0 on the loopback interface and 1 on
   * any other interface.
   */
  readonly timeToLive: number | null;
};

type PaxosConfLoadResult =
  | {
      readonly ok: true;
      readonly configuration: ClusterLayout & { readonly multicast: MulticastSettings };
      /** One sentence about each ignored line of the file. */
      readonly warnings: readonly string[];
    }
  | { readonly ok: false; readonly reason: string };

const loopbackAddress = '127.0.0.1';

/** Number of nodes that the university course's scripts start for each role. Users may start more or fewer. */
const defaultNodeCounts = { clients: 2, proposers: 2, learners: 2 };

/** Settings of the broadcast's log. The snapshot interval is so long that no snapshot is ever taken. */
const broadcastLogSettings = { window: 64, batchMax: 256, snapshotEvery: 1_000_000_000 };

export async function loadPaxosConf(file: string, wishes: MulticastOptions): Promise<PaxosConfLoadResult> {
  const text = readSmallFile(file);
  if (!text.ok) return text;
  const other = wrongFileKindReason('groups', file, text.text);
  if (other !== null) return { ok: false, reason: other };
  const read = readPaxosConf(text.text);
  if (!read.ok) return { ok: false, reason: formatMistakes(file, read.mistakes) };
  const { conf } = read;
  const address = wishes.interface ?? conf.interface ?? loopbackAddress;
  const timeToLive = wishes.timeToLive ?? (isLoopback(address) ? 0 : 1);
  const { acceptorsMax } = wishes;
  const acceptors = groupNodesOf('acceptors', acceptorsMax);
  const configuration = {
    clients: groupNodesOf('clients', defaultNodeCounts.clients),
    proposers: groupNodesOf('proposers', defaultNodeCounts.proposers),
    acceptors,
    learners: groupNodesOf('learners', defaultNodeCounts.learners),
    log: logSettingsOf(acceptors, acceptorsMax),
    multicast: { groups: conf.groups, interface: address, timeToLive, acceptorsMax },
  };
  const warnings = conf.ignoredLines.map(({ lineNumber, reason }) => `${fileAndLine(file, lineNumber)}: ${reason}`);
  return { ok: true, configuration, warnings };
}

const logSettingsOf = (members: readonly NodeId[], acceptorsMax: number): LogSettings => ({
  members,
  joiners: [],
  quorums: majorityQuorums(acceptorsMax),
  app: 'chat' as const,
  ...broadcastLogSettings,
  skipSlot: null,
});

const isLoopback = (address: string): boolean => address.startsWith('127.');

const groupNodesOf = (group: GroupName, count: number): readonly NodeId[] =>
  Array.from({ length: count }, (_, index) => nodeInGroup(group, index + 1));

/**
 * Returns the preset of an atomic broadcast whose nodes are started by hand. Every dashboard of the broadcast uses the
 * same preset.
 */
export function presetOfPaxosConf(file: string, configuration: ClusterLayout, seed: number): Preset {
  return standalonePreset(
    {
      name: file,
      title: `a Paxos cluster with ${formatQuantity(configuration.acceptors.length, 'acceptor')}, started by hand`,
      teaches: 'you start each client, proposer, acceptor and learner in its own terminal',
      configuration,
      ports: [],
      storage: 'memory',
      seed,
    },
    'learned',
  );
}
