/** `startCluster` with other protocols, and in programs that end without `stop()`. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { startCluster } from '../../src/library.js';
import { type Program, recordsOf, start } from '../cli/program.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('decrees and a broadcast run side by side', async () => {
  const preset = { nodes: { proposers: 1, acceptors: 3, learners: 1 }, clients: [{ value: null }] };
  const [decrees, broadcast] = await Promise.all([startCluster({ preset }), startCluster({ preset: 'multicast' })]);
  try {
    expect([await decrees.client.propose('blue'), await decrees.client.propose('red')]).toEqual(['blue', 'blue']);
    await decrees.kill('a1');
    await decrees.client.nextDecree();
    expect(await decrees.client.propose('red')).toBe('red');
    await broadcast.kill(await broadcast.leader());
    expect(await broadcast.client.submit('zwölf')).toBe('');
    await expect(broadcast.client.submit('ö'.repeat(9_000))).rejects.toThrow(/too long: 18000 bytes/);
  } finally {
    const runs = await Promise.all([decrees.stop(), broadcast.stop()]);
    expect(runs.map(({ verdict }) => verdict.text)).toEqual(Array(2).fill('no property was violated'));
  }
});

const record = path.join(folder, 'run.ndjson');

/** Runs a program that starts a cluster, pauses a node, and then does `ending`. */
function startProgram(ending: string, isThread = false): Program {
  const file = path.join(folder, 'program.mjs');
  const library = path.join(import.meta.dirname, '../../dist/library.cjs');
  const text = `import { startCluster } from ${JSON.stringify(library)};
    import { parentPort } from 'node:worker_threads';
    const cluster = await startCluster({ set: { f: 0 }, record: ${JSON.stringify(record)}, presett: 1 });
    await cluster.client.put('a', '1');
    await cluster.pause('r0');
    ${ending}`;
  rmSync(record, { force: true });
  writeFileSync(file, text);
  const thread = `const thread = new worker_threads.Worker(${JSON.stringify(file)});
    thread.on("message", () => thread.terminate().then(() => console.log("ended")));
    setInterval(() => {}, 1000);`;
  return start([], { shell: `exec '${process.execPath}' ${isThread ? `-e '${thread}'` : `'${file}'`}` });
}

const lastRecordKind = () => recordsOf(readFileSync(record, 'utf8')).at(-1)?.kind;

test.each([
  ['', { code: 0 }],
  ["throw new Error('the test failed');", { code: 1 }],
  ['process.exit(7);', { code: 7 }],
  ["process.kill(process.pid, 'SIGINT'); await cluster.client.get('a');", { signal: 'SIGINT' }],
  ["process.kill(process.pid, 'SIGKILL');", { signal: 'SIGKILL' }],
])('nothing but the recording is left after: %s', async (ending, exit) => {
  const program = startProgram(ending);
  expect(await program.exit).toMatchObject(exit);
  await program.nothingLeft();
  expect(lastRecordKind()).toBe('end');
  expect(program.stderr()).toContain('"presett" has no effect on startCluster()');
});

test('a cluster ends with the thread that started it', async () => {
  const program = startProgram("parentPort.postMessage(0); await cluster.client.get('a');", true);
  await program.waitFor(/ended/);
  await expect.poll(() => program.left().length, { timeout: 60_000 }).toBe(1);
  expect(lastRecordKind()).toBe('end');
  program.kill('SIGKILL');
  await program.nothingLeft();
});

test('if the owner of the cluster is killed, calls fail and nothing is left', async () => {
  const program = startProgram(`console.log('started');
    await cluster.client.get('a').catch((error) => console.log(error.mayHaveHappened));
    await cluster.stop().catch((error) => console.log(error.message));`);
  await program.waitFor(/started/);
  const commandOf = (pid: number) => spawnSync('ps', ['-ww', '-o', 'command=', '-p', `${pid}`]).stdout;
  const owner = program.left().find((pid) => commandOf(pid).includes('cluster-owner'));
  process.kill(Number(owner), 'SIGKILL');
  await program.exit;
  expect(program.stdout()).toBe('started\ntrue\nstop(): the process that runs the cluster has ended (SIGKILL)\n');
  await program.nothingLeft();
});
