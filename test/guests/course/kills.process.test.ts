/**
 * Kills of real processes while values are submitted. No value is lost or learned twice, whichever process ends. After
 * SIGTERM every role ends within a second, and the learners' files are complete.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  findOrderDifference,
  hasPassed,
  runCourseChecks,
  parseValueFile,
  type ValueFile,
} from '../../../src/guests/check/course/checks.js';
import { until } from '../../waiting.js';
import { isLong } from '../../seeds.js';
import { openNamespace, ownLoopback } from './network.js';
import { type Bench, complaintsOf, openBench, type Started } from './program.js';
import { drawValues } from './scenarios.js';

/** Number of values that each client submits between two kills. */
const burst = isLong ? 2_000 : 250;

const fileOf = (bench: Bench, name: string): ValueFile =>
  parseValueFile(name, readFileSync(bench.file(name), 'latin1'));

async function withBench(values: readonly (readonly string[])[], work: (bench: Bench) => Promise<void>): Promise<void> {
  const network = (await openNamespace()) ?? ownLoopback;
  const bench = await openBench(network, values);
  try {
    await work(bench);
  } finally {
    bench.close();
    network.close();
  }
}

const startAll = (
  bench: Bench,
  role: 'acceptor' | 'proposer' | 'learner',
  count: number,
  ...options: readonly string[]
): Started[] => Array.from({ length: count }, (_, index) => bench.start(role, index + 1, options));

/** Returns the proposer that became leader last, according to the proposers' logs. */
async function leaderOf(proposers: readonly Started[]): Promise<Started> {
  const roundOf = ({ stderr }: Started): number =>
    Math.max(-1, ...[...stderr().matchAll(/ leads with ballot (\d+)\./g)].map(([, round]) => Number(round)));
  const leading = (): Started | undefined =>
    [...proposers].sort((a, b) => roundOf(b) - roundOf(a)).find((each) => roundOf(each) >= 0);
  await until(() => leading() !== undefined, {
    wanted: 'a leader',
    seen: () => proposers.map(({ stderr }) => stderr()).join(''),
  });
  return leading() ?? raise();
}

async function kill({ process: child, exit }: Started | undefined = raise()): Promise<void> {
  child.kill('SIGKILL');
  await exit;
}

function raise(): never {
  throw new RangeError('nobody to kill');
}

test.concurrent('an acceptor, the leading proposer and learners are killed while values flow', async () => {
  const values = [drawValues(burst * 6, 5), drawValues(burst * 6, 6)];
  await withBench(values, async (bench) => {
    const acceptors = startAll(bench, 'acceptor', 3);
    const learners = startAll(bench, 'learner', 2);
    const keeper = () => bench.start('learner', 3, ['--out', bench.file('learn3')]);
    let third = keeper();
    const proposers = startAll(bench, 'proposer', 2, '--log-level', 'info');
    const clients = [1, 2].map((id) => bench.start('client', id, [], { input: 'pipe' }));
    let given = 0;
    /** Submits another burst, and waits until learner 1 has learned more values than all earlier bursts contained. */
    const flow = async (): Promise<void> => {
      for (const [index, { process: client }] of clients.entries()) {
        client.stdin?.write(
          values[index]
            ?.slice(given, given + burst)
            .map((value) => `${value}\n`)
            .join(''),
        );
      }
      const before = given * 2;
      given += burst;
      const learned = (): number => bench.lines('learn1').length;
      await until(() => learned() > before, {
        wanted: 'a new line',
        seen: () => `learner 1 has ${learned()} of ${given * 2} lines`,
      });
    };
    await flow();
    await kill(acceptors[2]);
    await flow();
    await kill(await leaderOf(proposers));
    await flow();
    await kill(learners[1]);
    bench.start('learner', 2);
    await flow();
    await kill(third);
    third = keeper();
    await flow();
    await flow();
    const counts = (): readonly number[] => [1, 2, 3].map((id) => bench.lines(`learn${id}`).length);
    await until(() => counts().every((count) => count >= given * 2), {
      wanted: 'all lines at both learners',
      seen: () => `${counts()} of ${given * 2}`,
    });
    await bench.end();
    const checks = runCourseChecks({
      learnedFiles: ['learn1', 'learn2', 'learn3'].map((name) => fileOf(bench, name)),
      proposedFiles: ['prop1', 'prop2'].map((name) => fileOf(bench, name)),
      acceptors: { running: 3, max: 3 },
    });
    const found = checks.filter(({ state }) => state !== 'OK').map(({ text, findings }) => ({ text, findings }));
    expect(hasPassed(checks), JSON.stringify(found, null, 2)).toBe(true);
  });
});

test.concurrent('SIGTERM under load ends every role at once, and leaves no partial line', async () => {
  // So many values that the cluster is still busy when the signal arrives, even if this test is descheduled.
  const count = 80_000;
  const values = [drawValues(count, 7), drawValues(count, 8)];
  await withBench(values, async (bench) => {
    const all = [
      ...startAll(bench, 'acceptor', 3),
      ...startAll(bench, 'learner', 2),
      ...startAll(bench, 'proposer', 2),
    ];
    all.push(...[1, 2].map((id) => bench.start('client', id)));
    const learned = (): number => bench.lines('learn1').length;
    await until(() => learned() > burst, {
      wanted: 'a line after the burst',
      seen: () => `learner 1 has ${learned()} lines`,
    });
    await bench.end();
    const exits = await Promise.all(all.map(({ exit }) => exit));
    expect(exits.filter(({ code }) => code !== 0)).toEqual([]);
    expect(complaintsOf(all)).toBe('');
    const [one, other] = ['learn1', 'learn2'].map((name) => fileOf(bench, name)) as [ValueFile, ValueFile];
    expect([one.isTorn, other.isTorn]).toEqual([false, false]);
    // The learners may have stopped at different points, but their common prefix must be equal.
    const length = Math.min(one.values.length, other.values.length);
    const cut = (file: ValueFile): ValueFile => ({ ...file, values: file.values.slice(0, length) });
    expect(findOrderDifference(cut(one), cut(other))).toBe(null);
    expect(length).toBeLessThan(count * 2);
  });
});
