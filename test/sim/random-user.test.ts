/** Random users of the five presets and the examples. */
// @module-tag slow
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { isFuzzing, testSeed } from '../seeds.js';
import { targets, visit } from './random-user.js';

const parts = [[testSeed(), testSeed(40)]] as const;

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-users-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each(parts)('users %i..%i see no violation, get their work done, and save the verdict', async (first, last) => {
  const problems: string[] = [];
  const tried = new Set<string>();
  for (let seed = first; seed <= last; seed++) {
    const { target, problem, deeds, kinds } = await visit(seed, folder);
    if (problem !== null) problems.push([`user ${seed} of ${target}: ${problem}`, ...deeds].join('\n  '));
    for (const kind of [target, ...kinds]) tried.add(kind);
  }
  expect(problems.join('\n')).toBe('');
  const kinds = ['propose', 'next-decree', 'kill', 'restart', 'wipe', 'pause', 'pause-cluster', 'faults', 'save'];
  const more = ['burst', 'long-delay', 'restart-client', 'holds', 'blocked'];
  if (!isFuzzing) expect([...tried]).toEqual(expect.arrayContaining([...targets, ...kinds, ...more]));
});

test('a typed request that waits behind a repeated one is work that is left', async () => {
  const { problem, kinds } = await visit(1462, folder);
  expect(problem).toBeNull();
  expect(kinds).toContain('not judged');
});

test('a random user notices a broken version', async () => {
  const problems: (string | null)[] = [];
  for (let seed = targets.indexOf('run2'); seed < 80; seed += targets.length)
    problems.push((await visit(seed, folder, ['title=skips-prepare', 'quirks=[skips-prepare]'])).problem);
  expect(problems).toContainEqual(expect.stringMatching(/^VIOLATED/));
});
