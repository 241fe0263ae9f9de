/** Requests of clients that cannot reach the leader. Other replicas forward them. */
import { expect, test } from 'vitest';
import { ballot, client, heard, heartbeat, invoke, one, put, ReplicaStand, three, two } from './replica-stand.js';

const follower = (): ReplicaStand => new ReplicaStand(two).hear(one, heartbeat(ballot(1, one)));
const read = { type: 'read', session: 77, sequence: 4, operation: 'get k1' } as const;

test('a follower redirects a client, and after three ticks also forwards its requests and their results', () => {
  const stand = follower();
  for (let turn = 0; turn < 3; turn++) {
    // Forwarding starts after three ticks with requests. Several in one tick count once, because the client may not
    // have received the redirect yet.
    for (let sequence = 1; sequence <= 5; sequence++) stand.hear(client, invoke(put(sequence)));
    expect(stand.sent('client-request')).toEqual([]);
    expect(stand.sent('redirect')).toMatchObject([{ to: [client], message: { leader: one } }]);
    stand.expire('catch-up');
  }
  expect(stand.hear(client, invoke(put(1))).sent('client-request')).toEqual([{ to: [one], message: invoke(put(1)) }]);
  expect(stand.sent('redirect')).toHaveLength(1);
  expect(stand.hear(client, read).sent('read')).toEqual([{ to: [one], message: read }]);
  const answer = { type: 'client-reply', session: 77, answers: '1:2:ok' } as const;
  expect(stand.hear(one, answer).sent('client-reply')).toEqual([{ to: [client], message: answer }]);
  expect(stand.hear(one, { ...answer, session: 78 }).effects).toEqual([]);
  // A new leader resets the tick count that triggers forwarding, since the client may be able to reach this leader.
  stand.hear(three, heartbeat(ballot(2, three))).hear(client, invoke(put(1)));
  expect(stand.sent('client-request')).toEqual([]);
});

test('the leader replies to the forwarding replica, and a follower does not forward a forwarded request', () => {
  const leader = new ReplicaStand(one);
  const own = leader.lead();
  expect(leader.hear(three, invoke(put(1))).of('propose')).toHaveLength(1);
  expect(leader.vote(two, own, 0).sent('client-reply')).toMatchObject([{ to: [three] }]);
  leader.hear(three, read);
  const nonce = leader.sent('heartbeat')[0]?.message.nonce ?? 0;
  expect(leader.hear(two, heard(own, nonce)).sent('client-reply')).toMatchObject([{ to: [three] }]);
  const stand = follower();
  for (let turn = 0; turn < 6; turn++) expect(stand.expire('catch-up').hear(three, invoke(put(1))).effects).toEqual([]);
});
