/**
 * The library's own client node, for replicas that were started by hand.
 *
 * The app is part of a cluster's id, so replicas refuse a client that expects another app. If the caller names none and
 * no replica runs on this host yet, we begin with the default app, and start over once a replica here runs another.
 */
import {
  awaitRunningApp,
  clientNodeOptions,
  findRunningApp,
  type LoadedCluster,
  startStandaloneNode,
} from '../standalone/standalone.js';
import type { AppName } from '../paxos/settings/app.js';
import type { TraceRecord } from '../schema/trace.js';
import { drawSeed } from '../system/seed.js';

export type ConnectionListener = {
  onRecord(record: TraceRecord): void;
  /** Called when the cluster can no longer be reached. */
  onLost(reason: string): void;
};

export type OwnLogClient = {
  /** Resolves once the app of the replicas is known. */
  readonly app: Promise<AppName>;
  propose(operation: string, requestId: string): void;
  close(): Promise<void>;
};

export async function startLogClient(
  cluster: LoadedCluster,
  isAppGiven: boolean,
  { onRecord, onLost }: ConnectionListener,
): Promise<OwnLogClient> {
  const { logSettings, ports, multiHostSettings } = cluster;
  /** What was proposed while the app is only a guess; null once it is known. */
  let unconfirmed: { readonly operation: string; readonly requestId: string }[] | null = [];
  const { promise: app, resolve: resolveApp } = Promise.withResolvers<AppName>();
  const start = (appName: AppName) =>
    startStandaloneNode({
      ...clientNodeOptions({ ...cluster, logSettings: { ...logSettings, app: appName } }),
      seed: drawSeed(),
      rules: [],
      note: () => {},
      report(record) {
        // Only a replica with the same app gets a message through.
        if (record.kind === 'step' && record.input.type === 'message') settle(appName);
        onRecord(record);
      },
      fail: (failure) => onLost(failure.message),
    });
  let node = start(logSettings.app);
  const send = (operation: string, requestId: string): void =>
    void node.then(
      (started) => started.propose(operation, null, requestId),
      (error: Error) => onLost(error.message),
    );

  function settle(found: AppName | null): void {
    if (found === null || unconfirmed === null) return;
    const refused = found === logSettings.app ? null : unconfirmed;
    unconfirmed = null;
    stopLooking();
    if (refused !== null) node = node.then((guess) => guess.close()).then(() => start(found));
    for (const { operation, requestId } of refused ?? []) send(operation, requestId);
    resolveApp(found);
  }
  const places = { ports, hosts: multiHostSettings?.hosts };
  const stopLooking = awaitRunningApp(places, settle);
  settle(isAppGiven ? logSettings.app : findRunningApp(places));
  await node.catch((error: unknown) => {
    stopLooking();
    throw error;
  });

  return {
    app,
    propose(operation, requestId) {
      unconfirmed?.push({ operation, requestId });
      send(operation, requestId);
    },
    async close() {
      stopLooking();
      await (await node).close();
    },
  };
}
