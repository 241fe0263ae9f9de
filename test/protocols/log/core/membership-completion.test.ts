/** Two of three members leave. The third one must have the complete log before the command is answered. */
import { expect, test } from 'vitest';
import { formatCommand } from '../../../../src/paxos/encoding/command.js';
import { client, heard, invoke, one, ReplicaStand, three, two } from './replica-stand.js';

const removal = (acknowledgedUpTo = 0) =>
  invoke(
    formatCommand({
      session: 77,
      sequence: acknowledgedUpTo + 1,
      acknowledgedUpTo,
      operation: 'members remove 1 remove 2',
    }),
  );
const lead = () => {
  const stand = new ReplicaStand(one, undefined, { window: 2 });
  return { stand, own: stand.lead() };
};

test('a removal is answered only once the remaining member has applied all earlier slots, even if resent', () => {
  const { stand, own } = lead();
  stand.hear(client, removal());
  stand.hear(three, heard(own, 2));
  stand.vote(two, own, 0);
  expect(stand.of('applied')).toHaveLength(1);
  expect(stand.sent('client-reply')).toEqual([]);
  expect(stand.of('blocked')).toEqual([{ type: 'blocked', nodes: [three], leaving: [one, two] }]);
  stand.vote(two, own, 1);
  expect(stand.hear(client, removal()).sent('client-reply')).toEqual([]);
  expect(stand.hear(three, heard(own, 2, 1)).sent('client-reply')).toEqual([]);
  expect(stand.hear(three, heard(own, 2, 2)).sent('client-reply')).toMatchObject([
    { to: [client], message: { answers: expect.stringContaining('members 3 from slot 2 on') } },
  ]);
  expect(stand.hear(client, removal()).sent('client-reply')).toHaveLength(1);
});
