/** Which slot the key `y` explains. */
// @module-tag slow
import { expect, test } from 'vitest';
import { certificatePage } from '../../src/tui/screens/pages/certificate-page.js';
import { nodeNamed } from '../../src/tui/state/facts.js';
import { headline, pageRows, press } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';
import { command, openUser } from './screen-checker/user.js';

async function open(target: string) {
  const user = await openUser({ target, seed: 1, isLive: false, settings: ['pace=full', 'trace=steps'] });
  const { store } = user;
  await user.wait(2_000);
  const selecting = (label: string) => ({ ...store.state, selected: nodeNamed(store.facts, label)?.node ?? null });
  return {
    ...user,
    leader: `r${store.facts.cluster.leader}`,
    follower: `r${((store.facts.cluster.leader ?? 0) + 1) % 3}`,
    async propose(text: string) {
      await user.type('p', ...text, 'enter');
      await user.wait(3_000);
    },
    row: () => headline(store.facts, 200),
    namedSlot: () => Number(/slot (\d+)/.exec(headline(store.facts, 200))?.[1]),
    /** The page that `y` opens while this node is selected. */
    why(label: string) {
      const { overlay } = press(selecting(label), store.facts, 'y').state;
      store.dispatch({ type: 'key', effect: (state) => ({ state: { ...state, overlay }, commands: [] }) });
      const { title, lines } = certificatePage(store.state, store.facts, 0);
      store.dispatch({ type: 'key', effect: (state) => ({ state: { ...state, overlay: null }, commands: [] }) });
      return { slot: Number(/in slot (\d+)/.exec(title)?.[1]), firstLine: lines[0] ?? '' };
    },
  };
}

test.each(['kill', 'pause'])('after "%s" of the selected replica, it is the slot of the second row', async (verb) => {
  const user = await open('replicas');
  await command(user, `${verb} ${user.leader}`);
  await user.propose('put B 1');
  expect(user.row()).toMatch(/^DECIDED put B 1/);
  for (const label of [user.leader, user.follower, 'c3']) expect(user.why(label).slot).toBe(user.namedSlot());
  expect(user.why(user.leader).firstLine).not.toContain('behind');
});

test('at CHOSEN in the past, it is the chosen slot', async () => {
  const user = await open('replicas');
  for (let left = 20; left > 0 && !user.row().startsWith('CHOSEN '); left--) await user.type('left');
  expect(user.row()).toMatch(/^CHOSEN /);
  expect(user.why(user.leader).slot).toBe(user.namedSlot());
});

test('a running replica that lacks a decided slot gets its own, and the page says so', async () => {
  const user = await open('replicas');
  const slot = user.namedSlot();
  await command(user, `cut ${user.follower}`);
  await user.propose('put B 1');
  expect(user.namedSlot()).toBeGreaterThan(slot);
  const firstLine = `This is the newest slot of the selected node, ${user.follower}, which is behind.`;
  expect(user.why(user.follower)).toEqual({ slot, firstLine });
});

test('in a broadcast, it is the slot of the typed value, or else the newest of the selected node', async () => {
  const user = await open('multicast');
  await command(user, 'kill l2');
  const before = user.why('l2').slot;
  await user.propose('tea');
  expect(user.why('l2').slot).toBe(user.namedSlot());
  await command(user, 'kill a1');
  expect(user.row()).not.toContain('slot');
  expect(user.why('l2')).toEqual({ slot: before, firstLine: expect.stringContaining('l2, which is behind') });
});

test('a selected slot comes first', async () => {
  const user = await open('replicas');
  await user.type('4', 'up', 'up');
  const { selectedSlot } = user.store.facts;
  expect(selectedSlot).toBeLessThan(user.namedSlot());
  expect(user.why(user.leader).slot).toBe(selectedSlot);
});

test('a new leader that had to propose the chosen value again is named, with the ballot of its votes', async () => {
  const { store, type, pass } = await openDashboard('replicas');
  await pass(20_000);
  await type(':', ...'pause at accepted', 'enter', 'p', ...'put Z 1', 'enter');
  await pass(2_000);
  await type(':', ...'kill r0', 'enter', 'Z');
  await pass(30_000);
  await type('4', 'y');
  const text = certificatePage(store.state, store.facts, 0).lines.join(' ').replace(/ +/g, ' ');
  expect(text).toContain('had accepted it in ballot 1.r0');
  expect(text).toMatch(
    /(r[12]) had to propose the value again in ballot 2\.\1, .* by counting a quorum of votes in ballot 2\.\1 /,
  );
});

test('a page says that it goes on, however long its title is', () => {
  const lines = Array.from({ length: 40 }, () => 'a line');
  for (let width = 30; width < 80; width++) {
    const rows = pageRows({ title: 'x'.repeat(width), rows: [], lines }, 80, 24);
    expect(
      rows.filter((row) => row.includes('1 to 22 of 40, PgUp PgDn')),
      `${width}`,
    ).toHaveLength(1);
  }
});
