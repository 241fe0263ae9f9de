/**
 * Nodes that users start by hand, each in its own terminal and without a supervisor, and the dashboard that finds these
 * nodes. The library and the commands `replica`, `client`, `attach --config`, `hosts`, `course` and `node` use this
 * feature.
 *
 * Read the files in this order:
 * - The configuration: cluster-file.ts for a replicated log, multicast-file.ts for an atomic broadcast.
 * - A node: standalone-node.ts for a replicated log, standalone-broadcast-node.ts for an atomic broadcast.
 * - How a node reports to the dashboard: standalone-worker.ts and dashboard-reporting.ts.
 * - The dashboard's side: open-session.ts, standalone-session.ts and standalone-control.ts.
 */
import type { AttachStandaloneOptions, DashboardContext } from './open-session.js';

// Exports for a replicated log: loading the cluster's file and secret key, and starting replicas and clients.
export { loadStandaloneCluster } from './cluster-file.js';
export { type LoadedCluster, loadClusterWithKey } from './cluster-key.js';
export { awaitRunningApp, findRunningApp, recordRunningApp } from './local-app.js';
export {
  clientNodeOptions,
  standaloneLayout,
  type StandaloneNode,
  type StandaloneNodeOptions,
  startStandaloneNode,
} from './standalone-node.js';

// Nodes of an atomic broadcast.
export { loadPaxosConf, presetOfPaxosConf } from './multicast-file.js';
export {
  broadcastClusterId,
  type StandaloneBroadcastNode,
  startStandaloneBroadcastNode,
} from './standalone-broadcast-node.js';

// The dashboard.
export type { AttachStandaloneOptions };

/** Opens a dashboard's session. Its code is loaded on demand, since a node needs no WebSocket or TLS server. */
export async function openDashboardSession(cluster: AttachStandaloneOptions, context: DashboardContext) {
  const { openSession } = await import('./open-session.js');
  return openSession(cluster, context);
}
