/** Opens the socket of a node in a cluster on several hosts, and checks that a replica runs on the right host. */
import { randomBytes } from 'node:crypto';
import * as v from 'valibot';
import { workerExitCodes, WorkerFailure } from '../../node/process/exit-codes.js';
import { localAddresses } from '../../system/local-addresses.js';
import { type HostAddresses, type HostPort, isLocalAddress, resolveHosts } from './host-addresses.js';
import { RemoteDashboards } from './remote-dashboards.js';
import { openSealedSocket, type SealedSocket } from './sealed-socket.js';

type HostSocketOptions = {
  readonly cluster: string;
  readonly key: Buffer;
  /** The replicas in the order of their ids, as the configuration file names them. */
  readonly replicas: readonly HostPort[];
  /** The index of this node in `replicas`; null for a client. */
  readonly ownIndex: number | null;
  /** The port of a client. If it is 0, the system chooses a free one. */
  readonly ownPort: number;
  readonly note: (sentence: string) => void;
};

type HostSocket = {
  readonly socket: SealedSocket;
  readonly remoteDashboards: RemoteDashboards;
  /** The address on which the node listens, for display. */
  readonly listenAddress: string;
};

/** Rejects with a one-sentence WorkerFailure if the port cannot be opened, or if the replica runs elsewhere already. */
export async function openHostSocket(options: HostSocketOptions): Promise<HostSocket> {
  const { cluster, key, replicas, ownIndex, ownPort, note } = options;
  const remoteDashboards = new RemoteDashboards(cluster, key);
  const hosts = replicas.map(({ host }) => host);
  const places = await resolveHosts(replicas, note);
  const duplicateIdCheck = ownIndex === null ? null : new DuplicateIdCheck(cluster, ownIndex);
  const address = ownIndex === null ? null : (places.addresses[ownIndex] ?? null);
  const isStray = address !== null && !isLocalAddress(address);
  const opened: Promise<SealedSocket> = openSealedSocket({
    key,
    hosts: places.hosts,
    ownIndex,
    ownPort,
    async onNotice(bytes, sender, senderIndex) {
      const through = await opened;
      duplicateIdCheck?.handleNotice(bytes, senderIndex, through);
      remoteDashboards.handleNotice(bytes, sender, { socket: through, senderIndex });
    },
  });
  const socket = await opened.catch((error: unknown) => {
    if (!isStray || !(error instanceof WorkerFailure)) throw error;
    const own = ownIndex ?? 0;
    const idHint = replicaIdHint(own, hosts, places);
    const hint =
      idHint === null
        ? `Free the port, or start replica ${own} on ${hosts[own]}, where the config file expects it`
        : `You may have the wrong --id. ${idHint}`;
    throw new WorkerFailure(error.code, `${error.message}. ${hint}`, { cause: error });
  });
  if (ownIndex === null) return { socket, remoteDashboards, listenAddress: `port ${socket.port}` };
  if (isStray && (await duplicateIdCheck?.isDuplicateRunning(ownIndex, socket)) === true) {
    socket.close();
    const hint = replicaIdHint(ownIndex, hosts, places) ?? 'Stop that replica first, then run this command again';
    const sentence = `cannot start replica ${ownIndex} twice: it is already running on ${hosts[ownIndex]}. ${hint}`;
    throw new WorkerFailure(workerExitCodes.noPort, sentence);
  }
  if (isStray)
    note(`starting replica ${ownIndex} on this host, although the config file expects it on ${hosts[ownIndex]}`);
  const all = `port ${socket.port} on every network interface of this host (${localAddresses().join(', ')})`;
  return {
    socket,
    remoteDashboards,
    listenAddress: socket.address === '0.0.0.0' ? all : `${socket.address}:${socket.port}`,
  };
}

/**
 * Suggests the `--id` that the configuration file assigns to this host, for a user who copied the command line of
 * another host. Returns null if the file does not list this host.
 */
function replicaIdHint(own: number, hosts: readonly string[], { addresses }: HostAddresses): string | null {
  const fitting = addresses.findIndex((address) => address !== null && isLocalAddress(address));
  return fitting < 0
    ? null
    : `The config file lists this host (${hosts[fitting]}) as replica ${fitting}, ` +
        `so use --id ${fitting} instead of --id ${own}`;
}

// The code below detects a replica that was started on two hosts. Each message would reach only one of the two.
//
// Example: replica 1 runs on host A, as the config file says. The user starts replica 1 again on host B. B then asks A
// whether replica 1 is already running there.
//
// On a single host we need no check, because the second process cannot bind the port.

type NotifyingSocket = Pick<SealedSocket, 'notify'>;
const duplicateIdShape = v.object({
  cluster: v.string(),
  replica: v.number(),
  process: v.string(),
  isAnswer: v.boolean(),
});

type DuplicateIdMessage = v.InferOutput<typeof duplicateIdShape>;

const queryIntervalMs = 100;
const queryTimeoutMs = 1_000;

class DuplicateIdCheck {
  readonly #self: Omit<DuplicateIdMessage, 'isAnswer'>;
  #found: (isThere: boolean) => void = () => {};

  constructor(cluster: string, replica: number) {
    // With port forwarding, we may receive our own query. We recognize it by the random id in `process`.
    this.#self = { cluster, replica, process: randomBytes(8).toString('hex') };
  }

  /** Handles the question "are you running this replica?" from another process, or the answer to our own question. */
  handleNotice(bytes: Uint8Array, from: number, socket: NotifyingSocket): void {
    const said = parseMessage(bytes);
    if (said === null || said.cluster !== this.#self.cluster || said.replica !== this.#self.replica) return;
    if (said.process === this.#self.process) return;
    if (said.isAnswer) this.#found(true);
    else socket.notify(this.#write(true), from);
  }

  /** Asks whether another process runs this replica. Resolves to false if no answer comes in time. */
  async isDuplicateRunning(place: number, socket: NotifyingSocket): Promise<boolean> {
    const found = new Promise<boolean>((resolve) => {
      this.#found = resolve;
    });
    const ask = (): void => socket.notify(this.#write(false), place);
    ask();
    const asking = setInterval(ask, queryIntervalMs);
    const patience = setTimeout(() => this.#found(false), queryTimeoutMs);
    const isThere = await found;
    clearInterval(asking);
    clearTimeout(patience);
    return isThere;
  }

  #write(isAnswer: boolean): Buffer {
    return Buffer.from(JSON.stringify({ ...this.#self, isAnswer }));
  }
}

function parseMessage(bytes: Uint8Array): DuplicateIdMessage | null {
  try {
    const said: unknown = JSON.parse(Buffer.from(bytes).toString('utf8'));
    return v.is(duplicateIdShape, said) ? said : null;
  } catch {
    return null; // Not JSON, so it is some other kind of message.
  }
}
