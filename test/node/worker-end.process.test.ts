/** The conditions under which a real worker exits, and its exit code and message. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { describe, expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import type { NodeRecord } from '../../src/schema/trace.js';
import { startRawWorker, startWorker } from './fixtures/real-worker.js';
import { createWorkerStand } from './fixtures/worker-stand.js';

const decree = decreeNumber(0);
const prepare = (round: number) => ({ type: 'prepare', decree, ballot: { round, node: nodeId(0) } }) as const;
const isStepOf =
  (type: string) =>
  (record: NodeRecord): boolean =>
    record.kind === 'step' && record.input.type === 'message' && record.input.message.type === type;

const stand = createWorkerStand();

describe('a worker that loses its control link', () => {
  test('exits with code 5', async () => {
    const { worker } = await stand.booted();
    stand.hub.close();
    expect(await worker.exit).toEqual({
      code: 5,
      signal: null,
      lastWords: 'this node lost its connection to the paxos-tui process that started it\n',
    });
  });

  test('exits even if the hub keeps accepting and dropping its connections', async () => {
    const { worker, visit } = await stand.booted();
    visit.drop();
    const turnAway = async (): Promise<never> => {
      for (;;) (await stand.hub.visit()).drop();
    };
    const exit = await Promise.race([worker.exit, turnAway()]);
    expect(exit.code).toBe(5);
  });
});

describe('a worker', () => {
  test('exits on a stop frame, after it has sent its records', async () => {
    const { worker, visit } = await stand.booted();
    for (let round = 1; round <= 30; round++) await stand.impostor.send(visit, prepare(round));
    for (let round = 1; round <= 30; round++) await stand.impostor.hears('promise');
    visit.say({ type: 'stop' });
    expect(await worker.exit).toEqual({ code: 0, signal: null, lastWords: '' });
    expect(visit.records.filter(isStepOf('prepare'))).toHaveLength(30);
  });

  test('dies of a SIGTERM from outside, after it has sent its records', async () => {
    const { worker, visit } = await stand.booted();
    for (let round = 1; round <= 30; round++) await stand.impostor.send(visit, prepare(round));
    for (let round = 1; round <= 30; round++) await stand.impostor.hears('promise');
    worker.process.kill('SIGTERM');
    expect(await worker.exit).toEqual({ code: null, signal: 'SIGTERM', lastWords: '' });
    expect(visit.records.filter(isStepOf('prepare'))).toHaveLength(30);
  });

  test('exits with code 70 and one sentence on a broken invariant, after sending its records', async () => {
    const worker = await startWorker({ hubUrl: stand.hub.url }, [
      '--require',
      './test/node/fixtures/throws-at-sigusr2.cjs',
    ]);
    const visit = await stand.hub.visit();
    stand.impostor.introduce(visit);
    for (let round = 1; round <= 30; round++) await stand.impostor.send(visit, prepare(round));
    for (let round = 1; round <= 30; round++) await stand.impostor.hears('promise');
    worker.process.kill('SIGUSR2');
    expect(await worker.exit).toEqual({
      code: 70,
      signal: null,
      lastWords: 'a quorum of 2 met 3 acceptors (set PAXOS_TUI_STACK=1 to see where)\n',
    });
    await visit.closed;
    expect(visit.records.filter(isStepOf('prepare'))).toHaveLength(30);
  });

  test('ignores SIGINT', async () => {
    const { worker, visit } = await stand.booted();
    worker.process.kill('SIGINT');
    await stand.impostor.send(visit, prepare(4));
    await stand.impostor.hears('promise');
    expect(worker.process.exitCode).toBeNull();
  });

  test.each([
    [{ point: 'before-persist', on: 'prepare', nth: 1 }, null],
    [{ point: 'after-persist', on: 'prepare', nth: 2 }, 'promise'],
    [{ point: 'before-send', on: 'promise', nth: 2 }, 'promise'],
  ] as const)('exits with code 42 at the planned crash %o', async (crash, answer) => {
    const { worker, visit } = await stand.booted({ crashes: [{ node: nodeId(1), ...crash }] });
    await stand.impostor.send(visit, prepare(4));
    if (answer !== null) {
      await stand.impostor.hears(answer);
      await stand.impostor.send(visit, prepare(5));
    }
    const exit = await worker.exit;
    expect(exit).toMatchObject({ code: 42, signal: null });
    expect(exit.lastWords).toBe(`planned crash: ${crash.point} of ${crash.on} ${crash.nth}\n`);
  });

  test('reports the steps before a planned crash, and the one that it cuts short', async () => {
    const crash = { node: nodeId(1), point: 'before-send', on: 'promise', nth: 4 } as const;
    const { worker, visit } = await stand.booted({ crashes: [crash] });
    await stand.impostor.send(visit, prepare(4));
    await stand.impostor.hears('promise');
    // The repeats need no disk write, and arrive together, so their records wait in one batch.
    worker.process.kill('SIGSTOP');
    for (let repeat = 0; repeat < 3; repeat++) await stand.impostor.send(visit, prepare(4));
    worker.process.kill('SIGCONT');
    await visit.closed;
    const sent = { effects: expect.arrayContaining([expect.objectContaining({ type: 'send' })]) };
    const unsent = { effects: [], cutOff: [{ type: 'send', message: { type: 'promise' } }] };
    expect(visit.records.filter(isStepOf('prepare'))).toMatchObject([sent, sent, sent, unsent]);
  });
});

describe('a worker that cannot start', () => {
  test('reports a required port that is in use, but replaces a port that is only preferred', async () => {
    const socket = createSocket('udp4').bind(0, '127.0.0.1');
    await once(socket, 'listening');
    const { port } = socket.address();
    const worker = await startWorker({ hubUrl: stand.hub.url, port, portRequired: true });
    const lastWords = `UDP port ${port} of 127.0.0.1 is not available: it is in use\n`;
    expect(await worker.exit).toEqual({ code: 3, signal: null, lastWords });
    await startWorker({ hubUrl: stand.hub.url, port, portRequired: false });
    expect((await stand.hub.visit()).hello.port).not.toBe(port);
    socket.close();
  });

  test('reports that it received no options', async () => {
    const worker = await startRawWorker('');
    const lastWords =
      'this internal script got no options on standard input. Do not start it yourself; run paxos-tui instead\n';
    expect(await worker.exit).toEqual({ code: 2, signal: null, lastWords });
  });
});
