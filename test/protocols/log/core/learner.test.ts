/** What a follower concludes from a leader's "decided below k" (Raft: the commit index). */
import { expect, test } from 'vitest';
import { ballot, heartbeat, one, proposal, put, ReplicaStand, three, two } from './replica-stand.js';

test('a commit index holds only for the ballot that announced it', () => {
  const stand = new ReplicaStand(one);
  stand.hear(two, heartbeat(ballot(1, two), 1));
  stand.hear(three, heartbeat(ballot(2, three), 0));
  stand.hear(three, proposal(ballot(2, three), 0, [put(1)]));
  expect(stand.sent('slot-accepted')).toHaveLength(1);
  expect(stand.of('decide')).toEqual([]);
  stand.hear(three, heartbeat(ballot(2, three), 1, 2));
  expect(stand.of('decide')).toMatchObject([{ decree: 0, proposal: { value: put(1) } }]);
});
