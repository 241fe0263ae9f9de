/** Faults that a user sets in a simulation. The checker judges the run as any other. */
import { describe, expect, test } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import type { Verdict } from '../../src/checker/verdict/verdict.js';
import { type FaultRule, noFault } from '../../src/faults/settings.js';
import { type NodeId, nodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { DeliveryFaultRecord, TraceRecord } from '../../src/schema/trace.js';
import { createWorld, loopbackPace, type World } from '../../src/sim/world/world.js';
import { createMessagesView } from '../../src/views/trace/messages.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { testSeeds } from '../seeds.js';
import { presetNamed } from './judged.js';

/** The nodes of run3 are p0, a1 to a3, l4, and c5 to c8. */
const run3 = await presetNamed('run3');
const at = nodeId;
const waiting = [...run3.configuration.learners, ...run3.configuration.clients];

function start(seed = 1) {
  const records: TraceRecord[] = [];
  const world = createWorld({
    preset: run3,
    seed,
    onRecord: (record) => records.push(record),
    createMachine,
    pace: loopbackPace,
  });
  const knows = (node: NodeId): boolean =>
    records.some(
      (record) =>
        record.kind === 'step' && record.node === node && record.effects.some(({ type }) => type === 'decide'),
    );
  return { world, records, isDecided: () => waiting.every(knows) };
}

const anyTime = { atMs: 100_000, events: 100_000 };
const rage = (world: World, forMs: number): void =>
  void world.runUntil(() => false, { atMs: world.nowMs() + forMs, events: 100_000 });

function verdictOf(records: readonly TraceRecord[]): Verdict {
  const judge = createJudge();
  for (const record of records) judge.fold(record);
  return judge.verdict();
}

const fatesAt = (
  records: readonly TraceRecord[],
  node: number,
  fate: DeliveryFaultRecord['fate'],
): readonly DeliveryFaultRecord[] =>
  records.filter(
    (record): record is DeliveryFaultRecord => record.kind === 'fate' && record.node === node && record.fate === fate,
  );

describe('a partition', () => {
  test('blocks the decision while no side has a proposer and a quorum, until it is healed', () => {
    const { world, records, isDecided } = start();
    world.act({
      type: 'partition',
      groups: [
        [at(0), at(1), at(4)],
        [at(2), at(3)],
      ],
    });
    rage(world, 5000);
    expect(isDecided()).toBe(false);
    expect(fatesAt(records, 2, 'lost').some(({ message }) => message.from === 1 || message.from === 0)).toBe(true);
    world.act({ type: 'partition', groups: [] });
    expect(world.runUntil(isDecided, anyTime)).toBe(true);
    expect(verdictOf(records).state).toBe('holds');
  });

  test('and a cut block only the links that they name', () => {
    const { world, records } = start();
    world.act({ type: 'cut', from: at(0), to: at(1), isCut: true });
    world.act({ type: 'partition', groups: [[at(0)], [at(2)]] });
    rage(world, 3000);
    const receipts = records.filter((record) => record.kind === 'step' && record.cause?.from === 0 && record.atMs > 10);
    expect(new Set(receipts.map(({ node }) => node)).has(at(1))).toBe(false);
    expect(new Set(receipts.map(({ node }) => node)).has(at(2))).toBe(false);
    expect(receipts.length).toBeGreaterThan(0);
    world.act({ type: 'cut', from: at(0), to: at(1), isCut: false });
    expect(records.findLast(({ kind }) => kind === 'faults')).toMatchObject({ settings: { rules: [] } });
  });
});

describe('held messages', () => {
  const holdPrepares: FaultRule = { ...noFault, types: ['prepare'], isHeld: true };

  test('wait until release() delivers, drops or duplicates them', () => {
    const { world, records, isDecided } = start();
    world.setFaults([holdPrepares], []);
    const view = createMessagesView(10_000);
    let folded = 0;
    const held = () => {
      for (; folded < records.length; folded++) view.fold(records[folded] as TraceRecord);
      return view.heldCopies;
    };
    expect(world.runUntil(() => held().length >= 3, anyTime)).toBe(true);
    const [one, two, three] = held();
    if (one === undefined || two === undefined || three === undefined) throw new Error('nothing is held');
    expect([one, two, three].map(({ message }) => message?.type)).toEqual(['prepare', 'prepare', 'prepare']);
    const before = held().length;
    expect(world.release(one.node, one.key, 'duplicate')).toBe(true);
    expect(held().length).toBe(before + 1);
    expect(world.release(one.node, one.key, 'deliver')).toBe(true);
    expect(world.release(one.node, one.key, 'drop')).toBe(true);
    expect(world.release(one.node, one.key, 'deliver')).toBe(false);
    // A delivery is recorded only after the receiver has synced its write.
    expect(world.runUntil(() => held().length === before - 1, anyTime)).toBe(true);
    expect(world.release(two.node, two.key, 'deliver')).toBe(true);
    expect(world.runUntil(isDecided, anyTime)).toBe(true);
    expect(verdictOf(records)).toMatchObject({ state: 'holds', stuck: null });
  });

  test('stay held after the hold rule is removed, and are lost when the receiver restarts', () => {
    const { world, records } = start();
    world.setFaults([{ ...holdPrepares, to: at(1) }], []);
    world.runUntil(() => fatesAt(records, 1, 'held').length > 0, anyTime);
    const [first] = fatesAt(records, 1, 'held');
    if (first === undefined) throw new Error('nothing is held');
    world.setFaults([], []);
    rage(world, 500);
    expect(world.release(at(1), first.message, 'duplicate')).toBe(true);
    world.act({ type: 'restart', node: at(1), wipe: false });
    expect(world.release(at(1), first.message, 'deliver')).toBe(false);
  });
});

describe('a lying disk, which confirms writes that a crash loses', () => {
  test('violates nothing without a crash, in any of twenty runs', () => {
    for (const seed of testSeeds(20)) {
      const { world, records, isDecided } = start(seed);
      for (const node of [1, 2, 3]) world.act({ type: 'disk-lies', node: at(node), lies: true });
      expect(world.runUntil(isDecided, anyTime)).toBe(true);
      expect({ seed, state: verdictOf(records).state }).toEqual({ seed, state: 'holds' });
    }
  });

  test('breaks a promise at a restart, unless it was made honest before', () => {
    for (const isHonestAgain of [false, true]) {
      const { world, records, isDecided } = start();
      world.act({ type: 'disk-lies', node: at(1), lies: true });
      world.runUntil(isDecided, anyTime);
      if (isHonestAgain) world.act({ type: 'disk-lies', node: at(1), lies: false });
      world.act({ type: 'restart', node: at(1), wipe: false });
      const verdict = verdictOf(records);
      expect(verdict.state).toBe(isHonestAgain ? 'holds' : 'violated');
      expect(verdict.violations.some(({ property }) => property === 'promise-monotone')).toBe(!isHonestAgain);
    }
  });

  test('is shown in the node table, even after a restart', () => {
    const { world, records } = start();
    const view = createClusterView();
    world.act({ type: 'disk-lies', node: at(1), lies: true });
    world.act({ type: 'plan-crash', node: at(2), crash: { point: 'torn-persist', on: 'accept', nth: 9 } });
    world.act({ type: 'restart', node: at(1), wipe: true });
    for (const record of records) view.fold(record);
    expect(view.nodes.get(at(1))).toMatchObject({ nodeFaults: { 'disk-lies': { lies: true } } });
    expect(view.nodes.get(at(2))).toMatchObject({
      nodeFaults: { 'plan-crash': { crash: { point: 'torn-persist', nth: 9 } } },
    });
  });
});

test('a torn write is discarded at the restart, and the run still decides safely', () => {
  const { world, records, isDecided } = start();
  world.act({ type: 'plan-crash', node: at(2), crash: { point: 'torn-persist', on: 'prepare', nth: 1 } });
  const isGone = (): boolean =>
    records.some(({ kind, ...record }) => kind === 'process' && 'event' in record && record.event.type === 'exited');
  expect(world.runUntil(isGone, anyTime)).toBe(true);
  world.act({ type: 'restart', node: at(2), wipe: false });
  const boot = records.findLast((record) => record.kind === 'step' && record.input.type === 'boot');
  expect(boot).toMatchObject({ node: 2, incarnation: 2, input: { canVote: true, recovered: [] } });
  expect(world.runUntil(isDecided, anyTime)).toBe(true);
  expect(verdictOf(records).state).toBe('holds');
});
