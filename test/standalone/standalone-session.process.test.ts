/**
 * A session attached to nodes that were started by hand. It accepts some requests; the others can be carried out only
 * in the node's own terminal.
 */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type StandaloneSession, startStandaloneSession } from '../../src/standalone/standalone-session.js';
import {
  randomClientId,
  standaloneClusterId,
  type StandaloneNode,
  type StandaloneNodeOptions,
  startStandaloneNode,
} from '../../src/standalone/standalone-node.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import { createLogClient, stepLogClient } from '../../src/protocols/log/core/client/client.js';
import { standaloneClusterPreset } from '../../src/standalone/cluster-file.js';
import { discoveryFolders, userId } from '../../src/schema/discovery-file.js';
import type { SessionRequest } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { guardPath } from '../cluster/bundle.js';
import { observe, processEvent } from '../cluster/observer.js';
import { readArrivals, setWallClockAllTheTime } from '../cluster/times.js';
import { freeUdpPort } from '../free-port.js';

let folder: string;
const runtimeBefore = process.env.XDG_RUNTIME_DIR;
const open: { close(): Promise<void> }[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  process.env.XDG_RUNTIME_DIR = folder;
});
afterEach(async () => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  for (const each of open.splice(0)) await each.close();
  if (runtimeBefore === undefined) delete process.env.XDG_RUNTIME_DIR;
  else process.env.XDG_RUNTIME_DIR = runtimeBefore;
  rmSync(folder, { recursive: true, force: true });
});

const r0 = nodeId(0);
const logSettings = {
  members: [r0],
  joiners: [],
  quorums: { phase1: 1, phase2: 1 },
  app: 'kv',
  window: 8,
  batchMax: 4,
  snapshotEvery: 100,
  skipSlot: null,
} as const;

/** A cluster of one replica at a free port. */
async function createPlace() {
  const ports = [{ node: r0, port: await freeUdpPort() }];
  const base = {
    logSettings: logSettings,
    ports,
    diskFolder: null,
    logFolder: null,
    seed: 1,
    rules: [],
    note: () => {},
    report: () => {},
  };
  const fail = (failure: Error): never => {
    throw failure;
  };
  const configuration = { proposers: [], acceptors: [], learners: [], clients: [], log: logSettings };
  return {
    cluster: standaloneClusterId(logSettings, ports),
    preset: standaloneClusterPreset('config.txt', { logSettings, ports }, 1),
    replica: (more: Partial<StandaloneNodeOptions> = {}) => {
      const machine = createMachine({ configuration, self: r0, client: null });
      return begun(startStandaloneNode({ ...base, fail, node: r0, machine, ...more }));
    },
    client: () => {
      const self = randomClientId();
      const its = createLogClient({ self, replicas: [r0], app: 'kv', workload: null, startDelayMs: 0, batchMax: 4 });
      return begun(
        startStandaloneNode({ ...base, fail, node: self, machine: { step: (input) => stepLogClient(its, input) } }),
      );
    },
  };
}

async function begun(starting: Promise<StandaloneNode>): Promise<StandaloneNode> {
  const node = await starting;
  open.push(node);
  return node;
}

async function sessionOn({ preset, cluster }: Awaited<ReturnType<typeof createPlace>>): Promise<StandaloneSession> {
  const started = await startStandaloneSession(preset, { cluster, guardPath, programVersion: '0' });
  if (!started.ok) throw new Error('reason' in started ? started.reason : 'somebody watches already');
  open.push(started.session);
  return started.session;
}

const responds = (result: string) => (record: TraceRecord) =>
  record.kind === 'step' && record.effects.some((effect) => effect.type === 'respond' && effect.result === result);

test('a session forwards proposals and injects faults, and the nodes keep running after it closes', async () => {
  setWallClockAllTheTime();
  const place = await createPlace();
  const session = await sessionOn(place);
  const seen = observe(session);
  await place.replica();
  expect(await session.request({ type: 'propose', value: 'get A', proposer: null, client: null })).toEqual({
    ok: false,
    reason: expect.stringMatching(/^no client is running; start one with paxos-tui client --config \S*config\.txt$/),
  });
  const client = await place.client();
  const [found] = await Promise.all([
    seen.untilSome((record) => record.kind === 'process' && record.subject > 0),
    seen.until(processEvent(0, 'reporting')),
  ]);
  expect(found).toMatchObject({ event: { type: 'reporting', port: client.port, disk: client.diskId } });
  await session.request({ type: 'propose', value: 'put A 1', proposer: null, client: null });
  await seen.untilSome(responds('ok'));
  const { count, early } = readArrivals(seen.records);
  expect([count > 3, early]).toEqual([true, []]);

  expect(await session.request({ type: 'loss', node: null, lossRatio: 1 })).toEqual({ ok: true });
  client.propose('get A', null);
  await seen.untilSome((record) => record.kind === 'fate' && record.node === 0 && record.fate === 'lost');
  await session.close();
  // The faults end with the session, so the client gets answers again. The next session sees these answers.
  const next = observe(await sessionOn(place));
  await Promise.all([
    next.untilSome((record) => record.kind === 'process' && record.event.type === 'reporting' && record.subject > 0),
    next.until(processEvent(0, 'reporting')),
  ]);
  client.propose('put A 2', null);
  await next.untilSome(responds('ok'));
  open.splice(open.indexOf(client), 1);
  await client.close();
  await next.untilSome(
    (record) => record.kind === 'process' && record.event.type === 'not-reporting' && record.subject > 0,
  );
});

test.each<[SessionRequest, string]>([
  [{ type: 'kill', node: r0 }, 'r0 is not connected to this dashboard'],
  [{ type: 'restart', node: r0, wipe: true }, 'r0 was started by hand: start it again in its own terminal'],
  [{ type: 'pause', node: r0 }, 'r0 was started by hand: pause it with kill -STOP PID, resume with kill -CONT PID'],
  [
    { type: 'disk-lies', node: r0, lies: true },
    'r0 was started by hand: the dashboard cannot inject this kind of fault',
  ],
  [{ type: 'kill', node: nodeId(7) }, 'there is no node 7 in this cluster'],
  [{ type: 'loss', node: nodeId(7), lossRatio: 1 }, 'there is no node 7 in this cluster'],
  [
    { type: 'pause-cluster' },
    'nodes that were started by hand keep their own clocks, so the cluster cannot be paused; ' +
      '":hold" holds its messages back',
  ],
  [{ type: 'next-decree' }, 'cannot start a new slot by hand; send a request from a client instead'],
])('%j is refused', async (request, reason) => {
  const session = await sessionOn(await createPlace());
  expect(await session.request(request)).toEqual({ ok: false, reason });
});

test('a session can kill a replica, but a client must be stopped in its own terminal', async () => {
  const place = await createPlace();
  const session = await sessionOn(place);
  const seen = observe(session);
  const asked = new Promise((endProcess) => void place.replica({ endProcess }));
  const client = await place.client();
  const found = await seen.untilSome((record) => record.kind === 'process' && record.subject > 0);
  await seen.until(processEvent(0, 'reporting'));
  expect(client.port).toBeGreaterThan(0);
  const its = found.kind === 'process' ? found.subject : r0;
  expect(await session.request({ type: 'kill', node: its })).toMatchObject({
    ok: false,
    reason: expect.stringMatching(/ was started by hand: stop it in its own terminal$/),
  });
  const message = { from: its, incarnation: 1, step: 0, part: 0 };
  expect(await session.request({ type: 'held', node: r0, message, how: 'deliver' })).toEqual({
    ok: false,
    reason: 'this message to r0 has already been released or dropped',
  });
  expect(await session.request({ type: 'kill', node: r0 })).toEqual({ ok: true });
  expect(await asked).toBe('kill');
});

test('a cluster has one dashboard; a stale discovery file is replaced, and close() removes the file', async () => {
  const place = await createPlace();
  const session = await sessionOn(place);
  const options = { cluster: place.cluster, guardPath, programVersion: '0' };
  expect(await startStandaloneSession(place.preset, options)).toMatchObject({
    ok: false,
    otherDashboard: { pid: process.pid },
  });
  await session.close();
  const folderOfFiles = join(folder, 'paxos-tui', 'by-hand');
  expect(readdirSync(folderOfFiles)).toEqual([]);
  const dead = { url: 'ws://127.0.0.1:1/?view=x', controlToken: 'x', pid: 2 ** 22 + 1, startedAtMs: 0 };
  for (const left of [JSON.stringify(dead), '{"half":']) {
    writeFileSync(join(folderOfFiles, `${place.cluster}.json`), left, { mode: 0o600 });
    const next = await sessionOn(place);
    expect(readdirSync(folderOfFiles)).toEqual([`${place.cluster}.json`]);
    await next.close();
    expect(readdirSync(folderOfFiles)).toEqual([]);
  }
});

test('nodes find the dashboard even if XDG_RUNTIME_DIR names a folder that does not exist', async () => {
  process.env.XDG_RUNTIME_DIR = join(folder, 'of another login');
  vi.stubEnv('TMPDIR', folder);
  const place = await createPlace();
  const seen = observe(await sessionOn(place));
  await place.replica();
  await seen.until(processEvent(0, 'reporting'));
});

test('nodes with XDG_RUNTIME_DIR find a dashboard that was started without it, as by cron or `su -`', async () => {
  vi.stubEnv('TMPDIR', folder);
  vi.stubEnv('XDG_RUNTIME_DIR', '');
  const place = await createPlace();
  const session = await sessionOn(place);
  const seen = observe(session);
  vi.stubEnv('XDG_RUNTIME_DIR', folder);
  await place.replica();
  await seen.until(processEvent(0, 'reporting'));
  const options = { cluster: place.cluster, guardPath, programVersion: '0' };
  expect(await startStandaloneSession(place.preset, options)).toMatchObject({
    ok: false,
    otherDashboard: { pid: process.pid },
  });
});

test('without XDG_RUNTIME_DIR, the runtime folder in /run/user is searched, too', () => {
  vi.stubEnv('TMPDIR', folder);
  vi.stubEnv('XDG_RUNTIME_DIR', '');
  const ofLogin = `/run/user/${userId()}/paxos-tui/by-hand`;
  expect(discoveryFolders()).toEqual([join(folder, `paxos-tui-${userId()}`, 'by-hand'), ofLogin]);
});

test('a node without a disk gets its incarnation from the dashboard, even from a later one', async () => {
  const place = await createPlace();
  const foundAs = (incarnation: number) => (record: TraceRecord) =>
    record.kind === 'process' && record.event.type === 'reporting' && record.subjectIncarnation === incarnation;
  const session = await sessionOn(place);
  const seen = observe(session);
  const end = async (node: StandaloneNode): Promise<void> => {
    open.splice(open.indexOf(node), 1);
    await node.close();
  };
  const first = await place.replica();
  await seen.untilSome(foundAs(1));
  await end(first);
  const second = await place.replica();
  await seen.untilSome(foundAs(2));
  await session.close();
  const next = observe(await sessionOn(place));
  await next.untilSome(foundAs(2));
  await end(second);
  await place.replica();
  await next.untilSome(foundAs(3));
});
