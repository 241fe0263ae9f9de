/** An acceptor of a replicated log: its promises, its votes, its replies, and messages that it must never send. */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../../../src/paxos/ballot.js';
import { nextStateVersion, stateVersionsPerStart } from '../../../../src/paxos/message.js';
import {
  ballot,
  diskOf,
  founded,
  heartbeat,
  one,
  proposal,
  put,
  ReplicaStand,
  slot,
  three,
  two,
} from './replica-stand.js';

const joiner = nodeId(4);
const p1a = (round: number, from = 0) =>
  ({ type: 'slot-prepare', ballot: ballot(round, one), from: slot(from) }) as const;

describe('a promise', () => {
  test('covers all slots: an accept with a lower ballot is rejected in any slot, and gets no vote', () => {
    const stand = new ReplicaStand(two).hear(one, p1a(5));
    expect(stand.of('persist').map(({ record }) => record)).toEqual([{ type: 'log-promised', ballot: ballot(5, one) }]);
    stand.hear(three, proposal(ballot(4, three), 100, [put(1)]));
    expect(stand.sent('slot-accepted')).toEqual([]);
    expect(stand.sent('slot-rejected')).toMatchObject([
      { to: [three], message: { promised: ballot(5, one), slot: 100 } },
    ]);
  });

  test('is resent unchanged for a repeated prepare, without a second disk write', () => {
    const stand = new ReplicaStand(two).hear(one, p1a(5));
    const before = stand.sent('slot-promise');
    stand.hear(one, p1a(5));
    expect(stand.of('persist')).toEqual([]);
    expect(stand.sent('slot-promise')).toEqual(before);
  });

  test('has another state version after a vote, so that its parts are not mixed with earlier ones', () => {
    const stand = new ReplicaStand(two);
    const version = (): number | undefined => stand.hear(one, p1a(5)).sent('slot-promise')[0]?.message.stateVersion;
    const before = version();
    stand.hear(one, proposal(ballot(5, one), 0, [put(1)]));
    expect(new Set([before, version(), undefined]).size).toBe(3);
  });

  test('that exceeds a datagram is split into parts with the same state version, which report all values', () => {
    const stand = new ReplicaStand(two);
    const values = Array.from({ length: 12 }, (_, at) => put(at + 1, 'v'.repeat(5000)));
    for (const [at, value] of values.entries()) stand.hear(three, proposal(ballot(1, three), at, [value]));
    stand.hear(one, p1a(5, 2));
    const parts = stand.sent('slot-promise').map(({ message }) => message);
    expect(parts.length).toBeGreaterThan(1);
    expect(new Set(parts.map(({ stateVersion }) => stateVersion)).size).toBe(1);
    expect(parts.map(({ part }) => part)).toEqual(parts.map((_, index) => index));
    expect(parts.map((part) => part.parts)).toEqual(parts.map(() => parts.length));
    expect(parts.flatMap(({ pvalues }) => pvalues.map((one) => one.proposal.value))).toEqual(values.slice(2));
  });

  test.each([0, 1, 2047])('never has a state version of the next process, after %i restarts', (restarts) => {
    const first = restarts * stateVersionsPerStart;
    const last = first + stateVersionsPerStart - 1;
    expect([first, last - 1, last].map(nextStateVersion)).toEqual([first + 1, last, first]);
  });

  test.each([
    ['that is sent by a node which does not own it', three, undefined],
    ['that is sent by its owner, but from another disk', one, 'eeeeeeeeeeeeeeee'],
  ])('is not given to a ballot %s', (_name, from, disk) => {
    const stand = new ReplicaStand(two).hear(from, p1a(5), disk ?? diskOf(from));
    expect(stand.sent('slot-promise')).toEqual([]);
    expect(stand.of('ignored')).toHaveLength(1);
  });
});

describe('an accept', () => {
  test('needs no prepare before it, and raises the promise, which survives a restart', () => {
    const stand = new ReplicaStand(two).hear(three, proposal(ballot(3, three), 0, [put(1), put(2)]));
    expect(stand.sent('slot-accepted')).toMatchObject([{ to: [three], message: { first: 0, count: 2 } }]);
    const again = new ReplicaStand(two, stand.written).hear(one, p1a(2));
    expect(again.sent('slot-rejected')).toMatchObject([{ message: { promised: ballot(3, three) } }]);
  });

  test('that is repeated is answered again and written once', () => {
    const stand = new ReplicaStand(two);
    const asked = proposal(ballot(3, three), 0, [put(1)]);
    stand.hear(three, asked).hear(three, asked);
    expect(stand.sent('slot-accepted')).toHaveLength(1);
    expect(stand.of('persist')).toEqual([]);
  });

  test('with the same value in a higher ballot is a new vote, which survives a restart', () => {
    const stand = new ReplicaStand(two);
    for (const round of [1, 3]) stand.hear(three, proposal(ballot(round, three), 0, [put(1)]));
    expect(new ReplicaStand(two, stand.written).hear(one, p1a(5)).sent('slot-promise')).toMatchObject([
      { message: { pvalues: [{ slot: 0, proposal: { ballot: ballot(3, three) } }] } },
    ]);
  });

  test('with a second value for the same ballot and slot is ignored', () => {
    const stand = new ReplicaStand(two).hear(three, proposal(ballot(3, three), 0, [put(1)]));
    stand.hear(three, proposal(ballot(3, three), 0, [put(2)]));
    expect(stand.sent('slot-accepted')).toEqual([]);
    expect(stand.of('ignored')).toHaveLength(1);
  });

  test('gets votes only for slots that are not compacted, and a snapshot for the compacted slots', () => {
    const values = [1, 2, 3, 4, 5, 6, 7].map((sequence) => put(sequence));
    const stand = new ReplicaStand(two, [founded], { snapshotEvery: 2 });
    stand.hear(three, proposal(ballot(3, three), 0, values.slice(0, 6))).hear(three, heartbeat(ballot(3, three), 6));
    const all = { applied: slot(6), durable: slot(6), endSlot: slot(6) };
    stand.hear(three, { type: 'replica-status', ballot: ballot(3, three), nonce: 0, ...all });
    expect(stand.of('compacted')).toMatchObject([{ decree: 4 }]);
    stand.hear(one, proposal(ballot(5, one), 3, values.slice(3)));
    expect(stand.sent('slot-accepted')).toMatchObject([{ to: [one], message: { first: 4, count: 3 } }]);
    expect(stand.sent('snapshot')).toMatchObject([{ to: [one], message: { slot: 6 } }]);
    stand.hear(one, proposal(ballot(5, one), 2, values.slice(2, 4)));
    expect(stand.sent('slot-accepted')).toEqual([]);
    expect(stand.sent('snapshot')).toHaveLength(1);
  });

  test('gets no vote from a node that is not a member, and a prepare gets no promise', () => {
    const stand = new ReplicaStand(two, [founded]).hear(one, p1a(5));
    expect(stand.sent('slot-promise')).toHaveLength(1);
    const other = new ReplicaStand(joiner, [founded], { joiners: [joiner] });
    other.hear(one, p1a(5)).hear(three, proposal(ballot(6, three), 0, [put(1)]));
    expect(other.sent('slot-promise')).toEqual([]);
    expect(other.sent('slot-accepted')).toEqual([]);
  });
});

describe('a leader’s report of which slots are decided', () => {
  test('does not decide a value that was accepted at another ballot; the replica requests the decision', () => {
    const stand = new ReplicaStand(three).hear(one, proposal(ballot(1, one), 0, [put(1, 'lost')]));
    stand.hear(two, heartbeat(ballot(2, two), 1));
    expect(stand.of('decide')).toEqual([]);
    expect(stand.of('applied')).toEqual([]);
    expect(stand.sent('catch-up')).toMatchObject([{ to: [two], message: { from: 0 } }]);
    stand.hear(two, {
      type: 'decisions',
      first: slot(0),
      proposals: [{ ballot: ballot(2, two), value: put(1, 'won') }],
      endSlot: slot(1),
    });
    expect(stand.of('decide')).toMatchObject([{ decree: 0, counted: false, proposal: { value: put(1, 'won') } }]);
    const again = new ReplicaStand(three, stand.written);
    expect(again.of('applied')).toMatchObject(stand.of('applied'));
  });

  test('also decides values whose accepts arrive after the report', () => {
    const stand = new ReplicaStand(three).hear(one, heartbeat(ballot(1, one), 2));
    stand.hear(one, proposal(ballot(1, one), 1, [put(2)])).hear(one, proposal(ballot(1, one), 0, [put(1)]));
    expect(stand.of('applied').map(({ decree }) => decree)).toEqual([0, 1]);
  });

  test('is rejected if its ballot is lower than the promise', () => {
    const stand = new ReplicaStand(three).hear(one, p1a(5)).hear(two, heartbeat(ballot(4, two), 0));
    expect(stand.sent('replica-status')).toEqual([]);
    expect(stand.sent('slot-rejected')).toMatchObject([{ to: [two] }]);
  });
});

test('an accept that begins among the compacted slots stores each later value in its own slot', () => {
  const values = [1, 2, 3, 4, 5, 6, 7].map((sequence) => put(sequence));
  const stand = new ReplicaStand(two, [founded], { snapshotEvery: 2 });
  stand.hear(three, proposal(ballot(3, three), 0, values.slice(0, 6))).hear(three, heartbeat(ballot(3, three), 6));
  const all = { applied: slot(6), durable: slot(6), endSlot: slot(6) };
  stand.hear(three, { type: 'replica-status', ballot: ballot(3, three), nonce: 0, ...all });
  stand.hear(one, proposal(ballot(5, one), 3, values.slice(3)));
  expect(stand.of('persist')[0]?.record).toMatchObject({ type: 'log-accepted', first: 4, values: values.slice(4) });
  expect(stand.sent('slot-accepted')).toMatchObject([{ message: { first: 4, count: 3 } }]);
});

test('a late accept for an early slot does not lower the end of the log that the acceptor reports', () => {
  const own = ballot(3, three);
  const stand = new ReplicaStand(two).hear(three, proposal(own, 5, [put(6)])).hear(three, proposal(own, 0, [put(1)]));
  expect(stand.hear(three, heartbeat(own)).sent('replica-status')).toMatchObject([{ message: { endSlot: 6 } }]);
});

test.each([
  [2, 5],
  [5, 2],
])('after a restart, the highest promise on the disk holds: rounds %i and %i', (...rounds) => {
  const promises = rounds.map((round) => ({ type: 'log-promised', ballot: ballot(round, one) }) as const);
  const stand = new ReplicaStand(two, [founded, ...promises]).hear(three, proposal(ballot(4, three), 0, [put(1)]));
  expect(stand.sent('slot-rejected')).toMatchObject([{ message: { promised: ballot(5, one) } }]);
});
