/** Log identity: a replica that was started by hand trusts another replica only if both have the same log. */
import { describe, expect, test } from 'vitest';
import type { MemberConfiguration } from '../../../../src/paxos/members.js';
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import type { LogMessage } from '../../../../src/paxos/message.js';
import { formatCommand } from '../../../../src/paxos/encoding/command.js';
import type { PersistRecord } from '../../../../src/paxos/effect.js';
import { ballot, diskOf, founded, one, proposal, put, ReplicaStand, slot, three, two } from './replica-stand.js';

const four = nodeId(4);

const told = (value: string): LogMessage => ({
  type: 'decisions',
  first: slot(0),
  proposals: [{ ballot: ballot(1, one), value }],
  endSlot: slot(1),
});

/** Returns a configuration of the members 1, 2 and 3. */
const configuration = (number: number, diskOfMember: (node: NodeId) => string): MemberConfiguration => ({
  number,
  from: slot(number * 10),
  members: [one, two, three].map((node) => ({ node, seat: node, disk: diskOfMember(node) })),
  quorums: { phase1: 2, phase2: 2 },
});
const welcome = (...configurations: MemberConfiguration[]): LogMessage => ({
  type: 'join-reply',
  configurations,
  applied: slot(0),
});
const ofOldRun = (node: NodeId): string => String(node).padStart(16, 'a');

const standByHand = (): ReplicaStand =>
  new ReplicaStand(two, [founded], { members: [one, two, three], joiners: [four] }, true);

const knows = (stand: ReplicaStand): boolean => stand.effects.some(({ type }) => type === 'decide');

describe('a replica that was started by hand', () => {
  test('asks an unknown sender for its configurations, and requests its decisions again if they match', () => {
    const stand = standByHand().hear(four, told(put(1)));
    expect(knows(stand)).toBe(false);
    expect(stand.sent('join').map(({ to }) => to)).toEqual([[four]]);
    stand.hear(four, welcome(configuration(0, diskOf)));
    expect(stand.sent('catch-up').map(({ to }) => to)).toEqual([[four]]);
    expect(knows(stand.hear(four, told(put(1))))).toBe(true);
  });

  test('ignores a replica of another log, and asks each disk for its configurations only once', () => {
    const stand = standByHand().hear(four, told(put(1)));
    stand.hear(four, welcome(configuration(0, ofOldRun), configuration(1, diskOf)));
    expect(stand.effects.map(({ type }) => type)).toEqual(['ignored']);
    expect(stand.hear(four, told(put(1))).effects).toEqual([]);
    expect(stand.hear(four, told(put(1)), 'another disk').sent('join')).toHaveLength(1);
  });

  test('trusts a replica that has only later configurations, because version 0.1.0 dropped the early ones', () => {
    const stand = standByHand().hear(four, told(put(1)));
    stand.hear(four, welcome(configuration(3, ofOldRun)));
    expect(knows(stand.hear(four, told(put(1))))).toBe(true);
  });

  test('sends join to all others at its start, and follows the leader only after the leader’s join-reply', () => {
    const beat: LogMessage = { type: 'heartbeat', ballot: ballot(1, one), nonce: 1, decided: slot(0) };
    const stand = standByHand();
    expect(stand.sent('join').map(({ to }) => to)).toEqual([[one, three, four]]);
    expect(stand.hear(one, beat).of('leader-changed')).toEqual([]);
    stand.hear(one, welcome(configuration(0, diskOf)));
    expect(stand.hear(one, beat).of('leader-changed')).toHaveLength(1);
    expect(stand.hear(one, beat, ofOldRun(one)).sent('replica-status')).toEqual([]);
  });

  test('accepts nothing from the leader of another log, even if a client has added it as a member', () => {
    const seats = [one, two, three, four].map((node) => ({ node, seat: node, disk: diskOf(node) }));
    const later: MemberConfiguration = { ...configuration(1, diskOf), from: slot(0), members: seats };
    const leads = (first: MemberConfiguration): ReplicaStand => {
      const members: PersistRecord = { type: 'log-members', configurations: [configuration(0, diskOf)] };
      const change = formatCommand({
        session: 7,
        sequence: 1,
        acknowledgedUpTo: 0,
        operation: `members add 4:${diskOf(four)}`,
      });
      const stand = new ReplicaStand(two, [members], { joiners: [four], window: 1 }, true);
      stand.hear(one, welcome(configuration(0, diskOf))).hear(one, told(change));
      expect(stand.of('configured')).toHaveLength(1);
      return stand.hear(four, welcome(first, later)).hear(four, proposal(ballot(9, four), 1, [put(1)]));
    };
    expect(leads(configuration(0, ofOldRun)).sent('slot-accepted')).toEqual([]);
    expect(leads(configuration(0, diskOf)).sent('slot-accepted')).toHaveLength(1);
  });

  test('keeps configuration 0, which identifies its log, after compaction and after a restart', () => {
    const stand = new ReplicaStand(two, [founded], { joiners: [four], window: 1, snapshotEvery: 1 }, true);
    stand.hear(one, welcome(configuration(0, diskOf)));
    const change = (sequence: number, operation: string): string =>
      formatCommand({ session: 7, sequence, acknowledgedUpTo: 0, operation: `members ${operation}` });
    const values = [change(1, 'remove 3'), put(1), put(2), put(3)];
    const proposals = values.map((value) => ({ ballot: ballot(1, one), value }));
    stand.hear(one, { type: 'decisions', first: slot(0), proposals, endSlot: slot(4) });
    expect(stand.of('compacted')).not.toEqual([]);
    const numbersTold = (of: ReplicaStand): readonly number[] | undefined =>
      of
        .hear(four, { type: 'join' })
        .sent('join-reply')[0]
        ?.message.configurations.map(({ number }) => number);
    expect(numbersTold(stand)).toEqual([0, 1]);
    expect(stand.written[0]?.type).toBe('log-snapshot');
    const again = new ReplicaStand(two, stand.written, { joiners: [four], window: 1 }, true);
    expect(numbersTold(again)).toEqual([0, 1]);
  });
});

describe('a replica that was started by hand with an empty disk', () => {
  const begin = (self: NodeId, byHand = true): ReplicaStand => new ReplicaStand(self, [], { joiners: [four] }, byHand);
  const members = configuration(0, ofOldRun);
  const isIn = (stand: ReplicaStand): boolean => stand.of('configured').length > 0;

  test('trusts only the join-reply of a member if it is an initial member itself', () => {
    expect(isIn(begin(two).hear(three, welcome(members), ofOldRun(three)))).toBe(true);
    const stand = begin(two).hear(four, welcome(members));
    expect(isIn(stand)).toBe(false);
    expect(stand.of('ignored')).toHaveLength(1);
    expect(stand.hear(four, welcome(members)).effects).toEqual([]);
    expect(isIn(stand.hear(three, welcome(members), ofOldRun(three)))).toBe(true);
  });

  test('trusts any join-reply if it is not an initial member, or if a supervisor started it instead', () => {
    expect(isIn(begin(four).hear(two, welcome(members)))).toBe(true);
    expect(isIn(begin(two, false).hear(four, welcome(members)))).toBe(true);
  });
});

test('under a supervisor there is only one log, so a replica trusts all other replicas', () => {
  const stand = new ReplicaStand(two).hear(three, told(put(1)));
  expect(knows(stand)).toBe(true);
});
