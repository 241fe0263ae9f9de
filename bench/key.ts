/**
 * Measures the cost of message authentication, which clusters on several hosts use. One client sends 64-byte commands
 * to three in-memory replicas. All four are standalone processes on one host. The benchmark alternates between a
 * cluster without a key and a cluster with one.
 */
import { fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { randomClientId, standaloneLayout, startStandaloneNode } from '../src/standalone/standalone-node.js';
import { nodeId } from '../src/paxos/ballot.js';
import { createMachine } from '../src/protocols/machines.js';
import { createLogClient, stepLogClient } from '../src/protocols/log/core/client/client.js';
import { majorityQuorums } from '../src/paxos/quorum.js';
import { freeUdpPort } from '../test/free-port.js';
import { median, print } from './figures.js';
import { batchMax } from './loaded-cluster.js';

const [, script = '', root = '.', role, settings] = process.argv;
const turns = 5;
/** Numbers of commands, not durations, so that a busy machine gets the same warm-up as an idle one. */
const [warmUpFor, measuredFor] = [800_000, 1_000_000];
const outstanding = 1_000;

type Settings = { readonly ports: readonly number[]; readonly key: string | null };
/** The commands answered so far, and the CPU time of the process in microseconds. */
type Count = readonly [number, number];
type Rate = {
  readonly aSecond: number;
  /** CPU microseconds per command, summed over all four processes. Other load on the machine hardly affects it. */
  readonly usEach: number;
};

async function runNode(id: number | null, { ports: numbers, key }: Settings): Promise<void> {
  const members = numbers.map((_, index) => nodeId(index));
  const bounds = { window: 8, batchMax, snapshotEvery: 1_000, skipSlot: null };
  const logSettings = { members, joiners: [], quorums: majorityQuorums(members.length), app: 'kv', ...bounds } as const;
  const self = id === null ? randomClientId() : nodeId(id);
  const workload = { type: 'load', operations: null, outstanding, bytes: 64, readsPercent: 0 } as const;
  const client = createLogClient({
    self,
    replicas: members,
    app: logSettings.app,
    workload,
    startDelayMs: 0,
    batchMax,
  });
  let answered = 0;
  await startStandaloneNode({
    ...{ node: self, logSettings, ports: members.map((node, index) => ({ node, port: numbers[index] ?? 0 })) },
    multiHostSettings: key === null ? null : { hosts: numbers.map(() => '127.0.0.1'), key: Buffer.from(key, 'hex') },
    machine:
      id === null
        ? { step: (input) => stepLogClient(client, input) }
        : createMachine({ configuration: standaloneLayout(logSettings), self, client: null }),
    ...{ diskFolder: null, logFolder: null, seed: 1, rules: [] },
    report(record) {
      if (id !== null || record.kind !== 'step') return;
      for (const effect of record.effects) if (effect.type === 'respond') answered++;
    },
    note: print,
    fail(failure) {
      throw failure;
    },
  });
  process.on('message', () => {
    const { user, system } = process.cpuUsage();
    process.send?.([answered, user + system] satisfies Count);
  });
  process.on('disconnect', () => process.exit());
  process.send?.('ready');
}

const delay = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

async function rate(key: string | null): Promise<Rate> {
  const ports = [await freeUdpPort(), await freeUdpPort(), await freeUdpPort()];
  const text = JSON.stringify({ ports, key } satisfies Settings);
  const nodes = ['0', '1', '2', 'client'].map((name) =>
    fork(script, [root, name, text], { env: { ...process.env, XDG_RUNTIME_DIR: tmpdir() } }),
  );
  await Promise.all(nodes.map((node) => once(node, 'message')));
  const count = async (): Promise<Count> => {
    const counts = nodes.map(async (node): Promise<Count> => {
      node.send('how many');
      return (await once(node, 'message'))[0] as Count;
    });
    return (await Promise.all(counts)).reduce((sum, each) => [sum[0] + each[0], sum[1] + each[1]]);
  };
  const countAt = async (answered: number): Promise<Count> => {
    for (;;) {
      const counted = await count();
      if (counted[0] >= answered) return counted;
      await delay(20);
    }
  };
  const before = await countAt(warmUpFor);
  const from = performance.now();
  const after = await countAt(before[0] + measuredFor);
  const seconds = (performance.now() - from) / 1_000;
  for (const node of nodes) node.disconnect();
  await Promise.all(nodes.map((node) => once(node, 'exit')));
  const answered = after[0] - before[0];
  return { aSecond: answered / seconds, usEach: (after[1] - before[1]) / answered };
}

if (role !== undefined && settings !== undefined) {
  await runNode(role === 'client' ? null : Number(role), JSON.parse(settings) as Settings);
} else {
  const [plain, sealed]: [Rate[], Rate[]] = [[], []];
  for (let turn = 0; turn < turns; turn++) {
    plain.push(await rate(null));
    sealed.push(await rate(randomBytes(32).toString('hex')));
  }
  const aSecond = (rates: readonly Rate[]): string =>
    Math.round(median(rates.map((each) => each.aSecond))).toLocaleString('en');
  const usEach = (rates: readonly Rate[]): string => median(rates.map((each) => each.usEach)).toFixed(2);
  const ratios = sealed.map((each, turn) => each.aSecond / (plain[turn]?.aSecond ?? 1));
  const cpuRatios = sealed.map((each, turn) => (plain[turn]?.usEach ?? 1) / each.usEach);
  print(
    `three replicas in memory, ${outstanding} commands outstanding: ${aSecond(plain)} a second without a key, ` +
      `${aSecond(sealed)} with one; median of the ratios ${median(ratios).toFixed(2)} (aim 0.9)`,
  );
  print(
    `CPU time per command, in all four processes: ${usEach(plain)} us without a key, ${usEach(sealed)} us with one; ` +
      `median of the ratios ${median(cpuRatios).toFixed(2)}`,
  );
}
