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

const targets = ['replicas', 'multicast', 'run3', 'replicas', 'multicast', 'run2'];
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

test.each(testSeeds([1, 3, 6, 7, 11, 20]))(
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
