/** The search leaves nodes down for good, and accuses only a file that claims to do without them. */
// @module-tag slow
import { expect, test } from 'vitest';
import multiPaxos from '../../../examples/multi-paxos.mjs';
import paxos from '../../../examples/paxos.mjs';
import raft from '../../../examples/raft.mjs';
import twoPhaseCommit from '../../../examples/two-phase-commit.mjs';
import { simulate } from '../../../src/library.js';
import type { Protocol } from '../../../src/library/paxos-tui.js';
import { survivalText } from '../../../src/protocols/own/commands/death-words.js';
import type { UserProtocol } from '../../../src/protocols/own/core/user-protocol.js';
import { type DeathShare, deathShareOf, deathsOfSeed } from '../../../src/protocols/own/lab/deaths.js';
import { noFaults } from '../../../src/protocols/own/lab/protocol-faults.js';
import { runProtocolSeed } from '../../../src/protocols/own/lab/search.js';
import { searchInThisThread } from '../../../src/sim/seeds/search.js';
import { changedProtocol, setupOf } from './turns/unsafe-changes.js';

const five = { nodes: 5, nodesNeeded: 3 };
const range = { first: 1, last: 20, keepGoing: false };

const edited = (example: string, find: string, replace: string): UserProtocol =>
  changedProtocol({ name: 'edited', file: `examples/${example}.mjs`, find, replace });

/** Does only the runs with deaths. */
const search = (protocol: object) =>
  searchInThisThread(range, (seed) =>
    runProtocolSeed(setupOf(protocol as UserProtocol, seed), {
      modes: [],
      given: noFaults,
      repetition: 'none',
      deathShare: deathShareOf(seed, range),
    }),
  );

const deathsOf = (protocol: object, share: DeathShare = 'all') => [
  ...deathsOfSeed(setupOf(protocol as UserProtocol, 1), share),
];

const roundedUp = edited('paxos', 'Math.floor(nodes.length / 2)', 'Math.ceil(nodes.length / 2)');
const omitsItself = edited('raft', '[this.log.length, ...', '[0, ...');
const campaign = "name === 'election' ? this.campaign()";
const campaignsIf = (condition: string): UserProtocol =>
  edited('multi-paxos', campaign, `name === 'election' ? (${condition} ? this.campaign() : [])`);
const noFailover = campaignsIf('Object.keys(this.votes).length === 0');

const savesAtStart = {
  paxosTuiFormat: 2,
  nodes: 3,
  nodesNeeded: 2,
  create: (id: number) => ({ id, start: () => [{ save: 1 }, { decide: 1 }] }),
  goal: () => true,
};

test.each<[string, object, 'start' | 'middle']>([
  ['a quorum that is rounded up', roundedUp, 'start'],
  ['such a quorum among five', { ...roundedUp, ...five }, 'start'],
  ['a leader that does not count itself', omitsItself, 'start'],
  ['such a leader without a goal', { ...omitsItself, goal: undefined }, 'start'],
  ['a log that only n1 and n3 can lead', { ...campaignsIf('this.id % 2 === 1'), ...five }, 'start'],
  ['a log without failover', noFailover, 'middle'],
  ['such a log among five', { ...noFailover, ...five }, 'middle'],
  ['a log that fails over only once', { ...campaignsIf('this.promised < 10'), ...five }, 'middle'],
  [
    'a goal that needs all, and holds at once',
    { ...savesAtStart, create: () => ({}), goal: (up: []) => up.length > 2 },
    'middle',
  ],
])('%s stalls', (_name, protocol, when) => {
  const [failure] = search(protocol).failures;
  expect(failure?.outcome.state).toBe('failed');
  expect(failure?.deaths?.[0]?.atMs === 0 ? 'start' : 'middle').toBe(when);
});

test.each<[string, object]>([
  ['paxos.mjs', paxos],
  ['multi-paxos.mjs', multiPaxos],
  ['raft.mjs', raft],
  ['a log of five nodes', { ...multiPaxos, ...five }],
  ['a log over TCP', { ...multiPaxos, assumptions: { noLoss: true, orderedLinks: true, noDuplicates: true } }],
  ['a quorum of four that assumes one crash', { ...roundedUp, ...five, assumptions: { nodesDownMax: 1 } }],
  ['a node that dies during its first write', savesAtStart],
])('%s is not accused', (_name, protocol) => {
  const { failures, warnings, sightings } = search(protocol);
  expect([failures, warnings]).toEqual([[], undefined]);
  expect(sightings.deaths).toBeGreaterThan(20);
});

test.each([3, 5, 9])('one seed kills each of %i nodes at the start and later, and never too many', (nodes) => {
  const protocol = { ...paxos, nodes, nodesNeeded: (nodes + 1) / 2 };
  const runs = deathsOf(protocol);
  for (const deaths of runs) expect(new Set(deaths.map(({ node }) => node)).size).toBe((nodes - 1) / 2);
  expect(new Set(runs.flat().map(({ node, atMs }) => `${node} ${atMs === 0}`)).size).toBe(2 * nodes);
  expect(runs).toEqual(expect.arrayContaining(deathsOf(protocol, 'some')));
});

test.each([{ nodesNeeded: 3 }, { nodesNeeded: undefined }, { assumptions: { nodesDownMax: 0 } }, { goal: undefined }])(
  'with %o, no node stays down',
  (exports) => {
    expect(deathsOf({ ...paxos, ...exports })).toEqual([]);
  },
);

test('the library finds the stall, unless it is given faults of its own', () => {
  const protocol = roundedUp as Protocol;
  expect(simulate({ protocol, seeds: 1 }).verdict.violations).toMatchObject([{ property: 'progress' }]);
  expect(simulate({ protocol, seeds: 1, faults: [] }).verdict.holds).toBe(true);
});

function linesOf(protocol: object): readonly string[] {
  const { survival, failures } = search(protocol);
  expect(failures).toEqual([]);
  return survival === undefined ? [] : [survivalText(protocol as UserProtocol, 'file.mjs', survival)];
}

test.each<[RegExp, object]>([
  [/^With n0 down for good, the goal was not reached\. If it must survive that, export nodesNeeded\.$/, roundedUp],
  [/^With n2 down for good, 0 of 5 requests were answered\./, campaignsIf('this.id === 2')],
  [/^With n\d down for good from 0\.\d+ s, [0-4] of 5 requests/, noFailover],
  [/export nodesNeeded\.$/, twoPhaseCommit],
  [/^With any one node down for good, 3 of 3 requests were answered\./, raft],
  [/3 of 3 requests were answered, but the goal was not reached/, { ...raft, goal: () => false }],
  [/was reached \(only the first 9 of 12 nodes were tried\)/, { ...savesAtStart, nodes: 12 }],
  [/could not be judged.* See it: /, { ...paxos, goal: () => [] }],
])('a file without nodesNeeded is told %s', (line, protocol) => {
  expect(linesOf({ ...protocol, nodesNeeded: undefined })).toEqual([expect.stringMatching(line)]);
});

test.each([{ nodesNeeded: 3 }, { nodes: 1 }, { assumptions: { nodesDownMax: 0 } }, { goal: undefined }])(
  'with %o, a file gets no such line',
  (exports) => expect(linesOf({ ...paxos, nodesNeeded: undefined, ...exports })).toEqual([]),
);

test('nodesNeeded without a goal or requests is not ignored in silence', () => {
  const { untested } = simulate({ protocol: { ...paxos, goal: undefined } as object as Protocol, seeds: 1 });
  expect(untested).toEqual([expect.stringContaining('nodesNeeded was not tested')]);
});

test('the library says when its faults have replaced the runs with dead nodes', () => {
  const protocol = paxos as Protocol;
  expect(simulate({ protocol, seeds: 1, faults: [] }).untested).toEqual([expect.stringContaining('nodesNeeded')]);
  expect(simulate({ protocol, seeds: 1 }).untested).toBeUndefined();
});

/** Each node saves and decides `decisionOf` its id. The goal holds before the writes are complete. */
const deciding = (decisionOf: (id: number) => unknown) => ({
  ...savesAtStart,
  create: (id: number) => ({
    isDone: false,
    start: () => [{ timer: 'decide', afterMs: 50 }],
    timer() {
      this.isDone = true;
      return [{ save: 1 }, { decide: decisionOf(id) }];
    },
  }),
  goal: (up: { isDone: boolean }[]) => up.every(({ isDone }) => isDone),
});
const disagreement = {
  verdict: { violations: expect.arrayContaining([expect.objectContaining({ property: 'agreement' })]) },
};

test.each([2, undefined])('with nodesNeeded %s, decisions that wait for the disk fail the search', (nodesNeeded) => {
  const { failures } = search({ ...deciding((id) => id), nodesNeeded });
  expect(failures).toMatchObject([{ ...disagreement, deaths: [{ node: 0, atMs: 0 }] }]);
});

test('a slow disk does not hide a decision', () => {
  const protocol = deciding((id) => id === 2) as object as Protocol;
  expect(simulate({ protocol, faults: [{ at: '10ms', do: 'slow-disk n2 3s' }] })).toMatchObject(disagreement);
});

test.each([
  ['the run that finds the moments for the kills', 1, { modes: [], repetition: 'none', deathShare: 'some' }],
  ['the repetition of a run', 4, { modes: ['plain'], repetition: 'warns', deathShare: 'none' }],
] as const)('a violation counts that only %s has', (_name, wrongDecision, how) => {
  let decisions = 0;
  const protocol = deciding(() => ++decisions === wrongDecision) as object as UserProtocol;
  expect(runProtocolSeed(setupOf(protocol, 1), { ...how, given: noFaults }).failures).toMatchObject([disagreement]);
});
