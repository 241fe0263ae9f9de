/** The key H ends every fault, and the cluster then finishes its work. */
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../src/faults/random.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { faultCommandExample, faultItems, faultKinds } from '../../src/tui/screens/fault-panel.js';
import { nodesOf, type RunFacts } from '../../src/tui/state/facts.js';
import { a2, a3, a4, p0, p1 } from '../checker/trace-script.js';
import { testSeeds } from '../seeds.js';
import { FaultyRun } from './faulty-run.js';
import { footerRows } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';

const nothingToHeal = 'There is nothing to heal: no fault is in force.';

describe('H', () => {
  test.each([
    ['the key', (run: FaultyRun) => run.press('H')],
    ['the key in the panel', (run: FaultyRun) => run.press('B', 'H')],
    ['the command', (run: FaultyRun) => run.command('heal all')],
  ])('ends each kind of fault in a safe order, and touches no healthy node: %s', (_how, heal) => {
    const run = new FaultyRun();
    const typed = ['hold prepare', 'partition p0 | p1', 'crash a4 torn accept', 'lie a2', 'kill a2', 'pause a3'];
    for (const text of typed) run.command(text);
    const message = { from: p0, incarnation: 1, step: 1, part: 0 };
    run.fate(a3, message, 'held');
    expect(heal(run).requests.slice(typed.length)).toEqual([
      { type: 'disk-lies', node: a2, lies: false },
      { type: 'plan-crash', node: a4, crash: null },
      { type: 'faults', rules: [], groups: [] },
      { type: 'resume', node: a3 },
      { type: 'held', node: a3, message, how: 'deliver' },
      { type: 'restart', node: a2, wipe: false },
    ]);
    expect(run.state.overlay).toBeNull();
  });

  test('counts on requests that the trace does not show yet', () => {
    const run = new FaultyRun();
    run.recordsAreLate = true;
    run.command('loss 20%').command('kill p1').press('H', 'H');
    expect(run.requests.slice(2)).toEqual([
      { type: 'faults', rules: [], groups: [] },
      { type: 'restart', node: p1, wipe: false },
    ]);
    expect(run.notice).toBe(nothingToHeal);
  });

  test.each(['H H', 'h a a H', 'h enter H H', 'h x a H'])('releases each copy once, after %s', (keys) => {
    const run = new FaultyRun().command('hold prepare');
    for (const step of [1, 1, 2]) run.fate(a3, { from: p0, incarnation: 1, step, part: 0 }, 'held');
    run.recordsAreLate = true;
    const { requests } = run.press(...keys.split(' '));
    expect(requests.flatMap((request) => (request.type === 'held' ? request.message.step : []))).toEqual([1, 1, 2]);
  });

  test.each([80, 160])('is in a footer of %i columns only while a fault is in force', (columns) => {
    const run = new FaultyRun();
    const footer = () => footerRows({ ...run.state, columns, notice: null }, run.facts).join('\n');
    expect(footer()).not.toContain('heal all');
    run.command('kill a2');
    expect(footer()).toMatch(/H heal all.*2 log/);
    run.press('2');
    expect(footer()).toContain('H heal all');
  });
});

async function openRun(preset: string, seed = 1, overrides: readonly string[] = []) {
  const dashboard = await openDashboard(preset, seed, false, undefined, overrides);
  const { store, type } = dashboard;
  return {
    ...dashboard,
    notice: () => store.state.notice?.text,
    /** A command that is refused stays in the prompt. */
    async command(text: string) {
      await type(':');
      store.dispatch({ type: 'type-text', text });
      await type('enter');
      if (store.state.overlay !== null) await type('esc');
    },
  };
}

const inForce = (facts: RunFacts) => faultItems(facts).flatMap(({ type, key }) => (type === 'kind' ? [] : key));

describe('in a simulation, H', () => {
  test('says what it did, and u brings the network faults back', async () => {
    const run = await openRun('replicas');
    for (const text of ['kill r0', 'stop r1', 'pause r2', 'loss 30%', 'lie r2']) await run.command(text);
    await run.type('H');
    expect(run.notice()).toBe(
      'All faults have ended: removed "lie r2"; healed the network; resumed r2; restarted r0 and r1.',
    );
    expect(inForce(run.store.facts)).toEqual([]);
    await run.type('u');
    expect(run.notice()).toBe('Undone: "loss 30%" is in force again.');
  });

  test('releases the messages that were held while their receiver was paused', async () => {
    const run = await openRun('replicas', 1, ['pace=full']);
    await run.pass(2_000);
    for (const text of ['pause r2', 'hold all -> r2']) await run.command(text);
    await run.pass(1_000);
    await run.type('H');
    await run.pass(1);
    expect(run.records.some((record) => record.kind === 'fate' && record.fate === 'held')).toBe(true);
    expect(run.store.facts.heldMessages).toEqual([]);
    await run.command('hold all -> r2');
    await run.pass(1_000);
    expect(run.store.facts.heldMessages).not.toEqual([]);
  });

  test('reports no failure for released messages that still wait for a disk', async () => {
    const run = await openRun('replicas', 1, ['pace=full']);
    await run.pass(2_000);
    for (const text of ['hold all -> r2', 'propose put B 1']) await run.command(text);
    await run.pass(300);
    await run.type('H');
    await run.command('kill r1');
    expect(run.store.facts.heldMessages).not.toEqual([]);
    await run.type('H');
    expect(run.notice()).toBe('All faults have ended: restarted r1.');
  });

  test('releases the messages whose release was refused', async () => {
    const run = await openRun('replicas', 1, ['pace=full']);
    await run.pass(2_000);
    await run.command('hold all -> r2');
    await run.pass(300);
    for (const text of ['pause r2', 'release']) await run.command(text);
    const { length } = run.store.facts.heldMessages;
    await run.type('H');
    expect(run.notice()).toContain(`released ${length} messages`);
  });

  test("leaves a late node and the preset's later faults alone", async () => {
    const faults = 'faults=[{at: 1s, kill: r0}, {at: 5s, start: r2}, {at: 6s, kill: r1}]';
    const run = await openRun('replicas', 1, ['pace=full', faults]);
    await run.pass(2_000);
    await run.type('H');
    expect(run.notice()).toBe('All faults have ended: restarted r0.');
    await run.pass(5_000);
    expect(
      nodesOf(run.store.facts)
        .map(({ processState }) => processState)
        .slice(0, 3),
    ).toEqual(['up', 'killed', 'up']);
  });

  test('asks before a restart that could overwrite a decision', async () => {
    const run = await openRun('multicast', 1, ['pace=full', 'storage=memory']);
    await run.pass(2_000);
    await run.command('kill acceptors');
    await run.type('H');
    expect(run.store.state.overlay).toMatchObject({ type: 'question', text: expect.stringContaining('unsafe') });
    await run.type('y');
    expect(inForce(run.store.facts)).toEqual([]);
  });

  test('ends a slow disk, which the panel can also set, list and end', async () => {
    const run = await openRun('replicas', 1, ['pace=full']);
    const addSlowDisk = async () => {
      const row = faultItems(run.store.facts).findIndex(({ key }) => key === 'slow disk');
      await run.type('B', ...Array<string>(row).fill('j'), 'enter', 'enter');
      expect(inForce(run.store.facts)).toEqual([expect.stringContaining('slow-disk')]);
    };
    await addSlowDisk();
    await run.type('B', 'x', 'esc');
    expect(inForce(run.store.facts)).toEqual([]);
    await addSlowDisk();
    await run.type('H');
    expect(run.notice()).toMatch(/^All faults have ended: removed "slow-disk r0 \d+ms"\.$/);
    expect(inForce(run.store.facts)).toEqual([]);
  });

  test('does not act in the past', async () => {
    const run = await openRun('run3', 1, ['pace=full']);
    await run.command('kill a1');
    await run.pass(2_000);
    await run.type('left', 'left', 'H');
    expect(run.notice()).toMatch(/^You are viewing the past/);
  });
});

// The oracle reads the raw trace.

/** The requests without an answer, of the clients that have run since the start. */
function unansweredRequests(records: readonly TraceRecord[]): readonly string[] {
  const exited = records.flatMap((each) =>
    each.kind === 'process' && each.event.type === 'exited' ? each.subject : [],
  );
  const open = new Set<string>();
  const known = new Set<string>();
  for (const record of records) {
    if (record.kind !== 'step' || exited.includes(record.node)) continue;
    for (const effect of record.effects) {
      if (effect.type === 'invoke') open.add(`${record.node} request ${effect.sequence}`);
      if (effect.type === 'respond') known.add(`${record.node} request ${effect.sequence}`);
      if (effect.type === 'decide') known.add(`${record.node} decree ${effect.decree}`);
      if (effect.type === 'submit') open.add(`${record.node} decree ${effect.decree}`);
    }
  }
  return [...open].filter((request) => !known.has(request));
}

/** Wiped and lying disks lose data, after which nothing is promised. */
const recoverableKinds = faultKinds.filter(({ name }) => !['wiped disk', 'lying disk'].includes(name));

/** A user sets random faults and makes requests, and at last takes the quorum away from one more request. */
async function breakCluster(preset: string, seed: number) {
  const run = await openRun(preset, seed, ['pace=full']);
  const random = seededRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[random.between(0, items.length - 1)] ?? expect.fail();
  const propose = async (value: number): Promise<void> => {
    await run.type('p');
    run.store.dispatch({ type: 'type-text', text: preset === 'replicas' ? `put k ${value}` : `v${value}` });
    await run.type('enter');
    if (run.store.state.overlay !== null) await run.type('esc');
  };
  for (let move = 0; move < 14; move++) {
    await run.pass(random.between(0, 600));
    const { facts } = run.store;
    const { node, label } = pick(nodesOf(facts));
    await pick([
      () => run.command(faultCommandExample(pick(recoverableKinds), node, facts)),
      () => run.command(faultCommandExample(pick(recoverableKinds), node, facts)),
      () => run.command(`${pick(['kill', 'stop', 'pause', 'restart', 'cut', 'hold all ->'])} ${label}`),
      () => run.command(`${pick(['kill', 'pause'])} ${label}`),
      () => propose(move),
      () => run.type(...pick([['u'], ['H'], ['B', 'x', 'esc']])),
    ])();
  }
  await run.command(`${pick(['kill', 'pause', 'cut'])} ${preset === 'replicas' ? 'replicas' : 'acceptors'}`);
  await propose(99);
  await run.pass(random.between(500, 3_000));
  return run;
}

/** The limit within which the check of progress expects a dead node's work to be taken over. */
const recoverySecondsMax = 90;
const seeds = testSeeds(8);

describe.each(['run', 'run2', 'run3', 'replicas', 'multicast'])('after a random user has broken %s', (preset) => {
  test.each(seeds)(
    'H gets every request of a client that stayed up answered: seed %i',
    { tags: 'slow' },
    async (seed) => {
      const run = await breakCluster(preset, seed);
      await run.type('H');
      expect(run.notice()).toMatch(/^All faults have ended/);
      for (let second = 0; second < recoverySecondsMax; second++) {
        await run.pass(1_000);
        if (unansweredRequests(run.records).length === 0) break;
      }
      expect(unansweredRequests(run.records)).toEqual([]);
      expect(inForce(run.store.facts)).toEqual([]);
      expect(run.store.facts.verdict.violations).toEqual([]);
    },
  );

  test('without H, a request stays unanswered', { tags: 'slow' }, async () => {
    const run = await breakCluster(preset, 1);
    await run.pass(10_000);
    expect(unansweredRequests(run.records)).not.toEqual([]);
  });
});

test.each(['wipe a2', 'kill a2'])(
  'H says that it cannot help a lost disk, after "%s" too',
  { tags: 'slow' },
  async (fault) => {
    const { store, type, pass } = await openDashboard('run3');
    for (const line of ['wipe a1', fault]) await type(':', ...line, 'enter');
    await pass(500);
    await type('H');
    expect(footerRows(store.state, store.facts).join(' ')).toMatch(/H cannot bring back the disks? of a1.* S /);
  },
);
