/**
 * Lets clients and dashboards find out which app the replicas on the same host run. Each running replica writes the
 * name of its app to a small file, in the folder of the discovery files. If there is no such file, the default app is
 * used.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LogSettings } from '../paxos/settings/log-settings.js';
import { type AppName, allAppNames } from '../paxos/settings/app.js';
import { isProcessAlive, discoveryFolders, prepareDiscoveryFolder } from '../schema/discovery-file.js';

type ReplicaAddresses = {
  readonly ports: readonly { readonly port: number }[];
  readonly hosts?: readonly string[] | null | undefined;
};

/**
 * Returns the file name prefix for a cluster's app files. Processes with the same replica addresses get the same
 * prefix, even if their other options differ.
 */
function appFilePrefix({ ports, hosts = null }: ReplicaAddresses): string {
  const places = ports.map(({ port }, index) => `${hosts?.[index] ?? ''}:${port}`).join(',');
  return `replicas-${createHash('sha256').update(places).digest('hex').slice(0, 16)}-`;
}

const isStaleAppFile = (name: string, stem: string): boolean => !isProcessAlive(Number(name.slice(stem.length)));

/**
 * Writes the name of this replica's state machine (`app`) to a file, for clients and dashboards to look up. Returns a
 * function that removes the file. A failed write is ignored, since the replica can run without the file.
 */
export function recordRunningApp(places: ReplicaAddresses, app: AppName): () => void {
  try {
    prepareDiscoveryFolder();
    const stem = appFilePrefix(places);
    const [folder] = discoveryFolders();
    for (const name of readdirSync(folder)) {
      if (name.startsWith(stem) && isStaleAppFile(name, stem)) rmSync(join(folder, name), { force: true });
    }
    const path = join(folder, `${stem}${process.pid}`);
    writeFileSync(path, `${app}\n`, { mode: 0o600 });
    return () => rmSync(path, { force: true });
  } catch {
    return () => {};
  }
}

/** Returns a copy of `cluster` whose `app` is the one that this host's replicas run, if any are running. */
export function withRunningApp<Cluster extends ReplicaAddresses & { readonly logSettings: LogSettings }>(
  cluster: Cluster,
): Cluster {
  const app = findRunningApp(cluster) ?? cluster.logSettings.app;
  return { ...cluster, logSettings: { ...cluster.logSettings, app } };
}

const lookIntervalMs = 100;

/** Calls `onFound` once, as soon as a replica runs on this host. Returns a function that ends the wait. */
export function awaitRunningApp(places: ReplicaAddresses, onFound: (app: AppName) => void): () => void {
  const looking = setInterval(() => {
    const app = findRunningApp(places);
    if (app === null) return;
    clearInterval(looking);
    onFound(app);
  }, lookIntervalMs).unref();
  return () => clearInterval(looking);
}

export function findRunningApp(places: ReplicaAddresses): AppName | null {
  const stem = appFilePrefix(places);
  const texts = discoveryFolders().flatMap((folder) => readAppFiles(folder, stem));
  return allAppNames.find((app) => texts.includes(app)) ?? null;
}

function readAppFiles(folder: string, stem: string): readonly string[] {
  try {
    const running = readdirSync(folder).filter((name) => name.startsWith(stem) && !isStaleAppFile(name, stem));
    return running.map((name) => readFileSync(join(folder, name), 'utf8').trim());
  } catch {
    return []; // There is no such folder, or the replica has exited meanwhile.
  }
}
