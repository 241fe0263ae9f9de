/** Whether a real checker lags depends on the machine's load. So a stand-in for the cluster plays a simulated run. */
import { beforeAll, expect, test, vi } from 'vitest';
import { toCurrentRecord } from '../../src/schema/released-names.js';
import { runHere } from './run-here.js';

const standIn = vi.hoisted(() => ({ isBehind: false, records: [] as unknown[] }));

vi.mock('../../src/cluster/live-session.js', () => ({
  startCluster: async () => ({
    ok: true,
    cluster: {
      ready: Promise.resolve({ ok: true }),
      ended: Promise.resolve(),
      close: async () => {},
      recordingProblem: () => null,
      runningMs: () => 0,
      isRestarting: () => false,
      isBehind: () => standIn.isBehind,
      subscribe(listener: (records: readonly unknown[]) => void) {
        listener(standIn.records);
        return () => {};
      },
    },
  }),
}));

beforeAll(async () => {
  const { stdout } = await runHere('sim', 'run', '--json');
  for (const line of stdout.trimEnd().split('\n')) standIn.records.push(toCurrentRecord(JSON.parse(line)));
});

test.each([
  ['says why it waits for a checker that lags', true, expect.stringContaining('checking the remaining events; ctrl-c')],
  ['has no notice if its checker keeps up', false, ''],
])('a headless run %s', async (_, isBehind, stderr) => {
  standIn.isBehind = isBehind;
  expect(await runHere('run', '--headless')).toMatchObject({ code: 0, stderr });
});
