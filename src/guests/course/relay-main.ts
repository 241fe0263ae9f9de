/**
 * The relay intercepts the datagrams between the programs of a course submission. Each program is given a private
 * multicast address, so what it sends reaches only the relay. The relay hands each datagram to paxos-tui, which injects
 * faults and returns the datagrams to deliver. The relay is a separate process, since it may have to run in the
 * programs' network namespace.
 */
import { createSocket, type Socket, type SocketOptions } from 'node:dgram';
import { maxOf } from '../../collections/long-lists.js';
import { raiseSocketBuffers } from '../../node/network/udp.js';
import type { NodeId } from '../../paxos/ballot.js';
import { type GroupName, groupNames } from '../../paxos/settings/groups.js';
import {
  datagramFrame,
  directDatagramRoleIndex,
  type ProgramAddress,
  readFrames,
  relayAddressOf,
  type RelayCommand,
  type RelayedDatagram,
  queuedBytesMax,
  queuedDatagramsMax,
  type RelayEvent,
  textFrame,
  waitingBytesMax,
} from './frames.js';
import { portSharingOptions } from './port-sharing.js';
import { update } from '../../collections/update.js';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

type RelayedProgram = ProgramAddress & {
  /**
   * The socket from which the relay forwards this program's datagrams. Other programs see this socket as the sender, so
   * their replies arrive here.
   */
  readonly proxySocket: Socket;
  /**
   * Intercepts the program's messages to its own role, such as from a proposer to all proposers. The program sends
   * these messages to its own port, so the relay must listen on that port too. Null until `handleProgramListening`
   * opens the socket.
   */
  ownRoleSocket: Socket | null;
  /** The source address of the program's latest datagram. Unicast replies to the program go there. */
  lastSenderAddress: { readonly address: string; readonly port: number } | null;
  state: 'away' | 'awaited' | 'listening';
  stateSinceMs: number;
  droppedDatagramCount: number;
  /** Datagrams that wait for the program, the oldest first. */
  queue: RelayedDatagram[];
  queuedBytes: number;
  /** Datagrams that found the queue full, and are not reported yet. */
  refusedCount: number;
  /** An estimate of how many more small datagrams fit in the program's receive buffer. */
  socketCapacity: number;
};

const pollIntervalMs = 40;
/** If the system does not list open sockets, we assume that a program needs this long to start listening. */
const assumedStartDurationMs = 1_500;
/**
 * After sending a program this many datagrams, we queue the rest until we have checked its receive buffer for room. The
 * buffer holds only about 200 small datagrams, so a burst could overflow it.
 */
const socketCapacityMax = 60;
/** We fill a program's receive buffer up to this many bytes. */
const socketBufferBytesMax = 100_000;
/** Even a tiny datagram takes up this many bytes of a socket's receive buffer. */
const datagramBytesMin = 768;

const programs = new Map<NodeId, RelayedProgram>();
/**
 * Maps a source port to the program that last sent from that port. A program can have many entries, since some programs
 * use a new port for each message.
 */
const lastSenderByPort = new Map<number, NodeId>();
const proxyPorts = new Set<number>();
let isCapacityCheckScheduled = false;
let untoldLossCount = 0;

/**
 * Sockets that share a port with a program, as a map from the address to our file descriptor. A Perl script opens them
 * before we start (see relay.ts), since Node.js cannot set both options for sharing on every system.
 */
const inheritedSockets = new Map(
  process.argv.slice(2).map((word): [string, number] => {
    const [address = '', fd = ''] = word.split('=');
    return [address, Number(fd)];
  }),
);

const sendEvent = (event: RelayEvent): void => void process.stdout.write(textFrame(event));

function handOver(datagram: RelayedDatagram): void {
  if (process.stdout.writableLength <= waitingBytesMax) process.stdout.write(datagramFrame(datagram));
  else if (untoldLossCount++ === 0) {
    // The callback comes when all that waits now has been read.
    process.stdout.write('', () => {
      sendEvent({ type: 'unread', datagrams: untoldLossCount });
      untoldLossCount = 0;
    });
  }
}

async function openSockets(addresses: readonly ProgramAddress[]): Promise<void> {
  for (const address of addresses) {
    const proxySocket = await bindSocket({ port: 0 });
    proxySocket.setMulticastTTL(0);
    proxySocket.setMulticastLoopback(true);
    proxyPorts.add(proxySocket.address().port);
    const fresh = {
      ownRoleSocket: null,
      lastSenderAddress: null,
      state: 'away',
      stateSinceMs: 0,
      droppedDatagramCount: 0,
      queuedBytes: 0,
      refusedCount: 0,
    } as const;
    const program: RelayedProgram = { ...address, ...fresh, proxySocket, queue: [], socketCapacity: socketCapacityMax };
    proxySocket.on('message', (bytes, { port }) => forwardReply(program, bytes, port));
    programs.set(address.node, program);
    const isShared = inheritedSockets.has(relayAddressOf(address));
    for (const name of groupNames) if (name !== address.own || isShared) await openRoleSocket(program, name);
  }
  sendEvent({ type: 'opened' });
}

async function openRoleSocket(program: RelayedProgram, name: GroupName): Promise<Socket> {
  const fd = name === program.own ? inheritedSockets.get(relayAddressOf(program)) : undefined;
  const socket = await bindSocket(fd === undefined ? { address: program.group, port: program.ports[name] } : { fd });
  // Joins the multicast group on the default network interface, because that is where most of the programs join.
  socket.addMembership(program.group);
  const roleIndex = groupNames.indexOf(name);
  socket.on('message', (bytes, { address, port }) => {
    // Ignore datagrams that the relay itself has forwarded.
    if (proxyPorts.has(port)) return;
    // Normally only `program` sends to this socket. But another program can learn the socket's address from a message.
    // So we first try to identify the sender by its source port.
    const from = nodeListeningOn(port) ?? program.node;
    lastSenderByPort.set(port, from);
    const sender = programs.get(from);
    if (sender !== undefined) sender.lastSenderAddress = { address, port };
    handOver({ from, roleIndex, to: 0, bytes });
  });
  return socket;
}

const nodeListeningOn = (port: number): NodeId | undefined =>
  [...programs.values()].find(({ ports, own }) => ports[own] === port)?.node;

/** Forwards a unicast reply to `node`. Each node has its own `proxySocket`, so the socket identifies the addressee. */
function forwardReply({ node }: RelayedProgram, bytes: Buffer, port: number): void {
  const from = nodeListeningOn(port) ?? lastSenderByPort.get(port);
  if (from !== undefined) handOver({ from, roleIndex: directDatagramRoleIndex, to: node, bytes });
}

function queueDatagram(datagram: RelayedDatagram): void {
  const receiver = programs.get(datagram.to as NodeId);
  if (receiver === undefined) return;
  if (receiver.queue.length >= queuedDatagramsMax || receiver.queuedBytes > queuedBytesMax) {
    receiver.refusedCount++;
    return;
  }
  receiver.queue.push(datagram);
  receiver.queuedBytes += datagram.bytes.length;
  sendQueued(receiver);
}

/** Sends as many queued datagrams as fit in the receiver's buffer, and schedules a retry for the rest. */
function sendQueued(receiver: RelayedProgram): void {
  let count = 0;
  for (const { from, roleIndex, bytes } of receiver.queue) {
    if (receiver.socketCapacity <= 0) break;
    count++;
    receiver.queuedBytes -= bytes.length;
    receiver.socketCapacity -= Math.ceil((bytes.length + 1) / datagramBytesMin);
    const sender = programs.get(from as NodeId)?.proxySocket;
    const name = groupNames[roleIndex];
    if (name !== undefined) sender?.send(bytes, receiver.ports[name], receiver.group);
    else if (receiver.lastSenderAddress !== null)
      sender?.send(bytes, receiver.lastSenderAddress.port, receiver.lastSenderAddress.address);
  }
  receiver.queue.splice(0, count);
  if (receiver.queue.length === 0 || isCapacityCheckScheduled) return;
  isCapacityCheckScheduled = true;
  setTimeout(updateSocketCapacities, 1);
}

function updateSocketCapacities(): void {
  isCapacityCheckScheduled = false;
  const found = readUdpListeners();
  for (const program of programs.values()) {
    const waiting = (found ?? []).filter(({ port }) => port === program.ports[program.own]);
    const bytes = maxOf(
      waiting.map(({ waitingBytes }) => waitingBytes),
      0,
    );
    program.socketCapacity = Math.min(socketCapacityMax, Math.floor((socketBufferBytesMax - bytes) / datagramBytesMin));
    if (program.queue.length > 0) sendQueued(program);
  }
}

function handleCommand(command: RelayCommand): void {
  if (command.type === 'open') {
    openSockets(command.places).catch(({ code, message }: NodeJS.ErrnoException) => {
      sendEvent({ type: 'failed', reason: code ?? message });
    });
    return;
  }
  const program = programs.get(command.node);
  if (program === undefined) return;
  update(program, {
    state: command.type === 'begin' ? 'awaited' : 'away',
    stateSinceMs: performance.now(),
    droppedDatagramCount: 0,
  });
  program.ownRoleSocket?.close();
  program.ownRoleSocket = null;
  program.lastSenderAddress = null;
  program.queue = [];
  program.queuedBytes = 0;
  for (const [port, owner] of lastSenderByPort) if (owner === program.node) lastSenderByPort.delete(port);
}

/**
 * Polls the programs' sockets. Reports when a program starts listening, and when the kernel has dropped datagrams for a
 * program.
 */
function checkProgramSockets(): void {
  const found = readUdpListeners();
  const own = found === null ? new Set<string>() : ownSocketInodes();
  for (const program of programs.values()) {
    if (program.state === 'away') continue;
    const theirs = found?.filter(({ port, inode }) => port === program.ports[program.own] && !own.has(inode));
    const isThere =
      theirs === undefined ? performance.now() - program.stateSinceMs > assumedStartDurationMs : theirs.length > 0;
    if (program.state === 'awaited' && isThere) void handleProgramListening(program);
    const dropped = maxOf(
      (theirs ?? []).map((each) => each.droppedDatagramCount),
      0,
    );
    const datagrams = Math.max(0, dropped - program.droppedDatagramCount) + program.refusedCount;
    if (datagrams > 0) sendEvent({ type: 'overflow', node: program.node, datagrams });
    program.refusedCount = 0;
    program.droppedDatagramCount = Math.max(dropped, program.droppedDatagramCount);
  }
}

async function handleProgramListening(program: RelayedProgram): Promise<void> {
  program.state = 'listening';
  // With an inherited socket, we already listen on the program's port, and need no `ownRoleSocket`.
  if (inheritedSockets.has(relayAddressOf(program))) {
    sendEvent({ type: 'listens', node: program.node });
    return;
  }
  try {
    // We let the program bind its port first. A program without port sharing could not bind after us.
    const socket = await openRoleSocket(program, program.own);
    if (program.state === 'listening' && program.ownRoleSocket === null) program.ownRoleSocket = socket;
    else socket.close();
  } catch {
    sendEvent({ type: 'deaf', node: program.node });
  }
  sendEvent({ type: 'listens', node: program.node });
}

function bindSocket(
  at: { readonly port: number; readonly address?: string } | { readonly fd: number },
): Promise<Socket> {
  // Do not enable port sharing when asking for a free port (port 0): the system could then pick a port that is in use.
  const isShared = !('port' in at) || at.port !== 0;
  const sharing = isShared ? portSharingOptions(process.platform) : {};
  const options: SocketOptions = { type: 'udp4', ...sharing };
  // All addresses are numeric, so `lookup` returns them unchanged.
  const socket = createSocket({ ...options, lookup: (name, _options, found) => found(null, name, 4) });
  return new Promise((resolve, reject) => {
    socket.once('error', (error) => {
      socket.close();
      reject(error);
    });
    socket.bind({ ...at, exclusive: true }, () => {
      socket.removeAllListeners('error');
      socket.on('error', () => {}); // A send error only means that one datagram is lost, so we ignore it.
      raiseSocketBuffers(socket);
      resolve(socket);
    });
  });
}

/**
 * Whether the default route for multicast stays on this machine. We connect a UDP socket to a multicast address, and
 * check whether the socket gets a loopback source address. Connecting sends no packet.
 */
function isMulticastLocal(): Promise<boolean> {
  const socket = createSocket('udp4');
  return new Promise((resolve) => {
    const settle = (answer: boolean): void => {
      socket.close();
      resolve(answer);
    };
    socket.once('error', () => settle(false));
    socket.connect(9, '239.0.0.1', () => settle(socket.address().address.startsWith('127.')));
  });
}

readFrames(process.stdin, {
  onMessage: (command) => handleCommand(command as RelayCommand),
  onDatagram: queueDatagram,
});
process.stdin.on('end', () => process.exit(0));
process.stdout.on('error', () => process.exit(0));
// Signals such as ctrl-c reach every process of the terminal, but the relay ignores them. It exits when paxos-tui
// closes the relay's standard input.
for (const signal of ['SIGINT', 'SIGHUP', 'SIGTERM'] as const) process.on(signal, () => {});
const pollProgramSockets = (): void => {
  checkProgramSockets();
  const isAwaiting = [...programs.values()].some(({ state }) => state === 'awaited');
  setTimeout(pollProgramSockets, isAwaiting ? pollIntervalMs : 5 * pollIntervalMs);
};
pollProgramSockets();
void isMulticastLocal().then((answer) => sendEvent({ type: 'ready', isLocal: answer }));

/** A row of the kernel's table of UDP sockets in /proc. */
type UdpListener = {
  readonly port: number;
  readonly inode: string;
  /** Bytes of socket buffer used by unread datagrams. */
  readonly waitingBytes: number;
  readonly droppedDatagramCount: number;
};

/**
 * Returns all UDP sockets, or null on systems other than Linux. IPv6 sockets are included, since Java uses them even to
 * receive IPv4.
 */
function readUdpListeners(): readonly UdpListener[] | null {
  const tables = ['/proc/self/net/udp', '/proc/self/net/udp6'].flatMap((path) => {
    try {
      return [readFileSync(path, 'latin1')];
    } catch {
      return []; // There is no IPv6, or no /proc.
    }
  });
  if (tables.length === 0) return null;
  return tables.flatMap((table) => table.split('\n').slice(1).flatMap(parseListenerLine));
}

/**
 * Parses a line of /proc/net/udp, such as:
 *
 * `73: 0100007F:1F90 00000000:0000 07 00000000:00000000 00:00000000 00000000 0 0 12345 2 0000000000000000 0`
 */
function parseListenerLine(line: string): readonly UdpListener[] {
  const words = line.trim().split(/\s+/);
  const port = Number.parseInt(words[1]?.split(':')[1] ?? '', 16);
  const inode = words[9];
  if (Number.isNaN(port) || inode === undefined) return [];
  const waitingBytes = Number.parseInt(words[4]?.split(':')[1] ?? '0', 16);
  return [{ port, inode, waitingBytes, droppedDatagramCount: Number(words[12] ?? 0) }];
}

/** Returns the inodes of this process's sockets. */
function ownSocketInodes(): ReadonlySet<string> {
  const inodes = new Set<string>();
  for (const name of readdirSync('/proc/self/fd')) {
    try {
      const inode = /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/self/fd/${name}`))?.[1];
      if (inode !== undefined) inodes.add(inode);
    } catch {
      // /proc/self/fd also lists the descriptor that `readdirSync` used. That one is closed by now, so we skip it.
    }
  }
  return inodes;
}
