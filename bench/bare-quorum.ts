/**
 * Baseline: the path of a command without a protocol. The client sends a command to a leader, which sends it to two
 * followers and replies to the client after the first answer. All four are plain Node processes; this one is the
 * client.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';

const opening = `const lookup = (name, options, found) => found(null, name, 4);
  const socket = require('node:dgram').createSocket({ type: 'udp4', lookup });
  socket.bind(0, '127.0.0.1', () => console.log(socket.address().port));
  const send = (bytes, port) => socket.send(bytes, port, '127.0.0.1');`;

const followerProgram = `${opening}
  socket.on('message', (bytes, from) => send(bytes, from.port));`;

/** Each datagram begins with the number of its command, so the leader can ignore the slower follower's answer. */
const leaderProgram = `${opening}
  const followers = process.argv.slice(1).map(Number);
  let open = { number: -1, client: 0 };
  socket.on('message', (bytes, { port }) => {
    const number = bytes.readUInt32LE(0);
    if (!followers.includes(port)) {
      open = { number, client: port };
      for (const follower of followers) send(bytes, follower);
    } else if (number === open.number) {
      send(bytes, open.client);
      open = { number: -1, client: 0 };
    }
  });`;

export type BareQuorum = {
  /** Sends one command and returns its latency in milliseconds. */
  command(): Promise<number>;
  close(): void;
};

export async function startBareQuorum(): Promise<BareQuorum> {
  const children: ChildProcess[] = [];
  const start = async (program: string, ...words: readonly string[]): Promise<string> => {
    const child = spawn(process.execPath, ['-e', program, ...words], { stdio: ['ignore', 'pipe', 'ignore'] });
    children.push(child);
    const [line] = await once(child.stdout, 'data');
    return String(line).trim();
  };
  const followers = await Promise.all([start(followerProgram), start(followerProgram)]);
  const leader = Number(await start(leaderProgram, ...followers));
  const socket = createSocket({ type: 'udp4', lookup: (name, _options, found) => found(null, name, 4) });
  const payload = Buffer.alloc(64);
  let number = 0;
  return {
    async command() {
      payload.writeUInt32LE(number++, 0);
      const startedAt = performance.now();
      socket.send(payload, leader, '127.0.0.1');
      await once(socket, 'message');
      return performance.now() - startedAt;
    },
    close() {
      socket.close();
      for (const child of children) child.kill();
    },
  };
}
