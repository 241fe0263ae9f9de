/** A worker reads datagrams between any two frames of the supervisor, so their order matters. */
import { expect, test } from 'vitest';
import { ClusterPause } from '../../src/cluster/pause.js';
import { RuntimeSettings } from '../../src/cluster/workers/conditions.js';
import { paces } from '../../src/faults/pace.js';
import { WorkerPause } from '../../src/node/process/pause.js';
import { createScheduler } from '../../src/node/process/scheduler.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { presetNamed } from './pause-cases.js';

test('while a cluster stops at a message, a worker watches for it until its own clock stands still', async () => {
  const preset = await presetNamed('run');
  const node = nodeId(1);
  const clock = { nowMs: () => 0, setAlarm() {}, clearAlarm() {} };
  const drain = (drained: () => void) => drained();
  const scheduler = createScheduler({ pace: paces.full, clock, drain });
  const workerPause = new WorkerPause(scheduler, drain, (report) => pause.handleReport(node, report));
  const states: string[] = [];
  const send = (frame: Parameters<WorkerPause['handleFrame']>[0]) => {
    workerPause.handleFrame(frame);
    states.push(scheduler.isPaused ? 'stands' : workerPause.watcher === null ? 'runs' : 'watches');
  };
  const journal = { subscribe() {}, add() {}, note() {}, nowMs: () => 0 };
  const supervisor = { workers: () => [{ node, isUp: true, isPaused: false, requestedEnd: null, send }] };
  const runtimeSettings = new RuntimeSettings(preset, 'full', journal);
  const pause = new ClusterPause({ preset, journal, supervisor, runtimeSettings } as never);

  await pause.request({ type: 'pause-at', types: ['accept'] });
  pause.handleReport(nodeId(0), { type: 'paused-at', messageType: 'accept' });
  expect([...new Set(states)]).toEqual(['watches', 'stands']);
  expect(workerPause.watcher).toBeNull();
});
