/** Random users make moves of their own among the things to try. Doing what the row says must still lead to the end. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { presetsWithTries } from '../../src/cli/basics/main-presets.js';
import { type Random, seededRandom } from '../../src/faults/random.js';
import { tryTextWidthMax } from '../../src/tui/state/tries.js';
import { currentConfiguration, isAlive, type NodeView } from '../../src/views/trace/node-view.js';
import { testSeeds } from '../seeds.js';
import { widthOf } from './scene.js';
import { deedsOf, openRun, type User } from './try-user.js';

type Move = (user: User, random: Random) => Promise<string | null>;

const pick = <Item>(items: readonly Item[], random: Random): Item | undefined => items[random.next() % items.length];

const nodesOf = (user: User): readonly NodeView[] => [...user.cluster.nodes.values()];

/** Picks a role first, so that eight clients do not outweigh three acceptors. */
const atNode =
  (key: string, isFit: (node: NodeView) => boolean): Move =>
  async (user, random) => {
    const nodes = nodesOf(user).filter(isFit);
    const role = pick([...new Set(nodes.map(({ roles }) => roles[0]))], random);
    const node = pick(
      nodes.filter(({ roles }) => roles[0] === role),
      random,
    );
    if (node !== undefined) await user.pressAt(node.label, key);
    return node === undefined ? null : `${key} at ${node.label}`;
  };

const key =
  (name: string): Move =>
  async (user) => {
    await user.press(name);
    return name;
  };

const typed =
  (opener: string, ...texts: readonly string[]): Move =>
  async (user, random) => {
    const text = pick(texts, random) ?? '';
    await user.type(opener, text);
    return `${opener} ${text}`;
  };

const values = ['tea', 'milk', '7', 'Zürich', '緑茶', 'a-rather-long-value-that-no-line-has-room-for'];
const operations = [
  ...['put name bob', 'get name', 'put B 7', 'get B', 'append log x', 'delete B', 'put 町 "green tea"'],
  `put k ${values.at(-1)}`,
];

const hasClient = (user: User): boolean =>
  nodesOf(user).some(({ roles, processState }) => roles[0] === 'client' && processState === 'up');

const isStore = (user: User): boolean => nodesOf(user).some(({ roles }) => roles[0] === 'replica');

const propose: Move = async (user, random) =>
  hasClient(user) ? typed('p', ...(isStore(user) ? operations : values))(user, random) : null;

/** Does the row's first deed that names a node, with another node of that role. */
const withOtherNode: Move = async (user, random) => {
  const deed = deedsOf(user.row()).find(({ words }) => /\b[alpr]\d+\b/.test(words));
  const [named = ''] = /\b[alpr]\d+\b(?!')/.exec(deed?.words ?? '') ?? [];
  const isAccept = deed?.words.includes('the accept ') === true;
  const waiting = [...(user.cluster.activity?.flights() ?? [])].filter(
    ({ copies, message }) =>
      copies > 0 &&
      (message.type === 'slot-accept' || (message.type === 'accept' && message.decree === user.cluster.decree)),
  );
  const others = nodesOf(user).filter(
    ({ label, node }) =>
      label[0] === named[0] && label !== named && (!isAccept || waiting.some(({ to }) => to === node)),
  );
  const other = pick(others, random);
  const isRefused = deed?.words.endsWith(' 0"') === true && other?.nodeFaults['slow-disk'] === undefined;
  if (deed === undefined || other === undefined || isRefused || deed.words.includes(' and a')) return null;
  const words = deed.words.replace(new RegExp(`${named}(?!')`), other.label);
  await deedsOf(words)[0]?.run(user);
  return words;
};

const ordinaryMoves = [
  ...[atNode('X', isAlive), atNode('X', isAlive), atNode('r', (node) => !isAlive(node))],
  ...[key('H'), propose, withOtherNode, withOtherNode],
];

/** With these, a user can go too far. */
const hastyMoves = [key('Z'), key('right')];

const otherMoves = [
  ...[key('J'), key('J'), key('d'), atNode('z', isAlive), atNode('x', isAlive), atNode('r', isAlive)],
  typed('L', '20', '100'),
];

/** The first client of `replicas` writes and deletes the key A. */
const usePresetKey: Move = async (user, random) =>
  isStore(user) && hasClient(user) ? typed('p', 'put A 7', 'append A 1', 'get A')(user, random) : null;

const changeMembers: Move = async (user, random) => {
  const { logView } = user.cluster;
  if (!isStore(user) || !hasClient(user) || logView === null) return null;
  const members = currentConfiguration(logView)?.members.map(({ node }) => node) ?? [];
  // The prompt refuses a change that does not fit the members.
  const changes = [
    ...[0, 1, 2].map((node) => `${members.some((member) => member === node) ? 'remove' : 'add'} r${node}`),
    ...(members.length === 3 ? ['quorums 3+3', 'quorums 1+3'] : []),
  ];
  return members.length < 2 ? null : typed(':', ...changes.map((each) => `members ${each}`))(user, random);
};

const loseAtNode: Move = (user, random) =>
  typed(':', ...nodesOf(user).map(({ label }) => `loss ${label} 80%`))(user, random);

const harshMoves = [usePresetKey, usePresetKey, changeMembers, changeMembers, typed('L', '50', '80', '95'), loseAtNode];

/** Longer than any wait for a working cluster, also in slow motion and under loss. */
const patienceMs = 400_000;

async function followWithMoves(name: string, seed: number, moves: readonly Move[]): Promise<void> {
  const random = seededRandom(seed);
  // The preset's key matters only while its client is at work.
  const isEarly = random.between(1, 4) === 1 || moves.includes(usePresetKey);
  const user = await openRun(name, { seed, isEarly });
  const story: string[] = [];
  const check = (holds: boolean, rule: string): void => {
    if (!holds) expect.fail(`${rule}:\n${story.join('\n')}\n${user.row()}\n${user.secondRow()}`);
  };
  const checkRows = (): void => {
    const isStandstill = /^ *(BLOCKED|NO QUORUM)/.test(user.secondRow());
    check(!isStandstill || !/^Try \S+ Watch/.test(user.row()), 'there is nothing to watch in a standstill');
  };
  const hesitate = () => user.wait(pick([0, 0, 300, 1_500, 20_000], random));
  const movePercent = random.between(20, 80);
  let [movesLeft, mayMiss] = [4, false];
  await hesitate();
  while (!user.row().startsWith('✓ Done')) {
    const row = user.row();
    checkRows();
    check(story.push(row) < 150, 'obeying goes round in circles');
    check(!row.includes('(p)') || story.filter((each) => each === row).length < 15, 'proposing goes round in circles');
    check(mayMiss || !row.startsWith('Missed'), 'a user who obeys has not missed anything');
    const { text = '', tickedText = '' } = user.store.state.tries ?? {};
    for (const each of [text, tickedText])
      check(widthOf(each) <= tryTextWidthMax && !/undefined|null| {2}|^Watch\.$/.test(each), `"${each}" can be read`);
    if (movesLeft > 0 && random.between(1, 100) <= movePercent) {
      const move = pick(moves, random) ?? propose;
      const done = await move(user, random);
      if (done !== null) story.push(`    own move ${movesLeft--}: ${done}`);
      mayMiss ||= hastyMoves.includes(move);
      await hesitate();
      continue;
    }
    const deeds = deedsOf(row);
    const wasBlocked = user.secondRow().includes('BLOCKED');
    // Some users do all that the row says at once, and some read it again after each key.
    const isAtOnce = random.between(0, 1) === 0 || /^when it/i.test(deeds[0]?.words ?? '');
    const { index } = user.store.state.tries ?? {};
    for (const deed of isAtOnce ? deeds : deeds.slice(0, 1))
      if (user.store.state.tries?.index === index)
        await deed.run(user).catch((error) => check(false, `the row can be obeyed (${error})`));
    // These may have to be repeated, as for a duplicated message.
    if (/^step \(Right\)$|drop/i.test(deeds.at(-1)?.words ?? '')) continue;
    // A value that has lost to an earlier one must be proposed again.
    const hasLost = (): boolean => deeds.length > 0 && user.cluster.typedValue?.outcome?.lostReason != null;
    for (let waitedMs = 0; user.row() === row && !hasLost(); waitedMs += 100 + waitedMs / 10) {
      check(waitedMs < patienceMs, 'obeying leads on');
      checkRows();
      await user.wait(100 + waitedMs / 10);
    }
    const isBlocked = !wasBlocked && !user.cluster.isPaused && user.secondRow().includes('BLOCKED');
    if (isBlocked && /\([Xp]\)/.test(row))
      check(
        /nothing is decided|to block|value that waits|restart \(r\)/.test(row + user.row()),
        'a line that stops the cluster says so',
      );
    await hesitate();
  }
  check(user.store.facts.verdict.state !== 'violated', 'Paxos is safe');
}

describe.each(presetsWithTries.map(({ name }) => name))('%s', (name) => {
  test.each(testSeeds(10))('after four ordinary moves, obeying reaches Done without Missed (seed %i)', (seed) =>
    followWithMoves(name, seed, ordinaryMoves),
  );

  test.each(testSeeds(5))('after skips, pauses and other faults, obeying reaches Done (seed %i)', (seed) =>
    followWithMoves(name, seed, [...ordinaryMoves, ...hastyMoves, ...otherMoves]),
  );

  test.each(testSeeds(10))(
    "after heavy loss, new members or the preset's keys, obeying reaches Done (seed %i)",
    (seed) => followWithMoves(name, seed, [...harshMoves, atNode('X', isAlive), propose, key('J')]),
  );
});
