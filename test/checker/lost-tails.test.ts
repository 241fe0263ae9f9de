/**
 * A killed process does not send its last reports. Their absence must not make a correct run look like a violation. The
 * tests cover logs (including requests forwarded by another replica), broadcasts and hosted programs.
 */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { hashNumbers, seededRandom } from '../../src/faults/random.js';
import { type NodeId, nodeId } from '../../src/paxos/ballot.js';
import type { Effect } from '../../src/paxos/effect.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runBroadcastSchedule } from '../../src/protocols/broadcast/lab/schedule.js';
import { runLogSchedule } from '../../src/protocols/log/lab/schedule/log-schedule.js';
import { smallPresetOf } from '../../src/protocols/log/lab/schedule/small-copy.js';
import { presetNamed } from '../sim/judged.js';
import { startCluster } from '../protocols/log/lab/log-cluster.js';
import { traceOf } from '../guests/check/exchanges.js';
import { testSeeds } from '../seeds.js';
import { interleave, loseTails } from './interleaving.js';
import { factsIn } from '../protocols/log/check/log-script.js';
import { verdictOf } from './verdict-of.js';

function ended(records: readonly TraceRecord[]): readonly TraceRecord[] {
  const sequence = records.filter(({ node }) => node === null).length;
  const atMs = records.at(-1)?.atMs ?? 0;
  return [...records, { kind: 'end', node: null, incarnation: 1, sequence, atMs, reason: 'over' }];
}

/** Cuts a random tail off the records of each exited node. Checks the rest, both in time order and reordered. */
function expectNoAlarm(records: readonly TraceRecord[], seed: number): void {
  for (let attempt = 0; attempt < 4; attempt++) {
    const random = seededRandom(hashNumbers(seed, attempt));
    const cut = loseTails(records, () => random.between(0, [3, 12, 50, records.length][random.between(0, 3)] ?? 0));
    const told = attempt % 2 === 0 ? cut : interleave(cut, (max) => random.between(0, max));
    for (const level of [told, factsIn(told)]) {
      const { violations } = verdictOf(ended(level));
      expect(violations, `seed ${seed}, attempt ${attempt}`).toEqual([]);
    }
  }
}

/** Returns the first seeds, and the `known` seeds that once caused a false violation. */
const seedsOf = (known: readonly number[]): readonly number[] => [...testSeeds(1), ...known];

describe('losing any number of last records of killed nodes causes no violation', () => {
  test.each([
    ['replicas', [27, 29, 39, 49, 98, 106]],
    ['bank', [14, 34, 39, 88]],
    ['reconfigure', [14, 19]],
    ['join', [24, 46]],
  ])('in random schedules of %s', async (name, known) => {
    const preset = smallPresetOf(await presetNamed(name));
    for (const seed of seedsOf(known)) {
      const records: TraceRecord[] = [];
      runLogSchedule({
        preset,
        seed,
        createMachine,
        onRecord: (record) => records.push(record),
      });
      expectNoAlarm(records, seed);
    }
  });

  test('in random schedules of an atomic broadcast', async () => {
    const preset = await presetNamed('multicast');
    for (const seed of seedsOf([27, 36, 60])) {
      const records: TraceRecord[] = [];
      runBroadcastSchedule({
        ...{ preset, seed, createMachine },
        onRecord: (record) => records.push(record),
      });
      expectNoAlarm(records, seed);
    }
  });
});

/** Ends the run at record `at`. Each process exits gracefully, but its last records are lost. */
function interrupted(records: readonly TraceRecord[], at: number, lostOf: () => number): readonly TraceRecord[] {
  const told = records.slice(0, at);
  const living = new Map<NodeId, number>();
  for (const record of told) {
    if (record.kind !== 'process') continue;
    if (record.event.type === 'spawned') living.set(record.subject, record.subjectIncarnation);
    if (record.event.type === 'exited') living.delete(record.subject);
  }
  const sequence = told.filter(({ node }) => node === null).length;
  const exits = [...living].map(
    ([subject, subjectIncarnation], index): TraceRecord => ({
      ...{ kind: 'process', node: null, incarnation: 1, sequence: sequence + index, atMs: told.at(-1)?.atMs ?? 0 },
      ...{ subject, subjectIncarnation },
      event: { type: 'exited', code: 0, signal: null, expected: true, crashPoint: null, stderrTail: '' },
    }),
  );
  const lastLives = new Set([...living].map(([node, incarnation]) => `${node} ${incarnation}`));
  return loseTails([...told, ...exits], (node, incarnation) =>
    lastLives.has(`${node} ${incarnation}`) ? lostOf() : 0,
  );
}

test('an interrupted run has no violation, although the last records of its processes are lost', async () => {
  const preset = smallPresetOf(await presetNamed('stress'));
  for (const seed of seedsOf([13])) {
    const records: TraceRecord[] = [];
    runLogSchedule({
      preset,
      seed,
      createMachine,
      onRecord: (record) => records.push(record),
    });
    const random = seededRandom(seed);
    for (let attempt = 0; attempt < 6; attempt++) {
      const cut = interrupted(records, random.between(20, records.length), () => random.between(0, 30));
      for (const level of [cut, factsIn(cut)]) {
        const { violations } = verdictOf(ended(level));
        expect(violations, `seed ${seed}, attempt ${attempt}`).toEqual([]);
      }
    }
  }
});

test('the answer of a killed leader may reach its client through another replica', () => {
  const [leader, client] = [nodeId(1), nodeId(10)];
  const cut = (from: typeof leader, to: typeof leader) =>
    ({ atMs: 300, action: { type: 'cut', from, to, isCut: true } }) as const;
  const kill = { atMs: 3_000, action: { type: 'kill', node: leader } } as const;
  const lane = Array.from({ length: 400 }, (_, index) => (index % 2 === 0 ? `put a ${index}` : 'get a'));
  const { world, records } = startCluster({
    lanes: [[lane]],
    events: [cut(client, leader), cut(leader, client), kill],
  });
  world.runUntil(() => false, { atMs: 5_000, events: 1_000_000 });
  const lastServed = records.findLast(
    (record) => record.node === leader && record.kind === 'step' && record.effects.some(isServedRead),
  );
  expect(lastServed?.atMs).toBeGreaterThan(2_900);
  for (let lost = 0; lost < 60; lost++) {
    const { violations } = verdictOf(ended(loseTails(records, () => lost)));
    expect(violations, `${lost} reports lost`).toEqual([]);
  }
});

const isServedRead = ({ type }: Effect): boolean => type === 'read-served';

test("lost records of a hosted program do not affect the verdict, which uses only the clients' records", () => {
  const write = (value: number) => [{ type: 'write', key: 1, value }, { type: 'write_ok' }] as const;
  const read = (value: number) =>
    [
      { type: 'read', key: 1 },
      { type: 'read_ok', value },
    ] as const;
  const exited = { type: 'exited', code: null, signal: 'SIGKILL', expected: true, crashPoint: null, stderrTail: '' };
  const exchanges = [write(1), read(1), write(2), read(2), read(2), write(3), read(3)];
  const told = traceOf('lin-kv', exchanges, [[0, exited]]);
  // Program n1 reports each answer that it gives to client c1.
  let sequence = 0;
  const records = told.flatMap((record): readonly TraceRecord[] => {
    if (record.kind !== 'step' || record.node !== 2) return [record];
    const own = { ...record, node: nodeId(0), sequence: sequence++, input: { type: 'act' }, effects: [], cause: null };
    return [own as TraceRecord, record];
  });
  for (let lost = 0; lost <= sequence; lost++) {
    const cut = loseTails(records, () => lost);
    expect(cut).toHaveLength(records.length - lost);
    expect(verdictOf(cut)).toMatchObject({ state: 'holds', violations: [], unknown: [] });
  }
});
