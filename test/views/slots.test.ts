/** The slots of a replicated log, computed from the records of all nodes. */
import { describe, expect, test } from 'vitest';
import { formatBallot } from '../../src/paxos/ballot.js';
import { digestOfText } from '../../src/paxos/encoding/digest.js';
import type { ProtocolEventsRecord, TraceRecord } from '../../src/schema/trace.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { createSlotsView, type SlotsView, currentProposal } from '../../src/views/trace/slots.js';
import { b } from '../checker/trace-script.js';
import { batch, c4, LogScript, r0, r1, r2, slotOf } from './log-script.js';

function slotsOf(records: readonly TraceRecord[], slotsMax = 100): SlotsView {
  const view = createSlotsView(slotsMax);
  for (const record of records) view.fold(record);
  return view;
}

const facts = (node: ProtocolEventsRecord['node'], list: ProtocolEventsRecord['facts']): ProtocolEventsRecord => ({
  kind: 'facts',
  node,
  incarnation: 1,
  sequence: 0,
  atMs: 5,
  facts: list,
});

/** Returns the slot, its ballot, its value, the voters, whether it is decided, and the nodes that applied it. */
function rowOf(view: SlotsView, slot: number): unknown[] {
  const known = view.slotAt(slot);
  if (known === null) return [slot, 'hole'];
  const standing = currentProposal(known);
  const ballot = standing === null ? null : formatBallot(standing.ballot);
  return [
    slot,
    ballot,
    standing?.value,
    standing?.voters.map(({ node }) => node),
    known.decision !== null,
    known.appliedBy,
  ];
}

describe('slots', () => {
  test('begin at the snapshot after a late attach, and earlier slots are not holes', () => {
    const snapshot = { type: 'snapshot', decree: slotOf(36), digest: 1, history: 2, installed: true } as const;
    const script = new LogScript();
    script.records.length = 0;
    script.acts(r0, snapshot);
    script.acts(r1, { ...snapshot, decree: slotOf(34) });
    script.votes(r0, '1.0', 37, batch(1, 'put x 1'));
    const view = slotsOf(script.records);
    expect([view.firstSlot, view.lastSlot, view.droppedSlots]).toEqual([35, 37, 0]);
    expect(view.slotAt(35)?.nodesWithSnapshot).toEqual([r0]);
    expect(view.slotAt(36)).toBeNull();
  });

  test('show adopted values, the filled hole, and the nodes that accepted and applied each', () => {
    const view = slotsOf(LogScript.whole().records);
    expect([view.firstSlot, view.lastSlot, view.droppedSlots]).toEqual([0, 5, 0]);
    expect([0, 1, 2, 3, 4].map((slot) => rowOf(view, slot))).toEqual([
      [0, '1.0', batch(1, 'put x 1'), [r0, r2], true, [r0, r1, r2]],
      [1, '1.0', batch(2, 'put y 2', 'get x', 'append y 3', 'delete x'), [r0, r1, r2], true, [r0, r2]],
      [2, '2.1', batch(6, 'cas y 23 4'), [r1, r2], true, [r1, r2]],
      [3, '2.1', '', [r1, r2], true, [r1, r2]],
      [4, '2.1', batch(7, 'put z 9'), [r1, r2], true, [r1, r2]],
    ]);
    const [, taken] = view.slotAt(2)?.proposals ?? [];
    expect(taken?.adoptedFrom).toEqual(b('1.0'));
    expect(view.slotAt(5)?.nodesWithSnapshot).toEqual([r1]);
    expect(view.slotAt(13)?.configuration?.number).toBe(1);
    expect(view.clientOf(77)).toBe(c4);
  });

  test('a slot that was left out is a hole until somebody fills it', () => {
    const script = new LogScript();
    script.leads('1.0', 0);
    for (const slot of [0, 2]) script.votes(r2, '1.0', slot, 'x');
    const view = slotsOf(script.records);
    expect(view.lastSlot).toBe(2);
    expect(rowOf(view, 1)).toEqual([1, 'hole']);
  });

  test('a vote of a lower ballot does not count for a higher one', () => {
    const script = new LogScript();
    script.votes(r0, '1.0', 0, 'x');
    script.votes(r1, '2.1', 0, 'x');
    expect(rowOf(slotsOf(script.records), 0)).toEqual([0, '2.1', 'x', [r1], false, []]);
  });

  test('have only digests, and no values, at trace level decisions', () => {
    const digest = digestOfText('x');
    const view = slotsOf([
      facts(r0, [{ type: 'proposed', ballot: b('1.0'), first: slotOf(0), digests: [digest, 7] }]),
      facts(r1, [{ type: 'accepted', ballot: b('1.0'), first: slotOf(0), digests: [digest, 7] }]),
      facts(r1, [{ type: 'applied', slot: slotOf(0), digest, history: 1 }]),
    ]);
    expect([0, 1].map((slot) => rowOf(view, slot))).toEqual([
      [0, '1.0', null, [r1], true, [r1]],
      [1, '1.0', null, [r1], false, []],
    ]);
  });

  test('are bounded, and dropped slots are counted', () => {
    const script = new LogScript();
    for (let slot = 0; slot < 300; slot++) script.votes(r0, '1.0', slot, 'x');
    const view = slotsOf(script.records, 100);
    expect(view.lastSlot).toBe(299);
    expect(view.droppedSlots + 299 - view.firstSlot + 1).toBe(300);
    expect(299 - view.firstSlot + 1).toBeLessThanOrEqual(125);
    expect(view.slotAt(view.firstSlot)).not.toBeNull();
    expect(view.slotAt(view.firstSlot - 1)).toBeNull();
  });

  test('are dropped when a much higher slot appears', () => {
    const script = new LogScript();
    script.votes(r0, '1.0', 0, 'x');
    script.votes(r0, '1.0', 1_000_000, 'x');
    const view = slotsOf(script.records, 100);
    expect([view.firstSlot, view.lastSlot, view.droppedSlots]).toEqual([999_901, 1_000_000, 1]);
  });
});

describe('the node table', () => {
  const tableOf = (records: readonly TraceRecord[]) => {
    const view = createClusterView();
    for (const record of records) view.fold(record);
    return view;
  };

  test('shows the leader, the progress of each replica, and the results of clients', () => {
    const view = tableOf(LogScript.whole().records);
    expect(view.leader).toBe(r1);
    expect(view.logView?.lastDecidedSlot).toBe(5);
    const replicas = [r0, r1, r2].map((node) => view.nodes.get(node));
    expect(replicas.map((node) => node?.replica?.lastAppliedSlot)).toEqual([1, 5, 5]);
    expect(replicas.map((node) => node?.isLeader)).toEqual([false, true, false]);
    expect(view.nodes.get(r1)?.replica?.snapshotSlot).toBe(6);
    expect(view.nodes.get(c4)?.client).toMatchObject({ lastResult: 'ok' });
    expect(view.requests.countsOf(c4)).toMatchObject({ asked: 1, answered: 1 });
  });

  test('keeps the history of the highest applied slot, if the record of a lower one arrives late', () => {
    const script = new LogScript();
    for (const slot of [3, 1])
      script.acts(r1, { type: 'applied', decree: slotOf(slot), digest: 0, history: 70 + slot });
    expect(tableOf(script.records).nodes.get(r1)?.replica).toMatchObject({ lastAppliedSlot: 3, historyDigest: 73 });
  });

  test('shows no leader once the leader has exited or promised a higher ballot', () => {
    const script = new LogScript();
    script.leads('1.0', 0);
    expect(tableOf(script.records).leader).toBe(r0);
    const dead = new LogScript();
    dead.leads('1.0', 0);
    dead.exits(r0);
    expect(tableOf(dead.records).leader).toBeNull();
    script.acts(r0, { type: 'persist', record: { type: 'log-promised', ballot: b('2.1') } });
    expect(tableOf(script.records).leader).toBeNull();
  });

  test('a deposed leader that does not know it yet is not the leader', () => {
    const script = new LogScript();
    script.leads('1.0', 0);
    script.leads('2.1', 0);
    const view = tableOf(script.records);
    expect(view.leader).toBe(r1);
    expect(view.nodes.get(r0)?.replica?.state).toBe('leading');
  });
});
