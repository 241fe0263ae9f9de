/**
 * A session on an atomic broadcast whose nodes were started by hand. It finds the nodes by their multicast groups,
 * shows them, and forwards requests to them.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type StandaloneSession, startStandaloneSession } from '../../src/standalone/standalone-session.js';
import {
  broadcastClusterId,
  type StandaloneBroadcastNode,
  startStandaloneBroadcastNode,
} from '../../src/standalone/standalone-broadcast-node.js';
import { type NodeId, nodeId } from '../../src/paxos/ballot.js';
import { groupOf, nodeInGroup } from '../../src/paxos/settings/groups.js';
import { createBroadcastMachine } from '../../src/protocols/broadcast/core/machine.js';
import { majorityQuorums } from '../../src/paxos/quorum.js';
import { presetOfPaxosConf } from '../../src/standalone/multicast-file.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { freeGroups } from '../node/fixtures/free-group.js';
import { guardPath } from '../cluster/bundle.js';
import { observe } from '../cluster/observer.js';
import { readArrivals, setWallClockAllTheTime } from '../cluster/times.js';

let folder: string;
const runtimeBefore = process.env.XDG_RUNTIME_DIR;
const open: { close(): Promise<void> }[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  process.env.XDG_RUNTIME_DIR = folder;
});
afterEach(async () => {
  vi.restoreAllMocks();
  for (const each of open.splice(0)) await each.close();
  if (runtimeBefore === undefined) delete process.env.XDG_RUNTIME_DIR;
  else process.env.XDG_RUNTIME_DIR = runtimeBefore;
  rmSync(folder, { recursive: true, force: true });
});

async function createPlace() {
  const multicast = { groups: await freeGroups(), interface: '127.0.0.1', timeToLive: 0, acceptorsMax: 1 };
  const acceptors = [nodeInGroup('acceptors', 1)];
  const configuration = {
    clients: [nodeInGroup('clients', 1)],
    proposers: [nodeInGroup('proposers', 1)],
    acceptors,
    learners: [nodeInGroup('learners', 1)],
    log: {
      ...{ members: acceptors, joiners: [], quorums: majorityQuorums(1), app: 'chat' as const },
      ...{ window: 8, batchMax: 8, snapshotEvery: 1_000_000, skipSlot: null },
    },
    multicast,
  };
  const preset = presetOfPaxosConf('paxos.conf', configuration, 1);
  const cluster = broadcastClusterId(multicast);
  return {
    async session(): Promise<StandaloneSession> {
      const started = await startStandaloneSession(preset, { cluster, guardPath, programVersion: '0' });
      if (!started.ok) throw new Error('reason' in started ? started.reason : 'somebody watches already');
      open.push(started.session);
      return started.session;
    },
    async start(node: NodeId): Promise<StandaloneBroadcastNode> {
      const client = groupOf(node) === 'clients' ? { value: null, proposerIndex: 0, afterMs: 0 } : null;
      const machine = createBroadcastMachine({ configuration, self: node, client }, multicast);
      const quiet = { report: () => {}, note: () => {}, acceptsDatagrams: () => true };
      const started = await startStandaloneBroadcastNode({
        node,
        configuration,
        machine,
        cluster,
        seed: 1,
        rules: [],
        ...quiet,
      });
      open.push(started);
      return started;
    },
  };
}

const foundNode = (node: NodeId) => (record: TraceRecord) =>
  record.kind === 'process' && record.event.type === 'reporting' && record.subject === node;
const learns = (node: NodeId, line: string) => (record: TraceRecord) =>
  record.kind === 'step' &&
  record.node === node &&
  record.effects.some((effect) => effect.type === 'chat-log' && effect.lines.includes(line));

test('the session finds all roles, even an unlisted learner, and learners learn a proposed value', async () => {
  setWallClockAllTheTime();
  const place = await createPlace();
  const session = await place.session();
  const seen = observe(session);
  expect(await session.request({ type: 'propose', value: 'x', proposer: null, client: null })).toEqual({
    ok: false,
    reason: 'no client is running; start one with client.sh',
  });
  const extra = nodeInGroup('learners', 3);
  const nodes = [
    ...(['acceptors', 'proposers', 'learners', 'clients'] as const).map((name) => nodeInGroup(name, 1)),
    extra,
  ];
  for (const node of nodes) await place.start(node);
  await Promise.all(nodes.map((node) => seen.untilSome(foundNode(node))));
  expect(await session.request({ type: 'propose', value: 'é', proposer: null, client: null })).toEqual({ ok: true });
  // The learners print the two UTF-8 bytes of é, each as one character.
  await seen.untilSome(learns(nodeInGroup('learners', 1), '\u00c3\u00a9'));
  await seen.untilSome(learns(extra, '\u00c3\u00a9'));
  const { count, early } = readArrivals(seen.records);
  expect([count > 3, early]).toEqual([true, []]);
  expect(await session.request({ type: 'load', client: null, workload: null })).toEqual({
    ok: false,
    reason: 'the load generator is available only for a replicated log; propose single values instead',
  });
  expect(await session.request({ type: 'kill', node: nodeInGroup('acceptors', 1) })).toEqual({
    ok: false,
    reason: 'a1 was started by hand: stop it in its own terminal',
  });
  expect(await session.request({ type: 'kill', node: nodeId(19) })).toMatchObject({ ok: false });
  expect(await session.request({ type: 'loss', node: extra, lossRatio: 1 })).toEqual({ ok: true });
  await seen.untilSome((record) => record.kind === 'fate' && record.node === extra && record.fate === 'lost');
});

test('a dashboard that attaches late receives the configuration, the leader and the progress of learners', async () => {
  const place = await createPlace();
  const [acceptor, proposer, learner] = [
    nodeInGroup('acceptors', 1),
    nodeInGroup('proposers', 1),
    nodeInGroup('learners', 1),
  ];
  for (const node of [acceptor, proposer, learner]) await place.start(node);
  const client = await place.start(nodeInGroup('clients', 1));
  const first = await place.session();
  const seen = observe(first);
  await seen.untilSome(foundNode(learner));
  client.submitValues(['1', '2']);
  await seen.untilSome(learns(learner, '2'));
  await first.close();
  const late = observe(await place.session());
  const tells = (node: NodeId, types: readonly string[]) => (record: TraceRecord) =>
    record.kind === 'step' &&
    record.node === node &&
    record.input.type === 'boot' &&
    types.every((type) => record.effects.some((effect) => effect.type === type));
  await late.untilSome(tells(acceptor, ['configured', 'leader-changed']));
  await late.untilSome(tells(proposer, ['configured', 'adopted']));
  await late.untilSome(tells(learner, ['configured', 'snapshot']));
});
