/** The things to try of the presets, followed by keys in a simulated cluster. try-users.test.ts has random users. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { presetsWithTries } from '../../src/cli/basics/main-presets.js';
import { currentLayout, footerRowsFor } from '../../src/tui/panes/layout.js';
import { nodeOf } from '../../src/tui/state/facts.js';
import { selectedMessage } from '../../src/tui/state/selected-message.js';
import { unblockingStepOf } from '../../src/tui/state/unblocking-step.js';
import { isAlive } from '../../src/views/trace/node-view.js';
import { testSeeds } from '../seeds.js';
import { deedsOf, obey, obeyAll, openRun, type User } from './try-user.js';

/** Obeys until the line is ticked off. Its row may ask for one deed after the other. */
async function finishLine(user: User): Promise<void> {
  const index = indexOf(user);
  for (let rows = 0; indexOf(user) === index; rows++) {
    expect(rows, user.row()).toBeLessThan(3);
    await obey(user);
  }
}

/**
 * Plays moves that are separated by semicolons. A move is written as a row would ask for it. "p TEXT" proposes, "obey"
 * does what the line says, "wait" lets the cluster run, and "key NAME" presses a key.
 */
async function play(user: User, moves: string): Promise<void> {
  for (const move of moves.split('; ').filter((each) => each !== '')) {
    const [word, ...rest] = move.split(' ');
    if (word === 'p') await user.type('p', rest.join(' '));
    else if (word === 'key') await user.press(...rest);
    else if (word === 'obey') for (let times = Number(rest[0] ?? 1); times > 0; times--) await finishLine(user);
    else if (word === 'wait') await user.wait();
    else await (deedsOf(move)[0] ?? expect.fail(`no deed in "${move}"`)).run(user);
  }
}

async function played(name: string, moves: string): Promise<User> {
  const user = await openRun(name);
  await play(user, moves);
  return user;
}

const indexOf = ({ store }: User): number | undefined => store.state.tries?.index;

/** For each thing to try, something similar that must not count. */
const otherDeeds: { readonly [preset: string]: readonly string[] } = {
  run: ['key d', 'kill l2 (X); p 8', 'kill l2 (X); key r', 'p 9', 'key Z'],
  run2: ['kill p0 (X)', 'p tea', 'drop the accept for a4', 'key backspace', 'kill a3 (X)', 'key Z', 'key d'],
  run3: ['kill l4 (X); p 7', 'p 8', 'kill l4 (X); key r', 'key Z; p 9', 'key right', 'key right'],
  multicast: ['kill l1 (X); p tea', 'kill p1 (X)', 'kill l2 (X)', 'kill l1 (X); key r'],
  replicas: [
    ...['p get B', 'kill r2 (X)', 'key H; p put C 2', 'kill c3 (X); key r'],
    ...['p put B 3', 'drop the accept for r0', 'kill the LEADER (X)', 'key r'],
  ],
  'slow-followers': ['key Z', 'type ":slow-disk r1 0"; p put B 1', 'p put B 2', 'kill r2 (X); p put B 3'],
};

describe.each(presetsWithTries)('$name', ({ name, thingsToTry, tryPlan: { things } }) => {
  test.each(testSeeds([2]))('taking every suggestion ticks one line after the other (seed %i)', async (seed) => {
    const user = await openRun(name, { seed });
    for (const index of things.keys()) {
      expect(user.row()).toMatch(new RegExp(`^Try ${index + 1}/${things.length} (?!First)`));
      if (index < 3) expect(user.row().slice('Try 1/8 '.length)).toBe(thingsToTry[index]);
      user.store.dispatch({ type: 'tick', nowMs: (index + 1) * 10_000 });
      expect(user.footer()[0]).toContain(`${user.row()}  `);
      expect(user.footer()[0]).toContain('J skip');
      await finishLine(user);
    }
    expect(user.row()).toBe('✓ Done. Go on by yourself: B has more faults.');
    expect(user.store.facts.verdict.state).toBe('holds');
  });

  test.each([...things.keys()])('something else does not tick number %i', async (index) => {
    const user = await played(name, `obey ${index}; ${otherDeeds[name]?.[index] ?? expect.fail('no deed')}; wait`);
    expect(indexOf(user)).toBeLessThanOrEqual(index);
  });

  test.each([...things.keys()])('number %i states no result without servers or without a network', async (index) => {
    const cut = await played(name, `obey ${index}; (L 100)`);
    expect(cut.row()).toMatch(/^Try \S+ First end the faults \(H\)\.$/);
    const user = await played(name, `obey ${index}`);
    for (const node of user.cluster.nodes.values())
      if (isAlive(node) && !node.roles.includes('client')) await user.pressAt(node.label, 'X');
    expect(user.row()).toMatch(/ First restart \w+ \(r\), after selecting it\.$|nothing is decided|its disk keeps/);
  });

  test.each([...things.keys()])('obeying leads on after a skip to number %i', async (index) => {
    const user = await played(name, `key${' J'.repeat(index)}`);
    expect(user.row()).toMatch(new RegExp(`^Try ${index + 1}/`));
    expect((await obeyAll(user)).join('\n')).not.toContain('Missed');
  });
});

test.each([
  ['run2', 'obey 2', 'enter'],
  ['run2', 'obey 2; key J', 'enter'],
  ['run3', 'obey 4', 'backspace'],
  ['run3', 'obey 4; key J', 'backspace'],
  ['replicas', 'obey 5', 'enter'],
])('in %s after "%s", Down from the node that the row names reaches the accept', async (name, moves, key) => {
  const user = await played(name, moves);
  const [, receiver, sender = ''] =
    /accept (?:for|to) (\w+)\W+Down from (\w+) (?:until selected|to it)/.exec(user.row()) ?? expect.fail(user.row());
  expect(user.row().toLowerCase()).toMatch(new RegExp(`${key}\\)?\\.$`));
  user.store.dispatch({ type: 'tick', nowMs: 10_000 });
  expect(user.footer()[0]).toContain(`${user.row()}  `);
  const receiverNow = () => nodeOf(user.store.facts, selectedMessage(user.store.state, user.store.facts)?.to ?? null);
  await user.pressAt(sender, 'down');
  while (receiverNow() !== null && receiverNow()?.label !== receiver) await user.press('down');
  expect(receiverNow()?.label).toBe(receiver);
});

describe('the row follows its user', () => {
  const toPhase2 = 'step (Right) until';

  test.each([
    // Any value or node counts, and later lines name what fits.
    ['replicas', 'p put name bob', 'Try 1/8 When it is answered, propose "get name" (p).'],
    ['replicas', 'p put "my key" 1', `Try 1/8 When it is answered, propose 'get "my key"' (p).`],
    ['replicas', 'p put name bob; wait; p get name; wait', 'Try 2/8 Select the LEADER'],
    ['replicas', 'p put name bob; wait; p get name', 'Try 1/8 Watch what "get name" returns.'],
    ['replicas', 'p put name bob; wait; p get other; wait', 'Try 1/8 Now propose "get name" (p).'],
    ['replicas', 'p put name bob; wait; p delete name; wait', 'Try 1/8 Propose "put B 1"'],
    ['replicas', 'obey 2; p put B 7; wait', 'Try 4/8 Select r0, and restart it (r)'],
    ['replicas', `obey 4; key Z; p put 町 東京; ${toPhase2}; obey 2`, 'finds "put 町 東京"; it survives.'],
    ['run', 'obey; kill p0 (X); p 8; wait', 'Try 3/5 Select p0, restart it (r): the value that waits is decided.'],
    ['run3', 'kill a3 (X)', 'Try 1/6 With a3 dead, propose (p): two votes suffice.'],
    ['run3', 'kill a3 (X); p 7; wait', 'Try 2/6 Select a1, kill it (X), and propose (p): nothing is decided.'],
    ['run3', 'kill a3 (X); p 7; wait; obey', 'Try 3/6 Select a1, restart it (r)'],
    [
      'run3',
      'obey 2; restart a1 (r); wait; obey',
      'Try 5/6 Drop the accept to a1: Down from p0 until selected, Backspace.',
    ],
    ['multicast', 'obey 2; kill l1 (X)', 'Try 3/4 With l1 dead, propose (p): only l2 learns.'],
    ['multicast', 'obey 2; kill l1 (X); p tea; wait', 'Try 4/4 Select l1, restart it (r)'],
    ['run2', 'obey 2; deliver the accept for a3', 'Try 4/7 Drop the accepts for a4 and a5 (Backspace, twice).'],
    [
      'run2',
      'obey 2; deliver the accept for a3; obey',
      'Try 5/7 Select and kill (X) the proposer p0, and then the acceptor a4',
    ],
    [
      'run2',
      `obey; key Z; p milk; ${toPhase2}; obey 3`,
      'Try 6/7 Propose tea (p), and go on (Z): proposers must adopt milk.',
    ],
    ['run2', `obey; key Z; p ${'x'.repeat(90)}; ${toPhase2}; obey 3`, 'go on (Z): proposers must adopt xxxxxxxxxx….'],
    [
      'slow-followers',
      'obey 2; type ":slow-disk r2 0"; p put k v; wait',
      'Select r2, kill it (X), propose "put B 3": it waits for r1.',
    ],
    // A deed that is done is not asked for again.
    ['run3', 'kill a1 (X); p 7', 'Try 1/6 Watch: two votes suffice.'],
    ['run2', 'key d', 'Try 1/7 Watch: rival ballots'],
    ['run', 'obey 2; kill p0 (X); restart a1 (r); restart p0 (r)', 'Try 3/5 Watch: the value that waits is decided.'],
    ['multicast', 'obey; kill the LEADER (X)', 'Try 2/4 Watch: the standby leads.'],
    ['replicas', 'p put B 1; wait; p delete B; wait; p get B', 'Try 1/8 Propose "put B 1"'],
    // What was proposed before the line's fault does not count.
    ['run2', 'obey 6; key d; wait; (L 30); wait', 'Try 7/7 With this loss, open a decree (d)'],
    ['slow-followers', 'obey 2; p put x 1; wait; type ":slow-disk r1 0"', 'Try 3/4 Propose "put B 2" (p): fast again.'],
    ['slow-followers', 'obey 3; p put y 2; wait; kill r1 (X)', 'Try 4/4 With r1 dead, propose'],
    // An earlier kill counts while its effect lasts. An earlier proposal does not.
    ['multicast', 'kill the LEADER (X); p tea; wait', 'Try 3/4 Select l2'],
    ['replicas', 'kill the LEADER (X); wait; obey', 'Try 3/8 Propose "put B 2"'],
    ['replicas', 'kill the LEADER (X); wait; key r; obey', 'Try 2/8 Select the LEADER'],
    ['run', 'kill a1 (X); key J', 'Try 2/5 With a1 dead, propose (p)'],
    ['run', 'kill a1 (X); p 7; wait; key J; wait', 'Try 2/5 With a1 dead, propose (p)'],
    ['run2', 'kill a4 (X); obey 4', 'Try 5/7 Select and kill (X) the proposer p0.'],
    // The row names the one step that leads on.
    ['multicast', 'obey; kill p1 (X)', 'Try 2/4 First restart p1 (r)'],
    ['replicas', 'obey; kill r2 (X)', 'Try 2/8 First restart r2 (r)'],
    ['run3', 'kill a2 (X); kill a3 (X)', 'Try 1/6 First restart a3 (r)'],
    ['run3', 'obey; key H', 'Try 2/6 First kill a1 (X)'],
    ['run3', 'obey 2; key H; wait; obey', 'Try 5/6 Drop the accept to a1'],
    ['run3', 'key Z', 'Try 1/6 First go on (Z).'],
    ['run3', 'key - - -', 'Try 1/6 First end STEP BY STEP: run on (+), or pause (Z).'],
    ['run3', 'resume a2 (z)', 'Try 1/6 First resume a2 (z)'],
    ['run3', 'obey 3; key Z', 'Try 4/6 Propose (p), and step (Right) until'],
    ['replicas', 'obey 4; key b', 'Try 5/8 First stop the load (b).'],
    ['run2', 'obey 4; kill a5 (X)', 'Try 5/7 First restart a5 (r)'],
    ['run2', `obey 5; p milk; key${' right'.repeat(4)}`, 'Try 6/7 Go on (Z): proposers must adopt tea.'],
    ['run2', `obey 5; p milk; key${' right'.repeat(8)}`, 'Try 7/7 First go on (Z).'],
    ['run2', 'obey 5; key H', 'Try 6/7 First kill p0 (X)'],
    // A removed replica cannot be elected, and does not vote.
    ['replicas', 'p members remove r2; wait; key J', 'Try 2/8 First type ":members add r2".'],
    ['replicas', 'p members remove r2; wait; key J; kill the LEADER (X)', 'Try 2/8 First restart r0 (r)'],
    ['replicas', 'p members remove r2; wait; kill r2 (X)', 'Try 1/8 First restart r2 (r)'],
    ['replicas', 'p members quorums 3+3; wait; key J', 'Try 2/8 First type ":members quorums 2+2".'],
    ['replicas', 'obey 2; p members quorums 3+3', 'Try 3/8 First restart r0 (r)'],
    ['replicas', 'obey; p members remove r2', 'Try 2/8 First wait for the answer.'],
    // There is nothing to watch or wait for in a blocked cluster.
    ['run3', 'kill a1 (X); kill a2 (X); (L 80); p tea; restart a2 (r); wait', 'Try 1/6 First end the faults (H).'],
    ['run', 'obey 3; p tea; (L 80)', 'Try 4/5 First end the faults (H).'],
  ])('%s, after %s', async (name, moves, row) => {
    const user = await played(name, moves);
    expect(user.row()).toContain(row);
    expect((await obeyAll(user)).join('\n')).not.toContain('Missed');
  });

  test("a read of the preset's own key is not the user's put and get", async () => {
    const user = await openRun('replicas', { isEarly: true });
    while (user.cluster.requests.answered === 0) await user.wait(100);
    await play(user, 'p get A; wait');
    expect(user.cluster.typedCommand?.answer).toMatch(/^\d+$/);
    expect(indexOf(user)).toBe(0);
  });

  test('a read that finds nothing leads back to a write', async () => {
    const user = await openRun('replicas', { isEarly: true });
    while (user.cluster.requests.answered === 0) await user.wait(100);
    await play(user, 'p put A 7; wait; p get A; wait');
    expect(user.row()).toMatch(/^Try 1\/8 Propose "put B 1"/);
    await obeyAll(user);
  });

  test('under BLOCKED, the row names H, or J if no fault is left to end', async () => {
    // Neither loss is heavy by itself.
    const user = await played('run3', 'kill a1 (X); (L 49); type ":burst 20%"; p tea');
    expect(user.row()).toBe('Try 1/6 Watch: two votes suffice.');
    while (indexOf(user) === 0 && !user.secondRow().includes('BLOCKED')) await user.wait(1_000);
    expect(user.row()).toBe('Try 1/6 First end the faults (H).');
    const { facts } = (await played('run3', 'p tea')).store;
    const obstacle = { kind: 'lying-disk', node: 'a1' } as const;
    expect(unblockingStepOf({ ...facts, verdict: { ...facts.verdict, obstacle } })).toBe('skip this (J)');
  });

  test('a replica that was added again promises under its own name', async () => {
    const user = await played(
      'replicas',
      'p members remove r2; wait; p members add r2; wait; kill the LEADER (X); wait',
    );
    expect(user.secondRow()).toContain(': r1 and r2 promised it');
  });

  test('the second row asks for no value while a typed one waits', async () => {
    const user = await played('run', 'kill a1 (X); p tea; wait; key K y; wait; key H');
    while (user.cluster.chosenProposal === null) {
      expect(user.secondRow()).not.toContain('press p');
      await user.wait(500);
    }
    expect(user.cluster.chosenProposal.value).toBe('tea');
  });

  test('a wiped disk leads to a new run', async () => {
    const user = await played('run3', 'kill a1 (X); key R y; wait');
    expect(user.row()).toBe('Try 1/6 First start again (S): a1 lost its disk.');
    const wiped = await played('run', 'obey 4; kill a1 (X); key R y Z; wait');
    expect(wiped.row()).toMatch(/^Try 5\/5 First start again/);
  });

  test('a wiped replica is repaired as the row says, unless too few disks are left', async () => {
    const user = await played('replicas', 'kill r1 (X); key R y; wait');
    expect(user.row()).toBe('Try 1/8 First type ":members remove r1 add r1": r1 lost its disk.');
    await obey(user);
    expect(user.row()).toMatch(/^Try 1\/8 Propose/);
    await play(user, 'kill r1 (X); key R y; kill r2 (X); key R y; wait');
    expect(user.row()).toBe('Try 1/8 First start again (S): too few disks are left.');
  });

  test.each([
    [
      'run3',
      'key down X; p tea; wait; key down X; p milk; wait; key r; wait; key l 1 0 0 enter; p coffee; ' +
        'wait; key o H; wait; key o f m i l k enter esc 0',
      'Try 4/6 Pause (Z)',
    ],
    ['replicas', 'key X; wait; p put B 1; wait', 'Try 1/8 Now propose "get B"'],
    ['replicas', 'key X; wait; p put B 1; wait; key r; wait', 'Try 1/8 Now propose "get B"'],
  ])('after getting-started in %s, obeying reaches Done', async (name, moves, row) => {
    const user = await played(name, moves);
    expect(user.row()).toContain(row);
    expect((await obeyAll(user)).join('\n')).not.toMatch(/Missed|First/);
  });
});

test.each([
  ['run', 'nodes.acceptors=3', [0]],
  ['run', 'nodes.learners=3', [0, 1, 2, 3, 4]],
  ['run', 'storage=memory', [0]],
  ['run2', 'storage=memory', [0, 1, 2, 3, 4, 5, 6]],
  ['run3', 'storage=memory', [0, 3, 4, 5]],
  ['multicast', 'storage=memory', [0, 1, 2, 3]],
  ['replicas', 'storage=memory', [0, 1, 2]],
  ['run2', 'nodes.proposers=1', [6]],
  ['run2', 'nodes.proposers=2 nodes.acceptors=4', [0, 6]],
  ['run3', 'nodes.acceptors=5', []],
  ['run3', 'nodes.acceptors=2 nodes.learners=2', []],
  ['run3', 'nodes.learners=5', [0, 1, 2, 3, 4, 5]],
  ['run3', 'loss=10%', [0, 1, 2]],
  ['run3', 'partition=[[1],[2,3]]', []],
  ['slow-followers', 'nodes.replicas=5', []],
  ['multicast', 'nodes.acceptors=5', [0, 1, 2, 3]],
  ['multicast', 'nodes.acceptors=1', []],
  ['multicast', 'nodes.proposers=1', [0, 2, 3]],
  ['multicast', 'nodes.learners=1', [1]],
  ['replicas', 'nodes.replicas=2', [0]],
  ['replicas', 'nodes.replicas=5', [0, 1, 3]],
])('%s with %s offers only %j, and these work', async (name, set, numbers) => {
  const user = await openRun(name, { seed: 2, set: set.split(' ') });
  const { things = [] } = presetsWithTries.find((each) => each.name === name)?.tryPlan ?? {};
  expect((user.store.state.tries?.things ?? []).map((thing) => things.indexOf(thing))).toEqual(numbers);
  if (numbers.length > 0) expect((await obeyAll(user)).join('\n')).not.toContain('Missed');
});

describe('the line', () => {
  test('shows its tick, and then the next thing', async () => {
    const user = await openRun('run');
    expect(user.footer()[0]).toMatch(/^ Try 1\/\d Propose a value .* J skip {2}T hide$/);
    await play(user, 'p 7; wait');
    expect(user.footer()[0]).toMatch(/^ {3}✓ 1\/\d Propose a value/);
    user.store.dispatch({ type: 'tick', nowMs: 3_000 });
    expect(user.footer()[0]).toMatch(/^ Try 2\/\d Select a1.* J skip$/);
    await user.press('J');
    expect(user.footer()[0]).toMatch(/^ Try 3\/\d /);
  });

  test.each([
    ['run2', 'obey 2; deliver the accept for a3', 'The accept for a3 is delivered.'],
    ['run2', 'obey 4; kill p0 (X); kill a4 (X)', 'Every quorum now includes a5 and its vote.'],
  ])('of %s ticks what the user has done, not what it had suggested', async (name, moves, text) => {
    expect((await played(name, moves)).store.state.tries?.tickedText).toBe(text);
  });

  test('stands still while the cluster works on its deed', async () => {
    const user = await played('run3', 'obey 2; key r');
    const row = user.row();
    while (indexOf(user) === 2) {
      expect(user.row()).toBe(row);
      await user.wait(50);
    }
  });

  test('is hidden by T, and neither that nor a prompt moves the picture', async () => {
    const { store, press, footer } = await openRun('run3');
    const picture = () => currentLayout(store.state, store.facts).nodePaneRows;
    const before = picture();
    for (const [key, rows] of [
      ['T', 1],
      ['T', 2],
      ['p', 3],
      ['esc', 2],
    ] as const) {
      await press(key);
      expect([footer().length, footerRowsFor(store.state), picture()]).toEqual([rows, rows, before]);
    }
  });

  test('stands above the keys of the pause, which fit 80 columns', async () => {
    const user = await openRun('run3');
    expect(user.footer()[1]).toMatch(/X kill p0 .* ↑↓ select .* Z pause .* help$/);
    await play(user, 'key Z; p 9');
    while (![...user.cluster.nodes.values()].some(({ ballotPhase }) => ballotPhase === 'accepting'))
      await user.press('right');
    expect(user.footer()[1]).toMatch(/l loss {2}↑↓ select {2}→ step {2}Z go .* help$/);
    await user.press('down');
    expect(user.footer()[1]).toMatch(
      /^ p propose {2}X kill p0 {2}l loss {2}Enter deliver {2}⌫ drop {2}→ step {2}Z go +\? help$/,
    );
  });

  test.each([
    ['run2', 'obey 2; key right', 'Try 2/7 Pause (Z), propose tea'],
    ['run3', 'obey 4; key right', 'Try 4/6 Pause (Z)'],
    ['replicas', 'obey 5; key right', 'Try 5/8 Pause (Z)'],
  ])('says in %s when the user has stepped too far, and offers the experiment again', async (name, moves, again) => {
    const user = await played(name, moves);
    expect(user.footer()[0]).toMatch(/^ Missed the moment\. To try again, go on \(Z\)\. +J skip/);
    await user.press('Z');
    expect(user.row()).toMatch(/^Missed .* wait for the/);
    await user.wait();
    expect(user.row()).toContain(again);
    expect((await obeyAll(user)).join('\n')).not.toContain('Missed');
  });

  test('says Missed in run2 if tea is chosen before the user has proposed, and then begins again', async () => {
    const user = await played('run2', 'obey 5; key Z');
    while (indexOf(user) === 5) await user.wait(100);
    expect(user.row()).toMatch(/^Missed the moment/);
    const hasty = await played('run2', 'obey 5; key Z; wait');
    expect(hasty.row()).toMatch(/^Try 2\/7 Pause/);
  });

  test('is not covered by the notice of a delivery or drop that it asks for', async () => {
    const user = await played('run2', 'obey 4');
    expect(user.notices.slice(-3)).toEqual(['', '', '']);
    const unguided = await played('run2', 'obey 2; key T; deliver the accept for a3');
    expect(unguided.notices.at(-1)).toMatch(/^Delivered/);
  });

  test('is not shown to somebody who can only watch', async () => {
    expect((await openRun('run', { mayControl: false })).footer().join()).not.toContain('Try');
  });
});
