/** Users who repeat one fault, combine cuts with partitions or change members, and then let the cluster settle. */
// @module-tag slow
import { expect, test } from 'vitest';
import { allNodes, labelOf } from '../../../src/paxos/configuration.js';
import { pick } from '../../../src/sim/schedules/faults.js';
import { testSeeds } from '../../seeds.js';
import { answeredThoughBlocked } from './blocked.js';
import { settledFigures } from './settled.js';
import { command, frameOf, openUser, propose, type User } from './user.js';

const settleMs = 8_000;

async function open(target: string, seed: number): Promise<User> {
  const settings = ['pace=full'];
  if (!target.startsWith('run')) settings.push('trace=steps');
  if (target === 'replicas') settings.push('nodes.joiners=1');
  if (target === 'multicast') settings.push('values=2');
  const user = await openUser({ target, seed, isLive: false, settings });
  user.store.dispatch({ type: 'resize', columns: 240, rows: 60 });
  await user.wait(1_000);
  return user;
}

/** Returns the rules that applied. */
async function settleAndCheck(user: User): Promise<readonly string[]> {
  await user.wait(settleMs);
  const figures = settledFigures(frameOf(user.store));
  for (const { kind, shown, expected } of figures)
    expect(shown, `${kind}: ${user.deeds.join(', ')}\n${shown}\n`).toBe(expected);
  return figures.map(({ kind }) => kind);
}

const labelsOf = ({ preset: { configuration } }: User): readonly string[] =>
  allNodes(configuration).map((node) => labelOf(configuration, node));

function anyNode(user: User): string {
  const labels = labelsOf(user);
  return pick(user.random, pick(user.random, [labels, labels.filter((label) => /^[rap]/.test(label))]));
}

async function repeatOnLeader(user: User, verb: string): Promise<void> {
  for (let count = 0; count < 5; count++) {
    const { leader } = user.store.facts.cluster;
    await command(user, `${verb} ${leader === null ? anyNode(user) : labelOf(user.preset.configuration, leader)}`);
    await user.wait(1_500);
    await command(user, 'heal all');
    await user.wait(750);
  }
}

function addFault(user: User): Promise<void> {
  const node = anyNode(user);
  const link = pick(user.random, [node, `${node} -> all`, `all -> ${node}`, `${node} -> ${anyNode(user)}`]);
  const faults = [`cut ${link}`, `cut ${link}`, `hold ${link}`, `kill ${node}`, `pause ${node}`, `wipe ${node}`];
  return command(user, pick(user.random, faults));
}

async function repeatsFault(user: User): Promise<void> {
  await repeatOnLeader(user, pick(user.random, ['pause', 'cut', 'hold', 'kill']));
  await settleAndCheck(user);
  await addFault(user);
  await propose(user);
}

async function splitsAndCuts(user: User): Promise<void> {
  const { random } = user;
  const places = labelsOf(user).map((label) => ({ label, side: pick(random, [0, 0, 0, 1, 1, null]) }));
  const sides = [0, 1].map((index) => places.flatMap(({ label, side }) => (side === index ? label : [])).join(' '));
  await command(user, `partition ${sides.join(' | ')}`);
  for (let left = random.between(1, 2); left > 0; left--) await addFault(user);
  await user.wait(pick(random, [0, 1_500]));
  await propose(user);
}

async function changesMembers(user: User): Promise<void> {
  const { random } = user;
  for (let count = 0; count < 2; count++) {
    const removal = `remove r${random.between(0, 2)}`;
    await addFault(user);
    await user.wait(pick(random, [0, 1_000]));
    await command(user, `members ${pick(random, ['add r3', removal, `add r3 ${removal}`])}`);
    await user.wait(pick(random, [5, 15, 1_000]));
  }
  await pick(random, [splitsAndCuts, addFault, propose])(user);
}

const habits = [
  ['replicas', repeatsFault],
  ['multicast', repeatsFault],
  ['run3', repeatsFault],
  ['replicas', splitsAndCuts],
  ['multicast', splitsAndCuts],
  ['run2', splitsAndCuts],
  ['run3', splitsAndCuts],
  ['replicas', changesMembers],
] as const;

test.each(testSeeds(habits.length))('user %i reads the truth about a settled cluster', async (seed) => {
  const [target, habit] = habits[seed % habits.length] ?? habits[0];
  const user = await open(target, seed);
  await habit(user);
  await settleAndCheck(user);
  const answered = await answeredThoughBlocked({ frame: () => frameOf(user.store), wait: user.wait });
  expect(answered ?? [], user.deeds.join(', ')).toEqual([]);
  await command(user, 'heal all');
  await settleAndCheck(user);
});

test.each(['replicas', 'multicast'])('%s names no obstacle after many pauses of its leader', async (target) => {
  const user = await open(target, 1);
  await repeatOnLeader(user, 'pause');
  expect(await settleAndCheck(user)).toEqual(['healthy']);
  await propose(user);
  expect(frameOf(user.store).rows[1]).not.toContain('interrupting');
});

/** A number among the commands is a wait in milliseconds. */
async function play(target: string, commands: string): Promise<User> {
  const user = await open(target, 1);
  for (const line of commands.split('; ')) {
    if (line === 'p') await user.type('p', ...'put a 1', 'enter');
    else await (/^\d+$/.test(line) ? user.wait(Number(line)) : command(user, line));
  }
  return user;
}

test.each([
  ['replicas', 'partition r0 r1 | r2 r3; cut r1; p'],
  ['replicas', 'partition r0 r1 | r2 r3; wipe r1; 500; p'],
  ['replicas', 'partition r0 r1 | r2 r3; hold r0 -> r1; p'],
  ['replicas', 'partition c4 c5 r0 | r1 r2 r3; kill r0; p'],
  ['multicast', 'partition p1 a1 a2 | p2 a3; cut p1 -> a2; p'],
  ['multicast', 'partition c1 c2 p1 | p2 a1 a2 a3; kill p1; p'],
  ['multicast', 'cut c1; cut c2; p; p'],
  ['multicast-1-acceptor', 'p'],
  ['run3', 'partition p0 a1 a2 | a3; cut p0 -> a2; p'],
  ['run3', 'hold all -> p0; p'],
  ['run3', 'cut all -> p0; p; 50; heal all; cut c5'],
  ['run3', 'cut all -> p0; p; 50; heal all; cut c5 -> p0'],
  ['run3', 'cut c5; cut c6; cut c7; cut c8; p'],
  ['run2', 'loss 100%; p; 50; heal all; partition c11 p0 | p1 p2 a3 a4 a5'],
  ['run2', 'loss 100%; p; 50; heal all; partition c11 p0 | p1 p2; kill p0'],
])('%s is BLOCKED, and no wall denies it, after: %s', async (target, commands) => {
  expect(await settleAndCheck(await play(target, commands))).toContain('hopeless');
});

test.each([
  [
    'kill r3; kill r2; 500; members add r3',
    'BLOCKED members add 3  r2 and r3 are silent: the new members lack a quorum',
  ],
  ['wipe r2; 500; members remove r1', 'BLOCKED members remove 1  r2 lost its disk: type ":members remove r2 add r2"'],
  ['hold r2; 500; members remove r1', 'BLOCKED members remove 1  r2 is silent'],
  ['partition r0 r1 | r2; cut r0 -> r1; p', 'no quorum: because of the partition and cut links'],
  ['partition r0 | r1 | r2; cut r0 -> r1; p', 'no quorum: because of the partition,'],
  ['partition r0 r1 r2 | r3; kill r2; cut r0 -> r1; p', 'no quorum: because of cut links'],
])('after "%s", 80 columns say: %s', async (commands, text) => {
  const user = await play('replicas', commands);
  await settleAndCheck(user);
  user.store.dispatch({ type: 'resize', columns: 80, rows: 24 });
  expect(frameOf(user.store).rows[1]).toContain(text);
});

test.each([
  ['replicas', 'partition r0 r1 | r2; cut r1; p; 50'],
  ['multicast', 'partition p1 a1 a2 | p2 a3; cut a2; p; 50'],
  ['run3', 'partition p0 a1 a2 | a3; cut a2; p; 50'],
])('%s blames both faults after: %s', async (target, commands) => {
  expect(frameOf((await play(target, commands)).store).rows[1]).toContain('because of the partition and cut links');
});

test('a wall keeps the quorum that a cut leaves', async () => {
  expect(await settleAndCheck(await play('run2', 'partition p0 p1 a3 a4 | p2 a5; cut p0 -> a3'))).toEqual(['wall']);
});
