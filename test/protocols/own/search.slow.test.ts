/** The search for bugs in a user's protocol finds and shrinks real ones, and invents none. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import multiPaxos from '../../../examples/multi-paxos.mjs';
import paxos from '../../../examples/paxos.mjs';
import raft from '../../../examples/raft.mjs';
import twoPhaseCommit from '../../../examples/two-phase-commit.mjs';
import { simulate } from '../../../src/library.js';
import type { Protocol } from '../../../src/library/paxos-tui.js';
import type { UserProtocol } from '../../../src/protocols/own/core/user-protocol.js';
import { drawProtocolFaults } from '../../../src/protocols/own/lab/protocol-faults.js';
import { runProtocol, walkProtocol } from '../../../src/protocols/own/lab/run-protocol.js';
import { firstDifference, isFailure, runInMode, shrinkFailure } from '../../../src/protocols/own/lab/search.js';
import { finishShrinking } from '../../../src/protocols/own/lab/shrink.js';
import { readProtocol } from '../../../src/protocols/own/core/read-protocol.js';
import { requireUserModule } from '../../../src/system/user-module.js';
import { watchdog } from '../../../src/system/watchdog.js';
import { isFuzzing, isLong, testSeed, testSeeds } from '../../seeds.js';
import { type RaftBug, writeBrokenRaft } from './broken-raft.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const setupOf = (protocol: unknown, seed: number) => ({
  protocol: protocol as UserProtocol,
  name: 't',
  seed,
  watchdog,
});
function shrunk(...given: Parameters<typeof shrinkFailure>) {
  const smaller = finishShrinking(shrinkFailure(...given));
  if (smaller === null) throw new Error(`seed ${given[0].seed} does not fail`);
  return smaller;
}
const upTo = (last: number): number[] => Array.from({ length: last }, (_, index) => index + 1);

const [oneLeader, leaderHasAll] = Object.keys(raft.invariants ?? {});
const bugs: readonly { bug: RaftBug; seed: number; invariant: string | undefined; stepsMax: number }[] = [
  { bug: 'unsaved-vote', seed: 237, invariant: oneLeader, stepsMax: 7 },
  { bug: 'forgotten-vote', seed: 152, invariant: oneLeader, stepsMax: 7 },
  { bug: 'vote-for-any-log', seed: 4, invariant: leaderHasAll, stepsMax: 8 },
  { bug: 'vote-of-old-term', seed: 268, invariant: leaderHasAll, stepsMax: 10 },
  { bug: 'figure-8', seed: 86, invariant: leaderHasAll, stepsMax: 20 },
];

test.each(bugs)('$bug: walk $seed finds it, and shrinks to $stepsMax steps', ({ bug, seed, invariant, stepsMax }) => {
  const setup = setupOf(readProtocol(requireUserModule(writeBrokenRaft(folder, bug), () => {}).exports), seed);
  const { run, isByHand } = shrunk(setup, 'strokes', walkProtocol(setup));
  expect([isByHand, run.verdict.violations]).toMatchObject([true, [{ property: 'invariants', text: invariant }]]);
  expect(run.events).toBeLessThanOrEqual(stepsMax);
  expect(walkProtocol(setupOf(raft, seed)).verdict.state).toBe('holds');
});

test.runIf(isLong).each(bugs)('$bug is found in each of three ranges of seeds', ({ bug }) => {
  const protocol = writeBrokenRaft(folder, bug);
  for (const first of [1, 10_001, 20_001])
    expect(simulate({ protocol, seeds: `${first}..${first + 999}` }).verdict.violations).toHaveLength(1);
});

test.each<[string, Protocol]>([
  ['Paxos', paxos],
  ['Multi-Paxos', multiPaxos],
  ['Raft', raft],
  ['two-phase commit', twoPhaseCommit],
])('the search finds nothing in %s', (_name, protocol) => {
  const { verdict, expectation } = simulate({ protocol, seeds: `${testSeed()}..${testSeed(5)}` });
  expect([verdict.holds, expectation.holds]).toEqual([true, true]);
});

test('simulate returns the first failing seed, shrunk, with the states that break the invariant', () => {
  const { seed, states } = simulate<unknown, ReturnType<typeof raft.create>>({
    protocol: writeBrokenRaft(folder, 'unsaved-vote'),
    seeds: '236..250',
  });
  expect(seed).toBe(237);
  expect(states.filter((state) => state?.role === 'leader').map((state) => state?.term)).toEqual([1, 1]);
});

test('simulate searches the seeds of a preset, too, and says what it cannot use', () => {
  const preset = { nodes: { proposers: 2, acceptors: 3, learners: 1 }, clients: [{ value: 'a' }, { value: 'b' }] };
  expect(simulate({ preset, seeds: '3..4' })).toMatchObject({ seed: 4, verdict: { holds: true } });
  const broken = { ...preset, title: 'skips-prepare', quirks: ['skips-prepare'] };
  expect(simulate({ preset: broken, seeds: 50 }).verdict.violations).not.toEqual([]);
  expect(() => simulate({ protocol: paxos, faults: [{ at: '1s', kill: 7 }] })).toThrow('there is no node 7');
});

test('in a walk, timers fire late, but never early or out of order', () => {
  let lateMs = 0;
  const clocks: Protocol<{ start(): []; isWrong: boolean }> = {
    nodes: 3,
    create(_id, nodes, _disk, host) {
      let lastDueAtMs = 0;
      const set = (afterMs: number) => ({ timer: String(host.now() + afterMs), afterMs });
      return {
        isWrong: false,
        start: () => [set(70), set(20)] as never,
        timer(name: string) {
          this.isWrong ||= host.now() < Number(name) || Number(name) < lastDueAtMs;
          [lastDueAtMs, lateMs] = [Number(name), Math.max(lateMs, host.now() - Number(name))];
          return [{ send: 'tick', to: nodes }, set(500 + Math.floor(500 * host.random()))];
        },
      };
    },
    invariants: { 'timers are honest': (nodes) => nodes.every(({ isWrong }) => !isWrong) },
  };
  for (const seed of testSeeds(10)) expect(walkProtocol(setupOf(clocks, seed)).verdict.state).toBe('holds');
  if (!isFuzzing) expect(lateMs).toBeGreaterThan(500);
});

/** Node 0 greets node 1, which is its goal. With `retryMs`, it does so again and again. */
const greeting = (retryMs: number | null, hasGoal: boolean) => ({
  nodes: 2,
  create(id: number) {
    const greet = () => [{ send: 'hello', to: 1 }, ...(retryMs === null ? [] : [{ timer: 'again', afterMs: retryMs }])];
    return {
      isDone: id === 0,
      start: () => (id === 0 ? [{ decide: 1 }, ...greet()] : []),
      timer: greet,
      message() {
        this.isDone = true;
        return [{ decide: 1 }];
      },
    };
  },
  ...(hasGoal ? { goal: (nodes: readonly { isDone: boolean }[]) => nodes.every(({ isDone }) => isDone) } : {}),
});

test.each([
  ['a goal that needs a lost message is missed', null, true, true],
  ['a goal is reached by trying again', 50, true, false],
  ['a long timeout excuses a missed goal', 20_000, true, false],
  ['without a goal, only safety counts', null, false, false],
])('after a walk, %s', (_name, retryMs, hasGoal, fails) => {
  const setups = upTo(20).map((seed) => setupOf(greeting(retryMs, hasGoal), seed));
  const failed = setups.filter((setup) => isFailure(setup, 'strokes', walkProtocol(setup)));
  expect(failed.length > 0).toBe(fails);
  for (const setup of failed.slice(0, 1)) {
    const { run } = shrunk(setup, 'strokes', walkProtocol(setup));
    expect([run.verdict.violations[0]?.property, run.events]).toEqual(['progress', 0]);
  }
});

test('work that is left undone keeps only the faults that it needs, and all of them end', () => {
  const failures = upTo(80).flatMap((seed) => {
    const setup = setupOf(greeting(null, false), seed);
    const run = runInMode(setup, 'swarm', { rules: [], events: [] });
    return isFailure(setup, 'swarm', run) ? [{ before: run, after: shrunk(setup, 'swarm', run).run }] : [];
  });
  expect(failures.some(({ before, after }) => after.faults.events.length < before.faults.events.length)).toBe(true);
  for (const { after } of failures) expect([after.outcome.state, after.obstacles]).toEqual(['failed', []]);
});

test('a run with a clock is shrunk to its steps, and keeps the times that the violation needs', () => {
  const impatient = {
    nodes: 2,
    create: (id: number, _nodes: unknown, _disk: unknown, host: { now(): number }) => ({
      start: () => [{ send: 'ping', to: 1 - id }],
      message: (from: number) => [{ send: 'ping', to: from }, ...(host.now() > 100 ? [{ decide: id }] : [])],
    }),
  };
  const setup = setupOf(impatient, 1);
  const whole = runProtocol(setup, { rules: [], events: [] });
  const { run, isByHand } = shrunk(setup, 'plain', whole);
  expect([whole.events > 50, isByHand, run.events, run.verdict.state]).toEqual([true, true, 2, 'violated']);
});

test('two runs of a seed differ only if the protocol draws chance of its own', () => {
  const twice = (protocol: unknown) => {
    const run = () => runProtocol(setupOf(protocol, 1), drawProtocolFaults(protocol as UserProtocol, 1));
    return firstDifference(run(), run());
  };
  let count = 0;
  const counting = { nodes: 2, create: (id: number) => ({ start: () => (id === 1 ? [{ log: `${count++}` }] : []) }) };
  expect(twice(paxos)).toBeNull();
  expect(twice(counting)).toMatchObject({ kind: 'step', node: 1, input: { type: 'boot' } });
});
