/** paxos-tui attach --config FILE: opens a dashboard for replicas and clients that users started in terminals. */
import { randomInt } from 'node:crypto';
import { attachSession, attachWithKey } from '../../cluster/attached-session.js';
import { type RemoteAccess, type StandaloneSession, startStandaloneSession } from '../../by-hand/standalone-session.js';
import { announceDashboard, findWatchingDashboard } from '../../by-hand/remote-dashboards.js';
import { clusterIdOfGroups } from '../../by-hand/standalone-broadcast-node.js';
import { standaloneClusterId } from '../../by-hand/standalone-node.js';
import { resolveHosts } from '../../hosts/host-addresses.js';
import type { AppName } from '../../paxos/settings/app.js';
import { standaloneClusterPreset } from '../../by-hand/cluster-file.js';
import { loadPaxosConf, presetOfPaxosConf } from '../../by-hand/multicast-file.js';
import { isPaxosConf } from '../../preset/foreign/paxos-conf.js';
import { readSmallFile } from '../../preset/foreign/user-text.js';
import type { Preset } from '../../schema/preset.js';
import type { Session } from '../../schema/session.js';
import { tlsClientOptions, discoveryRecordOf } from '../../schema/dashboard-notice.js';
import { isHeadless } from '../basics/output-mode.js';
import type { Installation } from '../basics/installation.js';
import { exitCodeWithRecording, whyNotWritable } from '../output/record-file.js';
import type { RunOptions } from '../basics/run-options.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { loadClusterFile, keyNotNeededText, readKeyFile } from '../../by-hand/cluster-key.js';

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

type OpenSessionResult =
  | { readonly ok: true; readonly session: Session; readonly standaloneSession: StandaloneSession | null }
  | { readonly ok: false; readonly reason: string };

/** Opens the dashboard. Resolves to the exit code. */
export async function attachToStandaloneCluster(
  byHand: AttachStandaloneOptions,
  options: RunOptions,
  installation: Installation,
): Promise<number> {
  const headless = isHeadless(options);
  const problem = whyNotWritable('--record', options.record);
  if (problem !== null) return exitWithUsageError(problem);
  const opened = await openSession(byHand, options, installation);
  if (!opened.ok) return exitWithUsageError(opened.reason);
  const { session, standaloneSession } = opened;
  if (options.record !== undefined) {
    if (standaloneSession !== null) standaloneSession.keepTrace(options.record);
    else {
      await session.close();
      return exitWithUsageError(
        '--record: another dashboard already watches this cluster, and only the first dashboard can record',
      );
    }
  }
  if (headless) {
    const { followSession } = await import('../run/attach.js');
    const code = await followSession(session, options, { isTeardown: () => false, isCutShort: false });
    return exitCodeWithRecording(standaloneSession?.recordingProblem() ?? null, code);
  }
  const { showSession } = await import('../dashboard/dashboard.js');
  const code = await showSession(session, options, installation);
  await session.close();
  return exitCodeWithRecording(standaloneSession?.recordingProblem() ?? null, code);
}

/**
 * Opens a session. The first dashboard starts a hub that collects the reports of the nodes. Later dashboards attach to
 * this hub.
 */
async function openSession(
  byHand: AttachStandaloneOptions,
  options: RunOptions,
  installation: Installation,
): Promise<OpenSessionResult> {
  const found = await loadCluster(byHand, options);
  if (!found.ok) return found;
  const { preset, cluster, remoteAccess = null } = found;
  const { guardPath, version: programVersion } = installation;
  const hand = { cluster, guardPath, programVersion, remoteAccess };
  const joined = remoteAccess === null ? null : await attachToRemoteDashboard(remoteAccess, cluster);
  if (joined !== null) return { ok: true, session: joined, standaloneSession: null };
  const started = await startStandaloneSession(preset, hand);
  if (started.ok) return { ...started, standaloneSession: started.session };
  if ('reason' in started) return started;
  const { url, pid } = started.otherDashboard;
  const attachment = await attachSession(url);
  if (attachment.ok) {
    printNotice(`another dashboard (process ${pid}) already watches this cluster; yours will show the same data`);
    return { ...attachment, standaloneSession: null };
  }
  // If the other dashboard no longer listens, it has exited or is exiting, and we take its place below. Any other
  // failure to connect is an error.
  if (!/^no cluster listens/.test(attachment.reason)) {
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
async function attachToRemoteDashboard({ key, watcher }: RemoteAccess, cluster: string): Promise<Session | null> {
  const notice = await watcher();
  if (notice?.address === undefined) return null;
  const url = new URL(discoveryRecordOf(notice, notice.address).url);
  const attachment = await attachWithKey(url, tlsClientOptions(cluster, key));
  if (!attachment.ok) return null;
  printNotice(`another dashboard (on ${notice.address}) already watches this cluster; yours will show the same data`);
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
async function loadCluster(byHand: AttachStandaloneOptions, options: RunOptions): Promise<LoadClusterResult> {
  const { config, key: keyFile, port = 0, f: toleratedFailures = null, app = null, acceptors } = byHand;
  const seed = options.seed === undefined ? randomInt(2 ** 32) : Number(options.seed);
  const text = await readSmallFile(config);
  if (text.ok && isPaxosConf(text.text)) {
    if (keyFile !== undefined) {
      const reason = `--key ${keyFile}: the nodes of ${config} use multicast, which needs no key; leave out --key`;
      return { ok: false, reason };
    }
    const loaded = await loadPaxosConf(config, { acceptorsMax: acceptors, interface: null, timeToLive: null });
    if (!loaded.ok) return loaded;
    for (const note of loaded.warnings) printNotice(note);
    const { configuration } = loaded;
    const preset = presetOfPaxosConf(config, configuration, seed);
    return { ok: true, preset, cluster: clusterIdOfGroups(configuration.multicast) };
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
    printNotice(
      `${config} lists several hosts, but the dashboard shows only the nodes on this host; ` +
        'to see all nodes, add --key with the key file that the replicas use',
    );
    return { ok: true, ...found };
  }
  const { key } = read;
  const named = ports.map((replica, index) => ({ host: hosts[index] ?? '', port: replica.port }));
  const { hosts: places } = await resolveHosts(named, printNotice);
  const remoteAccess: RemoteAccess = {
    ...{ key, port },
    watcher: () => findWatchingDashboard({ hosts: places, key }, found.cluster),
    announce: (notice, note) => announceDashboard({ hosts: places, key, notice, note }),
  };
  return { ok: true, ...found, remoteAccess };
}
