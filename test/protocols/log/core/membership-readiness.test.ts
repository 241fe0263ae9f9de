/**
 * A leader proposes a membership change only after a phase-1 and a phase-2 quorum of the new members have replied to a
 * heartbeat that it sent after the request.
 */
import { expect, test } from 'vitest';
import type { Ballot, NodeId } from '../../../../src/paxos/ballot.js';
import { nodeId } from '../../../../src/paxos/ballot.js';
import { formatCommand } from '../../../../src/paxos/encoding/command.js';
import type { Effect } from '../../../../src/paxos/effect.js';
import type { LogSettings } from '../../../../src/paxos/settings/log-settings.js';
import { client, diskOf, heard, invoke, one, promise, put, ReplicaStand, slot, three, two } from './replica-stand.js';

const four = nodeId(4);
const five = nodeId(5);

const lead = (log: Partial<LogSettings> = {}) => {
  const stand = new ReplicaStand(one, undefined, { joiners: [four, five], ...log });
  return { stand, own: stand.lead() };
};
const change = (operation: string, sequence = 1) =>
  invoke(formatCommand({ session: 77, sequence, acknowledgedUpTo: 0, operation: `members ${operation}` }));

/** Runs one round of heartbeats, to which the given nodes reply. */
const beat = (stand: ReplicaStand, own: Ballot, ...answering: readonly NodeId[]): void => {
  const nonce = stand.expire('heartbeat').sent('heartbeat')[0]?.message.nonce ?? 0;
  for (const node of answering) stand.hear(node, heard(own, nonce));
};

type Asked = { readonly operation: string; readonly sequence?: number; readonly answering?: readonly NodeId[] };

/**
 * Requests a change, and lets the nodes in `answering` reply to the heartbeat that it triggers. Returns all effects.
 */
function ask({ stand, own }: ReturnType<typeof lead>, { operation, sequence, answering = [] }: Asked): Effect[] {
  const effects = [...stand.hear(client, change(operation, sequence)).effects];
  const nonce = stand.sent('heartbeat')[0]?.message.nonce;
  if (nonce !== undefined) for (const node of answering) effects.push(...stand.hear(node, heard(own, nonce)).effects);
  return effects;
}
const isProposed = (effects: readonly Effect[]): boolean => effects.some(({ type }) => type === 'propose');
const heldBack = (effects: readonly Effect[]) => effects.filter(({ type }) => type === 'blocked');

test('replies to heartbeats from before the request do not count', () => {
  const led = lead();
  const { stand, own } = led;
  beat(stand, own, two, three);
  stand.expire('heartbeat');
  expect(isProposed(ask(led, { operation: 'remove 2' }))).toBe(false);
  // Nonce 3 belongs to the last heartbeat before the request.
  expect(stand.hear(three, heard(own, 3)).of('propose')).toEqual([]);
  expect(stand.hear(three, heard(own, 4)).of('propose')).toHaveLength(1);
});

test('a leader that will be the only member proposes the change at once', () => {
  expect(isProposed(ask(lead(), { operation: 'remove 2 remove 3' }))).toBe(true);
});

test('removing a silent member needs no reply from that member', () => {
  expect(isProposed(ask(lead(), { operation: 'remove 3', answering: [two] }))).toBe(true);
});

test('if a needed member stays silent, the leader reports it and drops the change until the client resends it', () => {
  const led = lead();
  const { stand, own } = led;
  const operation = 'remove 1 remove 2';
  expect(heldBack(ask(led, { operation, answering: [two] }))).toEqual([]);
  for (let turn = 0; turn < 20; turn++) beat(stand, own, two);
  expect(heldBack(stand.expire('heartbeat').effects)).toEqual([
    { type: 'blocked', nodes: [three], change: `members ${operation}` },
  ]);
  beat(stand, own, two, three);
  expect(stand.of('propose')).toEqual([]);
  const effects = ask(led, { operation, answering: [three] });
  expect(heldBack(effects)).toEqual([{ type: 'blocked', nodes: [], change: `members ${operation}` }]);
  expect(isProposed(effects)).toBe(true);
});

test('a change that is blocked by a silent member does not delay the next change', () => {
  const led = lead();
  const { stand, own } = led;
  for (let turn = 0; turn < 5; turn++) beat(stand, own, two);
  expect(heldBack(ask(led, { operation: 'remove 2' }))).toMatchObject([{ nodes: [three] }]);
  expect(isProposed(ask(led, { operation: 'remove 3', sequence: 2, answering: [two] }))).toBe(true);
});

test('joining nodes that the new quorums need must reply, also right after an election', () => {
  const led = lead();
  const { stand, own } = led;
  for (const node of [four, five]) stand.hear(node, { type: 'join' });
  expect(isProposed(ask(led, { operation: 'add 4 add 5', answering: [two] }))).toBe(false);
  // A status with nonce 0 is an unrequested snapshot announcement. It may be old, so it does not prove the node is up.
  expect(stand.hear(four, heard(own, 0)).of('propose')).toEqual([]);
  // A reply from another disk of the node does not count either.
  expect(stand.hear(four, heard(own, 2), 'another'.padStart(16, 'd')).of('propose')).toEqual([]);
  expect(stand.hear(four, heard(own, 2)).of('propose')).toHaveLength(1);
});

test('a node’s replies do not count for another member that was added with the same disk id', () => {
  const operation = `add 4:${diskOf(two)} remove 1 remove 3`;
  expect(isProposed(ask(lead(), { operation, answering: [two, three] }))).toBe(false);
});

test('a joining node need not reply if the three existing members do', () => {
  const led = lead();
  led.stand.hear(four, { type: 'join' });
  expect(isProposed(ask(led, { operation: 'add 4', answering: [two, three] }))).toBe(true);
});

test('a change of the quorum sizes waits until enough members reply to form the new quorums', () => {
  expect(isProposed(ask(lead(), { operation: 'quorums 1+3', answering: [two] }))).toBe(false);
  expect(isProposed(ask(lead(), { operation: 'quorums 1+3', answering: [two, three] }))).toBe(true);
});

test('the leader waits for a member whose replies lag ten heartbeats behind', () => {
  const led = lead();
  const { stand, own } = led;
  const asked: number[] = [];
  const turn = (): boolean => {
    asked.push(stand.expire('heartbeat').sent('heartbeat')[0]?.message.nonce ?? 0);
    const nonce = asked.at(-10);
    return nonce !== undefined && isProposed(stand.hear(two, heard(own, nonce)).effects);
  };
  for (let turns = 0; turns < 20; turns++) expect(turn()).toBe(false);
  expect(isProposed(ask(led, { operation: 'remove 3' }))).toBe(false);
  const turns = Array.from({ length: 12 }, turn);
  expect(turns.indexOf(true)).toBe(9);
});

test('the leader waits for a member that misses 20 heartbeats, but drops the change after 21', () => {
  const led = lead();
  const { stand, own } = led;
  expect(isProposed(ask(led, { operation: 'remove 3' }))).toBe(false);
  for (let turn = 0; turn < 20; turn++) beat(stand, own);
  expect(stand.hear(two, heard(own, 2)).of('propose')).toHaveLength(1);
  const other = lead();
  ask(other, { operation: 'remove 3' });
  for (let turn = 0; turn < 21; turn++) beat(other.stand, other.own);
  expect(other.stand.hear(two, heard(other.own, 2)).of('propose')).toEqual([]);
});

test('with a window of one slot, a silent member blocks other commands for only a few heartbeats', () => {
  const led = lead({ window: 1 });
  const { stand, own } = led;
  expect(isProposed(ask(led, { operation: 'remove 3' }))).toBe(false);
  expect(stand.hear(client, invoke(put(2))).of('propose')).toEqual([]);
  for (let turn = 0; turn < 4; turn++) beat(stand, own);
  expect(stand.of('propose')).toEqual([]);
  const effects = stand.expire('heartbeat').effects;
  expect(heldBack(effects)).toMatchObject([{ nodes: [two] }]);
  expect(isProposed(effects)).toBe(true);
});

test('a member that replied, but went silent while the leader waited for another, must reply again', () => {
  const led = lead();
  const { stand, own } = led;
  const operation = 'remove 1 remove 2';
  stand.hear(four, { type: 'join' });
  expect(isProposed(ask(led, { operation: `${operation} add 4`, answering: [three] }))).toBe(false);
  for (let turn = 0; turn < 5; turn++) beat(stand, own, two);
  expect(stand.hear(four, heard(own, 2)).of('propose')).toEqual([]);
  expect(stand.hear(three, heard(own, 3)).of('propose')).toHaveLength(1);
});

test('a slot is not free for a change until its members have promised, so earlier replies do not count', () => {
  const led = lead({ window: 3 });
  const { stand, own } = led;
  stand.hear(four, { type: 'join' });
  stand.hear(client, invoke(put(1)));
  expect(isProposed(ask(led, { operation: 'add 4', sequence: 2, answering: [two, three] }))).toBe(true);
  stand.hear(client, invoke(put(3)));
  // The window is full, so this change waits. The next free slot belongs to the new configuration.
  expect(ask(led, { operation: 'remove 2', sequence: 4 })).toEqual([]);
  stand.vote(two, own, 0, 3);
  expect(stand.of('configured')).toHaveLength(1);
  for (let turn = 0; turn < 2; turn++) beat(stand, own, two, three, four);
  expect(stand.hear(three, promise(own, { from: slot(3) })).of('propose')).toEqual([]);
  beat(stand, own, three);
  expect(stand.of('propose')).toHaveLength(1);
});

test('the leader reserves a slot for a pending change, and counts replies only once a slot is free', () => {
  const led = lead({ window: 2 });
  const { stand } = led;
  ask(led, { operation: 'remove 3' });
  expect(stand.hear(client, invoke(put(2))).of('propose')).toHaveLength(1);
  expect(stand.hear(client, invoke(put(3))).of('propose')).toEqual([]);
  expect(stand.hear(two, heard(led.own, 2)).of('propose')).toMatchObject([{ decree: 1 }]);
  const full = lead({ window: 1 });
  full.stand.hear(client, invoke(put(1)));
  expect(ask(full, { operation: 'remove 3', sequence: 2 })).toEqual([]);
  beat(full.stand, full.own, two, three);
  expect(full.stand.vote(two, full.own, 0).of('propose')).toEqual([]);
  beat(full.stand, full.own, two);
  expect(full.stand.of('propose')).toMatchObject([{ decree: 1 }]);
});

test('a change waits until the previous change is applied, even if that one is decided after a missing slot', () => {
  const led = lead();
  const { stand, own } = led;
  stand.hear(client, invoke(put(1)));
  const next: Asked = { operation: 'remove 2', sequence: 3, answering: [two, three] };
  expect(isProposed(ask(led, { operation: 'quorums 2+2', sequence: 2, answering: [two] }))).toBe(true);
  expect(isProposed(ask(led, next))).toBe(false);
  stand.vote(two, own, 1);
  expect(stand.of('decide')).toHaveLength(1);
  expect(isProposed(ask(led, next))).toBe(false);
  stand.vote(two, own, 0);
  expect(stand.of('applied')).toHaveLength(2);
  expect(isProposed(ask(led, next))).toBe(true);
});

test('an invalid change is proposed at once, unless an earlier change in progress may make it valid', () => {
  expect(isProposed(ask(lead(), { operation: 'remove 4 remove 3' }))).toBe(true);
  const led = lead();
  const { stand, own } = led;
  expect(isProposed(ask(led, { operation: `add 4:${diskOf(four)}`, answering: [two, three] }))).toBe(true);
  const next: Asked = { operation: 'remove 4 remove 3', sequence: 2 };
  expect(isProposed(ask(led, next))).toBe(false);
  stand.vote(two, own, 0);
  expect(stand.of('applied')).toHaveLength(1);
  stand.hear(three, promise(own, { from: slot(1) }));
  expect(isProposed(ask(led, next))).toBe(false);
  expect(stand.hear(two, heard(own, 3)).of('propose')).toHaveLength(1);
});
