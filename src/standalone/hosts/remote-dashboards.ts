/**
 * Connects the nodes of a cluster on several hosts to a dashboard. The dashboard regularly sends its address to the
 * replicas, and the replicas forward the address to their clients.
 */
import {
  type DashboardNotice,
  decodeNotice,
  discoveryRecordOf,
  encodeNotice,
  noticeIntervalMs,
  noticeLifetimeMs,
  tlsClientOptions,
  type TlsClientOptions,
} from '../../schema/dashboard-notice.js';
import { openSealedSocket, type SealedSocket } from './sealed-socket.js';
import type { DiscoveryRecord } from '../../schema/discovery-file.js';
import type { ReceivedDatagram } from '../../node/network/udp.js';
import { type HostPort, resolveHosts } from './host-addresses.js';

/** The link between a dashboard and the nodes on other hosts. */
export type RemoteAccess = {
  readonly key: Buffer;
  /** The TCP port for nodes on other hosts. 0 lets the system choose one. */
  readonly port: number;
  /** Asks the replicas which dashboard is already watching the cluster. Returns null if no answer comes in time. */
  watcher(): Promise<DashboardNotice | null>;
  /** Informs the replicas about this dashboard until the session is closed. */
  announce(notice: DashboardNotice, note: (sentence: string) => void): Promise<{ close(): void }>;
};

/** Resolves the replicas' host names, and returns what a dashboard needs to reach nodes on other hosts. */
export async function createRemoteAccess(
  { cluster, key, port, replicas }: RemoteAccessOptions,
  note: (sentence: string) => void,
): Promise<RemoteAccess> {
  const { hosts } = await resolveHosts(replicas, note);
  return {
    key,
    port,
    watcher: () => findWatchingDashboard({ hosts, key }, cluster),
    announce: (notice, noteOfSession) => announceDashboard({ hosts, key, notice, note: noteOfSession }),
  };
}

type RemoteAccessOptions = Pick<RemoteAccess, 'key' | 'port'> & {
  readonly cluster: string;
  readonly replicas: readonly HostPort[];
};

type ReplicaHosts = {
  /** The addresses of the replicas, as in the file. */
  readonly hosts: readonly HostPort[];
  readonly key: Buffer;
};

type DashboardAnnouncement = ReplicaHosts & {
  readonly notice: DashboardNotice;
  /** Prints one sentence for the user of the dashboard. */
  readonly note: (sentence: string) => void;
};

async function announceDashboard(options: DashboardAnnouncement): Promise<{ close(): void }> {
  const { hosts, key, notice, note } = options;
  const refused = new Set<string>();
  let hasRival = false;
  const socket = await openSealedSocket({
    key,
    hosts,
    ownIndex: null,
    ownPort: 0,
    onNotice(bytes) {
      const other = decodeNotice(bytes, notice.cluster);
      if (other === null || hasRival || other.startedAtMs >= notice.startedAtMs) return;
      hasRival = true;
      note(`another dashboard (on ${other.address}) was started first, so the nodes send their events there`);
    },
  });
  socket.listen(({ refusal, sender }) => {
    if (refused.has(sender.address)) return;
    if (refusal !== 'other key' && refusal !== 'other version') return;
    refused.add(sender.address);
    note(
      refusal === 'other key'
        ? `${sender.address} uses a different key: start all nodes and dashboards with the same --key`
        : `${sender.address} runs a different paxos-tui version: use the same version for all nodes and dashboards`,
    );
  });
  const bytes = encodeNotice(notice);
  const tell = (): void => {
    for (const place of hosts.keys()) socket.notify(bytes, place);
  };
  tell();
  const timer = setInterval(tell, noticeIntervalMs);
  return {
    close() {
      clearInterval(timer);
      socket.close();
    },
  };
}

/**
 * How often we ask the replicas whether the cluster has a dashboard. Asking once is not enough. The first request only
 * starts the authentication handshake (see message-authentication.ts), and later requests may be lost.
 */
const queryIntervalMs = 300;
const queryTimeoutMs = 1_600;

/** Asks the replicas whether the cluster already has a dashboard. Returns null if no answer comes in time. */
async function findWatchingDashboard({ hosts, key }: ReplicaHosts, cluster: string): Promise<DashboardNotice | null> {
  const { promise: heard, resolve: hear } = Promise.withResolvers<DashboardNotice | null>();
  const socket = await openSealedSocket({
    key,
    hosts,
    ownIndex: null,
    ownPort: 0,
    onNotice(bytes) {
      const notice = decodeNotice(bytes, cluster);
      if (notice !== null) hear(notice);
    },
  });
  const ask = (): void => {
    for (const place of hosts.keys()) socket.notify(new Uint8Array(), place);
  };
  ask();
  const asking = setInterval(ask, queryIntervalMs);
  const patience = setTimeout(() => hear(null), queryTimeoutMs);
  const notice = await heard;
  clearInterval(asking);
  clearTimeout(patience);
  socket.close();
  return notice;
}

// Tracks which dashboard this node reports to, based on the announcements that dashboards send. A replica also forwards
// these announcements to its clients.

export class RemoteDashboards {
  /** TLS options for connections to the dashboard. */
  readonly tlsOptions: TlsClientOptions;
  #discoveryRecord: DiscoveryRecord | null = null;
  #heardAtMs = 0;

  constructor(
    private readonly cluster: string,
    key: Buffer,
  ) {
    this.tlsOptions = tlsClientOptions(cluster, key);
  }

  /**
   * Returns the dashboard to which this node reports, or null if that dashboard has stopped sending notices. While a
   * dashboard is active, the node ignores all other dashboards.
   */
  findActiveDashboard(): DiscoveryRecord | null {
    return performance.now() - this.#heardAtMs < noticeLifetimeMs ? this.#discoveryRecord : null;
  }

  handleNotice(
    bytes: Uint8Array,
    sender: ReceivedDatagram['sender'],
    forwarding: { readonly socket: SealedSocket; readonly senderIndex: number },
  ) {
    const notice = decodeNotice(bytes, this.cluster);
    if (notice === null) return;
    const address = notice.address ?? sender.address;
    const discoveryRecord = discoveryRecordOf(notice, address);
    const known = this.findActiveDashboard();
    if (known !== null && known.url !== discoveryRecord.url) return;
    this.#discoveryRecord = discoveryRecord;
    this.#heardAtMs = performance.now();
    // Forward only notices that come straight from a dashboard. A forwarded notice has its `address` set.
    if (notice.address !== undefined) return;
    const { socket, senderIndex } = forwarding;
    const further = encodeNotice({ ...notice, address });
    for (const place of socket.unknownSenders()) if (place !== senderIndex) socket.notify(further, place);
  }
}
