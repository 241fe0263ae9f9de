/** The UDP socket of a worker. It is bound to loopback. */
import { createSocket, type Socket, type SocketOptions } from 'node:dgram';
import type { MulticastGroup } from '../../paxos/settings/groups.js';
import type { DatagramRefusalReason } from '../../schema/trace.js';
import { workerExitCodes, WorkerFailure } from '../process/exit-codes.js';
import { errorReason } from '../../schema/system/system-reason.js';
import { datagramBytesMax } from '../../schema/wire/datagram.js';

export type ReceivedDatagram = {
  readonly bytes: Uint8Array;
  /** The sender's address. Reading its fields takes as long as decoding the datagram, so read them only if needed. */
  readonly sender: { readonly address: string; readonly port: number };
  /**
   * If the cluster spans several hosts: the sender's index in the socket's address list. Pass it to `send` to reply.
   */
  readonly peerIndex?: number;
  /**
   * Set if the datagram failed a check in sealed-socket.ts, such as authentication. The receiver must then discard the
   * datagram, and report this reason.
   */
  readonly refusal?: DatagramRefusalReason;
};

export type UdpSocket = {
  readonly port: number;
  /**
   * Sends a datagram without retrying; the protocol's timers resend lost messages. In a cluster on several hosts,
   * `port` is not a UDP port but an index into the socket's list of addresses.
   */
  send(bytes: Uint8Array, port: number): void;
  /** Sends a datagram to a whole group. Only the sockets of an atomic broadcast have this function. */
  cast?(bytes: Uint8Array, group: MulticastGroup): void;
  /** Returns the largest datagram size that reaches every replica unfragmented. Absent if there is no limit. */
  wholeBytesMax?(): number;
  /** Reads everything that the kernel holds for the socket, and then calls `drained`. */
  drain(drained: () => void): void;
  close(): void;
};

const loopbackAddress = '127.0.0.1';

/**
 * Opens a socket on `port`. If that port is taken, uses any free port, unless `isPortRequired` is set. Rejects with a
 * WorkerFailure if no port is available.
 */
export async function openUdpSocket(options: {
  readonly port: number;
  readonly isPortRequired: boolean;
  readonly onDatagram: (arrival: ReceivedDatagram) => void;
}): Promise<UdpSocket> {
  const socket = await bindFirstFreePort(
    options.isPortRequired || options.port === 0 ? [options.port] : [options.port, 0],
  );
  raiseSocketBuffers(socket);
  let received = 0;
  socket.on('message', (bytes, sender) => {
    received++;
    options.onDatagram({ bytes, sender });
  });
  // An error means that a datagram could not be sent. The protocol treats it like any lost datagram.
  socket.on('error', () => {});
  return {
    port: socket.address().port,
    send: (bytes, port) => socket.send(bytes, port, loopbackAddress),
    drain: createSocketDrain(() => received),
    close: () => socket.close(),
  };
}

async function bindFirstFreePort(ports: readonly number[]): Promise<Socket> {
  let failure: unknown = null;
  for (const port of ports) {
    try {
      return await bindUdpSocket({ port, address: loopbackAddress });
    } catch (error) {
      failure = error;
    }
  }
  const isTaken = (failure as NodeJS.ErrnoException).code === 'EADDRINUSE';
  const why = isTaken ? 'it is in use' : errorReason(failure);
  const sentence = `UDP port ${ports[0]} of ${loopbackAddress} is not available: ${why}`;
  throw new WorkerFailure(workerExitCodes.noPort, sentence, { cause: failure });
}

/**
 * Binds a socket, and then calls `prepare`. If `prepare` throws, the socket is closed and the promise rejects. The
 * binding is exclusive unless `options` sets `reuseAddr`.
 */
export function bindUdpSocket(
  at: MulticastGroup,
  options: Partial<SocketOptions> = {},
  prepare: (socket: Socket) => void = () => {},
): Promise<Socket> {
  // We use only IP addresses, so we replace the DNS lookup with a function that returns its input. The default lookup
  // would delay each datagram by one event loop iteration.
  const socket = createSocket({ ...options, type: 'udp4', lookup: (name, _options, found) => found(null, name, 4) });
  return new Promise((resolve, reject) => {
    const fail = (error: unknown): void => {
      socket.close();
      reject(error);
    };
    socket.once('error', fail);
    socket.bind({ ...at, exclusive: true }, () => {
      socket.removeListener('error', fail);
      try {
        prepare(socket);
        resolve(socket);
      } catch (error) {
        fail(error);
      }
    });
  });
}

/**
 * Maximum number of event loop iterations to spend on draining a socket. Each iteration reads a few dozen datagrams.
 * Timers wait during the drain, so without a limit a flood of datagrams could delay them forever.
 */
const eventLoopTurnsMax = 256;
const eventLoopTurnsMin = 2;

/**
 * Creates a socket's `drain` function. `drain` lets the event loop run until no more datagrams arrive (or for
 * `eventLoopTurnsMax` turns), and then calls its callback. `received` returns the socket's count of datagrams so far.
 */
export function createSocketDrain(received: () => number): (drained: () => void) => void {
  return (drained) => {
    let turns = 0;
    const turn = (receivedBefore: number): void => {
      turns++;
      const isQuiet = received() === receivedBefore && turns > eventLoopTurnsMin;
      if (isQuiet || turns > eventLoopTurnsMax) drained();
      else nextTurn();
    };
    const nextTurn = (): void => {
      const receivedBefore = received();
      setImmediate(() => turn(receivedBefore));
    };
    nextTurn();
  };
}

/**
 * Socket buffer sizes to try, largest first. The largest is enough for a burst from all nodes at once. The smallest
 * holds one datagram.
 */
const bufferSizesToTry = [4 * 1024 * 1024, 1024 * 1024, 256 * 1024, datagramBytesMax];

export type BufferSizes = { readonly receiveBytes: number; readonly sendBytes: number };

/** Enlarges both buffers. Returns the sizes that the system has granted. */
export function raiseSocketBuffers(socket: Socket): BufferSizes {
  const receiveBytes = raiseBufferSize(
    (bytes) => socket.setRecvBufferSize(bytes),
    () => socket.getRecvBufferSize(),
  );
  const sendBytes = raiseBufferSize(
    (bytes) => socket.setSendBufferSize(bytes),
    () => socket.getSendBufferSize(),
  );
  return { receiveBytes, sendBytes };
}

/**
 * Sets a socket buffer to the largest size that the system allows, and returns that size. The size is read back, since
 * Linux silently caps a request that is too large, while other systems throw.
 */
function raiseBufferSize(set: (bytes: number) => void, get: () => number): number {
  for (const bytes of bufferSizesToTry) {
    if (get() >= bytes) break;
    try {
      set(bytes);
    } catch {
      // The size is too large for this system, so the next smaller one is tried.
    }
  }
  return get();
}
