/**
 * UDP ports for programs that a test starts, kills and starts again. They lie below the range from which the system
 * serves port 0, since any socket of another test may get such a port while it is not bound.
 */
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

const range = { from: 22_000, to: 32_000 };
const blockSize = 50;

/** A block of ports belongs to the process that listens on its first port with TCP, until that process ends. */
async function claimBlock(): Promise<number> {
  for (let first = range.from; first < range.to; first += blockSize) {
    const isClaimed = await new Promise<boolean>((resolve) => {
      const server = createServer().once('error', () => resolve(false));
      server.listen(first, '127.0.0.1', () => resolve(true)).unref();
    });
    if (isClaimed) return first;
  }
  throw new Error(`all blocks of ports from ${range.from} to ${range.to} are taken`);
}

function isFree(port: number): Promise<boolean> {
  const socket = createSocket('udp4');
  return new Promise((resolve) => {
    socket.once('error', () => socket.close(() => resolve(false)));
    socket.bind({ port, exclusive: true }, () => socket.close(() => resolve(true)));
  });
}

async function* freePorts(): AsyncGenerator<number, never> {
  for (;;) {
    const first = await claimBlock();
    for (let port = first + 1; port < first + blockSize; port++) if (await isFree(port)) yield port;
  }
}

const ports = freePorts();

/** A port that is free, and that no other call gets while this process lives. */
export const freeUdpPort = async (): Promise<number> => (await ports.next()).value;

export const freeUdpPorts = (count: number): Promise<number[]> =>
  Promise.all(Array.from({ length: count }, freeUdpPort));
