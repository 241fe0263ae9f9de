/** The past of a simulation, its branch, and the original run that is kept beside it. */
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { currentPage } from '../../src/tui/screens/page.js';
import { headerRows } from './scene.js';
import { openRun, type User } from './try-user.js';

const open = (name = 'run2') => openRun(name, { isWhole: true });
const firstRow = ({ store }: User, rows = 2) =>
  stripVTControlCharacters(headerRows(store.state, store.facts, rows)[0] ?? '');
const noticeOf = ({ store }: User) => store.state.notice?.text ?? '';
const pageOf = ({ store }: User) => currentPage({ ...store.state, columns: 400 }, store.facts)?.lines?.join('\n') ?? '';
const deadOf = ({ cluster }: User) =>
  [...cluster.nodes.values()].filter(({ processState }) => processState === 'killed').map(({ label }) => label);

async function branchAndKill(user: User, stepsBack: number, label: string): Promise<number> {
  await user.press(...Array.from({ length: stepsBack }, () => 'left'), 'A');
  const event = user.store.facts.events.total;
  await user.type(':', `kill ${label}`);
  await user.press('s');
  await user.wait();
  return event;
}

describe('the original run is kept', () => {
  test.each([
    ['after the first', 2],
    ['before the first', 12],
  ])('if a branch of a branch begins %s', async (_, stepsBack) => {
    const user = await open();
    const { total } = user.store.facts.events;
    const first = await branchAndKill(user, 5, 'p2');
    const second = await branchAndKill(user, stepsBack, 'p1');
    expect(second > first).toBe(stepsBack === 2);
    expect(user.store.facts.branchComparison?.event).toBe(Math.min(first, second));
    await user.press('V', 'V');
    expect([user.store.facts.events.total, deadOf(user)]).toEqual([total, []]);
    // The session has switched too, not only the screen.
    await user.type(':', 'kill p2');
    expect([noticeOf(user), deadOf(user)]).toEqual(['p2 is killed.', ['p2']]);
  });

  test('if A on it replaces the branch', async () => {
    const user = await open();
    await branchAndKill(user, 5, 'p2');
    await user.press('V', 'V', 'left', 'A');
    expect(noticeOf(user)).toMatch(/^This branch replaces the earlier one/);
    expect(user.store.facts.branchComparison?.event).toBe(user.store.facts.events.total);
    await user.press('V', 'V');
    expect([deadOf(user), firstRow(user)]).toEqual([[], expect.stringContaining('original')]);
  });
});

test.each(['run2', 'multicast'])('in %s, first row, comparison and notice name the run that is shown', async (name) => {
  const user = await open(name);
  await user.press('left', 'A', 'V');
  expect(pageOf(user)).toMatch(/^Original run \(press V to switch\) +│ Branch \(shown\)/m);
  expect(firstRow(user)).toContain(' branch ');
  await user.press('V');
  expect(noticeOf(user)).toMatch(/^Switched to the original run\./);
  await user.press('left');
  expect(firstRow(user)).toMatch(/ original .*\(E: go to the present\)/);
  expect(firstRow(user, 1)).toContain(' original ');
  await user.press('V');
  expect(pageOf(user)).toMatch(/^Original run \(shown\) +│ Branch \(press V to switch\)/m);
});

test('the comparison calls a blocked branch as its headline does', async () => {
  const user = await open();
  await user.press('left', 'A');
  await user.type(':', 'kill a3 a4');
  await user.press('s');
  await user.wait();
  await user.type('p', 'tea');
  await user.wait();
  expect(user.secondRow()).toContain('BLOCKED tea');
  await user.press('V');
  expect(pageOf(user)).toMatch(/SAFE, DECIDED 57.*│.*SAFE, BLOCKED tea/);
});

test('the comparison lists the messages that the user has dropped, and no random losses', async () => {
  const user = await open('run3');
  for (let presses = 0; presses < 20 && !user.secondRow().includes('p0 proposes'); presses++) await user.press('left');
  await user.press('A', 'Z', 'down');
  await user.press('backspace', 'backspace', 'backspace');
  await user.type(':', 'loss 50%');
  await user.press('Z');
  await user.wait();
  await user.press('V');
  expect(pageOf(user).match(/│.*accept.* is dropped/g)).toHaveLength(3);
  expect(pageOf(user)).not.toContain('is lost');
});

describe('u ends the loss', () => {
  test.each([
    ['in the branch', []],
    ['in the original', ['V', 'V']],
    ['in the branch, after it has ended that of the original', ['V', 'V', 'u', 'V', 'V']],
  ])('%s', async (_, keys) => {
    const user = await open();
    await user.type(':', 'loss 20%');
    await user.press('d');
    await user.wait();
    await user.press('left', 'A', ...keys);
    expect(user.cluster.lossRatio).toBeCloseTo(0.2);
    await user.press('u');
    expect(user.cluster.lossRatio).toBe(0);
  });

  test('in a branch that begins before it was undone, but not in one that begins before it was set', async () => {
    const user = await open();
    await user.type(':', 'loss 20%');
    await user.press('u', ',', 'A');
    expect(user.cluster.lossRatio).toBeCloseTo(0.2);
    await user.press('u');
    expect(user.cluster.lossRatio).toBe(0);
    await user.press('<', 'A', 'u');
    expect(noticeOf(user)).toMatch(/^There is nothing to undo/);
  });
});

describe('in the past', () => {
  test.each(['p', 'l', 'L', 's'])('%s says that it has returned to the present', async (key) => {
    const user = await open();
    await user.press('left', key);
    expect(user.store.state.atEvent).toBeNull();
    expect(user.footer().join('\n')).toContain('Back at the present.');
  });

  test.each([[[]], [['2']], [['5']], [['M']]])('the footer offers A at 80 columns, after the keys %j', async (keys) => {
    const user = await open();
    await user.press(...keys, 'left');
    const footer = user.footer().at(-1);
    expect(footer).toContain('A branch');
    expect(footer).not.toMatch(/p propose|l loss|s run/);
  });
});
