/**
 * Runs five chat replicas on five hosts (network namespaces), once for each entry of `settings`. Despite the failures,
 * every message must be answered, and all running replicas must have the same chat. The test needs `test:long` and
 * root.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { openBridge } from '../../guests/course/network.js';
import { mainPath, type Program, run, start } from '../../cli/program.js';
import { lacksUnless } from '../../needs.js';
import { isLong } from '../../seeds.js';

const count = 5;
const bridge = isLong ? await openBridge(count) : null;
const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
const running: Program[] = [];
afterEach(async () => {
  for (const program of running) program.kill('SIGKILL');
  await Promise.all(running.splice(0).map(({ exit }) => exit));
});
afterAll(() => {
  bridge?.close();
  rmSync(folder, { recursive: true });
});

type Setting = {
  readonly clients: number;
  readonly messages: number;
  /** Replicas that are killed before anything is proposed. */
  readonly before?: readonly number[];
  /** Whether the first leader is killed after it has applied a slot. */
  readonly leaderDies?: boolean;
  /** Additional command-line arguments for every replica. */
  readonly words?: readonly string[];
};

const settings: readonly (readonly [string, Setting])[] = [
  ['single client, single request', { clients: 1, messages: 1 }],
  ['single client, multiple requests', { clients: 1, messages: 4 }],
  ['multiple clients, single request', { clients: 5, messages: 1 }],
  ['multiple clients, multiple requests', { clients: 3, messages: 4 }],
  ['proposer 0 fails before it proposes', { clients: 3, messages: 1, before: [0] }],
  ['proposers 0 and 1 fail before they propose', { clients: 3, messages: 1, before: [0, 1] }],
  ['proposer 0 fails after its proposal', { clients: 5, messages: 4, leaderDies: true }],
  ['slot 0 is left out', { clients: 2, messages: 4, leaderDies: true, words: ['--skip-slot', '0'] }],
  ['stress, a tenth of all datagrams lost', { clients: 30, messages: 20, words: ['--loss', '10%'] }],
];

test.skipIf(!isLong || lacksUnless(bridge !== null, 'network namespaces on a bridge (root on Linux)')).each(settings)(
  '%s',
  async (name, { clients, messages, before = [], leaderDies = false, words = [] }) => {
    const hosts = bridge?.hosts ?? [];
    const place = path.join(folder, name.replaceAll(/\W+/g, '-'));
    mkdirSync(place);
    const [config, key] = [path.join(place, 'config.txt'), path.join(place, 'key')];
    writeFileSync(config, hosts.map(({ address }) => `${address} 10000\n`).join(''));
    expect((await run('key', key)).code).toBe(0);
    const at = (host: number, input: string, ...command: readonly string[]): Program => {
      const all = [...(hosts[host]?.prefix ?? []), process.execPath, mainPath, ...command];
      const shell = `${input}exec ${all.map((word) => `'${word}'`).join(' ')} 2>&1`;
      const program = start([], { shell, cwd: place });
      running.push(program);
      return program;
    };
    const own = ['--config', config, '--key', key];
    const replicas = hosts.map((_, id) => at(id, '', 'replica', '--id', `${id}`, ...own, ...words));
    await Promise.all(replicas.map((program) => program.waitFor(/all members are running/)));
    const end = async (id: number): Promise<void> => {
      replicas[id]?.kill('SIGKILL');
      await replicas[id]?.exit;
    };
    for (const id of before) await end(id);
    const said = Array.from({ length: clients }, (_, client) =>
      Array.from({ length: messages }, (__, number) => `message ${number} of client ${client}`),
    );
    const asked = said.map((lines, client) =>
      at(client % count, `printf '${lines.join('\\n')}\\n' | `, 'client', ...own, '--name', `c${client}`),
    );
    const dead = [...before];
    if (leaderDies) {
      const leads = replicas.map((program, id) => program.waitFor(/^this replica now leads/m).then(() => id));
      const leader = await Promise.any(leads);
      await replicas[leader]?.waitFor(/^slot \d+: /m);
      await end(leader);
      dead.push(leader);
    }
    for (const client of asked) expect((await client.exit).code, client.stdout()).toBe(0);

    // The log has one order, so a replica that has applied this message has applied all earlier ones.
    const last = at(count - 1, "echo 'that was all' | ", 'client', ...own, '--name', 'last');
    expect((await last.exit).code, last.stdout()).toBe(0);
    const all = [...said.flatMap((lines, client) => lines.map((line) => `c${client}: ${line}`)), 'last: that was all'];
    const living = hosts.map((_, id) => id).filter((id) => !dead.includes(id));
    for (const id of living) await replicas[id]?.waitFor(/that was all/);
    const chats = living.map((id) => readFileSync(path.join(place, 'logs', `learner${id}.txt`), 'utf8'));
    expect(new Set(chats).size).toBe(1);
    expect(chats[0]?.trimEnd().split('\n').toSorted()).toEqual(all.toSorted());
  },
);
