/** The library function `connect`, with clusters that were started separately. */
import { createSocket } from 'node:dgram';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { connect, PaxosError } from '../../src/library.js';
import type { Client, ConnectOptions } from '../../src/library/paxos-tui.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { openCourse } from '../cli/course-programs.js';
import { type Program, start } from '../cli/program.js';
import { createClusters, realWorker } from '../cluster/clusters.js';

// A separate temporary folder keeps `connect` from finding the clusters of other tests.
const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
vi.stubEnv('TMPDIR', folder);
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

const { startReady } = createClusters();
const clients: Client[] = [];
const programs: Program[] = [];
afterEach(async () => {
  for (const client of clients.splice(0)) await client.close();
  for (const program of programs) program.kill('SIGKILL');
  await Promise.all(programs.splice(0).map(({ exit }) => exit));
});

async function open(options?: ConnectOptions): Promise<Client> {
  const client = await connect(options);
  clients.push(client);
  return client;
}

const errorOf = (request: Promise<unknown>): Promise<PaxosError> =>
  request.then(
    () => Promise.reject(new Error('it was answered')),
    (error: unknown) => (error instanceof PaxosError ? error : Promise.reject(error)),
  );

function freePort(): Promise<number> {
  const socket = createSocket('udp4');
  return new Promise((resolve) => {
    socket.bind(0, '127.0.0.1', () => {
      const { port } = socket.address();
      socket.close(() => resolve(port));
    });
  });
}

async function writeConfigFile(): Promise<string> {
  const config = path.join(folder, 'config.txt');
  const ports = await Promise.all([0, 1, 2].map(freePort));
  writeFileSync(config, ports.map((port) => `localhost ${port}\n`).join(''));
  return config;
}

test('replicas started by hand answer commands, including those sent before they started', async () => {
  const config = await writeConfigFile();
  const client = await open({ config, app: 'kv' });
  const written = client.put('a key', '1 "2"');
  const words = ['replica', '--config', config, '--app', 'kv', '--id'];
  programs.push(...[0, 1, 2].map((id) => start([...words, `${id}`], { cwd: folder })));
  await written;
  expect(await client.get('a key')).toBe('1 "2"');
  expect(await client.get('b')).toBeNull();
  expect(await client.submit('cas b (none) 3')).toBe('ok');
  expect([await client.delete('b'), await client.delete('b')]).toEqual([true, false]);
  expect(await client.submit('members remove r2')).toMatch(/^members .* from slot \d+ on$/);

  const other = await open({ config, app: 'kv' });
  const results = await Promise.all([client, other].map((each) => each.submit('append c x')));
  expect(results.sort()).toEqual(['ok, 1 characters', 'ok, 2 characters']);
});

test('an error says whether the command may have been executed', async () => {
  const client = await open({ config: await writeConfigFile(), app: 'kv' }); // No replica runs.
  const surelyNot = [
    client.propose('5'),
    client.submit('two\nlines'),
    client.submit(`put a ${'x'.repeat(16_000)}`),
    client.submit('get a', { signal: AbortSignal.abort() }),
  ];
  for (const error of await Promise.all(surelyNot.map(errorOf)))
    expect(error).toMatchObject({ mayHaveHappened: false });
  const late = await errorOf(client.submit('put a 1', { timeoutMs: 20 }));
  expect(late.message).toBe(
    '"put a 1": no answer within 0.02 s. The request may have been executed, or may be executed later',
  );
  const cancelling = new AbortController();
  const cancelled = errorOf(client.submit('put a 2', { signal: cancelling.signal }));
  cancelling.abort('enough');
  expect(await cancelled).toMatchObject({ mayHaveHappened: true, cause: 'enough' });
  const unanswered = errorOf(client.submit('put a 3', { timeoutMs: Infinity }));
  expect(await errorOf(client.submit('put a 3', { timeoutMs: 20 }))).toMatchObject({ mayHaveHappened: true });
  await client.close();
  expect((await unanswered).message).toContain('the client was closed. The request may have been executed');
  expect(await errorOf(client.submit('put a 4'))).toMatchObject({ mayHaveHappened: false });
});

test('propose() returns the decided value, which may be an earlier one', async () => {
  const { cluster, seen } = await startReady(realWorker);
  const client = await open();
  expect(await client.propose('blue')).toBe('blue');
  expect(await client.propose('red')).toBe('blue');
  await client.nextDecree();
  expect(await client.propose('red')).toBe('red');
  expect((await errorOf(client.submit('put a 1'))).message).toContain('call propose()');
  // Nobody can decide anything without a majority of the acceptors.
  await client.nextDecree();
  for (const node of [1, 2]) await cluster.request({ type: 'pause', node: nodeId(node) });
  const undecided = errorOf(client.propose('green'));
  await seen.untilSome(
    (record) => record.kind === 'step' && record.input.type === 'propose' && record.input.value === 'green',
  );
  await cluster.close();
  expect(await undecided).toMatchObject({ mayHaveHappened: true });
  expect((await errorOf(connect())).message).toBe(
    'you have no running cluster. To start an example cluster, run "paxos-tui run2" in another terminal',
  );
});

test('a submitted value is learned by all learners of a broadcast', async () => {
  const course = await openCourse();
  const learner = course.start('learner', 1);
  for (const id of [1, 2, 3]) course.start('acceptor', id);
  course.start('proposer', 1);
  const client = await open({ config: course.config });
  await Promise.all(['1', 'zwölf'].map((value) => client.submit(value)));
  await learner.lines(2);
  expect(Buffer.from(learner.out(), 'latin1').toString()).toBe('1\nzwölf\n');
  await client.close();
  await course.close();
});

test.each([
  [{ config: 'run3' }, 'run3: this cluster is not running; start it with "paxos-tui run3"'],
  [{ config: 'none.txt' }, 'none.txt: there is no such preset or file'],
])('%o is refused', async (options, sentence) => {
  expect((await errorOf(connect(options))).message).toContain(sentence);
});
