/** User-defined protocols in virtual time. test/library/examples.slow.test.ts runs the one from the manual. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import type { Protocol, ProtocolEffect, ProtocolNode } from '../../../src/library/paxos-tui.js';
import { testSeeds } from '../../seeds.js';

type Vote = { readonly type: 'vote'; readonly value: number };

/** Each node broadcasts its vote, and decides the highest of `quorum` votes. Safe only if `quorum` is all nodes. */
class Voter implements ProtocolNode<Vote> {
  readonly votes = new Map<number, number>();
  readonly #id: number;
  readonly #nodes: readonly number[];
  readonly #quorum: number;

  constructor(id: number, nodes: readonly number[], quorum: number) {
    this.#id = id;
    this.#nodes = nodes;
    this.#quorum = quorum;
  }

  start = (): readonly ProtocolEffect[] => [{ timer: 'vote', afterMs: 5 }];

  timer = (): readonly ProtocolEffect[] => [
    { send: { type: 'vote', value: this.#id }, to: this.#nodes },
    { timer: 'vote', afterMs: 50 },
  ];

  message(from: number, { value }: Vote): readonly ProtocolEffect[] {
    const before = this.votes.size;
    this.votes.set(from, value);
    if (before === this.votes.size || this.votes.size !== this.#quorum) return [];
    return [{ decide: Math.max(...this.votes.values()) }];
  }
}

const voting = (quorum: number): Protocol<Voter> => ({
  nodes: 3,
  create: (id, nodes) => new Voter(id, nodes, quorum),
});

test('nodes decide the same under every fault, and one seed gives one run', { tags: 'slow' }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  const recordings = [1, 2].map((attempt) => {
    const run = simulate({ protocol: voting(3), seed: 7, faults: 'random' });
    expect(run.verdict.text).toBe('no property was violated');
    expect(run.expectation).toEqual({ holds: true, text: '3 of 3 nodes decided' });
    run.save(join(folder, `${attempt}.ndjson`));
    return readFileSync(join(folder, `${attempt}.ndjson`), 'utf8');
  });
  rmSync(folder, { recursive: true });
  expect(recordings[0]).toBe(recordings[1]);
  for (const seed of testSeeds(100, 0))
    expect(simulate({ protocol: voting(3), seed, faults: 'random' }).verdict.holds).toBe(true);
});

test('two decisions are a violation, with both as evidence', () => {
  // Without n2, the other two decide the value 1.
  const faults = [
    { at: '1ms', cut: '2 -> 0' },
    { at: '1ms', cut: 'n2 -> n1' },
  ];
  const { verdict } = simulate({ protocol: voting(2), faults });
  expect(verdict.text).toMatch(/^agreement: n\d decided \d, and n\d decided \d$/);
  expect(verdict.violations[0]?.evidence).toHaveLength(2);
});

test('an invariant that breaks is named, with the step that broke it', () => {
  const invariants = {
    'nobody counts more than one vote': (nodes: readonly Voter[]) => nodes.every(({ votes }) => votes.size < 2),
  };
  const { verdict } = simulate({ protocol: { ...voting(3), invariants } });
  expect(verdict.text).toBe('invariants: nobody counts more than one vote');
  expect(verdict.violations[0]?.evidence[0]?.text).toMatch(
    /^culprit n\d took the step that caused this violation; its state: votes=/,
  );
});

test('a restarted node gets its saved state, unless its disk was wiped', () => {
  const starts: unknown[] = [];
  const protocol: Protocol = {
    nodes: 1,
    create(_id, _nodes, disk) {
      starts.push(disk);
      return { start: () => [{ save: { start: starts.length } }] };
    },
  };
  simulate({
    protocol,
    faults: [
      { at: '1s', restart: 0 },
      { at: '2s', restart: 0, wipe: true },
    ],
  });
  expect(starts).toEqual([undefined, { start: 1 }, undefined]);
});

test('a node that sends to itself for ever does not stop virtual time', { tags: 'slow' }, () => {
  const echo = () => [{ send: 'again', to: 0 }];
  const run = simulate({ protocol: { nodes: 1, create: () => ({ start: echo, message: echo }) } });
  expect(run.expectation.text).toBe('no node decided anything');
});

test.each([
  [
    () => [{ sent: 1 }],
    'your message() function returned an invalid action: {"sent":1}. An action needs one of the keys "send", ',
  ],
  [
    () => [{ send: 1, to: 9 }],
    'your message() function returned an invalid action: "to" must be the id of an existing node, not 9',
  ],
  [() => 5, 'your message() function must return an array of actions'],
  [() => JSON.parse('{'), 'your message() function threw an error: '],
])('a mistake in %s is reported', (message, sentence) => {
  const node = { start: () => [{ send: 'hello', to: 0 }], message };
  const { verdict } = simulate({ protocol: { nodes: 1, create: () => node as ProtocolNode } });
  expect(verdict.text).toContain(`invariants: ${sentence}`);
});

test.each([
  [{ protocol: {} }, 'protocol: a protocol needs "nodes" (the number of nodes) and a function create(id, nodes, disk)'],
  [{ protocol: { ...voting(2), nodes: 0 } }, 'protocol: nodes: expected a whole number from 1 to 64, found 0'],
  [{ protocol: 'none.js' }, 'none.js: there is no such file'],
  [{ protocol: voting(2), faults: [{ at: '1s', kill: 'x' }] }, 'faults[0].kill: there is no node x'],
])('%o is refused', (options, sentence) => {
  expect(() => simulate(options as Parameters<typeof simulate>[0])).toThrow(sentence);
});
