/** Messages of several steps in a batch are joined into fewer messages with the same content. */
import { describe, expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import { batchLengthMax, formatCommand } from '../../src/paxos/encoding/command.js';
import { type Effect, send } from '../../src/paxos/effect.js';
import { joinSends } from '../../src/paxos/joined-sends.js';
import type { LogMessage } from '../../src/paxos/message.js';
import { encodeDatagram } from '../../src/schema/wire/datagram.js';

const [leader, follower] = [nodeId(0), nodeId(1)];
const ballot = { round: 3, node: leader };
const [cluster, disk, toDisk] = ['1', '2', '3'].map((digit) => digit.repeat(16)) as [string, string, string];
const header = {
  cluster,
  configurationDigest: 1,
  from: leader,
  incarnation: 1,
  disk,
  to: follower,
  toDisk,
  step: 1,
  part: 0,
};
const slot = decreeNumber;
const timer: Effect = { type: 'leader-changed', ballot };
const vote = (first: number, count = 1, round = 3): LogMessage => ({
  ...{ type: 'slot-accepted', ballot: { ...ballot, round }, first: slot(first), count },
});
const proposal = (first: number, values: readonly string[], decided: number): LogMessage => ({
  ...{ type: 'slot-accept', ballot, first: slot(first), values, decided: slot(decided) },
});

/** Returns the steps after their messages are joined. */
function joined(...steps: Effect[][]): readonly Effect[][] {
  joinSends(steps);
  return steps;
}

describe('joining the messages of several steps', () => {
  test('votes for consecutive slots become one vote, which the last of the steps sends', () => {
    const steps = joined([timer, send([leader], vote(4))], [send([leader], vote(5, 2)), timer]);
    expect(steps).toEqual([[timer], [send([leader], vote(4, 3)), timer]]);
  });

  test('votes are not joined if their ballots or receivers differ, or their slots are not consecutive', () => {
    const steps = (): Effect[][] => [
      [send([leader], vote(4))],
      [send([leader], vote(5, 1, 2))],
      [send([leader], vote(7))],
      [send([follower], vote(8))],
    ];
    expect(joined(...steps())).toEqual(steps());
  });

  test('proposals for consecutive slots become one, with the latest value of `decided`', () => {
    const to = [leader, follower];
    const steps = joined([send(to, proposal(4, ['a'], 2))], [send([...to], proposal(5, ['b', 'c'], 4))]);
    expect(steps).toEqual([[], [send(to, proposal(4, ['a', 'b', 'c'], 4))]]);
  });

  test('proposals are joined only while they fit in a datagram, also with multi-byte characters', () => {
    const to = [leader, follower];
    const joinedOf = (values: readonly string[]): number[] => {
      const steps = joined(...values.map((value, index) => [send(to, proposal(index, [value], 0))]));
      const sent = steps.flat().flatMap((effect) => (effect.type === 'send' ? [effect.message] : []));
      for (const message of sent) expect(() => encodeDatagram(header, message)).not.toThrow();
      return sent.map((message) => (message.type === 'slot-accept' ? message.values.length : 0));
    };
    const long = (character: string): string[] => ['1', '2', '3', '4', '5'].map((n) => n + character.repeat(15_999));
    expect(joinedOf(long('x'))).toEqual([4, 1]);
    expect(joinedOf(long('€'))).toEqual([1, 1, 1, 1, 1]);
  });

  test('between hosts, joined messages fit in one IP fragment, because a lost fragment loses the datagram', () => {
    const to = [leader, follower];
    const values = Array.from({ length: 40 }, (_, index) => `${index}`.padEnd(100, 'x'));
    const steps: Effect[][] = values.map((value, index) => [send(to, proposal(index, [value], 0))]);
    joinSends(steps, 1_400);
    const sent = steps.flat().flatMap((effect) => (effect.type === 'send' ? [effect.message] : []));
    expect(sent.map((message) => (message.type === 'slot-accept' ? message.values.length : 0))).toEqual([
      12, 12, 12, 4,
    ]);
    for (const message of sent) expect(encodeDatagram(header, message).length).toBeLessThanOrEqual(1_400);
    const long = [0, 1].map((index) => [send(to, proposal(index, ['x'.repeat(5_000)], 0))]);
    joinSends(long, 1_400);
    expect(long.flat()).toHaveLength(2);
  });

  test('requests and replies of one session are joined only while they fit in a message', () => {
    const long = formatCommand({
      session: 9,
      sequence: 1,
      acknowledgedUpTo: 0,
      operation: 'x'.repeat(batchLengthMax - 20),
    });
    const short = formatCommand({ session: 9, sequence: 2, acknowledgedUpTo: 0, operation: 'put a 1' });
    const invoke = (commands: string): Effect => send([leader], { type: 'client-request', session: 9, commands });
    const answer = (to: number, session: number, answers: string): Effect =>
      send([nodeId(to)], { type: 'client-reply', session, answers });
    const steps = joined(
      [invoke(short), answer(5, 9, '1:2:ok'), answer(6, 8, '7:2:ok')],
      [invoke(short), answer(5, 9, '2:2:ok'), answer(6, 7, '8:2:ok')],
      [invoke(long), invoke(short)],
    );
    expect(steps).toEqual([
      [answer(6, 8, '7:2:ok')],
      [invoke(short + short), answer(5, 9, '1:2:ok2:2:ok'), answer(6, 7, '8:2:ok')],
      [invoke(long), invoke(short)],
    ]);
  });
});
