/** A cluster of real processes waits for a screen that is behind. */
import { expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { changesRunningClock, type TraceRecord } from '../../src/schema/trace.js';
import { pendingRecordsMax, RecordFeed } from '../../src/timeline/feed.js';
import { holdingListener } from '../../src/timeline/screen-hold.js';
import { defaultLoad } from '../../src/faults/grammar/load-command.js';
import { RunningTime } from '../../src/views/trace/running-time.js';
import { hasEffect } from '../../src/views/trace/step.js';
import { until } from '../waiting.js';
import { open } from './live-user.js';
import { processEvent } from './observer.js';
import { batchRecordsMax } from '../../src/node/control-link.js';

const has = (type: 'respond' | 'adopted' | 'decide') => (record: TraceRecord) =>
  record.kind === 'step' && hasEffect(record, type);
const clockChanges = (records: readonly TraceRecord[]) =>
  records.flatMap((record) =>
    changesRunningClock(record) ? `${record.kind === 'hold' ? 'hold' : 'user'} ${record.change}` : [],
  );

test.each(['replicas', 'bench/ping-pong.mjs'])('%s waits for a slow screen, which misses no record', async (name) => {
  const user = await open(name);
  const feed = new RecordFeed(() => {}, expect.unreachable as () => void);
  const fold = feed.messages.fold.bind(feed.messages);
  feed.messages.fold = (record) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    fold(record);
  };
  const listener = holdingListener(user.session, feed);
  let longestQueue = 0;
  user.session.subscribe((records) => {
    longestQueue = Math.max(longestQueue, feed.pendingRecordCount);
    return listener(records);
  });
  if (name === 'replicas') {
    await user.until(has('respond'));
    await user.ask({ type: 'load', client: null, workload: defaultLoad });
  }
  let changeCount = 0;
  await user.until((record) => record.kind === 'hold' && ++changeCount === 6);
  await user.session.stop?.();
  await feed.catchUp();
  expect(longestQueue).toBeLessThanOrEqual(pendingRecordsMax + batchRecordsMax);
  expect(feed.finish()).toMatchObject({ state: 'holds', unknown: [] });
  expect(feed.timeline.total).toBe(user.records.length);
  expect(feed.cluster.isPaused).toBe(false);
});

test('a hold that outlasts the election timeout fires no timer, and changes no leader', async () => {
  // In slow motion, a busy machine causes no election of its own.
  const user = await open('replicas', 'pace=fast');
  await user.until(has('respond'));
  const { records, session } = user;
  const leaderCount = records.filter(has('adopted')).length;
  expect(leaderCount).toBeGreaterThan(0);
  await user.hold(async () => {
    const sinceMs = session.nowMs();
    const runningMs = session.runningMs();
    await until(() => session.nowMs() > sinceMs + 6_000, {
      wanted: 'several election timeouts of real time',
      seen: () => user.records.at(-1),
    });
    expect(session.runningMs()).toBe(runningMs);
    const timers = records.filter((each) => each.kind === 'step' && each.input.type === 'timer');
    expect(timers.filter(({ atMs }) => atMs > sinceMs + 3_000)).toEqual([]);
  });
  const resumedAtMs = session.nowMs();
  await user.ask({ type: 'propose', value: 'put 茶 1', proposer: null, client: null });
  await user.until((record) => record.atMs > resumedAtMs && has('respond')(record));
  expect(records.filter(has('adopted'))).toHaveLength(leaderCount);
});

test('a kill, loss and a proposal are accepted in a hold, and a step is not', async () => {
  const user = await open('replicas');
  for (const node of [0, 1, 2]) await user.until((record) => record.node === node && has('decide')(record));
  await user.hold(async () => {
    await user.ask({ type: 'kill', node: nodeId(2) });
    await user.until(processEvent(2, 'exited'));
    await user.ask({ type: 'loss', node: null, lossRatio: 0.1 });
    await user.ask({ type: 'propose', value: 'put B 1', proposer: null, client: nodeId(4) });
    expect(await user.session.request({ type: 'step-cluster' })).toMatchObject({ ok: false });
    expect(user.cluster().isPaused).toBe(false);
  });
  await user.until((record) => record.node === 4 && has('respond')(record));
  await user.expectSafeRecording();
});

test("a user's pause takes over from a hold, and a hold from a user's pause", async () => {
  const user = await open('replicas');
  await user.hold(() => user.ask({ type: 'pause-cluster' }));
  expect(user.cluster().isPaused).toBe(true);
  await user.ask({ type: 'propose', value: 'put B 1', proposer: null, client: null });
  await user.step();
  await user.hold(() => user.ask({ type: 'resume-cluster' }));
  await user.session.whenComplete();
  const changes = clockChanges(user.records).filter((each) => each !== 'user stepped');
  expect(changes).toEqual(['hold paused', 'user paused', 'user resumed', 'hold paused', 'hold resumed']);
  await user.until(has('respond'));
});

test('among holds, the cluster pauses at a message before anybody has received it', async () => {
  const user = await open('replicas', 'clients=[{}]');
  await user.hold(async () => {
    await user.ask({ type: 'pause-at', types: ['slot-accept'] });
    await user.ask({ type: 'propose', value: 'put B 1', proposer: null, client: null });
  });
  while (!user.cluster().isPaused) {
    await user.hold(async () => {});
    const runningMs = user.session.runningMs();
    await until(() => user.cluster().isPaused || user.session.runningMs() > runningMs + 2, {
      wanted: 'running time',
      seen: () => user.records.at(-1),
    });
  }
  await user.settle();
  expect(user.received('slot-accept').filter(({ node, cause }) => cause?.from !== node)).toEqual([]);
  expect(user.waiting('slot-accept').length).toBeGreaterThan(0);
});

test('a planned fault waits through a hold', async () => {
  const user = await open('replicas', 'faults=[{at: 500ms, kill: r2}]');
  const { session, records } = user;
  const readyAtMs = records.findLast((each) => each.kind === 'process' && each.event.type === 'ready')?.atMs ?? 0;
  await user.hold(async () => {
    await until(() => session.nowMs() > readyAtMs + 1_500, {
      wanted: 'more real time than the fault waits for',
      seen: () => user.records.at(-1),
    });
    expect(records.some(processEvent(2, 'ending'))).toBe(false);
  });
  const kill = await user.until(processEvent(2, 'ending'));
  const time = new RunningTime();
  for (const record of records) time.fold(record);
  expect(time.msAt(kill.atMs)).toBeGreaterThanOrEqual(readyAtMs + 500);
});

test('a paused node that has missed holds goes on with the current clock, and no timer is early', async () => {
  const user = await open('test/cluster/fixtures/times-its-timers.mjs');
  const { session, records } = user;
  const node = nodeId(1);
  const pass = (ms: number) => {
    const untilMs = session.nowMs() + ms;
    return until(() => session.nowMs() > untilMs, { wanted: `${ms} ms of real time`, seen: () => records.at(-1) });
  };
  await user.until((record) => record.node === node);
  await user.ask({ type: 'pause', node });
  for (let count = 0; count < 4; count++) {
    await pass(100);
    await user.hold(() => pass(500));
  }
  await user.ask({ type: 'resume', node });
  const resumed = await user.until(processEvent(1, 'resumed'));
  const stepsOf = (type: string) =>
    records.flatMap((each) => (each.kind === 'step' && each.node === node && each.input.type === type ? each : []));
  await user.until(() => stepsOf('message').some(({ atMs }) => atMs > resumed.atMs));
  const count = stepsOf('message').length;
  await user.until(() => stepsOf('timer').length >= count);
  await session.stop?.();
  const time = new RunningTime();
  for (const record of records) time.fold(record);
  for (const { atMs, effects } of stepsOf('message'))
    expect(effects.find((effect) => effect.type === 'read')?.clockMs).toBeLessThanOrEqual(time.msAt(atMs));
  expect(records.filter((each) => each.kind === 'finding' && each.finding.type === 'invariant-broken')).toEqual([]);
});
