/** Three members of etcd on loopback, with default timeouts, for comparison. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Store } from './standalone-replicas.js';

export type FailoverCluster = {
  /** Resolves once a write is answered, and retries until then. */
  write(): Promise<unknown>;
  findLeader(): Promise<{ kill(): Promise<unknown>; restart(): Promise<unknown> }>;
  close(): Promise<void>;
};

type Member = { readonly name: string; readonly clientUrl: string; readonly peerUrl: string };
type Status = { readonly header: { readonly member_id: string }; readonly leader?: string };

/** A write that was forwarded to a dead leader hangs for seconds. So a new one starts this often, in etcd's favour. */
const retryMs = 25;
const patienceMs = 30_000;

/** Returns null if etcd is not on the path. */
export const etcdVersion = (): string | null =>
  /Version: (\S+)/.exec(spawnSync('etcd', ['--version'], { encoding: 'utf8' }).stdout ?? '')?.[1] ?? null;

export async function startEtcd(): Promise<FailoverCluster & Store> {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-etcd-'));
  const urls = await freeUrls(6);
  const members = [0, 1, 2].map(
    (index): Member => ({ name: `e${index}`, clientUrl: urls[index] ?? '', peerUrl: urls[index + 3] ?? '' }),
  );
  const running = new Map<Member, ChildProcess>();
  const start = async (member: Member): Promise<void> => {
    const child = spawn('etcd', optionsOf(member, members, folder), {
      stdio: 'ignore',
      env: { PATH: process.env.PATH },
    });
    running.set(member, child);
    await once(child, 'spawn');
  };
  const kill = async (member: Member): Promise<void> => {
    const child = running.get(member);
    running.delete(member);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
  };
  await Promise.all(members.map(start));
  const leads = ({ header, leader }: Status): boolean => header.member_id === leader;
  const firstLeader = await askUntil(members, 'maintenance/status', {}, leads);
  return {
    put: (key, value) => askPatiently(firstLeader, 'kv/put', { key: btoa(key), value: btoa(value) }, 'header'),
    async killFollower() {
      const follower = members.find((member) => member !== firstLeader) ?? firstLeader;
      await kill(follower);
      return {
        async restartAndAwait(key) {
          await start(follower);
          await askPatiently(follower, 'kv/range', { key: btoa(key), serializable: true }, 'kvs');
        },
      };
    },
    write: () => askUntil([...running.keys()], 'kv/put', { key: btoa('a'), value: btoa('1') }, () => true),
    async findLeader() {
      const leader = await askUntil(members, 'maintenance/status', {}, leads);
      return { kill: () => kill(leader), restart: () => start(leader) };
    },
    async close() {
      await Promise.all(members.map(kill));
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

const optionsOf = ({ name, clientUrl, peerUrl }: Member, members: readonly Member[], folder: string): string[] => [
  `--name=${name}`,
  `--data-dir=${join(folder, name)}`,
  `--listen-client-urls=${clientUrl}`,
  `--advertise-client-urls=${clientUrl}`,
  `--listen-peer-urls=${peerUrl}`,
  `--initial-advertise-peer-urls=${peerUrl}`,
  `--initial-cluster=${members.map((each) => `${each.name}=${each.peerUrl}`).join(',')}`,
];

/** Asks the members in turn, without waiting for replies. Resolves to the first member whose reply is good. */
async function askUntil<Reply>(
  members: readonly Member[],
  path: string,
  body: object,
  isGood: (reply: Reply) => boolean,
): Promise<Member> {
  const pending: Promise<Member>[] = [];
  const aborts: AbortController[] = [];
  const ask = async (member: Member, { signal }: AbortController): Promise<Member> => {
    const options = { method: 'POST', body: JSON.stringify(body), signal };
    const response = await fetch(`${member.clientUrl}/v3/${path}`, options);
    if (!response.ok || !isGood((await response.json()) as Reply)) throw new Error(`${member.name} refuses ${path}`);
    return member;
  };
  try {
    while (pending.length * retryMs < patienceMs) {
      for (const member of members) {
        const abort = new AbortController();
        aborts.push(abort);
        pending.push(ask(member, abort));
        const next = delay(retryMs, null);
        const found = await Promise.race([Promise.any(pending).catch(() => next), next]);
        if (found !== null) return found;
      }
    }
    throw new Error(`etcd has not answered ${path} within ${patienceMs / 1000} s`);
  } finally {
    for (const abort of aborts) abort.abort();
  }
}

/** Asks one member, one request at a time, until its reply has this field. */
async function askPatiently({ clientUrl }: Member, path: string, body: object, field: string): Promise<void> {
  for (;;) {
    const reply = await fetch(`${clientUrl}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) })
      .then((response) => response.json() as Promise<object>)
      .catch(() => ({}));
    if (field in reply) return;
    await delay(250);
  }
}

async function freeUrls(count: number): Promise<readonly string[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const urls = servers.map((server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return urls;
}
