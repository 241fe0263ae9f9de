/** Invariants see every node and its disk, and may assert. */
import assert from 'node:assert';
import { expect, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import type { Fault, Protocol, ProtocolEffect, SeenNode } from '../../../src/library/paxos-tui.js';
import { testSeeds } from '../../seeds.js';

type Keeper = { has: boolean; isAcked: boolean; start(): [] };

/** n0 sends a value. n1 acknowledges it, with or without saving it. */
const keeping = (saves: boolean): Protocol<Keeper, 'value'> => ({
  paxosTuiFormat: 2,
  nodes: 2,
  create: (id, _nodes, disk) => ({
    has: disk === 'value',
    isAcked: false,
    start: () => (id === 0 ? [{ send: 'value', to: 1 }] : []) as [],
    message() {
      this[id === 0 ? 'isAcked' : 'has'] = true;
      return id === 0 ? [] : [...(saves ? [{ save: 'value' }] : []), { send: 'ack', to: 0 }];
    },
  }),
  invariants: { 'an acknowledged value is on a disk': (_, [n0, n1]) => !n0?.node.isAcked || n1?.disk === 'value' },
  goal: () => true,
});

test('an invariant about disks holds while a node is dead, and fails if nothing is saved', () => {
  const faults = [
    { at: '100ms', kill: 'n1' },
    { at: '200ms', restart: 'n0' },
  ];
  expect(simulate({ protocol: keeping(true), faults }).verdict.holds).toBe(true);
  expect(simulate({ protocol: keeping(true), seeds: 20 }).verdict.holds).toBe(true);
  expect(simulate({ protocol: keeping(false), faults }).verdict.violations).toMatchObject([{ property: 'invariants' }]);
});

test('each node is at its id from the first step on, with its status and its last memory', () => {
  const seen = new Set<string>();
  const look = (_: unknown, all: readonly SeenNode<Keeper, 'value'>[]): boolean =>
    seen.add(`${all.map(({ id }) => id)} ${all[1]?.status} ${all[1]?.node.has} ${all[1]?.disk}`).size > 0;
  const faults = [
    { at: '100ms', pause: 'n1' },
    { at: '200ms', restart: 'n0' },
    { at: '300ms', kill: 'n1' },
    { at: '400ms', restart: 'n0' },
  ];
  simulate({ protocol: { ...keeping(true), invariants: { look } }, faults });
  expect([...seen]).toEqual([
    '0,1 down false undefined',
    '0,1 running false undefined',
    '0,1 running true value',
    '0,1 paused true value',
    '0,1 down true value',
  ]);
});

test('the types let a program call an invariant with the running nodes alone', () => {
  expect(keeping(true).goal?.([])).toBe(true);
});

type Leader = { isLeader: boolean; start(): ProtocolEffect[] };

const asserting = (check: (leaders: number) => void): Protocol<Leader> => ({
  nodes: 2,
  create: () => ({
    isLeader: false,
    start: () => [{ timer: 'lead', afterMs: 10 }],
    timer() {
      this.isLeader = true;
      return [{ timer: 'lead', afterMs: 10 }];
    },
  }),
  invariants: {
    'one leader'(nodes) {
      check(nodes.filter(({ isLeader }) => isLeader).length);
      return true;
    },
  },
});

test.each<[string, (leaders: number) => void, RegExp]>([
  ['assert', (leaders) => assert.ok(leaders < 2, 'zwei Führer'), /zwei Führer \(at invariants\.test\.ts:\d+\)$/],
  ['expect', (leaders) => expect(leaders).toBeLessThan(2), /expected 2 to be less than 2/],
])('a failed %s is a violation, whose evidence has its message', (_name, check, message) => {
  const [violation] = simulate({ protocol: asserting(check), seeds: 3 }).verdict.violations;
  expect(violation).toMatchObject({ property: 'invariants', text: 'one leader' });
  expect(violation?.evidence[1]?.text).toMatch(message);
});

test('another error leaves the verdict unknown', () => {
  expect(simulate({ protocol: asserting(() => JSON.parse('')) }).verdict).toMatchObject({
    holds: false,
    violations: [],
  });
});

type Flagged = { isUp: boolean; start(): ProtocolEffect[] };

/** Each node of `raisedAtMs` raises its flag then, and n0 saves that. n2 takes a harmless step every millisecond. */
const flags = (raisedAtMs: readonly number[]): Protocol<Flagged> => ({
  paxosTuiFormat: 2,
  nodes: 3,
  create: (id) => ({
    isUp: false,
    start: () => (id === 2 || id in raisedAtMs ? [{ timer: 't', afterMs: raisedAtMs[id] ?? 1 }] : []),
    timer() {
      this.isUp = id < 2;
      return id === 2 ? [{ timer: 't', afterMs: 1 }] : id === 0 ? [{ save: 'up' }] : [];
    },
  }),
  invariants: { 'a flag is down': (_, all) => all.filter(({ node }) => node.isUp).length < raisedAtMs.length },
});

const evidenceOf = (protocol: Protocol<Flagged>, seed: number, faults: Fault[] = []): readonly string[] =>
  simulate({ protocol, seed, faults }).verdict.violations.flatMap(({ evidence }) => evidence.map(({ text }) => text));

test.each(testSeeds(4))('seed %i blames the step that breaks an invariant, also while a disk is written', (seed) => {
  const blamed = (node: string): string =>
    `culprit ${node} took the step that caused this violation; its state: isUp=true`;
  expect(evidenceOf(flags([10]), seed)[0]).toBe(blamed('n0'));
  expect(evidenceOf(flags([10]), seed, [{ at: '11ms', kill: 'n0' }])[0]).toBe(blamed('n0'));
  expect(evidenceOf(flags([10, 11]), seed).slice(0, 2)).toEqual([
    blamed('n1'),
    'culprit n0 reached the state isUp=true',
  ]);
});

test('an invariant sees each of the steps that share a disk write', () => {
  const protocol: Protocol<{ count: number; start(): ProtocolEffect[] }> = {
    paxosTuiFormat: 2,
    nodes: 1,
    create: () => ({
      count: 0,
      start: () => ['a', 'b', 'c'].map((timer) => ({ timer, afterMs: 10 })),
      timer() {
        return [{ save: ++this.count }];
      },
    }),
    invariants: { 'never 2': (_, [n0]) => n0?.disk !== 2 },
  };
  expect(simulate({ protocol })).toMatchObject({ verdict: { text: 'invariants: never 2' }, states: [{ count: 2 }] });
});
