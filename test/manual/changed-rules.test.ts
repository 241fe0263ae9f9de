/** Each change that an example lists is applied as the manual shows it, and has the result that the manual gives. */
// @module-tag slow
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type paxos from '../../examples/paxos.mjs';
import type { UserProtocol } from '../../src/protocols/own/core/user-protocol.js';
import { deathShareOf, deathsOfSeed, runWithDeaths } from '../../src/protocols/own/lab/deaths.js';
import { noFaults } from '../../src/protocols/own/lab/protocol-faults.js';
import { isFailure, runInMode, searchModes } from '../../src/protocols/own/lab/search.js';
import { readProtocol } from '../../src/protocols/own/core/read-protocol.js';
import { requireUserModule } from '../../src/system/user-module.js';
import { watchdog } from '../../src/system/watchdog.js';
import { isLong, testSeeds } from '../seeds.js';
import { patched } from './examples.js';
import { read } from './pages.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const page = read('docs/change-a-rule-answers.md');
const documentedSeeds = Number(/sim FILE --seeds 1\.\.(\d+)/.exec(page)?.[1]);

/** By the number of each change that is not safe, a seed that shows it. The long tests search from seed 1 instead. */
const knownSeeds: Record<string, Record<number, number>> = {
  'paxos.mjs': { 1: 2, 3: 19, 4: 106, 6: 47, 7: 1, 8: 131, 9: 203, 11: 12, 13: 10 },
  'multi-paxos.mjs': { 1: 2, 3: 59, 5: 3, 6: 3, 8: 224, 9: 37 },
};

const changes = [...page.matchAll(/^### (\d+)\. (.*)\n((?:(?!#).*\n)*)/gm)].map(([, number, title, text = '']) => ({
  example: /^```diff (.*)/m.exec(text)?.[1] ?? '',
  number: Number(number),
  title,
  answer: /^\*\*(\w+)\.\*\*/m.exec(text)?.[1],
  diffs: [...text.matchAll(/^```diff .*\n([\s\S]*?)^```$/gm)].map(([, diff = '']) => diff),
}));
type Change = (typeof changes)[number];

function applied({ example, number, diffs }: Change): UserProtocol {
  const file = join(folder, `${number}-${example}`);
  writeFileSync(file, diffs.reduce(patched, read(`examples/${example}`)));
  return readProtocol(requireUserModule(file, () => {}).exports);
}

const upTo = (last: number): number[] => Array.from({ length: last }, (_, index) => index + 1);

/** Returns the property that `sim --seeds` would report, "unfinished" for another failure, or null. */
function firstFailure(protocol: UserProtocol, seeds: readonly number[]): string | null {
  for (const seed of seeds) {
    const setup = { protocol, name: 'changed', seed, watchdog };
    for (const mode of searchModes) {
      const run = runInMode(setup, mode, noFaults);
      if (isFailure(setup, mode, run)) return run.verdict.violations[0]?.property ?? 'unfinished';
    }
    for (const deaths of deathsOfSeed(setup, deathShareOf(seed, { first: 1, last: seed }))) {
      const run = runWithDeaths(setup, deaths);
      if (isFailure(setup, 'plain', run)) return run.verdict.violations[0]?.property ?? 'unfinished';
    }
  }
  return null;
}

const seedsFor = ({ example, number }: Change): number[] =>
  isLong ? upTo(documentedSeeds) : [knownSeeds[example]?.[number] ?? 0];

const unraisedPromise = changes.find(({ title }) => title?.includes('does not raise `promised`'));

describe.each(Object.keys(knownSeeds))('%s', (example) => {
  const own = changes.filter((change) => change.example === example);
  const answered = (answer: string): Change[] => own.filter((change) => change.answer === answer);

  test('ends with the changes that the manual answers, and with the same command', () => {
    const list = read(`examples/${example}`).split('\n/*\n').at(-1) ?? '';
    const listed = [...list.matchAll(/^ \* +(\d+\. .*)\.$/gm)].map(([, line]) => line);
    expect(listed).toEqual(own.map(({ title }, index) => `${index + 1}. ${title}`));
    expect(new Set(own.map(({ answer }) => answer))).toEqual(new Set(['Unsafe', 'Safe', 'Stalls']));
    expect(list).toContain(`sim FILE --seeds 1..${documentedSeeds}`);
  });

  test.each(answered('Unsafe'))('$number is unsafe: $title', (change) => {
    const protocol = applied(change);
    expect(firstFailure(protocol, seedsFor(change))).toMatch(/^(?:invariants|agreement|linearizability)$/);
    // A broken invariant only breaks our proof. Two decisions, or a wrong answer, break the protocol.
    expect(firstFailure({ ...protocol, invariants: {} }, seedsFor(change))).toMatch(/^(?:agreement|linearizability)$/);
  });

  test.each(answered('Stalls'))('$number stalls: $title', (change) => {
    expect(firstFailure(applied(change), seedsFor(change))).toBe('progress');
  });

  test.each(answered('Safe'))('$number is safe: $title', (change) => {
    expect(firstFailure(applied(change), testSeeds(5))).toBeNull();
  });
});

test('acceptors that do not raise their promise choose two values, in the run that the manual describes', () => {
  if (unraisedPromise === undefined) throw new Error('the manual lacks this change');
  const { create } = applied(unraisedPromise) as unknown as typeof paxos;
  const ids = [0, 1, 2];
  const nodes = ids.map((id) => create(id, ids, undefined, { random: () => 0, now: () => 0 }));
  const sentIn = (effects: readonly object[] = []) => effects.flatMap((each) => ('send' in each ? [each.send] : []));
  const deliver = (from: number, to: number, messages: readonly unknown[]) =>
    messages.flatMap((message) => sentIn(nodes[to]?.message(from, message as never)));
  /** Returns what the proposer sends once these acceptors have answered. */
  const ask = (proposer: number, acceptors: readonly number[], messages: readonly unknown[]) =>
    acceptors.flatMap((acceptor) => deliver(acceptor, proposer, deliver(proposer, acceptor, messages)));
  const prepare = (proposer: number, acceptors: readonly number[]) =>
    ask(proposer, acceptors, sentIn(nodes[proposer]?.timer()));

  const lateAccept = prepare(0, [0, 2]);
  ask(1, [1, 2], prepare(1, [0, 1]));
  ask(0, [2], lateAccept);
  ask(2, [0, 2], prepare(2, [0, 2]));
  expect(nodes.map((node) => node.chosen?.value)).toEqual([undefined, 'banana', 'apple']);
});
