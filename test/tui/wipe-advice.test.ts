/** The question before a wipe is followed word for word, and what it foretells comes true. */
// @module-tag slow
import { expect, test } from 'vitest';
import { BlockedReason } from '../../src/checker/blocked/blocked-reason.js';
import { harnessClusterPlan, presetOfCoursePlan, type CoursePlan } from '../../src/guests/course/plan.js';
import { nodeOf } from '../../src/tui/state/facts.js';
import { lostDiskAdvice } from '../../src/tui/state/lost-disks.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { diskLossOf } from '../../src/views/cluster/disk-loss.js';
import { headline } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';

/** Kills and wipes the nodes at this time, and returns the last question. */
async function wipe(preset: string, atMs: number, labels: readonly string[], set: readonly string[] = []) {
  const run = await openDashboard(preset, 1, false, undefined, set);
  const { store } = run;
  while (store.facts.elapsedMs < atMs) await run.pass(100);
  let question = '';
  for (const label of labels) {
    for (let presses = 0; presses < 20 && nodeOf(store.facts, store.state.selected)?.label !== label; presses++)
      await run.type('down');
    await run.type('X', 'R');
    const { overlay } = store.state;
    question = overlay?.type === 'question' ? overlay.text : expect.fail('no question');
    await run.type('y');
    await run.pass(100);
  }
  return { ...run, question };
}

test.each([
  [20_000, ['r1'], 'To let it vote again', []],
  [20_000, ['r0'], 'To let it vote again', ['trace=decisions']],
  [20_000, ['r1', 'r2'], 'Without r1 and r2, too few disks are left', []],
  [20_000, ['r0', 'r1'], 'To let it vote again', ['f=2']],
  [500, ['r0'], 'no cluster can form', []],
  [500, ['r1'], 'forget everything and start afresh', []],
])('at %i ms, a wipe of %j is announced with "%s" %j', async (atMs, labels, words, set) => {
  const { question, type, pass, store } = await wipe('replicas', atMs, labels, set);
  expect(question).toContain(words);
  const [, repair] = /":(members .*?)"/.exec(question) ?? [];
  await type(':', ...(repair ?? 'propose put Z 1'), 'enter');
  await pass(90_000);
  const isHopeless = question.includes('press S');
  expect(store.facts.cluster.requests.waiting > 0).toBe(isHopeless);
  expect(headline(store.facts).startsWith('BLOCKED')).toBe(isHopeless);
  expect(lostDiskAdvice(store.facts)?.includes('Press S') ?? false).toBe(isHopeless);
  expect(lostDiskAdvice(store.facts)?.includes(`${repair}`) ?? false).toBe(false);
});

test('throughout the bootstrap, the question knows whether a cluster can form without the disk of r0', async () => {
  const outcomes = new Set<boolean>();
  for (let atMs = 1_000; atMs <= 3_400; atMs += 300) {
    const { question, pass, store } = await wipe('replicas', atMs, ['r0']);
    await pass(90_000);
    const isStuck = store.facts.cluster.requests.answered === 0;
    expect(question.includes('no cluster can form'), `at ${atMs} ms`).toBe(isStuck);
    expect(headline(store.facts).includes('no cluster can form'), `at ${atMs} ms`).toBe(isStuck);
    outcomes.add(isStuck);
  }
  expect(outcomes.size).toBe(2);
});

test.each(['steps', 'decisions'])('with trace=%s, a cluster forms from a held list of members', async (trace) => {
  const faults = 'faults=[{ at: 0s, hold: join-reply }, { at: 10s, release: all }]';
  const { store, type, pass, records } = await wipe('replicas', 5_000, [], [`trace=${trace}`, faults]);
  await type(':', ...'wipe r0', 'enter');
  await pass(1_000);
  // Outside the dashboard, as in `sim` and `check`, the checker has a view of its own.
  const reason = new BlockedReason();
  for (const record of records) reason.fold(record);
  expect([store.state.notice?.text, store.facts.verdict.stuck, reason.reasonText()].join()).not.toContain('no cluster');
  await pass(300_000);
  expect(headline(store.facts)).toMatch(/^DECIDED/);
});

test('a cluster that has decided is not said to be unable to form', async () => {
  const { store, type, pass } = await wipe('replicas', 20_000, [], ['storage=memory']);
  for (const command of ['wipe r0', 'members remove r0 add r0', 'kill r0 r1 r2', 'propose put Z 1']) {
    await type(':', ...command, 'enter');
    await pass(30_000);
  }
  expect(store.facts.verdict.obstacle?.kind).toBe('too-few-members');
});

test('a wipe that leaves a single decree without a quorum says so', async () => {
  expect((await wipe('run3', 20_000, ['a1'])).question).not.toContain('too few disks');
  expect((await wipe('run3', 20_000, ['a1', 'a2'])).question).toContain('too few disks');
});

test('the command "wipe" asks nothing, and gives the same advice', async () => {
  const { store, type } = await wipe('replicas', 20_000, []);
  await type(':', ...'wipe r1', 'enter');
  expect(store.state.notice?.text).toContain('":members remove r1 add r1"');
});

test('nothing is foretold about a program of the course, which votes again after a wipe', async () => {
  const [run] = (await wipe('run3', 0, [])).records;
  const plan = { ...harnessClusterPlan, proposers: 1, values: [['1']] } as Partial<CoursePlan> as CoursePlan;
  const cluster = createClusterView();
  cluster.fold(run?.kind === 'run' ? { ...run, preset: presetOfCoursePlan(plan) } : expect.fail('no run'));
  expect(new Set([...cluster.nodes.values()].map((node) => diskLossOf(cluster, node)))).toEqual(new Set([null]));
});
