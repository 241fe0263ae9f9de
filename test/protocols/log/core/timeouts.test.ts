/** What puts off an election, a leader's resignation or a request for decisions, and for how long. */
import { describe, expect, test } from 'vitest';
import type { LogMessage } from '../../../../src/paxos/message.js';
import {
  ballot,
  client,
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

const rival = ballot(7, three);
const later = ballot(8, three);
const prepare: LogMessage = { type: 'slot-prepare', ballot: rival, from: slot(0) };
const accept = proposal(rival, 0, [put(1)]);

/** Fires the catch-up timer, by which a replica tells the time. Returns when it asked for decisions. */
function pass(stand: ReplicaStand, ms: number): number[] {
  const askedAtMs: number[] = [];
  for (let passedMs = 0; passedMs < ms;) {
    const next = stand.expire('catch-up').of('set-timer').at(-1) ?? expect.unreachable();
    if (stand.sent('catch-up').length > 0) askedAtMs.push(passedMs);
    passedMs += (next.minMs + next.maxMs) / 2;
  }
  return askedAtMs;
}

const asksForElection = (stand: ReplicaStand): boolean => stand.expire('election-timeout').sent('pre-vote').length > 0;

/** Returns a replica that has lost an election, and got a promise for it this much later. */
function afterLatePromise(latenessMs: number): ReplicaStand {
  const stand = new ReplicaStand(one);
  const own = stand.campaign();
  stand.hear(two, { type: 'slot-prepare', ballot: ballot(2, two), from: slot(0) });
  pass(stand, latenessMs);
  return stand.hear(two, promise(own));
}

const decisions = (first: number, value: string): LogMessage => ({
  ...{ type: 'decisions', first: slot(first), endSlot: slot(100) },
  proposals: [{ ballot: rival, value: put(first + 1, value) }],
});

describe('a follower', () => {
  /** A number lets so many milliseconds pass, and "timeout" is an election timeout. */
  test.each<[string, number, (LogMessage | number | 'timeout')[], boolean]>([
    ['does not interrupt a candidate that is still asking', 0, [prepare, prepare], false],
    [
      'does not depose a leader whose heartbeats are lost while its accepts arrive',
      0,
      [heartbeat(rival), accept],
      false,
    ],
    ['does not wait twice for a leader that died after an accept', 0, [heartbeat(rival), accept, 200], true],
    ['does not trust an accept if it cannot tell its age', 0, [heartbeat(rival, 5), 400, accept], true],
    ['gives a candidate on a slow network time to win', 5_000, [prepare, 9_000], false],
    ['waits at most 45 s for a candidate that has died', 40_000, [prepare, 46_000], true],
    ['does not wait long for a leader on a slow network once it has heard it', 5_000, [heartbeat(rival)], true],
    ['does not take a dead leader for a new candidate', 5_000, [heartbeat(rival), 'timeout', prepare], true],
    ['is not kept from an election by old prepares', 0, [heartbeat(rival), 3_200, prepare], true],
    ['is not kept from an election by old accepts', 0, [heartbeat(rival), 3_200, accept], true],
    [
      'is not kept from an election by accepts of an earlier ballot',
      0,
      [heartbeat(later), 3_200, accept, accept],
      true,
    ],
    [
      'is not kept from an election by accepts of the second leader that died',
      0,
      [heartbeat(ballot(6, three), 0, 50), heartbeat(rival), 3_200, accept],
      true,
    ],
  ])('%s', (_, latenessMs, events, asks) => {
    const stand = latenessMs === 0 ? new ReplicaStand(one) : afterLatePromise(latenessMs);
    for (const event of events) {
      if (typeof event === 'number') pass(stand, event);
      else if (event === 'timeout') stand.expire('election-timeout');
      else stand.hear(three, event);
    }
    expect(asksForElection(stand)).toBe(asks);
  });

  test.each([
    ['follows a leader whose heartbeats overtake each other', 2_000, heartbeat(rival, 0, 4), true],
    ['is not kept from an election by copies of a heartbeat', 3_200, heartbeat(rival, 0, 5), false],
    ['follows a leader again that it took for dead', 3_200, heartbeat(rival, 0, 6), true],
    ['follows the next leader, whose nonces start over', 3_200, heartbeat(later, 0, 1), true],
  ])('%s', (_, ms, message, restartsTimeout) => {
    const stand = new ReplicaStand(one).hear(three, heartbeat(rival, 0, 5));
    pass(stand, ms);
    expect(stand.hear(three, message).of('set-timer').length > 0).toBe(restartsTimeout);
  });

  test('catches up on the decisions that it hears of in an accept that it refuses', () => {
    const stand = new ReplicaStand(one).hear(three, prepare).hear(two, proposal(ballot(1, two), 5, [put(6)], 5));
    expect(stand.sent('slot-accepted')).toEqual([]);
    expect(stand.sent('catch-up')).toMatchObject([{ to: [two], message: { from: 0 } }]);
  });

  test('that is far behind lets the others campaign first, but not for ever', () => {
    const stand = new ReplicaStand(one).hear(three, decisions(0, 'x'));
    const campaigns = Array.from({ length: 11 }, () => {
      const nonce = stand.expire('election-timeout').sent('pre-vote')[0]?.message.nonce ?? 0;
      return stand.hear(two, { type: 'pre-vote-reply', nonce, hearsLeader: false, promised: null }).of('scout').length;
    });
    expect(campaigns.indexOf(1)).toBe(10);
  });

  /** Returns a replica that is behind, and whose first request for decisions was answered after a second. */
  function catchingUp(value: string): ReplicaStand {
    const stand = new ReplicaStand(one).hear(three, heartbeat(rival, 100));
    pass(stand, 1_000);
    return stand.hear(three, decisions(0, value));
  }

  test.each([
    ['keeps catching up quickly after a short duplicate', 'x'.repeat(600), true],
    ['does not fill a narrow link with more duplicates', 'x'.repeat(7_000), false],
    ['does not fill it with duplicates in Chinese either', '語'.repeat(600), false],
  ])('%s', (_, value, asksSoon) => {
    const stand = catchingUp(value).hear(three, decisions(0, value));
    expect(pass(stand, 600).length > 0).toBe(asksSoon);
  });

  test('does not answer a duplicate with a further request, which would bring the next duplicate', () => {
    const value = 'x'.repeat(7_000);
    const stand = catchingUp(value).hear(three, decisions(0, value));
    expect(stand.hear(three, heartbeat(rival, 100, 2)).sent('catch-up')).toEqual([]);
  });
});

test('a candidate whose pre-vote was slow does not give up before the promises can arrive', () => {
  const preparesAfter = (latePreVotes: number): number => {
    const stand = new ReplicaStand(one);
    const preVote = (): number => stand.expire('election-timeout').sent('pre-vote')[0]?.message.nonce ?? 0;
    for (let count = 0; count < latePreVotes; count++) {
      const nonce = preVote();
      preVote();
      stand.hear(two, { type: 'pre-vote-reply', nonce, hearsLeader: false, promised: null });
    }
    stand.campaign();
    let prepares = 1;
    while (stand.expire('scout-resend').sent('slot-prepare').length > 0) prepares++;
    return prepares;
  };
  expect([preparesAfter(0), preparesAfter(3)]).toEqual([10, 16]);
});

describe('a leader', () => {
  const stepsDown = (stand: ReplicaStand): boolean => stand.expire('election-timeout').of('leader-changed').length > 0;

  test('that decides slots is not deposed because a few heartbeat replies are lost', () => {
    const stand = new ReplicaStand(one);
    const own = stand.lead();
    const checks = [0, 1, 2].map((at) => stepsDown(stand.hear(client, invoke(put(at + 1))).vote(two, own, at)));
    expect(checks).toEqual([false, false, true]);
  });

  test.each([
    ['waits for the first replies as long as a slow network needs', false, false],
    ['does not block the cluster for more than 10 s once replies have stopped', true, true],
  ])('%s', (_, hasHadReply, isDeposed) => {
    const stand = afterLatePromise(15_000).hear(three, heartbeat(rival));
    const own = stand.lead();
    if (hasHadReply) stand.hear(two, heard(own, 1));
    stand.expire('election-timeout');
    pass(stand, 10_000);
    expect(stepsDown(stand)).toBe(isDeposed);
  });

  test('that gets no votes steps down, and lets another replica win the election', () => {
    const stand = new ReplicaStand(one);
    const own = stand.lead();
    stand.hear(client, invoke(put(1)));
    for (let nonce = 2; nonce < 70; nonce++) stand.expire('heartbeat').hear(two, heard(own, nonce));
    expect(stepsDown(stand)).toBe(true);
    expect(stand.of('set-timer')[0]?.minMs).toBeGreaterThan(700);
  });

  test('tells a waiting client at once that it was elected', () => {
    const stand = afterLatePromise(0)
      .hear(three, heartbeat(rival))
      .hear(client, invoke(put(1)));
    stand.lead();
    expect(stand.sent('redirect')).toMatchObject([{ to: [client], message: { leader: one } }]);
  });
});
