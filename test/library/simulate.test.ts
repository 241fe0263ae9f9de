/** The library function `simulate`. test/library/examples.slow.test.ts runs it from the installed package. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { simulate } from '../../src/library.js';
import { catchWarnings } from '../caught-warnings.js';

test('a run has a verdict, the answers to its clients and a recording with its faults', () => {
  const run = simulate({ preset: 'replicas', seed: 7, faults: [{ at: '2s', kill: 'r0' }] });
  const progress = { state: 'holds', text: 'all that was asked for was done' };
  expect(run.verdict).toEqual({ holds: true, text: 'no property was violated', violations: [], progress });
  expect(run.expectation.holds).toBe(true);
  expect(run.answers.slice(0, 2)).toEqual([
    { client: 'c3', request: 'put A 9', result: 'ok' },
    { client: 'c3', request: 'get A', result: '9' },
  ]);
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  run.save(join(folder, 'run.ndjson'));
  const recording = readFileSync(join(folder, 'run.ndjson'), 'utf8');
  rmSync(folder, { recursive: true });
  expect(recording).toContain('"signal":"SIGKILL"');
  expect(() => run.save(join(folder, 'gone', 'run.ndjson'))).toThrow('no such file or directory');
});

test('clients of single decrees are answered with what was decided', () => {
  const { answers } = simulate({ preset: 'run2', seed: 3 });
  expect(answers).toHaveLength(8);
  expect(new Set(answers.map(({ result }) => result)).size).toBe(1);
  expect(new Set(answers.map(({ request }) => request)).size).toBe(7);
});

test('a violated property comes with its evidence', () => {
  const preset = {
    nodes: { proposers: 2, acceptors: 3, learners: 1 },
    clients: [{ value: 1 }, { value: 2, proposer: 1 }],
  };
  const quirks = ['skips-prepare'];
  const broken = { title: 'skips-prepare', ...preset, quirks, expect: { outcome: 'decided' } };
  const seeds = Array.from({ length: 30 }, (_, seed) => seed);
  const runOf = (seed: number) => simulate({ preset: broken, seed, faults: 'random' });
  const failed = runOf(seeds.find((seed) => !runOf(seed).verdict.holds) ?? expect.fail('no seed fails'));
  expect(failed.verdict.text).toContain(': ');
  expect(failed.verdict.violations[0]?.evidence.length).toBeGreaterThanOrEqual(2);
  expect(failed.verdict.violations[0]?.evidence.at(-1)?.node).toMatch(/^[palc]\d$/);
});

test.each([
  [{ preset: 'run22' }, 'run22: there is no such preset or file; did you mean run2?'],
  [{ preset: 'run2', seed: -1 }, 'seed: expected a whole number from 0 to 4294967295, found -1'],
  [{ preset: 'run2', faults: [{ at: 'soon', kill: 'a3' }] }, 'simulate: faults[0].at: expected a duration such as'],
  [
    { preset: { f: 1, clients: 'three' } },
    'preset: clients: expected a list of client settings, such as [{count: 2}], found "three"',
  ],
])('%o is refused in one sentence', (options, sentence) => {
  expect(() => simulate(options)).toThrow(sentence);
});

test('the invariants of a protocol see only the nodes that run', () => {
  const counts: number[] = [];
  const protocol = {
    nodes: 3,
    create: () => ({ start: () => [{ timer: 't', afterMs: 500 }], timer: () => [{ decide: 1 }] }),
    invariants: { counts: (nodes: readonly unknown[]) => counts.push(nodes.length) > 0 },
  };
  simulate({ protocol, faults: [{ at: '100ms', kill: 'n0' }] });
  expect(counts).toContain(3);
  expect(counts.at(-1)).toBe(2);
});

test('a count of seeds may be a text, as from the environment', () => {
  expect(simulate({ preset: 'run', seeds: '3' }).seeds).toEqual({ asked: 3, ran: 3, failed: 0 });
  expect(() => simulate({ preset: 'run', seeds: 'many' as '3' })).toThrow(RangeError);
});

test('random faults warn once that they choose the storage themselves', () => {
  catchWarnings();
  const preset = { nodes: { proposers: 1, acceptors: 1, learners: 1 }, clients: [{ value: 1 }], storage: 'memory' };
  simulate({ preset, seed: 1 });
  expect(process.emitWarning).not.toHaveBeenCalled();
  for (const seed of [1, 2]) simulate({ preset, seed, faults: 'random' });
  expect(process.emitWarning).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('"storage"'), 'PaxosWarning');
});

test('the expectation does not hold if two nodes have different values', () => {
  const preset = {
    title: 'skips-prepare',
    quirks: ['skips-prepare'],
    nodes: { proposers: 2, acceptors: 3, learners: 1 },
    clients: [{ value: 1 }, { value: 2, proposer: 1 }],
  };
  const isSplit = (seed: number): boolean => /, but .* ha(s|ve) \d$/.test(simulate({ preset, seed }).expectation.text);
  const seed = Array.from({ length: 30 }, (_, each) => each).find(isSplit) ?? expect.fail('no seed has two values');
  expect(simulate({ preset, seed }).expectation.holds).toBe(false);
});
