/** Configurations of an atomic broadcast: which ones an acceptor stores, and what happens when two of them differ. */
import { expect, test } from 'vitest';
import type { NodeId, Slot } from '../../../../src/paxos/ballot.js';
import {
  createAcceptor,
  recoverAcceptor,
  considerConfiguration,
} from '../../../../src/protocols/broadcast/core/acceptor.js';
import { isMember, type Configuration } from '../../../../src/protocols/broadcast/core/configurations.js';
import { noBugs } from '../../../../src/paxos/bugs.js';
import { majorityQuorums } from '../../../../src/paxos/quorum.js';
import { submitInput } from '../../../../src/sim/world/nodes.js';
import { acceptor, type Cluster, learner, proposer, runFor, runToLearned, startCluster } from './broadcast-cluster.js';

const table = (number: number, seats: readonly (readonly [id: number, disk: string])[]): Configuration => ({
  number,
  from: 0 as Slot,
  members: seats.map(([id, disk]) => ({ node: acceptor(id), seat: acceptor(id), disk })),
  quorums: majorityQuorums(3),
});

const two = table(0, [
  [1, 'a'],
  [2, 'b'],
]);
const three = table(1, [
  [1, 'a'],
  [2, 'b'],
  [3, 'c'],
]);
/** Like `three`, but acceptor 3 has another disk. */
const other = table(1, [
  [1, 'a'],
  [2, 'b'],
  [3, 'x'],
]);
const otherRun = table(5, [
  [1, 'y'],
  [2, 'b'],
]);

type Known = {
  readonly written: Configuration | null;
  readonly inForce: Configuration | null;
  readonly hasPromised: boolean;
};

/** Returns the persisted and the active configuration of acceptor 2 after it has received a configuration. */
function knownAfter(before: Known, heard: Configuration, isInForce: boolean): Known {
  const state = createAcceptor({
    self: acceptor(2),
    groupMembers: { clients: [], proposers: [], acceptors: [], learners: [] },
    bugs: noBugs,
    acceptorsMax: 3,
    sizeLimits: { batchLength: 100, messageLength: 100 },
  });
  const promised = before.hasPromised ? { round: 1, node: proposer(1) } : null;
  Object.assign(state, {
    disk: 'b',
    persistedConfiguration: before.written,
    activeConfiguration: before.inForce,
    promised,
  });
  considerConfiguration(state, proposer(1), heard, isInForce, []);
  return { written: state.persistedConfiguration, inForce: state.activeConfiguration, hasPromised: before.hasPromised };
}

const lost: Known = { written: three, inForce: two, hasPromised: true };
const settled: Known = { written: three, inForce: three, hasPromised: true };

test.each<readonly [string, Known, Configuration, boolean]>([
  ['a later one that keeps the active members', { written: two, inForce: two, hasPromised: true }, three, false],
  ['a later one, replacing one that was persisted but never active', lost, { ...other, number: 2 }, false],
  ['an active one, replacing one that was persisted but never active', lost, other, true],
  ['a later one that is active', { written: two, inForce: two, hasPromised: true }, three, true],
  ['any one, before its first promise', { written: two, inForce: null, hasPromised: false }, otherRun, false],
])('an acceptor persists a configuration: %s', (_title, before, heard, isInForce) => {
  const after = knownAfter(before, heard, isInForce);
  expect(after).toEqual({ ...before, written: heard, inForce: isInForce ? heard : before.inForce });
});

test.each<readonly [string, Known, Configuration, boolean]>([
  ['an earlier one', settled, two, false],
  ['one with the same number', lost, other, false],
  ['one that lacks an active member', settled, { ...other, number: 2 }, false],
  ['an active one older than the persisted one', { ...lost, written: { ...three, number: 2 } }, other, true],
  ['one of another run, after its first promise', settled, otherRun, true],
  ['one in which it is not a member', settled, { ...three, number: 2, members: three.members.slice(2) }, true],
])('an acceptor does not persist a configuration: %s', (_title, before, heard, isInForce) => {
  expect(knownAfter(before, heard, isInForce)).toEqual(before);
});

test('a restarted acceptor recovers its active configuration apart from the last persisted one', () => {
  const state = createAcceptor({
    self: acceptor(2),
    groupMembers: { clients: [], proposers: [], acceptors: [], learners: [] },
    bugs: noBugs,
    acceptorsMax: 3,
    sizeLimits: { batchLength: 100, messageLength: 100 },
  });
  recoverAcceptor(state, 2, [
    { type: 'log-members', configurations: [two] },
    { type: 'log-members', configurations: [two, two] },
    { type: 'log-members', configurations: [three] },
  ]);
  expect([state.activeConfiguration, state.persistedConfiguration]).toEqual([two, three]);
});

/** Asks an acceptor to persist a configuration, in the name of a proposer that no longer runs. */
function writeDown({ world }: Cluster, node: NodeId, seats: Configuration): void {
  const message = { type: 'acceptor-probe', nonce: 7, configuration: seats, isActive: false } as const;
  const input = { type: 'message', from: proposer(3), message, disk: '00000000000000aa' } as const;
  submitInput(world.nodes, node, input);
}

test('acceptors that persisted different disks for a member form a cluster with its real disk', () => {
  const cluster = startCluster({ count: 20 });
  const diskOf = (id: number): string => cluster.world.nodes.byProcessKey.get(acceptor(id))?.disk.id ?? '';
  const [first, third] = [diskOf(1), diskOf(3)];
  writeDown(
    cluster,
    acceptor(1),
    table(0, [
      [1, first],
      [2, '00000000000000b1'],
    ]),
  );
  writeDown(
    cluster,
    acceptor(3),
    table(0, [
      [2, '00000000000000b2'],
      [3, third],
    ]),
  );
  runToLearned(cluster, [learner(1), learner(2)]);
  runFor(cluster, 500);
  const tables = cluster.records.flatMap((record) =>
    record.kind === 'step'
      ? record.effects.flatMap((effect) => (effect.type === 'configured' ? [effect.configuration] : []))
      : [],
  );
  expect(tables.every((one) => isMember(one, acceptor(2), diskOf(2)))).toBe(true);
  expect(cluster.opinion.refusals).toEqual([]);
});
