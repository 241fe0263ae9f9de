/**
 * Connects a program that imports paxos-tui to a cluster. There are two cases:
 * - paxos-tui started the cluster: we send requests through one of the cluster's client nodes.
 * - The user started the nodes by hand: we run our own client node.
 */
import { existsSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  broadcastClusterId,
  loadClusterWithKey,
  loadPaxosConf,
  loadStandaloneCluster,
  startStandaloneBroadcastNode,
} from '../standalone/standalone.js';
import { attachSession, isLostRequest } from '../cluster/attached-session.js';
import { findRunningClusters } from '../cluster/run/run-folder.js';
import type { NodeId } from '../paxos/ballot.js';
import type { AppName } from '../paxos/settings/app.js';
import { bytesOfText } from '../paxos/encoding/value-bytes.js';
import type { ClusterLayout } from '../paxos/layout.js';
import { idsPerGroup, nodeInGroup } from '../paxos/settings/groups.js';
import { hasPresetExtension } from '../preset/foreign/file-kind.js';
import { readRunRecord } from '../recording/read.js';
import type { Preset } from '../schema/preset.js';
import { requestAccepted, type SessionAnswer } from '../schema/session.js';
import { formatList } from '../views/words/words.js';
import { type ConnectionListener, startLogClient } from './log-client.js';
import { PaxosError } from './paxos-error.js';
import { readPreset } from './preset.js';
import { endSessionCommand } from '../protocols/log/core/service.js';
import { createBroadcastMachine } from '../protocols/broadcast/core/service.js';
import { drawSeed } from '../system/seed.js';

export type Connection = {
  readonly configuration: ClusterLayout;
  /**
   * Sends a request. Resolves as soon as the request is admitted or refused; its result arrives later, in the trace
   * records. If the connection is lost, calls `onLost` and resolves to null.
   */
  send(text: string, requestId: string, proposer: NodeId | null): Promise<SessionAnswer | null>;
  /** Resolves to the app of the replicas once it is known, or to null if the cluster has no replicas. */
  app(): Promise<AppName | null>;
  openNextDecree(): Promise<SessionAnswer>;
  /**
   * The command to send before closing, so that the replicas can forget this client's session. Null if there is no
   * session to end, or if other programs share the session.
   */
  readonly lastCommand: string | null;
  close(): Promise<void>;
};

export type ConnectionOptions = {
  readonly config?: string | undefined;
  readonly key?: string | undefined;
  readonly app?: AppName | undefined;
};

/** Connects to a cluster. Rejects with a one-sentence PaxosError if no cluster is running. */
export async function openConnection(
  { config, key, app }: ConnectionOptions,
  presetsFolder: string,
  listener: ConnectionListener,
): Promise<Connection> {
  if (key !== undefined && config !== undefined) return openLogClient(config, key, app, listener);
  if (key !== undefined)
    throw new PaxosError('the option "key" also needs "config", the file that lists the replicas', false);
  const running = await listRunningClusters();
  if (config === undefined)
    return attachToOnly(
      running,
      'you have no running cluster. To start an example cluster, run "paxos-tui run2" in another terminal. ' +
        'For nodes that you started by hand, give their file as the option "config"',
      listener,
    );
  if (await listsOtherHosts(config))
    throw new PaxosError(
      `${config}: replicas on other hosts need the option "key", the file with their secret key`,
      false,
    );
  const described = describeCluster(config, presetsFolder);
  // A dashboard that only watches nodes started by hand has no client to lend.
  const matching = running.filter(
    ({ preset, file, isWatcher }) =>
      !isWatcher && (preset.name === config || file === realPathOf(config) || hasSameAddresses(preset, described)),
  );
  if (matching.length > 0) return attachToOnly(matching, '', listener);
  // Nobody starts the nodes of a preset by hand.
  if (existsSync(config) && !hasPresetExtension(config)) {
    if (described.configuration.multicast !== undefined) return openBroadcastClient(config, listener);
    if (described.configuration.log !== undefined) return openLogClient(config, key, app, listener);
  }
  throw new PaxosError(`${config}: this cluster is not running; start it with "paxos-tui ${config}"`, false);
}

async function listsOtherHosts(config: string): Promise<boolean> {
  const options = { toleratedFailures: null, app: 'chat', skipSlot: null, allowsRemoteHosts: true } as const;
  const loaded = await loadStandaloneCluster(config, options);
  return loaded.ok && loaded.cluster.hosts !== null;
}

function describeCluster(config: string, presetsFolder: string): Preset {
  try {
    return readPreset(config, presetsFolder, 0, {});
  } catch (error) {
    throw new PaxosError(error instanceof Error ? error.message : String(error), false, { cause: error });
  }
}

// Connecting to a cluster that paxos-tui started. Such a cluster has a control server, the hub. We connect to the hub
// as a dashboard does, and send it our requests.

/** `file` is the file from which the cluster was started, if there is one. */
type RunningCluster = {
  readonly url: string;
  readonly preset: Preset;
  readonly file: string;
  readonly isWatcher: boolean;
};

const realPathOf = (file: string): string => (existsSync(file) ? realpathSync(file) : resolve(file));

async function listRunningClusters(): Promise<readonly RunningCluster[]> {
  const found = await findRunningClusters();
  const runs = await Promise.all(found.map(async (each) => ({ ...each, run: await readRunRecord(each.tracePath) })));
  return runs.flatMap(({ url, workingFolder, run }) => {
    if (run === null) return [];
    const file = realPathOf(resolve(workingFolder, run.preset.name));
    return [{ url, preset: run.preset, file, isWatcher: run.byHand === true }];
  });
}

/**
 * Whether two presets have the same fixed ports or multicast groups. If so, they describe the same cluster, even if
 * their files have different paths.
 */
function hasSameAddresses(running: Preset, described: Preset): boolean {
  const { multicast } = described.configuration;
  if (multicast !== undefined)
    return JSON.stringify(running.configuration.multicast?.groups) === JSON.stringify(multicast.groups);
  const isFixed = described.ports.some(({ port }) => port > 0);
  return isFixed && JSON.stringify(running.ports) === JSON.stringify(described.ports);
}

async function attachToOnly(
  clusters: readonly RunningCluster[],
  noneText: string,
  { onRecord, onLost }: ConnectionListener,
): Promise<Connection> {
  const [only] = clusters;
  if (only === undefined) throw new PaxosError(noneText, false);
  const names = formatList(clusters.map(({ preset }) => preset.name));
  if (clusters.length > 1)
    throw new PaxosError(`several clusters are running (${names}). Choose one with the option "config"`, false);
  const { preset } = only;
  if (preset.trace !== undefined && preset.trace !== 'steps')
    throw new PaxosError(
      `the cluster "${preset.name}" records only some events ("trace: ${preset.trace}"), but this library needs ` +
        'all events. Restart the cluster with "--set trace=steps"',
      false,
    );
  const attached = await attachSession(only.url);
  if (!attached.ok) throw new PaxosError(attached.reason, false);
  const { session } = attached;
  // Wait for the first 'step' record in the trace. It shows that all nodes are ready; earlier requests would be
  // refused.
  const started = new Promise<void>((resolve) => {
    session.subscribe((records) => {
      for (const record of records) onRecord(record);
      if (records.some(({ kind }) => kind === 'step')) resolve();
    });
  });
  const ended = session.ended.then((reason) => {
    onLost(reason);
    return reason;
  });
  const reason = await Promise.race([started, ended]);
  if (reason !== undefined) throw new PaxosError(reason, false);
  return {
    configuration: preset.configuration,
    lastCommand: null,
    async send(value, requestId, proposer) {
      const answer = await session.request({ type: 'propose', value, proposer, client: null, requestId });
      return isLostRequest(answer) ? null : answer;
    },
    app: async () => preset.configuration.log?.app ?? null,
    openNextDecree: () => session.request({ type: 'next-decree' }),
    close: () => session.close(),
  };
}

// The code below connects to a cluster whose nodes the user started by hand. We run our own client node for that.

const noDecrees = async (): Promise<SessionAnswer> => ({
  ok: false,
  reason: 'nextDecree() works only with single-decree Paxos; this cluster moves on to the next slot by itself',
});

async function openLogClient(
  config: string,
  key: string | undefined,
  app: AppName | undefined,
  listener: ConnectionListener,
): Promise<Connection> {
  const loaded = await loadClusterWithKey(config, { toleratedFailures: null, app: app ?? null, skipSlot: null }, key);
  if (!loaded.ok) throw new PaxosError(loaded.reason, false);
  const { logSettings } = loaded.cluster;
  const client = await startLogClient(loaded.cluster, app !== undefined, listener);
  return {
    configuration: { proposers: [], acceptors: [], learners: [], clients: [], log: logSettings },
    lastCommand: endSessionCommand,
    async send(operation, requestId) {
      client.propose(operation, requestId);
      return requestAccepted;
    },
    app: () => client.app,
    openNextDecree: noDecrees,
    close: client.close,
  };
}

/**
 * The node id under which this program joins an atomic broadcast as a client. We take the highest client id, to avoid
 * the low ids that the university course's test scripts use.
 */
const clientNode = nodeInGroup('clients', idsPerGroup - 1);

async function openBroadcastClient(config: string, { onRecord }: ConnectionListener): Promise<Connection> {
  const loaded = await loadPaxosConf(config, { acceptorsMax: 3, interface: null, timeToLive: null });
  if (!loaded.ok) throw new PaxosError(loaded.reason, false);
  const { configuration } = loaded;
  const client = { value: null, proposerIndex: 0, afterMs: 0 };
  const node = await startStandaloneBroadcastNode({
    node: clientNode,
    configuration,
    cluster: broadcastClusterId(configuration.multicast),
    machine: createBroadcastMachine({ configuration, self: clientNode, client }, configuration.multicast),
    seed: drawSeed(),
    rules: [],
    report: onRecord,
    note: () => {},
    acceptsDatagrams: () => true,
  });
  return {
    configuration,
    app: async () => null,
    lastCommand: null,
    async send(value, requestId) {
      node.submitValues([bytesOfText(value)], requestId);
      return requestAccepted;
    },
    openNextDecree: noDecrees,
    close: () => node.close(),
  };
}
