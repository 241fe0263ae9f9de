/** Loads the configuration file of a cluster. If the nodes run on several hosts, also loads the key that they share. */
import { withRunningApp } from './local-app.js';
import type { StandaloneNodeOptions } from './standalone-node.js';
import type { AppName } from '../paxos/settings/app.js';
import { loadStandaloneCluster, type StandaloneClusterOptions } from './cluster-file.js';
import { readKeyFile } from './hosts/hosts.js';

/** The cluster that a configuration file describes, and the settings with which its nodes reach other hosts. */
export type LoadedCluster = Required<Pick<StandaloneNodeOptions, 'logSettings' | 'ports' | 'multiHostSettings'>>;

/**
 * Options of a node that reads a configuration file. If `app` is null, the node uses the app of the replicas running on
 * this host, or `chat` if none is running.
 */
export type ClusterFileOptions = Omit<StandaloneClusterOptions, 'allowsRemoteHosts' | 'app'> & {
  readonly app: AppName | null;
};

export async function loadClusterWithKey(
  config: string,
  { app, ...options }: ClusterFileOptions,
  keyFile: string | undefined,
): Promise<{ readonly ok: true; readonly cluster: LoadedCluster } | { readonly ok: false; readonly reason: string }> {
  const read = keyFile === undefined ? null : readKeyFile(keyFile);
  if (read?.ok === false) return read;
  const loaded = await loadClusterFile(config, { ...options, app }, read !== null);
  if (!loaded.ok) return loaded;
  const { logSettings, ports, hosts } = loaded.cluster;
  if (read !== null && hosts === null) {
    return { ok: false, reason: keyNotNeededText(keyFile, config) };
  }
  return {
    ok: true,
    cluster: {
      logSettings,
      ports,
      multiHostSettings: read === null || hosts === null ? null : { hosts, key: read.key },
    },
  };
}

export async function loadClusterFile(
  config: string,
  { app, ...options }: ClusterFileOptions,
  allowsRemoteHosts: boolean,
) {
  const loaded = await loadStandaloneCluster(config, { ...options, app: app ?? 'chat', allowsRemoteHosts });
  return loaded.ok && app === null ? { ...loaded, cluster: withRunningApp(loaded.cluster) } : loaded;
}

export const keyNotNeededText = (keyFile: string | undefined, config: string): string =>
  `--key ${keyFile}: a key is only for clusters on several hosts, but all replicas in ${config} run on this host. ` +
  'Leave out --key';
