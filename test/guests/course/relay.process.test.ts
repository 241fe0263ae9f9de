/** The relay loses datagrams, rather than keep more of them than its limits allow. */
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Backpressure } from '../../../src/cluster/run/backpressure.js';
import { queuedBytesMax, waitingBytesMax } from '../../../src/guests/course/frames.js';
import { startRelay } from '../../../src/guests/course/relay.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { mainPath } from '../../cli/program.js';
import { lacks } from '../../needs.js';

const node = nodeId(0);
const ports = { clients: 10_000, proposers: 10_001, acceptors: 10_002, learners: 10_003 };
const places = [{ node, group: '239.77.0.1', ports, own: 'clients' }] as const;
const datagram = { from: node, roleIndex: 0, to: node, bytes: Buffer.alloc(60_000) };
const neverReads = `
  const socket = require('node:dgram').createSocket({ type: 'udp4', reuseAddr: true });
  socket.bind(${ports.clients}, () => {
    socket.addMembership('${places[0].group}');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;

test.skipIf(lacks('a private network'))('a program that never reads is sent large datagrams', async () => {
  const events = new EventEmitter();
  const relay = await startRelay(path.join(path.dirname(mainPath), 'relay.cjs'), places, {
    backpressure: new Backpressure(),
    onEvent: ({ type }) => events.emit(type),
    onDatagram: () => {},
    onUnexpectedExit: () => events.emit('error', new Error('the relay has exited')),
  });
  if (typeof relay === 'string') throw new Error(relay);
  onTestFinished(() => relay.close());
  relay.sendCommand({ type: 'open', places });
  await once(events, 'opened');
  relay.sendCommand({ type: 'begin', node });
  const [command = '', ...words] = [...relay.commandPrefix, process.execPath, '-e', neverReads];
  const program = spawn(command, words, { stdio: 'ignore' });
  onTestFinished(() => void program.kill('SIGKILL'));
  await once(events, 'listens');
  const overflow = once(events, 'overflow');

  const countFor = (bytes: number): number => Math.ceil(bytes / datagram.bytes.length);
  const sent = Array.from({ length: 2 * countFor(waitingBytesMax) }, () => relay.sendDatagram(datagram));
  expect(sent.indexOf(false)).toBeGreaterThanOrEqual(countFor(waitingBytesMax));

  // These are far fewer than the limit on their number.
  for (let count = 0; count < countFor(queuedBytesMax); count += relay.sendDatagram(datagram) ? 1 : 0) await nextTurn();
  await overflow;
});
