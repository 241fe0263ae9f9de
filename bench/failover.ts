/**
 * Kills the leader of three real replicas right after a write, and measures the time to the answer of the next write.
 * If `etcd` is on the path, does the same to three members of etcd with its default timeouts.
 * `npm run bench -- failover [KILLS]`
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type * as Library from '../src/library.js';
import { logTimerWaits } from '../src/protocols/log/core/timing.js';
import { etcdVersion, type FailoverCluster, startEtcd } from './etcd.js';
import { median, print } from './figures.js';

const [, , root = '.', killsWord = '20'] = process.argv;
/** The time that a restarted member gets to catch up, before the next kill. */
const settleMs = 1_500;

async function startReplicas(): Promise<FailoverCluster> {
  const library: typeof Library = createRequire(import.meta.url)(join(root, 'dist', 'library.cjs'));
  const cluster = await library.startCluster();
  return {
    write: () => cluster.client.put('a', '1'),
    async findLeader() {
      const leader = await cluster.leader();
      return { kill: () => cluster.kill(leader), restart: () => cluster.restart(leader) };
    },
    async close() {
      const { verdict } = await cluster.stop();
      if (verdict.violations.length > 0) throw new Error(verdict.text);
    },
  };
}

async function measure(name: string, cluster: FailoverCluster): Promise<readonly number[]> {
  const timesMs: number[] = [];
  try {
    await cluster.write();
    while (timesMs.length < Number(killsWord)) {
      await delay(settleMs);
      const leader = await cluster.findLeader();
      await cluster.write();
      const killedAtMs = performance.now();
      await leader.kill();
      await cluster.write();
      timesMs.push(Math.round(performance.now() - killedAtMs));
      await leader.restart();
    }
  } finally {
    await cluster.close();
  }
  print(`${name}: best ${Math.min(...timesMs)} ms, median ${median(timesMs)} ms, worst ${Math.max(...timesMs)} ms`);
  return timesMs;
}

if (!/^[1-9]\d*$/.test(killsWord)) {
  process.stderr.write(`failover: expected a number of kills, such as 20, found "${killsWord}"\n`);
  process.exit(2);
}
const { minMs, maxMs } = logTimerWaits.electionTimeout;
print(`From the kill of the leader to the next answer. Kills: ${killsWord}`);
const ours = await measure(`paxos-tui, election timeout ${minMs} to ${maxMs} ms`, await startReplicas());
print(`our worst is ${(Math.max(...ours) / median(ours)).toFixed(2)} times our median (the aim: at most 1.5)`);
const version = etcdVersion();
if (version === null) print('etcd is not on the path, so it was not measured');
else {
  const theirs = await measure(`etcd ${version}, election timeout 1000 to 2000 ms`, await startEtcd());
  print(`our worst is ${(Math.max(...ours) / Math.min(...theirs)).toFixed(2)} times etcd's best (the aim: below 1)`);
}
