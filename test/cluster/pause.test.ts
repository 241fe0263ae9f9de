/** A worker reads datagrams between any two frames of the supervisor, so their order matters. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ClusterPause } from '../../src/cluster/pause.js';
import { RuntimeSettings } from '../../src/cluster/workers/conditions.js';
import { Supervisor } from '../../src/cluster/workers/supervisor.js';
import { paces } from '../../src/faults/pace.js';
import { WorkerPause } from '../../src/node/process/pause.js';
import { createScheduler } from '../../src/node/process/scheduler.js';
import { UserClock } from '../../src/node/process/user-clock.js';
import { nodeId } from '../../src/paxos/ballot.js';
import type { HubToWorker } from '../../src/schema/control.js';
import { presetNamed } from './pause-cases.js';

/** A supervisor with one worker, and what that worker does after each frame about the pause that reaches it. */
async function createCluster() {
  const preset = await presetNamed('run');
  const node = nodeId(1);
  const clock = { nowMs: () => 0, setAlarm() {}, clearAlarm() {} };
  const drain = (drained: () => void) => drained();
  const scheduler = createScheduler({ pace: paces.full, clock, drain });
  const workerPause = new WorkerPause(scheduler, drain, (report) => pause.handleReport(node, report));
  const states: string[] = [];
  const send = (frame: HubToWorker) => {
    if (frame.type !== 'running-clock' && frame.type !== 'pause-at' && frame.type !== 'settle') return;
    workerPause.handleFrame(frame);
    states.push(scheduler.isPaused ? 'stands' : workerPause.watcher === null ? 'runs' : 'watches');
  };
  const journal = { watchArrivals() {}, add: vi.fn(), note: vi.fn(), nowMs: () => 0, backpressure: { isFull: false } };
  const runtimeSettings = new RuntimeSettings(preset, 'full', journal);
  const supervisor = new Supervisor({ preset, journal, runtimeSettings, workerPath: 'worker.cjs' } as never);
  const worker = {
    node,
    incarnation: 1,
    isUp: true,
    isPaused: false,
    isNotResponding: false,
    requestedEnd: null,
    send,
    begin() {},
    attachLink: () => true,
  };
  Object.assign(supervisor.workerSlots.get(node) ?? expect.fail('run has a node 1'), { worker });
  const rollCall = { complete() {}, whenAnswered: vi.fn() };
  const carryOut = vi.fn(async () => ({ ok: true }));
  const plan = {
    faults: null as object | null,
    plannedFaults: () => plan.faults,
    whenDuePerformed() {},
    onResumed() {},
  };
  const pause = new ClusterPause({
    preset,
    journal,
    supervisor,
    runtimeSettings,
    rollCall,
    carryOut,
    ...plan,
  } as never);
  const reconnect = () =>
    supervisor.handleHello({ type: 'hello', node, incarnation: 1, port: 1, disk: '00000000000000aa' }, {} as never);
  return {
    pause,
    runtimeSettings,
    workerPause,
    states,
    reconnect,
    clock,
    journal,
    scheduler,
    worker,
    rollCall,
    carryOut,
    plan,
  };
}

test('after a hold, the clock goes on from the latest time that a node has read', async () => {
  const { runtimeSettings } = await createCluster();
  runtimeSettings.changeRunningClock('paused', { isHold: true });
  for (const readMs of [7, 3]) runtimeSettings.noteClockRead(readMs);
  runtimeSettings.changeRunningClock('resumed', { isHold: true });
  expect(runtimeSettings.runningMs()).toBe(7);
});

test('the clock also goes on from what a node has read that died before it heard of the hold', async () => {
  const { runtimeSettings } = await createCluster();
  runtimeSettings.setPace('slow');
  runtimeSettings.changeRunningClock('paused', { isHold: true });
  runtimeSettings.noteClockReadsIn([{ kind: 'step', effects: [{ type: 'read', clockMs: 7 }] } as never]);
  runtimeSettings.changeRunningClock('resumed', { isHold: true });
  expect(runtimeSettings.runningMs()).toBe(7 * paces.slow.timeScale);
});

test('a step reads the time of its beginning, which a late pause does not set before its delivery', async () => {
  const { clock, scheduler } = await createCluster();
  const userClock = new UserClock(scheduler);
  userClock.beginStep();
  clock.nowMs = () => 50;
  expect(userClock.stepMs()).toBe(0);
  userClock.noteDelivery();
  scheduler.setRunningClock({ isPaused: true, sinceMs: 20, runningMs: 20 }, false);
  userClock.beginStep();
  expect(userClock.stepMs()).toBe(50);
});

test('a worker keeps the newest clock, whatever older ones have waited for it', async () => {
  const { workerPause, clock, scheduler } = await createCluster();
  clock.nowMs = () => 5_000;
  for (const each of [
    { isPaused: false, sinceMs: 4_000, runningMs: 2_000 },
    { isPaused: true, sinceMs: 1_000, runningMs: 1_000 },
    { isPaused: false, sinceMs: 1_500, runningMs: 1_000 },
  ]) {
    workerPause.handleFrame({ type: 'running-clock', clock: each, isStep: false });
    expect(scheduler.runningMs()).toBe(3_000);
  }
});

test('while a cluster stops at a message, a worker watches for it until its own clock stands still', async () => {
  const { pause, workerPause, states } = await createCluster();
  await pause.request({ type: 'pause-at', types: ['accept'] });
  pause.handleReport(nodeId(0), { type: 'paused-at', messageType: 'accept', runningMs: 0 });
  expect([...new Set(states)]).toEqual(['watches', 'stands']);
  expect(workerPause.watcher).toBeNull();
});

test('the trace says how late the supervisor has heard that a worker stands at a message', async () => {
  const { pause, workerPause, clock, journal } = await createCluster();
  await pause.request({ type: 'pause-at', types: ['accept'] });
  clock.nowMs = () => 1_000;
  journal.nowMs = () => 5_000;
  workerPause.watcher?.('accept');
  expect(journal.add.mock.lastCall?.[0]).toMatchObject({ change: 'paused', messageType: 'accept', lateMs: 4_000 });
});

test('a worker that was away when the cluster resumed watches for the message before its clock goes on', async () => {
  const { pause, runtimeSettings, states, reconnect } = await createCluster();
  await pause.request({ type: 'pause-cluster' });
  // The worker hears nothing of these two changes.
  runtimeSettings.watchedTypes = ['accept'];
  runtimeSettings.changeRunningClock('resumed');
  expect(reconnect()).toBe(true);
  expect([...new Set(states)]).toEqual(['stands', 'watches']);
});

describe('a worker that never settles', () => {
  async function createHungCluster() {
    const cluster = await createCluster();
    cluster.worker.send = () => {};
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    return cluster;
  }

  test('holds up a resumption and a kill for less than a second, though steps have queued up', async () => {
    const { pause, runtimeSettings, carryOut } = await createHungCluster();
    for (const type of ['pause-cluster', 'step-cluster', 'step-cluster', 'resume-cluster'] as const)
      void pause.request({ type });
    void pause.request({ type: 'kill', node: nodeId(1) });
    await vi.advanceTimersByTimeAsync(900);
    expect([runtimeSettings.isPausedByUser, carryOut.mock.calls.length]).toEqual([false, 1]);
  });

  test('may be merely slow, so the steps that give way to a kill do not move the clock without it', async () => {
    const { pause, runtimeSettings, plan } = await createHungCluster();
    plan.faults = { nextAtMs: 5_000, runDueEvents: () => (plan.faults = null) };
    void pause.request({ type: 'pause-cluster' });
    const steps = Promise.all([1, 2].map(() => pause.request({ type: 'step-cluster' })));
    void pause.request({ type: 'kill', node: nodeId(1) });
    await vi.advanceTimersByTimeAsync(900);
    expect(await steps).toMatchObject([{ ok: false }, { ok: false }]);
    expect(runtimeSettings.runningMs()).toBe(0);
  });

  test('is called to the roll, and waited for until it is not responding', async () => {
    const { pause, worker, rollCall, journal } = await createHungCluster();
    const onAnswer = vi.fn();
    void pause.request({ type: 'pause-cluster' }).then(onAnswer);
    await vi.advanceTimersByTimeAsync(3_000);
    expect(rollCall.whenAnswered).toHaveBeenCalled();
    expect(onAnswer).not.toHaveBeenCalled();
    worker.isNotResponding = true;
    await vi.advanceTimersByTimeAsync(100);
    expect(onAnswer).toHaveBeenCalled();
    expect([journal.note.mock.calls, vi.getTimerCount()]).toEqual([[], 0]);
  });

  test('is otherwise given up after ten seconds in which its answer could be read, with one warning', async () => {
    const { pause, journal } = await createHungCluster();
    const answers = Promise.all([pause.request({ type: 'pause-cluster' }), pause.request({ type: 'step-cluster' })]);
    journal.backpressure.isFull = true;
    await vi.advanceTimersByTimeAsync(20_000);
    expect(journal.note).not.toHaveBeenCalled();
    journal.backpressure.isFull = false;
    await vi.advanceTimersByTimeAsync(10_000);
    await answers;
    expect(journal.note.mock.calls).toEqual([['warning', 'the pause has had no answer from a1 for 10 s']]);
  });
});
