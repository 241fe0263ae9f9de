/** The library function `connect`, with clusters that were started separately. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { writeKeyFile } from '../../src/standalone/hosts/key-file.js';
import { connect, PaxosError } from '../../src/library.js';
import type { Client, ConnectOptions } from '../../src/library/paxos-tui.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { openCourse } from '../standalone/commands/course-programs.js';
import { mainPath, type Program, start } from '../cli/program.js';
import { createClusters, realWorker } from '../cluster/clusters.js';
import { freeUdpPort, freeUdpPorts } from '../free-port.js';
import { lacks } from '../needs.js';

// A separate temporary folder keeps `connect` from finding the clusters of other tests.
const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
vi.stubEnv('TMPDIR', folder);
// Replicas announce their app here.
vi.stubEnv('XDG_RUNTIME_DIR', folder);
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

async function writeConfigFile(): Promise<string> {
  const config = path.join(folder, 'config.txt');
  const ports = await freeUdpPorts(3);
  writeFileSync(config, ports.map((port) => `localhost ${port}\n`).join(''));
  return config;
}

test('replicas started by hand answer commands, including those sent before they started', async () => {
  const config = await writeConfigFile();
  // Nothing says yet which app the replicas will run.
  const client = await open({ config });
  const written = Promise.all([client.put('a key', '1 "2"'), client.submit('put early 1')]);
  const words = ['replica', '--config', config, '--app', 'kv', '--id'];
  programs.push(...[0, 1, 2].map((id) => start([...words, `${id}`], { cwd: folder })));
  await written;
  expect(await client.get('a key')).toBe('1 "2"');
  expect([await client.get('early'), await client.get('b')]).toEqual(['1', null]);
  expect(await client.submit('cas b (none) 3')).toBe('ok');
  expect([await client.delete('b'), await client.delete('b')]).toEqual([true, false]);
  expect(await client.submit('members remove r2')).toMatch(/^members .* from slot \d+ on$/);

  const other = await open({ config, app: 'kv' });
  const results = await Promise.all([client, other].map((each) => each.submit('append c x')));
  expect(results.sort()).toEqual(['ok, 1 characters', 'ok, 2 characters']);
});

test('replicas started by hand are reached while a dashboard watches them', async () => {
  const config = await writeConfigFile();
  const words = ['--config', config, '--app', 'kv'];
  const watcher = start([], {
    shell: `TMPDIR=${folder} exec ${process.execPath} ${mainPath} attach ${words.join(' ')} --json`,
    cwd: folder,
  });
  // The folder holds the disks of another test's replicas.
  const cwd = mkdtempSync(path.join(folder, 'watched-'));
  programs.push(watcher, ...[0, 1, 2].map((id) => start(['replica', ...words, '--id', `${id}`], { cwd })));
  await watcher.waitFor(/"kind":"step"/);
  const client = await open({ config });
  await client.put('a', '1');
  expect(await client.get('a')).toBe('1');
});

test('a cluster is found by its file, however the path is written', async () => {
  const file = path.join(folder, 'open.yaml');
  writeFileSync(
    file,
    'title: open\nteaches: waits\nnodes: { proposers: 1, acceptors: 1, learners: 1 }\n' +
      'clients: [{ value: late, after: 250s }]\nrules: [{ to: l2, loss: 100% }]\n' +
      'expect: { outcome: decided, within: 300s }\n',
  );
  const shell = `TMPDIR='${folder}' exec '${process.execPath}' '${mainPath}' ./open.yaml --headless --json`;
  const program = start([], { shell, cwd: folder });
  programs.push(program);
  await program.waitFor(/"kind":"step"/);
  expect(await (await open({ config: file })).propose('blue')).toBe('blue');
  program.kill('SIGTERM');
  await program.exit;
});

test.skipIf(lacks('Linux'))('replicas on several hosts are reached with their key', async () => {
  const [config, key] = [path.join(folder, 'hosts.txt'), path.join(folder, 'cluster.key')];
  const port = await freeUdpPort();
  writeFileSync(config, [2, 3, 4].map((host) => `127.0.0.${host} ${port}\n`).join(''));
  writeKeyFile(key);
  const words = ['replica', '--config', config, '--key', key, '--app', 'kv', '--storage', 'memory', '--id'];
  programs.push(...[0, 1, 2].map((id) => start([...words, `${id}`], { cwd: folder })));
  expect((await errorOf(connect({ config }))).message).toContain('need the option "key"');
  const client = await open({ config, key, app: 'kv' });
  await client.put('a', '1');
  expect(await client.get('a')).toBe('1');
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
  expect((await errorOf(connect())).message).toMatch(/^you have no running cluster\. .* the option "config"$/);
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
  [{ config: 'replicas' }, 'replicas: this cluster is not running'],
  [{ config: 'multicast' }, 'multicast: this cluster is not running'],
  [{ config: 'presets/replicas.yaml' }, 'presets/replicas.yaml: this cluster is not running'],
  [{ config: 'none.txt' }, 'none.txt: there is no such preset or file'],
])('%o is refused', async (options, sentence) => {
  expect((await errorOf(connect(options))).message).toContain(sentence);
});
