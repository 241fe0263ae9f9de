/**
 * Keeps a table (quirks.txt) of the properties that each broken version violates, counted over a few fixed seeds. The
 * table reveals when one part of the checker stops working, even if another part still finds the bug.
 *
 * Any change of the protocol code changes some schedules. So a line counts as unchanged unless a property appears in
 * all seeds or disappears from all of them. `-u` rewrites the table.
 */
// @module-tag slow
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { allBrokenVersions } from '../../src/sim/gallery/broken-versions.js';
import type { BrokenVersion } from '../../src/sim/gallery/gallery.js';
import { runExhibit } from '../sim/gallery/kills.js';
import { isLong } from '../seeds.js';

const seeds = [1, 2];
const file = path.join(import.meta.dirname, 'quirks.txt');

type Broken = ReadonlyMap<string, number>;

function brokenBy(brokenVersion: BrokenVersion): Broken {
  const broken = new Map<string, number>();
  for (const seed of seeds) {
    const { violations } = runExhibit(brokenVersion, seed, true).verdict;
    for (const name of new Set(violations.map(({ property }) => property)))
      broken.set(name, (broken.get(name) ?? 0) + 1);
  }
  return broken;
}

const lineOf = (name: string, broken: Broken): string => {
  const counts = [...broken].sort(([one], [other]) => one.localeCompare(other));
  return `${name}: ${counts.map(([property, count]) => `${property} ${count}`).join(', ') || 'nothing'}`;
};

/** Returns the lines of quirks.txt, by the name of the broken version. */
function stored(): ReadonlyMap<string, string> {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n') : [];
  return new Map(lines.map((line) => [line.slice(0, line.indexOf(':')), line]));
}

function isAlike(line: string, broken: Broken): boolean {
  const before = new Map(
    [...line.matchAll(/([a-z0-9-]+) (\d+)/g)].map(([, name = '', count]) => [name, Number(count)]),
  );
  const names = new Set([...before.keys(), ...broken.keys()]);
  return [...names].every((name) => Math.abs((before.get(name) ?? 0) - (broken.get(name) ?? 0)) < seeds.length);
}

test('each quirk breaks what it broke before', async () => {
  const known = stored();
  const lines = allBrokenVersions.map((brokenVersion) => {
    const line = known.get(brokenVersion.name);
    // A version that violated nothing in these seeds has no violation to lose. Only `test:long` reruns it.
    if (!isLong && line === `${brokenVersion.name}: nothing`) return line;
    const broken = brokenBy(brokenVersion);
    return line !== undefined && isAlike(line, broken) ? line : lineOf(brokenVersion.name, broken);
  });
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot(file);
});
