/** Runs in turns find the textbook bugs, and accuse no correct protocol. The benchmark prints failing seeds. */
import { expect, test } from 'vitest';
import { repeatTest } from '../../../repeats.js';
import multiPaxos from '../../../../examples/multi-paxos.mjs';
import paxos from '../../../../examples/paxos.mjs';
import raft from '../../../../examples/raft.mjs';
import twoPhaseCommit from '../../../../examples/two-phase-commit.mjs';
import { simulate } from '../../../../src/library.js';
import type { Protocol } from '../../../../src/library/paxos-tui.js';
import type { UserProtocol } from '../../../../src/protocols/own/core/user-protocol.js';
import { noFaults } from '../../../../src/protocols/own/lab/protocol-faults.js';
import { runInTurns } from '../../../../src/protocols/own/lab/run-protocol.js';
import { isFailure, runInMode, shrinkFailure } from '../../../../src/protocols/own/lab/search.js';
import { finishShrinking } from '../../../../src/protocols/own/lab/shrink.js';
import type { Ingredient } from '../../../../src/protocols/own/lab/turns/styles.js';
import type { ProtocolRunMode } from '../../../../src/sim/seeds/run-seed.js';
import { testSeeds } from '../../../seeds.js';
import { lateSave, lock } from '../mendable.js';
import studentsLog from '../multi-paxos.mjs';
import { serviceOf } from '../services.js';
import leadersAndAcceptors from './leaders-acceptors.mjs';
import separateRoles from './separate-roles.mjs';
import { changedProtocol, changeNamed, exposedBy, isUnsafe, setupOf, withoutInvariants } from './unsafe-changes.js';

const buggy = (name: string): UserProtocol => withoutInvariants(changedProtocol(changeNamed(name)));

repeatTest<[string, ProtocolRunMode, number]>([
  ['px-vote-unsaved', 'turns', 3],
  ['px-vote-no-raise', 'turns', 47],
  ['px-lowest-vote', 'turns', 4],
  ['px-stale-promise', 'turns', 2008],
  ['px-duplicate-promise', 'turns', 2],
  ['px-promise-from-vote-at-restart', 'turns', 3],
  ['mp-promise-unsaved', 'turns', 3],
  ['mp-stale-accepted', 'turns', 9],
  ['mp-stale-promise', 'turns', 1],
  ['mp-first-vote', 'turns', 7],
  ['mp-duplicate-accepted', 'turns', 2],
  ['mp-keeps-old-ballot', 'turns', 27],
  ['mp-heartbeat-lowers-promise', 'turns', 3],
  ['mp-local-read', 'turns', 3],
  ['raft-figure-8', 'turns', 21],
  ['raft-stale-vote', 'turns', 1],
  ['raft-term-forgotten', 'turns', 3],
  ['raft-late-append-truncates', 'turns', 1],
  ['raft-append-clears-vote', 'turns', 84],
  ['raft-step-down-rolls-back', 'turns', 3],
  ['px-restart-promotes-vote', 'turns', 87],
  ['mp-merge-by-position', 'turns', 6],
  ['mp-chosen-takes-own-vote', 'turns', 3],
  ['la-voters-survive-ballot', 'turns', 32],
  ['la-recovery-prefers-local', 'turns', 1],
  ['px-ballot-unsaved', 'strokes', 10],
  ['la-old-proposals-new-ballot', 'strokes', 94],
])('%s is found without invariants, by --%s with seed %d', (name, mode, seed) => {
  const { verdict } = runInMode(setupOf(buggy(name), seed), mode, noFaults);
  expect(verdict.violations[0]?.property).toMatch(/^(?:agreement|linearizability)$/);
});

const seedsOfIngredients: Record<Ingredient, number> = {
  preferUninformed: 27,
  keepRivalsApart: 3,
  askActor: 3,
  cutRound: 4,
  resumeRound: 3,
  switchMajority: 47,
  widenRound: 2,
  leaveGap: 8,
  echoOldReplies: 9,
  repeatReplies: 2,
  hushResult: 21,
  deliverLate: 1,
  crashHelpers: 3,
  crashActor: 2,
  comeBack: 64,
};

repeatTest(Object.entries(seedsOfIngredients))('without %s, seed %d misses its bug', (ingredient, seed) => {
  const setup = setupOf(withoutInvariants(changedProtocol(exposedBy[ingredient as Ingredient])), seed);
  expect([runInTurns(setup), runInTurns(setup, { [ingredient]: 0 })].map(isUnsafe)).toEqual([true, false]);
});

test.each([
  ['mp-promise-unsaved', { nodes: 5 }, 3],
  ['mp-stale-promise', { assumptions: { noDuplicates: true } }, 4],
])('%s is also found with %j', (name, exports, seed) => {
  const { verdict } = runInTurns(setupOf({ ...buggy(name), ...exports }, seed));
  expect([verdict.violations[0]?.property, verdict.leftAssumptions]).toEqual(['agreement', undefined]);
});

test('a failure is shrunk, and the library finds it too', { tags: 'slow' }, () => {
  const setup = setupOf(buggy('mp-promise-unsaved'), 3);
  const shrunk = finishShrinking(shrinkFailure(setup, 'turns', runInTurns(setup)));
  const verdict = { violations: [{ property: 'agreement' }] };
  expect(shrunk).toMatchObject({ isByHand: true, run: { events: 21, verdict } });
  expect(simulate({ protocol: setup.protocol as Protocol, seeds: 3 })).toMatchObject({ seed: 3, verdict });
});

const tcp = { orderedLinks: true, noLoss: true, noDuplicates: true };

test.each<[string, object]>([
  ['paxos.mjs', paxos],
  ['multi-paxos.mjs', multiPaxos],
  ['raft.mjs', raft],
  ['two-phase-commit.mjs', twoPhaseCommit],
  ["a student's log", studentsLog],
  ['a log with two roles', leadersAndAcceptors],
  ['a log with three roles', separateRoles],
  ['a log of five nodes', { ...multiPaxos, nodes: 5, nodesNeeded: 3 }],
  ['a log of one node', { ...multiPaxos, nodes: 1, nodesNeeded: 1 }],
  ['a log over TCP', { ...multiPaxos, assumptions: tcp }],
  ['a log on ordered links', { ...multiPaxos, assumptions: { orderedLinks: true } }],
  ['a log whose nodes stay down', { ...multiPaxos, nodesNeeded: 2, assumptions: { noRestarts: true } }],
  ['a Paxos in which all learn', lateSave(true)],
  ['a lock', lock(true)],
  ['a queue', serviceOf('queue', null)],
])('%s is not accused, and its assumptions are kept', { tags: 'slow' }, (_name, protocol) => {
  for (const seed of testSeeds(15)) {
    const setup = setupOf(protocol as UserProtocol, seed);
    const run = runInTurns(setup);
    expect([seed, isFailure(setup, 'turns', run), run.verdict.leftAssumptions]).toEqual([seed, false, undefined]);
  }
});
