/** The leader of a replicated log: its proposals, the votes that count, and the messages that it repeats. */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../../../src/paxos/ballot.js';
import { formatCommand, noOp, answersOf } from '../../../../src/paxos/encoding/command.js';
import {
  ballot,
  client,
  diskOf,
  founded,
  foundedWith,
  heard,
  heartbeat,
  invoke,
  one,
  promise,
  proposal,
  put,
  ReplicaStand,
  slot,
  three,
  two,
} from './replica-stand.js';

const answered = (stand: ReplicaStand): number[] =>
  stand
    .sent('client-reply')
    .flatMap(({ message }) => (answersOf(message.answers) ?? []).map(({ sequence }) => sequence));

describe('votes', () => {
  test('of a quorum decide a slot; the leader’s own acceptor is one of the voters', () => {
    const stand = new ReplicaStand(one);
    const own = stand.lead();
    stand.hear(client, invoke(put(1)));
    expect(stand.of('decide')).toEqual([]);
    stand.vote(two, own, 0);
    expect(stand.of('decide')).toMatchObject([{ decree: 0, counted: true, proposal: { ballot: own, value: put(1) } }]);
    expect(answered(stand)).toEqual([1]);
  });

  test.each([
    ['from a disk that is not a member', two, undefined, 'eeeeeeeeeeeeeeee'],
    ['for an older ballot', two, ballot(0, one), undefined],
    ['that the leader itself repeats', one, undefined, undefined],
  ])('%s are not counted', (_name, from, other, disk) => {
    const stand = new ReplicaStand(one);
    const own = stand.lead();
    stand.hear(client, invoke(put(1)));
    stand.vote(from, other ?? own, 0, 1, disk ?? diskOf(from));
    expect(stand.of('decide')).toEqual([]);
  });

  test('for a later slot decide it, but it is applied only after the slot before it', () => {
    const stand = new ReplicaStand(one);
    const own = stand.lead();
    stand.hear(client, invoke(put(1))).hear(client, invoke(put(2)));
    stand.vote(two, own, 1);
    expect(stand.of('decide')).toHaveLength(1);
    expect(stand.of('applied')).toEqual([]);
    expect(answered(stand)).toEqual([]);
    stand.vote(two, own, 0);
    expect(answered(stand)).toEqual([1, 2]);
  });
});

describe('resends', () => {
  test('begin again with the next proposal after an idle time', () => {
    const stand = new ReplicaStand(one);
    const own = stand.lead();
    stand.hear(client, invoke(put(1))).vote(two, own, 0);
    expect(stand.expire('commander-resend').effects).toEqual([]);
    stand.hear(client, invoke(put(2)));
    expect(stand.of('set-timer')).toMatchObject([{ timer: { type: 'commander-resend' } }]);
  });

  test('end once a slot is applied, also if the leader knew its decision before it proposed it', () => {
    const stand = new ReplicaStand(one);
    const decided = { ballot: ballot(0, three), value: put(2) };
    stand.hear(three, { type: 'decisions', first: slot(1), proposals: [decided], endSlot: slot(2) });
    const own = stand.lead([{ slot: slot(1), proposal: decided }]);
    expect(stand.of('propose')).toMatchObject([{ decree: 0 }, { decree: 1 }]);
    expect(stand.vote(two, own, 0).of('applied')).toHaveLength(2);
    expect(stand.expire('commander-resend').effects).toEqual([]);
  });

  test('are identical, and go only to those that did not vote', () => {
    const stand = new ReplicaStand(one, [foundedWith({ phase1: 1, phase2: 3 })]);
    const nonce = stand.expire('election-timeout').sent('pre-vote')[0]?.message.nonce ?? 0;
    const silent = { type: 'pre-vote-reply', nonce, hearsLeader: false, promised: null } as const;
    stand
      .hear(two, silent)
      .hear(three, silent)
      .hear(client, invoke(put(1)));
    const before = stand.sent('slot-accept')[0]?.message;
    stand.vote(two, before?.ballot ?? ballot(0, one), 0);
    stand.expire('commander-resend').expire('commander-resend');
    expect(stand.sent('slot-accept')).toEqual([{ to: [three], message: before }]);
  });

  test('stop when another replica sends the decision', () => {
    const stand = new ReplicaStand(one);
    const own = stand.lead();
    stand.hear(client, invoke(put(1)));
    const proposals = [{ ballot: own, value: put(1) }];
    stand.hear(two, { type: 'decisions', first: slot(0), proposals, endSlot: slot(1) });
    expect(answered(stand)).toEqual([1]);
    stand.expire('commander-resend').expire('commander-resend');
    expect(stand.sent('slot-accept')).toEqual([]);
  });
});

describe('batches', () => {
  test('collect commands while slots are in flight, and are proposed when votes arrive', () => {
    const stand = new ReplicaStand(one);
    const own = stand.lead();
    for (let sequence = 1; sequence <= 9; sequence++) stand.hear(client, invoke(put(sequence)));
    expect(stand.sent('slot-accept')).toEqual([]);
    stand.vote(two, own, 0, 4);
    expect(stand.sent('slot-accept')[0]?.message).toMatchObject({
      first: 4,
      decided: 4,
      values: [put(5) + put(6) + put(7) + put(8) + put(9)],
    });
  });

  test('hold at most the commands that the preset allows', () => {
    const stand = new ReplicaStand(one, [founded], { batchMax: 2 });
    stand.lead();
    stand.hear(client, invoke(put(1) + put(2) + put(3)));
    expect(stand.sent('slot-accept')[0]?.message.values).toEqual([put(1) + put(2), put(3)]);
  });

  test('are proposed at most one window ahead of the applied slots', () => {
    const stand = new ReplicaStand(one, [founded], { window: 3, batchMax: 1 });
    const own = stand.lead();
    stand.hear(client, invoke([1, 2, 3, 4, 5].map((sequence) => put(sequence)).join('')));
    expect(stand.sent('slot-accept')[0]?.message.values).toHaveLength(3);
    stand.vote(two, own, 0);
    expect(stand.sent('slot-accept')[0]?.message).toMatchObject({ first: 3, values: [put(4)] });
  });
});

describe('a resent command', () => {
  test('is answered at once when it was executed, and takes no other slot while it is in flight', () => {
    const stand = new ReplicaStand(one);
    const own = stand.lead();
    stand.hear(client, invoke(put(1))).hear(client, invoke(put(1)));
    expect(stand.of('propose')).toEqual([]);
    stand.vote(two, own, 0);
    stand.hear(client, invoke(put(1) + put(2)));
    expect(answered(stand)).toEqual([1]);
    expect(stand.of('propose')).toMatchObject([{ decree: 1, proposal: { value: put(2) } }]);
  });

  test('in a second slot is not executed a second time', () => {
    const stand = new ReplicaStand(one);
    const add = formatCommand({ session: 77, sequence: 1, acknowledgedUpTo: 0, operation: 'append k1 x' });
    const get = formatCommand({ session: 77, sequence: 2, acknowledgedUpTo: 0, operation: 'get k1' });
    stand.hear(two, proposal(ballot(1, two), 0, [add, add])).hear(two, heartbeat(ballot(1, two), 2));
    expect(stand.of('applied')).toHaveLength(2);
    const own = stand.lead([], 2);
    stand.hear(client, invoke(get));
    stand.vote(two, own, 2);
    const [reply] = stand.sent('client-reply');
    expect(answersOf(reply?.message.answers ?? '')).toMatchObject([{ sequence: 2, result: 'x' }]);
  });

  test('is redirected to the leader by a replica that does not lead', () => {
    const stand = new ReplicaStand(two).hear(client, invoke(put(1)));
    expect(stand.sent('redirect')).toMatchObject([{ to: [client], message: { leader: null } }]);
    stand.hear(one, heartbeat(ballot(1, one))).hear(client, invoke(put(1)));
    expect(stand.sent('redirect')).toMatchObject([{ message: { session: 77, leader: one } }]);
  });
});

describe('a skipped slot', () => {
  test('is repaired by a no-op, without another request', () => {
    const stand = new ReplicaStand(one, [founded], { skipSlot: slot(0) });
    const own = stand.lead();
    stand.hear(client, invoke(put(1)));
    expect(stand.of('propose')).toMatchObject([{ decree: 1 }]);
    stand.vote(two, own, 1);
    expect(stand.of('applied')).toEqual([]);
    stand.expire('heartbeat').expire('heartbeat');
    expect(stand.of('propose')).toMatchObject([{ decree: 0, proposal: { value: noOp } }]);
    stand.vote(two, own, 0);
    expect(answered(stand)).toEqual([1]);
  });

  test('gets the value that a new member reports for it, instead of being skipped', () => {
    const four = nodeId(4);
    const stand = new ReplicaStand(one, [founded], { skipSlot: slot(1), window: 1, joiners: [four] });
    const own = stand.lead();
    stand.hear(four, { type: 'join' });
    const operation = 'members add 4 remove 2 remove 3';
    stand
      .hear(client, invoke(formatCommand({ session: 77, sequence: 1, acknowledgedUpTo: 0, operation })))
      .hear(four, heard(own, 2));
    stand.vote(two, own, 0);
    expect(stand.sent('slot-prepare')).toHaveLength(1);
    expect(stand.hear(client, invoke(put(2))).of('propose')).toEqual([]);
    const pvalues = [{ slot: slot(1), proposal: { ballot: ballot(0, four), value: put(9) } }];
    stand.hear(four, promise(own, { from: slot(1), pvalues }));
    expect(stand.of('propose')).toMatchObject([{ decree: 1, proposal: { value: put(9) } }]);
  });

  test('is filled with a no-op by the next leader if the first leader is down', () => {
    const left: ReplicaStand = new ReplicaStand(two).hear(one, proposal(ballot(1, one), 1, [put(1)]));
    const stand = new ReplicaStand(two, left.written, { skipSlot: slot(0) });
    stand.expire('election-timeout');
    const nonce = stand.sent('pre-vote')[0]?.message.nonce ?? 0;
    stand.hear(three, { type: 'pre-vote-reply', nonce, hearsLeader: false, promised: null });
    const own = stand.sent('slot-prepare')[0]?.message.ballot ?? ballot(0, two);
    stand.hear(three, {
      type: 'slot-promise',
      ballot: own,
      from: slot(0),
      compactedBelow: slot(0),
      stateVersion: 1,
      part: 0,
      parts: 1,
      pvalues: [],
    });
    expect(stand.of('propose').map((proposed) => proposed.proposal.value)).toEqual([noOp, put(1)]);
  });
});
