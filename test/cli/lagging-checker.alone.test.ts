/** Whether a real checker lags depends on the machine's load. So a stand-in for the cluster plays a simulated run. */
import { beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { toCurrentRecord } from '../../src/schema/released-names.js';
import { runHere } from './run-here.js';

const standIn = vi.hoisted(() => ({
  isBehind: false,
  records: [] as unknown[],
  /** If set, the time is up when only the first record has been read. So many come before the end record. */
  lateCount: null as number | null,
}));

vi.mock('../../src/cluster/live-session.js', () => ({
  async startCluster() {
    const { records, lateCount } = standIn;
    const listeners: ((records: readonly unknown[]) => void)[] = [];
    let readCount = 0;
    const cluster = {
      ready: Promise.resolve({ ok: true }),
      ended: Promise.resolve(),
      async close() {
        if (lateCount === null) return;
        const sequence = records.slice(0, lateCount).filter((record) => Object(record).node === null).length;
        const late = [...records.slice(1, lateCount), { ...Object(records.at(-1)), sequence }];
        for (const listener of listeners.splice(0)) listener(late);
      },
      recordingProblem: () => null,
      runningMs: () => (lateCount === null || readCount++ === 0 ? 0 : 3_600_000),
      isRestarting: () => false,
      isBehind: () => standIn.isBehind,
      subscribe(listener: (records: readonly unknown[]) => void) {
        listeners.push(listener);
        listener(lateCount === null ? records : records.slice(0, 1));
        return () => {};
      },
    };
    return { ok: true, cluster };
  },
}));

beforeEach(() => {
  standIn.lateCount = null;
});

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

const outcomeLinesOf = (stdout: string) => new Set(stdout.match(/^the (?:final )?outcome .*$/gm));

test.each([true, false])('an outcome that is read after the time limit counts (far behind: %s)', async (isBehind) => {
  Object.assign(standIn, { isBehind, lateCount: standIn.records.length - 1 });
  const { code, stdout, stderr } = await runHere('run', '--headless');
  expect([code, ...outcomeLinesOf(stdout)]).toEqual([0, expect.stringContaining('as expected: 210 is decided')]);
  expect(stderr).not.toContain('the time is up');
});

test('a run whose reader was behind at the time limit ends with the state that its log shows', async () => {
  const firstLearned = standIn.records.findIndex((record) => JSON.stringify(record).includes('"type":"decide"'));
  Object.assign(standIn, { isBehind: true, lateCount: firstLearned + 1 });
  const { code, stdout, stderr } = await runHere('run', '--headless');
  expect([code, ...outcomeLinesOf(stdout)]).toEqual([4, expect.stringContaining('unknown: only 1 of the 2')]);
  expect(stderr).toContain('the time is up');
  expect(stdout).toMatch(/^progress is not judged: .*too soon to tell whether it was stuck$/m);
});
