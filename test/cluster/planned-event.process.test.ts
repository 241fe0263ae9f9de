/** Planned requests, "leader" and "heal all" on real processes. */
import { expect, test } from 'vitest';
import { createExpectation } from '../../src/checker/expectation.js';
import { readPreset } from '../../src/library/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { IdleFaults, idleFaultWarnings } from '../../src/views/trace/idle-faults.js';
import { createClusters, realWorker } from './clusters.js';
import { processEvent } from './observer.js';
import { userOf } from './pause-cases.js';

const running = createClusters();
const paused = createClusters({ isPaused: true, pace: 'slow' });

async function open({ startReady }: typeof running, faults: readonly object[], client = {}) {
  const preset = readPreset('replicas', 'presets', 1, { faults, clients: [client], storage: 'disk' });
  const { cluster, seen } = await startReady(realWorker, preset);
  const user = userOf({ session: cluster, records: seen.records, until: seen.untilSome });
  const notes = () => seen.records.filter((each) => each.kind === 'note').filter((each) => 'plannedEvent' in each);
  const expectation = createExpectation();
  const meetsExpectation = (record: TraceRecord): boolean => {
    expectation.fold(record);
    return expectation.state(0).state !== 'open';
  };
  /** Returns the outcome at the first record after which a headless run could end. */
  const outcome = async () => {
    await seen.untilSome(meetsExpectation);
    expect(notes().map(({ plannedEvent, skipped }) => skipped ?? plannedEvent)).toEqual([...preset.events.keys()]);
    return expectation.state(0);
  };
  return { ...user, notes, outcome };
}

const at = (time: string, ...commands: readonly string[]) => commands.map((command) => ({ at: time, do: command }));

test('entries of one moment keep their order, and a request waits for its client to start', async () => {
  const user = await open(
    running,
    at('0s', 'kill r0 c3', 'pause r1', 'hold', 'heal all', 'propose put B 1', 'propose get B'),
  );
  expect(await user.outcome()).toMatchObject({ state: 'held', text: expect.stringMatching(/^2 operations .* all 3 /) });
});

test('a fault holds the cluster only while its own node is starting or ending', async () => {
  const user = await open(running, at('0s', 'restart r2', 'pause r1', 'kill r1', 'cut r2', 'pause r2', 'kill r0'));
  await user.until(processEvent(0, 'exited'));
  const order = user.records.filter((each) => each.kind === 'hold' || 'plannedEvent' in each).map(({ kind }) => kind);
  expect(order.join(' ')).toBe('note note note note hold note hold note');
});

test('a step does not move the clock while a fault waits for its node', async () => {
  const faults = [...at('1ms', 'restart r2', 'restart r2', 'restart r2', 'kill r2'), ...at('2ms', 'kill r1')];
  const user = await open(paused, faults);
  await user.stepUntil(() => user.notes().length === faults.length);
  const order = user.records.filter((each) => each.kind === 'pause' || 'plannedEvent' in each).map(({ kind }) => kind);
  expect(order.join(' ')).toContain('pause note note note note pause');
});

test('a client that restarts without its load gets a warning', async () => {
  const user = await open(running, at('0s', 'load 1', 'heal all', 'restart c3', 'load off'));
  await user.outcome();
  const idle = new IdleFaults();
  for (const record of user.records) idle.fold(record);
  expect(idleFaultWarnings(idle.list())).toEqual([expect.stringContaining('c3 restarts without its load')]);
});

test('skipped faults and dropped proposals are named as in a simulation', async () => {
  const plan = ['kill replicas', 'propose put B 1', 'restart c3', 'pause r2', 'heal all'];
  const user = await open(running, at('0s', ...plan));
  await user.until((record) => record.kind === 'note' && record.isPlanOver === true);
  const idle = new IdleFaults();
  for (const record of user.records) idle.fold(record);
  expect(idleFaultWarnings(idle.list())).toEqual([
    expect.stringContaining('"propose put B 1" at 0 s got no answer'),
    '"pause r2" at 0 s was skipped: r2 is not running',
  ]);
});

test('a planned crash of a client names the commands that it drops', async () => {
  const user = await open(paused, at('0s', 'crash c3 before-persist client-reply'), { lanes: [['put A 1', 'get A']] });
  await user.stepUntil(() => user.notes().length > 0);
  await user.ask({ type: 'pace', pace: 'full' });
  await user.ask({ type: 'resume-cluster' });
  await user.until(processEvent(3, 'exited'));
  const idle = new IdleFaults();
  for (const record of user.records) idle.fold(record);
  expect(idleFaultWarnings(idle.list())).toEqual([expect.stringContaining('get A')]);
});

test('"load off" reaches a paused client', async () => {
  const user = await open(running, at('0s', 'load 1', 'pause c3', 'load off', 'resume c3'));
  expect((await user.outcome()).state).toBe('held');
});

test('a request is sent only when the workers have the fault before it', async () => {
  const user = await open(running, at('0s', 'cut c3', 'propose get B'));
  await user.until(() => user.notes().length > 1);
  const order = user.records.filter((each) => each.kind === 'hold' || 'plannedEvent' in each).map(({ kind }) => kind);
  expect(order.slice(0, 3)).toEqual(['note', 'hold', 'note']);
});

// The election runs in steps, on a clock that a busy machine cannot move.
test.each(['step-cluster', 'resume-cluster'] as const)('"leader" is the node that leads, after %s', async (type) => {
  const faults = [...at('400ms', 'propose put B 1'), ...at('401ms', 'kill leader', 'propose get B', 'heal all')];
  const user = await open(paused, faults);
  await user.stepUntil(() => user.notes().length > 0);
  expect(user.notes()).toHaveLength(1);
  const leader = user.cluster().leader ?? expect.fail('no node leads');
  await user.ask({ type });
  await user.until(processEvent(leader, 'ready', 2));
  expect(user.notes()[1]).toMatchObject({ leader });
  await user.ask({ type: 'pace', pace: 'full' });
  if (type === 'step-cluster') await user.ask({ type: 'resume-cluster' });
  expect(await user.outcome()).toMatchObject({ state: 'held', text: expect.stringMatching(/^2 operations .* all 3 /) });
});
