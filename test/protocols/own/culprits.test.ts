/** The evidence of a broken invariant begins with the nodes that the violation needs. */
import assert from 'node:assert';
import { expect, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import type { Fault, Protocol, ProtocolEffect } from '../../../src/library/paxos-tui.js';

type Holder = { holds: boolean; start(): ProtocolEffect[] };
type Invariant = NonNullable<Protocol<Holder>['invariants']>[string];

/** n1, n3 and n0 take a lock, in this order. n2 never does. */
const locking = (invariant: Invariant): Protocol<Holder> => ({
  paxosTuiFormat: 2,
  nodes: 4,
  create: (id) => ({
    holds: false,
    start: () => (id === 2 ? [] : [{ timer: 'lock', afterMs: [300, 100, 0, 200][id] ?? 0 }]),
    timer() {
      this.holds = true;
      return [{ save: 'lock' }];
    },
  }),
  invariants: { invariant },
});

const holders = (nodes: readonly Holder[]): number => nodes.filter(({ holds }) => holds).length;

function asserting(nodes: readonly Holder[]): boolean {
  assert.ok(holders(nodes) < 2);
  return true;
}

/** Returns the first words of each line of the evidence. */
function namesIn(invariant: Invariant, faults: Fault[] = []): string {
  const [violation] = simulate({ protocol: locking(invariant), faults }).verdict.violations;
  return violation?.evidence.flatMap(({ text }) => /^(?:culprit )?n\d/.exec(text) ?? []).join(', ') ?? '';
}

test.each<[string, Invariant, string]>([
  ['one node', (nodes) => holders(nodes) < 1, 'culprit n1, n3, n2, n0'],
  ['two nodes', (nodes) => holders(nodes) < 2, 'culprit n3, culprit n1, n2, n0'],
  ['three nodes', (nodes) => holders(nodes) < 3, 'culprit n0, culprit n3, culprit n1, n2'],
  ['two, by an assertion', asserting, 'culprit n3, culprit n1, n2, n0'],
  ['two of all nodes', (_, all) => holders(all.map(({ node }) => node)) < 2, 'culprit n3, culprit n1, n2, n0'],
  ['two disks', (_, all) => all.filter(({ disk }) => disk === 'lock').length < 2, 'culprit n3, culprit n1, n2, n0'],
  ['a node that it names', (_, [n0, , , n3]) => !(n0?.node.holds && n3?.node.holds), 'culprit n0, culprit n3, n1, n2'],
])('an invariant that fails on %s', (_name, invariant, names) => {
  expect(namesIn(invariant)).toBe(names);
});

test('a node that is down can be a culprit', () => {
  const invariant: Invariant = (_, all) => holders(all.map(({ node }) => node)) < 2;
  expect(namesIn(invariant, [{ at: '150ms', kill: 'n1' }])).toBe('culprit n3, culprit n1, n2, n0');
});

test('what the invariant prints about the nodes that remain is no part of the run', () => {
  const invariant: Invariant = (nodes) => {
    if (holders(nodes) === 2) process.stdout.write(`${nodes.length} nodes\n`);
    return holders(nodes) < 2;
  };
  expect(simulate({ protocol: locking(invariant) }).log?.filter((line) => line.includes('nodes'))).toHaveLength(1);
});
