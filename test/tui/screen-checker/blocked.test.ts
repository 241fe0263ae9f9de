/** Users who break a cluster in lasting ways, and then wait to see whether the second row was right. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { allNodes, labelOf } from '../../../src/paxos/configuration.js';
import { pick } from '../../../src/sim/schedules/faults.js';
import { messageNamesIn } from '../../../src/views/words/message-words.js';
import { testSeeds } from '../../seeds.js';
import { answeredThoughBlocked, unnamedLaggards, type Watch } from './blocked.js';
import { leaderFigures } from './figures.js';
import { command, frameOf, openUser, propose, type User } from './user.js';

const targets = ['replicas', 'multicast', 'run3', 'replicas', 'multicast', 'run2', 'run'];
const actionCount = 10;

async function open(target: string, seed: number): Promise<User & Watch> {
  const settings = ['pace=full', ...(target.startsWith('run') ? [] : ['trace=steps'])];
  const user = await openUser({ target, seed, isLive: false, settings });
  user.store.dispatch({ type: 'resize', columns: 240, rows: 24 });
  return { ...user, frame: () => frameOf(user.store) };
}

function randomFault({ random, preset: { configuration }, store }: User): string {
  const labels = allNodes(configuration).map((node) => labelOf(configuration, node));
  const servers = labels.filter((label) => !label.startsWith('c'));
  const { leader } = store.facts.cluster;
  const leaders = leader === null ? servers : [labelOf(configuration, leader)];
  const node = pick(random, pick(random, [labels, servers, leaders]));
  const others = labels.filter((label) => label !== node);
  const side = [node, ...others.slice(1).filter(() => random.between(0, 2) === 0)];
  const type = pick(random, pick(random, [['accept', 'accepted'], messageNamesIn(store.facts.cluster.protocol)]));
  const link = pick(random, [node, `${node} -> all`, `all -> ${node}`, `${node} -> ${pick(random, others)}`]);
  return pick(random, [
    ...['kill', 'pause', 'restart'].map((verb) => `${verb} ${node}`),
    `partition ${side.join(' ')} | ${labels.filter((label) => !side.includes(label)).join(' ')}`,
    `cut ${link}`,
    `hold ${link}`,
    pick(random, [`hold ${type}`, `loss 100% of ${type}`, `loss 100% of ${type} ${link}`]),
    pick(random, ['heal all', 'heal all', 'loss 100%', 'delay 20ms', `wipe ${node}`]),
  ]);
}

test.each(testSeeds([1, 2, 3, 6, 7, 11, 12, 20]))(
  'user %i gets no answer after BLOCKED, and is told who is left behind',
  async (seed) => {
    const user = await open(targets[seed % targets.length] ?? '', seed);
    const { random } = user;
    await user.wait(pick(random, [0, 1_000, 1_000, 1_000]));
    for (let count = 0; count < actionCount; count++) {
      // The fault comes before the request, or while it is under way.
      const addFault = () => command(user, randomFault(user));
      const isFaultFirst = pick(random, [true, false]);
      await (isFaultFirst ? addFault() : propose(user));
      await user.wait(random.between(0, 12));
      await (isFaultFirst ? propose(user) : addFault());
      await user.wait(pick(random, [0, 2, 5, 10, 30, 150, 150, 600, 1_500, 5_500]));
      const { rows } = user.frame();
      const story = (): string => [user.deeds.join(', '), rows[1], user.frame().rows[1], ''].join('\n');
      for (const { shown, expected } of leaderFigures(rows[1] ?? '')) expect(shown, story()).toBe(expected);
      // Waiting ends every state that passes by itself, so some users first add more faults.
      const answered = count < (seed % 7) - 3 ? null : await answeredThoughBlocked(user);
      if (answered === null) continue;
      expect(answered.slice(0, 1), story()).toEqual([]);
      expect(unnamedLaggards(user.frame()), story()).toEqual([]);
      return;
    }
    await user.wait(10_000);
    const frame = user.frame();
    expect(unnamedLaggards(frame), `${user.deeds.join(', ')}\n${frame.rows[1]}\n`).toEqual([]);
  },
);

describe('with accepts on their way', () => {
  const flying = ({ store }: User) =>
    [...(store.facts.cluster.activity?.flights() ?? [])].filter(
      ({ message, state }) => state === 'flying' && ['accept', 'slot-accept'].includes(message.type),
    );

  /** The faults come in a pause, unless "Z" ends it first. Only in a pause does a cut drop the waiting messages. */
  async function afterFaults(target: string, faults: readonly string[]): Promise<User & Watch> {
    const user = await open(target, 1);
    await user.wait(5_000);
    await user.type('Z', 'p', ...'put a 1', 'enter');
    for (let steps = 0; steps < 12 && flying(user).length === 0; steps++) await user.type('right');
    expect(flying(user)).not.toEqual([]);
    for (const fault of faults) await (fault === 'Z' ? user.type(fault) : command(user, fault));
    return user;
  }

  test.each([
    ['run3', ['kill p0']],
    ['run3', ['kill p0', 'kill a1']],
    ['run3', ['Z', 'cut p0']],
    ['run', ['kill proposers']],
    ['multicast', ['kill p1 p2']],
    ['multicast', ['kill p1 p2', 'kill a1']],
    ['multicast', ['Z', 'cut p1', 'cut p2']],
    ['replicas', ['Z', 'cut r0 -> r1', 'cut r0 -> r2']],
  ])('%s is not BLOCKED after %j, and answers', async (target, faults) => {
    const user = await afterFaults(target, faults);
    expect(user.frame().badge.text).not.toContain('BLOCKED');
    if (user.store.facts.cluster.isPaused) await user.type('Z');
    await user.wait(1_000);
    expect(user.frame().badge.text).toMatch(/^(DECIDED|LEARNED 201 of 201)/);
  });

  test.each([
    ['run3', ['kill p0', 'kill a1 a2']],
    ['run3', ['kill p0', 'pause a1 a2']],
    ['run3', ['kill p0', 'hold accept']],
    ['run3', ['kill p0', 'loss 100% of accepted']],
    ['multicast', ['kill p1 p2', 'kill a1 a2']],
    ['multicast', ['kill p1 p2', 'hold accept']],
    ['multicast', ['kill p1 p2', 'loss 100% of accepted']],
    ['replicas', ['kill r1 r2']],
    ['run3', ['cut p0']],
    ['run3', ['kill p0', 'restart a1 a2']],
  ])('%s is BLOCKED after %j, and stays so', async (target, faults) => {
    const user = await afterFaults(target, faults);
    expect(user.frame().badge.text).toContain('BLOCKED');
    await user.type('Z');
    expect(await answeredThoughBlocked(user)).toEqual([]);
  });

  test.each([
    ['run3', ['kill p0', 'restart a1 a2'], 'DECIDED'],
    ['run3', ['kill p0', 'kill a1 a2', 'restart a1'], 'DECIDED'],
    ['run3', ['kill p0', 'restart a1 a2', 'Z', 'Z'], 'DECIDED'],
    ['multicast', ['kill p1 p2', 'restart a1 a2'], 'LEARNED 201 of 201'],
    ['run3', ['kill p0', 'Z', 'restart a1 a2', 'Z'], 'BLOCKED'],
    ['run3', ['kill p0', 'kill a1 a2', 'Z', 'Z', 'restart a1 a2'], 'BLOCKED'],
  ])('%s with slow accepts is right about restarts, after %j: %s', async (target, faults, outcome) => {
    const user = await open(target, 1);
    await user.wait(5_000);
    await command(user, 'delay 6s of accept');
    await user.type('p', ...'tea', 'enter');
    await user.wait(50);
    for (const fault of faults) await (fault === 'Z' ? user.type(fault) : command(user, fault));
    await user.wait(3_000);
    expect(user.frame().badge.text.startsWith('BLOCKED')).toBe(outcome === 'BLOCKED');
    await user.wait(4_000);
    expect(user.frame().badge.text).toContain(outcome);
  });

  test.each([
    [['delay 60s of accepted'], ['kill acceptors', 'restart learners'], false],
    [['delay 60s of accepted'], ['kill acceptors', 'wipe learners'], true],
    [['delay 60s of accepted'], ['kill acceptors', 'restart learners', 'kill learners'], true],
    [['delay 60s of accept', 'burst 100% leave 1% of accept'], ['restart a1 a2'], true],
    [['delay 1s of accept'], ['kill a1 a2', 3_000, 'restart a1 a2'], true],
  ])('under %j and after %j, BLOCKED is %s', async (rules, faults, isBlocked) => {
    const user = await open('run3', 1);
    await user.wait(5_000);
    for (const rule of rules) await command(user, rule);
    await user.type('p', ...'tea', 'enter');
    await user.wait(50);
    for (const fault of ['kill p0', ...faults])
      await (typeof fault === 'number' ? user.wait(fault) : command(user, fault));
    await user.wait(500);
    expect(user.frame().badge.text.startsWith('BLOCKED')).toBe(isBlocked);
  });

  test('an accept that outlasts a restart stops counting when it is lost, however many were lost before', async () => {
    const user = await open('run3', 1);
    await user.wait(5_000);
    await command(user, 'delay 60s of accept');
    await user.type('p', ...'tea', 'enter');
    await user.wait(50);
    for (const fault of ['kill p0', 'restart a1 a2', 'loss 100% of query']) await command(user, fault);
    await user.wait(40_000);
    expect(user.frame().badge.text).not.toContain('BLOCKED');
    await user.type('Z');
    await command(user, 'cut p0');
    await user.type('Z');
    await user.wait(500);
    expect(user.frame().badge.text).toContain('BLOCKED');
  });

  test('an accept outlasts a long downtime, however much else is sent to its receiver', async () => {
    const user = await open('multicast', 1);
    await user.wait(5_000);
    await command(user, 'delay 60s of accept');
    await user.type('p', ...'tea', 'enter');
    await user.wait(50);
    await command(user, 'kill p1 p2 a1 a2');
    await user.wait(50_000);
    await command(user, 'restart a1 a2');
    await user.wait(500);
    expect(user.frame().badge.text).not.toContain('BLOCKED');
    await user.wait(12_000);
    expect(user.frame().badge.text).toContain('LEARNED 201 of 201');
  });

  test('a value that the dead proposer never got has lost to a quorum', async () => {
    const user = await afterFaults('run3', ['kill p0']);
    await user.type('p', ...'milk', 'enter', 'Z');
    await user.wait(1_000);
    expect(user.store.facts.cluster.typedValue).toMatchObject({
      value: 'milk',
      outcome: { winner: { value: 'put a 1' }, lostReason: { kind: 'outrun' } },
    });
  });
});

describe('the oracle', () => {
  async function proposeAfter(target: string, ...faults: readonly string[]): Promise<User & Watch> {
    const user = await open(target, 1);
    await user.wait(2_000);
    for (const fault of faults) await command(user, fault);
    await user.type('p', ...'put a 1', 'enter');
    await user.wait(50);
    return user;
  }

  test('accepts BLOCKED without a quorum', async () => {
    expect(await answeredThoughBlocked(await proposeAfter('run3', 'kill a1', 'kill a2'))).toEqual([]);
  });

  test('rejects BLOCKED during an election', async () => {
    const user = await proposeAfter('replicas');
    await command(user, `kill r${user.store.facts.cluster.leader}`);
    await user.type('p', ...'put b 2', 'enter');
    expect(await answeredThoughBlocked(user)).toBeNull();
    const frame = () => ({ ...user.frame(), badge: { text: 'BLOCKED put b 2', colour: 'amber' } }) as const;
    expect(await answeredThoughBlocked({ ...user, frame })).toMatchObject([{ text: 'put b 2' }]);
  });

  test('rejects a row without the learner that is cut off', async () => {
    const frame = (await proposeAfter('multicast', 'cut l2')).frame();
    expect(unnamedLaggards(frame)).toEqual([]);
    expect(unnamedLaggards({ ...frame, rows: ['', 'LEARNED 201 of 201'] })).toEqual(['l2']);
  });

  test('rejects a leader beside "no leader"', () => {
    expect(leaderFigures('the partition separates c4 from the leader r2 · no leader')).toMatchObject([
      { shown: 'leader r2', expected: 'no leader' },
    ]);
  });
});

test.each([
  [['kill r0 r1'], false],
  [['kill r0 r1', 'hold client-reply'], true],
])('with the answer on its way, after %j, BLOCKED is %s', async (faults, isBlocked) => {
  const user = await open('replicas', 3);
  await user.wait(5_000);
  await user.type('Z', 'p', ...'put D 4', 'enter');
  const isAnswering = () =>
    [...(user.store.facts.cluster.activity?.flights() ?? [])].some(({ message }) => message.type === 'client-reply');
  for (let steps = 0; steps < 12 && !isAnswering(); steps++) await user.type('right');
  expect(isAnswering()).toBe(true);
  for (const fault of faults) await command(user, fault);
  expect(user.frame().badge.text.startsWith('BLOCKED')).toBe(isBlocked);
  await user.type('Z');
  await user.wait(1_000);
  expect(user.store.facts.cluster.requests.waiting > 0).toBe(isBlocked);
});
