/**
 * A checkpoint must contain every decision that its replica claims to have, since other replicas may be
 * turned off on that claim. This must hold even if the snapshot interval differs between nodes, or changes at a
 * restart.
 */
import { expect, test } from 'vitest';
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import { formatCommand } from '../../../../src/paxos/encoding/command.js';
import { type Input, type LogTimer, type PersistRecord, diskWriteOf } from '../../../../src/paxos/effect.js';
import type { Message } from '../../../../src/paxos/message.js';
import { logNodeFunctions } from '../../../../src/protocols/log/core/replica.js';

const client = nodeId(9);
const answers: string[] = [];
const nodes = new Map<NodeId, Node>();
const inFlight: { from: NodeId; to: NodeId; message: Message; disk: string }[] = [];

class Node {
  disk: PersistRecord[] = [];
  core = logNodeFunctions.create(nodeId(0), settings(4), new Set());
  timers = new Map<string, LogTimer>();
  starts = 0;
  constructor(readonly self: NodeId) {}
  start(snapshotEvery: number): void {
    this.core = logNodeFunctions.create(this.self, settings(snapshotEvery), new Set());
    this.timers.clear();
    this.take({
      type: 'boot',
      incarnation: ++this.starts,
      canVote: true,
      session: 5,
      recovered: this.disk,
      disk: diskOf(this.self),
    });
  }
  take(input: Input): void {
    const effects = logNodeFunctions.step(this.core, input);
    const records = effects.flatMap((effect) => (effect.type === 'persist' ? [effect.record] : []));
    const { replacesAllRecords, records: its } = diskWriteOf(records);
    this.disk = replacesAllRecords ? [...its] : [...this.disk, ...its];
    for (const effect of effects) {
      if (effect.type === 'set-timer') this.timers.set(effect.timer.type, effect.timer as LogTimer);
      if (effect.type !== 'send') continue;
      for (const to of effect.to)
        inFlight.push({ from: this.self, to, message: effect.message, disk: diskOf(this.self) });
    }
  }
  expire(type: string): void {
    const timer = this.timers.get(type);
    if (timer !== undefined) this.take({ type: 'timer', timer });
    deliver();
  }
}
const settings = (snapshotEvery: number) => ({
  members: [nodeId(0)],
  joiners: [nodeId(1)],
  quorums: { phase1: 1, phase2: 1 },
  app: 'kv' as const,
  window: 2,
  batchMax: 1,
  snapshotEvery,
  skipSlot: null,
});
const diskOf = (node: NodeId): string => String(node).padStart(16, 'd');
function deliver(): void {
  for (let next = inFlight.shift(); next !== undefined; next = inFlight.shift()) {
    const { from, to, message, disk } = next;
    if (to === client) answers.push(JSON.stringify(message));
    else nodes.get(to)?.take({ type: 'message', from, message, disk });
  }
}
let sequence = 0;
function ask(to: Node, operation: string): void {
  const commands = formatCommand({ session: 77, sequence: ++sequence, acknowledgedUpTo: 0, operation });
  to.take({ type: 'message', from: client, message: { type: 'client-request', session: 77, commands } });
  deliver();
}

test('an answered write survives a restart with a shorter snapshot interval and the first member’s shutdown', () => {
  const [r0, r1] = [new Node(nodeId(0)), new Node(nodeId(1))];
  nodes.set(r0.self, r0).set(r1.self, r1);
  r0.start(1000);
  r1.start(1000);
  deliver();
  for (let turn = 0; turn < 3; turn++)
    for (const node of [r0, r1]) for (const type of ['join-resend', 'election-timeout', 'heartbeat']) node.expire(type);
  for (let key = 0; key < 6; key++) ask(r0, `put k${key} x`);
  r0.expire('heartbeat');
  r0.expire('heartbeat');
  expect(r1.core.replica.learner.appliedBelow).toBe(6);
  // With a snapshot interval of 5, r1 takes a snapshot at a lower slot than it has already reported to r0.
  r1.start(5);
  deliver();
  ask(r0, 'members add 1 remove 0');
  for (let turn = 0; turn < 6; turn++) r0.expire('heartbeat');
  expect(answers.at(-1)).toContain('members 1 from slot');
  // After this answer, users may switch r0 off.
  nodes.delete(r0.self);
  const { appliedBelow } = r1.core.replica.learner;
  r1.start(5);
  deliver();
  for (let turn = 0; turn < 50; turn++)
    for (const type of ['election-timeout', 'pre-vote-timeout', 'heartbeat', 'catch-up', 'scout-resend'])
      r1.expire(type);
  expect(r1.core.replica.learner.appliedBelow).toBeGreaterThanOrEqual(appliedBelow);
});
