/** A replica stops if others report a different history. It sends one message about that and nothing more. */
import { expect, test } from 'vitest';
import type { LogMessage } from '../../../../src/paxos/message.js';
import { ballot, heard, heartbeat, one, proposal, put, ReplicaStand, slot, three, two } from './replica-stand.js';

const leading = ballot(1, two);
const other = (history: number): LogMessage => ({ ...heard(leading, 0, 1), durable: slot(1), history }) as LogMessage;
const accepted = (): ReplicaStand =>
  new ReplicaStand(one, undefined, { snapshotEvery: 1 }).hear(two, proposal(leading, 0, [put(1)]));

test('a replica stops before it applies a slot for which two others have reported a different history hash', () => {
  const stand = accepted();
  stand.hear(two, other(5));
  expect(stand.hear(three, other(5)).of('ignored')).toEqual([]);
  stand.hear(two, heartbeat(leading, 1));
  expect(stand.of('applied')).toEqual([]);
  expect(stand.of('ignored')).toMatchObject([
    { from: one, reason: expect.stringContaining('differs from that of replicas 2, 3') },
  ]);
  expect(stand.hear(three, { type: 'slot-prepare', ballot: ballot(9, three), from: slot(0) }).effects).toEqual([]);
});

test('a replica stops when two others report different history hashes for a slot that it has applied', () => {
  const stand = accepted().hear(two, heartbeat(leading, 1));
  expect(stand.of('applied')).toHaveLength(1);
  expect(stand.hear(two, other(5)).of('ignored')).toEqual([]);
  expect(stand.hear(three, other(6)).of('ignored')).toHaveLength(1);
});

test('a replica continues if only one other replica reports a different history hash', () => {
  const stand = accepted().hear(two, other(5)).hear(two, heartbeat(leading, 1));
  const [applied] = stand.of('applied');
  expect(applied).toBeDefined();
  stand.hear(three, other(applied?.history ?? 0));
  expect(stand.of('ignored')).toEqual([]);
  expect(stand.hear(three, heartbeat(ballot(2, three), 0)).sent('replica-status')).toHaveLength(1);
});
