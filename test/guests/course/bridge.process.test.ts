/**
 * Three hosts on a bridge. Each is a network namespace with its own link. The test uses kernel multicast between hosts,
 * datagrams that fit the link, and packet loss in the kernel, independent for each host. It needs root.
 */
import { readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { hasPassed, runCourseChecks, parseValueFile } from '../../../src/guests/check/course/checks.js';
import { until } from '../../waiting.js';
import { isLong } from '../../seeds.js';
import { type Network, openBridge } from './network.js';
import { complaintsOf, openBench, type Role } from './program.js';
import { drawValues } from './scenarios.js';
import { lacksUnless } from '../../needs.js';

const count = isLong ? 5_000 : 200;
const bridge = await openBridge(3);
afterAll(() => bridge?.close());

/** The role, id and host index of each process. */
const seats: readonly (readonly [Role, number, number])[] = [
  ['acceptor', 1, 0],
  ['acceptor', 2, 1],
  ['acceptor', 3, 2],
  ['learner', 1, 0],
  ['learner', 2, 2],
  ['proposer', 1, 1],
  ['proposer', 2, 2],
];

const hasNoBridge = lacksUnless(bridge !== null, 'network namespaces on a bridge (root on Linux)');

test.skipIf(hasNoBridge)(`three hosts learn all values despite 10 % loss and a pulled cable`, async () => {
  if (bridge === null) return;
  const { hosts } = bridge;
  // If the kernel cannot drop datagrams, each receiver drops them itself.
  const isKernel = hosts.every((host) => host.lose(0.1));
  const [first] = hosts;
  if (first === undefined) throw new RangeError('no host');
  const bench = await openBench(first, [drawValues(count, 11), drawValues(count, 12)]);
  const startAt = (role: Role, id: number, host: Network = first) =>
    bench.start(role, id, ['--interface', host.address, ...(isKernel ? [] : ['--loss', '10%'])], { host });
  const learned = (): readonly number[] => [1, 2].map((id) => bench.lines(`learn${id}`).length);
  const untilLearned = (lines: number): Promise<void> =>
    until(() => learned().every((each) => each >= lines), {
      wanted: 'both learners',
      seen: () => `learned ${learned()} of ${lines}`,
    });
  try {
    const all = seats.map(([role, id, host]) => startAt(role, id, hosts[host]));
    all.push(startAt('client', 1, hosts[0]));
    await untilLearned(count);
    // Disconnects an acceptor, a learner and a proposer until the other learner has all remaining values.
    bridge.plug(2, false);
    all.push(startAt('client', 2, hosts[1]));
    await until(() => (learned()[0] ?? 0) >= count * 2, {
      wanted: 'the first learner',
      seen: () => `learned ${learned()} of ${count * 2}`,
    });
    expect(learned()[1]).toBe(count);
    bridge.plug(2, true);
    await untilLearned(count * 2);
    await bench.end();
    const file = (name: string) => parseValueFile(name, readFileSync(bench.file(name), 'latin1'));
    const checks = runCourseChecks({
      learnedFiles: ['learn1', 'learn2'].map(file),
      proposedFiles: ['prop1', 'prop2'].map(file),
      acceptors: { running: 3, max: 3 },
    });
    expect(hasPassed(checks), JSON.stringify(checks, null, 2)).toBe(true);
    if (isKernel) for (const host of hosts) expect(host.lost()).toBeGreaterThan(0);
    expect(complaintsOf(all)).toBe('');
  } finally {
    bench.close();
  }
});
