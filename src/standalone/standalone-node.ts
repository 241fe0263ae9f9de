/**
 * A node that a user starts in a terminal. The node runs the same worker as in a cluster, but without a supervisor.
 * Replicas listen on the ports in the configuration file. A replica learns the address of a client from the client's
 * datagrams.
 */
import { randomBytes } from 'node:crypto';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../paxos/ballot.js';
import { layoutDigest } from '../paxos/configuration.js';
import type { ClusterLayout } from '../paxos/layout.js';
import type { Machine } from '../paxos/machine-options.js';
import { logSettingsText, type LogSettings } from '../paxos/settings/log-settings.js';
import type { PeerAddress } from '../schema/control.js';
import { decodeHeader, encodeDatagram, unknownDiskId } from '../schema/wire/datagram.js';
import { nextIncarnation } from '../schema/discovery-file.js';
import { firstDecree } from '../schema/preset.js';
import { openChatFile } from '../node/storage/chat-file.js';
import { openDisk, replaceFile } from '../node/storage/disk.js';
import { workerExitCodes, WorkerFailure } from '../node/process/exit-codes.js';
import { createMemoryStorage } from '../node/storage/storage.js';
import { type ReceivedDatagram, openUdpSocket, type UdpSocket } from '../node/network/udp.js';
import { createStandaloneWorker, type StandaloneOptions } from './standalone-worker.js';
import type { Worker } from '../node/worker.js';
import { errorReason } from '../system/system-reason.js';
import { openHostSocket, type RemoteDashboards } from './hosts/hosts.js';
import { createLogClient, stepLogClient } from '../protocols/log/core/service.js';

/** The UDP port of each replica, in the order of the replicas' ids. */
type ReplicaPorts = readonly { readonly node: NodeId; readonly port: number }[];

/** Options for a node that is started by hand. Create its state machine with the layout from `standaloneLayout`. */
export type StandaloneNodeOptions = StandaloneOptions & {
  readonly logSettings: LogSettings;
  readonly ports: ReplicaPorts;
  /** Addresses and the shared key, if the replicas run on several hosts; else null. */
  readonly multiHostSettings?: MultiHostSettings | null;
  /** The port of a client. If it is absent or 0, the system chooses a free one. */
  readonly ownPort?: number;
  /** Opens the socket. Tests can replace the real socket. */
  readonly openSocket?: () => UdpSocket;
  /** The folder of the disk; null if the storage is memory. */
  readonly diskFolder: string | null;
  /** The folder in which a replica of the chat app writes the chat to a file; null for all other nodes. */
  readonly logFolder: string | null;
  /** Called if the disk fails. The process must then print the failure and exit. */
  readonly fail: (failure: WorkerFailure) => void;
};

type MultiHostSettings = { readonly hosts: readonly string[]; readonly key: Buffer };

export type StandaloneNode = {
  /** The address on which the node listens, for display. */
  readonly listenAddress: string;
  readonly port: number;
  /** The id of the node's disk. */
  readonly diskId: string;
  readonly incarnation: number;
  /**
   * Passes an operation to this client, which sends it to `replica`. If `replica` is null, the client chooses a
   * replica. `requestId` identifies the operation in the records.
   */
  propose(operation: string, replica: NodeId | null, requestId?: string): void;
  /** Stops the node at once. Resolves when the dashboard has received everything. */
  close(): Promise<void>;
};

/**
 * Maximum number of client addresses that a replica caches. The oldest address is evicted first, and is learned again
 * from that client's next datagram.
 */
const clientAddressesMax = 512;

/**
 * Returns the part of the configuration that is the same at every node. This part lists no clients, since users start
 * and stop clients at any time.
 */
export const standaloneLayout = (log: LogSettings): ClusterLayout => ({
  proposers: [],
  acceptors: [],
  learners: [],
  clients: [],
  log,
});

/** Returns a cluster id of 16 hexadecimal digits, derived from the log settings and the replicas' addresses. */
export function standaloneClusterId(
  log: LogSettings,
  ports: ReplicaPorts,
  hosts: readonly string[] | null = null,
): string {
  const places = ports.map(({ node, port }, index) =>
    hosts === null ? `${node}:${port}` : `${node}:${hosts[index]}:${port}`,
  );
  const text = `${logSettingsText(log)};${places.join(',')}`;
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/**
 * Returns a client id that differs from the ids of all replicas. Twenty of its bits are random, so two clients hardly
 * ever have the same id.
 */
export const randomClientId = (): NodeId => (firstClientId + (randomBytes(4).readUInt32LE() >>> 12)) as NodeId;
const firstClientId = 0x10_0000;

/** Returns the options that make a node a client of this cluster. */
export function clientNodeOptions({
  logSettings,
  ports,
  multiHostSettings = null,
}: Pick<StandaloneNodeOptions, 'logSettings' | 'ports' | 'multiHostSettings'>) {
  const node = randomClientId();
  const replicas = ports.map((replica) => replica.node);
  const { app, batchMax } = logSettings;
  const client = createLogClient({ self: node, replicas, app, workload: null, startDelayMs: 0, batchMax });
  const machine: Machine = { step: (input) => stepLogClient(client, input) };
  return { node, logSettings, ports, multiHostSettings, machine, diskFolder: null, logFolder: null };
}

/** Starts a node. Rejects with a one-sentence WorkerFailure if the port or the disk cannot be opened. */
export async function startStandaloneNode(start: StandaloneNodeOptions): Promise<StandaloneNode> {
  const { logSettings, ports, multiHostSettings = null } = start;
  const cluster = standaloneClusterId(logSettings, ports, multiHostSettings?.hosts ?? null);
  let worker: Worker | null = null;
  let post: UdpSocket['send'] = () => {};
  const peers = createPeerTracker(start, cluster, {
    onPeersChanged: (known) => worker?.handleFrame({ type: 'peers', peers: known, decree: firstDecree, seated: true }),
    send: (bytes, port) => post(bytes, port),
  });
  // The port doubles as a lock on the disk, so we bind the port first. A second process for the same replica then fails
  // before it touches the disk.
  const ownIndex = ports.findIndex((replica) => replica.node === start.node);
  const between =
    multiHostSettings === null
      ? null
      : await openHostSocket({
          cluster,
          key: multiHostSettings.key,
          replicas: replicaAddresses(ports, multiHostSettings.hosts),
          ownIndex: ownIndex < 0 ? null : ownIndex,
          ownPort: start.ownPort ?? 0,
          note: start.note,
        });
  const udp =
    start.openSocket?.() ?? between?.socket ?? (await openUdpSocket({ port: ownPortOf(start), isPortRequired: true }));
  post = udp.send;
  udp.listen((datagram) => {
    if (datagram.refusal === undefined) peers.learnAddress(datagram);
    worker?.receiver.receive(datagram);
  });
  const node = createNodeWorker(start, cluster, udp, between?.remoteDashboards);
  // If a dashboard is already open, connect to it first, so that it receives this node's start record.
  await node.watched.initialDashboardSearch;
  node.watched.markStarted();
  worker = node.worker;
  worker.handleFrame({ type: 'faults', settings: { seed: start.seed, rules: start.rules, groups: [] } });
  worker.handleFrame({ type: 'peers', peers: peers.known(), decree: firstDecree, seated: true });
  const runs = worker;
  return {
    listenAddress: between?.listenAddress ?? `port ${udp.port}`,
    port: udp.port,
    diskId: node.disk,
    incarnation: node.incarnation,
    propose: (value, proposer, requestId) => {
      const marked = requestId === undefined ? {} : { requestId };
      runs.handleFrame({ type: 'propose', decree: firstDecree, value, proposer, ...marked });
    },
    close() {
      runs.close();
      udp.close();
      return node.watched.close();
    },
  };
}

/** Pairs the port of each replica with its host. */
export const replicaAddresses = (ports: ReplicaPorts, hosts: readonly string[]) =>
  ports.map(({ port }, index) => ({ host: hosts[index] ?? '', port }));

const ownPortOf = ({ node, ports, ownPort }: StandaloneNodeOptions): number =>
  ports.find((replica) => replica.node === node)?.port ?? ownPort ?? 0;

/** Opens the node's files and creates its worker. Closes the socket if that fails. */
function createNodeWorker(
  start: StandaloneNodeOptions,
  cluster: string,
  udp: UdpSocket,
  remoteDashboards: RemoteDashboards | undefined,
) {
  const { node, logSettings, diskFolder, logFolder, note, fail } = start;
  try {
    for (const folder of [diskFolder, logFolder]) if (folder !== null) makeFolders(folder);
    const storage =
      diskFolder === null ? createMemoryStorage() : openDisk({ folder: diskFolder, cluster, node, note, fail });
    const incarnation = diskFolder === null ? nextIncarnation(cluster, node) : incrementStartCount(diskFolder);
    const chatFile = logFolder === null ? null : openChatFile({ folder: logFolder, node, fail });
    const configuration = standaloneLayout(logSettings);
    const { worker, dashboardReporting } = createStandaloneWorker({
      ...start,
      incarnation,
      cluster,
      configuration,
      storage,
      chatFile,
      udp,
      remoteDashboards,
    });
    return { worker, watched: dashboardReporting, disk: storage.diskId, incarnation };
  } catch (error) {
    udp.close();
    throw error;
  }
}

function makeFolders(folder: string): void {
  try {
    mkdirSync(folder, { recursive: true });
  } catch (error) {
    throw new WorkerFailure(workerExitCodes.badDisk, `${folder} cannot be created: ${errorReason(error)}`, {
      cause: error,
    });
  }
}

/** Tracks the addresses of all nodes: those of replicas from the configuration file, the rest from datagrams. */
function createPeerTracker(
  { node, logSettings, ports, multiHostSettings = null, note }: StandaloneNodeOptions,
  cluster: string,
  {
    onPeersChanged,
    send,
  }: { readonly onPeersChanged: (peers: readonly PeerAddress[]) => void; readonly send: UdpSocket['send'] },
) {
  const configurationDigest = layoutDigest(standaloneLayout(logSettings));
  const peerOf = (id: NodeId, port: number): PeerAddress => ({
    node: id,
    port,
    disk: unknownDiskId,
    seatDisk: unknownDiskId,
  });
  const replicas = new Map(
    ports.map((replica, place) => [
      replica.node,
      peerOf(replica.node, multiHostSettings === null ? replica.port : place),
    ]),
  );
  const others = new Map<NodeId, PeerAddress>();
  const moves = createDuplicateReplicaCheck(note);
  const greetingTo = (to: NodeId): Uint8Array =>
    encodeDatagram(
      {
        cluster,
        configurationDigest,
        from: node,
        incarnation: 1,
        disk: unknownDiskId,
        to,
        toDisk: unknownDiskId,
        step: 0,
        part: 0,
      },
      { type: 'redirect', session: 0, leader: null },
    );
  const known = (): readonly PeerAddress[] => [...replicas.values(), ...others.values()];
  return {
    known,
    /** Remembers the address of a datagram's sender. Ignores datagrams that are meant for another node or cluster. */
    learnAddress({ bytes, sender, peerIndex }: ReceivedDatagram): void {
      // `node` is the local node. On a client, we ignore unauthenticated datagrams, which have no `peerIndex`.
      if (!replicas.has(node) && peerIndex === undefined) return;
      const decoded = decodeHeader(bytes);
      if (!decoded.ok) return;
      const { from, to, ...header } = decoded.header;
      const port = peerIndex ?? sender.port;
      if (header.cluster !== cluster || header.configurationDigest !== configurationDigest) {
        // The sender has a different configuration. If the sender is a client, a replica replies to reveal the
        // mismatch. Otherwise the client would wait forever.
        if (replicas.has(node) && from >= firstClientId) send(greetingTo(from), port);
        return;
      }
      if (to !== node) return;
      if (replicas.has(from)) {
        // Update the address of a replica that has moved, but only from an authenticated datagram (one with a
        // `peerIndex`).
        if (peerIndex === undefined || replicas.get(from)?.port === port) return;
        moves.recordAddress(from, `${sender.address}:${sender.port}`);
        replicas.set(from, peerOf(from, port));
        onPeersChanged(known());
        return;
      }
      if (!replicas.has(node)) return;
      if (others.get(from)?.port === port) return;
      others.delete(from);
      others.set(from, peerOf(from, port));
      const [first] = others.keys();
      if (others.size > clientAddressesMax && first !== undefined) others.delete(first);
      onPeersChanged(known());
    },
  };
}

/**
 * Warns if one replica id runs on two hosts. A replica that has moved changes its address once. If the address keeps
 * changing back and forth, two processes use the same id.
 */
function createDuplicateReplicaCheck(note: (sentence: string) => void) {
  const latest = new Map<NodeId, { readonly addresses: readonly string[]; readonly atMs: number }>();
  const told = new Set<NodeId>();
  return {
    recordAddress(replica: NodeId, address: string): void {
      const nowMs = performance.now();
      const before = latest.get(replica);
      const isSoon = before !== undefined && nowMs - before.atMs < addressChangeWindowMs;
      const addresses = [...(isSoon ? before.addresses : []), address].slice(-addressChangeThreshold);
      latest.set(replica, { addresses, atMs: nowMs });
      if (addresses.length < addressChangeThreshold || told.has(replica)) return;
      told.add(replica);
      const places = [...new Set(addresses)].sort().join(' and ');
      note(`replica ${replica} is running more than once (at ${places}): stop all copies but one`);
    },
  };
}

const addressChangeThreshold = 4;
const addressChangeWindowMs = 5_000;

const startCountFileName = 'starts';

/** Increments and returns the node's start counter, which is kept in a file beside the disk. */
function incrementStartCount(folder: string): number {
  const path = join(folder, startCountFileName);
  try {
    const count = readStartCount(path) + 1;
    replaceFile(folder, startCountFileName, `${count}\n`);
    return count;
  } catch (error) {
    throw new WorkerFailure(workerExitCodes.badDisk, `${path} cannot be written: ${errorReason(error)}`, {
      cause: error,
    });
  }
}

function readStartCount(path: string): number {
  try {
    const text = readFileSync(path, 'utf8').trim();
    return /^\d{1,9}$/.test(text) ? Number(text) : 0;
  } catch {
    return 0; // Without a file, this is the first start.
  }
}
