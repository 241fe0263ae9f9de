/** Checks UDP ports and multicast groups before a run starts, and picks unused ones. */
import { type BindOptions, createSocket, type Socket } from 'node:dgram';
import type { Preset } from '../schema/preset.js';
import { multicastBindAddress } from '../system/platform.js';
import { errorReason } from '../system/system-reason.js';
import { type MulticastGroup, type GroupName, groupNames, type MulticastSettings } from '../paxos/settings/groups.js';
import { randomBytes } from 'node:crypto';

/**
 * Returns a one-sentence error for the first unavailable port, or null if all are available. Binds all ports at once,
 * so a port that is listed twice also fails.
 */
export async function portProblem(ports: Preset['ports']): Promise<string | null> {
  const held = await Promise.all(ports.filter(({ port }) => port !== 0).map(({ port }) => tryBindPort(port)));
  await Promise.all(held.map(({ release }) => release()));
  return held.find(({ problem }) => problem !== null)?.problem ?? null;
}

function tryBindPort(port: number): Promise<{ readonly problem: string | null; release(): Promise<void> }> {
  const socket = createSocket('udp4');
  return new Promise((resolve) => {
    socket.once('error', (error: NodeJS.ErrnoException) => {
      const why = error.code === 'EADDRINUSE' ? 'is in use' : `is not available (${errorReason(error)})`;
      resolve({ problem: `UDP port ${port} of 127.0.0.1 ${why}`, release: async () => {} });
    });
    socket.bind({ port, address: '127.0.0.1', exclusive: true }, () => {
      resolve({ problem: null, release: () => new Promise((released) => socket.close(released)) });
    });
  });
}

/** Returns ports that were free a moment ago. We bind them all at the same time, so they are distinct. */
async function findFreePorts(count: number): Promise<readonly number[]> {
  const sockets = Array.from({ length: count }, () => createSocket('udp4'));
  const ports = await Promise.all(
    sockets.map(
      (socket) =>
        new Promise<number>((resolve, reject) => {
          socket.once('error', reject);
          socket.bind({ port: 0, exclusive: true }, () => resolve(socket.address().port));
        }),
    ),
  );
  await Promise.all(sockets.map((socket) => new Promise<void>((resolve) => socket.close(() => resolve()))));
  return ports;
}

/**
 * Gives each unassigned multicast group (port 0) a random address and a free port. Returns the updated preset.
 *
 * Concurrent runs rarely get the same group. If they do, each run rejects the other's datagrams.
 */
export async function withMulticastGroups(preset: Preset, cluster: string): Promise<Preset> {
  const { multicast } = preset.configuration;
  if (multicast === undefined || groupNames.every((name) => multicast.groups[name].port !== 0)) return preset;
  const ports = await findFreePorts(groupNames.length);
  const drawn = groupNames.map((name, index): [GroupName, MulticastGroup] => {
    const group = multicast.groups[name];
    return [name, group.port === 0 ? { address: multicastAddressOf(cluster, index), port: ports[index] ?? 0 } : group];
  });
  const groups = Object.fromEntries(drawn) as MulticastSettings['groups'];
  return { ...preset, configuration: { ...preset.configuration, multicast: { ...multicast, groups } } };
}

/**
 * Returns a multicast address for the run, in 239.255.0.0/16, which is reserved for local use. The last two bytes are
 * derived from the cluster id.
 */
function multicastAddressOf(cluster: string, index: number): string {
  const high = Number.parseInt(cluster.slice(0, 2), 16);
  // The four multicast groups of a run get consecutive addresses, with a last byte from 4 to 251.
  const low = 4 + 4 * (Number.parseInt(cluster.slice(2, 4), 16) % 62) + index;
  return `239.255.${high}.${low}`;
}

/** How long to wait for each datagram that tests whether multicast works. On loopback it arrives much sooner. */
const multicastProbeIntervalMs = 200;
/** The limit counts attempts and not time: a process that stood still on a busy machine has not read its socket yet. */
const multicastProbeAttempts = 5;

/**
 * Tests whether multicast works on the preset's network interface, by sending a datagram to each group. Returns null if
 * all datagrams arrive, otherwise an error message.
 */
export const multicastProblem = async ({ configuration }: Preset): Promise<string | null> =>
  configuration.multicast === undefined ? null : multicastSettingsProblem(configuration.multicast);

async function multicastSettingsProblem(multicast: MulticastSettings): Promise<string | null> {
  const answers = await Promise.all(groupNames.map((name) => probeMulticastGroup(multicast.groups[name], multicast)));
  const reason = answers.find((answer) => answer !== null) ?? null;
  return reason === null ? null : `multicast does not work on the network interface ${multicast.interface}: ${reason}`;
}

async function probeMulticastGroup(group: MulticastGroup, multicast: MulticastSettings): Promise<string | null> {
  const receiver = createSocket({ type: 'udp4', reuseAddr: true });
  const sender = createSocket('udp4');
  const place = `${group.address}:${group.port}`;
  try {
    await bindSocket(receiver, { port: group.port, address: multicastBindAddress(group.address), exclusive: true });
    receiver.addMembership(group.address, multicast.interface);
    receiver.setMulticastLoopback(true);
    await bindSocket(sender, { port: 0, address: multicast.interface });
    sender.setMulticastInterface(multicast.interface);
    sender.setMulticastTTL(multicast.timeToLive);
    sender.setMulticastLoopback(true);
    const comesBack = await receivesOwnDatagram(sender, receiver, group);
    return comesBack
      ? null
      : `a test message sent to ${place} never arrived. Choose another interface with --set interface=ADDRESS`;
  } catch (error) {
    return probeErrorReason(error as NodeJS.ErrnoException, place);
  } finally {
    receiver.close();
    sender.close();
  }
}

function bindSocket(socket: Socket, at: BindOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.once('error', reject);
    socket.bind(at, () => {
      socket.removeListener('error', reject);
      resolve();
    });
  });
}

/** Multicasts a test datagram to the group, and resolves to whether `receiver` gets it. Rejects if sending fails. */
async function receivesOwnDatagram(sender: Socket, receiver: Socket, group: MulticastGroup): Promise<boolean> {
  const token = randomBytes(16);
  for (let attempt = 0; attempt < multicastProbeAttempts; attempt++) {
    let limit: NodeJS.Timeout | undefined;
    const arrives = new Promise<boolean>((resolve, reject) => {
      for (const socket of [sender, receiver]) socket.on('error', reject);
      receiver.on('message', (bytes) => bytes.equals(token) && resolve(true));
      limit = setTimeout(() => resolve(false), multicastProbeIntervalMs);
      sender.send(token, group.port, group.address, (error) => error && reject(error));
    });
    if (await arrives.finally(() => clearTimeout(limit))) return true;
  }
  return false;
}

function probeErrorReason(error: NodeJS.ErrnoException, place: string): string {
  const { code } = error;
  if (code === 'EADDRNOTAVAIL' || code === 'ENODEV')
    return 'this computer has no active network interface with that address';
  if (code === 'EADDRINUSE') return `another program has reserved ${place} for itself`;
  if (code === 'ENETUNREACH' || code === 'EHOSTUNREACH')
    return `this computer has no network route to the multicast address ${place}`;
  return `the multicast address ${place} cannot be used (${errorReason(error)})`;
}
