/** The protocols in examples/ do what their opening comments say. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import multiPaxos from '../../../examples/multi-paxos.mjs';
import paxos from '../../../examples/paxos.mjs';
import raft from '../../../examples/raft.mjs';
import twoPhaseCommit from '../../../examples/two-phase-commit.mjs';
import { simulate } from '../../../src/library.js';
import type { Protocol } from '../../../src/library/paxos-tui.js';
import { runHere } from '../../cli/run-here.js';
import { testSeeds } from '../../seeds.js';
import allLearn from './paxos-all-learn.mjs';

function changedRaft(right: string, wrong: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const text = readFileSync(new URL('../../../examples/raft.mjs', import.meta.url), 'utf8');
  writeFileSync(join(folder, 'raft.mjs'), text.replace(right, wrong));
  return join(folder, 'raft.mjs');
}

test.each<[string, Protocol]>([
  ['Paxos', paxos],
  ['Paxos in which all nodes count the votes', allLearn],
  ['Multi-Paxos', multiPaxos],
  ['Raft', raft],
  ['two-phase commit', twoPhaseCommit],
])('%s is safe, and reaches its goal after faults that end', { tags: 'slow' }, (_name, protocol) => {
  for (const seed of testSeeds(10)) {
    const { verdict, expectation } = simulate({ protocol, seed, faults: 'random' });
    expect([seed, verdict.violations, verdict.holds, expectation.holds]).toEqual([seed, [], true, true]);
  }
});

test('Paxos chooses one of the fruits without its first node', () => {
  const [down, one, other] = simulate({ protocol: paxos, faults: [{ at: '0ms', kill: 0 }] }).states;
  expect([down, one?.chosen]).toEqual([null, other?.chosen]);
  expect(['banana', 'cherry']).toContain(one?.chosen);
});

test.each([0, 1, 2])('Raft answers every request although node %i dies', (kill) => {
  const { answers, verdict } = simulate({ protocol: raft, faults: [{ at: '250ms', kill }] });
  expect([answers.length, verdict.holds]).toEqual([3, true]);
});

test('Raft elects a leader and answers with one node', () => {
  const { verdict, expectation } = simulate({ protocol: changedRaft('const nodeCount = 3', 'const nodeCount = 1') });
  expect([verdict.holds, expectation.holds]).toEqual([true, true]);
});

test("a Raft that reads from the leader's store gives a stale answer", { tags: 'slow' }, () => {
  const early = 'if (this.results.has(id)) return';
  const read =
    "if (this.role === 'leader' && command === 'get a') return [{ answer: execute(this.store, command), to: id }];";
  const protocol = changedRaft(early, `${read} ${early}`);
  expect(simulate({ protocol, seeds: 500 }).verdict.violations).toMatchObject([{ property: 'linearizability' }]);
});

test('two-phase commit blocks while its coordinator is dead, and goes on once it is back', () => {
  const kill = { at: '12ms', kill: 0 };
  const blocked = simulate({ protocol: twoPhaseCommit, faults: [kill] });
  expect([blocked.verdict.holds, blocked.expectation.holds, blocked.answers]).toEqual([true, false, []]);
  expect(blocked.states.slice(1).map((state) => state?.blocked !== undefined)).toEqual([true, true, true]);
  const freed = simulate({ protocol: twoPhaseCommit, faults: [kill, { at: '5s', restart: 0 }] });
  expect([freed.expectation.holds, freed.answers.length]).toEqual([true, 2]);
});

test('the command in the comment of two-phase commit shows who is blocked, and why', async () => {
  const file = fileURLToPath(new URL('../../../examples/two-phase-commit.mjs', import.meta.url));
  const [, setting = ''] = /--set '(.*)'/.exec(readFileSync(file, 'utf8')) ?? [];
  const { code, stdout } = await runHere('sim', file, '--set', setting);
  expect([code, stdout]).toEqual([3, expect.stringContaining('why: n0 stayed down')]);
  expect(stdout).toMatch(/n0: down\n {2}n1: .*blocked="voted yes/);
});

test('faults of --set outlast the random ones, and a wrong one is refused', { tags: 'slow' }, async () => {
  const file = fileURLToPath(new URL('../../../examples/paxos.mjs', import.meta.url));
  const split = await runHere('sim', file, '--swarm', '--set', 'loss=100%');
  expect([split.code, split.stdout]).toEqual([3, expect.stringContaining('why: messages were lost')]);
  const wrong = await runHere('sim', file, '--set', 'faults=[{at: 1s, kill: n7}]');
  expect(wrong).toMatchObject({ code: 2, stderr: expect.stringContaining('n7') });
});
