/** The library's calls while the trace is behind. A listener that takes nothing stands for the backlog of a load. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { RollCall } from '../../src/cluster/workers/roll-call.js';
import { createRequestFilter } from '../../src/library/client.js';
import { startDrivenCluster } from '../../src/library/cluster/driven-cluster.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { until } from '../waiting.js';

async function open(clients: readonly object[] = [{}, {}]) {
  const records: TraceRecord[] = [];
  let onRecords = (): unknown => undefined;
  const plan = { packageFolder: process.cwd(), preset: { f: 1, clients }, app: null, overrides: [], record: null };
  const cluster = await startDrivenCluster(plan, (batch) => {
    records.push(...batch);
    return onRecords();
  });
  onTestFinished(async () => void (await cluster.stop()));
  await cluster.ready();
  const answers = () =>
    records.filter((each) => each.kind === 'step' && each.effects.some(({ type }) => type === 'respond'));
  return {
    cluster,
    records,
    answers,
    untilAnswerAt: (client: number) =>
      until(() => answers().some(({ node }) => node === client), { wanted: 'an answer', seen: answers }),
    /** Resolves with the function that lets the trace go on. */
    stallTrace: () =>
      new Promise<() => void>((resolve) => {
        onRecords = () => {
          onRecords = () => undefined;
          return new Promise<void>((release) => resolve(release));
        };
      }),
  };
}

test('faults return while the trace stands still, and leader() sees them', async () => {
  const { cluster, stallTrace } = await open();
  const old = await cluster.leader(60_000);
  const release = await stallTrace();
  await cluster.propose('put a 1', 'first', null);
  await cluster.pause('c3');
  await cluster.resume('c3');
  await cluster.setLoss(0.1, 'c3');
  await cluster.slowDisk(old, 1);
  await cluster.partition([]);
  await cluster.partition([[old]]);
  const next = cluster.leader(60_000);
  setImmediate(release);
  expect(await next).not.toBe(old);
});

test('a request avoids a client whose pause the trace does not show yet', async () => {
  const { cluster, stallTrace, untilAnswerAt } = await open();
  const release = await stallTrace();
  await cluster.propose('put a 1', 'first', null);
  await cluster.pause('c3');
  await cluster.propose('put a 2', 'second', null);
  release();
  await untilAnswerAt(4);
});

test('stop() names an idle fault that the trace did not show yet', async () => {
  const { cluster } = await open();
  await cluster.kill('c4');
  await cluster.setLoss(1e-9, 'c4');
  expect((await cluster.stop()).run.idleFaults).toEqual([expect.stringContaining('c4')]);
});

test("the answers of a test are hurried and sent to it, and those of the preset's load are not", async () => {
  const hurry = vi.spyOn(RollCall.prototype, 'hurry');
  onTestFinished(() => hurry.mockRestore());
  const { cluster, records, answers, untilAnswerAt } = await open([{ load: { operations: 5 } }, {}]);
  await untilAnswerAt(3);
  await cluster.propose('put a 1', 'first', null);
  await untilAnswerAt(4);
  const own = answers().filter(({ node }) => node === 4);
  expect(hurry.mock.calls).toEqual(own.map(({ atMs }) => [atMs]));
  const sent = records.filter(createRequestFilter());
  expect(answers().filter((each) => sent.includes(each))).toEqual(own);
});
