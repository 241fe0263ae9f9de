/**
 * Nodes that users start by hand, each in a terminal of its own and without a supervisor, and the dashboard that finds
 * these nodes. The commands `replica`, `client`, `attach --config`, `hosts`, `course` and `node` use this feature, and
 * so does the library.
 *
 * Read cluster-file.ts (the configuration) first, then standalone-node.ts (a node), standalone-worker.ts and
 * dashboard-reporting.ts (its reports). multicast-file.ts and standalone-broadcast-node.ts are the first two for an
 * atomic broadcast. The dashboard's side is in open-session.ts, standalone-session.ts and standalone-control.ts.
 */
import type { AttachStandaloneOptions, DashboardContext } from './open-session.js';

// Replicas and clients of a replicated log.
export { type LoadedCluster, loadClusterWithKey } from './cluster-key.js';
export { recordRunningApp } from './local-app.js';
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
