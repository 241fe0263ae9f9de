/** How a replica takes and installs snapshots, persists checkpoints, and compacts its log. */
import { expect, test } from 'vitest';
import { type Ballot, decreeNumber, nodeId, type Slot } from '../../../../src/paxos/ballot.js';
import type { Effect, LogRecord } from '../../../../src/paxos/effect.js';
import { digestOfText, emptyHistoryHash, extendHistoryHash } from '../../../../src/paxos/encoding/digest.js';
import { execute } from '../../../../src/protocols/log/core/state-machine.js';
import {
  handleDurableSnapshot,
  handleSnapshotPart,
  handleSnapshotRequest,
  takeSnapshotIfDue,
} from '../../../../src/protocols/log/core/snapshots/snapshots.js';
import { createMembership } from '../../../../src/protocols/log/core/membership/membership.js';
import { createReplica, type Replica } from '../../../../src/protocols/log/core/state.js';
import type { LogSettings } from '../../../../src/paxos/settings/log-settings.js';
import { noBugs } from '../../../../src/paxos/bugs.js';
import { recoverReplica } from '../../../../src/protocols/log/core/recovery.js';

const slot = (number: number): Slot => decreeNumber(number);
const ballot = (round: number): Ballot => ({ round, node: nodeId(1) });
const disk = (node: number): string => `${node}`.padStart(16, '0');
const settings: LogSettings = {
  members: [1, 2, 3].map(nodeId),
  joiners: [],
  quorums: { phase1: 2, phase2: 2 },
  app: 'kv',
  window: 8,
  batchMax: 4,
  snapshotEvery: 10,
  skipSlot: null,
};

function replicaOf(node: number): Replica {
  const replica = createReplica(nodeId(node), settings, noBugs);
  const members = settings.members.map((id) => ({ node: id, seat: id, disk: disk(id) }));
  const first = { number: 0, from: slot(0), members, quorums: settings.quorums };
  replica.ownDiskId = disk(node);
  replica.membership = createMembership(settings.window, [first]);
  return replica;
}

/** Accepts and applies the slots below `end`, and takes snapshots when due. Returns the effects of the last slot. */
function executeTo(replica: Replica, end: number): Effect[] {
  const { acceptor, learner } = replica;
  let effects: Effect[] = [];
  acceptor.promised = ballot(1);
  while (learner.appliedBelow < end) {
    effects = [];
    const at = learner.appliedBelow;
    const value = `v${at}`;
    acceptor.accepted.set(at, { ballot: ballot(1), value });
    learner.decided.set(at, { ballot: ballot(1), value });
    execute(
      learner.executor,
      { session: 1, sequence: at + 1, acknowledgedUpTo: at, operation: `put k ${at}` },
      () => '',
    );
    learner.historyHash = extendHistoryHash(learner.historyHash, digestOfText(value));
    learner.appliedBelow = slot(at + 1);
    acceptor.endSlot = learner.appliedBelow;
    takeSnapshotIfDue(replica, effects);
  }
  return effects;
}

const checkpointIn = (effects: readonly Effect[]): readonly LogRecord[] => {
  for (const effect of effects) {
    if (effect.type === 'persist' && effect.record.type === 'checkpoint') return effect.record.records;
  }
  throw new Error('no checkpoint was written');
};

const told = (effects: readonly Effect[]): readonly string[] =>
  effects.map((effect) => (effect.type === 'send' ? `send ${effect.message.type}` : effect.type));

test('a replica persists a snapshot with its round, promise and accepted values, and then reports it', () => {
  const replica = replicaOf(1);
  replica.highestRound = 3;
  expect(executeTo(replica, 9)).toEqual([]);
  const effects = executeTo(replica, 10);
  expect(told(effects)).toEqual(['snapshot', 'persist', 'send replica-status']);
  expect(checkpointIn(effects)).toMatchObject([
    { type: 'log-snapshot', slot: 10 },
    { type: 'log-round', round: 3 },
    { type: 'log-promised', ballot: ballot(1) },
    { type: 'log-accepted', ballot: ballot(1), first: 0, values: Array.from({ length: 10 }, (_, at) => `v${at}`) },
  ]);
});

test('a checkpoint keeps decisions received from others, because the accepted value may not be the chosen one', () => {
  const replica = replicaOf(1);
  executeTo(replica, 9);
  replica.acceptor.accepted.set(slot(12), { ballot: ballot(1), value: 'lost' });
  // The decided slots include slot 10, the first slot after the snapshot.
  for (const at of [10, 11, 12]) {
    replica.learner.decided.set(slot(at), { ballot: ballot(2), value: `won ${at}` });
    replica.learner.persistedDecisionSlots.add(slot(at));
  }
  expect(checkpointIn(executeTo(replica, 10)).slice(-3)).toMatchObject([
    { type: 'log-accepted', first: 0 },
    { type: 'log-accepted', first: 12, values: ['lost'] },
    { type: 'log-decided', first: 10, proposals: [{ value: 'won 10' }, { value: 'won 11' }, { value: 'won 12' }] },
  ]);
});

test('a replica compacts only slots that enough members have stored, and only below its previous snapshot', () => {
  const replica = replicaOf(1);
  executeTo(replica, 30);
  expect(replica.acceptor.compactedBelow).toBe(0);
  const effects: Effect[] = [];
  handleDurableSnapshot(replica, nodeId(2), disk(2), slot(10), effects);
  expect(effects).toEqual([{ type: 'compacted', decree: 10 }]);
  handleDurableSnapshot(replica, nodeId(2), disk(2), slot(30), effects);
  handleDurableSnapshot(replica, nodeId(3), disk(3), slot(30), effects);
  expect(effects.slice(1)).toEqual([{ type: 'compacted', decree: 20 }]);
  expect([...replica.acceptor.accepted.keys()]).toEqual(Array.from({ length: 10 }, (_, index) => 20 + index));
  expect(replica.learner.decided.has(slot(19))).toBe(false);
  expect(replica.learner.firstRetainedSlot).toBe(20);
});

/** Requests the source's snapshot and delivers it to the target. Returns the target's effects. */
function transfer(source: Replica, target: Replica): Effect[] {
  const effects: Effect[] = [];
  const questions: Effect[] = [];
  handleSnapshotRequest(
    source,
    target.self,
    { type: 'snapshot-request', slot: slot(0), digest: null, part: 0 },
    questions,
  );
  for (const effect of questions) {
    if (effect.type === 'send' && effect.message.type === 'snapshot') {
      expect(handleSnapshotPart(target, source.self, effect.message, effects)).toBe(true);
    }
  }
  return effects;
}

test('installing a snapshot touches neither the promise nor anything that was accepted', () => {
  const source = replicaOf(1);
  executeTo(source, 10);
  const target = replicaOf(2);
  target.acceptor.promised = ballot(7);
  for (const at of [2, 10, 12]) target.acceptor.accepted.set(slot(at), { ballot: ballot(6), value: `mine ${at}` });
  const before = new Map(target.acceptor.accepted);
  const effects = transfer(source, target);
  expect(target.acceptor.promised).toEqual(ballot(7));
  expect(target.acceptor.accepted).toEqual(before);
  expect(target.learner).toMatchObject({ appliedBelow: 10, historyHash: source.learner.historyHash, durableBelow: 10 });
  expect(told(effects)).toEqual(['snapshot', 'persist', 'send replica-status']);
  expect(checkpointIn(effects)).toMatchObject([
    { type: 'log-snapshot', slot: 10 },
    { type: 'log-promised', ballot: ballot(7) },
    { type: 'log-accepted', first: 2, values: ['mine 2'] },
    { type: 'log-accepted', first: 10, values: ['mine 10'] },
    { type: 'log-accepted', first: 12, values: ['mine 12'] },
  ]);
});

test('a snapshot of another app is refused, and nothing changes', () => {
  const source = replicaOf(1);
  executeTo(source, 10);
  const target = { ...createReplica(nodeId(2), { ...settings, app: 'bank' }, noBugs), membership: source.membership };
  const effects: Effect[] = [];
  const questions: Effect[] = [];
  handleSnapshotRequest(
    source,
    target.self,
    { type: 'snapshot-request', slot: slot(0), digest: null, part: 0 },
    questions,
  );
  const [question] = questions;
  if (question?.type !== 'send' || question.message.type !== 'snapshot') throw new Error('no snapshot');
  expect(handleSnapshotPart(target, source.self, question.message, effects)).toBe(false);
  expect(effects).toMatchObject([{ type: 'ignored', from: 1 }]);
  expect(target.learner.appliedBelow).toBe(0);
});

test('a restart restores compactedBelow; older disks use the lowest accepted slot or the snapshot’s slot', () => {
  const source = replicaOf(1);
  executeTo(source, 19);
  handleDurableSnapshot(source, nodeId(2), disk(2), slot(10), []);
  const records = checkpointIn(executeTo(source, 20));
  const restart = (recovered: readonly LogRecord[]): Replica => {
    const again = createReplica(nodeId(1), settings, noBugs);
    recoverReplica(again, recovered, []);
    expect(again.learner).toMatchObject({
      appliedBelow: 20,
      durableBelow: 20,
      historyHash: source.learner.historyHash,
    });
    expect(again.membership).toEqual(source.membership);
    return again;
  };
  const ofOlder = records.map((record) => {
    if (record.type !== 'log-snapshot') return record;
    const { compactedBelow, ...older } = record;
    expect(compactedBelow).toBe(10);
    return older;
  });
  const withoutVotes = (all: readonly LogRecord[]) => all.filter(({ type }) => type !== 'log-accepted');
  expect(source.learner.historyHash).not.toBe(emptyHistoryHash);
  const marks = [records, ofOlder, withoutVotes(records), withoutVotes(ofOlder)].map(
    (all) => restart(all).acceptor.compactedBelow,
  );
  expect(marks).toEqual([10, 10, 10, 20]);
});

test('a joining node ignores snapshots until it has received a join-reply', () => {
  const source = replicaOf(1);
  executeTo(source, 10);
  const questions: Effect[] = [];
  handleSnapshotRequest(
    source,
    nodeId(4),
    { type: 'snapshot-request', slot: slot(0), digest: null, part: 0 },
    questions,
  );
  const [question] = questions;
  if (question?.type !== 'send' || question.message.type !== 'snapshot') throw new Error('no snapshot');
  const newcomer = createReplica(nodeId(4), settings, noBugs);
  const effects: Effect[] = [];
  expect(handleSnapshotPart(newcomer, source.self, question.message, effects)).toBe(false);
  expect({ effects, fetch: newcomer.snapshots.snapshotFetch }).toEqual({ effects: [], fetch: null });
});
