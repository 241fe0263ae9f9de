/**
 * Proposer 1 is started twice by mistake. Both processes may use the same ballot, but Paxos requires that a ballot has
 * only one value in a slot. So an acceptor accepts a ballot from only one process.
 */
import { expect, test } from 'vitest';
import { type Ballot, decreeNumber, nodeId } from '../../../../src/paxos/ballot.js';
import { nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import { createBroadcastMachine } from '../../../../src/protocols/broadcast/core/machine.js';
import type { Effect, Input, PersistRecord } from '../../../../src/paxos/effect.js';
import type { Message } from '../../../../src/paxos/message.js';
import { majorityQuorums } from '../../../../src/paxos/quorum.js';

const self = nodeInGroup('acceptors', 1);
const proposer = nodeInGroup('proposers', 1);
const group = { address: '239.0.0.1', port: 5000 };
const zero = decreeNumber(0);
const seats = {
  number: 0,
  from: zero,
  members: [1, 2].map((id) => ({
    node: nodeInGroup('acceptors', id),
    seat: nodeInGroup('acceptors', id),
    disk: `disk${id}`,
  })),
  quorums: majorityQuorums(3),
};

/**
 * Creates an acceptor that has received a probe from two proposer processes. Returns a function that sends it a
 * message.
 */
function createStand(recovered: readonly PersistRecord[] = []) {
  const multicast = {
    groups: { clients: group, proposers: group, acceptors: group, learners: group },
    interface: '127.0.0.1',
    timeToLive: 0,
    acceptorsMax: 3,
  };
  const acceptors = [self, nodeInGroup('acceptors', 2), nodeInGroup('acceptors', 3)];
  const { members, quorums } = { members: acceptors, quorums: majorityQuorums(3) };
  const log = {
    members,
    joiners: [],
    quorums,
    app: 'chat' as const,
    window: 8,
    batchMax: 8,
    snapshotEvery: 999,
    skipSlot: null,
  };
  const configuration = { clients: [], proposers: [proposer], acceptors, learners: [], log, multicast } as const;
  const machine = createBroadcastMachine({ configuration, self, client: null }, multicast);
  const boot: Input = { type: 'boot', incarnation: 1, canVote: true, session: 1, recovered, disk: 'disk1' };
  machine.step(boot);
  const hear = (disk: string, message: Message): readonly Effect[] =>
    machine.step({ type: 'message', from: proposer, disk, message });
  for (const disk of ['one', 'other'])
    hear(disk, { type: 'acceptor-probe', nonce: 1, configuration: seats, isActive: true });
  return hear;
}

const ballotOf = (round: number): Ballot => ({ round, node: nodeId(proposer) });
const p1a = (round: number): Message => ({
  type: 'slot-prepare',
  ballot: ballotOf(round),
  from: zero,
  configuration: seats,
});
const p2a = (round: number, value: string): Message => ({
  type: 'slot-accept',
  ballot: ballotOf(round),
  decided: zero,
  first: zero,
  values: [value],
});
const answers = (effects: readonly Effect[]): readonly string[] =>
  effects.flatMap((effect) => (effect.type === 'send' ? [effect.message.type] : []));

test('a ballot promised to one process is neither promised to nor accepted from the other', () => {
  const hear = createStand();
  expect(answers(hear('one', p1a(1)))).toEqual(['slot-promise']);
  expect(answers(hear('other', p1a(1)))).toEqual([]);
  expect(answers(hear('other', p2a(1, 'b')))).toEqual([]);
  expect(answers(hear('one', p2a(1, 'a')))).toEqual(['broadcast-accepted', 'broadcast-accepted']);
});

test('a ballot accepted from one process is not accepted from the other, even in a free slot', () => {
  const hear = createStand();
  hear('one', p1a(1));
  expect(answers(hear('one', p2a(1, 'a')))).toEqual(['broadcast-accepted', 'broadcast-accepted']);
  expect(answers(hear('other', { ...p2a(1, 'b'), first: decreeNumber(1) } as Message))).toEqual([]);
});

test('the promise still belongs to one process after the acceptor restarts from its disk', () => {
  const hear = createStand([{ type: 'log-promised', ballot: ballotOf(1), to: 'one' }]);
  expect(answers(hear('other', p1a(1)))).toEqual([]);
  expect(answers(hear('one', p1a(1)))).toEqual(['slot-promise']);
});

test('a promise on a disk of version 0.1.0 names no process, so its ballot is not promised again', () => {
  const hear = createStand([{ type: 'log-promised', ballot: ballotOf(1) }]);
  expect(answers(hear('one', p1a(1)))).toEqual([]);
  expect(answers(hear('one', p1a(2)))).toEqual(['slot-promise']);
});

test('a proposer of version 0.1.0 gets no promise, since its prepare has no configuration', () => {
  const effects = createStand()('one', { type: 'slot-prepare', ballot: ballotOf(1), from: zero });
  expect(effects).toMatchObject([
    { type: 'ignored', reason: expect.stringContaining('a prepare without a configuration') },
  ]);
});

test('a higher ballot of the other process gets a promise and pre-empts the first', () => {
  const hear = createStand();
  hear('one', p1a(1));
  expect(answers(hear('other', p1a(2)))).toEqual(['slot-promise']);
  expect(answers(hear('one', p2a(1, 'a')))).toEqual(['slot-rejected']);
});
