/** A search blames a program for a late start only if its cluster ran alone. The clusters are stand-ins. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { Hunt } from '../../../src/guests/hunt/hunt.js';
import type { SchedulePlan } from '../../../src/guests/hunt/random-schedule.js';

const machine = vi.hoisted(() => ({
  firstStartMs: 0,
  /** A start or restart is late if more clusters than this are running. */
  capacity: 0,
  lateAt: 'start',
  running: 0,
  runningMax: 0,
}));

vi.mock('node:os', async (original) => ({ ...(await original<object>()), availableParallelism: () => 2 }));
vi.mock('../../../src/cluster/recorded-run.js', () => ({
  RecordedRun: class {
    tokens = { viewToken: '' };
    guard = { addEnvironmentMarker: () => {} };
    folder = { path: '' };
  },
}));
vi.mock('../../../src/guests/hunt/random-schedule.js', () => ({
  async playRandomSchedule(cluster: { perform(command: object): unknown }, { faults, workload }: SchedulePlan) {
    workload.observeAnswer({}, { type: 'echo_ok' });
    // No replay repeats the step without faults, so no cluster is reused.
    if (faults.length === 0) return [{ command: { type: 'wait' }, answer: ['once'] }];
    return [await cluster.perform({ type: 'restart', node: 'n0' })];
  },
}));
vi.mock('../../../src/guests/hunt/hunted-cluster.js', () => ({
  HuntedCluster: class {
    firstStartMs = machine.firstStartMs;
    isLate = false;
    inFlight = [];
    async start() {
      machine.runningMax = Math.max(machine.runningMax, ++machine.running);
      await this.#boot('start');
      if (!this.isLate) return null;
      machine.running--;
      return 'n0 is late';
    }
    async perform(command: { type: string }) {
      await this.#boot(command.type);
      return { command, answer: [] };
    }
    async #boot(kind: string) {
      await nextTurn();
      this.isLate = machine.lateAt === kind && machine.running > machine.capacity;
      await nextTurn();
    }
    close = async () => {};
    finish() {
      machine.running--;
      const failure = this.isLate ? { property: 'crash', text: 'n0 is late', evidence: [] } : null;
      return { failure, isLate: this.isLate, flood: null, unjudged: [], recording: [] };
    }
  },
}));

async function search(wishes: Partial<typeof machine>, isOver = (count: number): boolean => count >= 20) {
  Object.assign(machine, { firstStartMs: 100, capacity: 99, lateAt: 'start', running: 0, runningMax: 0 }, wishes);
  const hunt = new Hunt({ plan: { seed: 1, workload: 'echo' }, faults: ['kill'] } as never);
  await hunt.watchHabits(() => false);
  let count = 0;
  let lastRunning = 0;
  await hunt.search(
    () => isOver(count),
    () => {
      if (++count === 10) lastRunning = machine.running + 1;
    },
  );
  return { hunt, lastRunning };
}

test.each([
  [100, 6],
  [1_200, 4],
  [3_000, 1],
  [9_000, 1],
])('after a first start of %i ms, %i clusters run at once', async (firstStartMs, count) => {
  await search({ firstStartMs });
  expect(machine.runningMax).toBe(count);
});

test.each([
  ['start', 4, 3],
  ['start', 1, 1],
  ['restart', 4, 3],
  ['restart', 1, 1],
])('a %s that is late among more than %i clusters is no failure, and %i go on', async (lateAt, capacity, count) => {
  const { hunt, lastRunning } = await search({ lateAt, capacity });
  expect(hunt.outcome().kind).toBe('nothing found');
  expect(lastRunning).toBeLessThanOrEqual(count);
});

test('a restart that is late even alone is reported, and shrunk with one cluster', async () => {
  const { hunt } = await search({ lateAt: 'restart', capacity: 0 });
  machine.runningMax = 0;
  await hunt.shrink({ isOver: () => false, onReplay: () => {} });
  const schedule = { failure: { property: 'crash' }, played: [{ command: { type: 'restart' } }] };
  expect(hunt.outcome()).toMatchObject({ schedule, isShrunk: true });
  expect(machine.runningMax).toBe(1);
});

test('it is also reported if the search ends before it is down to one cluster', async () => {
  const { hunt } = await search({ lateAt: 'restart', capacity: 0 }, () => machine.runningMax === 6);
  expect(hunt.outcome()).toMatchObject({ schedule: { failure: { property: 'crash' } } });
});
