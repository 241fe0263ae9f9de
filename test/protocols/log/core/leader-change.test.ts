/** Phase 1 in a replicated log: what a new leader may propose, in which slots, and when. */
import { describe, expect, test } from 'vitest';
import { noOp } from '../../../../src/paxos/encoding/command.js';
import { ballot, founded, one, promise, proposal, put, ReplicaStand, slot, three, two } from './replica-stand.js';

const pvalue = (at: number, round: number, value: string) => ({
  slot: slot(at),
  proposal: { ballot: ballot(round, two), value },
});

describe('a promise', () => {
  test('counts only when all its parts have arrived with the same state version', () => {
    const stand = new ReplicaStand(one);
    const own = stand.campaign();
    stand.hear(two, promise(own, { parts: 2, part: 0, stateVersion: 4, pvalues: [pvalue(0, 0, put(1))] }));
    expect(stand.of('adopted')).toEqual([]);
    // The second part has another state version, because the acceptor accepted something in between.
    stand.hear(two, promise(own, { parts: 2, part: 1, stateVersion: 5, pvalues: [pvalue(9, 0, put(9))] }));
    expect(stand.of('adopted')).toEqual([]);
    stand.hear(two, promise(own, { parts: 2, part: 0, stateVersion: 5, pvalues: [pvalue(0, 0, put(1))] }));
    expect(stand.of('adopted')).toMatchObject([{ ballot: own, promises: [one, two] }]);
    expect(stand.of('propose').map(({ decree }) => decree)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
  });

  test('stays incomplete if the same part arrives twice', () => {
    const stand = new ReplicaStand(one);
    const own = stand.campaign();
    const part = promise(own, { parts: 2, part: 0 });
    stand.hear(two, part).hear(two, part);
    expect(stand.of('adopted')).toEqual([]);
  });

  test.each([
    ['an older ballot of the candidate', ballot(0, one), undefined],
    ['the right ballot, but from a disk that is not a member,', null, 'eeeeeeeeeeeeeeee'],
  ])('for %s is not counted', (_name, other, disk) => {
    const stand = new ReplicaStand(one);
    const own = stand.campaign();
    stand.hear(two, promise(other ?? own), disk);
    expect(stand.of('adopted')).toEqual([]);
    expect(stand.of('preempted')).toEqual([]);
  });

  test('is requested again, with the same ballot, only from members that have not promised', () => {
    const stand = new ReplicaStand(one);
    const own = stand.campaign();
    stand.expire('scout-resend');
    expect(stand.sent('slot-prepare')).toMatchObject([{ to: [two, three], message: { ballot: own, from: 0 } }]);
  });
});

describe('a new leader', () => {
  test('adopts every reported value, although they do not fit in its congestion window at once', () => {
    const stand = new ReplicaStand(one);
    const values = [1, 2, 3, 4, 5, 6].map((sequence) => put(sequence, 'x'.repeat(7_000)));
    const own = stand.lead(values.map((value, at) => pvalue(at, 0, value)));
    const proposed = (): string[] => stand.of('propose').map(({ proposal: { value } }) => value);
    const first = proposed();
    expect(first).toEqual(values.slice(0, 3));
    stand.vote(two, own, 0, 3);
    expect([...first, ...proposed()]).toEqual(values);
  });

  test('opens its congestion window by the bytes that were answered, in any language', () => {
    const proposedInEachRound = (text: string): number[] => {
      const stand = new ReplicaStand(one);
      const own = stand.lead(Array.from({ length: 16 }, (_, at) => pvalue(at, 0, put(at + 1, text))));
      const counts: number[] = [];
      for (let first = 0; stand.of('propose').length > 0;) {
        const count = stand.of('propose').length;
        counts.push(count);
        stand.vote(two, own, first, count);
        first += count;
      }
      return counts;
    };
    expect(proposedInEachRound('x'.repeat(6_000))).toEqual([3, 5, 8]);
    expect(proposedInEachRound('語'.repeat(2_000))).toEqual([3, 5, 8]);
  });

  test('adopts the highest ballot of each slot, fills holes, and proposes its own above', () => {
    const stand = new ReplicaStand(one, [
      founded,
      { type: 'log-accepted', ballot: ballot(1, three), first: slot(0), values: [put(1, 'low')] },
      { type: 'log-accepted', ballot: ballot(3, three), first: slot(3), values: [put(4, 'high')] },
    ]);
    stand.lead([pvalue(0, 2, put(2)), pvalue(3, 2, put(3))]);
    const values = stand.of('propose').map(({ proposal: { value } }) => value);
    expect(values).toEqual([put(2), noOp, noOp, put(4, 'high')]);
    expect(stand.of('propose').map(({ adoptedFrom }) => adoptedFrom?.round)).toEqual([2, undefined, undefined, 3]);
    expect(stand.sent('slot-accept')).toMatchObject([{ to: [one, two, three], message: { first: 0, values } }]);
  });

  test('fills no hole before a whole quorum has promised', () => {
    const stand = new ReplicaStand(one);
    const own = stand.campaign();
    stand.hear(two, promise(own, { parts: 2, pvalues: [pvalue(2, 0, put(1))] }));
    expect(stand.of('propose')).toEqual([]);
  });

  test('is pre-empted if a promise reports a higher ballot, and does not propose that value', () => {
    const stand = new ReplicaStand(one);
    const own = stand.campaign();
    stand.hear(two, promise(own, { pvalues: [pvalue(0, 9, put(1))] }));
    expect(stand.of('preempted')).toMatchObject([{ ballot: own, by: { round: 9 } }]);
    expect(stand.of('propose')).toEqual([]);
  });

  test('first fetches the slots that a promise reports as compacted, and then proposes in later slots', () => {
    const stand = new ReplicaStand(one, [
      founded,
      { type: 'log-accepted', ballot: ballot(0, three), first: slot(1), values: [put(1)] },
    ]);
    const own = stand.campaign();
    stand.hear(two, promise(own, { compactedBelow: slot(5), pvalues: [pvalue(6, 0, put(2))] }));
    expect(stand.of('propose')).toEqual([]);
    expect(stand.sent('catch-up')).toMatchObject([{ to: [two], message: { from: 0 } }]);
    const proposals = [1, 2, 3, 4, 5].map((sequence) => ({ ballot: ballot(0, three), value: put(sequence) }));
    stand.hear(two, { type: 'decisions', first: slot(0), proposals, endSlot: slot(7) });
    expect(stand.of('propose').map(({ decree }) => decree)).toEqual([5, 6]);
  });

  test('uses a higher round than any round that it has used or promised, also after a restart', () => {
    const first = new ReplicaStand(one);
    expect(first.campaign()).toEqual(ballot(1, one));
    expect(first.written).toContainEqual({ type: 'log-round', round: 1 });
    expect(new ReplicaStand(one, first.written).campaign()).toEqual(ballot(2, one));
    const promised = new ReplicaStand(one, [founded, { type: 'log-promised', ballot: ballot(7, three) }]);
    expect(promised.campaign()).toEqual(ballot(8, one));
  });

  test('persists its round before it sends the first prepare', () => {
    const stand = new ReplicaStand(one);
    stand.campaign();
    const round = stand.effects.findIndex((effect) => effect.type === 'persist' && effect.record.type === 'log-round');
    const asked = stand.effects.findIndex((effect) => effect.type === 'send' && effect.message.type === 'slot-prepare');
    expect(round).toBeGreaterThanOrEqual(0);
    expect(round).toBeLessThan(asked);
  });
});

describe('a pre-empted leader', () => {
  test('follows the higher ballot and does not campaign again at once', () => {
    const stand = new ReplicaStand(one);
    const own = stand.lead();
    stand.hear(three, { type: 'slot-rejected', ballot: own, promised: ballot(4, three), slot: slot(0) });
    expect(stand.of('preempted')).toHaveLength(1);
    expect(stand.of('leader-changed')).toMatchObject([{ ballot: { round: 4, node: three } }]);
    expect(stand.sent('slot-prepare')).toEqual([]);
    expect(stand.hear(two, { type: 'pre-vote', nonce: 3 }).sent('pre-vote-reply')[0]?.message.hearsLeader).toBe(true);
  });

  test('ignores a late rejection of its earlier ballot once it leads again', () => {
    const stand = new ReplicaStand(one);
    const first = stand.campaign();
    stand.hear(three, { type: 'slot-rejected', ballot: first, promised: ballot(4, three), slot: slot(0) });
    stand.expire('election-timeout');
    const own = stand.lead();
    stand.hear(three, { type: 'slot-rejected', ballot: first, promised: ballot(9, three), slot: slot(0) });
    expect(stand.of('preempted')).toEqual([]);
    stand.hear(two, proposal(ballot(own.round + 1, two), 0, [put(1)]));
    expect(stand.of('preempted')).toMatchObject([{ ballot: own }]);
  });
});
