/**
 * The UDP socket of a node in a cluster on several hosts.
 *
 * Each datagram has an authentication tag made with the cluster's key (message-authentication.ts). A datagram with a
 * wrong tag is refused before anything else is read. Datagrams that leave this host are split at 1,200 bytes.
 *
 * Each process picks a random incarnation id when it starts. A datagram names its receiver's incarnation id, so
 * captured datagrams cannot be replayed after the receiver restarts. A sender that does not know this id asks for it
 * first, and queues outgoing datagrams until the answer arrives.
 */
import type { Socket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { minOf } from '../../collections/long-lists.js';
import { datagramBytesMax } from '../../schema/wire/datagram.js';
import type { DatagramRefusalReason } from '../../schema/trace.js';
import { createDatagramLimit } from './host-addresses.js';
import {
  bindUdpSocket,
  createSocketDrain,
  raiseSocketBuffers,
  type ReceivedDatagram,
  type UdpSocket,
} from '../../node/network/udp.js';
import { workerExitCodes, WorkerFailure } from '../../node/process/exit-codes.js';
import {
  createMessageAuthentication,
  headerBytes,
  hasOtherProtocolVersion,
  requesterIncarnationId,
  unknownIncarnationId,
  versionHeader,
} from './message-authentication.js';
import { errorReason } from '../../system/system-reason.js';
import { update } from '../../collections/update.js';

/** The address of a replica, as in the configuration file. */
type HostPort = { readonly host: string; readonly port: number };

export type SealedSocketOptions = {
  readonly key: Buffer;
  /** The replicas. `send` uses an index into this list. */
  readonly hosts: readonly HostPort[];
  /** The index of this node among the replicas; null for a client. */
  readonly ownIndex: number | null;
  /** The port that a client binds. Ignored for a replica, which binds its entry in `hosts`. */
  readonly ownPort: number;
  /** Returns the size at which to split a datagram for an address. */
  readonly datagramBytesTo?: (address: string | null) => number;
  /**
   * Called for each incoming notice. Nodes and dashboards exchange notices to find each other (see
   * schema/dashboard-notice.ts).
   */
  readonly onNotice?: (bytes: Uint8Array, sender: ReceivedDatagram['sender'], place: number) => void;
};

export type SealedSocket = UdpSocket & {
  readonly address: string;
  /**
   * Sends a notice: a datagram by which nodes and dashboards find each other. Until the handshake with the receiver is
   * complete, we drop notices instead of queuing them. So callers must repeat their notices.
   */
  notify(bytes: Uint8Array, place: number): void;
  /**
   * Returns all senders that we remember, except replicas. Some may have left long ago. Each sender is given as a
   * number, which you can pass to `send` or `notify`.
   */
  unknownSenders(): readonly number[];
};

const payloadBytesOf = (datagramBytes: number): number => datagramBytes - headerBytes;
/**
 * Marks a datagram as a notice: the header field `partCount` holds this value instead of a real count. Nodes and
 * dashboards use notices to find each other.
 */
const noticePartCount = 255;

/**
 * Limits per peer. When a limit is exceeded, the oldest datagram is dropped.
 * - `waitingDatagramsMax`: outgoing datagrams that wait for the handshake to finish.
 * - `partialDatagramsMax`: incoming datagrams that still lack some of their parts.
 */
const waitingDatagramsMax = 16;
const partialDatagramsMax = 64;
/** Maximum number of remembered senders other than replicas. A limit is needed, since clients come and go. */
const unknownSendersMax = 1_024;
/**
 * How often we retry the host names that are still unresolved. Some names resolve only after their host has started.
 */
const hostLookupIntervalMs = 2_000;

type PartialDatagram = { readonly parts: (Buffer | undefined)[]; missingPartCount: number };

type Peer = {
  address: string | null;
  port: number;
  /** The incarnation id of the peer; null until it is known. */
  incarnationId: Buffer | null;
  waitingDatagrams: Uint8Array[];
  readonly partialDatagrams: Map<number, PartialDatagram>;
};

/** Opens the socket. Rejects with a WorkerFailure if the address or port is not available on this host. */
export async function openSealedSocket(options: SealedSocketOptions): Promise<SealedSocket> {
  const { hosts, ownIndex, datagramBytesTo = createDatagramLimit() } = options;
  let onDatagram: (datagram: ReceivedDatagram) => void = () => {};
  const messageAuthentication = createMessageAuthentication(options.key);
  const peers: Peer[] = hosts.map(({ port }) => newPeer(null, port));
  const places = new Map<string, number>();
  // `turn` picks the entry of `peers` that a new sender overwrites once `peers` is full (round-robin).
  let turn = 0;
  /** The number of datagrams received so far. */
  let received = 0;
  let wholeBytesMax = payloadBytesOf(datagramBytesMax);
  const socket = await bindHostPort(
    ownIndex === null ? { host: '0.0.0.0', port: options.ownPort } : (hosts[ownIndex] as HostPort),
  );
  raiseSocketBuffers(socket);
  // An error means that a datagram could not be sent. Such a datagram counts as lost.
  socket.on('error', () => {});

  const settle = (place: number, address: string, port: number): Peer => {
    const peer = peers[place] as Peer;
    places.delete(`${peer.address}:${peer.port}`);
    update(peer, { address, port });
    places.set(`${address}:${port}`, place);
    const replicas = peers.slice(0, hosts.length);
    wholeBytesMax = minOf(replicas.map((each) => payloadBytesOf(datagramBytesTo(each.address))));
    return peer;
  };
  const find = async (): Promise<void> => {
    const missing = [...hosts.entries()].filter(([place]) => peers[place]?.address === null);
    await Promise.all(
      missing.map(async ([place, { host, port }]) => {
        const found = await lookup(host, 4).catch(() => null);
        if (found !== null) settle(place, found.address, port);
      }),
    );
  };
  await find();
  const timer = setInterval(() => void find(), hostLookupIntervalMs);
  timer.unref();

  /**
   * Returns a sender's index in `peers`, and adds the sender if it is new. If the list is full, the new sender replaces
   * the oldest one that is not a replica.
   */
  const placeOf = ({ address, port }: ReceivedDatagram['sender']): number => {
    for (let place = 0; place < hosts.length; place++) {
      const peer = peers[place];
      if (peer?.port === port && peer.address === address) return place;
    }
    const known = places.get(`${address}:${port}`);
    if (known !== undefined) return known;
    const place =
      peers.length < hosts.length + unknownSendersMax ? peers.length : hosts.length + (turn++ % unknownSendersMax);
    peers[place] ??= newPeer(null, port);
    update(settle(place, address, port), newPeer(address, port));
    return place;
  };

  const post = (peer: Peer, partIndex: number, partCount: number, payload: Uint8Array): void => {
    if (peer.address === null) return;
    const datagram = messageAuthentication.authenticate({
      recipientIncarnationId: peer.incarnationId ?? unknownIncarnationId,
      partIndex,
      partCount,
      payload,
    });
    socket.send(datagram, peer.port, peer.address);
  };
  /**
   * Sends an empty datagram, so that we and the peer learn each other's incarnation id (a random id that a process
   * picks at its start).
   */
  const greet = (peer: Peer): void => post(peer, 0, 0, new Uint8Array());
  const send = (bytes: Uint8Array, peer: Peer): void => {
    const partBytes = payloadBytesOf(datagramBytesTo(peer.address));
    const parts = Math.max(1, Math.ceil(bytes.length / partBytes));
    if (parts === 1) {
      post(peer, 0, 1, bytes);
      return;
    }
    for (let part = 0; part < parts; part++) {
      post(peer, part, parts, bytes.subarray(part * partBytes, (part + 1) * partBytes));
    }
  };

  socket.on('message', (bytes, sender) => {
    received++;
    const refuse = (refusal: DatagramRefusalReason): void => onDatagram({ bytes, sender, refusal });
    if (hasOtherProtocolVersion(bytes)) {
      refuse('other version');
      // Replies with our protocol version, so that the sender can also report the version mismatch.
      if (bytes.length > versionHeader.length) socket.send(versionHeader, sender.port, sender.address);
      return;
    }
    const sealed = messageAuthentication.verify(bytes);
    if (sealed === 'repeated') {
      refuse(sealed);
      return;
    }
    if (sealed === 'other key') {
      refuse(sealed);
      // The peer has a different cluster key. We answer its handshake request anyway, so that the peer sees the
      // mismatch too and can report it. This is safe:
      // - The answer is no larger than the request, so it cannot amplify an attack.
      // - The peer does not reply to the answer, so there is no endless exchange.
      const asker = requesterIncarnationId(bytes);
      if (asker !== null) greet({ ...newPeer(sender.address, sender.port), incarnationId: asker });
      return;
    }
    const peerIndex = placeOf(sender);
    const peer = peers[peerIndex] as Peer;
    const { incarnationId: theirs, recipientIncarnation, sequenceNumber, partIndex, partCount, payload } = sealed;
    if (recipientIncarnation !== 'this') {
      // The sender does not know our current incarnation id (a random id, new at each start). Drop the datagram, and
      // send a greeting that tells the sender our id.
      greet({ ...peer, incarnationId: theirs });
      if (recipientIncarnation === 'earlier') refuse('earlier start');
      return;
    }
    if (peer.incarnationId !== theirs) {
      peer.incarnationId = theirs;
      peer.partialDatagrams.clear();
      for (const waiting of peer.waitingDatagrams.splice(0)) send(waiting, peer);
    }
    if (partCount === 0) return;
    if (partCount === noticePartCount) {
      options.onNotice?.(payload, sender, peerIndex);
      return;
    }
    const whole =
      partCount === 1 ? payload : joinParts(peer, sequenceNumber - partIndex, { partIndex, partCount, payload });
    if (whole !== null) onDatagram({ bytes: whole, sender, peerIndex });
  });

  const { address, port } = socket.address();
  return {
    address,
    port,
    listen(listener) {
      onDatagram = listener;
    },
    send(bytes, place) {
      const peer = peers[place];
      if (peer === undefined) return;
      if (peer.incarnationId !== null) {
        send(bytes, peer);
        return;
      }
      peer.waitingDatagrams.push(Uint8Array.from(bytes));
      if (peer.waitingDatagrams.length > waitingDatagramsMax) peer.waitingDatagrams.shift();
      greet(peer);
    },
    notify(bytes, place) {
      const peer = peers[place];
      if (peer === undefined) return;
      if (peer.incarnationId === null) greet(peer);
      else post(peer, 0, noticePartCount, bytes);
    },
    wholeBytesMax: () => wholeBytesMax,
    unknownSenders: () => [...peers.keys()].slice(hosts.length),
    drain: createSocketDrain(() => received),
    close() {
      clearInterval(timer);
      socket.close();
    },
  };
}

const newPeer = (address: string | null, port: number): Peer => ({
  address,
  port,
  incarnationId: null,
  waitingDatagrams: [],
  partialDatagrams: new Map(),
});

/**
 * Reassembles a split datagram from parts that arrive in any order. Returns the whole datagram, or null while parts are
 * missing. `number` identifies the datagram: it is the sequence number of part 0.
 */
function joinParts(
  { partialDatagrams }: Peer,
  number: number,
  {
    partIndex,
    partCount,
    payload,
  }: { readonly partIndex: number; readonly partCount: number; readonly payload: Buffer },
): Uint8Array | null {
  const known = partialDatagrams.get(number);
  const datagram: PartialDatagram = known ?? { parts: Array.from({ length: partCount }), missingPartCount: partCount };
  if (known === undefined) partialDatagrams.set(number, datagram);
  const [first] = partialDatagrams.keys();
  if (partialDatagrams.size > partialDatagramsMax && first !== undefined) partialDatagrams.delete(first);
  if (partIndex >= datagram.parts.length || datagram.parts[partIndex] !== undefined) return null;
  datagram.parts[partIndex] = payload;
  if (--datagram.missingPartCount > 0) return null;
  partialDatagrams.delete(number);
  return Buffer.concat(datagram.parts as Buffer[]);
}

/**
 * Binds to the node's address from the config file. If this host does not have that address (behind port forwarding,
 * for example), binds to 0.0.0.0 instead.
 */
async function bindHostPort({ host, port }: HostPort): Promise<Socket> {
  const named = host === '0.0.0.0' ? null : await lookup(host, 4).catch(() => null);
  try {
    return await bindUdpSocket({ address: named?.address ?? '0.0.0.0', port });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EADDRNOTAVAIL') return bindHostPort({ host: '0.0.0.0', port });
    const why = code === 'EADDRINUSE' ? 'it is in use' : errorReason(error);
    const where = host === '0.0.0.0' ? 'this host' : host;
    throw new WorkerFailure(workerExitCodes.noPort, `UDP port ${port} of ${where} is not available: ${why}`, {
      cause: error,
    });
  }
}
