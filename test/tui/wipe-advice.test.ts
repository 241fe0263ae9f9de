/** The question before a wipe is followed word for word, and what it foretells comes true. */
// @module-tag slow
import { expect, test } from 'vitest';
import { nodeOf } from '../../src/tui/state/facts.js';
import { lostDiskAdvice } from '../../src/tui/state/lost-disks.js';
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

test('a wipe that leaves a single decree without a quorum says so', async () => {
  expect((await wipe('run3', 20_000, ['a1'])).question).not.toContain('too few disks');
  expect((await wipe('run3', 20_000, ['a1', 'a2'])).question).toContain('too few disks');
});

test('the command "wipe" asks nothing, and gives the same advice', async () => {
  const { store, type } = await wipe('replicas', 20_000, []);
  await type(':', ...'wipe r1', 'enter');
  expect(store.state.notice?.text).toContain('":members remove r1 add r1"');
});
