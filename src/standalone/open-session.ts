/** Opens the session of a dashboard for the cluster that a configuration file describes. */
import { attachAsOwner, attachWithKey } from '../cluster/attached-session.js';
import { createRemoteAccess, readKeyFile, type RemoteAccess } from './hosts/hosts.js';
import { type StandaloneSession, startStandaloneSession } from './standalone-session.js';
import { broadcastClusterId } from './standalone-broadcast-node.js';
import { replicaAddresses, standaloneClusterId } from './standalone-node.js';
import type { AppName } from '../paxos/settings/app.js';
import { standaloneClusterPreset } from './cluster-file.js';
import { loadPaxosConf, presetOfPaxosConf } from './multicast-file.js';
import { isPaxosConf } from '../preset/foreign/paxos-conf.js';
import { readSmallFile } from '../preset/foreign/user-text.js';
import type { Preset } from '../schema/preset.js';
import type { Session } from '../schema/session.js';
import { discoveryRecordOf, tlsClientOptions } from '../schema/dashboard-notice.js';
import { keyNotNeededText, loadClusterFile } from './cluster-key.js';

export type AttachStandaloneOptions = {
  readonly config: string;
  /** The key file, if the replicas run on several hosts. */
  readonly key?: string;
  /** The TCP port at which this dashboard receives reports from nodes on other hosts. */
  readonly port?: number;
  readonly f?: number;
  readonly app?: AppName;
  /** Number of acceptors, for an atomic broadcast. */
  readonly acceptors: number;
};

export type DashboardContext = {
  readonly guardPath: string;
  readonly programVersion: string;
  readonly seed: number;
  /** Prints one sentence for the user. */
  readonly note: (sentence: string) => void;
};

type OpenSessionResult =
  | { readonly ok: true; readonly session: Session; readonly standaloneSession: StandaloneSession | null }
  | { readonly ok: false; readonly reason: string };

/**
 * Opens a session. The first dashboard starts a hub that collects the reports of the nodes. Later dashboards attach to
 * this hub.
 */
export async function openSession(
  byHand: AttachStandaloneOptions,
  context: DashboardContext,
): Promise<OpenSessionResult> {
  const found = await loadCluster(byHand, context);
  if (!found.ok) return found;
  const { preset, cluster, remoteAccess = null } = found;
  const { guardPath, programVersion, note } = context;
  const hand = { cluster, guardPath, programVersion, remoteAccess };
  const joined = remoteAccess === null ? null : await attachToRemoteDashboard(remoteAccess, cluster, note);
  if (joined !== null) return { ok: true, session: joined, standaloneSession: null };
  const started = await startStandaloneSession(preset, hand);
  if (started.ok) return { ...started, standaloneSession: started.session };
  if ('reason' in started) return started;
  const { url, pid } = started.otherDashboard;
  const attachment = await attachAsOwner(url);
  if (attachment.ok) {
    note(`another dashboard (process ${pid}) already watches this cluster; yours will show the same data`);
    return { ...attachment, standaloneSession: null };
  }
  // If nobody listens, the other dashboard has exited or is exiting, so we can start our own session.
  if (attachment.isNobodyListening !== true) {
    return {
      ok: false,
      reason:
        `cannot connect to the dashboard that already watches this cluster (process ${pid}): ${attachment.reason}. ` +
        'Close that dashboard and try again',
    };
  }
  const again = await startStandaloneSession(preset, hand, pid);
  if (again.ok) return { ...again, standaloneSession: again.session };
  const reason =
    'reason' in again
      ? again.reason
      : `another dashboard (process ${again.otherDashboard.pid}) was starting at the same time. Try again`;
  return { ok: false, reason };
}

/** Attaches to a dashboard on another host that already watches this cluster. Returns null if none can be reached. */
async function attachToRemoteDashboard(
  { key, watcher }: RemoteAccess,
  cluster: string,
  note: DashboardContext['note'],
): Promise<Session | null> {
  const notice = await watcher();
  if (notice?.address === undefined) return null;
  const url = new URL(discoveryRecordOf(notice, notice.address).url);
  const attachment = await attachWithKey(url, tlsClientOptions(cluster, key));
  if (!attachment.ok) return null;
  note(`another dashboard (on ${notice.address}) already watches this cluster; yours will show the same data`);
  return attachment.session;
}

type LoadClusterResult =
  | {
      readonly ok: true;
      readonly preset: Preset;
      readonly cluster: string;
      readonly remoteAccess?: RemoteAccess | null;
    }
  | { readonly ok: false; readonly reason: string };

/** Loads the configuration file. Its content determines the kind of cluster: replicated log or atomic broadcast. */
async function loadCluster(
  byHand: AttachStandaloneOptions,
  { seed, note }: DashboardContext,
): Promise<LoadClusterResult> {
  const { config, key: keyFile, port = 0, f: toleratedFailures = null, app = null, acceptors } = byHand;
  const text = readSmallFile(config);
  if (text.ok && isPaxosConf(text.text)) {
    if (keyFile !== undefined) {
      const reason = `--key ${keyFile}: the nodes of ${config} use multicast, which needs no key; leave out --key`;
      return { ok: false, reason };
    }
    const loaded = await loadPaxosConf(config, { acceptorsMax: acceptors, interface: null, timeToLive: null });
    if (!loaded.ok) return loaded;
    for (const warning of loaded.warnings) note(warning);
    const { configuration } = loaded;
    const preset = presetOfPaxosConf(config, configuration, seed);
    return { ok: true, preset, cluster: broadcastClusterId(configuration.multicast) };
  }
  const read = keyFile === undefined ? null : readKeyFile(keyFile);
  if (read?.ok === false) return read;
  const loaded = await loadClusterFile(config, { toleratedFailures, app, skipSlot: null }, true);
  if (!loaded.ok) return loaded;
  const { logSettings, ports, hosts } = loaded.cluster;
  const found = {
    preset: standaloneClusterPreset(config, loaded.cluster, seed),
    cluster: standaloneClusterId(logSettings, ports, hosts),
  };
  if (hosts === null && read !== null) return { ok: false, reason: keyNotNeededText(keyFile, config) };
  if (hosts === null) return { ok: true, ...found };
  if (read === null) {
    note(
      `the dashboard shows only the nodes on this host. To connect to the other hosts in ${config}, ` +
        'it needs the key file that the replicas use: add --key FILE',
    );
    return { ok: true, ...found };
  }
  const replicas = replicaAddresses(ports, hosts);
  const remoteAccess = await createRemoteAccess({ cluster: found.cluster, key: read.key, port, replicas }, note);
  return { ok: true, ...found, remoteAccess };
}
