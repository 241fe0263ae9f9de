/**
 * Schedules in which breaking a single rule gives a slot two values, or loses a slot. With all rules intact, they end
 * correctly.
 */
import { expect, test } from 'vitest';
import type { BroadcastBugName, Bugs } from '../../../../src/paxos/bugs.js';
import { type Process, Stage } from './stage.js';

function castOf(stage: Stage) {
  const [p1, twin, p2] = [1, 1, 2].map((id) => stage.process('proposers', id)) as [Process, Process, Process];
  const [a1, a2, a3] = [1, 2, 3].map((id) => stage.process('acceptors', id)) as [Process, Process, Process];
  const [l1, l2] = [1, 2].map((id) => stage.process('learners', id)) as [Process, Process];
  return { stage, p1, twin, p2, a1, a2, a3, l1, l2 };
}
type Cast = ReturnType<typeof castOf>;

/** Fires timers until the acceptors consider the leader lost and `next` campaigns. */
function letLead({ stage }: Cast, next: Process, ...acceptors: readonly Process[]): void {
  stage.among([[next, ...acceptors]]);
  for (const acceptor of acceptors) stage.expire(acceptor, 'acceptor-status', 6);
  stage.expire(next, 'acceptor-probe', 6);
}

/**
 * Two processes run as proposer 1, and both campaign at 1.p1. Acceptor 1 promises the ballot to the first process.
 * Acceptors 2 and 3 promise it to the second.
 */
function startTwice(cast: Cast): void {
  const { stage, p1, twin, p2, a1, a2, a3, l1 } = cast;
  const everybody = [p1, twin, p2, a1, a2, a3, l1];
  stage.start(...everybody);
  stage.among([everybody], ({ type }) => type !== 'slot-prepare');
  for (const proposer of [p1, twin]) stage.expire(proposer, 'acceptor-probe', 4);
  stage.expire(l1, 'learn');
  // Both processes receive every promise.
  stage.among([everybody], ({ type }, from, to) => type !== 'slot-prepare' || (from === p1 && to === a1));
  stage.expire(p1, 'lead');
  stage.among([everybody], ({ type }, from, to) => type !== 'slot-prepare' || (from === twin && to !== a1));
  stage.expire(twin, 'lead');
  stage.among([[p1, a1]]);
  stage.submit(p1, 'x');
  stage.among([[twin, a2, a3, l1]]);
  stage.submit(twin, 'y');
  stage.stop(p1, twin);
  letLead(cast, p2, a1, a2);
}

/**
 * Proposer 2 leads a broadcast, and acceptors 1 and 2 lose their disks. The two form a new broadcast with proposer 1,
 * and decide y there. Acceptor 3 still belongs to the old broadcast and has not received a prepare yet. Proposer 2
 * resends the prepare by multicast, so acceptor 1 receives it too.
 */
function outliveItsRun(cast: Cast): void {
  const { stage, p1, p2, a1, a2, a3, l1 } = cast;
  stage.start(p2, a1, a2, a3);
  stage.among([[p2, a1, a2, a3]], ({ type }, _from, to) => type !== 'slot-prepare' || to !== a3);
  stage.expire(p2, 'acceptor-probe', 3);
  stage.among([]);
  stage.submit(p2, 'x');
  stage.wipe(a1, a2);
  stage.start(p1, l1);
  stage.among([[p1, a1, a2, l1]], ({ type }) => type !== 'heartbeat');
  stage.expire(p1, 'acceptor-probe', 8);
  stage.expire(l1, 'learn');
  stage.submit(p1, 'y');
  stage.among([[p2, a1, a3]]);
  stage.expire(a3, 'acceptor-status');
  stage.expire(p2, 'lead', 2);
  stage.restart(p1);
  letLead(cast, p1, a1, a2);
}

/**
 * Proposer 1 leads with the promises of acceptors 1 and 2, and x reaches only acceptor 1. Then proposer 1 restarts
 * while acceptor 1 is down. Acceptor 3 has missed that acceptor 2 became a member, and cannot tell the proposer. So
 * acceptor 2 reports ballot 1.p1 before the restarted proposer knows it as a member.
 */
function startAgain(cast: Cast): void {
  const { stage, p1, p2, a1, a3, a2, l1, l2 } = cast;
  stage.start(p1, a1, a3);
  stage.among(
    [[p1, a1, a3]],
    (message, from) =>
      message.type !== 'slot-prepare' && !(from === a3 && message.type === 'acceptor-status' && message.isActive),
  );
  stage.expire(p1, 'acceptor-probe', 9);
  stage.start(a2, p2);
  stage.among([[p1, p2, a1, a2]], ({ type }, _from, to) => type !== 'slot-accept' || to !== a2);
  stage.expire(p1, 'acceptor-probe', 8);
  stage.expire(p2, 'acceptor-probe', 3);
  stage.submit(p1, 'x');
  stage.stop(a1);
  stage.restart(p1, a2);
  stage.among([[p1, a3, a2]]);
  stage.expire(p1, 'acceptor-probe', 6);
  stage.start(l1);
  stage.among([[p1, a3, a2, l1]]);
  stage.expire(p1, 'lead');
  stage.expire(l1, 'learn');
  stage.submit(p1, 'y');
  // Acceptor 1 learns that the slot was decided at ballot 1.p1, and sends the value it voted for to a late learner.
  stage.start(a1, l2);
  stage.among(
    [
      [p1, a1],
      [a1, l2],
      [a2, l2],
    ],
    ({ type }, from) => type !== 'decisions' || from === a1,
  );
  stage.expire(p1, 'lead', 9);
  for (const process of [l2, a1, l2, l2, l2]) stage.expire(process, process === a1 ? 'acceptor-status' : 'learn', 2);
}

/**
 * The accept for slot 1 informs acceptors 1 and 2 that slot 0 is decided. They report that to proposer 2, which
 * therefore skips slot 0. Then both acceptors restart from their disks.
 */
function forget(cast: Cast): void {
  const { stage, p1, p2, a1, a2, a3, l1 } = cast;
  stage.start(p1, a1, a2, a3);
  stage.among([[p1, a1, a2, a3]]);
  stage.expire(p1, 'acceptor-probe', 3);
  stage.among([[p1, a1, a2]], (message) => message.type !== 'broadcast-accepted' || message.first !== 1);
  stage.submit(p1, 'x', 'y');
  stage.among([[p1, a1, a2]], ({ type }) => type !== 'broadcast-accepted' && type !== 'heartbeat');
  stage.expire(p1, 'lead', 4);
  stage.start(p2);
  stage.among([[p2, a1, a2]], ({ type }) => type !== 'slot-accept' && type !== 'heartbeat');
  for (const acceptor of [a1, a2]) stage.expire(acceptor, 'acceptor-status', 6);
  stage.expire(p2, 'acceptor-probe', 8);
  stage.restart(a1, a2);
  stage.start(l1);
  stage.among([[p2, a1, a2, a3, l1]]);
  for (let round = 0; round < 50; round++) {
    stage.expire(p2, 'lead');
    for (const acceptor of [a1, a2, a3]) stage.expire(acceptor, 'acceptor-status');
    stage.expire(l1, 'learn');
  }
}

/**
 * Acceptors 1 and 3 form a broadcast, and acceptor 3 accepts x. Acceptor 1 loses its disk, forms a new broadcast with
 * acceptor 2, and they decide y. Then all acceptors restart, and a restarted proposer 2 receives the persisted
 * configurations of both broadcasts.
 */
function minglesRuns(cast: Cast): void {
  const { stage, p1, p2, a1, a2, a3, l1, l2 } = cast;
  stage.start(p2, a1, a3);
  stage.among([[p2, a1, a3]]);
  stage.expire(p2, 'acceptor-probe', 8);
  stage.restart(p2);
  letLead(cast, p2, a1, a3);
  stage.among([[p2, a3]]);
  stage.submit(p2, 'x');
  stage.stop(p2);
  stage.wipe(a1);
  stage.start(p1, a2, l1);
  stage.among([[p1, a1, a2, l1]]);
  stage.expire(p1, 'acceptor-probe', 8);
  stage.expire(l1, 'learn');
  stage.submit(p1, 'y');
  stage.stop(p1);
  stage.restart(a1, a2, a3);
  stage.start(p2, l2);
  stage.among([[p2, a1, a3, l1, l2]]);
  stage.expire(p2, 'acceptor-probe', 12);
  stage.expire(l2, 'learn', 3);
}

const twoValues = /^two values in slot 0: /;

test.each<readonly [string, BroadcastBugName, (cast: Cast) => void, readonly string[]]>([
  ['a promise counts for one process only', 'counts-twins-promises', startTwice, ['y']],
  ['acceptors ignore a proposer of an earlier run', 'heeds-unseated-proposers', outliveItsRun, ['y']],
  ['a ballot is never reused', 'reuses-round-of-unseated', startAgain, ['y']],
  ['two runs never share a configuration', 'unites-runs', minglesRuns, ['y']],
])('%s; two values are decided with the bug %s', (_rule, quirk, play, told) => {
  const playWith = (bugs: Bugs): readonly string[] => {
    const cast = castOf(new Stage({ bugs }));
    play(cast);
    return cast.l1.lines;
  };
  expect(() => playWith(new Set([quirk]))).toThrow(twoValues);
  expect(playWith(new Set())).toEqual(told);
});

test('an acceptor persists a decision before reporting it; tells-unwritten-knowledge loses a slot', () => {
  const toldWith = (bugs: Bugs): readonly string[] => {
    const cast = castOf(new Stage({ bugs }));
    forget(cast);
    return cast.l1.lines;
  };
  expect(toldWith(new Set(['tells-unwritten-knowledge']))).toEqual([]);
  expect(toldWith(new Set())).toEqual(['x', 'y']);
});

test('a second acceptor with the same id does not hide the replies of the real member', () => {
  const stage = new Stage();
  const [p1, p2] = [1, 2].map((id) => stage.process('proposers', id)) as [Process, Process];
  const [a1, twin, a2, a3] = [1, 1, 2, 3].map((id) => stage.process('acceptors', id)) as Four;
  const l1 = stage.process('learners', 1);
  stage.start(p1, a1, a2, a3, l1);
  stage.among([[p1, a1, a2, a3, l1]]);
  stage.expire(p1, 'acceptor-probe', 3);
  stage.expire(l1, 'learn');
  stage.submit(p1, 'x');
  // With acceptor 2 stopped, a quorum needs acceptors 1 and 3. `twin` has acceptor 1's id. Its reply arrives second,
  // so it could overwrite the reply of acceptor 1.
  stage.stop(p1, a2);
  stage.start(p2, twin);
  stage.among([[p2, a1, twin, a3, l1]]);
  for (const acceptor of [a1, twin, a3]) stage.expire(acceptor, 'acceptor-status', 6);
  stage.expire(p2, 'acceptor-probe', 12);
  stage.submit(p2, 'y');
  expect(l1.lines).toEqual(['x', 'y']);
});

type Four = [Process, Process, Process, Process];

test('an acceptor does not promise a lower ballot of the same round', () => {
  const { stage, p1, p2, a1, a2, a3 } = castOf(new Stage());
  const everybody = [p1, p2, a1, a2, a3];
  stage.start(...everybody);
  stage.among([everybody], ({ type }) => type !== 'slot-prepare');
  for (const proposer of [p1, p2]) stage.expire(proposer, 'acceptor-probe', 8);
  const answers: string[] = [];
  for (const proposer of [p2, p1]) {
    stage.among([[proposer, a1]], (message, from) => {
      if (from === a1 && 'ballot' in message) answers.push(`${message.type} ${message.ballot.round}`);
      return from !== a1;
    });
    stage.expire(proposer, 'lead');
  }
  expect(answers).toEqual(['slot-promise 1', 'slot-rejected 1']);
});

test('a leader does not propose a value that is too long to be reported in a promise', () => {
  const { stage, p1, a1, a2, a3, l1 } = castOf(new Stage());
  stage.start(p1, a1, a2, a3, l1);
  stage.among([[p1, a1, a2, a3, l1]]);
  stage.expire(p1, 'acceptor-probe', 4);
  stage.expire(l1, 'learn');
  stage.submit(p1, 'x'.repeat(70_000), 'y');
  expect(l1.lines).toEqual(['y']);
});
