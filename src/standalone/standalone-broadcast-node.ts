/**
 * Runs one hand-started node of an atomic broadcast: one role in one process, without a supervisor. The node keeps
 * nothing on disk. So after a restart it gets a new disk id and counts as a new node.
 */
import { createHash } from 'node:crypto';
import { groupNames, groupOf, type MulticastSettings } from '../paxos/settings/groups.js';
import type { ClusterLayout } from '../paxos/layout.js';
import { nextIncarnation } from '../schema/discovery-file.js';
import { firstDecree } from '../schema/preset.js';
import { openMulticastSocket } from '../node/network/multicast-socket.js';
import { createMemoryStorage } from '../node/storage/storage.js';
import { createStandaloneWorker, type StandaloneOptions } from './standalone-worker.js';

export type BroadcastNodeOptions = StandaloneOptions & {
  readonly configuration: ClusterLayout & { readonly multicast: MulticastSettings };
  /** The cluster id: 16 hexadecimal digits, the same on every node. */
  readonly cluster: string;
  /** Backpressure: while this returns false, incoming datagrams are dropped, as if the socket's buffer were full. */
  readonly acceptsDatagrams: () => boolean;
};

export type StandaloneBroadcastNode = {
  /**
   * Submits values as a client. Each value is a byte string without newlines: one character (U+0000 to U+00FF) per
   * byte. `requestId` identifies the values in the records.
   */
  submitValues(values: readonly string[], requestId?: string): void;
  /** Stops the node at once. Resolves when the dashboard has received everything. */
  close(): Promise<void>;
};

/**
 * Returns the cluster id: 16 hexadecimal digits that must be the same on every node.
 *
 * The id is a hash of `runName` if one is given, or else of the multicast addresses and ports. Nodes behind a relay
 * (course/relay-main.ts) must pass `runName`, because each of them sees different addresses.
 */
export function broadcastClusterId({ groups }: MulticastSettings, runName: string | null = null): string {
  const addresses = groupNames.map((name) => `${name} ${groups[name].address} ${groups[name].port}`);
  const text = runName === null ? addresses.join(';') : `run ${runName}`;
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/** Starts a node. Rejects with a one-sentence WorkerFailure if the multicast socket cannot be opened. */
export async function startStandaloneBroadcastNode(start: BroadcastNodeOptions): Promise<StandaloneBroadcastNode> {
  const { node, configuration, cluster, seed, rules, note } = start;
  const { multicast } = configuration;
  const group = groupOf(node);
  if (group === null) throw new Error(`node ${node} is not a client, proposer, acceptor or learner`);
  const udp = await openMulticastSocket({ group: multicast.groups[group], multicast, note });
  const incarnation = nextIncarnation(cluster, node);
  const { worker, dashboardReporting } = createStandaloneWorker({
    ...start,
    incarnation,
    udp,
    storage: createMemoryStorage(),
    chatFile: null,
  });
  // If a dashboard is already open, connect to it first, so that it receives this node's start record.
  await dashboardReporting.initialDashboardSearch;
  dashboardReporting.markStarted();
  udp.listen((datagram) => {
    if (start.acceptsDatagrams()) worker.receiver.receive(datagram);
  });
  worker.handleFrame({ type: 'faults', settings: { seed, rules, groups: [] } });
  worker.handleFrame({ type: 'peers', peers: [], decree: firstDecree, seated: true });
  return {
    submitValues(values, requestId) {
      const value = values.join('\n'); // Safe, since no value contains a newline.
      const marked = requestId === undefined ? {} : { requestId };
      if (values.length > 0)
        worker.handleFrame({ type: 'propose', decree: firstDecree, value, proposer: null, ...marked });
    },
    close() {
      worker.close();
      udp.close();
      return dashboardReporting.close();
    },
  };
}
