/** Firewall rules of a run. A guard process removes them after the program exits, and ignores unrelated input. */
import { spawn } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { withMulticastGroups } from '../../src/cluster/network-checks.js';
import { planPacketLoss } from '../../src/cluster/run/kernel-loss.js';
import { groupNames } from '../../src/paxos/settings/groups.js';
import { type FaultRule, noFault } from '../../src/faults/settings.js';
import { nodeId } from '../../src/paxos/ballot.js';
import type { Preset } from '../../src/schema/preset.js';
import { guardPath } from './bundle.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));
const calls = path.join(folder, 'calls');

/** A fake iptables that only logs its arguments. */
const iptables = path.join(folder, 'iptables');
writeFileSync(iptables, `#!/bin/sh\necho "$@" >> '${calls}'\n`);
chmodSync(iptables, 0o755);

beforeEach(() => writeFileSync(calls, ''));

/** Sends these lines to a guard and closes its input. Returns the arguments of each call of iptables. */
async function guarded(...lines: readonly string[]): Promise<readonly string[]> {
  const env = { ...process.env, PATH: `${folder}:${process.env.PATH ?? ''}` };
  const guard = spawn('/bin/sh', [guardPath, folder], { env, stdio: ['pipe', 'ignore', 'ignore'] });
  guard.stdin.end(lines.map((line) => `${line}\n`).join(''));
  await new Promise((resolve) => guard.once('exit', resolve));
  return readFileSync(calls, 'utf8').split('\n').slice(0, -1);
}

const takenOut = (address: string, port: number, probability: string): string =>
  `-w 5 -D INPUT -d ${address} -p udp --dport ${port} -m statistic --mode random --probability ${probability} -j DROP`;

const groupsToDraw = Object.fromEntries(groupNames.map((name) => [name, { address: '', port: 0 }]));
const broadcastWith = (...rules: readonly Partial<FaultRule>[]): Preset =>
  ({
    configuration: { multicast: { groups: groupsToDraw } },
    rules: rules.map((rule) => ({ ...noFault, ...rule })),
  }) as unknown as Preset;

test('each group of a run has an address and a port of its own', async () => {
  const { multicast } = (await withMulticastGroups(broadcastWith(), 'ffff000000000000')).configuration;
  const places = Object.values(multicast?.groups ?? {});
  expect(new Set(places.map(({ address }) => address)).size).toBe(4);
  expect(new Set(places.map(({ port }) => port)).size).toBe(4);
  expect(places.every(({ address }) => /^239\.255\.255\.\d{1,3}$/.test(address))).toBe(true);
});

test('the kernel handles plain loss on all links, and the nodes handle all other faults', () => {
  const planned = (rule: Partial<FaultRule>) => {
    const plan = planPacketLoss(broadcastWith(rule));
    return plan.ok ? [plan.dropRules.length, plan.preset.rules.length] : plan.reason;
  };
  expect(planned({ lossRatio: 0.1 })).toEqual([4, 0]);
  const others: readonly Partial<FaultRule>[] = [
    ...[{ from: nodeId(1) }, { to: nodeId(1) }, { types: ['slot-accept'] }, { duplicateRatio: 0.1 }, { delayMaxMs: 5 }],
    ...[{ reorderRatio: 0.1 }, { burst: { meanLength: 5 } as never }, { isHeld: true }, { lossRatio: 0 }],
  ] as const;
  for (const other of others) expect([other, planned({ lossRatio: 0.1, ...other })]).toEqual([other, [0, 1]]);
});

test('the guard removes each rule if the program exits without sending "done"', async () => {
  expect(await guarded('drop 239.255.1.4 5000 0.1', 'drop 239.255.1.5 6000 0.1')).toEqual([
    takenOut('239.255.1.4', 5000, '0.1'),
    takenOut('239.255.1.5', 6000, '0.1'),
  ]);
});

test('the guard removes no rule after "done", since the program has removed them itself', async () => {
  expect(await guarded('drop 239.255.1.4 5000 0.1', 'done')).toEqual([]);
});

test('the guard ignores a drop line without a valid address, port and probability', async () => {
  const strange = ['drop', 'drop 239.255.1.4', 'drop 239.255.1.4;reboot 5000 0.1', 'drop -F 1 2', 'drop $(id) 1 2'];
  expect(await guarded(...strange)).toEqual([]);
});
