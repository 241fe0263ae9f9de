/**
 * An atomic broadcast with real processes over multicast: separate groups for each run, nodes that start late, and
 * several runs at the same time.
 */
import { expect, test } from 'vitest';
import { groupNames, nodeInGroup } from '../../src/paxos/settings/groups.js';
import { createExpectation } from '../../src/checker/expectation.js';
import { createJudge } from '../../src/checker/judge.js';
import { planPacketLoss } from '../../src/cluster/run/kernel-loss.js';
import { loadPreset } from '../../src/preset/load.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createClusters, realWorker } from './clusters.js';

const { startReady, tryStart } = createClusters();

async function presetNamed(name: string, ...overrides: string[]): Promise<Preset> {
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides });
  if (!loaded.ok) throw new Error(loaded.reason);
  return loaded.preset;
}

type Running = Awaited<ReturnType<typeof startReady>>;

/** Waits until the preset's expectation holds or fails. Returns that result, the safety verdict and the records. */
async function judged({
  cluster,
}: Running): Promise<{ state: string; text: string; verdict: string; records: TraceRecord[] }> {
  const [judge, expectation] = [createJudge(), createExpectation()];
  const records: TraceRecord[] = [];
  const settled = await new Promise<ReturnType<typeof expectation.state>>((resolve) => {
    cluster.subscribe((batch) => {
      for (const record of batch) {
        judge.fold(record);
        expectation.fold(record);
        records.push(record);
      }
      const state = expectation.state(0);
      if (state.state !== 'open') resolve(state);
    });
  });
  return { ...settled, verdict: judge.verdict().state, records };
}

test('two concurrent runs use separate groups, learn all their values, and refuse no datagram', async () => {
  const preset = await presetNamed('multicast', 'values=20', 'seed=1');
  const runs = await Promise.all([startReady(realWorker, preset), startReady(realWorker, preset)]);
  const ends = await Promise.all(runs.map(judged));
  for (const { records, ...end } of ends) {
    const text = 'l1 and l2 learned all 40 submitted values, in the same order';
    expect(end).toEqual({ state: 'held', text, verdict: 'holds' });
    expect(records.filter(({ kind }) => kind === 'refused')).toEqual([]);
  }
  const groups = ends.map(({ records: [run] }) =>
    run?.kind === 'run' ? run.preset.configuration.multicast?.groups : undefined,
  );
  const places = groups.flatMap((each) => groupNames.map((name) => `${each?.[name].address}:${each?.[name].port}`));
  expect(new Set(places).size).toBe(8);
  for (const place of places) expect(place).toMatch(/^239\.255\.\d+\.\d+:\d{4,5}$/);
});

test('a learner that starts late learns all values from the first one on, despite loss', async () => {
  const preset = await presetNamed('multicast-catch-up', 'values=20', 'loss=10%');
  const { records, ...end } = await judged(await startReady(realWorker, preset));
  expect(end).toMatchObject({ state: 'held', verdict: 'holds' });
  const starts = records.flatMap((record) =>
    record.kind === 'process' && record.event.type === 'ready' ? [record.subject] : [],
  );
  const late = [nodeInGroup('clients', 1), nodeInGroup('learners', 2), nodeInGroup('clients', 2)];
  expect(starts.slice(-3).toSorted()).toEqual(late.toSorted());
  const printed = records.flatMap((record) =>
    record.kind === 'step' && record.node === late[1]
      ? record.effects.flatMap((effect) => (effect.type === 'chat-log' ? [effect.from, ...effect.lines.keys()] : []))
      : [],
  );
  expect(printed[0]).toBe(0);
});

test('a missing interface is refused in one sentence, before anything is started', async () => {
  const preset = await presetNamed('multicast', 'interface=192.0.2.1');
  const started = await tryStart(realWorker, preset);
  const reason =
    'multicast does not work on the network interface 192.0.2.1: ' +
    'this computer has no active network interface with that address';
  expect(started).toEqual({ ok: false, reason });
});

test('only loss on all links is moved to the kernel; other faults stay in the nodes', async () => {
  const preset = await presetNamed('multicast-loss', 'rules=[{ from: p1, loss: 50% }]');
  const plan = planPacketLoss(preset);
  expect(plan).toMatchObject({ ok: true, preset: { rules: [{ from: nodeInGroup('proposers', 1), lossRatio: 0.5 }] } });
  expect(plan.ok && plan.dropRules.map(({ probabilityText }) => probabilityText)).toEqual(['0.1', '0.1', '0.1', '0.1']);
  expect(planPacketLoss(await presetNamed('multicast'))).toMatchObject({ ok: true, dropRules: [] });
  expect(planPacketLoss(await presetNamed('run'))).toEqual({
    ok: false,
    reason:
      'the option --netem works only with multicast, which the preset "run" does not use. ' +
      'Leave out --netem to simulate the message loss instead',
  });
});
