/** What the screen says of a replica that has lost its disk. Its advice is followed word for word. */
// @module-tag slow
import { expect, test } from 'vitest';
import { slotRoleOf } from '../../src/protocols/slots/view/standing.js';
import { nodePage } from '../../src/tui/screens/pages/node-page.js';
import { runPage } from '../../src/tui/screens/pages/run-page.js';
import { nodeNamed, type RunFacts } from '../../src/tui/state/facts.js';
import { lostDiskAdvice } from '../../src/tui/state/lost-disks.js';
import { headerRows, headline } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';

async function runWith(preset: string, commands: readonly string[], set: readonly string[] = []) {
  const run = await openDashboard(preset, 1, false, undefined, set);
  await run.pass(20_000);
  for (const command of commands) {
    await run.type(':', ...command, 'enter');
    await run.pass(20_000);
  }
  return run;
}

const replica = (facts: RunFacts, label: string) => nodeNamed(facts, label) ?? expect.fail(`no ${label}`);
const roleOf = (facts: RunFacts, label: string): string => slotRoleOf(replica(facts, label), facts);
const typedIn = (advice: string | null): string =>
  /ype "(.*?)"/.exec(advice ?? '')?.[1] ?? expect.fail(`no repair in: ${advice}`);

test.each([
  ['single-client-single-request', [], '4 of 5'],
  ['replicas', [], '2 of 3'],
  ['replicas', ['trace=decisions'], '2 of 3'],
])('in %s %j, a wiped replica is no voter until the second row is obeyed', async (preset, set, count) => {
  const { store, header, type, pass } = await runWith(preset, ['wipe r1'], set);
  expect(headerRows({ ...store.state, columns: 160 }, store.facts, 2)[0]).toContain(`${count} replicas can vote`);
  expect(roleOf(store.facts, 'r1')).toBe('non-voter');
  for (const { rows } of [runPage(store.state, store.facts), nodePage(replica(store.facts, 'r1'), store.facts)])
    expect(JSON.stringify(rows.at(-1))).toMatch(/faults.*r1 lost its disk/);
  await type(...typedIn(header()), 'enter');
  const roles = new Set<string>();
  for (let steps = 0; steps < 200; steps++) {
    roles.add(roleOf(store.facts, 'r1'));
    await pass(100);
  }
  expect([...roles].filter((role) => set.length === 0 || role !== 'joining')).toEqual(
    set.length === 0 ? ['non-voter', 'joining', 'follower'] : ['non-voter', 'follower'],
  );
  expect(header()).not.toMatch(/can vote|type "/);
});

test.each([['B'], ['i'], ['enter']])('the advice of H works after the key %s', async (key) => {
  const { store, type, pass } = await runWith('replicas', ['wipe r1']);
  await type(key, ...typedIn(lostDiskAdvice(store.facts)), 'enter');
  await pass(30_000);
  expect(replica(store.facts, 'r1').replica?.configurationNumber).toBe(1);
  expect(lostDiskAdvice(store.facts)).toBeNull();
});

test.each(['kill r2', 'kill clients', 'partition r1 | others'])(
  'after "%s", the faults must end first',
  async (fault) => {
    const { store, header, type, pass } = await runWith('replicas', ['wipe r1', fault]);
    expect(header()).toContain('end the faults, then type');
    await type('H');
    await pass(30_000);
    await type(...typedIn(header()), 'enter');
    await pass(30_000);
    expect(lostDiskAdvice(store.facts)).toBeNull();
  },
);

test('the repair also works behind a change that waits for the wiped replica', async () => {
  const { store, header, type, pass } = await runWith('replicas', ['wipe r2', 'members remove r1']);
  expect(header()).toContain('BLOCKED');
  await type(...typedIn(header()), 'enter');
  await pass(60_000);
  expect([lostDiskAdvice(store.facts), store.facts.cluster.requests.waiting]).toEqual([null, 0]);
});

test('two wiped replicas of five are repaired one after the other', async () => {
  const { store, header, type, pass } = await runWith('replicas', ['wipe r1', 'wipe r2'], ['f=2']);
  for (const label of ['r1', 'r2']) {
    expect(typedIn(header())).toContain(label);
    await type(...typedIn(header()), 'enter');
    await pass(30_000);
  }
  expect(lostDiskAdvice(store.facts)).toBeNull();
});

test.each([[[]], [['put A 1']]])(
  'with too few disks, the second row says that no repair can work %j',
  async (typed) => {
    const { header } = await runWith('replicas', ['wipe r1', 'wipe r2', ...typed]);
    expect(header()).toContain('no repair can work: press S');
  },
);

test('the advice fits who reads it', async () => {
  const { store } = await runWith('replicas', ['wipe r1']);
  const { facts } = store;
  const byHand = (nodes = facts.cluster.nodes): RunFacts => ({
    ...facts,
    cluster: { ...facts.cluster, logView: facts.cluster.logView, nodes, isManuallyStarted: true },
  });
  const r2 = replica(facts, 'r2');
  const withoutR2 = new Map(facts.cluster.nodes).set(r2.node, { ...r2, processState: 'unheard' });
  expect(headline({ ...facts, mayControl: false })).toContain('r1 lost its disk, and needs "members remove r1 add r1"');
  expect(headline(byHand())).toContain('again, type "members remove 1 add 1" in a client');
  expect(headline(byHand(withoutR2))).toContain('again, with all replicas up, type');
});

test('a spare replica is joining, and one that was wiped and removed is not', async () => {
  const { store, header } = await runWith('replicas', ['wipe r1', 'members remove r1'], ['nodes.joiners=1']);
  expect(['r1', 'r3'].map((label) => roleOf(store.facts, label))).toEqual(['removed', 'joining']);
  expect(header()).not.toMatch(/can vote|type "/);
});

test.each([
  [[], '3 members from slot 36 on: r0, r2 and r1'],
  [['f=2'], '5 members from slot 36 on: r0, r2, r3, r4 and r1'],
])('with %j, the second row has no disk id during a repair, and all members after it', async (set, answer) => {
  const { header, type, pass } = await runWith('replicas', ['wipe r1'], set);
  await type(...typedIn(header()), 'enter');
  for (let steps = 0; steps < 200; steps++) {
    expect(header()).not.toMatch(/1:[0-9a-f]{4}/);
    await pass(100);
  }
  expect(header()).toContain(answer);
});
