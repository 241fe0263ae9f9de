/** `paxos-tui attach --config`: dashboards attach to replicas and clients that were started by hand. */
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { toCurrentRecord } from '../../../src/schema/released-names.js';
import { createJudge } from '../../../src/checker/judge.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { mainPath, type Program, run, start } from '../../cli/program.js';
import { freeUdpPorts } from '../../free-port.js';

let folder: string;
let config: string;
let meetings: string;
const runtimeBefore = process.env.XDG_RUNTIME_DIR;

beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
  config = path.join(folder, 'config.txt');
  writeFileSync(config, (await freeUdpPorts(3)).map((port) => `localhost ${port}\n`).join(''));
  process.env.XDG_RUNTIME_DIR = path.join(folder, 'runtime');
  mkdirSync(process.env.XDG_RUNTIME_DIR, { mode: 0o700 });
  meetings = path.join(process.env.XDG_RUNTIME_DIR, 'paxos-tui', 'by-hand');
});
afterAll(() => {
  if (runtimeBefore === undefined) delete process.env.XDG_RUNTIME_DIR;
  else process.env.XDG_RUNTIME_DIR = runtimeBefore;
  rmSync(folder, { recursive: true });
});

const running: Program[] = [];
afterEach(async () => {
  for (const program of running) program.kill('SIGKILL');
  await Promise.all(running.splice(0).map(({ exit }) => exit));
  rmSync(path.join(folder, 'disks'), { recursive: true, force: true });
  rmSync(path.dirname(meetings), { recursive: true, force: true });
});

const begun = (program: Program): Program => {
  running.push(program);
  return program;
};
const hubFiles = (): string[] => readdirSync(meetings).filter((name) => name.endsWith('.json'));
const ofApp = ['--config', 'config.txt', '--app', 'kv'];
const replica = (id: number): Program => begun(start(['replica', '--id', `${id}`, ...ofApp], { cwd: folder }));
const attach = (...words: string[]): Program => begun(start(['attach', ...ofApp, ...words], { cwd: folder }));

/** Runs a client that sends each operation after the previous one was answered. */
async function asked(...operations: readonly string[]): Promise<void> {
  const words = ['client', ...ofApp].join(' ');
  const lines = operations.map((operation) => `'${operation}'`).join(' ');
  const shell = `printf '%s\\n' ${lines} | '${process.execPath}' '${mainPath}' ${words}`;
  const client = begun(start([], { shell, cwd: folder }));
  expect(await client.exit, client.stderr()).toMatchObject({ code: 0 });
}

async function threeReplicas(): Promise<Program[]> {
  const all = [0, 1, 2].map(replica);
  await Promise.all(all.map((each) => each.waitFor(/^(?:this replica now leads|the leader is replica)/m)));
  return all;
}

const recordsOf = (watcher: Program): readonly TraceRecord[] =>
  watcher
    .stdout()
    .split('\n')
    .slice(0, -1)
    .map((line) => toCurrentRecord(JSON.parse(line)));

/** Matches the line of a process event. Traces keep the event names of the first release, such as `found`. */
const eventOf = (node: number, incarnation: number, event: 'found' | 'unheard', rest = ''): RegExp =>
  new RegExp(`"subject":${node},"subjectIncarnation":${incarnation},"event":\\{"type":"${event}"${rest}`);

const allFound = (watcher: Program): Promise<unknown> =>
  Promise.all([0, 1, 2].map((node) => watcher.waitFor(eventOf(node, 1, 'found'))));

/** Returns the slot of the snapshot that each node reported when it connected. */
const slotsHeld = (records: readonly TraceRecord[]): ReadonlyMap<number, number> =>
  new Map(
    records.flatMap((record) => {
      if (record.kind !== 'step' || record.input.type !== 'boot') return [];
      const [snapshot] = record.input.recovered;
      return snapshot?.type === 'log-snapshot' ? [[record.node, snapshot.slot] as const] : [];
    }),
  );

function verdictOf(records: readonly TraceRecord[]) {
  const judge = createJudge();
  for (const record of records) judge.fold(record);
  return judge.verdict();
}

describe('replicas and a client that were started by hand', () => {
  test('report their state, can leave and reconnect, and keep running when the dashboard is killed', async () => {
    const replicas = await threeReplicas();
    await asked('put A 1', 'put B 2');
    const watcher = attach('--json');
    await allFound(watcher);
    await Promise.all([0, 1, 2].map((node) => watcher.waitFor(new RegExp(`"node":${node},.*"type":"log-snapshot"`))));
    // A change of the leader or a resent request takes a slot of its own.
    for (const node of [0, 1, 2]) expect(slotsHeld(recordsOf(watcher)).get(node)).toBeGreaterThanOrEqual(3);

    // Reading a value that was written before the dashboard attached is no violation.
    await asked('get B', 'put A 3', 'get A');
    await watcher.waitFor(/"type":"respond",.*"result":"3"/);
    await watcher.waitFor(/"event":\{"type":"unheard","how":"left"\}/);

    expect(verdictOf(recordsOf(watcher))).toMatchObject({ isOnlyUnwatched: true, violations: [] });

    replicas[1]?.kill('SIGKILL');
    await watcher.waitFor(eventOf(1, 1, 'unheard', ',"how":"lost"'));
    replica(1);
    await watcher.waitFor(eventOf(1, 2, 'found'));
    await asked('put C 4');
    const { state, violations, unknown } = verdictOf(recordsOf(watcher));
    expect({ state, violations }).toEqual({ state: 'unknown', violations: [] });
    expect(unknown).toContainEqual(expect.stringMatching(/^the recording is missing steps 0 to \d+ of r0$/));

    const [file = ''] = readdirSync(meetings);
    expect(statSync(path.join(meetings, file)).mode & 0o777).toBe(0o600);
    expect(statSync(meetings).mode & 0o777).toBe(0o700);
    watcher.kill('SIGKILL');
    await watcher.exit;
    await asked('put D 5');
    const next = attach('--json');
    await Promise.all([next.waitFor(eventOf(0, 1, 'found')), next.waitFor(eventOf(1, 2, 'found'))]);
    await next.waitFor(/"node":2,.*"type":"log-snapshot"/);
    expect(slotsHeld(recordsOf(next)).get(2)).toBeGreaterThanOrEqual(9);

    next.kill('SIGINT');
    expect(await next.exit).toMatchObject({ code: 130 });
    expect(hubFiles()).toEqual([]);
    await Promise.all([watcher.nothingLeft(), next.nothingLeft()]);
    await replicas[0]?.waitFor(/^the dashboard has disconnected$/m);
    await asked('get D');
  });

  test('report everything if they start after the dashboard, so the verdict is that safety holds', async () => {
    const watcher = attach('--json');
    await watcher.waitFor(/"kind":"run"/);
    await threeReplicas();
    await asked('put A 1', 'get A');
    await watcher.waitFor(/"event":\{"type":"unheard","how":"left"\}/);
    await watcher.waitFor(/"type":"applied","decree":1,/);
    const { state, unknown, violations } = verdictOf(recordsOf(watcher));
    expect({ state, unknown, violations }).toEqual({ state: 'holds', unknown: [], violations: [] });
  });
});

test('a second dashboard receives the records from the first one, and exits with it', async () => {
  await threeReplicas();
  const first = attach('--json');
  await allFound(first);
  const second = attach('--json');
  await allFound(second);
  expect(second.stderr()).toMatch(
    /^paxos-tui: another dashboard \(process \d+\) already watches this cluster; yours will show/,
  );
  const [run] = recordsOf(second);
  expect(run).toEqual(recordsOf(first)[0]);
  const recording = attach('--record', 'trace.ndjson');
  expect(await recording.exit).toMatchObject({ code: 2 });
  first.kill('SIGTERM');
  expect(await first.exit).toMatchObject({ code: 143 });
  await second.exit;
  expect(recordsOf(second).at(-1)).toMatchObject({
    kind: 'end',
    reason: 'the dashboard was closed; the nodes keep running',
  });
  expect(hubFiles()).toEqual([]);
});

test('client and attach need no --app if the replicas run on this host', async () => {
  const [one] = await threeReplicas();
  const client = begun(
    start([], {
      shell: `echo 'cas A 1 2' | '${process.execPath}' '${mainPath}' client --config config.txt`,
      cwd: folder,
    }),
  );
  await client.exit;
  expect(client.stdout()).toBe('no: the value is (none)\n');
  await allFound(begun(start(['attach', '--config', 'config.txt', '--json'], { cwd: folder })));
  const notes = (): number => readdirSync(meetings).filter((name) => name.startsWith('replicas-')).length;
  expect(notes()).toBe(3);
  one?.kill('SIGTERM');
  await one?.exit;
  expect(notes()).toBe(2);
});

describe('discovery files that other users could have read or created are not trusted', () => {
  test('nodes ignore a discovery file that other users can read', async () => {
    const watcher = attach('--json');
    await watcher.waitFor(/"kind":"run"/);
    const [file = ''] = readdirSync(meetings);
    chmodSync(path.join(meetings, file), 0o644);
    const one = replica(0);
    await one.waitFor(/^waiting for replicas 1 and 2$/m);
    expect(one.stderr()).toBe(
      `paxos-tui: ${path.join(meetings, file)} is ignored, because other users have access to it ` +
        '(permissions 644). Remove the file and run "paxos-tui attach" again\n',
    );
    expect(watcher.stdout()).not.toMatch(/"found"/);
  });

  test('attach fails if the discovery folder is a symbolic link', async () => {
    mkdirSync(path.dirname(meetings));
    symlinkSync(folder, meetings);
    const watcher = attach('--json');
    expect(await watcher.exit).toMatchObject({ code: 2 });
    expect(watcher.stderr()).toBe(
      `paxos-tui: cannot attach to this cluster: ${meetings} is a link or a file, ` +
        `but paxos-tui needs a folder there. Remove it and start again\n`,
    );
  });
});

test('attach says how to start a cluster if none is running', async () => {
  const sentence = 'you have no running cluster; start one with "paxos-tui PRESET"';
  expect(await run('attach')).toEqual({ code: 2, stdout: '', stderr: `paxos-tui: ${sentence}\n` });
});

describe('attach --key fails with one sentence', () => {
  const file = (name: string, text: string): string => {
    writeFileSync(path.join(folder, name), text, { mode: 0o600 });
    return path.join(folder, name);
  };

  test('if its port is in use, and leaves no discovery file', async () => {
    const hosts = file('hosts.txt', [2, 3, 4].map((host) => `127.0.0.${host} 10000\n`).join(''));
    const key = file('cluster.key', `${'5a'.repeat(32)}\n`);
    const taken = createServer().listen(0, '0.0.0.0');
    await once(taken, 'listening');
    const { port } = taken.address() as AddressInfo;
    const words = ['attach', '--config', hosts, '--key', key, '--port', `${port}`, '--headless'];
    const { code, stderr } = await run(...words).finally(() => taken.close());
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr:
        `paxos-tui: cannot attach to this cluster: TCP port ${port} is not available: it is in use; ` +
        'choose another port with --port\n',
    });
    expect(readdirSync(meetings)).toEqual([]);
  });

  test('for a multicast configuration, whose nodes use no key', async () => {
    const groups = ['clients', 'proposers', 'acceptors', 'learners'];
    const conf = file('paxos.conf', groups.map((name, index) => `${name} 239.0.0.1 ${5_000 + index}\n`).join(''));
    const { code, stderr } = await run('attach', '--config', conf, '--key', 'cluster.key', '--headless');
    const sentence = `the nodes of ${conf} use multicast, which needs no key; leave out --key`;
    expect({ code, stderr }).toEqual({ code: 2, stderr: `paxos-tui: --key cluster.key: ${sentence}\n` });
  });
});
